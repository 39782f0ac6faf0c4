//! Every lock service in every scenario.

use crate::link::presets::with_lengths_of;
use crate::link::{Params, Query, Scenario};
use crate::sim::{Policy, ServiceKind, WorkloadKind};

/// The services and scenarios of all cells for one update, row by row.
pub fn cells() -> impl Iterator<Item = (ServiceKind, Scenario)> {
    rows(WorkloadKind::Update)
        .flat_map(|scenario| ServiceKind::ALL.iter().map(move |&service| (service, scenario)))
}

/// The scenarios of the table for a workload.
pub fn rows(workload: WorkloadKind) -> impl Iterator<Item = Scenario> {
    Scenario::of(workload).iter().copied()
}

/// The check that suits a service: its transaction or token, or else a version. A scheduled job
/// needs an idempotency key.
pub fn best_check(params: &Params) -> Policy {
    if params.allows(Policy::Idempotent) {
        Policy::Idempotent
    } else if params.allows(Policy::Transaction) {
        Policy::Transaction
    } else if params.profile().has_tokens {
        Policy::Fencing
    } else {
        Policy::Conditional
    }
}

/// The query of a cell: the settings of `query`, but with this service, this scenario and, if the
/// service allows it, this storage. The view is the default one.
pub fn settings(query: &Query, service: ServiceKind, scenario: Scenario, storage: Policy) -> Query {
    let params = Params { service, scenario, storage, ..query.params };
    Query::from(params).settled()
}

/// Whether each service gets its own usual lease and pause. The defaults would show nothing with a
/// service that takes 45 s to hand a lock on. Lengths that the reader has set count for all.
pub fn has_usual_lengths(params: &Params) -> bool {
    let usual = Params::default();
    (params.lease, params.pause) == (usual.lease, usual.pause)
}

/// The settings for the columns of a service.
pub fn column(params: &Params, service: ServiceKind) -> Params {
    let Params { lease, pause, .. } = match has_usual_lengths(params) {
        true => with_lengths_of(&Params::default(), service),
        false => *params,
    };
    Params { service, lease, pause, ..*params }
}
