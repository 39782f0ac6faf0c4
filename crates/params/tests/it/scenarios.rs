//! Tests that scenarios produce the expected setups, including after conversion to `custom`.

use locksim_model::{Duration, Service, ServiceKind, Setup, Trace};
use locksim_params::{Keyword, Params, Scenario};
use locksim_test_support::{resolve_query, seconds};

#[test]
fn converting_scenario_to_custom_preserves_trace() {
    for &service in ServiceKind::ALL {
        for &scenario in Scenario::ALL {
            for pause in [0, 3, 8] {
                let pause = Duration::from_secs(pause);
                let params = Params { service, scenario, pause, ..Params::default() };
                let original = params.try_resolve().expect("parameters are valid");
                let custom =
                    original.to_custom().params().try_resolve().expect("parameters are valid");
                let (expected, actual) = (Trace::of(original.setup()), Trace::of(custom.setup()));
                assert_eq!(expected.events, actual.events, "{service:?} {scenario:?} {pause}");
                assert_eq!(expected.outcome, actual.outcome, "{service:?} {scenario:?} {pause}");
            }
        }
    }
}

#[test]
fn normal_scenario_equals_default_setup_for_every_service() {
    for &kind in ServiceKind::ALL {
        let url = format!("service={}&scenario=normal", kind.keyword());
        assert_eq!(
            &Setup::new(Service::new(kind, seconds(5))),
            resolve_query(&url).setup(),
            "{url}"
        );
    }
}

#[test]
fn pause_at_point_that_client_never_reaches_is_reported() {
    for text in
        ["pause-at=checked", "workload=cron&pause-at=read", "workload=leader&pause-at=unlock"]
    {
        let (query, notices) = locksim_params::Query::parse(text);
        assert_eq!(notices.iter().map(|it| it.key()).collect::<Vec<_>>(), [Some("pause-at")]);
        assert_eq!(query.run().params().pause_at, None);
    }
}
