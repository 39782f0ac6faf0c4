//! The record of runs on real servers, `results.json`. The harness in `crates/harness`
//! writes it, and the site publishes it.

pub mod clients;
pub mod plan;
pub mod sources;

use std::collections::BTreeMap;
use std::fmt;

use locksim_model::{ServiceKind, StorageCheckKind};
use locksim_params::{Keyword, Scenario};
use serde::{Deserialize, Serialize};

/// All results of a comparison.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct MatrixResults {
    /// The day, as in 2026-11-30.
    pub date: String,
    /// Why runs differed. A person writes this after looking into them.
    pub explanation: String,
    /// All attempts before this one, the oldest first.
    #[serde(rename = "earlier")]
    pub earlier_attempts: Vec<MatrixAttempt>,
    /// The release of each service, by the service's word in links.
    pub versions: BTreeMap<String, String>,
    /// The cells of the table.
    pub cells: Vec<CellResult>,
    /// The finer points.
    #[serde(rename = "points")]
    pub claims: Vec<ClaimResult>,
}

/// The result of the runs of a cell.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct CellResult {
    /// The word of the service.
    pub service: String,
    /// The word of the scenario.
    pub scenario: String,
    /// The word of the storage's policy.
    pub storage: String,
    /// The lease that was asked for, in seconds.
    pub lease: String,
    /// The length of the fault, in seconds.
    pub pause: String,
    /// The link of the run.
    pub query: String,
    /// What the model says: the stored value.
    pub stored: String,
    /// What the model says: the headline.
    pub headline: String,
    /// Every run, in the order in which they ended.
    pub runs: Vec<RunResult>,
    /// Lengths, in milliseconds.
    #[serde(rename = "lengths")]
    pub durations: Vec<DurationResult>,
}

impl CellResult {
    /// The service, scenario and policy of the cell; none if this version does not know their
    /// words.
    pub fn coordinates(&self) -> Option<(ServiceKind, Scenario, StorageCheckKind)> {
        Some((
            ServiceKind::from_keyword(&self.service)?,
            Scenario::from_keyword(&self.scenario)?,
            StorageCheckKind::from_keyword(&self.storage)?,
        ))
    }
}

/// A length in all runs of a cell, in milliseconds.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct DurationResult {
    /// What takes this long, such as “A holds the lock”.
    #[serde(rename = "what")]
    pub label: String,
    /// The length in the model.
    pub model: u64,
    /// The shortest in the real runs.
    #[serde(rename = "least")]
    pub min: u64,
    /// The longest in the real runs.
    #[serde(rename = "most")]
    pub max: u64,
    /// The shortest that agrees.
    #[serde(rename = "from")]
    pub min_allowed: u64,
    /// The longest that agrees.
    #[serde(rename = "to")]
    pub max_allowed: u64,
}

/// Something that differed from the model in a run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Difference {
    /// What differed.
    #[serde(rename = "what")]
    pub label: String,
    /// How it is in the model.
    pub model: String,
    /// How it was in the real runs.
    pub real: String,
}

/// The result of a finer point: a claim about a service that was tried.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct ClaimResult {
    /// The word of the service.
    pub service: String,
    /// What the model claims, in a sentence.
    pub claim: String,
    /// What was measured, in a sentence.
    pub measured: String,
    /// Whether that agrees.
    pub agreed: bool,
    /// The link of the run, or of the last of several.
    pub query: String,
}

impl fmt::Display for Difference {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}: {} in the model, really {}", self.label, self.model, self.real)
    }
}

/// How one real run differed from the model's.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
pub struct RunResult {
    /// How often it was begun again because the machine stalled, whatever its result was.
    pub stalls: u32,
    /// Differences in what happened, or in its order.
    pub outcome: Vec<Difference>,
    /// Lengths outside their tolerance.
    pub timing: Vec<Difference>,
}

impl RunResult {
    /// All differences in a line, if there are any.
    pub fn describe_differences(&self) -> Option<String> {
        let all: Vec<String> =
            self.outcome.iter().chain(&self.timing).map(Difference::to_string).collect();
        (!all.is_empty()).then(|| all.join("; "))
    }
}

/// How many runs agree with the model.
#[derive(Clone, Copy, Default, PartialEq, Debug, Serialize, Deserialize)]
pub struct Tally {
    /// All runs.
    pub runs: usize,
    /// Those with the model's outcome.
    pub outcome: usize,
    /// Those with the model's timing.
    pub timing: usize,
}

impl Tally {
    /// Counts the runs of some cells.
    pub fn of<'a>(cells: impl IntoIterator<Item = &'a CellResult>) -> Tally {
        cells.into_iter().flat_map(|cell| &cell.runs).fold(Tally::default(), |sum, run| Tally {
            runs: sum.runs + 1,
            outcome: sum.outcome + usize::from(run.outcome.is_empty()),
            timing: sum.timing + usize::from(run.timing.is_empty()),
        })
    }
}

/// What stays on record of one attempt at the whole matrix.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct MatrixAttempt {
    /// The day.
    pub date: String,
    /// How many runs agreed.
    pub tally: Tally,
    /// The link of each run or point that differed, and how it did.
    #[serde(rename = "complaints")]
    pub mismatches: Vec<(String, String)>,
    /// Why they differed.
    pub explanation: String,
}

impl MatrixResults {
    /// The summary of this attempt.
    pub fn latest_attempt(&self) -> MatrixAttempt {
        let runs = self.cells.iter().flat_map(|cell| {
            cell.runs
                .iter()
                .filter_map(|run| Some((cell.query.clone(), run.describe_differences()?)))
        });
        let points = self.claims.iter().filter(|point| !point.agreed);
        let points =
            points.map(|it| (it.query.clone(), format!("{} Measured: {}", it.claim, it.measured)));
        MatrixAttempt {
            date: self.date.clone(),
            tally: Tally::of(&self.cells),
            mismatches: runs.chain(points).collect(),
            explanation: self.explanation.clone(),
        }
    }

    /// All attempts, with this one as the last.
    pub fn attempts(&self) -> Vec<MatrixAttempt> {
        self.earlier_attempts.iter().cloned().chain([self.latest_attempt()]).collect()
    }
}
