//! Invariants of every run, checked on random setups.

use locksim_model::engine::{OutcomeTracker, World};
use locksim_model::event::{AbortReason, LockEndReason, Observer as _, Version};
use locksim_model::fault::ClockDirection;
use locksim_model::trace::SpanKind;
use locksim_model::{
    ClientId, Event, EventKind, Extent, Fault, Outcome, OutcomeClass, RunEndReason, ServiceKind,
    Start, Time,
};
use locksim_params::Params;
use locksim_test_support::{
    SimulatedRun, custom_setups, run, seconds, seeded, update_setups, with_restarts,
};
use proptest::prelude::*;

/// Runs `world` to completion, and returns its remaining events, end time and waiting clients.
fn finish(mut world: World) -> (Vec<Event>, Time, Vec<ClientId>) {
    let mut events = Vec::new();
    while world.step(&mut events).is_continue() {}
    (events, world.now(), world.run_end().waiting)
}

/// The state of a client process, which can act only while it is running.
#[derive(Clone, Copy, PartialEq, Debug)]
enum ProcessState {
    Running,
    Paused,
    Crashed,
}

/// Returns whether an event happens to a client without any action on its part, such as local lease
/// expiry or a partition.
fn is_external(kind: EventKind) -> bool {
    matches!(
        kind,
        EventKind::LocalLeaseExpired
            | EventKind::Partitioned { .. }
            | EventKind::PartitionHealed { .. }
            | EventKind::StillDisconnected { .. }
            | EventKind::Reconnected
            | EventKind::MessageDelayed { .. }
            | EventKind::ClientClockChanged { .. }
    )
}

/// Generates setups that use a built-in scenario, custom faults, or those and restarts, with equal
/// probability.
fn any_setups() -> impl Strategy<Value = Params> {
    prop_oneof![
        update_setups(),
        custom_setups(ServiceKind::ALL),
        with_restarts(custom_setups(ServiceKind::ALL))
    ]
}

/// Returns an upper bound on the end times of a run's faults.
fn end_of_faults(trace: &SimulatedRun) -> Time {
    let start_time = |fault: &Fault| match fault.start {
        Start::At(at) => Some(at),
        // The fault starts `offset` after one of this client's events.
        Start::After { client, offset, .. } => {
            let client_events = trace.events.iter().filter(|event| event.client() == Some(client));
            client_events.map(|event| event.at + offset).max()
        }
    };
    // If clients compare their clocks, a slew is in effect until it is complete.
    let slew = trace.setup.slew.filter(|_| trace.setup.profile().uses_client_clocks());
    let duration = |fault: &Fault| match (fault.extent, slew) {
        (Extent::By(amount), Some(rate)) => rate.time_to_gain(amount),
        _ => fault.duration(),
    };
    let end_time = |fault: &Fault| start_time(fault).map(|at| at + duration(fault));
    trace.setup.faults.iter().filter_map(end_time).max().unwrap_or(Time::ZERO)
}

/// Returns whether a write replaces another client's write without having read it. The processes of
/// one client all make the same update, so they lose nothing by replacing each other's writes.
fn erases_other_update(trace: &SimulatedRun) -> bool {
    let mut earlier: Vec<(Version, ClientId)> = Vec::new();
    trace.events.iter().any(|event| {
        let EventKind::WriteAccepted { write, version } = event.kind else { return false };
        earlier.push((version, write.client));
        earlier
            .iter()
            .any(|&(version, client)| version > write.base_version && client != write.client)
    })
}

proptest! {
    #![proptest_config(seeded(150))]

    #[test]
    fn same_setup_produces_same_trace(params in any_setups()) {
        prop_assert_eq!(run(params), run(params));
    }

    #[test]
    fn events_are_ordered_and_run_ends_within_10_min_of_last_fault_or_work(
        params in any_setups(),
    ) {
        let trace = run(params);
        prop_assert!(trace.events.is_sorted_by_key(|event| event.at));
        let last_event = trace.events.last().map_or(Time::ZERO, |event| event.at);
        prop_assert!(last_event <= trace.end);
        let work_ends = trace.events.iter().filter_map(|event| match event.kind {
            EventKind::Read { .. } | EventKind::Resumed => Some(event.at + trace.setup.clients[event.client()?].work),
            _ => None,
        });
        // A partition has its last effect when TCP keepalive closes the holder's connection.
        let disconnections = trace.events.iter().filter(|event| {
            matches!(event.kind, EventKind::LockEnded { reason: LockEndReason::Disconnected, .. })
        });
        let effects = work_ends.chain(disconnections.map(|event| event.at));
        prop_assert!(trace.end <= effects.fold(end_of_faults(&trace), Time::max) + seconds(600));
    }

    #[test]
    fn event_count_is_bounded_by_run_duration(params in any_setups()) {
        // In the worst case, a Redlock client makes 20 attempts per second on seven servers.
        let trace = run(params);
        let client_seconds = (trace.end.as_micros() / 1_000_000 + 1) * u64::from(params.clients);
        prop_assert!(trace.events.len() as u64 <= 400 * client_seconds, "{}", trace.events.len());
    }

    #[test]
    fn run_continues_to_limit_unless_all_clients_are_done(params in any_setups()) {
        let trace = run(params);
        let has_terminated = |client| {
            let client_events = trace.events.iter().filter(|event| event.client() == Some(client));
            let mut last_process = client_events.map(|event| event.kind).rev().take_while(|kind| *kind != EventKind::Restarted);
            last_process.any(|kind| {
                matches!(kind, EventKind::Finished | EventKind::Crashed | EventKind::ShutDown { releases: false })
                    || matches!(kind, EventKind::Aborted { reason: AbortReason::SessionEnded | AbortReason::RequestFailed })
            })
        };
        let early = trace.end < Time::ZERO + locksim_test_support::seconds(600);
        // A lock that is stranded in a connection pool also ends the run.
        let is_stranded = trace.setup.profile().is_pooled() && !trace.outcome.waiting.is_empty();
        if early && !is_stranded && !trace.setup.client_ids().all(has_terminated) {
            // When many clients poll many servers, the run reaches the step limit first.
            let (mut world, mut tracker) = (World::new(params.resolve().setup()), OutcomeTracker::default());
            let steps = (0..).take_while(|_| world.step(&mut tracker).is_continue()).count();
            prop_assert_eq!((trace.outcome.ending, steps), (RunEndReason::Truncated, 400_000), "ended at {}", trace.end);
        }
        for client in &trace.outcome.waiting {
            prop_assert!(!has_terminated(*client));
        }
    }

    #[test]
    fn paused_or_crashed_client_emits_no_events(params in any_setups()) {
        let mut states = [ProcessState::Running; ClientId::MAX];
        for event in run(params).trace.events {
            let Some(client) = event.client() else {
                continue;
            };
            let state = &mut states[client.index()];
            match (*state, event.kind) {
                (_, kind) if is_external(kind) => {}
                (_, EventKind::Restarted) => *state = ProcessState::Running,
                (ProcessState::Running, EventKind::Paused { .. }) => *state = ProcessState::Paused,
                (ProcessState::Paused, EventKind::Resumed) => *state = ProcessState::Running,
                (ProcessState::Running | ProcessState::Paused, EventKind::Crashed) => *state = ProcessState::Crashed,
                (ProcessState::Running, _) => {}
                (ProcessState::Paused | ProcessState::Crashed, _) => {
                    prop_assert!(false, "{:?} while {:?}", event, state);
                }
            }
        }
    }

    #[test]
    fn finished_client_emits_no_events(params in any_setups()) {
        let mut done = [false; ClientId::MAX];
        for event in run(params).trace.events {
            if let Some(client) = event.client().filter(|_| !is_external(event.kind)) {
                prop_assert!(!done[client.index()] || event.kind == EventKind::Restarted, "{:?}", event);
                done[client.index()] = event.kind == EventKind::Finished;
            }
        }
    }

    #[test]
    fn client_acquires_reads_and_writes_at_most_once_per_attempt(
        params in any_setups(),
    ) {
        let trace = run(params);
        for client in trace.setup.client_ids() {
            let client_events: Vec<EventKind> = trace
                .events
                .iter()
                .filter(|event| event.client() == Some(client))
                .map(|event| event.kind)
                .collect();
            for client_events in client_events.split(EventKind::begins_attempt) {
            let steps: Vec<u8> = client_events
                .iter()
                .filter_map(|kind| match kind {
                    EventKind::Acquired { .. } => Some(1),
                    EventKind::Read { .. } => Some(2),
                    EventKind::LeaseChecked { .. } => Some(3),
                    EventKind::WriteSent { .. } => Some(4),
                    EventKind::WriteReplyReceived { .. } | EventKind::Aborted { .. } => Some(5),
                    EventKind::Releasing => Some(6),
                    EventKind::Finished => Some(7),
                    _ => None,
                })
                .collect();
            prop_assert!(steps.is_sorted_by(|earlier, later| earlier < later), "{:?}", steps);
            }
        }
    }

    #[test]
    fn aborting_and_checking_client_writes_only_within_local_lease(params in any_setups()) {
        let cautious = Params { abort_on_lease_loss: true, check: true, ..params };
        let cautious = cautious.try_resolve().expect("abort and check should always be valid");
        let mut tracker = OutcomeTracker::default();
        let mut is_clock_behind = [false; ClientId::MAX];
        let mut paused_after_check = [false; ClientId::MAX];
        for event in SimulatedRun::of(&cautious).trace.events {
            if let Some(client) = event.client() {
                let paused = &mut paused_after_check[client.index()];
                match event.kind {
                    EventKind::LeaseChecked { .. } => *paused = false,
                    EventKind::Paused { .. } => *paused = true,
                    // A client cannot detect that its clock is set back or runs slow (see `clocks.rs`).
                    EventKind::ClientClockChanged { direction: ClockDirection::Backward, rate, .. } => {
                        is_clock_behind[client.index()] = cautious.setup().profile().client_clock.follows(rate);
                    }
                    EventKind::WriteSent { .. } if !is_clock_behind[client.index()] => {
                        prop_assert!(tracker.has_local_lease(client) || *paused, "{:?}", event);
                    }
                    _ => {}
                }
            }
            tracker.observe(event);
        }
    }

    #[test]
    fn outcome_tracker_matches_trace_outcome(params in any_setups()) {
        let mut world = World::new(params.resolve().setup());
        let mut tracker = OutcomeTracker::default();
        while world.step(&mut tracker).is_continue() {}
        let outcome = tracker.finish(world.run_end());
        prop_assert_eq!(&outcome, &run(params).outcome);
        prop_assert_eq!(outcome, Outcome::of(params.resolve().setup()));
    }

    #[test]
    fn cloned_world_continues_like_original(params in any_setups(), steps in 0_usize..400) {
        let mut world = World::new(params.resolve().setup());
        for _ in 0..steps {
            let _ = world.step(&mut ());
        }
        prop_assert_eq!(finish(world.clone()), finish(world));
    }

    #[test]
    fn finished_world_stays_finished(params in any_setups()) {
        let mut world = World::new(params.resolve().setup());
        while world.step(&mut ()).is_continue() {}
        let end = world.now();
        let mut events = Vec::new();
        for _ in 0..10 {
            prop_assert!(world.step(&mut events).is_break());
        }
        prop_assert_eq!((world.now(), events), (end, Vec::new()));
    }

    #[test]
    fn spans_are_well_formed_and_disjoint_per_kind_and_client(params in any_setups()) {
        let trace = run(params);
        let mut last_end: Vec<(SpanKind, ClientId, Time)> = Vec::new();
        for span in trace.spans() {
            prop_assert!(span.from <= span.to && span.to <= trace.end, "{:?}", span);
            prop_assert!(trace.setup.client_ids().any(|client| client == span.client), "{:?}", span);
            let same = (span.kind, span.client);
            match last_end.iter_mut().find(|(kind, client, _)| (*kind, *client) == same) {
                Some((.., end)) => {
                    prop_assert!(*end <= span.from, "{:?} begins before {}", span, end);
                    *end = span.to;
                }
                None => last_end.push((span.kind, span.client, span.to)),
            }
        }
    }

    #[test]
    fn outcome_fields_are_consistent(params in any_setups()) {
        let trace = run(params);
        let outcome = &trace.outcome;
        prop_assert!(outcome.late_accepted <= outcome.accepted);
        prop_assert!(outcome.overwritten <= outcome.late_accepted);
        prop_assert_eq!(outcome.late_rejected + outcome.conflicts, outcome.rejected);
        prop_assert_eq!(outcome.stored.is_some(), outcome.accepted > 0);
        // Count the updates in each stored version. A write contains every update that its client
        // read, plus its own.
        let mut update_counts = vec![(Version::default(), 0)];
        for event in &trace.events {
            if let EventKind::WriteAccepted { write, version } = event.kind {
                let read = update_counts.iter().find(|(it, _)| *it == write.base_version).expect("base version should have been stored");
                update_counts.push((version, read.1 + 1));
            }
        }
        let has_every_update = update_counts.last().is_some_and(|(_, count)| *count == outcome.accepted);
        if trace.setup.faults.iter().any(Fault::restarts_client) {
            prop_assert_eq!(outcome.class() == OutcomeClass::Corrupted, erases_other_update(&trace));
        } else {
            prop_assert_eq!(outcome.class() == OutcomeClass::Corrupted, !has_every_update);
        }
        // A late write that is based on the latest value loses no data, but the run is still not
        // safe.
        prop_assert!(outcome.overwritten == 0 || outcome.class() != OutcomeClass::Safe);
    }
}

#[test]
fn proptest_seed_is_reproducible() {
    assert_ne!(ProptestConfig::default().rng_seed, proptest::test_runner::RngSeed::Random);
}
