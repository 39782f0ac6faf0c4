//! The checker's user-facing text: the form and the report.
//!
//! A [`Report`] contains only preformatted data, so a web worker can send it to the page and the
//! CLI can print the same text.

mod conflict;
pub mod excerpt;
mod findings;
pub mod form;
mod headline;
pub mod lookup;
mod recipes;
mod recommendations;
mod table;
mod tradeoffs;

pub use findings::FindingText;
pub use headline::QuestionText;
use locksim_model::{AbortPolicy, ClientId};
use locksim_params::library::NoteTopic;
use locksim_params::{Keyword, RenewalChoice, Resolved};
use locksim_view::text::join_with_and;
use locksim_view::text::library::{LibraryConfig, child_process_caveat, library_config};
use locksim_view::text::limits::{ASSUMPTIONS, caveats};
pub(super) use recommendations::{describe_change, duration_name};
use serde::{Deserialize, Serialize};
pub use table::{Cell, Row};

use crate::adviser::{Advice, Diagnosis, FindingId, Likelihood, likelihoods};
use crate::query::CheckQuery;
use crate::reader::FoundLock;

/// The main message of a report.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Headline {
    /// One sentence.
    pub title: String,
    /// The reason for it.
    pub explanation: String,
    /// The ID of the finding that the headline states, if it states one.
    pub finding: Option<String>,
}

/// One recommended change.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Recommendation {
    /// What to do.
    pub title: String,
    /// The effect of the change, and any caveats.
    pub explanation: String,
    /// The URL parameters of the lock settings that this step changes.
    pub keys: Vec<String>,
    /// The library's option that this step turns on, if it is one that is not modeled.
    pub enables: Option<String>,
    /// The code for the change.
    pub code: Vec<CodeSnippet>,
}

/// Code that the user can copy.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct CodeSnippet {
    /// Where the code goes, or which system it is for.
    pub label: String,
    /// The lines to remove.
    pub old: Vec<String>,
    /// The lines to add.
    pub new: Vec<String>,
}

impl CodeSnippet {
    /// Creates a snippet that replaces nothing.
    pub fn new(label: &str, code: &str) -> CodeSnippet {
        CodeSnippet {
            label: label.into(),
            old: Vec::new(),
            new: code.lines().map(String::from).collect(),
        }
    }
}

/// The checker's full report. The fields are in the order in which the page shows them.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Report {
    /// The main message.
    pub headline: Headline,
    /// The findings about the current settings, starting with the worst.
    pub findings: Vec<FindingText>,
    /// The IDs of the findings that the recommended changes remove.
    pub fixed: Vec<String>,
    /// The values that the user must enter before there is a complete answer.
    pub questions: Vec<QuestionText>,
    /// The ways to relax conflicting requirements, each with a link that checks the relaxed
    /// requirements.
    pub relaxations: Vec<LinkedText>,
    /// The recommended changes.
    pub recommendations: Vec<Recommendation>,
    /// The checker's query string with the recommended changes applied, or `None` if there are no
    /// changes.
    pub proposed: Option<String>,
    /// What the recommended changes cost.
    pub tradeoffs: Vec<String>,
    /// The choices that avoid those costs, each with a link that checks it.
    pub alternatives: Vec<LinkedText>,
    /// The rows of the table of limits.
    pub rows: Vec<Row>,
    /// What the table assumes about the application, and the unknown inputs that it leaves out.
    pub caveats: Vec<String>,
    /// The title and query string of each timeline.
    pub figures: Vec<LinkedText>,
    /// The caption of the timelines. Empty if there are none.
    pub caption: String,
    /// The likelihood of each cause of the user's symptom, given the user's values.
    pub causes: Vec<Likelihood>,
    /// The complete example code with the recommended settings.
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
        let (current, query) = (&advice.current, &advice.current.query);
        let findings: Vec<FindingText> =
            current.findings.iter().map(|it| FindingText::of(it, current)).collect();
        let questions: Vec<QuestionText> =
            current.questions.iter().map(|it| QuestionText::of(*it, query)).collect();
        let relaxations = advice.conflict.iter().flat_map(|it| &it.relaxations);
        let example = advice.example();
        let figure = |title: &str, run: &Resolved| LinkedText {
            text: title.into(),
            query: Some(run.print_minimal()),
        };
        let figures = example.iter().flat_map(|it| {
            [Some(figure("Now", &it.current)), it.proposed.map(|run| figure("Proposed", &run))]
        });
        let caption = example.map(|it| {
            format!(
                "{} {}",
                FindingText::of(&it.finding, current).title(),
                headline::caption(query, it.current.setup())
            )
        });
        Report {
            headline: headline::headline(advice, &findings, &questions),
            findings,
            fixed: advice.fixed_findings().map(|it| it.id.keyword().into()).collect(),
            questions,
            relaxations: relaxations.map(|it| conflict::describe_relaxation(it, query)).collect(),
            recommendations: recommendations::recommendations(advice),
            proposed: advice.proposed.as_ref().map(|it| it.query.print()),
            tradeoffs: tradeoffs::describe_tradeoffs(advice),
            alternatives: tradeoffs::alternatives(advice),
            rows: table::rows(advice),
            caveats: table_caveats(advice),
            figures: figures.flatten().collect(),
            caption: caption.unwrap_or_default(),
            causes: likelihoods(current),
            example_code: advice
                .recommended()
                .and_then(|it| library_config(&it.query.with_safeguards().run())),
            assumptions: assumptions(advice.recommended().unwrap_or(current)),
        }
    }

    /// Returns the report with its changes shown as edits of `text`, in which `lock` was found.
    #[must_use]
    pub fn with_edits(mut self, text: &str, lock: &FoundLock) -> Report {
        let proposed = self.proposed.as_ref().map(|it| CheckQuery::parse(it).0.lock);
        if let Some(proposed) = proposed.filter(|it| it.library == Some(lock.library)) {
            self.recommendations.iter_mut().for_each(|it| it.show_as_edit(text, lock, &proposed));
        }
        self.recommendations.iter_mut().for_each(|it| it.acknowledge_enabled_option(lock));
        self
    }
}

fn table_caveats(advice: &Advice) -> Vec<String> {
    let lock = advice.recommended().unwrap_or(&advice.current).query.lock;
    let renewal =
        lock.notes_on(NoteTopic::Renewal).filter(|_| lock.renewal() != RenewalChoice::Off);
    let is_adjusted = lock.library().is_some_and(|it| it.adjusts_invalid_settings)
        && advice.current.finding(FindingId::InvalidSettings).is_some();
    let adjusted = is_adjusted.then_some(
        "The current limits are those of your values, before the library overrides them.",
    );
    let stops = lock.resolve().setup().abort_policy(ClientId::A) != AbortPolicy::Never;
    let abort = stops.then_some(
        "The runs assume that your code stops working when it learns that the lock is lost. Otherwise, two clients can work at the same time until it is done.",
    );
    adjusted
        .into_iter()
        .chain(abort)
        .chain(renewal)
        .map(String::from)
        .chain(describe_unchecked(&advice.current))
        .collect()
}

fn describe_unchecked(diagnosis: &Diagnosis) -> Option<String> {
    let query = &diagnosis.query;
    let settings = query.unknown_settings().map(|it| format!("“{}”", it.name()));
    let resource = query.requirements.protects.is_none().then(|| "what the lock protects".into());
    let names: Vec<String> = settings.chain(resource).collect();
    (diagnosis.questions.is_empty() && !names.is_empty())
        .then(|| format!("Unknown, and therefore not checked: {}.", join_with_and(&names)))
}

fn assumptions(diagnosis: &Diagnosis) -> Vec<String> {
    let run = diagnosis.query.run();
    let (lock, setup) = (run.params(), run.setup());
    let margin = "The safety margin adds 50% to the work, pause, skew and outage that you state.";
    let network = format!(
        "There are {} clients, and each message takes {} ms.",
        setup.clients.count(),
        setup.max_latency().as_millis()
    );
    // The caveat about a child process is a finding.
    let caveats = caveats(setup).filter(|it| Some(*it) != child_process_caveat(lock));
    let unmodeled = lock.library().map(|it| {
        format!(
            "These options are not modeled, and are assumed to have their defaults or the values in our example: {}.",
            it.unmodeled_options().join(", ")
        )
    });
    let specific = caveats.chain(lock.library().map(|it| it.behavior)).map(String::from);
    [ASSUMPTIONS.into(), margin.into(), network]
        .into_iter()
        .chain(specific)
        .chain(unmodeled)
        .collect()
}
