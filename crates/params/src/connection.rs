//! Selects the connection of a run, from its stated settings and the defaults of its library.

use locksim_model::protocol::ClientConnection;

use crate::library::ConnectionSpec;
use crate::schema::value::AUTO;
use crate::{ConnectionParams, Key, Params, Resolved, Value};

impl ConnectionParams {
    /// Returns the value of one of the [`CONNECTION_KEYS`](crate::CONNECTION_KEYS), unless it is left open.
    pub fn get(self, key: &Key) -> Option<Value> {
        let value = Params { connection: self, ..Params::default() }.get(key);
        if value == Value::Keyword(AUTO) { None } else { Some(value) }
    }
}

impl Params {
    /// Returns the default of each connection setting that applies to this run. Without a library, it is
    /// that of the service's usual client.
    pub fn connection_defaults(&self) -> ConnectionParams {
        let all = self.connection_spec().map_or(ConnectionParams::AUTO, |spec| spec.defaults(self));
        if self.renews() { all } else { ConnectionParams { renew_retry: None, ..all } }
    }

    /// Returns the stated connection settings that apply to this run.
    fn stated_connection(&self) -> ConnectionParams {
        self.connection.restricted_to(self.connection_defaults())
    }

    /// Returns the value of each connection setting that applies to this run.
    pub fn effective_connection(&self) -> ConnectionParams {
        self.stated_connection().or(self.connection_defaults())
    }

    /// Returns the connection settings that the example client has if it is tuned, as far as they apply
    /// to this run.
    pub fn tuned_connection(&self) -> ConnectionParams {
        let tuned = self.connection_spec().map_or(ConnectionParams::AUTO, |spec| spec.tuned);
        tuned.restricted_to(self.connection_defaults())
    }

    /// Returns the spec that describes the connection of a run, or `None` if the run has an ideal one.
    fn active_connection_spec(&self) -> Option<&'static ConnectionSpec> {
        let is_ideal =
            self.library().is_none() && self.stated_connection() == ConnectionParams::AUTO;
        if is_ideal { None } else { self.connection_spec() }
    }

    /// Returns the clients' connection, or `None` if it is the service's own.
    pub(crate) fn client_connection(&self) -> Option<ClientConnection> {
        let real = self.active_connection_spec().map(|spec| spec.connect(self));
        if !self.retries_watch() || self.watch_retry.is_zero() {
            return real;
        }
        let connection = real.unwrap_or(self.profile().connection);
        Some(ClientConnection { watch_retry: Some(self.watch_retry), ..connection })
    }

    /// Returns whether chance decides how soon a client reaches the service after an outage.
    pub(crate) fn recovers_at_random(&self) -> bool {
        self.client_connection().is_some_and(|connection| connection.recovers_at_random())
    }
}

impl Resolved {
    /// Returns the run with a real connection. If it has the ideal one, it gets that of its service's
    /// usual client, if there is one.
    #[must_use]
    pub fn with_real_connection(&self) -> Resolved {
        if self.params().active_connection_spec().is_some() {
            return *self;
        }
        self.edit(|params| params.connection = params.connection_defaults())
    }
}
