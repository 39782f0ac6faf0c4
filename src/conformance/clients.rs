//! The record of runs with real client programs, `conformance/clients.json`, and its comparison
//! with the model.
//!
//! These clients are seen only from outside. The record holds what they did and no verdict, so each
//! change of the model is compared with all runs again.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::link::Params;
use crate::sim::{Duration, EventKind, Trace, WorkloadKind};

/// How many of the model's runs a real one is compared with, where chance plays a part.
pub const SEEDS: u32 = 1_000;

/// How far a real time may lie outside the model's times. It was fixed before the first run.
pub fn tolerance(workload: WorkloadKind) -> Duration {
    // A leader writes only twice a second, and its renewals drift.
    Duration::from_millis(if workload.keeps_lock() { 1_000 } else { 500 })
}

/// A link, and all its real runs.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// What happens, in a few words.
    pub title: String,
    /// The link of the model's run.
    pub query: String,
    /// What the real runs have beyond the link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub variant: Option<Variant>,
    /// For how many seconds the clients are watched.
    pub seconds: u64,
    /// Why runs differ from the model. A person writes this after looking into them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub explanation: Option<String>,
    /// Every run, the oldest first.
    #[serde(default)]
    pub runs: Vec<Measurement>,
}

/// A circumstance that a link cannot express.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Variant {
    /// The work is one long query on the connection that holds the lock.
    LongQuery,
    /// Another transaction occupies the pooled connection on which the lock was taken.
    BusyPool,
    /// The cut is made in the kernel, as soon as A has the lock, so no keepalive probe is answered.
    DeadHost,
    /// A crash kills only the process that holds the lock, and not its child that does the work.
    Orphan,
}

/// One real run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Measurement {
    /// The day, as in 2026-11-30.
    pub date: String,
    /// Server and client, with their versions.
    pub programs: String,
    /// The longest time for which the machine stood still, in milliseconds.
    pub stall: u64,
    /// What the clients did, or why the run could not be carried out.
    pub timeline: Result<Timeline, String>,
}

/// What a client can be seen to do.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Action {
    /// It leaves out a scheduled job.
    Skips,
    /// It gets the lock.
    Acquires,
    /// Its write is accepted.
    Writes,
    /// Its write is accepted, though another client has got the lock since it did.
    WritesLate,
    /// Its write fails.
    IsRefused,
    /// It stops leading.
    Quits,
}

impl fmt::Display for Action {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Action::Skips => "skips the job",
            Action::Acquires => "gets the lock",
            Action::Writes => "writes",
            Action::WritesLate => "last writes as the old holder",
            Action::IsRefused => "cannot write",
            Action::Quits => "stops leading",
        })
    }
}

/// A client's letter, and what it does.
pub type Milestone = (char, Action);

/// When each client first did each action, in milliseconds. Of late writes, the last one counts.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
pub struct Timeline(BTreeMap<char, BTreeMap<Action, u64>>);

impl Timeline {
    /// Sums up a log that is in order of time. This serves real runs and the model's alike.
    pub fn of(workload: WorkloadKind, log: impl IntoIterator<Item = (u64, Milestone)>) -> Timeline {
        let (mut timeline, mut holder) = (Timeline::default(), None);
        for (at, (client, action)) in log {
            let times = timeline.0.entry(client).or_default();
            if action == Action::Acquires {
                holder = Some(client);
            }
            if action == Action::Writes && holder != Some(client) {
                times.insert(Action::WritesLate, at);
            } else if action != Action::Writes || !workload.keeps_lock() {
                // A leader's first write would only tell how long its program takes to warm up.
                times.entry(action).or_insert(at);
            }
        }
        timeline
    }

    fn of_model(params: Params, seconds: u64) -> Timeline {
        let log = Trace::of(params.setup()).events.into_iter().filter_map(|event| {
            let (client, action) = match event.kind {
                EventKind::Skipped { .. } => (event.client()?, Action::Skips),
                EventKind::Acquired { .. } => (event.client()?, Action::Acquires),
                EventKind::WriteAccepted { write, .. } => (write.client, Action::Writes),
                EventKind::WriteRejected { write, .. } => (write.client, Action::IsRefused),
                EventKind::GaveUp { .. } | EventKind::Stopped { .. } => {
                    (event.client()?, Action::Quits)
                }
                _ => return None,
            };
            Some((event.at.as_micros() / 1_000, (client.letter(), action)))
        });
        Timeline::of(params.workload, log.take_while(|(at, _)| *at < seconds * 1_000))
    }

    /// When this happened, in milliseconds.
    pub fn time(&self, (client, action): Milestone) -> Option<u64> {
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
    pub fn of(params: &Params, seconds: u64) -> Prediction {
        let timelines = (0..if params.setup().is_random() { SEEDS } else { 1 })
            .filter_map(|seed| Params { seed, ..*params }.checked())
            .map(|params| Timeline::of_model(params, seconds));
        Prediction { timelines: timelines.collect(), tolerance: tolerance(params.workload) }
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
                || alike.iter().filter_map(|it| it.time(milestone).zip(real.time(milestone)));
            times().any(|(model, real)| model <= real + slack)
                && times().any(|(model, real)| real <= model + slack)
        };
        !alike.is_empty() && real.milestones().all(is_in_time)
    }
}
