//! The facts that a verdict reports apart from its chain, and which of them it can do without.

mod collect;

pub(super) use collect::collect;
use locksim_model::event::Period;
use locksim_model::{ClientId, Duration, Fault, Property};
use locksim_params::Key;

use super::downtime::DowntimeCause;
use super::harmless::HarmlessFault;
use super::headline::Headline;
use super::step::{Protection, WorkStopReason};
use crate::assumption::Assumption;
use crate::run::{Overlap, RejectedWrite};

/// A fact that is reported apart from the chain.
#[derive(Clone, PartialEq, Debug)]
pub enum Note {
    /// Settings on which the headline depends, and that no step states.
    Settings(Vec<&'static Key>),
    /// The faults that belong to no episode.
    HarmlessFaults(Vec<HarmlessFault>),
    /// The property of the headline is also violated without any of the faults.
    WithoutFaults(Property),
    /// The property of the headline is also violated without any of the faults, but only because the
    /// scenario prolongs client A's work.
    LongWorkAlone {
        /// The violated property.
        property: Property,
        /// A client that then gives up waiting, if one does.
        waiter: Option<ClientId>,
    },
    /// Another violation.
    Violation {
        /// The violated property.
        property: Property,
        /// What happens.
        headline: Headline,
        /// The faults of a built-in scenario that cause it, and are not stated yet.
        faults: Vec<Fault>,
        /// The settings that cause it, and are not stated yet.
        settings: Vec<&'static Key>,
        /// For an overlap, the client that ends it by stopping, and what stops that client.
        until: Option<(ClientId, WorkStopReason)>,
    },
    /// Why this client keeps the lock forever.
    LockStuck(ClientId, Protection),
    /// A further lost update.
    Overwrite {
        /// The client that writes.
        writer: ClientId,
        /// The client whose write it replaces.
        victim: ClientId,
        /// The client whose later write has the victim's line again, if the file ends with that line.
        restorer: Option<ClientId>,
    },

    /// A client released a lock that belonged to another client.
    DeletedOtherKey {
        /// The releasing client.
        by: ClientId,
        /// The holder.
        holder: ClientId,
    },

    /// A client renewed a key that belonged to another client.
    RenewedOtherKey {
        /// The renewing client.
        by: ClientId,
        /// The owner of the key.
        holder: ClientId,
    },
    /// This client recreated its key after the key had expired.
    RecreatedKey(ClientId),
    /// This client's library acquired the lock again without telling it.
    Reacquired(ClientId),
    /// This client's library retries a renewal that the service has denied, without telling it.
    IgnoredDenial(ClientId),
    /// What a client does after its attempt has failed.
    Retry(ClientId, RetryOutcome),
    /// Nothing is lost, and this is the first write that storage rejects.
    Rejection(RejectedWrite),

    /// An update is lost despite fencing, and none would be if reads carried the token too.
    FencingGap,
    /// The lock failed, and the storage check would have rejected a conflicting write.
    Protected,
    /// The lock failed and nothing protects the data, but the writes happen not to collide.
    /// Contains the time in which two clients work on their single update, if they do.
    LuckyTiming(Option<Overlap>),
    /// This client writes without a valid lease or lock, but the writes happen not to collide.
    UnguardedWrite(ClientId),
    /// This client writes under a lock from a replaced primary, but the writes happen not to collide.
    OldPrimaryWrite(ClientId),
    /// A late write would have collided with that of a waiter that has given up.
    SparedWaiter {
        /// The waiter.
        waiter: ClientId,
        /// The client whose write would be lost.
        victim: ClientId,
    },
    /// A write would be lost if this client's hang ended.
    NeverResumes(ClientId),
    /// The pool happened to hand out the right connections.
    LuckyPool,

    /// Jobs are missed again and again, without any fault.
    RecurringMisses,
    /// This many jobs are missed in all.
    MissedJobs(u32),
    /// This job is missed because it is due during a lock-delay.
    MissedInLockDelay(Period),
    /// What it achieves that a leader steps down.
    Stepdown(StepdownEffect),
    /// A Curator latch steps down when it is disconnected, although `abort` is off.
    LatchRule,
    /// Every client has stepped down for good or exited, so none campaigns for leadership.
    NoCandidates,
    /// Every client has exited for good.
    NoClients,
    /// This client still holds the lock in its next attempt, and uses it again.
    ReusesLock(ClientId),
    /// Storage accepts the single update of this client from two of its processes.
    RepeatedUpdate(ClientId),
    /// The longest downtime, with the reasons for it that are not stated yet.
    Downtime(DowntimeNote),
    /// The simulation was stopped before the run had ended.
    Truncated,
    /// An assumption that matters to the outcome.
    Assumption(Assumption),
}

/// The longest downtime of a run, without what is already stated.
#[derive(Clone, PartialEq, Debug)]
pub struct DowntimeNote {
    /// The index in [`Run::tenures`](crate::run::Run::tenures) of the last tenure that began before it.
    pub tenure: Option<usize>,
    /// Whether it is a time without a leader, which matters even without a reason.
    pub is_without_leader: bool,
    /// The candidate whose start begins it, if there has been no leader for a while by then.
    pub late_candidate: Option<ClientId>,
    /// Its duration, or `None` if that is already stated.
    pub duration: Option<Duration>,
    /// The faults of a built-in scenario that take much of it, and are not stated yet.
    pub faults: Vec<Fault>,
    /// The mechanisms that prolong it.
    pub causes: Vec<DowntimeCause>,
    /// Whether there are further reasons, which are already stated.
    pub is_partial: bool,
}

/// How much a reader would miss a note that the explanation can do without.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    /// It justifies the tone of luck, or says for how long no leader works. A run has one of each at most.
    Highest,
    /// It says why the outcome is as good or as bad as it is.
    High,
    /// It says what the outcome costs.
    Medium,
    /// It adds a detail.
    Low,
}

impl Note {
    /// The largest number of notes of a run that have a [priority](Self::priority).
    const MAX_OPTIONAL: usize = 2;

    /// Returns `None` for a setting, a fault, a violation, an assumption or the truncation, which is never dropped.
    fn priority(&self) -> Option<Priority> {
        use Note::*;
        match self {
            Settings(_)
            | HarmlessFaults(_)
            | WithoutFaults(_)
            | LongWorkAlone { .. }
            | DeletedOtherKey { .. }
            | RenewedOtherKey { .. }
            | RecreatedKey(_)
            | RecurringMisses
            | LockStuck(..)
            | NoCandidates
            | NoClients
            | Violation { .. }
            | Assumption(_)
            | Truncated => None,
            Downtime(DowntimeNote { is_without_leader: true, duration: Some(_), .. })
            | LuckyTiming(_)
            | UnguardedWrite(_)
            | OldPrimaryWrite(_)
            | NeverResumes(_)
            | RepeatedUpdate(_)
            | LuckyPool => Some(Priority::Highest),
            FencingGap | Stepdown(_) | SparedWaiter { .. } | Downtime(_) => Some(Priority::High),
            Rejection(_)
            | Protected
            | Retry(..)
            | IgnoredDenial(_)
            | Overwrite { .. }
            | MissedJobs(_)
            | MissedInLockDelay(_)
            | LatchRule => Some(Priority::Medium),
            Reacquired(_) | ReusesLock(_) => Some(Priority::Low),
        }
    }

    /// Returns whether the note says that only timing has saved the run.
    pub(super) fn is_luck(&self) -> bool {
        matches!(
            self,
            Note::LuckyTiming(_)
                | Note::UnguardedWrite(_)
                | Note::OldPrimaryWrite(_)
                | Note::NeverResumes(_)
                | Note::LuckyPool
        )
    }
}

/// What a client does after a failed attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RetryOutcome {
    /// The client does not retry in this run.
    NotRetried,
    /// The client cannot tell whether its write was accepted, and does not retry.
    InDoubt,
    /// The client retries, and its write is accepted.
    Succeeded,
    /// None of the client's writes is accepted, in this many attempts.
    Failed(usize),
}

/// The effect of a leader stepping down.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StepdownEffect {
    /// The run would also have been safe if the leader had continued.
    Unnecessary,

    /// The leader stepped down long after its lease had expired.
    TooLate,
    /// The run would have been unsafe if the leader had continued.
    PreservedSafety,
}

/// Drops the least important notes until at most [`Note::MAX_OPTIONAL`] optional ones are left.
pub(super) fn limit(notes: &mut Vec<Note>) {
    while notes.iter().filter(|note| note.priority().is_some()).count() > Note::MAX_OPTIONAL {
        let least = (0..notes.len()).max_by_key(|&index| notes[index].priority());
        notes.remove(least.unwrap_or_default());
    }
}
