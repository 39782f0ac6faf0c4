//! The runs that can be compared with a run.

use locksim_model::{ServiceKind, StorageCheckKind};

use super::params::Params;
use super::{Query, ViewOptions};

/// What a run is compared with.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ComparisonTarget {
    /// The same run with another check, or with none.
    StorageCheck,
    /// The same run with another service.
    Service(ServiceKind),
    /// The run before the last change.
    Previous,
}

impl ComparisonTarget {
    /// Which of these runs is below the run now. `None`: it is another one, such as from a link.
    /// `before` is the run before the last change.
    pub fn current(query: &Query, before: Option<Params>) -> Option<ComparisonTarget> {
        let shown = query.normalized();
        let other = shown.view.compare?;
        let offers =
            [Some(ComparisonTarget::StorageCheck), Some(ComparisonTarget::Service(other.service))];
        let offers =
            offers.into_iter().chain([before.map(|_| ComparisonTarget::Previous)]).flatten();
        offers.into_iter().find(|offer| offer.apply(&shown, before).view.compare == Some(other))
    }

    /// The query that shows it below the run.
    pub fn apply(self, query: &Query, before: Option<Params>) -> Query {
        let params = query.params.normalized();
        let other = match self {
            ComparisonTarget::StorageCheck => {
                Params { storage: alternative_policy(&params), ..params }
            }
            ComparisonTarget::Service(service) => Params { service, ..params },
            ComparisonTarget::Previous => before.unwrap_or(params),
        };
        with_comparison(query, other)
    }
}

/// The service to compare a run with, if the reader has chosen none.
pub fn alternative_service(service: ServiceKind) -> ServiceKind {
    if service == ServiceKind::Redis { ServiceKind::Etcd } else { ServiceKind::Redis }
}

/// The check to compare a run with: none if the run has one, and otherwise tokens, or versions if
/// the service has no tokens.
pub fn alternative_policy(params: &Params) -> StorageCheckKind {
    match params.storage {
        StorageCheckKind::Unchecked if params.supports_policy(StorageCheckKind::IdempotencyKey) => {
            StorageCheckKind::IdempotencyKey
        }
        StorageCheckKind::Unchecked if params.supports_policy(StorageCheckKind::Fencing) => {
            StorageCheckKind::Fencing
        }
        StorageCheckKind::Unchecked => StorageCheckKind::Conditional,
        StorageCheckKind::Fencing
        | StorageCheckKind::Conditional
        | StorageCheckKind::LockValue
        | StorageCheckKind::IdempotencyKey
        | StorageCheckKind::Transaction => StorageCheckKind::Unchecked,
    }
}

/// The query with another run below its own.
fn with_comparison(query: &Query, params: Params) -> Query {
    let view = ViewOptions { compare: None, ..query.view };
    let mut both = Query { view, ..*query }.normalized();
    both.set_comparison(params);
    both
}

/// The same two runs, the other one first.
pub fn swap_runs(query: &Query) -> Option<Query> {
    let other = query.compared_query()?;
    let mut swapped = Query { view: ViewOptions { compare: None, ..query.view }, ..other };
    swapped.set_comparison(query.params.normalized());
    Some(swapped)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_chosen_comparison_is_recognised() {
        for link in ["", "service=redis", "service=redlock&scenario=clock-jump", "storage=fencing"]
        {
            let query = *Query::parse(link).0;
            let before = Params { lease: locksim_model::Duration::from_secs(7), ..query.params };
            let service = ComparisonTarget::Service(alternative_service(query.params.service));
            for against in [ComparisonTarget::StorageCheck, service, ComparisonTarget::Previous] {
                let both = against.apply(&query, Some(before));
                assert!(both.compared_query().is_some(), "{link}: {against:?}");
                assert_eq!(ComparisonTarget::current(&both, Some(before)), Some(against), "{link}");
            }
        }
    }

    #[test]
    fn a_run_from_a_link_is_none_of_the_offers() {
        let query = Query::parse("compare=lease:6").0;
        assert_eq!(ComparisonTarget::current(&query, None), None);
        assert_eq!(ComparisonTarget::current(&Query::default(), None), None);
    }
}
