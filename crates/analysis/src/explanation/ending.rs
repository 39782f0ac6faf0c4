//! The last step of a causal chain: how a client's work ends, and what storage does with it.

use locksim_model::activity::Activity;
use locksim_model::causes::{FailedMessages, ObservedFault, SentWrite};
use locksim_model::engine::StepBudget;
use locksim_model::event::{AbortReason, LockEndReason, MessageTopic, RejectReason, Write};
use locksim_model::fact::{AbandonReason, MessageFate};
use locksim_model::protocol::Protocol;
use locksim_model::{AbortPolicy, Event, EventKind, FaultKind, Outcome, StorageCheckKind, Time};

use super::downtime::MIN_REPORTED_DELAY;
use super::holder::Holder;
use super::step::{
    Ending, FaultRole, NearMissReason, Step, StepKind, TokenPair, WorkStopReason, WriterState,
};
use crate::run::{AcceptedWrite, ClientAttempt, RejectedWrite, Run};

/// Returns the accepted writes that `accepted` replaces without having read them, oldest first. Those
/// of a restarted client's single update do not count, because they make the same change.
pub(super) fn unread_writes<'a>(run: &'a Run, accepted: &AcceptedWrite) -> &'a [AcceptedWrite] {
    if repeats_own_update(run, accepted) { &[] } else { replaced_writes(run, accepted) }
}

/// Iterates over the [`unread_writes`] that are still in the file when `accepted` arrives, latest first.
pub(super) fn erased_writes<'a>(
    run: &'a Run,
    accepted: &AcceptedWrite,
) -> impl Iterator<Item = &'a AcceptedWrite> {
    let unread = unread_writes(run, accepted);
    std::iter::successors(unread.last(), |later| {
        unread.iter().find(|earlier| earlier.version == later.write.base_version)
    })
}

/// Returns whether `accepted` replaces only the same update by another process of its client.
fn repeats_own_update(run: &Run, accepted: &AcceptedWrite) -> bool {
    let Write { client, generation, .. } = accepted.write;
    let replaced = || replaced_writes(run, accepted).iter().map(|other| other.write);
    !run.is_recurring()
        && replaced().all(|other| other.client == client)
        && replaced().any(|other| other.generation != generation)
}

fn replaced_writes<'a>(run: &'a Run, accepted: &AcceptedWrite) -> &'a [AcceptedWrite] {
    if accepted.write.period.is_some() {
        return &[];
    }

    let writes = &run.accepted_writes;
    let read = writes.partition_point(|other| other.version <= accepted.write.base_version);
    let earlier = writes.partition_point(|other| other.event < accepted.event);
    writes.get(read..earlier).unwrap_or_default()
}

fn writer_state(run: &Run, write: &SentWrite, arrival: Time) -> WriterState {
    let attempt = run.attempt_of(write.event);
    let sent_at = run.trace.events[write.event].at;
    let lost_at = attempt.lock_lost_at.filter(|lost| *lost <= arrival);
    let was_paused = |lost: Time| {
        let stale = attempt.lease_expired_at.map_or(lost, |expiry| expiry.min(lost))..=sent_at;
        run.trace.events.iter().any(|event| {
            (event.client(), event.kind) == (Some(attempt.id), EventKind::Resumed)
                && stale.contains(&event.at)
        })
    };

    if write.is_slow() || write.blocked_by.is_some() {
        WriterState::Delayed
    } else if lost_at.is_some_and(was_paused) {
        WriterState::Resumed
    } else if lost_at.is_some()
        && run.setup().profile().has_lease()
        && !run.setup().clients[attempt.id].checks_lease
        && run.is_local_lease_expired(attempt.id, sent_at)
    {
        WriterState::IgnoresExpiry
    } else {
        WriterState::Unaware
    }
}

/// Returns the step in which `accepted` replaces `victim`.
pub(super) fn overwrite(
    run: &Run,
    accepted: &AcceptedWrite,
    victim: &AcceptedWrite,
    budget: &StepBudget,
) -> Step {
    let write = accepted.write;
    let writer =
        if run.attempt_of(accepted.sent.event).tenure > run.attempt_of(victim.sent.event).tenure {
            WriterState::Successor(victim.write.client)
        } else {
            writer_state(run, &accepted.sent, accepted.at)
        };

    let fenced = run.resolved.edit(|params| params.storage = StorageCheckKind::Fencing);
    let fencing_helps = !fenced.has_setup(run.setup())
        && Outcome::with_budget(fenced.setup(), budget).lost_updates == 0;

    let is_fenced = run.setup().check.kind() == StorageCheckKind::Fencing;
    let tokens = match (victim.write.token, write.token) {
        (Some(earlier), Some(later)) if is_fenced => Some(TokenPair { earlier, later }),
        _ => None,
    };

    let sender = run.attempt_of(victim.sent.event);
    // A shutdown can wait for the reply to the write.
    let is_posthumous = run.has_several_faults()
        && sender.exited_at().is_some_and(|at| at < victim.at)
        && sender.write_reply_at < Some(victim.at);
    let victim = victim.write.client;
    let ending = Ending::Overwrite { writer, victim, is_posthumous, tokens, fencing_helps };
    Step { event: accepted.event, kind: StepKind::Ending(write.client, ending) }
}

pub(super) fn duplicate(run: &Run, email: &AcceptedWrite) -> Step {
    let ending = Ending::Duplicate(writer_state(run, &email.sent, email.at));
    Step { event: email.event, kind: StepKind::Ending(email.write.client, ending) }
}

pub(super) fn rejection(run: &Run, rejected: &RejectedWrite) -> Step {
    let last = run.accepted_writes.iter().rfind(|last| last.event < rejected.event);
    let writer = match (rejected.reason, last.map(|last| run.attempt_of(last.sent.event))) {
        (RejectReason::VersionMismatch { .. }, Some(last))
            if last.tenure < run.attempt_of(rejected.sent.event).tenure =>
        {
            WriterState::Successor(last.id)
        }
        _ => writer_state(run, &rejected.sent, rejected.at),
    };
    let ending = Ending::Rejection(writer, *rejected);
    Step { event: rejected.event, kind: StepKind::Ending(rejected.write.client, ending) }
}

/// Returns the step for a write that arrives after its sender has lost the lock, in a run without a
/// lost update or a duplicate.
pub(super) fn harmless_write(run: &Run, accepted: &AcceptedWrite) -> Step {
    let ending = Ending::HarmlessWrite(
        writer_state(run, &accepted.sent, accepted.at),
        near_miss(run, accepted),
    );
    Step { event: accepted.event, kind: StepKind::Ending(accepted.write.client, ending) }
}

fn near_miss(run: &Run, accepted: &AcceptedWrite) -> NearMissReason {
    let write = accepted.write;
    let at = accepted.at;
    let next_tenure = run.attempt_of(accepted.sent.event).tenure.map(|index| index + 1);
    let successors = || run.attempts().filter(|other| other.tenure >= next_tenure);
    let is_alone = successors().all(|next| next.acquired_at > Some(at));
    let is_down = is_alone && run.service_faults.iter().any(|fault| fault.span.contains(at));
    let next_reader = (run.reads.iter())
        .find(|read| successors().any(|next| next.read_at == Some(read.received_at)))
        .filter(|read| read.served_at >= at && read.client != write.client);
    let profile = run.setup().profile();
    let waits_out_lease =
        profile.expires() && profile.loses_locks_on_restart && !run.setup().restart_delay.is_zero();
    let has_skipped = |other: &&ClientAttempt| {
        other.period == write.period && other.skipped_at.is_some_and(|skipped| skipped <= at)
    };

    let has_waiter = run.setup().client_ids().any(|client| {
        let activity = run.trace.causes.activity_before(client, at);
        let attempt = run.attempt_at(client, at);
        let has_asked = attempt.requested_at.is_some_and(|asked| asked <= at)
            && attempt.acquired_at.is_none_or(|acquired| at < acquired);
        activity.is_some_and(|own| match own.activity {
            Activity::Paused => has_asked && !run.workload().is_scheduled(),
            other => matches!(other, Activity::Waiting(_)),
        })
    });

    let stopped_reader = successors().find(|next| {
        let has_read = next.read_at.is_some_and(|read| read < at);
        has_read && next.write_sent_at.is_none() && at < next.hold_ended_at
    });

    if repeats_own_update(run, accepted) {
        NearMissReason::SameUpdate
    } else if !run.is_recurring()
        && accepted.overwritten.is_empty()
        && write.base_version.next() < accepted.version
    {
        NearMissReason::ReplacesRepeat
    } else if is_alone && accepted.sent.arrives_in_lock_delay {
        NearMissReason::LockDelay
    } else if is_down && accepted.has_lease && waits_out_lease {
        let release =
            EventKind::KeyRemoved { client: write.client, reason: LockEndReason::Released };
        let releases_keys = run.next_event(accepted.event, |event| event.kind == release).is_some();
        NearMissReason::RestartDelay { releases_keys }
    } else if run.records_jobs() {
        NearMissReason::RecordedJob
    } else if let Some(other) = run.attempts().find(has_skipped) {
        NearMissReason::AlreadySkipped(other.id)
    } else if is_down && !has_waiter && run.has_several_faults() {
        NearMissReason::NoSuccessor
    } else if is_alone && !has_waiter && (is_down || run.has_several_faults()) {
        NearMissReason::NoContender
    } else if is_down {
        NearMissReason::ServerDown
    } else if let Some(reader) = stopped_reader
        && run.has_several_faults()
    {
        NearMissReason::ReaderStops(reader.id)
    } else if let Some(read) = next_reader {
        NearMissReason::BeforeRead(read.client)
    } else {
        NearMissReason::NoConflict
    }
}

/// Returns the first write that neither a valid lock nor another mechanism has kept from colliding.
pub(super) fn unguarded_write(run: &Run) -> Option<&AcceptedWrite> {
    let has_grace_period = run.setup().profile().has_grace_period();
    let is_unguarded = |write: &&AcceptedWrite| {
        if write.has_lock {
            !write.has_lease
                && !has_grace_period
                && !run.is_lease_suspended(write.write.client, write.at)
        } else {
            near_miss(run, write).is_luck()
        }
    };

    let write = run.accepted_writes.iter().find(is_unguarded)?;
    if run.is_safe_at_any_timing() {
        return None;
    }
    Some(write)
}

/// Returns the step in which a holder's only write arrives under its lock.
pub(super) fn completion(run: &Run, holder: &Holder) -> Option<Step> {
    let write = run
        .writes_of(holder.attempt)
        .next()
        .filter(|write| write.has_lock && write.has_lease && !run.workload().is_leader())?;
    let obstacle = holder
        .obstacle(MessageTopic::Release, write.at)
        .filter(|observed| observed.event < write.event && observed.blocks_messages());
    let ending = Ending::Completes(obstacle.map(|observed| observed.fault.kind));
    Some(Step { event: write.event, kind: StepKind::Ending(holder.client, ending) })
}

/// Returns the step in which a holder that would otherwise have stopped reaches the service again,
/// unless that is after another fault than the one which is `told`.
pub(super) fn recovery(run: &Run, holder: &Holder, told: Option<ObservedFault>) -> Option<Step> {
    let fault = holder.obstacle(MessageTopic::Renewal, holder.tenure.span.from)?;
    if told.is_some_and(|told| told.id != fault.id) {
        return None;
    }

    let would_stop = run.setup().abort_policy(holder.client) > AbortPolicy::Never;
    let has_own_limit =
        run.setup().renewal_deadline().is_some() || holder.attempt.lease_expired_at.is_some();
    // A library that watches its lock gives up only after an error, and a hanging request returns none.
    let only_hangs = run.setup().profile().notifies_holder()
        && run.chosen_fault(fault.id).is_some_and(|outage| outage.fault.kind == FaultKind::Outage);
    if !would_stop || !has_own_limit || only_hangs || fault.fault.kind == FaultKind::Pause {
        return None;
    }

    let is_renewal = |event: &Event| {
        holder.attempt.includes(event) && matches!(event.kind, EventKind::Renewed { .. })
    };
    // A successful check of a lock without a lease is no event.
    let event = if run.setup().profile().has_lease() {
        run.next_event(fault.end_event?, is_renewal)?
    } else {
        fault.end_event?
    };
    Some(Step { event, kind: StepKind::Ending(holder.client, Ending::Recovers) })
}

/// Returns the step in which a holder's library acquires the lock that it has just lost.
pub(super) fn reacquisition(run: &Run, attempt: &ClientAttempt) -> Option<Step> {
    let next = run.tenures.get(attempt.tenure? + 1)?;
    // A lagging replica can also restore a lock, which is none of the library’s doing.
    let is_granted = matches!(run.trace.events[next.event].kind, EventKind::Granted { .. });
    let is_during_hold =
        next.span.from < attempt.hold_ended_at && attempt.acquired_at < Some(next.span.from);
    if !is_granted || next.client != attempt.id || !is_during_hold {
        return None;
    }

    let kind = StepKind::Ending(attempt.id, Ending::Reacquires(next.span.from));
    Some(Step { event: next.event, kind })
}

/// Returns whether a holder that stops `at` is still waiting for a request of its last renewal,
/// well after the outage in which that request was sent. Only client-go waits that long.
fn outlasts_outage(run: &Run, attempt: &ClientAttempt, at: Time) -> bool {
    let last = run.failed_messages(attempt, MessageTopic::Renewal).next_back();
    let is_hanging = |streak: &FailedMessages| {
        let outage = &run.trace.causes[streak.fault];
        matches!(streak.fate, MessageFate::Unanswered | MessageFate::Dropped)
            && outage.is_outage()
            && attempt.renewals.last() < Some(&streak.last)
            && at.since(outage.span.to) >= MIN_REPORTED_DELAY
    };
    run.setup().profile().is_timed_by_waiters() && last.is_some_and(is_hanging)
}

/// Returns the index of the event in which a holder aborts, and what stops it.
fn stop(run: &Run, attempt: &ClientAttempt) -> Option<(usize, WorkStopReason)> {
    let (at, reason) = attempt.aborted.filter(|(_, reason)| !reason.was_waiting())?;
    let is_own = |event: &&Event| event.client() == Some(attempt.id);
    let index = run.next_event(0, |event| {
        is_own(&event) && (event.at, event.kind) == (at, EventKind::Aborted { reason })
    })?;
    let setup = run.setup();
    let abandoned = run.abandoned_renewal(attempt);
    // The client of a key store has no timeout other than its lease.
    let silence = if matches!(setup.profile().protocol, Protocol::Keys(_))
        && run.is_local_lease_expired(attempt.id, at)
    {
        WorkStopReason::LocalExpiry
    } else {
        WorkStopReason::Timeout
    };
    let is_resuming = resumption(run, attempt, at).is_some();
    let is_session = matches!(setup.profile().protocol, Protocol::Sessions(_));
    let timeout = abandoned.map_or(silence, |reason| match reason {
        AbandonReason::Deadline if is_resuming && run.has_several_faults() => {
            WorkStopReason::ResumesPastDeadline
        }
        AbandonReason::Deadline if outlasts_outage(run, attempt, at) => WorkStopReason::HungRenewal,
        AbandonReason::Deadline => WorkStopReason::RenewalDeadline,
        AbandonReason::Errors => WorkStopReason::Errors,
        // A client that resumes would first try to renew its session, unless an error awaits it.
        AbandonReason::Expiry if is_session && is_resuming => WorkStopReason::Errors,
        AbandonReason::Expiry => WorkStopReason::ExpiryAtRenewal,
    });
    let is_dropped = |streak: &FailedMessages| {
        streak.fate != MessageFate::Delayed && run.chosen_fault(streak.fault).is_some()
    };
    let is_notified = setup.profile().notifies_holder()
        && !run.failed_messages(attempt, MessageTopic::Notification).any(is_dropped);
    let news = if is_notified { WorkStopReason::Notified } else { WorkStopReason::Reply };
    let signal = run.trace.events[..index].iter().rev().filter(is_own).find_map(|event| {
        Some(match event.kind {
            EventKind::LossDetected { assumed: false, .. } if abandoned.is_none() => news,
            EventKind::LossDetected { .. } | EventKind::Acquired { .. } => timeout,
            EventKind::SessionSuspended if event.at == at => WorkStopReason::Disconnected,
            EventKind::LocalLeaseExpired if setup.profile().has_lease() => {
                WorkStopReason::LocalExpiry
            }
            _ => return None,
        })
    });
    let reason = match reason {
        AbortReason::StorageTimeout => WorkStopReason::NoReply,
        AbortReason::SessionSuspended => WorkStopReason::Disconnected,
        AbortReason::LeaseCheckFailed if run.is_local_lease_expired(attempt.id, at) => {
            WorkStopReason::LocalExpiry
        }
        _ => signal?,
    };

    let is_out_of_time = !matches!(
        reason,
        WorkStopReason::Errors
            | WorkStopReason::Notified
            | WorkStopReason::Reply
            | WorkStopReason::Disconnected
            | WorkStopReason::NoReply
    );
    match run.disconnection_at(attempt.id, at) {
        Some(cause) if is_out_of_time => Some((index, WorkStopReason::StillDisconnected(cause))),
        _ => Some((index, reason)),
    }
}

/// Returns the step in which a holder aborts its work or steps down, if it does.
pub(super) fn abort(run: &Run, attempt: &ClientAttempt) -> Option<Step> {
    let (event, reason) = stop(run, attempt)?;
    let at = run.trace.events[event].at;
    let drops_update = attempt.lock_lost_at.is_some() && withholds_stale_copy(run, attempt);
    let has_lock = run.holds_lock(attempt.id, at) && !run.is_local_lease_expired(attempt.id, at);
    Some(Step {
        event,
        kind: StepKind::Ending(attempt.id, Ending::Abort { reason, has_lock, drops_update }),
    })
}

/// Returns whether an attempt ends with a copy that it has not written although another client has
/// acquired the lock, and never writes without the lock.
fn withholds_stale_copy(run: &Run, attempt: &ClientAttempt) -> bool {
    let is_successor = |other: &ClientAttempt| {
        attempt.tenure < other.tenure
            && other.acquired_at.is_some_and(|at| at <= attempt.hold_ended_at)
    };
    attempt.read_at > attempt.write_sent_at
        && run.writes_of(attempt).all(|write| write.has_lock)
        && (!run.has_several_faults() || run.attempts().any(is_successor))
}

/// Returns the step in which a holder stops for good after it has lost the lock.
pub(super) fn late_exit(holder: &Holder) -> Option<Step> {
    let exit = holder.halting_fault().filter(|exit| holder.tenure.span.to < exit.span.from)?;
    let attempt = holder.attempt;
    let is_working = attempt.acquired_at.is_some() && attempt.aborted.is_none();
    let owes_email = attempt.period.is_some() && is_working && attempt.write_sent_at.is_none();
    let role = match exit.fault.kind {
        FaultKind::Hang => None,
        _ if withholds_stale_copy(holder.run, attempt) => Some(FaultRole::DropsStaleCopy),
        _ if owes_email => Some(FaultRole::EndsJob),
        _ => None,
    };
    Some(Step { event: exit.event, kind: StepKind::Complication(*exit, role) })
}

/// Returns the index of the event in which the client of `attempt` resumes, if it does so `at` that time.
fn resumption(run: &Run, attempt: &ClientAttempt, at: Time) -> Option<usize> {
    run.next_event(0, |event| {
        (event.at, event.client(), event.kind) == (at, Some(attempt.id), EventKind::Resumed)
    })
}

/// Returns the step in which a former holder works beside the next one, from the time `from` on.
pub(super) fn keeps_working(run: &Run, attempt: &ClientAttempt, from: Time) -> Option<Step> {
    let resumed = resumption(run, attempt, from);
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
