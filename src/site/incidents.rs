//! Runs reconstructed from public incident reports.
//!
//! Durations come from the reports. If a report does not give one, the description says that it is
//! our assumption. Verdicts are not stored here, because the model computes them.

/// The source of an incident report.
pub struct Reference {
    /// The link text, such as `etcd#11457`.
    pub label: &'static str,
    /// The URL of the report.
    pub url: &'static str,
}

/// The kind of evidence that a report provides.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReportKind {
    /// A lock failed in real use.
    Failure,
    /// A lock failed in a test.
    Test,
    /// A client lost its lock but stopped in time.
    NearMiss,
    /// The author asks what would happen.
    Question,
    /// The author shows what could happen.
    Warning,
}

impl ReportKind {
    pub(super) fn name(self) -> &'static str {
        match self {
            ReportKind::Failure => "Real-world failure",
            ReportKind::Test => "Failure in a test",
            ReportKind::NearMiss => "Near miss",
            ReportKind::Question => "Question",
            ReportKind::Warning => "Warning",
        }
    }
}

/// A public incident report with two simulated runs: one that reproduces the problem, and one that
/// applies a fix.
pub struct Incident {
    /// A short heading.
    pub title: &'static str,
    /// A summary of the report and of how the run models it.
    pub description: &'static str,
    /// The source of the report.
    pub reference: Reference,
    /// The year of the report.
    pub year: u16,
    /// The kind of evidence that the report provides.
    pub kind: ReportKind,
    /// The query of the run that reproduces the report.
    pub query: &'static str,
    /// A description of the fix and why it would have helped.
    pub remedy: &'static str,
    /// The query of the run with the fix applied.
    pub remedy_query: &'static str,
}

/// All incidents, ordered by cause: pauses, work that outlasts the lease, client bugs, partitions,
/// lock service failures, and a lease that expires while its client is waiting.
pub static INCIDENTS: &[Incident] = &[
    Incident {
        title: "A 50 s garbage collection pause",
        description: "An HBase region server paused for almost 50 s in garbage collection, lost its \
                ZooKeeper session and correctly shut down. However, it could have written first. In \
                the run, A checks its session (we assume 40 s), pauses for 49.7 s and writes as \
                soon as it resumes.",
        reference: Reference {
            label: "bigdata#25",
            url: "https://github.com/mattshma/bigdata/issues/25",
        },
        year: 2016,
        kind: ReportKind::NearMiss,
        query: "service=zookeeper&scenario=check-pause&lease=40&pause=49.7&renew=on&abort=on",
        remedy: "With fencing, storage rejects anything that A sends before it notices the loss.",
        remedy_query: "service=zookeeper&scenario=check-pause&storage=fencing&lease=40&pause=49.7&renew=on&abort=on",
    },
    Incident {
        title: "A laptop goes to sleep",
        description: "A scheduler kept renewing a 25 s Redis lock until the laptop slept for longer \
                than that. On resuming, it failed to extend the lock and exited. The run shows \
                what this prevented: A sleeps for 60 s (our assumption) and keeps working.",
        reference: Reference {
            label: "redbeat#218",
            url: "https://github.com/sibson/redbeat/issues/218",
        },
        year: 2022,
        kind: ReportKind::NearMiss,
        query: "service=redis&lease=25&pause=60&renew=on",
        remedy: "Like the scheduler, A detects that its lease has expired and aborts. Something \
                 else has to restart it.",
        remedy_query: "service=redis&lease=25&pause=60&renew=on&abort=on",
    },
    Incident {
        title: "A set that loses elements",
        description: "In a Jepsen test, clients acquired an etcd lock with a 2 s lease, read a set, \
                waited up to 2 s and wrote it back with one more element. Some elements were \
                lost. The run adds a 4 s pause (our assumption).",
        reference: Reference {
            label: "etcd#11457",
            url: "https://github.com/etcd-io/etcd/issues/11457",
        },
        year: 2019,
        kind: ReportKind::Test,
        query: "lease=2&pause=4&renew=on&work=2",
        remedy: "Write only if the version has not changed since the read. Storage rejects A’s write.",
        remedy_query: "storage=conditional&lease=2&pause=4&renew=on&work=2",
    },
    Incident {
        title: "Ten seconds of work under an eight-second lock",
        description: "A user’s lock lasts 8 s, but the work sometimes takes 10 s. What happens if the \
                lock expires first? In the run, B acquires it after 8 s, and A overwrites B’s data.",
        reference: Reference {
            label: "redsync#6",
            url: "https://github.com/go-redsync/redsync/issues/6",
        },
        year: 2017,
        kind: ReportKind::Question,
        query: "service=redis&scenario=overrun&lease=8&pause=10",
        remedy: "Extend the lock during the work, as the thread advises, so that B waits. This \
                 does not protect against a pause.",
        remedy_query: "service=redis&scenario=overrun&lease=8&pause=10&renew=on",
    },
    Incident {
        title: "A five-minute job",
        description: "A scheduled job ran for 5 minutes or more, but its lock expired within a minute, \
                so all three instances ran it concurrently. In the run, A works for 5 minutes \
                under a 60 s lock. For brevity, B and C work for 2 minutes. The report does not \
                name its store, so we use Redis.",
        reference: Reference {
            label: "ShedLock#1502",
            url: "https://github.com/lukas-krecan/ShedLock/issues/1502",
        },
        year: 2023,
        kind: ReportKind::Failure,
        query: "service=redis&scenario=overrun&lease=60&pause=300&work=120&clients=3",
        remedy: "Keep renewing the lock while the job runs.",
        remedy_query: "service=redis&scenario=overrun&lease=60&pause=300&renew=on&work=120&clients=3",
    },
    Incident {
        title: "A watchdog that failed to renew",
        description: "Redisson’s watchdog renews a 30 s lock for as long as the work lasts, in this \
                case 5 minutes. A user reports that it occasionally did nothing for over 30 s, so \
                the lock expired. The cause is unknown. In the run, A is partitioned from Redis \
                for 35 s.",
        reference: Reference {
            label: "redisson#5698",
            url: "https://github.com/redisson/redisson/issues/5698",
        },
        year: 2024,
        kind: ReportKind::Failure,
        query: "service=redis&scenario=custom&lease=30&renew=on&work=300&faults=partition:A-service:work~120:35",
        remedy: "Abort if renewals keep failing. Client A then aborts just before B starts.",
        remedy_query: "service=redis&scenario=custom&lease=30&renew=on&abort=on&work=300&faults=partition:A-service:work~120:35",
    },
    Incident {
        title: "Releasing another client’s lock",
        description: "In this reproducible report, A overruns its 10 s lock, B acquires it, and A \
                deletes the key, which now belongs to B. Client C then acquires the lock too. To \
                isolate this bug, A writes on time in the run and only releases late.",
        reference: Reference {
            label: "laravel#26213",
            url: "https://github.com/laravel/framework/issues/26213",
        },
        year: 2018,
        kind: ReportKind::Test,
        query: "service=redis&scenario=custom&lease=10&work=5&clients=3&seed=3&faults=pause:A:write~0.01:7&release=naive",
        remedy: "Check the owner before deleting the key, as Laravel has done since 5.8. Client C then waits.",
        remedy_query: "service=redis&scenario=custom&lease=10&work=5&clients=3&seed=3&faults=pause:A:write~0.01:7",
    },
    Incident {
        title: "Extending a lost lock",
        description: "A script deletes one client’s key and lets another acquire the lock, yet the \
                first can still extend it. The run uses one Redis server, and its durations are estimates. A \
                failover loses the key, and A pauses for 3 s, extends the lost lock and writes.",
        reference: Reference {
            label: "redlock-rb#36",
            url: "https://github.com/leandromoreira/redlock-rb/issues/36",
        },
        year: 2016,
        kind: ReportKind::Test,
        query: "service=redis&scenario=custom&renew=on&abort=on&faults=failover:service:acquired,pause:A:work~0.25:3&extend=naive",
        remedy: "Check the owner before extending. Client A detects the loss and aborts. The \
                 failover still makes the clients overlap at first.",
        remedy_query: "service=redis&scenario=custom&renew=on&abort=on&faults=failover:service:acquired,pause:A:work~0.25:3",
    },
    Incident {
        title: "Partitioned from Redis but not from the database",
        description: "A worker loses its connection to Redis but not to the database. After 30 s, its \
                lock expires and a second worker also writes. In the run, A is partitioned for \
                60 s (our assumption) and overwrites B’s data.",
        reference: Reference {
            label: "redisson#3636",
            url: "https://github.com/redisson/redisson/issues/3636",
        },
        year: 2021,
        kind: ReportKind::Question,
        query: "service=redis&scenario=partition&lease=30&pause=60",
        remedy: "Give each holder a fencing token and have the database check it. Redisson has \
                 offered such a lock since 2022.",
        remedy_query: "service=redis&scenario=partition&storage=fencing&lease=30&pause=60&token=incr",
    },
    Incident {
        title: "An unplugged network cable",
        description: "A client acquires a ZooKeeper lock and is disconnected from the network until \
                its session expires. A second client acquires the lock while the first keeps \
                working. We assume a 5 s session and an 8 s partition.",
        reference: Reference {
            label: "curator#727",
            url: "https://github.com/apache/curator/issues/727",
        },
        year: 2015,
        kind: ReportKind::Test,
        query: "service=zookeeper&scenario=partition",
        remedy: "Treat a disconnect as losing the lock, as Curator advises. Client A is notified \
                 after two thirds of the session timeout, before B can acquire the lock.",
        remedy_query: "service=zookeeper&scenario=partition&abort=on",
    },
    Incident {
        title: "Stopped ninety seconds too late",
        description: "In a “consul lock” test with a 15 s TTL and a 15 s lock-delay, the second node \
                acquires the lock after 30 s, but the first node’s child process is not signaled \
                for another 90 s. The run uses Chubby, whose lock-delay inspired Consul’s.",
        reference: Reference {
            label: "consul#9788",
            url: "https://github.com/hashicorp/consul/issues/9788",
        },
        year: 2021,
        kind: ReportKind::Test,
        query: "service=chubby&scenario=partition&lease=15&pause=120&lock-delay=15",
        remedy: "Abort after 15 s, when the session is in doubt. The lock-delay gives A another \
                 15 s to stop.",
        remedy_query: "service=chubby&scenario=partition&lease=15&pause=120&abort=on&lock-delay=15",
    },
    Incident {
        title: "A failover loses the lock",
        description: "Redis fails over before the lock key has been replicated. The promoted replica \
                grants the lock again, and two schedulers do the same work. In the run, which \
                uses our own durations, A’s write is lost.",
        reference: Reference {
            label: "redbeat#163",
            url: "https://github.com/sibson/redbeat/issues/163",
        },
        year: 2020,
        kind: ReportKind::Warning,
        query: "service=redis&scenario=failover",
        remedy: "Use an etcd lock, where a majority stores each grant. The new leader knows about \
                 A’s lock and lease.",
        remedy_query: "scenario=failover",
    },
    Incident {
        title: "A clock jumps several days ahead",
        description: "This report involves no lock: ntpdate stepped a clock several days forward, and \
                Redis timeouts fired far too early. However, lock keys also expire by the wall \
                clock. In the run, the clock jumps two days (our assumption), and B acquires the \
                lock while A is still working.",
        reference: Reference {
            label: "redis#416",
            url: "https://github.com/redis/redis/issues/416",
        },
        year: 2012,
        kind: ReportKind::Warning,
        query: "service=redis&scenario=custom&faults=jump:redis1:acquired:48h",
        remedy: "Slew the clock, so that it barely shifts while A holds the lock. (A two-day correction would take eleven years.)",
        remedy_query: "service=redis&scenario=custom&faults=jump:redis1:acquired:48h&clock=slew",
    },
    Incident {
        title: "A waiter whose session has expired",
        description: "In this etcd test case, one client holds the lock for 20 s while another waits \
                with a 5 s lease. That lease expires, yet the waiter is later told that it holds \
                the lock. In the run, A renews, while B pauses in the queue for 16 s and then \
                overwrites C’s data.",
        reference: Reference {
            label: "etcd#9921",
            url: "https://github.com/etcd-io/etcd/issues/9921",
        },
        year: 2018,
        kind: ReportKind::Test,
        query: "scenario=custom&renew=on&work=20&clients=3&faults=pause:B:5:16&recheck=off",
        remedy: "Verify that the waiter’s key still exists, as etcd now does. Client B then aborts.",
        remedy_query: "scenario=custom&renew=on&work=20&clients=3&faults=pause:B:5:16",
    },
];
