//! Collects the evidence for each violation from a run.

use locksim_model::engine::{StepBudget, WhatIf};
use locksim_model::event::{AbortReason, Token};
use locksim_model::{ClientId, Duration, EventKind, Fault, Property, StorageCheckKind};
use locksim_params::schema;

use super::attribution::{UncheckedRenewal, find_unchecked_renewal};
use crate::diagnosis::{Cause, Finding};
use crate::run::{AcceptedWrite, ClientAttempt, NEVER, Overlap, Run, Tenure};

/// The details of a violation, other than the affected clients.
#[derive(Clone, PartialEq, Debug)]
pub enum Evidence {
    /// Evidence for [`Property::LostUpdate`].
    LostUpdate {
        /// The clients whose data is permanently lost.
        lost: Vec<ClientId>,
        /// The clients whose data was overwritten but then restored by a later write.
        restored: Vec<ClientId>,
        /// How the last lost update occurred.
        overwrite: Option<OverwriteCause>,
    },
    /// Evidence for [`Property::LeaseOverlap`].
    LeaseOverlap,
    /// Evidence for [`Property::WorkOverlap`]: the longest overlap.
    WorkOverlap(Overlap),
    /// Evidence for [`Property::LateWrite`].
    LateWrite(NearMissReason),
    /// Evidence for [`Property::Duplicate`].
    Duplicate {
        /// The number of times that the most duplicated email was delivered.
        deliveries: usize,
        /// How the client that sent the first duplicate email acquired the lock.
        reacquisition: Option<DuplicateAcquisition>,
    },
    /// Evidence for [`Property::MissedJob`].
    MissedJob {
        /// The largest number of job periods that were missed in a row.
        consecutive: usize,
        /// The tenure that kept the lock unavailable during those job periods, or `None` if it
        /// never ended.
        blocking_tenure: Option<Tenure>,
        /// Whether jobs are missed even without a fault, so the problem recurs forever.
        recurs: bool,
        /// Whether the client that blocked the lock completed its own job.
        blocking_job_done: bool,
        /// Whether a pooled connection still holds the lock when the run ends.
        stays_in_pool: bool,
    },
    /// Evidence for [`Property::Stepdown`].
    Stepdown {
        /// Whether none of the affected clients ever paused or hung.
        were_healthy: bool,
        /// What stepping down achieved.
        effect: StepdownEffect,
    },
    /// Evidence for [`Property::Stuck`]: why no client can make progress, if known.
    Stuck(Option<StuckReason>),
    /// No further evidence is available.
    None,
}

/// The way in which a write overwrote data that its sender had not read.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OverwriteCause {
    /// Storage checks fencing tokens but accepted both writes.
    BothTokensAccepted {
        /// The sender and token of the lost write.
        replaced: (ClientId, Token),
        /// The sender and token of the write that replaced it.
        replacing: (ClientId, Token),
    },
    /// After a pause, the given client-go leader kept working for the given duration, although
    /// another client held the lock.
    StaleLeader(ClientId, Duration),
    /// The writer had read stale data.
    StaleRead {
        /// The client that wrote last.
        writer: ClientId,
        /// The client whose write was replaced, which may be the writer itself.
        replaced: ClientId,
        /// A renewal without an ownership check that contributed to the lost update. `None` if
        /// there was none or if it is already reported as a cause.
        renewal: Option<UncheckedRenewal>,
    },
}

/// The reason why a late write did not cause a lost update.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NearMissReason {
    /// The write arrived during the lock-delay.
    LockDelay,
    /// The sender had read the latest data.
    ReadLatestData,
}

/// The details of how a client acquired the lock and then sent an email that had already been sent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DuplicateAcquisition {
    /// The first sender's tenure.
    pub first_tenure: Tenure,
    /// Whether the first sender's lease was still valid but had expired according to the second
    /// sender's clock.
    pub expired_by_clock_skew: bool,
    /// Whether the first tenure ended before its holder had finished.
    pub was_working: bool,
    /// The second sender.
    pub second_sender: ClientId,
}

/// The effect of a leader stepping down.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StepdownEffect {
    /// The run would also have been safe if the leader had continued.
    Unnecessary,
    /// The run is unsafe even though the leader stepped down.
    Insufficient,
    /// The leader stepped down long after its lease had expired.
    TooLate,
    /// The run would have been unsafe if the leader had continued.
    PreservedSafety,
}

/// The reason why no client can make progress.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StuckReason {
    /// A pooled connection holds the lock.
    HeldByPool,
    /// The given client's lock never expires.
    NoExpiry(ClientId),
    /// The given client's release failed, and its library keeps the lock alive.
    Leaked(ClientId),
    /// The given client hangs while its library keeps renewing the lease.
    RenewedWhileHung(ClientId),
    /// Every client has stepped down for good or exited, so none campaigns for leadership.
    NoCandidates,
}

/// The part of a lease that had already passed when a fault began.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LeaseAge {
    /// The client whose lease expired.
    pub client: ClientId,
    /// The time from the client's last confirmed grant or renewal until the fault began.
    pub age: Duration,
    /// Whether that confirmation was a renewal rather than the grant.
    pub was_renewed: bool,
}

impl LeaseAge {
    /// Returns the age of an expired lease at the start of `fault`, if that is a pause, a partition
    /// or an outage that is shorter than the lease but outlasts what was left of it.
    pub(super) fn of(run: &Run, fault: &Fault) -> Option<LeaseAge> {
        let duration = Some(fault.duration()).filter(|it| *it < run.setup().granted_lease())?;
        run.attempts().find_map(|attempt| {
            let expired_at = attempt.lease_expired_at?;
            let confirmation = run.trace.events.iter().rfind(|it| {
                it.at < expired_at
                    && it.client() == Some(attempt.id)
                    && matches!(it.kind, EventKind::Acquired { .. } | EventKind::Renewed { .. })
            })?;
            let span = (attempt.pauses.iter())
                .chain(attempt.partitions.iter().map(|it| &it.span))
                .chain(run.service_faults.iter().map(|it| &it.span))
                .find(|it| {
                    it.duration() == duration
                        && confirmation.at < it.from
                        && it.contains(expired_at)
                })?;
            Some(LeaseAge {
                client: attempt.id,
                age: span.from.since(confirmation.at),
                was_renewed: matches!(confirmation.kind, EventKind::Renewed { .. }),
            })
        })
    }
}

impl Evidence {
    pub(super) fn of(
        run: &Run,
        Finding { property, affected_clients, causes, conditions }: &Finding,
        budget: &StepBudget,
    ) -> Evidence {
        match property {
            Property::LostUpdate => {
                let (lost, restored) = split_lost_and_restored(run, affected_clients);
                Evidence::LostUpdate { lost, restored, overwrite: overwrite_cause(run, causes) }
            }
            Property::LeaseOverlap => Evidence::LeaseOverlap,
            Property::WorkOverlap => {
                run.longest_work_overlap().cloned().map_or(Evidence::None, Evidence::WorkOverlap)
            }
            Property::LateWrite => {
                let is_in_lock_delay =
                    |it: &AcceptedWrite| run.lock_delays.iter().any(|span| span.contains(it.at));
                let hit_lock_delay = run.first_accepted_late_write().is_some_and(is_in_lock_delay);
                Evidence::LateWrite(if hit_lock_delay {
                    NearMissReason::LockDelay
                } else {
                    NearMissReason::ReadLatestData
                })
            }
            Property::Duplicate => Evidence::Duplicate {
                deliveries: run.jobs.iter().map(|job| job.deliveries).max().unwrap_or_default(),
                reacquisition: duplicate_acquisition(run),
            },
            Property::MissedJob => {
                let blocking_tenure = blocking_tenure(run).copied();
                let is_done = |tenure: Tenure| {
                    run.attempt_at(tenure.client, tenure.span.from).write_sent_at.is_some()
                };

                Evidence::MissedJob {
                    stays_in_pool: stuck_reason(run) == Some(StuckReason::HeldByPool),
                    consecutive: run.longest_missed_streak().len(),
                    recurs: !causes.iter().chain(conditions).any(Cause::is_fault),
                    blocking_job_done: blocking_tenure.is_some_and(is_done),
                    blocking_tenure,
                }
            }
            Property::Stepdown => {
                let mut attempts = run.attempts().filter(|it| affected_clients.contains(&it.id));
                let were_healthy = attempts.all(|it| it.pauses.is_empty() && it.hangs.is_empty());
                Evidence::Stepdown { were_healthy, effect: stepdown_effect(run, budget) }
            }
            Property::Stuck => Evidence::Stuck(stuck_reason(run)),
            _ => Evidence::None,
        }
    }
}

/// Splits the affected clients into two lists: clients whose data stays lost, and clients whose
/// data was restored by a later write.
fn split_lost_and_restored(run: &Run, affected: &[ClientId]) -> (Vec<ClientId>, Vec<ClientId>) {
    // A leader writes many times, so finding it in `authors` does not prove that its lost write was
    // restored.
    let last = run.accepted_writes.last().filter(|_| !run.is_recurring());
    let (lost, restored): (Vec<ClientId>, Vec<ClientId>) =
        affected.iter().partition(|it| last.is_none_or(|last| !last.authors.contains(it)));
    if lost.is_empty() { (affected.to_vec(), Vec::new()) } else { (lost, restored) }
}

/// Returns the tenure that blocked the longest streak of missed jobs, if it ever ended.
fn blocking_tenure(run: &Run) -> Option<&Tenure> {
    let due = run.longest_missed_streak().last()?.due;
    run.tenures.iter().find(|tenure| tenure.span.contains(due) && tenure.span.to != NEVER)
}

fn overwrite_cause(run: &Run, causes: &[Cause]) -> Option<OverwriteCause> {
    let loss = run.last_lost_update()?;
    let replaced = run
        .accepted_writes
        .iter()
        .rfind(|accepted| accepted.event < loss.event)
        .unwrap_or(loss)
        .write;
    let (writer, overwritten) = (loss.write.client, replaced.client);
    if let (StorageCheckKind::Fencing, Some(old), Some(new)) =
        (run.setup().check.kind(), replaced.token, loss.write.token)
    {
        return Some(OverwriteCause::BothTokensAccepted {
            replaced: (overwritten, old),
            replacing: (writer, new),
        });
    }
    let is_client_go_leader = run.setup().profile().is_timed_by_waiters() && run.is_recurring();
    let stale_leader = run.attempts().filter(|_| is_client_go_leader).find_map(|it| {
        let (lost, detected) = (it.lock_lost_at?, it.loss_detected_at?);
        let resumed = it.pauses.last().filter(|pause| pause.contains(lost))?.to;
        (resumed < detected).then(|| OverwriteCause::StaleLeader(it.id, detected.since(resumed)))
    });
    let renewal =
        find_unchecked_renewal(run).filter(|_| !causes.contains(&Cause::Setting(&schema::EXTEND)));
    stale_leader.or(Some(OverwriteCause::StaleRead { writer, replaced: overwritten, renewal }))
}

fn duplicate_acquisition(run: &Run) -> Option<DuplicateAcquisition> {
    let period = run.accepted_writes.iter().find(|accepted| accepted.is_duplicate)?.write.period;
    let emails = run.accepted_writes.iter().filter(|accepted| accepted.write.period == period);
    let mut senders: Vec<_> =
        emails.map(|it| run.attempt_at(it.write.client, it.write.sent_at)).collect();
    senders.sort_by_key(|sender| sender.tenure);
    let (first, second_sender) = (senders.first()?, senders.get(1)?.id);
    let first_tenure = run.tenures[first.tenure?];
    let (expired_by_clock_skew, was_working) =
        (run.expired_by_clock_skew(&first_tenure), first.lock_lost_at.is_some());
    first_tenure.end_reason.map(|_| DuplicateAcquisition {
        first_tenure,
        expired_by_clock_skew,
        was_working,
        second_sender,
    })
}

fn stepdown_effect(run: &Run, budget: &StepBudget) -> StepdownEffect {
    // Libraries check their timers about once a second, so allow some slack.
    let is_late = run.attempts().any(|it| {
        it.aborted.is_some_and(|(at, reason)| {
            reason == AbortReason::SteppedDown
                && run
                    .local_deadline(it.id, at)
                    .is_some_and(|end| at.since(end) > Duration::from_secs(2))
        })
    });
    let setup = *run.setup();
    let until =
        run.trace.end + setup.profile().lease().unwrap_or_default() + setup.handover_delay();
    if run.trace.outcome.is_unsafe() {
        StepdownEffect::Insufficient
    } else if is_late && !run.trace.outcome.is_protected {
        StepdownEffect::TooLate
    } else if WhatIf::NoEarlyAbort
        .build_world(setup)
        .is_some_and(|it| it.outcome_at(until, budget).is_unsafe())
    {
        StepdownEffect::PreservedSafety
    } else {
        StepdownEffect::Unnecessary
    }
}

/// Returns why no client can make progress, or `None` if no known reason applies.
fn stuck_reason(run: &Run) -> Option<StuckReason> {
    let last_attempts = || run.setup().client_ids().map(|id| run.attempt_at(id, NEVER));
    let stepped_down =
        |it: &ClientAttempt| matches!(it.aborted, Some((_, AbortReason::SteppedDown)));
    let has_exited = |it: &ClientAttempt| it.crashed_at.or(it.shut_down_at).is_some();
    if last_attempts().all(|it| stepped_down(it) || has_exited(it))
        && last_attempts().any(|it| !has_exited(it))
    {
        return Some(StuckReason::NoCandidates);
    }
    let id = run.tenures.last().filter(|tenure| tenure.span.to == NEVER)?.client;
    if run.setup().profile().is_pooled() {
        return Some(StuckReason::HeldByPool);
    }
    if run.attempt_at(id, NEVER).leaked_at.is_some() {
        return Some(StuckReason::Leaked(id));
    }
    if !run.setup().profile().expires() {
        return Some(StuckReason::NoExpiry(id));
    }
    let holder = run.attempt_at(id, NEVER);
    let hang =
        holder.hangs.last().filter(|hang| hang.to == NEVER && holder.hold_ended_at == NEVER)?;
    hang.contains(*holder.renewals.last()?).then_some(StuckReason::RenewedWhileHung(id))
}
