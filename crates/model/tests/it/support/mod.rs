//! Helpers and independent oracles for the tests of the model.

pub mod brute_force;
pub mod model_checker;

use locksim_model::search::Bounds;
use locksim_model::{
    ClientId, EventKind, ServiceKind, StorageCheckKind, Time, Trace, WorkloadKind,
};
use locksim_params::{Key, Params, Resolved};
use locksim_test_support::{
    FAST_EXPIRY_SERVICES, at_millis, first_event_time, sample, seconds, small_setups_with,
};

/// Random runs with every key that are short enough for a search without shortcuts.
pub fn search_bases() -> impl Iterator<Item = Resolved> {
    // A search leaves out the fault of a scenario, and with it the form of an outage.
    // `search_agrees.rs` has links of its own for the keys of libraries.
    let is_drawn = |key: &Key| !["outage-mode", "max-session", "tries", "once"].contains(&key.name);
    let bases = sample(small_setups_with(is_drawn)).map(|params| {
        let run = params.resolve();
        run.to_custom().edit(|it| it.faults = run.search_base().faults)
    });
    // A job or a leader goes on working during a fault, so its faults have to be short too.
    let is_brief = |run: &Resolved| {
        // The same goes for services whose takeover takes many steps.
        let (setup, longest) = (run.setup(), run.search_space(Bounds::default()).max_duration());
        setup.workload.kind() == WorkloadKind::Update
            && (FAST_EXPIRY_SERVICES.contains(&setup.service.kind()) || longest <= seconds(15))
            || setup.jitter.is_zero() && longest <= seconds(10)
    };
    bases.filter(is_brief).filter(|run| {
        let trace = Trace::of(*run.setup());
        trace.events.len() < 50 && trace.end < at_millis(600_000)
    })
}

/// The third client.
pub fn c() -> ClientId {
    ClientId::first(3).last().expect("there are three")
}

/// Every service with every policy that it can have.
pub fn services_and_policies() -> impl Iterator<Item = Params> {
    let all = ServiceKind::ALL.iter().flat_map(|&service| {
        StorageCheckKind::ALL.iter().map(move |&storage| Params {
            service,
            storage,
            ..Params::default()
        })
    });
    all.filter(|params| params.supports_policy(params.storage))
}

/// When an event of this kind first happens to a client.
pub fn when(trace: &Trace, me: ClientId, kind: EventKind) -> Time {
    first_event_time(trace, |event| event.client() == Some(me) && event.kind == kind)
}

/// Returns when the service first grants the lock to a client.
pub fn granted(trace: &Trace, me: ClientId) -> Time {
    first_event_time(
        trace,
        |event| matches!(event.kind, EventKind::Granted { client, .. } if client == me),
    )
}

/// When the first write of a client came to the storage.
pub fn arrived(trace: &Trace, me: ClientId) -> Time {
    first_event_time(trace, |event| match event.kind {
        EventKind::WriteAccepted { write, .. } | EventKind::WriteRejected { write, .. } => {
            write.client == me
        }
        _ => false,
    })
}
