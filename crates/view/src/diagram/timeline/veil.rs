//! Draws the veil over the lanes that A cannot see. The run has nothing in them: see [`Run::veiled`].
//!
//! [`Run::veiled`]: locksim_analysis::Run::veiled

use locksim_model::{ClientId, Time};

use super::placement::{Ground, Label};
use super::{Drawing, Layer, Priority};
use crate::diagram::collision::{Near, Wish};
use crate::diagram::palette::{Ink, Shade};
use crate::diagram::shape::{Look, Pen};
use crate::text::labels;

impl Drawing<'_> {
    pub fn draw_veil(&mut self) {
        let lanes = [self.lanes.lock, self.lanes.client(ClientId::B), self.lanes.storage];
        for (lane, words) in lanes.into_iter().zip(labels::veils(self.run.workload())) {
            let look = Look::fill(Ink::Soft).dashed(Ink::Line, 1.0, (3.0, 3.0));
            self.rect(
                Layer::Back,
                (self.left, lane.top),
                (self.right - self.left, lane.height),
                look,
            );
            // The lower half of the storage has what A has read.
            let y = lane.middle().min(lane.top + f64::from(self.font));
            let middle = Near::Middle((self.left + self.right) / 2.0);
            let note = self.note(words, middle, y, Time::ZERO, Ink::Mute);
            let wish = Wish { is_bold: false, ..note.wish };
            self.label(Priority::Detail, Label { wish, ground: Ground::Bare, ..note });
        }
        for sent in self.thinned(self.run.sent_writes(), 36.0, |&at| (at, at)) {
            self.draw_arrow_into_veil(sent);
        }
    }

    fn draw_arrow_into_veil(&mut self, sent: Time) {
        match self.run.repeats() {
            true => self.spare_arrow(ClientId::A, sent, sent),
            false => {
                let x = self.x(sent);
                let ends = [self.lanes.client(ClientId::A).bottom(), self.lanes.storage.top]
                    .map(|y| (x, y));
                self.keep_clear(ends[0], ends[1]);
                if self.sees(sent) {
                    self.arrow(
                        ends[0],
                        ends[1],
                        Pen::new(Ink::Client(ClientId::A, Shade::Edge), 2.0),
                    );
                }
            }
        }
    }
}
