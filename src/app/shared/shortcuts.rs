//! Keys that work anywhere on the page: space plays and pauses, arrows go from moment to moment, and
//! Ctrl+Z takes the last change back.

use leptos::prelude::*;
use locksim_view::diagram::Place;
use wasm_bindgen::JsCast as _;

use super::browser;
use super::page::Page;
use crate::app::simulator::present;

/// Where keys have a meaning of their own.
const CONTROLS: &str = "input, select, textarea, button, summary, a, [contenteditable]";

/// Listens to the keys that are pressed anywhere on the page.
pub fn follow(page: Page) {
    Effect::new(move || {
        let pressed = window_event_listener(leptos::ev::keydown, move |event| press(page, &event));
        on_cleanup(move || pressed.remove());
    });
}

fn press(page: Page, event: &web_sys::KeyboardEvent) {
    let target = event.target().and_then(|it| it.dyn_into::<web_sys::Element>().ok());
    let matches = |selector| {
        target.as_ref().is_some_and(|it| it.closest(selector).is_ok_and(|it| it.is_some()))
    };
    let (is_in_control, is_in_player) = (matches(CONTROLS), matches(".play, .pips"));
    let has_control = event.ctrl_key() || event.meta_key();
    let is_presented = page.is_presented.get_untracked();
    let is_figure = page.place == Place::Embedded;
    let is_at_rest = page.player.now.get_untracked().after.is_none();
    let turns_slides = is_presented && !matches("input, select");
    match event.key().to_ascii_lowercase().as_str() {
        "z" if is_presented || page.question().is_some() => return,
        // Fields have an undo of their own while somebody types.
        "z" if has_control && !is_figure && !event.alt_key() && !browser::is_typing() => {
            browser::undo(event.shift_key())
        }
        _ if has_control || event.alt_key() => return,
        "escape" if is_presented => present::leave(page),
        "pagedown" if is_presented => present::forward(page),
        "pageup" if is_presented => present::back(page),
        "arrowright" | "arrowdown" if turns_slides => present::forward(page),
        "arrowleft" | "arrowup" if turns_slides => present::back(page),
        " " if is_presented && (!is_in_control || matches(".play, .act, .quiet")) => {
            present::forward(page)
        }
        " " if !is_in_control => page.play_or_pause(),
        // There is no further step, so a deck around the figure gets the key.
        "arrowright" if is_figure && is_at_rest => return,
        "arrowleft" if !is_in_control || is_in_player => page.go_by(-1),
        "arrowright" if !is_in_control || is_in_player => page.go_by(1),
        _ => return,
    }
    event.prevent_default();
}
