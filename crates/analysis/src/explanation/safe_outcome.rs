//! Explains why a run had no violation.

use locksim_model::event::{AbortReason, LockEndReason, Period, RejectReason};
use locksim_model::{ClientId, Duration, EventKind, OutcomeClass};

use crate::run::{
    ClientAttempt, NEVER, RejectedWrite, Run, ServiceFault, ServiceFaultKind, Tenure,
};

/// The explanation for a run without a violation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SafeOutcome {
    /// Every scheduled job ran exactly once.
    JobsDone(JobOutcome),
    /// Only one leader worked at a time.
    SingleLeader(Leadership),
    /// Storage rejected a write.
    WriteRejected {
        /// The first rejected write whose sender held the lock or, if there is none, the first
        /// rejected write.
        rejection: RejectedWrite,
        /// The client whose read made storage record the higher fencing token.
        reader: Option<ClientId>,
        /// The result of the sender's retries.
        retry: RetryOutcome,
        /// Whether a later write from the sender was accepted.
        wrote_later: bool,
    },
    /// The lock failed, but the storage check had nothing to reject.
    NothingToReject {
        /// The first client whose write was late.
        late_writer: Option<ClientId>,
    },
    /// A client crashed while holding the lock, and the next client had to wait.
    WaitedAfterCrash {
        /// The next holder.
        waiter: ClientId,
        /// The time from the waiter's request until it acquired the lock.
        duration: Duration,
    },
    /// A client crashed, but no other client waited for its lock.
    Crashed {
        /// The crashed client.
        client: ClientId,
        /// Whether storage accepted a write from the client.
        has_written: bool,
    },
    /// A client stopped permanently without an accepted write.
    TerminatedBeforeWrite(ClientId, Termination),
    /// A client aborted its work.
    Aborted {
        /// The first client that aborted.
        client: ClientId,
        /// Why the client aborted.
        reason: AbortReason,
        /// The time remaining on the client's lease, or `None` if it had expired.
        lease_remaining: Option<Duration>,
        /// The result of the client's retries.
        retry: RetryOutcome,
    },
    /// All clients completed their work.
    Completed {
        /// Whether storage accepted a write from every client.
        all_written: bool,
        /// Why the run was safe.
        reason: SafetyReason,
    },
}

/// The most notable event in a run in which every scheduled job ran exactly once, most notable
/// first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum JobOutcome {
    /// The given client's email was dropped as a duplicate.
    Deduplicated(ClientId),
    /// The given client sent its email after losing the lock.
    SentWithoutLock(ClientId),
    /// A client acquired the lock but did not complete its job, and another client did.
    TakenOver {
        /// The client that did not complete the job.
        client: ClientId,
        /// The client that completed it.
        successor: ClientId,
        /// The job period.
        period: Period,
    },
    /// The given client skipped the given job period because it could not acquire the lock.
    Skipped(ClientId, Period),
    /// None of the other variants applies.
    Uneventful,
}

/// The result of a client's retries after a failed attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RetryOutcome {
    /// The client does not retry in this run.
    NotRetried,
    /// The client retries, and its write is accepted.
    Succeeded,
    /// None of the client's writes is accepted. Holds the number of attempts.
    Failed(usize),
}

/// The reason why a client's work stopped permanently.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Termination {
    /// The work hangs forever.
    Hung,
    /// The client crashed.
    Crashed,
    /// The client was shut down.
    ShutDown,
}

/// The reason why a run in which all clients completed their work was safe.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SafetyReason {
    /// The pool happened to hand out the right connections.
    PoolReusedConnection,
    /// A client lost the lock before releasing it, but no write reached storage after its sender
    /// had lost the lock.
    NoLateWrite {
        /// The first client that lost the lock.
        client: ClientId,
        /// Whether the client's write had been accepted by then.
        had_written: bool,
    },
    /// The service granted the lock to a client that never used it, which blocked every client.
    OrphanedLock {
        /// The client to which the lock was granted.
        client: ClientId,
        /// The time for which the lock was blocked.
        duration: Duration,
        /// Whether the reply that granted the lock was lost.
        is_reply_lost: bool,
    },
    /// Client A paused but resumed in time.
    ResumedInTime {
        /// Whether a write was also slow.
        has_slow_write: bool,
    },
    /// A write was slow but arrived in time.
    SlowWrite,
    /// Client A's lease expired, but no other client acquired the lock.
    NoTakeover,
    /// Client A's work took longer than the lease, but A renewed the lease.
    Renewed,
    /// Client A was partitioned but kept the lock.
    Partitioned,
    /// The service had a fault but preserved the lock.
    ServiceFault,
    /// No fault affected the holder.
    NoFault,
}

/// A summary of leadership in a run without a violation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Leadership {
    /// The first leader.
    pub first_leader: ClientId,
    /// The outcome of the first leader's term.
    pub term: TermOutcome,
    /// The first client whose write was rejected.
    pub rejected_client: Option<ClientId>,
}

/// The outcome of the first leader's term.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TermOutcome {
    /// The term ended, and a new term began.
    Ended {
        /// Why the first leader stopped, or `None` if it only lost the lock.
        termination: Option<Termination>,
        /// The next leader.
        successor: ClientId,
    },
    /// The leader made no progress for a while but remained the leader.
    Paused,
    /// The leader kept working through an outage.
    Outage {
        /// The duration of the outage.
        duration: Duration,
        /// Whether the leader's local lease expired.
        lease_expired: bool,
    },
    /// No fault affected the term.
    Undisturbed,
}

impl SafeOutcome {
    pub(super) fn of(run: &Run) -> SafeOutcome {
        if run.workload().is_scheduled() {
            SafeOutcome::JobsDone(job_outcome(run))
        } else if run.workload().is_leader() {
            SafeOutcome::SingleLeader(summarize_leadership(run))
        } else if let Some(rejection) = run.first_holder_rejection().or(run.rejected_writes.first())
        {
            explain_rejection(run, *rejection)
        } else if run.trace.outcome.class() == OutcomeClass::Protected {
            SafeOutcome::NothingToReject {
                late_writer: run.first_accepted_late_write().map(|it| it.write.client),
            }
        } else if let Some(dead) = run.attempts().find(|client| client.crashed_at.is_some()) {
            let has_written = has_accepted_write(run, dead.id);
            explain_crash_wait(run, dead)
                .unwrap_or(SafeOutcome::Crashed { client: dead.id, has_written })
        } else {
            let mut without_write = run.attempts().filter(|it| !has_accepted_write(run, it.id));
            let all_written =
                run.setup().client_ids().all(|client| has_accepted_write(run, client));
            (without_write.find_map(|it| {
                Some(SafeOutcome::TerminatedBeforeWrite(it.id, termination_of(it)?))
            }))
            .or_else(|| run.attempts().find_map(|it| explain_abort(run, it)))
            .unwrap_or_else(|| SafeOutcome::Completed { all_written, reason: safety_reason(run) })
        }
    }
}

fn job_outcome(run: &Run) -> JobOutcome {
    let sent_without_lock = |it: &ClientAttempt| {
        (it.write_sent_at? > it.lock_lost_at?).then_some(JobOutcome::SentWithoutLock(it.id))
    };
    let taken_over = |it: &ClientAttempt| {
        let email = run.accepted_writes.iter().find(|email| email.write.period == it.period)?.write;
        let (client, successor, period) = (it.id, email.client, it.period?);
        let is_first = Some(it.acquired_at?) < run.attempt_at(successor, email.sent_at).acquired_at;
        (is_first && successor != client).then_some(JobOutcome::TakenOver {
            client,
            successor,
            period,
        })
    };
    let skipped =
        |it: &ClientAttempt| it.skipped_at.and(it.period).map(|at| JobOutcome::Skipped(it.id, at));
    (run.rejected_writes.first().map(|it| JobOutcome::Deduplicated(it.write.client)))
        .or_else(|| run.attempts().find_map(sent_without_lock))
        .or_else(|| run.attempts().find_map(taken_over))
        .or_else(|| run.attempts().find_map(skipped))
        .unwrap_or(JobOutcome::Uneventful)
}

fn has_accepted_write(run: &Run, client: ClientId) -> bool {
    run.accepted_writes.iter().any(|accepted| accepted.write.client == client)
}

fn retry_outcome(run: &Run, client: ClientId) -> RetryOutcome {
    match run.attempts().filter(|attempt| attempt.id == client).count() {
        1 => RetryOutcome::NotRetried,
        _ if has_accepted_write(run, client) => RetryOutcome::Succeeded,
        attempts => RetryOutcome::Failed(attempts),
    }
}

fn termination_of(client: &ClientAttempt) -> Option<Termination> {
    let hang = client.hangs.last().filter(|hang| hang.to == NEVER).map(|_| Termination::Hung);
    hang.or(client.crashed_at.map(|_| Termination::Crashed))
        .or(client.shut_down_at.map(|_| Termination::ShutDown))
}

fn explain_rejection(run: &Run, rejection: RejectedWrite) -> SafeOutcome {
    let client = rejection.write.client;
    let has_highest = |tenure: &&Tenure| {
        tenure.token.is_some_and(|highest| rejection.reason == RejectReason::StaleToken { highest })
    };
    let reader = run.tenures.iter().find(has_highest).filter(|_| run.setup().check.fences_reads());
    SafeOutcome::WriteRejected {
        rejection,
        reader: reader.map(|tenure| tenure.client),
        retry: retry_outcome(run, client),
        wrote_later: run
            .accepted_writes
            .iter()
            .any(|it| it.write.client == client && it.event > rejection.event),
    }
}

fn explain_abort(run: &Run, attempt: &ClientAttempt) -> Option<SafeOutcome> {
    let (client, (at, reason)) = (attempt.id, attempt.aborted?);
    let lease_remaining =
        run.local_deadline(client, at).filter(|end| *end > at).map(|end| end.since(at));
    Some(SafeOutcome::Aborted {
        client,
        reason,
        lease_remaining,
        retry: retry_outcome(run, client),
    })
}

/// Returns how long the next holder waited for the lock of a crashed client, or `None` if no client
/// was waiting for it.
fn explain_crash_wait(run: &Run, dead: &ClientAttempt) -> Option<SafeOutcome> {
    let crashed = dead.crashed_at?;
    let index = run.tenures.iter().position(|tenure| {
        tenure.client == dead.id
            && tenure.span.to > crashed
            && matches!(
                tenure.end_reason,
                Some(LockEndReason::Expired | LockEndReason::Disconnected | LockEndReason::Revoked)
            )
    })?;
    let next = run.attempts().find(|client| client.tenure == Some(index + 1))?;
    let requested_at =
        next.requested_at.filter(|requested_at| *requested_at < run.tenures[index].span.to)?;
    Some(SafeOutcome::WaitedAfterCrash {
        waiter: next.id,
        duration: next.acquired_at?.since(requested_at),
    })
}

fn safety_reason(run: &Run) -> SafetyReason {
    let a = run.first_attempt(ClientId::A);
    let acquired_at = a.acquired_at.unwrap_or_default();
    let is_held = |from| (acquired_at..a.hold_ended_at).contains(&from);
    let has_slow_write = run.arrivals().iter().any(|arrival| arrival.is_slow);
    if run.setup().profile().is_pooled() {
        SafetyReason::PoolReusedConnection
    } else if let Some(index) = run
        .tenures
        .iter()
        .position(|tenure| tenure.end_reason.is_some_and(|it| it != LockEndReason::Released))
    {
        explain_unreleased_tenure(run, index)
    } else if a.pauses.iter().any(|pause| is_held(pause.from)) {
        SafetyReason::ResumedInTime { has_slow_write }
    } else if has_slow_write {
        SafetyReason::SlowWrite
    } else if a.lease_expired_at.is_some_and(is_held) {
        SafetyReason::NoTakeover
    } else if !a.renewals.is_empty()
        && a.hold_ended_at.since(acquired_at) > run.setup().granted_lease()
    {
        SafetyReason::Renewed
    } else if a.first_full_partition().is_some_and(|partition| is_held(partition.span.from)) {
        SafetyReason::Partitioned
    } else if run.service_faults.iter().any(|fault| is_held(fault.span.from)) {
        SafetyReason::ServiceFault
    } else {
        SafetyReason::NoFault
    }
}

/// Explains why it was harmless that the tenure at `index` ended without a release.
fn explain_unreleased_tenure(run: &Run, index: usize) -> SafetyReason {
    let Tenure { client, span, event, .. } = run.tenures[index];
    let attempt = run.attempt_at(client, span.from);
    let is_grant = matches!(run.trace.events[event].kind, EventKind::Granted { .. });
    if is_grant && attempt.tenure.is_none_or(|used| used > index) {
        let is_reply_lost = run.delayed_grant(attempt, index).is_some_and(|it| it.delay.is_none());
        return SafetyReason::OrphanedLock { client, duration: span.duration(), is_reply_lost };
    }
    let had_written =
        run.accepted_writes.iter().any(|it| it.write.client == client && it.at <= span.to);
    SafetyReason::NoLateWrite { client, had_written }
}

fn summarize_leadership(run: &Run) -> Leadership {
    let terms = || run.attempts().filter(|it| it.acquired_at.is_some());
    let first = terms().min_by_key(|it| it.acquired_at).unwrap_or(&run.first_attempts[0]);
    let next = terms().filter(|it| *it != first).min_by_key(|it| it.acquired_at);
    let is_outage = |it: &&ServiceFault| {
        it.kind == ServiceFaultKind::Outage && Some(it.span.from) > first.acquired_at
    };
    let term = match run.service_faults.iter().find(is_outage) {
        _ if let Some(next) = next => {
            TermOutcome::Ended { termination: termination_of(first), successor: next.id }
        }
        _ if !run.idle_intervals.is_empty() => TermOutcome::Paused,
        Some(outage) => TermOutcome::Outage {
            duration: outage.span.duration(),
            lease_expired: first.lease_expired_at.is_some(),
        },
        None => TermOutcome::Undisturbed,
    };
    Leadership {
        first_leader: first.id,
        term,
        rejected_client: run.rejected_writes.first().map(|it| it.write.client),
    }
}
