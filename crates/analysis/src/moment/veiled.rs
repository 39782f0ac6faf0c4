//! The moments of a run that has only what A knows. A takes each event at face value.

use locksim_model::{ClientId, Event, EventKind};

use super::{FaultMoment, LockMoment, MOST_STEPS, Meaning, Moment, WorkMoment};
use crate::Run;

/// The moments of a veiled run, in order.
pub fn moments(run: &Run) -> Vec<Moment> {
    let moment = |(index, &Event { at, actor, kind, .. }): (usize, &Event)| {
        Some(Moment { event: index, at, actor, meaning: meaning(kind)?, is_step: true })
    };
    let mut moments: Vec<Moment> = run.trace.events.iter().enumerate().filter_map(moment).collect();
    // A client that polls asks again and again.
    moments.dedup_by(|next, one| next.meaning == one.meaning);
    moments.truncate(MOST_STEPS);
    moments
}

fn meaning(kind: EventKind) -> Option<Meaning> {
    let lock = |moment| Meaning::Lock(ClientId::A, moment);
    let work = |moment| Meaning::Work(ClientId::A, moment);
    let fault = |moment| Meaning::Fault(ClientId::A, moment);
    Some(match kind {
        EventKind::Asked => lock(LockMoment::Asked),
        EventKind::Acquired { token, .. } => lock(LockMoment::Told { token }),
        EventKind::Checked { good: true } => {
            lock(LockMoment::Checked { is_clock_right: true, is_lost_before_write: false })
        }
        EventKind::Read { value, .. } => work(WorkMoment::Read { value, role: None }),
        EventKind::WriteSent { token, .. } => work(WorkMoment::Sent { token, is_slow: false }),
        EventKind::WriteAnswered { accepted } => work(WorkMoment::Answered { accepted }),
        EventKind::GaveUp { why } => {
            work(WorkMoment::GaveUp { why, has_lease: false, has_lock: false })
        }
        EventKind::StartedOver => work(WorkMoment::StartedOver),
        EventKind::Skipped { period, why } => {
            work(WorkMoment::Skipped { period, why, was_too_late: false })
        }
        EventKind::Stopped { releases } => fault(FaultMoment::Stopped { releases }),
        EventKind::Crashed => fault(FaultMoment::Crashed { has_lock: false }),
        _ => return None,
    })
}
