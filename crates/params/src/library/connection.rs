//! How a library connects to its service, and which client a run without a library stands for.

use locksim_model::protocol::{ClientConnection, RenewalRetry, Transport};
use locksim_model::{Duration, ServiceKind};

use super::LibraryId;
use crate::{ConnectionParams, Params, RenewRetry};

/// The connection of a client library.
#[derive(Debug)]
pub struct ConnectionSpec {
    /// Returns the default of each setting that the library has.
    pub(super) defaults: fn(&Params) -> ConnectionParams,
    /// Returns the connection for a run, given the run's effective settings and the service's own
    /// connection with those settings.
    pub(super) adapt: fn(&Params, ConnectionParams, ClientConnection) -> ClientConnection,
    /// The settings of the tuned example client, which are those that a fix proposes.
    pub tuned: ConnectionParams,
    /// The other defaults that the library can have, which a text does not show.
    pub profiles: &'static [ConnectionProfile],
}

/// The defaults of another version of a library, or of another way to create its client.
#[derive(Debug)]
pub struct ConnectionProfile {
    /// What has these defaults, such as "redis-py before 8.0".
    pub name: &'static str,
    /// The defaults that differ from the usual ones.
    pub defaults: ConnectionParams,
}

impl ConnectionSpec {
    /// A client without any setting, whose connection is the service's own.
    pub(super) const PLAIN: ConnectionSpec = ConnectionSpec {
        defaults: |_| ConnectionParams::AUTO,
        adapt: |_, _, connection| connection,
        tuned: ConnectionParams::AUTO,
        profiles: &[],
    };

    pub(crate) fn defaults(&self, params: &Params) -> ConnectionParams {
        (self.defaults)(params)
    }

    pub(crate) fn connect(&self, params: &Params) -> ClientConnection {
        // A scenario can make client A renew, although the setting for that does not apply to the others.
        let settings = params.effective_connection().or(self.defaults(params));
        let base = params.profile().connection;
        let connection = ClientConnection {
            request_timeout: settings.request_timeout.unwrap_or(base.request_timeout),
            silence_timeout: settings.silence_timeout.and_then(Duration::finite),
            renewal_retry: match settings.renew_retry {
                Some(RenewRetry::Never) => RenewalRetry::Never,
                Some(RenewRetry::Next) => RenewalRetry::AfterInterval,
                Some(RenewRetry::Prompt) | None => base.renewal_retry,
            },
            ..base
        };
        (self.adapt)(params, settings, connection)
    }
}

/// Consul's Go client, which sets no timeout on a request (`api/api.go`, `NewHttpClient`).
static CONSUL: ConnectionSpec = ConnectionSpec {
    defaults: |_| ConnectionParams {
        silence_timeout: Some(Duration::FOREVER),
        ..ConnectionParams::AUTO
    },
    adapt: |_, _, connection| ClientConnection { transport: Transport::LongLived, ..connection },
    ..ConnectionSpec::PLAIN
};

impl Params {
    /// Returns the connection of the selected library, or else that of the service's usual client.
    /// Chubby has no public client, and a PostgreSQL lock ends with its connection.
    pub fn connection_spec(&self) -> Option<&'static ConnectionSpec> {
        let usual = match self.service {
            ServiceKind::Etcd => LibraryId::Etcd,
            ServiceKind::ZooKeeper => LibraryId::Curator,
            ServiceKind::Redis => LibraryId::RedisPy,
            ServiceKind::Redlock => LibraryId::Redsync,
            ServiceKind::Kubernetes => LibraryId::ClientGo,
            ServiceKind::ShedLock => LibraryId::ShedLock,
            ServiceKind::Consul => return Some(&CONSUL),
            ServiceKind::Chubby | ServiceKind::Postgres => return None,
        };
        Some(&self.library().unwrap_or(usual.spec()).connection)
    }
}
