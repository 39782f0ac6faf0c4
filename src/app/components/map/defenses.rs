//! The toggles that add a defense to the code or remove it.

use leptos::prelude::*;
use locksim_view::diagram::map::Defense;

use crate::app::context::{use_navigator, use_quiz, use_url};
use crate::app::state::url::Change;

/// A toggle for each defense, and the reasons why some are unavailable.
#[component]
pub fn Defenses() -> impl IntoView {
    let url = use_url();
    let obstacles = move || {
        let toggled = Defense::ALL.map(|defense| defense.toggled(&url.run()).err());
        let mut reasons: Vec<&str> = toggled.into_iter().flatten().collect();
        reasons.dedup();
        reasons.join(" ")
    };
    view! {
        <div class="defenses" role="group" aria-label="Defenses">
            {Defense::ALL.map(|defense| view! { <DefenseToggle defense /> })}
        </div>
        <p class="map-note" id="unavailable-defenses">{obstacles}</p>
    }
}

#[component]
fn DefenseToggle(defense: Defense) -> impl IntoView {
    let (url, quiz, navigator) = (use_url(), use_quiz(), use_navigator());
    let toggled = Memo::new(move |_| defense.toggled(&url.run()).ok());
    let is_unavailable = move || toggled.read().is_none();
    let toggle = move |_| {
        if let Some(run) = toggled.get_untracked() {
            navigator.edit(Change::Step, |params| *params = *run.params());
        }
    };
    // An unavailable toggle stays focusable, so that a screen reader announces the reason.
    view! {
        <button
            aria-pressed=move || defense.is_on(&url.run()).to_string()
            aria-disabled=move || is_unavailable().then_some("true")
            aria-describedby=move || is_unavailable().then_some("unavailable-defenses")
            disabled=move || quiz.open_question().is_some() || url.is_locked(defense.key())
            on:click=toggle
        >
            {defense.label()}
        </button>
    }
}
