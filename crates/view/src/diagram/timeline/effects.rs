//! Draws the last lane for somebody's own lock: a mark for each payment, or for each piece of work.

use locksim_analysis::run::Saved;
use locksim_model::{ClientId, Time};

use super::{Drawing, Layer};
use crate::Resource;
use crate::diagram::collision::Weight;
use crate::diagram::palette::{Ink, Shade};
use crate::diagram::shape::{Look, Pen};
use crate::text::labels;

/// Half the width and half the height of a mark, in pixels.
const HALF: (f64, f64) = (15.0, 9.0);

/// Whether a write repeats one that its sender did not know of.
fn is_repeat(saved: &Saved) -> bool {
    saved.is_duplicate || !saved.lost.is_empty()
}

impl Drawing<'_> {
    pub fn draw_effects(&mut self, guards: Resource) {
        let run = self.run;
        self.draw_periods();
        let repeat = run.saved.iter().find(|it| is_repeat(it));
        // The harm gets its place first.
        if let Some(saved) = repeat {
            self.draw_effect(saved, guards);
            self.name_harm(labels::repeated(guards), self.x(saved.at), saved.at);
        }
        for client in run.setup().client_ids() {
            let own = run.saved.iter().filter(|it| it.write.client == client && !is_repeat(it));
            for saved in self.thinned(own, HALF.0 * 3.0, |it| (it.at, it.at)) {
                self.draw_effect(saved, guards);
            }
        }
        if let Some(refused) = run.refused.first() {
            self.draw_request(refused.write.client, refused.write.sent, refused.at);
            self.draw_shield(refused);
        }
    }

    fn draw_request(&mut self, client: ClientId, sent: Time, arrived: Time) {
        let from = (self.x(sent), self.lanes.client(client).bottom());
        let to = (self.x(arrived), self.lanes.storage.top + 2.0);
        self.keep_clear(from, to);
        self.arrow(from, to, Pen::new(Ink::Client(client, Shade::Edge), 1.5));
    }

    fn draw_effect(&mut self, saved: &Saved, guards: Resource) {
        let (client, (wide, high)) = (saved.write.client, HALF);
        let (own, y) = (
            self.x(saved.at).max(self.left + wide).min(self.right - wide - 4.0),
            self.lanes.storage.middle(),
        );
        let area = |x: f64| (x - wide, y - high, x + wide, y + high);
        // A mark that would cover another stands beside it.
        let mut places = [0.0, -2.5, 2.5].into_iter().map(|by| own + by * wide);
        let fits = |x: &f64| {
            (self.left + wide..self.right - wide).contains(x)
                && self.space.is_free(area(*x), Weight::Solid)
        };
        let Some(x) = places.find(fits) else { return };
        self.draw_request(client, saved.write.sent, saved.at);
        self.space.take(area(x), Weight::Solid);
        if is_repeat(saved) {
            let look = Look::fill(Ink::BadSoft).edge(Ink::Bad, 2.0);
            let size = (wide * 2.0 + 8.0, high * 2.0 + 8.0);
            self.round_rect(Layer::Text, (x - wide - 4.0, y - high - 4.0), size, 6.0, look);
        }
        self.round_rect(
            Layer::Text,
            (x - wide, y - high),
            (wide * 2.0, high * 2.0),
            3.0,
            Self::own(client),
        );
        let ink = Ink::Client(client, Shade::On);
        match guards {
            Resource::Effect => {
                let words = labels::invoice(&saved.write, self.run.workload());
                self.centred(Layer::Text, (x, y), &words, 12, ink);
            }
            Resource::Data | Resource::Work => {
                let tick = [(x - 5.0, y), (x - 1.5, y + 4.0), (x + 5.0, y - 4.0)];
                self.path(Layer::Text, &tick, Pen::new(ink, 2.0));
            }
        }
    }
}
