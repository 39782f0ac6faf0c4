//! The toggles that add a defense to the code or remove it.

use leptos::prelude::*;
use locksim_model::Duration;
use locksim_view::diagram::map::Defense;

use crate::app::context::{use_lesson, use_navigator, use_quiz, use_url};
use crate::app::state::url::Change;

/// A toggle for each defense, and the reasons why some are unavailable.
#[component]
pub fn Defenses() -> impl IntoView {
    let (url, lesson) = (use_url(), use_lesson());
    // Doubling the lease keeps the baseline, and any other change of the lease replaces it.
    let baseline = Memo::new(move |previous: Option<&Duration>| {
        let lease = url.run().params().lease;
        previous.copied().filter(|it| *it * 2 == lease).unwrap_or(lease)
    });
    let offered =
        Memo::new(move |_| lesson.step().map_or(&Defense::ALL[..], |it| it.step().defenses()));
    let is_shown = move |defense: Defense| {
        offered.get().contains(&defense) || defense.is_on(&url.run(), baseline.get())
    };
    let obstacles = move || {
        let shown = Defense::ALL.into_iter().filter(|it| is_shown(*it));
        let mut reasons: Vec<&str> =
            shown.filter_map(|it| it.toggled(&url.run(), baseline.get()).err()).collect();
        reasons.dedup();
        reasons.join(" ")
    };
    view! {
        <div class="defenses" role="group" aria-label="Defenses">
            {Defense::ALL.map(|defense| view! { <DefenseToggle defense baseline attr:hidden=move || !is_shown(defense) /> })}
        </div>
        <p class="map-note" id="unavailable-defenses">{obstacles}</p>
    }
}

#[component]
fn DefenseToggle(defense: Defense, baseline: Memo<Duration>) -> impl IntoView {
    let (url, quiz, navigator) = (use_url(), use_quiz(), use_navigator());
    let toggled = Memo::new(move |_| defense.toggled(&url.run(), baseline.get()).ok());
    let is_unavailable = move || toggled.read().is_none();
    let is_locked = move || toggled.get().is_some_and(|run| !url.allows(&run));
    let toggle = move |_| {
        if let Some(run) = toggled.get_untracked() {
            navigator.edit(Change::Step, |params| *params = *run.params());
        }
    };
    // An unavailable toggle stays focusable, so that a screen reader announces the reason.
    view! {
        <button
            aria-pressed=move || defense.is_on(&url.run(), baseline.get()).to_string()
            aria-disabled=move || is_unavailable().then_some("true")
            aria-describedby=move || is_unavailable().then_some("unavailable-defenses")
            disabled=move || quiz.open_question().is_some() || is_locked()
            on:click=toggle
        >
            {move || defense.label(&url.run())}
        </button>
    }
}
