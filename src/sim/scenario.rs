//! What each scenario does to a run: the faults it adds, and how it changes a client's job.

use super::choice::{JobOfA, Renewal, Restart, Scenario};
use super::fault::{Anchor, Fault, FaultKind, Route, Start};
use super::node::{ClientId, ServerId};
use super::service::{Failover, Protocol};
use super::setup::{Params, Setup};
use super::time::{Duration, Time};

/// How far into A's work its fault starts, if the work is long enough.
const INTO_WORK: Duration = Duration::from_millis(250);

/// How long a server of Redlock takes to come back, if nothing holds it up.
const PROMPT: Duration = Duration::from_millis(100);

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
            | Scenario::Failover => JobOfA::Same,
        }
    }

    /// How holders renew their lease, unless A's job says otherwise. Never [`Renewal::Auto`].
    pub fn renewal(&self) -> Renewal {
        match self.renew {
            Renewal::Auto if !self.profile().library_renews => Renewal::Off,
            Renewal::Auto if self.scenario == Scenario::Delay => Renewal::Work,
            Renewal::Auto => Renewal::On,
            Renewal::On | Renewal::Off | Renewal::Work => self.renew,
        }
    }

    /// Whether `pause` is the length of A's work.
    pub fn is_pause_work(&self) -> bool {
        matches!(self.job_of_a(), JobOfA::Works | JobOfA::Renews)
    }

    /// How long a server without its memory stays away at the least.
    fn least_absence(&self) -> Duration {
        match self.restart {
            Restart::Prompt => Duration::ZERO,
            Restart::Delayed => self.profile().granted_lease + Duration::from_secs(1),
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
        let plain =
            Job { work: params.work, renew, blocks_on_write, check, abort_on_lease_loss: obey };
        if client != ClientId::A {
            return plain;
        }
        match params.job_of_a() {
            JobOfA::Same => plain,
            JobOfA::Checks => Job { check: true, ..plain },
            JobOfA::Works => Job { work: params.pause, ..plain },
            JobOfA::Renews => Job { work: params.pause, renew: true, ..plain },
        }
    }

    /// The same run as a custom one, whose faults can be changed one by one.
    pub fn as_custom(&self) -> Params {
        let mut params = *self.params();
        params.job = params.job_of_a();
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
        let into_work = after(Anchor::Work, INTO_WORK.min(self.job(client).work / 2));
        match self.params().scenario {
            Scenario::Normal | Scenario::Overrun => Vec::new(),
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
            Scenario::ClockJump => {
                let by = self.granted_lease() + Duration::from_secs(1);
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
