//! Draws the Redlock servers as thin strips or as named rows, above the row of their majority.

use locksim_analysis::run::{Interval, NEVER, ServerKey, ServiceFaultKind};
use locksim_model::{ClientId, ServerId};
use locksim_params::Participant;

use super::lane_names::{name_width, row_name, service_lane_name};
use super::network::UNREACHABLE;
use crate::diagram::geometry::Rect;
use crate::diagram::metrics::{shorten, text_width};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{
    Drawing, Layer, Priority, bar_label, claim, first_label, horizontal, rect, round_rect,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::label::Label;
use crate::diagram::timeline::lanes::Lane;
use crate::text::{labels, server_name};

pub fn server_strips(frame: &Frame, strips: Lane) -> Drawing {
    let mut drawing = Drawing::default();
    let count = frame.run.setup().servers();
    let height = strips.height / f64::from(count);
    for server in ServerId::first(count) {
        let strip = Lane { top: strips.top + server.index() as f64 * height, height }
            .inset((height * 0.15).min(1.2));
        drawing += guide(frame, strip);
        for key in visible_keys(frame, server) {
            drawing += key_bar(frame, key, strip);
        }
    }
    drawing + service_lane_name(frame, strips)
}

pub fn server_rows(frame: &Frame, rows: &[Lane]) -> Drawing {
    let mut drawing = Drawing::default();
    let run = frame.run;
    for (server, &row) in ServerId::first(run.setup().servers()).zip(rows) {
        let keys = visible_keys(frame, server);
        drawing += row_name(frame, row, &server_label(frame, server), ColorRole::Foreground)
            + guide(frame, row);

        let mut partitions = Vec::new();
        for client in run.attempts() {
            for partition in
                client.partitions.iter().filter(|partition| partition.server == Some(server))
            {
                drawing += server_partition(frame, client.id, partition.span, row, &keys);
                partitions.push((client.id, partition.span));
            }
        }

        for key in keys {
            drawing += labeled_key(frame, key, row, &partitions);
        }

        for fault in &run.service_faults {
            if fault.server == server && fault.kind == ServiceFaultKind::Restarted {
                drawing +=
                    rect(Layer::Bar, frame.visible_area(row, fault.span), Style::fill(UNREACHABLE));
            }
        }
    }
    drawing
}

/// Returns the name of a server's row, which ends with its number.
fn server_label(frame: &Frame, server: ServerId) -> String {
    let Some(name) = frame.options.name_of(Participant::Service) else {
        return server_name(server, frame.run.setup());
    };
    let number = format!(" {}", server.index() + 1);
    let size = frame.row_font_size();
    shorten(name, size, name_width(frame) - text_width(&number, size, false)) + &number
}

/// Draws a key in its server's row, labeled with its owner. `partitions` lists when each client
/// cannot reach that server.
fn labeled_key(
    frame: &Frame,
    key: &ServerKey,
    row: Lane,
    partitions: &[(ClientId, Interval)],
) -> Drawing {
    let bar = frame.area(row, key.span);
    // The label of a key ends where a band passes over it.
    let bands =
        partitions.iter().filter(|(client, span)| *client == key.client && span.to > key.span.from);
    let right = bands.map(|(_, span)| frame.x(span.from)).fold(bar.right, f64::min);
    let area = Rect { right, ..bar };

    let color = ColorRole::Client(key.client, Shade::Text);
    let owner = Label::in_bar(frame, labels::server_key(key.client), area, color);
    key_bar(frame, key, row)
        + claim(Rect { right: area.right.min(area.left + 20.0), ..area })
        + bar_label(Priority::Lock, owner.sized(frame.row_font_size()).regular())
}

fn visible_keys<'a>(frame: &Frame<'a>, server: ServerId) -> Vec<&'a ServerKey> {
    let keys = frame.run.keys.iter().filter(|key| key.server == server);
    frame.thin_out(keys, frame.min_bar_spacing(), |key| (key.span.from, key.span.to))
}

fn guide(frame: &Frame, row: Lane) -> Drawing {
    let stroke = Stroke::new(ColorRole::Hairline, 1.0);
    horizontal(Layer::Backdrop, frame.left, frame.playhead_x(), row.middle(), stroke)
}

/// Draws a band while a client cannot reach a server, labeled between the keys of other clients.
fn server_partition(
    frame: &Frame,
    client: ClientId,
    span: Interval,
    row: Lane,
    keys: &[&ServerKey],
) -> Drawing {
    let mut drawing =
        round_rect(Layer::Background, frame.visible_area(row, span), 4.0, Style::fill(UNREACHABLE));
    // The client's own keys outlive the connection, so the band passes over them.
    for key in keys.iter().filter(|key| key.client == client) {
        let both = Interval { from: span.from.max(key.span.from), to: span.to.min(key.span.to) };
        drawing +=
            rect(Layer::Marker, frame.visible_area(row.inset(2.0), both), Style::fill(UNREACHABLE));
    }

    let mut places = Vec::new();
    let mut from = span.from;
    for taken in keys
        .iter()
        .filter(|key| key.client != client)
        .map(|key| key.span)
        .chain([Interval { from: NEVER, to: NEVER }])
    {
        let gap = frame.area(row, Interval { from, to: taken.from.min(span.to) });
        let name =
            Label::in_bar(frame, labels::unreachable_server(client), gap, ColorRole::Foreground);
        places.push(name.regular().tight());
        drawing += claim(Rect { left: gap.left.max(gap.right - 64.0), ..gap });
        from = from.max(taken.to);
    }
    drawing + first_label(Priority::Fault, places)
}

fn key_bar(frame: &Frame, key: &ServerKey, row: Lane) -> Drawing {
    let left = frame.x(key.span.from);
    let style =
        Style { stroke: Some(Stroke::of_client(key.client, 1.0)), ..Style::holder(key.client) };
    let area = row.between(left + 0.7, frame.visible_x(key.span.to).max(left + 1.5));
    rect(Layer::Bar, area, style).since(frame, key.span.from)
}
