//! The moments of a run that has only what A knows. A takes each event at face value.

use locksim_model::{ClientId, Event, EventKind};

use super::{
    AnnotatedEvent, Annotation, FaultAnnotation, LockAnnotation, MAX_STEPS, WorkAnnotation,
};
use crate::Run;

/// The moments of a veiled run, in order.
pub fn annotate(run: &Run) -> Vec<AnnotatedEvent> {
    let moment = |(index, &Event { at, actor, kind, .. }): (usize, &Event)| {
        Some(AnnotatedEvent {
            event: index,
            at,
            actor,
            annotation: annotate_event(kind)?,
            is_step: true,
        })
    };
    let mut moments: Vec<AnnotatedEvent> =
        run.trace.events.iter().enumerate().filter_map(moment).collect();
    // A client that polls asks again and again.
    moments.dedup_by(|next, one| next.annotation == one.annotation);
    moments.truncate(MAX_STEPS);
    moments
}

fn annotate_event(kind: EventKind) -> Option<Annotation> {
    let lock = |moment| Annotation::Lock(ClientId::A, moment);
    let work = |moment| Annotation::Work(ClientId::A, moment);
    let fault = |moment| Annotation::Fault(ClientId::A, moment);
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
        EventKind::Crashed => fault(FaultAnnotation::Crashed { has_lock: false }),
        _ => return None,
    })
}
