//! Tests that proposals respect each library's rules and behavior.

use locksim_check::adviser::with_proposed_settings;
use locksim_check::text::Report;
use locksim_model::Duration;
use locksim_model::limits::Limits;
use locksim_params::Params;
use locksim_test_support::{parse_query, run, seconds};
use locksim_view::text::library::{child_process_caveat, validation_error};

use crate::support::{assessment, proposed};

#[test]
fn client_go_proposal_allows_for_hanging_release() {
    let params = *proposed("library=client-go&shutdown=release&outage=60").params();
    let faults = parse_query("scenario=custom&faults=partition:A-service:1").params;
    let partitioned = run(Params { scenario: faults.scenario, faults: faults.faults, ..params });
    assert_eq!(partitioned.outcome.work_overlap, Duration::ZERO);
}

#[test]
fn invalid_library_settings_are_reported_and_proposal_fixes_them() {
    for (query, rule) in [
        ("library=client-go&deadline=15", "less than LeaseDuration (15 s)"),
        ("service=kubernetes&workload=leader&deadline=9", "less than LeaseDuration (5 s)"),
        ("library=client-go&interval=9", "1.2 times RetryPeriod"),
        ("library=shedlock&hold=20m", "not exceed lockAtMostFor"),
        ("library=shedlock&lease=20&renew=on", "at least KeepAliveLockProvider’s minimum (30 s)"),
        ("library=patroni&lease=25", "at least loop_wait + 2 × retry_timeout (30 s)"),
    ] {
        assert_eq!(parse_query(query).print(), query);
        assert!(
            validation_error(parse_query(query).run()).is_some_and(|it| it.contains(rule)),
            "{query}"
        );
        assert_eq!(validation_error(&proposed(&format!("{query}&work=1"))), None, "{query}");
    }
}

#[test]
fn pause_during_renewal_must_end_before_client_go_deadline() {
    let limit = Limits::of(parse_query("library=client-go").run().setup())
        .pause
        .duration
        .finite()
        .expect("pause tolerance should be finite");
    assert!((seconds(9)..seconds(10)).contains(&limit), "{limit}");
    for query in [
        "pause=12",
        "pause=12&lease=60",
        "deadline=20",
        "lease=167&deadline=107&interval=26&pause=140",
    ] {
        let run = with_proposed_settings(parse_query(&format!("library=client-go&{query}")).run())
            .expect(query);
        assert!(run.setup().deadline > Some(run.params().pause), "{query}");
    }
}

#[test]
fn surviving_child_process_is_listed_once() {
    for query in ["service=consul&workload=leader&lease=15", "library=patroni"] {
        let caveat = child_process_caveat(&parse_query(query).params).expect(query);
        let report = Report::of(&assessment(&format!("{query}&wait=10m&protects=work")));
        let risks = report.findings.iter().filter(|it| it.explanation.starts_with(caveat));
        assert_eq!(risks.count(), 1, "{query}: {:?}", report.findings);
        assert!(report.assumptions.iter().all(|it| !it.contains(caveat)), "{query}");
    }
}
