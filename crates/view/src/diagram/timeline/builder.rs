//! A picture while it is being drawn: its layers, and the space that is left.

use locksim_analysis::Run;
use locksim_analysis::run::{ClientAttempt, NEVER, Tenure};
use locksim_model::{ClientId, Time};

use super::handles::HandlePosition;
use super::lanes::Lanes;
use super::{Diagram, DiagramBuilder, DrawOptions, Layer};
use crate::diagram::axis::TimeAxis;
use crate::diagram::collision::{FreeSpace, ObstacleKind};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Point, Shape, Stroke, Style, Text};

impl<'a> DiagramBuilder<'a> {
    pub fn new(run: &'a Run, options: &'a DrawOptions<'a>) -> DiagramBuilder<'a> {
        let lanes = Lanes::new(run, options);
        let (left, right) = (lanes.sizes.gutter + 1.0, options.width - 1.0);
        let width = right - left;
        let given = options.axis.filter(|axis| (axis.width() - width).abs() < 0.5);
        let axis = given.cloned().unwrap_or_else(|| TimeAxis::new(&[run], width));
        let font_size = lanes.sizes.font_size;
        DiagramBuilder {
            run,
            options,
            lanes,
            axis,
            left,
            right,
            font_size,
            space: FreeSpace::default(),
            requests: Vec::new(),
            upper_storage: None,
            layers: Default::default(),
        }
    }

    /// The moment that is shown; nothing, if it is the whole run.
    pub fn now(&self) -> Option<Time> {
        self.options.playhead.map(|moment| moment.now)
    }

    /// Whether a moment has come.
    pub fn has_reached(&self, at: Time) -> bool {
        self.now().is_none_or(|now| now >= at)
    }

    /// The column of a moment.
    pub fn x(&self, at: Time) -> f64 {
        self.left + self.axis.x(at)
    }

    /// The column of a moment, or of now, if that is earlier.
    pub fn visible_x(&self, at: Time) -> f64 {
        self.x(self.now().map_or(at, |now| now.min(at)))
    }

    /// Leaves out the repeats that would not be seen: short things in a tear, and those that end
    /// less than `apart` pixels after the last one began. `items` are in the order of time.
    pub fn thin_out<T>(
        &self,
        items: impl IntoIterator<Item = T>,
        apart: f64,
        span: impl Fn(&T) -> (Time, Time),
    ) -> Vec<T> {
        let mut free = f64::NEG_INFINITY;
        let is_seen = |item: &T| {
            let (from, to) = span(item);
            let (from, to) = (self.axis.x(from), self.axis.x(to));
            let is_seen =
                to >= free && !self.axis.breaks().any(|(left, right)| left < from && to < right);
            if is_seen {
                free = from + apart;
            }
            is_seen
        };
        items.into_iter().filter(is_seen).collect()
    }

    /// The turns with the lock that can be seen, each with its place in the run.
    pub fn visible_tenures(&self) -> Vec<(usize, &'a Tenure)> {
        self.thin_out(self.run.tenures.iter().enumerate(), self.min_bar_spacing(), |(_, turn)| {
            (turn.span.from, turn.span.to)
        })
    }

    /// The attempts that can be seen. One that a fault happens to always is.
    pub fn visible_attempts(&self) -> Vec<&'a ClientAttempt> {
        let run = self.run;
        let span = |it: &&ClientAttempt| {
            let end = it.released_at.or(it.skipped_at).filter(|_| !it.has_faults());
            (it.requested_at.unwrap_or(it.started_at), end.unwrap_or(NEVER))
        };
        let later = |id| {
            self.thin_out(
                run.later_attempts.iter().filter(|it| it.id == id),
                self.min_bar_spacing(),
                span,
            )
        };
        run.first_attempts.iter().chain(run.setup().client_ids().flat_map(later)).collect()
    }

    /// How far apart two bars have to begin, in pixels. A single update is drawn in full.
    pub fn min_bar_spacing(&self) -> f64 {
        if self.run.is_recurring() { 5.0 } else { 0.0 }
    }

    /// The column up to which the picture has come.
    pub fn playhead_x(&self) -> f64 {
        self.now().map_or(self.right, |now| self.x(now))
    }

    pub fn add(&mut self, layer: Layer, shape: Shape) {
        self.layers[layer as usize].push(shape);
    }

    /// A rectangle from its upper left corner.
    pub fn rect(&mut self, layer: Layer, at: Point, size: Point, style: Style) {
        if size.0 > 0.05 {
            let ((left, top), (right, bottom)) = (at, (at.0 + size.0, at.1 + size.1));
            let corners = vec![(left, top), (right, top), (right, bottom), (left, bottom)];
            self.add(layer, Shape::Polygon { corners, style });
        }
    }

    /// A rectangle with round corners.
    pub fn round_rect(&mut self, layer: Layer, at: Point, size: Point, radius: f64, style: Style) {
        if size.0 <= 0.05 {
            return;
        }
        let radius = radius.min(size.0 / 2.0).min(size.1 / 2.0);
        let centers = [
            (at.0 + radius, at.1 + radius),
            (at.0 + size.0 - radius, at.1 + radius),
            (at.0 + size.0 - radius, at.1 + size.1 - radius),
            (at.0 + radius, at.1 + size.1 - radius),
        ];
        let corner = |(quarter, (x, y)): (usize, Point)| {
            (0..=3).map(move |step| {
                let angle =
                    (quarter as f64 + 2.0 + f64::from(step) / 3.0) * std::f64::consts::FRAC_PI_2;
                (x + radius * angle.cos(), y + radius * angle.sin())
            })
        };
        let corners = centers.into_iter().enumerate().flat_map(corner).collect();
        self.add(layer, Shape::Polygon { corners, style });
    }

    pub fn line(&mut self, layer: Layer, from: Point, to: Point, stroke: Stroke) {
        self.add(layer, Shape::Line { points: vec![from, to], stroke });
    }

    /// A line with a head at its end.
    pub fn arrow(&mut self, from: Point, to: Point, pen: Stroke) {
        let (sine, cosine) = (to.1 - from.1).atan2(to.0 - from.0).sin_cos();
        let neck = (to.0 - 8.0 * cosine, to.1 - 8.0 * sine);
        let barb = |side: f64| (neck.0 + side * sine, neck.1 - side * cosine);
        self.line(Layer::Marker, from, neck, pen);
        self.polygon(Layer::Marker, [to, barb(4.5), barb(-4.5)], Style::fill(pen.color));
    }

    /// Keeps words off a line, where they have another place.
    pub fn reserve_line(&mut self, from: Point, to: Point) {
        let pieces = ((to.0 - from.0).abs() / 4.0).ceil().clamp(1.0, 12.0);
        let at = |piece: u8| lerp(from, to, f64::from(piece) / pieces);
        for (start, end) in (0..pieces as u8).map(|piece| (at(piece), at(piece + 1))) {
            let area = (start.0 - 2.0, start.1.min(end.1), end.0 + 2.0, start.1.max(end.1));
            self.space.reserve(area, ObstacleKind::Line);
        }
    }

    pub fn path(&mut self, layer: Layer, points: &[Point], stroke: Stroke) {
        self.add(layer, Shape::Line { points: points.to_vec(), stroke });
    }

    pub fn polygon(
        &mut self,
        layer: Layer,
        corners: impl IntoIterator<Item = Point>,
        style: Style,
    ) {
        self.add(layer, Shape::Polygon { corners: corners.into_iter().collect(), style });
    }

    pub fn circle(&mut self, layer: Layer, center: Point, radius: f64, style: Style) {
        self.add(layer, Shape::Circle { center, radius, style });
    }

    /// Words that begin at a place.
    pub fn text(
        &mut self,
        layer: Layer,
        at: Point,
        words: &str,
        size: i32,
        is_bold: bool,
        color: ColorRole,
    ) {
        let content = words.into();
        let text = Text { content, at, is_centered: false, size, is_bold, color, is_moving: false };
        self.add(layer, Shape::Text(text));
    }

    /// Bold words that have their middle at a place.
    pub fn centered_text(
        &mut self,
        layer: Layer,
        at: Point,
        words: &str,
        size: i32,
        color: ColorRole,
    ) {
        let content = words.into();
        let text =
            Text { content, at, is_centered: true, size, is_bold: true, color, is_moving: false };
        self.add(layer, Shape::Text(text));
    }

    /// Slanting lines that fill a bar.
    pub fn hatch(
        &mut self,
        layer: Layer,
        (left, top): Point,
        (width, height): Point,
        ink: ColorRole,
        step: f64,
    ) {
        let mut x = left + 3.0;
        while x + height * 0.5 < left + width - 1.0 {
            let to = (x + height * 0.5, top + 2.0);
            self.line(layer, (x, top + height - 2.0), to, Stroke::new(ink, 1.2));
            x += step;
        }
    }

    /// A row of dots where nothing happens.
    pub fn dotted_line(&mut self, from: f64, to: f64, y: f64, color: ColorRole) {
        if to - from > 5.0 {
            let pen = Stroke { color, width: 2.0, dashes: Some((2.0, 5.0)) };
            self.line(Layer::Background, (from, y), (to, y), pen);
        }
    }

    /// The bar of a client that has the lock.
    pub fn holder_style(client: ClientId) -> Style {
        Style::fill(ColorRole::for_client(client))
            .with_stroke(ColorRole::Client(client, Shade::Outline), 1.5)
    }

    pub fn finish(self, handle_positions: Vec<HandlePosition>) -> Diagram {
        Diagram {
            width: self.options.width,
            height: self.lanes.height,
            shapes: self.layers.into_iter().flatten().collect(),
            axis: self.axis,
            axis_left: self.left,
            lanes: self.lanes,
            handle_positions,
        }
    }
}

/// The point at a part of the way between two others, from 0 to 1.
pub fn lerp(from: Point, to: Point, part: f64) -> Point {
    (from.0 + (to.0 - from.0) * part, from.1 + (to.1 - from.1) * part)
}

/// The edge of something that is drawn in a client's colour on top of others.
pub fn outline_color(client: ClientId) -> ColorRole {
    // The colours of B and D are light: on paper they need an edge of their own.
    if client.index() % 2 == 1 {
        ColorRole::Client(client, Shade::Outline)
    } else {
        ColorRole::Background
    }
}
