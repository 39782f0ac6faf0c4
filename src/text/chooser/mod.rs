//! Which lock, and which check? A recommendation for a reader's own system, with the lines of code
//! that make the storage check.

mod highlight;
mod system;

pub use highlight::{Syntax, highlight};
pub use system::{Have, Stake, Store, System};

use super::phrases::seconds;
use crate::link::{Ask, Params, Query, Scenario, ranges};
use crate::sim::{ClientId, Duration, Policy, ServiceKind, WorkloadKind};

/// What we recommend for a system.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Advice {
    /// The recommendation.
    pub says: String,
    /// The reason for it.
    pub why: &'static str,
    /// A run that shows it. Every run has a lock, so advice without a lock has no run.
    pub run: Option<Params>,
    /// A whole source file to copy. It is empty if the service brings all that is needed.
    pub code: String,
    /// What else to know about the code.
    pub note: String,
}

impl Advice {
    /// A warning, if the code does not renew its lease and the reader's work outlasts that.
    pub fn warning(&self, reader: &Params) -> Option<String> {
        let work = reader.work_of_a();
        let run = self
            .run
            .filter(|run| run.profile().has_lease() && !run.has_renewals() && run.lease <= work)?;
        Some(format!(
            "Raise the lease before you use this code. It does not renew its {}, and your work takes {}.",
            seconds(run.lease),
            seconds(work)
        ))
    }

    /// The link that asks how long the lease of this lock should be, with the reader's own numbers.
    pub fn lease_question(&self, reader: &Params) -> Option<Query> {
        let (lease, work) = (reader.lease, reader.work_of_a());
        let pause = if reader.is_pause_work() { Duration::ZERO } else { reader.pause };
        let mut query = Query {
            params: Params {
                lease,
                work,
                pause,
                ..self.run.filter(|it| it.profile().has_lease())?
            },
            ..Query::default()
        };
        query.view.ask = Ask::parse("lease");
        Some(query)
    }
}

/// The lease for [`choose`]: the reader's, or twice the work and the freeze if their lock has none.
pub fn timeout(have: Have, params: &Params) -> Duration {
    let own =
        params.lease.finite().filter(|_| params.profile().has_lease() && have != Have::Postgres);
    let ample = ((params.work + params.pause) * 2).round_up(Duration::from_secs(1));
    own.unwrap_or(ample.clamp(*ranges::LEASE.start(), *ranges::LEASE.end()))
}

/// Recommends a lock and a check. The code has the reader's lease, rounded up to its library's unit.
pub fn choose(system: System, lease: Duration) -> Advice {
    let Recipe { lock, check, libraries, template } = recipe(system);
    let unit = if template.contains("LEASE_SECONDS") { 1000 } else { 1 };
    // No recipe takes a lock without expiry.
    let lease =
        lease.finite().unwrap_or(Params::default().lease).round_up(Duration::from_millis(unit));
    let code = template
        .replace("LEASE_SECONDS", &lease.to_string())
        .replace("LEASE_MILLIS", &lease.as_millis().to_string());
    let run = lock.service().map(|service| match system.harm {
        Stake::Time => repeated_job(example(service, check, lease)),
        Stake::Data => example(service, check, lease),
    });
    let Reasoning { says, why, caveat } = reasoning(system, lock);
    let granted = run.map_or(lease, |run| run.profile().granted_lease);
    let about_lock = match lock {
        Have::Redis => " If Redis is down, the code works without the lock.".into(),
        Have::ZooKeeper if granted < lease => format!(
            " By default, ZooKeeper cuts your lease to {}. Set maxSessionTimeout={} on its servers.",
            seconds(granted),
            lease.as_millis()
        ),
        Have::Postgres => {
            format!(
                " Here PostgreSQL ends a transaction that is silent for {}. Keep that above your work. The limits above leave this timeout out.",
                seconds(lease)
            )
        }
        Have::Etcd | Have::ZooKeeper if granted > lease => {
            format!(" By default, {} raises your lease to {}.", lock.says(), seconds(granted))
        }
        Have::Etcd | Have::ZooKeeper | Have::Kubernetes | Have::Consul | Have::None => {
            String::new()
        }
    };
    Advice { says, why, run, code, note: format!("In {libraries}.{about_lock} {caveat}") }
}

/// Some code, with the lock that it takes and the check that it asks of the storage.
struct Recipe {
    lock: Have,
    check: Policy,
    libraries: &'static str,
    template: String,
}

fn recipe(System { harm, have, target }: System) -> Recipe {
    macro_rules! recipe {
        ($lock:ident, $check:ident, $libraries:literal, $($file:literal),+) => {
            Recipe {
                lock: Have::$lock,
                check: Policy::$check,
                libraries: $libraries,
                template: [$(include_str!(concat!("snippets/", $file))),+].join("\n"),
            }
        };
    }
    let built_in =
        |libraries| Recipe { lock: have, check: Policy::Any, libraries, template: String::new() };
    match (harm, have, target) {
        (Stake::Time, Have::Kubernetes, _) => built_in("Go, use the leader election of client-go"),
        (Stake::Time, Have::Consul, _) => built_in("a shell, start your job with “consul lock”"),
        (Stake::Time, Have::Postgres, _) => recipe!(Postgres, Any, "Python", "postgres-try.py"),
        (Stake::Data, Have::Postgres, Store::Sql) => {
            recipe!(Postgres, Transaction, "Python", "postgres-sql.py")
        }
        (Stake::Time, Have::Etcd, _) => recipe!(Etcd, Any, "Go", "etcd-try.go"),
        (Stake::Time, Have::ZooKeeper, _) => {
            recipe!(ZooKeeper, Any, "Java, with Curator", "zookeeper-try.java")
        }
        (Stake::Time, Have::Redis | Have::None, _) => {
            recipe!(Redis, Any, "Python", "redis-lock.py", "redis-try.py")
        }
        (Stake::Data, _, Store::Other) => recipe!(None, Any, "Python", "idempotent.py"),
        (Stake::Data, _, Store::Etcd) => recipe!(Etcd, Fencing, "Go", "etcd-txn.go"),
        (Stake::Data, Have::Etcd, Store::Sql) => {
            recipe!(Etcd, Fencing, "Go, for PostgreSQL", "etcd-sql.go")
        }
        (Stake::Data, Have::Etcd, Store::Dynamo) => recipe!(Etcd, Fencing, "Go", "etcd-dynamo.go"),
        (Stake::Data, Have::ZooKeeper, Store::Sql) => {
            recipe!(ZooKeeper, Fencing, "Java, with Curator, for PostgreSQL", "zookeeper-sql.java")
        }
        (Stake::Data, Have::ZooKeeper, Store::Dynamo) => {
            recipe!(ZooKeeper, Fencing, "Python", "zookeeper-dynamo.py")
        }
        (Stake::Data, Have::Redis, Store::Sql) => recipe!(
            Redis,
            Conditional,
            "Python, for PostgreSQL",
            "sql-version.py",
            "redis-lock.py",
            "redis-wait.py"
        ),
        (Stake::Data, Have::Redis, Store::Dynamo) => recipe!(
            Redis,
            Conditional,
            "Python",
            "dynamo-version.py",
            "redis-lock.py",
            "redis-wait.py"
        ),
        (Stake::Data, Have::Redis, Store::S3) => {
            recipe!(Redis, Conditional, "Python", "s3-version.py", "redis-lock.py", "redis-wait.py")
        }
        (Stake::Data, Have::Kubernetes | Have::Consul | Have::None, Store::Sql) => {
            recipe!(None, Conditional, "Python, for PostgreSQL", "sql-version.py", "again.py")
        }
        (
            Stake::Data,
            Have::Postgres | Have::Kubernetes | Have::Consul | Have::None,
            Store::Dynamo,
        ) => {
            recipe!(None, Conditional, "Python", "dynamo-version.py", "again.py")
        }
        (
            Stake::Data,
            Have::Etcd
            | Have::ZooKeeper
            | Have::Postgres
            | Have::Kubernetes
            | Have::Consul
            | Have::None,
            Store::S3,
        ) => {
            recipe!(None, Conditional, "Python", "s3-version.py", "again.py")
        }
    }
}

/// The words of a recommendation.
struct Reasoning {
    says: String,
    why: &'static str,
    caveat: &'static str,
}

fn reasoning(system: System, lock: Have) -> Reasoning {
    let caveat = "Every client that writes this data has to check. The work itself can still run \
                  twice, so a payment in it needs an idempotency key.";
    let reasoned = |says, why, caveat| Reasoning { says, why, caveat };
    let (name, is_kept) = (lock.says(), lock == system.have);
    let checked_by = |storage: &str| match lock {
        Have::Etcd | Have::ZooKeeper => reasoned(
            format!("Keep {name}, and let {storage} check the token."),
            "For a moment, two clients can think that they have the lock. The token tells the \
             storage which one is newer.",
            caveat,
        ),
        Have::Redis => reasoned(
            format!("Keep Redis, and let {storage} check the version."),
            "A client that has read an old version is refused, and begins again. The Redis lock \
             only saves work.",
            caveat,
        ),
        Have::Postgres => reasoned(
            "Keep PostgreSQL, and lock and write in one transaction.".into(),
            "If the session ends, the lock is gone and the write cannot commit. This also works behind PgBouncer.",
            caveat,
        ),
        Have::Kubernetes | Have::Consul | Have::None => reasoned(
            format!("You need no lock. Let {storage} check the version."),
            "A client that has read an old version is refused, and begins again. A lock would \
             only save work.",
            caveat,
        ),
    };
    match (system.harm, system.target) {
        (Stake::Time, _) => reasoned(
            match is_kept {
                true => format!("Your {name} is enough."),
                false => format!("One {name} server is enough."),
            },
            "The lock usually stops a second client from making the same report. Now and then, two \
             will work at once. The picture shows what that would do to data.",
            "If a second client could damage data or pay twice, change the first answer.",
        ),
        (Stake::Data, Store::Sql) => checked_by("the database"),
        (Stake::Data, Store::Dynamo | Store::S3) => checked_by(system.target.says()),
        (Stake::Data, Store::Etcd) => reasoned(
            match is_kept {
                true => "Keep etcd, and write in a transaction.".into(),
                false => "Take the lock from etcd too, and write in a transaction.".into(),
            },
            "etcd then writes only if your lock still exists. It checks and writes in one step.",
            caveat,
        ),
        (Stake::Data, Store::Other) => reasoned(
            "No lock can make this safe.".into(),
            "A frozen client can send its request after its lease is over. Make the second request \
             harmless: many services accept an idempotency key, and process each key once.",
            "No idempotency key? Take a lock from etcd or ZooKeeper, with a long lease. Damage is \
             then rare, but still possible.",
        ),
    }
}

/// A run in which A freezes for long enough that B takes the lock and writes.
fn example(service: ServiceKind, storage: Policy, lease: Duration) -> Params {
    // The code leaves its token when it reads, and begins again after an old version.
    let (mark, again) = (storage == Policy::Fencing, storage == Policy::Conditional);
    let params = Params {
        service,
        storage,
        fence_reads: mark,
        retry_job: again,
        lease,
        ..Params::default()
    };
    if !params.profile().has_lease() {
        // The code's timeout ends the session of a client that is still at work.
        return Params { scenario: Scenario::Revoke, work: Duration::from_secs(2), ..params };
    }
    let takeover = params.profile().finite_lease()
        + params.setup().handover().saturating_sub(Duration::from_secs(2));
    Params { pause: (takeover + Duration::from_secs(6)).min(*ranges::PAUSE.end()), ..params }
}

/// The same freeze in a scheduled job. B tries when A's lease is over, and does the job too.
fn repeated_job(freeze: Params) -> Params {
    // A waiter that times the lease itself cannot take over at its first try. Its timer is late instead.
    let freeze = if freeze.profile().is_timed_by_waiters() {
        Params { scenario: Scenario::Late, ..freeze }
    } else {
        freeze
    };
    let starts =
        freeze.starts.with(ClientId::B, freeze.pause.saturating_sub(Duration::from_secs(3)));
    let every = (freeze.pause * 2).clamp(freeze.every, *ranges::EVERY.end());
    Params { workload: WorkloadKind::Cron, starts, every, ..freeze }
}
