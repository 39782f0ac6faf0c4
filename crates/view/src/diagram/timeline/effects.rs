//! Draws the bottom lane of the checker's diagrams, with one marker per payment or unit of work.

use crate::diagram::geometry::{Point, Rect, Size};
use locksim_analysis::run::AcceptedWrite;
use locksim_model::{ClientId, Time};

use super::{DiagramBuilder, Layer};
use crate::Resource;
use crate::diagram::collision::ObstacleKind;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::text::labels;

/// Half the width and half the height of a marker, in pixels.
const MARKER_HALF_SIZE: (f64, f64) = (15.0, 9.0);

/// Returns whether a write repeats work that was already done, because its client did not know
/// about the earlier write.
fn is_repeat(accepted: &AcceptedWrite) -> bool {
    accepted.is_duplicate || !accepted.overwritten.is_empty()
}

impl DiagramBuilder<'_> {
    pub fn draw_effects(&mut self, resource: Resource) {
        let run = self.run;
        self.draw_job_schedule();
        let repeat = run.accepted_writes.iter().find(|it| is_repeat(it));
        // Draw the repeated write first, so that other markers cannot take its space.
        if let Some(accepted) = repeat {
            self.draw_effect(accepted, resource);
            self.label_violation(
                labels::duplicate_effect(resource),
                self.x(accepted.at),
                accepted.at,
            );
        }
        for client in run.setup().client_ids() {
            let own =
                run.accepted_writes.iter().filter(|it| it.write.client == client && !is_repeat(it));
            for accepted in self.thin_out(own, MARKER_HALF_SIZE.0 * 3.0, |it| (it.at, it.at)) {
                self.draw_effect(accepted, resource);
            }
        }
        if let Some(rejected) = run.rejected_writes.first() {
            self.draw_request(rejected.write.client, rejected.write.sent_at, rejected.at);
            self.draw_rejection(rejected);
        }
    }

    fn draw_request(&mut self, client: ClientId, sent: Time, arrived: Time) {
        let from = Point::new(self.x(sent), self.lanes.client(client).bottom());
        let to = Point::new(self.x(arrived), self.lanes.storage.top + 2.0);
        self.reserve_line(from, to);
        self.arrow(from, to, Stroke::new(ColorRole::Client(client, Shade::Outline), 1.5));
    }

    fn draw_effect(&mut self, accepted: &AcceptedWrite, resource: Resource) {
        let (client, (half_width, half_height)) = (accepted.write.client, MARKER_HALF_SIZE);
        let (preferred_x, y) = (
            self.x(accepted.at).max(self.left + half_width).min(self.right - half_width - 4.0),
            self.lanes.storage.middle(),
        );
        let area = |x: f64| Rect::around(Point::new(x, y), half_width, half_height);
        // Shift a marker sideways if it would overlap another.
        let mut positions =
            [0.0, -2.5, 2.5].into_iter().map(|offset| preferred_x + offset * half_width);
        let fits = |x: &f64| {
            (self.left + half_width..self.right - half_width).contains(x)
                && self.space.is_free(area(*x), ObstacleKind::Solid)
        };
        let Some(x) = positions.find(fits) else { return };
        self.draw_request(client, accepted.write.sent_at, accepted.at);
        self.space.reserve(area(x), ObstacleKind::Solid);
        if is_repeat(accepted) {
            let style = Style::fill(ColorRole::DangerSurface).with_stroke(ColorRole::Danger, 2.0);
            let size = Size::new(half_width * 2.0 + 8.0, half_height * 2.0 + 8.0);
            self.round_rect(
                Layer::Text,
                Point::new(x - half_width - 4.0, y - half_height - 4.0),
                size,
                6.0,
                style,
            );
        }
        self.round_rect(
            Layer::Text,
            Point::new(x - half_width, y - half_height),
            Size::new(half_width * 2.0, half_height * 2.0),
            3.0,
            Self::holder_style(client),
        );
        let color = ColorRole::Client(client, Shade::Text);
        match resource {
            Resource::Effect => {
                let text = labels::invoice(&accepted.write, self.run.workload());
                self.centered_text(Layer::Text, Point::new(x, y), &text, 12, color);
            }
            Resource::Data | Resource::Work => {
                let check_mark = [
                    Point::new(x - 5.0, y),
                    Point::new(x - 1.5, y + 4.0),
                    Point::new(x + 5.0, y - 4.0),
                ];
                self.path(Layer::Text, &check_mark, Stroke::new(color, 2.0));
            }
        }
    }
}
