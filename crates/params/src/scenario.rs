//! Converts URL parameters into a [`Setup`].
//!
//! A scenario is a row of [`table`], which supplies faults and defaults. A value that differs from its
//! default counts as stated, and a scenario overrides it only if the value defines that scenario. For
//! example, `overrun` sets how long A works, `late` sets when B starts, and `failover` needs some lag.

mod table;

use locksim_model::protocol::{ClientRules, KeyClientRules, Protocol};
use locksim_model::{
    AbortPolicy, Backoff, ClientId, ClientSetup, Clients, Duration, FaultList, JobTrigger,
    ReleasePolicy, RenewalPolicy, Setup, StorageCheck, StorageCheckKind, Time, Workload,
    WorkloadKind,
};
use table::MenuEntry;
pub use table::PauseMeaning;

use super::choices::{
    ClientABehavior, ClockAdjustment, RenewalChoice, RestartMode, Scenario, SequencerCheck,
    ServiceOption, ShutdownMode,
};
use super::params::Params;
use super::ranges;
use super::schema::Key;
use super::start_times::StartTimes;

/// The minimum duration of a leader's work, which prevents an infinite loop of writes in zero time.
const MIN_LEADER_WORK: Duration = Duration::from_millis(100);

impl Scenario {
    /// Returns the scenarios that the UI offers for a workload, in menu order.
    pub fn for_workload(workload: WorkloadKind) -> Vec<Scenario> {
        let at = |position: usize| {
            Scenario::ALL.iter().copied().find(|scenario| {
                scenario.menu_entry(workload).is_some_and(|entry| entry.position == position)
            })
        };
        (0..).map_while(at).collect()
    }

    /// Returns the scenario's entry in the menu of `workload`, if that offers it.
    pub(crate) fn menu_entry(self, workload: WorkloadKind) -> Option<&'static MenuEntry> {
        self.spec().menus.iter().find(|entry| entry.workload == workload)
    }
}

/// Returns `setup` with leaders that nothing but a timer of their own tells of a lost lock.
fn without_loss_reports(setup: Setup) -> Setup {
    let rules = KeyClientRules { reports_expiry: false, ..*setup.client_rules.keys() };
    let setup = Setup { client_rules: ClientRules::Keys(rules), ..setup };
    setup.map_clients(|_, client| match client.abort {
        AbortPolicy::OnLockLost => ClientSetup { abort: AbortPolicy::Never, ..client },
        AbortPolicy::Never | AbortPolicy::OnLocalExpiry => client,
    })
}

impl Params {
    /// Returns whether a client releases its lock when it is shut down.
    fn releases_at_shutdown(&self) -> bool {
        match self.shutdown {
            ShutdownMode::Auto => match self.library() {
                Some(library) => library.releases_at_shutdown,
                None => self.profile().library_releases_at_shutdown,
            },
            ShutdownMode::Release => true,
            ShutdownMode::Keep => false,
        }
    }

    /// Returns the time at which a client first requests the lock.
    fn start_time(&self, client: ClientId) -> Time {
        // Unlike cron, a fixed rate or delay counts from each instance's own start.
        let has_own_phase = self.workload.is_scheduled() && self.schedule != JobTrigger::Cron;
        match self.pause_meaning() {
            Some(PauseMeaning::Skew) if client == ClientId::B => {
                (self.starts.get(ClientId::A) + self.pause).min(Time::ZERO + *ranges::START.end())
            }
            _ if has_own_phase
                && self.scenario != Scenario::Custom
                && self.starts == StartTimes::default() =>
            {
                let phase = self.every * client.index() as u64 / self.clients.into();
                Time::ZERO + Duration::from_millis(phase.as_millis())
            }
            _ => self.starts.get(client),
        }
    }

    /// Returns how long a server stays down, at a minimum, after losing its lock keys. With
    /// `restart=delayed`, it waits until all of those keys would have expired.
    fn restart_delay(&self, setup: &Setup) -> Duration {
        match self.restart {
            RestartMode::Delayed => setup.profile().beyond_lease().min(*ranges::FAULT.end()),
            RestartMode::Immediate => Duration::ZERO,
        }
    }

    /// Returns what the URL parameter `pause` measures, or `None` if the scenario does not use it.
    pub fn pause_meaning(&self) -> Option<PauseMeaning> {
        let works_long = matches!(
            self.client_a_behavior(),
            ClientABehavior::LongWork | ClientABehavior::LongWorkWithRenewal
        );
        match self.scenario.spec().pause {
            None if works_long => Some(PauseMeaning::Work),
            meaning => meaning,
        }
    }

    /// Returns how client A differs from the other clients in this scenario.
    pub(crate) fn client_a_behavior(&self) -> ClientABehavior {
        (self.scenario.spec().client_a)(self)
    }

    /// Returns whether `key` takes effect through the faults of the scenario.
    pub(crate) fn scenario_uses(&self, key: &Key) -> bool {
        (self.scenario.spec().keys)(self).contains(&key)
    }

    /// Builds the setup. The parameters must already be validated.
    pub(crate) fn to_setup(self) -> Setup {
        let Params {
            interval, deadline, latency, jitter, seed, every, retry_work: retries, ..
        } = self;
        let release = ReleasePolicy { timing: self.unlock, min_hold: self.hold };
        let last_client = ClientId::first(self.clients.into()).last().unwrap_or(ClientId::A);
        let mut setup = Setup {
            service: self.lock_service(),
            workload: match self.workload {
                WorkloadKind::Update => Workload::Update { release, retries },
                WorkloadKind::Cron => Workload::Cron { every, trigger: self.schedule, release },
                WorkloadKind::Leader => Workload::Leader { retries },
            },
            check: self.storage_check(),
            clients: Clients::up_to(last_client, |id| self.client_setup(id)),
            client_rules: ClientRules::Standard,
            connection: self.client_connection(),
            interval,
            deadline,
            renewal_abort: if deadline.is_some() {
                AbortPolicy::OnLockLost
            } else {
                AbortPolicy::Never
            },
            releases_at_shutdown: self.releases_at_shutdown(),
            latency,
            jitter,
            slew: if self.clock == ClockAdjustment::Slew { Some(self.slew) } else { None },
            restart_delay: Duration::ZERO,
            faults: FaultList::default(),
            seed,
            backoff: if self.worst_backoff && self.has_option(ServiceOption::WorstBackoff) {
                Backoff::Longest
            } else {
                Backoff::Seeded
            },
            min_duration: Duration::ZERO,
        };
        self.configure_library(&mut setup);
        if self.workload.is_leader() && self.needs_own_lease_timer() {
            setup = without_loss_reports(setup);
        }

        // The restart delay and the faults depend on the lease, which the library may have set.
        setup.restart_delay = self.restart_delay(&setup);
        let faults = (self.scenario.spec().faults)(&self, &setup);
        setup.with_faults(faults.filter_map(|_, fault| Some(setup.with_restart_delay(fault))))
    }

    /// Returns whether `watch-retry` applies. In the model, renewals stand for the retries of the watch.
    pub(crate) fn retries_watch(&self) -> bool {
        self.has_option(ServiceOption::WatchRetry) && self.renews()
    }

    fn storage_check(&self) -> StorageCheck {
        let validates_with_service =
            self.has_option(ServiceOption::Sequencer) && self.sequencer == SequencerCheck::Checked;
        match self.storage {
            StorageCheckKind::Unchecked => StorageCheck::Unchecked,
            StorageCheckKind::Fencing => {
                StorageCheck::Fencing { on_reads: self.fence_reads, validates_with_service }
            }
            StorageCheckKind::Conditional => StorageCheck::Conditional,
            StorageCheckKind::LockValue => StorageCheck::LockValue,
            StorageCheckKind::IdempotencyKey => StorageCheck::IdempotencyKey,
            StorageCheckKind::Transaction => StorageCheck::Transaction,
        }
    }

    fn client_setup(&self, id: ClientId) -> ClientSetup {
        let behavior =
            if id == ClientId::A { self.client_a_behavior() } else { ClientABehavior::Normal };
        let work = match behavior {
            ClientABehavior::Normal | ClientABehavior::ChecksLease => self.work,
            ClientABehavior::LongWork | ClientABehavior::LongWorkWithRenewal => self.pause,
        };
        let is_leader = self.workload.is_leader();
        ClientSetup {
            start: self.start_time(id),
            work: if is_leader { work.max(MIN_LEADER_WORK) } else { work },
            renewal: match self.renewal() {
                RenewalChoice::Off
                    if behavior == ClientABehavior::LongWorkWithRenewal
                        && self.profile().expires() =>
                {
                    RenewalPolicy::Always
                }
                RenewalChoice::Off => RenewalPolicy::Never,
                RenewalChoice::DuringWork => RenewalPolicy::UntilWrite,
                RenewalChoice::On | RenewalChoice::Auto => RenewalPolicy::Always,
            },
            checks_lease: self.check || behavior == ClientABehavior::ChecksLease,
            abort: if self.abort_on_lease_loss {
                AbortPolicy::OnLocalExpiry
            } else if is_leader {
                AbortPolicy::OnLockLost
            } else {
                AbortPolicy::Never
            },
        }
    }

    /// Returns these parameters rewritten as a `custom` scenario that produces the same run.
    /// `setup` must have been built from these parameters.
    pub(crate) fn to_custom_scenario(self, setup: &Setup) -> Params {
        let mut params = self;
        params.client_a = params.client_a_behavior();
        for id in setup.client_ids() {
            params.starts = params.starts.with(id, setup.clients[id].start.since(Time::ZERO));
        }
        if params.renewal() == RenewalChoice::DuringWork {
            params.renew = RenewalChoice::DuringWork;
        }
        if let Protocol::Keys(rules) = params.profile().protocol {
            params.lag = rules.replication_lag.unwrap_or(params.lag);
        }

        params.faults = setup.faults;
        params.pause_at = None;
        params.scenario = Scenario::Custom;
        params.outage_mode = Params::default().outage_mode;
        params
    }
}
