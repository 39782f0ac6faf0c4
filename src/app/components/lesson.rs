//! The lesson's chapter heading, introduction and summary.

use leptos::prelude::*;
use locksim_view::course::{LessonPosition, NUMBERED_CHAPTERS, TAKEAWAYS, introduction};

use crate::app::browser;
use crate::app::context::{use_lesson, use_navigator, use_player, use_url};

fn step_url(step: LessonPosition) -> String {
    ["?", &step.step().opening_query().print()].concat()
}

/// The chapter title, with a back link and the list of chapters.
#[component]
pub fn ChapterHeading() -> impl IntoView {
    let lesson = use_lesson();
    let last = Memo::new(move |last| lesson.step().or(last.copied()).unwrap_or_default());
    // If the user has left the lesson, go back to the step that they left.
    let back = move || lesson.step().map_or(Some(last.get()), LessonPosition::previous);
    let number_label = move || match lesson.step().and_then(LessonPosition::chapter_number) {
        Some(number) => format!("{number} of {NUMBERED_CHAPTERS}"),
        None => "Lesson".into(),
    };
    view! {
        <div class="chapter">
            <a data-id="back" hidden=move || back().is_none() href=move || back().map(step_url) aria-label="Previous lesson step" title="Previous lesson step">"←"</a>
            <button data-id="chapters" popovertarget="chapters" title="All chapters">{number_label}</button>
            " "
            <h2>{move || lesson.step().map_or("Custom run", |it| it.chapter().title)}</h2>
        </div>
        <ChapterList />
    }
}

/// The popover that lists all chapters.
#[component]
fn ChapterList() -> impl IntoView {
    let (player, lesson) = (use_player(), use_lesson());
    let chapter = move |first: LessonPosition| {
        let is_current =
            move || lesson.step().is_some_and(|it| it.chapter().id == first.chapter().id);
        view! {
            <li class:extra-chapter=first.chapter_number().is_none()>
                <a href=step_url(first) aria-current=move || is_current().then_some("step")>{first.chapter().title}</a>
            </li>
        }
    };
    let overview = NodeRef::<leptos::html::Nav>::new();
    let close = move |_| drop(overview.get_untracked().map(|it| it.hide_popover()));
    view! {
        <nav id="chapters" popover aria-label="Chapters" node_ref=overview on:click=close>
            <ol class="contents">{LessonPosition::chapter_starts().map(chapter).collect_view()}</ol>
            <button class="txt line" data-id="summary" on:click=move |_| player.show_summary()>"Three things to remember"</button>
            <a class="credential" href="conformance.html">"Tested against real servers"</a>
        </nav>
    }
}

/// The text above the diagram. A step's premise is dimmed once the user has changed its run.
#[component]
pub fn Introduction() -> impl IntoView {
    let (url, lesson) = (use_url(), use_lesson());
    view! {
        <p class="intro" class:lesson=move || lesson.step().is_some() class:edited=move || lesson.is_edited() aria-live="polite">
            {move || introduction(lesson.step(), url.run().setup())}
        </p>
    }
}

/// The ways back to the step's own run and out of the lesson, once the user has edited the run.
#[component]
pub fn Experiment() -> impl IntoView {
    let (lesson, navigator) = (use_lesson(), use_navigator());
    let reset = move |_| {
        if let Some(position) = lesson.step() {
            navigator.open(*position.step().query());
        }
        browser::focus("#simulator .play");
    };
    let leave = move |_| {
        lesson.leave();
        browser::focus("#simulator .play");
    };
    view! {
        <p class="experiment" hidden=move || !lesson.is_edited()>
            "This is your experiment."
            <button class="txt line" on:click=reset>"Reset"</button>
            <button class="txt line" on:click=leave>"Leave the lesson"</button>
        </p>
    }
}

/// The lesson summary, with links to further material.
#[component]
pub fn Summary() -> impl IntoView {
    let player = use_player();
    let takeaways =
        TAKEAWAYS.map(|(claim, explanation)| view! { <li><b>{claim}</b> " " {explanation}</li> });
    let chapter_link = |first: LessonPosition| {
        let [title, hint] = first.step().button_label;
        view! { <a class="next-btn" href=step_url(first)>{title} " " <small>{hint}</small></a> }
    };
    view! {
        <section class="summary">
            <h2 tabindex="-1">"Three things to remember"</h2>
            <ol>{takeaways}</ol>
            <p class="small">"The model behind these runs is " <a href="conformance.html">"tested against real servers"</a> "."</p>
            <p class="row">{LessonPosition::chapter_starts().skip(NUMBERED_CHAPTERS).map(chapter_link).collect_view()}</p>
            <p class="row">
                <button class="txt line" on:click=move |_| player.show_whole_run()>"Back to the run"</button>
                <a href="exercises.html">"Try the exercises"</a>
                <a href="check.html">"Check your own lock"</a>
                <a href="?">"Restart the lesson"</a>
            </p>
        </section>
    }
}
