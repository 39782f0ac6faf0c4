//! The log messages that are recognized, and the possible causes of each symptom.

use locksim_params::library::{LibraryId, SymptomId};
use serde::{Deserialize, Serialize};

/// The character that stands for any text in a log message, such as an address or an ID.
pub const VARIABLE_PART: char = '…';

/// A symptom that users observe when their lock fails.
pub struct SymptomInfo {
    /// The symptom, phrased the way users search for it.
    pub title: &'static str,
    /// The query string of the lock that most often shows the symptom.
    pub lock_query: &'static str,
    /// Log messages that no real run has recorded, each with the query string of its lock.
    pub other_messages: &'static [(&'static str, &'static str)],
    /// The wordings of other versions, and the lines that are logged around these messages, each
    /// with the query string of its lock. The symptoms page shows them only on request.
    pub message_variants: &'static [(&'static str, &'static str)],
    /// The usual causes, most common first. Not every lock can have each of them.
    pub causes: &'static [SymptomCause],
}

/// A possible cause of a symptom.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[expect(missing_docs, reason = "`Cause::text` describes each")]
pub enum SymptomCause {
    LongWork,
    Pause,
    Partition,
    Outage,
    Restart,
    Crash,
    Hang,
    AdjustedSettings,
    TooFewAttempts,
    SchedulerSkew,
    BusyScheduler,
    Eviction,
    SharedConnection,
    ClockJump,
}

impl SymptomCause {
    /// Returns a one-sentence description.
    pub fn text(self) -> &'static str {
        match self {
            SymptomCause::LongWork => "The work took longer than the lease, which was not renewed.",
            SymptomCause::Pause => {
                "The holder paused, for example during a long garbage collection."
            }
            SymptomCause::Partition => {
                "A network partition separated the holder from the lock service."
            }
            SymptomCause::Outage => "The lock service was unavailable.",
            SymptomCause::Restart => "The service lost the lock during a restart or failover.",
            SymptomCause::Crash => "The holder or its host has died, and the lock is not free yet.",
            SymptomCause::Hang => "The holder is hung, and still has the lock.",
            SymptomCause::AdjustedSettings => {
                "loop_wait + 2 × retry_timeout exceeds ttl, so Patroni lowers them to demote in time."
            }
            SymptomCause::TooFewAttempts => {
                "The waiter ran out of attempts before the holder finished."
            }
            SymptomCause::SchedulerSkew => {
                "A second instance’s timer fired after the first instance had finished."
            }
            SymptomCause::BusyScheduler => {
                "Another job occupied Spring’s only scheduler thread, so one instance started late."
            }
            SymptomCause::Eviction => "Redis ran out of memory, and evicted the lock’s key.",
            SymptomCause::SharedConnection => {
                "A connection pool gave the lock’s connection to another client."
            }
            SymptomCause::ClockJump => "A clock jumped past the lease’s expiration time.",
        }
    }
}

/// Returns the description and causes of a symptom.
pub fn symptom_info(id: SymptomId) -> SymptomInfo {
    use SymptomCause::*;
    let info = |title, lock_query, causes| SymptomInfo {
        title,
        lock_query,
        other_messages: other_messages(id),
        message_variants: message_variants(id),
        causes,
    };
    match id {
        SymptomId::LeaderElectionLost => info(
            "My Kubernetes operator restarts when the API server is unavailable",
            "library=client-go",
            &[Outage, Pause][..],
        ),
        SymptomId::PrimaryDemoted => info(
            "Patroni demotes a healthy primary when etcd is unavailable",
            "library=patroni",
            &[Outage, AdjustedSettings, Pause],
        ),
        SymptomId::WaiterGivesUp => info(
            "Acquiring the lock fails after a few seconds, even though nothing is broken",
            "library=node-redlock",
            &[TooFewAttempts, LongWork, Crash, Outage],
        ),
        SymptomId::JobRanTwice => info(
            "A scheduled job ran twice, on two instances",
            "library=shedlock",
            &[SchedulerSkew, BusyScheduler, LongWork, Pause, ClockJump, SharedConnection],
        ),
        SymptomId::LockNotOwned => info(
            "Releasing fails because the lock is no longer owned",
            "library=redis-py",
            &[LongWork, Pause, Outage, Restart],
        ),
        SymptomId::PgBouncer => info(
            "An advisory lock behind PgBouncer is held by two workers or is never released",
            "service=postgres",
            &[SharedConnection],
        ),
        SymptomId::JobStopped => info(
            "A scheduled job has not run since a deployment or a crash",
            "library=laravel",
            &[Crash],
        ),
        SymptomId::Stuck => info(
            "The lock is stuck: a watchdog renews it forever",
            "library=redisson",
            &[Hang, Crash],
        ),
        SymptomId::RenewalFailed => info(
            "The lock expired even though it was being renewed",
            "library=redisson",
            &[Outage, Pause, Restart],
        ),
        SymptomId::SessionExpired => {
            info("The session expired after a long pause", "library=curator", &[Pause, Outage])
        }
        SymptomId::TwoHolders => info(
            "Two clients hold the same Redis lock after a failover or a clock jump",
            "service=redis",
            &[Restart, LongWork, Eviction, ClockJump, SharedConnection],
        ),
        SymptomId::ForeignRelease => {
            info("One client released another client’s lock", "service=redis", &[LongWork, Pause])
        }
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
            ("KeeperErrorCode = Session expired", "library=curator"),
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

fn message_variants(id: SymptomId) -> &'static [(&'static str, &'static str)] {
    match id {
        // These are from client-go's `leaderelection.go`. Each needs more than its first words,
        // because package managers fail to update lock files, and the kubelet its node's Lease.
        SymptomId::LeaderElectionLost => &[
            ("Failed to update lock: … leases", "library=client-go"),
            ("Failed to update lock: … context deadline exceeded", "library=client-go"),
            ("leaderelection.go:…] Failed to update lock", "library=client-go"),
            ("leaderelection.go:…] Failed to update lease", "library=client-go"),
            ("Failed to update lock optimistically", "library=client-go"),
            // Some versions have this misspelling.
            ("Failed to update lock optimitically", "library=client-go"),
            ("Failed to update lease optimistically", "library=client-go"),
            ("error retrieving resource lock", "library=client-go"),
        ],
        // This is from Patroni's `ha.py`.
        SymptomId::PrimaryDemoted => &[("failed to update leader lock", "library=patroni")],
        // These are from ZooKeeper's Java client, which Curator wraps.
        SymptomId::SessionExpired => &[
            ("KeeperException$SessionExpiredException", "library=curator"),
            ("Unable to reconnect to ZooKeeper service, session … has expired", "library=curator"),
        ],
        SymptomId::WaiterGivesUp
        | SymptomId::JobRanTwice
        | SymptomId::LockNotOwned
        | SymptomId::PgBouncer
        | SymptomId::JobStopped
        | SymptomId::Stuck
        | SymptomId::RenewalFailed
        | SymptomId::TwoHolders
        | SymptomId::ForeignRelease => &[],
    }
}

/// A rule that a library enforces on its settings.
pub struct ValidationRule {
    /// The library that has the rule.
    pub library: LibraryId,
    /// The messages with which the library reports a violation.
    pub messages: &'static [&'static str],
    /// The rule and its reason, in one or two sentences.
    pub text: &'static str,
}

/// The rules whose messages are recognized.
pub static VALIDATION_RULES: &[ValidationRule] = &[
    ValidationRule {
        library: LibraryId::ClientGo,
        messages: &["leaseDuration must be greater than renewDeadline"],
        text: "LeaseDuration must exceed RenewDeadline, so that a leader that cannot renew steps down before another takes over.",
    },
    ValidationRule {
        library: LibraryId::ClientGo,
        messages: &["renewDeadline must be greater than retryPeriod"],
        text: "RenewDeadline must exceed 1.2 times RetryPeriod, so that a leader can retry a renewal before it steps down.",
    },
    ValidationRule {
        library: LibraryId::ClientGo,
        messages: &[
            "leaseDuration must be greater than zero",
            "renewDeadline must be greater than zero",
            "retryPeriod must be greater than zero",
        ],
        text: "All three durations must be positive, and LeaderElectionConfig has no defaults for them.",
    },
    ValidationRule {
        library: LibraryId::ShedLock,
        messages: &["lockAtLeastFor is longer than lockAtMostFor"],
        text: "lockAtLeastFor must not exceed lockAtMostFor, because the lock would expire before its minimum hold ends.",
    },
    ValidationRule {
        library: LibraryId::ShedLock,
        messages: &["KeepAliveLockProvider with lockAtMostFor shorter than"],
        text: "KeepAliveLockProvider needs a lockAtMostFor of at least 30 s. It renews after half of that, which leaves the other half for delays.",
    },
    ValidationRule {
        library: LibraryId::NodeRedlock,
        messages: &["at least 100ms greater than the automaticExtensionThreshold"],
        text: "The duration must exceed automaticExtensionThreshold by 100 ms, because using() renews whenever only that threshold is left.",
    },
    ValidationRule {
        library: LibraryId::Patroni,
        messages: &[
            "can't be smaller than 20, adjusting",
            "can't be smaller than 3, adjusting",
            "can't be smaller than 1, adjusting",
        ],
        text: "ttl, retry_timeout and loop_wait must be at least 20 s, 3 s and 1 s, so Patroni uses that minimum instead of your value.",
    },
];
