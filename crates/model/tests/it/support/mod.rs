//! Helpers for the model's tests, and reference implementations of the search.

pub mod brute_force;
pub mod model_checker;
pub mod oracle;

use locksim_model::engine::World;
use locksim_model::search::Bounds;
use locksim_model::{
    Anchor, ClientId, EventKind, Fault, ServiceKind, Setup, Start, StorageCheckKind, Time, Trace,
    WorkloadKind,
};
use locksim_params::{Key, Params, Resolved};
use locksim_test_support::{
    A, FAST_EXPIRY_SERVICES, any_setups, at_millis, first_event_time, restart_setups, sample,
    seconds, small_setups_with, sweep,
};

/// Returns the random setups for an invariant of every trace.
pub fn setups_with_and_without_restarts() -> impl Iterator<Item = Params> {
    let restarts = sample(restart_setups()).take(sweep::input_count(2_000));
    sample(any_setups()).take(sweep::input_count(5_000)).chain(restarts)
}

/// Returns base runs for a search. They have random URL parameters, and are short enough to search
/// exhaustively.
pub fn search_bases() -> impl Iterator<Item = Resolved> {
    // Skip `outage-mode`, because it configures the scenario's fault, which a search removes.
    // `search_agrees.rs` has its own queries for the library-specific parameters.
    let is_drawn = |key: &Key| !["outage-mode", "max-session", "tries", "once"].contains(&key.name);
    let bases = sample(small_setups_with(is_drawn)).map(|params| {
        let run = params.resolve();
        run.to_custom().edit(|it| it.faults = run.search_base().faults)
    });
    // Jobs and leaders keep working during a fault, so their faults must be short too.
    let is_brief = |run: &Resolved| {
        // The same applies to services whose failover takes many steps.
        let (setup, max_duration) =
            (run.setup(), run.search_space(Bounds::default()).max_duration());
        setup.workload.kind() == WorkloadKind::Update
            && (FAST_EXPIRY_SERVICES.contains(&setup.service.kind()) || max_duration <= seconds(15))
            || setup.jitter.is_zero() && max_duration <= seconds(10)
    };
    bases.filter(is_brief).filter(|run| {
        let trace = Trace::of(run.setup());
        trace.events.len() < 50 && trace.end < at_millis(600_000)
    })
}

/// Returns every supported combination of service and storage policy.
pub fn services_and_policies() -> impl Iterator<Item = Params> {
    let all = ServiceKind::ALL.iter().flat_map(|&service| {
        StorageCheckKind::ALL.iter().map(move |&storage| Params {
            service,
            storage,
            ..Params::default()
        })
    });
    all.filter(|params| params.supports_storage_check(params.storage))
}

/// Returns the time of a client's first event of the given kind.
pub fn event_time(trace: &Trace, me: ClientId, kind: EventKind) -> Time {
    first_event_time(trace, |event| event.client() == Some(me) && event.kind == kind)
}

/// Returns when the service first grants the lock to a client.
pub fn grant_time(trace: &Trace, me: ClientId) -> Time {
    first_event_time(
        trace,
        |event| matches!(event.kind, EventKind::Granted { client, .. } if client == me),
    )
}

/// Returns when a client's first write arrives at storage.
pub fn write_arrival_time(trace: &Trace, me: ClientId) -> Time {
    first_event_time(trace, |event| match event.kind {
        EventKind::WriteAccepted { write, .. } | EventKind::WriteRejected { write, .. } => {
            write.client == me
        }
        _ => false,
    })
}

/// Returns how many steps a run takes, either as it is or with the longest pause of A, whichever is
/// more. It counts the steps without running the search.
pub fn max_steps(resolved: &Resolved) -> usize {
    let duration = resolved.search_space(Bounds::default()).max_duration();
    let pause = Fault::pause(A, duration).with_start(Start::at_anchor(A, Anchor::Work));
    let setup = *resolved.setup();
    let paused = setup.with_faults(setup.faults.with(pause).expect("fault list should have room"));
    let steps = |setup: Setup| {
        let mut world = World::new(&setup);
        (0..).take_while(|_| world.step(&mut ()).is_continue()).count()
    };
    steps(setup).max(steps(paused))
}

/// Returns whether this sweep can afford to try every fault schedule of `run`. The cost grows with
/// the cube of the steps, because a fault can start and end at each of them.
pub fn is_affordable(run: &Resolved) -> bool {
    sweep::includes_size(max_steps(run), 100)
}
