//! A picture while it is being drawn: its layers, and the space that is left.

use locksim_analysis::Run;
use locksim_analysis::run::{ClientAttempt, NEVER, Turn};
use locksim_model::{ClientId, Time};

use super::handles::Grip;
use super::lanes::Lanes;
use super::{Drawing, Layer, Picture, View};
use crate::diagram::axis::TimeAxis;
use crate::diagram::collision::{FreeSpace, Weight};
use crate::diagram::palette::{Ink, Shade};
use crate::diagram::shape::{Look, Pen, Point, Shape, Text};

impl<'a> Drawing<'a> {
    pub fn new(run: &'a Run, view: &'a View<'a>) -> Drawing<'a> {
        let lanes = Lanes::new(run, view);
        let (left, right) = (lanes.sizes.gutter + 1.0, view.width - 1.0);
        let width = right - left;
        let given = view.axis.filter(|axis| (axis.width() - width).abs() < 0.5);
        let axis = given.cloned().unwrap_or_else(|| TimeAxis::new(&[run], width));
        let font = lanes.sizes.font;
        Drawing {
            run,
            view,
            lanes,
            axis,
            left,
            right,
            font,
            space: FreeSpace::default(),
            requests: Vec::new(),
            above: None,
            layers: Default::default(),
        }
    }

    /// The moment that is shown; nothing, if it is the whole run.
    pub fn now(&self) -> Option<Time> {
        self.view.moment.map(|moment| moment.now)
    }

    /// Whether a moment has come.
    pub fn sees(&self, at: Time) -> bool {
        self.now().is_none_or(|now| now >= at)
    }

    /// The column of a moment.
    pub fn x(&self, at: Time) -> f64 {
        self.left + self.axis.x(at)
    }

    /// The column of a moment, or of now, if that is earlier.
    pub fn seen_x(&self, at: Time) -> f64 {
        self.x(self.now().map_or(at, |now| now.min(at)))
    }

    /// Leaves out the repeats that would not be seen: short things in a tear, and those that end
    /// less than `apart` pixels after the last one began. `items` are in the order of time.
    pub fn thinned<T>(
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
                to >= free && !self.axis.tears().any(|(left, right)| left < from && to < right);
            if is_seen {
                free = from + apart;
            }
            is_seen
        };
        items.into_iter().filter(is_seen).collect()
    }

    /// The turns with the lock that can be seen, each with its place in the run.
    pub fn turns(&self) -> Vec<(usize, &'a Turn)> {
        self.thinned(self.run.turns.iter().enumerate(), self.least_apart(), |(_, turn)| {
            (turn.span.from, turn.span.to)
        })
    }

    /// The attempts that can be seen. One that a fault happens to always is.
    pub fn tries(&self) -> Vec<&'a ClientAttempt> {
        let run = self.run;
        let span = |it: &&ClientAttempt| {
            let end = it.released.or(it.skipped).filter(|_| !it.has_faults());
            (it.asked.unwrap_or(it.from), end.unwrap_or(NEVER))
        };
        let later =
            |id| self.thinned(run.later.iter().filter(|it| it.id == id), self.least_apart(), span);
        run.clients.iter().chain(run.setup().client_ids().flat_map(later)).collect()
    }

    /// How far apart two bars have to begin, in pixels. A single update is drawn in full.
    pub fn least_apart(&self) -> f64 {
        if self.run.repeats() { 5.0 } else { 0.0 }
    }

    /// The column up to which the picture has come.
    pub fn edge(&self) -> f64 {
        self.now().map_or(self.right, |now| self.x(now))
    }

    pub fn add(&mut self, layer: Layer, shape: Shape) {
        self.layers[layer as usize].push(shape);
    }

    /// A rectangle from its upper left corner.
    pub fn rect(&mut self, layer: Layer, at: Point, size: Point, look: Look) {
        if size.0 > 0.05 {
            let ((left, top), (right, bottom)) = (at, (at.0 + size.0, at.1 + size.1));
            let corners = vec![(left, top), (right, top), (right, bottom), (left, bottom)];
            self.add(layer, Shape::Area { corners, look });
        }
    }

    /// A rectangle with round corners.
    pub fn round_rect(&mut self, layer: Layer, at: Point, size: Point, radius: f64, look: Look) {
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
        self.add(layer, Shape::Area { corners, look });
    }

    pub fn line(&mut self, layer: Layer, from: Point, to: Point, pen: Pen) {
        self.add(layer, Shape::Line { points: vec![from, to], pen });
    }

    /// A line with a head at its end.
    pub fn arrow(&mut self, from: Point, to: Point, pen: Pen) {
        let (sine, cosine) = (to.1 - from.1).atan2(to.0 - from.0).sin_cos();
        let neck = (to.0 - 8.0 * cosine, to.1 - 8.0 * sine);
        let barb = |side: f64| (neck.0 + side * sine, neck.1 - side * cosine);
        self.line(Layer::Mark, from, neck, pen);
        self.area(Layer::Mark, [to, barb(4.5), barb(-4.5)], Look::fill(pen.ink));
    }

    /// Keeps words off a line, where they have another place.
    pub fn keep_clear(&mut self, from: Point, to: Point) {
        let pieces = ((to.0 - from.0).abs() / 4.0).ceil().clamp(1.0, 12.0);
        let at = |piece: u8| along(from, to, f64::from(piece) / pieces);
        for (start, end) in (0..pieces as u8).map(|piece| (at(piece), at(piece + 1))) {
            let area = (start.0 - 2.0, start.1.min(end.1), end.0 + 2.0, start.1.max(end.1));
            self.space.take(area, Weight::Line);
        }
    }

    pub fn path(&mut self, layer: Layer, points: &[Point], pen: Pen) {
        self.add(layer, Shape::Line { points: points.to_vec(), pen });
    }

    pub fn area(&mut self, layer: Layer, corners: impl IntoIterator<Item = Point>, look: Look) {
        self.add(layer, Shape::Area { corners: corners.into_iter().collect(), look });
    }

    pub fn disc(&mut self, layer: Layer, center: Point, radius: f64, look: Look) {
        self.add(layer, Shape::Disc { center, radius, look });
    }

    /// Words that begin at a place.
    pub fn text(
        &mut self,
        layer: Layer,
        at: Point,
        words: &str,
        size: i32,
        is_bold: bool,
        ink: Ink,
    ) {
        let words = words.into();
        let text = Text { words, at, is_centred: false, size, is_bold, ink, flies: false };
        self.add(layer, Shape::Text(text));
    }

    /// Bold words that have their middle at a place.
    pub fn centred(&mut self, layer: Layer, at: Point, words: &str, size: i32, ink: Ink) {
        let words = words.into();
        let text = Text { words, at, is_centred: true, size, is_bold: true, ink, flies: false };
        self.add(layer, Shape::Text(text));
    }

    /// Slanting lines that fill a bar.
    pub fn hatch(
        &mut self,
        layer: Layer,
        (left, top): Point,
        (width, height): Point,
        ink: Ink,
        step: f64,
    ) {
        let mut x = left + 3.0;
        while x + height * 0.5 < left + width - 1.0 {
            let to = (x + height * 0.5, top + 2.0);
            self.line(layer, (x, top + height - 2.0), to, Pen::new(ink, 1.2));
            x += step;
        }
    }

    /// A row of dots where nothing happens.
    pub fn dots(&mut self, from: f64, to: f64, y: f64, ink: Ink) {
        if to - from > 5.0 {
            let pen = Pen { ink, width: 2.0, dashes: Some((2.0, 5.0)) };
            self.line(Layer::Back, (from, y), (to, y), pen);
        }
    }

    /// The bar of a client that has the lock.
    pub fn own(client: ClientId) -> Look {
        Look::fill(Ink::of(client)).edge(Ink::Client(client, Shade::Edge), 1.5)
    }

    pub fn finish(self, grips: Vec<Grip>) -> Picture {
        Picture {
            width: self.view.width,
            height: self.lanes.height,
            shapes: self.layers.into_iter().flatten().collect(),
            axis: self.axis,
            left: self.left,
            lanes: self.lanes,
            grips,
        }
    }
}

/// The point at a part of the way between two others, from 0 to 1.
pub fn along(from: Point, to: Point, part: f64) -> Point {
    (from.0 + (to.0 - from.0) * part, from.1 + (to.1 - from.1) * part)
}

/// The edge of something that is drawn in a client's colour on top of others.
pub fn rim(client: ClientId) -> Ink {
    // The colours of B and D are light: on paper they need an edge of their own.
    if client.index() % 2 == 1 { Ink::Client(client, Shade::Edge) } else { Ink::Paper }
}
