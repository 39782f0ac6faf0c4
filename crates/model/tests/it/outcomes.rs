//! The expected outcome of every scenario, for each service and storage policy.

use locksim_model::engine::{OutcomeTracker, RunEnd};
use locksim_model::event::{
    LockEndReason, Node, Observer as _, RejectReason, Token, Version, Write,
};
use locksim_model::{
    ClientId, Duration, Event, EventKind, Generation, Outcome, OutcomeClass, ServerId, ServiceKind,
    StorageCheckKind, Time, WorkloadKind,
};
use locksim_params::{Keyword, Params, Scenario};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SERVICES, FAST_EXPIRY_SESSION_SERVICES, at_millis, final_outcome,
    first_acquisition, first_event_time, lock_end_time, millis, run, run_query, seconds,
    services_with_tokens, write_results, writes,
};

use crate::support::{grant_time, services_and_policies};

const TOKEN_A: Token = Token::FIRST;

fn token_b() -> Token {
    TOKEN_A.next()
}

/// Returns the client whose write should be stored at the end, and the expected outcome class.
fn expected(
    scenario: Scenario,
    service: ServiceKind,
    storage: StorageCheckKind,
) -> (Option<ClientId>, OutcomeClass) {
    use Scenario::{
        CheckPause, ClockJump, Crash, Custom, Delay, Failover, Hang, Normal, Outage, Overrun,
        Partition, Pause, Revoke, SchedulerSkew, Stop,
    };
    match (scenario, storage) {
        (Normal | Crash | Custom | Stop | SchedulerSkew, _) => (Some(B), OutcomeClass::Safe),
        // These services' libraries keep renewing while the work hangs.
        (Hang, _) if services_with_tokens().contains(&service) => (None, OutcomeClass::Stuck),
        // Client B's library assumes that its session is lost. Only Chubby's library waits long
        // enough.
        (Outage, _) if matches!(service, ServiceKind::Etcd | ServiceKind::ZooKeeper) => {
            (Some(A), OutcomeClass::Stuck)
        }
        // The transaction check assumes a synchronous replica.
        (Failover, StorageCheckKind::Transaction) => (Some(B), OutcomeClass::Safe),
        // The lease expires while the write waits for the database.
        (Outage, StorageCheckKind::Transaction) => (Some(B), OutcomeClass::Protected),
        (Hang | Outage, _) => (Some(B), OutcomeClass::Safe),
        // These services' libraries renew the lease while A works, so B waits.
        (Overrun, _) if services_with_tokens().contains(&service) => (Some(B), OutcomeClass::Safe),
        (Pause | CheckPause | Overrun | Delay | Partition, StorageCheckKind::Unchecked) => {
            (Some(A), OutcomeClass::Corrupted)
        }
        (Pause | CheckPause | Overrun | Delay | Partition, _) => (Some(B), OutcomeClass::Protected),
        (ClockJump | Failover, _) if services_with_tokens().contains(&service) => {
            (Some(B), OutcomeClass::Safe)
        }
        // Both clients believe that they hold the lock. With conditional writes, the first writer
        // wins. With lock values, B wins because it stores its value last.
        (ClockJump | Failover | Revoke, StorageCheckKind::Conditional) => {
            (Some(A), OutcomeClass::Protected)
        }
        (
            ClockJump | Failover | Revoke,
            StorageCheckKind::LockValue | StorageCheckKind::Transaction,
        ) => (Some(B), OutcomeClass::Protected),
        (ClockJump | Failover | Revoke, _) => (Some(B), OutcomeClass::Corrupted),
    }
}

#[test]
fn every_service_scenario_and_policy_has_expected_outcome() {
    let mut runs = 0;
    for base in services_and_policies().filter(|it| FAST_EXPIRY_SERVICES.contains(&it.service)) {
        for &scenario in Scenario::ALL {
            let params = Params { scenario, ..base };
            let trace = run(params);
            assert_eq!(
                final_outcome(&trace),
                expected(scenario, params.service, params.storage),
                "{params:?} {:?}",
                trace.outcome
            );
            runs += 1;
        }
    }
    assert_eq!(runs, 6 * 3 * 15, "every service should have three policies");
}

#[test]
fn only_services_without_tokens_cause_lease_overlap() {
    for base in services_and_policies().filter(|it| FAST_EXPIRY_SERVICES.contains(&it.service)) {
        for &scenario in Scenario::ALL {
            let outcome = run(Params { scenario, ..base }).trace.outcome;
            let is_service_failure = matches!(scenario, Scenario::ClockJump | Scenario::Failover)
                && !base.resolve().setup().profile().has_tokens
                && (scenario, base.storage) != (Scenario::Failover, StorageCheckKind::Transaction);
            assert_eq!(
                !outcome.lease_overlap.is_zero(),
                is_service_failure || scenario == Scenario::Revoke,
                "{scenario:?} {base:?}"
            );
        }
    }
}

#[test]
fn quorum_service_failover_delays_next_holder_or_ends_its_wait() {
    for &service in services_with_tokens() {
        let trace = |scenario| run(Params { service, scenario, ..Params::default() });
        if service == ServiceKind::Consul {
            assert_eq!(trace(Scenario::Failover).outcome.dropped, [B]);
            continue;
        }
        let wait = |scenario| first_acquisition(&trace(scenario), B).0;
        assert!(wait(Scenario::Normal) < wait(Scenario::Failover), "{service:?}");
    }
}

#[test]
fn short_pause_is_safe_with_or_without_fencing() {
    for base in services_and_policies() {
        for scenario in [
            Scenario::Pause,
            Scenario::CheckPause,
            Scenario::Overrun,
            Scenario::Delay,
            Scenario::Partition,
        ] {
            let trace = run(Params { scenario, pause: seconds(3), ..base });
            let outcome = &trace.outcome;
            let found = (outcome.stored, outcome.class(), outcome.belief_overlap);
            assert_eq!(found, (Some(B), OutcomeClass::Safe, Duration::ZERO), "{base:?}");
            assert_eq!(write_results(&trace), [(A, true), (B, true)], "{base:?}");
        }
    }
}

#[test]
fn clients_acquire_and_write_with_tokens_33_and_34() {
    assert_eq!((TOKEN_A.to_string(), token_b().to_string()), ("33".into(), "34".into()));
    for base in services_and_policies().filter(|it| it.resolve().setup().profile().has_tokens) {
        for scenario in Scenario::for_workload(base.workload) {
            let trace = run(Params { scenario, ..base });
            assert_eq!(first_acquisition(&trace, A).1, Some(TOKEN_A), "{scenario:?} {base:?}");
            if [Scenario::Outage, Scenario::Failover].contains(&scenario)
                && trace.outcome.dropped.contains(&B)
            {
                // Client B gives up in the queue, so it never uses its token.
                assert_eq!(write_results(&trace), [(A, true)], "{base:?}");
                continue;
            }
            assert_eq!(first_acquisition(&trace, B).1, Some(token_b()), "{scenario:?} {base:?}");
            for (write, _) in writes(&trace) {
                let own = if write.client == A { TOKEN_A } else { token_b() };
                assert_eq!(write.token, Some(own), "{scenario:?} {base:?}");
            }
        }
    }
}

#[test]
fn paused_client_overwrites_next_holder_without_fencing() {
    for &service in FAST_EXPIRY_SERVICES {
        let trace = run(Params { service, ..Params::default() });
        assert_eq!(write_results(&trace), [(B, true), (A, true)], "{service:?}");
        let lease_expired = lock_end_time(&trace, A, LockEndReason::Expired);
        let b_holds = grant_time(&trace, B);
        let b_writes = first_event_time(
            &trace,
            |event| matches!(event.kind, EventKind::WriteAccepted { write, .. } if write.client == B),
        );
        let resumed = first_event_time(&trace, |event| event.kind == EventKind::Resumed);
        let a_writes = first_event_time(
            &trace,
            |event| matches!(event.kind, EventKind::WriteAccepted { write, .. } if write.client == A),
        );
        assert!(lease_expired <= b_holds, "{service:?}");
        assert!(b_holds < b_writes && b_writes < resumed && resumed < a_writes, "{service:?}");
        assert_eq!(resumed.since(first_event_time(&trace, is_pause)), seconds(8), "{service:?}");
        assert_eq!(trace.outcome.overwritten, 1, "{service:?}");
        let (_, _, until) = first_acquisition(&trace, A);
        assert!(until < a_writes, "{service:?}: write should also be late by A's clock");
    }
}

fn is_pause(event: &Event) -> bool {
    matches!(event.kind, EventKind::Paused { .. })
}

#[test]
fn fencing_rejects_token_33_as_stale_after_34() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let trace =
            run(Params { service, storage: StorageCheckKind::Fencing, ..Params::default() });
        assert_eq!(write_results(&trace), [(B, true), (A, false)], "{service:?}");
        let rejection = trace.events.iter().find_map(|event| match event.kind {
            EventKind::WriteRejected { write, reason } => Some((write.token, reason)),
            _ => None,
        });
        let reason = RejectReason::StaleToken { highest: token_b() };
        assert_eq!(rejection, Some((Some(TOKEN_A), reason)), "{service:?}");
        let reply = EventKind::WriteReplyReceived { accepted: false };
        let recipient =
            trace.events.iter().find(|event| event.kind == reply).and_then(Event::client);
        assert_eq!(recipient, Some(A), "{service:?}: A should receive the rejection");
    }
}

#[test]
fn fencing_does_not_shorten_belief_overlap() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let overlap =
            |storage| run(Params { service, storage, ..Params::default() }).outcome.belief_overlap;
        assert!(!overlap(StorageCheckKind::Unchecked).is_zero(), "{service:?}");
        assert_eq!(
            overlap(StorageCheckKind::Unchecked),
            overlap(StorageCheckKind::Fencing),
            "{service:?}"
        );
    }
}

#[test]
fn lease_check_does_not_protect_against_later_pause() {
    for &service in FAST_EXPIRY_SERVICES {
        let trace = run(Params { service, scenario: Scenario::CheckPause, ..Params::default() });
        let checked =
            first_event_time(&trace, |event| event.kind == EventKind::LeaseChecked { valid: true });
        assert_eq!(
            checked,
            first_event_time(&trace, is_pause),
            "{service:?}: pause should immediately follow the check"
        );
        let resumed = first_event_time(&trace, |event| event.kind == EventKind::Resumed);
        let sent = first_event_time(&trace, |event| {
            matches!(event.kind, EventKind::WriteSent { .. }) && event.client() == Some(A)
        });
        assert_eq!(resumed, sent, "{service:?}: A should write as soon as it resumes");
        assert_eq!(write_results(&trace), [(B, true), (A, true)], "{service:?}");
    }
}

#[test]
fn lease_check_after_pause_or_abort_prevents_late_write() {
    for &service in FAST_EXPIRY_SERVICES {
        for (check, abort_on_lease_loss) in [(true, false), (false, true)] {
            let trace = run(Params { service, check, abort_on_lease_loss, ..Params::default() });
            assert_eq!(write_results(&trace), [(B, true)], "{service:?}");
            assert_eq!(trace.outcome.class(), OutcomeClass::Safe, "{service:?}");
            let is_abort = |event: &&Event| matches!(event.kind, EventKind::Aborted { .. });
            assert_eq!(trace.events.iter().filter(is_abort).count(), 1, "{service:?}");
        }
    }
}

#[test]
fn delayed_write_is_sent_in_time_but_arrives_late() {
    for &service in FAST_EXPIRY_SERVICES {
        let trace = run(Params { service, scenario: Scenario::Delay, ..Params::default() });
        let (write, _) = writes(&trace)[1];
        assert_eq!(write.client, A, "{service:?}");
        assert!(write.sent_at < first_acquisition(&trace, A).2, "{service:?}");
        let arrives = first_event_time(
            &trace,
            |event| matches!(event.kind, EventKind::WriteAccepted { write, .. } if write.client == A),
        );
        assert_eq!(arrives.since(write.sent_at), millis(8_020), "{service:?}");
    }
}

#[test]
fn client_aborting_during_read_does_not_start_work() {
    // Every lease expires before the read completes. With some seeds, the read's reply arrives
    // before the release is acknowledged.
    let (latency, jitter, abort_on_lease_loss) = (seconds(5), seconds(5), true);
    for &service in services_with_tokens() {
        for seed in 0..20 {
            let params =
                Params { service, latency, jitter, abort_on_lease_loss, seed, ..Params::default() };
            let trace = run(params);
            assert_eq!(write_results(&trace), [], "{params:?}");
            let reads = |event: &&Event| matches!(event.kind, EventKind::Read { .. });
            assert_eq!(trace.events.iter().find(reads), None, "{params:?}");
        }
    }
}

#[test]
fn next_client_acquires_lock_soon_after_lease_of_crashed_holder_expires() {
    // The latest time at which B is granted the lock. etcd scans for expired leases every 500 ms,
    // ZooKeeper expires sessions in buckets, and a Redis client waits up to 250 ms between
    // attempts.
    let latest = [
        ("etcd", 5_500),
        ("zookeeper", 7_000),
        ("redis", 5_400),
        ("redlock", 5_400),
        ("chubby", 5_020),
    ];
    for (service, latest) in latest {
        let service = ServiceKind::from_keyword(service).expect("service keyword should be valid");
        let trace = run(Params { service, scenario: Scenario::Crash, ..Params::default() });
        assert_eq!(write_results(&trace), [(B, true)], "{service:?}");
        let granted_at = grant_time(&trace, B);
        assert!(
            at_millis(5_000) <= granted_at && granted_at <= at_millis(latest),
            "{service:?}: {granted_at}"
        );
        let crashed = first_event_time(&trace, |event| event.kind == EventKind::Crashed);
        let held = lock_end_time(&trace, A, LockEndReason::Expired).since(crashed);
        assert_eq!(trace.outcome.held_by_dead, held, "{service:?}");
    }
}

#[test]
fn write_within_local_lease_is_not_late_even_if_lock_is_lost() {
    let server = Node::Server(ServerId::FIRST);
    let granted = |client| (server, EventKind::Granted { client, token: None });
    let acquired = |client| {
        (
            Node::Client(client),
            EventKind::Acquired { token: None, value: None, until: at_millis(9_000) },
        )
    };
    let accepted = |client, version| {
        let write = Write {
            client,
            generation: Generation::FIRST,
            workload: WorkloadKind::Update,
            token: None,
            value: None,
            base_version: Version::default(),
            sent_at: Time::ZERO,
            period: None,
        };
        (Node::Storage, EventKind::WriteAccepted { write, version })
    };
    let version = Version::default().next();
    let events = [
        granted(A),
        acquired(A),
        (server, EventKind::LockEnded { client: A, reason: LockEndReason::Expired }),
        granted(B),
        acquired(B),
        accepted(B, version),
        accepted(A, version.next()),
    ];
    let mut tracker = OutcomeTracker::default();
    for (second, (actor, kind)) in events.into_iter().enumerate() {
        tracker.observe(Event {
            at: Time::ZERO + seconds(second as u64),
            actor,
            attempt: None,
            generation: Generation::FIRST,
            kind,
        });
    }
    let outcome = tracker.finish(RunEnd { at: at_millis(7_000), ..RunEnd::default() });
    assert_eq!((outcome.late_accepted, outcome.overwritten, outcome.lost_updates), (0, 0, 1));
    assert_eq!(outcome.lease_overlap, seconds(3));
}

#[test]
fn outcome_class_is_most_severe_result() {
    let nothing = Outcome::default();
    let wrote = Outcome { accepted: 1, ..nothing.clone() };
    let overlap = Outcome { belief_overlap: seconds(1), conflicts: 1, ..wrote.clone() };
    let rejected = Outcome { late_rejected: 1, ..overlap.clone() };
    let waiting = Outcome { waiting: vec![B], ..rejected.clone() };
    let dropped = Outcome { dropped: vec![B], ..rejected.clone() };
    let late = Outcome { late_accepted: 1, ..rejected.clone() };
    let both = Outcome { work_overlap: seconds(1), ..waiting.clone() };
    let late_and_waiting = Outcome { late_accepted: 1, ..waiting.clone() };
    let double = Outcome { lease_overlap: Duration::from_micros(1), ..rejected.clone() };
    let lost = Outcome { lost_updates: 1, ..late.clone() };
    let overwritten = Outcome { overwritten: 1, ..double.clone() };
    for (outcome, class) in [
        (nothing, OutcomeClass::Stuck),
        (waiting, OutcomeClass::Stuck),
        (dropped, OutcomeClass::Stuck),
        (wrote, OutcomeClass::Safe),
        // It is not a violation in itself if two clients believe that they hold the lock, or if
        // their writes conflict.
        (overlap, OutcomeClass::Safe),
        (rejected, OutcomeClass::Protected),
        (late, OutcomeClass::AtRisk),
        // An actual violation is more severe than the risk of a violation.
        (late_and_waiting, OutcomeClass::Stuck),
        (both, OutcomeClass::Concurrent),
        (double, OutcomeClass::AtRisk),
        (lost, OutcomeClass::Corrupted),
        // A late write that is based on the newer value loses no data.
        (overwritten, OutcomeClass::AtRisk),
    ] {
        assert_eq!(outcome.class(), class, "{outcome:?}");
    }
    assert!(OutcomeClass::ALL.is_sorted());
}

#[test]
fn conditional_write_protects_work_that_outlasts_lease() {
    let checked = run_query("service=redis&work=7&scenario=normal&storage=conditional");
    assert_eq!(checked.outcome.class(), OutcomeClass::Protected);
}

#[test]
fn late_write_after_fresh_read_is_only_at_risk() {
    // Client A writes late, but it reads B's data first.
    let late = run_query("scenario=custom&faults=pause:A:0.03:8");
    assert_eq!((late.outcome.overwritten, late.outcome.class()), (1, OutcomeClass::AtRisk));
}
