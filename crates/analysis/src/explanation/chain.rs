//! Chooses the tenure that decides a run, and puts the steps about a tenure together.
//!
//! The steps say what happened to the holder, why its lock ended or survived, what the other client
//! did, and how the work ended. If no single tenure explains a run, the chain falls back on its
//! faults and the event that proves the outcome.

mod jobs;
mod waiters;

use std::cell::OnceCell;

use locksim_model::causes::ObservedFault;
use locksim_model::engine::StepBudget;
use locksim_model::event::{LockEndReason, RejectReason, Write};
use locksim_model::{ClientId, FaultKind, OutcomeClass, Property, Time};

use super::downtime::{self, Downtime, ends_with_election};
use super::ending::{self, erased_writes, unread_writes};
use super::holder::{Fate, Holder};
use super::rival::{self, Succession};
use super::step::{
    Ending, FaultRole, LockEnd, LockHazard, Missed, Progress, Protection, Rival, RivalAction, Step,
    StepKind, Takeover,
};
use crate::diagnosis::{Cause, DiagnosedViolation, Diagnosis, shifts_faults};
use crate::run::{AcceptedWrite, ClientAttempt, NEVER, RejectedWrite, Run};
use crate::sort::CompactSort as _;

/// The steps of one episode.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Chain {
    /// At most [`Chain::MAX_STEPS`] steps, in the order of their events.
    pub steps: Vec<Step>,
    /// The further faults of the episode, which none of `steps` names.
    pub complications: Vec<Step>,
    /// The partitions from single servers that a step on a bare majority states together.
    pub hidden_servers: Vec<ObservedFault>,
    /// The index in [`Run::tenures`] of the tenure that the steps follow, if they follow one.
    pub tenure: Option<usize>,
    /// The index of the event that grants the lock, if the episode's first fault hits a client that is
    /// still waiting. The episode is told there, after that of the previous holder.
    pub late_grant: Option<usize>,
    /// Whether the run is too unusual for a causal chain. The steps then only list the faults that
    /// matter and the event that proves the outcome.
    pub is_fallback: bool,
}

impl Chain {
    /// The largest number of steps in a chain.
    pub const MAX_STEPS: usize = 4;

    fn new(steps: impl IntoIterator<Item = Option<Step>>, tenure: Option<usize>) -> Chain {
        Chain::of_steps(steps.into_iter().flatten().collect(), tenure)
    }

    // The code of a generic function is in the download once for each caller's type.
    fn of_steps(mut steps: Vec<Step>, tenure: Option<usize>) -> Chain {
        steps.compact_sort_by_key(|step| step.event);
        // Faults that share an effect would read the same.
        steps.dedup_by(|one, other| {
            one.event == other.event && one.fault().and(other.fault()).is_some()
        });
        Chain { steps, tenure, ..Chain::default() }
    }

    /// Returns the steps and the complications, in the order of their events.
    pub fn parts(&self) -> Vec<&Step> {
        let mut parts: Vec<&Step> = self.complications.iter().chain(&self.steps).collect();
        // A restart can share the event of the exit that it follows.
        let rank = |part: &Step| match part.kind {
            StepKind::JobMissed(_) => 2,
            StepKind::Restart(..) => 1,
            _ => 0,
        };
        parts.compact_sort_by_key(|part| (part.event, rank(part)));
        parts
    }

    /// Iterates over the faults that the episode names.
    pub fn faults(&self) -> impl Iterator<Item = ObservedFault> {
        self.hidden_servers.iter().copied().chain(self.parts().into_iter().filter_map(Step::fault))
    }

    pub(super) fn names(&self, fault: &ObservedFault) -> bool {
        let named = self.steps.iter().chain(&self.complications).filter_map(Step::fault);
        named.chain(self.hidden_servers.iter().copied()).any(|named| named.id == fault.id)
    }

    /// Returns whether the episode names `fault`, and not only because that delays another client.
    pub(super) fn claims(&self, fault: &ObservedFault) -> bool {
        let borrows = |step: &Step| step.is_borrowed() && step.event == fault.event;
        self.names(fault) && !self.complications.iter().any(borrows)
    }

    /// Returns whether a step on a bare majority stands for the [hidden servers](Self::hidden_servers).
    pub(super) fn states_hidden_servers(&self) -> bool {
        self.has(|kind| matches!(kind, StepKind::Disruption(_, LockHazard::BareMajority)))
    }

    /// Returns whether `fault` sets the clock of a holder ahead, whose lock then outlives its lease.
    pub(super) fn stores_late_expiry(&self, fault: &ObservedFault) -> bool {
        fault.fault.kind == FaultKind::ClockJump
            && self.has(|kind| {
                matches!(kind, StepKind::LockKept(holder, Protection::NotRevoked { .. })
                    if fault.fault.target.client() == Some(*holder))
            })
    }

    pub(super) fn first_event(&self) -> usize {
        self.parts().first().map_or(0, |first| first.event).max(self.late_grant.unwrap_or(0))
    }

    /// Keeps the holder's fault from introducing its work, if an earlier fault or step has done that.
    pub(super) fn introduce_holder_once(&mut self) {
        let first = self.faults().next();
        let has_started =
            self.has(|kind| matches!(kind, StepKind::Disruption(_, LockHazard::None(_))));
        for step in self.steps.iter_mut().chain(&mut self.complications) {
            if let StepKind::Disruption(_, LockHazard::Fault { fault, progress, .. }) =
                &mut step.kind
                && (has_started || first.is_some_and(|first| first.id != fault.id))
                && matches!(progress, Progress::Acquired | Progress::Working)
            {
                *progress = Progress::Started;
            }
        }
    }

    /// Adds `fault` to the episode, unless that already names it.
    pub(super) fn add_complication(&mut self, fault: &ObservedFault, role: Option<FaultRole>) {
        if !self.names(fault) {
            let kind = StepKind::Complication(*fault, role);
            self.complications.push(Step { event: fault.event, kind });
        }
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
    /// The causes and conditions of the most severe violation.
    causes: Vec<Cause>,
    /// The run without each of `faults`, once it has been needed.
    pub reruns: Vec<OnceCell<Run>>,
}

impl<'a> ChainBuilder<'a> {
    pub fn new(
        run: &'a Run,
        diagnosis: &'a Diagnosis,
        downtime: Option<&'a Downtime>,
        budget: &'a StepBudget,
    ) -> Self {
        let causes = match diagnosis.decisive_violation() {
            Some(violation) => [&violation.causes[..], &violation.conditions].concat(),
            None => diagnosis.causes(),
        };
        let faults = &run.trace.causes.faults;
        let reruns = faults.iter().map(|_| OnceCell::new()).collect();
        ChainBuilder { run, diagnosis, downtime, faults, budget, causes, reruns }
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

    /// Returns whether a violation depends on `cause`, and not merely because the faults of `chain`
    /// would hit another moment of the run without it.
    pub fn is_needed(&self, cause: Cause, chain: &Chain) -> bool {
        self.diagnosis.violations.iter().any(|violation| violation.depends_on(cause))
            && !shifts_faults(self.run, &[cause], &Vec::from_iter(chain.faults()), self.budget)
    }

    /// Returns whether the violation that the headline reports depends on `fault`.
    pub fn is_decisive(&self, fault: &ObservedFault) -> bool {
        let decisive = self.diagnosis.decisive_violation();
        decisive.is_some_and(|violation| violation.depends_on(Cause::Fault(fault.fault)))
    }

    /// Returns whether the worst that happens is that a leader stalls, and then continues.
    pub fn is_about_progress(&self) -> bool {
        self.run.workload().is_leader()
            && self.diagnosis.decisive_violation().is_none()
            && self.downtime.is_some_and(|downtime| !ends_with_election(self.run, downtime.span))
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
                let first = run.early_stepdowns().min_by_key(|attempt| attempt.hold_ended_at)?;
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
            let stated_abort = match ending {
                Some(Step { event, kind: StepKind::Ending(_, Ending::Abort { .. }) }) => {
                    Some(event)
                }
                _ => None,
            };
            let abort =
                ending::abort(run, holder.attempt).filter(|step| stated_abort != Some(step.event));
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
            ending = ending::recovery(run, &holder, disruption.as_ref().and_then(Step::fault));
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
        let downtime = self.downtime_ended_by(next);
        Succession { run, holder, next, ending, conflict, downtime: downtime.as_ref() }.step()
    }

    /// Returns the downtime that ends when `next` acquires the lock, if it matters.
    fn downtime_ended_by(&self, next: &ClientAttempt) -> Option<Downtime> {
        let run = self.run;
        let span =
            *downtime::intervals(run).iter().find(|idle| Some(idle.to) == next.acquired_at)?;
        // With a single fault, any other downtime is a routine handover.
        let matters = self.downtime.is_some_and(|longest| longest.span == span)
            || (run.workload().is_leader() && self.run.has_several_faults());
        if matters { Some(Downtime::during(run, span)) } else { None }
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

    /// Returns the step in which a write of `attempt` and one of a later holder first collide.
    fn collision(&self, attempt: &ClientAttempt) -> Option<(&'a ClientAttempt, Step)> {
        let run = self.run;
        let author = |write: &AcceptedWrite| run.attempt_of(write.sent.event);
        let successor = |one: &'a ClientAttempt, other| match [one, other] {
            [own, next] | [next, own] if std::ptr::eq(own, attempt) && own.tenure < next.tenure => {
                Some(next)
            }
            _ => None,
        };
        run.accepted_writes.iter().find_map(|write| {
            if write.is_duplicate {
                let next = successor(self.first_email(&write.write)?, author(write))?;
                return Some((next, ending::duplicate(run, write)));
            }
            erased_writes(run, write).find_map(|victim| {
                let next = successor(author(victim), author(write))?;
                Some((next, ending::overwrite(run, write, victim, self.budget)))
            })
        })
    }

    /// Returns how an attempt ends whose writes collide with no other.
    fn ending(&self, attempt: &ClientAttempt) -> Option<Step> {
        let run = self.run;
        let holder = self.holder(attempt.tenure?);
        let late = run.writes_of(attempt).find(|write| !write.has_lock);
        self.own_rejection(attempt)
            .or_else(|| late.map(|late| ending::harmless_write(run, late)))
            .or_else(|| ending::reacquisition(run, attempt))
            .or_else(|| ending::abort(run, attempt))
            .or_else(|| ending::late_exit(&holder))
    }

    /// Builds the chain for the tenure at `index`, however that ends.
    pub fn follow_to_end(&self, index: usize) -> Chain {
        let run = self.run;
        let Some(attempt) = run.holder_attempt(index) else {
            return self.follow(index, None, None);
        };
        if let Some((next, ending)) = self.collision(attempt) {
            return self.follow(index, Some(next), Some(ending));
        }

        let overlap = run.work_overlaps.iter().find(|overlap| {
            let from = overlap.span.from;
            let clients = self.first_and_last(&overlap.clients, from);
            clients.is_some_and(|[first, _]| std::ptr::eq(first, attempt))
        });
        // Without a violation, the point is why the overlap causes none.
        let keeps_working = match overlap {
            Some(overlap) if self.diagnosis.decisive_violation().is_some() => {
                ending::keeps_working(run, attempt, overlap.span.from)
            }
            Some(_) | None => None,
        };
        self.follow(index, None, keeps_working.or_else(|| self.ending(attempt)))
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
            let mut activities = run.trace.causes.activities_in(holder.client, downtime.span);
            let stall = activities.find_map(|own| Some(&run.trace.causes[own.fault?]));
            let Fate { disruption, lock } = holder.survival_of(stall);
            return Some(Chain::new([disruption, lock], Some(holder.index)));
        }
        match run.first_holder_rejection().or(run.rejected_writes.first()) {
            Some(rejected) => Some(self.rejection(rejected)),
            None => (self.failed_tenure().map(|index| self.follow_to_end(index)))
                .or_else(|| self.failed_waits().next())
                .or_else(|| self.most_eventful_tenure().map(|index| self.follow_to_end(index))),
        }
    }

    /// Returns the first tenure with an unguarded write, or else the first that costs an update, or else
    /// the first that goes wrong at all.
    fn failed_tenure(&self) -> Option<usize> {
        let run = self.run;
        let failed = || (0..run.tenures.len()).filter(|&index| run.has_gone_wrong(index));
        let costs_update = |index: &usize| !run.has_written(run.tenures[*index].client);
        (ending::unguarded_write(run).and_then(|write| run.attempt_of(write.sent.event).tenure))
            .or_else(|| failed().find(costs_update))
            .or_else(|| failed().next())
    }

    /// Returns the first tenure that a fault threatens, or else the first of all. One that survives only
    /// by luck takes precedence, and then a fault that a client feels.
    fn most_eventful_tenure(&self) -> Option<usize> {
        let mut tenures = 0..self.run.tenures.len();
        if self.faults.is_empty() {
            return tenures.next();
        }
        if self.run.has_several_faults()
            && let Some(lucky) =
                tenures.clone().find(|&index| self.holder(index).survives_by_luck())
        {
            return Some(lucky);
        }

        let mut threatened = tenures
            .clone()
            .filter_map(|index| Some((index, self.run.is_felt(self.holder(index).threat()?))));
        let first = threatened.next();
        let felt = match first {
            Some((_, false)) if self.run.has_several_faults() => {
                threatened.find(|(_, is_felt)| *is_felt)
            }
            _ => None,
        };
        felt.or(first).map(|(index, _)| index).or(tenures.next())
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
}

fn fault_step(observed: &ObservedFault) -> Step {
    Step { event: observed.event, kind: StepKind::Fault(*observed) }
}
