//! Painting pictures with plotters, and writing them as SVG.

use plotters::backend::{DrawingBackend, SVGBackend};
use plotters::drawing::DrawingAreaErrorKind;
use plotters::prelude::DrawResult;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use plotters::style::{
    Color, FontDesc, FontFamily, FontStyle, RGBAColor, RGBColor, ShapeStyle, TextStyle,
};

use super::Picture;
use super::ink::{Ink, Rgb, Theme};
use super::shape::{Look, Pen, Point, Shape, Text};

const FONT: FontFamily<'static> = FontFamily::Name("system-ui, sans-serif");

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

/// A picture as an SVG element for a page that sets the colours of each [`Ink`].
pub fn svg(picture: &Picture, label: &str) -> String {
    // The backend takes numbers for colours, so each ink goes in as its place in the list.
    let inks: Vec<Ink> = Ink::all().collect();
    let place = |ink: Ink| inks.iter().position(|&other| other == ink).unwrap_or(0);
    let drawn = draw_svg(picture, &|ink| Rgb(0, 0, place(ink) as u8));
    let body = drawn.split_once(">\n").map_or("", |(_, body)| body);
    let mut body = body.strip_suffix("</svg>\n").unwrap_or(body).to_string();
    for (place, ink) in inks.iter().enumerate() {
        let colour = format!("\"var({})\"", ink.property());
        body = body.replace(&format!("\"#0000{place:02X}\""), &colour);
    }
    // Attributes that the backend writes into every element, or that have their default value.
    for (long, short) in [
        (" opacity=\"1\"", ""),
        (" stroke=\"none\"", ""),
        (" font-family=\"system-ui, sans-serif\"", ""),
        (" text-anchor=\"start\"", ""),
        (" \"/>", "\"/>"),
        ("\">\n", "\">"),
        ("\n</text>", "</text>"),
    ] {
        body = body.replace(long, short);
    }
    let (size, label) = (svg_size(picture), html_escape::encode_double_quoted_attribute(label));
    format!(
        "<svg viewBox=\"0 0 {} {}\" role=\"img\" aria-label=\"{label}\" \
         font-family=\"system-ui, sans-serif\">{}</svg>",
        size.0,
        size.1,
        with_joined_lines(&body)
    )
}

/// The same elements, but lines that look alike and follow each other are one path. An example is
/// the dashes of a broken line. All steps of such a path are alike, so gzip makes it much smaller.
fn with_joined_lines(body: &str) -> String {
    let mut joined = String::new();
    // How the open path looks, and which point it has reached.
    let mut path: Option<(&str, [i32; 2])> = None;
    for element in body.lines() {
        let Some((look, [x, y, to_x, to_y])) = line(element) else {
            joined += if path.take().is_some() { "\"/>" } else { "" };
            joined += element;
            joined.push('\n');
            continue;
        };
        joined += &match path {
            Some((same, [at_x, at_y])) if same == look => format!("m{},{}", x - at_x, y - at_y),
            Some(_) => format!("\"/><path {look}d=\"M{x},{y}"),
            None => format!("<path {look}d=\"M{x},{y}"),
        };
        joined += &format!("l{},{}", to_x - x, to_y - y);
        path = Some((look, [to_x, to_y]));
    }
    joined + if path.is_some() { "\"/>" } else { "" }
}

/// How a line looks, and where it begins and ends. `None`: the element is something else.
fn line(element: &str) -> Option<(&str, [i32; 4])> {
    let line = element.strip_prefix("<polyline ")?.strip_suffix("\"/>")?;
    let (look, points) = line.split_once("points=\"")?;
    let ends: Vec<i32> = points.split([' ', ',']).map_while(|end| end.parse().ok()).collect();
    Some((look, ends.try_into().ok()?))
}

/// A picture as an SVG file that is as light or dark as the page that shows it.
pub fn image(picture: &Picture, label: &str) -> String {
    let svg = svg(picture, label);
    let (width, height) = (picture.width, picture.height);
    let (open, body) = svg.split_once('>').unwrap_or_default();
    let open = open.replacen("<svg ", "<svg xmlns=\"http://www.w3.org/2000/svg\" ", 1);
    let colours = super::ink::style_sheet();
    format!(
        "{open} width=\"{width}\" height=\"{height}\" style=\"background: var(--paper)\">\
         <style>{colours}</style>{body}"
    )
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
fn svg_size(picture: &Picture) -> (u32, u32) {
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

fn pixel(length: f64) -> i32 {
    (length * UNIT).round() as i32
}

fn place((x, y): Point) -> (i32, i32) {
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
        let (Some(pen), Some(first)) = (look.edge, corners.first()) else {
            return Ok(());
        };
        self.line(&[corners, &[*first]].concat(), pen)
    }

    fn disc(&mut self, center: Point, radius: f64, look: &Look) -> DrawResult<(), B> {
        let radius = |more: f64| pixel(radius + more).unsigned_abs();
        // An edge is a larger disc below.
        let edge = look.edge.map(|pen| (pen.ink, pen.width / 2.0));
        let fill = look.fill.map(|ink| (ink, edge.map_or(0.0, |(_, width)| -width)));
        for (ink, more) in [edge, fill].into_iter().flatten() {
            let colour = self.solid(ink, look.clear);
            let drawn = self.backend.draw_circle(place(center), radius(more), &colour, true);
            drawn.map_err(DrawingAreaErrorKind::BackendError)?;
        }
        Ok(())
    }

    fn line(&mut self, points: &[Point], pen: Pen) -> DrawResult<(), B> {
        let style = self.pen(pen);
        let pieces = match pen.dashes {
            Some(dashes) => {
                points.windows(2).flat_map(|ends| dashed(ends[0], ends[1], dashes)).collect()
            }
            None => vec![points.to_vec()],
        };
        for piece in pieces {
            let drawn = self.backend.draw_path(piece.into_iter().map(place), &style);
            drawn.map_err(DrawingAreaErrorKind::BackendError)?;
        }
        Ok(())
    }

    fn text(&mut self, text: &Text) -> DrawResult<(), B> {
        let across = if text.is_centred { HPos::Center } else { HPos::Left };
        let weight = if text.is_bold { FontStyle::Bold } else { FontStyle::Normal };
        let font = FontDesc::new(FONT, f64::from(text.size) * self.font_scale, weight);
        let colour = self.solid(text.ink, 0);
        let style = TextStyle::from(font).color(&colour).pos(Pos::new(across, VPos::Center));
        let drawn = self.backend.draw_text(&text.words, &style, place(text.at));
        drawn.map_err(DrawingAreaErrorKind::BackendError)
    }
}

/// The pieces of a broken line.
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_that_look_alike_are_one_path() {
        let line = |look: &str, points: &str| format!("<polyline {look} points=\"{points}\"/>\n");
        let body = [
            line("a", "0,5 2,5"),
            line("a", "4,5 6,5"),
            line("b", "4,5 6,5"),
            line("b", "1,1 2,2 3,3"),
        ];
        let joined = "<path a d=\"M0,5l2,0m2,0l2,0\"/><path b d=\"M4,5l2,0\"/>\
                      <polyline b points=\"1,1 2,2 3,3\"/>\n";
        assert_eq!(with_joined_lines(&body.concat()), joined);
    }
}
