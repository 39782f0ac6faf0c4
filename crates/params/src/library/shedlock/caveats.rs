//! What the limits of ShedLock rely on, and what the model leaves out.

use crate::library::caveat::{Condition, Omission, SPARED_RELEASE, omission};

const SHEDLOCK_TREE: &str = "https://github.com/lukas-krecan/ShedLock/blob/shedlock-parent-7.10.1/";
const SPRING_TREE: &str = "https://github.com/spring-projects/spring-framework/blob/v7.0.9/spring-context/src/main/java/org/springframework/";

pub const CONDITIONS: &[Condition] = &[SPARED_RELEASE];

pub const OMISSIONS: &[Omission] = &[
    omission(
        "https://github.com/spring-projects/spring-boot/blob/v4.1.1/",
        "core/spring-boot-autoconfigure/src/main/java/org/springframework/boot/autoconfigure/task/TaskSchedulingProperties.java",
        "By default, all the scheduled methods of a Spring application share one thread. A job \
        that had to wait for it can start after another instance has finished the same run and \
        released the lock, so it runs twice. A run has only one job, so the skew is not checked \
        if there are more jobs than threads.",
    ),
    omission(
        SPRING_TREE,
        "scheduling/concurrent/SimpleAsyncTaskScheduler.java",
        "With spring.threads.virtual.enabled, each run of a cron or fixedRate job gets its own \
        thread, so an instance can overlap with itself once lockAtMostFor has passed. Jobs with \
        fixedDelay still share one thread.",
    ),
    omission(
        SPRING_TREE,
        "scheduling/concurrent/ExecutorConfigurationSupport.java",
        "On SIGTERM, Spring Boot gives a running job 30 s to finish and release its lock \
        (spring.lifecycle.timeout-per-shutdown-phase). If the job takes longer, or the \
        application has no shutdown hook, the lock can remain until lockAtMostFor has passed. In \
        the model and in our tests, the job stops immediately and its lock remains, which is the \
        worst case.",
    ),
    omission(
        SPRING_TREE,
        "scheduling/concurrent/SimpleAsyncTaskScheduler.java",
        "With virtual threads, Spring Boot by default exits without waiting for a cron or \
        fixedRate job, which leaves its lock behind. Set both await-termination and \
        await-termination-period under spring.task.scheduling.shutdown.",
    ),
    omission(
        SHEDLOCK_TREE,
        "shedlock-core/src/main/java/net/javacrumbs/shedlock/core/DefaultLockingTaskExecutor.java",
        "If the database is unavailable when a job ends, ShedLock does not try again to release \
        the lock, so all instances skip the job until lockAtMostFor has passed.",
    ),
    omission(
        SHEDLOCK_TREE,
        "spring/shedlock-spring/src/main/java/net/javacrumbs/shedlock/spring/aop/MethodProxyScheduledLockAdvisor.java",
        "ShedLock acquires the lock in a Spring proxy, so a method runs without it if the method \
        is final or is called from within the same object. LockAssert.assertLocked() detects \
        both mistakes.",
    ),
    omission(
        SHEDLOCK_TREE,
        "spring/shedlock-spring/src/main/java/net/javacrumbs/shedlock/spring/aop/MethodProxyScheduledLockAdvisor.java",
        "If a scheduled method returns a Mono or a Flux, the lock covers only the call that \
        builds it. Spring makes that call once, at startup, so none of the runs holds the lock.",
    ),
    omission(
        SHEDLOCK_TREE,
        "shedlock-core/src/main/java/net/javacrumbs/shedlock/support/StorageBasedLockProvider.java",
        "Each instance tries to insert a lock’s row only on its first attempt, and updates it \
        from then on. If you delete the row, every instance skips the job without an error until \
        one of them restarts.",
    ),
    omission(
        SHEDLOCK_TREE,
        "providers/sql/shedlock-sql-support/src/main/java/net/javacrumbs/shedlock/provider/sql/SqlConfiguration.java",
        "ShedLock identifies a lock’s owner by its hostname alone. If two instances share one, a \
        job that has outlasted its lock releases or extends the other’s lock, unless you give \
        each instance its own withLockedByValue().",
    ),
    omission(
        "https://jdbc.postgresql.org/",
        "documentation/use/",
        "Our example opens a connection for each statement. A pool keeps its connections, and \
        makes a statement wait for one, in HikariCP for up to 30 s. A statement that hangs also \
        blocks the scheduler’s other jobs.",
    ),
];
