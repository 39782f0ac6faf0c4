//! What a search can look for.

use super::bounds::{Kinds, SearchedFault};
use crate::sim::choice::choices;
use crate::sim::{Outcome, Workload};

choices! {
    /// What can go wrong in a run.
    Violation {
        /// Two clients believe at once that they hold the lock.
        BeliefOverlap = "overlap",
        /// Two clients may rely on the lock at once.
        LeaseOverlap = "double",
        /// The storage accepts a late write.
        Late = "late",
        /// A late write replaces the value of a later holder.
        Overwritten = "overwritten",
        /// An accepted write is based on an older value than the stored one.
        LostUpdate = "lost-update",
        /// The e-mail of a period is accepted twice.
        Duplicate = "duplicate",
        /// Nobody does the job of a period.
        Missed = "missed",
        /// Work is left that nobody ever does.
        Stuck = "stuck",
        /// A leader gives up while the lock is still its own.
        Stepdown = "stepdown",
    }
}

impl Violation {
    /// The worst that can happen in a workload.
    pub fn worst(workload: Workload) -> Violation {
        match workload {
            Workload::Update | Workload::Leader => Violation::LostUpdate,
            Workload::Cron => Violation::Duplicate,
        }
    }

    /// Whether it can happen in a workload at all.
    pub fn applies_to(self, workload: Workload) -> bool {
        match self {
            Violation::BeliefOverlap
            | Violation::LeaseOverlap
            | Violation::Late
            | Violation::Stuck => true,
            Violation::Overwritten | Violation::LostUpdate => workload != Workload::Cron,
            Violation::Duplicate | Violation::Missed => workload == Workload::Cron,
            Violation::Stepdown => workload == Workload::Leader,
        }
    }

    /// The faults that are tried by default. Outages, hangs and stops mostly harm progress.
    pub fn usual_kinds(self) -> Kinds {
        match self {
            Violation::BeliefOverlap
            | Violation::LeaseOverlap
            | Violation::Late
            | Violation::Overwritten
            | Violation::LostUpdate
            | Violation::Duplicate => Kinds::USUAL,
            Violation::Missed | Violation::Stuck | Violation::Stepdown => Kinds::USUAL
                .with(SearchedFault::Outage, true)
                .with(SearchedFault::Hang, true)
                .with(SearchedFault::Stop, true),
        }
    }

    /// Whether it happened in a run.
    pub fn is_in(self, outcome: &Outcome) -> bool {
        match self {
            Violation::BeliefOverlap => !outcome.belief_overlap.is_zero(),
            Violation::LeaseOverlap => !outcome.lease_overlap.is_zero(),
            Violation::Late => outcome.late_accepted > 0,
            Violation::Overwritten => outcome.overwritten > 0,
            Violation::LostUpdate => outcome.lost_updates > 0,
            Violation::Duplicate => outcome.duplicates > 0,
            Violation::Missed => outcome.missed > 0,
            Violation::Stuck => outcome.is_stuck(),
            Violation::Stepdown => outcome.stepdowns > 0,
        }
    }

    /// What is looked for, as in "a run in which …".
    pub fn in_words(self) -> &'static str {
        match self {
            Violation::BeliefOverlap => "two clients think at once that they have the lock",
            Violation::LeaseOverlap => "two clients may rely on the lock at once",
            Violation::Late => "a late write is accepted",
            Violation::Overwritten => "a late write replaces newer data",
            Violation::LostUpdate => "data is lost",
            Violation::Duplicate => "an e-mail is sent twice",
            Violation::Missed => "a job does not run",
            Violation::Stuck => "the work is stuck for ever",
            Violation::Stepdown => "a leader gives up while it has the lock",
        }
    }
}
