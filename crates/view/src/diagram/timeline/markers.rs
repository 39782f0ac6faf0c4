//! Draws a numbered marker at the event of each step of the explanation.

use locksim_analysis::Run;
use locksim_model::event::Node;
use locksim_model::{Event, EventKind};

use super::frame::Frame;
use super::lanes::Lanes;
use crate::diagram::collision::{FreeSpace, ObstacleKind};
use crate::diagram::geometry::{Point, Rect, Within as _};
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Shape, Style, Text};

/// Half the side of a marker, in pixels.
const HALF_SIDE: f64 = 8.0;

/// The distance between the positions that are tried, in pixels.
const SEARCH_STEP: f64 = 2.0;

/// How far a marker would rather move than leave its preferred row, or cover an arrow, in pixels.
const DETOUR_COST: f64 = 14.0;

/// The farthest that a marker moves from its event, in pixels. If no place that near is free, it
/// covers another shape, because it would otherwise point to the wrong event.
const MAX_DISTANCE: f64 = 80.0;

/// The marker of one step.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct StepMarker {
    /// The number of the step, starting at 1.
    pub number: usize,
    /// The square that the marker covers.
    pub area: Rect,
}

impl StepMarker {
    /// Places a marker in the free space that is nearest to `event`, after the markers of the
    /// `earlier` steps.
    pub(super) fn at(
        earlier: &[StepMarker],
        event: &Event,
        frame: &Frame,
        space: &FreeSpace,
    ) -> StepMarker {
        let event_x = frame.x(event.at);
        let anchors = anchors(event, frame.run, frame.lanes, event_x);
        let square = |center: Point| {
            let x = center.x.within(frame.left + HALF_SIDE, frame.right - HALF_SIDE);
            Rect::around(Point::new(x, center.y.max(HALF_SIDE)), HALF_SIDE, HALF_SIDE)
        };
        let (mut area, mut lowest_cost) = (square(anchors[0]), f64::INFINITY);
        let mut distance = 0.0;
        while distance < lowest_cost.min(frame.right - frame.left) {
            for (detours, anchor) in (0..).zip(anchors) {
                for candidate in [distance, -distance].map(|dx| square(anchor.offset(dx, 0.0))) {
                    let is_free = |kind| space.is_free(candidate.inflated(1.0), kind);
                    let cost = distance + f64::from(detours) * DETOUR_COST;
                    // Markers in one row must read in order.
                    let rest_of_row = Rect { right: f64::INFINITY, ..candidate };
                    let is_early = earlier.iter().any(|marker| marker.area.intersects(rest_of_row));
                    let is_far = (candidate.center().x - event_x).abs() > MAX_DISTANCE;
                    if cost >= lowest_cost || is_early || is_far {
                        continue;
                    }
                    let cost = if !is_free(ObstacleKind::Solid) {
                        cost + MAX_DISTANCE * 2.0
                    } else if !is_free(ObstacleKind::Line) {
                        cost + DETOUR_COST
                    } else {
                        cost
                    };
                    if cost < lowest_cost {
                        (area, lowest_cost) = (candidate, cost);
                    }
                }
            }
            distance += SEARCH_STEP;
        }
        StepMarker { number: earlier.len() + 1, area }
    }

    /// Returns the marker's shapes. It is gray, so that it is quieter than a violation, unless it
    /// is highlighted.
    pub(crate) fn shapes(self, is_highlighted: bool) -> [Shape; 3] {
        let (color, growth) = match is_highlighted {
            true => (ColorRole::Foreground, 3.0),
            false => (ColorRole::Muted, 0.0),
        };
        let square = |growth: f64, color| {
            Shape::round_rect(self.area.inflated(growth), 4.0 + growth, Style::fill(color))
        };
        let size = 12 + growth as i32;
        let number =
            Text::new(self.number.to_string(), self.area.center(), size, ColorRole::Background);
        [
            square(growth + 1.0, ColorRole::Background),
            square(growth, color),
            Shape::Text(Text { is_centered: true, is_bold: true, ..number }),
        ]
    }
}

/// Returns where the center of the marker may be for an event at `x`, in order of preference. Each
/// position touches the lane of the event's actor.
fn anchors(event: &Event, run: &Run, lanes: &Lanes, x: f64) -> [Point; 3] {
    let (before, after) = (x - HALF_SIDE - 1.0, x + HALF_SIDE + 4.0);
    let (above_lock, below_lock) = (lanes.lock.top + 1.0, lanes.lock.bottom() + HALF_SIDE - 1.0);
    let around_lock = [above_lock, below_lock, lanes.lock.middle()];
    // The last row of a tall lane has the outcome: the majority, or the server that takes over.
    let around_last_row = [below_lock, lanes.lock.bottom() - HALF_SIDE, above_lock];
    let (x, rows) = match (event.actor, event.kind) {
        (Node::Client(client), _) => {
            let lane = lanes.client(client);
            (x, [lane.top - 5.0, lane.bottom() + 5.0, lane.middle()])
        }
        (Node::Storage, _) => {
            let y = lanes.storage.data.top - HALF_SIDE - 2.0;
            let inside = Point::new(after, lanes.storage.data.bottom() - HALF_SIDE - 1.0);
            return [Point::new(after, y), Point::new(before - 3.0, y), inside];
        }
        (Node::Server(_), EventKind::LeaderLost | EventKind::ReplicaPromoted { .. }) => {
            (before, around_lock)
        }
        (Node::Server(_), _) if lanes.lock_row_at(run, event.at).top > lanes.lock.top => {
            (x, around_last_row)
        }
        (Node::Server(_), EventKind::Granted { .. } | EventKind::LockEnded { .. })
            if lanes.majority.is_some() =>
        {
            (x, around_last_row)
        }
        (Node::Server(server), _) if run.has_per_server_faults() => {
            (before, [lanes.server(run, server).middle(), below_lock, above_lock])
        }
        // After the end of a lock, the marker would seem to belong to the next holder.
        (Node::Server(_), EventKind::LockEnded { .. }) => (before, around_lock),
        (Node::Server(_), _) => (x, around_lock),
    };
    rows.map(|y| Point::new(x, y))
}
