//! How far along the lesson is, and its summary.

use leptos::prelude::*;

use crate::app::shared::browser;
use crate::app::shared::page::Page;
use crate::course::lesson::{STOPS, TAKEAWAYS};
use crate::picture::Place;

/// Whether the summary comes next. A figure in another page has none.
pub fn is_at_end(page: Page) -> bool {
    page.place == Place::Page && page.stop.get() == Some(STOPS.len() - 1)
}

/// Shows the summary in place of the run.
pub fn show_summary(page: Page) {
    page.player.now.update(|now| now.shows_summary = true);
    request_animation_frame(|| browser::focus(".summary h2"));
}

/// Which stop this run is, and what it teaches. Any other run gets a way back.
#[component]
pub fn LessonLine(page: Page) -> impl IntoView {
    let last = Memo::new(move |last| page.stop.get().or(last.copied()).unwrap_or(0));
    view! {
        <p class="lesson">
            <span hidden=move || page.stop.get().is_none()>
                <b>{move || format!("Lesson, part {} of {}. ", last.get() + 1, STOPS.len())}</b>
                {move || STOPS[last.get()].point}
            </span>
            <a hidden=move || page.stop.get().is_some() href=move || ["?", STOPS[last.get()].link].concat()>
                "Go to the lesson"
            </a>
        </p>
    }
}

/// Three things to remember, and where to go next.
#[component]
pub fn Summary(page: Page) -> impl IntoView {
    let takeaways = TAKEAWAYS.map(|(claim, why)| view! { <li><b>{claim}</b> " " {why}</li> });
    let leave = move |_| super::present::leave(page);
    view! {
        <section class="summary">
            <h2 tabindex="-1">"Three things to remember"</h2>
            <ol>{takeaways}</ol>
            <p class="row">
                <a class="act" href="exercises.html">"Try the exercises" <small>"break a lock, then mend it"</small></a>
                <a href="#why" on:click=leave>"Read why it happens"</a>
                <a href="check.html">"Check your own lock"</a>
                <a href="?">"Begin again"</a>
            </p>
        </section>
    }
}
