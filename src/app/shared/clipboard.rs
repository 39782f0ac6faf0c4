//! Copies a text for the reader.

use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen_futures::JsFuture;
use web_sys::js_sys::Reflect;

/// What is said where the page may not copy.
const BY_HAND: &str = "The browser does not let the page copy. Select the text, and copy it.";

/// Puts a text into the clipboard, and says what became of that.
pub fn copy(text: String, says: RwSignal<String>) {
    let navigator = window().navigator();
    // Pages that come over plain HTTP have no clipboard.
    let has_clipboard = Reflect::get(&navigator, &"clipboard".into());
    if !has_clipboard.is_ok_and(|clipboard| clipboard.is_truthy()) {
        return says.set(BY_HAND.into());
    }
    let copied = JsFuture::from(navigator.clipboard().write_text(&text));
    spawn_local(async move {
        says.set(match copied.await {
            Ok(_) => "Copied.".into(),
            Err(_) => BY_HAND.into(),
        });
    });
}
