//! The check in words: its form, and its answer.
//!
//! An [`Answer`] has only strings. So a worker can send it to the page, and the command line prints the same.

mod consequences;
pub mod form;
mod headline;
pub mod lookup;
mod recommendations;
pub mod symptoms;
mod table;

pub use consequences::describe_risk;
use locksim_view::text::library::{LibraryConfig, library_config};
use locksim_view::text::limits::{ASSUMPTIONS, caveats};
pub use recommendations::{CodeSnippet, Recommendation};
pub(super) use recommendations::{describe_change, duration_name};
use serde::{Deserialize, Serialize};
pub use table::{Cell, Row};

use crate::adviser::{Advice, Reason, Verdict};

/// All that the check says, in the order of the page.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Report {
    /// The first need that fails, or that the settings hold.
    pub headline: String,
    /// Why that is so.
    pub explanation: String,
    /// Whether something goes wrong with what the reader expects.
    pub is_failure: bool,
    /// For each cause of the reader's symptom, what the numbers say about it.
    pub causes: Vec<symptoms::Likelihood>,
    /// What happens in the pictures. It is empty if there are none.
    pub caption: String,
    /// Their runs, each with its title. A run that no URL can express is left out.
    pub figures: Vec<LinkedText>,
    /// If the needs conflict: milder ones, each with the query of its check.
    pub relaxations: Vec<LinkedText>,
    /// What to do.
    pub recommendations: Vec<Recommendation>,
    /// The query of the check with those changes, if there are any.
    pub proposed: Option<String>,
    /// The table of needs.
    pub rows: Vec<Row>,
    /// What the changes cost.
    pub tradeoffs: Vec<String>,
    /// What can still happen, each with its run if the model has one.
    pub risks: Vec<LinkedText>,
    /// The whole code, with the proposed settings.
    pub example_code: Option<LibraryConfig>,
    /// What the numbers rest on.
    pub assumptions: Vec<String>,
}

/// Some words, and the query that they link to.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct LinkedText {
    /// What is said.
    pub text: String,
    /// The query, if there is one.
    pub query: Option<String>,
}

impl Report {
    /// Words some advice.
    pub fn of(advice: &Advice) -> Report {
        let (headline, explanation) = headline::headline(advice);
        let lock = advice.proposed.unwrap_or(advice.query).run();
        let figures =
            [("Now", advice.evidence.resolved()), ("Proposed", advice.proposed_run.as_ref())];
        let margin = "Our margin adds 50\u{a0}% to your work, freeze, skew and outage.";
        let network = format!(
            "There are {} clients, and a message takes {} ms.",
            lock.setup().clients.count(),
            lock.setup().max_latency().as_millis()
        );
        let others = caveats(lock.setup()).chain(lock.params().library().map(|it| it.behavior));
        Report {
            headline,
            explanation,
            is_failure: advice.verdict() == Verdict::Conflict
                || matches!(advice.reason, Reason::Unmet(_)),
            causes: symptoms::likelihoods(advice),
            caption: advice
                .evidence
                .resolved()
                .map(|run| headline::caption(advice, run.setup()))
                .unwrap_or_default(),
            figures: figures
                .into_iter()
                .filter_map(|(title, run)| {
                    Some(LinkedText { text: title.into(), query: Some(run?.print_minimal()) })
                })
                .collect(),
            relaxations: consequences::describe_relaxations(advice),
            recommendations: recommendations::recommendations(advice),
            proposed: advice.proposed.filter(|it| *it != advice.query).map(|it| it.print()),
            rows: table::rows(advice),
            tradeoffs: consequences::describe_tradeoffs(advice),
            risks: consequences::describe_risks(advice),
            example_code: advice.proposed.and_then(|_| library_config(&lock)),
            assumptions: [ASSUMPTIONS, margin, &network]
                .into_iter()
                .map(String::from)
                .chain(others.map(String::from))
                .collect(),
        }
    }
}
