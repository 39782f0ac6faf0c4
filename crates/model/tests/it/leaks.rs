//! A release that fails for good, while the library goes on renewing.

use locksim_model::OutcomeClass::{Safe, Stuck};
use locksim_model::ServiceKind;
use locksim_params::Keyword;
use locksim_test_support::{B, at_millis, first_acquisition, run_query};

#[test]
fn a_lock_whose_release_fails_stays_for_as_long_as_its_library_renews_it() {
    for service in ServiceKind::KEYWORDS {
        for workload in ["update", "cron"] {
            let link = format!(
                "service={service}&workload={workload}&renew=on&scenario=custom&faults=leak:A:0"
            );
            let trace = run_query(&link);
            assert_eq!((trace.outcome.class(), trace.outcome.accepted), (Stuck, 1), "{link}");
            let restarted = run_query(&format!("{link},crash:A:100"));
            assert!(first_acquisition(&restarted, B).0 > at_millis(100_000), "{link}");
        }
    }
}

#[test]
fn a_leader_that_is_shut_down_stops_renewing_even_if_its_release_fails() {
    let trace = run_query("workload=leader&scenario=custom&faults=leak:A:0,stop:A:3");
    assert_eq!(trace.outcome.class(), Safe);
    assert!((at_millis(6_000)..at_millis(9_000)).contains(&first_acquisition(&trace, B).0));
}

#[test]
fn a_client_does_its_jobs_again_once_the_lock_that_it_left_behind_is_taken_away() {
    for service in ["redis&renew=on", "postgres"] {
        let link = format!(
            "workload=cron&service={service}&scenario=custom&faults=leak:A:0,revoke:A:10,crash:B:0"
        );
        assert!(run_query(&link).outcome.accepted > 1, "{service}");
    }
}
