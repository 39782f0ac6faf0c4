//! What a run shows of each harm.

use locksim_model::{
    AbortReason, ClientId, Duration, Property, StepBudget, StorageCheckKind, Token, WhatIf,
};
use locksim_params::schema;

use super::attribution::{UncheckedRenewal, find_unchecked_renewal};
use crate::diagnosis::{Cause, Finding};
use crate::run::{AcceptedWrite, NEVER, Overlap, Run, Tenure};

/// What a run shows of a harm, besides its victims.
#[derive(Clone, PartialEq, Debug)]
pub enum Evidence {
    /// For [`Property::LostUpdate`].
    LostUpdate {
        /// The victims whose line stays lost.
        lost: Vec<ClientId>,
        /// Those whose line a later write brought back.
        restored: Vec<ClientId>,
        /// How the last loss came about.
        overwrite: Option<OverwriteCause>,
    },
    /// For [`Property::LeaseOverlap`].
    LeaseOverlap,
    /// For [`Property::WorkOverlap`]: the longest time in which several were at work.
    WorkOverlap(Overlap),
    /// For [`Property::LateWrite`].
    LateWrite(NearMissReason),
    /// For [`Property::Duplicate`].
    Duplicate {
        /// How often the e-mail of one period arrived at the most.
        deliveries: usize,
        /// How the second sender of the first duplicate came by the lock.
        reacquisition: Option<DuplicateAcquisition>,
    },
    /// For [`Property::MissedJob`].
    MissedJob {
        /// The most periods in a row without a job.
        consecutive: usize,
        /// The turn that stood in their way, if it ever ended.
        blocking_tenure: Option<Tenure>,

        /// Whether it needs no fault, so that it goes on for ever.
        recurs: bool,
        /// Whether the job of that turn was done.
        blocking_job_done: bool,
        /// Whether a connection of the pool keeps the lock in the end.
        stays_in_pool: bool,
    },
    /// For [`Property::Stepdown`].
    Stepdown {
        /// Whether no victim ever froze or hung.
        were_healthy: bool,
        /// What giving up achieved.
        effect: StepdownEffect,
    },
    /// For [`Property::Stuck`]: why the lock never becomes free, if it does not.
    Stuck(Option<StuckReason>),
    /// For any other property.
    None,
}

/// How a write came to replace data that it had not read.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OverwriteCause {
    /// The storage checks tokens, and took both writes.
    BothTokensAccepted {
        /// The write that was lost.
        replaced: (ClientId, Token),
        /// The write that replaced it.
        replacing: (ClientId, Token),
    },
    /// A leader of client-go worked on for so long after a freeze, though another had the lock.
    StaleLeader(ClientId, Duration),
    /// The writer had read an old copy.
    StaleRead {
        /// The client that wrote last.
        writer: ClientId,
        /// The client whose write it replaced, which may be the writer itself.
        replaced: ClientId,
        /// A careless renewal that played a part, though it is no cause.
        renewal: Option<UncheckedRenewal>,
    },
}

/// Why a late write did no damage.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NearMissReason {
    /// It came during the lock-delay.
    LockDelay,
    /// Its sender had read the newest data.
    ReadLatestData,
}

/// How the second sender of an e-mail found the lock free.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DuplicateAcquisition {
    /// The turn of the first sender.
    pub first_tenure: Tenure,
    /// Whether that turn only looked expired, by the second sender's clock.
    pub expired_by_clock_skew: bool,
    /// Whether that turn ended before the first sender was done.
    pub was_working: bool,
    /// The second sender.
    pub second_sender: ClientId,
}

/// What a leader achieved by giving up.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StepdownEffect {
    /// Nothing this time: the run in which it holds on is safe.
    Unnecessary,
    /// Too little: the run is not safe all the same.
    Insufficient,
    /// Nothing, since its lease was over long before.
    TooLate,
    /// The run in which it holds on is not safe.
    PreservedSafety,
}

/// Why a lock never becomes free.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StuckReason {
    /// A connection of the pool has it.
    HeldByPool,
    /// The lock of this client has no expiry.
    NoExpiry(ClientId),
    /// The release of this client has failed, and its library keeps the lock alive.
    Leaked(ClientId),
    /// This client hangs, and its library renews the lease.
    RenewedWhileHung(ClientId),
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
                let is_held_back =
                    |it: &AcceptedWrite| run.lock_delays.iter().any(|span| span.contains(it.at));
                let was_lucky = run.first_accepted_late_write().is_some_and(is_held_back);
                Evidence::LateWrite(if was_lucky {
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
                let is_done = |turn: Tenure| {
                    run.attempt_at(turn.client, turn.span.from).write_sent_at.is_some()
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
                let mut own = run.attempts().filter(|it| affected_clients.contains(&it.id));
                let were_healthy = own.all(|it| it.pauses.is_empty() && it.hangs.is_empty());
                Evidence::Stepdown { were_healthy, effect: stepdown_effect(run, budget) }
            }
            Property::Stuck => Evidence::Stuck(stuck_reason(run)),
            _ => Evidence::None,
        }
    }
}

/// The victims whose line stays lost, and those whose line a later write brought back at their cost.
fn split_lost_and_restored(run: &Run, victims: &[ClientId]) -> (Vec<ClientId>, Vec<ClientId>) {
    // A leader has many lines in the file, so its name there proves nothing.
    let last = run.accepted_writes.last().filter(|_| !run.is_recurring());
    let (gone, restored): (Vec<ClientId>, Vec<ClientId>) =
        victims.iter().partition(|it| last.is_none_or(|last| !last.authors.contains(it)));
    if gone.is_empty() { (victims.to_vec(), Vec::new()) } else { (gone, restored) }
}

/// The lock that stood in the way of the longest row of missed jobs, if it ever ended.
fn blocking_tenure(run: &Run) -> Option<&Tenure> {
    let due = run.longest_missed_streak().last()?.due;
    run.tenures.iter().find(|turn| turn.span.contains(due) && turn.span.to != NEVER)
}

fn overwrite_cause(run: &Run, causes: &[Cause]) -> Option<OverwriteCause> {
    let loss = run.last_lost_update()?;
    let replaced =
        run.accepted_writes.iter().rfind(|saved| saved.event < loss.event).unwrap_or(loss).write;
    let (writer, victim) = (loss.write.client, replaced.client);
    if let (StorageCheckKind::Fencing, Some(old), Some(new)) =
        (run.setup().check.kind(), replaced.token, loss.write.token)
    {
        return Some(OverwriteCause::BothTokensAccepted {
            replaced: (victim, old),
            replacing: (writer, new),
        });
    }
    let is_elected = run.setup().profile().is_timed_by_waiters() && run.is_recurring();
    let overtime = run.attempts().filter(|_| is_elected).find_map(|it| {
        let (lost, learned) = (it.lock_lost_at?, it.loss_detected_at?);
        let woke = it.pauses.last().filter(|freeze| freeze.contains(lost))?.to;
        (woke < learned).then(|| OverwriteCause::StaleLeader(it.id, learned.since(woke)))
    });
    let renewal =
        find_unchecked_renewal(run).filter(|_| !causes.contains(&Cause::Setting(&schema::EXTEND)));
    overtime.or(Some(OverwriteCause::StaleRead { writer, replaced: victim, renewal }))
}

fn duplicate_acquisition(run: &Run) -> Option<DuplicateAcquisition> {
    let period = run.accepted_writes.iter().find(|saved| saved.is_duplicate)?.write.period;
    let mails = run.accepted_writes.iter().filter(|saved| saved.write.period == period);
    let mut senders: Vec<_> =
        mails.map(|it| run.attempt_at(it.write.client, it.write.sent_at)).collect();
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

/// What a leader gained by giving up.
fn stepdown_effect(run: &Run, budget: &StepBudget) -> StepdownEffect {
    // Libraries look at their timers about once a second.
    let is_late = run.attempts().any(|it| {
        it.aborted.is_some_and(|(at, why)| {
            why == AbortReason::SteppedDown
                && run
                    .local_deadline(it.id, at)
                    .is_some_and(|end| at.since(end) > Duration::from_secs(2))
        })
    });
    let setup = *run.setup();
    let until = run.trace.end + setup.profile().finite_lease() + setup.handover_delay();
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

/// Why the lock never becomes free, if it does not.
fn stuck_reason(run: &Run) -> Option<StuckReason> {
    let id = run.tenures.last().filter(|turn| turn.span.to == NEVER)?.client;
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
