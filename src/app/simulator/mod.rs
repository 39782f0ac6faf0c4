//! The main page: the simulator, and the sections below it.

mod inline_figure;
mod sections;
pub mod service_table;

use leptos::prelude::*;
use locksim_view::diagram::Placement;

use crate::app::browser;
use crate::app::components::caption::PrintedUrl;
use crate::app::components::lesson::Summary;
use crate::app::components::panels::toolbar::Toolbar;
use crate::app::components::run_view::{RunView, init_page};
use crate::app::context::{use_lesson, use_player, use_presenter, use_quiz};

/// The full simulator, which displays the run of a query.
#[component]
pub fn Simulator(
    /// The query string, without the leading `?`.
    query: String,
) -> impl IntoView {
    init_page(&query, Placement::Page);
    sections::init();
    let (player, quiz, lesson) = (use_player(), use_quiz(), use_lesson());
    let shows_summary = move || player.progress().shows_summary;
    view! {
        <RunView />
        <Show when=shows_summary><Summary /></Show>
        <Show when=move || lesson.is_presenting()><SlideControls /></Show>
        // The toolbar's panels would reveal the answer to a quiz question.
        <div hidden=move || quiz.open_question().is_some() || lesson.is_presenting() || shows_summary()>
            <Toolbar />
        </div>
        <PrintedUrl />
    }
}

/// On-screen slide navigation, for devices without a keyboard.
#[component]
fn SlideControls() -> impl IntoView {
    let presenter = use_presenter();
    // In full screen, the browser handles Escape itself and sends no key event.
    browser::listen(&document(), "fullscreenchange", move |_| {
        if document().fullscreen_element().is_none() {
            presenter.leave();
        }
    });
    view! {
        <nav class="slides" aria-label="Slides">
            <button class="txt" aria-label="Previous slide" title="Left arrow, PageUp" on:click=move |_| presenter.back()>"←"</button>
            <button class="txt" aria-label="Next slide" title="Right arrow, PageDown, Space" on:click=move |_| presenter.forward()>"→"</button>
            <button class="txt" aria-label="Stop presenting" title="Escape" on:click=move |_| presenter.leave()>"×"</button>
        </nav>
    }
}
