//! Draws each read as a dashed arrow from storage to its client, labeled with the result.

use locksim_analysis::run::StorageRead;

use super::placement::{Label, LabelBackground};
use super::writes::rect_around;
use super::{DiagramBuilder, Layer, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints, ObstacleKind};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::text::labels;

impl DiagramBuilder<'_> {
    pub fn draw_reads(&mut self) {
        for read in &self.run.reads {
            // The comparison run has the same reads as the primary run, so its storage lane shows
            // only their fencing tokens.
            if self.upper_storage.is_some() && read.token.is_none() {
                continue;
            }
            let storage = self.lanes.storage;
            let color = ColorRole::Client(read.client, Shade::Outline);
            let x = |at| self.x(at).max(self.left + 4.0);
            // An empty storage lane fits two rows of labels. B's arrow starts above A's label.
            let row = [0.74, 0.3][read.client.index() % 2];
            let is_inside = read.authors.is_empty();
            let depth = if is_inside { storage.height * row } else { 0.0 };
            let tail = (x(read.served_at), storage.top + depth);
            let head = (x(read.received_at), self.lanes.client(read.client).bottom() + 1.0);
            if self.upper_storage.is_none() {
                self.reserve_line(tail, head);
                if self.has_reached(read.received_at) {
                    self.arrow(tail, head, Stroke { color, width: 2.0, dashes: Some((5.0, 3.0)) });
                }
            }
            let radius = self.draw_read_origin(read, tail);
            let y = if is_inside { tail.1 } else { storage.bottom() + 11.0 };
            let clearance = radius + 4.0;
            let anchor = match is_inside {
                true => LabelAnchor::Beside(tail.0 - clearance, tail.0 + clearance),
                false => LabelAnchor::Middle(tail.0),
            };
            let first_write = self.run.accepted_writes.first().filter(|_| is_inside);
            let max_x = first_write.map_or(self.right, |accepted| self.x(accepted.at));
            let label = self.floating_label(labels::read(read), anchor, y, read.received_at, color);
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

    /// Draws the start of a read arrow as a dot, or as a circle with the read's token. Returns the
    /// radius.
    fn draw_read_origin(&mut self, read: &StorageRead, (x, y): (f64, f64)) -> f64 {
        let radius = self.lanes.sizes.token_radius;
        // If a write's token is in the way, shift this token to the left of its arrow.
        let centers = [x, x - radius].map(|x| (x.max(self.left + radius), y));
        let is_free = |center: &_| {
            self.space.is_free(rect_around(*center, radius, radius), ObstacleKind::Solid)
        };
        match read.token.zip(centers.into_iter().find(is_free)) {
            Some((token, center)) => {
                self.space.reserve(rect_around(center, radius, radius), ObstacleKind::Solid);
                if self.has_reached(read.received_at) {
                    self.draw_token(read.client, center, radius, &token.to_string(), false);
                }
                radius
            }
            None => {
                self.space.reserve(rect_around((x, y), 3.0, 3.0), ObstacleKind::Solid);
                if self.has_reached(read.received_at) {
                    let style = Style::fill(ColorRole::Client(read.client, Shade::Outline));
                    self.circle(Layer::Marker, (x, y), 3.0, style);
                }
                3.0
            }
        }
    }
}
