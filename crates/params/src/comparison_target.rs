//! The comparisons that the UI offers for a run.

use locksim_model::{ServiceKind, StorageCheckKind};

use super::params::Params;
use super::{Query, ViewOptions};

/// What a run is compared with, such as the same run on another service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ComparisonTarget {
    /// The same run with a storage check added or removed; see [`alternative_storage_check`].
    StorageCheck,
    /// The same run with a different service.
    Service(ServiceKind),
    /// The run before the last change.
    Previous,
}

impl ComparisonTarget {
    /// Returns the target that matches the query's second run, or `None` if there is no second run
    /// or it matches no target. `before` is the run before the last change.
    pub fn current(query: &Query, before: Option<Params>) -> Option<ComparisonTarget> {
        let shown = query.normalized();
        let other = shown.view.compare?;
        let targets =
            [Some(ComparisonTarget::StorageCheck), Some(ComparisonTarget::Service(other.service))];
        let targets =
            targets.into_iter().chain([before.map(|_| ComparisonTarget::Previous)]).flatten();
        targets.into_iter().find(|target| target.apply(&shown, before).view.compare == Some(other))
    }

    /// Returns `query` with this target as its second run.
    pub fn apply(self, query: &Query, before: Option<Params>) -> Query {
        let params = query.params.normalized();
        let other = match self {
            ComparisonTarget::StorageCheck => {
                Params { storage: alternative_storage_check(&params), ..params }
            }
            ComparisonTarget::Service(service) => Params { service, ..params },
            ComparisonTarget::Previous => before.unwrap_or(params),
        };
        with_comparison(query, other)
    }
}

/// Returns the default service to compare `service` with.
pub fn alternative_service(service: ServiceKind) -> ServiceKind {
    if service == ServiceKind::Redis { ServiceKind::Etcd } else { ServiceKind::Redis }
}

/// Returns the storage check for the second run of a comparison.
///
/// A run that has a check is compared with unchecked storage. For a run without a check, this
/// returns the first check that it supports: idempotency keys, fencing tokens or conditional
/// writes.
pub fn alternative_storage_check(params: &Params) -> StorageCheckKind {
    match params.storage {
        StorageCheckKind::Unchecked
            if params.supports_storage_check(StorageCheckKind::IdempotencyKey) =>
        {
            StorageCheckKind::IdempotencyKey
        }
        StorageCheckKind::Unchecked if params.supports_storage_check(StorageCheckKind::Fencing) => {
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

/// Returns `query` with `params` as its second run.
fn with_comparison(query: &Query, params: Params) -> Query {
    let view = ViewOptions { compare: None, ..query.view };
    let mut both = Query { view, ..*query }.normalized();
    both.set_comparison(params);
    both
}

/// Swaps the two runs of a comparison. Returns `None` if there is no second run.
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
    fn current_recognizes_applied_target() {
        for url in ["", "service=redis", "service=redlock&scenario=clock-jump", "storage=fencing"] {
            let query = *Query::parse(url).0;
            let before = Params { lease: locksim_model::Duration::from_secs(7), ..query.params };
            let service = ComparisonTarget::Service(alternative_service(query.params.service));
            for target in [ComparisonTarget::StorageCheck, service, ComparisonTarget::Previous] {
                let both = target.apply(&query, Some(before));
                assert!(both.compared_query().is_some(), "{url}: {target:?}");
                assert_eq!(ComparisonTarget::current(&both, Some(before)), Some(target), "{url}");
            }
        }
    }

    #[test]
    fn arbitrary_or_missing_comparison_matches_no_target() {
        let query = Query::parse("compare=lease:6").0;
        assert_eq!(ComparisonTarget::current(&query, None), None);
        assert_eq!(ComparisonTarget::current(&Query::default(), None), None);
    }
}
