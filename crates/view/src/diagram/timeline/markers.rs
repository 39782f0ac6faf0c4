//! Draws a numbered marker at the event of each step of the explanation.

use locksim_model::event::{LockEndReason, Node};
use locksim_model::{Event, EventKind};

use super::frame::Frame;
use super::lanes::{Lane, ServerLanes};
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

/// The cost of a place before an earlier marker, which is better only than covering another marker.
const LAST_RESORT_COST: f64 = 1e6;

/// The farthest that a marker moves from its event, in pixels. If no place that near is free, it
/// covers another shape, because it would otherwise point to the wrong event.
const MAX_DISTANCE: f64 = 80.0;

/// How often [`marker_targets`] moves each pair of targets apart.
const SPREADING_ROUNDS: usize = 12;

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
        let anchors = anchors(frame, event);
        let square = |center: Point| {
            let x = center.x.within(frame.left + HALF_SIDE, frame.right - HALF_SIDE);
            Rect::around(Point::new(x, center.y.max(HALF_SIDE)), HALF_SIDE, HALF_SIDE)
        };

        let mut area = square(anchors[0]);
        let mut lowest_cost = f64::INFINITY;
        let mut distance = 0.0;
        while distance < lowest_cost.min(frame.right - frame.left) {
            for (detours, anchor) in (0..).zip(anchors) {
                for candidate in [distance, -distance].map(|dx| square(anchor.offset(dx, 0.0))) {
                    // The farther a marker is from its event, the more each further pixel misleads.
                    let cost = distance
                        + distance * distance / MAX_DISTANCE
                        + f64::from(detours) * DETOUR_COST;
                    // Markers in one row must read in order.
                    let rest_of_row = Rect { right: f64::INFINITY, ..candidate };
                    let is_early = earlier.iter().any(|marker| marker.area.intersects(rest_of_row));
                    let is_far = (candidate.center().x - event_x).abs() > MAX_DISTANCE;
                    let cost = if is_early { cost + LAST_RESORT_COST } else { cost };
                    let is_taken = earlier.iter().any(|marker| marker.area.intersects(candidate));
                    if cost >= lowest_cost || is_taken || is_far {
                        continue;
                    }

                    let cost = cost + overlap_cost(candidate, space);
                    if cost < lowest_cost {
                        area = candidate;
                        lowest_cost = cost;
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
        let color = if is_highlighted { ColorRole::Foreground } else { ColorRole::Muted };
        let growth = if is_highlighted { 3.0 } else { 0.0 };
        let square = |growth: f64, color| {
            Shape::round_rect(self.area.inflated(growth), 4.0 + growth, Style::fill(color))
        };
        let size = 12 + growth as i32;
        let number = Text::centered(
            &self.number.to_string(),
            self.area.center(),
            size,
            ColorRole::Background,
        );
        [square(growth + 1.0, ColorRole::Background), square(growth, color), Shape::Text(number)]
    }
}

/// Returns the center of a square target of this `side` for each marker. The targets of neighbors
/// move apart, so that each can be pressed, and none extends above the diagram.
pub fn marker_targets(markers: &[StepMarker], side: f64) -> Vec<Point> {
    let mut centers: Vec<Point> = markers.iter().map(|marker| marker.area.center()).collect();
    // A move can push a target into a third one, by less in each round.
    for _ in 0..SPREADING_ROUNDS {
        for later in 0..centers.len() {
            centers[later].y = centers[later].y.max(side / 2.0);
            for earlier in 0..later {
                let dx = centers[later].x - centers[earlier].x;
                let dy = centers[later].y - centers[earlier].y;
                let shift = (side - dx.abs().max(dy.abs())).max(0.0) / 2.0;
                let (x, y) = if dx.abs() >= dy.abs() {
                    (shift.copysign(dx), 0.0)
                } else {
                    (0.0, shift.copysign(dy))
                };
                centers[later] = centers[later].offset(x, y);
                centers[earlier] = centers[earlier].offset(-x, -y);
            }
        }
    }
    centers
}

/// Returns how far a marker would rather move than cover what is in `area`, in pixels.
fn overlap_cost(area: Rect, space: &FreeSpace) -> f64 {
    let is_free = |kind| space.is_free(area.inflated(1.0), kind);
    if !is_free(ObstacleKind::Solid) {
        MAX_DISTANCE * 4.0
    } else if space.is_claimed(area) {
        DETOUR_COST * 1.5
    } else if !is_free(ObstacleKind::Line) {
        DETOUR_COST
    } else {
        0.0
    }
}

/// Returns where the center of an event's marker may be, in order of preference.
///
/// A marker is on an edge of a lane, where it leaves the labels of bars alone. It is inside a band or
/// a server's row, whose edges it would share with a neighbor.
fn anchors(frame: &Frame, event: &Event) -> [Point; 2] {
    let Frame { run, lanes, .. } = frame;
    let x = frame.x(event.at);
    let before = x - HALF_SIDE - 4.0;
    let after = x + HALF_SIDE + 4.0;
    let on_edges = |lane: Lane, x| [lane.top - 5.0, lane.bottom() + 5.0].map(|y| Point::new(x, y));
    let below = |lane: Lane| [x, before].map(|x| on_edges(lane, x)[1]);
    let inside = |lane: Lane| [after, before].map(|x| Point::new(x, lane.middle()));

    match (event.actor, event.kind) {
        (
            Node::Client(client),
            EventKind::Partitioned { server, .. } | EventKind::PartitionHealed { server },
        ) => {
            let own = lanes.client(client);
            match server.and_then(|server| lanes.server(server)) {
                Some(row) => [inside(row)[0], on_edges(own, x)[0]],
                None => inside(lanes.partitions[client.index()].unwrap_or(own)),
            }
        }
        (Node::Client(client), _) => on_edges(lanes.client(client), x),
        (Node::Storage, _) => {
            [after, before].map(|x| Point::new(x, frame.storage.data.top - HALF_SIDE - 2.0))
        }
        (Node::Server(_), EventKind::OutageBegan { .. } | EventKind::OutageEnded)
            if let Some(band) = lanes.outage =>
        {
            inside(band)
        }
        (Node::Server(server), kind) => match lanes.servers {
            ServerLanes::Failover { old, .. }
                if matches!(kind, EventKind::LeaderLost | EventKind::ReplicaPromoted { .. }) =>
            {
                on_edges(old, x)
            }
            ServerLanes::Rows { ref rows, majority } => {
                // A grant or the end of a lock concerns the majority, unless this server's fault ends it.
                let has_fault = run.service_faults.iter().any(|fault| {
                    fault.server == server
                        && !fault.affects_all_servers()
                        && fault.span.from <= event.at
                });
                match kind {
                    EventKind::LockEnded {
                        reason: LockEndReason::Expired | LockEndReason::StateLost,
                        ..
                    } if has_fault => inside(rows[server.index()]),
                    EventKind::Granted { .. } | EventKind::LockEnded { .. } => below(majority),
                    _ => inside(rows[server.index()]),
                }
            }
            ServerLanes::Strips { majority, .. } => below(majority),
            // After the end of a lock, the marker would seem to belong to the next holder.
            ServerLanes::Single if matches!(kind, EventKind::LockEnded { .. }) => {
                on_edges(lanes.lock, x - HALF_SIDE)
            }
            ServerLanes::Single | ServerLanes::Failover { .. } => {
                on_edges(lanes.holder_at(event.at), x)
            }
        },
    }
}
