//! The special rules of Chubby: the lock-delay, sequencers, jeopardy and grace.

use locksim_model::{
    EventKind, LockEndReason, OutcomeClass, RejectReason, SpanKind, Time, Token, Trace,
};
use locksim_test_support::{
    A, B, SimulatedRun, at_millis, final_outcome, find_overlap, first_acquisition,
    first_event_time, has_event, lock_end_time, run_query, seconds, spans_of, write_results,
    writes,
};

use crate::support::{arrived, granted, when};

/// Whether two clients ever hold the lock, or may rely on it, at the same time.
fn two_holders(trace: &Trace) -> bool {
    [SpanKind::Ownership, SpanKind::LocalLease]
        .iter()
        .any(|&kind| find_overlap(&spans_of(trace, kind)).is_some())
}

#[test]
fn a_lock_delay_longer_than_the_rest_of_the_pause_makes_b_wait_until_a_has_written() {
    let trace = run_query("service=chubby&lock-delay=10");
    let (held_back, until) = (lock_end_time(&trace, A, LockEndReason::Expired), at_millis(15_020));
    assert_eq!((held_back, granted(&trace, B)), (at_millis(5_020), until));
    assert!(has_event(&trace, |kind| kind == EventKind::LockDelayBegan { until }));
    // A's write arrives while nobody has the lock, and only A thinks that it has.
    let late = arrived(&trace, A);
    assert!(held_back < late && late < until);
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    assert!(!two_holders(&trace));
    assert_eq!(trace.outcome.belief_overlap, seconds(0));
    assert_eq!((trace.outcome.lost_updates, trace.outcome.overwritten), (0, 0));
    // A had no lock any more when its write came, so only luck saved the data.
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::AtRisk));
    assert_eq!(
        writes(&trace)[1].0.base_version,
        writes(&trace)[0].0.base_version.next(),
        "B read what A wrote"
    );
}

#[test]
fn chubby_refuses_a_late_write_that_the_latest_sequencer_seen_lets_through() {
    let observed = run_query("service=chubby&lock-delay=10&storage=fencing");
    assert_eq!(write_results(&observed), [(A, true), (B, true)]);
    let checked = run_query("service=chubby&lock-delay=10&storage=fencing&sequencer=checked");
    assert_eq!(write_results(&checked), [(A, false), (B, true)]);
    assert!(has_event(&checked, |kind| {
        matches!(kind, EventKind::WriteRejected { reason: RejectReason::InvalidSequencer, .. })
    }));
    assert_eq!(final_outcome(&checked), (Some(B), OutcomeClass::Protected));
    assert!(!two_holders(&checked));
}

#[test]
fn a_lock_that_is_given_back_is_free_at_once_in_spite_of_the_lock_delay() {
    let trace = run_query("service=chubby&lock-delay=60&scenario=normal");
    assert_eq!(granted(&trace, B), lock_end_time(&trace, A, LockEndReason::Released));
    assert!(!has_event(&trace, |kind| matches!(kind, EventKind::LockDelayBegan { .. })));
    assert_eq!(trace.events, run_query("service=chubby&scenario=normal").events);
}

#[test]
fn the_lock_delay_comes_on_top_of_the_lease_after_a_crash() {
    for (link, free) in [("", 5_020), ("&lock-delay=7.5", 12_520), ("&lock-delay=60", 65_020)] {
        let trace = run_query(&["service=chubby&scenario=crash", link].concat());
        assert_eq!(granted(&trace, B), at_millis(free), "{link}");
        assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe), "{link}");
    }
}

#[test]
fn a_waiter_whose_session_ends_leaves_no_lock_delay_behind() {
    let trace = run_query(
        "service=chubby&lock-delay=30&scenario=custom&clients=3&work=9&renew=on&faults=crash:B:1",
    );
    assert!(!has_event(&trace, |kind| matches!(kind, EventKind::LockDelayBegan { .. })));
    assert_eq!(trace.outcome.waiting, []);
}

#[test]
fn the_generation_number_rises_when_the_lock_is_got_and_not_while_clients_wait() {
    // B dies while it waits, so C is the second to hold the lock. In etcd and ZooKeeper, C has
    // token 35, since B's place in the queue counts too.
    let link = |service| {
        format!("service={service}&clients=3&scenario=custom&work=8&renew=on&faults=crash:B:1")
    };
    let second = Token::FIRST.next();
    assert_eq!(first_acquisition(&run_query(&link("chubby")), crate::support::c()).1, Some(second));
    assert_eq!(
        first_acquisition(&run_query(&link("etcd")), crate::support::c()).1,
        Some(second.next())
    );
    assert_eq!(
        first_acquisition(&run_query(&link("zookeeper")), crate::support::c()).1,
        Some(second.next())
    );
}

#[test]
fn a_holder_out_of_touch_is_in_jeopardy_when_its_own_lease_is_over_before_the_master_ends_it() {
    let trace = run_query("service=chubby&scenario=partition");
    let doubt = when(&trace, A, EventKind::SessionSuspended);
    let over = when(&trace, A, EventKind::LocalLeaseExpired);
    assert_eq!(doubt, over);
    assert!(doubt < lock_end_time(&trace, A, LockEndReason::Expired));
    // The lease counts from the last renewal that was answered, which A sent before the cut.
    assert!(
        doubt
            <= first_event_time(&trace, |event| matches!(
                event.kind,
                EventKind::Partitioned { .. }
            )) + seconds(5)
    );
    let obeys = run_query("service=chubby&scenario=partition&abort=on");
    assert_eq!(write_results(&obeys), [(B, true)]);
    assert_eq!(final_outcome(&obeys), (Some(B), OutcomeClass::Safe));
    assert_eq!(obeys.outcome.belief_overlap, seconds(0));
}

/// A renews and works for 100 s, and cannot reach Chubby for `length` seconds of that.
fn cut_for(length: u64) -> SimulatedRun {
    run_query(&format!(
        "service=chubby&scenario=custom&work=100&renew=on&faults=partition:A-service:2:{length}"
    ))
}

#[test]
fn after_45_s_of_grace_a_client_takes_its_session_for_lost_by_itself() {
    let trace = cut_for(90);
    let doubt = when(&trace, A, EventKind::SessionSuspended);
    assert_eq!(
        when(&trace, A, EventKind::LossDetected { handled: false, assumed: true }),
        doubt + seconds(45)
    );
    assert!(
        when(&trace, A, EventKind::LossDetected { handled: false, assumed: true })
            < at_millis(92_000),
        "it was cut off all the time"
    );
}

#[test]
fn within_the_grace_the_next_answer_tells_whether_the_session_still_lives() {
    // Longer than the lease: the next answer says that the session is lost.
    let lost = cut_for(20);
    let told = when(&lost, A, EventKind::LossDetected { handled: false, assumed: false });
    assert!(at_millis(22_000) < told && told < at_millis(22_600), "{told}");
    // Shorter than the lease by the master's clock: the client was never in doubt.
    let kept = cut_for(2);
    for kind in
        [EventKind::SessionSuspended, EventKind::LossDetected { handled: false, assumed: true }]
    {
        assert!(!has_event(&kept, |found| found == kind), "{kind:?}");
    }
    // In between: it was in jeopardy, but the master changed meanwhile and gave it more time.
    let trace = run_query(
        "service=chubby&scenario=custom&work=30&renew=on&faults=partition:A-service:2:6,\
         failover:service:5",
    );
    let back = when(&trace, A, EventKind::SessionResumed);
    assert!(when(&trace, A, EventKind::SessionSuspended) < back);
    assert!(!has_event(&trace, |kind| matches!(
        kind,
        EventKind::LossDetected { handled: false, .. }
    )));
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    assert!(back > Time::ZERO);
}
