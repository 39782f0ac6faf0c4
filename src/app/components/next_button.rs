//! The next button, which skips to the end during playback and otherwise goes to the next step.

use leptos::prelude::*;
use locksim_check::next_step::ButtonLabel;
use locksim_view::diagram::Placement;

use crate::app::browser;
use crate::app::context::{use_mode, use_next_step, use_run, use_url};

/// The next button. It also serves as the skip button, so that the focus is not lost when playback
/// ends. A figure has a skip button of its own, and keeps the space of this one during playback.
#[component]
pub fn NextButton() -> impl IntoView {
    let (url, run) = (use_url(), use_run());
    let (next_step, mode) = (use_next_step(), use_mode());
    run.enable_follow_ups(url.offers("next"));
    let is_figure = url.place() == Placement::Embedded;
    let is_skip = move || mode.get().is_in_playback() && !is_figure;
    let label = Memo::new(move |_| match run.follow_ups().recent() {
        _ if is_skip() => Some(ButtonLabel::new("Skip to the end", "")),
        _ if mode.get().is_asking() => None,
        _ if mode.get().is_client_view() => Some(ButtonLabel::new("Show what really happened", "")),
        _ if !url.offers("next") => None,
        Some(follow_up) => {
            next_step.allows(&follow_up.reply.action).then(|| follow_up.reply.button.clone())
        }
        None if run.follow_ups().has_failed() => {
            Some(ButtonLabel::new("What next?", "click to retry"))
        }
        None => Some(ButtonLabel::new("What next?", "computing …")),
    });
    Effect::new(move || next_step.replay_deferred());
    Effect::new(move || {
        let is_hidden = label.read().is_none() || is_figure && mode.get().is_in_playback();
        if is_hidden && browser::find("[data-id=next]:focus").is_some() {
            browser::focus("#simulator .play");
        }
    });
    view! {
        <button
            data-id="next"
            class=move || if is_skip() { "txt skip" } else { "btn primary next-btn" }
            hidden=move || label.read().is_none()
            on:click=move |_| next_step.advance()
        >
            <span>{move || label.get().map(|label| label.title)}</span>
            <small>{move || label.get().map(|label| label.subtitle)}</small>
        </button>
    }
}
