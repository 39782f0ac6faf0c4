//! Tells screen readers what has changed, once it has stopped changing.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use locksim_params::Query;

use crate::app::context::{use_mode, use_run, use_url};

/// How long a text must stay before it is announced. A drag or an animation changes it faster.
const SETTLE_MS: u32 = 500;

/// When an announcement is removed again, so that reading the page does not find the text twice.
const EXPIRY_MS: u32 = 7_000;

/// An invisible live region for a text that the page displays. It announces each new text once, but
/// not the first, nor any while the reader is typing a value or the run is being simulated.
#[component]
pub fn Announcer(
    /// The text, or `None` while it is being computed.
    text: Signal<Option<String>>,
    /// Whether the text is the headline. That is announced for each run, even if it is the same.
    #[prop(optional)]
    is_headline: bool,
) -> impl IntoView {
    let (url, run, mode) = (use_url(), use_run(), use_mode());
    // The text, and on a second line the runs that it is about.
    let message = Memo::new(move |_| {
        let text = text.get().filter(|_| !url.has_draft() && !run.is_pending())?;
        let mut runs = Query::default();
        if is_headline && !mode.get().is_in_playback() {
            let query = url.query();
            (runs.params, runs.view.compare) = (query.params, query.view.compare);
        }
        Some([text, runs.print()].join("\n"))
    });
    let (announced, content) = (RwSignal::new(String::new()), RwSignal::new(String::new()));
    // Each run of the effect drops the timeouts of the one before, which cancels them.
    Effect::new(move |previous: Option<Option<[Timeout; 2]>>| {
        content.set(String::new());
        let message = message.get().filter(|message| *message != announced.get_untracked())?;
        if previous.is_none() {
            announced.set(message);
            return None;
        }
        let announce = move || {
            content.set(text.try_get_untracked().flatten().unwrap_or_default());
            announced.set(message);
        };
        let expire = move || content.set(String::new());
        Some([Timeout::new(SETTLE_MS, announce), Timeout::new(EXPIRY_MS, expire)])
    });
    view! { <p class="hidden" aria-live="polite">{content}</p> }
}
