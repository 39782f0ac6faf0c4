//! Global keyboard shortcuts: Space plays and pauses, the arrow keys step through the keyframes,
//! Escape cancels a live pause or closes a tool, and Ctrl+Z undoes the last edit.

use leptos::prelude::*;
use locksim_view::diagram::Placement;

use crate::app::browser;
use crate::app::context::{
    use_mode, use_panels, use_pauser, use_playback, use_scroller, use_tools, use_url,
};
use crate::app::effect::effect;

/// A CSS selector for the elements that handle keyboard input themselves.
pub const CONTROLS: &str =
    "input, select, textarea, button, summary, a, [contenteditable], [role=slider]";

/// Listens for keyboard shortcuts until the current reactive owner is cleaned up.
pub fn listen() {
    let on_key = key_handler();
    effect(move || {
        let listener = window_event_listener(leptos::ev::keydown, on_key);
        on_cleanup(move || listener.remove());
    });
}

fn key_handler() -> impl Fn(web_sys::KeyboardEvent) + Copy {
    let url = use_url();
    let playback = use_playback();
    let tools = use_tools();
    let mode = use_mode();
    let panels = use_panels();
    let pauser = use_pauser();
    let scroller = use_scroller();

    move |event| {
        let matches = |selector| browser::is_within(&event, selector);
        let is_in_control = matches(CONTROLS);
        let is_in_player = matches(".play, .scrubber, .cards-toggle, .view-switch, .played")
            || (matches(".previous, .next-btn") && !mode.get().is_paused());
        let has_ctrl = event.ctrl_key() || event.meta_key();
        let is_figure = url.place() == Placement::Embedded;
        let shows_whole_run = !mode.get().is_in_playback();

        match event.key().to_ascii_lowercase().as_str() {
            // Slides, dialogs and menus have their own keys.
            _ if mode.get().is_presenting() || panels.is_sharing() => return,
            "escape" if mode.get().has_selection || browser::find(":popover-open").is_some() => {
                return;
            }
            "escape" if mode.get().is_paused() => pauser.cancel(),
            "escape" if untrack(|| tools.close_topmost()) => {}
            "z" if url.place() != Placement::Page || mode.get().is_asking() => return,
            // Text fields have their own undo.
            "z" if has_ctrl && !event.alt_key() && !browser::is_typing() => {
                browser::undo(event.shift_key())
            }
            _ if has_ctrl || event.alt_key() => return,
            // Safari does not focus the button that has started the pause.
            " " if !is_in_control && mode.get().is_paused() => pauser.resume(),
            " " if !is_in_control || matches(".scrubber") => playback.toggle(),
            // There is no next keyframe. Ignore the key press, so that a slide deck that embeds
            // this figure can go to its next slide.
            "arrowright" if is_figure && shows_whole_run => return,
            "arrowleft" if !is_in_control || is_in_player => playback.step(-1),
            "arrowright" if !is_in_control || is_in_player => playback.step(1),
            _ => return,
        }

        event.prevent_default();
        if !has_ctrl && event.key() != "Escape" {
            scroller.reveal_above_buttons();
        }
    }
}
