//! The requirements table, which compares each required value with what the current and the
//! proposed settings achieve.

use locksim_model::StorageCheckKind;
use locksim_model::limits::NoLimit;
use locksim_params::Resolved;
use locksim_params::library::NoteTopic;
use locksim_view::Resource;
use locksim_view::text::limits::{format_exact_nowrap, round_down, round_up};
use serde::{Deserialize, Serialize};

use crate::adviser::{
    Advice, Assessment, Finding, ProtectionAssessment, Requirement, Verdict,
    loses_lock_when_refused,
};

/// The table row for one requirement.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Row {
    /// The requirement's name.
    pub name: String,
    /// The required value.
    pub required: String,
    /// The result for the current settings, followed by the result for the proposed settings if
    /// they differ.
    pub cells: Vec<Cell>,
    /// A caveat about what the numbers include or omit. May be empty.
    pub note: String,
}

/// A table cell, which shows how one set of settings performs against one requirement.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Cell {
    /// A conservatively rounded duration, or a short phrase.
    pub text: String,
    /// Whether the result meets the requirement.
    pub is_met: bool,
    /// The query string of a run that demonstrates the result, or `None` if that run cannot be
    /// expressed as a URL.
    pub run: Option<String>,
}

impl Cell {
    fn new(finding: Finding, text: String) -> Cell {
        Cell {
            text,
            is_met: finding.is_met,
            run: finding.witness().as_ref().map(Resolved::print_minimal),
        }
    }
}

pub fn rows(advice: &Advice) -> Vec<Row> {
    let is_shown = |assessment: &&Assessment| match assessment.requirement {
        Requirement::LibraryRules | Requirement::Period => !assessment.current.is_met,
        Requirement::Outage => assessment.current.required.is_some(),
        Requirement::Work
        | Requirement::Attempts
        | Requirement::Skew
        | Requirement::Pause
        | Requirement::FailoverTime
        | Requirement::Partition => true,
    };
    let rows = advice
        .assessments
        .iter()
        .filter(is_shown)
        .map(|assessment| requirement_row(advice, assessment));
    rows.chain(advice.protection.map(|it| protection_row(advice, it))).collect()
}

fn findings(
    advice: &Advice,
    current: Finding,
    proposed: Option<Finding>,
) -> impl Iterator<Item = Finding> {
    [current].into_iter().chain(proposed.filter(|_| advice.verdict() == Verdict::Change))
}

fn requirement_row(advice: &Advice, assessment: &Assessment) -> Row {
    let name = match assessment.requirement {
        Requirement::LibraryRules => "Accepted by the library",
        Requirement::Work => "Longest work",
        Requirement::Attempts => "Acquire timeout",
        Requirement::Period => "Next job can start",
        Requirement::Skew => "Skew tolerance",
        Requirement::Pause => "Pause tolerance",
        Requirement::Outage => "Outage tolerance",
        Requirement::FailoverTime => "Failover time",
        Requirement::Partition => "Split brain in partition",
    };
    let required = match (assessment.requirement, assessment.current.required) {
        (Requirement::LibraryRules | Requirement::Period, _) => "yes".into(),
        (Requirement::Partition, Some(duration)) if duration.is_zero() => "never".into(),
        // The required value depends on the lease, so it differs between the columns.
        (Requirement::Attempts, _) => "until acquired".into(),
        (Requirement::Partition, _) => "as short as possible".into(),
        (Requirement::FailoverTime, None) => "finite".into(),
        (Requirement::FailoverTime, Some(duration)) => {
            format!("at most {}", format_exact_nowrap(duration))
        }
        (_, duration) => format_exact_nowrap(duration.unwrap_or_default()),
    };
    let cell = |it: Finding| Cell::new(it, format_limit(assessment.requirement, it));
    Row {
        name: name.into(),
        required,
        cells: findings(advice, assessment.current, assessment.proposed).map(cell).collect(),
        note: note(advice, assessment),
    }
}

fn format_limit(requirement: Requirement, finding: Finding) -> String {
    // Rounding must not make a met requirement look unmet.
    let required = finding.required.filter(|_| finding.is_met);
    match (requirement, finding.limit.duration) {
        (_, Err(NoLimit::Unknown)) => "unknown".into(),
        (Requirement::LibraryRules | Requirement::Period, _) => {
            if finding.is_met { "yes" } else { "no" }.into()
        }
        (Requirement::Partition, Ok(duration)) if duration.is_zero() => "never".into(),
        (Requirement::FailoverTime | Requirement::Partition, Ok(duration)) => format_exact_nowrap(
            required.map_or(round_up(duration), |it| it.min(round_up(duration))),
        ),
        (Requirement::FailoverTime | Requirement::Partition | Requirement::Attempts, Err(_)) => {
            "forever".into()
        }
        (_, Ok(duration)) => {
            format_exact_nowrap(round_down(duration).max(required.unwrap_or_default()))
        }
        (_, Err(NoLimit::Unbounded)) => "unlimited".into(),
        (Requirement::Work, Err(NoLimit::Impossible)) => "none".into(),
        (_, Err(NoLimit::Impossible)) => "none (fails anyway)".into(),
    }
}

fn note(advice: &Advice, assessment: &Assessment) -> String {
    let run = advice.proposed.unwrap_or(advice.query).run();
    let (lock, setup) = (run.params(), run.setup());
    let notes: Vec<&str> = match assessment.requirement {
        Requirement::Outage => {
            let restart = (!setup.profile().persists_locks()).then_some(
                "This excludes restarts and failovers in which the service loses the lock.",
            );
            let refused = loses_lock_when_refused(&run).then_some(
                "This assumes that requests hang. If they are refused, the client gives up within seconds.",
            );
            restart.into_iter().chain(refused).chain(lock.notes_on(NoteTopic::Outage)).collect()
        }
        Requirement::FailoverTime if setup.workload.kind().is_scheduled() => {
            vec!["This includes waiting up to one job period for the next scheduled run."]
        }
        Requirement::FailoverTime => lock.notes_on(NoteTopic::Failover).collect(),
        Requirement::Pause
            if setup.check.kind() == StorageCheckKind::Transaction
                && !setup.profile().has_lease() =>
        {
            vec!["This ignores any transaction timeout, which would abort longer work or pauses."]
        }
        Requirement::Skew => {
            let short = "A job can finish much sooner than its longest duration. A late or paused client then finds the lock free.";
            [short]
                .into_iter()
                .chain(lock.notes_on(NoteTopic::Skew).filter(|_| lock.once))
                .collect()
        }
        Requirement::Partition => lock.notes_on(NoteTopic::Partition).collect(),
        _ => Vec::new(),
    };
    notes.join(" ")
}

fn protection_row(advice: &Advice, protection: ProtectionAssessment) -> Row {
    let name = match advice.query.protected_resource() {
        Resource::Effect => "Duplicate payment",
        Resource::Data | Resource::Work => "Lost update",
    };
    let cell = |it: Finding| Cell::new(it, if it.is_met { "ruled out" } else { "possible" }.into());
    Row {
        name: name.into(),
        required: "never".into(),
        cells: findings(advice, protection.current, protection.proposed).map(cell).collect(),
        note: String::new(),
    }
}
