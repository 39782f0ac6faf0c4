//! Converts URL parameters into a [`Setup`]. This is the only place where a scenario is turned into
//! faults.

use locksim_model::protocol::{ClientRules, Protocol, Transport};
use locksim_model::service::{FailoverMode, ServiceProfile};
use locksim_model::{
    AbortPolicy, Anchor, Backoff, ClientId, ClientSetup, Clients, Duration, Extent, Fault,
    FaultKind, FaultList, JobTrigger, ReleasePolicy, RenewalPolicy, Route, ServerId, Setup, Start,
    StorageCheck, StorageCheckKind, Target, Time, Workload, WorkloadKind,
};

use super::choices::{
    ClientABehavior, ClockAdjustment, RenewalChoice, RestartMode, Scenario, SequencerCheck,
    ServiceOption, ShutdownMode,
};
use super::params::Params;
use super::ranges;
use super::start_times::StartTimes;

/// How long after client A starts its work the scenario's fault begins. For short work, the fault
/// begins halfway through instead.
const WORK_FAULT_OFFSET: Duration = Duration::from_millis(250);

/// The time that a Redlock server takes to restart, not counting the wait that `restart=delayed`
/// adds.
const MIN_RESTART_TIME: Duration = Duration::from_millis(100);

/// How long after the start of a leader's term the scenario's fault begins.
const TERM_FAULT_OFFSET: Duration = Duration::from_secs(2);

/// The minimum duration of a leader's work, which prevents an infinite loop of writes in zero time.
const MIN_LEADER_WORK: Duration = Duration::from_millis(100);

/// What the URL parameter `pause` measures, which depends on the scenario.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PauseMeaning {
    /// The duration of client A's process pause.
    Pause,
    /// The duration of client A's work.
    Work,
    /// The delay of A's write.
    Delay,
    /// The duration of the network partition between client A and the lock service.
    Partition,
    /// The duration of the lock service's outage.
    Outage,
    /// The scheduler skew between A and B.
    Skew,
}

impl Params {
    /// Returns whether a client releases its lock when it is shut down.
    fn releases_at_shutdown(&self) -> bool {
        match self.shutdown {
            ShutdownMode::Auto => self.profile().library_releases_at_shutdown,
            ShutdownMode::Release => true,
            ShutdownMode::Keep => false,
        }
    }

    /// Returns the time at which a client first requests the lock.
    fn start_time(&self, client: ClientId) -> Time {
        // Unlike cron, a fixed rate or delay counts from each instance's own start.
        let has_own_phase = self.workload.is_scheduled() && self.schedule != JobTrigger::Cron;
        match self.scenario {
            Scenario::SchedulerSkew if client == ClientId::B => {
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
        match self.scenario {
            Scenario::Pause | Scenario::CheckPause => Some(PauseMeaning::Pause),
            Scenario::Overrun => Some(PauseMeaning::Work),
            Scenario::Delay => Some(PauseMeaning::Delay),
            Scenario::Partition => Some(PauseMeaning::Partition),
            Scenario::Outage => Some(PauseMeaning::Outage),
            Scenario::SchedulerSkew => Some(PauseMeaning::Skew),
            Scenario::Custom => match self.client_a {
                ClientABehavior::LongWork | ClientABehavior::LongWorkWithRenewal => {
                    Some(PauseMeaning::Work)
                }
                ClientABehavior::Normal | ClientABehavior::ChecksLease => None,
            },
            Scenario::Normal
            | Scenario::Crash
            | Scenario::ClockJump
            | Scenario::Failover
            | Scenario::Hang
            | Scenario::Stop
            | Scenario::Revoke => None,
        }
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
            transport: Transport::Ideal,
            interval,
            deadline,
            renewal_abort: deadline.map_or(AbortPolicy::Never, |_| AbortPolicy::OnLockLost),
            releases_at_shutdown: self.releases_at_shutdown(),
            latency,
            jitter,
            slew: (self.clock == ClockAdjustment::Slew).then_some(self.slew),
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
        // The restart delay and the faults depend on the lease, which the library may have set.
        setup.restart_delay = self.restart_delay(&setup);
        let faults = self.scenario_faults(&setup);
        setup.with_faults(faults.filter_map(|_, it| Some(setup.with_restart_delay(it))))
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
        (params.faults, params.pause_at) = (setup.faults, None);
        (params.scenario, params.outage_mode) = (Scenario::Custom, Params::default().outage_mode);
        params
    }

    fn scenario_faults(&self, setup: &Setup) -> FaultList {
        use FaultKind::{
            ClockJump, Delay, Failover as FailsOver, Hang, Partition, Restart, Revoke, Shutdown,
        };
        let (profile, a) = (setup.profile(), ClientId::A);
        let offset = match self.workload {
            WorkloadKind::Update | WorkloadKind::Cron => {
                WORK_FAULT_OFFSET.min(setup.clients[a].work / 2)
            }
            // By default, client-go renews at exactly `TERM_FAULT_OFFSET`, so start the fault after
            // that renewal.
            WorkloadKind::Leader if profile.is_timed_by_waiters() => {
                TERM_FAULT_OFFSET + WORK_FAULT_OFFSET
            }
            WorkloadKind::Leader => TERM_FAULT_OFFSET,
        };
        let single = |fault: Fault, start| [fault.with_start(start)].into();
        let during_work =
            |fault| single(fault, Start::After { client: a, anchor: Anchor::Work, offset });
        let permanent = |kind| during_work(Fault::new(kind, Target::Client(a), Extent::Forever));
        let (duration, extent) = (self.pause, Extent::For(self.pause));
        let step = Extent::By(profile.beyond_lease());
        match self.scenario {
            Scenario::Normal | Scenario::Overrun | Scenario::SchedulerSkew => FaultList::default(),
            Scenario::Pause => match self.pause_at {
                Some(start) => single(Fault::pause(a, duration), start),
                None => during_work(Fault::pause(a, duration)),
            },
            Scenario::CheckPause => {
                single(Fault::pause(a, duration), Start::at_anchor(a, Anchor::Checked))
            }
            Scenario::Delay => {
                let delay = Fault::new(Delay, Target::Message(a, Route::ToStorage), extent);
                single(delay, Start::at_anchor(a, Anchor::Write))
            }
            Scenario::Crash => during_work(Fault::crash(a)),
            Scenario::Partition => {
                during_work(Fault::new(Partition, Target::Connection(a, None), extent))
            }
            Scenario::Outage => during_work(self.outage_mode.to_fault(duration)),
            Scenario::Hang => permanent(Hang),
            Scenario::Stop => permanent(Shutdown),
            Scenario::Revoke => permanent(Revoke),
            Scenario::ClockJump if profile.uses_client_clocks() => {
                [Fault::new(ClockJump, Target::Client(ClientId::B), step)].into()
            }
            Scenario::ClockJump => {
                bare_majority_faults(&profile, |last| Fault::new(ClockJump, last, step))
            }
            Scenario::Failover => bare_majority_faults(&profile, |last| match profile.failover {
                FailoverMode::Election | FailoverMode::Promotion => {
                    Fault::new(FailsOver, Target::Service, Extent::Instant)
                }
                FailoverMode::Restart => Fault::new(Restart, last, Extent::For(MIN_RESTART_TIME)),
            }),
            Scenario::Custom => self.faults,
        }
    }
}

/// Returns faults that partition client A from all but a bare majority of the servers. Once A
/// acquires the lock, `fault` is applied to the last server of that majority.
fn bare_majority_faults(profile: &ServiceProfile, fault: impl Fn(Target) -> Fault) -> FaultList {
    let (a, majority) = (ClientId::A, profile.majority());
    let partition = |server| {
        Fault::new(FaultKind::Partition, Target::Connection(a, Some(server)), Extent::Forever)
    };
    let partitions = ServerId::first(profile.servers).skip(majority.into()).map(partition);
    let last = Target::Server(ServerId::first(majority).last().unwrap_or(ServerId::FIRST));
    // The list cannot overflow, because its capacity exceeds the maximum number of servers.
    FaultList::of(partitions.chain([fault(last).with_start(Start::at_anchor(a, Anchor::Acquired))]))
        .unwrap_or_default()
}
