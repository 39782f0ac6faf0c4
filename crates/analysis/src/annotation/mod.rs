//! What each event of a run means to a reader. The log and the captions word the same moments.
//!
//! A moment knows what its event does not: that a client which wakes up has lost its lock, or how
//! often a refusal recurs. Each part of this module has the moments of one kind, and finds them.

mod client_view;
mod cursor;
mod fault;
mod lock;
mod server;
mod storage;
mod tenure;
mod work;

pub use cursor::AcquireFailure;
use cursor::TraceCursor;
pub use fault::{FaultAnnotation, PausePhase, Reachability, ResumeState};
pub use lock::{ExpiryAwareness, LockAnnotation, RenewalSeries};
use locksim_model::{ClientId, Event, EventKind, Node, RunEndReason, ServerId, Time};
pub use server::ServerAnnotation;
pub use storage::{StorageAnnotation, WriteAcceptance, WriteRejection};
pub use tenure::{
    Grant, GrantEffect, GrantKind, Handover, StateAtExpiry, TenureAnnotation, TenureEnd,
    TenureEndKind,
};
pub use work::{ReadRole, WorkAnnotation};

pub use super::repetition::Repetition;
use super::repetition::RepetitionIndex;
use super::run::{Overlap, Run};

/// How many steps a run has at the most.
const MAX_STEPS: usize = 500;

/// An event, and what it means.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AnnotatedEvent {
    /// The place of the event in [`Trace::events`](locksim_model::Trace::events). If the moment stands
    /// for several events, it is the first.
    pub event: usize,
    /// When it happens.
    pub at: Time,
    /// Who acts, or to whom it happens.
    pub actor: Node,
    /// What it means.
    pub annotation: Annotation,
    /// Whether it is a step of the log. If not, the steps around it tell enough, but a story that
    /// leaves those out may need it.
    pub is_step: bool,
}

/// What an event means.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Annotation {
    /// A client asks for the lock, or learns something about it.
    Lock(ClientId, LockAnnotation),
    /// A client gets on with its work, or gives it up.
    Work(ClientId, WorkAnnotation),
    /// A fault of a client begins or ends.
    Fault(ClientId, FaultAnnotation),
    /// The service changes its mind about a client.
    Tenure(ClientId, TenureAnnotation),
    /// A fault of a lock server begins or ends.
    Server(ServerId, ServerAnnotation),
    /// The storage expects a write, or decides about one.
    Storage(StorageAnnotation),
    /// Several jobs or leaders are at work from now on. Only the longest such time is told.
    WorkOverlap(Overlap),
    /// The events from here on repeat earlier ones for a while.
    Repetition(Repetition),
    /// The run has too many steps. After this moment, only its first harm follows.
    StepsOmitted,
    /// The run has reached a limit of the model, so its end is not known.
    Truncated,
}

/// The moments of a run, in order. The same thing at several servers at once is one moment, and so
/// are repeated tries, periods and updates.
pub fn annotate(run: &Run) -> Vec<AnnotatedEvent> {
    if run.is_client_view {
        return client_view::annotate(run);
    }
    let (trace, folds, mut history) =
        (&run.trace, RepetitionIndex::of(&run.trace), TraceCursor::new(run));
    let harm = run.first_violating_write().map(|saved| saved.event);
    let overlap = run.longest_work_overlap();
    let (mut moments, mut steps) = (Vec::new(), 0);
    for (index, event) in trace.events.iter().enumerate() {
        let summary = match steps {
            _ if index + 1 == trace.events.len()
                && trace.outcome.ending == RunEndReason::Truncated =>
            {
                Some(Annotation::Truncated)
            }
            MAX_STEPS => Some(Annotation::StepsOmitted),
            ..MAX_STEPS => folds.repetition_starting_at(index).map(Annotation::Repetition),
            _ => None,
        };
        let is_shown = steps < MAX_STEPS && !folds.is_repeat(index);
        let is_news = is_shown && history.is_informative(index);
        let is_wanted = is_news || Some(index) == harm || is_shown && is_key_event(run, event);
        let own = is_wanted.then(|| annotate_event(&history, index)).flatten();
        let is_step = is_news && summary.is_none();
        let is_last_of_instant = trace.events.get(index + 1).is_none_or(|next| next.at > event.at);
        let at_once = overlap
            .filter(|it| it.span.from == event.at && is_last_of_instant)
            .cloned()
            .map(Annotation::WorkOverlap);
        for (meaning, is_step) in [(own, is_step), (at_once, true), (summary, true)] {
            if let Some(annotation) = meaning {
                moments.push(AnnotatedEvent {
                    event: index,
                    at: event.at,
                    actor: event.actor,
                    annotation,
                    is_step,
                });
                steps += usize::from(is_step);
            }
        }
        history.advance_past(index);
    }
    moments
}

/// Whether a story may need an event that the log tells along with others.
fn is_key_event(run: &Run, event: &Event) -> bool {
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

fn annotate_event(history: &TraceCursor, index: usize) -> Option<Annotation> {
    match history.events()[index].actor {
        Node::Client(me) => (LockAnnotation::of(history, index, me)
            .map(|it| Annotation::Lock(me, it)))
        .or_else(|| WorkAnnotation::of(history, index, me).map(|it| Annotation::Work(me, it)))
        .or_else(|| FaultAnnotation::of(history, index, me).map(|it| Annotation::Fault(me, it))),
        Node::Server(server) => TenureAnnotation::of(history, index)
            .map(|(client, it)| Annotation::Tenure(client, it))
            .or_else(|| {
                ServerAnnotation::of(history, index).map(|it| Annotation::Server(server, it))
            }),
        Node::Storage => StorageAnnotation::of(history, index).map(Annotation::Storage),
    }
}
