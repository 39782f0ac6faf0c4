//! Mounts one of the pages that show a run.

use leptos::prelude::*;
use locksim_params::Query;
use locksim_view::diagram::Placement;
use web_sys::HtmlElement;

use super::figure::{Figure, commands};
use super::simulator::{Prerendered, Simulator};
use crate::app::browser;
use crate::app::components::run_view::{Notices, init_page};
use crate::app::components::shortcuts;
use crate::app::lazy::views::{Chunk, Lazy};

/// Replaces the content of `root` with the exercises or the simulator.
pub fn mount_page(root: HtmlElement) {
    let prerendered = Prerendered::read();
    let (query, is_course) = take_query(&root);
    if is_course {
        mount_to(root, move || {
            init_page(&query, Placement::Page);
            view! { <Exercises /> }
        })
        .forget();
    } else {
        mount_to(root, move || view! { <Simulator query prerendered /> }).forget();
    }
}

/// Replaces the content of `root` with an embedded figure, which may show an exercise.
pub fn mount_figure(root: HtmlElement) {
    let (query, is_course) = take_query(&root);
    if is_course {
        mount_to(root, move || {
            init_page(&query, Placement::Embedded);
            commands::listen(query);
            view! { <Exercises /> }
        })
        .forget();
    } else {
        mount_to(root, move || view! { <Figure query /> }).forget();
    }
}

/// Empties `root`. Returns its query string, and whether it shows the exercises.
fn take_query(root: &HtmlElement) -> (String, bool) {
    let query = browser::run_query_string(root);
    let is_course = browser::page_name() == "exercises" || Query::parse(&query).0.view.exercise > 0;
    root.set_text_content(None);
    (query, is_course)
}

/// The root component of the exercises, whose content is loaded lazily.
#[component]
fn Exercises() -> impl IntoView {
    shortcuts::listen();
    view! {
        <div class="course">
            <Notices />
            <Lazy chunk=Chunk::Course is_wanted=Memo::new(|_| true) />
        </div>
    }
}
