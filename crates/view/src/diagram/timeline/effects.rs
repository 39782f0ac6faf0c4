//! Draws the last lane for somebody's own lock: a mark for each payment, or for each piece of work.

use locksim_analysis::run::AcceptedWrite;
use locksim_model::{ClientId, Time};

use super::{DiagramBuilder, Layer};
use crate::Resource;
use crate::diagram::collision::ObstacleKind;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::text::labels;

/// Half the width and half the height of a mark, in pixels.
const MARKER_HALF_SIZE: (f64, f64) = (15.0, 9.0);

/// Whether a write repeats one that its sender did not know of.
fn is_repeat(saved: &AcceptedWrite) -> bool {
    saved.is_duplicate || !saved.overwritten.is_empty()
}

impl DiagramBuilder<'_> {
    pub fn draw_effects(&mut self, guards: Resource) {
        let run = self.run;
        self.draw_periods();
        let repeat = run.accepted_writes.iter().find(|it| is_repeat(it));
        // The harm gets its place first.
        if let Some(saved) = repeat {
            self.draw_effect(saved, guards);
            self.label_violation(labels::duplicate_effect(guards), self.x(saved.at), saved.at);
        }
        for client in run.setup().client_ids() {
            let own =
                run.accepted_writes.iter().filter(|it| it.write.client == client && !is_repeat(it));
            for saved in self.thin_out(own, MARKER_HALF_SIZE.0 * 3.0, |it| (it.at, it.at)) {
                self.draw_effect(saved, guards);
            }
        }
        if let Some(refused) = run.rejected_writes.first() {
            self.draw_request(refused.write.client, refused.write.sent_at, refused.at);
            self.draw_rejection(refused);
        }
    }

    fn draw_request(&mut self, client: ClientId, sent: Time, arrived: Time) {
        let from = (self.x(sent), self.lanes.client(client).bottom());
        let to = (self.x(arrived), self.lanes.storage.top + 2.0);
        self.reserve_line(from, to);
        self.arrow(from, to, Stroke::new(ColorRole::Client(client, Shade::Outline), 1.5));
    }

    fn draw_effect(&mut self, saved: &AcceptedWrite, guards: Resource) {
        let (client, (wide, high)) = (saved.write.client, MARKER_HALF_SIZE);
        let (own, y) = (
            self.x(saved.at).max(self.left + wide).min(self.right - wide - 4.0),
            self.lanes.storage.middle(),
        );
        let area = |x: f64| (x - wide, y - high, x + wide, y + high);
        // A mark that would cover another stands beside it.
        let mut places = [0.0, -2.5, 2.5].into_iter().map(|by| own + by * wide);
        let fits = |x: &f64| {
            (self.left + wide..self.right - wide).contains(x)
                && self.space.is_free(area(*x), ObstacleKind::Solid)
        };
        let Some(x) = places.find(fits) else { return };
        self.draw_request(client, saved.write.sent_at, saved.at);
        self.space.reserve(area(x), ObstacleKind::Solid);
        if is_repeat(saved) {
            let look = Style::fill(ColorRole::DangerSurface).with_stroke(ColorRole::Danger, 2.0);
            let size = (wide * 2.0 + 8.0, high * 2.0 + 8.0);
            self.round_rect(Layer::Text, (x - wide - 4.0, y - high - 4.0), size, 6.0, look);
        }
        self.round_rect(
            Layer::Text,
            (x - wide, y - high),
            (wide * 2.0, high * 2.0),
            3.0,
            Self::holder_style(client),
        );
        let ink = ColorRole::Client(client, Shade::Text);
        match guards {
            Resource::Effect => {
                let words = labels::invoice(&saved.write, self.run.workload());
                self.centered_text(Layer::Text, (x, y), &words, 12, ink);
            }
            Resource::Data | Resource::Work => {
                let tick = [(x - 5.0, y), (x - 1.5, y + 4.0), (x + 5.0, y - 4.0)];
                self.path(Layer::Text, &tick, Stroke::new(ink, 2.0));
            }
        }
    }
}
