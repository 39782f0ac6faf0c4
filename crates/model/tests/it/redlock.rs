//! Redlock-specific behavior: multiple servers, majorities, and the lock's validity time.

use locksim_model::event::{LockEndReason, Node};
use locksim_model::trace::SpanKind;
use locksim_model::{ClientId, Duration, EventKind, OutcomeClass, ServiceKind, Time, Trace};
use locksim_params::{Params, Scenario};
use locksim_test_support::{
    A, B, SimulatedRun, at_millis, final_outcome, first_acquisition, first_event_time, has_event,
    millis, run, run_query, seconds, write_results,
};

use crate::support::grant_time;

/// Returns a run in which A can reach the first `reached` of five servers. Right after A acquires
/// the lock, `fault` is injected into the last `failing` of those servers.
fn with_failing_servers(reached: u8, failing: u8, fault: impl Fn(u8) -> String) -> SimulatedRun {
    let partitions = (reached + 1..=5).map(|server| format!("partition:A-redis{server}:0"));
    let failures = (reached - failing + 1..=reached).map(fault);
    let faults: Vec<String> = partitions.chain(failures).collect();
    // Client A works for its entire validity time, which gives B enough time to acquire the lock.
    run_query(&format!("service=redlock&scenario=custom&work=4.8&faults={}", faults.join(",")))
}

/// Returns whether B is granted the lock while A's local lease is still valid.
fn admits_second_holder(trace: &Trace) -> bool {
    let (_, _, until) = first_acquisition(trace, A);
    grant_time(trace, B) < until && !trace.outcome.lease_overlap.is_zero()
}

#[test]
fn second_client_acquires_lock_if_majority_is_unreachable_or_has_clock_jump() {
    for reached in 3..=5 {
        for jumped in 0..=reached {
            let trace = with_failing_servers(reached, jumped, |server| {
                format!("jump:redis{server}:acquired:6")
            });
            let expected = (5 - reached) + jumped >= 3;
            assert_eq!(
                admits_second_holder(&trace),
                expected,
                "{reached} reached, {jumped} jumped"
            );
        }
    }
}

#[test]
fn servers_restarting_too_soon_without_state_admit_second_holder() {
    for reached in 3..=5 {
        for restarted in 0..=reached {
            let expected = (5 - reached) + restarted >= 3;
            let prompt = with_failing_servers(reached, restarted, |server| {
                format!("crash:redis{server}:acquired:0.1")
            });
            assert_eq!(
                admits_second_holder(&prompt),
                expected,
                "{reached} reached, {restarted} restarted"
            );
            let delayed = with_failing_servers(reached, restarted, |server| {
                format!("crash:redis{server}:acquired:6")
            });
            assert!(
                !admits_second_holder(&delayed),
                "{reached} reached, {restarted} restarted with a delay"
            );
        }
    }
}

#[test]
fn delayed_restart_makes_state_loss_safe() {
    let trace = run_query("service=redlock&scenario=failover");
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Corrupted));
    let delayed = run_query("service=redlock&scenario=failover&restart=delayed");
    assert_eq!(final_outcome(&delayed), (Some(B), OutcomeClass::Safe));
    assert_eq!(delayed.outcome.lease_overlap, Duration::ZERO);
    assert!(
        has_event(&delayed, |kind| kind == EventKind::ServerDown { downtime: Some(seconds(6)) })
    );
}

#[test]
fn acquisition_requires_majority_of_3_5_or_7_servers() {
    for (nodes, majority) in [(3, 2), (5, 3), (7, 4)] {
        let base = format!("service=redlock&nodes={nodes}&scenario=custom&faults=");
        let partitions = |from: u8| {
            (from..=nodes).map(|server| format!("partition:A-redis{server}:0")).collect::<Vec<_>>()
        };
        let with_majority = run_query(&(base.clone() + &partitions(majority + 1).join(",")));
        assert_eq!(write_results(&with_majority), [(A, true), (B, true)], "{nodes}");
        let without_majority = run_query(&(base + &partitions(majority).join(",")));
        assert_eq!(write_results(&without_majority), [(B, true)], "{nodes}");
        assert_eq!(without_majority.outcome.waiting, [A], "{nodes}");
    }
}

#[test]
fn client_without_majority_neither_acquires_nor_blocks_lock() {
    let trace = run_query(
        "service=redlock&scenario=custom&faults=partition:A-redis3:0,partition:A-redis4:0,partition:A-redis5:0",
    );
    assert_eq!(write_results(&trace), [(B, true)]);
    assert_eq!(trace.outcome.waiting, [A]);
    let is_denied = |event: &locksim_model::Event| {
        event.client() == Some(A)
            && matches!(event.kind, EventKind::AcquireFailed { grants, .. } if grants <= 2)
    };
    assert!(trace.events.iter().any(is_denied));
    // Client A immediately releases the keys that it has set, so it never holds one for long.
    let keys = trace.spans().into_iter().filter(|span| span.client == A);
    for key in keys.filter(|span| matches!(span.kind, SpanKind::Key(_))) {
        assert!(key.to.since(key.from) < millis(200), "{key:?}");
    }
}

#[test]
fn client_acquires_lock_after_partial_partition_heals() {
    let partitions = [3, 4, 5].map(|server| format!("partition:A-redis{server}:0:3")).join(",");
    let trace = run_query(&format!("service=redlock&scenario=custom&faults={partitions}"));
    assert_eq!(write_results(&trace), [(B, true), (A, true)]);
    assert!(at_millis(3_000) <= first_acquisition(&trace, A).0);
}

#[test]
fn acquisition_slower_than_validity_time_fails() {
    // The validity time is 500 ms - 1% - 2 ms = 493 ms, so the one-way latency can be at most 246
    // ms.
    for (latency, expected) in [(246, true), (247, false), (300, false)] {
        let query = format!("service=redlock&scenario=normal&lease=0.5&latency={latency}");
        let trace = run_query(&query);
        let acquired =
            trace.events.iter().any(|event| matches!(event.kind, EventKind::Acquired { .. }));
        assert_eq!(acquired, expected, "{latency}");
        let has_all_grants =
            has_event(&trace, |kind| matches!(kind, EventKind::AcquireFailed { grants: 5, .. }));
        assert_eq!(
            has_all_grants, !expected,
            "{latency}: should fail despite five grants only if too slow"
        );
        if !expected {
            assert_eq!((trace.outcome.accepted, trace.outcome.stored), (0, None));
        }
    }
}

#[test]
fn validity_is_ttl_minus_1_percent_minus_2_ms_minus_elapsed_time() {
    for latency in [0, 20, 400] {
        let latency = millis(latency);
        let params = Params { service: ServiceKind::Redlock, latency, ..Params::default() };
        let (acquired_at, _, until) = first_acquisition(&run(params), A);
        let elapsed = acquired_at.since(Time::ZERO);
        assert_eq!(elapsed, latency * 2);
        assert_eq!(until.since(acquired_at), millis(4_948).saturating_sub(elapsed));
    }
    // The client waits 50 ms for an unresponsive server, which also counts as elapsed time.
    let trace = run_query("service=redlock&scenario=custom&faults=partition:A-redis5:0");
    let (acquired_at, _, until) = first_acquisition(&trace, A);
    assert_eq!((acquired_at, until), (at_millis(50), at_millis(4_948)));
}

#[test]
fn failed_attempt_unlocks_all_servers_and_retries_after_random_delay() {
    let trace = run_query("service=redlock&scenario=crash&clients=3");
    let delays: Vec<Duration> = trace
        .events
        .iter()
        .filter_map(|event| match event.kind {
            EventKind::AcquireFailed { retry_in, .. } => Some(retry_in),
            _ => None,
        })
        .collect();
    assert!(delays.len() > 20);
    assert!(delays.iter().all(|delay| (millis(200)..=millis(250)).contains(delay)), "{delays:?}");
    assert!(delays.windows(2).any(|pair| pair[0] != pair[1]), "{delays:?}");
    // By the time a client retries, it has released every key from the failed attempt.
    for client in ClientId::first(3).skip(1) {
        let mut keys = 0_i32;
        let acquired_at = first_acquisition(&trace, client).0;
        for event in trace.events.iter().take_while(|event| event.at < acquired_at) {
            match event.kind {
                EventKind::KeySet { client: owner, .. } if owner == client => keys += 1,
                EventKind::KeyRemoved { client: owner, reason } if owner == client => {
                    assert!(matches!(reason, LockEndReason::Released), "{reason:?}");
                    keys -= 1;
                }
                EventKind::LockRequested if event.client() == Some(client) => assert_eq!(keys, 0),
                _ => {}
            }
        }
    }
}

#[test]
fn single_clock_jump_causes_lease_overlap() {
    let params = Params {
        service: ServiceKind::Redlock,
        scenario: Scenario::ClockJump,
        ..Params::default()
    };
    let trace = run(params);
    let spans = trace.spans();
    let local_lease = |me| {
        let found =
            spans.iter().find(|span| span.kind == SpanKind::LocalLease && span.client == me);
        found.expect("client should have a local lease")
    };
    let from = local_lease(A).from.max(local_lease(B).from);
    let to = local_lease(A).to.min(local_lease(B).to);
    assert!(from < to);
    assert_eq!(trace.outcome.lease_overlap, to.since(from));

    let servers = |me: ClientId, instant: Time| -> Vec<usize> {
        let held = spans.iter().filter_map(|span| match span.kind {
            SpanKind::Key(server) if span.client == me => {
                (span.from <= instant && instant < span.to).then(|| server.index() + 1)
            }
            _ => None,
        });
        let mut servers: Vec<usize> = held.collect();
        servers.sort_unstable();
        servers
    };
    let jump =
        first_event_time(&trace, |event| matches!(event.kind, EventKind::ServerClockJumped { .. }));
    assert_eq!(jump, first_acquisition(&trace, A).0, "clock should jump when A acquires the lock");
    let before = Time::from_micros(jump.as_micros() - 1);
    assert_eq!((servers(A, before), servers(B, before)), (vec![1, 2, 3], vec![]));
    assert_eq!((servers(A, from), servers(B, from)), (vec![1, 2], vec![3, 4, 5]));
    let jumps: Vec<Node> = trace
        .events
        .iter()
        .filter(|event| matches!(event.kind, EventKind::ServerClockJumped { .. }))
        .map(|event| event.actor)
        .collect();
    assert!(matches!(jumps[..], [Node::Server(server)] if server.number() == 3), "{jumps:?}");
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    assert_eq!((trace.outcome.lost_updates, trace.outcome.late_accepted), (1, 0));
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
