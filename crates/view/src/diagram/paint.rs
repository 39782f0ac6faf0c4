//! Painting pictures with plotters.

use plotters::backend::{DrawingBackend, SVGBackend};
use plotters::drawing::DrawingAreaErrorKind;
use plotters::prelude::DrawResult;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use plotters::style::{
    Color, FontDesc, FontFamily, FontStyle, RGBAColor, RGBColor, ShapeStyle, TextStyle,
};

use super::palette::{Ink, Rgb, Theme};
use super::shape::{Look, Pen, Point, Shape, Text};
use super::timeline::Picture;

/// The font of all words, as CSS names it.
pub const FONT: &str = "system-ui, sans-serif";

/// plotters counts in whole pixels. A CSS pixel is four pixels of the backend, so that shapes can
/// move and turn smoothly. The result is made smaller again where it is shown.
pub const UNIT: f64 = 4.0;

/// The SVG backend divides the sizes of fonts by this.
const FONT_SHRINKAGE: f64 = 1.24;

/// Paints shapes, [`UNIT`] times as large as they are.
///
/// # Errors
///
/// Hands on what the backend reports.
pub fn paint<B: DrawingBackend>(
    shapes: &[Shape],
    colour: &dyn Fn(Ink) -> Rgb,
    backend: &mut B,
) -> DrawResult<(), B> {
    let mut brush = Brush { backend, colour, font_scale: UNIT };
    shapes.iter().try_for_each(|shape| brush.shape(shape))
}

/// A picture as an SVG file with colours of its own.
pub fn file(picture: &Picture, theme: Theme) -> String {
    let drawn = draw_svg(picture, &|ink| ink.colour(theme));
    let size = svg_size(picture);
    // Without this, it would be shown [`UNIT`] times too large.
    let large = format!("width=\"{}\" height=\"{}\"", size.0, size.1);
    let small = format!("width=\"{}\" height=\"{}\"", picture.width, picture.height);
    drawn.replacen(&large, &small, 1)
}

/// The size of a picture as the SVG backend counts it.
pub fn svg_size(picture: &Picture) -> (u32, u32) {
    ((picture.width * UNIT) as u32, (picture.height * UNIT) as u32)
}

/// A picture as the SVG backend writes it.
fn draw_svg(picture: &Picture, colour: &dyn Fn(Ink) -> Rgb) -> String {
    let mut drawn = String::new();
    let mut backend = SVGBackend::with_string(&mut drawn, svg_size(picture));
    let mut brush = Brush { backend: &mut backend, colour, font_scale: UNIT * FONT_SHRINKAGE };
    // Writing to a string does not fail.
    let _ = picture.shapes.iter().try_for_each(|shape| brush.shape(shape));
    let _ = backend.present();
    drop(backend);
    drawn
}

struct Brush<'a, B> {
    backend: &'a mut B,
    colour: &'a dyn Fn(Ink) -> Rgb,
    font_scale: f64,
}

/// A length in the whole units of a backend.
pub fn pixel(length: f64) -> i32 {
    (length * UNIT).round() as i32
}

/// A point in the whole units of a backend.
pub fn place((x, y): Point) -> (i32, i32) {
    (pixel(x), pixel(y))
}

impl<B: DrawingBackend> Brush<'_, B> {
    fn shape(&mut self, shape: &Shape) -> DrawResult<(), B> {
        match shape {
            Shape::Area { corners, look } => self.area(corners, look),
            Shape::Disc { center, radius, look } => self.disc(*center, *radius, look),
            Shape::Line { points, pen } => self.line(points, *pen),
            Shape::Text(text) => self.text(text),
        }
    }

    fn solid(&self, ink: Ink, clear: u8) -> RGBAColor {
        let Rgb(red, green, blue) = (self.colour)(ink);
        RGBColor(red, green, blue).mix(1.0 - f64::from(clear) / 100.0)
    }

    fn pen(&self, pen: Pen) -> ShapeStyle {
        ShapeStyle::from(self.solid(pen.ink, 0))
            .stroke_width(pixel(pen.width).max(1).unsigned_abs())
    }

    fn area(&mut self, corners: &[Point], look: &Look) -> DrawResult<(), B> {
        if let Some(ink) = look.fill {
            let corners = corners.iter().copied().map(place);
            let colour = self.solid(ink, look.clear);
            let filled = self.backend.fill_polygon(corners, &colour);
            filled.map_err(DrawingAreaErrorKind::BackendError)?;
        }
        look.edge.map_or(Ok(()), |pen| self.line(&outline(corners), pen))
    }

    fn disc(&mut self, center: Point, radius: f64, look: &Look) -> DrawResult<(), B> {
        for (ink, radius) in circles(radius, look) {
            let colour = self.solid(ink, look.clear);
            let drawn = self.backend.draw_circle(place(center), radius, &colour, true);
            drawn.map_err(DrawingAreaErrorKind::BackendError)?;
        }
        Ok(())
    }

    fn line(&mut self, points: &[Point], pen: Pen) -> DrawResult<(), B> {
        let style = self.pen(pen);
        for piece in pieces(points, pen) {
            let drawn = self.backend.draw_path(piece.into_iter().map(place), &style);
            drawn.map_err(DrawingAreaErrorKind::BackendError)?;
        }
        Ok(())
    }

    fn text(&mut self, text: &Text) -> DrawResult<(), B> {
        let across = if text.is_centred { HPos::Center } else { HPos::Left };
        let weight = if text.is_bold { FontStyle::Bold } else { FontStyle::Normal };
        let font =
            FontDesc::new(FontFamily::Name(FONT), f64::from(text.size) * self.font_scale, weight);
        let colour = self.solid(text.ink, 0);
        let style = TextStyle::from(font).color(&colour).pos(Pos::new(across, VPos::Center));
        let drawn = self.backend.draw_text(&text.words, &style, place(text.at));
        drawn.map_err(DrawingAreaErrorKind::BackendError)
    }
}

/// The line around an area.
pub fn outline(corners: &[Point]) -> Vec<Point> {
    corners.iter().chain(corners.first()).copied().collect()
}

/// The filled circles that make up a disc, each with its radius. An edge is a larger one below.
pub fn circles(radius: f64, look: &Look) -> impl Iterator<Item = (Ink, u32)> {
    let edge = look.edge.map(|pen| (pen.ink, pen.width / 2.0));
    let fill = look.fill.map(|ink| (ink, edge.map_or(0.0, |(_, width)| -width)));
    [edge, fill]
        .into_iter()
        .flatten()
        .map(move |(ink, more)| (ink, pixel(radius + more).unsigned_abs()))
}

/// The unbroken pieces of a line.
pub fn pieces(points: &[Point], pen: Pen) -> Vec<Vec<Point>> {
    match pen.dashes {
        Some(dashes) => {
            points.windows(2).flat_map(|ends| dashed(ends[0], ends[1], dashes)).collect()
        }
        None => vec![points.to_vec()],
    }
}

fn dashed(from: Point, to: Point, (dash, gap): (f64, f64)) -> Vec<Vec<Point>> {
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
