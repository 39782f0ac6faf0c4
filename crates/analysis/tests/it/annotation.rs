//! Tests of event annotations.

use std::mem::discriminant;

use locksim_analysis::annotation::{AnnotatedEvent, Annotation, TenureAnnotation, WorkAnnotation};
use locksim_analysis::{Run, annotate};
use locksim_model::event::LockEndReason;
use locksim_model::{EventKind, FaultKind, ServiceKind};
use locksim_params::{Keyword, Query, faults};

fn run(query: &str) -> Run {
    Run::of(Query::parse(query).0.run())
}

/// Returns a short and a long run per service, each with the example fault for `kind`.
fn runs_with(kind: FaultKind) -> Vec<Run> {
    let query = |service, work| {
        format!("service={service}&scenario=custom&work={work}&faults={}", faults::example(kind))
    };
    let services = ServiceKind::KEYWORDS.iter();
    services.flat_map(|service| [3, 15].map(|work| run(&query(service, work)))).collect()
}

#[test]
fn annotates_every_event_kind_in_runs_with_faults() {
    for kind in FaultKind::ALL {
        let runs = runs_with(*kind);
        let annotated: Vec<_> = runs
            .iter()
            .flat_map(|run| {
                annotate(run).into_iter().map(|it| discriminant(&run.trace.events[it.event].kind))
            })
            .collect();
        for event in runs.iter().flat_map(|run| &run.trace.events) {
            // The surrounding steps already cover these events.
            let is_silent = matches!(event.kind, EventKind::Releasing | EventKind::Finished);
            assert!(
                is_silent || annotated.contains(&discriminant(&event.kind)),
                "{kind:?}: {:?} has no annotation in crates/analysis/src/annotation",
                event.kind
            );
        }
    }
}

#[test]
fn every_fault_kind_appears_in_steps() {
    let is_fault = |event: AnnotatedEvent| match event.annotation {
        Annotation::Fault(..) | Annotation::Server(..) => true,
        Annotation::Tenure(_, TenureAnnotation::Ended(end)) => end.reason == LockEndReason::Revoked,
        Annotation::Work(_, WorkAnnotation::WriteSent { is_slow, .. }) => is_slow,
        _ => false,
    };
    for &kind in FaultKind::ALL {
        assert!(
            runs_with(kind).iter().flat_map(annotate).any(is_fault),
            "{kind:?} needs an event in crates/model/src/event.rs and an annotation in crates/analysis/src/annotation/fault.rs or server.rs"
        );
    }
}
