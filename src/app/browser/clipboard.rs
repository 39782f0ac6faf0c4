//! Clipboard access.

use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen_futures::JsFuture;
use web_sys::js_sys::Reflect;

/// The message that is shown when the clipboard is unavailable.
const COPY_DENIED_TEXT: &str =
    "The browser blocked clipboard access. Select the text and copy it manually.";

/// Copies `text` to the clipboard, and reports the outcome in `status`.
pub fn copy(text: String, status: RwSignal<String>) {
    let navigator = window().navigator();
    // The clipboard API is missing on pages served over plain HTTP.
    let has_clipboard = Reflect::get(&navigator, &"clipboard".into());
    if !has_clipboard.is_ok_and(|clipboard| clipboard.is_truthy()) {
        return status.set(COPY_DENIED_TEXT.into());
    }
    let copied = JsFuture::from(navigator.clipboard().write_text(&text));
    spawn_local(async move {
        status.set(match copied.await {
            Ok(_) => "Copied.".into(),
            Err(_) => COPY_DENIED_TEXT.into(),
        });
    });
}
