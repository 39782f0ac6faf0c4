//! Annotates the events of a run. The step log and the captions are both generated from these
//! annotations.
//!
//! An annotation adds context that the raw event lacks, such as whether a resuming client has lost
//! its lock or how many times its request fails. Each submodule defines one kind of annotation and
//! computes it from the trace.

mod client_view;
mod cursor;
mod fault;
mod lock;
mod omission;
mod server;
mod storage;
mod tenure;
mod work;

pub use cursor::AcquireFailure;
use cursor::TraceCursor;
pub use fault::{FaultAnnotation, PausePhase, Reachability, RestartState, ResumeState};
pub use lock::{ExpiryAwareness, GrantState, LockAnnotation, RenewalSeries};
use locksim_model::event::Node;
use locksim_model::{ClientId, Event, EventKind, RunEndReason, ServerId, Time};
pub use omission::{Omission, OmissionKind, omissions};
pub use server::ServerAnnotation;
pub use storage::{StorageAnnotation, WriteAcceptance, WriteRejection};
pub use tenure::{
    Grant, GrantEffect, GrantKind, Handover, TenureAnnotation, TenureEnd, TenureEndKind,
};
pub use work::{ReadRole, WorkAnnotation};

pub use super::repetition::Repetition;
use super::run::{Overlap, Run};

/// The maximum number of steps in the step log. Later steps are omitted.
const MAX_STEPS: usize = 500;

/// A trace event and its annotation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AnnotatedEvent {
    /// The index of the event in [`Trace::events`](locksim_model::Trace::events). If the annotation
    /// covers several events, this is the first.
    pub event: usize,
    /// When the event occurs.
    pub at: Time,
    /// The node that acts or is affected.
    pub actor: Node,
    /// The interpretation of the event.
    pub annotation: Annotation,
    /// Whether the event appears in the step log. The log omits events that nearby steps already
    /// describe, but the animation may still need a caption for them.
    pub is_step: bool,
}

/// The interpretation of an event in the context of its run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Annotation {
    /// A client requests the lock or learns about its state.
    Lock(ClientId, LockAnnotation),
    /// A client makes progress on its work or aborts it.
    Work(ClientId, WorkAnnotation),
    /// A client fault starts or ends.
    Fault(ClientId, FaultAnnotation),
    /// A client's lock state changes on the service.
    Tenure(ClientId, TenureAnnotation),
    /// A lock server fault starts or ends.
    Server(ServerId, ServerAnnotation),
    /// A job becomes due, or a write reaches storage.
    Storage(StorageAnnotation),
    /// Several jobs or leaders start working at the same time. Only the longest overlap is
    /// reported.
    WorkOverlap(Overlap),
    /// A sequence of repeated events starts here.
    Repetition(Repetition),
    /// The step log has reached its maximum length. After this point, only the first write that
    /// causes a lost update or a duplicate is annotated.
    StepsOmitted,
    /// The run hit a simulation limit, so its outcome is unknown.
    Truncated,
}

/// Returns the annotated events of a run in order.
///
/// An event that occurs on several servers at the same time gets a single annotation. Repeated
/// attempts, job periods and updates are also summarized in one annotation.
pub fn annotate(run: &Run) -> Vec<AnnotatedEvent> {
    if run.is_client_view {
        return client_view::annotate(run);
    }

    let events = &run.trace.events;
    let mut cursor = TraceCursor::new(run);
    let violation = run.first_violating_write().map(|write| write.event);
    let overlap = run.longest_work_overlap();
    let mut annotated = Vec::new();
    let mut steps = omissions(run).len();
    for (index, event) in events.iter().enumerate() {
        let summary = summary_at(run, index, steps);

        let is_shown = steps < MAX_STEPS && !run.repetitions.is_repeat(index);
        let is_informative = is_shown && cursor.is_informative(index);
        let is_wanted = is_informative
            || Some(index) == violation
            || (is_shown && is_needed_for_animation(run, event));
        let own = if is_wanted { annotate_event(&cursor, index) } else { None };
        let is_step = is_informative && summary.is_none();

        let is_last_of_instant = events.get(index + 1).is_none_or(|next| next.at > event.at);
        let overlap_start = match overlap {
            Some(overlap) if overlap.span.from == event.at && is_last_of_instant => {
                Some(Annotation::WorkOverlap(overlap.clone()))
            }
            _ => None,
        };

        for (annotation, is_step) in [(own, is_step), (overlap_start, true), (summary, true)] {
            if let Some(annotation) = annotation {
                annotated.push(AnnotatedEvent {
                    event: index,
                    at: event.at,
                    actor: event.actor,
                    annotation,
                    is_step,
                });
                steps += usize::from(is_step);
            }
        }
        cursor.advance_past(index);
    }
    annotated
}

/// Returns the annotation that stands for the events from `index` on, if they are repeated, omitted
/// or truncated. `steps` is the number of steps that the log has so far.
fn summary_at(run: &Run, index: usize, steps: usize) -> Option<Annotation> {
    let is_last = index + 1 == run.trace.events.len();
    if is_last && run.trace.outcome.ending == RunEndReason::Truncated {
        return Some(Annotation::Truncated);
    }
    match steps {
        ..MAX_STEPS => run.repetitions.repetition_starting_at(index).map(Annotation::Repetition),
        MAX_STEPS => Some(Annotation::StepsOmitted),
        _ => None,
    }
}

/// Returns whether the animation may need an event even if the step log omits it.
fn is_needed_for_animation(run: &Run, event: &Event) -> bool {
    match (event.kind, event.client()) {
        (
            EventKind::Granted { .. } | EventKind::LockEnded { .. } | EventKind::Partitioned { .. },
            _,
        ) => true,
        (EventKind::Renewed { .. }, Some(id)) => {
            run.attempt_at(id, event.at).renewals.first() == Some(&event.at)
        }
        _ => false,
    }
}

fn annotate_event(cursor: &TraceCursor, index: usize) -> Option<Annotation> {
    match cursor.events()[index].actor {
        Node::Client(me) => {
            if let Some(lock) = LockAnnotation::of(cursor, index, me) {
                return Some(Annotation::Lock(me, lock));
            }
            if let Some(work) = WorkAnnotation::of(cursor, index, me) {
                return Some(Annotation::Work(me, work));
            }
            FaultAnnotation::of(cursor, index, me).map(|fault| Annotation::Fault(me, fault))
        }
        Node::Server(server) => {
            if let Some((client, tenure)) = TenureAnnotation::of(cursor, index) {
                return Some(Annotation::Tenure(client, tenure));
            }
            ServerAnnotation::of(cursor, index).map(|fault| Annotation::Server(server, fault))
        }
        Node::Storage => StorageAnnotation::of(cursor, index).map(Annotation::Storage),
    }
}
