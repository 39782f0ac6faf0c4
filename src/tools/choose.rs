//! Which lock, and which check? A recommendation for a reader's own system, with the lines of code
//! that make the storage check.

use crate::link::{Ask, Query};
use crate::show::phrases::seconds;
use crate::sim::choice::choices;
use crate::sim::{Duration, Params, Policy, ServiceKind};

choices! {
    /// What happens if two clients work at once.
    Harm {
        /// Data or payments go wrong.
        Data = "data",
        /// Harmless work is repeated.
        Time = "time",
    }
}

choices! {
    /// What somebody runs already.
    Have {
        /// etcd.
        Etcd = "etcd",
        /// ZooKeeper.
        ZooKeeper = "zookeeper",
        /// Redis.
        Redis = "redis",
        /// None of them.
        None = "none",
    }
}

choices! {
    /// Where the data is.
    Target {
        /// An SQL database.
        Sql = "sql",
        /// DynamoDB.
        Dynamo = "dynamo",
        /// S3, or anything that speaks like it.
        S3 = "s3",
        /// etcd itself.
        Etcd = "etcd",
        /// Something that cannot refuse a write.
        Other = "other",
    }
}

impl Harm {
    /// What happens, at the end of a sentence.
    pub fn says(self) -> &'static str {
        match self {
            Harm::Data => "data or payments go wrong",
            Harm::Time => "harmless work is repeated",
        }
    }
}

impl Have {
    /// Its name.
    pub fn says(self) -> &'static str {
        match self {
            Have::Etcd => "etcd",
            Have::ZooKeeper => "ZooKeeper",
            Have::Redis => "Redis",
            Have::None => "no lock service yet",
        }
    }

    /// What somebody runs who looks at this lock service, if that can be chosen.
    pub fn of(service: ServiceKind) -> Option<Have> {
        match service {
            ServiceKind::Etcd => Some(Have::Etcd),
            ServiceKind::ZooKeeper => Some(Have::ZooKeeper),
            ServiceKind::Redis | ServiceKind::Redlock => Some(Have::Redis),
            ServiceKind::Chubby => None,
        }
    }

    /// The lock service that a run shows for it.
    fn service(self) -> Option<ServiceKind> {
        match self {
            Have::Etcd => Some(ServiceKind::Etcd),
            Have::ZooKeeper => Some(ServiceKind::ZooKeeper),
            Have::Redis => Some(ServiceKind::Redis),
            Have::None => None,
        }
    }
}

impl Target {
    /// Its name.
    pub fn says(self) -> &'static str {
        match self {
            Target::Sql => "an SQL database",
            Target::Dynamo => "DynamoDB",
            Target::S3 => "S3",
            Target::Etcd => "etcd",
            Target::Other => "something that cannot check",
        }
    }
}

/// What somebody says about their system.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct System {
    /// What happens if two clients work at once.
    pub harm: Harm,
    /// What runs already.
    pub have: Have,
    /// Where the data is.
    pub target: Target,
}

impl Default for System {
    fn default() -> System {
        System { harm: Harm::Data, have: Have::Etcd, target: Target::Sql }
    }
}

/// What we recommend for a system.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Advice {
    /// The recommendation.
    pub says: String,
    /// Why.
    pub why: &'static str,
    /// A run that shows it. Every run has a lock, so advice without a lock has no run.
    pub run: Option<Params>,
    /// A whole source file to copy.
    pub code: String,
    /// What else to know about the code.
    pub note: String,
}

impl Advice {
    /// The link that asks how long the lease of this lock should be, with the reader's own numbers.
    pub fn lease_question(&self, reader: &Params) -> Option<Query> {
        let Params { lease, work, pause, .. } = *reader;
        let (work, pause) =
            if reader.is_pause_work() { (pause, Duration::ZERO) } else { (work, pause) };
        let mut query =
            Query { params: Params { lease, work, pause, ..self.run? }, ..Query::default() };
        query.view.ask = Ask::parse("lease");
        Some(query)
    }
}

/// Recommends a lock and a check. The code has the reader's lease, rounded up to its library's unit.
pub fn choose(system: System, lease: Duration) -> Advice {
    let Recipe { lock, check, libraries, template } = recipe(system);
    let unit = if template.contains("LEASE_SECONDS") { 1000 } else { 1 };
    let lease = lease.round_up(Duration::from_millis(unit));
    let code = template
        .replace("LEASE_SECONDS", &lease.to_string())
        .replace("LEASE_MILLIS", &lease.as_millis().to_string());
    let run = lock.service().map(|service| example(service, check, lease));
    let (says, why, caveat) = explain(system, lock);
    let granted = run.map_or(lease, |run| run.profile().granted_lease);
    let about_lock = match lock {
        Have::Redis => " If Redis is down, the code works without the lock.".into(),
        Have::ZooKeeper if granted < lease => format!(
            " By default, ZooKeeper cuts your lease to {}. Set maxSessionTimeout={} on its servers.",
            seconds(granted),
            lease.as_millis()
        ),
        Have::Etcd | Have::ZooKeeper if granted > lease => {
            format!(" By default, {} raises your lease to {}.", lock.says(), seconds(granted))
        }
        Have::Etcd | Have::ZooKeeper | Have::None => String::new(),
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
    match (harm, have, target) {
        (Harm::Time, Have::Etcd, _) => recipe!(Etcd, Any, "Go", "etcd-try.go"),
        (Harm::Time, Have::ZooKeeper, _) => {
            recipe!(ZooKeeper, Any, "Java, with Curator", "zookeeper-try.java")
        }
        (Harm::Time, Have::Redis | Have::None, _) => {
            recipe!(Redis, Any, "Python", "redis-lock.py", "redis-try.py")
        }
        (Harm::Data, _, Target::Other) => recipe!(None, Any, "Python", "idempotent.py"),
        (Harm::Data, _, Target::Etcd) => recipe!(Etcd, Fencing, "Go", "etcd-txn.go"),
        (Harm::Data, Have::Etcd, Target::Sql) => {
            recipe!(Etcd, Fencing, "Go, for PostgreSQL", "etcd-sql.go")
        }
        (Harm::Data, Have::Etcd, Target::Dynamo) => recipe!(Etcd, Fencing, "Go", "etcd-dynamo.go"),
        (Harm::Data, Have::ZooKeeper, Target::Sql) => {
            recipe!(ZooKeeper, Fencing, "Java, with Curator, for PostgreSQL", "zookeeper-sql.java")
        }
        (Harm::Data, Have::ZooKeeper, Target::Dynamo) => {
            recipe!(ZooKeeper, Fencing, "Python", "zookeeper-dynamo.py")
        }
        (Harm::Data, Have::Redis, Target::Sql) => recipe!(
            Redis,
            Conditional,
            "Python, for PostgreSQL",
            "sql-version.py",
            "redis-lock.py",
            "redis-wait.py"
        ),
        (Harm::Data, Have::Redis, Target::Dynamo) => recipe!(
            Redis,
            Conditional,
            "Python",
            "dynamo-version.py",
            "redis-lock.py",
            "redis-wait.py"
        ),
        (Harm::Data, Have::Redis, Target::S3) => {
            recipe!(Redis, Conditional, "Python", "s3-version.py", "redis-lock.py", "redis-wait.py")
        }
        (Harm::Data, Have::None, Target::Sql) => {
            recipe!(None, Conditional, "Python, for PostgreSQL", "sql-version.py", "again.py")
        }
        (Harm::Data, Have::None, Target::Dynamo) => {
            recipe!(None, Conditional, "Python", "dynamo-version.py", "again.py")
        }
        (Harm::Data, Have::Etcd | Have::ZooKeeper | Have::None, Target::S3) => {
            recipe!(None, Conditional, "Python", "s3-version.py", "again.py")
        }
    }
}

/// The recommendation, its reason and its caveat.
fn explain(system: System, lock: Have) -> (String, &'static str, &'static str) {
    let caveat = "Every client that writes this data has to check. The work itself can still run \
                  twice, so a payment in it needs an idempotency key.";
    let (name, is_kept) = (lock.says(), lock == system.have);
    let checked_by = |storage: &str| match lock {
        Have::Etcd | Have::ZooKeeper => (
            format!("Keep {name}, and let {storage} check the token."),
            "For a moment, two clients can think that they have the lock. The token tells the \
             storage which one is newer.",
            caveat,
        ),
        Have::Redis => (
            format!("Keep Redis, and let {storage} check the version."),
            "A client that has read an old version is refused, and begins again. The Redis lock \
             only saves work.",
            caveat,
        ),
        Have::None => (
            format!("You need no lock. Let {storage} check the version."),
            "A client that has read an old version is refused, and begins again. A lock would \
             only save work.",
            caveat,
        ),
    };
    match (system.harm, system.target) {
        (Harm::Time, _) => (
            match is_kept {
                true => format!("Your {name} is enough."),
                false => format!("One {name} server is enough."),
            },
            "The lock usually stops a second client from making the same report. Now and then, two \
             will work at once. The picture shows what that would do to data.",
            "If a second client could damage data or pay twice, change the first answer.",
        ),
        (Harm::Data, Target::Sql) => checked_by("the database"),
        (Harm::Data, Target::Dynamo | Target::S3) => checked_by(system.target.says()),
        (Harm::Data, Target::Etcd) => (
            match is_kept {
                true => "Keep etcd, and write in a transaction.".into(),
                false => "Take the lock from etcd too, and write in a transaction.".into(),
            },
            "etcd then writes only if your lock still exists. It checks and writes in one step.",
            caveat,
        ),
        (Harm::Data, Target::Other) => (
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
    Params { pause: params.profile().granted_lease + Duration::from_secs(6), ..params }
}

choices! {
    /// A kind of source text with a colour of its own. Its word is a CSS class.
    Syntax {
        /// A comment.
        Comment = "comment",
        /// A string or a number.
        Literal = "literal",
        /// A reserved word.
        Keyword = "keyword",
    }
}

const KEYWORDS: &str = "False None True and as class def defer else except finally from func if \
                        import in map new nil not null package pass raise return static throw \
                        throws try type var void while with yield";

/// Splits the code of an [`Advice`] into spans to colour. It knows only the Go, Java and Python that
/// the snippets use: no escapes, and no block comments.
pub fn highlight(mut code: &str) -> Vec<(Option<Syntax>, String)> {
    let is_word = |letter: char| letter.is_alphanumeric() || letter == '_';
    let mut spans: Vec<(Option<Syntax>, String)> = Vec::new();
    while let Some(first) = code.chars().next() {
        let word = code.split(|letter| !is_word(letter)).next().unwrap_or_default();
        let quote = ["\"\"\"", "\"", "`"].into_iter().find(|quote| code.starts_with(quote));
        let (syntax, end) = if first == '#' || code.starts_with("//") {
            (Some(Syntax::Comment), code.find('\n'))
        } else if let Some(quote) = quote {
            (Some(Syntax::Literal), code[quote.len()..].find(quote).map(|at| at + 2 * quote.len()))
        } else if first.is_ascii_digit() {
            (Some(Syntax::Literal), Some(word.len()))
        } else {
            let is_keyword = KEYWORDS.split(' ').any(|keyword| keyword == word);
            (is_keyword.then_some(Syntax::Keyword), Some(word.len().max(first.len_utf8())))
        };
        let (text, rest) = code.split_at(end.unwrap_or(code.len()));
        match spans.last_mut().filter(|(last, _)| *last == syntax) {
            Some((_, span)) => span.push_str(text),
            None => spans.push((syntax, text.into())),
        }
        code = rest;
    }
    spans
}
