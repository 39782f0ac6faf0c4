//! Draws the Redlock servers as thin strips or as named rows, above the row of their majority.

use locksim_analysis::run::{ServerKey, ServiceFaultKind};
use locksim_model::ServerId;

use super::lane_names::row_name;
use super::lock::SERVER_DOWN_STYLE;
use super::state_row::state_row;
use crate::diagram::collision::LabelAnchor;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Shape, Stroke, Style};
use crate::diagram::timeline::drawing::{Drawing, Layer, Priority, horizontal, label, rect, shape};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::label::Label;
use crate::diagram::timeline::lanes::Lane;
use crate::text::{labels, server_name};

pub fn servers(frame: &Frame, majority: Lane) -> Drawing {
    let mut drawing = Drawing::default();
    let run = frame.run;
    for server in ServerId::first(run.setup().servers()) {
        let row = frame.lanes.server(run, server);
        if run.has_per_server_faults() {
            drawing +=
                row_name(frame, row, &server_name(server, run.setup()), ColorRole::Foreground)
                    + server_partitions(frame, server, row);
        }
        let guide = Stroke::new(ColorRole::Hairline, 1.0);
        drawing += horizontal(Layer::Backdrop, frame.left, frame.playhead_x(), row.middle(), guide);
        let bar = row.inset((row.height * 0.15).min(1.2));
        let keys = run.keys.iter().filter(|key| key.server == server);
        for key in frame.thin_out(keys, frame.min_bar_spacing(), |key| (key.span.from, key.span.to))
        {
            drawing += lock_key(frame, key, bar);
        }
        for fault in run.service_faults.iter().filter(|fault| fault.server == server) {
            if fault.kind == ServiceFaultKind::Restarted && frame.has_reached(fault.span.from) {
                let area = bar.between(frame.x(fault.span.from), frame.visible_x(fault.span.to));
                drawing += shape(Layer::Bar, Shape::rect(area, SERVER_DOWN_STYLE));
            }
        }
    }
    drawing + state_row(frame, &run.majority_states(), majority)
}

/// Draws a dotted line along a server's lane while a client is partitioned from that server.
fn server_partitions(frame: &Frame, server: ServerId, lane: Lane) -> Drawing {
    let mut drawing = Drawing::default();
    let run = frame.run;
    for client in run.attempts() {
        for partition in
            client.partitions.iter().filter(|partition| partition.server == Some(server))
        {
            let (id, from) = (client.id, frame.x(partition.span.from));
            let stroke = Stroke::new(ColorRole::Muted, 2.0).dashed(2.0, 3.0);
            drawing += horizontal(
                Layer::Background,
                from,
                frame.visible_x(partition.span.to),
                lane.middle(),
                stroke,
            )
            .since(frame, partition.span.from);
            // Put the label in the first gap between lock keys that is wide enough.
            let keys = || {
                run.keys
                    .iter()
                    .filter(|key| key.server == server && key.span.to > partition.span.from)
            };
            let starts = [from].into_iter().chain(keys().map(|key| frame.x(key.span.to)));
            let ends = keys().map(|key| frame.x(key.span.from)).chain([frame.right]);
            let Some((min_x, to)) = starts.zip(ends).find(|(from, to)| to - from > 64.0) else {
                continue;
            };
            let texts = labels::unreachable_server(id);
            let unreachable = Label::floating(
                frame,
                texts,
                LabelAnchor::Start(min_x + 4.0),
                lane.middle(),
                ColorRole::Foreground,
            )
            .since(partition.span.from)
            .between(min_x, to.min(frame.x(partition.span.to)));
            drawing += label(Priority::Fault, unreachable.sized(frame.row_font_size()).regular());
        }
    }
    drawing
}

/// Draws a bar for a lock key on one server.
fn lock_key(frame: &Frame, key: &ServerKey, lane: Lane) -> Drawing {
    let left = frame.x(key.span.from);
    let outline = ColorRole::Client(key.client, Shade::Outline);
    let style = Style::fill(ColorRole::for_client(key.client)).with_stroke(outline, 1.0);
    let area = lane.between(left + 0.7, frame.visible_x(key.span.to).max(left + 1.5));
    let owner = frame.run.has_per_server_faults().then(|| {
        let (texts, color) =
            (labels::server_key(key.client), ColorRole::Client(key.client, Shade::Text));
        let owner = Label::in_bar(frame, texts, frame.area(lane, key.span), color);
        label(Priority::Routine, owner.sized(frame.row_font_size()).regular())
    });
    rect(Layer::Bar, area, style).since(frame, key.span.from) + owner
}
