//! Tests that scenarios produce the expected setups, including after conversion to `custom`.

use locksim_model::{Duration, RenewalPolicy, Service, ServiceKind, Setup, Trace, WorkloadKind};
use locksim_params::{Keyword, Params, Query, Scenario};
use locksim_test_support::{A, any_setups, resolve_query, sample, seconds, sweep};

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
fn converting_random_scenario_to_custom_keeps_its_setup() {
    for params in sample(any_setups()).take(sweep::input_count(20_000)) {
        let original = params.resolve();
        let link = original.to_custom().print();
        assert_eq!(Query::parse(&link).0.run().setup(), original.setup(), "{params:?}");
    }
}

#[test]
fn partition_respects_stated_work_and_renewal() {
    use RenewalPolicy::{Always, Never};
    for (query, work, renewal) in [
        ("service=redis", 8, Always),
        ("service=redis&renew=off", 8, Never),
        ("service=redis&work=3", 3, Never),
        ("library=redis-py&lease=30&work=100&renew=off", 100, Never),
        ("library=redisson&work=1h&pause=10", 3_600, Always),
    ] {
        let a = resolve_query(&format!("scenario=partition&{query}")).setup().clients[A];
        assert_eq!((a.work, a.renewal), (seconds(work), renewal), "{query}");
    }
}

#[test]
fn each_menu_entry_has_a_position_of_its_own() {
    let counts = WorkloadKind::ALL.iter().map(|&workload| Scenario::for_workload(workload).len());
    assert_eq!(counts.collect::<Vec<usize>>(), [10, 4, 6]);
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
        let (query, notices) = Query::parse(text);
        assert_eq!(notices.iter().map(|it| it.key()).collect::<Vec<_>>(), [Some("pause-at")]);
        assert_eq!(query.run().params().pause_at, None);
    }
}
