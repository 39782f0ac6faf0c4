//! The first half of a causal chain: what happened to a holder, and why its lock ended or survived.

mod lock_end;
mod survival;

use locksim_model::event::{LockEndReason, MessageTopic};
use locksim_model::{
    ClientId, Duration, Event, EventKind, FaultKind, RenewalPolicy, RunEndReason, Target, Time,
};

use super::ending::is_sent_in;
use super::faults::ObservedFault;
use super::step::{Disruption, LockEnd, Progress, Step, StepKind};
use crate::diagnosis::Cause;
use crate::run::{ClientAttempt, NEVER, Run, Tenure};
use crate::sort::CompactSort as _;

/// Work that takes longer than this is worth a step of its own.
const LONG_WORK: Duration = Duration::from_secs(1);

/// One tenure, with the faults that can have affected it.
pub(super) struct Holder<'a> {
    run: &'a Run,
    pub client: ClientId,
    /// The index of `tenure` in [`Run::tenures`].
    pub index: usize,
    pub tenure: &'a Tenure,
    /// The client's attempt at the time of the grant, which it may never have learned of.
    pub attempt: &'a ClientAttempt,
    /// The index of the event that ends the tenure.
    end_event: Option<usize>,
    /// The faults during the tenure, most likely culprit first.
    faults: Vec<ObservedFault>,
}

/// What happened to a holder and to its lock. A step that decides nothing is `None`.
pub(super) struct Fate {
    pub disruption: Option<Step>,
    pub lock: Option<Step>,
}

impl<'a> Holder<'a> {
    /// Collects the facts about the tenure at `index`. Where several `faults` could explain
    /// something, those among `causes` are preferred, and then the longest.
    pub fn new(run: &'a Run, index: usize, faults: &[ObservedFault], causes: &[Cause]) -> Self {
        let tenure = &run.tenures[index];
        let (client, span) = (tenure.client, tenure.span);
        let attempt = run.attempts().find(|attempt| attempt.tenure == Some(index));
        let mut faults = faults.to_vec();
        faults.retain(|fault| fault.affects(client, run) && fault.overlaps(span.from, span.to));
        faults.compact_sort_by_key(|observed| {
            let is_partial = matches!(observed.fault.target, Target::Connection(_, Some(_)));
            let is_cause = causes.contains(&Cause::Fault(observed.fault));
            (!is_cause, is_partial, std::cmp::Reverse(observed.fault.duration()))
        });
        let end_event = run.next_event(
            tenure.event,
            |event| matches!(event.kind, EventKind::LockEnded { client: id, .. } if id == client),
        );
        // A fault at the very time of the end can still come after it.
        faults.retain(|fault| end_event.is_none_or(|end| fault.event <= end));
        let attempt = attempt.unwrap_or_else(|| run.attempt_at(client, span.from));
        Holder { run, client, index, tenure, attempt, end_event, faults }
    }

    /// Returns whether the holder was still acting on its lock when a fault began.
    pub fn is_disrupted(&self) -> bool {
        self.threat().is_some()
    }

    /// Explains why the lock ended or, if the holder kept it for as long as it wanted, why it
    /// survived.
    pub fn fate(&self) -> Fate {
        self.tenure.end_reason.and_then(|reason| self.lock_end(reason)).unwrap_or_else(|| {
            let Fate { disruption, lock } = self.survival();
            // A client that aborts has no use for the lock that it keeps.
            Fate {
                disruption,
                lock: lock.filter(|_| self.attempt.aborted.is_none() || self.is_stuck()),
            }
        })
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

    fn find(&self, matches: impl Fn(&ObservedFault) -> bool) -> Option<&ObservedFault> {
        self.faults.iter().find(|fault| matches(fault))
    }

    fn find_kind(&self, kinds: &[FaultKind]) -> Option<&ObservedFault> {
        self.find(|observed| kinds.contains(&observed.fault.kind))
    }

    /// Returns the fault during the holder's work that is most likely to cost it the lock.
    fn threat(&self) -> Option<&ObservedFault> {
        self.find(|observed| {
            // A clock that was wrong before the grant matters only if clients compare clocks.
            let is_old_clock =
                observed.is_clock_change() && observed.span.from < self.tenure.span.from;
            observed.span.from <= self.attempt.hold_ended_at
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
        let progress = progress.unwrap_or(Progress::Requested);
        let disruption =
            Disruption::Fault { fault: *fault, progress, stops_renewals, lease_left: None };
        Step { event: fault.event, kind: StepKind::Disruption(self.client, disruption) }
    }

    /// Returns the step for a fault that does something other than stopping renewals.
    fn caused_by(&self, fault: Option<&ObservedFault>) -> Option<Step> {
        fault.map(|fault| self.disruption(fault, false))
    }

    fn long_work(&self) -> Option<Step> {
        let work = self.run.setup().clients[self.client].work;
        let is_long = work > LONG_WORK.min(self.run.setup().granted_lease() / 2);
        let event = self.run.next_event(self.tenure.event, |event| {
            event.client() == Some(self.client) && matches!(event.kind, EventKind::Acquired { .. })
        })?;
        let kind = StepKind::Disruption(self.client, Disruption::LongWork(work));
        (is_long && self.is_used() && !self.run.workload().is_leader())
            .then_some(Step { event, kind })
    }

    /// Returns whether the client learns of the grant while it still has the lock.
    fn is_used(&self) -> bool {
        let is_in_time = self.attempt.acquired_at <= Some(self.tenure.span.to);
        self.attempt.tenure == Some(self.index) && is_in_time
            || self.run.is_reacquired_by_renewal(self.tenure)
    }

    fn renewal_policy(&self) -> RenewalPolicy {
        self.run.setup().clients[self.client].renewal
    }

    /// Returns whether the holder's only write arrives after its local lease has expired, but
    /// before the service ends the lock.
    fn writes_before_revocation(&self) -> bool {
        let Some(expiry) = self.attempt.lease_expired_at.filter(|_| self.is_used()) else {
            return false;
        };
        !self.run.workload().is_leader()
            && self.run.accepted_writes.iter().any(|accepted| {
                (expiry..self.tenure.span.to).contains(&accepted.at)
                    && !self
                        .attempt
                        .renewals
                        .iter()
                        .any(|renewal| (expiry..accepted.at).contains(renewal))
                    && is_sent_in(self.run, &accepted.write, self.attempt)
            })
    }

    /// Returns the event in which the holder defers its release, and the end of its minimum hold.
    fn deferred_release(&self) -> Option<(usize, Time)> {
        let end = self.end_event.unwrap_or(self.run.trace.events.len());
        (self.tenure.event..end).find_map(|index| match self.run.trace.events[index] {
            event @ Event { kind: EventKind::ReleaseDeferred { until }, .. } => {
                (event.client() == Some(self.client)).then_some((index, until))
            }
            _ => None,
        })
    }
}
