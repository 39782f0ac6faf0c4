//! The table of needs: what is needed, and what the present and the proposed settings achieve.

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

/// One need.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Row {
    /// What it is about.
    pub name: String,
    /// How much is needed.
    pub required: String,
    /// With the present settings, and with the proposed ones if those are others.
    pub cells: Vec<Cell>,
    /// What the model leaves out of these numbers. It may be empty.
    pub note: String,
}

/// What some settings achieve.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Cell {
    /// A length that is rounded to its safe side, or a few words.
    pub text: String,
    /// Whether that meets the need.
    pub is_met: bool,
    /// The query of the run that shows it, unless no URL can express that run.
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
    let is_news = |row: &&Assessment| match row.requirement {
        Requirement::LibraryRules | Requirement::Period => !row.current.is_met,
        Requirement::Outage => row.current.required.is_some(),
        Requirement::Work
        | Requirement::Attempts
        | Requirement::Skew
        | Requirement::Pause
        | Requirement::FailoverTime
        | Requirement::Partition => true,
    };
    let needs = advice.assessments.iter().filter(is_news).map(|row| requirement_row(advice, row));
    needs.chain(advice.protection.map(|it| protection_row(advice, it))).collect()
}

fn findings(
    advice: &Advice,
    now: Finding,
    proposed: Option<Finding>,
) -> impl Iterator<Item = Finding> {
    [now].into_iter().chain(proposed.filter(|_| advice.verdict() == Verdict::Change))
}

fn requirement_row(advice: &Advice, row: &Assessment) -> Row {
    let name = match row.requirement {
        Requirement::LibraryRules => "The library accepts it",
        Requirement::Work => "Longest work",
        Requirement::Attempts => "A waiter asks for",
        Requirement::Period => "The next job can start",
        Requirement::Skew => "A timer is late by",
        Requirement::Pause => "Longest freeze",
        Requirement::Outage => "Longest outage",
        Requirement::FailoverTime => "Wait after a crash",
        Requirement::Partition => "Two leaders after a cut",
    };
    let required = match (row.requirement, row.current.required) {
        (Requirement::LibraryRules | Requirement::Period, _) => "yes".into(),
        (Requirement::Partition, Some(length)) if length.is_zero() => "never".into(),
        // That depends on the lease.
        (Requirement::Attempts, _) => "until its turn".into(),
        (Requirement::Partition, _) => "as short as can be".into(),
        (Requirement::FailoverTime, None) => "not for ever".into(),
        (Requirement::FailoverTime, Some(length)) => {
            format!("at most {}", format_exact_nowrap(length))
        }
        (_, length) => format_exact_nowrap(length.unwrap_or_default()),
    };
    let cell = |it: Finding| Cell::new(it, format_limit(row.requirement, it));
    Row {
        name: name.into(),
        required,
        cells: findings(advice, row.current, row.proposed).map(cell).collect(),
        note: note(advice, row),
    }
}

fn format_limit(need: Requirement, finding: Finding) -> String {
    // Rounding must not make a limit look as if it missed the need.
    let demanded = finding.required.filter(|_| finding.is_met);
    match (need, finding.limit.duration) {
        (_, Err(NoLimit::Unknown)) => "not known".into(),
        (Requirement::LibraryRules | Requirement::Period, _) => {
            if finding.is_met { "yes" } else { "no" }.into()
        }
        (Requirement::Partition, Ok(length)) if length.is_zero() => "never".into(),
        (Requirement::FailoverTime | Requirement::Partition, Ok(length)) => {
            format_exact_nowrap(demanded.map_or(round_up(length), |it| it.min(round_up(length))))
        }
        (Requirement::FailoverTime | Requirement::Partition | Requirement::Attempts, Err(_)) => {
            "for ever".into()
        }
        (_, Ok(length)) => {
            format_exact_nowrap(round_down(length).max(demanded.unwrap_or_default()))
        }
        (_, Err(NoLimit::Unbounded)) => "any length".into(),
        (Requirement::Work, Err(NoLimit::Impossible)) => "always fails".into(),
        (_, Err(NoLimit::Impossible)) => "fails without one".into(),
    }
}

fn note(advice: &Advice, row: &Assessment) -> String {
    let run = advice.proposed.unwrap_or(advice.query).run();
    let (lock, setup) = (run.params(), run.setup());
    let notes: Vec<&str> = match row.requirement {
        Requirement::Outage => {
            let restart = (!setup.profile().persists_locks()).then_some(
                "This leaves out a restart or a failover in which the service loses the lock.",
            );
            let closed = loses_lock_when_refused(&run).then_some(
                "This is for requests that hang. If they are refused, the client gives up within seconds.",
            );
            restart.into_iter().chain(closed).chain(lock.notes_on(NoteTopic::Outage)).collect()
        }
        Requirement::FailoverTime if setup.workload.kind().is_scheduled() => {
            vec!["This includes up to one period, until the next job is due."]
        }
        Requirement::FailoverTime => lock.notes_on(NoteTopic::Failover).collect(),
        Requirement::Pause
            if setup.check.kind() == StorageCheckKind::Transaction
                && !setup.profile().has_lease() =>
        {
            vec![
                "This leaves out a timeout of the transaction, which ends longer work and freezes.",
            ]
        }
        Requirement::Skew => {
            let short = "A job can be much shorter than its longest work. A late or frozen client then finds the lock free.";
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

fn protection_row(advice: &Advice, guard: ProtectionAssessment) -> Row {
    let name = match advice.query.protected_resource() {
        Resource::Effect => "A late client pays again",
        Resource::Data | Resource::Work => "A late write loses data",
    };
    let cell = |it: Finding| Cell::new(it, if it.is_met { "ruled out" } else { "possible" }.into());
    Row {
        name: name.into(),
        required: "never".into(),
        cells: findings(advice, guard.current, guard.proposed).map(cell).collect(),
        note: String::new(),
    }
}
