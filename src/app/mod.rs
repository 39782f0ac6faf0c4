//! The web app's Leptos components.
//!
//! Components render the output of `locksim-view`. They read from `state` and make changes through
//! `controllers`, and they get both from `context`. The same components also prerender the page's
//! initial HTML.

mod browser;
mod check;
mod components;
mod context;
mod controllers;
mod course;
mod effect;
mod figure;
mod lazy;
mod lesson;
mod preview;
mod run_page;
mod simulator;
mod state;
mod tasks;

#[cfg(feature = "ssr")]
pub(crate) use figure::Figure;
pub use lazy::entry::{Mount, handle_message, load_components};
#[cfg(feature = "ssr")]
use leptos::prelude::*;
pub use preview::preview;
#[cfg(feature = "ssr")]
pub(crate) use simulator::EXPERIMENTS;
use wasm_bindgen::JsCast as _;
use web_sys::js_sys::Function;

/// Prerenders the simulator with the default run.
#[cfg(feature = "ssr")]
pub(crate) fn prerender_simulator() -> String {
    let default_follow_up =
        Some(tasks::worker::reply_as_json::<tasks::requests::FollowUpRequest>(""));
    let prerendered = simulator::Prerendered { default_follow_up, ..Default::default() };
    view! { <simulator::Simulator query=String::new() prerendered /> }.to_html()
}

/// Prerenders the first step of the lesson.
#[cfg(feature = "ssr")]
pub(crate) fn prerender_lesson() -> String {
    view! { <lesson::LessonPage query=String::new() /> }.to_html()
}

/// Prerenders the service comparison table.
#[cfg(feature = "ssr")]
pub(crate) fn prerender_service_table() -> String {
    context::provide("", locksim_view::diagram::Placement::Page);
    view! { <simulator::service_table::ServiceTable /> }.to_html()
}

/// Replaces the static HTML with the components. `start_worker` returns a new web worker that
/// replies using [`handle_message`].
pub fn mount(components: Mount, start_worker: Function) {
    tasks::worker::set_factory(start_worker);
    if let Some(root) = browser::find("#simulator") {
        components(root.unchecked_into());
    }
}
