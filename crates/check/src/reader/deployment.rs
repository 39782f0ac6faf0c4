//! Finds what a file shows about the deployment in which the locks of other files run.

use std::path::Path;

use locksim_model::service::ZooKeeper;
use locksim_params::library::LibraryId;
use locksim_params::{Key, schema};

use super::scan::tokenize;
use super::source::unquote;

/// Evidence that a Kubernetes workload runs a program that elects a leader.
const ELECTION_MARKERS: [&str; 4] =
    ["leader-elect", "LEADER_ELECT", "/manager\n", "controller-manager"];

/// The methods of Spring's `ScheduledTaskRegistrar` that add a job.
const TASK_REGISTRATIONS: [&str; 4] =
    ["addCronTask", "addFixedRateTask", "addFixedDelayTask", "addTriggerTask"];

/// The setting of Spring Boot for the number of its scheduler's threads.
const POOL_SIZE: &str = "spring.task.scheduling.pool.size";

/// What a file says about one setting of the deployment.
#[derive(Clone, PartialEq, Debug)]
pub struct DeploymentFact {
    /// The library whose locks it concerns.
    pub library: LibraryId,
    pub key: &'static Key,
    /// The name under which the file has it.
    pub name: &'static str,
    /// The value as it is written in a URL, if the file determines it.
    pub value: Option<String>,
    /// The line, from 1.
    pub line: usize,
    pub precedence: Precedence,
}

/// Which of two facts about one setting applies.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Precedence {
    /// The fact may be about another program or profile, so it can only cast doubt on the others.
    Doubt,
    /// The fact applies unless there is an explicit one.
    Fallback,
    /// The fact always applies.
    Explicit,
}

/// Returns the facts in `text`. `file_name` is its path, or empty.
pub fn deployment_facts(text: &str, file_name: &str) -> Vec<DeploymentFact> {
    let name = Path::new(file_name).file_name().unwrap_or_default().to_string_lossy();
    let mentions = |words: &[&str]| words.iter().any(|word| text.contains(word));

    let mut facts = Vec::new();
    if mentions(&["kind: Deployment", "kind: StatefulSet"]) {
        facts.extend(replicas(text));
    }
    if name.starts_with("kustomization.") {
        facts.extend(replica_overrides(text));
    }
    if mentions(&["useCache"]) || name == "cache.php" {
        facts.extend(cache_stores(text, &name));
    }
    if mentions(&["Scheduled", "TaskScheduler"]) {
        facts.extend(spring_code(text));
    }
    if name == "zoo.cfg" || (mentions(&["scheduling"]) && mentions(&["pool"])) {
        for document in entries(text).split(|entry| entry.path == "---") {
            let is_profile =
                name.starts_with("application-") || document.iter().any(selects_profile);
            let precedence = if is_profile { Precedence::Doubt } else { Precedence::Fallback };
            facts.extend(document.iter().filter_map(|entry| configured(entry, precedence)));
        }
    }
    if name == "zoo.cfg" {
        let built_in =
            DeploymentFact::new(LibraryId::Curator, &schema::TICK, "the built-in tickTime", 1);
        facts.push(
            built_in
                .with(&ZooKeeper::BUILT_IN_TICK.to_string())
                .with_precedence(Precedence::Fallback),
        );
    }
    facts
}

impl DeploymentFact {
    fn new(
        library: LibraryId,
        key: &'static Key,
        name: &'static str,
        line: usize,
    ) -> DeploymentFact {
        DeploymentFact { library, key, name, value: None, line, precedence: Precedence::Explicit }
    }

    fn with_precedence(self, precedence: Precedence) -> DeploymentFact {
        DeploymentFact { precedence, ..self }
    }

    /// Returns the fact with `value`, if its key accepts that.
    fn with(self, value: &str) -> DeploymentFact {
        let value = self.key.kind.parse(value).map(|value| self.key.kind.print(value));
        DeploymentFact { value, ..self }
    }
}

/// One line of a YAML or a properties file.
struct Entry<'a> {
    /// The keys that lead to it, joined by dots.
    path: String,
    value: &'a str,
    line: usize,
}

/// Returns the entries of a YAML or a properties file. The path of a document separator is `---`.
fn entries(text: &str) -> Vec<Entry<'_>> {
    let mut parents: Vec<(usize, &str)> = Vec::new();
    let mut entries = Vec::new();
    for (line, code) in (1..).zip(text.lines()) {
        if code.starts_with("---") || code == "#---" {
            entries.push(Entry { path: "---".into(), value: "", line });
        }
        let code = code.split('#').next().unwrap_or_default();
        let Some((key, value)) = code.split_once([':', '=']) else { continue };

        let indent = key.len() - key.trim_start().len();
        parents.retain(|(outer, _)| *outer < indent);
        parents.push((indent, key.trim()));
        let keys: Vec<&str> = parents.iter().map(|(_, key)| *key).collect();
        entries.push(Entry { path: keys.join("."), value: unquote(value.trim()), line });
    }
    entries
}

/// Returns whether each Kubernetes workload has a standby.
fn replicas(text: &str) -> Vec<DeploymentFact> {
    let lines: Vec<&str> = text.lines().collect();
    let of_document = |document: &[Entry]| {
        let find = |path| document.iter().find(|entry| entry.path == path);
        let kind =
            find("kind").filter(|kind| ["Deployment", "StatefulSet"].contains(&kind.value))?;
        // The last entry can be followed by a list, which ends with the document.
        let rest =
            lines[document.first()?.line - 1..].iter().take_while(|code| !code.starts_with("---"));
        let code: String = rest.flat_map(|code| [code, "\n"]).collect();
        let elects = ELECTION_MARKERS.iter().any(|marker| code.contains(marker));

        let fact = match find("spec.replicas") {
            Some(count) => standby(count),
            // A patch has no selector, and leaves the number as it is.
            None => find("spec.selector")
                .map(|_| standby(&Entry { value: "1", path: String::new(), line: kind.line }))?,
        };
        Some(if elects { fact } else { fact.with_precedence(Precedence::Doubt) })
    };
    entries(text).split(|entry| entry.path == "---").filter_map(of_document).collect()
}

/// Returns the numbers of replicas that Kustomize may put in place of those in a manifest.
fn replica_overrides(text: &str) -> Vec<DeploymentFact> {
    // A JSON patch has its number in another entry, which is not read.
    let is_count = |entry: &&Entry| {
        entry.path.ends_with("count")
            || entry.path.ends_with("spec.replicas")
            || entry.value.contains("/spec/replicas")
    };
    let doubt = |count| standby(count).with_precedence(Precedence::Doubt);
    entries(text).iter().filter(is_count).map(doubt).collect()
}

/// Returns whether a number of replicas includes a standby.
fn standby(count: &Entry) -> DeploymentFact {
    let fact = DeploymentFact::new(LibraryId::ClientGo, &schema::STANDBY, "replicas", count.line);
    match count.value.parse::<u32>() {
        Ok(1) => fact.with("off"),
        Ok(2..) => fact.with("on"),
        Ok(0) | Err(_) => fact,
    }
}

/// Returns the stores in which Laravel's scheduler may keep its locks.
fn cache_stores(text: &str, file_name: &str) -> Vec<DeploymentFact> {
    let source = tokenize(text, LibraryId::Laravel.spec().syntax());
    let fact = |name, at: usize, store: &str| {
        let fact = DeploymentFact::new(LibraryId::Laravel, &schema::CACHE, name, source.line(at));
        match store.strip_prefix(['\'', '"']).map(unquote) {
            Some("file") => fact.with("local"),
            Some("array") => fact.with("process"),
            Some("redis" | "memcached" | "dynamodb") => fact.with("shared"),
            _ => fact,
        }
    };

    let calls = source.calls("useCache").filter_map(|call| {
        Some(fact("useCache", call.tokens.start, source.slice(call.arguments.first()?)))
    });
    let mut facts: Vec<DeploymentFact> = calls.collect();
    if file_name == "cache.php" {
        let default = source.occurrences("default").first().and_then(|&at| {
            let value = source.text_after(at).trim_start().strip_prefix("=>")?;
            Some(fact("the default store", at, value.split([',', ']']).next()?.trim()))
        });
        facts.extend(default.map(|fact| fact.with_precedence(Precedence::Fallback)));
    }
    facts
}

/// Returns one fact for each scheduled method, and one for the size of a scheduler's own pool.
fn spring_code(text: &str) -> Vec<DeploymentFact> {
    let source = tokenize(text, LibraryId::ShedLock.spec().syntax());
    let fact = |key, name, at| DeploymentFact::new(LibraryId::ShedLock, key, name, source.line(at));

    let is_annotation =
        |at: &usize| ["@", "."].contains(&source.before(*at, 1)) && source.at(at + 1) == "(";
    let methods = source.occurrences("Scheduled").iter().copied().filter(is_annotation);
    let tasks =
        TASK_REGISTRATIONS.iter().flat_map(|name| source.calls(name)).map(|call| call.tokens.start);
    let mut facts: Vec<DeploymentFact> = methods
        .chain(tasks)
        .map(|at| fact(&schema::SCHEDULED_JOBS, "@Scheduled", at).with("1"))
        .collect();
    if source.mentions(&["threadpooltaskscheduler"]) {
        // Only one of several schedulers runs the jobs.
        let has_several = source.calls("ThreadPoolTaskScheduler").count() > 1;
        facts.extend(source.calls(".setPoolSize").filter_map(|call| {
            let size = source.slice(call.arguments.first()?);
            let pool = fact(&schema::SCHEDULER_THREADS, "setPoolSize", call.tokens.start);
            Some(if has_several { pool } else { pool.with(size) })
        }));
    }
    facts
}

/// Returns whether `entry` limits its document to some of Spring's profiles.
fn selects_profile(entry: &Entry) -> bool {
    entry.path == "spring.config.activate.on-profile"
        || (entry.path == "spring.profiles" && !entry.value.is_empty())
}

/// Returns the fact in an entry of Spring Boot's or ZooKeeper's configuration, if it has one. One of
/// Spring Boot has this `precedence`.
fn configured(entry: &Entry, precedence: Precedence) -> Option<DeploymentFact> {
    let millis = || format!("{}ms", entry.value);
    let fact = |library, key, name| DeploymentFact::new(library, key, name, entry.line);
    Some(match entry.path.as_str() {
        POOL_SIZE => fact(LibraryId::ShedLock, &schema::SCHEDULER_THREADS, POOL_SIZE)
            .with(entry.value)
            .with_precedence(precedence),
        "tickTime" => fact(LibraryId::Curator, &schema::TICK, "tickTime").with(&millis()),
        "maxSessionTimeout" => {
            fact(LibraryId::Curator, &schema::MAX_SESSION, "maxSessionTimeout").with(&millis())
        }
        _ => return None,
    })
}
