//! What is true of every run, over random setups.

use locksim_model::{
    AbortReason, ClientId, ClockDirection, Event, EventKind, Fault, LeaseClock, Observer as _,
    Outcome, OutcomeClass, OutcomeTracker, RunEndReason, ServiceKind, SpanKind, Start, Time,
    Version, World,
};
use locksim_params::Params;
use locksim_test_support::{SimulatedRun, custom_setups, run, seconds, update_setups};
use proptest::prelude::*;

/// Lets a world run to its end.
fn finish(mut world: World) -> (Vec<Event>, Time, Vec<ClientId>) {
    let mut events = Vec::new();
    while world.step(&mut events) {}
    (events, world.now(), world.run_end().waiting)
}

/// The state of a client. It can act only while it is awake.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Still {
    Awake,
    Paused,
    Dead,
}

/// Whether an event happens to a client without any action of its own, such as the end of its
/// promise or a cut of its link.
fn is_done_to_it(kind: EventKind) -> bool {
    matches!(
        kind,
        EventKind::LocalLeaseExpired
            | EventKind::Partitioned { .. }
            | EventKind::PartitionHealed { .. }
            | EventKind::MessageDelayed { .. }
            | EventKind::ClientClockChanged { .. }
    )
}

/// Any setup, as often with faults of its own as with those of a scenario.
fn any_setups() -> impl Strategy<Value = Params> {
    prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)]
}

/// A time by which every fault of a run is over.
fn end_of_faults(trace: &SimulatedRun) -> Time {
    let begun = |fault: &Fault| match fault.start {
        Start::At(at) => Some(at),
        // An anchor is reached at an event of its client. The fault begins `offset` later.
        Start::After { client, offset, .. } => {
            let own = trace.events.iter().filter(|event| event.client() == Some(client));
            own.map(|event| event.at + offset).max()
        }
    };
    let ended = |fault: &Fault| begun(fault).map(|at| at + fault.duration());
    trace.setup.faults.iter().filter_map(ended).max().unwrap_or(Time::ZERO)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 100, ..ProptestConfig::default() })]

    #[test]
    fn the_same_setup_gives_the_same_trace(params in any_setups()) {
        prop_assert_eq!(run(params), run(params));
    }

    #[test]
    fn events_come_in_order_and_the_run_ends_within_ten_minutes_of_the_last_fault_or_work(
        params in any_setups(),
    ) {
        let trace = run(params);
        prop_assert!(trace.events.is_sorted_by_key(|event| event.at));
        let last_event = trace.events.last().map_or(Time::ZERO, |event| event.at);
        prop_assert!(last_event <= trace.end);
        let written = trace.events.iter().filter_map(|event| match event.kind {
            EventKind::Read { .. } | EventKind::Resumed => Some(event.at + trace.setup.clients[event.client()?].work),
            _ => None,
        });
        prop_assert!(trace.end <= written.fold(end_of_faults(&trace), Time::max) + seconds(600));
    }

    #[test]
    fn the_number_of_events_is_bounded_by_the_length_of_the_run(params in any_setups()) {
        // At the most a client of Redlock tries twenty times a second on seven servers.
        let trace = run(params);
        let most = (trace.end.as_micros() / 1_000_000 + 1) * u64::from(params.clients);
        prop_assert!(trace.events.len() as u64 <= 400 * most, "{}", trace.events.len());
    }

    #[test]
    fn a_run_goes_on_to_its_limit_unless_every_client_is_done(params in any_setups()) {
        let trace = run(params);
        let over = |client| {
            let own = trace.events.iter().filter(|event| event.client() == Some(client));
            own.map(|event| event.kind).any(|kind| {
                matches!(kind, EventKind::Finished | EventKind::Crashed)
                    || kind == EventKind::Aborted { reason: AbortReason::SessionEnded }
            })
        };
        let early = trace.end < Time::ZERO + locksim_test_support::seconds(600);
        // A lock that is stranded in a pool ends the run too.
        let is_stranded = trace.setup.profile().is_pooled() && !trace.outcome.waiting.is_empty();
        if early && !is_stranded && !trace.setup.client_ids().all(over) {
            // Many clients that poll many servers reach the limit of steps first.
            let (mut world, mut judge) = (World::new(*params.resolve().setup()), OutcomeTracker::default());
            let steps = (0..).take_while(|_| world.step(&mut judge)).count();
            prop_assert_eq!((trace.outcome.ending, steps), (RunEndReason::Truncated, 400_000), "ended at {}", trace.end);
        }
        for client in &trace.outcome.waiting {
            prop_assert!(!over(*client));
        }
    }

    #[test]
    fn a_paused_or_dead_client_sends_nothing_and_reports_nothing(params in any_setups()) {
        let mut states = [Still::Awake; ClientId::MAX];
        for event in run(params).trace.events {
            let Some(client) = event.client() else {
                continue;
            };
            let state = &mut states[client.index()];
            match (*state, event.kind) {
                (_, kind) if is_done_to_it(kind) => {}
                (Still::Awake, EventKind::Paused { .. }) => *state = Still::Paused,
                (Still::Paused, EventKind::Resumed) => *state = Still::Awake,
                (Still::Awake | Still::Paused, EventKind::Crashed) => *state = Still::Dead,
                (Still::Awake, _) => {}
                (Still::Paused | Still::Dead, _) => {
                    prop_assert!(false, "{:?} while {:?}", event, state);
                }
            }
        }
    }

    #[test]
    fn a_client_that_is_done_reports_nothing_more(params in any_setups()) {
        let mut done = [false; ClientId::MAX];
        for event in run(params).trace.events {
            if let Some(client) = event.client().filter(|_| !is_done_to_it(event.kind)) {
                prop_assert!(!done[client.index()], "{:?}", event);
                done[client.index()] = event.kind == EventKind::Finished;
            }
        }
    }

    #[test]
    fn each_client_gets_the_lock_reads_and_writes_once_at_the_most_until_it_begins_again(
        params in any_setups(),
    ) {
        let trace = run(params);
        for client in trace.setup.client_ids() {
            let own: Vec<EventKind> = trace
                .events
                .iter()
                .filter(|event| event.client() == Some(client))
                .map(|event| event.kind)
                .collect();
            for own in own.split(|kind| *kind == EventKind::Retrying) {
            let steps: Vec<u8> = own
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
    fn a_client_that_obeys_and_checks_writes_only_within_its_promise(params in any_setups()) {
        let careful = Params { abort_on_lease_loss: true, check: true, ..params };
        let careful = careful.try_resolve().expect("any client can be careful");
        let mut judge = OutcomeTracker::default();
        let mut is_misled = [false; ClientId::MAX];
        let mut paused_after_check = [false; ClientId::MAX];
        for event in SimulatedRun::of(&careful).trace.events {
            if let Some(client) = event.client() {
                let paused = &mut paused_after_check[client.index()];
                match event.kind {
                    EventKind::LeaseChecked { .. } => *paused = false,
                    EventKind::Paused { .. } => *paused = true,
                    // It cannot see through a wall clock that is set back: `clocks.rs` shows that.
                    EventKind::ClientClockChanged { direction: ClockDirection::Backward, .. } => {
                        is_misled[client.index()] = careful.setup().profile().client_clock == LeaseClock::Wall;
                    }
                    EventKind::WriteSent { .. } if !is_misled[client.index()] => {
                        prop_assert!(judge.has_local_lease(client) || *paused, "{:?}", event);
                    }
                    _ => {}
                }
            }
            judge.observe(event);
        }
    }

    #[test]
    fn a_judge_who_watches_step_by_step_comes_to_the_outcome_of_the_trace(params in any_setups()) {
        let mut world = World::new(*params.resolve().setup());
        let mut judge = OutcomeTracker::default();
        while world.step(&mut judge) {}
        let outcome = judge.finish(world.run_end());
        prop_assert_eq!(&outcome, &run(params).outcome);
        prop_assert_eq!(outcome, Outcome::of(*params.resolve().setup()));
    }

    #[test]
    fn a_world_cloned_halfway_goes_on_like_the_original(params in any_setups(), steps in 0_usize..400) {
        let mut world = World::new(*params.resolve().setup());
        for _ in 0..steps {
            world.step(&mut ());
        }
        prop_assert_eq!(finish(world.clone()), finish(world));
    }

    #[test]
    fn a_world_that_is_over_stays_so(params in any_setups()) {
        let mut world = World::new(*params.resolve().setup());
        while world.step(&mut ()) {}
        let end = world.now();
        let mut more = Vec::new();
        for _ in 0..10 {
            prop_assert!(!world.step(&mut more));
        }
        prop_assert_eq!((world.now(), more), (end, Vec::new()));
    }

    #[test]
    fn spans_are_well_formed_and_those_of_one_kind_and_client_do_not_overlap(params in any_setups()) {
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
    fn the_facts_of_an_outcome_go_together(params in any_setups()) {
        let trace = run(params);
        let outcome = &trace.outcome;
        prop_assert!(outcome.late_accepted <= outcome.accepted);
        prop_assert!(outcome.overwritten <= outcome.late_accepted);
        prop_assert_eq!(outcome.late_rejected + outcome.conflicts, outcome.rejected);
        prop_assert_eq!(outcome.stored.is_some(), outcome.accepted > 0);
        // Each write saves the lines that its client has read, and one more.
        let mut lines = vec![(Version::default(), 0)];
        for event in &trace.events {
            if let EventKind::WriteAccepted { write, version } = event.kind {
                let read = lines.iter().find(|(it, _)| *it == write.base_version).expect("it was stored");
                lines.push((version, read.1 + 1));
            }
        }
        let has_every_line = lines.last().is_some_and(|(_, count)| *count == outcome.accepted);
        prop_assert_eq!(outcome.class() == OutcomeClass::Corrupted, !has_every_line);
        // A late writer that has read the newest data loses nothing, but the run is not safe.
        prop_assert!(outcome.overwritten == 0 || outcome.class() != OutcomeClass::Safe);
    }
}

#[test]
fn the_properties_have_a_seed_that_can_be_given_again() {
    assert_ne!(ProptestConfig::default().rng_seed, proptest::test_runner::RngSeed::Random);
}
