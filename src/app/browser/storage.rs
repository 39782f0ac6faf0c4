//! Local storage, which a sandbox or a privacy setting may block.

use leptos::prelude::window;
use web_sys::Storage;

fn storage() -> Option<Storage> {
    window().local_storage().ok()?
}

/// Other sites on the same host, as on GitHub Pages, share the storage.
fn full_key(key: &str) -> String {
    ["lock-simulator:", key].concat()
}

/// Returns whether the page has access to local storage.
pub fn is_available() -> bool {
    storage().is_some()
}

/// Returns the value that is stored under `key`.
pub fn get(key: &str) -> Option<String> {
    storage()?.get_item(&full_key(key)).ok()?
}

/// Stores a value, and returns whether that worked.
pub fn set(key: &str, value: &str) -> bool {
    storage().is_some_and(|storage| storage.set_item(&full_key(key), value).is_ok())
}

/// Removes the value that is stored under `key`, if there is one.
pub fn remove(key: &str) {
    if let Some(storage) = storage() {
        let _ = storage.remove_item(&full_key(key));
    }
}
