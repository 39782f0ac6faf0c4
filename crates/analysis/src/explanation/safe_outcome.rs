//! Why nothing went wrong in a run.

use locksim_model::{AbortReason, ClientId, Duration, LockEndReason, OutcomeClass, RejectReason};

use crate::run::{
    ClientAttempt, NEVER, RejectedWrite, Run, ServiceFault, ServiceFaultKind, Tenure,
};

/// Why a run has no harm.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SafeOutcome {
    /// Each job was done once.
    JobsDone {
        /// The first client whose e-mail was dropped.
        deduplicated: Option<ClientId>,
        /// The first client that had lost the lock when it sent its e-mail.
        sent_without_lock: Option<ClientId>,
        /// The first client that did not get the lock.
        skipped: Option<ClientId>,
    },
    /// One leader worked at a time.
    SingleLeader(Leadership),
    /// The storage refused a write.
    WriteRejected {
        /// The first refusal of a client that had the lock, or else the first of all.
        rejection: RejectedWrite,
        /// The client whose read had left the token that was too high for it.
        reader: Option<ClientId>,
        /// What became of its sender.
        retry: RetryOutcome,
        /// Whether its sender saved after that.
        wrote_later: bool,
    },
    /// The lock failed, but the storage's check had nothing to refuse.
    NothingToReject {
        /// The first client that wrote late.
        late_writer: Option<ClientId>,
    },
    /// A client crashed with the lock, and the next one had to wait.
    WaitedAfterCrash {
        /// The next holder.
        waiter: ClientId,
        /// From its request until it had the lock.
        duration: Duration,
    },
    /// A client crashed, and nobody waited for its lease.
    Crashed {
        /// The dead client.
        client: ClientId,
        /// Whether it had saved by then.
        has_written: bool,
    },
    /// The work of a client ended for good before it had saved.
    TerminatedBeforeWrite(ClientId, Termination),
    /// A client gave up.
    Aborted {
        /// The first that did.
        client: ClientId,
        /// What made it stop.
        reason: AbortReason,
        /// What was left of its lease. `None`: it was over.
        lease_remaining: Option<Duration>,
        /// What became of the client.
        retry: RetryOutcome,
    },
    /// All clients did their work.
    Completed {
        /// Whether each of them has saved.
        all_written: bool,
        /// What might have gone wrong, and did not.
        reason: SafetyReason,
    },
}

/// What becomes of a client that has failed once.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RetryOutcome {
    /// It makes no other attempt in this run.
    NotRetried,
    /// It begins again, and saves.
    Succeeded,
    /// It saves nothing in this many attempts.
    Failed(usize),
}

/// What has ended a client's work for good.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Termination {
    /// Its work hangs for ever.
    Hung,
    /// It is dead.
    Crashed,
    /// It was shut down.
    ShutDown,
}

/// What might have gone wrong, and did not.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SafetyReason {
    /// The pool happened to choose the right connections.
    PoolReusedConnection,
    /// A client lost the lock before it could release it, but no write came late.
    NoLateWrite {
        /// The first such client.
        client: ClientId,
        /// Whether it had saved by then.
        had_written: bool,
    },
    /// A froze, and woke up in time.
    ResumedInTime {
        /// Whether a write was slow too.
        has_slow_write: bool,
    },
    /// A write was slow, and came in time.
    SlowWrite,
    /// A's lease ran out, and nobody else got the lock.
    NoTakeover,
    /// A worked for longer than a lease, and renewed it.
    Renewed,
    /// A was cut off, and kept the lock.
    Partitioned,
    /// The service had a fault, and kept the lock.
    ServiceFault,
    /// Nothing happened at all.
    NoFault,
}

/// Who has led in a run without harm.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Leadership {
    /// The first leader.
    pub first_leader: ClientId,
    /// What became of its term.
    pub term: TermOutcome,

    /// The first client whose write was refused.
    pub rejected_client: Option<ClientId>,
}

/// What became of the first leader's term.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TermOutcome {
    /// Another term followed.
    Ended {
        /// What ended the first leader's work. `None`: it only lost the lock.
        termination: Option<Termination>,
        /// The next leader.
        successor: ClientId,
    },
    /// It stood still for a while.
    Paused,
    /// It went on through an outage.
    Outage {
        /// How long the service was down.
        duration: Duration,
        /// Whether the leader's own lease ran out.
        lease_expired: bool,
    },
    /// Nothing happened to it.
    Undisturbed,
}

impl SafeOutcome {
    pub(super) fn of(run: &Run) -> SafeOutcome {
        if run.workload().is_scheduled() {
            SafeOutcome::JobsDone {
                deduplicated: run.rejected_writes.first().map(|it| it.write.client),
                sent_without_lock: run
                    .attempts()
                    .find(|it| it.lock_lost_at.is_some() && it.write_sent_at > it.lock_lost_at)
                    .map(|it| it.id),
                skipped: run.attempts().find(|it| it.skipped_at.is_some()).map(|it| it.id),
            }
        } else if run.workload().is_leader() {
            SafeOutcome::SingleLeader(summarize_leadership(run))
        } else if let Some(refusal) = run.first_holder_rejection().or(run.rejected_writes.first()) {
            explain_rejection(run, *refusal)
        } else if run.trace.outcome.class() == OutcomeClass::Protected {
            SafeOutcome::NothingToReject {
                late_writer: run.first_accepted_late_write().map(|it| it.write.client),
            }
        } else if let Some(dead) = run.attempts().find(|client| client.crashed_at.is_some()) {
            let has_written = has_accepted_write(run, dead.id);
            explain_crash_wait(run, dead)
                .unwrap_or(SafeOutcome::Crashed { client: dead.id, has_written })
        } else {
            let mut unsaved = run.attempts().filter(|it| !has_accepted_write(run, it.id));
            let all_written =
                run.setup().client_ids().all(|client| has_accepted_write(run, client));
            (unsaved.find_map(|it| {
                Some(SafeOutcome::TerminatedBeforeWrite(it.id, termination_of(it)?))
            }))
            .or_else(|| run.attempts().find_map(|it| explain_abort(run, it)))
            .unwrap_or_else(|| SafeOutcome::Completed { all_written, reason: safety_reason(run) })
        }
    }
}

fn has_accepted_write(run: &Run, client: ClientId) -> bool {
    run.accepted_writes.iter().any(|saved| saved.write.client == client)
}

fn retry_outcome(run: &Run, client: ClientId) -> RetryOutcome {
    match run.attempts().filter(|attempt| attempt.id == client).count() {
        1 => RetryOutcome::NotRetried,
        _ if has_accepted_write(run, client) => RetryOutcome::Succeeded,
        many => RetryOutcome::Failed(many),
    }
}

fn termination_of(client: &ClientAttempt) -> Option<Termination> {
    let hang = client.hangs.last().filter(|hang| hang.to == NEVER).map(|_| Termination::Hung);
    hang.or(client.crashed_at.map(|_| Termination::Crashed))
        .or(client.shut_down_at.map(|_| Termination::ShutDown))
}

fn explain_rejection(run: &Run, rejection: RejectedWrite) -> SafeOutcome {
    let client = rejection.write.client;
    let has_highest = |turn: &&Tenure| {
        turn.token.is_some_and(|highest| rejection.reason == RejectReason::StaleToken { highest })
    };
    let reader = run.tenures.iter().find(has_highest).filter(|_| run.setup().check.fences_reads());
    SafeOutcome::WriteRejected {
        rejection,
        reader: reader.map(|turn| turn.client),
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

/// The next holder counts only if it waited for the lock of the dead client.
fn explain_crash_wait(run: &Run, dead: &ClientAttempt) -> Option<SafeOutcome> {
    let crashed = dead.crashed_at?;
    let place = run.tenures.iter().position(|turn| {
        turn.client == dead.id
            && turn.span.to > crashed
            && matches!(
                turn.end_reason,
                Some(LockEndReason::Expired | LockEndReason::Disconnected | LockEndReason::Revoked)
            )
    })?;
    let next = run.attempts().find(|client| client.tenure == Some(place + 1))?;
    let asked = next.requested_at.filter(|asked| *asked < run.tenures[place].span.to)?;
    Some(SafeOutcome::WaitedAfterCrash {
        waiter: next.id,
        duration: next.acquired_at?.since(asked),
    })
}

fn safety_reason(run: &Run) -> SafetyReason {
    let a = run.first_attempt(ClientId::A);
    let got = a.acquired_at.unwrap_or_default();
    let is_held = |from| (got..a.hold_ended_at).contains(&from);
    let has_slow_write = run.arrivals().iter().any(|arrival| arrival.is_slow);
    if run.setup().profile().is_pooled() {
        SafetyReason::PoolReusedConnection
    } else if let Some(&Tenure { client, span, .. }) = run
        .tenures
        .iter()
        .find(|turn| turn.end_reason.is_some_and(|why| why != LockEndReason::Released))
    {
        let had_written =
            run.accepted_writes.iter().any(|it| it.write.client == client && it.at <= span.to);
        SafetyReason::NoLateWrite { client, had_written }
    } else if a.pauses.iter().any(|freeze| is_held(freeze.from)) {
        SafetyReason::ResumedInTime { has_slow_write }
    } else if has_slow_write {
        SafetyReason::SlowWrite
    } else if a.lease_expired_at.is_some_and(is_held) {
        SafetyReason::NoTakeover
    } else if !a.renewals.is_empty() && a.hold_ended_at.since(got) > run.setup().granted_lease() {
        SafetyReason::Renewed
    } else if a.first_full_partition().is_some_and(|cut| is_held(cut.span.from)) {
        SafetyReason::Partitioned
    } else if run.service_faults.iter().any(|fault| is_held(fault.span.from)) {
        SafetyReason::ServiceFault
    } else {
        SafetyReason::NoFault
    }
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
