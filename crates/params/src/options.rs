//! The settings that have no place of their own in the sentence above a picture.

use super::{KEYS, Key, Query, Resolved, schema};

/// What the sentence has a control for.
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

/// The settings that have a control outside of the sentence.
pub fn options() -> impl Iterator<Item = &'static Key> {
    KEYS.iter().copied().filter(|key| key.has_control() && !SENTENCE_KEYS.contains(key))
}

/// The options that matter for a run and do not have their default, with its library and the times
/// at which its clients start.
pub fn changed_options(run: &Resolved) -> impl Iterator<Item = &'static Key> + use<> {
    let query = Query::from(*run.params());
    let keys = [&schema::LIBRARY].into_iter().chain(options()).chain([&schema::STARTS]);
    keys.filter(move |key| {
        (key.is_relevant)(&query.params) && (key.get)(&query) != key.default_value()
    })
}
