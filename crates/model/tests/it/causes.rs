//! Tests of the causes that a trace records.

use locksim_model::causes::Causes;
use locksim_model::event::{LockEndReason, MessageTopic};
use locksim_model::fact::{LeaseOrigin, MessageFate};
use locksim_model::{EventKind, FaultKind};
use locksim_test_support::{A, at_millis, query_string, run, run_query};

use crate::support::setups_with_and_without_restarts;

fn causes(query: &str) -> Causes {
    run_query(&["scenario=custom&", query].concat()).causes.clone()
}

#[test]
fn failed_renewal_names_its_fault_and_its_fate() {
    use {FaultKind::*, MessageFate::*};
    for (query, kind, fate) in [
        ("faults=pause:A:1:2", Pause, Unsent),
        ("faults=partition:A-service:1:2", Partition, Dropped),
        // This partition begins while the renewal is in flight.
        ("faults=partition:A-service:1.68:0.1", Partition, Dropped),
        ("faults=refuse:service:1:2", RefusingOutage, Refused),
        ("faults=failover:service:1", Failover, Delayed),
        ("faults=delay:A-service:1:2", Delay, Delayed),
        ("faults=lose:A-service:1", MessageLoss, Dropped),
        ("faults=split:A:1:3", SplitBrain, Dropped),
        ("service=redis&faults=split:A:1:3", SplitBrain, Misdirected),
        ("service=redis&faults=crash:redis1:1:3", Restart, Unanswered),
        ("library=redisson&lease=3&faults=failover:service:1.21", Failover, Dropped),
    ] {
        let causes = causes(&["renew=on&work=10&", query].concat());
        let mut streaks = causes.failed_messages.iter();
        let streak = streaks
            .find(|streak| {
                (streak.header.client, streak.header.topic) == (A, MessageTopic::Renewal)
            })
            .expect(query);
        assert_eq!((causes[streak.fault].fault.kind, streak.fate), (kind, fate), "{query}");
    }
}

#[test]
fn losses_on_a_silent_connection_are_one_streak() {
    let causes = causes("library=etcd&lease=6&work=10&faults=lose:A-service:1");
    let renewals: Vec<_> = causes
        .failed_messages
        .iter()
        .filter(|streak| streak.header.topic == MessageTopic::Renewal)
        .collect();
    assert!(matches!(renewals[..], [streak] if streak.is_repeated), "{renewals:?}");
}

#[test]
fn overlapping_pauses_share_one_effect() {
    let [first, second] = causes("faults=pause:A:0.2:2,pause:A:1:3").faults[..] else {
        panic!("both pauses take effect")
    };
    assert_eq!((first.id, first.span), (second.id, second.span));
    assert_eq!(first.span.to, at_millis(4_000));
}

#[test]
fn split_brain_of_a_consensus_service_is_one_fault_that_outlasts_its_election() {
    let faults = causes("work=10&faults=split:A:1:3").faults;
    assert!(matches!(faults[..], [split] if split.span.to == at_millis(4_000)), "{faults:?}");
}

#[test]
fn expiry_says_when_its_lease_began() {
    let period = |faults: &str| {
        causes(&["work=10&lease=6&faults=", faults].concat()).lock_ends[0]
            .period
            .expect("etcd has leases")
    };
    assert_eq!(period("crash:A:1").lease.origin, LeaseOrigin::Request);
    assert_eq!(period("crash:A:3").lease.origin, LeaseOrigin::Renewal(at_millis(2_000)));
    assert!(period("crash:A:1").restarted_by.is_none());
    assert!(period("crash:A:1,failover:service:2").restarted_by.is_some());
}

#[test]
fn every_write_lock_end_and_fault_event_has_its_cause() {
    use EventKind::*;
    for params in setups_with_and_without_restarts() {
        let trace = run(params);
        let (causes, mut ends) = (&trace.causes, trace.causes.lock_ends.iter());
        for (index, event) in trace.events.iter().enumerate() {
            let is_explained = match event.kind {
                WriteAccepted { write, .. } | WriteRejected { write, .. } => causes
                    .write_at(index)
                    .is_some_and(|sent| trace.events[sent.event].client() == Some(write.client)),
                LockEnded { reason, .. } => ends.next().is_some_and(|end| {
                    end.event == index
                        && match reason {
                            LockEndReason::Expired => end.period.is_some(),
                            LockEndReason::StateLost | LockEndReason::Revoked => {
                                end.fault.is_some()
                            }
                            _ => true,
                        }
                }),
                Paused { .. }
                | Crashed
                | Hung
                | ShutDown { .. }
                | Partitioned { .. }
                | MessageDelayed { .. }
                | OutageBegan { .. }
                | LeaderLost
                | ReplicaPromoted { .. }
                | ServerDown { .. } => !trace.effects_of(index).is_empty(),
                _ => true,
            };
            assert!(is_explained, "{}\n{event:?}", query_string(&params));
        }
    }
}
