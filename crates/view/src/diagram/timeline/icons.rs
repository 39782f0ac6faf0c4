//! Small symbols, each drawn around a center.

use locksim_analysis::run::ServiceFaultKind;
use locksim_model::ClientId;

use super::drawing::{Drawing, Layer, circle, line, polygon, round_rect, shape, text};
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Shape, Stroke, Style, Text};

pub fn cross(center: Point, reach: f64, stroke: Stroke) -> Drawing {
    let [falling, rising] = Shape::cross(center, reach, stroke);
    shape(Layer::Top, falling) + shape(Layer::Top, rising)
}

pub fn ring(center: Point, radius: f64) -> Drawing {
    let style = Style::fill(ColorRole::Background).with_stroke(ColorRole::Foreground, 2.0);
    circle(Layer::Top, center, radius, style)
}

pub fn clock(center: Point) -> Drawing {
    let hands = [center.offset(0.0, -4.0), center, center.offset(3.0, 1.5)];
    ring(center, 7.0) + line(Layer::Top, &hands, Stroke::new(ColorRole::Foreground, 1.6))
}

pub fn check_mark(center: Point) -> Drawing {
    let mark = [center.offset(-3.5, 0.0), center.offset(-1.0, 2.8), center.offset(3.5, -2.8)];
    ring(center, 7.0) + line(Layer::Top, &mark, Stroke::new(ColorRole::Foreground, 1.8))
}

/// Draws the start symbol at which a client's new process begins.
pub fn restart(center: Point) -> Drawing {
    let corners = [center.offset(-2.5, -4.0), center.offset(4.0, 0.0), center.offset(-2.5, 4.0)];
    ring(center, 7.0) + polygon(Layer::Top, &corners, Style::fill(ColorRole::Foreground))
}

pub fn service_fault(kind: ServiceFaultKind, center: Point) -> Drawing {
    match kind {
        ServiceFaultKind::ClockJumped | ServiceFaultKind::ClockSlewed(_) => clock(center),
        ServiceFaultKind::Leaderless
        | ServiceFaultKind::ReplicaPromoted
        | ServiceFaultKind::Outage
        | ServiceFaultKind::Revoked
        | ServiceFaultKind::Restarted => {
            ring(center, 7.0) + cross(center, 2.6, Stroke::new(ColorRole::Foreground, 1.8))
        }
    }
}

pub fn snowflake(center: Point, client: ClientId) -> Drawing {
    let stroke = Stroke::of_client(client, 2.0);
    let arm =
        |steps| line(Layer::Text, &[center.polar(-6.5, steps), center.polar(6.5, steps)], stroke);
    arm(2) + arm(6) + arm(10)
}

/// Draws the red cross at which a lost message ends.
pub fn loss(center: Point) -> Drawing {
    cross(center, 4.5, Stroke::new(ColorRole::Danger, 2.5))
}

fn token_font_size(label: &str, radius: f64) -> i32 {
    (radius as i32).max(12) - if label.chars().count() > 2 { 2 } else { 0 }
}

/// Returns half the width of a token, in pixels: its radius, unless its label is wider than its
/// outline.
pub fn token_half_width(label: &str, radius: f64) -> f64 {
    let text = text_width(label, token_font_size(label, radius), true) / 2.0;
    if text > radius + 1.0 { text + 2.0 } else { radius }
}

/// Returns the area that must be free for a token. Its round top and bottom may reach into the space
/// around a label.
pub fn token_area(center: Point, radius: f64, label: &str) -> Rect {
    Rect::around(center, token_half_width(label, radius), radius - 2.0)
}

/// Draws a circle labeled with a token or version, stretched if the label needs that.
pub fn token(
    client: ClientId,
    center: Point,
    radius: f64,
    label: &str,
    is_moving: bool,
) -> Drawing {
    let style = Style::data(client, 2.0);
    let half_width = token_half_width(label, radius);
    let outline = if half_width > radius {
        round_rect(Layer::Top, Rect::around(center, half_width, radius), radius, style)
    } else {
        circle(Layer::Top, center, radius, style)
    };
    if label.is_empty() {
        return outline;
    }

    let size = token_font_size(label, radius);
    let color = ColorRole::Client(client, Shade::Text);
    let content = Text { is_moving, ..Text::centered(label, center, size, color) };
    outline + text(Layer::Top, content)
}
