//! Detection of layout defects in a diagram. The tests of `locksim-check` include this file too.

use locksim_view::diagram::{Align, ColorRole, Diagram, Point, Rect, Shape, StepMarker, Text};

/// Returns the bounding box of a label's glyphs. It is slightly narrower than `Text::bounds`, which
/// overestimates the width.
fn glyph_bounds(text: &Text) -> Rect {
    let bounds = text.bounds();
    let inset = bounds.width() * 0.035;
    Rect { left: bounds.left + inset, right: bounds.right - inset, ..bounds }
}

/// Returns the bounding box of a polygon or a line.
pub fn bounds(points: &[Point]) -> Rect {
    points.iter().fold(Rect::around(points[0], 0.0, 0.0), |area, &Point { x, y }| {
        Rect::new(area.left.min(x), area.top.min(y), area.right.max(x), area.bottom.max(y))
    })
}

/// Returns whether a text is centered in a marker, token, invoice or speech bubble of its own.
pub fn is_in_symbol(diagram: &Diagram, text: &Text) -> bool {
    let is_outlined = |pair: &[Shape]| match pair {
        [Shape::Circle { center, .. }, Shape::Text(next)] => next == text && *center == text.at,
        [Shape::Polygon { corners, style }, Shape::Text(next)] => {
            next == text
                && style.stroke.is_some()
                && bounds(corners).center().distance(text.at) < 0.01
        }
        _ => false,
    };
    // Only the number of a marker has the color of the page.
    text.align == Align::Center
        && (text.color == ColorRole::Background || diagram.shapes.windows(2).any(is_outlined))
}

/// Returns whether two areas overlap by more than a pixel.
fn overlaps(one: Rect, other: Rect) -> bool {
    one.intersects(other.inflated(-1.0))
}

/// Returns whether the shape at `index` is an arrow shaft or an edge of an axis break.
fn is_arrow_or_axis_break(shapes: &[Shape], index: usize) -> bool {
    let Shape::Line { points, stroke } = &shapes[index] else { return false };
    let has_head = matches!(shapes.get(index + 1),
        Some(Shape::Polygon { corners, style }) if corners.len() == 3 && style.fill == Some(stroke.color));
    has_head && matches!(stroke.color, ColorRole::Client(..))
        || points.len() > 2 && stroke.color == ColorRole::Muted
}

/// Returns whether a polyline passes through `area`.
fn crosses(points: &[Point], area: Rect) -> bool {
    points.windows(2).any(|ends| {
        let steps = (ends[0].distance(ends[1]) / 3.0).ceil().max(1.0);
        let mut samples =
            (0..=steps as u32).map(|step| ends[0].lerp(ends[1], f64::from(step) / steps));
        samples.any(|point| overlaps(Rect::around(point, 0.0, 0.0), area))
    })
}

/// Returns a description of the first layout defect in a diagram, if any.
///
/// A label must not be clipped or overlap another label, and a lane name must not extend into its
/// lane. A marker must be within the diagram. If `is_at_rest` is set, no marker, circle, arrow or axis
/// break may cover a label either.
pub fn find_layout_defect(diagram: &Diagram, is_at_rest: bool) -> Option<String> {
    let texts: Vec<&Text> = diagram
        .shapes
        .iter()
        .filter_map(|shape| match shape {
            Shape::Text(text) if !text.is_moving => Some(text),
            _ => None,
        })
        .collect();
    for (index, text) in texts.iter().enumerate() {
        let area = glyph_bounds(text);
        if !(area.left.is_finite() && area.top.is_finite()) {
            return Some(format!("“{}” has no finite position", text.content));
        }
        if area.left < -1.0
            || area.right > diagram.width + 1.0
            || area.top < -1.0
            || area.bottom > diagram.height + 1.0
        {
            return Some(format!("“{}” is clipped", text.content));
        }
        if area.left < diagram.axis_left / 2.0 && area.right > diagram.axis_left + 1.0 {
            return Some(format!("“{}” extends into its lane", text.content));
        }
        if let Some(other) = texts[..index].iter().find(|other| overlaps(area, glyph_bounds(other)))
        {
            return Some(format!("“{}” overlaps “{}”", text.content, other.content));
        }
    }
    let frame = Rect::new(0.0, 0.0, diagram.width, diagram.height);
    for StepMarker { number, area } in &diagram.markers {
        if !frame.inflated(0.5 - area.width()).intersects(*area) {
            return Some(format!("marker {number} is clipped"));
        }
        let is_covered =
            |text: &&&Text| text.at != area.center() && overlaps(glyph_bounds(text), *area);
        if let Some(text) = texts.iter().find(is_covered).filter(|_| is_at_rest) {
            return Some(format!("marker {number} covers “{}”", text.content));
        }
    }
    // During playback, an in-flight message may pass over labels.
    if !is_at_rest {
        return None;
    }
    for (index, shape) in diagram.shapes.iter().enumerate() {
        let Shape::Text(text) = shape else {
            continue;
        };
        let covers = |later: &Shape| match later {
            Shape::Circle { center, radius, .. } if *radius > 4.0 => {
                overlaps(Rect::around(*center, *radius, *radius), glyph_bounds(text))
            }
            _ => false,
        };
        if diagram.shapes[index..].iter().any(covers) {
            return Some(format!("a circle covers “{}”", text.content));
        }
    }
    // Tokens and invoice numbers are deliberately drawn on top of their arrow or marker.
    let is_on_marker =
        |text: &&&Text| text.content.chars().count() <= 5 && is_in_symbol(diagram, text);
    for (index, shape) in diagram.shapes.iter().enumerate() {
        if let Shape::Line { points, .. } = shape
            && is_arrow_or_axis_break(&diagram.shapes, index)
            && let Some(text) =
                texts.iter().find(|text| crosses(points, glyph_bounds(text)) && !is_on_marker(text))
        {
            return Some(format!("an arrow or an axis break crosses “{}”", text.content));
        }
    }
    None
}
