//! Draws the veil over the lanes that A cannot see. The run has nothing in them: see [`Run::client_view`].
//!
//! [`Run::client_view`]: locksim_analysis::Run::veiled

use locksim_model::{ClientId, Time};

use super::placement::{Label, LabelBackground};
use super::{DiagramBuilder, Layer, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::text::labels;

impl DiagramBuilder<'_> {
    pub fn draw_hidden_lanes(&mut self) {
        let lanes = [self.lanes.lock, self.lanes.client(ClientId::B), self.lanes.storage];
        for (lane, words) in
            lanes.into_iter().zip(labels::client_view_placeholders(self.run.workload()))
        {
            let look = Style::fill(ColorRole::Surface).with_dashed_stroke(
                ColorRole::Border,
                1.0,
                (3.0, 3.0),
            );
            self.rect(
                Layer::Background,
                (self.left, lane.top),
                (self.right - self.left, lane.height),
                look,
            );
            // The lower half of the storage has what A has read.
            let y = lane.middle().min(lane.top + f64::from(self.font_size));
            let middle = LabelAnchor::Middle((self.left + self.right) / 2.0);
            let note = self.floating_label(words, middle, y, Time::ZERO, ColorRole::Muted);
            let constraints = LabelConstraints { is_bold: false, ..note.constraints };
            self.queue_label(
                Priority::Detail,
                Label { constraints, background: LabelBackground::Transparent, ..note },
            );
        }
        for sent in self.thin_out(self.run.write_send_times(), 36.0, |&at| (at, at)) {
            self.draw_write_to_hidden_lane(sent);
        }
    }

    fn draw_write_to_hidden_lane(&mut self, sent: Time) {
        match self.run.is_recurring() {
            true => self.queue_optional_arrow(ClientId::A, sent, sent),
            false => {
                let x = self.x(sent);
                let ends = [self.lanes.client(ClientId::A).bottom(), self.lanes.storage.top]
                    .map(|y| (x, y));
                self.reserve_line(ends[0], ends[1]);
                if self.has_reached(sent) {
                    self.arrow(
                        ends[0],
                        ends[1],
                        Stroke::new(ColorRole::Client(ClientId::A, Shade::Outline), 2.0),
                    );
                }
            }
        }
    }
}
