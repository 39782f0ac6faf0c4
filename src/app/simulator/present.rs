//! The run as slides for a lecture. The style sheet lays them out.

use leptos::prelude::*;

use crate::app::shared::page::{Change, Page};
use crate::app::shared::{browser, caption};
use crate::course::lesson::STOPS;

/// Fills the screen, and shows the beginning of the story.
pub fn enter(page: Page) {
    page.panel.set(None);
    page.set_view(|view| view.present = true);
    page.player.go(0.0);
    window().scroll_to_with_x_and_y(0.0, 0.0);
    // Where the browser refuses, the slides fill the window.
    if let Some(root) = document().document_element().filter(|_| document().fullscreen_enabled()) {
        let _ = root.request_fullscreen();
    }
}

/// Returns to the page.
pub fn leave(page: Page) {
    page.set_view(|view| view.present = false);
    request_animation_frame(|| browser::focus("[data-id=present]"));
    if document().fullscreen_element().is_some() {
        document().exit_fullscreen();
    }
}

/// Goes to the next moment, and after the verdict to the next run.
pub fn forward(page: Page) {
    let now = page.player.now.get_untracked();
    if now.after.is_some() {
        page.go_by(1);
    } else if page.question().is_none() && !now.shows_summary {
        caption::act(page);
        // The lecturer sets the pace.
        if page.player.now.get_untracked().is_playing {
            page.player.go(page.scene.get_untracked().story.after(1));
        }
    }
}

/// Goes to the moment before, and from the first one to the verdict of the stop before.
pub fn back(page: Page) {
    let beat = page.sight.get_untracked().moment.as_ref().map(|moment| moment.beat);
    let is_first = beat.is_some_and(|beat| beat <= 1) && page.question().is_none();
    match page.stop.get_untracked() {
        _ if page.player.now.get_untracked().shows_summary => page.player.show_whole_run(),
        Some(stop @ 1..) if is_first => {
            page.change(Change::Step, |params| *params = STOPS[stop - 1].params())
        }
        Some(_) | None => page.go_by(-1),
    }
}

/// Buttons for those without a keyboard.
#[component]
pub fn SlideControls(page: Page) -> impl IntoView {
    // In full screen, the browser keeps Escape to itself.
    browser::listen(&document(), "fullscreenchange", move |_| {
        if document().fullscreen_element().is_none() {
            leave(page);
        }
    });
    view! {
        <nav class="slides" aria-label="Slides">
            <button class="txt" aria-label="Previous moment" title="Left arrow, PageUp" on:click=move |_| back(page)>"←"</button>
            <button class="txt" aria-label="Next moment" title="Right arrow, PageDown, Space" on:click=move |_| forward(page)>"→"</button>
            <button class="txt" aria-label="Stop presenting" title="Escape" on:click=move |_| leave(page)>"×"</button>
        </nav>
    }
}
