//! Tests of clients that start a new process after a crash or a shutdown.

use locksim_model::activity::{Activity, Blocker};
use locksim_model::event::{LockEndReason, LockValue, Token, Version};
use locksim_model::{
    Anchor, ClientId, Duration, Event, EventKind, Extent, Fault, FaultKind, FaultList, Generation,
    Interval, OutcomeClass, ProcessId, RunEndReason, ServiceKind, Start, Time, Trace, WorkloadKind,
};
use locksim_params::{Keyword as _, Params, Scenario, presets};
use locksim_test_support::{
    A, B, SimulatedRun, at_millis, has_event, lock_end_time, millis, query_string, resolve_query,
    restart_setups, run, run_query, sample, seconds, sweep, write_results,
};
use proptest::prelude::*;

use crate::support::event_time;

/// One service of each protocol.
const PROTOCOLS: [&str; 4] = ["etcd", "redis", "kubernetes", "postgres"];

fn custom(query: &str) -> SimulatedRun {
    run_query(&format!("scenario=custom&{query}"))
}

/// Iterates over the events of client A after its first restart.
fn after_restart(trace: &Trace) -> impl Iterator<Item = &Event> {
    let own = trace.events.iter().filter(|event| event.client() == Some(A));
    own.filter(|event| event.generation > Generation::FIRST)
}

/// Returns when a restarted client A first acquires the lock, and with which token.
fn reacquisition(trace: &Trace) -> Option<(Time, Option<Token>)> {
    after_restart(trace).find_map(|event| match event.kind {
        EventKind::Acquired { token, .. } => Some((event.at, token)),
        _ => None,
    })
}

/// What one process has learned since it started.
#[derive(Clone, Copy, Default)]
struct Knowledge {
    generation: Generation,
    started_at: Time,
    has_requested: bool,
    grant: Option<(Option<Token>, Option<LockValue>)>,
    read: Option<Version>,
    unanswered_writes: u32,
}

/// Asserts that each step of a process follows from its own earlier steps.
fn assert_acts_on_own_knowledge(trace: &Trace, query: &str) {
    let mut clients = [Knowledge::default(); ClientId::MAX];
    for (index, event) in trace.events.iter().enumerate() {
        let Some(client) = event.client() else { continue };
        let known = &mut clients[client.index()];
        let is_justified = match event.kind {
            EventKind::Restarted => {
                let generation = known.generation.next();
                *known = Knowledge { generation, started_at: event.at, ..Knowledge::default() };
                true
            }
            EventKind::LockRequested => {
                known.has_requested = true;
                true
            }
            EventKind::Acquired { token, value, .. } => {
                known.grant = Some((token, value));
                known.has_requested && event.at >= known.started_at + trace.setup.latency * 2
            }
            EventKind::Renewed { .. } | EventKind::LocalLeaseExpired => known.grant.is_some(),
            EventKind::Read { version, .. } => {
                known.read = Some(version);
                let served = trace.causes.reads.iter().find(|read| read.event == index);
                known.grant.is_some()
                    && served.is_some_and(|read| read.served_at >= known.started_at)
            }
            EventKind::WriteSent { token, base_version } => {
                known.unanswered_writes += 1;
                known.grant.is_some_and(|(granted, _)| granted == token)
                    && base_version == known.read.unwrap_or_default()
            }
            EventKind::WriteReplyReceived { .. } => known
                .unanswered_writes
                .checked_sub(1)
                .map(|left| known.unanswered_writes = left)
                .is_some(),
            _ => true,
        };
        assert!(is_justified && event.generation == known.generation, "{query}\n{event:?}");
    }
}

/// Asserts that a restarted process has a grant, a session and a lock value of its own.
fn assert_acquires_own_lock(trace: &Trace, query: &str) {
    // These grant a lock without an event, or to a waiter whose session is gone.
    let rules = trace.setup.client_rules;
    let may_lack_grant = has_event(trace, |kind| {
        matches!(
            kind,
            EventKind::SplitBrainBegan { .. }
                | EventKind::WaiterRemoved { .. }
                | EventKind::KeySet { .. }
        )
    });
    let mut owners: Vec<ProcessId> = Vec::new();
    let mut values: Vec<(LockValue, ProcessId)> = Vec::new();
    for event in &trace.events {
        match (event.kind, event.client()) {
            (EventKind::Granted { client, .. }, _) => owners.push(event.process_of(client)),
            (EventKind::LockInherited { client }, _) => {
                assert!(rules.keeps_identity(), "{query}");
                owners.push(event.process_of(client));
            }
            (EventKind::Acquired { value, .. }, Some(client)) => {
                let process = event.process_of(client);
                assert!(may_lack_grant || owners.contains(&process), "{query}\n{event:?}");
                let is_reused = |&(other, owner): &_| Some(other) == value && owner != process;
                assert!(!values.iter().any(is_reused), "{query}\n{event:?}");
                values.extend(value.map(|value| (value, process)));
            }
            _ => {}
        }
    }
}

#[test]
fn restarted_process_uses_nothing_of_its_predecessor() {
    let mut hits = 0;
    for params in sample(restart_setups()).take(sweep::input_count(5_000)) {
        let trace = run(params);
        let query = query_string(&params);
        assert_acts_on_own_knowledge(&trace, &query);
        assert_acquires_own_lock(&trace, &query);
        hits += usize::from(reacquisition(&trace).is_some());
    }
    assert!(hits >= sweep::min_hits(1_000), "{hits}");
}

#[test]
fn fault_lasts_until_its_restart_and_so_does_the_run() {
    let overtaken = *resolve_query(
        "scenario=custom&work=3&faults=partition:A-service:0.5:4,stop:A:1:2,crash:A:1.5",
    )
    .params();
    for params in sample(restart_setups()).take(sweep::input_count(5_000)).chain([overtaken]) {
        let trace = run(params);
        for observed in
            trace.causes.faults.iter().filter(|observed| observed.fault.restarts_client())
        {
            let end =
                observed.end_event.map(|index| (trace.events[index].kind, trace.events[index].at));
            let is_cut_short = end.is_none() && trace.outcome.ending == RunEndReason::Truncated;
            // A crash for good during a shutdown cancels its restart.
            let is_canceled = end.is_none()
                && observed.fault.kind == FaultKind::Shutdown
                && trace.causes.faults.iter().any(|crash| {
                    (crash.fault.kind, crash.fault.target)
                        == (FaultKind::Crash, observed.fault.target)
                        && !crash.fault.restarts_client()
                        && observed.event < crash.event
                });
            assert!(
                is_cut_short
                    || is_canceled
                    || end == Some((EventKind::Restarted, observed.span.to)),
                "{}",
                query_string(&params)
            );
        }
    }
}

#[test]
fn update_that_crashes_during_its_work_and_restarts_loses_nothing() {
    let inputs = (0..500_u64, 0..40_000_u64, 2..=5_u8, any::<u32>());
    for (offset, downtime, clients, seed) in sample(inputs).take(sweep::input_count(300)) {
        let start = Start::After { client: A, anchor: Anchor::Work, offset: millis(offset) };
        let crash = Fault { start, extent: Extent::For(millis(downtime)), ..Fault::crash(A) };
        for &service in ServiceKind::ALL {
            let params = Params {
                service,
                scenario: Scenario::Custom,
                faults: FaultList::from([crash]),
                clients,
                seed,
                ..Params::default()
            };
            let outcome = run(params).trace.outcome;
            let result = (outcome.class(), outcome.accepted);
            assert_eq!(result, (OutcomeClass::Safe, clients.into()), "{}", query_string(&params));
        }
    }
}

#[test]
fn new_process_waits_for_the_lease_of_its_predecessor() {
    for &service in ServiceKind::ALL {
        let defaults = presets::service_defaults(service);
        if !defaults.resolve().setup().profile().has_lease() {
            continue;
        }
        let name = service.keyword();
        let trace = custom(&format!("service={name}&starts=0,100&faults=crash:A:0.3:1"));
        let expiry = lock_end_time(&trace, A, LockEndReason::Expired);
        let wait = Interval { from: at_millis(1_400), to: at_millis(4_900) };
        let activities: Vec<_> =
            trace.causes.activities_in(A, wait).map(|own| own.activity).collect();
        assert_eq!(activities, [Activity::Waiting(Blocker::Holder(A))], "{name}");
        assert!(reacquisition(&trace).is_some_and(|(at, _)| at > expiry), "{name}");
        assert_eq!(trace.causes.lock_ends[0].holder_activity, Activity::Dead, "{name}");
        assert_eq!(trace.outcome.held_by_dead, expiry.since(at_millis(300)), "{name}");
    }
}

#[test]
fn reentrant_lock_does_not_admit_the_new_process() {
    let trace = custom("library=redisson&lease=6&starts=0,100&faults=crash:A:0.3:1");
    assert!(reacquisition(&trace).is_some_and(|(at, _)| at > at_millis(6_000)));
}

#[test]
fn kernel_closes_the_old_connection_when_a_partition_heals() {
    let trace =
        custom("service=postgres&starts=0,100&faults=partition:A-service:0.2:5,crash:A:0.3:1");
    let closed = lock_end_time(&trace, A, LockEndReason::Disconnected);
    assert!((at_millis(5_200)..at_millis(7_000)).contains(&closed));
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
}

#[test]
fn leader_campaigns_again_and_can_take_over() {
    for service in PROTOCOLS {
        let trace =
            custom(&format!("service={service}&workload=leader&faults=crash:A:1:2,crash:B:20"));
        assert!(reacquisition(&trace).is_some(), "{service}");
        assert_eq!(
            (trace.outcome.stored, trace.outcome.class()),
            (Some(A), OutcomeClass::Safe),
            "{service}"
        );
    }
}

#[test]
fn job_waits_until_it_is_next_due() {
    for service in PROTOCOLS {
        let trace = custom(&format!(
            "service={service}&workload=cron&every=10&faults=crash:A:0.3:12,crash:B:5"
        ));
        let due =
            after_restart(&trace).find(|event| matches!(event.kind, EventKind::JobDue { .. }));
        assert_eq!(due.map(|event| event.at), Some(at_millis(20_000)), "{service}");
        assert_eq!(trace.outcome.stored, Some(A), "{service}");
    }
}

#[test]
fn fixed_delay_counts_from_the_restart() {
    let trace =
        custom("library=shedlock&schedule=fixed-delay&every=10&lease=5&faults=crash:A:0.3:2");
    let due = after_restart(&trace).find(|event| matches!(event.kind, EventKind::JobDue { .. }));
    assert_eq!(due.map(|event| event.at), Some(at_millis(12_300)));
}

#[test]
fn update_is_repeated_unless_its_write_was_confirmed() {
    for service in PROTOCOLS {
        for (start, writes) in [("write~0.01", 2), ("unlock", 1)] {
            let trace = custom(&format!("service={service}&faults=crash:A:{start}:1"));
            let own = write_results(&trace).into_iter().filter(|write| *write == (A, true));
            assert_eq!(
                (own.count(), trace.outcome.class()),
                (writes, OutcomeClass::Safe),
                "{service} {start}"
            );
        }
    }
}

#[test]
fn pause_hang_and_leak_end_with_their_process() {
    for fault in ["pause:A:0.2:60", "hang:A:0.2", "leak:A:0", "pause:A:0.5:60", "hang:A:0.5:60"] {
        let trace = custom(&format!("faults={fault},crash:A:0.3:1"));
        assert!(trace.end < at_millis(8_000), "{fault}");
        assert_eq!(write_results(&trace), [(B, true), (A, true)], "{fault}");
        assert!(
            trace.causes.faults.iter().all(|observed| observed.span.to == at_millis(1_300)),
            "{fault}"
        );
    }
}

#[test]
fn partition_and_clock_outlast_a_restart() {
    let partitioned = custom("faults=partition:A-service:0.2:20,crash:A:0.3:1");
    assert!(reacquisition(&partitioned).is_some_and(|(at, _)| at > at_millis(20_200)));

    let ahead = custom("service=shedlock&starts=0,100&faults=jump:A:0.2:60,crash:A:0.3:1");
    assert!(reacquisition(&ahead).is_some_and(|(at, _)| at < at_millis(1_400)));
}

#[test]
fn delayed_write_of_the_old_process_is_late_while_the_new_one_holds_the_lock() {
    let faults = "work=3&faults=delay:A-storage:0:4,crash:A:3.2:1";
    // Both processes make the same single update, so neither erases anything.
    let update = custom(&format!("service=postgres&starts=0,100&{faults}")).trace.outcome;
    assert_eq!((update.late_accepted, update.lost_updates, update.accepted), (1, 0, 3));

    let leader =
        custom(&format!("service=postgres&workload=leader&starts=0,100&{faults}")).trace.outcome;
    assert_eq!((leader.late_accepted, leader.lost_updates), (1, 1));

    let fenced =
        custom("storage=fencing&fence-reads=on&starts=0,100&work=3&faults=delay:A-storage:0:5,crash:A:3.2:1")
            .trace
            .outcome;
    assert_eq!((fenced.late_rejected, fenced.conflicts), (1, 0));
}

#[test]
fn restart_counts_from_when_a_paused_client_handles_its_shutdown() {
    let trace = custom("faults=pause:A:0.2:3,stop:A:1:1");
    assert_eq!(event_time(&trace, A, EventKind::Restarted), at_millis(4_200));
}

#[test]
fn shutdown_that_cannot_release_is_cut_short_by_the_restart() {
    let trace = custom("starts=0,100&faults=partition:A-service:0.2:2,stop:A:0.3:1");
    assert_eq!(event_time(&trace, A, EventKind::Restarted), at_millis(1_300));
    assert!(lock_end_time(&trace, A, LockEndReason::Expired) > at_millis(5_000));
}

#[test]
fn client_that_is_down_or_has_finished_does_not_crash() {
    for faults in ["crash:A:0.3,crash:A:1:1", "crash:A:5:1"] {
        let trace = custom(&format!("starts=0,10&faults={faults}"));
        assert!(!has_event(&trace, |kind| kind == EventKind::Restarted), "{faults}");
    }
}

#[test]
fn only_a_library_with_a_stable_identity_inherits_its_lock() {
    for (library, inherits) in [
        ("library=patroni", true),
        ("library=client-go", true),
        ("library=client-go&manager=on", false),
        ("service=kubernetes&workload=leader&lease=15", false),
        ("library=etcd&workload=leader", false),
    ] {
        let trace = custom(&format!("{library}&faults=crash:A:1:2"));
        let inherited = has_event(&trace, |kind| kind == EventKind::LockInherited { client: A });
        let is_prompt = reacquisition(&trace)
            .is_some_and(|(at, token)| at < at_millis(3_200) && token == Some(Token::FIRST));
        assert_eq!((inherited, is_prompt), (inherits, inherits), "{library}");
        assert_eq!(trace.outcome.downtime < seconds(3), inherits, "{library}");
    }
}

#[test]
fn time_in_which_every_client_is_down_is_no_downtime_and_no_deadlock() {
    for &workload in WorkloadKind::ALL {
        let query = format!("workload={}&faults=crash:A:0.3:1h,crash:B:0.3", workload.keyword());
        let outcome = custom(&query).trace.outcome;
        assert_eq!((outcome.ending, outcome.stored), (RunEndReason::Complete, Some(A)), "{query}");
        assert!(outcome.downtime < Duration::from_secs(61), "{query}");
    }
}
