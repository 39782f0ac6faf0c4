//! All that can go wrong in a run: how to test for it, how bad it is, and which events prove it.

use serde::Serialize;

use super::event::Observer as _;
use super::outcome::{Outcome, RunEndReason};
use super::outcome_tracker::{OutcomeTracker, Overlaps};
use super::time::Duration;
use super::trace::Trace;
use super::workload::WorkloadKind;
use crate::enumerable::enumerable;

enumerable! {
    /// Something that can go wrong in a run, the worst first.
    pub enum Property {
        /// An accepted write was based on an older value than the stored one.
        LostUpdate,
        /// A late write replaced the value of a later holder.
        Overwritten,
        /// An e-mail was accepted beyond the first of its period.
        Duplicate,
        /// Two jobs ran at once, or two leaders worked at once. A frozen or hung client does not work.
        WorkOverlap,
        /// Work is left that nobody ever does.
        Stuck,
        /// Nobody did the job of a period.
        MissedJob,
        /// A leader gave up while the lock was still its own.
        Stepdown,
        /// Two live clients could rely on the lock at once.
        LeaseOverlap,
        /// The storage accepted a late write.
        LateWrite,
        /// Two clients believed at once that they hold the lock.
        BeliefOverlap,
        /// The lock was held by a client that had died.
        HeldByDead,
        /// The storage refused a late write.
        LateRejection,
        /// The storage refused a write that was not late.
        Conflict,
        /// The storage refused a write for its token or its idempotency key, late or not.
        Fenced,
    }
}

/// How much of something there was in a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Amount {
    /// It happened so many times.
    Count(u32),
    /// It was so for this long.
    Duration(Duration),
}

impl Property {
    /// Those that a search can look for. The others show a lock or a check at work.
    pub const SEARCHABLE: &[Property] = Property::ALL.split_at(Property::HeldByDead as usize).0;

    /// How much of it there was in a run.
    pub fn amount(self, outcome: &Outcome) -> Amount {
        use Amount::{Count, Duration};
        match self {
            Property::LostUpdate => Count(outcome.lost_updates),
            Property::Overwritten => Count(outcome.overwritten),
            Property::Duplicate => Count(outcome.duplicates),
            Property::WorkOverlap => Duration(outcome.work_overlap),
            Property::LeaseOverlap => Duration(outcome.lease_overlap),
            Property::LateWrite => Count(outcome.late_accepted),
            Property::Stuck => Count(outcome.is_stuck().into()),
            Property::MissedJob => Count(outcome.missed),
            Property::Stepdown => Count(outcome.stepdowns),
            Property::BeliefOverlap => Duration(outcome.belief_overlap),
            Property::HeldByDead => Duration(outcome.held_by_dead),
            Property::LateRejection => Count(outcome.late_rejected),
            Property::Conflict => Count(outcome.conflicts),
            Property::Fenced => Count(outcome.fenced + outcome.deduplicated),
        }
    }

    /// Whether it happened in a run.
    pub fn occurred_in(self, outcome: &Outcome) -> bool {
        !matches!(self.amount(outcome), Amount::Count(0) | Amount::Duration(Duration::ZERO))
    }

    /// The class of a run in which nothing worse happens, and no check rules a loss out.
    pub fn severity(self) -> OutcomeClass {
        match self {
            Property::LostUpdate => OutcomeClass::Corrupted,
            Property::Duplicate => OutcomeClass::Duplicated,
            Property::WorkOverlap => OutcomeClass::Concurrent,
            Property::LeaseOverlap | Property::LateWrite => OutcomeClass::AtRisk,
            Property::Stuck => OutcomeClass::Stuck,
            Property::MissedJob | Property::Stepdown => OutcomeClass::Interrupted,
            Property::LateRejection | Property::Fenced => OutcomeClass::Protected,
            // An overwrite is a late write too, and is judged as one.
            Property::Overwritten
            | Property::BeliefOverlap
            | Property::HeldByDead
            | Property::Conflict => OutcomeClass::Safe,
        }
    }

    /// Its key among the proofs in JSON. `None`: no single event proves it.
    pub fn proof_json_key(self) -> Option<&'static str> {
        Some(match self {
            Property::LostUpdate => "lost_updates",
            Property::Overwritten => "overwritten",
            Property::Duplicate => "duplicates",
            Property::WorkOverlap => "concurrent_us",
            Property::LeaseOverlap => "double_us",
            Property::LateWrite => "late_accepted",
            Property::Stepdown => "stepdowns",
            Property::BeliefOverlap => "overlap_us",
            Property::HeldByDead => "dead_us",
            Property::LateRejection => "late_rejected",
            Property::Conflict => "conflicts",
            Property::Stuck | Property::MissedJob | Property::Fenced => return None,
        })
    }

    /// The worst that can happen in a workload.
    pub fn worst_for(workload: WorkloadKind) -> Property {
        match workload {
            WorkloadKind::Update | WorkloadKind::Leader => Property::LostUpdate,
            WorkloadKind::Cron => Property::Duplicate,
        }
    }

    /// Whether it can happen in a workload at all.
    pub fn applies_to(self, workload: WorkloadKind) -> bool {
        match self {
            Property::LostUpdate | Property::Overwritten => workload != WorkloadKind::Cron,
            Property::Duplicate | Property::MissedJob => workload == WorkloadKind::Cron,
            // An update that has lost its lock shows its harm in its write.
            Property::WorkOverlap => workload.repeats(),
            Property::Stepdown => workload == WorkloadKind::Leader,
            Property::LeaseOverlap
            | Property::LateWrite
            | Property::Stuck
            | Property::BeliefOverlap
            | Property::HeldByDead
            | Property::LateRejection
            | Property::Conflict
            | Property::Fenced => true,
        }
    }

    /// Whether it is about work that does not get done, and not about safety.
    pub fn is_liveness(self) -> bool {
        matches!(self.severity(), OutcomeClass::Stuck | OutcomeClass::Interrupted)
    }

    /// A number that changes with each event that proves it: a count, or whether it is so now.
    fn gauge(self, so_far: &Outcome, now: Overlaps) -> u32 {
        match self.amount(so_far) {
            Amount::Count(count) => count,
            Amount::Duration(_) if self == Property::WorkOverlap => now.work.into(),
            Amount::Duration(_) if self == Property::LeaseOverlap => now.lease.into(),
            Amount::Duration(_) if self == Property::BeliefOverlap => now.belief.into(),
            Amount::Duration(_) => now.held_by_dead.into(),
        }
    }
}

/// How a run ended, worst first: harm that was done comes before harm that was only risked.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum OutcomeClass {
    /// An update was lost: a write replaced data that its sender had not read.
    Corrupted,
    /// The job of a period had its effect more than once.
    Duplicated,
    /// Two jobs or two leaders were at work at once, and no check made that harmless.
    Concurrent,
    /// A client that is alive never gets the lock, or nobody wrote.
    Stuck,
    /// A period had no job, or a leader gave up while the lock was still its own.
    Interrupted,
    /// Two clients could rely on the lock at once, or a late write was accepted. Nothing was
    /// lost, but no check ruled that out.
    AtRisk,
    /// The run was cut short before anything worse happened.
    Incomplete,
    /// A late write was refused, or the lock failed where the storage's check rules a loss out.
    Protected,
    /// None of that.
    Safe,
}

impl OutcomeClass {
    /// Every way to end, worst first.
    pub const ALL: [OutcomeClass; 9] = [
        OutcomeClass::Corrupted,
        OutcomeClass::Duplicated,
        OutcomeClass::Concurrent,
        OutcomeClass::Stuck,
        OutcomeClass::Interrupted,
        OutcomeClass::AtRisk,
        OutcomeClass::Incomplete,
        OutcomeClass::Protected,
        OutcomeClass::Safe,
    ];

    /// Whether real harm was done, and not only risked.
    pub fn is_violation(self) -> bool {
        self < OutcomeClass::AtRisk
    }
}

impl Outcome {
    /// The worst thing that happened. Nothing else classifies a run.
    pub fn class(&self) -> OutcomeClass {
        let best = if self.ending == RunEndReason::Truncated {
            OutcomeClass::Incomplete
        } else {
            OutcomeClass::Safe
        };
        self.classes().fold(best, OutcomeClass::min)
    }

    /// Whether the lock failed to keep clients apart, and no check made up for that.
    pub fn is_unsafe(&self) -> bool {
        self.classes()
            .any(|class| class <= OutcomeClass::Concurrent || class == OutcomeClass::AtRisk)
    }

    /// The class of each thing that happened.
    fn classes(&self) -> impl Iterator<Item = OutcomeClass> {
        Property::ALL.iter().filter(|it| it.occurred_in(self)).map(|it| match it.severity() {
            OutcomeClass::Concurrent | OutcomeClass::AtRisk if self.is_protected => {
                OutcomeClass::Protected
            }
            class => class,
        })
    }
}

/// A property of a run, and what proves it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Proof {
    /// What happened in the run.
    pub property: Property,
    /// The places in [`Trace::events`] of the events that make it so: each write that counts, or
    /// the events that begin and end a stretch of time.
    pub events: Vec<usize>,
}

impl Trace {
    /// The properties of this run that events can prove, the worst first.
    pub fn proofs(&self) -> Vec<Proof> {
        let found = Property::ALL
            .iter()
            .filter(|it| it.proof_json_key().is_some() && it.occurred_in(&self.outcome));
        let mut proofs: Vec<Proof> =
            found.map(|&property| Proof { property, events: Vec::new() }).collect();
        let (mut judge, mut gauges) = (OutcomeTracker::default(), vec![0; proofs.len()]);
        for (index, &event) in self.events.iter().enumerate() {
            judge.observe(event);
            let overlaps = judge.overlaps();
            for (proof, gauge) in proofs.iter_mut().zip(&mut gauges) {
                let now = proof.property.gauge(judge.partial_outcome(), overlaps);
                if std::mem::replace(gauge, now) != now {
                    proof.events.push(index);
                }
            }
        }
        proofs
    }
}
