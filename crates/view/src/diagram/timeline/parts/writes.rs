//! Draws writes as arrows to storage, each with its token or version.

use locksim_analysis::run::{RejectedWrite, WriteArrival};
use locksim_model::{ClientId, Time};

use crate::Resource;
use crate::diagram::collision::{LabelAnchor, ObstacleKind};
use crate::diagram::geometry::{Point, Rect, Within as _};
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{
    Drawing, Layer, Priority, arrow, circle, corridor, label, request, solid,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::icons;
use crate::diagram::timeline::label::Label;
use crate::text::{labels, token_or_version};

pub fn writes(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    let mut arrivals = frame.run.featured_arrivals();
    if frame.run.workload().is_scheduled() {
        arrivals = frame
            .thin_out(arrivals, frame.min_bar_spacing(), |email| (email.write.sent_at, email.at));
    }
    for arrival in &arrivals {
        drawing += match frame.storage.divider {
            Some(top) => compared_write(frame, arrival, top),
            None => write(frame, arrival),
        };
    }
    drawing + write_tokens(frame, &arrivals)
}

/// Returns where a write leaves its client and where it reaches storage.
pub fn write_path(frame: &Frame, client: ClientId, sent: Time, arrived: Time) -> [Point; 2] {
    [
        Point::new(frame.x(sent), frame.lanes.client(client).bottom()),
        Point::new(frame.x(arrived), frame.storage.data.top),
    ]
}

/// Requests a thin arrow for a write, which is omitted if it would cross a label.
pub fn routine_write(frame: &Frame, client: ClientId, sent: Time, arrived: Time) -> Drawing {
    let [from, to] = write_path(frame, client, sent, arrived);
    let area = Rect::new(from.x - 2.0, from.y + 1.0, to.x + 2.0, to.y - 1.0);
    let drawing = corridor(from, to) + arrow(from, to, Stroke::of_client(client, 1.2));
    request(
        Priority::Routine,
        vec![drawing.since(frame, arrived).if_free(area, ObstacleKind::Solid)],
    )
}

/// Returns the gap between a write's arrowhead and the storage lane, in pixels. The gap keeps
/// the write's token from covering the arrowhead.
fn arrow_clearance(frame: &Frame, arrival: &WriteArrival) -> f64 {
    if token_or_version(&arrival.write, frame.run.setup()).is_empty() {
        0.0
    } else {
        frame.lanes.sizes.token_radius
    }
}

/// Draws a write's arrow from `top` to the comparison's storage lane.
fn compared_write(frame: &Frame, arrival: &WriteArrival, top: f64) -> Drawing {
    let [from, to] = [top, frame.storage.data.top].map(|y| Point::new(frame.x(arrival.at), y));
    corridor(from, to)
        + arrow(
            from,
            to.offset(0.0, -arrow_clearance(frame, arrival)),
            Stroke::of_client(arrival.write.client, 2.0),
        )
        .since(frame, arrival.at)
}

/// Draws a write's arrow from its client to storage.
fn write(frame: &Frame, arrival: &WriteArrival) -> Drawing {
    let client = arrival.write.client;
    let [from, to] = write_path(frame, client, arrival.write.sent_at, arrival.at);
    let at = |fraction: f64| from.lerp(to, fraction);
    let mut drawing = corridor(from, to);
    let is_visible =
        frame.has_reached(if arrival.is_slow { arrival.write.sent_at } else { arrival.at });
    if is_visible {
        let fraction = if arrival.is_slow && !frame.has_reached(arrival.at) {
            ((frame.playhead_x() - from.x) / (to.x - from.x)).within(0.0, 1.0)
        } else {
            1.0
        };
        let stroke = Stroke::of_client(client, 2.0);
        let length = from.distance(to);
        drawing +=
            arrow(from, at(fraction.min(1.0 - arrow_clearance(frame, arrival) / length)), stroke);
        if fraction < 1.0 {
            let radius = if frame.lanes.sizes.token_radius > 0.0 {
                frame.lanes.sizes.token_radius
            } else {
                6.0
            };
            let style =
                Style::fill(ColorRole::for_client(client)).with_stroke(ColorRole::Background, 2.0);
            drawing += circle(Layer::Top, at(fraction), radius, style);
        }
    }
    if arrival.is_slow && frame.lanes.sizes.token_radius > 0.0 {
        let below = frame.lanes.clients.get(client.index() + 1).unwrap_or(&frame.storage.data);
        let y = (from.y + below.top) / 2.0;
        let x = at((y - from.y) / (to.y - from.y)).x;
        let texts = labels::slow_write(client, arrival.sent.delay);
        let slow =
            Label::floating(frame, texts, LabelAnchor::Start(x + 14.0), y, ColorRole::Foreground);
        drawing += label(Priority::Conflict, slow.since(arrival.write.sent_at).max_offset(120.0));
    }
    drawing
}

/// Draws the token or version of each write. Where tokens overlap, only one keeps its full
/// size, and the others shrink to dots. A write that decides the outcome takes priority.
fn write_tokens(frame: &Frame, arrivals: &[WriteArrival]) -> Drawing {
    let mut drawing = Drawing::default();
    let radius = frame.lanes.sizes.token_radius;
    let content = |arrival: &WriteArrival| token_or_version(&arrival.write, frame.run.setup());
    let texts: Vec<String> = arrivals.iter().map(content).collect();
    let half_widths: Vec<f64> =
        texts.iter().map(|text| icons::token_half_width(text, radius)).collect();
    let x = |(arrival, half_width): (&WriteArrival, &f64)| {
        frame.x(arrival.at).max(frame.left + half_width - 1.0).min(frame.right - half_width + 1.0)
    };
    let mut positions: Vec<f64> = arrivals.iter().zip(&half_widths).map(x).collect();
    // Shift a token that barely overlaps the next one to the left. It still covers its arrow.
    for index in (1..positions.len()).rev() {
        let shifted = positions[index] - (half_widths[index] + half_widths[index - 1]) - 1.1;
        if (0.0..radius * 0.7).contains(&(positions[index - 1] - shifted))
            && shifted > frame.left + half_widths[index - 1]
        {
            positions[index - 1] = shifted;
        }
    }
    let rank = |index: usize| (arrivals[index].is_decisive, index);
    let is_dot = |index: usize| {
        let hides = |other: usize| {
            (positions[other] - positions[index]).abs()
                < half_widths[other] + half_widths[index] + 1.0
                && rank(other) > rank(index)
        };
        (0..arrivals.len()).any(hides)
    };
    // Draw dots first, so that full tokens appear on top.
    let carrying =
        (0..arrivals.len()).filter(|&index| arrow_clearance(frame, &arrivals[index]) > 0.0);
    let (dots, circles): (Vec<usize>, Vec<usize>) = carrying.partition(|&index| is_dot(index));
    let dots = dots.into_iter().map(|index| (index, true));
    for (index, is_dot) in dots.chain(circles.into_iter().map(|index| (index, false))) {
        let arrival = &arrivals[index];
        let text = if is_dot { "" } else { &texts[index] };
        let radius = if text.is_empty() { (radius * 0.55).max(4.5) } else { radius };
        let center = Point::new(positions[index], frame.storage.data.top);
        let area = Rect::around(center, icons::token_half_width(text, radius) + 1.0, radius);
        drawing += solid(area)
            + icons::token(arrival.write.client, center, radius, text, false)
                .since(frame, arrival.at);
    }
    drawing
}

/// Returns the horizontal center and half the width of a rejected write's shield, in pixels.
pub fn shield_extent(frame: &Frame, rejected: &RejectedWrite) -> (f64, f64) {
    // Cap the shield size, because the storage lane grows with the number of clients.
    let half = frame.storage.data.height.min(62.0) * 0.38;
    (frame.x(rejected.at).min(frame.right - half), half)
}

/// Draws a shield below the token of a rejected write.
pub fn rejection(frame: &Frame, rejected: &RejectedWrite) -> Drawing {
    let (lane, (x, half)) = (frame.storage.data, shield_extent(frame, rejected));
    let progress = frame.options.playhead.map_or(1.0, |playhead| playhead.impact_progress);
    let scale = 1.0 + 1.4 * progress * (1.0 - progress);
    let texts = match frame.options.protects {
        Some(Resource::Effect) => labels::deduplicated_request(),
        Some(Resource::Data | Resource::Work) | None => {
            labels::rejected_write(frame.run.setup(), rejected)
        }
    };
    let reason = Label::below_storage(frame, texts, LabelAnchor::Middle(x), ColorRole::Foreground);
    solid(Rect::new(x - half, lane.top, x + half, lane.bottom() + 2.0))
        + icons::shield(Point::new(x, lane.top + half + 7.0), half * scale)
            .since(frame, rejected.at)
        + label(Priority::Violation, reason.since(rejected.at))
}
