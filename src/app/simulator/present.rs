//! The run as slides for a lecture. The style sheet lays them out.

use leptos::prelude::*;
use locksim_view::course::Position;

use crate::app::shared::page::Page;
use crate::app::shared::{browser, next};

/// Fills the screen, and shows the beginning of the story.
pub fn enter(page: Page) {
    page.panel.set(None);
    page.slides.set_value(Vec::new());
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
        return page.go_by(1);
    }
    if page.question().is_some() || now.shows_summary {
        return;
    }
    let left = page.query.get_untracked();
    if !next::act(page, forward) {
        return;
    }
    // The lecturer sets the pace.
    page.scenes.when_shown(move || {
        let scene = page.scene.get_untracked();
        let first =
            page.player.now.get_untracked().after.map(|after| scene.story().told(after) as usize);
        if let Some(first) = first {
            page.player.go(scene.story().after(first));
        }
        if page.query.get_untracked() != left {
            page.slides.update_value(|slides| slides.push((left, first.unwrap_or(usize::MAX))));
        }
    });
}

/// Takes back the last step forward. Before the first one comes the stop before in the lesson.
pub fn back(page: Page) {
    if page.player.now.get_untracked().shows_summary {
        return page.player.show_whole_run();
    }
    let beat = page.sight.get_untracked().moment.as_ref().map_or(usize::MAX, |moment| moment.beat);
    let before = match page.slides.with_value(|slides| slides.last().copied()) {
        _ if page.question().is_some() => None,
        Some((left, first)) => (beat <= first).then_some(left),
        None => {
            let previous = page.stop.get_untracked().and_then(Position::previous);
            previous.filter(|_| beat == 0).map(|it| it.stop().query())
        }
    };
    match before {
        Some(query) => {
            page.slides.update_value(|slides| slides.truncate(slides.len().saturating_sub(1)));
            page.follow(query);
        }
        None => page.go_by(-1),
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
