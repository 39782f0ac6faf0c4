//! Mounts one of the pages that show a run.

use leptos::prelude::*;
use locksim_params::Query;
use locksim_view::diagram::Placement;
use web_sys::HtmlElement;

use super::figure::{Figure, commands};
use super::simulator::Simulator;
use crate::app::browser;
use crate::app::components::run_view::{Notices, init_page};
use crate::app::lazy::views::{Chunk, Lazy};

/// Replaces the content of `root` with the exercises, an embedded figure or the simulator.
pub fn mount_run(root: HtmlElement) {
    let query = root.get_attribute("data-figure").unwrap_or_else(browser::query_string);
    let is_course = browser::find(".course").is_some() || Query::parse(&query).0.view.exercise > 0;
    let placement =
        if browser::find(".embed").is_some() { Placement::Embedded } else { Placement::Page };
    let default_follow_up =
        browser::find("[data-follow-up]").and_then(|page| page.get_attribute("data-follow-up"));
    root.set_text_content(None);
    if is_course {
        mount_to(root, move || view! { <Exercises query placement /> }).forget();
    } else if placement == Placement::Embedded {
        mount_to(root, move || view! { <Figure query /> }).forget();
    } else {
        mount_to(root, move || view! { <Simulator query default_follow_up /> }).forget();
    }
}

/// The root component of the exercises, whose content is loaded lazily.
#[component]
fn Exercises(query: String, placement: Placement) -> impl IntoView {
    init_page(&query, placement);
    if placement == Placement::Embedded {
        commands::listen(query);
    }
    view! {
        <div class="course" class:embed=placement == Placement::Embedded>
            <Notices />
            <Lazy chunk=Chunk::Course is_wanted=Memo::new(|_| true) />
        </div>
    }
}
