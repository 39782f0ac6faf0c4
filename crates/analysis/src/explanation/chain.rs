//! Chooses the tenure that decides a run, and puts the steps about it together.
//!
//! The steps say what happened to the holder, why its lock ended or survived, what the other client
//! did, and how the work ended. If no single tenure explains a run, the chain falls back on its
//! faults and the event that proves the outcome.

mod jobs;

use locksim_model::causes::ObservedFault;
use locksim_model::engine::StepBudget;
use locksim_model::event::{AbortReason, LockEndReason, RejectReason, Write};
use locksim_model::{ClientId, EventKind, OutcomeClass, Property, Time};

use super::downtime::Downtime;
use super::ending::{self, unread_writes};
use super::holder::{Fate, Holder, affects};
use super::rival::{self, Succession};
use super::step::{
    Ending, LockEnd, Missed, Protection, Rival, RivalAction, Step, StepKind, Takeover,
};
use crate::diagnosis::{Cause, DiagnosedViolation, Diagnosis};
use crate::run::{AcceptedWrite, ClientAttempt, NEVER, RejectedWrite, Run};
use crate::sort::CompactSort as _;

/// The steps that lead to the outcome of a run.
#[derive(Clone, PartialEq, Debug)]
pub struct Chain {
    /// At most [`Chain::MAX_STEPS`] steps, in the order of their events.
    pub steps: Vec<Step>,
    /// The index in [`Run::tenures`] of the tenure that the steps follow, if they follow one.
    pub tenure: Option<usize>,
    /// Whether the run is too unusual for a causal chain. The steps then only list the faults that
    /// matter and the event that proves the outcome.
    pub is_fallback: bool,
}

impl Chain {
    /// The largest number of steps in a chain.
    pub const MAX_STEPS: usize = 4;

    fn new(steps: impl IntoIterator<Item = Option<Step>>, tenure: Option<usize>) -> Chain {
        let mut steps: Vec<Step> = steps.into_iter().flatten().collect();
        steps.compact_sort_by_key(|step| step.event);
        // Faults that share an effect would read the same.
        steps.dedup_by(|one, other| {
            one.event == other.event && one.fault().and(other.fault()).is_some()
        });
        Chain { steps, tenure, is_fallback: false }
    }

    /// Returns whether the kind of some step satisfies `matches`.
    pub fn has(&self, matches: impl Fn(&StepKind) -> bool) -> bool {
        self.steps.iter().any(|step| matches(&step.kind))
    }

    /// Returns how the next client acquires the lock, if that is a step.
    pub fn takeover(&self) -> Option<&Takeover> {
        self.steps.iter().find_map(|step| match &step.kind {
            StepKind::Rival(_, Rival::Takeover(takeover)) => Some(takeover),
            _ => None,
        })
    }
}

/// What is known about a run before its chain is built.
pub(super) struct ChainBuilder<'a> {
    pub run: &'a Run,
    pub diagnosis: &'a Diagnosis,
    pub downtime: Option<&'a Downtime>,
    pub faults: &'a [ObservedFault],
    pub budget: &'a StepBudget,
    /// The causes and conditions of the most severe violation, or the faults behind a leader's downtime.
    causes: Vec<Cause>,
}

impl<'a> ChainBuilder<'a> {
    pub fn new(
        run: &'a Run,
        diagnosis: &'a Diagnosis,
        downtime: Option<&'a Downtime>,
        budget: &'a StepBudget,
    ) -> Self {
        let causes = match (diagnosis.decisive_violation(), downtime) {
            (Some(violation), _) => [&violation.causes[..], &violation.conditions].concat(),
            (None, Some(downtime)) if run.workload().is_leader() => {
                downtime.faults.iter().copied().map(Cause::Fault).collect()
            }
            (None, _) => diagnosis.causes(),
        };
        ChainBuilder { run, diagnosis, downtime, faults: &run.trace.causes.faults, budget, causes }
    }

    /// Returns the chain that explains the most severe violation, or why there is none.
    pub fn chain(&self) -> Chain {
        let chain = match self.diagnosis.decisive_violation() {
            Some(violation) => self.violation(violation),
            None if self.diagnosis.class == OutcomeClass::Incomplete => {
                return Chain::new([], None);
            }
            None => self.safe_run(),
        };
        chain.filter(|chain| !chain.steps.is_empty()).unwrap_or_else(|| self.fallback(None))
    }

    /// Lists the faults that matter, and `proof`.
    fn fallback(&self, proof: Option<Step>) -> Chain {
        let matters = |observed: &&ObservedFault| {
            self.diagnosis.violations.is_empty()
                || self.causes.contains(&Cause::Fault(observed.fault))
        };
        let faults = self.faults.iter().filter(matters).take(Chain::MAX_STEPS - 1).map(fault_step);
        Chain { is_fallback: true, ..Chain::new(faults.map(Some).chain([proof]), None) }
    }

    pub fn holder(&self, index: usize) -> Holder<'a> {
        Holder::new(self.run, index, &self.causes)
    }

    fn violation(&self, violation: &DiagnosedViolation) -> Option<Chain> {
        let run = self.run;
        match violation.property {
            Property::LostUpdate => {
                let (accepted, victim) = self.lost_update()?;
                let ending = ending::overwrite(run, accepted, victim, self.budget);
                Some(self.conflict(
                    [run.attempt_of(accepted.sent.event), run.attempt_of(victim.sent.event)],
                    ending,
                ))
            }
            Property::Duplicate => {
                let second = run.accepted_writes.iter().find(|email| email.is_duplicate)?;
                let first = self.first_email(&second.write)?;
                Some(self.conflict(
                    [first, run.attempt_of(second.sent.event)],
                    ending::duplicate(run, second),
                ))
            }
            Property::WorkOverlap => {
                let ([first, next], ending) = self.work_overlap()?;
                Some(self.follow(first.tenure?, Some(next), ending))
            }
            Property::LeaseOverlap => {
                let overlap = run.lease_overlap.as_ref()?;
                let [first, next] = self.first_and_last(&overlap.clients, overlap.span.from)?;
                Some(self.follow(first.tenure?, Some(next), self.ending(first)))
            }
            Property::LateWrite => {
                let late = run.accepted_writes.iter().find(|accepted| accepted.is_late)?;
                let ending = Some(ending::harmless_write(run, late));
                Some(match run.attempt_of(late.sent.event).tenure {
                    Some(index) => self.follow(index, None, ending),
                    None => self.fallback(ending),
                })
            }
            Property::Stepdown => {
                let attempt = run.attempts().filter(|attempt| {
                    attempt.aborted.is_some_and(|(at, reason)| {
                        reason == AbortReason::SteppedDown && run.holds_lock(attempt.id, at)
                    })
                });
                let first = attempt.min_by_key(|attempt| attempt.hold_ended_at)?;
                Some(self.follow(first.tenure?, None, ending::abort(run, first)))
            }
            Property::MissedJob => self.missed_jobs(),
            Property::Stuck => self.stuck(),
            Property::Overwritten
            | Property::BeliefOverlap
            | Property::HeldByDead
            | Property::LateRejection
            | Property::Conflict
            | Property::Fenced => None,
        }
    }

    /// Returns the first write that replaces data which then stays lost, and the replaced write.
    fn lost_update(&self) -> Option<(&'a AcceptedWrite, &'a AcceptedWrite)> {
        let run = self.run;
        let lost = run.lost_writes(NEVER);
        let mut losses = run.accepted_writes.iter().flat_map(|accepted| {
            unread_writes(run, accepted).iter().rev().map(move |victim| (accepted, victim))
        });
        let first = losses.clone().next();
        losses.find(|(_, victim)| lost.contains(&victim.write.client)).or(first)
    }

    fn first_email(&self, email: &Write) -> Option<&'a ClientAttempt> {
        let mut emails = self.run.accepted_writes.iter();
        Some(
            self.run
                .attempt_of(emails.find(|first| first.write.period == email.period)?.sent.event),
        )
    }

    /// Returns the attempts of `clients` at `at` that acquired the lock first and last.
    fn first_and_last(&self, clients: &[ClientId], at: Time) -> Option<[&'a ClientAttempt; 2]> {
        let attempts = clients.iter().map(|&client| self.run.attempt_at(client, at));
        let holders =
            attempts.filter(|attempt| attempt.acquired_at.is_some_and(|acquired| acquired <= at));
        let first = holders.clone().min_by_key(|attempt| attempt.tenure)?;
        let last = holders.max_by_key(|attempt| attempt.tenure)?;
        if first.tenure < last.tenure { Some([first, last]) } else { None }
    }

    /// Returns the clients of the longest overlap, and the step in which the first keeps working.
    pub fn work_overlap(&self) -> Option<([&'a ClientAttempt; 2], Option<Step>)> {
        let overlap = self.run.longest_work_overlap()?;
        let [first, next] = self.first_and_last(&overlap.clients, overlap.span.from)?;
        Some(([first, next], ending::keeps_working(self.run, first, overlap.span.from)))
    }

    /// Explains a collision of the writes of two attempts by the tenure of the earlier one.
    fn conflict(&self, [one, other]: [&'a ClientAttempt; 2], ending: Step) -> Chain {
        let [first, next] = if one.tenure <= other.tenure { [one, other] } else { [other, one] };
        let Some((index, later)) = first.tenure.zip(next.tenure).filter(|(a, b)| a < b) else {
            return self.fallback(Some(ending));
        };

        let tenure = &self.run.tenures[index];
        // After an ordinary release, only a job can collide, because its lock forgets that it ran.
        let ends_early = tenure.end_reason != Some(LockEndReason::Released)
            || self.run.setup().workload.releases_early()
            || first.aborted.is_some()
            || first.shut_down_at.is_some()
            || first.period.is_some();
        if ends_early && tenure.span.to <= self.run.tenures[later].span.from {
            self.follow(index, Some(next), Some(ending))
        } else {
            self.fallback(Some(ending))
        }
    }

    /// Builds the chain for the tenure at `index`. `next` is the rival, by default the next holder.
    fn follow(&self, index: usize, next: Option<&ClientAttempt>, ending: Option<Step>) -> Chain {
        let run = self.run;
        let holder = self.holder(index);
        let Fate { mut disruption, mut lock } = holder.fate();
        let rival = self.rival_step(&holder, next, ending.as_ref());

        let repeats_job = rival.as_ref().is_some_and(|step| {
            matches!(
                step.kind,
                StepKind::Rival(
                    _,
                    Rival::Takeover(Takeover { action: RivalAction::RepeatsJob { .. }, .. })
                )
            )
        });
        if !matches!(lock, Some(Step { kind: StepKind::LockEnd(..), .. })) {
            let abort =
                ending::abort(run, holder.attempt).filter(|step| Some(step) != ending.as_ref());
            let is_uneventful =
                [&disruption, &lock, &rival, &ending].iter().all(|step| step.is_none());
            if abort.is_some() {
                lock = abort;
            } else if let Some(release) = holder.release()
                && (repeats_job || is_uneventful)
            {
                disruption = None;
                lock = Some(release);
            }
        }

        // This comes first because `completion` may change `lock`.
        let is_kept = matches!(lock, Some(Step { kind: StepKind::LockKept(..), .. }));
        let mut ending = ending.or_else(|| self.completion(&holder, &mut lock));
        if ending.is_none() && is_kept {
            ending = ending::recovery(run, &holder);
        }
        Chain::new([disruption, lock, rival, ending], Some(index)).with_job_start(&holder)
    }

    /// Returns the step about the rival of `holder`, which is `next` or else the next holder in the
    /// same period. Without a rival, the step is a skipped job or the holder's return as the leader.
    fn rival_step(
        &self,
        holder: &Holder<'a>,
        next: Option<&ClientAttempt>,
        ending: Option<&Step>,
    ) -> Option<Step> {
        let run = self.run;
        let period = holder.attempt.period;
        let successors = run.attempts().filter(|other| other.tenure > Some(holder.index));
        let next = next.or_else(|| {
            successors.min_by_key(|other| other.tenure).filter(|other| other.period == period)
        });
        let Some(next) = next else {
            let skip = rival::skip(run, holder.tenure.event, Missed::None, |skipped| {
                Some(skipped) == period
            });
            return skip.or_else(|| rival::leads_again(run, holder, self.downtime));
        };

        let rejection = self.own_rejection(holder.attempt);
        let collides = |step: &&Step| {
            matches!(
                step.kind,
                StepKind::Ending(_, Ending::Overwrite { .. } | Ending::Rejection(..))
            )
        };
        let conflict = ending.filter(collides).or(rejection.as_ref());
        Succession { run, holder, next, ending, conflict, downtime: self.downtime }.step()
    }

    /// Returns the step in which a holder finishes its work, unless that goes without saying. Removes
    /// the step about its `lock` if that then decides nothing.
    fn completion(&self, holder: &Holder, lock: &mut Option<Step>) -> Option<Step> {
        let step = ending::completion(self.run, holder)?;
        let is_isolated = matches!(step.kind, StepKind::Ending(_, Ending::Completes(Some(_))));
        match lock.as_ref().map(|lock| &lock.kind) {
            Some(StepKind::LockKept(_, Protection::DoneInTime { .. } | Protection::Connection))
                if is_isolated =>
            {
                *lock = None
            }
            // Short work is done before any keepalive could time out.
            Some(StepKind::LockKept(_, Protection::Keepalive))
                if is_isolated && holder.long_work_duration().is_none() =>
            {
                *lock = None
            }
            Some(
                StepKind::LockKept(
                    _,
                    Protection::DoneInTime { .. }
                    | Protection::MinimumHold
                    | Protection::NotRevoked { covers_write: true, .. },
                )
                | StepKind::LockEnd(_, LockEnd::Released(_)),
            ) => return None,
            _ => {}
        }

        let is_job = holder.attempt.period.is_some();
        // The next job needs the lock.
        if let StepKind::Ending(_, Ending::Completes(Some(fault))) = step.kind
            && is_job
            && lock.is_none()
        {
            *lock = holder.late_release(fault);
        }

        let is_notable =
            is_isolated || (is_job && !self.run.trace.causes.write_at(step.event)?.is_slow());
        if is_notable { Some(step) } else { None }
    }

    /// Returns the step for the first write of an attempt that storage rejects.
    fn own_rejection(&self, attempt: &ClientAttempt) -> Option<Step> {
        let mut rejections = self.run.rejected_writes.iter();
        let rejected = rejections.find(|rejected| self.run.is_sent_in(&rejected.sent, attempt))?;
        Some(ending::rejection(self.run, rejected))
    }

    /// Returns how an attempt ends in a run without a lost update or a duplicate.
    fn ending(&self, attempt: &ClientAttempt) -> Option<Step> {
        let run = self.run;
        let holder = self.holder(attempt.tenure?);
        let late = run.writes_of(attempt).find(|write| !write.has_lock);
        let halt = self.faults.iter().find(|fault| {
            holder.halt().is_some_and(|halt| halt.event == fault.event)
                && holder.tenure.span.to < fault.span.from
        });
        self.own_rejection(attempt)
            .or_else(|| late.map(|late| ending::harmless_write(run, late)))
            .or_else(|| ending::reacquisition(run, attempt))
            .or_else(|| ending::abort(run, attempt))
            .or_else(|| halt.map(fault_step))
    }

    fn follow_to_end(&self, index: usize) -> Chain {
        let attempt = self.run.attempts().find(|attempt| attempt.tenure == Some(index));
        self.follow(index, None, attempt.and_then(|attempt| self.ending(attempt)))
    }

    fn safe_run(&self) -> Option<Chain> {
        let run = self.run;
        if run.workload().is_leader()
            && let Some(downtime) = self.downtime
        {
            let leaders =
                run.attempts().filter(|attempt| attempt.acquired_at <= Some(downtime.span.from));
            let holder = self
                .holder(leaders.filter_map(|leader| leader.tenure).max().or(downtime.last_tenure)?);
            if holder.tenure.span.to.min(holder.attempt.hold_ended_at) <= downtime.span.to {
                return Some(self.follow_to_end(holder.index));
            }
            let Fate { disruption, lock } = holder.survival();
            return Some(Chain::new([disruption, lock], Some(holder.index)));
        }
        match run.first_holder_rejection().or(run.rejected_writes.first()) {
            Some(rejected) => Some(self.rejection(rejected)),
            None => self.most_eventful_tenure().map(|index| self.follow_to_end(index)),
        }
    }

    /// Returns the first tenure with an unguarded write, or else the first that is lost or aborted, or
    /// else the first that a fault threatens, or else the first of all.
    fn most_eventful_tenure(&self) -> Option<usize> {
        let run = self.run;
        let aborted = run.attempts().filter_map(|attempt| attempt.aborted.and(attempt.tenure));
        let lost = run.tenures.iter().position(|tenure| {
            tenure.end_reason.is_some_and(|reason| reason != LockEndReason::Released)
        });
        let mut tenures = 0..run.tenures.len();
        (ending::unguarded_write(run).and_then(|write| run.attempt_of(write.sent.event).tenure))
            .or(aborted.chain(lost).min())
            .or_else(|| {
                tenures
                    .clone()
                    .find(|&index| !self.faults.is_empty() && self.holder(index).is_disrupted())
            })
            .or_else(|| tenures.next())
    }

    fn rejection(&self, rejected: &RejectedWrite) -> Chain {
        let run = self.run;
        let attempt = run.attempt_of(rejected.sent.event);
        let ending = ending::rejection(run, rejected);

        let last_writer = || {
            let last = run.accepted_writes.iter().rfind(|last| last.event < rejected.event)?;
            Some(run.attempt_of(last.sent.event))
        };
        let other = match rejected.reason {
            RejectReason::Duplicate => self.first_email(&rejected.write),
            RejectReason::VersionMismatch { .. } => last_writer(),
            RejectReason::StaleToken { highest } => run.attempts().find(|other| {
                other.tenure.is_some_and(|index| run.tenures[index].token == Some(highest))
            }),
            RejectReason::LockValueMismatch { .. } => (run.attempts())
                .filter(|other| {
                    other.tenure != attempt.tenure && other.acquired_at < Some(rejected.at)
                })
                .max_by_key(|other| other.acquired_at),
            // These checks ask the service, so they need no other client.
            RejectReason::InvalidSequencer | RejectReason::TransactionAborted => None,
        };

        match (other, attempt.tenure) {
            (Some(other), _) => self.conflict([attempt, other], ending),
            (None, Some(index)) if rejected.is_late || attempt.lock_lost_at.is_some() => {
                self.follow(index, None, Some(ending))
            }
            (None, _) => self.fallback(Some(ending)),
        }
    }

    fn stuck(&self) -> Option<Chain> {
        let run = self.run;
        let outcome = &run.trace.outcome;
        if let Some(&client) = outcome.dropped.first() {
            return self.dropped_waiter(run.attempt_at(client, NEVER));
        }

        let last = run.tenures.len().checked_sub(1);
        if let Some(index) = last
            && let holder = self.holder(index)
            && let Fate {
                disruption,
                lock: Some(lock @ Step { kind: StepKind::LockStuck(..), .. }),
            } = holder.fate()
            && (disruption.is_some()
                || holder.attempt.hold_ended_at != NEVER
                || !run.setup().profile().expires())
        {
            let skip = rival::skip(run, lock.event, Missed::Forever, |period| {
                Some(period) > holder.attempt.period
            });
            return Some(Chain::new([disruption, Some(lock), skip], Some(index)));
        }

        if let Some(&client) = outcome.waiting.first() {
            let event = run.trace.events.iter().rposition(|event| {
                event.client() == Some(client) && event.kind == EventKind::LockRequested
            })?;
            let kind = StepKind::Rival(client, Rival::WaitsForever);
            return self.waiter(Step { event, kind }, None);
        }

        let last_used = run.attempts().filter_map(|attempt| attempt.tenure).max();
        last_used.map(|index| self.follow_to_end(index))
    }

    fn dropped_waiter(&self, waiter: &ClientAttempt) -> Option<Chain> {
        let run = self.run;
        let gives_up = rival::gives_up(run, waiter)?;
        let stops_polling = matches!(gives_up.kind, StepKind::Rival(_, Rival::StopsPolling(..)));

        if let Some(late) = run.unlocked_writes().next()
            && let Some(index) = run.attempt_of(late.sent.event).tenure
            && stops_polling
        {
            let Fate { disruption, lock } = self.holder(index).fate();
            let ending = ending::harmless_write(run, late);
            return Some(Chain::new([disruption, Some(gives_up), lock, Some(ending)], Some(index)));
        }

        let at = run.trace.events[gives_up.event].at;
        let blocking = run
            .tenures
            .iter()
            .position(|tenure| tenure.span.contains(at) && tenure.client != waiter.id);
        if let Some(index) = blocking
            && stops_polling
        {
            let holder = self.holder(index);
            let Fate { disruption, mut lock } = holder.fate();
            let completion = self.completion(&holder, &mut lock);
            let earlier = [disruption, lock, completion]
                .map(|step| step.filter(|step| step.event < gives_up.event));
            let abort = ending::abort(run, holder.attempt);
            let steps = earlier.into_iter().chain([Some(gives_up), abort]);
            return Some(Chain::new(steps, Some(index)));
        }

        let grant =
            run.tenures.iter().find(|tenure| tenure.client == waiter.id && tenure.span.from >= at);
        let unused = grant.map(|tenure| {
            let period = run.trace.causes.period_at(waiter.id, tenure.span.from);
            let is_restarted = period.is_some_and(|period| period.restarted_by.is_some());
            Step {
                event: tenure.event,
                kind: StepKind::Rival(waiter.id, Rival::UnusedGrant { is_restarted }),
            }
        });
        let mut chain = self.waiter(gives_up, unused)?;

        // If the same fault has hit the holder, say what becomes of its write.
        if chain.steps.len() < Chain::MAX_STEPS
            && let Some(index) = run.tenures.iter().rposition(|tenure| tenure.span.from < at)
            && let Some(step) = self.holder_outcome(index)
        {
            chain.steps.push(step);
        }
        Some(Chain::new(chain.steps.into_iter().map(Some), None))
    }

    /// Returns the step in which the holder of the tenure at `index` finishes, aborts, or keeps its
    /// lock because the service has no leader.
    fn holder_outcome(&self, index: usize) -> Option<Step> {
        let holder = self.holder(index);
        let is_kept = |step: &Step| {
            matches!(step.kind, StepKind::LockKept(_, Protection::NoExpiryWithoutLeader))
        };
        self.completion(&holder, &mut None)
            .or_else(|| ending::abort(self.run, holder.attempt))
            .or_else(|| holder.fate().lock.filter(is_kept))
    }

    /// Builds the chain for a client that never gets the lock, although no holder is to blame.
    fn waiter(&self, failure: Step, aftermath: Option<Step>) -> Option<Chain> {
        let waiter = self.run.trace.events[failure.event].client()?;
        let matters = |observed: &&ObservedFault| {
            self.causes.contains(&Cause::Fault(observed.fault))
                && affects(observed, waiter, self.run)
        };
        let room = Chain::MAX_STEPS - 1 - usize::from(aftermath.is_some());
        let faults = self.faults.iter().filter(matters).take(room).map(fault_step);
        Some(Chain::new(faults.map(Some).chain([Some(failure), aftermath]), None))
    }
}

fn fault_step(observed: &ObservedFault) -> Step {
    Step { event: observed.event, kind: StepKind::Fault(*observed) }
}
