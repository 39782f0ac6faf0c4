//! Renders diagrams with plotters.

use super::geometry::Point;
use plotters::backend::{DrawingBackend, SVGBackend};
use plotters::drawing::DrawingAreaErrorKind;
use plotters::prelude::DrawResult;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use plotters::style::{
    Color, FontDesc, FontFamily, FontStyle, RGBAColor, RGBColor, ShapeStyle, TextStyle,
};

use super::palette::{ColorRole, Rgb, Theme};
use super::shape::{Align, Shape, Stroke, Style, Text};
use super::timeline::Diagram;

/// The number of backend pixels per CSS pixel.
///
/// plotters supports only integer coordinates, which would make animations jerky. Shapes are
/// therefore drawn enlarged by this factor, and the result is scaled down for display.
pub const SUBPIXEL_SCALE: f64 = 4.0;

/// The SVG backend divides font sizes by this factor.
const SVG_FONT_DIVISOR: f64 = 1.24;

/// Renders shapes, enlarged by [`SUBPIXEL_SCALE`].
///
/// # Errors
///
/// Propagates backend errors.
pub fn paint<B: DrawingBackend>(
    shapes: &[Shape],
    color: &dyn Fn(ColorRole) -> Rgb,
    backend: &mut B,
) -> DrawResult<(), B> {
    let mut painter = Painter { backend, color, font_scale: SUBPIXEL_SCALE };
    shapes.iter().try_for_each(|shape| painter.draw_shape(shape))
}

/// Renders a diagram as a standalone SVG file with the fixed colors of `theme`.
pub fn svg_file(diagram: &Diagram, theme: Theme) -> String {
    let markup = draw_svg(diagram, &|role| role.color(theme));
    let size = svg_size(diagram);
    // Replace the size attributes, or the image would display `SUBPIXEL_SCALE` times too large.
    let backend_size = format!("width=\"{}\" height=\"{}\"", size.0, size.1);
    let display_size = format!("width=\"{}\" height=\"{}\"", diagram.width, diagram.height);
    markup.replacen(&backend_size, &display_size, 1)
}

/// Returns the size of a diagram in backend units.
pub fn svg_size(diagram: &Diagram) -> (u32, u32) {
    ((diagram.width * SUBPIXEL_SCALE) as u32, (diagram.height * SUBPIXEL_SCALE) as u32)
}

/// Returns the unmodified output of the SVG backend.
fn draw_svg(diagram: &Diagram, color: &dyn Fn(ColorRole) -> Rgb) -> String {
    let mut markup = String::new();
    let mut backend = SVGBackend::with_string(&mut markup, svg_size(diagram));
    let mut painter =
        Painter { backend: &mut backend, color, font_scale: SUBPIXEL_SCALE * SVG_FONT_DIVISOR };
    // Writing to a string cannot fail.
    let _ = diagram.shapes.iter().try_for_each(|shape| painter.draw_shape(shape));
    let _ = backend.present();
    drop(backend);
    markup
}

struct Painter<'a, B> {
    backend: &'a mut B,
    color: &'a dyn Fn(ColorRole) -> Rgb,
    font_scale: f64,
}

/// Converts a length in CSS pixels to backend units.
pub fn to_backend_units(length: f64) -> i32 {
    (length * SUBPIXEL_SCALE).round() as i32
}

/// Converts a point in CSS pixels to backend units.
pub fn to_backend_point(Point { x, y }: Point) -> (i32, i32) {
    (to_backend_units(x), to_backend_units(y))
}

impl<B: DrawingBackend> Painter<'_, B> {
    fn draw_shape(&mut self, shape: &Shape) -> DrawResult<(), B> {
        match shape {
            Shape::Polygon { corners, style } => self.draw_polygon(corners, style),
            Shape::Circle { center, radius, style } => self.draw_circle(*center, *radius, style),
            Shape::Line { points, stroke } => self.draw_line(points, *stroke),
            Shape::Text(text) => self.draw_text(text),
        }
    }

    fn rgba(&self, role: ColorRole, transparency: u8) -> RGBAColor {
        let Rgb(red, green, blue) = (self.color)(role);
        RGBColor(red, green, blue).mix(1.0 - f64::from(transparency) / 100.0)
    }

    fn stroke_style(&self, stroke: Stroke) -> ShapeStyle {
        ShapeStyle::from(self.rgba(stroke.color, 0))
            .stroke_width(to_backend_units(stroke.width).max(1).unsigned_abs())
    }

    fn draw_polygon(&mut self, corners: &[Point], style: &Style) -> DrawResult<(), B> {
        if let Some(role) = style.fill {
            let corners = corners.iter().copied().map(to_backend_point);
            let color = self.rgba(role, style.transparency);
            let filled = self.backend.fill_polygon(corners, &color);
            filled.map_err(DrawingAreaErrorKind::BackendError)?;
        }
        style.stroke.map_or(Ok(()), |stroke| self.draw_line(&closed_outline(corners), stroke))
    }

    fn draw_circle(&mut self, center: Point, radius: f64, style: &Style) -> DrawResult<(), B> {
        for (role, radius) in circle_layers(radius, style) {
            let color = self.rgba(role, style.transparency);
            let result = self.backend.draw_circle(to_backend_point(center), radius, &color, true);
            result.map_err(DrawingAreaErrorKind::BackendError)?;
        }
        Ok(())
    }

    fn draw_line(&mut self, points: &[Point], stroke: Stroke) -> DrawResult<(), B> {
        let style = self.stroke_style(stroke);
        for segment in line_segments(points, stroke) {
            let result = self.backend.draw_path(segment.into_iter().map(to_backend_point), &style);
            result.map_err(DrawingAreaErrorKind::BackendError)?;
        }
        Ok(())
    }

    fn draw_text(&mut self, text: &Text) -> DrawResult<(), B> {
        let alignment = match text.align {
            Align::Left => HPos::Left,
            Align::Center => HPos::Center,
            Align::Right => HPos::Right,
        };
        let weight = if text.is_bold { FontStyle::Bold } else { FontStyle::Normal };
        let font = FontDesc::new(
            FontFamily::Name(text.font.css()),
            f64::from(text.size) * self.font_scale,
            weight,
        );
        let color = self.rgba(text.color, 0);
        let style = TextStyle::from(font).color(&color).pos(Pos::new(alignment, VPos::Center));
        let result = self.backend.draw_text(&text.content, &style, to_backend_point(text.at));
        result.map_err(DrawingAreaErrorKind::BackendError)
    }
}

/// Returns the closed polyline around a polygon.
pub fn closed_outline(corners: &[Point]) -> Vec<Point> {
    corners.iter().chain(corners.first()).copied().collect()
}

/// Returns the color and radius of the filled circles that make up a circle shape. An outline is
/// drawn as a larger circle underneath the fill.
pub fn circle_layers(radius: f64, style: &Style) -> impl Iterator<Item = (ColorRole, u32)> {
    let outline = style.stroke.map(|stroke| (stroke.color, stroke.width / 2.0));
    let fill = style.fill.map(|role| (role, outline.map_or(0.0, |(_, width)| -width)));
    [outline, fill]
        .into_iter()
        .flatten()
        .map(move |(role, offset)| (role, to_backend_units(radius + offset).unsigned_abs()))
}

/// Splits a polyline into its dashes, or returns it whole if the stroke is solid.
pub fn line_segments(points: &[Point], stroke: Stroke) -> Vec<Vec<Point>> {
    match stroke.dashes {
        Some(dashes) => {
            points.windows(2).flat_map(|ends| dash_segments(ends[0], ends[1], dashes)).collect()
        }
        None => vec![points.to_vec()],
    }
}

fn dash_segments(from: Point, to: Point, (dash, gap): (f64, f64)) -> Vec<Vec<Point>> {
    let length = from.distance(to);
    let at = |distance: f64| {
        let fraction = (distance / length).min(1.0);
        from.lerp(to, fraction)
    };
    let count = (length / (dash + gap)).ceil() as u32;
    (0..count)
        .map(|index| {
            let start = f64::from(index) * (dash + gap);
            vec![at(start), at(start + dash)]
        })
        .collect()
}
