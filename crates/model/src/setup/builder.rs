//! Creates a setup with default values, and derives one setup from another.

use super::{AbortPolicy, ClientSetup, Clients, RenewalPolicy, Setup};
use crate::fault::FaultList;
use crate::node::ClientId;
use crate::protocol::ClientRules;
use crate::service::Service;
use crate::storage::StorageCheck;
use crate::time::{Duration, Time};
use crate::workload::{ReleasePolicy, ReleaseTiming, Workload};

impl ClientSetup {
    /// The default time between the first requests of two consecutive clients.
    pub const STAGGER: Duration = Duration::from_millis(250);

    /// Returns the default start of a client: 0 s for A, and [`Self::STAGGER`] later for each next one.
    pub fn default_start(id: ClientId) -> Time {
        Time::ZERO + ClientSetup::STAGGER * id.index() as u64
    }
}

impl Setup {
    /// Returns a setup without faults in which two clients each make one update under `service`.
    ///
    /// The work takes 0.5 s, a message takes 20 ms, and the storage checks nothing. Clients renew
    /// their lease if the service's usual client library does, which is so for etcd, ZooKeeper,
    /// Chubby, Consul and Kubernetes. Change the rest with the `with_`
    /// methods or with struct update syntax.
    pub fn new(service: Service) -> Setup {
        let profile = service.profile();
        let renews = profile.library_renews && profile.expires();
        let release =
            ReleasePolicy { timing: ReleaseTiming::AfterWriteConfirmed, min_hold: Duration::ZERO };
        Setup {
            service,
            workload: Workload::Update { release, retries: false },
            check: StorageCheck::Unchecked,
            clients: Clients::new(2, |id| ClientSetup {
                start: ClientSetup::default_start(id),
                work: Duration::from_millis(500),
                renewal: if renews { RenewalPolicy::Always } else { RenewalPolicy::Never },
                checks_lease: false,
                abort: AbortPolicy::Never,
            }),
            client_rules: ClientRules::Standard,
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
        }
    }

    /// Returns the setup with `faults` in place of its own.
    #[must_use]
    pub fn with_faults(self, faults: impl Into<FaultList>) -> Setup {
        Setup { faults: faults.into(), ..self }
    }

    /// Returns the setup in which every client works for `work` between its read and its write.
    #[must_use]
    pub fn with_work(self, work: Duration) -> Setup {
        self.map_clients(|_, client| ClientSetup { work, ..client })
    }

    /// Returns the setup in which client `id` first requests the lock at `start`.
    #[must_use]
    pub fn with_start(self, id: ClientId, start: Time) -> Setup {
        self.map_clients(|own, it| if own == id { ClientSetup { start, ..it } } else { it })
    }

    /// Returns the setup in which each client is replaced by the result of `change`.
    #[must_use]
    pub fn map_clients(self, change: impl Fn(ClientId, ClientSetup) -> ClientSetup) -> Setup {
        let clients = Clients::new(self.clients.count(), |id| change(id, self.clients[id]));
        Setup { clients, ..self }
    }

    /// Returns the setup with only its first `count` clients, at least one.
    #[must_use]
    pub(crate) fn with_first_clients(self, count: u8) -> Setup {
        let clients = Clients::new(count.min(self.clients.count()), |id| self.clients[id]);
        Setup { clients, ..self }
    }

    /// Returns the setup in which every client starts at its default time.
    #[must_use]
    pub(crate) fn with_default_starts(self) -> Setup {
        self.map_clients(|id, it| ClientSetup { start: ClientSetup::default_start(id), ..it })
    }

    /// Returns the setup in which every client starts `delay` later.
    #[must_use]
    pub fn with_start_delay(self, delay: Duration) -> Setup {
        self.map_clients(|_, it| ClientSetup { start: it.start + delay, ..it })
    }
}
