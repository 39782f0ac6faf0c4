//! The table of needs: what is needed, and what the present and the proposed settings achieve.

use locksim_model::Policy;
use locksim_model::limits::NoLimit;
use locksim_params::Resolved;
use locksim_params::library::Topic;
use locksim_view::Resource;
use locksim_view::text::limits::{ceiling, floor, length_of};
use serde::{Deserialize, Serialize};

use crate::adviser::{Advice, Assessment, Finding, Guard, Need, Verdict, gives_up_when_refused};

/// One need.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Row {
    /// What it is about.
    pub name: String,
    /// How much is needed.
    pub demanded: String,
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
    let is_news = |row: &&Assessment| match row.need {
        Need::Rules | Need::Period => !row.now.is_met,
        Need::Outage => row.now.demanded.is_some(),
        Need::Work | Need::Tries | Need::Skew | Need::Freeze | Need::Wait | Need::Cut => true,
    };
    let needs = advice.needs.iter().filter(is_news).map(|row| of_need(advice, row));
    needs.chain(advice.guard.map(|it| of_guard(advice, it))).collect()
}

fn findings(
    advice: &Advice,
    now: Finding,
    proposed: Option<Finding>,
) -> impl Iterator<Item = Finding> {
    [now].into_iter().chain(proposed.filter(|_| advice.verdict() == Verdict::Change))
}

fn of_need(advice: &Advice, row: &Assessment) -> Row {
    let name = match row.need {
        Need::Rules => "The library accepts it",
        Need::Work => "Longest work",
        Need::Tries => "A waiter asks for",
        Need::Period => "The next job can start",
        Need::Skew => "A timer is late by",
        Need::Freeze => "Longest freeze",
        Need::Outage => "Longest outage",
        Need::Wait => "Wait after a crash",
        Need::Cut => "Two leaders after a cut",
    };
    let demanded = match (row.need, row.now.demanded) {
        (Need::Rules | Need::Period, _) => "yes".into(),
        (Need::Cut, Some(length)) if length.is_zero() => "never".into(),
        // That depends on the lease.
        (Need::Tries, _) => "until its turn".into(),
        (Need::Cut, _) => "as short as can be".into(),
        (Need::Wait, None) => "not for ever".into(),
        (Need::Wait, Some(length)) => format!("at most {}", length_of(length)),
        (_, length) => length_of(length.unwrap_or_default()),
    };
    let cell = |it: Finding| Cell::new(it, achieved(row.need, it));
    Row {
        name: name.into(),
        demanded,
        cells: findings(advice, row.now, row.proposed).map(cell).collect(),
        note: note(advice, row),
    }
}

fn achieved(need: Need, finding: Finding) -> String {
    // Rounding must not make a limit look as if it missed the need.
    let demanded = finding.demanded.filter(|_| finding.is_met);
    match (need, finding.limit.duration) {
        (_, Err(NoLimit::Unknown)) => "not known".into(),
        (Need::Rules | Need::Period, _) => if finding.is_met { "yes" } else { "no" }.into(),
        (Need::Cut, Ok(length)) if length.is_zero() => "never".into(),
        (Need::Wait | Need::Cut, Ok(length)) => {
            length_of(demanded.map_or(ceiling(length), |it| it.min(ceiling(length))))
        }
        (Need::Wait | Need::Cut | Need::Tries, Err(_)) => "for ever".into(),
        (_, Ok(length)) => length_of(floor(length).max(demanded.unwrap_or_default())),
        (_, Err(NoLimit::Unbounded)) => "any length".into(),
        (Need::Work, Err(NoLimit::Impossible)) => "always fails".into(),
        (_, Err(NoLimit::Impossible)) => "fails without one".into(),
    }
}

fn note(advice: &Advice, row: &Assessment) -> String {
    let run = advice.proposed.unwrap_or(advice.query).run();
    let (lock, setup) = (run.params(), run.setup());
    let notes: Vec<&str> = match row.need {
        Need::Outage => {
            let restart = (!setup.profile().stores_locks()).then_some(
                "This leaves out a restart or a failover in which the service loses the lock.",
            );
            let closed = gives_up_when_refused(&run).then_some(
                "This is for requests that hang. If they are refused, the client gives up within seconds.",
            );
            restart.into_iter().chain(closed).chain(lock.notes_on(Topic::Outage)).collect()
        }
        Need::Wait if setup.workload.kind().is_scheduled() => {
            vec!["This includes up to one period, until the next job is due."]
        }
        Need::Wait => lock.notes_on(Topic::Wait).collect(),
        Need::Freeze
            if setup.check.policy() == Policy::Transaction && !setup.profile().has_lease() =>
        {
            vec![
                "This leaves out a timeout of the transaction, which ends longer work and freezes.",
            ]
        }
        Need::Skew => {
            let short = "A job can be much shorter than its longest work. A late or frozen client then finds the lock free.";
            [short].into_iter().chain(lock.notes_on(Topic::Skew).filter(|_| lock.once)).collect()
        }
        Need::Cut => lock.notes_on(Topic::Partition).collect(),
        _ => Vec::new(),
    };
    notes.join(" ")
}

fn of_guard(advice: &Advice, guard: Guard) -> Row {
    let name = match advice.query.guards() {
        Resource::Effect => "A late client pays again",
        Resource::Data | Resource::Work => "A late write loses data",
    };
    let cell = |it: Finding| Cell::new(it, if it.is_met { "ruled out" } else { "possible" }.into());
    Row {
        name: name.into(),
        demanded: "never".into(),
        cells: findings(advice, guard.now, guard.proposed).map(cell).collect(),
        note: String::new(),
    }
}
