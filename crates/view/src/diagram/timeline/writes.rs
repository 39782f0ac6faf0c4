//! Draws writes as arrows to storage, each with its token or version.

use crate::diagram::geometry::{Point, Rect, Within as _};
use locksim_analysis::run::WriteArrival;
use locksim_model::{ClientId, Time};

use super::builder::outline_color;

use super::placement::{Label, LabelBackground};
use super::{DiagramBuilder, Layer, PlacementRequest, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints, ObstacleKind};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Shape, Stroke, Style, Text};
use crate::text::{labels, token_or_version};

fn token_font_size(label: &str, radius: f64) -> i32 {
    (radius as i32).max(12) - if label.chars().count() > 2 { 2 } else { 0 }
}

/// Returns half the width of a token, in pixels: its radius, unless its label is wider than its
/// outline.
pub fn token_half_width(label: &str, radius: f64) -> f64 {
    let text = text_width(label, token_font_size(label, radius), true) / 2.0;
    if text > radius + 1.0 { text + 2.0 } else { radius }
}

/// The arrow for a routine write, which is omitted if it would cross a label.
#[derive(Clone, Copy)]
pub struct OptionalArrow {
    client: ClientId,
    sent: Time,
    arrived: Time,
}

impl DiagramBuilder<'_> {
    pub fn draw_writes(&mut self) {
        let mut arrivals = self.run.featured_arrivals();
        if self.run.workload().is_scheduled() {
            arrivals =
                self.thin_out(arrivals, self.min_bar_spacing(), |it| (it.write.sent_at, it.at));
        }
        for arrival in &arrivals {
            match self.divider_y {
                Some(top) => self.draw_compared_write_arrow(arrival, top),
                None => self.draw_write_arrow(arrival),
            }
        }
        self.draw_write_tokens(&arrivals);
    }

    /// Queues the arrow for a routine write. The arrow is omitted if it would cross a label.
    pub fn queue_optional_arrow(&mut self, client: ClientId, sent: Time, arrived: Time) {
        self.request_placement(
            Priority::Routine,
            PlacementRequest::Arrow(OptionalArrow { client, sent, arrived }),
        );
    }

    pub fn draw_optional_arrow(&mut self, OptionalArrow { client, sent, arrived }: OptionalArrow) {
        let from = Point::new(self.x(sent), self.lanes.client(client).bottom());
        let to = Point::new(self.x(arrived), self.lanes.storage.top);
        let area = Rect::new(from.x - 2.0, from.y + 1.0, to.x + 2.0, to.y - 1.0);
        if !self.space.is_free(area, ObstacleKind::Solid) {
            return;
        }
        self.reserve_line(from, to);
        if self.has_reached(arrived) {
            self.arrow(from, to, Stroke::new(ColorRole::Client(client, Shade::Outline), 1.2));
        }
    }

    /// Returns the gap between a write's arrowhead and the storage lane, in pixels. The gap keeps
    /// the write's token from covering the arrowhead.
    fn arrow_clearance(&self, arrival: &WriteArrival) -> f64 {
        if token_or_version(&arrival.write, self.run.setup()).is_empty() {
            0.0
        } else {
            self.lanes.sizes.token_radius
        }
    }

    /// Draws a write's arrow from `top` to the comparison's storage lane.
    fn draw_compared_write_arrow(&mut self, arrival: &WriteArrival, top: f64) {
        let (x, bottom) = (self.x(arrival.at), self.lanes.storage.top);
        self.space.reserve(Rect::new(x - 2.0, top, x + 2.0, bottom), ObstacleKind::Line);
        if self.has_reached(arrival.at) {
            let stroke = Stroke::new(ColorRole::Client(arrival.write.client, Shade::Outline), 2.0);
            self.arrow(
                Point::new(x, top),
                Point::new(x, bottom - self.arrow_clearance(arrival)),
                stroke,
            );
        }
    }

    /// Draws a write's arrow from its client to storage.
    fn draw_write_arrow(&mut self, arrival: &WriteArrival) {
        let client = arrival.write.client;
        let from = Point::new(self.x(arrival.write.sent_at), self.lanes.client(client).bottom());
        let to = Point::new(self.x(arrival.at), self.lanes.storage.top);
        let at = |fraction: f64| from.lerp(to, fraction);
        self.reserve_line(from, to);
        let is_visible =
            self.has_reached(if arrival.is_slow { arrival.write.sent_at } else { arrival.at });
        if is_visible {
            let fraction = if arrival.is_slow && !self.has_reached(arrival.at) {
                ((self.playhead_x() - from.x) / (to.x - from.x)).within(0.0, 1.0)
            } else {
                1.0
            };
            let stroke = Stroke::new(ColorRole::Client(client, Shade::Outline), 2.0);
            let length = from.distance(to);
            self.arrow(
                from,
                at(fraction.min(1.0 - self.arrow_clearance(arrival) / length)),
                stroke,
            );
            if fraction < 1.0 {
                let radius = if self.lanes.sizes.token_radius > 0.0 {
                    self.lanes.sizes.token_radius
                } else {
                    6.0
                };
                let style = Style::fill(ColorRole::for_client(client))
                    .with_stroke(ColorRole::Background, 2.0);
                self.circle(Layer::Top, at(fraction), radius, style);
            }
        }
        if arrival.is_slow && self.lanes.sizes.token_radius > 0.0 {
            let below = self.lanes.clients.get(client.index() + 1).unwrap_or(&self.lanes.storage);
            let y = (from.y + below.top) / 2.0;
            let x = at((y - from.y) / (to.y - from.y)).x;
            let candidates = labels::slow_write(client, arrival.sent.delay);
            let label = self.floating_label(
                candidates,
                LabelAnchor::Start(x + 14.0),
                y,
                arrival.write.sent_at,
                ColorRole::Foreground,
            );
            let constraints = LabelConstraints { max_offset: 120.0, ..label.constraints };
            self.queue_label(Priority::Conflict, Label { constraints, ..label });
        }
    }

    /// Draws the token or version of each write. Where tokens overlap, only one keeps its full
    /// size, and the others shrink to dots. A write that decides the outcome takes priority.
    fn draw_write_tokens(&mut self, arrivals: &[WriteArrival]) {
        let radius = self.lanes.sizes.token_radius;
        let label = |arrival: &WriteArrival| token_or_version(&arrival.write, self.run.setup());
        let texts: Vec<String> = arrivals.iter().map(label).collect();
        let half_widths: Vec<f64> =
            texts.iter().map(|text| token_half_width(text, radius)).collect();
        let x = |(arrival, half_width): (&WriteArrival, &f64)| {
            self.x(arrival.at).max(self.left + half_width - 1.0).min(self.right - half_width + 1.0)
        };
        let mut positions: Vec<f64> = arrivals.iter().zip(&half_widths).map(x).collect();
        // Shift a token that barely overlaps the next one to the left. It still covers its arrow.
        for index in (1..positions.len()).rev() {
            let shifted = positions[index] - (half_widths[index] + half_widths[index - 1]) - 1.1;
            if (0.0..radius * 0.7).contains(&(positions[index - 1] - shifted))
                && shifted > self.left + half_widths[index - 1]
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
            (0..arrivals.len()).filter(|&index| self.arrow_clearance(&arrivals[index]) > 0.0);
        let (dots, circles): (Vec<usize>, Vec<usize>) = carrying.partition(|&index| is_dot(index));
        let dots = dots.into_iter().map(|index| (index, true));
        for (index, is_dot) in dots.chain(circles.into_iter().map(|index| (index, false))) {
            let arrival = &arrivals[index];
            let text = if is_dot { "" } else { &texts[index] };
            let radius = if text.is_empty() { (radius * 0.55).max(4.5) } else { radius };
            let center = Point::new(positions[index], self.lanes.storage.top);
            let area = Rect::around(center, token_half_width(text, radius) + 1.0, radius);
            self.space.reserve(area, ObstacleKind::Solid);
            if self.has_reached(arrival.at) {
                self.draw_token(arrival.write.client, center, radius, text, false);
            }
        }
    }

    /// Draws a circle labeled with a token or version, stretched if the label needs that.
    pub fn draw_token(
        &mut self,
        client: ClientId,
        at: Point,
        radius: f64,
        label: &str,
        is_moving: bool,
    ) {
        let style =
            Style::fill(ColorRole::for_client(client)).with_stroke(outline_color(client), 2.0);
        let half_width = token_half_width(label, radius);
        if half_width > radius {
            let area = Rect::around(at, half_width, radius);
            self.add(Layer::Top, Shape::round_rect(area, radius, style));
        } else {
            self.circle(Layer::Top, at, radius, style);
        }
        if !label.is_empty() {
            let size = token_font_size(label, radius);
            let text = Text {
                is_centered: true,
                is_bold: true,
                is_moving,
                ..Text::new(label, at, size, ColorRole::Client(client, Shade::Text))
            };
            self.add(Layer::Top, Shape::Text(text));
        }
    }

    /// Draws a message in flight, with a trail back to its origin.
    pub fn draw_moving_token(
        &mut self,
        client: ClientId,
        from: Point,
        at: Point,
        radius: f64,
        label: &str,
    ) {
        let stroke = Stroke::new(ColorRole::Client(client, Shade::Outline), 2.0);
        self.line(Layer::Top, from, at, stroke);
        let label = if self.lanes.sizes.token_radius > 0.0 { label } else { "" };
        self.draw_token(client, at, radius, label, true);
    }

    /// Returns a label positioned below the storage lane.
    pub fn label_below_storage(
        &self,
        candidates: Vec<String>,
        anchor: LabelAnchor,
        arrival: Time,
    ) -> Label {
        let y = self.lanes.footer.labels.middle();
        let label = self.floating_label(candidates, anchor, y, arrival, ColorRole::Foreground);
        // The line at which two compared runs diverge passes behind these labels.
        match self.options.diverges_at {
            Some(_) => label,
            None => Label { background: LabelBackground::Transparent, ..label },
        }
    }
}
