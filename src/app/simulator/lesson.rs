//! The lesson around a run: its chapter, what it teaches, and the summary.

use leptos::prelude::*;
use locksim_view::course::{NUMBERED, Position, TAKEAWAYS};
use locksim_view::text::Button;

use crate::app::shared::browser;
use crate::app::shared::page::Page;

/// The words on the next button at a stop.
pub fn button(stop: Position) -> Button {
    let [says, how] = stop.next().map_or(["What to remember", ""], |next| next.stop().button);
    Button::new(says, how)
}

/// Shows the summary in place of the run.
pub fn show_summary(page: Page) {
    page.player.show_whole_run();
    page.player.now.update(|now| now.shows_summary = true);
    request_animation_frame(|| browser::focus(".summary h2"));
}

fn link(stop: Position) -> String {
    ["?", stop.stop().link].concat()
}

/// The idea of the chapter, with a way back and a list of all chapters.
#[component]
pub fn Heading(page: Page) -> impl IntoView {
    let last = Memo::new(move |last| page.stop.get().or(last.copied()).unwrap_or_default());
    // From a run of the reader's own, the way back leads into the lesson again.
    let back = move || page.stop.get().map_or(Some(last.get()), Position::previous);
    let place = move || match page.stop.get().and_then(Position::number) {
        Some(number) => format!("{number} of {NUMBERED}"),
        None => "Lesson".into(),
    };
    view! {
        <div class="chapter">
            <a data-id="back" hidden=move || back().is_none() href=move || back().map(link) aria-label="Back in the lesson" title="Back in the lesson">"←"</a>
            <button data-id="chapters" popovertarget="chapters" title="All chapters">{place}</button>
            " "
            <h2>{move || page.stop.get().map_or("Your own run", |it| it.chapter().title)}</h2>
        </div>
        <Overview page />
    }
}

/// The chapters by name.
#[component]
fn Overview(page: Page) -> impl IntoView {
    let chapter = move |first: Position| {
        let is_current =
            move || page.stop.get().is_some_and(|it| it.chapter().id == first.chapter().id);
        view! {
            <li class:further=first.number().is_none()>
                <a href=link(first) aria-current=move || is_current().then_some("step")>{first.chapter().title}</a>
            </li>
        }
    };
    let overview = NodeRef::<leptos::html::Nav>::new();
    let close = move |_| drop(overview.get_untracked().map(|it| it.hide_popover()));
    view! {
        <nav id="chapters" popover aria-label="Chapters" node_ref=overview on:click=close>
            <ol class="contents">{Position::beginnings().map(chapter).collect_view()}</ol>
            <button class="txt line" data-id="summary" on:click=move |_| show_summary(page)>"Three things to remember"</button>
        </nav>
    }
}

/// What this run teaches, if it is part of the lesson.
#[component]
pub fn Point(page: Page) -> impl IntoView {
    view! { <p class="lesson">{move || page.stop.get().map(|it| it.stop().point)}</p> }
}

/// Three things to remember, and where to go next.
#[component]
pub fn Summary(page: Page) -> impl IntoView {
    let takeaways = TAKEAWAYS.map(|(claim, why)| view! { <li><b>{claim}</b> " " {why}</li> });
    let way_on = |first: Position| {
        let [says, how] = first.stop().button;
        view! { <a class="act" href=link(first)>{says} " " <small>{how}</small></a> }
    };
    view! {
        <section class="summary">
            <h2 tabindex="-1">"Three things to remember"</h2>
            <ol>{takeaways}</ol>
            <p class="row">{Position::beginnings().skip(NUMBERED).map(way_on).collect_view()}</p>
            <p class="row">
                <button class="txt line" on:click=move |_| page.player.show_whole_run()>"Back to the run"</button>
                <a href="exercises.html">"Try the exercises"</a>
                <a href="check.html">"Check your own lock"</a>
                <a href="?">"Begin again"</a>
            </p>
        </section>
    }
}
