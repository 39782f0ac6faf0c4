//! The moments of a run.

use std::mem::discriminant;

use locksim_analysis::moment::{FaultMoment, Meaning, Moment, TurnMoment, Waking, WorkMoment};
use locksim_analysis::{Run, moments};
use locksim_model::{Ended, EventKind, FaultKind, ServiceKind};
use locksim_params::Query;
use locksim_view::text::{Voice, log, say};

use crate::support::{any_setups, sample, sweep};

fn run(link: &str) -> Run {
    Run::of(Query::parse(link).0.params)
}

/// The example of a kind of fault, with each service.
fn runs_with(kind: FaultKind) -> Vec<Run> {
    let link = |service| {
        format!("service={service}&scenario=custom&work=3&faults={}", kind.rules().example)
    };
    ServiceKind::WORDS.iter().map(|service| run(&link(service))).collect()
}

#[test]
fn a_client_that_wakes_up_is_one_moment_in_two_voices() {
    for (link, waking, caption) in [
        ("pause=8", Waking::Mistaken, "A wakes up, and thinks the lock is still its own."),
        ("pause=3", Waking::InTime, "A wakes up in time."),
    ] {
        let run = run(link);
        let is_it = |meaning: &Meaning| matches!(meaning, Meaning::Fault(_, FaultMoment::Woke(it)) if *it == waking);
        let moment = moments(&run).into_iter().find(|it| is_it(&it.meaning)).expect(link);
        let said = [Voice::Log, Voice::Caption].map(|voice| say(&moment, voice, run.setup()));
        assert_eq!(said, ["A wakes up and goes on.", caption].map(|it| Some(it.into())));
    }
}

#[test]
fn the_log_has_one_line_for_each_step() {
    for run in sample(any_setups()).take(sweep::inputs(200)).map(Run::of) {
        let steps = moments(&run).into_iter().filter(|moment| moment.is_step);
        assert!(steps.map(|it| it.event).eq(log(&run).iter().map(|line| line.event)));
    }
}

#[test]
fn each_kind_of_event_that_a_fault_brings_has_a_moment() {
    for kind in FaultKind::ALL {
        let runs = runs_with(*kind);
        let told: Vec<_> = runs
            .iter()
            .flat_map(|run| {
                moments(run).into_iter().map(|it| discriminant(&run.trace.events[it.event].kind))
            })
            .collect();
        for event in runs.iter().flat_map(|run| &run.trace.events) {
            // The steps around these say enough.
            let is_silent = matches!(event.kind, EventKind::Releasing | EventKind::Finished);
            assert!(
                is_silent || told.contains(&discriminant(&event.kind)),
                "{kind:?}: {:?} has no moment in src/analysis/moment",
                event.kind
            );
        }
    }
}

#[test]
fn each_kind_of_fault_shows_in_the_steps() {
    let is_fault = |moment: Moment| match moment.meaning {
        Meaning::Fault(..) | Meaning::Server(..) => true,
        Meaning::Turn(_, TurnMoment::Ended(end)) => end.why == Ended::Revoked,
        Meaning::Work(_, WorkMoment::Sent { is_slow, .. }) => is_slow,
        _ => false,
    };
    for &kind in FaultKind::ALL {
        assert!(
            runs_with(kind).iter().flat_map(moments).any(is_fault),
            "{kind:?} needs an event in src/sim/event.rs, and a moment in src/analysis/moment/fault.rs or server.rs"
        );
    }
}
