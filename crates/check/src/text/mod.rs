//! The checker's user-facing text: the form and the report.
//!
//! A [`Report`] contains only preformatted data, so a web worker can send it to the page and the
//! CLI can print the same text.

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

/// The checker's full report. The fields are in the order in which the page shows them.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Report {
    /// The main finding: the first unmet requirement, or that the settings are sufficient.
    pub headline: String,
    /// The explanation of the headline.
    pub explanation: String,
    /// Whether the current settings fail a requirement or the requirements conflict.
    pub is_failure: bool,
    /// The likelihood of each cause of the user's symptom, given the user's values.
    pub causes: Vec<symptoms::Likelihood>,
    /// The caption of the timelines. Empty if there are none.
    pub caption: String,
    /// The title and query string of each timeline. Runs that cannot be expressed as a URL are
    /// omitted.
    pub figures: Vec<LinkedText>,
    /// The ways to relax conflicting requirements, each with a link that checks the relaxed
    /// requirements.
    pub relaxations: Vec<LinkedText>,
    /// The recommended changes.
    pub recommendations: Vec<Recommendation>,
    /// The checker's query string with the recommended changes applied, or `None` if there are no
    /// changes.
    pub proposed: Option<String>,
    /// The rows of the requirements table.
    pub rows: Vec<Row>,
    /// The trade-offs of the recommended changes.
    pub tradeoffs: Vec<String>,
    /// The risks that remain after the changes, each with a link to an example run if there is one.
    pub risks: Vec<LinkedText>,
    /// The complete example code with the proposed settings.
    pub example_code: Option<LibraryConfig>,
    /// The assumptions behind the numbers.
    pub assumptions: Vec<String>,
}

/// Text with an optional link target.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct LinkedText {
    /// The text to display.
    pub text: String,
    /// The query string to link to, if any.
    pub query: Option<String>,
}

impl Report {
    /// Builds the report for `advice`.
    pub fn of(advice: &Advice) -> Report {
        let (headline, explanation) = headline::headline(advice);
        let lock = advice.proposed.unwrap_or(advice.query).run();
        let figures =
            [("Now", advice.evidence.resolved()), ("Proposed", advice.proposed_run.as_ref())];
        let margin = "The safety margin adds 50% to your work, pause, skew and outage durations.";
        let network = format!(
            "There are {} clients, and each message takes {} ms.",
            lock.setup().clients.count(),
            lock.setup().max_latency().as_millis()
        );
        let risks = consequences::describe_risks(advice);
        let others = caveats(lock.setup())
            .filter(|caveat| risks.iter().all(|risk| risk.text != *caveat))
            .chain(lock.params().library().map(|it| it.behavior));
        let unmodeled = lock.params().library().map(|it| {
            format!(
                "These options are not modeled, and are assumed to have their defaults or the \
                 values in our example: {}.",
                it.unmodeled_options().join(", ")
            )
        });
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
            example_code: advice.proposed.and_then(|_| library_config(&lock)),
            assumptions: [ASSUMPTIONS, margin, &network]
                .into_iter()
                .map(String::from)
                .chain(others.map(String::from))
                .chain(unmodeled)
                .collect(),
            risks,
        }
    }
}
