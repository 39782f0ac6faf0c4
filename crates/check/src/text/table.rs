//! The table of limits, which compares each required value with what the current and the proposed
//! settings achieve.

use locksim_model::limits::LimitValue;
use locksim_model::{Duration, StorageCheckKind};
use locksim_params::library::NoteTopic;
use locksim_params::{Resolved, ranges};
use locksim_view::Resource;
use locksim_view::text::limits::{
    describe_outage_forms, format_exact_nowrap, outage_condition, round_down, round_up,
};
use serde::{Deserialize, Serialize};

use crate::adviser::{
    Assessment, Evaluation, FindingId, Measurement, Requirement, RequirementStatus,
    RequirementStatusKind,
};
use crate::query::RequirementKey;

/// The table row for one requirement.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Row {
    /// The requirement's name.
    pub name: String,
    /// The required value. Empty if none was stated.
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
    /// The form of outage to which the duration applies, such as "if requests hang".
    pub condition: Option<String>,
    /// The status of the requirement, or `None` if nothing is required.
    pub status: Option<RequirementStatusKind>,
    /// The query string of a run that demonstrates the result, or `None` if that run cannot be
    /// expressed as a URL.
    pub run: Option<String>,
}

impl Cell {
    fn new(measurement: &Measurement, text: String) -> Cell {
        let run = measurement.witness().as_ref().map(Resolved::print_minimal);
        Cell { text, condition: None, status: None, run }
    }
}

pub fn rows(assessment: &Assessment) -> Vec<Row> {
    // The other requirements have no limit, and a finding explains it if they are missed.
    let shown = Requirement::ALL.iter().filter(|requirement| {
        !matches!(requirement, Requirement::LibraryRules | Requirement::Period)
    });
    shown
        .filter_map(|&requirement| {
            let known = columns(assessment).find_map(|column| column.measurement(requirement))?;
            Some(requirement_row(assessment, requirement, known))
        })
        .chain(protection_row(assessment))
        .collect()
}

fn columns(assessment: &Assessment) -> impl Iterator<Item = &Evaluation> {
    [&assessment.current].into_iter().chain(&assessment.proposed)
}

fn requirement_row(
    assessment: &Assessment,
    requirement: Requirement,
    current: &Measurement,
) -> Row {
    let name = match requirement {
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
    let required = match (requirement, current.required) {
        (Requirement::Partition, Some(duration)) if duration.is_zero() => "never".into(),
        (Requirement::Partition, _) => "as short as possible".into(),
        (Requirement::FailoverTime, Some(duration)) => {
            format!("at most {}", format_exact_nowrap(duration))
        }
        (_, duration) => duration.map(format_exact_nowrap).unwrap_or_default(),
    };
    let cell = |evaluation: &Evaluation| match evaluation.measurement(requirement) {
        Some(measurement) => {
            let mut cell = Cell::new(measurement, format_limit(requirement, measurement));
            cell.status = evaluation.status(requirement).map(RequirementStatus::kind);
            if measurement.limit.duration.finite().is_some() {
                cell.condition = measurement.outage_mode.map(|mode| outage_condition(mode).into());
            }
            cell
        }
        None => Cell { text: "unknown".into(), condition: None, status: None, run: None },
    };
    Row {
        name: name.into(),
        required,
        cells: columns(assessment).map(cell).collect(),
        note: note(assessment, requirement, current),
    }
}

/// Returns the limit of `measurement` for display, if it is a duration. It is rounded conservatively,
/// but never so far that a met requirement looks unmet.
pub fn rounded_limit(requirement: Requirement, measurement: &Measurement) -> Option<Duration> {
    let limit = measurement.limit.duration.finite()?;
    let required = if measurement.fails() { None } else { measurement.required };
    Some(if requirement.is_upper_bound() {
        round_up(limit).min(required.unwrap_or(Duration::FOREVER))
    } else {
        round_down(limit).max(required.unwrap_or_default())
    })
}

fn format_limit(requirement: Requirement, measurement: &Measurement) -> String {
    match (requirement, measurement.limit.duration) {
        (_, LimitValue::Unknown) => "unknown".into(),
        (Requirement::Partition, LimitValue::Finite(duration)) if duration.is_zero() => {
            "never".into()
        }
        (
            Requirement::FailoverTime | Requirement::Partition | Requirement::Attempts,
            LimitValue::Impossible | LimitValue::Unbounded,
        ) => "forever".into(),
        (_, LimitValue::Finite(duration)) => {
            format_exact_nowrap(rounded_limit(requirement, measurement).unwrap_or(duration))
        }
        (_, LimitValue::Unbounded) => "unlimited".into(),
        (Requirement::Work | Requirement::Outage, LimitValue::Impossible) => "none".into(),
        (_, LimitValue::Impossible) => "none (fails anyway)".into(),
    }
}

fn note(assessment: &Assessment, requirement: Requirement, current: &Measurement) -> String {
    let run = assessment.after_fix().query.run();
    let lock = run.params();
    let setup = run.setup();
    // A note about a limit would be noise to someone who has not asked for that limit.
    let is_required = current.required.is_some();

    let forms = describe_outage_forms(current.outage_limits())
        .map(|forms| format!("By form of outage, it is {forms}."));

    let notes: Vec<&str> = match requirement {
        Requirement::Outage => {
            let mut notes = Vec::from_iter(forms.as_deref());
            if columns(assessment).any(is_outage_unlimited_by_short_work) {
                notes.push("“Unlimited” means that the work ends before the lease can expire. Nobody can acquire the lock during the outage.");
            }
            if is_required {
                for note in lock.notes_on(NoteTopic::Outage) {
                    notes.push(note);
                }
            }
            notes
        }
        Requirement::FailoverTime if setup.jobs_wait_forever() => {
            vec!["The next instance waits for the lock, once its own timer has fired."]
        }
        Requirement::FailoverTime if setup.workload.kind().is_scheduled() => {
            vec![match assessment.current.query.longest_gap {
                Some(_) => "This includes the longest gap in your schedule, up to 48 h.",
                None if lock.every == *ranges::EVERY.end() => {
                    "This includes one job period, up to 48 h."
                }
                None => {
                    "This includes one job period, because a timer may fire just before the lock expires."
                }
            }]
        }
        Requirement::FailoverTime if is_required => lock.notes_on(NoteTopic::Failover).collect(),
        Requirement::Pause
            if setup.check.kind() == StorageCheckKind::Transaction
                && !setup.profile().has_lease() =>
        {
            vec!["This ignores any transaction timeout, which would abort longer work or pauses."]
        }
        Requirement::Skew => {
            let short = "This is for the worst duration of a run. A pause delays a timer too, so it adds to the skew.";
            let mut notes = vec![short];
            if lock.once {
                notes.extend(lock.notes_on(NoteTopic::Skew));
            }
            notes
        }
        Requirement::Attempts if lock.tries.is_some() => vec![
            "This is a lower bound, with the shortest retry delays and no latency. Most waiters try for longer.",
        ],
        Requirement::LibraryRules
        | Requirement::Work
        | Requirement::Attempts
        | Requirement::Period
        | Requirement::FailoverTime
        | Requirement::Partition
        | Requirement::Pause => Vec::new(),
    };
    notes.join(" ")
}

/// Returns whether any outage is tolerated, with work that ends before the lease can expire.
fn is_outage_unlimited_by_short_work(evaluation: &Evaluation) -> bool {
    let lease = evaluation.query.run().setup().profile().lease();
    let work = evaluation.query.required_value(RequirementKey::Work);
    let is_work_short = work.zip(lease).is_some_and(|(work, lease)| work < lease);
    is_work_short
        && evaluation
            .measurement(Requirement::Outage)
            .is_some_and(|outage| outage.limit.duration == LimitValue::Unbounded)
}

fn protection_row(assessment: &Assessment) -> Option<Row> {
    let name = match assessment.current.query.requirements.protects? {
        Resource::Effect => "Duplicate side effect",
        Resource::Data | Resource::Work => "Lost update",
    };
    let cell = |evaluation: &Evaluation| {
        let protection = evaluation.protection?;
        let text = if protection.fails() { "possible" } else { "ruled out" };
        Some(Cell::new(&protection, text.into()))
    };
    let note = assessment
        .current
        .finding(FindingId::LockNotNeeded)
        .map(|_| "The other rows describe the distributed lock, for as long as you keep it.");
    Some(Row {
        name: name.into(),
        required: String::new(),
        cells: columns(assessment).map(cell).collect::<Option<_>>()?,
        note: note.unwrap_or_default().into(),
    })
}
