//! Coordinate helpers and drawing primitives for [`DiagramBuilder`].

use crate::diagram::geometry::{Point, Rect, Size, Within as _};
use locksim_analysis::Run;
use locksim_analysis::run::{ClientAttempt, NEVER, Tenure};
use locksim_model::{ClientId, Time};

use super::drawing::{Drawing, Viewport};
use super::handles::HandlePosition;
use super::lanes::{Lane, Lanes};
use super::{Diagram, DiagramBuilder, DrawOptions, Layer};
use crate::diagram::axis::TimeAxis;
use crate::diagram::collision::{FreeSpace, ObstacleKind};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Shape, Stroke, Style, Text};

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
            divider_y: None,
            markers: Vec::new(),
            layers: Default::default(),
        }
    }

    pub fn viewport(&self) -> Viewport<'_> {
        Viewport { axis: &self.axis, left: self.left, right: self.right, now: self.now() }
    }

    /// Adds a part to the diagram, and queues its labels.
    pub fn merge(&mut self, drawing: Drawing) {
        for (layer, shape) in drawing.shapes {
            self.add(layer, shape);
        }
        for (area, kind) in drawing.obstacles {
            self.space.reserve(area, kind);
        }
        for (priority, label) in drawing.labels {
            self.queue_label(priority, label);
        }
    }

    /// Returns the playhead time, or `None` if the whole run is shown.
    pub fn now(&self) -> Option<Time> {
        self.options.playhead.map(|playhead| playhead.now)
    }

    /// Returns whether playback has reached `at`. This is always true if the whole run is shown.
    pub fn has_reached(&self, at: Time) -> bool {
        self.viewport().has_reached(at)
    }

    /// Returns the x coordinate of a time.
    pub fn x(&self, at: Time) -> f64 {
        self.viewport().x(at)
    }

    /// Returns the x coordinate of a time, clamped to the playhead.
    pub fn visible_x(&self, at: Time) -> f64 {
        self.viewport().visible_x(at)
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
    pub fn rect(&mut self, layer: Layer, at: Point, size: Size, style: Style) {
        if size.width > 0.05 {
            self.add(layer, Shape::rect(Rect::sized(at, size), style));
        }
    }

    /// Shades a lane up to the playhead.
    pub fn draw_lane_background(&mut self, lane: Lane) {
        let size = Size::new(self.playhead_x() - self.left, lane.height);
        let corner = Point::new(self.left, lane.top);
        self.rect(Layer::Background, corner, size, Style::fill(ColorRole::Surface));
    }

    /// Draws a rectangle with rounded corners.
    pub fn round_rect(&mut self, layer: Layer, at: Point, size: Size, radius: f64, style: Style) {
        if size.width > 0.05 {
            self.add(layer, Shape::round_rect(Rect::sized(at, size), radius, style));
        }
    }

    pub fn line(&mut self, layer: Layer, from: Point, to: Point, stroke: Stroke) {
        self.add(layer, Shape::line(from, to, stroke));
    }

    /// Draws a line with an arrowhead at `to`.
    pub fn arrow(&mut self, from: Point, to: Point, stroke: Stroke) {
        self.layers[Layer::Marker as usize].extend(Shape::arrow(from, to, stroke));
    }

    pub fn draw_cross(&mut self, center: Point, reach: f64, stroke: Stroke) {
        self.layers[Layer::Top as usize].extend(Shape::cross(center, reach, stroke));
    }

    /// Reserves the area along a line, so that labels avoid it.
    pub fn reserve_line(&mut self, from: Point, to: Point) {
        let segments = ((to.x - from.x).abs() / 4.0).ceil().within(1.0, 12.0);
        let at = |index: u8| from.lerp(to, f64::from(index) / segments);
        for (start, end) in (0..segments as u8).map(|index| (at(index), at(index + 1))) {
            let area =
                Rect::new(start.x - 2.0, start.y.min(end.y), end.x + 2.0, start.y.max(end.y));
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
        Point { x: left, y: top }: Point,
        Size { width, height }: Size,
        color: ColorRole,
        step: f64,
    ) {
        let mut x = left + 3.0;
        while x + height * 0.5 < left + width - 1.0 {
            let to = Point::new(x + height * 0.5, top + 2.0);
            self.line(layer, Point::new(x, top + height - 2.0), to, Stroke::new(color, 1.2));
            x += step;
        }
    }

    /// Draws a horizontal dotted line, which indicates that nothing is happening.
    pub fn dotted_line(&mut self, from: f64, to: f64, y: f64, color: ColorRole) {
        if to - from > 5.0 {
            let stroke = Stroke { color, width: 2.0, dashes: Some((2.0, 5.0)) };
            self.line(Layer::Background, Point::new(from, y), Point::new(to, y), stroke);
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
            markers: self.markers,
        }
    }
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
