//! The options: settings that are not part of the sentence above the diagram.

use super::{KEYS, Key, Query, Resolved, schema};

/// The keys that have a control in the sentence above the diagram.
static SENTENCE_KEYS: [&Key; 9] = [
    &schema::SERVICE,
    &schema::WORKLOAD,
    &schema::SCENARIO,
    &schema::STORAGE,
    &schema::FENCE_READS,
    &schema::LEASE,
    &schema::PAUSE,
    &schema::EVERY,
    &schema::FAULTS,
];

/// Returns the keys that have a control outside the sentence.
pub fn options() -> impl Iterator<Item = &'static Key> {
    KEYS.iter().copied().filter(|key| key.has_control() && !SENTENCE_KEYS.contains(key))
}

/// Returns the options that are relevant to a run and differ from their defaults. The keys
/// `library` and `starts` count as options here.
pub fn changed_options(run: &Resolved) -> impl Iterator<Item = &'static Key> + use<> {
    let query = Query::from(*run.params());
    let keys = [&schema::LIBRARY].into_iter().chain(options()).chain([&schema::STARTS]);
    keys.filter(move |key| {
        (key.is_relevant)(&query.params) && (key.get)(&query) != key.default_value()
    })
}
