//! Tracks whether the state view is open.

use leptos::prelude::*;

/// The reasons for which the cards of the state view are open or closed.
#[derive(Clone, Copy, Default)]
pub struct CardsState {
    /// Whether the user has opened or closed them with the toggle, which lasts for the visit.
    choice: RwSignal<Option<bool>>,
    has_played: RwSignal<bool>,
    is_loaded: RwSignal<bool>,
    /// The view that lies over the cards, which the actions bring with them.
    overlay: RwSignal<Option<fn() -> AnyView>>,
}

impl CardsState {
    /// Returns whether the cards should be shown. Playback keeps the timeline until they have loaded.
    pub fn is_open(self) -> bool {
        self.choice.get().unwrap_or_else(|| self.has_played.get() && self.is_loaded.get())
    }

    pub fn choose(self, is_open: bool) {
        self.choice.set(Some(is_open));
    }

    pub fn open_for_playback(self) {
        self.has_played.set(true);
    }

    pub fn close_unless_chosen(self) {
        self.has_played.set(false);
    }

    pub fn overlay(self) -> Option<AnyView> {
        self.overlay.get().map(untrack)
    }

    pub fn set_overlay(self, view: fn() -> AnyView) {
        self.overlay.set(Some(view));
    }

    pub fn is_loaded(self) -> bool {
        self.is_loaded.get()
    }

    pub fn mark_loaded(self) {
        self.is_loaded.set(true);
    }
}
