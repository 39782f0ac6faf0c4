//! Leaked locks: the release fails permanently while the library keeps renewing.

use locksim_model::OutcomeClass::{Safe, Stuck};
use locksim_model::ServiceKind;
use locksim_params::Keyword;
use locksim_test_support::{B, at_millis, first_acquisition, run_query};

#[test]
fn leaked_lock_is_held_while_library_renews_it() {
    for service in ServiceKind::KEYWORDS {
        for workload in ["update", "cron"] {
            let query = format!(
                "service={service}&workload={workload}&renew=on&scenario=custom&faults=leak:A:0"
            );
            let trace = run_query(&query);
            assert_eq!((trace.outcome.class(), trace.outcome.accepted), (Stuck, 1), "{query}");
            let restarted = run_query(&format!("{query},crash:A:100"));
            assert!(first_acquisition(&restarted, B).0 > at_millis(100_000), "{query}");
        }
    }
}

#[test]
fn shutdown_stops_leader_renewals_even_if_release_fails() {
    let trace = run_query("workload=leader&scenario=custom&faults=leak:A:0,stop:A:3");
    assert_eq!(trace.outcome.class(), Safe);
    assert!((at_millis(6_000)..at_millis(9_000)).contains(&first_acquisition(&trace, B).0));
}

#[test]
fn jobs_resume_after_leaked_lock_is_revoked() {
    for service in ["redis&renew=on", "postgres"] {
        let query = format!(
            "workload=cron&service={service}&scenario=custom&faults=leak:A:0,revoke:A:10,crash:B:0"
        );
        assert!(run_query(&query).outcome.accepted > 1, "{service}");
    }
}
