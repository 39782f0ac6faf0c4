//! Painting pictures with plotters.

use plotters::backend::{DrawingBackend, SVGBackend};
use plotters::drawing::DrawingAreaErrorKind;
use plotters::prelude::DrawResult;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use plotters::style::{
    Color, FontDesc, FontFamily, FontStyle, RGBAColor, RGBColor, ShapeStyle, TextStyle,
};

use super::palette::{ColorRole, Rgb, Theme};
use super::shape::{Point, Shape, Stroke, Style, Text};
use super::timeline::Diagram;

/// The font of all words, as CSS names it.
pub const FONT: &str = "system-ui, sans-serif";

/// plotters counts in whole pixels. A CSS pixel is four pixels of the backend, so that shapes can
/// move and turn smoothly. The result is made smaller again where it is shown.
pub const SUBPIXEL_SCALE: f64 = 4.0;

/// The SVG backend divides the sizes of fonts by this.
const SVG_FONT_DIVISOR: f64 = 1.24;

/// Paints shapes, [`SUBPIXEL_SCALE`] times as large as they are.
///
/// # Errors
///
/// Hands on what the backend reports.
pub fn paint<B: DrawingBackend>(
    shapes: &[Shape],
    color: &dyn Fn(ColorRole) -> Rgb,
    backend: &mut B,
) -> DrawResult<(), B> {
    let mut brush = Painter { backend, color, font_scale: SUBPIXEL_SCALE };
    shapes.iter().try_for_each(|shape| brush.draw_shape(shape))
}

/// A picture as an SVG file with colours of its own.
pub fn svg_file(picture: &Diagram, theme: Theme) -> String {
    let drawn = draw_svg(picture, &|ink| ink.color(theme));
    let size = svg_size(picture);
    // Without this, it would be shown [`SUBPIXEL_SCALE`] times too large.
    let large = format!("width=\"{}\" height=\"{}\"", size.0, size.1);
    let small = format!("width=\"{}\" height=\"{}\"", picture.width, picture.height);
    drawn.replacen(&large, &small, 1)
}

/// The size of a picture as the SVG backend counts it.
pub fn svg_size(picture: &Diagram) -> (u32, u32) {
    ((picture.width * SUBPIXEL_SCALE) as u32, (picture.height * SUBPIXEL_SCALE) as u32)
}

/// A picture as the SVG backend writes it.
fn draw_svg(picture: &Diagram, color: &dyn Fn(ColorRole) -> Rgb) -> String {
    let mut drawn = String::new();
    let mut backend = SVGBackend::with_string(&mut drawn, svg_size(picture));
    let mut brush =
        Painter { backend: &mut backend, color, font_scale: SUBPIXEL_SCALE * SVG_FONT_DIVISOR };
    // Writing to a string does not fail.
    let _ = picture.shapes.iter().try_for_each(|shape| brush.draw_shape(shape));
    let _ = backend.present();
    drop(backend);
    drawn
}

struct Painter<'a, B> {
    backend: &'a mut B,
    color: &'a dyn Fn(ColorRole) -> Rgb,
    font_scale: f64,
}

/// A length in the whole units of a backend.
pub fn to_backend_units(length: f64) -> i32 {
    (length * SUBPIXEL_SCALE).round() as i32
}

/// A point in the whole units of a backend.
pub fn to_backend_point((x, y): Point) -> (i32, i32) {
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

    fn rgba(&self, ink: ColorRole, clear: u8) -> RGBAColor {
        let Rgb(red, green, blue) = (self.color)(ink);
        RGBColor(red, green, blue).mix(1.0 - f64::from(clear) / 100.0)
    }

    fn stroke_style(&self, pen: Stroke) -> ShapeStyle {
        ShapeStyle::from(self.rgba(pen.color, 0))
            .stroke_width(to_backend_units(pen.width).max(1).unsigned_abs())
    }

    fn draw_polygon(&mut self, corners: &[Point], look: &Style) -> DrawResult<(), B> {
        if let Some(ink) = look.fill {
            let corners = corners.iter().copied().map(to_backend_point);
            let colour = self.rgba(ink, look.transparency);
            let filled = self.backend.fill_polygon(corners, &colour);
            filled.map_err(DrawingAreaErrorKind::BackendError)?;
        }
        look.stroke.map_or(Ok(()), |pen| self.draw_line(&closed_outline(corners), pen))
    }

    fn draw_circle(&mut self, center: Point, radius: f64, look: &Style) -> DrawResult<(), B> {
        for (ink, radius) in circle_layers(radius, look) {
            let colour = self.rgba(ink, look.transparency);
            let drawn = self.backend.draw_circle(to_backend_point(center), radius, &colour, true);
            drawn.map_err(DrawingAreaErrorKind::BackendError)?;
        }
        Ok(())
    }

    fn draw_line(&mut self, points: &[Point], pen: Stroke) -> DrawResult<(), B> {
        let style = self.stroke_style(pen);
        for piece in line_segments(points, pen) {
            let drawn = self.backend.draw_path(piece.into_iter().map(to_backend_point), &style);
            drawn.map_err(DrawingAreaErrorKind::BackendError)?;
        }
        Ok(())
    }

    fn draw_text(&mut self, text: &Text) -> DrawResult<(), B> {
        let across = if text.is_centered { HPos::Center } else { HPos::Left };
        let weight = if text.is_bold { FontStyle::Bold } else { FontStyle::Normal };
        let font =
            FontDesc::new(FontFamily::Name(FONT), f64::from(text.size) * self.font_scale, weight);
        let colour = self.rgba(text.color, 0);
        let style = TextStyle::from(font).color(&colour).pos(Pos::new(across, VPos::Center));
        let drawn = self.backend.draw_text(&text.content, &style, to_backend_point(text.at));
        drawn.map_err(DrawingAreaErrorKind::BackendError)
    }
}

/// The line around an area.
pub fn closed_outline(corners: &[Point]) -> Vec<Point> {
    corners.iter().chain(corners.first()).copied().collect()
}

/// The filled circles that make up a disc, each with its radius. An edge is a larger one below.
pub fn circle_layers(radius: f64, look: &Style) -> impl Iterator<Item = (ColorRole, u32)> {
    let edge = look.stroke.map(|pen| (pen.color, pen.width / 2.0));
    let fill = look.fill.map(|ink| (ink, edge.map_or(0.0, |(_, width)| -width)));
    [edge, fill]
        .into_iter()
        .flatten()
        .map(move |(ink, more)| (ink, to_backend_units(radius + more).unsigned_abs()))
}

/// The unbroken pieces of a line.
pub fn line_segments(points: &[Point], pen: Stroke) -> Vec<Vec<Point>> {
    match pen.dashes {
        Some(dashes) => {
            points.windows(2).flat_map(|ends| dash_segments(ends[0], ends[1], dashes)).collect()
        }
        None => vec![points.to_vec()],
    }
}

fn dash_segments(from: Point, to: Point, (dash, gap): (f64, f64)) -> Vec<Vec<Point>> {
    let (across, down) = (to.0 - from.0, to.1 - from.1);
    let length = across.hypot(down);
    let at = |along: f64| {
        let part = (along / length).min(1.0);
        (from.0 + across * part, from.1 + down * part)
    };
    let count = (length / (dash + gap)).ceil() as u32;
    (0..count)
        .map(|piece| {
            let start = f64::from(piece) * (dash + gap);
            vec![at(start), at(start + dash)]
        })
        .collect()
}
