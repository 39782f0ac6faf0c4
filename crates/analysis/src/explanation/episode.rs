//! Tells a run in episodes, one for each tenure or wait that goes wrong, and numbers their steps.
//!
//! The worst episode is the [chain](ChainBuilder::chain) that explains the headline. Another one is
//! told only if it has a fault of its own. Without one, it merely repeats what a setting or an
//! earlier fault has already been shown to cause.

mod complications;
mod restart;

use locksim_model::EventKind;
use locksim_model::activity::Activity;
use locksim_model::causes::ObservedFault;
use locksim_model::event::LockEndReason;

use super::chain::{Chain, ChainBuilder};
use super::step::{
    Ending, FaultRole, LockEnd, LockHazard, Progress, Rival, RivalAction, Step, StepKind,
};
use crate::assumption::hides_server;
use crate::diagnosis::Cause;
use crate::run::{NEVER, Run};
use crate::sort::CompactSort as _;

/// The episodes of a run.
#[derive(Clone, PartialEq, Debug)]
pub struct Episodes {
    /// The episode that explains the headline.
    pub worst: Chain,
    /// The other episodes, in the order in which they begin.
    pub others: Vec<Chain>,
}

/// One step as a reader sees it, with a number and a marker.
#[derive(Clone, PartialEq, Debug)]
pub struct NumberedStep<'a> {
    /// The index in the trace of the event that has the marker.
    pub event: usize,
    /// What the step says.
    pub content: StepContent<'a>,
}

/// What a numbered step says.
#[derive(Clone, PartialEq, Debug)]
pub enum StepContent<'a> {
    /// These parts of one episode, in the order of their events.
    Parts(&'a Chain, Vec<&'a Step>),
    /// The faults of the episodes for which no step is left.
    Rest(Vec<ObservedFault>),
}

impl Episodes {
    /// The largest number of steps of a run.
    pub const MAX_STEPS: usize = 8;

    pub(super) fn of(builder: &ChainBuilder) -> Episodes {
        let mut episodes = Episodes { worst: builder.chain(), others: Vec::new() };
        // If a leader only stalls, whatever ends its tenure later is another episode.
        let is_stall = builder.is_about_progress()
            && episodes.worst.has(|kind| matches!(kind, StepKind::LockKept(..)));
        if !is_stall {
            builder.add_complications(&mut episodes.worst);
        }

        let run = builder.run;
        let tenures = (0..run.tenures.len()).filter(|&index| has_gone_wrong(run, index));
        let tenures = tenures.map(|index| builder.brief_chain(index));
        let jobs = run.jobs.iter().filter_map(|job| builder.unstarted_job_chain(job));
        let mut candidates = tenures.chain(builder.failed_waits()).chain(jobs);
        while episodes.untold(builder).next().is_some()
            && let Some(mut chain) = candidates.next()
        {
            builder.add_complications(&mut chain);
            episodes.add(chain, builder);
        }
        episodes.others.compact_sort_by_key(Chain::first_event);
        episodes.end_at_handovers(run);

        episodes.add_remaining_faults(builder);
        episodes
    }

    /// Adds the faults to the worst episode that no episode names, although the headline depends on them.
    fn add_remaining_faults(&mut self, builder: &ChainBuilder) {
        let causes = &builder.run.trace.causes;
        let counts_stalls = builder.is_about_progress();
        for fault in causes.effects() {
            if self.iter().any(|chain| chain.names(fault)) {
                continue;
            }
            let is_stall = causes.activities.iter().flatten().any(|own| {
                own.fault == Some(fault.id)
                    && matches!(own.activity, Activity::Paused | Activity::Hung | Activity::Writing)
            });
            // A note on the assumption states which servers a built-in scenario hides.
            let is_premise =
                hides_server(&fault.fault) && builder.run.chosen_faults().next().is_none();
            if counts_stalls && is_stall {
                self.worst.add_complication(fault, Some(FaultRole::StallsLeader));
            } else if !is_premise && builder.is_needed(Cause::Fault(fault.fault), &self.worst) {
                // The records do not show every way in which a fault can be needed, such as a counter
                // of tokens that a failover resets.
                self.worst.add_complication(fault, None);
            }
        }
    }

    /// Iterates over all episodes, starting with the worst.
    pub fn iter(&self) -> impl Iterator<Item = &Chain> + Clone {
        std::iter::once(&self.worst).chain(&self.others)
    }

    /// Iterates over the effects of faults that no episode names.
    pub(super) fn untold<'a>(
        &'a self,
        builder: &'a ChainBuilder,
    ) -> impl Iterator<Item = &'a ObservedFault> {
        builder.run.chosen_faults().filter(|fault| !self.iter().any(|chain| chain.names(fault)))
    }

    /// Adds `chain` without what is already told, if a fault of its own is then left.
    fn add(&mut self, mut chain: Chain, builder: &ChainBuilder) {
        let own = self.untold(builder).find(|observed| chain.names(observed));
        let Some(start) = own.map(|fault| fault.event) else { return };

        let is_told = |step: &Step| match step.kind {
            // A later fault stays, or this step would rely on one that has not been introduced.
            StepKind::Complication(fault, _) => {
                fault.event <= start && self.iter().any(|other| other.names(&fault))
            }
            _ => self.iter().flat_map(Chain::parts).any(|other| other.is_about_same(step)),
        };
        chain.steps.retain(|step| !is_told(step));
        chain.complications.retain(|step| !is_told(step));
        for step in &mut chain.complications {
            if let StepKind::Restart(_, process) = &mut step.kind {
                process.is_brief = true;
            }
        }
        self.others.push(chain);
    }

    /// Keeps an episode from saying what its successor does, if the next episode tells that.
    fn end_at_handovers(&mut self, run: &Run) {
        let told: Vec<Option<usize>> = self.iter().map(|chain| chain.tenure).collect();
        for chain in std::iter::once(&mut self.worst).chain(&mut self.others) {
            for Step { event, kind } in &mut chain.steps {
                if let StepKind::Rival(_, Rival::Takeover(takeover)) = kind
                    && matches!(takeover.action, RivalAction::Follows | RivalAction::Writes)
                    && matches!(run.trace.events[*event].kind, EventKind::Acquired { .. })
                    && told.contains(&run.attempt_of(*event).tenure)
                {
                    takeover.action = RivalAction::Nothing;
                }
            }
        }
    }

    /// Returns at most [`Episodes::MAX_STEPS`] steps, in the order of their events.
    pub fn numbered_steps(&self) -> Vec<NumberedStep<'_>> {
        let mut steps = detailed_steps(&self.worst);
        let room = Episodes::MAX_STEPS - steps.len();
        let told = if self.others.len() > room { room - 1 } else { self.others.len() };
        let (told, rest) = self.others.split_at(told);

        steps.extend(told.iter().map(|chain| NumberedStep {
            event: chain.first_event(),
            content: StepContent::Parts(chain, chain.parts()),
        }));
        steps.compact_sort_by_key(|step| step.event);
        if let Some((last, previous)) = rest.last().zip(steps.last()) {
            let faults = rest.iter().flat_map(Chain::faults).collect();
            let event = last.first_event().max(previous.event);
            steps.push(NumberedStep { event, content: StepContent::Rest(faults) });
        }
        steps
    }
}

/// Returns up to [`Chain::MAX_STEPS`] steps for an episode. A complication for which there is no
/// room joins the fault before it, or else the step after it.
fn detailed_steps(chain: &Chain) -> Vec<NumberedStep<'_>> {
    let mut groups: Vec<Vec<&Step>> = chain.parts().into_iter().map(|part| vec![part]).collect();
    let is_complication = |part: &&Step| !chain.steps.contains(part);
    while groups.len() > Chain::MAX_STEPS
        && let Some(index) = groups.iter().position(|group| group.iter().all(is_complication))
    {
        let follows_fault =
            index > 0 && groups[index - 1].iter().all(|part| part.fault().is_some());
        let first = if follows_fault || index + 1 == groups.len() { index - 1 } else { index };
        let second = groups.remove(first + 1);
        groups[first].extend(second);
    }

    let steps = groups.into_iter().map(|parts| {
        let main = parts.iter().copied().find(|part| !is_complication(part)).unwrap_or(parts[0]);
        NumberedStep { event: main.event, content: StepContent::Parts(chain, parts) }
    });
    steps.collect()
}

/// Returns whether the tenure at `index` costs its holder the lock or its work, or lets a write
/// through that the lock does not protect.
pub(super) fn has_gone_wrong(run: &Run, index: usize) -> bool {
    let tenure = &run.tenures[index];
    let is_lost = tenure.end_reason.is_some_and(|reason| reason != LockEndReason::Released);
    let is_stuck = tenure.span.to == NEVER && run.trace.outcome.is_stuck();
    if is_lost || is_stuck {
        return true;
    }

    run.attempts().filter(|attempt| attempt.tenure == Some(index)).any(|attempt| {
        let exit = attempt.crashed_at.or(attempt.shut_down_at);
        let is_done = !run.workload().is_leader() && run.writes_of(attempt).next().is_some();
        let is_overdue = |at| !run.is_lease_suspended(attempt.id, at);
        attempt.aborted.is_some()
            || (exit.is_some() && !is_done)
            || run.rejected_writes.iter().any(|write| run.is_sent_in(&write.sent, attempt))
            || (run.writes_of(attempt))
                .any(|write| !write.has_lock || (!write.has_lease && is_overdue(write.at)))
    })
}

impl ChainBuilder<'_> {
    /// Returns the chain for a tenure that has only one numbered step.
    fn brief_chain(&self, index: usize) -> Chain {
        let holder = self.holder(index);
        let mut chain = self.follow_to_end(index);
        let missed = holder.attempt.period.filter(|period| {
            let is_own = holder.attempt.tenure == Some(index);
            is_own && self.run.jobs.iter().any(|job| job.period == *period && job.is_missed)
        });
        let has_ending = chain.has(|kind| matches!(kind, StepKind::Ending(..)));
        chain.steps.retain(|step| match step.kind {
            StepKind::Disruption(_, LockHazard::None(_))
            | StepKind::Rival(_, Rival::Skips { .. } | Rival::AwaitsRelease { .. })
            | StepKind::Ending(_, Ending::Completes(None)) => false,
            // Beside a lost write, it does not matter that another late one does no damage.
            StepKind::Ending(_, Ending::HarmlessWrite(..)) => {
                self.run.trace.outcome.lost_updates == 0 || !self.run.workload().is_leader()
            }
            // The job is missed when its holder stops, whatever then becomes of the lock.
            StepKind::LockEnd(..) => missed.is_none() || has_ending,
            _ => true,
        });
        for step in &mut chain.steps {
            match &mut step.kind {
                StepKind::LockEnd(_, LockEnd::Expired { timer, .. }) => timer.timing = None,
                StepKind::Disruption(
                    _,
                    LockHazard::Fault { progress: progress @ Progress::Started, .. },
                ) => *progress = Progress::Working,
                _ => {}
            }
        }
        if let Some((period, last)) = missed.zip(chain.steps.last()) {
            chain.steps.push(Step { event: last.event, kind: StepKind::JobMissed(period) });
        }
        chain
    }
}
