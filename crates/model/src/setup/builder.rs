//! The default setup, and methods that derive one setup from another.

use super::{AbortPolicy, ClientSetup, Clients, RenewalPolicy, Setup};
use crate::fault::FaultList;
use crate::node::ClientId;
use crate::protocol::{ClientConnection, ClientRules};
use crate::random::Backoff;
use crate::service::Service;
use crate::storage::StorageCheck;
use crate::time::{Duration, Time};
use crate::workload::{ReleasePolicy, ReleaseTiming, Workload};

impl ClientSetup {
    /// The default time between the first requests of two consecutive clients.
    pub const STAGGER: Duration = Duration::from_millis(250);

    /// Returns a client's default start time: 0 s for A, and [`Self::STAGGER`] later for each
    /// subsequent client.
    pub fn default_start(id: ClientId) -> Time {
        Time::ZERO + ClientSetup::STAGGER * id.index() as u64
    }
}

impl Setup {
    /// Creates a fault-free setup in which two clients each make one update under a lock from
    /// `service`.
    ///
    /// The work takes 0.5 s, the latency is 20 ms, and storage accepts every write. Clients renew
    /// their lease if the service's standard client library does, as is the case for etcd,
    /// ZooKeeper, Chubby, Consul and Kubernetes. Use the `with_` methods or struct update syntax to
    /// change these defaults.
    pub fn new(service: Service) -> Setup {
        let profile = service.profile();
        let renews = profile.library_renews && profile.expires();
        let release =
            ReleasePolicy { timing: ReleaseTiming::AfterWriteConfirmed, min_hold: Duration::ZERO };
        Setup {
            service,
            workload: Workload::Update { release, retries: false },
            check: StorageCheck::Unchecked,
            clients: Clients::up_to(ClientId::B, |id| ClientSetup {
                start: ClientSetup::default_start(id),
                work: Duration::from_millis(500),
                renewal: if renews { RenewalPolicy::Always } else { RenewalPolicy::Never },
                checks_lease: false,
                abort: AbortPolicy::Never,
            }),
            client_rules: ClientRules::Standard,
            connection: None,
            interval: None,
            deadline: None,
            renewal_abort: AbortPolicy::Never,
            releases_at_shutdown: profile.library_releases_at_shutdown,
            latency: Duration::from_millis(20),
            jitter: Duration::ZERO,
            slew: None,
            restart_delay: Duration::ZERO,
            faults: FaultList::default(),
            seed: 0,
            backoff: Backoff::Seeded,
            min_duration: Duration::ZERO,
        }
    }

    /// Returns the setup with its faults replaced by `faults`.
    #[must_use]
    pub fn with_faults(self, faults: impl Into<FaultList>) -> Setup {
        Setup { faults: faults.into(), ..self }
    }

    /// Returns the setup with clients that connect through `connection`.
    #[must_use]
    pub fn with_connection(self, connection: ClientConnection) -> Setup {
        Setup { connection: Some(connection), ..self }
    }

    /// Returns the setup with the shortest retry and takeover delays that its client library can have.
    /// By default, a setup describes the longest.
    #[must_use]
    pub fn with_best_case_timing(self) -> Setup {
        let connection = self.connection.map(ClientConnection::best_case);
        Setup { client_rules: self.client_rules.best_case(), connection, ..self }
    }

    /// Returns the setup with every client's work duration set to `work`.
    #[must_use]
    pub fn with_work(self, work: Duration) -> Setup {
        self.map_clients(|_, client| ClientSetup { work, ..client })
    }

    /// Returns the setup with the start time of client `id` set to `start`.
    #[must_use]
    pub fn with_start(self, id: ClientId, start: Time) -> Setup {
        self.map_clients(
            |client_id, client| {
                if client_id == id { ClientSetup { start, ..client } } else { client }
            },
        )
    }

    /// Returns the setup with each client replaced by the result of `change`.
    #[must_use]
    pub fn map_clients(self, change: impl Fn(ClientId, ClientSetup) -> ClientSetup) -> Setup {
        let clients = Clients::up_to(self.clients.last, |id| change(id, self.clients[id]));
        Setup { clients, ..self }
    }

    /// Returns the setup with the clients from A to `last`. A new client behaves like the one that
    /// was last before, and has its default start time.
    #[must_use]
    pub fn with_clients_up_to(self, last: ClientId) -> Setup {
        let new = |id| ClientSetup {
            start: ClientSetup::default_start(id),
            ..self.clients[self.clients.last]
        };
        let clients = Clients::up_to(last, |id| self.clients.get(id).copied().unwrap_or(new(id)));
        Setup { clients, ..self }
    }

    /// Returns the setup with every client's start time reset to the default.
    #[must_use]
    pub(crate) fn with_default_starts(self) -> Setup {
        self.map_clients(|id, client| ClientSetup {
            start: ClientSetup::default_start(id),
            ..client
        })
    }

    /// Returns the setup with every client's start time postponed by `delay`.
    #[must_use]
    pub fn with_start_delay(self, delay: Duration) -> Setup {
        self.map_clients(|_, client| ClientSetup { start: client.start + delay, ..client })
    }
}
