//! What each scenario does to a run: the faults it adds, and how it changes a client's job.

use super::choice::{JobOfA, Policy, Renewal, Restart, Scenario, Shutdown, Workload};
use super::fault::{Anchor, Extent, Fault, FaultKind, FaultList, Route, Start, Target};
use super::limits;
use super::node::{ClientId, ServerId};
use super::service::{Failover, Protocol};
use super::setup::{Params, Setup};
use super::time::{Duration, Time};

/// How far into A's work its fault starts, if the work is long enough.
const INTO_WORK: Duration = Duration::from_millis(250);

/// How long a server of Redlock takes to come back, if nothing holds it up.
const PROMPT: Duration = Duration::from_millis(100);

/// How long a leader has led when its fault starts.
const INTO_TERM: Duration = Duration::from_secs(2);

/// The shortest work of a leader. Without it, a leader could write endlessly in no time.
const LEAST_UPDATE: Duration = Duration::from_millis(100);

impl Workload {
    /// The scenarios that tell a story with it, in the order in which they are offered.
    pub fn scenarios(self) -> &'static [Scenario] {
        use Scenario::*;
        match self {
            Workload::Update => {
                &[Normal, Pause, CheckPause, Overrun, Delay, Crash, Partition, ClockJump, Failover]
            }
            Workload::Cron => &[Normal, Late, Crash, Hang],
            Workload::Leader => &[Outage, Crash, Stop, Hang, Revoke, CheckPause],
        }
    }

    /// What a storage can check of its writes. The sender of an e-mail has read nothing.
    pub fn policies(self) -> &'static [Policy] {
        match self {
            Workload::Update | Workload::Leader => &[
                Policy::Any,
                Policy::Fencing,
                Policy::Conditional,
                Policy::Value,
                Policy::Transaction,
            ],
            Workload::Cron => &[Policy::Any, Policy::Fencing, Policy::Idempotent],
        }
    }
}

/// What a client does between getting the lock and giving it back.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Job {
    /// How long it works, while awake, between reading and writing.
    pub work: Duration,
    /// Whether it renews its lease while it holds it.
    pub renew: bool,
    /// Whether its renewals stop while it waits for the answer to its write.
    pub blocks_on_write: bool,
    /// Whether it looks at its lease right before it writes.
    pub check: bool,
    /// Whether it stops working as soon as it learns that its lease is over.
    pub abort_on_lease_loss: bool,
    /// Whether it stops working when its library reports the lock as lost.
    pub heeds_library: bool,
    /// Whether it waits for a lock that is taken. Otherwise it tries once.
    pub waits: bool,
    /// Whether it keeps the lock after a write, and begins the next update.
    pub leads: bool,
}

impl Params {
    /// How the job of client A differs from the others'.
    pub(crate) fn job_of_a(&self) -> JobOfA {
        match self.scenario {
            Scenario::CheckPause => JobOfA::Checks,
            Scenario::Overrun => JobOfA::Works,
            Scenario::Partition => JobOfA::Renews,
            Scenario::Custom => self.job,
            Scenario::Normal
            | Scenario::Pause
            | Scenario::Delay
            | Scenario::Crash
            | Scenario::ClockJump
            | Scenario::Failover
            | Scenario::Outage
            | Scenario::Hang
            | Scenario::Stop
            | Scenario::Revoke
            | Scenario::Late => JobOfA::Same,
        }
    }

    /// How holders renew their lease, unless A's job says otherwise. Never [`Renewal::Auto`].
    pub fn renewal(&self) -> Renewal {
        // In place of a renewal, a leader checks the connection that has its lock.
        if !self.expires() && (self.has_lease() || self.workload != Workload::Leader) {
            return Renewal::Off;
        }
        if self.workload == Workload::Leader {
            return Renewal::On;
        }
        match self.renew {
            Renewal::Auto if !self.profile().library_renews => Renewal::Off,
            Renewal::Auto if self.scenario == Scenario::Delay => Renewal::Work,
            Renewal::Auto => Renewal::On,
            Renewal::On | Renewal::Off | Renewal::Work => self.renew,
        }
    }

    /// The granted lease as a measure for other lengths. Without expiry it is the default lease.
    pub fn finite_lease(&self) -> Duration {
        self.profile().granted_lease.finite().unwrap_or_else(|| Params::default().lease)
    }

    /// Whether any holder renews its lease.
    pub fn has_renewals(&self) -> bool {
        self.renewal() != Renewal::Off || self.job_of_a() == JobOfA::Renews && self.expires()
    }

    /// The time between two renewals of a lease.
    pub fn interval_for(&self, lease: Duration) -> Duration {
        self.interval.unwrap_or_else(|| self.profile().interval.of(lease))
    }

    /// Whether a client that is shut down releases its lock.
    pub fn releases_at_shutdown(&self) -> bool {
        match self.shutdown {
            Shutdown::Auto => self.profile().library_releases,
            Shutdown::Release => true,
            Shutdown::Keep => false,
        }
    }

    /// When a client first asks for the lock.
    pub fn start_of(&self, client: ClientId) -> Time {
        match self.scenario == Scenario::Late && client == ClientId::B {
            true => {
                (self.starts.of(ClientId::A) + self.pause).min(Time::ZERO + *limits::START.end())
            }
            false => self.starts.of(client),
        }
    }

    /// Whether `pause` can stand for the longest freeze of a client.
    pub fn is_pause_freeze(&self) -> bool {
        !self.is_pause_work() && !matches!(self.scenario, Scenario::Outage | Scenario::Late)
    }

    /// Whether `pause` is the length of A's work.
    pub fn is_pause_work(&self) -> bool {
        matches!(self.job_of_a(), JobOfA::Works | JobOfA::Renews)
    }

    /// How long a server without its memory stays away at the least.
    fn least_absence(&self) -> Duration {
        match self.restart {
            Restart::Prompt => Duration::ZERO,
            Restart::Delayed => {
                (self.finite_lease() + Duration::from_secs(1)).min(*limits::FAULT.end())
            }
        }
    }
}

impl Setup {
    /// The job of a client in this setup's scenario.
    pub fn job(&self, client: ClientId) -> Job {
        let params = self.params();
        let (check, obey) = (params.check, params.abort_on_lease_loss);
        let renewal = params.renewal();
        let (renew, blocks_on_write) = (renewal != Renewal::Off, renewal == Renewal::Work);
        let leads = params.workload == Workload::Leader;
        let least = if leads { LEAST_UPDATE } else { Duration::ZERO };
        let heeds_library = obey || leads || params.deadline.is_some();
        let plain = Job {
            work: params.work.max(least),
            heeds_library,
            waits: params.workload != Workload::Cron,
            leads,
            renew,
            blocks_on_write,
            check,
            abort_on_lease_loss: obey,
        };
        if client != ClientId::A {
            return plain;
        }
        match params.job_of_a() {
            JobOfA::Same => plain,
            JobOfA::Checks => Job { check: true, ..plain },
            JobOfA::Works => Job { work: params.pause.max(least), ..plain },
            JobOfA::Renews => {
                Job { work: params.pause.max(least), renew: params.has_renewals(), ..plain }
            }
        }
    }

    /// When the first client asks for the lock.
    pub fn first_start(&self) -> Time {
        self.clients().map(|client| self.params().start_of(client)).min().unwrap_or_default()
    }

    /// When the last client first asks for the lock.
    pub fn last_start(&self) -> Time {
        self.clients().map(|client| self.params().start_of(client)).max().unwrap_or_default()
    }

    /// The same run as a custom one, whose faults can be changed one by one.
    pub fn as_custom(&self) -> Params {
        let mut params = *self.params();
        params.job = params.job_of_a();
        params.starts =
            params.starts.with(ClientId::B, params.start_of(ClientId::B).since(Time::ZERO));
        if params.renewal() == Renewal::Work {
            params.renew = Renewal::Work;
        }
        if let Protocol::Keys(rules) = params.profile().protocol {
            params.lag = rules.lag.unwrap_or(params.lag);
        }
        params.faults = self.faults();
        params.scenario = Scenario::Custom;
        params
    }

    /// The faults of this setup's scenario.
    pub fn faults(&self) -> FaultList {
        use FaultKind::{
            Delay, Failover as FailsOver, Hang, Jump, Partition, Restart, Revoke, Stop,
        };
        let (params, a) = (self.params(), ClientId::A);
        let offset = match params.workload {
            Workload::Update | Workload::Cron => INTO_WORK.min(self.job(a).work / 2),
            // With its usual values, client-go renews at just that moment.
            Workload::Leader if params.is_timed_by_waiters() => INTO_TERM + INTO_WORK,
            Workload::Leader => INTO_TERM,
        };
        let only = |fault: Fault, start| [fault.starting(start)].into();
        let in_work = |fault| only(fault, Start::After { client: a, anchor: Anchor::Work, offset });
        let for_good = |kind| in_work(Fault::new(kind, Target::Client(a), Extent::Forever));
        let (length, lasting) = (params.pause, Extent::For(params.pause));
        let step = Extent::By(params.finite_lease() + Duration::from_secs(1));
        match params.scenario {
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
            Scenario::Outage => in_work(Fault::outage(length)),
            Scenario::Hang => for_good(Hang),
            Scenario::Stop => for_good(Stop),
            Scenario::Revoke => for_good(Revoke),
            Scenario::ClockJump if params.goes_by_client_clocks() => {
                [Fault::new(Jump, Target::Client(ClientId::B), step)].into()
            }
            Scenario::ClockJump => self.with_bare_majority(|last| Fault::new(Jump, last, step)),
            Scenario::Failover => self.with_bare_majority(|last| match params.profile().failover {
                Failover::Election | Failover::Promotion => {
                    Fault::new(FailsOver, Target::Service, Extent::Instant)
                }
                Failover::Restart => {
                    Fault::new(Restart, last, Extent::For(PROMPT.max(params.least_absence())))
                }
            }),
            Scenario::Custom => params.faults.filter_map(|_, fault| {
                let least =
                    if fault.kind == Restart { params.least_absence() } else { Duration::ZERO };
                Some(fault.with_amount(fault.extent.amount().unwrap_or_default().max(least)))
            }),
        }
    }

    /// A can reach only a bare majority of the servers. Once it has the lock, a fault hits the last
    /// one of them.
    fn with_bare_majority(&self, fault: impl Fn(Target) -> Fault) -> FaultList {
        let (a, reached) = (ClientId::A, self.majority());
        let cut = |server| {
            Fault::new(FaultKind::Partition, Target::Connection(a, Some(server)), Extent::Forever)
        };
        let cuts = ServerId::first(self.servers()).skip(reached.into()).map(cut);
        let last = Target::Server(ServerId::first(reached).last().unwrap_or(ServerId::FIRST));
        // There are fewer servers than places in the list.
        FaultList::of(cuts.chain([fault(last).starting(Start::on(a, Anchor::Acquired))]))
            .unwrap_or_default()
    }
}
