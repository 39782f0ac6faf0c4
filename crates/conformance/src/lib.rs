//! The recorded results of runs against real servers (`results.json`). The harness in
//! `crates/harness` writes them, and the site publishes them.

pub mod campaign;
pub mod clients;
pub mod history;
pub mod judge;
pub mod plan;
pub mod sources;
pub mod trigger;

use std::collections::BTreeMap;
use std::fmt;

use locksim_model::{ServiceKind, StorageCheckKind};
use locksim_params::{Keyword, Scenario};
use serde::{Deserialize, Serialize};

/// Serializes a list whose items end in a list of runs, with one line per item and one per run.
/// `split` returns an item with an empty list, and its runs.
fn to_json_with_runs<Item: Serialize, Run: Serialize>(
    items: &[Item],
    split: impl Fn(&Item) -> (Item, &Vec<Run>),
) -> serde_json::Result<String> {
    let mut lines = Vec::new();
    for (head, runs) in items.iter().map(split) {
        let head = serde_json::to_string(&head)?;
        let runs: Vec<_> = runs.iter().map(serde_json::to_string).collect::<Result<_, _>>()?;
        lines.push(format!("{}\n  {}]}}", head.trim_end_matches("]}"), runs.join(",\n  ")));
    }
    Ok(format!("[\n{}\n]\n", lines.join(",\n")))
}

/// The results of the conformance matrix, which tests each combination of service, scenario and
/// storage check against real servers.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct MatrixResults {
    /// The date on which the matrix was last run, such as 2026-11-30.
    pub date: String,
    /// Why some runs differed from the model. Written by hand after investigating them.
    pub explanation: String,
    /// Summaries of the earlier runs of the whole matrix, oldest first.
    #[serde(rename = "earlier")]
    pub earlier_attempts: Vec<MatrixAttempt>,
    /// The version of each service, indexed by the service’s name in URLs.
    pub versions: BTreeMap<String, String>,
    /// The results for each combination of service, scenario and storage check.
    pub cells: Vec<CellResult>,
    /// The results of testing individual claims about the services.
    #[serde(rename = "points")]
    pub claims: Vec<ClaimResult>,
}

/// The results of all runs of one combination of service, scenario and storage check.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct CellResult {
    /// The service, as it is written in a URL.
    pub service: String,
    /// The scenario, as it is written in a URL.
    pub scenario: String,
    /// The storage check, as it is written in a URL.
    pub storage: String,
    /// The requested lease duration, in seconds.
    pub lease: String,
    /// The fault duration, in seconds.
    pub pause: String,
    /// The query string of the run.
    pub query: String,
    /// The stored value that the model predicts.
    pub stored: String,
    /// The overall outcome that the model predicts, such as `safe` or `corrupted`.
    pub headline: String,
    /// All runs, in order of completion.
    pub runs: Vec<RunResult>,
    /// The measured durations.
    #[serde(rename = "lengths")]
    pub durations: Vec<DurationResult>,
}

impl CellResult {
    /// Returns the service, scenario and storage check that were tested, or `None` if one of their
    /// names is unknown.
    pub fn coordinates(&self) -> Option<(ServiceKind, Scenario, StorageCheckKind)> {
        Some((
            ServiceKind::from_keyword(&self.service)?,
            Scenario::from_keyword(&self.scenario)?,
            StorageCheckKind::from_keyword(&self.storage)?,
        ))
    }
}

/// A comparison of one predicted duration with its measurements in repeated real runs. All values
/// are in milliseconds.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct DurationResult {
    /// What was measured, such as “A holds the lock”.
    #[serde(rename = "what")]
    pub label: String,
    /// The duration that the model predicts.
    pub model: u64,
    /// The shortest duration in the real runs.
    #[serde(rename = "least")]
    pub min: u64,
    /// The longest duration in the real runs.
    #[serde(rename = "most")]
    pub max: u64,
    /// The shortest duration that is within the tolerance.
    #[serde(rename = "from")]
    pub min_allowed: u64,
    /// The longest duration that is within the tolerance.
    #[serde(rename = "to")]
    pub max_allowed: u64,
}

/// A difference between a real run and the model.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Difference {
    /// The name of the value that differed.
    #[serde(rename = "what")]
    pub label: String,
    /// The value in the model.
    pub model: String,
    /// The value in the real run.
    pub real: String,
}

/// The result of testing one claim about a service.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct ClaimResult {
    /// The service, as it is written in a URL.
    pub service: String,
    /// The model’s claim, as a sentence.
    pub claim: String,
    /// The measurement, as a sentence.
    pub measured: String,
    /// Whether the measurement confirms the claim.
    pub agreed: bool,
    /// The query string of the run, or of the last run if there were several.
    pub query: String,
}

impl fmt::Display for Difference {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}: {} in the model, really {}", self.label, self.model, self.real)
    }
}

/// The differences between one real run and the model.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
pub struct RunResult {
    /// The number of times that the run was repeated because the test machine stalled. A stalled
    /// run is repeated whether or not it agreed with the model.
    pub stalls: u32,
    /// Differences in the events or their order.
    pub outcome: Vec<Difference>,
    /// Durations that are outside their tolerance.
    pub timing: Vec<Difference>,
}

impl RunResult {
    /// Describes all differences on one line, or returns `None` if there are none.
    pub fn describe_differences(&self) -> Option<String> {
        let all: Vec<String> =
            self.outcome.iter().chain(&self.timing).map(Difference::to_string).collect();
        (!all.is_empty()).then(|| all.join("; "))
    }
}

/// Counts of the runs that agree with the model.
#[derive(Clone, Copy, Default, PartialEq, Debug, Serialize, Deserialize)]
pub struct Tally {
    /// The total number of runs.
    pub runs: usize,
    /// The number of runs whose outcome matches the model.
    pub outcome: usize,
    /// The number of runs whose timing matches the model.
    pub timing: usize,
}

impl Tally {
    /// Counts the runs in `cells`, and how many of them agree with the model.
    pub fn of<'a>(cells: impl IntoIterator<Item = &'a CellResult>) -> Tally {
        cells.into_iter().flat_map(|cell| &cell.runs).fold(Tally::default(), |sum, run| Tally {
            runs: sum.runs + 1,
            outcome: sum.outcome + usize::from(run.outcome.is_empty()),
            timing: sum.timing + usize::from(run.timing.is_empty()),
        })
    }
}

/// A summary of one run of the whole conformance matrix.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct MatrixAttempt {
    /// The date of the attempt.
    pub date: String,
    /// Counts of the runs that agreed with the model.
    pub tally: Tally,
    /// The query string of each run or claim that differed from the model, and a description of the
    /// difference.
    #[serde(rename = "complaints")]
    pub mismatches: Vec<(String, String)>,
    /// Why the mismatches occurred.
    pub explanation: String,
}

impl MatrixResults {
    /// Summarizes the most recent run of the whole matrix.
    pub fn latest_attempt(&self) -> MatrixAttempt {
        let runs = self.cells.iter().flat_map(|cell| {
            cell.runs
                .iter()
                .filter_map(|run| Some((cell.query.clone(), run.describe_differences()?)))
        });
        let claims = self.claims.iter().filter(|claim| !claim.agreed);
        let claims =
            claims.map(|it| (it.query.clone(), format!("{} Measured: {}", it.claim, it.measured)));
        MatrixAttempt {
            date: self.date.clone(),
            tally: Tally::of(&self.cells),
            mismatches: runs.chain(claims).collect(),
            explanation: self.explanation.clone(),
        }
    }

    /// Returns a summary of every run of the whole matrix, oldest first, including the most recent.
    pub fn attempts(&self) -> Vec<MatrixAttempt> {
        self.earlier_attempts.iter().cloned().chain([self.latest_attempt()]).collect()
    }
}
