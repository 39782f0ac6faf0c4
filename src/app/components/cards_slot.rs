//! The parts of the state view that the page has before its cards have loaded.

use leptos::prelude::*;

use crate::app::browser;
use crate::app::context::{use_cards, use_mode, use_scroller, use_url};
use crate::app::lazy::views::{Chunk, Lazy};
use crate::app::state::mode::CardsVisibility;

/// The button that opens and closes the state view.
#[component]
pub fn CardsToggle() -> impl IntoView {
    let cards = use_cards();
    let mode = use_mode();
    let scroller = use_scroller();

    let is_open = move || mode.get().shows_cards();
    let toggle = move |_| {
        scroller.reveal_above_buttons();
        cards.choose(!untrack(is_open));
    };
    view! {
        <button
            class="txt cards-toggle js"
            data-id="state"
            disabled=move || mode.get().cards == CardsVisibility::Unavailable
            on:click=toggle
        >
            {move || if is_open() { "Hide the state" } else { "Show the state" }}
        </button>
    }
}

/// The switch between the timeline and the state view.
#[component]
pub fn ViewSwitch() -> impl IntoView {
    let cards = use_cards();
    let mode = use_mode();
    let scroller = use_scroller();

    let button = move |label: &'static str, shows_cards: bool| {
        let choose = move |_| {
            cards.choose(shows_cards);
            scroller.reveal();
        };
        view! {
            <button
                data-id=label
                disabled=move || mode.get().cards == CardsVisibility::Unavailable
                aria-pressed=move || (mode.get().shows_cards() == shows_cards).to_string()
                on:click=choose
            >
                {label}
            </button>
        }
    };
    view! { <span class="view-switch js" role="group" aria-label="View">{button("Timeline", false)}{button("State", true)}</span> }
}

/// The place of the actions, among the buttons of playback. They load after the cards, which they build on.
#[component]
pub fn ActionsSlot() -> impl IntoView {
    let cards = use_cards();
    let url = use_url();
    let is_wanted =
        Memo::new(move |_| url.offers("act") && (cards.is_loaded() || !url.has_state_view()));
    view! { <div class="actions-slot"><Lazy chunk=Chunk::Actions is_wanted /></div> }
}

/// The place of the cards. It fetches them when the page is idle, so that the first press does not wait.
#[component]
pub fn CardsSlot() -> impl IntoView {
    let mode = use_mode();
    let is_idle = browser::when_idle();
    let url = use_url();

    let is_wanted = Memo::new(move |_| {
        url.has_state_view()
            && (is_idle.get() || mode.get().shows_cards() || mode.get().is_in_playback())
    });
    view! { <section class="state-view" aria-label="State"><Lazy chunk=Chunk::Cards is_wanted /></section> }
}
