//! The main page: the simulator, and the sections below it.

pub mod lesson;
pub mod live;
pub mod present;
pub mod sections;
pub mod service_table;

use leptos::prelude::*;
use locksim_view::diagram::Place;

use super::shared::caption::Printed;
use super::shared::panels::Panels;
use super::{Story, open};

/// The simulator, with the run of a query: the text after the question mark of a link.
#[component]
pub fn Simulator(
    /// The text after the question mark.
    query: String,
) -> impl IntoView {
    let page = open(&query, Place::Page);
    sections::follow(page);
    let shows_summary = move || page.player.now.get().shows_summary;
    view! {
        <Story page />
        <Show when=shows_summary><lesson::Summary page /></Show>
        <Show when=move || page.is_presented.get()><present::SlideControls page /></Show>
        // They would tell the answer.
        <div hidden=move || page.question().is_some() || page.is_presented.get() || shows_summary()>
            <Panels page />
        </div>
        <Printed page />
    }
}
