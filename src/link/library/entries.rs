//! One entry for each library.

use super::Unit::{Choice, GoSeconds, Iso, Millis, Minutes, Seconds};
use super::{Field, Library, Unit};
use crate::link::choices::Renewal;
use crate::sim::WorkloadKind;

const fn field(name: &'static str, key: &'static str, unit: Unit) -> Field {
    Field { name, key, unit, applies: |_| true }
}

/// All libraries. Links rely on their defaults, so those must not change.
pub const LIBRARIES: &[Library] = &[
    Library {
        word: "client-go",
        name: "client-go, controller-runtime",
        version: "0.37 beta and 0.24",
        source: "https://github.com/kubernetes/client-go/tree/master/tools/leaderelection",
        defaults: "service=kubernetes&workload=leader&lease=15&interval=2&deadline=10",
        behaviour: "The leader renews after each RetryPeriod. It stops if its renewals fail for RenewDeadline.",
        fields: &[
            field("LeaseDuration", "lease", GoSeconds),
            field("RenewDeadline", "deadline", GoSeconds),
            field("RetryPeriod", "interval", GoSeconds),
        ],
        code: "// For LeaderElectionConfig. In ctrl.Options, wrap each value in ptr.To().\nLeaseDuration: {LeaseDuration},\nRenewDeadline: {RenewDeadline},\nRetryPeriod:   {RetryPeriod},",
        comment: "//",
        messages: &[
            "leader election lost",
            "leaderelection lost",
            "failed to renew lease",
            "error retrieving resource lock",
        ],
    },
    Library {
        word: "shedlock",
        name: "ShedLock (Spring)",
        version: "7.9",
        source: "https://github.com/lukas-krecan/ShedLock",
        defaults: "service=shedlock&workload=cron&lease=10m&every=1h",
        behaviour: "Each instance tries once when its timer fires, and by default nothing renews the lock. lockAtMostFor has no default. Set usingDbTime() in the lock provider, or a fast clock can end the lock early.",
        fields: &[
            field("lockAtMostFor", "lease", Iso),
            field("lockAtLeastFor", "hold", Iso),
            field("usingDbTime", "dbtime", Choice(&[("off", "no"), ("on", "yes")])),
        ],
        code: "// Also call usingDbTime() on the configuration of the lock provider.\n@SchedulerLock(name = \"job\", lockAtMostFor = \"{lockAtMostFor}\", lockAtLeastFor = \"{lockAtLeastFor}\")",
        comment: "//",
        messages: &["Can't extend lock"],
    },
    Library {
        word: "redisson",
        name: "Redisson",
        version: "4.7",
        source: "https://github.com/redisson/redisson",
        defaults: "service=redis&lease=30&renew=on",
        behaviour: "Without a lease time, a watchdog renews the lock after each third, even if your thread hangs. Its waiters are notified, while those of the model poll.",
        fields: &[
            field(
                "lock()",
                "renew",
                Choice(&[("off", "with a lease time"), ("on", "without a lease time")]),
            ),
            Field {
                applies: |it| it.renew == Renewal::On,
                ..field("lockWatchdogTimeout", "lease", Millis)
            },
            Field { applies: |it| it.renew != Renewal::On, ..field("leaseTime", "lease", Millis) },
        ],
        code: "config.setLockWatchdogTimeout({lockWatchdogTimeout});\nlock.lock({leaseTime}, TimeUnit.MILLISECONDS);",
        comment: "//",
        messages: &[
            "attempt to unlock lock, not locked by current thread",
            "IllegalMonitorStateException",
        ],
    },
    Library {
        word: "redis-py",
        name: "redis-py",
        version: "8.2",
        source: "https://github.com/redis/redis-py/blob/master/redis/lock.py",
        defaults: "service=redis&lease=none&retry=100",
        behaviour: "Only your own calls of reacquire() renew the lock. Without a timeout, it never expires.",
        fields: &[
            field("timeout", "lease", Seconds),
            field("sleep", "retry", Seconds),
            Field {
                applies: |it| it.workload != WorkloadKind::Leader,
                ..field(
                    "reacquire()",
                    "renew",
                    Choice(&[("auto", "never called"), ("on", "called during the work")]),
                )
            },
        ],
        code: "lock = client.lock(\"job\", timeout={timeout}, sleep={sleep})",
        comment: "#",
        messages: &["LockNotOwnedError", "Cannot release a lock that's no longer owned"],
    },
    Library {
        word: "node-redlock",
        name: "node-redlock",
        version: "5 beta 2",
        source: "https://github.com/mike-marcacci/node-redlock",
        defaults: "service=redlock&retry=200",
        behaviour: "acquire() does not renew the lock, and its duration has no default. It stops waiting after 10 retries, while the model goes on.",
        fields: &[field("duration", "lease", Millis), field("retryDelay", "retry", Millis)],
        code: "const lock = await redlock.acquire([\"job\"], {duration}, { retryDelay: {retryDelay} });",
        comment: "//",
        messages: &[
            "The operation was unable to achieve a quorum during its retry window",
            "Cannot extend an already-expired lock",
            "Unable to fully release the lock on resource",
        ],
    },
    Library {
        word: "redsync",
        name: "redsync",
        version: "4.17",
        source: "https://github.com/go-redsync/redsync",
        defaults: "service=redlock&lease=8&retry=200",
        behaviour: "Only your own calls of Extend() renew the lock. It stops waiting after 32 tries, while the model goes on.",
        fields: &[field("WithExpiry", "lease", GoSeconds)],
        code: "mutex := rs.NewMutex(\"job\", redsync.WithExpiry({WithExpiry}))",
        comment: "//",
        messages: &[
            "failed to unlock, lock was already expired",
            "lock already taken, locked nodes",
        ],
    },
    Library {
        word: "laravel",
        name: "Laravel scheduler",
        version: "8",
        source: "https://github.com/laravel/framework/tree/8.x/src/Illuminate/Console/Scheduling",
        defaults: "service=redis&workload=cron&lease=24h&release=naive",
        behaviour: "A task is skipped while its lock exists, and nothing renews it. A task that ends frees the lock, whoever has it. The model leaves out onOneServer(), which is meant for several servers.",
        fields: &[field("withoutOverlapping", "lease", Minutes)],
        code: "$schedule->command('job')->withoutOverlapping({withoutOverlapping});",
        comment: "//",
        messages: &[],
    },
    Library {
        word: "curator",
        name: "Curator",
        version: "5.4",
        source: "https://github.com/apache/curator",
        defaults: "service=zookeeper&lease=60",
        behaviour: "The client keeps its session alive. The server cuts the timeout to 20 ticks, so a longer one needs a longer tickTime. isAcquiredInThisProcess() stays true after the session has expired.",
        fields: &[field("sessionTimeoutMs", "lease", Millis), field("tickTime", "tick", Millis)],
        code: "// In zoo.cfg: tickTime={tickTime}\nCuratorFrameworkFactory.builder().sessionTimeoutMs({sessionTimeoutMs})",
        comment: "//",
        messages: &["Session expired event received"],
    },
];
