//! Clients that begin again when something has gone wrong.

use locksim_model::{EventKind, OutcomeClass, ServiceKind, Token, Trace};
use locksim_params::Keyword;
use locksim_test_support::{A, B, PROMPT, ending, fates, linked};

/// How often clients begin again in a run.
fn fresh_starts(trace: &Trace) -> usize {
    trace.events.iter().filter(|event| event.kind == EventKind::StartedOver).count()
}

#[test]
fn a_client_whose_write_is_refused_begins_again_with_a_new_token() {
    let trace = linked("storage=fencing&again=on");
    assert_eq!(fates(&trace), [(B, true), (A, false), (A, true)]);
    assert_eq!((ending(&trace), fresh_starts(&trace)), ((Some(A), OutcomeClass::Protected), 1));
    let tokens =
        locksim_test_support::writes(&trace).into_iter().filter_map(|(write, _)| write.token);
    assert!(tokens.eq([34, 33, 35].map(Token::from)));
}

#[test]
fn a_client_that_loses_its_session_while_it_waits_stands_in_the_queue_once_more() {
    let link = "scenario=custom&work=30&faults=cut:B-service:1:20";
    assert_eq!(ending(&linked(link)).1, OutcomeClass::Stuck);
    let again = linked(&[link, "&again=on"].concat());
    assert_eq!((fates(&again), ending(&again).1), (vec![(A, true), (B, true)], OutcomeClass::Safe));
}

#[test]
fn a_client_begins_again_at_most_twice_and_never_after_a_confirmed_write() {
    for &service in PROMPT {
        let link = format!("service={}&scenario=overrun&renew=off&again=on", service.word());
        assert_eq!(fresh_starts(&linked(&link)), 0, "{service:?}");
        assert_eq!(fresh_starts(&linked(&format!("{link}&check=on"))), 2, "{service:?}");
    }
    let frozen = linked("again=on&scenario=custom&faults=pause:A:write~0.01:8");
    assert_eq!(fates(&frozen), [(A, true), (B, true)]);
}

#[test]
fn events_say_which_attempt_they_belong_to() {
    let trace = linked("storage=fencing&again=on");
    let writes = trace.events.iter().filter(|event| event.actor == locksim_model::Node::Storage);
    let attempts: Vec<_> = writes.map(|event| event.attempt).collect();
    assert_eq!(serde_json::json!(attempts), serde_json::json!([1, 1, 2]));
}

#[test]
fn where_all_goes_well_nobody_begins_again() {
    for &service in ServiceKind::ALL {
        let link = format!("service={}&scenario=normal", service.word());
        let again = linked(&[&link, "&again=on"].concat());
        assert_eq!(again.events, linked(&link).events, "{service:?}");
    }
}
