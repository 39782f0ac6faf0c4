//! The recorded runs of real clients (`clients.json`) and their comparison with the model.
//!
//! The clients are observed as black boxes. The file stores what they did rather than whether they
//! passed, so every change to the model is checked against all recorded runs again.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use locksim_model::{ClientId, Duration, Setup, Time, WorkloadKind};
use locksim_params::library::LogMessage;
use locksim_params::{Query, Resolved};
use serde::{Deserialize, Serialize};

use crate::history::{Action, Entry, History};
use crate::trigger::Trigger;

/// The number of random seeds with which the model is simulated for comparison with a real run, if
/// the setup involves randomness.
pub const SEED_COUNT: u32 = 200;

/// The number of real runs required for each case.
pub const RUNS_PER_CASE: usize = 3;

/// Returns how far a measured time may fall outside the range that the model predicts. The
/// tolerance was chosen before any real run was made.
pub fn tolerance(workload: WorkloadKind) -> Duration {
    // Leaders get more slack because they write only twice per second and their renewals drift.
    Duration::from_millis(if workload.is_leader() { 1_000 } else { 500 })
}

/// Returns the [`tolerance`] for a time in a run of `setup`. The model assumes the worst-case
/// renewal delay, but a real timer may fire on time, so that delay is added.
pub fn timing_tolerance(setup: &Setup) -> Duration {
    let lateness =
        if setup.has_renewals() { setup.client_rules.renewal_delay() } else { Duration::ZERO };
    tolerance(setup.workload.kind()) + lateness
}

/// The number of start times that are simulated, because it is unknown when a real server runs its
/// periodic tasks.
const PHASES: u32 = 8;

/// Simulates `setup` with one seed. The seed also selects the start time, and half of the seeds use
/// the library’s best-case timing.
pub(crate) fn sample_history(setup: &Setup, seed: u32, window: Option<Duration>) -> History {
    let timing =
        if (seed / PHASES).is_multiple_of(2) { *setup } else { setup.with_best_case_timing() };
    let phase = setup.profile().scan_period * (seed % PHASES).into() / PHASES.into();
    History::simulate(&Setup { seed, ..timing }, phase, window)
}

/// A conformance test case and all of its real runs.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// The heading shared with related cases, such as the variant of the example client.
    pub group: String,
    /// A short description of the case.
    pub title: String,
    /// The query string of the corresponding model run.
    pub query: String,
    /// The name of the variant that the example client should run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub variant: Option<String>,
    /// The phase of the holder’s first renewal at which the harness injects the fault. If `None`,
    /// the query alone determines the [`Trigger`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub renewal_phase: Option<RenewalPhase>,
    /// An extra condition of the real runs that the query cannot express.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub condition: Option<SpecialCondition>,
    /// Whether the clients’ reads and writes go to a real PostgreSQL row. Otherwise, a client only
    /// reports when it would write.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_storage: bool,
    /// How long the clients are observed, in seconds.
    pub seconds: u64,
    /// Why some runs differ from the model. Written by hand after investigating them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub explanation: Option<String>,
    /// All real runs, oldest first.
    #[serde(default)]
    pub runs: Vec<Measurement>,
}

impl Case {
    /// Parses and resolves the case’s query.
    pub fn resolved(&self) -> Resolved {
        *Query::parse(&self.query).0.run()
    }

    /// Returns the trigger of each fault, in the order of the query.
    pub fn triggers(&self) -> Vec<Trigger> {
        let setup = *self.resolved().setup();
        let trigger = |fault| match (Trigger::of(&setup, fault), self.renewal_phase) {
            (Trigger::Clock(at), Some(phase)) => Trigger::Renewal {
                client: ClientId::A,
                expected: Time::ZERO + at.since(Time::ZERO).saturating_sub(phase.delay()),
                offset: phase.delay(),
            },
            (trigger, _) => trigger,
        };
        setup.faults.iter().map(trigger).collect()
    }

    /// Returns how many of the [`RUNS_PER_CASE`] completed runs the case still lacks, for the client
    /// source code with the given hash.
    pub fn missing_runs(&self, hash: &str) -> usize {
        let is_current =
            |run: &&Measurement| run.hash.as_deref() == Some(hash) && run.timeline.is_ok();
        RUNS_PER_CASE.saturating_sub(self.runs.iter().filter(is_current).count())
    }

    /// Returns the first recorded log line that starts with `message`.
    pub fn find_log_line(&self, message: &LogMessage) -> Option<&str> {
        let mut lines = self.runs.iter().flat_map(|run| &run.messages);
        lines.find(|line| line.starts_with(message.text)).map(String::as_str)
    }

    /// Returns whether the harness would run both cases identically.
    pub fn has_same_inputs(&self, other: &Case) -> bool {
        (&self.query, &self.variant, self.renewal_phase, self.condition, self.has_storage)
            == (
                &other.query,
                &other.variant,
                other.renewal_phase,
                other.condition,
                other.has_storage,
            )
    }
}

/// Serializes the recorded cases as JSON, with one line per case and one per run.
///
/// # Errors
///
/// Returns any serialization error from `serde_json`.
pub fn to_json(record: &[Case]) -> serde_json::Result<String> {
    crate::to_json_with_runs(record, |case| (Case { runs: Vec::new(), ..case.clone() }, &case.runs))
}

/// A phase of the holder’s first renewal. The harness observes the renewal on the wire, so the
/// fault is injected at the worst time even if the model is wrong about the library’s timer.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RenewalPhase {
    /// The renewal is due, but the fault prevents it from being sent.
    Due,
    /// The renewal has been sent, and its reply has not arrived yet.
    Sent,
    /// The renewal has completed, possibly after several requests.
    Done,
}

impl RenewalPhase {
    /// Returns the delay between the renewal’s first request and this phase.
    pub fn delay(self) -> Duration {
        Duration::from_millis(if self == RenewalPhase::Done { 400 } else { 0 })
    }
}

/// A test condition that a query string cannot express.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SpecialCondition {
    /// The work is one long query on the connection that holds the lock.
    LongQuery,
    /// Another transaction occupies the pooled connection on which the lock was acquired.
    BusyPool,
    /// The kernel partitions client A as soon as it acquires the lock, so keepalive probes go
    /// unanswered.
    DeadHost,
    /// The fault affects only the process that holds the lock, not the child process that does the
    /// work.
    OrphanedWorker,
    /// The client is configured with the replica’s address, and the replica lags by 0.3 s.
    KnownReplica,
    /// The client is configured with the replica’s address, and replication hangs.
    HangingReplica,
    /// The client is configured with the replica’s address, and the replica has disconnected from
    /// the primary.
    DisconnectedReplica,
}

/// The observations from one real run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Measurement {
    /// The date of the run, such as 2026-11-30.
    pub date: String,
    /// The names and versions of the server and the client.
    pub versions: String,
    /// The [hash](super::sources::ClientSources::hash) of the client’s sources. The oldest runs
    /// have no hash.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hash: Option<String>,
    /// The lines of the client’s log that contain a message listed in the library spec. Any text
    /// before the message is removed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub messages: Vec<String>,
    /// The longest stall of the test machine during the run, in milliseconds.
    pub max_stall_ms: u64,
    /// The [stored value](History::stored) at the end, if the case has real storage.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stored: Option<String>,
    /// The fencing tokens, in the order in which the clients acquired the lock.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tokens: Vec<u64>,
    /// The observed client actions, or the error that prevented the run from completing.
    pub timeline: Result<Timeline, String>,
}

/// A client action that a [`Timeline`] records.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ClientAction {
    /// The client skips a scheduled job.
    Skips,
    /// The client acquires the lock.
    Acquires,
    /// The client becomes the leader for a second time.
    LeadsAgain,
    /// The client’s write is accepted.
    Writes,
    /// The client’s write is accepted even though another client has acquired the lock in the
    /// meantime.
    WritesLate,
    /// The client’s write fails.
    WriteRejected,
    /// The client steps down or aborts its work.
    Stops,
    /// The client stops waiting for the lock.
    StopsWaiting,
}

impl fmt::Display for ClientAction {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            ClientAction::Skips => "skips the job",
            ClientAction::Acquires => "acquires the lock",
            ClientAction::LeadsAgain => "becomes leader again",
            ClientAction::Writes => "writes",
            ClientAction::WritesLate => "makes its last late write",
            ClientAction::WriteRejected => "fails to write",
            ClientAction::Stops => "stops",
            ClientAction::StopsWaiting => "stops waiting",
        })
    }
}

/// An action by a specific client, such as `('B', ClientAction::Acquires)`. Real runs are compared
/// with the model by when these actions occur.
pub type Milestone = (char, ClientAction);

/// The number of late writes by a leader that are ignored. Writes this close to a failover can
/// arrive either before or after it by chance.
const MAX_RACING_WRITES: u32 = 3;

/// The time at which each client first performs each action, in milliseconds.
///
/// A client’s actions are ignored once it has acquired the lock a second time. For late writes, the
/// timeline stores the last write rather than the first. For a skipped job, it stores when the job
/// was due.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
pub struct Timeline(BTreeMap<char, BTreeMap<ClientAction, u64>>);

impl Timeline {
    /// Summarizes the history of a real or simulated run.
    pub fn of(workload: WorkloadKind, history: &History) -> Timeline {
        let is_leader = workload.is_leader();
        let mut timeline = Timeline::default();
        let mut holder = None;
        let mut tenures = BTreeMap::new();
        let mut requests = BTreeMap::new();
        let mut late_writes = 0;

        for &Entry { mut at_ms, client, action } in &history.entries {
            let tenure = tenures.entry(client).or_insert(0);
            if action == Action::Acquires {
                holder = Some(client);
                *tenure += 1;
            }

            let action = match (action, *tenure) {
                (Action::Acquires, 2) if is_leader => ClientAction::LeadsAgain,
                (Action::Acquires, 1) => ClientAction::Acquires,
                (Action::Requests, _) => {
                    requests.insert(client, at_ms);
                    continue;
                }
                (Action::Skips, 0) => {
                    at_ms = requests.get(&client).copied().unwrap_or(at_ms);
                    ClientAction::Skips
                }
                (Action::Writes, 1) if holder != Some(client) => {
                    late_writes += 1;
                    if !is_leader || late_writes > MAX_RACING_WRITES {
                        let times = timeline.0.entry(client).or_default();
                        times.insert(ClientAction::WritesLate, at_ms);
                    }
                    continue;
                }
                // A leader’s first write would only measure the client’s warm-up time.
                (Action::Writes, 1) if !is_leader => ClientAction::Writes,
                (Action::WriteRejected, 1) => ClientAction::WriteRejected,
                (Action::Stops, 1) => ClientAction::Stops,
                (Action::GivesUp, 0 | 1) => ClientAction::StopsWaiting,
                _ => continue,
            };
            timeline.0.entry(client).or_default().entry(action).or_insert(at_ms);
        }
        timeline
    }

    /// Returns whether client A held the lock until its write or, if it is a leader, until the end
    /// of the run, and no client wrote late.
    pub fn holder_kept_lock(&self) -> bool {
        let a_stopped = self.time_of(('A', ClientAction::Stops)).is_some();
        if a_stopped || self.milestones().any(|(_, action)| action == ClientAction::WritesLate) {
            return false;
        }

        let Some(b_acquired) = self.time_of(('B', ClientAction::Acquires)) else { return true };
        self.time_of(('A', ClientAction::Writes)).is_some_and(|a_wrote| a_wrote <= b_acquired)
    }

    /// Returns the time of the last client action, in milliseconds.
    pub fn end_time(&self) -> Option<u64> {
        self.0.values().flat_map(BTreeMap::values).copied().max()
    }

    /// Returns when the given client performed the given action, in milliseconds, or `None` if it
    /// never did.
    pub fn time_of(&self, (client, action): Milestone) -> Option<u64> {
        self.0.get(&client)?.get(&action).copied()
    }

    /// Iterates over the client actions in this timeline.
    pub fn milestones(&self) -> impl Iterator<Item = Milestone> {
        self.0.iter().flat_map(|(&client, times)| times.keys().map(move |&action| (client, action)))
    }
}

/// The timelines that the model predicts for a case.
#[derive(Clone, Debug)]
pub struct Prediction {
    /// One timeline per seed.
    pub timelines: Vec<Timeline>,
    /// The stored value at the end of each timeline.
    stored: Vec<Option<String>>,
    tolerance: Duration,
}

impl Prediction {
    /// Simulates the first `seconds` of `setup` with up to [`SEED_COUNT`] seeds.
    pub fn of(setup: &Setup, seconds: u64) -> Prediction {
        Prediction::sample(setup, Some(Duration::from_secs(seconds)), SEED_COUNT)
    }

    /// Simulates the first `window` of `setup`, or all of it, with up to `seeds` seeds.
    pub(super) fn sample(setup: &Setup, window: Option<Duration>, seeds: u32) -> Prediction {
        let seed_count = if setup.is_random() { seeds } else { PHASES * 2 };
        let (timelines, stored) = (0..seed_count)
            .map(|seed| sample_history(setup, seed, window))
            .map(|history| (Timeline::of(setup.workload.kind(), &history), history.stored))
            .unzip();
        Prediction { timelines, stored, tolerance: timing_tolerance(setup) }
    }

    /// Returns whether some simulated run ends with this stored value.
    pub fn allows_stored_value(&self, value: &str) -> bool {
        self.stored.iter().flatten().any(|stored| stored == value)
    }

    /// Describes the stored values that the model predicts, such as `“A” or “AB”`.
    pub fn format_stored_values(&self) -> String {
        let values: BTreeSet<_> = self.stored.iter().flatten().collect();
        values.iter().map(|value| format!("“{value}”")).collect::<Vec<_>>().join(" or ")
    }

    /// Returns every client action that occurs in a model run or in one of the `real` timelines.
    pub fn milestones<'a>(
        &'a self,
        real: impl IntoIterator<Item = &'a Timeline>,
    ) -> BTreeSet<Milestone> {
        self.timelines.iter().chain(real).flat_map(Timeline::milestones).collect()
    }

    /// Describes when a client action occurs in the model. `range` formats the earliest and latest
    /// times.
    pub fn format_predicted_times(
        &self,
        milestone: Milestone,
        range: impl Fn(u64, u64) -> String,
    ) -> String {
        let times = || self.timelines.iter().filter_map(|timeline| timeline.time_of(milestone));
        match times().min().zip(times().max()) {
            None => "no".into(),
            Some((min, max)) if times().count() == self.timelines.len() => range(min, max),
            Some((min, max)) => range(min, max) + ", or no",
        }
    }

    /// Returns one line of text for each client action, giving its time in the real run and in the
    /// model, in milliseconds.
    pub fn comparison_lines(&self, run: &Measurement) -> Vec<String> {
        let real = match &run.timeline {
            Ok(real) => real,
            Err(error) => return vec![format!("failed: {error}")],
        };

        let mut lines = Vec::new();
        for milestone @ (client, action) in self.milestones([real]) {
            let real = real.time_of(milestone).map_or("no".into(), |at_ms| at_ms.to_string());
            let model =
                self.format_predicted_times(milestone, |min, max| format!("{min} to {max}"));
            lines.push(format!("{client} {action}: real {real}, model {model}"));
        }
        if let Some(real) = &run.stored {
            lines.push(format!("stored: real “{real}”, model {}", self.format_stored_values()));
        }
        lines
    }

    /// Returns whether a real run agrees with the model. At least one model run must contain the
    /// same client actions and, with real storage, the same stored value. Each measured time must
    /// also fall within the range of times in those model runs, give or take the tolerance.
    pub fn agrees_with(&self, run: &Measurement) -> bool {
        let Ok(real) = &run.timeline else { return false };
        let matching: Vec<_> = self
            .timelines
            .iter()
            .zip(&self.stored)
            .filter(|(_, stored)| run.stored.is_none() || run.stored == **stored)
            .map(|(timeline, _)| timeline)
            .filter(|timeline| timeline.milestones().eq(real.milestones()))
            .collect();

        let slack = self.tolerance.as_millis();
        let is_within_tolerance = |milestone| {
            let Some(real_ms) = real.time_of(milestone) else { return false };
            let times = || matching.iter().filter_map(|timeline| timeline.time_of(milestone));
            times().any(|model_ms| model_ms <= real_ms + slack)
                && times().any(|model_ms| real_ms <= model_ms + slack)
        };
        !matching.is_empty() && real.milestones().all(is_within_tolerance)
    }
}
