//! Draws placeholders for the lanes that client A cannot see. The run has no events for these
//! lanes; see [`Run::client_view`].
//!
//! [`Run::client_view`]: locksim_analysis::Run::client_view

use crate::diagram::geometry::{Point, Size};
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
        for (lane, candidates) in
            lanes.into_iter().zip(labels::client_view_placeholders(self.run.workload()))
        {
            let style = Style::fill(ColorRole::Surface).with_dashed_stroke(
                ColorRole::Border,
                1.0,
                (3.0, 3.0),
            );
            self.rect(
                Layer::Background,
                Point::new(self.left, lane.top),
                Size::new(self.right - self.left, lane.height),
                style,
            );
            // The lower half of the storage lane shows what client A read.
            let y = lane.middle().min(lane.top + f64::from(self.font_size));
            let middle = LabelAnchor::Middle((self.left + self.right) / 2.0);
            let label = self.floating_label(candidates, middle, y, Time::ZERO, ColorRole::Muted);
            let constraints = LabelConstraints { is_bold: false, ..label.constraints };
            self.queue_label(
                Priority::Detail,
                Label { constraints, background: LabelBackground::Transparent, ..label },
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
                    .map(|y| Point::new(x, y));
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
