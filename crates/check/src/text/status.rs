//! The words for a lock's status, and for the guesses that keep it from passing.

use locksim_params::library::ConnectionProfile;
use locksim_params::{CONNECTION_KEYS, Key, Params, schema};
use locksim_view::text::join_with_and;

use super::changes::setting_name;
use super::form::format_setting_for_prose;
use crate::adviser::LockStatus;
use crate::query::{CheckQuery, KeySet, Setting, guessed_value};

/// Returns the status in a few words.
pub fn status_label(status: LockStatus) -> &'static str {
    match status {
        LockStatus::Failed => "Failed.",
        LockStatus::Incomplete => "Incomplete.",
        LockStatus::Unconfirmed => "Not confirmed.",
        LockStatus::NotChecked => "No result.",
        LockStatus::Passed => "Passed.",
    }
}

/// The request to confirm the guessed values on which a pass depends.
pub struct ConfirmationText {
    /// The sentences that name the values.
    pub request: String,
    /// The label of the button that confirms them.
    pub button: &'static str,
}

impl ConfirmationText {
    /// Returns the request for the settings `guesses` of `query`, or `None` if there are none.
    pub fn of(guesses: KeySet, query: &CheckQuery) -> Option<ConfirmationText> {
        let describe = |key| {
            let setting = Setting::of(key, &query.lock);
            let mut lock = query.lock;
            if [&schema::STANDBY, &schema::SCHEDULED_JOBS, &schema::ABORT, &schema::TICK]
                .contains(&key)
            {
                lock.set(key, guessed_value(key, &query.lock));
            }
            format!("{} ({})", setting_name(&setting), format_setting_for_prose(&setting, &lock))
        };
        let values: Vec<String> = guesses.keys().map(describe).collect();
        let (pronoun, button) = match values.len() {
            0 => return None,
            1 => ("it", "Confirm this value"),
            _ => ("them", "Confirm these values"),
        };
        let request = format!(
            "Another file or a flag may change {}. Look {pronoun} up, and correct or confirm {pronoun}.",
            join_with_and(&values)
        );
        let request = [vec![request], describe_profiles(guesses, &query.lock)].concat().join(" ");
        Some(ConfirmationText { request, button })
    }
}

/// Returns a sentence for each other default that one of the `guesses` can have.
pub fn describe_profiles(guesses: KeySet, lock: &Params) -> Vec<String> {
    let profiles = lock.library().map_or(&[][..], |library| library.connection.profiles);
    let describe = |profile: &ConnectionProfile| {
        let pair = |key: &Key| {
            if !CONNECTION_KEYS.contains(&key) {
                return None;
            }
            let value =
                profile.defaults.get(key).filter(|value| *value != lock.explicit_value(key))?;
            Some([key.name, "=", &key.kind.print(value)].concat())
        };
        let pairs: Vec<String> = guesses.keys().filter_map(pair).collect();
        if pairs.is_empty() {
            return None;
        }
        Some(format!("For {}, state {}.", profile.name, pairs.join(" ")))
    };
    profiles.iter().filter_map(describe).collect()
}
