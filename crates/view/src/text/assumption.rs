//! The wording of an assumption, which is the same for a run, the table of services and a limit.

use locksim_analysis::assumption::{Assumption, Condition};
use locksim_params::library::LibraryId;

use super::phrases::format_duration;
use super::services::{CONSUL_LOCK_CAVEAT, service_text};

/// The warning that a fault of Patroni does not stop its database.
pub(super) const PATRONI_CAVEAT: &str = "If only the Patroni process crashes or pauses, its PostgreSQL keeps \
    accepting writes alongside the new primary until someone stops it.";

/// Says what is assumed and, where reality can differ, how.
pub fn describe_assumption(assumption: Assumption) -> String {
    ["This assumes that ", &wording(assumption)].concat()
}

/// Returns only what is assumed, as a clause such as "the timers fire almost together".
pub fn assumed_clause(assumption: Assumption) -> String {
    wording(assumption).split(". ").next().unwrap_or_default().trim_end_matches('.').into()
}

fn wording(assumption: Assumption) -> String {
    let timed =
        |before: &str, duration, after: &str| [before, &format_duration(duration), after].concat();
    let text: &str = match assumption {
        Assumption::Condition(condition) => &condition_wording(condition),
        Assumption::NoRenewal => "nothing renews the lease while A works.",
        Assumption::RenewsUntilWrite => {
            "A stops renewing when it sends its write. A healthy client keeps renewing (renew=on)."
        }
        Assumption::IgnoresExpiry => "A keeps working, even if its lease expires by its own clock.",
        Assumption::BareMajority => {
            "A can reach only a bare majority of the servers, so it cannot spare one."
        }
        Assumption::LaggingReplica => "the replica takes over before it has received A’s lock.",
        Assumption::ImmediatePromotion => {
            "the failover is immediate. By default, Sentinel waits 30 s before it promotes a replica, so a shorter lease would have expired by then."
        }
        Assumption::AlignedTimers => {
            "the timers fire almost together. One that fires once the lock is free runs the job again."
        }
        Assumption::TimersWithinHold(hold) => &timed(
            "the timers fire less than ",
            hold,
            " apart, which the minimum hold covers. One that fires once the lock is free runs the job again.",
        ),
        Assumption::NoKnownReplica => {
            "Redisson has a single address. If it knows of replicas, as with Sentinel, lock() waits for them, and throws an exception if none answers."
        }
        Assumption::NoRestart => {
            "the outage is not a restart, which would lose the lock (outage-mode=forget)."
        }
        Assumption::FullGracePeriod => {
            "Consul waits twice the lease, although it guarantees only one."
        }
        Assumption::OwnRetryLoop => {
            "a client’s own code retries the lock, because ShedLock never waits."
        }
        Assumption::SchedulerLock => {
            "the lock is that of Laravel’s scheduler, and not Cache::lock(), which checks its owner when it releases (for that, use service=redis)."
        }
        Assumption::ZeroLockDelay => {
            "the session gets a lock-delay of 0 (Consul’s Go client does not send a zero, so the server would use 15 s)."
        }
        Assumption::OwnAbort => {
            "the holder’s own code stops the work once the lock is lost, even with abort=off. The library does not stop it."
        }
        Assumption::RetriesAfterError => {
            "a waiter calls Lock() in a loop, because Consul’s Go client returns the error."
        }
        Assumption::OwnLeaseTimer => {
            "the leader’s own code watches its lease, because the library reports no lost lock."
        }
        Assumption::SlowRenewalAfterPause(delay) => &timed(
            "the library sends an overdue renewal only ",
            delay,
            " after the pause, which is the worst case.",
        ),
        Assumption::SlowLastRetry(delay) => &timed(
            "the library stops the work only when its last renewal times out, ",
            delay,
            " after the expiry, which is the worst case.",
        ),
        Assumption::SlowNotification(delay) => &timed(
            "the library reports its lost connection only ",
            delay,
            " after the pause, which is the worst case.",
        ),
        Assumption::NoLeaseTimer => {
            "the leader has no timer of its own (abort=off). The library reports no lost lock, so it never steps down."
        }
        Assumption::SlowRenewalRetry => {
            "the library repeats a failed renewal only after a whole interval, which is the worst case."
        }
        Assumption::StretchedTimeout(timeout) => &timed(
            "clients wait for every reply. On a network this slow, each request of a real client would time out after ",
            timeout,
            ".",
        ),
        Assumption::EarlyDeadline(margin) => &timed(
            "the library stops retrying as much as ",
            margin,
            " before its deadline, which is the worst case.",
        ),
        Assumption::CommandStops => {
            &["the work stops together with the client. ", CONSUL_LOCK_CAVEAT].concat()
        }
        Assumption::DatabaseStops => &["the whole host stops. ", PATRONI_CAVEAT].concat(),
        Assumption::UnshiftedTimer => {
            "the job is still due on time. A real clock jump also shifts the cron timer. Scheduler skew shows that effect."
        }
    };
    text.into()
}

fn condition_wording(condition: Condition) -> String {
    match condition {
        Condition::SessionBound(granted) => return ["the server grants a session timeout of ", &format_duration(granted), " (by default, it allows 2 to 20 ticks)."].concat(),
        Condition::FirstAttempt => "using() acquires the lock on its first attempt (retries use up the duration).",
        Condition::IdleConnection(service) => service_text(service).connection().idle_check_condition,
        Condition::StopsAtExpiry => "your code stops working if renewals fail for a full lease period.",
        Condition::StopsOnLoss => "your code stops working as soon as it learns that the lock is lost.",
        Condition::AgentStaysUp => "the holder’s Consul agent stays up and reachable (otherwise, its session ends within seconds, whatever the TTL).",
        Condition::DedicatedConnection => "the holder does not return its connection to a pool, and no idle timeout closes it.",
        Condition::RunningStandby => "a standby replica is running on another node (Kubebuilder generates only one).",
        Condition::EligibleReplica => "the whole host fails, and a replica may be promoted (check maximum_lag_on_failover, nofailover and synchronous_mode).",
        Condition::NoEviction => "Redis does not evict the key (check maxmemory-policy, because ElastiCache and Azure come with volatile-lru).",
        Condition::FreeSchedulerThread => "a scheduler thread is free when the job is due (by default, all scheduled methods in Spring share one).",
        Condition::SingleAttempt(library) => return ["a job makes only one attempt", single_attempt_hint(library), "."].concat(),
        Condition::SharedCache => "all servers share one Redis cache (check CACHE_STORE, because a new project uses a local SQLite file).",
        Condition::OneCopyPerServer => "a server runs one copy of the task at a time (Laravel would start another, because the lock is free).",
        Condition::ReleaseAtShutdown(LibraryId::ShedLock) => "the job ends before the process exits (by default, Spring Boot waits 30 s for it).",
        Condition::ReleaseAtShutdown(LibraryId::Laravel) => "Laravel releases the lock on SIGTERM (it does since 13.2, for a task in the foreground, with pcntl).",
        Condition::ReleaseAtShutdown(_) => "your code catches SIGTERM and releases the lock, which the library does not do.",
        Condition::HoldOutlastsRenewal => "lockAtLeastFor also covers a run of more than half of lockAtMostFor (with usingDbTime(), it does not, because the first renewal ends it).",
        Condition::SparedRelease => "the holder does not release the lock during the outage (a failed release leaves it held).",
    }
    .into()
}

/// Says in parentheses how to keep a library from waiting for a lock, if it does by default.
fn single_attempt_hint(library: LibraryId) -> &'static str {
    match library {
        LibraryId::RedisPy => " (without blocking=False, it waits and then runs again)",
        LibraryId::Redisson => " (with lock() instead of tryLock(), it waits and then runs again)",
        LibraryId::Redsync => " (with Lock instead of TryLock, it retries, by default for 5 s)",
        LibraryId::NodeRedlock => " (without retryCount: 0, it retries, by default for 2 s)",
        LibraryId::ClientGo
        | LibraryId::Etcd
        | LibraryId::Patroni
        | LibraryId::ShedLock
        | LibraryId::Laravel
        | LibraryId::Curator => "",
    }
}
