//! Rare cases in which the simulator once said something untrue about a run.

use locksim_model::{EventKind, LockEndReason, OutcomeClass, ServiceKind};
use locksim_params::{Keyword, Query};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SESSION_SERVICES, SimulatedRun, at_millis, final_outcome, first_acquisition,
    first_event_time, has_event, lock_end_time, millis, run_query, seconds, write_results, writes,
};
use locksim_view::text::{log_text, renewal_description, step_log};

use crate::support::Analyze as _;

/// The steps of a run whose text contains `part`.
fn steps(trace: &SimulatedRun, part: &str) -> Vec<String> {
    let lines = step_log(&trace.analyzed()).into_iter().map(|line| line.text);
    lines.filter(|line| line.contains(part)).collect()
}

#[test]
fn jitter_keeps_nobody_from_a_lock_of_redlock() {
    for (jitter, most) in [(20, millis(100)), (50, millis(150))] {
        for seed in 0..100 {
            let link = format!("service=redlock&scenario=normal&jitter={jitter}&seed={seed}");
            let trace = run_query(&link);
            assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe), "{link}");
            assert!(
                first_acquisition(&trace, A).0 < at_millis(0) + most,
                "{link}: {}",
                first_acquisition(&trace, A).0
            );
        }
    }
}

#[test]
fn five_clients_of_redlock_do_not_wait_for_ten_minutes() {
    let trace = run_query("service=redlock&scenario=pause&clients=5&nodes=7&jitter=50");
    assert_eq!((trace.outcome.accepted, trace.outcome.waiting.len()), (5, 0));
    assert!(trace.end < at_millis(20_000), "{}", trace.end);
}

#[test]
fn a_client_that_nobody_hears_is_not_told_that_the_lock_is_taken() {
    let cut = run_query("service=redis&scenario=custom&faults=partition:B-service:0:3&starts=5,0");
    assert_eq!(steps(&cut, "B hears nothing from Redis. That happens 5 times.").len(), 1);
    assert_eq!(steps(&cut, "turned away"), [""; 0]);
    let down = run_query("service=redis&scenario=custom&faults=crash:redis1:0:3");
    assert_eq!(steps(&down, "A hears nothing from Redis.").len(), 1);
    assert_eq!(steps(&down, "B hears nothing from Redis.").len(), 1);
    let cuts: Vec<String> =
        (1..=5).map(|server| format!("partition:B-redis{server}:0:3")).collect();
    let cuts = format!("service=redlock&scenario=custom&starts=5,0&faults={}", cuts.join(","));
    assert_eq!(steps(&run_query(&cuts), "B hears nothing from any server.").len(), 1);
}

#[test]
fn a_client_that_has_the_lock_and_does_not_know_is_turned_away_by_a_key_of_its_own() {
    // The answer is lost, and so is what A says next.
    let trace = run_query("service=redis&scenario=custom&faults=partition:A-service:0.025:0.6");
    assert_eq!(steps(&trace, "A hears nothing from Redis.").len(), 1);
    assert_eq!(steps(&trace, "Redis gives the lock to A. A does not hear of it.").len(), 1);
    assert_eq!(steps(&trace, "A does not get the lock: it has it already").len(), 1);
}

#[test]
fn a_replica_has_heard_of_a_lock_that_was_renewed_ten_seconds_ago() {
    let link = "service=redis&scenario=custom&lease=30&renew=on&work=25\
                &faults=failover:service:work~20";
    let trace = run_query(link);
    assert_eq!(steps(&trace, "It knows of A’s lock.").len(), 1);
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe));
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    // Tokens do not fall, and no rightful write is refused.
    let trace = run_query(&[link, "&token=incr&storage=fencing"].concat());
    let tokens = writes(&trace).into_iter().filter_map(|(write, _)| write.token);
    assert_eq!(tokens.map(|token| token.to_string()).collect::<Vec<_>>(), ["33", "34"]);
    assert_eq!((trace.outcome.accepted, trace.outcome.rejected), (2, 0));
}

#[test]
fn a_replica_misses_changes_that_are_newer_than_its_lag() {
    // A has the lock from 0.02 s on, and gives it back at 0.64 s.
    let run = |lag: u32, failover: &str| {
        run_query(&format!(
            "service=redis&scenario=custom&lag={lag}&faults=failover:service:{failover}"
        ))
    };
    let (knows, forgets) = (run(100, "0.121"), run(100, "0.119"));
    assert!(!has_event(&knows, |kind| matches!(
        kind,
        EventKind::LockEnded { reason: LockEndReason::StateLost, .. }
    )));
    assert_eq!(lock_end_time(&forgets, A, LockEndReason::StateLost), at_millis(119));
    // Nor may it have heard that a lock was given back. Then nobody gets the lock until its lease
    // is over.
    let late = run(100, "0.7");
    assert_eq!(
        first_event_time(&late, |event| event.kind == EventKind::StaleLockRestored { client: A }),
        at_millis(700)
    );
    assert_eq!(lock_end_time(&late, A, LockEndReason::Expired), at_millis(5_021));
    assert!(first_acquisition(&late, B).0 > at_millis(5_000));
}

#[test]
fn slewing_does_harm_if_the_clock_runs_fast_enough() {
    let link = "service=redis&scenario=clock-jump&clock=slew&lease=30&work=29";
    assert_eq!(run_query(link).outcome.class(), OutcomeClass::Safe);
    let fast = run_query(&[link, "&slew=83333"].concat());
    assert_eq!(fast.outcome.class(), OutcomeClass::Corrupted);
    let said = crate::support::said(&fast);
    assert!(said.contains("ran 83,333 ppm too fast"));
}

#[test]
fn slewing_bends_monotonic_clocks_too() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let crash = format!("service={}&scenario=custom&lease=30&renew=off", service.keyword());
        let end = |more: &str| {
            lock_end_time(
                &run_query(&format!("{crash}{more}&faults=jump:service:0:60,crash:A:work")),
                A,
                LockEndReason::Expired,
            )
        };
        let (stepped, slewed) = (end(""), end("&clock=slew&slew=83333"));
        // A clock that runs a twelfth too fast ends a lease of 30 s 2.3 s early. The service may
        // need some time to notice.
        let early = stepped.since(slewed);
        assert!((millis(1_900)..=millis(2_600)).contains(&early), "{service:?}: {early}");
    }
}

#[test]
fn clients_of_zookeeper_notice_that_the_leader_is_lost() {
    let trace = run_query("service=zookeeper&scenario=custom&work=4&faults=failover:service:1");
    assert_eq!(
        first_event_time(&trace, |event| event.kind == EventKind::SessionSuspended),
        at_millis(1_020)
    );
    assert!(has_event(&trace, |kind| kind == EventKind::SessionResumed));
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    // One that obeys gives up at once.
    let careful =
        run_query("service=zookeeper&scenario=custom&work=4&abort=on&faults=failover:service:1");
    assert_eq!(write_results(&careful), [(B, true)]);
}

#[test]
fn a_client_of_zookeeper_that_wakes_up_does_not_renew_at_once() {
    // Its session ends 0.37 s after it wakes, and it connects again within a second.
    let lost = (0..300).filter(|seed| {
        let link = format!("service=zookeeper&renew=on&work=4&pause=5.3&seed={seed}");
        run_query(&link).outcome.class() != OutcomeClass::Safe
    });
    let lost = lost.count();
    // 195 of 300 are expected. A difference of more than 25 has a probability of 0.3 %.
    assert!((170..=220).contains(&lost), "{lost} of 300");
}

#[test]
fn work_that_outlasts_the_lease_loses_data_only_where_nobody_renews() {
    for &service in ServiceKind::ALL {
        let trace = run_query(&format!("service={}&scenario=overrun", service.keyword()));
        let expected = match service {
            ServiceKind::Etcd
            | ServiceKind::ZooKeeper
            | ServiceKind::Chubby
            | ServiceKind::Kubernetes
            | ServiceKind::Postgres
            | ServiceKind::Consul => OutcomeClass::Safe,
            ServiceKind::Redis | ServiceKind::Redlock | ServiceKind::ShedLock => {
                OutcomeClass::Corrupted
            }
        };
        assert_eq!(trace.outcome.class(), expected, "{service:?}");
        // In `delay` renewals stop at the write, or the holder would keep the lock until its write is answered.
        let delayed = run_query(&format!("service={}&scenario=delay&pause=60", service.keyword()));
        assert_eq!(
            delayed.outcome.class() == OutcomeClass::Corrupted,
            service != ServiceKind::Postgres,
            "{service:?}"
        );
    }
    let said = renewal_description(Query::parse("scenario=delay").0.run());
    assert!(said.contains("would keep the lock"), "{said}");
}

#[test]
fn chubby_does_not_vouch_for_a_sequencer_while_it_answers_nobody() {
    // A's write arrives at 4.9 s, when there is no master.
    let trace = run_query(
        "service=chubby&scenario=custom&sequencer=checked&storage=fencing\
         &faults=pause:A:work:4.3,failover:service:4.9",
    );
    let elected = first_event_time(&trace, |event| event.kind == EventKind::LeaderElected);
    let decided =
        first_event_time(&trace, |event| matches!(event.kind, EventKind::WriteAccepted { .. }));
    assert_eq!(
        first_event_time(&trace, |event| event.kind == EventKind::WriteBlocked { client: A }),
        at_millis(4_900)
    );
    assert_eq!(decided, elected);
    // It waits for the answer even if its sender dies meanwhile.
    let dead = run_query(
        "service=chubby&scenario=custom&clients=2&sequencer=checked&storage=fencing\
         &faults=failover:service:0.59,crash:A:0.7,crash:B:0.7",
    );
    assert_eq!(write_results(&dead), [(A, true)]);
}

#[test]
fn a_server_that_has_lost_its_memory_stays_away_in_a_custom_run_too() {
    let link = "service=redlock&scenario=custom\
                &faults=partition:A-redis4:0,partition:A-redis5:0,crash:redis3:acquired:0.1";
    assert_eq!(run_query(link).outcome.class(), OutcomeClass::Corrupted);
    let delayed = run_query(&[link, "&restart=delayed"].concat());
    assert_eq!(delayed.outcome.class(), OutcomeClass::Safe);
    assert!(
        has_event(&delayed, |kind| kind == EventKind::ServerDown { downtime: Some(seconds(6)) })
    );
}

#[test]
fn a_pause_after_the_write_has_left_is_not_to_blame_unless_it_stops_renewals() {
    let renewing = said("scenario=custom&faults=pause:A:2:8,delay:A-storage:write:8");
    assert!(renewing.ends_with("Also, A froze for 8 s."), "{renewing}");
    let trace = run_query("renew=off&scenario=custom&faults=pause:A:2:8,delay:A-storage:write:8");
    let said = crate::support::said(&trace);
    assert!(said.contains("A’s write was 8 s late") && !said.contains("froze"), "{said}");
}

/// The verdict on a link.
fn said(link: &str) -> String {
    crate::support::said(&run_query(link))
}

#[test]
fn a_client_that_has_lost_its_place_and_stands_in_the_queue_again_may_not_rely_on_the_lock() {
    for service in ["etcd", "chubby"] {
        let trace = run_query(&format!(
            "service={service}&scenario=custom&work=6&faults=failover:service:0,pause:A:0.1:8"
        ));
        assert!(
            trace.outcome.lease_overlap.is_zero(),
            "{service}: {}",
            trace.outcome.lease_overlap
        );
    }
}

#[test]
fn a_server_that_goes_down_after_a_failover_stays_down_for_its_own_time() {
    let trace = run_query(
        "service=redis&scenario=custom&work=4\
         &faults=crash:redis1:1:10,failover:service:2,crash:redis1:5:20",
    );
    let up = trace.events.iter().filter(|event| event.kind == EventKind::ServerUp);
    let up: Vec<_> = up.map(|event| event.at).collect();
    assert!(!up.contains(&at_millis(11_000)), "{up:?}");
}

#[test]
fn a_fault_that_never_struck_is_not_to_blame() {
    for (link, untrue) in [
        ("service=redis&scenario=check-pause&work=6", "A froze"),
        ("service=redis&scenario=delay&abort=on&work=6", "s late"),
        ("service=redlock&scenario=failover&latency=2500", "forgot its keys"),
    ] {
        assert!(!said(link).contains(untrue), "{link}: {}", said(link));
    }
}

#[test]
fn renewals_are_not_praised_or_blamed_where_there_are_none() {
    let delayed = said("scenario=delay&work=6");
    assert!(!delayed.contains("renewed"), "{delayed}");
    let naive = said("service=redis&extend=naive");
    assert!(!naive.contains("key again"), "{naive}");
    let failover = said("service=redis&scenario=failover&abort=on&work=2");
    assert!(!failover.contains("renew"), "{failover}");
    let other = said("service=redis&scenario=custom&client-a=renews&work=6");
    assert!(!other.contains("was off"), "{other}");
}

#[test]
fn a_client_that_renews_the_key_of_another_takes_it_for_its_own() {
    let link = "service=redis&renew=on&pause=5.2&work=3&storage=conditional";
    let careful = run_query(link);
    assert!(careful.outcome.lease_overlap.is_zero());
    let blind = run_query(&[link, "&extend=blind"].concat());
    assert!(blind.outcome.lease_overlap > seconds(1), "{}", blind.outcome.lease_overlap);
    let told = "A renews the key without looking whose it is. It is B’s.";
    assert!(!steps(&blind, told).is_empty(), "{}", log_text(&blind.analyzed()));
    assert!(said(&[link, "&extend=blind"].concat()).contains("A renewed B’s key as its own"));
}

#[test]
fn a_client_that_asks_after_a_lease_is_over_has_not_waited_for_it() {
    let late = said("scenario=crash&starts=0,60");
    assert!(!late.contains("had to wait"), "{late}");
    let usual = said("scenario=crash");
    assert!(usual.contains("B had to wait"), "{usual}");
}

#[test]
fn a_server_counts_once_however_often_a_client_is_cut_off_from_it() {
    let link = "service=redlock&scenario=custom&faults=partition:A-redis4:0:0.1,partition:A-redis4:0.3:0.1,\
                partition:A-redis5:0,jump:redis3:acquired:10";
    assert!(!said(link).contains("only two of five"), "{}", said(link));
}

#[test]
fn a_pause_that_another_one_prolongs_is_as_long_as_both() {
    let trace = run_query("scenario=custom&faults=pause:A:0.3:1,pause:A:1:8");
    assert_eq!(steps(&trace, "A freezes for 8.7 s.").len(), 1, "{}", log_text(&trace.analyzed()));
}

#[test]
fn a_lease_ends_early_by_no_more_than_the_clock_gains() {
    let link = "service=redis&scenario=custom&clock=slew&slew=83333&lease=30\
                &faults=jump:redis1:0:0.05";
    assert_eq!(steps(&run_query(link), "ends up to 0.05 s early").len(), 1);
}
