//! The last step of a causal chain: how a client's work ends, and what storage does with it.

use locksim_model::event::{AbortReason, RejectReason, Write};
use locksim_model::{Event, EventKind, StorageCheckKind, Time};

use super::step::{Ending, NearMissReason, Step, StepKind, StopReason, TokenPair, WriterState};
use crate::run::{AcceptedWrite, ClientAttempt, RejectedWrite, Run};

/// Returns the attempt in which a write was sent.
pub(super) fn sender<'a>(run: &'a Run, write: &Write) -> &'a ClientAttempt {
    // Without latency, the next attempt can start at the very time of the write.
    let mut attempts = run.attempts().filter(|attempt| attempt.id == write.client);
    let attempt = attempts.find(|attempt| attempt.write_sent_at >= Some(write.sent_at));
    attempt.unwrap_or(run.first_attempt(write.client))
}

pub(super) fn is_sent_in(run: &Run, write: &Write, attempt: &ClientAttempt) -> bool {
    write.client == attempt.id && std::ptr::eq(sender(run, write), attempt)
}

/// Returns the accepted writes that `accepted` replaces without having read them, oldest first.
pub(super) fn unread_writes<'a>(run: &'a Run, accepted: &AcceptedWrite) -> &'a [AcceptedWrite] {
    let writes = &run.accepted_writes;
    let read = writes.partition_point(|other| other.version <= accepted.write.base_version);
    let earlier = writes.partition_point(|other| other.event < accepted.event);
    writes.get(read..earlier).filter(|_| accepted.write.period.is_none()).unwrap_or_default()
}

fn writer_state(run: &Run, write: &Write, arrival: Time) -> WriterState {
    let attempt = sender(run, write);
    let lost_at = attempt.lock_lost_at.filter(|lost| *lost <= arrival);
    let was_paused = |lost: Time| {
        let stale =
            attempt.lease_expired_at.map_or(lost, |expiry| expiry.min(lost))..=write.sent_at;
        run.trace.events.iter().any(|event| {
            (event.client(), event.kind) == (Some(write.client), EventKind::Resumed)
                && stale.contains(&event.at)
        })
    };
    if run.is_slow_write(write, arrival) {
        WriterState::Delayed
    } else if lost_at.is_some_and(was_paused) {
        WriterState::Resumed
    } else if lost_at.is_some()
        && run.setup().profile().has_lease()
        && !run.setup().clients[write.client].checks_lease
        && run.is_local_lease_expired(write.client, write.sent_at)
    {
        WriterState::IgnoresExpiry
    } else {
        WriterState::Unaware
    }
}

/// Returns the step in which `accepted` replaces `victim`.
pub(super) fn overwrite(run: &Run, accepted: &AcceptedWrite, victim: &AcceptedWrite) -> Step {
    let (write, is_fenced) =
        (accepted.write, run.setup().check.kind() == StorageCheckKind::Fencing);
    let writer = if sender(run, &write).tenure > sender(run, &victim.write).tenure {
        WriterState::Successor(victim.write.client)
    } else {
        writer_state(run, &write, accepted.at)
    };
    let tokens = victim.write.token.zip(write.token).filter(|_| is_fenced);
    let tokens = tokens.map(|(earlier, later)| TokenPair { earlier, later });
    let ending = Ending::Overwrite { writer, victim: victim.write.client, tokens };
    Step { event: accepted.event, kind: StepKind::Ending(write.client, ending) }
}

pub(super) fn duplicate(run: &Run, email: &AcceptedWrite) -> Step {
    let ending = Ending::Duplicate(writer_state(run, &email.write, email.at));
    Step { event: email.event, kind: StepKind::Ending(email.write.client, ending) }
}

pub(super) fn rejection(run: &Run, rejected: &RejectedWrite) -> Step {
    let last = run.accepted_writes.iter().rfind(|last| last.event < rejected.event);
    let writer = match (rejected.reason, last.map(|last| sender(run, &last.write))) {
        (RejectReason::VersionMismatch { .. }, Some(last))
            if last.tenure < sender(run, &rejected.write).tenure =>
        {
            WriterState::Successor(last.id)
        }
        _ => writer_state(run, &rejected.write, rejected.at),
    };
    let ending = Ending::Rejection(writer, *rejected);
    Step { event: rejected.event, kind: StepKind::Ending(rejected.write.client, ending) }
}

/// Returns the step for a write that arrives after its sender has lost the lock, in a run without a
/// lost update or a duplicate.
pub(super) fn harmless_write(run: &Run, accepted: &AcceptedWrite) -> Step {
    let (write, at) = (accepted.write, accepted.at);
    let next_tenure = sender(run, &write).tenure.map(|index| index + 1);
    let successors = || run.attempts().filter(|other| other.tenure >= next_tenure);
    let is_alone = successors().all(|next| next.acquired_at > Some(at));
    let next_reader = (run.reads.iter())
        .find(|read| successors().any(|next| next.read_at == Some(read.received_at)))
        .filter(|read| read.served_at >= at && read.client != write.client);
    // No client waits for the lock of a job, so nothing has to keep one out.
    let is_alone = is_alone && write.period.is_none();
    let reason = if is_alone && run.lock_delays.iter().any(|delay| delay.contains(at)) {
        NearMissReason::LockDelay
    } else if is_alone && run.service_faults.iter().any(|fault| fault.span.contains(at)) {
        NearMissReason::ServerDown
    } else {
        next_reader
            .map_or(NearMissReason::NoConflict, |read| NearMissReason::BeforeRead(read.client))
    };
    let ending = Ending::HarmlessWrite(writer_state(run, &write, at), reason);
    Step { event: accepted.event, kind: StepKind::Ending(write.client, ending) }
}

/// Returns the index of the event in which a holder aborts, and what stops it.
fn stop(run: &Run, attempt: &ClientAttempt) -> Option<(usize, StopReason)> {
    let (at, reason) = attempt.aborted.filter(|(_, reason)| !reason.was_waiting())?;
    let is_own = |event: &&Event| event.client() == Some(attempt.id);
    let index = run.next_event(0, |event| {
        is_own(&event) && (event.at, event.kind) == (at, EventKind::Aborted { reason })
    })?;
    let setup = run.setup();
    let confirmed_at = attempt.renewals.last().copied().or(attempt.acquired_at)?;
    let is_past_deadline = setup.renewal_deadline().is_some_and(|limit| confirmed_at + limit <= at);
    let signal = run.trace.events[..index].iter().rev().filter(is_own).find_map(|event| {
        Some(match event.kind {
            EventKind::LossDetected { .. } if setup.profile().is_timed_by_waiters() => {
                StopReason::RenewalDeadline
            }
            EventKind::LossDetected { assumed: false, .. } => StopReason::Notified,
            EventKind::LossDetected { .. } if is_past_deadline => StopReason::RenewalDeadline,
            EventKind::LossDetected { .. } | EventKind::Acquired { .. } => StopReason::Timeout,
            EventKind::SessionSuspended if event.at == at => StopReason::Disconnected,
            EventKind::LocalLeaseExpired if setup.profile().has_lease() => StopReason::LocalExpiry,
            _ => return None,
        })
    });
    let reason = match reason {
        AbortReason::StorageTimeout => StopReason::NoReply,
        AbortReason::SessionSuspended => StopReason::Disconnected,
        AbortReason::LeaseCheckFailed if run.is_local_lease_expired(attempt.id, at) => {
            StopReason::LocalExpiry
        }
        _ => signal?,
    };
    Some((index, reason))
}

/// Returns the step in which a holder aborts its work or steps down, if it does.
pub(super) fn abort(run: &Run, attempt: &ClientAttempt) -> Option<Step> {
    let (event, reason) = stop(run, attempt)?;
    let has_lock = run.holds_lock(attempt.id, run.trace.events[event].at);
    Some(Step { event, kind: StepKind::Ending(attempt.id, Ending::Abort { reason, has_lock }) })
}

/// Returns the step in which a former holder works beside the next one, from the time `from` on.
pub(super) fn keeps_working(run: &Run, attempt: &ClientAttempt, from: Time) -> Option<Step> {
    let resumes = |event: &Event| {
        (event.at, event.client(), event.kind) == (from, Some(attempt.id), EventKind::Resumed)
    };
    let resumed = run.next_event(0, resumes);
    let stop = stop(run, attempt);
    // The step ends with whatever ends the client's work.
    let last_act = run.trace.events.iter().rposition(|event| {
        event.client() == Some(attempt.id)
            && (from..=attempt.hold_ended_at).contains(&event.at)
            && matches!(event.kind, EventKind::WriteSent { .. })
    });
    let event = resumed.or(stop.map(|(event, _)| event)).or(last_act)?;
    let until = stop.map(|(_, reason)| reason);
    let ending = Ending::KeepsWorking { was_paused: resumed.is_some(), until };
    Some(Step { event, kind: StepKind::Ending(attempt.id, ending) })
}
