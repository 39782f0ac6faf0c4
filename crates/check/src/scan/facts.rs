//! Gives each lock of a scan the facts about its deployment that the files show.

use std::cmp::Reverse;

use locksim_params::{KEYS, Key, schema};

use super::sources::SourceFile;
use crate::reader::{DeploymentFact, FoundLock, Precedence, Reading};

/// A fact and its file.
type Located<'a> = (&'a SourceFile, &'a DeploymentFact);

/// Adds a reading to each lock for every fact that its own text leaves open.
pub(super) fn add_deployment_facts(files: &mut [SourceFile]) {
    let all: Vec<Located> =
        files.iter().flat_map(|file| file.facts.iter().map(move |fact| (file, fact))).collect();
    let keys: Vec<&Key> =
        KEYS.iter().copied().filter(|key| all.iter().any(|(_, fact)| fact.key == *key)).collect();

    let mut readings = Vec::new();
    for file in &*files {
        for lock in &file.document.locks {
            let open = keys.iter().filter(|key| lock.reading(key).is_none());
            readings.push(
                open.filter_map(|key| reading_for(lock, file, key, &all, files))
                    .collect::<Vec<Reading>>(),
            );
        }
    }
    let locks = files.iter_mut().flat_map(|file| &mut file.document.locks);
    for (lock, readings) in locks.zip(readings) {
        lock.readings.extend(readings);
    }
}

/// Returns what `all` facts say about the setting `key` of `lock`, which is in `file`, one of `files`.
fn reading_for(
    lock: &FoundLock,
    file: &SourceFile,
    key: &'static Key,
    all: &[Located],
    files: &[SourceFile],
) -> Option<Reading> {
    let applies = |(_, fact): &Located| fact.key == key && Some(fact.library) == lock.kind.library;
    let mut facts: Vec<Located> = all.iter().copied().filter(applies).collect();

    let is_of_server = [&schema::TICK, &schema::MAX_SESSION].contains(&key);
    let value = if key == &schema::SCHEDULED_JOBS {
        // Modules share their scheduler, so all jobs count, and only a whole project shows a sole one.
        let is_whole = file.project.as_ref().is_some_and(|project| project.is_whole);
        if facts.len() < 2 && !is_whole {
            return None;
        }
        Some(key.kind.print(key.kind.parse(&facts.len().to_string())?))
    } else if is_of_server {
        agreed_value(&mut facts)
    } else {
        facts.retain(|(source, _)| source.project == file.project);
        if key == &schema::STANDBY {
            facts.retain(|(source, _)| !has_closer_program(source, lock, file, files));
            // A template beside a manifest with one replica does not make that one any safer.
            if facts.iter().any(|(_, fact)| fact.value.as_deref() == Some("off")) {
                facts.retain(|(_, fact)| fact.value.is_some());
            }
        }
        // Without a value, each of these settings is a guess or has a cautious default.
        Some(agreed_value(&mut facts)?)
    };

    let (source, fact) = facts.first()?;
    let remark = if value.is_none() { "its value cannot be determined from the files" } else { "" };
    Some(Reading {
        value,
        remark: remark.into(),
        file: Some(source.name.clone()),
        ..Reading::named(fact.name, Some(key), fact.line, lock.span.clone())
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

/// Returns whether `manifest` is closer to another lock of the same kind than to `lock`, which is in `file`.
fn has_closer_program(
    manifest: &SourceFile,
    lock: &FoundLock,
    file: &SourceFile,
    files: &[SourceFile],
) -> bool {
    let mut programs = files
        .iter()
        .filter(|other| other.document.locks.iter().any(|rival| rival.kind == lock.kind));
    programs.any(|other| other.closeness(manifest) > file.closeness(manifest))
}
