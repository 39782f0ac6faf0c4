//! The chains for clients that never get to do their work: they give up, exit, or wait forever.

use locksim_model::EventKind;
use locksim_model::causes::ObservedFault;

use super::{Chain, ChainBuilder, fault_step};
use crate::diagnosis::Cause;
use crate::explanation::holder::{Fate, affects};
use crate::explanation::rival::silence_start;
use crate::explanation::step::{FaultRole, Missed, Protection, Rival, Step, StepKind};
use crate::explanation::{ending, rival};
use crate::run::{ClientAttempt, NEVER};

impl ChainBuilder<'_> {
    /// Iterates over the chains for the clients whose last wait fails, if that costs their update or
    /// leaves a run without a leader.
    pub fn failed_waits(&self) -> impl Iterator<Item = Chain> {
        let run = self.run;
        let is_costly = |attempt: &&ClientAttempt| {
            let is_needed = if run.is_recurring() {
                run.ends_without_leader()
            } else {
                !run.has_written(attempt.id)
            };
            is_needed && attempt.acquired_at.is_none()
        };
        let last_attempts = run.setup().client_ids().map(|client| run.attempt_at(client, NEVER));
        last_attempts.filter(is_costly).filter_map(|attempt| {
            let exit = self.faults.iter().find(|observed| {
                observed.fault.kind.ends_process()
                    && attempt.includes(&run.trace.events[observed.event])
            });
            let exit = exit.map(|exit| Step {
                event: exit.event,
                kind: StepKind::Complication(*exit, Some(FaultRole::EndsWait)),
            });
            let step = exit.or_else(|| rival::gives_up(run, attempt));
            Some(Chain::new([Some(step.or_else(|| self.endless_wait(attempt))?)], None))
        })
    }

    /// Returns the step in which a client makes the last request of a wait that never ends.
    fn endless_wait(&self, waiter: &ClientAttempt) -> Option<Step> {
        let trace = &self.run.trace;
        if !trace.outcome.waiting.contains(&waiter.id) {
            return None;
        }
        let event = trace.events.iter().rposition(|event| {
            event.client() == Some(waiter.id) && event.kind == EventKind::LockRequested
        })?;
        Some(Step { event, kind: StepKind::Rival(waiter.id, Rival::WaitsForever) })
    }

    pub(super) fn stuck(&self) -> Option<Chain> {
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
            return self.waiter(self.endless_wait(run.attempt_at(client, NEVER))?, None);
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
    pub(super) fn waiter(&self, failure: Step, aftermath: Option<Step>) -> Option<Chain> {
        let waiter = self.run.trace.events[failure.event].client()?;
        let restarted_at = self.run.attempt_of(failure.event).restarted_at;
        let since = silence_start(self.run, &failure.kind, failure.event);
        let matters = |observed: &&ObservedFault| {
            // What has ended with an earlier process belongs to another episode.
            self.causes.contains(&Cause::Fault(observed.fault))
                && since <= observed.span.to
                && affects(observed, waiter, self.run)
                && restarted_at < Some(observed.span.to)
        };
        let room = Chain::MAX_STEPS - 1 - usize::from(aftermath.is_some());
        let faults = self.faults.iter().filter(matters).take(room).map(fault_step);
        Some(Chain::new(faults.map(Some).chain([Some(failure), aftermath]), None))
    }
}
