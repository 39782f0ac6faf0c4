//! Proptest strategies for runs in which clients restart. No other strategy draws a restart.

use locksim_model::{
    Anchor, ClientId, Duration, Extent, Fault, FaultKind, FaultList, Start, Target, Time,
};
use locksim_params::Params;
use proptest::prelude::*;
use proptest::sample::select;

use crate::any_setups;

/// Generates durations of up to `max_millis`, of which many are shorter than a round trip.
fn durations(max_millis: u64) -> impl Strategy<Value = Duration> {
    prop_oneof![1 => Just(0), 1 => 0..100_u64, 4 => 0..=max_millis].prop_map(Duration::from_millis)
}

/// Generates a crash or a shutdown of client A or B, after which that client restarts.
fn restarts() -> impl Strategy<Value = Fault> {
    let kind = select(&[FaultKind::Crash, FaultKind::Crash, FaultKind::Shutdown][..]);
    let client = select(&[ClientId::A, ClientId::A, ClientId::B][..]);
    let start = prop_oneof![
        1 => (Just(None), durations(10_000)),
        2 => (select(Anchor::ALL).prop_map(Some), durations(400)),
    ];
    (kind, client, start, durations(8_000)).prop_map(
        |(kind, client, (anchor, offset), downtime)| {
            let start = match anchor {
                Some(anchor) => Start::After { client, anchor, offset },
                None => Start::At(Time::ZERO + offset),
            };
            Fault { kind, target: Target::Client(client), start, extent: Extent::For(downtime) }
        },
    )
}

/// Generates the runs of `setups` as custom runs, with one to three restarts besides their faults.
pub fn with_restarts(setups: impl Strategy<Value = Params>) -> impl Strategy<Value = Params> {
    (setups, proptest::collection::vec(restarts(), 1..=3)).prop_map(|(params, restarts)| {
        let run = params.resolve().to_custom();
        let all = restarts.into_iter().chain(run.params().faults.iter().copied());
        let faults = FaultList::of(all.take(FaultList::MAX)).expect("fault list should have room");
        *run.edit(|params| params.faults = faults).params()
    })
}

/// Generates runs with restarts for every service, workload and library.
pub fn restart_setups() -> impl Strategy<Value = Params> {
    with_restarts(any_setups())
}
