//! The wording of an assumption, which is the same for a run and for the table of services.

use locksim_analysis::assumption::Assumption;

use super::phrases::format_duration;
use super::services::CONSUL_LOCK_CAVEAT;

/// The warning that a fault of Patroni does not stop its database.
pub(super) const PATRONI_CAVEAT: &str = "If only the Patroni process crashes or pauses, its PostgreSQL keeps \
    accepting writes alongside the new primary until someone stops it.";

/// Says what is assumed and, where reality can differ, how.
pub fn describe_assumption(assumption: Assumption) -> String {
    ["This assumes that ", &wording(assumption)].concat()
}

#[expect(clippy::too_many_lines, reason = "one short arm for each assumption")]
fn wording(assumption: Assumption) -> String {
    let timed =
        |before: &str, duration, after: &str| [before, &format_duration(duration), after].concat();
    let text: &str = match assumption {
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
            "the failover is immediate, as in a planned switchover with SENTINEL FAILOVER, which does not wait for the replica to catch up."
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
        Assumption::OwnAbort => {
            "the holder’s own code stops the work when the library reports that the lock is lost, even with abort=off."
        }
        Assumption::RetriesAfterError => {
            "a waiter calls the library again after an exception. Without that, it gives up."
        }
        Assumption::RetriesOutsideLibrary => {
            "your code makes the retries (using=retried). node-redlock’s own use up the lease, and delay an abort."
        }
        Assumption::StretchedAttempt(timeout) => &timed(
            "the driver waits for every reply. If it honors its context, each attempt fails after ",
            timeout,
            ", which is 5% of the expiry.",
        ),
        Assumption::SoundDeployment => {
            "the deployment is sound. No run shows what standby=off, cache=local, scheduled-jobs or user-timeout does, but the limits do."
        }
        Assumption::SingleAttempt => {
            "a job makes one attempt (max-wait=0). By default, it waits for the lock, and then runs again."
        }
        Assumption::OwnRecheck => {
            "your code calls Proclaim after Campaign. Otherwise (recheck=off), an expired candidate can be elected."
        }
        Assumption::OneCopyPerServer => {
            "a server runs one copy of the task at a time. Laravel starts another, because the lock has expired."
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
