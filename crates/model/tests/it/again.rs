//! Clients that begin again when something has gone wrong.

use locksim_model::{EventKind, OutcomeClass, ServiceKind, Token, Trace};
use locksim_params::Keyword;
use locksim_test_support::{A, B, FAST_EXPIRY_SERVICES, final_outcome, run_query, write_results};

/// How often clients begin again in a run.
fn fresh_starts(trace: &Trace) -> usize {
    trace.events.iter().filter(|event| event.kind == EventKind::Retrying).count()
}

#[test]
fn a_client_whose_write_is_refused_begins_again_with_a_new_token() {
    let trace = run_query("storage=fencing&retry-work=on");
    assert_eq!(write_results(&trace), [(B, true), (A, false), (A, true)]);
    assert_eq!(
        (final_outcome(&trace), fresh_starts(&trace)),
        ((Some(A), OutcomeClass::Protected), 1)
    );
    let tokens =
        locksim_test_support::writes(&trace).into_iter().filter_map(|(write, _)| write.token);
    assert!(tokens.eq([34, 33, 35].map(Token::from)));
}

#[test]
fn a_client_that_loses_its_session_while_it_waits_stands_in_the_queue_once_more() {
    let link = "scenario=custom&work=30&faults=partition:B-service:1:20";
    assert_eq!(final_outcome(&run_query(link)).1, OutcomeClass::Stuck);
    let again = run_query(&[link, "&retry-work=on"].concat());
    assert_eq!(
        (write_results(&again), final_outcome(&again).1),
        (vec![(A, true), (B, true)], OutcomeClass::Safe)
    );
}

#[test]
fn a_client_begins_again_at_most_twice_and_never_after_a_confirmed_write() {
    for &service in FAST_EXPIRY_SERVICES {
        let link =
            format!("service={}&scenario=overrun&renew=off&retry-work=on", service.keyword());
        assert_eq!(fresh_starts(&run_query(&link)), 0, "{service:?}");
        assert_eq!(fresh_starts(&run_query(&format!("{link}&check=on"))), 2, "{service:?}");
    }
    let frozen = run_query("retry-work=on&scenario=custom&faults=pause:A:write~0.01:8");
    assert_eq!(write_results(&frozen), [(A, true), (B, true)]);
}

#[test]
fn events_say_which_attempt_they_belong_to() {
    let trace = run_query("storage=fencing&retry-work=on");
    let writes = trace.events.iter().filter(|event| event.actor == locksim_model::Node::Storage);
    let attempts: Vec<_> = writes.map(|event| event.attempt).collect();
    assert_eq!(serde_json::json!(attempts), serde_json::json!([1, 1, 2]));
}

#[test]
fn where_all_goes_well_nobody_begins_again() {
    for &service in ServiceKind::ALL {
        let link = format!("service={}&scenario=normal", service.keyword());
        let again = run_query(&[&link, "&retry-work=on"].concat());
        assert_eq!(again.events, run_query(&link).events, "{service:?}");
    }
}
