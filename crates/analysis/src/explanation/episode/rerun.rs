//! Checks what an explanation says about a fault, or a lock-delay, against the run without it. The records
//! show what it has blocked, but not whether something else would have done the same.

use locksim_model::causes::{FaultId, ObservedFault};
use locksim_model::event::{LockEndReason, MessageTopic};
use locksim_model::{
    ClientId, Duration, EventKind, Fault, FaultKind, Interval, Outcome, OutcomeClass, Property,
    Time, Trace,
};

use super::Episodes;
use crate::diagnosis::{Cause, hit_holder, is_violated, rerun_without, shifted_faults};
use crate::explanation::chain::ChainBuilder;
use crate::explanation::downtime::{Downtime, MIN_REPORTED_DELAY, ends_with_election};
use crate::explanation::ending::unguarded_write;
use crate::explanation::step::FaultRole;
use crate::run::{NEVER, Run};

/// What a rerun shows about a fault that no record ties to an episode.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(in crate::explanation) enum Influence {
    /// The run ends in the same way without it.
    None,
    /// The run ends differently without it, but only because the other faults then hit something else.
    Timing,
    /// The run ends in the same way without it, but its candidate takes over much sooner.
    Downtime,
    /// It matters whatever the other faults hit, and the run without it has this class.
    Direct(OutcomeClass),
}

impl ChainBuilder<'_> {
    /// Returns the run without the faults that share the effect `id`.
    pub(in crate::explanation) fn without(&self, id: FaultId) -> &Run {
        let index = self.faults.iter().position(|fault| fault.id == id).unwrap_or_default();
        self.reruns[index].get_or_init(|| self.rerun(self.sharing(id)))
    }

    /// Returns the run without the fault `id`, and without each outage and failover that begins during
    /// the tenure at `index`. Any of those would restart the lease in its place.
    fn without_restarts(&self, id: FaultId, index: usize) -> Run {
        let tenure = self.run.tenures[index].span;
        let restarts = self.faults.iter().filter(|other| {
            other.id == id || self.run.stops_service(other) && tenure.contains(other.span.from)
        });
        self.rerun(restarts.map(|other| other.fault))
    }

    fn sharing(&self, id: FaultId) -> impl Iterator<Item = Fault> {
        self.faults.iter().filter(move |other| other.id == id).map(|other| other.fault)
    }

    fn rerun(&self, removed: impl Iterator<Item = Fault>) -> Run {
        let Run { resolved, trace, .. } = self.run;
        let setup = rerun_without(resolved, trace, &Vec::from_iter(removed.map(Cause::Fault)));
        Run::from_trace(resolved, Trace::with_budget(&setup, self.budget))
    }

    /// Returns whether a fault has `role` for the tenure at `index`. A role that says that the lock ends or
    /// moves on later, or that a write is dropped, needs a rerun that shows it. Any other states a record.
    pub(super) fn confirms(&self, id: FaultId, role: FaultRole, index: usize) -> bool {
        let tenure = &self.run.tenures[index];
        let (moment, least_delay): (fn(&Run, usize) -> Time, _) = match role {
            // There is no expiry to postpone if the lock would have been renewed or released.
            FaultRole::ProlongsLock if !expires(self.run, index) => {
                return expires(&self.without_restarts(id, index), index);
            }
            FaultRole::ProlongsLock if !expires(self.without(id), index) => return false,
            FaultRole::ProlongsLock | FaultRole::ProlongsSession => (lock_end, MIN_REPORTED_DELAY),
            FaultRole::EndsRelease => (lock_end, Duration::from_micros(1)),
            FaultRole::DelaysHandover => (next_acquisition, MIN_REPORTED_DELAY),
            FaultRole::BlocksRelease(_) if tenure.end_reason == Some(LockEndReason::Released) => {
                (lock_end, Duration::from_micros(1))
            }
            FaultRole::DropsStaleCopy => {
                let rerun = self.without(id);
                let rejected = rerun.rejected_writes.iter().map(|rejected| rejected.write.client);
                let mut writers =
                    rerun.unlocked_writes().map(|late| late.write.client).chain(rejected);
                return writers.any(|writer| writer == tenure.client);
            }
            _ => return true,
        };
        let rerun = self.without(id);
        rerun.tenures.get(index).is_some_and(|other| other.client == tenure.client)
            && moment(self.run, index).since(moment(rerun, index)) >= least_delay
    }

    /// Returns whether the holder of the tenure at `index` is done and has released its lock by `deadline`
    /// in the run without `id`.
    pub(super) fn releases_without(&self, id: FaultId, index: usize, deadline: Time) -> bool {
        let rerun = self.without(id);
        // A leader is never done, and a holder that is shut down releases its lock anyway.
        let is_done = rerun.holder_attempt(index).is_some_and(|attempt| {
            let shut_down_at = attempt.shut_down_at.unwrap_or(NEVER);
            !rerun.workload().is_leader()
                && attempt.write_reply_at.is_some_and(|at| at <= shut_down_at)
        });
        is_done
            && rerun.tenures[index].client == self.run.tenures[index].client
            && rerun.tenures[index].end_reason == Some(LockEndReason::Released)
            && rerun.tenures[index].span.to <= deadline
    }

    /// Returns whether a partition drops the last renewals of the tenure at `index`, whose lease would expire
    /// because of `outage` without it.
    pub(super) fn also_expires_lease(&self, outage: &ObservedFault, index: usize) -> bool {
        let silencing = |run: &Run| {
            let attempt = run.holder_attempt(index)?;
            let last = run.failed_messages(attempt, MessageTopic::Renewal).next_back()?;
            let has_expired = expires(run, index) && attempt.renewals.last() < Some(&last.last);
            has_expired.then_some(run.trace.causes[last.fault])
        };
        outage.is_outage()
            && silencing(self.run).is_some_and(|partition| {
                partition.fault.kind == FaultKind::Partition
                    && silencing(self.without(partition.id))
                        .is_some_and(|other| other.span == outage.span)
            })
    }

    /// Returns whether the only write of the tenure at `index` arrives without the lock, and with it in the
    /// run without `id`.
    pub(super) fn makes_write_late(&self, id: FaultId, index: usize) -> bool {
        let has_lock = |run: &Run| {
            let attempt = run.holder_attempt(index)?;
            Some((attempt.id, run.writes_of(attempt).next()?.has_lock))
        };
        let client = self.run.tenures[index].client;
        !self.run.workload().is_leader()
            && has_lock(self.run) == Some((client, false))
            && has_lock(self.without(id)) == Some((client, true))
    }

    /// Returns whether an update would be lost if the service had no lock-delay to speak of.
    pub(in crate::explanation) fn needs_lock_delay(&self) -> bool {
        let shortest = Some(Duration::from_millis(1));
        let undelayed = self.run.resolved.edit(|params| params.lock_delay = shortest);
        Outcome::with_budget(undelayed.setup(), self.budget).lost_updates > 0
    }

    /// Returns what the run without `fault` shows, which none of `episodes` names.
    pub(in crate::explanation) fn influence(
        &self,
        fault: &ObservedFault,
        episodes: &Episodes,
    ) -> Influence {
        let run = self.run;
        let rerun = self.without(fault.id);
        let class = rerun.trace.outcome.class();
        if class == OutcomeClass::Incomplete {
            return Influence::None;
        }

        let told = Vec::from_iter(episodes.faults());
        if ends_alike(run, rerun) {
            if self.prolongs_downtime(fault, rerun)
                && shifted_faults(run, &rerun.trace, &told).next().is_none()
            {
                return Influence::Downtime;
            }
            if details(run) == details(rerun) {
                return Influence::None;
            }
        }

        if self.acts_through_others(fault, &told) {
            Influence::Timing
        } else {
            Influence::Direct(class)
        }
    }

    /// Returns whether `fault` changes the outcome only by moving the run under other faults. It then
    /// makes no difference once those are removed too.
    fn acts_through_others(&self, fault: &ObservedFault, told: &[ObservedFault]) -> bool {
        let run = self.run;
        // Such a fault leaves nothing behind but a delay, if it is over before anything goes wrong.
        let is_transient =
            matches!(fault.fault.kind, FaultKind::Pause | FaultKind::Partition | FaultKind::Outage)
                || run.trace.events[fault.event].kind == EventKind::LeaderLost;
        let is_early =
            !told.is_empty() && told.iter().all(|other| fault.span.to <= other.span.from);
        if is_transient && is_early {
            return true;
        }

        // A fault that is harmless here may hit a holder in the rerun.
        let others =
            Vec::from_iter(self.faults.iter().filter(|other| other.id != fault.id).copied());
        let rerun = self.without(fault.id);
        let hits_work = |other: &Fault| {
            let client = other.target.client();
            [run, rerun]
                .iter()
                .any(|run| client.is_none() || hit_holder(&run.trace, *other) == client)
        };
        let shifted = Vec::from_iter(shifted_faults(run, &rerun.trace, &others).filter(hits_work));
        let shifted = shifted.iter().copied();
        if shifted.len() == 0 {
            return false;
        }
        let with = self.rerun(shifted.clone());
        let without = self.rerun(shifted.chain(self.sharing(fault.id)));
        ends_alike(&with, &without) && details(&with) == details(&without)
    }

    /// Returns whether `fault` hits a candidate during the longest time without a leader, who takes over
    /// much sooner in the `rerun` without it. Removing any fault can change another waiter's backoff.
    fn prolongs_downtime(&self, fault: &ObservedFault, rerun: &Run) -> bool {
        let client = fault.fault.target.client();
        self.downtime.is_some_and(|Downtime { span, .. }| {
            let longest = rerun.gaps_in_work().iter().map(Interval::duration).max();
            let saved = span.duration().saturating_sub(longest.unwrap_or_default());
            let successor = rerun.tenures.iter().find(|tenure| span.from <= tenure.span.from);
            self.run.workload().is_leader()
                && successor.map(|tenure| tenure.client) == client
                && ends_with_election(self.run, *span)
                && client.is_some_and(|client| !self.run.holds_lock(client, fault.span.from))
                && fault.overlaps(span.from, span.to)
                && saved >= MIN_REPORTED_DELAY
                && saved * 4 > span.duration()
        })
    }
}

/// Returns whether two runs have the same violations, miss as many jobs, and make the same updates.
fn ends_alike(one: &Run, other: &Run) -> bool {
    let [first, second] = [one, other].map(|run| &run.trace.outcome);
    let mut clients = one.setup().client_ids();
    Property::ALL
        .iter()
        .all(|&property| is_violated(property, first) == is_violated(property, second))
        && first.missed == second.missed
        && (one.is_recurring() || clients.all(|id| one.has_written(id) == other.has_written(id)))
}

/// Returns what a verdict says beyond the violations: whether a write needs luck, how many updates or
/// emails arrive without the lock, and whose writes are lost.
fn details(run: &Run) -> (bool, usize, Vec<ClientId>) {
    // Beside a lost write, a duplicate or an overlap, luck does not matter.
    if run.trace.outcome.class() <= OutcomeClass::Concurrent {
        return (false, 0, run.lost_writes(NEVER));
    }

    let needs_luck = run.trace.outcome.late_accepted > 0 || unguarded_write(run).is_some();
    // How often a leader writes depends on when the simulation stops.
    let unlocked = if run.workload().is_leader() { 0 } else { run.unlocked_writes().count() };
    (needs_luck, unlocked, run.lost_writes(NEVER))
}

fn expires(run: &Run, index: usize) -> bool {
    run.tenures.get(index).is_some_and(|tenure| tenure.end_reason == Some(LockEndReason::Expired))
}

fn lock_end(run: &Run, index: usize) -> Time {
    run.tenures[index].span.to
}

/// Returns when the first client after the tenure at `index` learns that it holds the lock.
fn next_acquisition(run: &Run, index: usize) -> Time {
    let successors = run.attempts().filter(|attempt| attempt.tenure > Some(index));
    successors.filter_map(|attempt| attempt.acquired_at).min().unwrap_or(NEVER)
}
