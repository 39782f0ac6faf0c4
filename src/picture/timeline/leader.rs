//! Draws the storage of leaders: one block for each row of writes by the same client.

use super::drawing::rim;
use super::placement::{Ground, Label};
use super::{Drawing, Layer, Priority};
use crate::analysis::run::NEVER;
use crate::picture::palette::{Ink, Shade};
use crate::picture::shape::{Look, Pen};
use crate::text::labels;

/// The least distance between two arrows of ordinary writes, in pixels.
const ARROWS_APART: f64 = 36.0;

impl Drawing<'_> {
    pub fn draw_terms(&mut self) {
        let (lane, run) = (self.lanes.storage, self.run);
        self.rect(
            Layer::Back,
            (self.left, lane.top),
            (self.edge() - self.left, lane.height),
            Look::fill(Ink::Soft),
        );
        let rows = || run.saved.chunk_by(|one, next| one.write.client == next.write.client);
        let ends = rows().skip(1).map(|row| row[0].at).chain([NEVER]);
        for (row, until) in self.thinned(rows().zip(ends), 3.0, |(row, until)| (row[0].at, *until))
        {
            let (client, from) = (row[0].write.client, self.x(row[0].at));
            let look = Look::fill(Ink::of(client)).edge(rim(client), 1.5);
            self.rect(Layer::Bar, (from, lane.top), (self.seen_x(until) - from, lane.height), look);
            let words = labels::term(client);
            let label = self.in_bar(
                words,
                from,
                self.x(until),
                lane.middle(),
                Ink::Client(client, Shade::On),
            );
            self.label(
                Priority::Detail,
                Label { ground: Ground::OverTears(Ink::of(client)), ..label },
            );
        }
        for client in run.setup().client_ids() {
            let own = run
                .saved
                .iter()
                .filter(|it| it.write.client == client && !run.is_slow(&it.write, it.at));
            for saved in self.thinned(own, ARROWS_APART, |it| (it.at, it.at)) {
                let from = (self.x(saved.write.sent), self.lanes.client(client).bottom());
                let to = (self.x(saved.at), lane.top);
                self.keep_clear(from, to);
                if self.sees(saved.at) {
                    self.arrow(from, to, Pen::new(Ink::Client(client, Shade::Edge), 1.2));
                }
            }
        }
        if let Some(loss) = run.loss() {
            self.draw_loss(loss, None);
        }
        if let Some(refused) = run.refused.first() {
            self.draw_shield(refused);
        }
    }
}
