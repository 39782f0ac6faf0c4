//! Tests that the simulator handles and describes corner cases correctly.

use locksim_model::event::LockEndReason;
use locksim_model::{EventKind, OutcomeClass, ServiceKind};
use locksim_params::{Keyword, Query};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SESSION_SERVICES, SimulatedRun, at_millis, final_outcome, first_acquisition,
    first_event_time, has_event, lock_end_time, millis, run_query, seconds, write_results, writes,
};
use locksim_view::text::{log_text, renewal_description, step_log};

use crate::support::Analyze as _;

/// Returns the lines of the step log that contain `part`.
fn steps(trace: &SimulatedRun, part: &str) -> Vec<String> {
    let lines = step_log(&trace.analyzed()).into_iter().map(|line| line.text);
    lines.filter(|line| line.contains(part)).collect()
}

#[test]
fn jitter_does_not_starve_redlock_clients() {
    for (jitter, max_wait) in [(20, millis(100)), (50, millis(150))] {
        for seed in 0..100 {
            let query = format!("service=redlock&scenario=normal&jitter={jitter}&seed={seed}");
            let trace = run_query(&query);
            assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe), "{query}");
            assert!(
                first_acquisition(&trace, A).0 < at_millis(0) + max_wait,
                "{query}: {}",
                first_acquisition(&trace, A).0
            );
        }
    }
}

#[test]
fn five_redlock_clients_finish_promptly() {
    let trace = run_query("service=redlock&scenario=pause&clients=5&nodes=7&jitter=50");
    assert_eq!((trace.outcome.accepted, trace.outcome.waiting.len()), (5, 0));
    assert!(trace.end < at_millis(20_000), "{}", trace.end);
}

#[test]
fn request_without_reply_is_not_reported_as_denied() {
    let partitioned =
        run_query("service=redis&scenario=custom&faults=partition:B-service:0:3&starts=5,0");
    assert_eq!(steps(&partitioned, "B gets no reply from Redis. This happens 5 times.").len(), 1);
    assert_eq!(steps(&partitioned, "request is denied"), [""; 0]);
    let down = run_query("service=redis&scenario=custom&faults=crash:redis1:0:3");
    assert_eq!(steps(&down, "A gets no reply from Redis.").len(), 1);
    assert_eq!(steps(&down, "B gets no reply from Redis.").len(), 1);
    let partitions: Vec<String> =
        (1..=5).map(|server| format!("partition:B-redis{server}:0:3")).collect();
    let partitions =
        format!("service=redlock&scenario=custom&starts=5,0&faults={}", partitions.join(","));
    assert_eq!(steps(&run_query(&partitions), "B gets no reply from any server.").len(), 1);
}

#[test]
fn client_is_blocked_by_its_own_lock_if_grant_reply_is_lost() {
    // The reply is lost, and so is A's next message.
    let trace = run_query("service=redis&scenario=custom&faults=partition:A-service:0.025:0.6");
    assert_eq!(steps(&trace, "A gets no reply from Redis.").len(), 1);
    assert_eq!(steps(&trace, "Redis grants the lock to A, but A never learns of it.").len(), 1);
    assert_eq!(steps(&trace, "A’s request is denied because A already holds the lock").len(), 1);
}

#[test]
fn replica_keeps_lock_renewed_ten_seconds_earlier() {
    let query = "service=redis&scenario=custom&lease=30&renew=on&work=25\
                &faults=failover:service:work~20";
    let trace = run_query(query);
    assert_eq!(steps(&trace, "A’s lock has been replicated.").len(), 1);
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe));
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    // Tokens do not decrease, and no valid write is rejected.
    let trace = run_query(&[query, "&token=incr&storage=fencing"].concat());
    let tokens = writes(&trace).into_iter().filter_map(|(write, _)| write.token);
    assert_eq!(tokens.map(|token| token.to_string()).collect::<Vec<_>>(), ["33", "34"]);
    assert_eq!((trace.outcome.accepted, trace.outcome.rejected), (2, 0));
}

#[test]
fn failover_loses_changes_not_yet_replicated() {
    // Client A acquires the lock at 0.02 s and releases it at 0.64 s.
    let run = |lag: u32, failover: &str| {
        run_query(&format!(
            "service=redis&scenario=custom&lag={lag}&faults=failover:service:{failover}"
        ))
    };
    let (replicated, missed) = (run(100, "0.121"), run(100, "0.119"));
    assert!(!has_event(&replicated, |kind| matches!(
        kind,
        EventKind::LockEnded { reason: LockEndReason::StateLost, .. }
    )));
    assert_eq!(lock_end_time(&missed, A, LockEndReason::StateLost), at_millis(119));
    // The replica can also miss a release. The lock then stays blocked until its lease expires.
    let late = run(100, "0.7");
    assert_eq!(
        first_event_time(&late, |event| event.kind == EventKind::StaleLockRestored { client: A }),
        at_millis(700)
    );
    assert_eq!(lock_end_time(&late, A, LockEndReason::Expired), at_millis(5_021));
    assert!(first_acquisition(&late, B).0 > at_millis(5_000));
}

#[test]
fn fast_clock_slew_causes_lost_update() {
    let query = "service=redis&scenario=clock-jump&clock=slew&lease=30&work=29";
    assert_eq!(run_query(query).outcome.class(), OutcomeClass::Safe);
    let fast = run_query(&[query, "&slew=83333"].concat());
    assert_eq!(fast.outcome.class(), OutcomeClass::Corrupted);
    let verdict = crate::support::verdict_text(&fast);
    assert!(verdict.contains("run 83,333 ppm fast"));
}

#[test]
fn slewing_affects_monotonic_clocks() {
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
        // The clock runs fast by one twelfth, so a 30 s lease expires 2.3 s early. The range allows
        // for the time that the service takes to detect the expiry.
        let early = stepped.since(slewed);
        assert!((millis(1_900)..=millis(2_600)).contains(&early), "{service:?}: {early}");
    }
}

#[test]
fn zookeeper_clients_detect_leader_loss() {
    let trace = run_query("service=zookeeper&scenario=custom&work=4&faults=failover:service:1");
    assert_eq!(
        first_event_time(&trace, |event| event.kind == EventKind::SessionSuspended),
        at_millis(1_020)
    );
    assert!(has_event(&trace, |kind| kind == EventKind::SessionResumed));
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    // A client with `abort=on` aborts immediately.
    let aborting =
        run_query("service=zookeeper&scenario=custom&work=4&abort=on&faults=failover:service:1");
    assert_eq!(write_results(&aborting), [(B, true)]);
}

#[test]
fn resumed_zookeeper_client_does_not_renew_immediately() {
    // The session expires 0.37 s after the client resumes, and reconnecting takes up to a second.
    let lost = (0..300).filter(|seed| {
        let query = format!("service=zookeeper&renew=on&work=4&pause=5.3&seed={seed}");
        run_query(&query).outcome.class() != OutcomeClass::Safe
    });
    let lost = lost.count();
    // The expected count is 195 of 300. A deviation of more than 25 has a probability of 0.3%.
    assert!((170..=220).contains(&lost), "{lost} of 300");
}

#[test]
fn overrun_loses_data_only_without_renewal() {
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
        // In the `delay` scenario, renewals stop at the write. Otherwise the holder would keep the
        // lock until the write is acknowledged.
        let delayed = run_query(&format!("service={}&scenario=delay&pause=60", service.keyword()));
        assert_eq!(
            delayed.outcome.class() == OutcomeClass::Corrupted,
            service != ServiceKind::Postgres,
            "{service:?}"
        );
    }
    let description = renewal_description(Query::parse("scenario=delay").0.run());
    assert!(description.contains("would keep the lock"), "{description}");
}

#[test]
fn chubby_blocks_sequencer_check_during_election() {
    // A's write arrives at 4.9 s, while Chubby has no master.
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
    // The write waits for Chubby's reply even if its sender crashes in the meantime.
    let dead = run_query(
        "service=chubby&scenario=custom&clients=2&sequencer=checked&storage=fencing\
         &faults=failover:service:0.59,crash:A:0.7,crash:B:0.7",
    );
    assert_eq!(write_results(&dead), [(A, true)]);
}

#[test]
fn delayed_restart_applies_to_custom_faults() {
    let query = "service=redlock&scenario=custom\
                &faults=partition:A-redis4:0,partition:A-redis5:0,crash:redis3:acquired:0.1";
    assert_eq!(run_query(query).outcome.class(), OutcomeClass::Corrupted);
    let delayed = run_query(&[query, "&restart=delayed"].concat());
    assert_eq!(delayed.outcome.class(), OutcomeClass::Safe);
    assert!(
        has_event(&delayed, |kind| kind == EventKind::ServerDown { downtime: Some(seconds(6)) })
    );
}

#[test]
fn pause_after_write_is_blamed_only_if_it_stops_renewals() {
    let renewing = verdict_for("scenario=custom&faults=pause:A:2:8,delay:A-storage:write:8");
    assert!(renewing.contains("pauses for 8 s and cannot renew"), "{renewing}");
    let trace = run_query("renew=off&scenario=custom&faults=pause:A:2:8,delay:A-storage:write:8");
    let verdict = crate::support::verdict_text(&trace);
    assert!(
        verdict.contains("the network delays by 8 s") && !verdict.contains("pause"),
        "{verdict}"
    );
}

/// Returns the verdict text for `query`.
fn verdict_for(query: &str) -> String {
    crate::support::verdict_text(&run_query(query))
}

#[test]
fn requeued_client_does_not_cause_lease_overlap() {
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
fn server_crash_after_failover_keeps_its_own_downtime() {
    let trace = run_query(
        "service=redis&scenario=custom&work=4\
         &faults=crash:redis1:1:10,failover:service:2,crash:redis1:5:20",
    );
    let up = trace.events.iter().filter(|event| event.kind == EventKind::ServerUp);
    let up: Vec<_> = up.map(|event| event.at).collect();
    assert!(!up.contains(&at_millis(11_000)), "{up:?}");
}

#[test]
fn verdict_ignores_faults_that_never_occurred() {
    for (query, false_claim) in [
        ("service=redis&scenario=check-pause&work=6", "but pauses"),
        ("service=redis&scenario=delay&abort=on&work=6", "network delays"),
        ("service=redlock&scenario=failover&latency=2500", "crashes"),
    ] {
        assert!(!verdict_for(query).contains(false_claim), "{query}: {}", verdict_for(query));
    }
}

#[test]
fn verdict_omits_renewals_that_did_not_happen() {
    let delayed = verdict_for("scenario=delay&work=6");
    assert!(!delayed.contains("library renews"), "{delayed}");
    let naive = verdict_for("service=redis&extend=naive");
    assert!(!naive.contains("recreates its expired key"), "{naive}");
    let failover = verdict_for("service=redis&scenario=failover&abort=on&work=2");
    assert!(!failover.contains("renew"), "{failover}");
    let other = verdict_for("service=redis&scenario=custom&client-a=renews&work=6");
    assert!(!other.contains("do not renew"), "{other}");
}

#[test]
fn blind_renewal_of_another_clients_lock_causes_overlap() {
    let query = "service=redis&renew=on&pause=5.2&work=3&storage=conditional";
    let checked = run_query(query);
    assert!(checked.outcome.lease_overlap.is_zero());
    let blind = run_query(&[query, "&extend=blind"].concat());
    assert!(blind.outcome.lease_overlap > seconds(1), "{}", blind.outcome.lease_overlap);
    let expected = "Client A renews the key without checking its owner, which is now B.";
    assert!(!steps(&blind, expected).is_empty(), "{}", log_text(&blind.analyzed()));
    assert!(
        verdict_for(&[query, "&extend=blind"].concat()).contains("A renews B’s key as its own")
    );
}

#[test]
fn request_after_lease_expiry_is_not_reported_as_waiting() {
    let late = verdict_for("scenario=crash&starts=0,60");
    assert!(!late.contains("waiting"), "{late}");
    let early = verdict_for("scenario=crash");
    assert!(early.contains("After waiting 5.3 s, B"), "{early}");
}

#[test]
fn repeatedly_partitioned_server_counts_once() {
    let query = "service=redlock&scenario=custom&faults=partition:A-redis4:0:0.1,partition:A-redis4:0.3:0.1,\
                partition:A-redis5:0,jump:redis3:acquired:10";
    assert!(!verdict_for(query).contains("exactly two"), "{}", verdict_for(query));
}

#[test]
fn overlapping_pauses_are_logged_as_one() {
    let trace = run_query("scenario=custom&faults=pause:A:0.3:1,pause:A:1:8");
    assert_eq!(steps(&trace, "A pauses for 8.7 s.").len(), 1, "{}", log_text(&trace.analyzed()));
}

#[test]
fn early_expiry_is_capped_by_clock_gain() {
    let query = "service=redis&scenario=custom&clock=slew&slew=83333&lease=30\
                &faults=jump:redis1:0:0.05";
    assert_eq!(steps(&run_query(query), "expires up to 0.05 s early").len(), 1);
}

#[test]
fn delayed_request_shortens_shedlock_lease_only_without_database_time() {
    let query = "service=shedlock&workload=cron&every=1h&lease=5&work=3&starts=0,6.1\
                 &scenario=custom&faults=delay:A-service:0:6";
    assert_eq!(first_acquisition(&run_query(query), B).0, at_millis(6_140));
    let by_database = run_query(&format!("{query}&db-time=on"));
    assert!(first_acquisition(&by_database, B).0 > at_millis(11_020));
}

#[test]
fn lease_that_expires_before_its_grant_is_read_is_not_blamed_on_clocks() {
    let trace = run_query(
        "library=shedlock&lease=5&work=3&starts=0,6.1&scenario=custom&faults=pause:A:0.01:6",
    );
    let verdict = crate::support::verdict_text(&trace);
    assert!(trace.outcome.duplicates > 0 && !verdict.contains("clock"), "{verdict}");
}

#[test]
fn key_expires_on_new_primary_while_old_primary_accepts_renewals() {
    let trace = run_query(
        "service=redis&renew=on&lease=1h&interval=25m&work=2h&scenario=custom&faults=split:A:10",
    );
    assert!(first_acquisition(&trace, B).0 < at_millis(3_602_000));
}
