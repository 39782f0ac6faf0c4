//! Changes the lease or pause duration when the user drags its handle on the timeline.

use leptos::prelude::*;
use locksim_analysis::run::Interval;
use locksim_model::{Duration, Time};
use locksim_params::presets::UserChoice;
use locksim_params::{Params, Value, ranges, schema};
use locksim_view::diagram::{HandleDrag, HandleKind, HandlePosition, handles, snap_to_step};
use locksim_view::player::Input;
use locksim_view::text::loss_threshold_verdict;

use super::navigator::Navigator;
use crate::app::browser;
use crate::app::state::drag::DragState;
use crate::app::state::player::PlayerState;
use crate::app::state::registry::registered;
use crate::app::state::run::RunState;
use crate::app::state::timeline::TimelineState;
use crate::app::state::url::{Change, UrlState};

const LEASE_STEP: Duration = Duration::from_millis(500);
const PAUSE_STEP: Duration = Duration::from_millis(250);

/// Returns the minimum, maximum and step of a handle's duration.
pub fn slider_range(kind: HandleKind) -> (Duration, Duration, Duration) {
    let (range, step) = match kind {
        HandleKind::Lease => (ranges::LEASE, LEASE_STEP),
        HandleKind::Pause => (ranges::PAUSE, PAUSE_STEP),
    };
    (*range.start(), *range.end(), step)
}

/// Returns the duration that a handle controls.
pub fn duration_of(params: &Params, kind: HandleKind) -> Duration {
    match kind {
        HandleKind::Lease => params.lease,
        HandleKind::Pause => params.pause,
    }
}

/// The controller for the timeline's drag handles. All `x` arguments are in pixels from the left
/// edge of the diagram.
#[derive(Clone, Copy)]
pub struct Resizer {
    url: UrlState,
    run: RunState,
    player: PlayerState,
    drag: DragState,
    timeline: TimelineState,
    navigator: Navigator,
}

impl Resizer {
    /// Creates the controller from the state in the Leptos context.
    pub fn from_context() -> Resizer {
        Resizer {
            url: registered(),
            run: registered(),
            player: registered(),
            drag: registered(),
            timeline: registered(),
            navigator: registered(),
        }
    }

    /// Stops playback and starts a drag. The time axis stays fixed during the drag.
    pub fn grab(self, HandlePosition { handle, .. }: HandlePosition) {
        let axis = self.timeline.frame_untracked().diagram.axis.clone();
        self.player.show_whole_run();
        self.url.end_adjustment();
        let duration = match handle.kind {
            // The service may have granted another lease than the requested one.
            HandleKind::Lease => handle.at.since(handle.from),
            HandleKind::Pause => self.url.query_untracked().params.pause,
        };
        let is_beyond_axis = handle.at > axis.end();
        self.drag.grab(HandleDrag { handle, duration, axis });
        if is_beyond_axis {
            self.zoom_to_fit();
        }
    }

    /// Sets a duration, rounded to the nearest step.
    pub fn set(self, kind: HandleKind, duration: Duration) {
        let (min, max, step) = slider_range(kind);
        let duration = snap_to_step(duration, step, &(min..=max));
        if duration_of(&self.url.query_untracked().params, kind) == duration {
            return;
        }
        self.drag.update(|drag| drag.duration = duration);
        let key = kind.key();
        self.navigator
            .pick(Change::Adjustment(key.name), UserChoice::Value(key, Value::Duration(duration)));
    }

    /// Zooms out until the dragged handle is visible.
    pub fn zoom_to_fit(self) {
        self.drag.update(|drag| {
            while drag.axis.x(drag.handle.from + drag.duration) > drag.axis.width() - 20.0 {
                drag.axis = drag.axis.zoomed_out(1.02);
            }
        });
    }

    /// Moves the dragged handle.
    pub fn drag_to(self, x: f64) {
        if let Some(drag) = self.drag.handle_untracked() {
            let left = self.timeline.frame_untracked().diagram.axis_left;
            let at = drag.axis.time((x - left).min(drag.axis.width()));
            self.set(drag.handle.kind, at.since(drag.handle.from));
        }
    }

    /// Returns a copy of the current drag with a longer time axis, or `None` if `x` is not far
    /// enough right to extend the axis.
    pub fn extended_drag(self, x: f64) -> Option<HandleDrag> {
        let drag = self.drag.handle_untracked()?;
        let axis =
            drag.axis.extended_for_drag(x - self.timeline.frame_untracked().diagram.axis_left)?;
        Some(HandleDrag { axis, ..drag })
    }

    /// Extends the axis on every animation frame while the pointer stays past its right edge.
    pub fn auto_extend(self, pointer_x: impl Fn() -> Option<f64> + 'static) {
        if let Some(x) = pointer_x()
            && let Some(drag) = self.extended_drag(x)
        {
            self.drag.grab(drag);
            self.drag_to(x);
            request_animation_frame(move || self.auto_extend(pointer_x));
        }
    }

    /// Gradually lengthens client A's fault until it causes data loss, then shows that duration in
    /// the verdict.
    pub fn grow_until_loss(self, losses: &[Interval]) {
        let handles = handles(&self.run.scene_untracked().run);
        let handle = handles.into_iter().find(|handle| handle.kind == HandleKind::Pause);
        let Some((handle, loss)) = handle.zip(losses.first()) else {
            return;
        };
        let limit = loss.from.since(Time::ZERO);
        let end = limit.round_up(PAUSE_STEP);
        self.url.end_adjustment();
        self.navigator.edit(Change::Adjustment(schema::PAUSE.name), |params| params.pause = end);
        // Use the axis for the final duration throughout the animation, so that the scale does not
        // change.
        let axis = self.timeline.frame_untracked().diagram.axis.clone();
        let start = end.saturating_sub(PAUSE_STEP * 14).max(PAUSE_STEP);
        self.drag.grab(HandleDrag { handle, duration: start, axis });
        self.grow(start, limit, self.player.generation());
    }

    fn grow(self, duration: Duration, limit: Duration, generation: u32) {
        // Any user action cancels the animation.
        if self.player.generation() != generation || self.drag.handle_untracked().is_none() {
            return;
        }
        self.set(HandleKind::Pause, duration);
        let generation = self.player.generation();
        let delay = if browser::prefers_reduced_motion() { 400 } else { 130 };
        let next = move || {
            if duration < limit {
                self.grow(duration + PAUSE_STEP, limit, generation);
            } else if self.player.generation() == generation {
                self.drag.release();
                let verdict = loss_threshold_verdict(limit, &self.run.scene_untracked().verdict);
                self.player.send(Input::ShowVerdict(verdict.into()));
            }
        };
        set_timeout(next, std::time::Duration::from_millis(delay));
    }
}
