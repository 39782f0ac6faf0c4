//! The run's options, which are the secondary settings. The main settings are controls inside the
//! sentence that describes the run above the diagram.

use super::{DEPLOYMENT_KEYS, KEYS, Key, Query, Resolved, schema};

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

/// Returns the options that affect a run and differ from their defaults. A setting without a control
/// counts as an option here, and so does `library`. `client-a` and `pause-at` do not, because they
/// are part of the scenario.
pub fn changed_options(run: &Resolved) -> impl Iterator<Item = &'static Key> + use<> {
    let query = Query::from(*run.params());
    let without_control = KEYS.iter().copied().filter(|key| {
        key.affects_run()
            && !key.has_control()
            && !SENTENCE_KEYS.contains(key)
            && !DEPLOYMENT_KEYS.contains(key)
            && ![&schema::CLIENT_A, &schema::PAUSE_AT].contains(key)
    });
    let keys = [&schema::LIBRARY].into_iter().chain(options()).chain(without_control);
    keys.filter(move |key| {
        (key.is_relevant)(&query.params) && (key.get)(&query) != key.default_value()
    })
}
