//! Draws each read as a dashed arrow from the storage to its client, with what it found.

use locksim_analysis::run::Read;

use super::placement::{Ground, Label};
use super::writes::around;
use super::{Drawing, Layer, Priority};
use crate::diagram::collision::{Near, Weight, Wish};
use crate::diagram::palette::{Ink, Shade};
use crate::diagram::shape::{Look, Pen};
use crate::text::labels;

impl Drawing<'_> {
    pub fn draw_reads(&mut self) {
        for read in &self.run.reads {
            // A second storage gets the same reads. Only their tokens are news there.
            if self.above.is_some() && read.token.is_none() {
                continue;
            }
            let storage = self.lanes.storage;
            let ink = Ink::Client(read.client, Shade::Edge);
            let x = |at| self.x(at).max(self.left + 4.0);
            // An empty storage has room for the words, in two rows. B’s arrow ends above A’s words.
            let row = [0.74, 0.3][read.client.index() % 2];
            let is_inside = read.parts.is_empty();
            let depth = if is_inside { storage.height * row } else { 0.0 };
            let foot = (x(read.served), storage.top + depth);
            let head = (x(read.heard), self.lanes.client(read.client).bottom() + 1.0);
            if self.above.is_none() {
                self.keep_clear(foot, head);
                if self.sees(read.heard) {
                    self.arrow(foot, head, Pen { ink, width: 2.0, dashes: Some((5.0, 3.0)) });
                }
            }
            let radius = self.draw_foot(read, foot);
            let y = if is_inside { foot.1 } else { storage.bottom() + 11.0 };
            let clear = radius + 4.0;
            let near = match is_inside {
                true => Near::Beside(foot.0 - clear, foot.0 + clear),
                false => Near::Middle(foot.0),
            };
            let first_save = self.run.saved.first().filter(|_| is_inside);
            let to = first_save.map_or(self.right, |saved| self.x(saved.at));
            let note = self.note(labels::read(read), near, y, read.heard, ink);
            let wish = Wish { far: 40.0, to, size: self.font - 1, margin: 1.0, ..note.wish };
            self.label(Priority::Lock, Label { wish, ground: Ground::Bare, ..note });
        }
    }

    /// A dot, or a disc with the token that the read shows. Returns its radius.
    fn draw_foot(&mut self, read: &Read, (x, y): (f64, f64)) -> f64 {
        let radius = self.lanes.sizes.disc;
        // The disc of a write can be in the way. Then this one stands left of its arrow.
        let centers = [x, x - radius].map(|x| (x.max(self.left + radius), y));
        let is_free =
            |center: &_| self.space.is_free(around(*center, radius, radius), Weight::Solid);
        match read.token.zip(centers.into_iter().find(is_free)) {
            Some((token, center)) => {
                self.space.take(around(center, radius, radius), Weight::Solid);
                if self.sees(read.heard) {
                    self.token(read.client, center, radius, &token.to_string(), false);
                }
                radius
            }
            None => {
                self.space.take(around((x, y), 3.0, 3.0), Weight::Solid);
                if self.sees(read.heard) {
                    let look = Look::fill(Ink::Client(read.client, Shade::Edge));
                    self.disc(Layer::Mark, (x, y), 3.0, look);
                }
                3.0
            }
        }
    }
}
