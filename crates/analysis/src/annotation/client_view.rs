//! Annotations for the client view, which shows only what client A observes and believes.

use locksim_model::{ClientId, Event, EventKind, Time};

use super::{
    AnnotatedEvent, Annotation, FaultAnnotation, LockAnnotation, MAX_STEPS, RestartState,
    WorkAnnotation,
};
use crate::Run;

/// Returns the annotated events of a client view in order.
pub fn annotate(run: &Run) -> Vec<AnnotatedEvent> {
    let to_annotated = |(index, &Event { at, actor, kind, .. }): (usize, &Event)| {
        Some(AnnotatedEvent {
            event: index,
            at,
            actor,
            annotation: annotate_event(run, at, kind)?,
            is_step: true,
        })
    };
    let mut annotated: Vec<AnnotatedEvent> =
        run.trace.events.iter().enumerate().filter_map(to_annotated).collect();
    // Collapse the repeated requests of a polling client.
    annotated.dedup_by(|next, previous| next.annotation == previous.annotation);
    annotated.truncate(MAX_STEPS);
    annotated
}

fn annotate_event(run: &Run, at: Time, kind: EventKind) -> Option<Annotation> {
    let lock = |annotation| Annotation::Lock(ClientId::A, annotation);
    let work = |annotation| Annotation::Work(ClientId::A, annotation);
    let fault = |annotation| Annotation::Fault(ClientId::A, annotation);
    Some(match kind {
        EventKind::LockRequested => lock(LockAnnotation::Requested),
        EventKind::Acquired { token, .. } => lock(LockAnnotation::AcquiredInClientView { token }),
        EventKind::LeaseChecked { valid: true } => lock(LockAnnotation::LeaseChecked {
            is_clock_correct: true,
            is_lost_before_write: false,
        }),
        EventKind::Read { value, .. } => work(WorkAnnotation::Read { value, role: None }),
        EventKind::WriteSent { token, .. } => {
            work(WorkAnnotation::WriteSent { token, is_slow: false })
        }
        EventKind::WriteReplyReceived { accepted } => {
            work(WorkAnnotation::WriteReplyReceived { accepted })
        }
        EventKind::Aborted { reason } => {
            work(WorkAnnotation::Aborted { reason, has_lease: false, has_lock: false })
        }
        EventKind::Retrying => work(WorkAnnotation::Retrying),
        EventKind::JobSkipped { period, reason } => {
            work(WorkAnnotation::JobSkipped { period, reason, was_too_late: false })
        }
        EventKind::ShutDown { releases } => fault(FaultAnnotation::ShutDown { releases }),
        EventKind::Crashed => {
            let downtime =
                run.restart_after(run.attempt_at(ClientId::A, at)).map(|end| end.since(at));
            fault(FaultAnnotation::Crashed { has_lock: false, downtime })
        }
        EventKind::Restarted => fault(FaultAnnotation::Restarted(RestartState::Fresh)),
        _ => return None,
    })
}
