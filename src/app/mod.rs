//! The page, as Leptos components.
//!
//! Components show what the pure functions of `text` and `picture` say, and hand on what a reader
//! does to the `Page`. The same components make the first screen’s HTML in advance.

mod check;
mod course;
mod figure;
mod lazy;
mod preview;
mod shared;
mod simulator;

use figure::commands;
pub(crate) use figure::{Figure, Prepared};
pub use lazy::{Mount, components, work};
use leptos::prelude::*;
use locksim_params::Query;
use locksim_view::diagram::Place;
use locksim_view::text::library::why_refused;
pub use preview::preview;
use shared::caption::Caption;
use shared::moments::Moments;
use shared::page::Page;
use shared::sentence::{Premise, Sentence};
use shared::stage::Stage;
use shared::{browser, shortcuts, worker};
#[cfg(feature = "ssr")]
use simulator::service_table;
use simulator::{Simulator, lesson};
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;
use web_sys::js_sys::Function;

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
        <div class=class data-asking=is_asking data-veiled=page.is_veiled hidden=move || page.player.now.get().shows_summary>
            {(page.place == Place::Page).then(|| view! { <lesson::Heading page /> <Premise page /> })}
            <Sentence page />
            <Stage page />
            <div class="along">
                <Moments page />
                {(page.place == Place::Page).then(|| view! { <lesson::Point page /> })}
            </div>
            <Caption page />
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
    view! { <div aria-live="polite">{notices}</div> <Refusal page /> }
}

/// The rule by which the library would refuse the settings, for as long as they break it.
#[component]
fn Refusal(page: Page) -> impl IntoView {
    let rule = Memo::new(move |_| {
        why_refused(&page.query.get().params.settled()).filter(|_| !page.is_veiled.get())
    });
    move || {
        rule.get().map(|rule| view! { <p class="notice" role="alert">{rule} " The run keeps your values."</p> })
    }
}

/// The simulator with its usual run, as HTML for the page before its program runs.
#[cfg(feature = "ssr")]
pub(crate) fn first_screen() -> String {
    view! { <Simulator query=String::new() /> }.to_html()
}

/// The table of all services, as HTML for the page before its program runs.
#[cfg(feature = "ssr")]
pub(crate) fn table() -> String {
    let page = Page::new("", Place::Page);
    view! { <service_table::ServiceTable page /> }.to_html()
}

/// Puts the components in the place of the static HTML. `start_worker` returns a new web worker that
/// answers with [`work`].
pub fn mount(components: Mount, start_worker: Function) {
    worker::start_with(start_worker);
    if let Some(place) = browser::find("#simulator") {
        components(place.unchecked_into());
    }
}

/// Mounts the page that shows a run: the exercises, a figure or the simulator.
fn mount_run(place: HtmlElement) {
    let query = place.get_attribute("data-figure").unwrap_or_else(browser::query_string);
    let is_course = browser::find(".course").is_some() || Query::parse(&query).0.view.exercise > 0;
    let within = if browser::find(".embed").is_some() { Place::Embedded } else { Place::Page };
    let prepared = Prepared::of_page();
    place.set_text_content(None);
    if is_course {
        mount_to(place, move || view! { <Exercises query place=within /> }).forget();
    } else if within == Place::Embedded {
        mount_to(place, move || view! { <Figure query prepared /> }).forget();
    } else {
        mount_to(place, move || view! { <Simulator query /> }).forget();
    }
}
