//! The runs that can be compared with a run.

use locksim_model::{Policy, ServiceKind};

use super::params::Params;
use super::{Query, View};

/// What a run is compared with.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Against {
    /// The same run with another check, or with none.
    Check,
    /// The same run with another service.
    Service(ServiceKind),
    /// The run before the last change.
    Before,
}

impl Against {
    /// Which of these runs is below the run now. `None`: it is another one, such as from a link.
    /// `before` is the run before the last change.
    pub fn shown(query: &Query, before: Option<Params>) -> Option<Against> {
        let shown = query.settled();
        let other = shown.view.compare?;
        let offers = [Some(Against::Check), Some(Against::Service(other.service))];
        let offers = offers.into_iter().chain([before.map(|_| Against::Before)]).flatten();
        offers.into_iter().find(|offer| offer.beside(&shown, before).view.compare == Some(other))
    }

    /// The query that shows it below the run.
    pub fn beside(self, query: &Query, before: Option<Params>) -> Query {
        let params = query.params.settled();
        let other = match self {
            Against::Check => Params { storage: other_check(&params), ..params },
            Against::Service(service) => Params { service, ..params },
            Against::Before => before.unwrap_or(params),
        };
        beside(query, other)
    }
}

/// The service to compare a run with, if the reader has chosen none.
pub fn other_service(service: ServiceKind) -> ServiceKind {
    if service == ServiceKind::Redis { ServiceKind::Etcd } else { ServiceKind::Redis }
}

/// The check to compare a run with: none if the run has one, and otherwise tokens, or versions if
/// the service has no tokens.
pub fn other_check(params: &Params) -> Policy {
    match params.storage {
        Policy::Any if params.allows(Policy::Idempotent) => Policy::Idempotent,
        Policy::Any if params.allows(Policy::Fencing) => Policy::Fencing,
        Policy::Any => Policy::Conditional,
        Policy::Fencing
        | Policy::Conditional
        | Policy::Value
        | Policy::Idempotent
        | Policy::Transaction => Policy::Any,
    }
}

/// The query with another run below its own.
fn beside(query: &Query, params: Params) -> Query {
    let view = View { compare: None, ..query.view };
    let mut both = Query { view, ..*query }.settled();
    both.put_beside(params);
    both
}

/// The same two runs, the other one first.
pub fn swapped(query: &Query) -> Option<Query> {
    let other = query.other()?;
    let mut swapped = Query { view: View { compare: None, ..query.view }, ..other };
    swapped.put_beside(query.params.settled());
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
            let service = Against::Service(other_service(query.params.service));
            for against in [Against::Check, service, Against::Before] {
                let both = against.beside(&query, Some(before));
                assert!(both.other().is_some(), "{link}: {against:?}");
                assert_eq!(Against::shown(&both, Some(before)), Some(against), "{link}");
            }
        }
    }

    #[test]
    fn a_run_from_a_link_is_none_of_the_offers() {
        let query = Query::parse("compare=lease:6").0;
        assert_eq!(Against::shown(&query, None), None);
        assert_eq!(Against::shown(&Query::default(), None), None);
    }
}
