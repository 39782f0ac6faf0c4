//! What becomes of a lock when the service loses its leader or its primary.

use locksim_model::{Ended, EventKind, OutcomeClass, Policy, ServiceKind, SpanKind, Token};
use locksim_params::{Keyword, Params, Scenario};
use locksim_test_support::{
    A, B, PROMPT_QUEUES, acquired, at, ended, ending, fates, first, has, linked, millis, overlap,
    run, seconds, spans_of, with_tokens,
};

use crate::support::granted;

#[test]
fn a_failover_lengthens_the_lease_of_a_client_that_has_crashed() {
    // Without the failover: etcd revokes at 5.5 s, ZooKeeper at the bucket of 6 s, Chubby at
    // 5.02 s. With one at 2 s there is a new leader at 3 s, which gives 5 s anew, and in etcd an
    // election timeout of 1 s on top.
    for (service, without, with) in [
        (ServiceKind::Etcd, 5_500, 9_000),
        (ServiceKind::ZooKeeper, 6_000, 10_000),
        (ServiceKind::Chubby, 5_020, 8_000),
    ] {
        let link =
            |faults: &str| format!("service={}&scenario=custom&faults={faults}", service.word());
        let calm = linked(&link("crash:A:0.3"));
        let failed = linked(&link("crash:A:0.3,failover:service:2"));
        assert_eq!(granted(&calm, B), at(without), "{service:?}");
        assert_eq!(granted(&failed, B), at(with), "{service:?}");
        for trace in [calm, failed] {
            assert_eq!(ending(&trace), (Some(B), OutcomeClass::Safe), "{service:?}");
            assert_eq!(overlap(&spans_of(&trace, SpanKind::Truth)), None, "{service:?}");
        }
    }
}

#[test]
fn without_a_leader_nobody_is_answered_and_no_lease_ends() {
    for &service in PROMPT_QUEUES {
        let word = service.word();
        // The lease of A would end while there is no leader.
        let trace = linked(&format!(
            "service={word}&scenario=custom&faults=crash:A:0.3,failover:service:4.9"
        ));
        let [lost, elected] = [EventKind::LeaderLost, EventKind::LeaderElected]
            .map(|kind| first(&trace, |event| event.kind == kind));
        assert_eq!((lost, elected), (at(4_900), at(5_900)), "{service:?}");
        assert!(ended(&trace, A, Ended::Expired) >= elected + seconds(5), "{service:?}");
        let during = |event: &&locksim_model::Event| {
            matches!(event.kind, EventKind::Extended { .. })
                && lost + locksim_test_support::millis(41) < event.at
                && event.at < elected
        };
        assert_eq!(trace.events.iter().find(during), None, "{service:?}");
    }
}

#[test]
fn what_was_asked_without_a_leader_is_answered_by_the_next_one() {
    for &service in PROMPT_QUEUES {
        let trace = run(Params { service, scenario: Scenario::Failover, ..Params::default() });
        // A is done with its work before there is a new leader, and its release waits for that. A
        // client of ZooKeeper has to connect again, which takes up to a second more.
        let elected = first(&trace, |event| event.kind == EventKind::LeaderElected);
        let connects = millis(if service == ServiceKind::ZooKeeper { 1_040 } else { 0 });
        let released = ended(&trace, A, Ended::Released);
        assert!((elected..=elected + connects).contains(&released), "{service:?}: {released}");
        assert_eq!(granted(&trace, B), released, "{service:?}");
        assert_eq!(fates(&trace), [(A, true), (B, true)], "{service:?}");
        assert_eq!(trace.outcome.lease_overlap, seconds(0), "{service:?}");
    }
}

#[test]
fn a_failover_of_redis_gives_the_lock_to_two_clients() {
    let trace = linked("service=redis&scenario=failover");
    assert_eq!(ended(&trace, A, Ended::Forgotten), acquired(&trace, A).0);
    assert!(acquired(&trace, B).0 < acquired(&trace, A).2);
    assert!(overlap(&spans_of(&trace, SpanKind::Promise)).is_some());
    assert_eq!(ending(&trace), (Some(B), OutcomeClass::Corrupted));
    assert_eq!((trace.outcome.lost_updates, trace.outcome.late_accepted), (1, 0));
}

#[test]
fn after_a_failover_the_counter_of_redis_gives_both_clients_the_same_token() {
    for mark in ["", "&mark=on"] {
        let trace =
            linked(&format!("service=redis&scenario=failover&token=incr&storage=fencing{mark}"));
        assert_eq!(acquired(&trace, A).1, Some(Token::FIRST));
        assert_eq!(acquired(&trace, B).1, Some(Token::FIRST));
        // The storage lets both in, so fencing does not save A's update.
        assert_eq!(fates(&trace), [(A, true), (B, true)]);
        assert_eq!(ending(&trace), (Some(B), OutcomeClass::Corrupted));
    }
}

#[test]
fn a_restart_of_redis_without_its_memory_repeats_tokens_too() {
    let trace = linked(
        "service=redis&scenario=custom&token=incr&storage=fencing&faults=crash:redis1:acquired:0.1",
    );
    assert_eq!([A, B].map(|client| acquired(&trace, client).1), [Some(Token::FIRST); 2]);
    assert!(!trace.outcome.lease_overlap.is_zero());
}

#[test]
fn without_a_failover_tokens_from_a_counter_are_as_good_as_others() {
    for scenario in [Scenario::Pause, Scenario::CheckPause, Scenario::Overrun, Scenario::Delay] {
        let token = locksim_params::TokenSource::Incr;
        let service = ServiceKind::Redis;
        let params =
            Params { service, scenario, token, storage: Policy::Fencing, ..Params::default() };
        let trace = run(params);
        assert_eq!(fates(&trace), [(B, true), (A, false)], "{scenario:?}");
        assert_eq!(ending(&trace), (Some(B), OutcomeClass::Protected), "{scenario:?}");
        assert_eq!(acquired(&trace, B).1, Some(Token::FIRST.next()), "{scenario:?}");
    }
}

#[test]
fn a_lock_delay_goes_on_through_a_failover() {
    let trace = linked(
        "service=chubby&lockdelay=5&scenario=custom&faults=crash:A:0.3,failover:service:9.5",
    );
    // The session ends at 5.02 s and the delay would at 10.02 s, when there is no leader.
    assert!(has(&trace, |kind| kind == EventKind::HeldBack { until: at(10_020) }));
    assert_eq!(granted(&trace, B), at(10_500));
}

#[test]
fn an_old_primary_of_redis_goes_on_renewing_a_lock_that_somebody_else_has_by_now() {
    let link =
        |faults: &str| format!("service=redis&scenario=custom&renew=on&work=9&faults={faults}");
    let calm = linked(&link("failover:service:2"));
    assert_eq!(ending(&calm), (Some(B), OutcomeClass::Safe));
    // The replica knows of the lock, but hears of no renewal.
    let split = linked(&link("split:A:2:20"));
    assert!(has(&split, |kind| kind == EventKind::LivesOn { client: A, length: Some(seconds(20)) }));
    assert!(granted(&split, B) < at(9_000), "A is still at work then");
    assert!(split.outcome.lease_overlap > seconds(1), "both may rely on the lock");
    assert_eq!(ending(&split), (Some(B), OutcomeClass::Corrupted));
    assert_eq!(overlap(&spans_of(&split, SpanKind::Truth)), None);
    // Once the old primary is gone, A hears that its lock is lost.
    let short = linked(&link("split:A:2:5"));
    let stepped_down = first(&short, |event| event.kind == EventKind::SteppedDown { client: A });
    assert_eq!(stepped_down, at(7_000));
    assert!(has(&short, |kind| matches!(kind, EventKind::LearnedLoss { heeded: false, .. })));
}

#[test]
fn an_old_leader_without_the_others_renews_nothing() {
    for &service in with_tokens() {
        let word = service.word();
        let link = format!("service={word}&scenario=custom&work=20&faults=split:A:2");
        let trace = linked(&link);
        assert!(has(&trace, |kind| kind == EventKind::LeaderElected), "{service:?}");
        assert_eq!(overlap(&spans_of(&trace, SpanKind::Promise)), None, "{service:?}");
        assert!(ended(&trace, A, Ended::Expired) > at(5_000), "{service:?}");
    }
}
