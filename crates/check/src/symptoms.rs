//! The possible causes of each symptom.

use locksim_params::library::SymptomId;

use crate::finding_id::FindingId;
use crate::query::RequirementKey;

/// A symptom that users observe when their lock fails.
pub struct SymptomInfo {
    /// The symptom, phrased the way users search for it.
    pub title: &'static str,
    /// The query string of the lock that most often shows the symptom.
    pub lock_query: &'static str,
    /// Log messages that no real run has recorded, each with the query string of its lock.
    pub other_messages: &'static [(&'static str, &'static str)],
    /// The possible causes, most common first.
    pub causes: &'static [Cause],
}

/// A possible cause of a symptom.
pub struct Cause {
    /// The findings that confirm this cause. Empty if no settings can confirm it or rule it out.
    pub findings: &'static [FindingId],
    /// The value without which the cause cannot be ruled out.
    pub(crate) depends_on: Option<RequirementKey>,
    /// A one-sentence description.
    pub text: &'static str,
}

const LONG_WORK: Cause = Cause {
    findings: &[FindingId::LeaseShorterThanWork],
    depends_on: Some(RequirementKey::Work),
    text: "The work took longer than the lease, which was not renewed.",
};
const PROCESS_PAUSE: Cause = Cause {
    findings: &[FindingId::PauseNotTolerated],
    depends_on: Some(RequirementKey::Pause),
    text: "The process paused, for example during a long garbage collection.",
};
const SERVICE_OUTAGE: Cause = Cause {
    findings: &[FindingId::OutageNotTolerated],
    depends_on: Some(RequirementKey::Outage),
    text: "The lock service was down or unreachable.",
};
const HOLDER_CRASH: Cause = Cause {
    findings: &[FindingId::FailoverTooSlow, FindingId::LockNeverExpires, FindingId::SlowFailover],
    depends_on: Some(RequirementKey::FailoverTime),
    text: "The holder was killed, and its lock has not expired yet.",
};
const LOCK_LOST: Cause = Cause {
    findings: &[],
    depends_on: None,
    text: "The service lost the lock during a restart or failover.",
};
const HOLDER_HANG: Cause = Cause {
    findings: &[],
    depends_on: None,
    text: "The holder is hung, but its library keeps renewing the lock.",
};
const WRONG_THREAD: Cause = Cause {
    findings: &[],
    depends_on: None,
    text: "The release came from a different thread, or from one that never held the lock.",
};
const INVALID_SETTINGS: Cause = Cause {
    findings: &[FindingId::InvalidSettings],
    depends_on: None,
    text: "loop_wait + 2 × retry_timeout exceeds ttl, so Patroni lowers them to demote in time.",
};
const TOO_FEW_ATTEMPTS: Cause = Cause {
    findings: &[FindingId::WaiterGivesUp, FindingId::AcquireTimeoutTooShort],
    depends_on: Some(RequirementKey::Work),
    text: "The waiter ran out of attempts before the holder finished.",
};
const SCHEDULER_SKEW: Cause = Cause {
    findings: &[FindingId::SkewNotTolerated, FindingId::JobCanRepeat],
    depends_on: Some(RequirementKey::Skew),
    text: "A second instance’s timer fired after the first instance had finished.",
};
const SHARED_CONNECTION: Cause = Cause {
    findings: &[FindingId::SharedConnection],
    depends_on: None,
    text: "A connection pool gave the lock’s connection to another client.",
};
const CLOCK_JUMP: Cause = Cause {
    findings: &[],
    depends_on: None,
    text: "A clock jumped past the lease’s expiration time.",
};

/// Returns the description and causes of a symptom.
pub fn symptom_info(id: SymptomId) -> SymptomInfo {
    let info = |title, lock_query, causes| SymptomInfo {
        title,
        lock_query,
        other_messages: other_messages(id),
        causes,
    };
    match id {
        SymptomId::LeaderElectionLost => info(
            "My Kubernetes operator restarts when the API server is unavailable",
            "library=client-go",
            &[SERVICE_OUTAGE, PROCESS_PAUSE][..],
        ),
        SymptomId::PrimaryDemoted => info(
            "Patroni demotes a healthy primary when etcd is unavailable",
            "library=patroni",
            &[SERVICE_OUTAGE, INVALID_SETTINGS, PROCESS_PAUSE],
        ),
        SymptomId::WaiterGivesUp => info(
            "Acquiring the lock fails after a few seconds, even though nothing is broken",
            "library=node-redlock",
            &[TOO_FEW_ATTEMPTS, LONG_WORK, SERVICE_OUTAGE],
        ),
        SymptomId::JobRanTwice => info(
            "A scheduled job ran twice, on two instances",
            "library=shedlock",
            &[SCHEDULER_SKEW, LONG_WORK, PROCESS_PAUSE, CLOCK_JUMP],
        ),
        SymptomId::LockNotOwned => info(
            "Releasing fails because the lock is no longer owned",
            "library=redis-py",
            &[LONG_WORK, WRONG_THREAD, PROCESS_PAUSE, SERVICE_OUTAGE, LOCK_LOST],
        ),
        SymptomId::PgBouncer => info(
            "An advisory lock behind PgBouncer is held by two workers or is never released",
            "service=postgres",
            &[SHARED_CONNECTION, WRONG_THREAD],
        ),
        SymptomId::JobStopped => info(
            "A scheduled job has not run since a deployment or a crash",
            "library=laravel",
            &[HOLDER_CRASH],
        ),
        SymptomId::Stuck => info(
            "The lock is stuck: a watchdog renews it forever",
            "library=redisson",
            &[HOLDER_HANG, HOLDER_CRASH],
        ),
        SymptomId::RenewalFailed => info(
            "The lock expired even though it was being renewed",
            "library=redisson",
            &[SERVICE_OUTAGE, PROCESS_PAUSE, LOCK_LOST],
        ),
        SymptomId::SessionExpired => info(
            "The session expired after a long pause",
            "library=curator",
            &[PROCESS_PAUSE, SERVICE_OUTAGE],
        ),
        SymptomId::TwoHolders => info(
            "Two clients hold the same Redis lock after a failover or a clock jump",
            "service=redis",
            &[LOCK_LOST, LONG_WORK, CLOCK_JUMP],
        ),
        SymptomId::ForeignRelease => info(
            "One client released another client’s lock",
            "service=redis",
            &[LONG_WORK, PROCESS_PAUSE],
        ),
    }
}

fn other_messages(id: SymptomId) -> &'static [(&'static str, &'static str)] {
    match id {
        // controller-runtime and the Kubernetes components log these messages when they exit.
        SymptomId::LeaderElectionLost => &[
            ("leader election lost", "library=client-go"),
            ("leaderelection lost", "library=client-go"),
            ("failed election to renew leadership on lease", "library=client-go"),
        ],
        SymptomId::PrimaryDemoted => &[
            ("demoted self because failed to update leader lock in DCS", "library=patroni"),
            ("demoted self because DCS is not accessible and I was a leader", "library=patroni"),
            ("demoting self because I do not have the lock and I was a leader", "library=patroni"),
        ],
        SymptomId::WaiterGivesUp => &[
            ("Unable to acquire lock within the time specified", "library=redis-py"),
            ("redsync: failed to acquire lock", "library=redsync"),
        ],
        SymptomId::LockNotOwned => &[
            ("Cannot extend a lock that's no longer owned", "library=redis-py"),
            ("Cannot reacquire a lock that's no longer owned", "library=redis-py"),
        ],
        SymptomId::PgBouncer => {
            &[("you don't own a lock of type ExclusiveLock", "service=postgres")]
        }
        SymptomId::RenewalFailed => &[
            ("redsync: failed to extend lock", "library=redsync"),
            ("Can't update locks", "library=redisson"),
        ],
        SymptomId::SessionExpired => &[
            ("Session has expired", "service=zookeeper"),
            ("Lock lost, killing child", "service=consul"),
            ("mutex: session is expired", "library=etcd"),
            ("election: not leader", "library=etcd&workload=leader"),
        ],
        SymptomId::JobRanTwice
        | SymptomId::JobStopped
        | SymptomId::Stuck
        | SymptomId::TwoHolders
        | SymptomId::ForeignRelease => &[],
    }
}
