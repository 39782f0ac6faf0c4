//! The words for a lock's status, and for the guesses that keep it from passing.

use locksim_view::text::join_with_and;

use super::changes::setting_name;
use super::form::format_setting_for_prose;
use crate::adviser::LockStatus;
use crate::query::{CheckQuery, KeySet, Setting};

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
            format!(
                "{} ({})",
                setting_name(&setting),
                format_setting_for_prose(&setting, &query.lock)
            )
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
        Some(ConfirmationText { request, button })
    }
}
