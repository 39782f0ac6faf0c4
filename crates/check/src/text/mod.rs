//! The checker's user-facing text: the form and the report.
//!
//! A [`Report`] contains only preformatted data, so a web worker can send it to the page and the
//! CLI can print the same text.

mod answer;
mod changes;
mod ci;
mod conditions;
pub mod excerpt;
mod findings;
pub mod form;
pub mod lookup;
mod omissions;
mod recipes;
mod recommendations;
mod status;
mod table;
mod tradeoffs;

pub use answer::describe_reason;
pub use changes::{describe_change, duration_name};
pub use ci::CiStep;
pub use conditions::Conditions;
pub use findings::FindingText;
use locksim_model::{AbortPolicy, ClientId};
use locksim_params::library::NoteTopic;
use locksim_params::{Keyword as _, Query, RenewalChoice, schema};
use locksim_view::text::library::{LibraryConfig, child_process_caveat, library_config};
use locksim_view::text::limits::{ASSUMPTIONS, caveats};
pub use omissions::caveat_owner_name;
pub use recommendations::ConstantUsage;
use serde::{Deserialize, Serialize};
pub use status::{ConfirmationText, describe_profiles, status_label};
pub use table::{Cell, Row};

use crate::adviser::{
    Assessment, Evaluation, FindingId, LockStatus, PossibleCause, Severity, WarningPolicy,
    possible_causes,
};
use crate::input::Input;
use crate::query::KeySet;

/// New durations and counts that are safe by themselves.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct FixText {
    /// A sentence that lists all values.
    pub title: String,
    /// The code for all values, or nothing.
    pub code: Vec<CodeSnippet>,
    /// What the user has to know in order to make the change.
    pub notes: Vec<String>,
    /// What a leader gains by a longer lease. If there is anything, the fix is a trade against every
    /// failover, which only the user can make, so it is never a diff.
    pub gain: Option<String>,
    /// Everything that is worse after the fix.
    pub costs: Vec<String>,
    /// The checker's query string after the fix.
    pub query: String,
}

/// A change of design, which the user has to judge and to make.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct AdviceText {
    /// What to do.
    pub title: String,
    /// The effect of the change, and any caveats. May be empty.
    pub explanation: String,
    /// The query string that checks the new design, if it is modeled.
    pub query: Option<String>,
    /// Tested code for a storage check. The example of any other design is part of its check.
    pub example: Option<CodeSnippet>,
}

/// Requirements that were not checked, for the same reason.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Unchecked {
    /// A sentence that names the requirements and the reason.
    pub text: String,
    /// The URL parameter whose value is missing, if that is the reason.
    pub key: Option<String>,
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

/// The checker's full report.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Report {
    /// Whether the lock passes if warnings are allowed.
    pub status: LockStatus,
    /// The guessed settings without which the requirements are not known to be met.
    pub unconfirmed: KeySet,
    /// The findings about the current settings, starting with the worst.
    pub findings: Vec<FindingText>,
    /// Where the lock breaks, each sentence with its run.
    pub limits: Vec<LinkedText>,
    /// The results for stated requirements that no finding covers.
    pub results: Vec<String>,
    /// Whether there are stated requirements, all are met, and there is no error or warning. The
    /// first of the `results` then names them.
    pub is_met: bool,
    /// What the numbers rely on.
    pub conditions: Conditions,
    /// Whether every limit of the answer was checked.
    pub has_all_limits: bool,
    /// What was not checked.
    pub unchecked: Vec<Unchecked>,
    /// The fix, if there is one.
    pub fix: Option<FixText>,
    /// The best achievable value, if no durations meet the requirements.
    pub conflict: Option<String>,
    /// The changes of design.
    pub advice: Vec<AdviceText>,
    /// The rows of the table of limits.
    pub rows: Vec<Row>,
    /// The title and query string of each timeline.
    pub figures: Vec<LinkedText>,
    /// The caption of the timelines. Empty if there are none.
    pub caption: String,
    /// The causes that the user's symptom can have with this lock, most common first.
    pub causes: Vec<PossibleCause>,
    /// The complete example code with the settings after the fix, unless they have errors.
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
    /// Builds the report for `assessment`.
    pub fn of(assessment: &Assessment) -> Report {
        let current = &assessment.current;
        let limits = answer::limits(current);
        let status = current.lock_status(WarningPolicy::Allow);
        let is_met = answer::meets_requirements(current, status);
        let figures = figures(assessment, &limits, is_met);
        let drawn = figures.first().and_then(|figure| Some(Query::parse(figure.query.as_ref()?).0));

        let fixed = assessment.after_fix();
        let is_complete = !fixed.has_errors()
            && [&schema::LEASE, &schema::EVERY, &schema::RENEW]
                .iter()
                .all(|key| !fixed.query.lacks(key));
        let fix = FixText::of(assessment);
        let mut unchecked = answer::unchecked(current);
        let has_all_limits = unchecked.is_empty();
        if let Some(cause) = answer::unmodeled_cause(&current.query) {
            unchecked.push(cause);
        }
        let findings: Vec<FindingText> =
            current.findings.iter().map(|finding| FindingText::of(finding, current)).collect();

        Report {
            status,
            unconfirmed: current.unconfirmed(),
            limits,
            results: answer::requirement_results(current),
            is_met,
            conditions: Conditions::of(
                assessment,
                fix.as_ref().is_some_and(|fix| fix.gain.is_some()),
            ),
            has_all_limits,
            unchecked,
            fix,
            conflict: assessment
                .conflict
                .map(|conflict| recommendations::describe_conflict(&conflict, current)),
            advice: recommendations::advice_texts(assessment, &findings),
            findings,
            rows: table::rows(assessment),
            caption: drawn
                .map(|run| answer::caption(&current.query, run.run().setup()))
                .unwrap_or_default(),
            figures,
            causes: possible_causes(current),
            example_code: if is_complete { library_config(&fixed.query.run()) } else { None },
            assumptions: assumptions(fixed),
        }
    }

    /// Cites the places in the files of `input` on which the report relies, or which contradict it.
    pub fn cite_sources(&mut self, input: &Input) {
        self.conditions.add_inherited(input);
        let id = FindingId::StatedValueDiffers.keyword();
        if let Some(finding) = self.findings.iter_mut().find(|finding| finding.id == id) {
            finding.explanation.insert_str(0, &findings::cite_overridden_values(input));
        }
    }

    /// Returns the findings of one severity.
    pub fn findings_of(&self, severity: Severity) -> impl Iterator<Item = &FindingText> {
        self.findings.iter().filter(move |finding| finding.severity == severity)
    }

    /// Returns the main sentence: the worst error, the requirements that are met, or else where the
    /// lock breaks.
    pub fn headline(&self) -> String {
        let worst = |severity| self.findings_of(severity).next().map(FindingText::title);
        if let Some(error) = worst(Severity::Error) {
            return error;
        }
        if self.is_met
            && let Some(result) = self.results.first()
        {
            return result.clone();
        }
        if let Some(limit) = self.limits.first() {
            return limit.text.clone();
        }
        worst(Severity::Warning).unwrap_or("This lock was not checked.".into())
    }
}

/// Returns the timelines of a report: the example before and after the fix, or else the first of
/// the `limits` that has a run.
fn figures(assessment: &Assessment, limits: &[LinkedText], is_met: bool) -> Vec<LinkedText> {
    let figure = |title: &str, query: String| LinkedText { text: title.into(), query: Some(query) };
    let mut figures = Vec::new();
    if let Some(example) = assessment.example() {
        figures.push(figure("Now", example.current.print_minimal()));
        if let Some(proposed) = example.proposed {
            figures.push(figure("After the fix", proposed.print_minimal()));
        }
    } else if let Some(query) = limits.iter().find_map(|limit| limit.query.clone()) {
        let title = if is_met { "Where it reaches its limit" } else { "How it fails" };
        figures.push(figure(title, query));
    }
    figures
}

fn assumptions(evaluation: &Evaluation) -> Vec<String> {
    let run = evaluation.query.run();
    let lock = run.params();
    let setup = run.setup();
    let margin = "The safety margin adds 50% to the work, pause, skew and outage that you state.";
    let network = format!(
        "There are {} clients, and each message takes {} ms.",
        setup.clients.count(),
        setup.max_latency().as_millis()
    );
    let mut assumptions = vec![ASSUMPTIONS.into(), margin.into(), network];

    for caveat in caveats(setup) {
        // The caveat about a child process is a finding.
        if Some(caveat) != child_process_caveat(lock) {
            assumptions.push(caveat.into());
        }
    }

    // For a leader, this is among the conditions.
    let stops =
        !setup.workload.kind().is_leader() && setup.abort_policy(ClientId::A) != AbortPolicy::Never;
    if stops {
        let abort = "The runs assume that your code stops working when it learns that the lock is lost. Otherwise, two clients can work at the same time until it is done.";
        assumptions.push(abort.into());
    }

    if lock.renewal() != RenewalChoice::Off {
        assumptions.extend(lock.notes_on(NoteTopic::Renewal).map(String::from));
    }
    if let Some(library) = lock.library() {
        assumptions.push(library.guide().behavior.into());
        assumptions.push(format!(
            "These options are not modeled, and are assumed to have their defaults: {}.",
            library.unmodeled_options().join(", ")
        ));
    }
    assumptions
}
