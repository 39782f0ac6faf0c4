//! The things that the checker can find wrong with a lock.

use locksim_params::{Key, keyword_enum, schema};
use serde::{Deserialize, Serialize};

/// How serious a finding is.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    /// The failure is certain from the values that were read or stated.
    Error,
    /// A risk that depends on this user's values, and that they can remove.
    Warning,
    /// A risk that all users of the library share, or that depends on code that we cannot see.
    Note,
}

keyword_enum! {
    /// The kind of a finding, in the order in which a report lists those of one severity. Each
    /// variant's string is its stable ID, which is also the heading of its section in
    /// `docs/findings.md`.
    FindingId {
        /// The library rejects or overrides the settings.
        InvalidSettings = "invalid-settings",
        /// Clients share the pooled connection that holds the lock.
        SharedConnection = "shared-connection",
        /// Each server keeps the lock in a cache of its own.
        LocalCache = "local-cache",
        /// The lease is not renewed, and expires during the work.
        LeaseShorterThanWork = "lease-shorter-than-work",
        /// The lease expires between renewals.
        RenewalTooSlow = "renewal-too-slow",
        /// The library counts a wait for the lock against its lease, and a wait can use it up.
        WaitConsumesLease = "wait-consumes-lease",
        /// A crashed holder blocks the lock forever.
        LockNeverExpires = "lock-never-expires",
        /// A waiter whose session has expired acquires the lock anyway.
        StaleCandidate = "stale-candidate",
        /// An instance of a cron job waits for the lock, and then repeats the run.
        WaiterRepeatsJob = "waiter-repeats-job",
        /// The minimum hold blocks the next scheduled run.
        HoldLongerThanPeriod = "hold-longer-than-period",
        /// The stated scheduler skew or pause makes a job run twice.
        SkewNotTolerated = "skew-not-tolerated",
        /// The stated pause costs the holder its lock.
        PauseNotTolerated = "pause-not-tolerated",
        /// The stated outage costs the holder its lock.
        OutageNotTolerated = "outage-not-tolerated",
        /// A partitioned leader steps down too late.
        SplitBrain = "split-brain",
        /// Failover takes longer than the stated limit.
        FailoverTooSlow = "failover-too-slow",
        /// A waiter gives up before the stated time.
        AcquireTimeoutTooShort = "acquire-timeout-too-short",
        /// The user has stated another duration than their files have.
        StatedValueDiffers = "stated-value-differs",
        /// A setting is in a place where its program does not read it.
        IgnoredSetting = "ignored-setting",
        /// The database can protect the data without a distributed lock.
        LockNotNeeded = "lock-not-needed",
        /// Storage accepts a write from a client that has lost the lock.
        UnfencedWrites = "unfenced-writes",
        /// A side effect can happen twice.
        NotIdempotent = "not-idempotent",
        /// A partitioned leader steps down in time only if its release request has a timeout.
        SlowRelease = "slow-release",
        /// A requirement is met with less than the safety margin.
        LowMargin = "low-margin",
        /// The minimum hold ends so close to the next scheduled run that jitter blocks that run.
        HoldEqualsPeriod = "hold-equals-period",
        /// Nothing stops another instance from repeating a job that has finished.
        JobCanRepeat = "job-can-repeat",
        /// Each client judges the lock's expiry by its own clock.
        ClientClocks = "client-clocks",
        /// A client can release another client's lock.
        UncheckedRelease = "unchecked-release",
        /// A client can renew a lock that it no longer owns.
        UncheckedRenewal = "unchecked-renewal",
        /// The lock is released before the write is committed.
        ReleaseBeforeCommit = "release-before-commit",
        /// A crashed holder blocks the lock for more than an hour.
        SlowFailover = "slow-failover",
        /// A waiter gives up while the holder is still working.
        WaiterGivesUp = "waiter-gives-up",
        /// A job takes longer than its period.
        SkippedJobs = "skipped-jobs",
        /// The work runs in a child process that outlives the lock holder.
        OrphanedChildProcess = "orphaned-child-process",
        /// The service loses the lock when it restarts or fails over.
        LockLostInFailover = "lock-lost-in-failover",
        /// A partitioned holder keeps working after it has lost the lock.
        WorkAfterLockLoss = "work-after-lock-loss",
        /// A partitioned leader steps down slightly late, however long its lease is.
        LateStepDown = "late-step-down",
        /// A leader steps down as soon as its requests are refused.
        StepDownOnDisconnect = "step-down-on-disconnect",
        /// A holder whose work hangs keeps the lock.
        HungHolder = "hung-holder",
    }
}

impl FindingId {
    /// Returns the highest severity that a finding of this kind can have.
    pub fn severity(self) -> Severity {
        use FindingId::*;
        match self {
            InvalidSettings
            | SharedConnection
            | LocalCache
            | WaitConsumesLease
            | LeaseShorterThanWork
            | RenewalTooSlow
            | LockNeverExpires
            | StaleCandidate
            | WaiterRepeatsJob
            | HoldLongerThanPeriod
            | SkewNotTolerated
            | PauseNotTolerated
            | OutageNotTolerated
            | SplitBrain
            | FailoverTooSlow
            | AcquireTimeoutTooShort => Severity::Error,
            StatedValueDiffers | LockNotNeeded | UnfencedWrites | NotIdempotent
            | IgnoredSetting | SlowRelease | LowMargin | HoldEqualsPeriod | JobCanRepeat
            | ClientClocks | UncheckedRelease | UncheckedRenewal | ReleaseBeforeCommit
            | SlowFailover | LockLostInFailover => Severity::Warning,
            WaiterGivesUp | SkippedJobs | OrphanedChildProcess | WorkAfterLockLoss
            | LateStepDown | StepDownOnDisconnect | HungHolder => Severity::Note,
        }
    }

    /// Returns the settings that the finding is about, starting with the most specific.
    pub fn keys(self) -> Vec<&'static Key> {
        match self {
            FindingId::RenewalTooSlow => {
                vec![&schema::INTERVAL, &schema::LEASE]
            }
            FindingId::SplitBrain | FindingId::SlowRelease => {
                vec![&schema::DEADLINE, &schema::SHUTDOWN, &schema::LEASE]
            }
            FindingId::PauseNotTolerated | FindingId::OutageNotTolerated => {
                vec![&schema::DEADLINE, &schema::RENEW_THRESHOLD, &schema::LEASE]
            }
            FindingId::StaleCandidate => vec![&schema::RECHECK],
            FindingId::HoldLongerThanPeriod
            | FindingId::HoldEqualsPeriod
            | FindingId::SkewNotTolerated
            | FindingId::JobCanRepeat => {
                vec![&schema::HOLD, &schema::EVERY]
            }
            FindingId::AcquireTimeoutTooShort
            | FindingId::WaiterGivesUp
            | FindingId::WaiterRepeatsJob
            | FindingId::WaitConsumesLease => {
                vec![&schema::MAX_WAIT, &schema::TRIES]
            }
            FindingId::UncheckedRelease => vec![&schema::RELEASE],
            FindingId::SkippedJobs => vec![&schema::EVERY],
            FindingId::InvalidSettings
            | FindingId::LeaseShorterThanWork
            | FindingId::LockNeverExpires
            | FindingId::FailoverTooSlow
            | FindingId::LowMargin
            | FindingId::SlowFailover => vec![&schema::LEASE],
            FindingId::LocalCache => vec![&schema::CACHE],
            FindingId::SharedConnection
            | FindingId::IgnoredSetting
            | FindingId::StatedValueDiffers
            | FindingId::LockNotNeeded
            | FindingId::UnfencedWrites
            | FindingId::NotIdempotent
            | FindingId::ClientClocks
            | FindingId::UncheckedRenewal
            | FindingId::ReleaseBeforeCommit
            | FindingId::OrphanedChildProcess
            | FindingId::LockLostInFailover
            | FindingId::WorkAfterLockLoss
            | FindingId::LateStepDown
            | FindingId::StepDownOnDisconnect
            | FindingId::HungHolder => Vec::new(),
        }
    }
}
