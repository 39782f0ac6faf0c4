//! Gives each lock of a scan the facts about its deployment that the files show.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ptr;

use locksim_params::{KEYS, Key, schema};

use super::nearby::Nearby;
use super::sources::{Project, SourceFile};
use crate::reader::{DeploymentFact, FoundLock, Precedence, Reading};

/// A fact and its file.
type Located<'a> = (&'a SourceFile, &'a DeploymentFact);

/// The locks to which a fact applies, among those of its library.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Reach<'a> {
    /// All locks, because they share a server or a scheduler.
    Everywhere,
    Project(&'a Option<Project>),
    /// The locks in one file.
    Program(*const SourceFile),
}

impl<'a> Reach<'a> {
    /// Returns the reach of the facts about `key` that apply to the locks in `file`.
    fn around(file: &'a SourceFile, key: &Key) -> Reach<'a> {
        if [&schema::SCHEDULED_JOBS, &schema::TICK, &schema::MAX_SESSION].contains(&key) {
            Reach::Everywhere
        } else if key == &schema::STANDBY {
            Reach::Program(ptr::from_ref(file))
        } else {
            Reach::Project(&file.project)
        }
    }
}

/// The name of a library, the name of a key, and a reach.
type Subject<'a> = (&'static str, &'static str, Reach<'a>);

/// What the facts about one subject say together.
struct Conclusion<'a> {
    /// The fact to cite.
    source: Located<'a>,
    /// The value, unless the files leave it open.
    value: Option<String>,
    fact_count: usize,
}

/// Adds a reading to each lock for every fact that its own text leaves open.
pub(super) fn add_deployment_facts(files: &mut [SourceFile]) {
    let conclusions: BTreeMap<Subject, Conclusion> = facts_by_subject(files)
        .into_iter()
        .filter_map(|(subject, facts)| Some((subject, conclude(facts)?)))
        .collect();

    let mut readings = Vec::new();
    for file in &*files {
        for lock in &file.document.locks {
            let reading = |key: &&'static Key| {
                let subject = (lock.kind.name(), key.name, Reach::around(file, key));
                reading_for(lock, file, conclusions.get(&subject)?)
            };
            readings.push(KEYS.iter().filter_map(reading).collect::<Vec<Reading>>());
        }
    }
    let locks = files.iter_mut().flat_map(|file| &mut file.document.locks);
    for (lock, readings) in locks.zip(readings) {
        lock.readings.extend(readings);
    }
}

fn facts_by_subject(files: &[SourceFile]) -> BTreeMap<Subject<'_>, Vec<Located<'_>>> {
    let mut programs: BTreeMap<&str, Nearby<&SourceFile>> = BTreeMap::new();
    for file in files {
        for lock in &file.document.locks {
            programs.entry(lock.kind.name()).or_default().add(file, file);
        }
    }

    let mut subjects: BTreeMap<Subject, Vec<Located>> = BTreeMap::new();
    for source in files {
        for fact in &source.facts {
            let library = fact.library.spec().name;
            // A manifest describes the programs of its project to which no other is nearer.
            let owners = match programs.get(library) {
                Some(nearby) if fact.key == &schema::STANDBY => nearby.nearest(source, |_| true),
                Some(_) => vec![source],
                None => continue,
            };
            for owner in owners.into_iter().filter(|owner| owner.project == source.project) {
                let subject = (library, fact.key.name, Reach::around(owner, fact.key));
                subjects.entry(subject).or_default().push((source, fact));
            }
        }
    }
    subjects
}

/// Returns what the `facts` about one subject say, or `None` if that is no more than the default.
fn conclude(mut facts: Vec<Located>) -> Option<Conclusion> {
    let key = facts.first()?.1.key;
    let value = if key == &schema::SCHEDULED_JOBS {
        // Modules share their scheduler, so all jobs count.
        Some(key.kind.print(key.kind.parse(&facts.len().to_string())?))
    } else if [&schema::TICK, &schema::MAX_SESSION].contains(&key) {
        agreed_value(&mut facts)
    } else {
        // A template beside a manifest with one replica does not make that one any safer.
        let is_single = |(_, fact): &Located| fact.value.as_deref() == Some("off");
        if key == &schema::STANDBY && facts.iter().any(is_single) {
            facts.retain(|(_, fact)| fact.value.is_some());
        }
        // Without a value, each of these settings is a guess or has a cautious default.
        Some(agreed_value(&mut facts)?)
    };
    Some(Conclusion { source: *facts.first()?, value, fact_count: facts.len() })
}

/// Returns the reading that `conclusion` adds to `lock`, which is in `file`.
fn reading_for(lock: &FoundLock, file: &SourceFile, conclusion: &Conclusion) -> Option<Reading> {
    let Conclusion { source: (source, fact), value, fact_count } = conclusion;
    // Only a whole project shows that a job is the sole one.
    let is_whole = file.project.as_ref().is_some_and(|project| project.is_whole);
    let may_have_other_jobs = fact.key == &schema::SCHEDULED_JOBS && *fact_count < 2 && !is_whole;
    if may_have_other_jobs || lock.reading(fact.key).is_some() {
        return None;
    }

    let remark = if value.is_none() { "its value cannot be determined from the files" } else { "" };
    Some(Reading {
        value: value.clone(),
        remark: remark.into(),
        file: Some(source.name.clone()),
        ..Reading::named(fact.name, Some(fact.key), fact.line, lock.span.clone())
    })
}

/// Returns the value of the facts that take precedence, unless one has none or is in doubt. Moves those facts
/// to the front.
fn agreed_value(facts: &mut [Located]) -> Option<String> {
    facts.sort_by_key(|(_, fact)| Reverse(fact.precedence));
    let (_, first) = facts.first().filter(|(_, fact)| fact.precedence > Precedence::Doubt)?;
    let mut decisive = facts
        .iter()
        .filter(|(_, fact)| [first.precedence, Precedence::Doubt].contains(&fact.precedence));
    if decisive.all(|(_, fact)| fact.value == first.value) { first.value.clone() } else { None }
}
