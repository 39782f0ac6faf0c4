//! Pictures as SVG whose colours come from a style sheet, so that they follow the theme of a page.
//! plotters cannot write these, since it takes only numbers for colours.

use html_escape::{encode_double_quoted_attribute, encode_text};

use super::paint::{FONT, circles, outline, pieces, pixel, place, svg_size};
use super::palette::{Ink, style_sheet};
use super::shape::{Look, Pen, Point, Shape, Text};
use super::timeline::Picture;

/// A picture as an SVG element for a page that sets the colours of each [`Ink`].
pub fn svg(picture: &Picture, label: &str) -> String {
    format!("<svg {}>{}</svg>", attributes(picture, label), elements(&picture.shapes))
}

/// A picture as an SVG file that is as light or dark as the page that shows it.
pub fn image(picture: &Picture, label: &str) -> String {
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" {} width=\"{}\" height=\"{}\" \
         style=\"background: var(--paper)\"><style>{}</style>{}</svg>",
        attributes(picture, label),
        picture.width,
        picture.height,
        style_sheet(),
        elements(&picture.shapes)
    )
}

fn attributes(picture: &Picture, label: &str) -> String {
    let ((width, height), label) = (svg_size(picture), encode_double_quoted_attribute(label));
    format!(
        "viewBox=\"0 0 {width} {height}\" role=\"img\" aria-label=\"{label}\" font-family=\"{FONT}\""
    )
}

/// Lines with the same pen that follow each other are one path, which is much shorter for a hatching.
fn elements(shapes: &[Shape]) -> String {
    let have_one_pen = |one: &Shape, next: &Shape| matches!((one, next), (Shape::Line { pen, .. }, Shape::Line { pen: same, .. }) if pen == same);
    let element = |group: &[Shape]| match &group[0] {
        Shape::Area { corners, look } => area(corners, look),
        Shape::Disc { center, radius, look } => disc(*center, *radius, look),
        Shape::Line { pen, .. } => {
            let lines = group.iter().flat_map(|shape| match shape {
                Shape::Line { points, pen } => pieces(points, *pen),
                Shape::Area { .. } | Shape::Disc { .. } | Shape::Text(_) => Vec::new(),
            });
            stroke(lines, *pen)
        }
        Shape::Text(it) => text(it),
    };
    shapes.chunk_by(have_one_pen).map(|group| element(group) + "\n").collect()
}

fn area(corners: &[Point], look: &Look) -> String {
    let inside = look
        .fill
        .map(|ink| format!("<path {} d=\"{}\"/>", fill(ink, look.clear), path([corners.to_vec()])));
    let edge = look.edge.map(|pen| stroke(pieces(&outline(corners), pen), pen));
    inside.into_iter().chain(edge).collect()
}

fn disc(center: Point, radius: f64, look: &Look) -> String {
    let (x, y) = place(center);
    let circle = |(ink, radius)| {
        format!("<circle cx=\"{x}\" cy=\"{y}\" r=\"{radius}\" {}/>", fill(ink, look.clear))
    };
    circles(radius, look).map(circle).collect()
}

fn stroke(lines: impl IntoIterator<Item = Vec<Point>>, pen: Pen) -> String {
    let (colour, width) = (pen.ink.property(), pixel(pen.width).max(1));
    format!(
        "<path fill=\"none\" stroke=\"var({colour})\" stroke-width=\"{width}\" d=\"{}\"/>",
        path(lines)
    )
}

fn text(text: &Text) -> String {
    let ((x, y), size) = (place(text.at), pixel(text.size.into()));
    let anchor = if text.is_centred { " text-anchor=\"middle\"" } else { "" };
    let weight = if text.is_bold { " font-weight=\"bold\"" } else { "" };
    format!(
        "<text x=\"{x}\" y=\"{y}\" dy=\"0.5ex\"{anchor} font-size=\"{size}\" {}{weight}>{}</text>",
        fill(text.ink, 0),
        encode_text(&text.words)
    )
}

/// `clear` is the transparency, in percent.
fn fill(ink: Ink, clear: u8) -> String {
    let opacity = (clear > 0).then(|| format!(" opacity=\"{}%\"", 100 - clear));
    format!("fill=\"var({})\"{}", ink.property(), opacity.unwrap_or_default())
}

/// The steps of a path through some lines. They are relative, so that they repeat and compress well.
fn path(lines: impl IntoIterator<Item = Vec<Point>>) -> String {
    let (mut steps, mut last) = (String::new(), (0, 0));
    for line in lines {
        for (index, (x, y)) in line.into_iter().map(place).enumerate() {
            steps +=
                &format!("{}{},{}", if index == 0 { 'm' } else { 'l' }, x - last.0, y - last.1);
            last = (x, y);
        }
    }
    steps
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_with_the_same_pen_are_one_path() {
        let line = |ink, x: f64| Shape::Line {
            points: vec![(x, 1.0), (x + 1.0, 1.0)],
            pen: Pen::new(ink, 1.0),
        };
        let drawn = elements(&[line(Ink::Ink, 0.0), line(Ink::Ink, 2.0), line(Ink::Bad, 2.0)]);
        let paths: Vec<&str> = drawn.lines().collect();
        assert_eq!(paths.len(), 2, "{drawn}");
        assert!(paths[0].ends_with("d=\"m0,4l4,0m4,0l4,0\"/>"), "{drawn}");
        assert!(paths[1].contains("stroke=\"var(--bad)\""), "{drawn}");
    }
}
