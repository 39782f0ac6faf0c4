//! The first half of a causal chain: what happened to a holder, and why its lock ended or survived.

mod lock_end;
mod survival;

use locksim_model::causes::{FailedMessages, FaultId, ObservedFault};
use locksim_model::event::{LockEndReason, MessageTopic};
use locksim_model::fact::MessageFate;
use locksim_model::service::FailoverMode;
use locksim_model::{
    ClientId, Duration, EventKind, FaultKind, RenewalPolicy, RunEndReason, Target, Time,
};

use super::step::{LockEnd, LockHazard, Progress, ReleaseRetries, Step, StepKind};
use crate::diagnosis::Cause;
use crate::run::{AcceptedWrite, ClientAttempt, NEVER, Run, Tenure};
use crate::sort::CompactSort as _;

/// Work that takes longer than this is worth a step of its own.
const LONG_WORK: Duration = Duration::from_secs(1);

/// One tenure, with the faults that can have affected it.
pub(super) struct Holder<'a> {
    pub run: &'a Run,
    pub client: ClientId,
    /// The index of `tenure` in [`Run::tenures`].
    pub index: usize,
    pub tenure: &'a Tenure,
    /// The client's attempt at the time of the grant, which it may never have learned of.
    pub attempt: &'a ClientAttempt,
    /// The index of the event that ends the tenure.
    end_event: Option<usize>,
    /// The faults that can affect the client before its tenure ends. Those without which the run ends
    /// differently come first, then those that a client feels, and then the largest.
    faults: Vec<ObservedFault>,
    /// The inputs without which the run would end differently.
    causes: Vec<Cause>,
}

/// What happened to a holder and to its lock. A step that decides nothing is `None`.
pub(super) struct Fate {
    pub disruption: Option<Step>,
    pub lock: Option<Step>,
}

impl<'a> Holder<'a> {
    /// Collects the facts about the tenure at `index`. Where several faults could explain
    /// something, those among `causes` are preferred, and then the longest.
    pub fn new(run: &'a Run, index: usize, causes: &[Cause]) -> Self {
        let tenure = &run.tenures[index];
        let client = tenure.client;
        let attempt = run
            .holder_attempt(index)
            .or_else(|| {
                // The client may have restarted since the request that the service grants.
                let own = run.attempts().filter(|attempt| tenure.belongs_to(attempt.process()));
                own.filter(|attempt| attempt.started_at <= tenure.span.from).last()
            })
            .unwrap_or(run.first_attempt(client));

        let mut faults = run.trace.causes.faults.clone();
        faults.retain(|fault| affects(fault, client, run));
        faults.compact_sort_by_key(|observed| {
            let is_partial = matches!(observed.fault.target, Target::Connection(_, Some(_)));
            let is_cause = causes.contains(&Cause::Fault(observed.fault));
            let size = observed.fault.extent.amount();
            (!is_cause, is_partial, !run.is_felt(observed), std::cmp::Reverse(size))
        });
        let end_event = tenure.end.map(|end| end.event);
        // A fault at the very time of the end can still come after it.
        faults.retain(|fault| end_event.is_none_or(|end| fault.event <= end));

        Holder { run, client, index, tenure, attempt, end_event, faults, causes: causes.to_vec() }
    }

    /// Explains why the lock ended or, if the holder kept it for as long as it wanted, why it
    /// survived.
    pub fn fate(&self) -> Fate {
        if let Some(fate) = self.lock_end() {
            return fate;
        }

        let mut fate = self.survival();
        // A client that aborts has no use for the lock that it keeps, nor has a dead one whose run ends first.
        let is_left = self.attempt.crashed_at.is_some()
            && self.end_event.is_none()
            && fate
                .disruption
                .as_ref()
                .and_then(Step::fault)
                .is_some_and(|observed| observed.fault.target.client() == Some(self.client))
            && self.run.has_several_faults();
        if (self.attempt.aborted.is_some() || is_left) && !self.is_stuck() {
            fate.lock = None;
        }
        fate
    }

    /// Returns whether the tenure never ends, and so blocks other clients.
    fn is_stuck(&self) -> bool {
        let outcome = &self.run.trace.outcome;
        self.tenure.span.to == NEVER
            && (outcome.ending == RunEndReason::Deadlock
                || outcome.is_stuck() && !outcome.waiting.is_empty())
    }

    /// Returns the step for an ordinary release, which matters if the next holder repeats the job.
    pub fn release(&self) -> Option<Step> {
        self.tenure.end_reason.filter(|reason| *reason == LockEndReason::Released)?;
        self.ended(None, LockEnd::Released(self.tenure.span.duration())).lock
    }

    /// Returns the fault that stands for all that share the effect `id`.
    fn fault(&self, id: FaultId) -> &ObservedFault {
        self.faults.iter().find(|fault| fault.id == id).unwrap_or(&self.run.trace.causes[id])
    }

    /// Returns whether the holder is set up to renew its lease.
    pub fn renews(&self) -> bool {
        self.run.setup().clients[self.client].renewal != RenewalPolicy::Never
    }

    /// Returns when the last renewal was confirmed, or else when the tenure began.
    pub fn confirmed_at(&self) -> Time {
        self.attempt.renewals.last().copied().unwrap_or(self.tenure.span.from)
    }

    /// Returns the fault that is the last to end among those that make messages on `topic` fail from
    /// `since` on, while the tenure lasts. A server that does not end the tenure is ignored.
    pub fn obstacle(&self, topic: MessageTopic, since: Time) -> Option<&ObservedFault> {
        self.obstacle_before(topic, since, NEVER)
    }

    /// Returns the [obstacle](Self::obstacle) among the faults that make a message fail before `limit`.
    fn obstacle_before(
        &self,
        topic: MessageTopic,
        since: Time,
        limit: Time,
    ) -> Option<&ObservedFault> {
        let deciding = self.tenure.end.and_then(|end| Some(end.period?.lease.server));
        let matters = |streak: &&FailedMessages| {
            since <= streak.last
                && streak.first <= self.tenure.span.to
                && streak.first < limit
                && streak.header.route.server().is_none_or(|server| Some(server) == deciding)
        };
        let streaks = self.run.failed_messages(self.attempt, topic).filter(matters);
        streaks.map(|streak| self.fault(streak.fault)).max_by_key(|fault| {
            (fault.span.to.min(self.tenure.span.to), std::cmp::Reverse(fault.event))
        })
    }

    /// Returns what becomes of the retries of the holder's release, whose first try has failed.
    pub fn release_retries(&self) -> ReleaseRetries {
        let mut retries = self.run.trace.causes.release_retries.iter();
        let own = (self.client, self.attempt.number);
        let mut failures = self.run.failed_messages(self.attempt, MessageTopic::Release);
        let is_queued = self.run.setup().client_connection().queues_requests()
            && self.attempt.crashed_at.is_none_or(|at| self.tenure.span.to <= at)
            && failures.any(|streak| streak.fate == MessageFate::Refused);
        match retries.find(|retry| (retry.client, retry.attempt) == own) {
            None if is_queued => ReleaseRetries::Queued,
            None => ReleaseRetries::None,
            Some(retry) if self.obstacle(MessageTopic::Release, retry.at).is_some() => {
                ReleaseRetries::Failed
            }
            Some(_) => ReleaseRetries::TooLate,
        }
    }

    /// Returns whether `fault` keeps the holder from renewing, as opposed to hitting one message.
    fn stops_renewals(&self, fault: &ObservedFault) -> bool {
        let mut streaks = self.run.failed_messages(self.attempt, MessageTopic::Renewal);
        fault.topic.is_none()
            && self.run.setup().profile().expires()
            && streaks.any(|streak| {
                streak.fault == fault.id
                    && streak.header.route.server().is_none()
                    && self.tenure.span.from <= streak.last
            })
    }

    /// Returns the crash, shutdown or permanent hang that ends the holder's attempt.
    pub fn halting_fault(&self) -> Option<&'a ObservedFault> {
        self.run.trace.causes.faults.iter().find(|observed| {
            let kind = observed.fault.kind;
            let is_final =
                kind.ends_process() || (kind == FaultKind::Hang && observed.span.to == NEVER);
            is_final
                && self.attempt.includes(&self.run.trace.events[observed.event])
                && observed.span.from <= self.attempt.hold_ended_at
        })
    }

    /// Returns the step for the [halting fault](Self::halting_fault).
    pub fn halt(&self) -> Option<Step> {
        self.caused_by(self.halting_fault())
    }

    /// Returns the step for a release that gets through after a fault of the given kind.
    pub fn late_release(&self, fault: FaultKind) -> Option<Step> {
        if self.release().is_none() || self.is_reused() {
            return None;
        }
        self.ended(None, LockEnd::ReleasedLate(fault)).lock
    }

    /// Returns whether a later attempt of the holder continues the same tenure.
    pub fn is_reused(&self) -> bool {
        let is_reuse = |attempt: &&ClientAttempt| {
            (attempt.tenure, attempt.generation) == (Some(self.index), self.attempt.generation)
        };
        self.run.attempts().filter(is_reuse).count() > 1
    }

    /// Returns the step in which the holder starts its job.
    pub fn job_start(&self) -> Option<Step> {
        self.acquisition(LockHazard::None(self.attempt.period?))
    }

    fn acquisition(&self, disruption: LockHazard) -> Option<Step> {
        let event = self.run.acquired_event(self.tenure)?;
        // If the library has reacquired the lock silently, the next such event is that of a later job.
        let is_own = self.attempt.includes(&self.run.trace.events[event]);
        if !is_own || !self.is_used() {
            return None;
        }
        Some(Step { event, kind: StepKind::Disruption(self.client, disruption) })
    }

    /// Returns the faults that the model has recorded as holding the client up during its tenure. Those
    /// without which the run ends differently come first, and then those that took the most time.
    fn stalls(&self) -> Vec<&ObservedFault> {
        use FaultKind::{Delay, Hang, MessageLoss, Pause};
        let spans = self.run.trace.causes.activities_in(self.client, self.tenure.span);
        let time_taken = |id| {
            let own = spans.clone().filter(|own| own.fault == Some(id));
            own.fold(Duration::ZERO, |sum, own| sum + own.span.duration())
        };
        let mut stalls: Vec<&ObservedFault> = Vec::new();
        for fault in spans.clone().filter_map(|own| Some(self.fault(own.fault?))) {
            // A late grant shortens the lease, but does not hold up the work.
            let is_grant = fault
                .topic
                .is_some_and(|topic| ![MessageTopic::Read, MessageTopic::Write].contains(&topic));
            if [Pause, Hang, Delay, MessageLoss].contains(&fault.fault.kind)
                && !is_grant
                && !stalls.contains(&fault)
            {
                stalls.push(fault);
            }
        }
        stalls.compact_sort_by_key(|stall| {
            (
                !self.causes.contains(&Cause::Fault(stall.fault)),
                std::cmp::Reverse(time_taken(stall.id)),
            )
        });
        stalls
    }

    /// Returns the first of the holder's [stalls](Self::stalls).
    fn stall(&self) -> Option<&ObservedFault> {
        self.stalls().first().copied()
    }

    /// Returns the crash or shutdown of the holder, if that happens before its tenure ends.
    pub fn exit(&self) -> Option<&ObservedFault> {
        self.faults.iter().find(|observed| {
            observed.fault.kind.ends_process()
                && self.attempt.includes(&self.run.trace.events[observed.event])
        })
    }

    /// Returns the fault that makes the holder's release fail in its own process.
    fn leak(&self) -> Option<&ObservedFault> {
        self.faults.iter().find(|observed| {
            observed.fault.kind == FaultKind::ReleaseFailure && self.tenure.event < observed.event
        })
    }

    /// Returns the first of [`Self::faults`] that is in effect during the holder's work. It is what a
    /// surviving lock is said to withstand, and never the cause of anything.
    pub fn threat(&self) -> Option<&ObservedFault> {
        let span = self.tenure.span;
        self.faults.iter().find(|observed| {
            // A clock that was wrong before the grant matters only if clients compare clocks.
            let is_old_clock =
                observed.fault.kind.is_clock_change() && observed.span.from < span.from;
            observed.overlaps(span.from, span.to.min(self.attempt.hold_ended_at))
                && observed.topic != Some(MessageTopic::Release)
                && (!is_old_clock || self.run.setup().profile().uses_client_clocks())
        })
    }

    fn ended(&self, disruption: Option<Step>, end: LockEnd) -> Fate {
        let kind = StepKind::LockEnd(self.client, end);
        Fate { disruption, lock: self.end_event.map(|event| Step { event, kind }) }
    }

    fn disruption(&self, fault: &ObservedFault, stops_renewals: bool) -> Step {
        let events = self.run.trace.events[self.tenure.event.min(fault.event)..fault.event].iter();
        let mut own = events.rev().filter(|event| event.client() == Some(self.client));
        let progress = own.find_map(|event| match event.kind {
            EventKind::Read { .. } => Some(Progress::Working),
            EventKind::Acquired { .. } if self.attempt.period.is_some() => Some(Progress::Working),
            EventKind::Acquired { .. } => Some(Progress::Acquired),
            EventKind::LeaseChecked { valid: true } => Some(Progress::Checked),
            EventKind::WriteSent { .. } => Some(Progress::Wrote),
            _ => None,
        });
        let has_exited = self.exit().is_some_and(|exit| exit.event < fault.event);
        let progress =
            if has_exited { Progress::Exited } else { progress.unwrap_or(Progress::Requested) };

        // Beside other faults, the work is not what makes an outage matter.
        let needs_work = stops_renewals && fault.is_outage() && !self.run.has_several_faults();
        let long_work = if needs_work { self.long_work_duration() } else { None };
        let disruption = LockHazard::Fault {
            fault: *fault,
            progress,
            stops_renewals,
            lease_left: None,
            long_work,
            blocks_write: self.write_blocker() == Some(fault.id),
        };
        Step { event: fault.event, kind: StepKind::Disruption(self.client, disruption) }
    }

    /// Adds what is left of a lease that ends at `expiry`, if a fault outlasts only that remainder.
    fn with_lease_left(&self, mut step: Step, expiry: Time) -> Step {
        if let StepKind::Disruption(_, LockHazard::Fault { fault, lease_left, .. }) = &mut step.kind
            && fault.span.duration() < self.run.setup().granted_lease()
            && fault.span.from < expiry
            && expiry < fault.span.to
        {
            *lease_left = Some(expiry.since(fault.span.from));
        }
        step
    }

    /// Returns the step for a fault that does something other than stopping renewals.
    fn caused_by(&self, fault: Option<&ObservedFault>) -> Option<Step> {
        fault.map(|fault| self.disruption(fault, false))
    }

    /// Returns the duration of the work, if that is worth mentioning.
    pub fn long_work_duration(&self) -> Option<Duration> {
        let work = self.run.setup().clients[self.client].work;
        let is_long = work > LONG_WORK.min(self.run.setup().granted_lease() / 2);
        if !is_long || self.run.workload().is_leader() {
            return None;
        }
        Some(work)
    }

    fn long_work(&self) -> Option<Step> {
        self.acquisition(LockHazard::LongWork(self.long_work_duration()?))
    }

    /// Returns whether the client learns of the grant while it still has the lock.
    fn is_used(&self) -> bool {
        let is_in_time =
            self.end_event.is_none_or(|end| self.run.acquired_event(self.tenure) < Some(end));
        self.attempt.tenure == Some(self.index) && is_in_time
            || self.run.is_reacquired_by_renewal(self.tenure)
    }

    fn renewal_policy(&self) -> RenewalPolicy {
        self.run.setup().clients[self.client].renewal
    }

    /// Returns the holder's only write if that arrives after its local lease has expired, but before
    /// the service ends the lock.
    fn overdue_write(&self) -> Option<&AcceptedWrite> {
        let write = self.run.writes_of(self.attempt).next()?;
        if !self.is_used() || self.run.workload().is_leader() {
            return None;
        }

        let is_before_end = self.end_event.is_none_or(|end| write.event < end);
        if write.has_lease || !is_before_end {
            return None;
        }
        Some(write)
    }

    fn deferred_release(&self) -> Option<(usize, Time)> {
        self.run.deferred_release(self.index)
    }
}

/// Returns whether a fault can affect the lock of `client`.
pub(super) fn affects(observed: &ObservedFault, client: ClientId, run: &Run) -> bool {
    let profile = run.setup().profile();
    observed.fault.target.client().is_none_or(|target| target == client)
        || observed.fault.kind == FaultKind::SplitBrain
            && profile.failover == FailoverMode::Promotion
        || observed.fault.kind.is_clock_change() && profile.uses_client_clocks()
}
