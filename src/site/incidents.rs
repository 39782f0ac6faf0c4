//! Runs rebuilt from public reports.
//!
//! Durations come from the reports. If a report gives none, the story says where the number comes
//! from. How a run ended is never written here: the model says it.

/// Where something was reported.
pub struct Reference {
    /// What it is called on the page.
    pub label: &'static str,
    /// Its address.
    pub url: &'static str,
}

/// What a report is evidence of.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReportKind {
    /// A lock failed in use.
    Failure,
    /// A lock failed in a test.
    Test,
    /// A client lost its lock, and stopped in time.
    NearMiss,
    /// Somebody asks what would happen.
    Question,
    /// Somebody shows what could happen.
    Warning,
}

impl ReportKind {
    pub(super) fn name(self) -> &'static str {
        match self {
            ReportKind::Failure => "Failure in use",
            ReportKind::Test => "Failure in a test",
            ReportKind::NearMiss => "Near miss",
            ReportKind::Question => "Question",
            ReportKind::Warning => "Warning",
        }
    }
}

/// A report, and two runs of the model: what it tells, and the same with a remedy.
pub struct Incident {
    /// A few words for a heading.
    pub title: &'static str,
    /// What the report tells, and what the run makes of it.
    pub description: &'static str,
    /// The report.
    pub reference: Reference,
    /// The year of the report.
    pub year: u16,
    /// Whether anything really failed.
    pub kind: ReportKind,
    /// The query of the run.
    pub query: &'static str,
    /// What would have helped, and why.
    pub remedy: &'static str,
    /// The query of the run with the remedy.
    pub remedy_query: &'static str,
}

/// All of them: pauses, overlong work, careless clients, broken links, failing services, a waiter.
pub static INCIDENTS: &[Incident] = &[
    Incident {
        title: "A garbage collection pause of 50 s",
        description: "An HBase region server stood still for almost 50 s in a garbage collection, lost \
                its ZooKeeper session and shut itself down. Rightly; but a write can slip out \
                first. In the run A checks its session (40 s, our figure), freezes for 49.7 s, and \
                writes as it wakes.",
        reference: Reference {
            label: "bigdata#25",
            url: "https://github.com/mattshma/bigdata/issues/25",
        },
        year: 2016,
        kind: ReportKind::NearMiss,
        query: "service=zookeeper&scenario=check-pause&lease=40&pause=49.7&renew=on&abort=on",
        remedy: "Fencing: the storage refuses whatever A sends before it has noticed.",
        remedy_query: "service=zookeeper&scenario=check-pause&storage=fencing&lease=40&pause=49.7&renew=on&abort=on",
    },
    Incident {
        title: "A laptop falls asleep",
        description: "A scheduler kept a Redis lock of 25 s alive until the laptop slept for longer. \
                Awake again, it could not extend the lock and quit. The run shows what was \
                avoided: A sleeps for 60 s, our figure, and carries on.",
        reference: Reference {
            label: "redbeat#218",
            url: "https://github.com/sibson/redbeat/issues/218",
        },
        year: 2022,
        kind: ReportKind::NearMiss,
        query: "service=redis&lease=25&pause=60&renew=on",
        remedy: "What the scheduler did: A finds its lease over and stops. Something else has to \
                 start it again.",
        remedy_query: "service=redis&lease=25&pause=60&renew=on&abort=on",
    },
    Incident {
        title: "A set that loses elements",
        description: "In a test by Jepsen, clients took an etcd lock with a lease of 2 s, read a set, \
                waited up to 2 s and wrote it back with one more element. Some were lost. The run \
                adds a pause of 4 s, our figure.",
        reference: Reference {
            label: "etcd#11457",
            url: "https://github.com/etcd-io/etcd/issues/11457",
        },
        year: 2019,
        kind: ReportKind::Test,
        query: "lease=2&pause=4&renew=on&work=2",
        remedy: "Write only if the version that was read is still there. A’s update is refused.",
        remedy_query: "storage=conditional&lease=2&pause=4&renew=on&work=2",
    },
    Incident {
        title: "Ten seconds of work, eight of lock",
        description: "The lock lasts 8 s, the work at times 10 s. What if the lock runs out \
                first? In the run B gets it after 8 s, and A writes over B’s data.",
        reference: Reference {
            label: "redsync#6",
            url: "https://github.com/go-redsync/redsync/issues/6",
        },
        year: 2017,
        kind: ReportKind::Question,
        query: "service=redis&scenario=overrun&lease=8&pause=10",
        remedy: "Extend the lock during the work, as the thread advises. Then B waits. It is no \
                 help against a pause.",
        remedy_query: "service=redis&scenario=overrun&lease=8&pause=10&renew=on",
    },
    Incident {
        title: "A job of five minutes",
        description: "A scheduled job ran for 5 minutes or more, its lock ended within one, and all \
                three instances ran it at once. In the run A works for 5 minutes under a lock of \
                60 s, B and C for 2, to keep it short. Redis stands for a store not named.",
        reference: Reference {
            label: "ShedLock#1502",
            url: "https://github.com/lukas-krecan/ShedLock/issues/1502",
        },
        year: 2023,
        kind: ReportKind::Failure,
        query: "service=redis&scenario=overrun&lease=60&pause=300&work=120&clients=3",
        remedy: "Keep the lock alive as long as the job runs.",
        remedy_query: "service=redis&scenario=overrun&lease=60&pause=300&renew=on&work=120&clients=3",
    },
    Incident {
        title: "A watchdog that missed",
        description: "Redisson’s watchdog prolongs a lock of 30 s as long as the work lasts, here 5 \
                minutes. Now and then, a user reports, it did nothing for over 30 s, and the lock \
                lapsed. Why is not known; in the run A cannot reach Redis for 35 s.",
        reference: Reference {
            label: "redisson#5698",
            url: "https://github.com/redisson/redisson/issues/5698",
        },
        year: 2024,
        kind: ReportKind::Failure,
        query: "service=redis&scenario=custom&lease=30&renew=on&work=300&faults=partition:A-service:work~120:35",
        remedy: "Stop if no renewal gets through: A gives up just before B begins.",
        remedy_query: "service=redis&scenario=custom&lease=30&renew=on&abort=on&work=300&faults=partition:A-service:work~120:35",
    },
    Incident {
        title: "Somebody else’s lock set free",
        description: "A report, with steps to reproduce it: A outlasts its lock of 10 s, B gets it, and \
                A deletes the key, which by then is B’s. C comes in beside B. In the run A has \
                written in time and only releases late, to show that alone.",
        reference: Reference {
            label: "laravel#26213",
            url: "https://github.com/laravel/framework/issues/26213",
        },
        year: 2018,
        kind: ReportKind::Test,
        query: "service=redis&scenario=custom&lease=10&work=5&clients=3&seed=3&faults=pause:A:write~0.01:7&release=naive",
        remedy: "Delete only one’s own key, as Laravel does since 5.8. C has to wait.",
        remedy_query: "service=redis&scenario=custom&lease=10&work=5&clients=3&seed=3&faults=pause:A:write~0.01:7",
    },
    Incident {
        title: "A dead lock revived",
        description: "A script deletes a client’s key and lets another in, yet the first can extend its \
                lock. In the run, with one Redis and our lengths, a failover loses the key. A \
                freezes for 3 s, extends what is gone, and writes.",
        reference: Reference {
            label: "redlock-rb#36",
            url: "https://github.com/leandromoreira/redlock-rb/issues/36",
        },
        year: 2016,
        kind: ReportKind::Test,
        query: "service=redis&scenario=custom&renew=on&abort=on&faults=failover:service:acquired,pause:A:work~0.25:3&extend=naive",
        remedy: "Extend only one’s own key. A hears that it is gone, and stops. That both had the \
                 lock at first is the failover’s doing.",
        remedy_query: "service=redis&scenario=custom&renew=on&abort=on&faults=failover:service:acquired,pause:A:work~0.25:3",
    },
    Incident {
        title: "Redis out of reach, the database not",
        description: "A worker loses Redis, but not the database. After 30 s its lock is \
                gone, and a second worker writes as well. In the run A is cut off for 60 s, our \
                figure, and its write lands on B’s.",
        reference: Reference {
            label: "redisson#3636",
            url: "https://github.com/redisson/redisson/issues/3636",
        },
        year: 2021,
        kind: ReportKind::Question,
        query: "service=redis&scenario=partition&lease=30&pause=60",
        remedy: "Count the holders, and let the database compare the numbers. Redisson has had \
                 such a lock since 2022.",
        remedy_query: "service=redis&scenario=partition&storage=fencing&lease=30&pause=60&token=incr",
    },
    Incident {
        title: "Unplugged",
        description: "One client takes a ZooKeeper lock, and its network is unplugged until its \
                session has ended. A second gets the lock, and the first goes on undisturbed. \
                Our lengths: a session of 5 s, 8 s without network.",
        reference: Reference {
            label: "curator#727",
            url: "https://github.com/apache/curator/issues/727",
        },
        year: 2015,
        kind: ReportKind::Test,
        query: "service=zookeeper&scenario=partition",
        remedy: "Treat “disconnected” as lost, as Curator advises. A hears it after two thirds of \
                 the session, before B can have the lock.",
        remedy_query: "service=zookeeper&scenario=partition&abort=on",
    },
    Incident {
        title: "Ninety seconds too long",
        description: "A test of “consul lock”, with a TTL and a lock-delay of 15 s each. The second \
                node has the lock after 30 s, but the first one’s child process is told to stop \
                only 90 s later. Chubby, whose lock-delay inspired Consul’s, stands in for it.",
        reference: Reference {
            label: "consul#9788",
            url: "https://github.com/hashicorp/consul/issues/9788",
        },
        year: 2021,
        kind: ReportKind::Test,
        query: "service=chubby&scenario=partition&lease=15&pause=120&lock-delay=15",
        remedy: "Stop when the session is in doubt, after 15 s. The lock-delay leaves A as long \
                 again to wind up.",
        remedy_query: "service=chubby&scenario=partition&lease=15&pause=120&abort=on&lock-delay=15",
    },
    Incident {
        title: "A failover forgets the lock",
        description: "Redis fails over before a lock’s key has been copied. The promoted \
                replica grants the lock again, and two schedulers do the same work. In the run, \
                with our lengths, A’s update is lost.",
        reference: Reference {
            label: "redbeat#163",
            url: "https://github.com/sibson/redbeat/issues/163",
        },
        year: 2020,
        kind: ReportKind::Warning,
        query: "service=redis&scenario=failover",
        remedy: "A lock from etcd, where a majority stores each grant. The next leader knows of \
                 A’s lock and lease.",
        remedy_query: "scenario=failover",
    },
    Incident {
        title: "A clock some days ahead",
        description: "No lock was involved: ntpdate set a clock some days ahead, and timeouts of Redis \
                fired far too early. But a lock’s key ends by the wall clock too. In the run that \
                jumps by two days, our figure, and B comes in beside A.",
        reference: Reference {
            label: "redis#416",
            url: "https://github.com/redis/redis/issues/416",
        },
        year: 2012,
        kind: ReportKind::Warning,
        query: "service=redis&scenario=custom&faults=jump:redis1:acquired:48h",
        remedy: "Slew the clock. It gains next to nothing while A has the lock. (Two days would take eleven years.)",
        remedy_query: "service=redis&scenario=custom&faults=jump:redis1:acquired:48h&clock=slew",
    },
    Incident {
        title: "A waiter whose session has ended",
        description: "A case made for etcd: one client has the lock for 20 s, another waits with a \
                lease of 5 s. That ends, and when its turn comes, it is told that it has the \
                lock. In the run A renews, B sleeps in the queue for 16 s, and writes over C’s \
                data.",
        reference: Reference {
            label: "etcd#9921",
            url: "https://github.com/etcd-io/etcd/issues/9921",
        },
        year: 2018,
        kind: ReportKind::Test,
        query: "scenario=custom&renew=on&work=20&clients=3&faults=pause:B:5:16&recheck=off",
        remedy: "Look for one’s own key first, as etcd does now: B has none and stops.",
        remedy_query: "scenario=custom&renew=on&work=20&clients=3&faults=pause:B:5:16",
    },
];
