//! The run's options, which are the secondary settings. The main settings are controls inside the
//! sentence that describes the run above the diagram.

use super::{KEYS, Key, Query, Resolved, schema};

/// The URL parameters whose controls are part of the sentence above the diagram.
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

/// Returns the options: the URL parameters that have a control, but not in the sentence above the
/// diagram.
pub fn options() -> impl Iterator<Item = &'static Key> {
    KEYS.iter().copied().filter(|key| key.has_control() && !SENTENCE_KEYS.contains(key))
}

/// Returns the options that affect a run and differ from their defaults. The URL parameters
/// `library` and `starts` count as options here.
pub fn changed_options(run: &Resolved) -> impl Iterator<Item = &'static Key> + use<> {
    let query = Query::from(*run.params());
    let keys = [&schema::LIBRARY].into_iter().chain(options()).chain([&schema::STARTS]);
    keys.filter(move |key| {
        (key.is_relevant)(&query.params) && (key.get)(&query) != key.default_value()
    })
}
