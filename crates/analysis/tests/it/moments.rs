//! The moments of a run.

use std::mem::discriminant;

use locksim_analysis::annotation::{AnnotatedEvent, Annotation, TenureAnnotation, WorkAnnotation};
use locksim_analysis::{Run, annotate};
use locksim_model::{EventKind, FaultKind, LockEndReason, ServiceKind};
use locksim_params::{Keyword, Query, faults};

fn run(link: &str) -> Run {
    Run::of(Query::parse(link).0.run())
}

/// The example of a kind of fault, with each service.
fn runs_with(kind: FaultKind) -> Vec<Run> {
    let link = |service| {
        format!("service={service}&scenario=custom&work=3&faults={}", faults::example(kind))
    };
    ServiceKind::KEYWORDS.iter().map(|service| run(&link(service))).collect()
}

#[test]
fn each_kind_of_event_that_a_fault_brings_has_a_moment() {
    for kind in FaultKind::ALL {
        let runs = runs_with(*kind);
        let told: Vec<_> = runs
            .iter()
            .flat_map(|run| {
                annotate(run).into_iter().map(|it| discriminant(&run.trace.events[it.event].kind))
            })
            .collect();
        for event in runs.iter().flat_map(|run| &run.trace.events) {
            // The steps around these say enough.
            let is_silent = matches!(event.kind, EventKind::Releasing | EventKind::Finished);
            assert!(
                is_silent || told.contains(&discriminant(&event.kind)),
                "{kind:?}: {:?} has no moment in crates/analysis/src/moment",
                event.kind
            );
        }
    }
}

#[test]
fn each_kind_of_fault_shows_in_the_steps() {
    let is_fault = |moment: AnnotatedEvent| match moment.annotation {
        Annotation::Fault(..) | Annotation::Server(..) => true,
        Annotation::Tenure(_, TenureAnnotation::Ended(end)) => end.reason == LockEndReason::Revoked,
        Annotation::Work(_, WorkAnnotation::WriteSent { is_slow, .. }) => is_slow,
        _ => false,
    };
    for &kind in FaultKind::ALL {
        assert!(
            runs_with(kind).iter().flat_map(annotate).any(is_fault),
            "{kind:?} needs an event in crates/model/src/event.rs, and a moment in crates/analysis/src/moment/fault.rs or server.rs"
        );
    }
}
