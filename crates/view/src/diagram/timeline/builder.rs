//! Coordinate helpers and drawing primitives for [`DiagramBuilder`].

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
        let fixed = options.axis.filter(|axis| (axis.width() - width).abs() < 0.5);
        let axis = fixed.cloned().unwrap_or_else(|| TimeAxis::new(&[run], width));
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

    /// Returns the playhead time, or `None` if the whole run is shown.
    pub fn now(&self) -> Option<Time> {
        self.options.playhead.map(|playhead| playhead.now)
    }

    /// Returns whether playback has reached `at`. This is always true if the whole run is shown.
    pub fn has_reached(&self, at: Time) -> bool {
        self.now().is_none_or(|now| now >= at)
    }

    /// Returns the x coordinate of a time.
    pub fn x(&self, at: Time) -> f64 {
        self.left + self.axis.x(at)
    }

    /// Returns the x coordinate of a time, clamped to the playhead.
    pub fn visible_x(&self, at: Time) -> f64 {
        self.x(self.now().map_or(at, |now| now.min(at)))
    }

    /// Returns only the items that would be visible in the diagram.
    ///
    /// An item is dropped if it lies inside an axis break or beyond the end of the axis, or if it
    /// ends less than `spacing` pixels after the previous visible item starts. `items` must be in
    /// chronological order.
    pub fn thin_out<T>(
        &self,
        items: impl IntoIterator<Item = T>,
        spacing: f64,
        span: impl Fn(&T) -> (Time, Time),
    ) -> Vec<T> {
        let mut next_free_x = f64::NEG_INFINITY;
        let is_visible = |item: &T| {
            let (from, to) = span(item);
            let (from, to) = (self.axis.x(from), self.axis.x(to));
            let is_visible = to >= next_free_x
                && from < self.axis.width()
                && !self.axis.breaks().any(|(left, right)| left < from && to < right);
            if is_visible {
                next_free_x = from + spacing;
            }
            is_visible
        };
        items.into_iter().filter(is_visible).collect()
    }

    /// Returns the visible tenures with their indices in the run.
    pub fn visible_tenures(&self) -> Vec<(usize, &'a Tenure)> {
        self.thin_out(self.run.tenures.iter().enumerate(), self.min_bar_spacing(), |(_, tenure)| {
            (tenure.span.from, tenure.span.to)
        })
    }

    /// Returns the client attempts to draw. An attempt that is affected by a fault is always
    /// included.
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

    /// Returns the minimum distance between the starts of two bars, in pixels.
    ///
    /// The distance is zero unless the workload repeats, so that every bar of a short run is drawn.
    pub fn min_bar_spacing(&self) -> f64 {
        if self.run.is_recurring() { 5.0 } else { 0.0 }
    }

    /// Returns the x coordinate of the playhead, or of the right edge if the whole run is shown.
    pub fn playhead_x(&self) -> f64 {
        self.now().map_or(self.right, |now| self.x(now))
    }

    pub fn add(&mut self, layer: Layer, shape: Shape) {
        self.layers[layer as usize].push(shape);
    }

    /// Draws a rectangle with its top left corner at `at`.
    pub fn rect(&mut self, layer: Layer, at: Point, size: Point, style: Style) {
        if size.0 > 0.05 {
            let ((left, top), (right, bottom)) = (at, (at.0 + size.0, at.1 + size.1));
            let corners = vec![(left, top), (right, top), (right, bottom), (left, bottom)];
            self.add(layer, Shape::Polygon { corners, style });
        }
    }

    /// Draws a rectangle with rounded corners.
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

    /// Draws a line with an arrowhead at `to`.
    pub fn arrow(&mut self, from: Point, to: Point, stroke: Stroke) {
        let (sine, cosine) = (to.1 - from.1).atan2(to.0 - from.0).sin_cos();
        let neck = (to.0 - 8.0 * cosine, to.1 - 8.0 * sine);
        let barb = |side: f64| (neck.0 + side * sine, neck.1 - side * cosine);
        self.line(Layer::Marker, from, neck, stroke);
        self.polygon(Layer::Marker, [to, barb(4.5), barb(-4.5)], Style::fill(stroke.color));
    }

    /// Reserves the area along a line, so that labels avoid it.
    pub fn reserve_line(&mut self, from: Point, to: Point) {
        let segments = ((to.0 - from.0).abs() / 4.0).ceil().clamp(1.0, 12.0);
        let at = |index: u8| lerp(from, to, f64::from(index) / segments);
        for (start, end) in (0..segments as u8).map(|index| (at(index), at(index + 1))) {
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

    /// Draws left-aligned text.
    pub fn text(
        &mut self,
        layer: Layer,
        at: Point,
        text: &str,
        size: i32,
        is_bold: bool,
        color: ColorRole,
    ) {
        let text = Text { is_bold, ..Text::new(text, at, size, color) };
        self.add(layer, Shape::Text(text));
    }

    /// Draws bold, centered text.
    pub fn centered_text(
        &mut self,
        layer: Layer,
        at: Point,
        text: &str,
        size: i32,
        color: ColorRole,
    ) {
        let text = Text { is_centered: true, is_bold: true, ..Text::new(text, at, size, color) };
        self.add(layer, Shape::Text(text));
    }

    /// Fills a bar with diagonal hatching.
    pub fn hatch(
        &mut self,
        layer: Layer,
        (left, top): Point,
        (width, height): Point,
        color: ColorRole,
        step: f64,
    ) {
        let mut x = left + 3.0;
        while x + height * 0.5 < left + width - 1.0 {
            let to = (x + height * 0.5, top + 2.0);
            self.line(layer, (x, top + height - 2.0), to, Stroke::new(color, 1.2));
            x += step;
        }
    }

    /// Draws a horizontal dotted line, which indicates that nothing is happening.
    pub fn dotted_line(&mut self, from: f64, to: f64, y: f64, color: ColorRole) {
        if to - from > 5.0 {
            let stroke = Stroke { color, width: 2.0, dashes: Some((2.0, 5.0)) };
            self.line(Layer::Background, (from, y), (to, y), stroke);
        }
    }

    /// Returns the style of a lock holder's bar.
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

/// Interpolates linearly between two points. `fraction` ranges from 0 to 1.
pub fn lerp(from: Point, to: Point, fraction: f64) -> Point {
    (from.0 + (to.0 - from.0) * fraction, from.1 + (to.1 - from.1) * fraction)
}

/// Returns the outline color for a shape in `client`'s color that is drawn on top of other shapes.
pub fn outline_color(client: ClientId) -> ColorRole {
    // Clients B and D have light colors, which need an outline to stand out from the background.
    if client.index() % 2 == 1 {
        ColorRole::Client(client, Shade::Outline)
    } else {
        ColorRole::Background
    }
}
