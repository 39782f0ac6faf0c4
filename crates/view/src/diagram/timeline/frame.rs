//! The read-only input of every part of a diagram.

use locksim_analysis::Run;
use locksim_analysis::run::{ClientAttempt, Interval, NEVER, Tenure};
use locksim_model::Time;

use super::lanes::{Lane, Lanes, StorageLanes};
use super::options::{DrawOptions, Layout};
use crate::diagram::axis::TimeAxis;
use crate::diagram::geometry::{Rect, Within as _};

/// A run, and the coordinates in which it is drawn.
#[derive(Clone, Copy)]
pub struct Frame<'a> {
    pub run: &'a Run,
    pub options: &'a DrawOptions<'a>,
    pub lanes: &'a Lanes,
    /// The storage of `run`, which is one of two in `lanes` if runs are compared.
    pub storage: &'a StorageLanes,
    pub axis: &'a TimeAxis,
    /// The x coordinate of the left end of the axis.
    pub left: f64,
    /// The x coordinate of the right end of the axis.
    pub right: f64,
}

impl<'a> Frame<'a> {
    /// Returns the playhead time, or `None` if the whole run is shown.
    pub fn now(&self) -> Option<Time> {
        self.options.playhead.map(|playhead| playhead.now.at)
    }

    /// Returns whether playback has reached `at`. This is always true if the whole run is shown.
    pub fn has_reached(&self, at: Time) -> bool {
        self.now().is_none_or(|now| now >= at)
    }

    /// Returns whether the diagram may rely on what happens at `at`. In a live run, only the past
    /// is decided.
    pub fn is_decided(&self, at: Time) -> bool {
        self.options
            .playhead
            .is_none_or(|playhead| playhead.live_until.is_none() || at <= playhead.now.at)
    }

    /// Returns whether what happens at `at` may take up room before it is shown. In a live run,
    /// nothing after the clock stops is ever shown.
    pub fn may_reserve(&self, at: Time) -> bool {
        self.options.playhead.and_then(|playhead| playhead.live_until).is_none_or(|stop| at <= stop)
    }

    /// Returns `span` without its end if that [is undecided](Self::is_decided), for a label that might
    /// state its duration.
    pub fn known_span(&self, span: Interval) -> Interval {
        if self.is_decided(span.to) { span } else { Interval { to: NEVER, ..span } }
    }

    /// Returns the x coordinate of a time.
    pub fn x(&self, at: Time) -> f64 {
        self.left + self.axis.x(at)
    }

    /// Returns the x coordinate of a time, clamped to the playhead.
    pub fn visible_x(&self, at: Time) -> f64 {
        self.x(self.now().map_or(at, |now| now.min(at)))
    }

    /// Returns the x coordinate of an icon at a time, which is at least `reach` pixels from the ends of the axis.
    pub fn icon_x(&self, at: Time, reach: f64) -> f64 {
        self.x(at).within(self.left + reach, self.right - reach)
    }

    /// Returns the x coordinate at which what happens at `at` ends the room of a label. That is the
    /// end of the axis if it never happens, or [may not take up room](Self::may_reserve).
    pub fn bound_x(&self, at: Option<Time>) -> f64 {
        self.x(at.filter(|at| self.may_reserve(*at)).unwrap_or(NEVER))
    }

    /// Returns the part of a lane that covers an interval.
    pub fn area(&self, lane: Lane, span: Interval) -> Rect {
        lane.between(self.x(span.from), self.bound_x(Some(span.to)))
    }

    /// Returns the part of a lane that covers an interval, up to the playhead.
    pub fn visible_area(&self, lane: Lane, span: Interval) -> Rect {
        lane.between(self.x(span.from), self.visible_x(span.to))
    }

    pub fn font_size(&self) -> i32 {
        self.lanes.sizes.font_size
    }

    /// Returns the font size of text in a row, which is thinner than a lane.
    pub fn row_font_size(&self) -> i32 {
        if self.options.layout == Layout::Wide { 13 } else { 12 }
    }

    /// Returns only the items that would be visible in the diagram.
    ///
    /// An item is dropped if it lies inside an axis break or beyond the end of the axis, or if it
    /// ends less than `spacing` pixels after the previous visible item starts. `items` must be in
    /// chronological order.
    pub fn thin_out<T>(
        &self,
        items: impl IntoIterator<Item = T>,
        spacing: f64,
        span: impl Fn(&T) -> (Time, Time),
    ) -> Vec<T> {
        let mut next_free_x = f64::NEG_INFINITY;
        let is_visible = |item: &T| {
            let (from, to) = span(item);
            let from_x = self.axis.x(from);
            let to_x = self.axis.x(to);
            let is_visible = to_x >= next_free_x
                && from_x < self.axis.width()
                && !self.axis.breaks().any(|(left, right)| left < from_x && to_x < right);
            if is_visible {
                next_free_x = from_x + spacing;
            }
            is_visible
        };
        items.into_iter().filter(is_visible).collect()
    }

    /// Returns the visible tenures with their indices in the run.
    pub fn visible_tenures(&self) -> Vec<(usize, &'a Tenure)> {
        self.thin_out(self.run.tenures.iter().enumerate(), self.min_bar_spacing(), |(_, tenure)| {
            (tenure.span.from, tenure.span.to)
        })
    }

    /// Returns the client attempts to draw. An attempt that is affected by a fault, or that has a
    /// marker, is always included.
    pub fn visible_attempts(&self) -> Vec<&'a ClientAttempt> {
        let run = self.run;
        let is_marked = |attempt: &ClientAttempt| {
            self.options.steps.iter().any(|step| {
                run.trace.events.get(step.event).is_some_and(|event| attempt.includes(event))
            })
        };
        let span = |attempt: &&ClientAttempt| {
            let end = match attempt.released_at.or(attempt.skipped_at) {
                Some(end) if !attempt.has_faults() && !is_marked(attempt) => end,
                Some(_) | None => NEVER,
            };
            (attempt.requested_at.unwrap_or(attempt.started_at), end)
        };
        let later = |id| {
            self.thin_out(
                run.later_attempts.iter().filter(|attempt| attempt.id == id),
                self.min_bar_spacing(),
                span,
            )
        };
        run.first_attempts.iter().chain(run.setup().client_ids().flat_map(later)).collect()
    }

    /// Returns the x coordinate at which a client's lane has its next bar or skipped job after `attempt`.
    pub fn next_attempt_x(&self, attempt: &ClientAttempt) -> f64 {
        let mut later = self
            .run
            .later_attempts
            .iter()
            .filter(|later| later.id == attempt.id && later.number > attempt.number);
        self.bound_x(later.find_map(|later| later.acquired_at.or(later.skipped_at)))
    }

    /// Returns where the lane of `attempt` stops being empty after its end at `at`: at the client's
    /// next attempt or pause.
    pub fn idle_until_x(&self, attempt: &ClientAttempt, at: Time) -> f64 {
        let own = self.run.attempts().filter(|other| other.id == attempt.id);
        let pause = own.flat_map(|own| &own.pauses).find(|pause| pause.to > at);
        self.next_attempt_x(attempt).min(self.bound_x(pause.map(|pause| pause.from)))
    }

    /// Returns the minimum distance between the starts of two bars, in pixels.
    ///
    /// The distance is zero unless the workload repeats, so that every bar of a short run is drawn.
    pub fn min_bar_spacing(&self) -> f64 {
        if self.run.is_recurring() { 5.0 } else { 0.0 }
    }

    /// Returns the x coordinate of the playhead, or of the right edge if the whole run is shown.
    pub fn playhead_x(&self) -> f64 {
        self.now().map_or(self.right, |now| self.x(now))
    }
}
