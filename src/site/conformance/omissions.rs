//! What the model leaves out, for each library and service.
//!
//! Each entry was confirmed in its source: that of the version which is modeled, or else the one in
//! the link. Every condition that rests on a default of a library has an entry here.

use askama::Template;
use locksim_check::text::OmissionList;
use locksim_params::library::{LibraryId, LibrarySpec};

/// The conformance page's section on what is not modeled.
#[derive(Template)]
#[template(path = "omissions.html")]
pub struct Omissions;

/// Something that a real library or service does, and the model does not.
struct Omission {
    text: &'static str,
    source: Source,
}

/// A file or a page that shows an omission. Its address is `base` followed by `path`.
struct Source {
    base: &'static str,
    path: &'static str,
}

impl Source {
    fn url(&self) -> String {
        [self.base, self.path].concat()
    }

    /// Returns the name of the file, or for a page, that of its site.
    fn label(&self) -> &'static str {
        match self.base.strip_prefix("https://github.com/") {
            Some(_) => self.path.rsplit('/').next().unwrap_or_default(),
            None => self.base.split('/').nth(2).unwrap_or_default(),
        }
    }
}

const fn omission(base: &'static str, path: &'static str, text: &'static str) -> Omission {
    Omission { text, source: Source { base, path } }
}

fn library(list: OmissionList) -> Option<&'static LibrarySpec> {
    match list {
        OmissionList::Library(id) => Some(id.spec()),
        OmissionList::Redis
        | OmissionList::Consul
        | OmissionList::Postgres
        | OmissionList::Chubby => None,
    }
}

fn omissions(list: OmissionList) -> &'static [Omission] {
    match list {
        OmissionList::Library(LibraryId::ClientGo) => CLIENT_GO,
        OmissionList::Library(LibraryId::Etcd) => ETCD,
        OmissionList::Library(LibraryId::Patroni) => PATRONI,
        OmissionList::Library(LibraryId::ShedLock) => SHEDLOCK,
        OmissionList::Library(LibraryId::Redisson) => REDISSON,
        OmissionList::Library(LibraryId::RedisPy) => REDIS_PY,
        OmissionList::Library(LibraryId::NodeRedlock) => NODE_REDLOCK,
        OmissionList::Library(LibraryId::Redsync) => REDSYNC,
        OmissionList::Library(LibraryId::Laravel) => LARAVEL,
        OmissionList::Library(LibraryId::Curator) => CURATOR,
        OmissionList::Redis => REDIS,
        OmissionList::Consul => CONSUL,
        OmissionList::Postgres => POSTGRES,
        OmissionList::Chubby => CHUBBY,
    }
}

const CLIENT_GO_TREE: &str = "https://github.com/kubernetes/client-go/blob/v0.37.2/";
const KUBEBUILDER_TREE: &str = "https://github.com/kubernetes-sigs/kubebuilder/blob/v4.16.0/";
const ETCD_TREE: &str = "https://github.com/etcd-io/etcd/blob/v3.7.4/";
const PATRONI_TREE: &str = "https://github.com/patroni/patroni/blob/v4.1.5/";
const SHEDLOCK_TREE: &str = "https://github.com/lukas-krecan/ShedLock/blob/shedlock-parent-7.10.1/";
const SPRING_TREE: &str = "https://github.com/spring-projects/spring-framework/blob/v7.0.9/spring-context/src/main/java/org/springframework/";
const REDISSON_TREE: &str =
    "https://github.com/redisson/redisson/blob/redisson-4.8.0/redisson/src/main/java/org/redisson/";
const REDIS_PY_TREE: &str = "https://github.com/redis/redis-py/blob/v8.2.1/";
const REDLOCK_PACKAGE: &str = "https://www.npmjs.com/package/redlock/v/5.0.0-beta.2";
const REDSYNC_TREE: &str = "https://github.com/go-redsync/redsync/blob/v4.18.1/";
const LARAVEL_TREE: &str = "https://github.com/laravel/framework/blob/v13.31.0/";
const CURATOR_TREE: &str = "https://github.com/apache/curator/blob/apache-curator-5.9.0/";
const ZOOKEEPER_TREE: &str = "https://github.com/apache/zookeeper/blob/release-3.8.0/zookeeper-server/src/main/java/org/apache/zookeeper/";
const REDIS_TREE: &str = "https://github.com/redis/redis/blob/7.0.15/";
const CONSUL_TREE: &str = "https://github.com/hashicorp/consul/blob/v1.22.0/";
const POSTGRES_MANUAL: &str = "https://www.postgresql.org/docs/15/";

const CLIENT_GO: &[Omission] = &[
    omission(
        KUBEBUILDER_TREE,
        "pkg/plugins/common/kustomize/v2/scaffolds/internal/templates/config/manager/config.go",
        "The Deployment that Kubebuilder generates has a single replica, so no candidate is \
        waiting when the leader fails. Failover then also includes the time to restart or \
        replace the pod.",
    ),
    omission(
        "https://github.com/kubernetes/kubernetes/blob/v1.34.3/",
        "pkg/controller/nodelifecycle/config/v1alpha1/defaults.go",
        "By default, Kubernetes marks a node as unreachable only after 50 s without a heartbeat.",
    ),
    omission(
        "https://github.com/kubernetes/kubernetes/blob/v1.34.3/",
        "plugin/pkg/admission/defaulttolerationseconds/admission.go",
        "By default, Kubernetes evicts the pods of an unreachable node after another 300 s. \
        Without a second replica on another node, a node failure therefore means about six minutes \
        without a leader.",
    ),
    omission(
        CLIENT_GO_TREE,
        "tools/leaderelection/resourcelock/interface.go",
        "NewFromKubeconfig and controller-runtime give a request at least 1 s, which is more than \
        the model’s half of RenewDeadline if that is below 2 s.",
    ),
    omission(
        CLIENT_GO_TREE,
        "tools/leaderelection/leaderelection.go",
        "client-go recognizes the holder only by its identity string, so processes that share an \
        identity all renew the Lease and lead at the same time. controller-runtime prevents this \
        by adding a random suffix.",
    ),
    omission(
        CLIENT_GO_TREE,
        "tools/leaderelection/leaderelection.go",
        "With ReleaseOnCancel, client-go releases the Lease as soon as its context is canceled, \
        so the next leader can start while your work is still stopping. controller-runtime first \
        waits for its controllers, for up to 30 s by default.",
    ),
    omission(
        KUBEBUILDER_TREE,
        "pkg/plugins/golang/v4/scaffolds/internal/templates/cmd/main.go",
        "ReleaseOnCancel releases the Lease on SIGTERM only if your code turns that signal into a \
        canceled context and waits for the election to return. A project generated by Kubebuilder \
        does both, but leaves the option off.",
    ),
    omission(
        "https://github.com/kubernetes-sigs/controller-runtime/blob/v0.25.3/",
        "pkg/controller/controller.go",
        "In controller-runtime, a controller starts its watches and fills its caches only after \
        it wins the election, unless EnableWarmup is set. The first reconciliation can therefore \
        come later than the failover time, especially in a large cluster.",
    ),
    omission(
        "https://github.com/kubernetes/apiserver/blob/v0.34.3/",
        "pkg/apis/flowcontrol/bootstrap/default.go",
        "Our test client is exempt from API Priority and Fairness. By default, a service account \
        outside kube-system renews its Lease at the same priority as its other requests, so a \
        busy API server can delay or reject the renewals.",
    ),
];

const ETCD: &[Omission] = &[
    omission(
        ETCD_TREE,
        "client/v3/lease.go",
        "A client sends all its renewals over a single stream to one etcd member. If only that \
        member hangs, the client fares as in an outage whose connections go silent. In the model’s \
        failover, it is connected to another member.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/retry.go",
        "In our failover tests, no client is connected to the member that fails. Such a client \
        loses its requests in flight, so Lock or Unlock can return an error.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/concurrency/session.go",
        "etcd’s client does not handle signals. Unless your code catches SIGTERM and closes the \
        session, the lock stays until the lease expires.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/concurrency/mutex.go",
        "Mutex.Unlock deletes nothing if its context is already canceled or past its deadline. \
        The session keeps the key alive, so the lock stays held until another Unlock succeeds or \
        the session ends.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/concurrency/session.go",
        "Our example releases the lock by closing its session, so the lease expires even if that \
        request fails. If you call Unlock or Resign on a session that stays open, a failed \
        request leaves the lock held until you repeat it or the session ends.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/concurrency/session.go",
        "A session created with WithContext stops renewing when that context is canceled or \
        reaches its deadline, even during the work. Close can then no longer revoke the lease, \
        so the lock remains until the TTL has passed.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/concurrency/mutex.go",
        "If the first request of Mutex.Lock takes effect but its reply is lost or late, Lock \
        returns an error and leaves its key in the queue. That key blocks later clients until \
        the session ends, or locks and unlocks again.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/concurrency/mutex.go",
        "A mutex waits for every older key under its name followed by a slash. A client that \
        locks /a therefore also waits for earlier holders and waiters of /a/b, but not the other \
        way around.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/lease.go",
        "A new session ends if its first renewal gets no reply within 5 s, whatever its TTL. If \
        you set DialTimeout, the limit is that timeout plus 1 s.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/watch.go",
        "A waiter whose watch is served by a member that is partitioned from the cluster does not \
        see the release, and it blocks the waiters behind it while its session lives. If its \
        context has WithRequireLeader, the wait fails with an error instead.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/concurrency/election.go",
        "Campaign returns an error when one of its requests fails, and does not try again. We \
        assume that your code then campaigns again with a new session.",
    ),
    omission(
        ETCD_TREE,
        "server/etcdserver/apply/capped.go",
        "When the database reaches its quota, 2 GiB by default, etcd rejects new leases and keys, \
        so no client can create a session or join a lock’s queue. That lasts until an operator \
        frees space and clears the alarm.",
    ),
];

const PATRONI: &[Omission] = &[
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "If PostgreSQL crashes but Patroni survives, Patroni restarts it and goes on renewing the \
        leader key. A slow start can delay the failover by primary_start_timeout, which is 300 s \
        by default.",
    ),
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "Patroni does not promote a replica that has the nofailover tag, is more than \
        maximum_lag_on_failover behind (1 MiB by default), or is asynchronous while \
        synchronous_mode is on. In maintenance mode, it promotes none automatically.",
    ),
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "Even after the leader key has expired, a replica does not take over while the old \
        primary’s REST API answers that it is still the primary. The model assumes that the \
        replica cannot reach that API.",
    ),
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "Before each regular renewal, Patroni asks PostgreSQL for its WAL position, and relies on \
        the server to cancel that query after 2 s. If the server process hangs, for example on a \
        disk, the renewal is never sent, and the leader key can expire although etcd is \
        reachable.",
    ),
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "If the primary’s data directory becomes empty or unreadable, Patroni stops PostgreSQL \
        and releases the leader key without waiting for it to expire.",
    ),
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "With watchdog.mode set to required, a node that cannot activate its watchdog device is \
        not promoted, and a primary in that state demotes itself.",
    ),
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "On SIGTERM, Patroni stops renewing and releases the leader key only after PostgreSQL has \
        written its shutdown checkpoint. That is quick for our nearly empty test database, but a \
        busy one can keep the key until it expires.",
    ),
    omission(
        PATRONI_TREE,
        "patroni/dcs/etcd.py",
        "The model gives Patroni three members of etcd, and our tests reach one server through three \
        addresses. Patroni also reloads the list of members when all of them have failed.",
    ),
];

const SHEDLOCK: &[Omission] = &[
    omission(
        "https://github.com/spring-projects/spring-boot/blob/v4.1.1/",
        "core/spring-boot-autoconfigure/src/main/java/org/springframework/boot/autoconfigure/task/TaskSchedulingProperties.java",
        "By default, all the scheduled methods of a Spring application share one thread. A job \
        that had to wait for it can start after another instance has finished the same run and \
        released the lock, so it runs twice. In Spring Boot, raise \
        spring.task.scheduling.pool.size, which is 1.",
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
        (spring.lifecycle.timeout-per-shutdown-phase). If the job takes longer, or the application \
        has no shutdown hook, the lock can remain until lockAtMostFor has passed. The model and \
        our tests stop the job immediately instead, so they miss a run that Spring would finish.",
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
        SHEDLOCK_TREE,
        "shedlock-core/src/main/java/net/javacrumbs/shedlock/support/KeepAliveLockProvider.java",
        "With usingDbTime(), the first renewal of KeepAliveLockProvider ends lockAtLeastFor. After a \
        run of more than half of lockAtMostFor, the lock is therefore free immediately.",
    ),
    omission(
        "https://jdbc.postgresql.org/",
        "documentation/use/",
        "Our example opens a connection for each statement. A pool keeps its connections, and makes \
        a statement wait for one, in HikariCP for up to 30 s. A statement that hangs also blocks \
        the scheduler’s other jobs.",
    ),
];

const REDISSON: &[Omission] = &[
    omission(
        REDISSON_TREE,
        "RedissonLock.java",
        "lock() waits for as long as the lock is held, so if it guards a scheduled job, every \
        instance runs the job in turn. Call tryLock() without a wait time to skip the run \
        instead.",
    ),
    omission(
        REDISSON_TREE,
        "Redisson.java",
        "Neither SIGTERM nor RedissonClient.shutdown() releases a lock. Unless your code calls \
        unlock() before the process exits, other clients wait until the lock expires, which \
        takes up to 30 s with the default watchdog.",
    ),
    omission(
        REDISSON_TREE,
        "RedissonBaseLock.java",
        "If Redis is unavailable for longer than Redisson retries a release, unlock() throws an \
        exception, and nothing repeats the release later. The lock then blocks other clients until \
        it expires.",
    ),
    omission(
        REDISSON_TREE,
        "RedissonBaseLock.java",
        "On an interrupted thread, isHeldByCurrentThread() throws an exception. A finally block \
        that checks it first then never reaches unlock(), and the watchdog can keep renewing the \
        lock until the process exits.",
    ),
    omission(
        REDISSON_TREE,
        "RedissonLock.java",
        "If a thread is interrupted while its request for the lock is in flight, lock() throws an \
        exception although Redis may still grant the lock. The watchdog then renews a lock that \
        no thread is going to release.",
    ),
    omission(
        REDISSON_TREE,
        "renewal/RenewalTask.java",
        "One watchdog renews all the locks of a client in sequence, and skips the rest after an \
        error. In Redis Cluster, an unavailable shard can therefore let locks on healthy shards \
        expire.",
    ),
    omission(
        REDISSON_TREE,
        "config/SingleServerConfig.java",
        "Our example keeps 2 idle connections instead of Redisson’s default of 24. The model has \
        no connection pool, so it does not show which connection a retry uses, or a pool that \
        other commands have exhausted.",
    ),
];

const REDIS_PY: &[Omission] = &[
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "By default, acquire() and the with statement try every 0.1 s with no time limit. Without \
        blocking=False, a second instance of a scheduled job waits for the first to finish and \
        then repeats the job.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "redis-py installs no signal handler, and by default Python exits on SIGTERM without \
        running finally blocks or leaving with statements. Unless your code handles the signal, \
        the lock stays until it expires, or forever if it has no timeout.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "If Redis is unavailable for longer than the client retries a release, the call fails and \
        nothing repeats it later. The lock then blocks other clients until it expires.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "By default, extend() adds its argument to the remaining time, so calls that add more \
        than has elapsed make the lock last ever longer after a crash. With replace_ttl=True, it \
        sets the remaining time to its argument, just as reacquire() sets it to the timeout.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "acquire() returns True even if the lock expired while the reply was delayed or the \
        process was paused. With renewal, we assume that your code calls reacquire() once before \
        it starts the work, as our example does.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "redis-py never interrupts the work when a lock is lost. With renewal, we assume that \
        your code stops when a renewal is denied or none has succeeded for a full timeout.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "A connection error or timeout that outlasts the client’s retries ends acquire() with an \
        exception, even in blocking mode. We assume that a waiter without a time limit calls it \
        again.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/_defaults.py",
        "A client created with Redis(host, port) resends a command up to 10 times after a timeout \
        or connection error. If only the reply to an acquisition was lost, the resent command \
        finds the client’s own key, and the lock appears taken until it expires.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "A Lock object remembers only its latest token if threads share it with \
        thread_local=False, or if asyncio tasks share it. A holder whose lock has expired can \
        then release the lock that another thread or task has acquired through that object.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "The lock is not reentrant. A holder that acquires it again waits until its own lock \
        expires, which never happens without a timeout.",
    ),
];

const NODE_REDLOCK: &[Omission] = &[
    omission(
        REDLOCK_PACKAGE,
        "?activeTab=code",
        "By default, a failed acquisition is retried 10 times, 100 to 300 ms apart, for about 2 s \
        in total. If a scheduled job finishes within that time, another instance acquires the \
        lock and repeats the job.",
    ),
    omission(
        REDLOCK_PACKAGE,
        "?activeTab=code",
        "Retry settings passed to using() apply only to acquiring the lock, while extending and \
        releasing use those of the Redlock constructor. With the constructor’s defaults, a \
        failing extension is retried for about 2 s, so the abort signal can fire well after the \
        lock has expired. Our example sets retryCount: 0 there.",
    ),
    omission(
        "https://github.com/redis/ioredis/blob/v6.2.0/",
        "lib/redis/RedisOptions.ts",
        "ioredis waits up to 10 s for each new connection, so a renewal can miss the end of an \
        outage in which attempts to connect go unanswered.",
    ),
    omission(
        REDLOCK_PACKAGE,
        "?activeTab=code",
        "node-redlock does not handle SIGTERM, so a process that the signal ends leaves its lock \
        in place until it expires.",
    ),
    omission(
        REDLOCK_PACKAGE,
        "?activeTab=code",
        "If Redis is unavailable for longer than the client retries a release, the call fails and \
        nothing repeats it later. The lock then blocks other clients until it expires.",
    ),
    omission(
        REDLOCK_PACKAGE,
        "?activeTab=code",
        "With an even number of servers, a call never returns if exactly half of them accept it, \
        because the library waits for a majority either for or against.",
    ),
];

const REDSYNC: &[Omission] = &[
    omission(
        REDSYNC_TREE,
        "redsync.go",
        "Lock makes up to 32 attempts, 50 to 250 ms apart, which takes about 4.6 s. If a job \
        finishes within that time, a second instance acquires the lock and runs it again, so a \
        job should use TryLock.",
    ),
    omission(
        "https://pkg.go.dev/",
        "os/signal#hdr-Default_behavior_of_signals_in_Go_programs",
        "redsync installs no signal handler, and a Go program that does not catch SIGTERM exits \
        without running its deferred calls. The lock then stays until it expires.",
    ),
    omission(
        REDSYNC_TREE,
        "mutex.go",
        "Unlock sends the release once, apart from any retries in the Redis driver. If Redis is \
        unavailable at that time, the lock stays until it expires.",
    ),
    omission(
        REDSYNC_TREE,
        "mutex.go",
        "redsync limits each attempt to acquire the lock to 5% of the expiry, 0.4 s by default, \
        but sets no limit for Extend or Unlock. go-redis v9 applies that limit to a slow reply \
        only with ContextTimeoutEnabled, and otherwise only to connecting and retrying.",
    ),
    omission(
        REDSYNC_TREE,
        "mutex.go",
        "A Mutex remembers only the value of its latest acquisition. If goroutines share one and \
        the lock expires and is acquired again, the earlier holder’s Unlock releases the new \
        holder’s lock.",
    ),
];

const LARAVEL: &[Omission] = &[
    omission(
        LARAVEL_TREE,
        "config/cache.php",
        "The scheduler keeps its locks in the cache, which defaults to the application’s \
        database, and that defaults to SQLite. With SQLite or the file store, each server has \
        its own locks, so every server runs the task.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/ScheduleWorkCommand.php",
        "A new scheduler process starts every minute, even if the previous one is still running. \
        Once a task has outlasted its lock, the same server can start a second copy of it.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/Event.php",
        "Since Laravel 13.2, schedule:run releases a task’s lock when it receives SIGTERM, but \
        only if the task runs in the foreground and PHP has the pcntl extension. Otherwise, a \
        terminated task stays locked until its lock expires, by default after 24 hours.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/ScheduleWorkCommand.php",
        "schedule:work does not forward SIGTERM to a running task, but waits for it. If the \
        container is killed before the task ends, the lock stays behind.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/Event.php",
        "If the cache is unavailable when a task ends, its lock is not released, so all servers \
        skip the task until the lock expires, by default after 24 hours.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/CacheEventMutex.php",
        "In Laravel 13.31, withoutOverlapping() tests its lock by briefly acquiring it. That can \
        turn away the one server that onOneServer() has chosen, so that no server runs the task \
        (issue 50330).",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/Event.php",
        "The name of a command’s lock is a hash of its cron expression and its command line. \
        After a deployment that changes either, a new run can overlap with one that started \
        before it.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/CommandBuilder.php",
        "With runInBackground(), a separate schedule:finish command releases the lock after the \
        task. If the shell that runs them is killed, or the task’s schedule has changed in the \
        meantime, the lock stays until it expires.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/Event.php",
        "A server in maintenance mode skips every task that lacks evenInMaintenanceMode(), and \
        does not make up for those runs later.",
    ),
];

const CURATOR: &[Omission] = &[
    omission(
        CURATOR_TREE,
        "curator-recipes/src/main/java/org/apache/curator/framework/recipes/locks/LockInternals.java",
        "If someone deletes the holder’s znode, the next client acquires the lock and the holder \
        is not told. An InterProcessMutex even releases without an error, and a LeaderLatch \
        keeps leading until its connection next drops.",
    ),
    omission(
        CURATOR_TREE,
        "curator-framework/src/main/java/org/apache/curator/framework/imps/CuratorFrameworkImpl.java",
        "Curator does not close its session on SIGTERM. Unless your code releases the lock or \
        closes the client, the next holder waits for the session to expire, as it would after a \
        crash.",
    ),
    omission(
        ZOOKEEPER_TREE,
        "ClientCnxn.java",
        "A client whose own server fails has to find another one before its session expires, and \
        it notices a silent server only after two thirds of the session timeout. The model has a \
        single server, and our tests never kill the one that a client is connected to during a \
        failover.",
    ),
    omission(
        ZOOKEEPER_TREE,
        "server/persistence/FileTxnLog.java",
        "By default, ZooKeeper syncs each write to disk before it replies, so a slow disk delays \
        acquiring and releasing a lock. The model has no disk, and our test servers run with \
        forceSync turned off.",
    ),
];

const REDIS: &[Omission] = &[
    omission(
        REDIS_TREE,
        "redis.conf",
        "When Redis reaches its memory limit under a policy such as volatile-lru, it can delete \
        any key that has an expiry, including a held lock. Redis itself defaults to noeviction.",
    ),
    omission(
        "https://repost.aws/",
        "knowledge-center/oom-command-not-allowed-redis",
        "Amazon ElastiCache uses volatile-lru by default.",
    ),
    omission(
        "https://learn.microsoft.com/",
        "en-us/azure/azure-cache-for-redis/cache-best-practices-memory-management",
        "Azure Cache for Redis also uses volatile-lru by default.",
    ),
    omission(
        "https://redis.io/",
        "docs/latest/commands/flushdb/",
        "FLUSHDB and FLUSHALL delete locks along with all other keys, so clearing a cache in the \
        same database lets a second client acquire a held lock. The holder is not notified.",
    ),
    omission(
        REDIS_TREE,
        "redis.conf",
        "After a crash, Redis loads its last snapshot by default, which can contain a lock that \
        has since been released. That lock blocks all clients until its original expiry, or \
        forever if it has none. Replication is asynchronous, so a replica that takes over can have \
        such a lock too.",
    ),
    omission(
        REDIS_TREE,
        "redis.conf",
        "By default, Redis rejects writes after a snapshot has failed, for example on a full \
        disk, so no lock can be acquired, renewed or released until one succeeds. Our test \
        servers take no snapshots.",
    ),
];

const CONSUL: &[Omission] = &[
    omission(
        CONSUL_TREE,
        "agent/session_endpoint.go",
        "By default, a session is tied to the gossip health check of its agent’s node. If that \
        agent stops, pauses or is partitioned from the cluster, Consul invalidates the session \
        as soon as it declares the node failed, typically after several seconds and regardless \
        of the TTL.",
    ),
    omission(
        CONSUL_TREE,
        "api/session.go",
        "When the Go client stops renewing after a full TTL of errors, it does not tell the holder, \
        which finds out only when its watch fails or the session expires. The model reports the \
        loss immediately.",
    ),
    omission(
        CONSUL_TREE,
        "api/lock.go",
        "A waiter gives up at the first failed request: Lock returns an error, and consul lock \
        exits. The model keeps waiting, so it assumes that your code or a supervisor tries \
        again.",
    ),
    omission(
        CONSUL_TREE,
        "api/lock.go",
        "The consul lock command releases the lock on SIGTERM, but the Go client does not handle \
        signals. Unless your code calls Unlock, the next holder waits for the session to expire \
        and then for the lock-delay.",
    ),
    omission(
        CONSUL_TREE,
        "agent/session_endpoint.go",
        "A session that you create through the HTTP API expires only if you give it a TTL. \
        Without one, a crashed process keeps its lock for as long as its node stays healthy, or \
        until someone destroys the session or frees the key.",
    ),
    omission(
        CONSUL_TREE,
        "command/lock/lock.go",
        "With the -timeout option, consul lock stops waiting after that time and exits with an \
        error, without running its command. By default, it waits indefinitely, as the model \
        does.",
    ),
    omission(
        CONSUL_TREE,
        "command/lock/lock.go",
        "When it loses the lock or shuts down, consul lock sends SIGTERM to its direct child \
        only, and SIGKILL 5 s later. By default, that child is a shell, so a program that the \
        shell started can keep running after the lock is released.",
    ),
];

const POSTGRES: &[Omission] = &[
    omission(
        POSTGRES_MANUAL,
        "explicit-locking.html#ADVISORY-LOCKS",
        "A session-level advisory lock stays with its connection when that connection returns to \
        a pool, as it does after each pool.query() in node-postgres. The next task to use the \
        connection acquires the same lock without waiting, and an unlock sent over another \
        connection releases nothing.",
    ),
    omission(
        "https://github.com/brianc/node-postgres/blob/pg%408.23.1/",
        "packages/pg-pool/index.js",
        "By default, node-postgres closes a connection that has been unused in its pool for 10 s \
        (idleTimeoutMillis). That releases the connection’s advisory locks, even if the work is \
        still running.",
    ),
    omission(
        POSTGRES_MANUAL,
        "runtime-config-client.html",
        "PostgreSQL ends the session of a holder that sends no query for idle_session_timeout or, \
        inside a transaction, for idle_in_transaction_session_timeout. That releases its lock. \
        Both are off by default.",
    ),
    omission(
        "https://www.pgbouncer.org/",
        "config.html",
        "By default, PgBouncer closes a server connection that has been unused for 10 minutes, or \
        is unused and more than an hour old. In transaction mode, that releases any \
        session-level lock on it, whether the lock was leaked or is still needed.",
    ),
    omission(
        "https://www.pgbouncer.org/",
        "features.html",
        "Behind PgBouncer in transaction mode, we assume that a session-level lock is acquired in \
        autocommit mode. In an open transaction, which psycopg2 starts by default, the client \
        keeps its server connection until it commits.",
    ),
    omission(
        POSTGRES_MANUAL,
        "view-pg-locks.html",
        "Each database has its own advisory locks, so clients of two databases on one server can \
        hold the same key at the same time.",
    ),
    omission(
        POSTGRES_MANUAL,
        "hot-standby.html",
        "Advisory locks are not replicated. A standby grants a lock even while another client \
        holds it on the primary.",
    ),
    omission(
        POSTGRES_MANUAL,
        "libpq-connect.html",
        "A child process that the holder forks without exec shares its connection. If the holder \
        then crashes, the lock stays held until the child exits too.",
    ),
    omission(
        POSTGRES_MANUAL,
        "runtime-config-connection.html",
        "PostgreSQL’s keepalive probes are part of TCP, so we infer that they get no further than \
        a proxy that terminates the connection. The lock of a dead host then stays held until the \
        proxy closes its connection to the server.",
    ),
    omission(
        POSTGRES_MANUAL,
        "runtime-config-client.html",
        "If statement_timeout or lock_timeout is set, a client that waits that long for an \
        advisory lock gets an error instead. Both are off by default.",
    ),
    omission(
        POSTGRES_MANUAL,
        "libpq-connect.html",
        "libpq leaves it to your code to restore a broken connection. We assume that a waiter \
        reconnects and requests the lock again.",
    ),
];

const CHUBBY: &[Omission] = &[omission(
    "https://research.google/",
    "pubs/the-chubby-lock-service-for-loosely-coupled-distributed-systems/",
    "Chubby’s source is not public. The model follows its paper, so we do not know what else \
        it leaves out.",
)];
