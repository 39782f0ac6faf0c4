//! Every lock service in every scenario.

use crate::link::Query;
use crate::sim::{Params, Policy, Scenario, ServiceKind};

/// The services and scenarios of all cells, row by row.
pub fn cells() -> impl Iterator<Item = (ServiceKind, Scenario)> {
    rows().flat_map(|scenario| ServiceKind::ALL.iter().map(move |&service| (service, scenario)))
}

/// The scenarios of the table: all that need no list of faults.
pub fn rows() -> impl Iterator<Item = Scenario> {
    Scenario::ALL.iter().copied().filter(|&scenario| scenario != Scenario::Custom)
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
    Query::from(params).settled()
}
