//! Lists the faults that belong to no episode, with what each still changes.

mod reason;

use locksim_model::causes::ObservedFault;
use locksim_model::{ClientId, Fault, OutcomeClass, Start};

pub use self::reason::HarmlessReason;
use self::reason::{blocks_nothing, reason_without_holder};
use super::chain::ChainBuilder;
use super::downtime::MIN_REPORTED_DELAY;
use super::episode::{Episodes, Influence};
use super::headline::Headline;
use crate::diagnosis::{Cause, is_shifted};

/// A fault that costs no lock, update or job.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum HarmlessFault {
    /// It takes effect, but is harmless for this reason.
    Survived(ObservedFault, HarmlessReason),
    /// It is harmless in itself for this reason, but has this effect on what follows.
    Shifts(ObservedFault, HarmlessReason, Shift),
    /// It never takes effect. Contains its client, if the reason is that this client is not running.
    Inactive(Fault, Option<ClientId>),
}

/// What changes because of a fault that is harmless in itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Shift {
    /// What the other faults hit, and with that the outcome.
    Outcome,
    /// The duration that the headline states.
    Duration,
    /// Which candidate takes over or when, and with that the duration that the headline states.
    Takeover,
    /// Only what the other faults hit.
    Targets,
}

impl ChainBuilder<'_> {
    /// Returns the faults of a custom run that no episode names: those that take effect, in order, and
    /// then the rest.
    pub(super) fn harmless_custom_faults(
        &self,
        episodes: &Episodes,
        headline: &Headline,
    ) -> Vec<HarmlessFault> {
        let classify = |fault: &ObservedFault| {
            let reason = self.reason(fault);
            if self.influence(fault, episodes) != Influence::None {
                HarmlessFault::Shifts(*fault, reason, Shift::Outcome)
            } else if self.changes_duration(fault, headline) {
                // In an overlap, a client without the lock can be a deposed leader.
                let hits_candidate = matches!(headline, Headline::NoLeader(_))
                    && matches!(
                        reason,
                        HarmlessReason::NotHolder(_)
                            | HarmlessReason::DelaysWaiter(_)
                            | HarmlessReason::OldProcess(_)
                    );
                let shift = if hits_candidate { Shift::Takeover } else { Shift::Duration };
                HarmlessFault::Shifts(*fault, reason, shift)
            } else if self.changes_targets(fault, episodes) {
                HarmlessFault::Shifts(*fault, reason, Shift::Targets)
            } else {
                HarmlessFault::Survived(*fault, reason)
            }
        };
        let active = episodes.unexplained_faults(self.run).map(classify);
        let inactive = self.run.inactive_faults().into_iter().map(|fault| self.inactive(fault));
        active.chain(inactive).collect()
    }

    /// Returns whether a fault that one of `episodes` names hits another holder, or none, without `fault`.
    fn changes_targets(&self, fault: &ObservedFault, episodes: &Episodes) -> bool {
        let rerun = &self.without(fault.id).trace;
        episodes.faults().any(|told| is_shifted(self.run, rerun, told.fault))
    }

    /// Returns whether the duration that `headline` states is noticeably different without `fault`.
    fn changes_duration(&self, fault: &ObservedFault, headline: &Headline) -> bool {
        let Some(with) = headline.measure(self.run) else { return false };
        let without = headline.measure(self.without(fault.id)).unwrap_or_default();
        with.max(without).saturating_sub(with.min(without)) >= MIN_REPORTED_DELAY
    }

    /// Returns the faults of a built-in scenario that the verdict would otherwise seem to ignore.
    pub(super) fn harmless_built_in_faults(&self, episodes: &Episodes) -> Vec<HarmlessFault> {
        let mut faults = Vec::new();
        if self.diagnosis.class == OutcomeClass::Safe
            && episodes.worst.faults().next().is_none()
            && let Some(last) = self.faults.last()
            && self.affected_holder(last).is_none()
            && !blocks_nothing(self.run, last)
            && let reason @ (HarmlessReason::NoHolder | HarmlessReason::NotHolder(_)) =
                reason_without_holder(self.run, last)
        {
            faults.push(HarmlessFault::Survived(*last, reason));
        }
        for fault in self.run.inactive_faults() {
            if self.diagnosis.causes().contains(&Cause::Fault(fault)) {
                faults.push(self.inactive(fault));
            }
        }
        faults
    }

    fn inactive(&self, fault: Fault) -> HarmlessFault {
        let has_exited = |client: &ClientId| {
            let Start::At(at) = fault.start else { return false };
            let attempt = self.run.attempt_at(*client, at);
            attempt.exited_at().unwrap_or(attempt.finished_at) <= at
        };
        HarmlessFault::Inactive(fault, fault.target.client().filter(has_exited))
    }
}
