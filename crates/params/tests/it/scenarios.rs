//! Expansion of scenarios into custom faults.

use locksim_model::{Duration, Service, ServiceKind, Setup, Trace};
use locksim_params::{Keyword, Params, Scenario};
use locksim_test_support::{resolve_query, seconds};

#[test]
fn a_scenario_and_the_custom_run_that_it_becomes_are_the_same_run() {
    for &service in ServiceKind::ALL {
        for &scenario in Scenario::ALL {
            for pause in [0, 3, 8] {
                let pause = Duration::from_secs(pause);
                let params = Params { service, scenario, pause, ..Params::default() };
                let given = params.try_resolve().expect("a possible run");
                let custom = given.to_custom().params().try_resolve().expect("a possible run");
                let (one, other) = (Trace::of(*given.setup()), Trace::of(*custom.setup()));
                assert_eq!(one.events, other.events, "{service:?} {scenario:?} {pause}");
                assert_eq!(one.outcome, other.outcome, "{service:?} {scenario:?} {pause}");
            }
        }
    }
}

#[test]
fn the_default_setup_of_the_model_is_the_normal_scenario_of_every_service() {
    for &kind in ServiceKind::ALL {
        let link = format!("service={}&scenario=normal", kind.keyword());
        assert_eq!(
            &Setup::new(Service::new(kind, seconds(5))),
            resolve_query(&link).setup(),
            "{link}"
        );
    }
}
