//! The page of symptoms: from an error text or a complaint to its cause and its fix.

use askama::Template;

use super::incidents::{INCIDENTS, Incident};
use crate::analysis::{Run, explain};
use crate::conformance::clients::Case;
use crate::library::{Library, Message};
use crate::link::Query;
use crate::text::library::cause_name;
use crate::text::{Verdict, verdict};

/// Something that people see when their lock fails.
pub struct Symptom {
    /// Its anchor on the page.
    pub id: &'static str,
    /// The complaint, in words that people search for.
    pub title: &'static str,
    /// Messages of programs without an entry in `library`. Those with one name their symptom.
    pub other_messages: &'static [&'static str],
    /// The usual cause.
    pub cause: &'static str,
    /// The query of a run that shows it.
    pub run: &'static str,
    /// Each fix with its price, and the query of its run.
    pub fixes: &'static [(&'static str, &'static str)],
    /// The labels of the [`INCIDENTS`] that belong here.
    pub incidents: &'static [&'static str],
    /// More reports, as paths on GitHub.
    pub reports: &'static [&'static str],
}

impl Symptom {
    /// The messages that libraries print for it.
    fn library_messages(&self) -> impl Iterator<Item = (&'static Library, &'static Message)> {
        let all =
            Library::all().flat_map(|library| library.messages.iter().map(move |it| (library, it)));
        all.filter(|(_, message)| message.symptom == self.id)
    }

    fn rebuilt(&self) -> impl Iterator<Item = &'static Incident> {
        INCIDENTS.iter().filter(|incident| self.incidents.contains(&incident.reference.label))
    }
}

/// All of them, as a page.
#[derive(Template)]
#[template(path = "symptoms.html")]
pub struct Symptoms<'a> {
    /// The real runs, which show what brings each message about.
    pub record: &'a [Case],
}

impl Symptoms<'_> {
    /// For each kind of fault after which a library has printed a message: its name, and the link of
    /// the first such case.
    fn causes(&self, library: &Library, message: &Message) -> Vec<(&'static str, String)> {
        let mut causes = Vec::new();
        for case in self.record.iter().filter(|it| it.line_with(message).is_some()) {
            let params = case.params();
            let cause = cause_name(params.setup().faults.first().map(|fault| fault.kind));
            if params.library() == Some(library) && causes.iter().all(|(known, _)| *known != cause)
            {
                causes.push((cause, Query::from(params).print()));
            }
        }
        causes
    }
}

fn verdict_of(query: &str) -> Verdict {
    let run = Run::of(Query::parse(query).0.params);
    verdict(&run, &explain(&run))
}

/// All symptoms. The model says how each run ends.
pub static SYMPTOMS: &[Symptom] = &[
    Symptom {
        id: "leader-election-lost",
        title: "My Kubernetes operator restarts when the API server is away",
        // controller-runtime and the components of Kubernetes end with these.
        other_messages: &["leader election lost", "leaderelection lost"],
        cause: "The leader could not renew its Lease within RenewDeadline, so it stopped on purpose. The default is 10 s. A restart of the control plane can take longer.",
        run: "library=client-go&scenario=outage&pause=60",
        fixes: &[(
            "Raise RenewDeadline to twice your longest outage, since a request that hangs uses up half of it. Raise LeaseDuration with it: 2 min 10 s and 2 min 20 s cover one minute. The price: after a crash, the takeover takes about as long as the lease.",
            "library=client-go&scenario=outage&lease=140&pause=60&deadline=130",
        )],
        incidents: &[],
        reports: &["Mellanox/network-operator/pull/3256", "rabbitmq/cluster-operator/issues/1083"],
    },
    Symptom {
        id: "primary-demoted",
        title: "Patroni demotes a healthy primary when etcd is away",
        other_messages: &[],
        cause: "The primary could not renew its leader key within retry_timeout, so it stopped taking writes on purpose. The default is 10 s. If your settings break its rule, Patroni warns and lowers them.",
        run: "library=patroni&scenario=outage&pause=19",
        fixes: &[(
            "Raise retry_timeout to 4 s above your longest outage, and keep ttl at least loop_wait + 2 × retry_timeout. The price: after a crash, the takeover takes about as long as the ttl.",
            "library=patroni&scenario=outage&lease=60&pause=19&deadline=25",
        )],
        incidents: &[],
        reports: &["patroni/patroni/issues/1195", "patroni/patroni/issues/2167"],
    },
    Symptom {
        id: "waiter-gives-up",
        title: "Acquiring fails after a few seconds, though nothing is broken (Redlock, redsync)",
        other_messages: &[],
        cause: "The holder worked for longer than the waiter tried. node-redlock gives up after about 2 s, and redsync after about 5 s. Both use the same words if a release finds the lock gone.",
        run: "library=node-redlock&scenario=normal&work=3",
        fixes: &[(
            "Allow enough tries for your longest wait, here a retryCount of 30. The price: a waiter needs longer to report a lock that is stuck.",
            "library=node-redlock&scenario=normal&work=3&tries=31",
        )],
        incidents: &[],
        reports: &["mike-marcacci/node-redlock/issues/168", "mike-marcacci/node-redlock/issues/51"],
    },
    Symptom {
        id: "job-ran-twice",
        title: "A scheduled job ran twice, on two instances (ShedLock, Spring, Laravel, cron)",
        other_messages: &[],
        cause: "The first instance finished and released the lock. The second timer fired a little later, and found it free. So e-mails or invoices were sent twice, though the jobs never overlapped.",
        run: "library=shedlock&scenario=late&pause=2",
        fixes: &[
            (
                "Set lockAtLeastFor above the largest gap between your timers, here to 5 min. Keep lockAtMostFor above the work, and turn on usingDbTime(). The price: the job cannot run again during that time.",
                "library=shedlock&scenario=late&pause=2&hold=300&dbtime=on",
            ),
            (
                "In Laravel, add onOneServer(). It takes a lock for each due minute, and does not release it. All servers need the same cache.",
                "library=laravel&scenario=late&pause=2&once=on",
            ),
            (
                "Send an idempotency key, so that the receiver drops the second message. This works however late a timer is.",
                "library=shedlock&scenario=late&storage=idempotent&pause=2",
            ),
        ],
        incidents: &[],
        reports: &["lukas-krecan/ShedLock/issues/8", "lukas-krecan/ShedLock/issues/231"],
    },
    Symptom {
        id: "lock-not-owned",
        title: "The release fails, because the work took longer than the timeout",
        other_messages: &[],
        cause: "The Redis lock expired during the work, and another worker could get in. The error comes only at the release, after the harm. Here the work takes 40 s, and the timeout is 30 s. With Redisson, it mostly means a lease time below the work; unlocking from another thread gives the same error.",
        run: "library=redis-py&scenario=normal&lease=30&work=40",
        fixes: &[
            (
                "Set the timeout above your longest work plus your longest freeze, here to 60 s. The price: after a crash, the others wait that long.",
                "library=redis-py&scenario=normal&lease=60&work=40",
            ),
            (
                "Or renew the lock during the work, in redis-py with reacquire(). This does not help against a freeze.",
                "library=redis-py&scenario=normal&lease=30&renew=on&work=40",
            ),
        ],
        incidents: &["redsync#6", "ShedLock#1502"],
        reports: &["dimagi/commcare-hq/pull/10749"],
    },
    Symptom {
        id: "pgbouncer",
        title: "A PostgreSQL advisory lock behind PgBouncer lets two workers in, or is never released",
        other_messages: &["you don't own a lock of type ExclusiveLock"],
        cause: "In transaction mode, the lock belongs to a connection of the pool. Another worker on that connection gets the lock too. An unlock on another connection frees nothing.",
        run: "service=postgres&scenario=normal&pool=transaction",
        fixes: &[
            (
                "Use pg_advisory_xact_lock, and write in the same transaction. The price: that transaction stays open during the work, and a frozen worker blocks the others.",
                "service=postgres&scenario=normal&storage=transaction&pool=transaction",
            ),
            (
                "Or take the lock on a direct connection, or in session mode. The price: one connection for each worker.",
                "service=postgres&scenario=normal",
            ),
        ],
        incidents: &[],
        reports: &["goauthentik/authentik/issues/23876", "alphagov/govuk-puppet/pull/7920"],
    },
    Symptom {
        id: "job-stopped",
        title: "A scheduled job has not run since a deploy or a crash (Laravel, withoutOverlapping)",
        other_messages: &[],
        cause: "The job was killed while it had the lock. Every later run is skipped until the lock expires. Laravel’s default is 24 h.",
        run: "library=laravel&scenario=crash&every=10m",
        fixes: &[(
            "Set the expiry a little above your longest work, here to 5 min. The price: a job that takes longer can overlap with the next one.",
            "library=laravel&scenario=crash&lease=300&every=10m",
        )],
        incidents: &[],
        reports: &["laravel/framework/issues/36964", "laravel/framework/pull/40135"],
    },
    Symptom {
        id: "stuck",
        title: "The lock is stuck: a watchdog renews it for ever (Redisson, deadlock)",
        other_messages: &[],
        cause: "The work hangs, but the library renews the lock from another thread. Everybody else waits until that process ends.",
        run: "library=redisson&scenario=hang",
        fixes: &[(
            "Give the lock a lease time. That turns the watchdog off. The price: work that takes longer loses the lock.",
            "library=redisson&scenario=hang&renew=off",
        )],
        incidents: &[],
        reports: &["redisson/redisson/issues/1626", "redisson/redisson/issues/5115"],
    },
    Symptom {
        id: "renewal-failed",
        title: "The lock expired although it is renewed",
        other_messages: &[],
        cause: "The holder could not reach the lock service for a whole lease, and worked on.  It could still reach its database. node-redlock also refuses to extend a lock for which it has waited longer than its duration.",
        run: "library=redisson&scenario=partition&pause=60",
        fixes: &[(
            "Stop the work when no renewal has got through for a lease. The price: that work has to be done again.",
            "library=redisson&scenario=partition&pause=60&obey=on",
        )],
        incidents: &["redisson#5698", "redisson#3636", "curator#727", "consul#9788"],
        reports: &[],
    },
    Symptom {
        id: "session-expired",
        title: "The session expired after a long pause (ZooKeeper, etcd, Consul)",
        other_messages: &["Session has expired", "Lock lost, killing child"],
        cause: "A garbage collection or a suspended machine froze the client and its renewals. It can write once more before it notices.",
        run: "library=curator&pause=50",
        fixes: &[(
            "Let the storage check a fencing token, on reads and writes. The price: the late client has to start over.",
            "library=curator&storage=fencing&mark=on&pause=50",
        )],
        incidents: &["bigdata#25", "redbeat#218", "etcd#11457", "etcd#9921"],
        reports: &[],
    },
    Symptom {
        id: "two-holders",
        title: "Two clients have a Redis lock at once, after a failover or a clock jump",
        other_messages: &[],
        cause: "Redis lost the key before its time. A replica had not copied it yet, or the server’s clock jumped past its expiry.",
        run: "service=redis&scenario=failover",
        fixes: &[(
            "Write only if the version that you read is still there. The price: one of the two has to try again.",
            "service=redis&scenario=failover&storage=conditional",
        )],
        incidents: &["redbeat#163", "redis#416", "redlock-rb#36"],
        reports: &[],
    },
    Symptom {
        id: "foreign-release",
        title: "One client released another client’s lock",
        other_messages: &[],
        cause: "A late client deleted the key without checking its owner. That let a third client in beside the second.",
        run: "service=redis&scenario=custom&lease=10&work=5&clients=3&seed=3&faults=pause:A:write~0.01:7&release=naive",
        fixes: &[(
            "Store a random value in the key. Compare it and delete the key in one script.",
            "service=redis&scenario=custom&lease=10&work=5&clients=3&seed=3&faults=pause:A:write~0.01:7",
        )],
        incidents: &["laravel#26213"],
        reports: &[],
    },
];
