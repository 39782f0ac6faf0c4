//! The page, as Leptos components.
//!
//! Components show what the pure functions of [`show`](crate::show) say, and hand on what a reader
//! does to the `Page`. The same components make the first screen’s HTML in advance.

mod animation;
mod answers;
mod background;
mod below;
mod browser;
mod canvas;
mod caption;
mod choose;
mod commands;
mod compare;
mod course;
mod download;
mod embed;
mod fault_lanes;
mod faults;
mod handles;
mod lazy;
mod lesson;
mod live;
mod moments;
mod options;
mod own_lock;
mod page;
mod panels;
mod player;
mod present;
mod sentence;
mod service_table;
mod share;
mod shortcuts;
mod slices;
mod stage;
mod steps;

use leptos::prelude::*;
use serde_json::json;

use caption::{Caption, Printed};
use moments::Moments;
use page::Page;
use panels::{Also, FirstSteps, Panels};
use sentence::Sentence;
use stage::Stage;

use crate::link::Query;
use crate::show::{Place, Question};

/// The simulator, with the run of a query: the text after the question mark of a link.
#[component]
fn Simulator(
    /// The text after the question mark.
    query: String,
    /// The steps that the page has already.
    first: FirstSteps,
) -> impl IntoView {
    let page = open(&query, Place::Page);
    below::follow(page);
    let shows_summary = move || page.player.now.get().shows_summary;
    view! {
        <Story page />
        <Show when=shows_summary><lesson::Summary page /></Show>
        <Show when=move || page.is_presented.get()><present::SlideControls page /></Show>
        // They would tell the answer.
        <div hidden=move || page.question().is_some() || page.is_presented.get() || shows_summary()>
            <Panels page first />
        </div>
        <Printed page />
    }
}

/// A figure in another page, with the run of a query.
#[component]
pub(crate) fn Figure(
    /// The text after the question mark.
    query: String,
) -> impl IntoView {
    let page = open(&query, Place::Embedded);
    // Components look only once at the controls that they have, so other controls get new ones.
    let controls = move || [page.query.get().view.controls.print()];
    let headline = move || match page.question() {
        Some(_) => None,
        None => Some(page.scene.get().run.trace.outcome.class().word()),
    };
    let answer = move || {
        let asked = page.asked.get()?;
        let Question { subject, right, .. } = *asked.question;
        let given = asked.given?;
        let [answer, right] = [given, right].map(|answer| answer.word(subject));
        let run = Query::from(page.query.get().params).print();
        let detail = json!({ "query": run, "question": subject.word(), "answer": answer, "right": right, "correct": answer == right });
        Some(detail.to_string())
    };
    // The script beside the figure tells the page around it.
    view! {
        <div class="embed" data-shown=move || page.query.get().print() data-headline=headline data-answer=answer>
            <For each=controls key=Clone::clone let:_controls>
                <Story page />
                {panels::has_any(page).then(|| view! { <Panels page first=FirstSteps::default() /> })}
            </For>
        </div>
    }
}

/// The exercises, which are a chunk of their own.
#[component]
fn Exercises(query: String, place: Place) -> impl IntoView {
    let page = open(&query, place);
    view! {
        <div class="course" class:embed=place == Place::Embedded>
            <Notices page />
            <lazy::Lazy page chunk=lazy::Chunk::Course is_wanted=Memo::new(|_| true) />
        </div>
    }
}

/// The state that a query stands for, which follows the browser and the keys.
fn open(query: &str, place: Place) -> Page {
    let page = Page::new(query, place);
    page.show_moment();
    page.follow_browser();
    shortcuts::follow(page);
    if place == Place::Embedded {
        commands::follow(page, query.into());
    }
    page
}

/// The run: its sentence, its picture, and how it ends.
#[component]
fn Story(page: Page) -> impl IntoView {
    let is_asking = move || page.question().is_some();
    let class = move || {
        let now = page.player.now.get();
        match (now.after, now.has_played) {
            (Some(_), _) => "lk playing",
            (None, true) => "lk played",
            (None, false) => "lk",
        }
    };
    view! {
        <Notices page />
        <div class=class data-asking=is_asking hidden=move || page.player.now.get().shows_summary>
            <Sentence page />
            <Stage page />
            <div class="along">
                <Moments page />
                {(page.place == Place::Page).then(|| view! { <lesson::LessonLine page /> })}
            </div>
            <Caption page />
            <fieldset disabled=is_asking><Also page /></fieldset>
        </div>
    }
}

/// What is wrong with a link or an entry, until it is closed.
#[component]
fn Notices(page: Page) -> impl IntoView {
    let notice = move |(index, text): (usize, String)| {
        let close = move |_| page.notices.update(|notices| drop(notices.remove(index)));
        view! {
            <div class="notice">
                <p>{text}</p>
                <button class="txt" aria-label="Close this notice" on:click=close>"Close"</button>
            </div>
        }
    };
    let notices = move || page.notices.get().into_iter().enumerate().map(notice).collect_view();
    view! { <div aria-live="polite">{notices}</div> <own_lock::Refusal page /> }
}

/// The simulator with its usual run, as HTML for the page before its program runs.
#[cfg(feature = "ssr")]
pub(crate) fn first_screen() -> String {
    let page = Page::new("", Place::Page);
    let html = view! { <steps::Steps page /> }.to_html();
    view! { <Simulator query=String::new() first=FirstSteps { html, are_open: true } /> }.to_html()
}

/// What stands below the simulator, as HTML, each by the name of its file.
#[cfg(feature = "ssr")]
pub(crate) fn below_first_screen() -> [(&'static str, String); 4] {
    let page = Page::new("", Place::Page);
    [
        ("own-lock", view! { <own_lock::OwnLock page /> }.to_html()),
        ("answers", view! { <answers::Answers page /> }.to_html()),
        ("choose", view! { <choose::Choose page /> }.to_html()),
        ("table", view! { <service_table::ServiceTable page /> }.to_html()),
    ]
}

/// Puts the simulator in the place of the picture of it, as a figure where the page is one.
pub fn mount() {
    use wasm_bindgen::JsCast as _;

    let find = |selector| document().query_selector(selector).ok().flatten();
    let Some(place) = find("#simulator") else {
        return;
    };
    let query = place.get_attribute("data-figure").unwrap_or_else(browser::query_string);
    if find(".course").is_some() || Query::parse(&query).0.view.exercise > 0 {
        let within = if find(".embed").is_some() { Place::Embedded } else { Place::Page };
        place.set_text_content(None);
        return mount_to(
            place.unchecked_into(),
            move || view! { <Exercises query place=within /> },
        )
        .forget();
    }
    if find(".embed").is_some() {
        place.set_text_content(None);
        return mount_to(place.unchecked_into(), move || view! { <Figure query /> }).forget();
    }
    let html = find(".steps > div:last-child").map(|steps| steps.inner_html()).unwrap_or_default();
    let first = FirstSteps { html, are_open: find(".steps:not([hidden])").is_some() };
    place.set_text_content(None);
    mount_to(place.unchecked_into(), move || view! { <Simulator query first /> }).forget();
}
