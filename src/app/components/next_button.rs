//! The main button below the timeline, the link to its alternative, and the way back during playback.

use leptos::prelude::*;
use locksim_next_step::{Action, ButtonLabel, Offer};

use crate::app::browser;
use crate::app::context::{use_mode, use_next_step, use_playback, use_run, use_scroller, use_url};
use crate::app::effect::effect;

/// Returns a memo of what the main button and its alternative do.
pub fn use_offer() -> Memo<Offer> {
    let next_step = use_next_step();
    Memo::new(move |_| next_step.offer())
}

/// The main button. One element pauses, resumes, steps and leads on, so that it keeps the focus.
#[component]
pub fn NextButton(
    offer: Memo<Offer>,
    /// Whether another button of the page is the prominent one.
    #[prop(optional)]
    is_quiet: Signal<bool>,
) -> impl IntoView {
    let url = use_url();
    let run = use_run();
    let next_step = use_next_step();
    let mode = use_mode();
    run.enable_follow_ups(url.offers("next"));

    let action = move || offer.get().main;
    let label = use_label(action);
    // An effect that read the mode both directly and through the offer could miss its change.
    let is_reserved = Memo::new(move |_| url.is_compact_figure() && mode.get().is_in_playback());

    effect(move || next_step.replay_deferred());
    // A button that disappears hands its focus on.
    effect(move || {
        if action() != Some(Action::Next) && browser::find(".previous:focus").is_some() {
            browser::focus_in_place("[data-id=next]");
        }
        let is_invisible = action().is_none() || is_reserved.get();
        if is_invisible && browser::find(":is([data-id=next], .previous):focus").is_some() {
            browser::focus_in_place("#simulator .play");
        }
    });

    let class = move || {
        if action().is_none() {
            // The attribute `hidden` would take the focus away before it can be handed on.
            "next-btn absent"
        } else if is_reserved.get() {
            "btn primary next-btn reserved"
        } else if offer.get().is_prominent && !is_quiet.get() {
            "btn primary next-btn"
        } else {
            "btn next-btn"
        }
    };
    view! {
        <button data-id="next" class=class on:click=move |_| next_step.perform(untrack(action))>
            <span>{move || label.get().title}</span>
            <small>{move || label.get().subtitle}</small>
        </button>
    }
}

/// The button that goes back by one caption. The style sheet shows it while there is a playhead.
#[component]
pub fn PreviousButton() -> impl IntoView {
    let playback = use_playback();
    let scroller = use_scroller();
    let on_click = move |_| {
        scroller.reveal_above_buttons();
        playback.step(-1);
    };
    view! {
        <button data-id="previous" class="btn previous" aria-label="Previous" on:click=on_click>"‹"</button>
    }
}

/// The link to the action that the main button does not have. The main button then takes over.
#[component]
pub fn AlternativeButton(offer: Memo<Offer>) -> impl IntoView {
    let next_step = use_next_step();
    let action = move || offer.get().alternative;
    let label = use_label(action);
    let on_click = move |_| {
        next_step.perform(untrack(action));
        browser::focus_in_place("[data-id=next]");
    };
    view! {
        <button data-id="alternative" class="txt alternative" hidden=move || action().is_none() on:click=on_click>
            {move || label.get().title}
        </button>
    }
}

fn use_label(action: impl Fn() -> Option<Action> + Send + Sync + 'static) -> Memo<ButtonLabel> {
    let next_step = use_next_step();
    Memo::new(move |_| action().and_then(|action| next_step.label(action)).unwrap_or_default())
}
