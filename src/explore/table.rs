//! Every lock service in every scenario.

use crate::link::Query;
use crate::sim::{Headline, Outcome, Params, Policy, Scenario, ServiceKind};

/// How the run in a cell of the table ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Grade {
    /// Data is lost.
    Lost,
    /// A write is refused, and nothing is lost.
    Refused,
    /// Nothing is lost, by luck.
    Luck,
    /// Somebody never gets the lock.
    Stuck,
    /// Nothing goes wrong.
    Fine,
}

impl Grade {
    /// All of them, the worst first.
    pub const ALL: [Grade; 5] =
        [Grade::Lost, Grade::Refused, Grade::Luck, Grade::Stuck, Grade::Fine];

    /// The grade of a run.
    pub fn of(outcome: &Outcome) -> Grade {
        match outcome.headline() {
            Headline::Corrupted => Grade::Lost,
            Headline::Stuck => Grade::Stuck,
            _ if outcome.rejected > 0 => Grade::Refused,
            Headline::AtRisk => Grade::Luck,
            Headline::Protected | Headline::Safe => Grade::Fine,
        }
    }

    /// The word in the table, which is also its name in the style sheet.
    pub fn word(self) -> &'static str {
        match self {
            Grade::Lost => "lost",
            Grade::Refused => "refused",
            Grade::Luck => "luck",
            Grade::Stuck => "stuck",
            Grade::Fine => "fine",
        }
    }

    /// What it means, in a few words.
    pub fn meaning(self) -> &'static str {
        match self {
            Grade::Lost => "Data is lost",
            Grade::Refused => "A write is refused, and nothing is lost",
            Grade::Luck => "Nothing is lost, by luck",
            Grade::Stuck => "Somebody never gets the lock",
            Grade::Fine => "Nothing goes wrong",
        }
    }
}

/// The services and scenarios of all cells, row by row.
pub fn cells() -> impl Iterator<Item = (ServiceKind, Scenario)> {
    rows().flat_map(|scenario| ServiceKind::ALL.iter().map(move |&service| (service, scenario)))
}

/// The scenarios of the table: all that need no list of faults.
pub fn rows() -> impl Iterator<Item = Scenario> {
    Scenario::ALL.iter().copied().filter(|&scenario| scenario != Scenario::Custom)
}

/// The name of a row, which says what happens in it.
pub fn row_name(scenario: Scenario) -> &'static str {
    match scenario {
        Scenario::Normal => "Nothing fails",
        Scenario::Pause => "A freezes",
        Scenario::CheckPause => "A looks at its lease, then freezes",
        Scenario::Overrun => "A works for too long",
        Scenario::Delay => "A’s write is delayed",
        Scenario::Crash => "A crashes",
        Scenario::Partition => "A is cut off from the lock",
        Scenario::ClockJump => "One server’s clock jumps",
        Scenario::Failover => "The lock server fails",
        Scenario::Custom => "Faults of your own",
    }
}

/// What a storage checks, in a word.
pub fn check_word(policy: Policy) -> &'static str {
    match policy {
        Policy::Any => "no check",
        Policy::Fencing => "token",
        Policy::Conditional => "version",
        Policy::Value => "value",
    }
}

/// The check that suits a service: its token, or a version where it has none.
pub fn best_check(params: &Params) -> Policy {
    if params.has_tokens() { Policy::Fencing } else { Policy::Conditional }
}

/// The query of a cell: the settings of `query`, but with this service, this scenario and, if the
/// service allows it, this storage. The view is the default one.
pub fn settings(query: &Query, service: ServiceKind, scenario: Scenario, storage: Policy) -> Query {
    let params = Params { service, scenario, storage, ..query.params };
    Query { params, ..Query::default() }.settled()
}
