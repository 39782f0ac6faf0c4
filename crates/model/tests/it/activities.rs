//! Tests of what a trace records about each client's activities and waits.

use locksim_model::activity::{Activity, Blocker};
use locksim_model::trace::SpanKind;
use locksim_model::{ClientId, Duration, FaultKind, Interval, Time, Trace};
use locksim_test_support::{
    A, B, first_acquisition, millis, query_string, run, run_query, spans_of, sweep,
};

use crate::support::setups_with_and_without_restarts;

/// Iterates over the blockers of `client`, each with its duration.
fn waits(trace: &Trace, client: ClientId) -> impl Iterator<Item = (Blocker, Duration)> {
    let all = trace.causes.activities_in(client, Interval { from: Time::ZERO, to: trace.end });
    all.filter_map(|own| match own.activity {
        Activity::Waiting(blocker) => Some((blocker, own.span.duration())),
        _ => None,
    })
}

fn time_blocked(trace: &Trace, wanted: Blocker) -> Duration {
    let own = waits(trace, B).filter(|(blocker, _)| *blocker == wanted);
    own.fold(Duration::ZERO, |sum, (_, duration)| sum + duration)
}

#[test]
fn each_instant_has_one_activity_and_each_instant_of_a_wait_one_blocker() {
    for params in setups_with_and_without_restarts() {
        let (trace, query) = (run(params), query_string(&params));
        for client in trace.setup.client_ids() {
            let mut end = Time::ZERO;
            for own in &trace.causes.activities[client.index()] {
                assert!(own.span.from == end && end < own.span.to, "{query}: {own:?}");
                end = own.span.to;
                let needs_fault = matches!(
                    own.activity,
                    Activity::Waiting(Blocker::OwnPause | Blocker::OwnFault | Blocker::Outage)
                        | Activity::Paused
                        | Activity::Hung
                        | Activity::Leaking
                        | Activity::Dead
                );
                assert!(!needs_fault || own.fault.is_some(), "{query}: {own:?}");
            }
            assert_eq!(end, Time::NEVER, "{query}");
        }
        for wait in spans_of(&trace, SpanKind::Waiting) {
            let span = Interval { from: wait.from, to: wait.to };
            for own in trace.causes.activities_in(wait.client, span) {
                assert!(matches!(own.activity, Activity::Waiting(_)), "{query}: {own:?}");
            }
        }
    }
}

#[test]
fn blocking_holder_owns_the_lock_throughout_its_span() {
    let mut hits = 0;
    for params in setups_with_and_without_restarts() {
        let trace = run(params);
        let tenures = spans_of(&trace, SpanKind::Ownership);
        for own in trace.causes.activities.iter().flatten() {
            let Activity::Waiting(Blocker::Holder(holder)) = own.activity else { continue };
            // One tenure can follow another of the same client within an instant.
            let mut covered = own.span.from;
            for tenure in tenures.iter().filter(|tenure| tenure.client == holder) {
                if tenure.from <= covered {
                    covered = covered.max(tenure.to);
                }
            }
            assert!(own.span.to.min(trace.end) <= covered, "{}: {own:?}", query_string(&params));
            hits += 1;
        }
    }
    assert!(hits > sweep::min_hits(4_000), "{hits}");
}

/// Returns the query of a run, what to append so that `blocker` keeps B waiting, and what to append
/// instead so that it does not.
fn counterfactual(blocker: Blocker) -> [&'static str; 3] {
    match blocker {
        Blocker::OwnPause => ["scenario=custom", "&faults=pause:B:0.3:3", ""],
        Blocker::OwnFault => ["scenario=custom", "&faults=partition:B-service:0.3:3", ""],
        Blocker::Outage => ["service=redis&scenario=custom", "&faults=refuse:service:0.3:3", ""],
        Blocker::LockDelay => ["service=chubby&scenario=crash", "&lock-delay=10", ""],
        Blocker::Holder(_) => ["scenario=normal&starts=0,1", "&work=3", ""],
        Blocker::SplitVote => [
            "service=redlock&nodes=3&scenario=custom&faults=partition:A-redis2:0,partition:A-redis3:0,crash:A:0.01",
            ",partition:B-redis3:0",
            "",
        ],
        Blocker::HungRequest => [
            "library=client-go&request-timeout=half&silence-timeout=0&workload=update&starts=0,2&scenario=custom",
            "&faults=lose:B-service:1",
            "",
        ],
        Blocker::NextPoll => ["service=redis&scenario=normal", "&retry=5000", ""],
        Blocker::MessageInFlight => ["scenario=normal&starts=0,9", "&latency=500", "&latency=0"],
    }
}

#[test]
fn wait_is_shorter_without_its_blocker() {
    use Blocker::*;
    for blocker in [
        OwnPause,
        OwnFault,
        Outage,
        LockDelay,
        Holder(A),
        SplitVote,
        HungRequest,
        NextPoll,
        MessageInFlight,
    ] {
        let [base, with, without] = counterfactual(blocker);
        let [with, without] = [with, without].map(|rest| run_query(&[base, rest].concat()));
        let extra = time_blocked(&with, blocker).saturating_sub(time_blocked(&without, blocker));
        let delay = first_acquisition(&with, B).0.since(first_acquisition(&without, B).0);
        assert!(extra >= millis(900) && delay * 2 > extra, "{blocker:?}: {extra:?} {delay:?}");
    }
}

#[test]
fn first_obstacle_on_the_way_to_the_lock_takes_precedence() {
    use Blocker::*;
    let trace = run_query(
        "service=chubby&lock-delay=10&scenario=custom&faults=crash:A:0.3,outage:service:1:1,pause:B:1.2:0.2",
    );
    let blockers: Vec<Blocker> = waits(&trace, B).map(|(blocker, _)| blocker).collect();
    assert_eq!(
        blockers,
        [Holder(A), Outage, OwnPause, Outage, Holder(A), LockDelay, MessageInFlight]
    );
}

#[test]
fn request_hangs_and_the_waiter_sleeps_only_while_no_message_is_in_flight() {
    use Blocker::*;
    let trace = run_query("service=kubernetes&scenario=outage&lease=30&pause=61.6");
    let blockers: Vec<Blocker> = waits(&trace, B).map(|(blocker, _)| blocker).collect();
    assert_eq!(blockers, [Holder(A), Outage, HungRequest, NextPoll, MessageInFlight]);
}

#[test]
fn polls_that_queue_behind_a_delayed_message_are_the_waiters_own_fault() {
    let trace = run_query("service=redis&scenario=custom&faults=delay:B-service:0:20");
    assert!(time_blocked(&trace, Blocker::OwnFault) > millis(19_900));
}

#[test]
fn waiter_that_times_the_lease_is_blocked_by_the_holder_only_until_its_timer_expires() {
    let trace = run_query("service=kubernetes&lease=15&scenario=crash");
    assert_eq!(time_blocked(&trace, Blocker::Holder(A)), millis(15_040));
    assert!(time_blocked(&trace, Blocker::NextPoll) > millis(500));
}

#[test]
fn lock_delay_ends_before_the_poll_that_follows_it() {
    let trace = run_query("service=consul&lease=10&lock-delay=12&scenario=crash");
    assert_eq!(time_blocked(&trace, Blocker::LockDelay), millis(12_000));
    assert_eq!(time_blocked(&trace, Blocker::NextPoll), millis(3_000));
}

#[test]
fn skipped_polling_continues_the_span() {
    let trace = run_query("service=redis&lease=24h&scenario=crash");
    assert_eq!(waits(&trace, B).filter(|(blocker, _)| *blocker == Blocker::Holder(A)).count(), 1);
}

#[test]
fn lock_end_says_what_the_holder_did_when_its_lease_ran_out() {
    for (query, activity) in [
        ("", Activity::Paused),
        ("scenario=crash", Activity::Dead),
        ("scenario=delay", Activity::Writing),
        ("service=redis&scenario=overrun", Activity::Working),
        ("service=redis&scenario=hang", Activity::Hung),
        ("service=redis&scenario=outage", Activity::Releasing),
        ("service=redis&scenario=normal&hold=10", Activity::DeferringRelease),
    ] {
        assert_eq!(run_query(query).causes.lock_ends[0].holder_activity, activity, "{query}");
    }
}

#[test]
fn delayed_write_is_attributed_to_its_fault() {
    let causes = &run_query("scenario=delay").causes;
    let writing = causes.activities[A.index()].iter().find(|own| own.activity == Activity::Writing);
    let fault = writing.and_then(|own| own.fault).expect("the write is held up");
    assert_eq!(causes[fault].fault.kind, FaultKind::Delay);
}
