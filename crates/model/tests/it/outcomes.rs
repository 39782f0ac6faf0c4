//! How every scenario has to end, for each service and storage policy.

use locksim_model::{
    ClientId, Duration, Event, EventKind, LockEndReason, Node, Observer as _, Outcome,
    OutcomeClass, OutcomeTracker, RejectReason, RunEnd, ServerId, ServiceKind, StorageCheckKind,
    Time, Token, Version, Write,
};
use locksim_params::{Keyword, Params, Scenario};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SERVICES, FAST_EXPIRY_SESSION_SERVICES, at_millis, final_outcome,
    first_acquisition, first_event_time, lock_end_time, millis, run, seconds, services_with_tokens,
    write_results, writes,
};

use crate::support::{granted, services_and_policies};

const TOKEN_A: Token = Token::FIRST;

fn token_b() -> Token {
    TOKEN_A.next()
}

/// The table: whose data is stored in the end, and the headline.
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
        // Their libraries renew for work that hangs.
        (Hang, _) if services_with_tokens().contains(&service) => (None, OutcomeClass::Stuck),
        // B's library takes its session for lost. Only Chubby's waits for long enough.
        (Outage, _) if matches!(service, ServiceKind::Etcd | ServiceKind::ZooKeeper) => {
            (Some(A), OutcomeClass::Stuck)
        }
        // That check assumes a synchronous replica.
        (Failover, StorageCheckKind::Transaction) => (Some(B), OutcomeClass::Safe),
        // The write waits for the database, and its lease ends meanwhile.
        (Outage, StorageCheckKind::Transaction) => (Some(B), OutcomeClass::Protected),
        (Hang | Outage, _) => (Some(B), OutcomeClass::Safe),
        // Their libraries renew the lease while A works, so B waits.
        (Overrun, _) if services_with_tokens().contains(&service) => (Some(B), OutcomeClass::Safe),
        (Pause | CheckPause | Overrun | Delay | Partition, StorageCheckKind::Unchecked) => {
            (Some(A), OutcomeClass::Corrupted)
        }
        (Pause | CheckPause | Overrun | Delay | Partition, _) => (Some(B), OutcomeClass::Protected),
        (ClockJump | Failover, _) if services_with_tokens().contains(&service) => {
            (Some(B), OutcomeClass::Safe)
        }
        // Two clients rely on the lock at once. With conditional writes, the first to write wins.
        // With lock values, B wins, because it is the last to leave its value.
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
fn every_service_scenario_and_policy_ends_as_the_table_says() {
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
    assert_eq!(runs, 6 * 3 * 15, "every service has three policies");
}

#[test]
fn only_services_without_tokens_let_two_clients_rely_on_the_lock_at_once() {
    for base in services_and_policies().filter(|it| FAST_EXPIRY_SERVICES.contains(&it.service)) {
        for &scenario in Scenario::ALL {
            let outcome = run(Params { scenario, ..base }).trace.outcome;
            let services_fault = matches!(scenario, Scenario::ClockJump | Scenario::Failover)
                && !base.resolve().setup().profile().has_tokens
                && (scenario, base.storage) != (Scenario::Failover, StorageCheckKind::Transaction);
            assert_eq!(
                !outcome.lease_overlap.is_zero(),
                services_fault || scenario == Scenario::Revoke,
                "{scenario:?} {base:?}"
            );
        }
    }
}

#[test]
fn in_a_failover_of_a_service_with_a_quorum_b_waits_longer() {
    for &service in services_with_tokens() {
        let wait = |scenario| {
            first_acquisition(&run(Params { service, scenario, ..Params::default() }), B).0
        };
        assert!(wait(Scenario::Normal) < wait(Scenario::Failover), "{service:?}");
    }
}

#[test]
fn a_short_pause_does_no_harm_with_or_without_fencing() {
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
fn a_has_token_33_and_b_34_and_both_send_them_along() {
    assert_eq!((TOKEN_A.to_string(), token_b().to_string()), ("33".into(), "34".into()));
    for base in services_and_policies().filter(|it| it.resolve().setup().profile().has_tokens) {
        for &scenario in Scenario::for_workload(base.workload) {
            let trace = run(Params { scenario, ..base });
            assert_eq!(first_acquisition(&trace, A).1, Some(TOKEN_A), "{scenario:?} {base:?}");
            assert_eq!(first_acquisition(&trace, B).1, Some(token_b()), "{scenario:?} {base:?}");
            for (write, _) in writes(&trace) {
                let own = if write.client == A { TOKEN_A } else { token_b() };
                assert_eq!(write.token, Some(own), "{scenario:?} {base:?}");
            }
        }
    }
}

#[test]
fn without_fencing_the_paused_client_overwrites_what_the_next_holder_wrote() {
    for &service in FAST_EXPIRY_SERVICES {
        let trace = run(Params { service, ..Params::default() });
        assert_eq!(write_results(&trace), [(B, true), (A, true)], "{service:?}");
        let lease_over = lock_end_time(&trace, A, LockEndReason::Expired);
        let b_holds = granted(&trace, B);
        let b_writes = first_event_time(
            &trace,
            |event| matches!(event.kind, EventKind::WriteAccepted { write, .. } if write.client == B),
        );
        let woke = first_event_time(&trace, |event| event.kind == EventKind::Resumed);
        let a_writes = first_event_time(
            &trace,
            |event| matches!(event.kind, EventKind::WriteAccepted { write, .. } if write.client == A),
        );
        assert!(lease_over <= b_holds, "{service:?}");
        assert!(b_holds < b_writes && b_writes < woke && woke < a_writes, "{service:?}");
        assert_eq!(woke.since(first_event_time(&trace, paused)), seconds(8), "{service:?}");
        assert_eq!(trace.outcome.overwritten, 1, "{service:?}");
        let (_, _, until) = first_acquisition(&trace, A);
        assert!(until < a_writes, "{service:?}: the write is late by A's own clock too");
    }
}

fn paused(event: &Event) -> bool {
    matches!(event.kind, EventKind::Paused { .. })
}

#[test]
fn with_fencing_the_write_with_33_is_refused_because_34_was_seen() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let trace =
            run(Params { service, storage: StorageCheckKind::Fencing, ..Params::default() });
        assert_eq!(write_results(&trace), [(B, true), (A, false)], "{service:?}");
        let refusal = trace.events.iter().find_map(|event| match event.kind {
            EventKind::WriteRejected { write, reason } => Some((write.token, reason)),
            _ => None,
        });
        let why = RejectReason::StaleToken { highest: token_b() };
        assert_eq!(refusal, Some((Some(TOKEN_A), why)), "{service:?}");
        let answer = EventKind::WriteReplyReceived { accepted: false };
        let told = trace.events.iter().find(|event| event.kind == answer).and_then(Event::client);
        assert_eq!(told, Some(A), "{service:?}: A stops and reports it");
    }
}

#[test]
fn fencing_does_not_shorten_the_overlap_of_what_clients_believe() {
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
fn a_check_right_before_the_write_does_not_help_against_a_pause_after_it() {
    for &service in FAST_EXPIRY_SERVICES {
        let trace = run(Params { service, scenario: Scenario::CheckPause, ..Params::default() });
        let checked =
            first_event_time(&trace, |event| event.kind == EventKind::LeaseChecked { valid: true });
        assert_eq!(
            checked,
            first_event_time(&trace, paused),
            "{service:?}: the pause comes right after it"
        );
        let woke = first_event_time(&trace, |event| event.kind == EventKind::Resumed);
        let sent = first_event_time(&trace, |event| {
            matches!(event.kind, EventKind::WriteSent { .. }) && event.client() == Some(A)
        });
        assert_eq!(woke, sent, "{service:?}: nothing comes between waking and writing");
        assert_eq!(write_results(&trace), [(B, true), (A, true)], "{service:?}");
    }
}

#[test]
fn a_check_after_the_pause_and_obeying_the_lease_both_stop_the_late_write() {
    for &service in FAST_EXPIRY_SERVICES {
        for (check, obey) in [(true, false), (false, true)] {
            let trace =
                run(Params { service, check, abort_on_lease_loss: obey, ..Params::default() });
            assert_eq!(write_results(&trace), [(B, true)], "{service:?}");
            assert_eq!(trace.outcome.class(), OutcomeClass::Safe, "{service:?}");
            let gave_up = |event: &&Event| matches!(event.kind, EventKind::Aborted { .. });
            assert_eq!(trace.events.iter().filter(gave_up).count(), 1, "{service:?}");
        }
    }
}

#[test]
fn a_delayed_write_is_sent_in_time_and_arrives_late() {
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
fn a_client_that_obeys_while_it_reads_does_not_begin_its_work() {
    // Every lease is over before the stored value can be read. With some of the seeds, the value
    // arrives before the answer to the release.
    let (latency, jitter, obey) = (seconds(5), seconds(5), true);
    for &service in services_with_tokens() {
        for seed in 0..20 {
            let params = Params {
                service,
                latency,
                jitter,
                abort_on_lease_loss: obey,
                seed,
                ..Params::default()
            };
            let trace = run(params);
            assert_eq!(write_results(&trace), [], "{params:?}");
            let reads = |event: &&Event| matches!(event.kind, EventKind::Read { .. });
            assert_eq!(trace.events.iter().find(reads), None, "{params:?}");
        }
    }
}

#[test]
fn after_a_crash_the_next_client_waits_for_the_lease_and_no_longer_than_the_service_takes() {
    // By when the lock is free: etcd scans every half second, ZooKeeper ends whole buckets, and
    // a client of Redis waits up to a quarter of a second for its next try.
    let latest = [
        ("etcd", 5_500),
        ("zookeeper", 7_000),
        ("redis", 5_400),
        ("redlock", 5_400),
        ("chubby", 5_020),
    ];
    for (service, latest) in latest {
        let service = ServiceKind::from_keyword(service).expect("the service is known");
        let trace = run(Params { service, scenario: Scenario::Crash, ..Params::default() });
        assert_eq!(write_results(&trace), [(B, true)], "{service:?}");
        let free = granted(&trace, B);
        assert!(at_millis(5_000) <= free && free <= at_millis(latest), "{service:?}: {free}");
        let crashed = first_event_time(&trace, |event| event.kind == EventKind::Crashed);
        let held = lock_end_time(&trace, A, LockEndReason::Expired).since(crashed);
        assert_eq!(trace.outcome.held_by_dead, held, "{service:?}");
    }
}

#[test]
fn a_write_within_its_senders_promise_is_never_called_late_even_if_the_lock_is_lost() {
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
            token: None,
            value: None,
            base_version: Version::default(),
            sent_at: Time::ZERO,
            period: None,
        };
        (Node::Storage, EventKind::WriteAccepted { write, version })
    };
    let version = Version::default().next();
    let story = [
        granted(A),
        acquired(A),
        (server, EventKind::LockEnded { client: A, reason: LockEndReason::Expired }),
        granted(B),
        acquired(B),
        accepted(B, version),
        accepted(A, version.next()),
    ];
    let mut judge = OutcomeTracker::default();
    for (second, (actor, kind)) in story.into_iter().enumerate() {
        judge.observe(Event {
            at: Time::ZERO + seconds(second as u64),
            actor,
            attempt: None,
            kind,
        });
    }
    let outcome = judge.finish(RunEnd { at: at_millis(7_000), ..RunEnd::default() });
    assert_eq!((outcome.late_accepted, outcome.overwritten, outcome.lost_updates), (0, 0, 1));
    assert_eq!(outcome.lease_overlap, seconds(3));
}

#[test]
fn the_headline_is_the_worst_of_what_happened() {
    let nothing = Outcome::default();
    let wrote = Outcome { accepted: 1, ..nothing.clone() };
    let overlap = Outcome { belief_overlap: seconds(1), conflicts: 1, ..wrote.clone() };
    let refused = Outcome { late_rejected: 1, ..overlap.clone() };
    let waiting = Outcome { waiting: vec![B], ..refused.clone() };
    let dropped = Outcome { dropped: vec![B], ..refused.clone() };
    let late = Outcome { late_accepted: 1, ..refused.clone() };
    let both = Outcome { work_overlap: seconds(1), ..waiting.clone() };
    let late_and_waiting = Outcome { late_accepted: 1, ..waiting.clone() };
    let double = Outcome { lease_overlap: Duration::from_micros(1), ..refused.clone() };
    let lost = Outcome { lost_updates: 1, ..late.clone() };
    let overwritten = Outcome { overwritten: 1, ..double.clone() };
    for (outcome, class) in [
        (nothing, OutcomeClass::Stuck),
        (waiting, OutcomeClass::Stuck),
        (dropped, OutcomeClass::Stuck),
        (wrote, OutcomeClass::Safe),
        // Neither overlapping beliefs nor conflicts do harm by themselves.
        (overlap, OutcomeClass::Safe),
        (refused, OutcomeClass::Protected),
        (late, OutcomeClass::AtRisk),
        // Harm that is done counts for more than harm that is risked.
        (late_and_waiting, OutcomeClass::Stuck),
        (both, OutcomeClass::Concurrent),
        (double, OutcomeClass::AtRisk),
        (lost, OutcomeClass::Corrupted),
        // A late write that has read the newer data loses nothing.
        (overwritten, OutcomeClass::AtRisk),
    ] {
        assert_eq!(outcome.class(), class, "{outcome:?}");
    }
    assert!(OutcomeClass::ALL.is_sorted());
}
