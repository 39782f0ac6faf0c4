//! Pictures as SVG whose colours come from a style sheet, so that they follow the theme of a page.
//! plotters cannot write these, since it takes only numbers for colours.

use html_escape::{encode_double_quoted_attribute, encode_text};

use super::paint::{
    FONT, circle_layers, closed_outline, line_segments, svg_size, to_backend_point,
    to_backend_units,
};
use super::palette::{ColorRole, style_sheet};
use super::shape::{Point, Shape, Stroke, Style, Text};
use super::timeline::Diagram;

/// A picture as an SVG element for a page that sets the colours of each [`Ink`].
pub fn svg(picture: &Diagram, label: &str) -> String {
    format!("<svg {}>{}</svg>", attributes(picture, label), elements(&picture.shapes))
}

/// A picture as an SVG file that is as light or dark as the page that shows it.
pub fn adaptive_svg_file(picture: &Diagram, label: &str) -> String {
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

fn attributes(picture: &Diagram, label: &str) -> String {
    let ((width, height), label) = (svg_size(picture), encode_double_quoted_attribute(label));
    format!(
        "viewBox=\"0 0 {width} {height}\" role=\"img\" aria-label=\"{label}\" font-family=\"{FONT}\""
    )
}

/// Lines with the same pen that follow each other are one path, which is much shorter for a hatching.
fn elements(shapes: &[Shape]) -> String {
    let have_one_pen = |one: &Shape, next: &Shape| matches!((one, next), (Shape::Line { stroke: pen, .. }, Shape::Line { stroke: same, .. }) if pen == same);
    let element = |group: &[Shape]| match &group[0] {
        Shape::Polygon { corners, style } => polygon_elements(corners, style),
        Shape::Circle { center, radius, style } => circle_elements(*center, *radius, style),
        Shape::Line { stroke: pen, .. } => {
            let lines = group.iter().flat_map(|shape| match shape {
                Shape::Line { points, stroke: pen } => line_segments(points, *pen),
                Shape::Polygon { .. } | Shape::Circle { .. } | Shape::Text(_) => Vec::new(),
            });
            stroke_element(lines, *pen)
        }
        Shape::Text(it) => text_element(it),
    };
    shapes.chunk_by(have_one_pen).map(|group| element(group) + "\n").collect()
}

fn polygon_elements(corners: &[Point], look: &Style) -> String {
    let inside = look.fill.map(|ink| {
        format!(
            "<path {} d=\"{}\"/>",
            fill_attributes(ink, look.transparency),
            path_data([corners.to_vec()])
        )
    });
    let edge =
        look.stroke.map(|pen| stroke_element(line_segments(&closed_outline(corners), pen), pen));
    inside.into_iter().chain(edge).collect()
}

fn circle_elements(center: Point, radius: f64, look: &Style) -> String {
    let (x, y) = to_backend_point(center);
    let circle = |(ink, radius)| {
        format!(
            "<circle cx=\"{x}\" cy=\"{y}\" r=\"{radius}\" {}/>",
            fill_attributes(ink, look.transparency)
        )
    };
    circle_layers(radius, look).map(circle).collect()
}

fn stroke_element(lines: impl IntoIterator<Item = Vec<Point>>, pen: Stroke) -> String {
    let (colour, width) = (pen.color.css_property(), to_backend_units(pen.width).max(1));
    format!(
        "<path fill=\"none\" stroke=\"var({colour})\" stroke-width=\"{width}\" d=\"{}\"/>",
        path_data(lines)
    )
}

fn text_element(text: &Text) -> String {
    let ((x, y), size) = (to_backend_point(text.at), to_backend_units(text.size.into()));
    let anchor = if text.is_centered { " text-anchor=\"middle\"" } else { "" };
    let weight = if text.is_bold { " font-weight=\"bold\"" } else { "" };
    format!(
        "<text x=\"{x}\" y=\"{y}\" dy=\"0.5ex\"{anchor} font-size=\"{size}\" {}{weight}>{}</text>",
        fill_attributes(text.color, 0),
        encode_text(&text.content)
    )
}

/// `clear` is the transparency, in percent.
fn fill_attributes(ink: ColorRole, clear: u8) -> String {
    let opacity = (clear > 0).then(|| format!(" opacity=\"{}%\"", 100 - clear));
    format!("fill=\"var({})\"{}", ink.css_property(), opacity.unwrap_or_default())
}

/// The steps of a path through some lines. They are relative, so that they repeat and compress well.
fn path_data(lines: impl IntoIterator<Item = Vec<Point>>) -> String {
    let (mut steps, mut last) = (String::new(), (0, 0));
    for line in lines {
        for (index, (x, y)) in line.into_iter().map(to_backend_point).enumerate() {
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
            stroke: Stroke::new(ink, 1.0),
        };
        let drawn = elements(&[
            line(ColorRole::Foreground, 0.0),
            line(ColorRole::Foreground, 2.0),
            line(ColorRole::Danger, 2.0),
        ]);
        let paths: Vec<&str> = drawn.lines().collect();
        assert_eq!(paths.len(), 2, "{drawn}");
        assert!(paths[0].ends_with("d=\"m0,4l4,0m4,0l4,0\"/>"), "{drawn}");
        assert!(paths[1].contains("stroke=\"var(--bad)\""), "{drawn}");
    }
}
