//! What each scenario does to a run: the faults it adds, and how it changes a client's job.

use super::choice::{JobOfA, Policy, Renewal, Restart, Scenario, Shutdown, Workload};
use super::fault::{Anchor, Direction, Fault, FaultKind, Route, Start};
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
        params.faults = self.faults().iter().collect();
        params.scenario = Scenario::Custom;
        params
    }

    /// The faults of this setup's scenario.
    pub fn faults(&self) -> Vec<Fault> {
        let client = ClientId::A;
        let length = self.params().pause;
        let after = |anchor, offset| Start::After { client, anchor, offset };
        let into_work = match self.params().workload {
            Workload::Update | Workload::Cron => {
                after(Anchor::Work, INTO_WORK.min(self.job(client).work / 2))
            }
            // With its usual values, client-go renews at just that moment.
            Workload::Leader if self.params().is_timed_by_waiters() => {
                after(Anchor::Work, INTO_TERM + INTO_WORK)
            }
            Workload::Leader => after(Anchor::Work, INTO_TERM),
        };
        match self.params().scenario {
            Scenario::Normal | Scenario::Overrun | Scenario::Late => Vec::new(),
            Scenario::Outage => {
                vec![Fault { start: into_work, kind: FaultKind::Outage { length } }]
            }
            Scenario::Hang => {
                vec![Fault { start: into_work, kind: FaultKind::Hang { client, length: None } }]
            }
            Scenario::Stop => vec![Fault { start: into_work, kind: FaultKind::Stop { client } }],
            Scenario::Revoke => {
                vec![Fault { start: into_work, kind: FaultKind::Revoke { client } }]
            }
            Scenario::Pause => {
                vec![Fault { start: into_work, kind: FaultKind::Pause { client, length } }]
            }
            Scenario::CheckPause => vec![Fault {
                start: after(Anchor::Checked, Duration::ZERO),
                kind: FaultKind::Pause { client, length },
            }],
            Scenario::Delay => vec![Fault {
                start: after(Anchor::Write, Duration::ZERO),
                kind: FaultKind::Delay { client, route: Route::ToStorage, by: Some(length) },
            }],
            Scenario::Crash => vec![Fault { start: into_work, kind: FaultKind::Crash { client } }],
            Scenario::Partition => {
                let partition = FaultKind::Partition { client, server: None, length: Some(length) };
                vec![Fault { start: into_work, kind: partition }]
            }
            Scenario::ClockJump if self.params().goes_by_client_clocks() => {
                let by = self.params().finite_lease() + Duration::from_secs(1);
                let kind = FaultKind::SetClock { client: ClientId::B, to: Direction::Ahead, by };
                vec![Fault { start: Start::At(Time::ZERO), kind }]
            }
            Scenario::ClockJump => {
                let by = self.params().finite_lease() + Duration::from_secs(1);
                self.at_the_last_of_a_bare_majority(|server| FaultKind::Jump { server, by })
            }
            Scenario::Failover => match self.params().profile().failover {
                Failover::Election | Failover::Promotion => {
                    self.at_the_last_of_a_bare_majority(|_| FaultKind::Failover)
                }
                Failover::Restart => {
                    let down = Some(PROMPT.max(self.params().least_absence()));
                    self.at_the_last_of_a_bare_majority(|server| FaultKind::ServerCrash {
                        server,
                        down,
                    })
                }
            },
            Scenario::Custom => {
                self.params().faults.iter().map(|fault| self.with_least_absence(*fault)).collect()
            }
        }
    }

    /// The fault, but a server that forgets its locks stays away for as long as `restart` demands.
    fn with_least_absence(&self, mut fault: Fault) -> Fault {
        if let FaultKind::ServerCrash { down: Some(down), .. } = &mut fault.kind {
            *down = (*down).max(self.params().least_absence());
        }
        fault
    }

    /// A can reach only a bare majority of the servers, and once it has acquired the lock
    /// something happens to the last one of them.
    fn at_the_last_of_a_bare_majority(&self, what: impl Fn(ServerId) -> FaultKind) -> Vec<Fault> {
        let client = ClientId::A;
        let reached = usize::from(self.majority());
        let mut faults: Vec<Fault> = ServerId::first(self.servers())
            .skip(reached)
            .map(|server| Fault {
                start: Start::At(Time::ZERO),
                kind: FaultKind::Partition { client, server: Some(server), length: None },
            })
            .collect();
        let last = ServerId::first(self.servers()).take(reached).last();
        faults.push(Fault {
            start: Start::After { client, anchor: Anchor::Acquired, offset: Duration::ZERO },
            kind: what(last.unwrap_or(ServerId::FIRST)),
        });
        faults
    }
}
