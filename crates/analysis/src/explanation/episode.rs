//! Tells a run in episodes, one for each tenure or wait that goes wrong.
//!
//! The worst episode is the [chain](ChainBuilder::chain) that explains the headline. Another one is
//! told only if it has a fault of its own. Without one, it merely repeats what a setting or an
//! earlier fault has already been shown to cause.

mod complications;
mod numbering;
mod rerun;
mod restart;
mod rivals;

use locksim_model::activity::Activity;
use locksim_model::causes::{ActivitySpan, FaultId, ObservedFault};
use locksim_model::{ClientId, FaultKind, Interval, OutcomeClass, Time};

pub use self::numbering::{NumberedStep, StepContent};
pub(super) use self::rerun::Influence;
use super::chain::{Chain, ChainBuilder};
use super::step::{
    Ending, ExpiryCause, ExpiryTiming, FaultRole, LockEnd, LockHazard, Progress, Protection, Rival,
    RivalAction, Step, StepKind, Takeover,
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

impl Episodes {
    pub(super) fn of_built_in(builder: &ChainBuilder) -> Episodes {
        let mut worst = builder.chain();
        if !builder.is_stall(&worst) {
            worst.introduce_holder_once();
        }
        for fault in builder.run.trace.causes.effects() {
            if worst.names(fault) {
                continue;
            }
            if builder.stalls_leader(fault) && !worst.steps.is_empty() {
                worst.add_complication(fault, Some(FaultRole::StallsLeader));
                continue;
            }
            // A note on the assumption states which servers a scenario hides.
            if builder.is_decisive(fault)
                && builder.is_needed(Cause::Fault(fault.fault), &worst)
                && !hides_server(&fault.fault)
            {
                worst.add_complication(fault, None);
            }
        }
        Episodes { worst, others: Vec::new() }
    }

    pub(super) fn of_custom(builder: &ChainBuilder) -> Episodes {
        let mut episodes = Episodes { worst: builder.chain(), others: Vec::new() };
        let run = builder.run;
        let ends_later = episodes.worst.tenure.is_some_and(|index| run.has_gone_wrong(index));
        if !(builder.is_stall(&episodes.worst) && ends_later) {
            builder.add_complications(&mut episodes.worst);
        }

        for index in 0..run.tenures.len() {
            if episodes.unclaimed_faults(run).any(|fault| is_near_tenure(run, fault, index))
                && (run.has_gone_wrong(index) || builder.holder(index).survives_by_luck())
            {
                episodes.add(builder.brief_chain(index), builder);
            }
        }
        for chain in builder.failed_waits() {
            episodes.add(chain, builder);
        }
        for job in run.jobs.iter().filter(|job| job.is_missed) {
            if episodes.unexplained_faults(run).any(|fault| is_felt_in_period(run, fault, job.due))
                && let Some(chain) = builder.unstarted_job_chain(job)
            {
                episodes.add(chain, builder);
            }
        }

        episodes.others.compact_sort_by_key(Chain::first_event);
        episodes.return_borrowed_faults();
        episodes.end_at_handovers(run);
        episodes.drop_late_handovers(run);
        episodes.drop_late_overwrites();
        // Other episodes may tell all that one had to say.
        episodes.others.retain(|chain| !chain.parts().is_empty());
        episodes.shorten_late_restart(run);
        episodes.introduce_faults_once();
        episodes.add_remaining_faults(builder);
        episodes.credit_preventions(builder);
        episodes.keep_takeovers_in_order(run);
        episodes.introduce_interim_holders(run);
        episodes
    }

    /// Adds the faults to the worst episode that no episode names, although the outcome depends on them.
    fn add_remaining_faults(&mut self, builder: &ChainBuilder) {
        let run = builder.run;
        let class = run.trace.outcome.class();
        for fault in run.chosen_faults() {
            if self.names(fault) {
                continue;
            }

            if builder.stalls_leader(fault) {
                self.worst.add_complication(fault, Some(FaultRole::StallsLeader));
                continue;
            }

            // The records do not show every way in which a fault can matter, such as a counter of
            // tokens that a failover resets, or one clock jump that cancels another.
            let role = match builder.influence(fault, self) {
                Influence::None | Influence::Timing => continue,
                Influence::Downtime => FaultRole::DelaysHandover,
                Influence::Direct(_) if self.worst.stores_late_expiry(fault) => {
                    FaultRole::ProlongsLock
                }
                Influence::Direct(other) if other.is_violation() && other < class => {
                    FaultRole::Prevents(other)
                }
                Influence::Direct(other) if class.is_violation() && class < other => {
                    FaultRole::Enables(class)
                }
                Influence::Direct(_) => FaultRole::ChangesOutcome,
            };
            self.worst.add_complication(fault, Some(role));
        }
    }

    /// Says what a pause or a delay prevents, if the episodes tell only that it holds up a holder.
    fn credit_preventions(&mut self, builder: &ChainBuilder) {
        let class = builder.run.trace.outcome.class();
        let chains = std::iter::once(&mut self.worst).chain(&mut self.others);
        for step in chains.flat_map(|chain| &mut chain.complications) {
            if let StepKind::Complication(fault, role) = &mut step.kind
                && matches!(
                    role,
                    None | Some(FaultRole::StallsHolder | FaultRole::BlocksRenewal(_))
                )
                && matches!(fault.fault.kind, FaultKind::Pause | FaultKind::Delay)
                && let other = builder.without(fault.id).trace.outcome.class()
                && other < class.min(OutcomeClass::Stuck)
            {
                *role = Some(FaultRole::Prevents(other));
            }
        }
    }

    /// Iterates over all episodes, starting with the worst.
    pub fn iter(&self) -> impl Iterator<Item = &Chain> + Clone {
        std::iter::once(&self.worst).chain(&self.others)
    }

    /// Iterates over the faults that the episodes name, once for each mention.
    pub fn faults(&self) -> impl Iterator<Item = ObservedFault> {
        self.iter().flat_map(Chain::faults)
    }

    fn names(&self, fault: &ObservedFault) -> bool {
        self.iter().any(|chain| chain.names(fault))
    }

    /// Iterates over the chosen faults that no episode names.
    pub(super) fn unexplained_faults<'a>(
        &'a self,
        run: &'a Run,
    ) -> impl Iterator<Item = &'a ObservedFault> {
        run.chosen_faults().filter(|fault| !self.names(fault))
    }

    /// Iterates over the chosen faults that no episode [claims](Chain::claims).
    fn unclaimed_faults<'a>(&'a self, run: &'a Run) -> impl Iterator<Item = &'a ObservedFault> {
        run.chosen_faults().filter(|fault| !self.iter().any(|chain| chain.claims(fault)))
    }

    /// Adds `chain` without what is already told, if it has a fault of its own.
    fn add(&mut self, mut chain: Chain, builder: &ChainBuilder) {
        let run = builder.run;
        builder.add_complications(&mut chain);
        let claimed = self.unclaimed_faults(run).find(|fault| chain.claims(fault));
        let first =
            claimed.or_else(|| self.unexplained_faults(run).find(|fault| chain.names(fault)));
        let Some(start) = first.map(|fault| fault.event) else { return };

        // A step that only introduces a fault does not help an episode that begins before it.
        let begins = chain.first_event();
        let is_in_time =
            |other: &&Step| other.event <= begins || !matches!(other.kind, StepKind::Fault(_));
        let is_told = |step: &Step| {
            self.iter()
                .flat_map(Chain::parts)
                .filter(is_in_time)
                .any(|other| other.is_about_same(step))
        };
        chain.steps.retain(|step| match step.kind {
            StepKind::Complication(fault, _) => start <= fault.event || !self.names(&fault),
            _ => !is_told(step),
        });
        // A fault within the episode stays, or a later part would rely on one that has not been introduced.
        let end = chain.steps.last().map_or(start, |last| last.event.max(start));
        chain.complications.retain(|step| match step.kind {
            StepKind::Complication(fault, _) => {
                (start..=end).contains(&fault.event) || !self.names(&fault)
            }
            _ => !is_told(step),
        });
        if !chain.states_hidden_servers() {
            for hidden in std::mem::take(&mut chain.hidden_servers) {
                if !self.names(&hidden) {
                    chain.add_complication(&hidden, None);
                }
            }
        }
        // A fault that only delays the next handover must not move the episode ahead of its tenure.
        if chain.parts().first().is_some_and(|first| first.is_borrowed()) {
            chain.late_grant =
                chain.tenure.and_then(|index| run.acquired_event(&run.tenures[index]));
        }
        restart::shorten(&mut chain, run);
        self.others.push(chain);
    }

    /// Removes the mentions of a fault that another episode tells better: those that say only that it
    /// delays a client, and those that say nothing about the main fault of another episode.
    fn return_borrowed_faults(&mut self) {
        let claimed: Vec<FaultId> = (self.iter())
            .flat_map(|chain| chain.faults().filter(|fault| chain.claims(fault)))
            .map(|fault| fault.id)
            .collect();
        let steps = self.iter().flat_map(|chain| &chain.steps);
        let hazards = steps.filter(|step| matches!(step.kind, StepKind::Disruption(..)));
        let main_fault_events = Vec::from_iter(hazards.map(|step| step.event));
        for chain in std::iter::once(&mut self.worst).chain(&mut self.others) {
            chain.complications.retain(|step| match step.kind {
                StepKind::Complication(fault, _) if step.is_borrowed() => {
                    !claimed.contains(&fault.id)
                }
                StepKind::Complication(_, None) => !main_fault_events.contains(&step.event),
                _ => true,
            });
        }
    }

    /// Keeps an episode from saying what its successor does, if the next episode tells that.
    fn end_at_handovers(&mut self, run: &Run) {
        let told: Vec<Option<usize>> = self.iter().map(|chain| chain.tenure).collect();
        for chain in std::iter::once(&mut self.worst).chain(&mut self.others) {
            for Step { event, kind } in &mut chain.steps {
                if let StepKind::Rival(rival, Rival::Takeover(takeover)) = kind
                    && matches!(takeover.action, RivalAction::Follows | RivalAction::Writes)
                    && let Some((index, acquired)) = last_acquisition(run, *rival, *event)
                    && told.contains(&Some(index))
                {
                    *event = acquired;
                    takeover.action = RivalAction::Nothing;
                }
            }
        }
    }

    /// Keeps an episode within the worst one from running ahead to a handover. That is one which follows
    /// the decisive write or the end of the new holder's earlier attempt, or which the worst episode tells too.
    /// Nor may an episode pass over the tenure of a later one.
    fn drop_late_handovers(&mut self, run: &Run) {
        let events = &run.trace.events;
        let told = Vec::from_iter(self.others.iter().map(|chain| chain.tenure));
        for chain in &mut self.others {
            let own = chain.tenure;
            let first = chain.first_event();
            let later = self.worst.steps.iter().filter(|step| first < step.event);
            let acquisition = |step: &Step| match step.kind {
                StepKind::Rival(rival, Rival::Takeover(_)) => {
                    run.attempt_at(rival, events[step.event].at).tenure
                }
                _ => None,
            };
            let rules_out = |worst: &Step, handover: &Step| match worst.kind {
                StepKind::Ending(
                    _,
                    Ending::Overwrite { .. } | Ending::HarmlessWrite(..) | Ending::Rejection(..),
                ) => worst.event <= handover.event,
                StepKind::Ending(client, _) => {
                    worst.event < handover.event && events[handover.event].client() == Some(client)
                }
                _ => acquisition(worst) == acquisition(handover),
            };
            chain.steps.retain(|step| {
                let next = acquisition(step);
                let passes_over = told.iter().any(|other| own < *other && *other < next);
                next.is_none()
                    || !(passes_over || later.clone().any(|worst| rules_out(worst, step)))
            });
        }
    }

    /// Keeps an episode within the worst one from running ahead to a later lost write, which a note tells.
    fn drop_late_overwrites(&mut self) {
        let overwrites =
            |step: &Step| matches!(step.kind, StepKind::Ending(_, Ending::Overwrite { .. }));
        let Some(worst) = self.worst.steps.iter().find(|step| overwrites(step)) else { return };
        for chain in self.others.iter_mut().filter(|chain| chain.first_event() < worst.event) {
            chain.steps.retain(|step| !overwrites(step) || step.event < worst.event);
        }
    }

    /// Moves a takeover from the successor's first write back to its acquisition, if something else is
    /// told in between.
    fn keep_takeovers_in_order(&mut self, run: &Run) {
        let told = Vec::from_iter(self.iter().flat_map(Chain::parts).map(|part| part.event));
        for chain in std::iter::once(&mut self.worst).chain(&mut self.others) {
            for Step { event, kind } in &mut chain.steps {
                if let StepKind::Rival(rival, Rival::Takeover(_)) = *kind
                    && let Some((_, acquired)) = last_acquisition(run, rival, *event)
                    && told.iter().any(|other| (acquired + 1..*event).contains(other))
                {
                    *event = acquired;
                }
            }
            chain.steps.compact_sort_by_key(|step| step.event);
        }
    }

    /// Says that a client acquires the lock, if the worst episode passes over it to a later holder.
    fn introduce_interim_holders(&mut self, run: &Run) {
        let takeover = self.worst.steps.iter().find_map(|step| match step.kind {
            StepKind::Rival(rival, Rival::Takeover(_)) => last_acquisition(run, rival, step.event),
            _ => None,
        });
        let Some((first, (last, _))) = self.worst.tenure.zip(takeover) else { return };
        let interim = self.others.iter_mut().find(|chain| chain.tenure == Some(first + 1));
        if let Some(chain) = interim
            && first + 1 < last
            && let tenure = &run.tenures[first + 1]
            && run.holder_attempt(first + 1).is_some()
            && let Some(event) = run.acquired_event(tenure)
            && event < chain.first_event()
        {
            let takeover = Takeover::plain(run.tenures[first].client);
            let kind = StepKind::Rival(tenure.client, Rival::Takeover(takeover));
            chain.complications.push(Step { event, kind });
        }
    }

    /// Removes each step of the worst episode that only introduces a fault which another has told by then.
    fn introduce_faults_once(&mut self) {
        let is_repeat = |step: &Step| match step.kind {
            StepKind::Fault(fault) => self
                .others
                .iter()
                .any(|chain| chain.first_event() <= step.event && chain.names(&fault)),
            _ => false,
        };
        if !self.worst.steps.iter().all(is_repeat) {
            self.worst.steps.retain(|step| !is_repeat(step));
        }
    }

    /// Tells the restart in the worst episode with its exit, if another episode begins between the two.
    fn shorten_late_restart(&mut self, run: &Run) {
        let is_restart = |step: &&Step| matches!(step.kind, StepKind::Restart(..));
        let Some(restart) = self.worst.complications.iter().find(is_restart) else { return };
        let span = self.worst.first_event()..restart.event;
        if self.others.iter().any(|chain| span.contains(&chain.first_event())) {
            restart::shorten(&mut self.worst, run);
        }
    }
}

/// Returns the index of the last tenure of `client` up to `event`, and the event in which it learns of that.
fn last_acquisition(run: &Run, client: ClientId, event: usize) -> Option<(usize, usize)> {
    let mut tenures = run.tenures.iter();
    let index = tenures.rposition(|tenure| tenure.client == client && tenure.event <= event)?;
    Some((index, run.acquired_event(&run.tenures[index])?))
}

/// Returns whether `fault` can belong to the tenure at `index`. This spares building a chain for each
/// of the thousands of tenures that a setting can make go wrong.
fn is_near_tenure(run: &Run, fault: &ObservedFault, index: usize) -> bool {
    let start = |index: Option<usize>| run.tenures.get(index?).map(|tenure| tenure.span.from);
    // A waiter can be hit as many tenures earlier as there are clients ahead of it.
    let from = start(index.checked_sub(ClientId::MAX)).unwrap_or(Time::ZERO);
    let to = start(Some(index + ClientId::MAX)).unwrap_or(NEVER);
    let is_ending = run.tenures[index].ending_fault().is_some_and(|ending| ending.id() == fault.id);
    let last = if fault.span.to == NEVER { fault.span.from } else { fault.span.to };
    is_ending || (fault.span.from <= to && from <= last)
}

/// Returns whether `fault` holds up a client in the job period that begins at `due`.
fn is_felt_in_period(run: &Run, fault: &ObservedFault, due: Time) -> bool {
    let period =
        Interval { from: due, to: due + run.setup().workload.period().unwrap_or_default() };
    run.setup().client_ids().any(|client| {
        run.trace.causes.activities_in(client, period).any(|span| span.fault == Some(fault.id))
    })
}

impl ChainBuilder<'_> {
    /// Returns whether the leader of `chain` only stalls. Whatever ends its tenure later is another episode.
    fn is_stall(&self, chain: &Chain) -> bool {
        self.is_about_progress() && chain.has(|kind| matches!(kind, StepKind::LockKept(..)))
    }

    /// Returns whether `fault` adds to the time without progress that the headline states.
    fn stalls_leader(&self, fault: &ObservedFault) -> bool {
        let stalls = |span: &ActivitySpan| {
            span.fault == Some(fault.id)
                && matches!(span.activity, Activity::Paused | Activity::Hung | Activity::Writing)
        };
        self.is_about_progress() && self.run.trace.causes.activities.iter().flatten().any(stalls)
    }

    /// Returns the chain for a tenure that has only one numbered step.
    fn brief_chain(&self, index: usize) -> Chain {
        let holder = self.holder(index);
        let mut chain = self.follow_to_end(index);
        let missed = holder.attempt.period.filter(|period| {
            let mut runners = self.run.attempts().filter(|other| other.period == Some(*period));
            let is_last = holder.attempt.tenure == Some(index)
                && runners.all(|other| other.tenure <= Some(index));
            is_last && self.run.jobs.iter().any(|job| job.period == *period && job.is_missed)
        });
        let has_ending = chain.has(|kind| matches!(kind, StepKind::Ending(..)));
        let stops_renewals = chain.has(|kind| {
            matches!(
                kind,
                StepKind::LockEnd(_, LockEnd::Expired { cause: ExpiryCause::OwnClock, .. })
            )
        });
        chain.steps.retain(|step| match step.kind {
            StepKind::Disruption(_, LockHazard::None(_))
            | StepKind::Rival(_, Rival::Skips { .. } | Rival::AwaitsRelease { .. })
            | StepKind::Ending(_, Ending::Completes(None)) => false,
            // What the lock withstands is not what goes wrong.
            StepKind::Disruption(_, LockHazard::Fault { fault, .. })
                if fault.fault.kind.is_clock_change() =>
            {
                stops_renewals
                    || holder.tenure.ending_fault().is_some_and(|ending| ending.id() == fault.id)
            }
            StepKind::LockKept(_, Protection::NotRevoked { .. }) => true,
            StepKind::LockKept(..) => step.kind.is_luck(),
            // Beside a lost write, it does not matter that another late one does no damage.
            StepKind::Ending(_, Ending::HarmlessWrite(..)) => {
                let is_overwritten = self.run.overwritten_clients().contains(&holder.client);
                self.run.trace.outcome.lost_updates == 0
                    || !(self.run.workload().is_leader() || is_overwritten)
            }
            // The job is missed when its holder stops, whatever then becomes of the lock.
            StepKind::LockEnd(..) => missed.is_none() || has_ending,
            _ => true,
        });
        for step in &mut chain.steps {
            match &mut step.kind {
                StepKind::LockEnd(_, LockEnd::Expired { timer, .. }) => {
                    timer.timing.take_if(|timing| !matches!(timing, ExpiryTiming::ClockAhead(_)));
                }
                StepKind::Disruption(
                    _,
                    LockHazard::Fault { progress: progress @ Progress::Started, .. },
                ) => *progress = Progress::Working,
                _ => {}
            }
        }
        if holder.attempt.acquired_at.is_none() {
            chain.late_grant = Some(holder.tenure.event);
        }
        if let Some((period, last)) = missed.zip(chain.steps.last()) {
            chain.steps.push(Step { event: last.event, kind: StepKind::JobMissed(period) });
        }
        chain
    }
}
