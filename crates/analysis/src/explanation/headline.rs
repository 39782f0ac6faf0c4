//! The outcome of a run, as the title of its verdict states it.

use locksim_model::causes::ObservedFault;
use locksim_model::event::Period;
use locksim_model::{ClientId, Duration, FaultKind, OutcomeClass, Property};

use super::chain::ChainBuilder;
use super::downtime::{Downtime, ends_with_election};
use super::episode::Episodes;
use super::step::{Ending, NearMissReason, StepKind};
use crate::diagnosis::DiagnosedViolation;
use crate::run::{Interval, NEVER, Overlap, Run};
use crate::sort::CompactSort as _;

/// The outcome of a run, or one of its violations.
#[derive(Clone, PartialEq, Debug)]
pub enum Headline {
    /// The writes of these clients are lost.
    LostUpdate(Vec<ClientId>),
    /// Each of these leaders loses a write to another of them.
    MutualOverwrites(Vec<ClientId>),
    /// The writes of these clients are overwritten, but the file ends with every line.
    Overwritten(Vec<ClientId>),
    /// An email is delivered this many times.
    Duplicate(usize),
    /// This many emails are each delivered more than once.
    Duplicates(usize),
    /// Two jobs or leaders work at the same time. Contains the longest overlap.
    WorkOverlap(Overlap),
    /// Jobs or leaders work at the same time more than once.
    WorkOverlaps(IntervalSummary),
    /// These clients have a valid local lease at the same time.
    LeaseOverlap(Vec<ClientId>),
    /// Storage accepts a late write from these clients.
    LateWrite(Vec<ClientId>),
    /// This many emails arrive without the lock.
    LateEmails(usize),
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
    /// Every job from the first of these to the second is missed, and no email arrives for this long.
    JobsMissed(Period, Period, Duration),
    /// This many jobs are missed, in several episodes.
    ManyJobsMissed(u32),
    /// These leaders step down while they hold the lock.
    Stepdown {
        /// The leaders.
        clients: Vec<ClientId>,
        /// What is wrong with them.
        condition: LeaderCondition,
    },
    /// There is no leader in these gaps.
    NoLeader(IntervalSummary),
    /// Every candidate has exited, so there is no leader any more.
    NoLeaderLeft,
    /// This client starts when there is no leader, and it takes this long until there is one.
    LateCandidate(ClientId, Duration),
    /// The leader does no work in these gaps, and then continues.
    NoProgress(IntervalSummary),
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

/// A summary of the intervals that a headline reports.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct IntervalSummary {
    /// Their number.
    pub count: usize,
    /// Their total duration.
    pub total: Duration,
}

impl IntervalSummary {
    fn of(spans: &[Interval]) -> IntervalSummary {
        let total = spans.iter().fold(Duration::ZERO, |sum, span| sum + span.duration());
        IntervalSummary { count: spans.len(), total }
    }
}

/// The condition of a leader that steps down.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LeaderCondition {
    /// Nothing is wrong with the leader itself.
    Healthy,
    /// It cannot reach the service.
    Partitioned,
    /// It has paused or hung, or is partitioned in a run that has an outage too.
    Impaired,
}

impl Headline {
    /// Returns the headline of a custom run.
    pub(super) fn of_custom(builder: &ChainBuilder, episodes: &Episodes) -> Headline {
        let run = builder.run;
        let headline = match Headline::of_worst(builder, episodes) {
            // Storage may reject the write anyway, or no other client may want the lock.
            Headline::SavedByLockDelay if !builder.needs_lock_delay() => {
                if run.workload().is_leader() {
                    Headline::of_leadership(run, builder.downtime)
                } else {
                    Headline::without_loss(run)
                }
            }
            headline => headline,
        };
        headline.with_repeats(run)
    }

    /// Makes the headline on the worst episode of a custom run count those with the same outcome.
    fn with_repeats(self, run: &Run) -> Headline {
        // A failure that settings repeat in every period would only count how long the run is.
        let is_gap = matches!(self, Headline::NoLeader(_)) && run.has_chosen_faults();
        if !run.has_several_faults() && !is_gap {
            return self;
        }

        let duplicates = run.jobs.iter().filter(|job| job.deliveries > 1).count();
        let late = run.unlocked_writes().count();
        let missed = run.trace.outcome.missed;
        let has_no_write = |client| {
            !run.has_written(client)
                && run.rejected_writes.iter().all(|rejected| rejected.write.client != client)
        };
        match self {
            Headline::Duplicate(_) if duplicates > 1 => Headline::Duplicates(duplicates),
            Headline::LateWrite(_) if run.workload().is_scheduled() && late > 1 => {
                Headline::LateEmails(late)
            }
            Headline::WorkOverlap(_) if run.work_overlaps.len() > 1 => Headline::of_overlaps(run),
            Headline::JobMissed(_) | Headline::JobsMissed(..) | Headline::JobsBlocked(_)
                if missed as usize > run.longest_missed_streak().len() =>
            {
                Headline::ManyJobsMissed(missed)
            }
            Headline::NoLeader(_)
            | Headline::LateCandidate(..)
            | Headline::LeaderChanges(_)
            | Headline::Stepdown { .. }
            | Headline::NoProgress(_) => {
                let gaps = leaderless_gaps(run);
                if matches!(self, Headline::NoProgress(_)) && gaps != run.gaps_in_work() {
                    return Headline::NoProgress(IntervalSummary::of(&run.gaps_in_progress()));
                }
                let min_count = if matches!(self, Headline::Stepdown { .. }) { 2 } else { 1 };
                if gaps.len() < min_count {
                    self
                } else {
                    Headline::NoLeader(IntervalSummary::of(&gaps))
                }
            }
            // The steps tell of a rejected write, but an update that is never made is worse.
            Headline::DataSafe(_) if run.setup().client_ids().any(has_no_write) => {
                Headline::without_loss(run)
            }
            headline => headline,
        }
    }

    /// Returns the duration that a headline of this kind would state for `run`, if it states one that does
    /// not depend on when the simulation stops.
    pub(super) fn measure(&self, run: &Run) -> Option<Duration> {
        let spans = match self {
            Headline::JobsMissed(..) | Headline::JobsBlocked(_) => {
                let last = run.longest_missed_streak().last()?.due;
                let has_end = run.accepted_writes.iter().any(|email| last <= email.at);
                return match Headline::of_missed_jobs(run) {
                    Headline::JobsMissed(.., time) | Headline::JobsBlocked(time) if has_end => {
                        Some(time)
                    }
                    _ => None,
                };
            }
            Headline::NoLeader(_) | Headline::LateCandidate(..) => leaderless_gaps(run),
            Headline::NoProgress(_) => run.gaps_in_progress(),
            Headline::WorkOverlap(_) | Headline::WorkOverlaps(_)
                if !run.setup().has_unaware_leaders() =>
            {
                run.work_overlaps.iter().map(|overlap| overlap.span).collect()
            }
            _ => return None,
        };
        Some(IntervalSummary::of(&spans).total)
    }

    pub(super) fn of_overlaps(run: &Run) -> Headline {
        let overlaps = run.work_overlaps.iter().map(|overlap| overlap.span);
        Headline::WorkOverlaps(IntervalSummary::of(&Vec::from_iter(overlaps)))
    }

    pub(super) fn of_worst(builder: &ChainBuilder, episodes: &Episodes) -> Headline {
        let ChainBuilder { run, diagnosis, downtime, .. } = *builder;
        let chain = &episodes.worst;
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
            downtime.far_exceeds_lease && downtime.last_tenure == chain.tenure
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
            _ => Headline::of_violation(run, violation, episodes),
        }
    }

    fn without_leader(downtime: &Downtime) -> Headline {
        match downtime.late_candidate {
            Some(client) => Headline::LateCandidate(client, downtime.span.duration()),
            None => Headline::NoLeader(IntervalSummary::of(&[downtime.span])),
        }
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

    pub(super) fn of_violation(
        run: &Run,
        violation: &DiagnosedViolation,
        episodes: &Episodes,
    ) -> Headline {
        let clients = violation.affected_clients.clone();
        match violation.property {
            Property::LostUpdate => match run.lost_writes(NEVER) {
                lost if lost.is_empty() => Headline::Overwritten(clients),
                lost if run.workload().is_leader() && overwrite_each_other(run, &lost) => {
                    Headline::MutualOverwrites(lost)
                }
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
                let has_fault = |client: &ClientId, kinds: &[FaultKind]| {
                    let last = run.early_stepdowns().filter(|leader| leader.id == *client).last();
                    episodes.faults().any(|ObservedFault { fault, span, .. }| {
                        fault.target.client() == Some(*client)
                            && fault.target.server().is_none()
                            && kinds.contains(&fault.kind)
                            && last.is_none_or(|leader| span.from <= leader.hold_ended_at)
                    })
                };
                let is_partitioned = |client| has_fault(client, &[FaultKind::Partition]);
                let is_stalled = |client| has_fault(client, &[FaultKind::Pause, FaultKind::Hang]);
                let has_outage = episodes.faults().any(|fault| run.stops_service(&fault));
                let is_impaired =
                    |client| is_stalled(client) || (has_outage && is_partitioned(client));
                let condition = if clients.iter().any(is_impaired) {
                    LeaderCondition::Impaired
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
            (None, [first, .., last]) => {
                let arrivals = || run.accepted_writes.iter().map(|email| email.at);
                let from = arrivals().rfind(|at| *at < last.due).unwrap_or(first.due);
                let to = arrivals().find(|at| last.due <= *at).unwrap_or(run.trace.end);
                Headline::JobsMissed(first.period, last.period, to.since(from))
            }
            (None, []) => Headline::Unknown,
        }
    }

    fn of_leadership(run: &Run, downtime: Option<&Downtime>) -> Headline {
        let mut terms: Vec<_> =
            run.attempts().filter_map(|attempt| Some((attempt.acquired_at?, attempt.id))).collect();
        terms.compact_sort();
        match (downtime, terms.as_slice()) {
            (_, [_, ..]) if run.ends_without_leader() => Headline::NoLeaderLeft,
            (Some(downtime), _) if ends_with_election(run, downtime.span) => {
                Headline::without_leader(downtime)
            }
            (Some(downtime), _) => Headline::NoProgress(IntervalSummary::of(&[downtime.span])),
            (None, [_, .., (_, successor)]) => Headline::LeaderChanges(*successor),
            (None, [(_, leader)]) => Headline::LeaderRemains(*leader),
            (None, []) => Headline::NothingLost,
        }
    }
}

/// Returns the gaps in the work of leaders that an election ends.
fn leaderless_gaps(run: &Run) -> Vec<Interval> {
    let mut gaps = run.gaps_in_work();
    gaps.retain(|gap| ends_with_election(run, *gap));
    gaps
}

/// Returns whether each of `victims` also overwrites another of them.
fn overwrite_each_other(run: &Run, victims: &[ClientId]) -> bool {
    victims.iter().all(|&client| {
        let writes = run.accepted_writes.iter().filter(|accepted| accepted.write.client == client);
        writes.flat_map(|accepted| &accepted.overwritten).any(|&victim| victim != client)
    })
}
