//! The outcome of a run, as the title of its verdict states it.

use locksim_model::event::Period;
use locksim_model::{ClientId, Duration, OutcomeClass, Property, Target};

use super::chain::Chain;
use super::downtime::Downtime;
use super::step::{Ending, NearMissReason, StepKind};
use crate::diagnosis::{Cause, DiagnosedViolation, Diagnosis};
use crate::run::{Interval, NEVER, Overlap, Run};
use crate::sort::CompactSort as _;

/// The outcome of a run, or one of its violations.
#[derive(Clone, PartialEq, Debug)]
pub enum Headline {
    /// The writes of these clients are lost.
    LostUpdate(Vec<ClientId>),
    /// The writes of these clients are overwritten, but the file ends with every line.
    Overwritten(Vec<ClientId>),
    /// An email is delivered this many times.
    Duplicate(usize),
    /// Two jobs or leaders work at the same time. Contains the longest overlap.
    WorkOverlap(Overlap),
    /// These clients have a valid local lease at the same time.
    LeaseOverlap(Vec<ClientId>),
    /// Storage accepts a late write from these clients.
    LateWrite(Vec<ClientId>),
    /// A late write does no damage, because it arrives during the lock-delay.
    SavedByLockDelay,
    /// No client will ever do the remaining work. Contains the clients that wait or have given up.
    Stuck(Vec<ClientId>),
    /// Clients give up waiting for the lock, and never make their update.
    GivesUp {
        /// The clients that give up.
        waiters: Vec<ClientId>,
        /// The client that meanwhile writes without the lock, if any.
        late_writer: Option<ClientId>,
    },
    /// A job that succeeds holds the lock for this long, so the next ones are missed.
    JobsBlocked(Duration),
    /// The email of this job is never sent, but that of the next is.
    JobMissed(Period),
    /// Every job from the first of these to the second is missed.
    JobsMissed(Period, Period),
    /// These leaders step down while they hold the lock.
    Stepdown {
        /// The leaders.
        clients: Vec<ClientId>,
        /// What is wrong with them.
        condition: LeaderCondition,
    },
    /// There is no leader for this long.
    NoLeader(Duration),
    /// This client starts when there is no leader, and it takes this long until there is one.
    LateCandidate(ClientId, Duration),
    /// The leader does no work for this long, and then continues.
    NoProgress(Duration),
    /// This client becomes leader without any downtime.
    LeaderChanges(ClientId),
    /// This client is the only leader.
    LeaderRemains(ClientId),
    /// Every job runs exactly once.
    JobsDone,
    /// A write is rejected or aborted, and the writes of these clients are intact.
    DataSafe(Vec<ClientId>),
    /// No write is lost, but those of some clients never arrive.
    UpdatesMissing {
        /// The clients without a write.
        missing: Vec<ClientId>,
        /// The clients whose writes are intact.
        safe: Vec<ClientId>,
    },
    /// No write is lost.
    NothingLost,
    /// The simulation stopped before the outcome was decided.
    Unknown,
}

/// The condition of a leader that steps down.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LeaderCondition {
    /// Nothing is wrong with the leader itself.
    Healthy,
    /// It cannot reach the service.
    Partitioned,
    /// It has paused or hung.
    Stalled,
}

impl Headline {
    pub(super) fn of(
        run: &Run,
        diagnosis: &Diagnosis,
        downtime: Option<&Downtime>,
        chain: &Chain,
    ) -> Headline {
        let ending = chain.steps.iter().rev().find_map(|step| match step.kind {
            StepKind::Ending(_, ending) => Some(ending),
            _ => None,
        });
        let Some(violation) = diagnosis.decisive_violation() else {
            return match (run.accepted_writes.last(), ending) {
                _ if diagnosis.class == OutcomeClass::Incomplete => Headline::Unknown,
                _ if let Some(late) = run.accepted_writes.iter().find(|email| {
                    email.write.period.is_some() && !email.has_lock && !run.is_safe_at_any_timing()
                }) =>
                {
                    Headline::LateWrite(vec![late.write.client])
                }
                _ if run.workload().is_scheduled() => Headline::JobsDone,
                _ if run.workload().is_leader() => Headline::of_leadership(run, downtime),
                (Some(last), Some(Ending::Rejection(..) | Ending::Abort { .. })) => {
                    Headline::DataSafe(last.authors.clone())
                }
                _ => Headline::without_loss(run),
            };
        };
        let is_due_to_stepdown = |downtime: &&Downtime| {
            let is_cause = |fault| violation.depends_on(Cause::Fault(fault));
            downtime.far_exceeds_lease && downtime.faults.iter().copied().all(is_cause)
        };
        match (violation.property, ending, downtime.filter(is_due_to_stepdown)) {
            (Property::LateWrite, Some(Ending::HarmlessWrite(_, reason)), _)
                if !run.workload().is_scheduled() =>
            {
                if reason == NearMissReason::LockDelay {
                    Headline::SavedByLockDelay
                } else {
                    Headline::without_loss(run)
                }
            }
            // The time without a leader matters more than the step-down that caused it.
            (Property::Stepdown, _, Some(downtime)) => Headline::without_leader(downtime),
            _ => Headline::of_violation(run, violation),
        }
    }

    fn without_leader(downtime: &Downtime) -> Headline {
        let duration = downtime.span.duration();
        let candidate = downtime.late_candidate;
        candidate.map_or(Headline::NoLeader(duration), |id| Headline::LateCandidate(id, duration))
    }

    /// Returns the headline of a run in which no write is lost or rejected.
    fn without_loss(run: &Run) -> Headline {
        let safe = run.accepted_writes.last().map(|last| last.authors.clone()).unwrap_or_default();
        let missing: Vec<ClientId> =
            run.setup().client_ids().filter(|&client| !run.has_written(client)).collect();
        if missing.is_empty() || run.is_recurring() {
            Headline::NothingLost
        } else {
            Headline::UpdatesMissing { missing, safe }
        }
    }

    pub(super) fn of_violation(run: &Run, violation: &DiagnosedViolation) -> Headline {
        let clients = violation.affected_clients.clone();
        match violation.property {
            Property::LostUpdate => match run.lost_writes(NEVER) {
                lost if lost.is_empty() => Headline::Overwritten(clients),
                lost => Headline::LostUpdate(lost),
            },
            Property::Duplicate => {
                Headline::Duplicate(run.jobs.iter().map(|job| job.deliveries).max().unwrap_or(0))
            }
            Property::WorkOverlap => match run.longest_work_overlap() {
                Some(overlap) => Headline::WorkOverlap(overlap.clone()),
                None => Headline::LeaseOverlap(clients),
            },
            Property::LeaseOverlap => Headline::LeaseOverlap(clients),
            Property::LateWrite => Headline::LateWrite(clients),
            Property::Stuck
                if !run.is_recurring()
                    && !clients.is_empty()
                    && run.trace.outcome.waiting.is_empty() =>
            {
                Headline::GivesUp {
                    waiters: clients,
                    late_writer: run.unlocked_writes().next().map(|late| late.write.client),
                }
            }
            Property::Stuck => Headline::Stuck(clients),
            Property::MissedJob => Headline::of_missed_jobs(run),
            Property::Stepdown => {
                let mut attempts = run.attempts().filter(|attempt| clients.contains(&attempt.id));
                let is_partitioned = |client: &ClientId| {
                    run.setup().faults.iter().any(|fault| {
                        fault.target == Target::Connection(*client, None)
                            && violation.depends_on(Cause::Fault(*fault))
                    })
                };
                let condition = if attempts
                    .any(|attempt| !attempt.pauses.is_empty() || !attempt.hangs.is_empty())
                {
                    LeaderCondition::Stalled
                } else if clients.iter().all(is_partitioned) {
                    LeaderCondition::Partitioned
                } else {
                    LeaderCondition::Healthy
                };
                Headline::Stepdown { clients, condition }
            }
            // A diagnosis never reports these.
            Property::Overwritten
            | Property::BeliefOverlap
            | Property::HeldByDead
            | Property::LateRejection
            | Property::Conflict
            | Property::Fenced => Headline::Unknown,
        }
    }

    fn of_missed_jobs(run: &Run) -> Headline {
        let streak = run.longest_missed_streak();
        let blocking = run.tenures.iter().find(|tenure| {
            streak.last().is_some_and(|job| tenure.span.contains(job.due))
                && tenure.span.to != NEVER
                && (streak.len() > 1 || run.trace.causes.faults.is_empty())
                && run.attempt_at(tenure.client, tenure.span.from).write_sent_at.is_some()
        });
        match (blocking, streak) {
            (Some(tenure), _) => {
                let Interval { from, to } = tenure.span;
                let next_start = run.tenures.iter().map(|next| next.span.from).find(|at| *at >= to);
                Headline::JobsBlocked(next_start.unwrap_or(to.max(run.trace.end)).since(from))
            }
            (None, [job]) => Headline::JobMissed(job.period),
            (None, [first, .., last]) => Headline::JobsMissed(first.period, last.period),
            (None, []) => Headline::Unknown,
        }
    }

    fn of_leadership(run: &Run, downtime: Option<&Downtime>) -> Headline {
        let mut terms: Vec<_> =
            run.attempts().filter_map(|attempt| Some((attempt.acquired_at?, attempt.id))).collect();
        terms.compact_sort();
        match (downtime, terms.as_slice()) {
            (Some(downtime @ Downtime { span, .. }), _)
                if terms.iter().any(|(at, _)| span.from < *at && *at <= span.to) =>
            {
                Headline::without_leader(downtime)
            }
            (Some(downtime), _) => Headline::NoProgress(downtime.span.duration()),
            (None, [_, (_, successor), ..]) => Headline::LeaderChanges(*successor),
            (None, [(_, leader)]) => Headline::LeaderRemains(*leader),
            (None, []) => Headline::NothingLost,
        }
    }
}
