//! Reruns the simulation without a fault, in case the records do not show why it matters.

use locksim_model::causes::ObservedFault;
use locksim_model::{FaultKind, Outcome, OutcomeClass, Property};

use super::Episodes;
use crate::diagnosis::{Cause, is_violated, rerun_without, shifts_faults};
use crate::explanation::chain::ChainBuilder;
use crate::explanation::downtime::{Downtime, MIN_REPORTED_DELAY, ends_with_election};

/// What a rerun shows about a fault that no record ties to an episode.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(in crate::explanation) enum Influence {
    /// The run ends in the same way without it.
    None,
    /// The run ends differently without it, but only because it shifts other events in time.
    Timing,
    /// The run ends in the same way without it, but its candidate takes over much sooner.
    Downtime,
    /// The other faults hit the same holders without it, and the run then has this class.
    Direct(OutcomeClass),
}

impl ChainBuilder<'_> {
    /// Runs the simulation again without `fault`, and without those that share its effect.
    pub(in crate::explanation) fn influence(
        &self,
        fault: &ObservedFault,
        episodes: &Episodes,
    ) -> Influence {
        let run = self.run;
        let sharing = self.faults.iter().filter(|other| other.id == fault.id);
        let causes: Vec<Cause> = sharing.map(|other| Cause::Fault(other.fault)).collect();
        let without =
            Outcome::with_budget(&rerun_without(&run.resolved, &run.trace, &causes), self.budget);

        let is_same = |property: &Property| {
            is_violated(*property, &without) == is_violated(*property, &run.trace.outcome)
        };
        if without.class() == OutcomeClass::Incomplete {
            return Influence::None;
        }
        let others: Vec<ObservedFault> = episodes.faults().collect();
        if Property::ALL.iter().all(is_same) && without.missed == run.trace.outcome.missed {
            let delays_leader = self.prolongs_downtime(fault, &without)
                && !shifts_faults(run, &causes, &others, self.budget);
            // A write that is late but harmless is no violation, although it makes the outcome lucky.
            let is_as_lucky =
                (without.late_accepted == 0) == (run.trace.outcome.late_accepted == 0);
            return match (delays_leader, is_as_lucky) {
                (true, _) => Influence::Downtime,
                (false, true) => Influence::None,
                (false, false) => Influence::Timing,
            };
        }

        // A pause that is over before anything goes wrong leaves nothing behind but a delay.
        let is_early_pause = fault.fault.kind == FaultKind::Pause
            && !others.is_empty()
            && others.iter().all(|other| fault.span.to <= other.span.from);
        // A fault that is harmless here may hit a holder in the rerun.
        let all_others =
            Vec::from_iter(run.chosen_faults().filter(|other| other.id != fault.id).copied());
        if is_early_pause || shifts_faults(run, &causes, &all_others, self.budget) {
            Influence::Timing
        } else {
            Influence::Direct(without.class())
        }
    }

    /// Returns whether `fault` hits a candidate during the longest time without a leader, which is much
    /// shorter in the run `without` it. Removing any fault can change a waiter's backoff a little.
    fn prolongs_downtime(&self, fault: &ObservedFault, without: &Outcome) -> bool {
        let client = fault.fault.target.client();
        self.downtime.is_some_and(|Downtime { span, .. }| {
            let saved = span.duration().saturating_sub(without.downtime);
            self.run.workload().is_leader()
                && ends_with_election(self.run, *span)
                && client.is_some_and(|client| !self.run.holds_lock(client, fault.span.from))
                && fault.overlaps(span.from, span.to)
                && saved >= MIN_REPORTED_DELAY
                && saved * 4 > span.duration()
        })
    }
}
