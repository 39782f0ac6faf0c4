//! Draws each read as a dashed arrow from storage to its client, labeled with the result.

use super::placement::{Label, LabelBackground};
use super::writes::token_half_width;
use super::{DiagramBuilder, Layer, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints, ObstacleKind};
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::text::labels;

/// The radius of the dot at the start of a read without a token, in pixels.
const DOT_RADIUS: f64 = 3.0;

impl DiagramBuilder<'_> {
    pub fn draw_reads(&mut self) {
        for read in &self.run.reads {
            // The comparison run has the same reads as the primary run, so its storage lane shows
            // only their fencing tokens.
            if self.divider_y.is_some() && read.token.is_none() {
                continue;
            }
            let storage = self.lanes.storage;
            let color = ColorRole::Client(read.client, Shade::Outline);
            let x = |at| self.x(at).max(self.left + 4.0);
            // An empty storage lane fits two rows of labels. B's arrow starts above A's label.
            let row = [0.74, 0.3][read.client.index() % 2];
            let is_inside = read.authors.is_empty();
            let depth = if is_inside { storage.height * row } else { 0.0 };
            let served = Point::new(x(read.served_at), storage.top + depth);
            let head =
                Point::new(x(read.received_at), self.lanes.client(read.client).bottom() + 1.0);
            let text = read.token.map(|token| token.to_string());
            let token =
                text.as_ref().and_then(|text| self.read_token_position(text, served, is_inside));
            let text = text.filter(|_| token.is_some());
            let radius = token.map_or(DOT_RADIUS, |_| self.lanes.sizes.token_radius);
            let half_width = text.as_ref().map_or(radius, |text| token_half_width(text, radius));
            let origin = token.unwrap_or(served);
            // The arrow follows a token that has moved too far to cover the arrow's tail.
            let is_displaced = origin.distance(served) > radius + 0.1;
            let tail = if is_displaced { origin } else { served };
            if self.divider_y.is_none() {
                self.reserve_line(tail, head);
                if self.has_reached(read.received_at) {
                    self.arrow(tail, head, Stroke { color, width: 2.0, dashes: Some((5.0, 3.0)) });
                }
            }
            self.space.reserve(Rect::around(origin, half_width, radius), ObstacleKind::Solid);
            if self.has_reached(read.received_at) {
                match &text {
                    Some(text) => self.draw_token(read.client, origin, radius, text, false),
                    None => self.circle(Layer::Marker, origin, radius, Style::fill(color)),
                }
            }
            let y = if is_inside { tail.y } else { self.lanes.footer.labels.middle() };
            let clearance = half_width + 4.0;
            let anchor = match is_inside {
                true => LabelAnchor::Beside(tail.x - clearance, tail.x + clearance),
                false => LabelAnchor::Middle(tail.x),
            };
            let first_write = self.run.accepted_writes.first().filter(|_| is_inside);
            let max_x = first_write.map_or(self.right, |accepted| self.x(accepted.at));
            let candidates = labels::read(read, token.is_some());
            let label = self.floating_label(candidates, anchor, y, read.received_at, color);
            let constraints = LabelConstraints {
                max_offset: 40.0,
                max_x,
                font_size: self.font_size - 1,
                margin: 1.0,
                ..label.constraints
            };
            self.queue_label(
                Priority::Lock,
                Label { constraints, background: LabelBackground::Transparent, ..label },
            );
        }
    }

    /// Returns the free position for a read's token that is nearest to `(x, y)`, where storage
    /// serves the read.
    ///
    /// A token must not appear before a write that its read has seen. It therefore moves left only
    /// while storage is empty, and otherwise moves down, below the token of that write.
    fn read_token_position(
        &self,
        label: &str,
        Point { x, y }: Point,
        is_empty: bool,
    ) -> Option<Point> {
        let radius = self.lanes.sizes.token_radius;
        let half_width = token_half_width(label, radius);
        let offsets: &[Point] = match is_empty {
            true => &[
                Point::new(0.0, 0.0),
                Point::new(-1.0, 0.0),
                Point::new(-1.5, 0.0),
                Point::new(-2.0, 0.0),
                Point::new(-2.5, 0.0),
                Point::new(-3.0, 0.0),
            ],
            false => &[Point::new(0.0, 0.0), Point::new(-1.0, 0.0), Point::new(0.0, 2.1)],
        };
        let position = |Point { x: dx, y: dy }: &Point| {
            Point::new((x + dx * half_width).max(self.left + half_width), y + dy * radius)
        };
        let is_free = |center: &Point| {
            let is_on_shield = |rejected| {
                let (x, shield_half_width) = self.shield_extent(rejected);
                (center.x - x).abs() < shield_half_width + half_width - 2.0
            };
            self.space.is_free(Rect::around(*center, half_width, radius), ObstacleKind::Solid)
                && !self.run.rejected_writes.iter().any(is_on_shield)
        };
        offsets.iter().map(position).find(is_free)
    }
}
