//! Proposals respect the rules and the behavior of each library.

use locksim_check::adviser::with_proposed_settings;
use locksim_model::Duration;
use locksim_model::limits::Limits;
use locksim_params::Params;
use locksim_test_support::{parse_query, run, seconds};
use locksim_view::text::library::validation_error;

use crate::support::proposed;

#[test]
fn the_advice_for_client_go_leaves_room_for_a_release_that_hangs() {
    let params = *proposed("library=client-go&shutdown=release&outage=60").params();
    let faults = parse_query("scenario=custom&faults=partition:A-service:1").params;
    let cut = run(Params { scenario: faults.scenario, faults: faults.faults, ..params });
    assert_eq!(cut.outcome.work_overlap, Duration::ZERO);
}

#[test]
fn settings_that_a_library_refuses_stay_and_get_its_rule_and_the_advice_keeps_that_rule() {
    for (link, rule) in [
        ("library=client-go&deadline=15", "below LeaseDuration, 15 s"),
        ("service=kubernetes&workload=leader&deadline=9", "below LeaseDuration, 5 s"),
        ("library=client-go&interval=9", "1.2 times RetryPeriod"),
        ("library=shedlock&hold=20m", "not be above lockAtMostFor"),
        ("library=shedlock&lease=20&renew=on", "must be at least 30 s"),
        ("library=patroni&lease=25", "at least loop_wait + 2 × retry_timeout, 30 s"),
    ] {
        assert_eq!(parse_query(link).print(), link);
        assert!(
            validation_error(parse_query(link).run()).is_some_and(|it| it.contains(rule)),
            "{link}"
        );
        assert_eq!(validation_error(&proposed(&format!("{link}&work=1"))), None, "{link}");
    }
}

#[test]
fn a_freeze_during_a_renewal_must_end_before_the_deadline_of_client_go() {
    let limit = Limits::of(parse_query("library=client-go").run().setup())
        .pause
        .duration
        .expect("there is one");
    assert!((seconds(9)..seconds(10)).contains(&limit), "{limit}");
    for link in [
        "pause=12",
        "pause=12&lease=60",
        "deadline=20",
        "lease=167&deadline=107&interval=26&pause=140",
    ] {
        let run = with_proposed_settings(parse_query(&format!("library=client-go&{link}")).run())
            .expect(link);
        assert!(run.setup().deadline > Some(run.params().pause), "{link}");
    }
}
