//! The record of runs with real client programs, `clients.json`, and its comparison
//! with the model.
//!
//! These clients are seen only from outside. The record holds what they did and no verdict, so each
//! change of the model is compared with all runs again.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use locksim_model::{
    AbortReason, ClientId, Duration, EventKind, Fault, Setup, SkipReason, Start, Time, Trace,
    WorkloadKind,
};
use locksim_params::library::LogMessage;
use locksim_params::{Query, Resolved};
use serde::{Deserialize, Serialize};

/// How many of the model's runs a real one is compared with, where chance plays a part.
pub const SEED_COUNT: u32 = 200;

/// How often each case is run.
pub const RUNS_PER_CASE: usize = 3;

/// How far a real time may lie outside the model's times. It was fixed before the first run.
pub fn tolerance(workload: WorkloadKind) -> Duration {
    // A leader writes only twice a second, and its renewals drift.
    Duration::from_millis(if workload.is_leader() { 1_000 } else { 500 })
}

/// A link, and all its real runs.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// What it has in common with its neighbours, such as a way to use the library.
    pub group: String,
    /// What happens, in a few words.
    pub title: String,
    /// The link of the model's run.
    pub query: String,
    /// The name by which the library's program knows what to do.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "usage")]
    pub variant_name: Option<String>,
    /// What starts the fault in a real run. `None`: its time in the link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "moment")]
    pub renewal_phase: Option<RenewalPhase>,
    /// What the real runs have beyond the link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "variant")]
    pub condition: Option<SpecialCondition>,
    /// For how many seconds the clients are watched.
    pub seconds: u64,
    /// Why runs differ from the model. A person writes this after looking into them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub explanation: Option<String>,
    /// Every run, the oldest first.
    #[serde(default)]
    pub runs: Vec<Measurement>,
}

impl Case {
    /// The settings of its link.
    pub fn resolved(&self) -> Resolved {
        *Query::parse(&self.query).0.run()
    }

    /// Whether it has been carried out often enough with the program of this hash.
    pub fn has_enough_runs(&self, hash: &str) -> bool {
        let counts = |run: &&Measurement| run.hash.as_deref() == Some(hash) && run.timeline.is_ok();
        self.runs.iter().filter(counts).count() >= RUNS_PER_CASE
    }

    /// The first line of its runs that has a message, from that message on.
    pub fn find_log_line(&self, message: &LogMessage) -> Option<&str> {
        let mut lines = self.runs.iter().flat_map(|run| &run.messages);
        lines.find(|line| line.starts_with(message.text)).map(String::as_str)
    }

    /// Whether the harness does the same in both.
    pub fn has_same_inputs(&self, other: &Case) -> bool {
        (&self.query, &self.variant_name, self.renewal_phase, self.condition)
            == (&other.query, &other.variant_name, other.renewal_phase, other.condition)
    }
}

/// The record as JSON, with a line for each case and for each run.
///
/// # Errors
///
/// Those of `serde_json`.
pub fn to_json(record: &[Case]) -> serde_json::Result<String> {
    let mut cases = Vec::new();
    for case in record {
        let head = serde_json::to_string(&Case { runs: Vec::new(), ..case.clone() })?;
        let runs: Vec<_> = case.runs.iter().map(serde_json::to_string).collect::<Result<_, _>>()?;
        cases.push(format!("{}\n  {}]}}", head.trim_end_matches("]}"), runs.join(",\n  ")));
    }
    Ok(format!("[\n{}\n]\n", cases.join(",\n")))
}

/// A moment of the holder's first renewal. The harness sees that renewal on the wire, so the fault
/// comes at the worst moment even if the model is wrong about the library's timer.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RenewalPhase {
    /// The renewal is due, and does not get out.
    Due,
    /// It has got out, and is not answered yet.
    Sent,
    /// It is complete, though it may have needed several requests.
    Done,
}

impl RenewalPhase {
    /// How long after the renewal's first request it is.
    pub fn delay(self) -> Duration {
        Duration::from_millis(if self == RenewalPhase::Done { 400 } else { 0 })
    }
}

/// A circumstance that a link cannot express.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SpecialCondition {
    /// The work is one long query on the connection that holds the lock.
    LongQuery,
    /// Another transaction occupies the pooled connection on which the lock was taken.
    BusyPool,
    /// The cut is made in the kernel, as soon as A has the lock, so no keepalive probe is answered.
    DeadHost,
    /// A fault hits only the process that holds the lock, and not its child that does the work.
    #[serde(rename = "orphan")]
    OrphanedWorker,
    /// The client's configuration names the replica, which is 0.3 s behind.
    KnownReplica,
    /// The same, but replication hangs.
    HangingReplica,
    /// The same, but the replica has lost its connection.
    #[serde(rename = "lost-replica")]
    DisconnectedReplica,
}

/// One real run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Measurement {
    /// The day, as in 2026-11-30.
    pub date: String,
    /// Server and client, with their versions.
    #[serde(rename = "programs")]
    pub versions: String,
    /// The [hash](super::sources::ClientSources::hash) of the client's program. The oldest runs have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hash: Option<String>,
    /// For each message of the library's entry that a client printed: the line, from that message on.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub messages: Vec<String>,
    /// The longest time for which the machine stood still, in milliseconds.
    #[serde(rename = "stall")]
    pub max_stall_ms: u64,
    /// What the clients did, or why the run could not be carried out.
    pub timeline: Result<Timeline, String>,
}

/// What a client can be seen to do.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ClientAction {
    /// It leaves out a scheduled job.
    Skips,
    /// It gets the lock.
    Acquires,
    /// It leads for a second time.
    LeadsAgain,
    /// Its write is accepted.
    Writes,
    /// Its write is accepted, though another client has got the lock since it did.
    WritesLate,
    /// Its write fails.
    #[serde(rename = "is-refused")]
    WriteRejected,
    /// It stops leading, or stops its work.
    #[serde(rename = "quits")]
    Stops,
    /// It stops waiting for the lock.
    #[serde(rename = "gives-up")]
    StopsWaiting,
}

impl fmt::Display for ClientAction {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            ClientAction::Skips => "skips the job",
            ClientAction::Acquires => "gets the lock",
            ClientAction::LeadsAgain => "leads again",
            ClientAction::Writes => "writes",
            ClientAction::WritesLate => "last writes as the old holder",
            ClientAction::WriteRejected => "cannot write",
            ClientAction::Stops => "stops",
            ClientAction::StopsWaiting => "stops waiting",
        })
    }
}

/// A client's letter, and what it does.
pub type Milestone = (char, ClientAction);

/// So many writes of a leader can fall on either side of a takeover by chance.
const MAX_RACING_WRITES: u32 = 3;

/// When each client first did each action, up to the end of its first turn, in milliseconds. Of late
/// writes, the last one counts. A skip has the time of its timer.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
pub struct Timeline(BTreeMap<char, BTreeMap<ClientAction, u64>>);

impl Timeline {
    /// Sums up a log that is in order of time. This serves real runs and the model's alike.
    pub fn of(workload: WorkloadKind, log: impl IntoIterator<Item = (u64, Milestone)>) -> Timeline {
        let (mut timeline, mut holder, leads) = (Timeline::default(), None, workload.is_leader());
        let (mut turns, mut late_writes) = (BTreeMap::new(), 0);
        for (at, (client, action)) in log {
            let (times, turn) =
                (timeline.0.entry(client).or_default(), turns.entry(client).or_insert(0));
            if action == ClientAction::Acquires {
                (holder, *turn) = (Some(client), *turn + 1);
            }
            let action = match (action, *turn) {
                (ClientAction::Acquires, 2) if leads => ClientAction::LeadsAgain,
                (_, 2..) | (ClientAction::Skips, 1) => continue,
                (ClientAction::Writes, _) if holder != Some(client) => {
                    late_writes += 1;
                    times.extend(
                        (!leads || late_writes > MAX_RACING_WRITES)
                            .then_some((ClientAction::WritesLate, at)),
                    );
                    continue;
                }
                // A leader's first write would only tell how long its program takes to warm up.
                (ClientAction::Writes, _) if leads => continue,
                (action, _) => action,
            };
            times.entry(action).or_insert(at);
        }
        timeline
    }

    /// The model's run, begun `shift` later. That moves it against the ticks of the service.
    fn from_model(setup: Setup, shift: Duration, seconds: u64) -> Timeline {
        let later = |_, fault: Fault| match fault.start {
            Start::At(at) => Some(fault.with_start(Start::At(at + shift))),
            Start::After { .. } => Some(fault),
        };
        let faults = setup.faults.filter_map(later);
        let events = Trace::of(setup.with_start_delay(shift).with_faults(faults)).events;
        let mut due = [Time::ZERO; ClientId::MAX];
        let log = events.into_iter().filter_map(|event| {
            let mut at = event.at;
            let (client, action) = match event.kind {
                EventKind::JobDue { .. } => {
                    due[event.client()?.index()] = at;
                    return None;
                }
                EventKind::JobSkipped {
                    reason: SkipReason::LockDenied | SkipReason::ServiceUnavailable,
                    ..
                } => {
                    at = due[event.client()?.index()];
                    (event.client()?, ClientAction::Skips)
                }
                EventKind::Acquired { .. } => (event.client()?, ClientAction::Acquires),
                EventKind::WriteAccepted { write, .. } => (write.client, ClientAction::Writes),
                EventKind::WriteRejected { write, .. } => {
                    (write.client, ClientAction::WriteRejected)
                }
                EventKind::Aborted { reason: AbortReason::AttemptsExhausted } => {
                    (event.client()?, ClientAction::StopsWaiting)
                }
                // Libraries report the lost session of a waiter much later, or never.
                EventKind::Aborted { reason: AbortReason::SessionEnded } => return None,
                EventKind::Aborted { .. } | EventKind::ShutDown { .. } => {
                    (event.client()?, ClientAction::Stops)
                }
                _ => return None,
            };
            Some(((at - shift).as_micros() / 1_000, (client.letter(), action)))
        });
        Timeline::of(setup.workload.kind(), log.take_while(|(at, _)| *at < seconds * 1_000))
    }

    /// Whether A had the lock until its write, or until the end if it leads.
    pub fn holder_kept_lock(&self) -> bool {
        let (next, done) = (
            self.time_of(('B', ClientAction::Acquires)),
            self.time_of(('A', ClientAction::Writes)),
        );
        self.time_of(('A', ClientAction::Stops)).is_none()
            && next.is_none_or(|next| done.is_some_and(|it| it <= next))
    }

    /// When the last thing happened, in milliseconds.
    pub fn end_time(&self) -> Option<u64> {
        self.0.values().flat_map(BTreeMap::values).copied().max()
    }

    /// When this happened, in milliseconds.
    pub fn time_of(&self, (client, action): Milestone) -> Option<u64> {
        self.0.get(&client)?.get(&action).copied()
    }

    /// All that happened.
    pub fn milestones(&self) -> impl Iterator<Item = Milestone> {
        self.0.iter().flat_map(|(&client, times)| times.keys().map(move |&it| (client, it)))
    }
}

/// The model's runs of a case.
#[derive(Clone, Debug)]
pub struct Prediction {
    /// One for each seed.
    pub timelines: Vec<Timeline>,
    tolerance: Duration,
}

impl Prediction {
    /// Runs the first `seconds` of a setup, with every seed.
    pub fn of(setup: &Setup, seconds: u64) -> Prediction {
        Prediction::sample(setup, seconds, SEED_COUNT)
    }

    /// Nobody knows where a real server is in its round of ticks, so the runs begin all over it.
    /// In half of them the library is as lucky as it can be.
    pub(super) fn sample(setup: &Setup, seconds: u64, seeds: u32) -> Prediction {
        const PHASES: u32 = 8;
        let cycle = setup.profile().scan_period;
        let timelines = (0..if setup.is_random() { seeds } else { PHASES * 2 }).map(|seed| {
            let client_rules = if (seed / PHASES).is_multiple_of(2) {
                setup.client_rules
            } else {
                setup.client_rules.best_case()
            };
            let shift = cycle * (seed % PHASES).into() / PHASES.into();
            Timeline::from_model(Setup { seed, client_rules, ..*setup }, shift, seconds)
        });
        // The model takes the latest timer, and a real one can be on time.
        let lateness =
            if setup.has_renewals() { setup.client_rules.renewal_delay() } else { Duration::ZERO };
        Prediction {
            timelines: timelines.collect(),
            tolerance: tolerance(setup.workload.kind()) + lateness,
        }
    }

    /// All that happens in some run, of the model or of these real ones.
    pub fn milestones<'a>(
        &'a self,
        real: impl IntoIterator<Item = &'a Timeline>,
    ) -> BTreeSet<Milestone> {
        self.timelines.iter().chain(real).flat_map(Timeline::milestones).collect()
    }

    /// When something happens in the model, in words. `range` writes the earliest and the latest time.
    pub fn describe_times(
        &self,
        milestone: Milestone,
        range: impl Fn(u64, u64) -> String,
    ) -> String {
        let times = || self.timelines.iter().filter_map(|it| it.time_of(milestone));
        match times().min().zip(times().max()) {
            None => "no".into(),
            Some((least, most)) if times().count() == self.timelines.len() => range(least, most),
            Some((least, most)) => range(least, most) + ", or no",
        }
    }

    /// A line for each thing that happens in a real run or in the model, with the times of both in
    /// milliseconds.
    pub fn comparison_lines(&self, run: &Measurement) -> Vec<String> {
        let real = match &run.timeline {
            Ok(real) => real,
            Err(why) => return vec![format!("failed: {why}")],
        };
        let line = |milestone @ (client, action)| {
            let real = real.time_of(milestone).map_or("no".into(), |it| it.to_string());
            let model = self.describe_times(milestone, |least, most| format!("{least} to {most}"));
            format!("{client} {action}: real {real}, model {model}")
        };
        self.milestones([real]).into_iter().map(line).collect()
    }

    /// Whether the same things happen in some of the model's runs, and each real time lies within
    /// the times of those runs.
    pub fn agrees_with(&self, run: &Measurement) -> bool {
        let Ok(real) = &run.timeline else { return false };
        let alike: Vec<_> =
            self.timelines.iter().filter(|it| it.milestones().eq(real.milestones())).collect();
        let slack = self.tolerance.as_millis();
        let is_in_time = |milestone| {
            let times =
                || alike.iter().filter_map(|it| it.time_of(milestone).zip(real.time_of(milestone)));
            times().any(|(model, real)| model <= real + slack)
                && times().any(|(model, real)| real <= model + slack)
        };
        !alike.is_empty() && real.milestones().all(is_in_time)
    }
}
