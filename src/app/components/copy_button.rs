//! The button that copies a link or code.

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::app::browser::clipboard::copy;
use crate::app::state::keyed::KeyedSignal;

/// How long the button confirms a copy, in milliseconds.
const CONFIRMATION_MS: u32 = 2_500;

/// The outcome of an attempt to write to the clipboard.
#[derive(Clone, Copy, PartialEq)]
enum CopyOutcome {
    Copied,
    Denied,
}

/// A button that copies `text`, and says on itself that it did, until the text changes.
#[component]
pub fn CopyButton(label: &'static str, text: Signal<String>) -> impl IntoView {
    let outcome = KeyedSignal::new(move || text.get());
    let on_click = move |_| {
        let copied = copy(&text.get_untracked());
        let report = outcome.setter();
        spawn_local(async move {
            if !copied.await {
                return report(CopyOutcome::Denied);
            }
            report(CopyOutcome::Copied);
            TimeoutFuture::new(CONFIRMATION_MS).await;
            outcome.clear();
        });
    };
    let is_copied = move || outcome.get() == Some(CopyOutcome::Copied);
    let warning = move || {
        if outcome.get() != Some(CopyOutcome::Denied) {
            return None;
        }
        Some(view! {
            <span class="problem" role="alert">"The browser blocked clipboard access. Select the text and copy it manually."</span>
        })
    };

    view! {
        <button class="btn copy" aria-live="polite" on:click=on_click>{move || if is_copied() { "✓ Copied" } else { label }}</button>
        {warning}
    }
}
