//! Turns the parameters of a link into a [`Setup`]. This is the only place that expands a scenario.

use locksim_model::{
    AbortPolicy, Anchor, Check, ClientId, ClientRules, ClientSetup, Clients, Duration, Extent,
    Failover, Fault, FaultKind, FaultList, Policy, Profile, Protocol, Release, RenewalPolicy,
    Route, ServerId, Setup, Start, Target, Time, Workload, WorkloadKind,
};

use super::choices::{
    ClockSetting, JobOfA, Renewal, Restart, Scenario, SequencerCheck, ServiceOption, Shutdown,
};
use super::params::Params;
use super::ranges;

/// How far into A's work its fault starts, if the work is long enough.
const INTO_WORK: Duration = Duration::from_millis(250);

/// How long a server of Redlock takes to come back, if nothing holds it up.
const QUICK_RESTART: Duration = Duration::from_millis(100);

/// How long a leader has led when its fault starts.
const INTO_TERM: Duration = Duration::from_secs(2);

/// The shortest work of a leader. Without it, a leader could write endlessly in no time.
const LEAST_UPDATE: Duration = Duration::from_millis(100);

/// What the key `pause` is the duration of. That depends on the scenario.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PauseMeaning {
    /// A process pause of client A.
    Pause,
    /// The work of client A.
    Work,
    /// The delay of A's write.
    Delay,
    /// A network partition between A and the lock service.
    Partition,
    /// An outage of the lock service.
    Outage,
    /// The scheduler skew between A and B.
    Skew,
}

impl Params {
    /// Whether a client that is shut down releases its lock.
    fn releases_at_shutdown(&self) -> bool {
        match self.shutdown {
            Shutdown::Auto => self.profile().library_releases,
            Shutdown::Release => true,
            Shutdown::Keep => false,
        }
    }

    /// When a client first asks for the lock.
    fn start_of(&self, client: ClientId) -> Time {
        match self.scenario == Scenario::Late && client == ClientId::B {
            true => {
                (self.starts.of(ClientId::A) + self.pause).min(Time::ZERO + *ranges::START.end())
            }
            false => self.starts.of(client),
        }
    }

    /// Returns the minimum downtime of a server that has lost its keys: with `restart=delayed`, long
    /// enough for all of them to expire.
    fn restart_delay(&self, setup: &Setup) -> Duration {
        match self.restart {
            Restart::Delayed => {
                (setup.profile().finite_lease() + Duration::from_secs(1)).min(*ranges::FAULT.end())
            }
            Restart::Prompt => Duration::ZERO,
        }
    }

    /// Returns what the key `pause` is the duration of, or `None` if the scenario does not use it.
    pub fn pause_meaning(&self) -> Option<PauseMeaning> {
        match self.scenario {
            Scenario::Pause | Scenario::CheckPause => Some(PauseMeaning::Pause),
            Scenario::Overrun => Some(PauseMeaning::Work),
            Scenario::Delay => Some(PauseMeaning::Delay),
            Scenario::Partition => Some(PauseMeaning::Partition),
            Scenario::Outage => Some(PauseMeaning::Outage),
            Scenario::Late => Some(PauseMeaning::Skew),
            Scenario::Custom => match self.job {
                JobOfA::Works | JobOfA::Renews => Some(PauseMeaning::Work),
                JobOfA::Same | JobOfA::Checks => None,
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

    /// Returns the run that these validated parameters stand for.
    pub(crate) fn expand(&self) -> Setup {
        let Params { interval, deadline, latency, jitter, seed, every, retry_job: retries, .. } =
            *self;
        let release = Release { unlock: self.unlock, hold: self.hold };
        let mut setup = Setup {
            service: self.lock_service(),
            workload: match self.workload {
                WorkloadKind::Update => Workload::Update { release, retries },
                WorkloadKind::Cron => Workload::Cron { every, release },
                WorkloadKind::Leader => Workload::Leader { retries },
            },
            check: self.storage_check(),
            clients: Clients::new(self.clients, |id| self.client(id)),
            client_rules: ClientRules::Standard,
            interval,
            deadline,
            renewal_abort: deadline.map_or(AbortPolicy::Never, |_| AbortPolicy::OnLockLost),
            releases_at_shutdown: self.releases_at_shutdown(),
            latency,
            jitter,
            slew: (self.clock == ClockSetting::Slew).then_some(self.slew),
            restart_delay: Duration::ZERO,
            faults: FaultList::default(),
            seed,
        };
        self.configure_library(&mut setup);
        // The restart delay and the faults depend on the lease, which the library may have set.
        setup.restart_delay = self.restart_delay(&setup);
        let faults = self.scenario_faults(&setup);
        setup.with_faults(faults.filter_map(|_, it| Some(setup.with_restart_delay(it))))
    }

    fn storage_check(&self) -> Check {
        let asks_service =
            self.has_option(ServiceOption::Sequencer) && self.sequencer == SequencerCheck::Checked;
        match self.storage {
            Policy::Any => Check::Nothing,
            Policy::Fencing => Check::Fencing { on_reads: self.fence_reads, asks_service },
            Policy::Conditional => Check::Version,
            Policy::Value => Check::LockValue,
            Policy::Idempotent => Check::IdempotencyKey,
            Policy::Transaction => Check::Transaction,
        }
    }

    fn client(&self, id: ClientId) -> ClientSetup {
        let job = if id == ClientId::A { self.job_of_a() } else { JobOfA::Same };
        let work = match job {
            JobOfA::Same | JobOfA::Checks => self.work,
            JobOfA::Works | JobOfA::Renews => self.pause,
        };
        let leads = self.workload.is_leader();
        ClientSetup {
            start: self.start_of(id),
            work: if leads { work.max(LEAST_UPDATE) } else { work },
            renewal: match self.renewal() {
                Renewal::Off if job == JobOfA::Renews && self.profile().expires() => {
                    RenewalPolicy::Always
                }
                Renewal::Off => RenewalPolicy::Never,
                Renewal::Work => RenewalPolicy::UntilWrite,
                Renewal::On | Renewal::Auto => RenewalPolicy::Always,
            },
            checks_lease: self.check || job == JobOfA::Checks,
            abort: if self.abort_on_lease_loss {
                AbortPolicy::OnLocalExpiry
            } else if leads {
                AbortPolicy::OnLockLost
            } else {
                AbortPolicy::Never
            },
        }
    }

    /// Returns the parameters of the scenario `custom` that expand to `setup`, as these do.
    pub(crate) fn spell_out_scenario(&self, setup: &Setup) -> Params {
        let mut params = *self;
        params.job = params.job_of_a();
        params.starts =
            params.starts.with(ClientId::B, params.start_of(ClientId::B).since(Time::ZERO));
        if params.renewal() == Renewal::Work {
            params.renew = Renewal::Work;
        }
        if let Protocol::Keys(rules) = params.profile().protocol {
            params.lag = rules.lag.unwrap_or(params.lag);
        }
        params.faults = setup.faults;
        (params.scenario, params.down) = (Scenario::Custom, Params::default().down);
        params
    }

    fn scenario_faults(&self, setup: &Setup) -> FaultList {
        use FaultKind::{
            Delay, Failover as FailsOver, Hang, Jump, Partition, Restart, Revoke, Stop,
        };
        let (profile, a) = (setup.profile(), ClientId::A);
        let offset = match self.workload {
            WorkloadKind::Update | WorkloadKind::Cron => INTO_WORK.min(setup.clients[a].work / 2),
            // With its usual values, client-go renews at `INTO_TERM`. The fault comes after that.
            WorkloadKind::Leader if profile.is_timed_by_waiters() => INTO_TERM + INTO_WORK,
            WorkloadKind::Leader => INTO_TERM,
        };
        let only = |fault: Fault, start| [fault.starting(start)].into();
        let in_work = |fault| only(fault, Start::After { client: a, anchor: Anchor::Work, offset });
        let for_good = |kind| in_work(Fault::new(kind, Target::Client(a), Extent::Forever));
        let (length, lasting) = (self.pause, Extent::For(self.pause));
        let step = Extent::By(profile.finite_lease() + Duration::from_secs(1));
        match self.scenario {
            Scenario::Normal | Scenario::Overrun | Scenario::Late => FaultList::default(),
            Scenario::Pause => in_work(Fault::pause(a, length)),
            Scenario::CheckPause => only(Fault::pause(a, length), Start::on(a, Anchor::Checked)),
            Scenario::Delay => {
                let delay = Fault::new(Delay, Target::Message(a, Route::ToStorage), lasting);
                only(delay, Start::on(a, Anchor::Write))
            }
            Scenario::Crash => in_work(Fault::crash(a)),
            Scenario::Partition => {
                in_work(Fault::new(Partition, Target::Connection(a, None), lasting))
            }
            Scenario::Outage => in_work(self.down.lasting(length)),
            Scenario::Hang => for_good(Hang),
            Scenario::Stop => for_good(Stop),
            Scenario::Revoke => for_good(Revoke),
            Scenario::ClockJump if profile.goes_by_client_clocks() => {
                [Fault::new(Jump, Target::Client(ClientId::B), step)].into()
            }
            Scenario::ClockJump => {
                with_bare_majority(&profile, |last| Fault::new(Jump, last, step))
            }
            Scenario::Failover => with_bare_majority(&profile, |last| match profile.failover {
                Failover::Election | Failover::Promotion => {
                    Fault::new(FailsOver, Target::Service, Extent::Instant)
                }
                Failover::Restart => Fault::new(Restart, last, Extent::For(QUICK_RESTART)),
            }),
            Scenario::Custom => self.faults,
        }
    }
}

/// A can reach only a bare majority of the servers. Once it has the lock, a fault hits the last
/// one of them.
fn with_bare_majority(profile: &Profile, fault: impl Fn(Target) -> Fault) -> FaultList {
    let (a, reached) = (ClientId::A, profile.majority());
    let cut = |server| {
        Fault::new(FaultKind::Partition, Target::Connection(a, Some(server)), Extent::Forever)
    };
    let cuts = ServerId::first(profile.servers).skip(reached.into()).map(cut);
    let last = Target::Server(ServerId::first(reached).last().unwrap_or(ServerId::FIRST));
    // There are fewer servers than places in the list.
    FaultList::of(cuts.chain([fault(last).starting(Start::on(a, Anchor::Acquired))]))
        .unwrap_or_default()
}
