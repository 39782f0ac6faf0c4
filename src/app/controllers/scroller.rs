//! Brings the stage into view when the reader starts something, and keeps it there while the result
//! changes its height.

use leptos::prelude::*;
use locksim_view::diagram::Placement;

use crate::app::browser::{self, bounds};

/// The windows in which style sheets leave the spare room.
const PHONE: &str = "(width <= 640px)";

/// What stays where the reader has it, as far as the stage still fits the window.
#[derive(Clone, Copy)]
enum Anchor {
    /// The controls above the figure.
    Controls,
    /// The buttons, whose bottom edge is this many pixels below the top of the window.
    Buttons(f64),
    /// The controls, even if the end of the stage then stays below the window.
    Top,
}

#[derive(Clone, Copy)]
struct Tracking {
    anchor: Anchor,
    /// The scroll position after the last adjustment, if any. Another one is the reader's doing.
    scroll_y: Option<f64>,
}

/// The controller that scrolls to the stage.
#[derive(Clone, Copy)]
pub struct Scroller {
    place: Placement,
    tracking: StoredValue<Option<Tracking>>,
    /// The empty room below the figure, in pixels. On a phone, it lets the page scroll once to a
    /// whole line, and then takes up what later runs need.
    spare_room: RwSignal<f64>,
}

impl Scroller {
    pub fn new(place: Placement) -> Scroller {
        Scroller { place, tracking: StoredValue::new(None), spare_room: RwSignal::new(0.0) }
    }

    /// Returns the declaration that tells style sheets how much room to leave below the figure.
    pub fn room_style(self) -> String {
        format!("--spare-room: {}px", self.spare_room.get() as i32)
    }

    /// Stops following the stage at each press or keystroke, until the current reactive owner is
    /// cleaned up.
    pub fn release_on_input(self) {
        for event in ["pointerdown", "keydown"] {
            browser::listen(&document(), event, move |_| self.release());
        }
    }

    /// Brings the stage into view, with its controls if they fit.
    pub fn reveal(self) {
        self.track(Anchor::Controls);
    }

    /// Brings the stage into view, and keeps its buttons under the pointer. A reader who has scrolled
    /// past them, for example to the log, stays there. Call this before the layout changes.
    pub fn reveal_above_buttons(self) {
        if let Some(dock) = bounds(".dock").filter(|dock| dock.bottom() > 0.0) {
            // A page scrolls by whole pixels, and the remainders must not add up.
            self.track(Anchor::Buttons(dock.bottom().round()));
        }
    }

    /// Brings as much of the stage into view as fits below its controls. That suits the failure map,
    /// which comes before the diagram.
    pub fn reveal_top(self) {
        self.track(Anchor::Top);
    }

    fn track(self, anchor: Anchor) {
        // A figure must not scroll its host page.
        if !matches!(self.place, Placement::Page | Placement::Lesson) {
            return;
        }
        // The spare room only serves to keep the buttons in place.
        if !matches!(anchor, Anchor::Buttons(_)) {
            self.spare_room.set(0.0);
        }
        self.tracking.set_value(Some(Tracking { anchor, scroll_y: None }));
        request_animation_frame(move || self.adjust());
    }

    /// Stops following the stage, because the reader does something else.
    pub fn release(self) {
        self.tracking.set_value(None);
    }

    /// Scrolls to the stage as it is now, unless the reader has left it.
    pub fn adjust(self) {
        let Some(Tracking { anchor, scroll_y }) = self.tracking.get_value() else { return };
        let is_unmoved = scroll_y.is_none() || scroll_y == window().scroll_y().ok();
        if !is_unmoved {
            return self.release();
        }
        let Some(mut distance) = distance(anchor) else { return self.release() };
        let keeps_buttons = matches!(anchor, Anchor::Buttons(_));
        if keeps_buttons && self.place == Placement::Page && browser::matches_media_now(PHONE) {
            distance = self.trade_for_room(distance);
        }
        window().scroll_by_with_x_and_y(0.0, distance);
        self.tracking.set_value(Some(Tracking { anchor, scroll_y: window().scroll_y().ok() }));
    }

    /// Makes up for `distance` with the spare room if that suffices, and otherwise goes on to the next
    /// whole line. Returns how far is left to scroll.
    fn trade_for_room(self, distance: f64) -> f64 {
        let room = self.spare_room.get_untracked();
        // A stage that shrinks gives room back, because scrolling up would slice a line again.
        let shows_room =
            room > 0.0 && bounds(".stage-controls").is_some_and(|controls| controls.bottom() > 0.0);
        if distance <= 0.0 && !shows_room {
            return distance;
        }
        let needed = distance - room;
        let scrolled = if needed <= 0.0 { 0.0 } else { next_whole_line(needed).unwrap_or(needed) };
        self.spare_room.set(scrolled - needed);
        scrolled
    }
}

/// Returns the least distance from `needed` on by which the page can scroll without slicing a text.
fn next_whole_line(needed: f64) -> Option<f64> {
    let edges = [bounds(".stage-controls")?.top(), bounds(".sentence")?.bottom()];
    edges.into_iter().map(f64::round).find(|edge| *edge >= needed)
}

/// Returns how far to scroll down. A stage that is too tall usually loses its top, because results
/// are at the bottom of a figure.
fn distance(anchor: Anchor) -> Option<f64> {
    // The figure and the dock may be pinned, so their neighbors tell where they belong.
    let controls = bounds(".stage-controls")?;
    let end = bounds("#stage-end")?.top();

    let overflow = end - window().inner_height().ok()?.as_f64()?;
    let distance = match anchor {
        Anchor::Controls => controls.top().min(0.0).max(overflow),
        Anchor::Buttons(y) => (end - y).min(controls.bottom()).max(overflow),
        Anchor::Top => overflow.max(0.0).min(controls.top()),
    };
    Some(distance.round())
}
