//! Clients that retry their work after a failure.

use locksim_model::event::Token;
use locksim_model::{EventKind, OutcomeClass, ServiceKind, Trace};
use locksim_params::Keyword;
use locksim_test_support::{A, B, FAST_EXPIRY_SERVICES, final_outcome, run_query, write_results};

/// Returns the number of retries in a run.
fn retry_count(trace: &Trace) -> usize {
    trace.events.iter().filter(|event| event.kind == EventKind::Retrying).count()
}

#[test]
fn rejected_write_is_retried_with_new_token() {
    let trace = run_query("storage=fencing&retry-work=on");
    assert_eq!(write_results(&trace), [(B, true), (A, false), (A, true)]);
    assert_eq!(
        (final_outcome(&trace), retry_count(&trace)),
        ((Some(A), OutcomeClass::Protected), 1)
    );
    let tokens =
        locksim_test_support::writes(&trace).into_iter().filter_map(|(write, _)| write.token);
    assert!(tokens.eq([34, 33, 35].map(Token::from)));
}

#[test]
fn waiter_requeues_after_losing_session() {
    let query = "scenario=custom&work=30&faults=partition:B-service:1:20";
    assert_eq!(final_outcome(&run_query(query)).1, OutcomeClass::Stuck);
    let retried = run_query(&[query, "&retry-work=on"].concat());
    assert_eq!(
        (write_results(&retried), final_outcome(&retried).1),
        (vec![(A, true), (B, true)], OutcomeClass::Safe)
    );
}

#[test]
fn retries_at_most_twice_and_never_after_confirmed_write() {
    for &service in FAST_EXPIRY_SERVICES {
        let query =
            format!("service={}&scenario=overrun&renew=off&retry-work=on", service.keyword());
        assert_eq!(retry_count(&run_query(&query)), 0, "{service:?}");
        assert_eq!(retry_count(&run_query(&format!("{query}&check=on"))), 2, "{service:?}");
    }
    let paused = run_query("retry-work=on&scenario=custom&faults=pause:A:write~0.01:8");
    assert_eq!(write_results(&paused), [(A, true), (B, true)]);
}

#[test]
fn events_record_their_attempt() {
    let trace = run_query("storage=fencing&retry-work=on");
    let writes =
        trace.events.iter().filter(|event| event.actor == locksim_model::event::Node::Storage);
    let attempts: Vec<_> = writes.map(|event| event.attempt).collect();
    assert_eq!(serde_json::json!(attempts), serde_json::json!([1, 1, 2]));
}

#[test]
fn no_retry_without_failure() {
    for &service in ServiceKind::ALL {
        let query = format!("service={}&scenario=normal", service.keyword());
        let retried = run_query(&[&query, "&retry-work=on"].concat());
        assert_eq!(retried.events, run_query(&query).events, "{service:?}");
    }
}
