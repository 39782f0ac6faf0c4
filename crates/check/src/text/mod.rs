//! The check in words: its form, and its answer.
//!
//! An [`Answer`] has only strings. So a worker can send it to the page, and the command line prints the same.

pub mod form;
mod headline;
pub mod lookup;
mod outlook;
mod steps;
pub mod symptoms;
mod table;

use locksim_view::text::library::{Printed, printed};
use locksim_view::text::limits::{ASSUMPTIONS, caveats};
pub use outlook::risk_words;
use serde::{Deserialize, Serialize};
pub use steps::{Code, Step};
pub(super) use steps::{action, length_name};
pub use table::{Cell, Row};

use crate::adviser::{Advice, Reason, Verdict};

/// All that the check says, in the order of the page.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Answer {
    /// The first need that fails, or that the settings hold.
    pub headline: String,
    /// Why that is so.
    pub why: String,
    /// Whether something goes wrong with what the reader expects.
    pub is_bad: bool,
    /// For each cause of the reader's symptom, what the numbers say about it.
    pub causes: Vec<symptoms::Likelihood>,
    /// What happens in the pictures. It is empty if there are none.
    pub caption: String,
    /// Their runs, each with its title. A run that no URL can express is left out.
    pub figures: Vec<Remark>,
    /// If the needs conflict: milder ones, each with the query of its check.
    pub ways_out: Vec<Remark>,
    /// What to do.
    pub steps: Vec<Step>,
    /// The query of the check with those changes, if there are any.
    pub proposed: Option<String>,
    /// The table of needs.
    pub rows: Vec<Row>,
    /// What the changes cost.
    pub price: Vec<String>,
    /// What can still happen, each with its run if the model has one.
    pub risks: Vec<Remark>,
    /// The whole code, with the proposed settings.
    pub program: Option<Printed>,
    /// What the numbers rest on.
    pub assumptions: Vec<String>,
}

/// Some words, and the query that they link to.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Remark {
    /// What is said.
    pub text: String,
    /// The query, if there is one.
    pub query: Option<String>,
}

impl Answer {
    /// Words some advice.
    pub fn of(advice: &Advice) -> Answer {
        let (headline, why) = headline::headline(advice);
        let lock = advice.proposed.unwrap_or(advice.query).run();
        let figures = [("Now", advice.trial.linked()), ("Proposed", advice.retrial.as_ref())];
        let margin = "Our margin adds 50\u{a0}% to your work, freeze, skew and outage.";
        let network = format!(
            "There are {} clients, and a message takes {} ms.",
            lock.setup().clients.count(),
            lock.setup().longest_trip().as_millis()
        );
        let others = caveats(lock.setup()).chain(lock.params().library().map(|it| it.behaviour));
        Answer {
            headline,
            why,
            is_bad: advice.verdict() == Verdict::Conflict
                || matches!(advice.reason, Reason::Fails(_)),
            causes: symptoms::likelihoods(advice),
            caption: advice
                .trial
                .linked()
                .map(|run| headline::caption(advice, run.setup()))
                .unwrap_or_default(),
            figures: figures
                .into_iter()
                .filter_map(|(title, run)| {
                    Some(Remark { text: title.into(), query: Some(run?.print_minimal()) })
                })
                .collect(),
            ways_out: outlook::ways_out(advice),
            steps: steps::steps(advice),
            proposed: advice.proposed.filter(|it| *it != advice.query).map(|it| it.print()),
            rows: table::rows(advice),
            price: outlook::price(advice),
            risks: outlook::risks(advice),
            program: advice.proposed.and_then(|_| printed(&lock)),
            assumptions: [ASSUMPTIONS, margin, &network]
                .into_iter()
                .map(String::from)
                .chain(others.map(String::from))
                .collect(),
        }
    }
}
