//! Draws placeholders for the lanes that client A cannot see. The run has no events for these
//! lanes; see [`Run::client_view`].
//!
//! [`Run::client_view`]: locksim_analysis::Run::client_view

use locksim_model::{ClientId, Time};

use super::writes::{routine_write, write_path};
use crate::diagram::collision::LabelAnchor;
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{Drawing, Layer, Priority, arrow, corridor, label, rect};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::label::Label;
use crate::text::labels;

pub fn hidden_lanes(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    let lanes = [frame.lanes.lock, frame.lanes.client(ClientId::B), frame.storage.data];
    for (lane, texts) in
        lanes.into_iter().zip(labels::client_view_placeholders(frame.run.workload()))
    {
        let style =
            Style::fill(ColorRole::Surface).with_dashed_stroke(ColorRole::Border, 1.0, (3.0, 3.0));
        drawing += rect(Layer::Background, lane.between(frame.left, frame.right), style);
        // The lower half of the storage lane shows what client A read.
        let y = lane.middle().min(lane.top + f64::from(frame.font_size()));
        let middle = LabelAnchor::Middle((frame.left + frame.right) / 2.0);
        let placeholder = Label::floating(frame, texts, middle, y, ColorRole::Muted);
        drawing += label(Priority::Detail, placeholder.since(Time::ZERO).regular().transparent());
    }
    for sent in frame.thin_out(frame.run.write_send_times(), 36.0, |&at| (at, at)) {
        drawing += if frame.run.is_recurring() {
            routine_write(frame, ClientId::A, sent, sent)
        } else {
            let [from, to] = write_path(frame, ClientId::A, sent, sent);
            corridor(from, to)
                + arrow(from, to, Stroke::of_client(ClientId::A, 2.0)).since(frame, sent)
        };
    }
    drawing
}
