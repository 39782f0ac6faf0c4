//! The cases in which clients update a real PostgreSQL row, and the SQL that they use.

use std::collections::BTreeMap;

use locksim_model::{ServiceKind, StorageCheck};
use locksim_params::Query;

use crate::clients::Case;

/// The recipes that *Check my lock* prints. Each has a migration, a read and a write.
const FENCING_RECIPE: &str = include_str!("../../check/src/text/recipes/fencing.sql");
const VERSION_RECIPE: &str = include_str!("../../check/src/text/recipes/version.sql");

const UNCHECKED_SQL: &str = "SELECT body FROM report WHERE id = :id;
    UPDATE report SET body = :body WHERE id = :id";
const LOCK_VALUE_SQL: &str = "UPDATE report SET holder = :holder WHERE id = :id RETURNING body;
    UPDATE report SET body = :body WHERE id = :id AND holder = :holder";

/// Returns the SQL that creates the table `report` and applies the recipes’ migrations.
pub fn schema() -> String {
    let lines = FENCING_RECIPE.lines().chain(VERSION_RECIPE.lines());
    let migrations =
        lines.filter_map(|line| line.strip_prefix("-- ")).filter(|line| line.starts_with("ALTER"));
    let table = "CREATE TABLE report (id serial, body text DEFAULT '', holder text);";
    [table].into_iter().chain(migrations).collect()
}

/// The SQL of one update, with parameters such as `:token`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Statements {
    /// The statement that returns the body and, for compare-and-set, the version.
    pub read: String,
    /// The statement that updates one row, or none if the check rejects the write.
    pub write: String,
}

impl Statements {
    /// Returns the statements that implement `check`, or `None` if one row cannot implement it.
    pub fn of(check: StorageCheck) -> Option<Statements> {
        let (reads, writes) = match check {
            StorageCheck::Fencing { validates_with_service: true, .. }
            | StorageCheck::IdempotencyKey
            | StorageCheck::Transaction => return None,
            StorageCheck::Unchecked => (UNCHECKED_SQL, UNCHECKED_SQL),
            StorageCheck::Fencing { on_reads: false, .. } => (UNCHECKED_SQL, FENCING_RECIPE),
            StorageCheck::Fencing { on_reads: true, .. } => (FENCING_RECIPE, FENCING_RECIPE),
            StorageCheck::Conditional => (VERSION_RECIPE, VERSION_RECIPE),
            StorageCheck::LockValue => (LOCK_VALUE_SQL, LOCK_VALUE_SQL),
        };
        Some(Statements { read: nth_statement(reads, 0)?, write: nth_statement(writes, 1)? })
    }
}

fn nth_statement(sql: &str, index: usize) -> Option<String> {
    let code: Vec<&str> = sql.lines().filter(|line| !line.starts_with("--")).collect();
    code.join(" ").split(';').nth(index).map(|statement| statement.trim().into())
}

/// A service that is tested with real storage. All strings are parts of a query.
pub struct TestedService {
    /// The lock service.
    pub service: ServiceKind,
    library: &'static str,
    check: &'static str,
    delayed_write: &'static str,
    failover: &'static str,
    clock_jump: &'static str,
}

const COMMON_QUERY: &str = "lease=5&work=1&latency=5&scenario=custom&starts=0,0.7";

/// A sender that renews its lease loses the lock only if something else happens to it.
const DELAY_AND_CRASH: &str = "faults=delay:A-storage:write:10,crash:A:write~0.3";
const DELAY: &str = "faults=delay:A-storage:write:10";
const JUMP: &str = "work=3&faults=jump:service:work:8";

/// The services that are tested with real storage.
pub const SERVICES: [TestedService; 4] = [
    TestedService {
        service: ServiceKind::Etcd,
        library: "library=etcd",
        check: "storage=fencing",
        delayed_write: DELAY_AND_CRASH,
        failover: "lease=10&work=6&faults=failover:service:1",
        clock_jump: JUMP,
    },
    TestedService {
        service: ServiceKind::ZooKeeper,
        library: "library=curator",
        check: "storage=fencing",
        delayed_write: DELAY_AND_CRASH,
        failover: "lease=10&work=6&faults=failover:service:1",
        clock_jump: JUMP,
    },
    TestedService {
        service: ServiceKind::Redis,
        library: "library=redis-py",
        check: "storage=conditional",
        delayed_write: DELAY,
        failover: "work=3&lag=1000&faults=failover:service:work",
        clock_jump: JUMP,
    },
    TestedService {
        service: ServiceKind::Redlock,
        library: "library=redsync&nodes=5&tries=200",
        check: "storage=conditional",
        delayed_write: DELAY,
        // By default, A would wait for the unreachable servers until its lease had expired.
        failover: "work=3&starts=0,2&request-timeout=0.5&request-retries=0&faults=partition:A-redis4:0,partition:A-redis5:0,crash:redis3:work:1",
        clock_jump: "work=3&starts=0,2&request-timeout=0.5&request-retries=0&faults=partition:A-redis4:0,partition:A-redis5:0,jump:redis3:work:8",
    },
];

/// One fault, run without and with a storage check.
pub struct CasePair {
    /// The case in which storage accepts every write.
    pub unchecked: Case,
    /// The case with fencing tokens or, if the service has none, with compare-and-set.
    pub checked: Case,
}

impl TestedService {
    /// Returns the cases for each fault, beginning with the long pause.
    pub fn cases(&self) -> [CasePair; 5] {
        [
            ("Long pause", "scenario=pause&pause-at=write&pause=10"),
            ("Short pause", "scenario=pause&pause-at=write&pause=1.5"),
            ("Delayed write", self.delayed_write),
            ("Failover", self.failover),
            ("Clock jump", self.clock_jump),
        ]
        .map(|(title, fault)| CasePair {
            unchecked: case("Real storage without a check", title, &[self.library, fault]),
            checked: case("Real storage with a check", title, &[self.library, fault, self.check]),
        })
    }
}

/// Creates a case from the parts of a query, each of which overrides those before it. It has real
/// storage unless its workload repeats.
pub(crate) fn case(group: &str, title: &str, parts: &[&str]) -> Case {
    let pairs = [COMMON_QUERY].iter().chain(parts).flat_map(|part| part.split('&'));
    let by_key: BTreeMap<_, _> = pairs.map(|pair| (pair.split('=').next(), pair)).collect();
    let (query, notices) = Query::parse(&Vec::from_iter(by_key.into_values()).join("&"));
    debug_assert!(notices.is_empty(), "{title}: {notices:?}");
    let has_storage = !query.run().setup().workload.kind().repeats();
    Case { has_storage, ..Case::from_snippet(group, title, *query.run()) }
}
