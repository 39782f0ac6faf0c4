//! Detection of layout defects in a diagram. The tests of `locksim-check` include this file too.

use locksim_view::diagram::{ColorRole, Diagram, Shape, Text};

/// Returns the bounding box of a label's glyphs. It is slightly narrower than `Text::bounds`, which
/// overestimates the width.
fn glyph_bounds(text: &Text) -> (f64, f64, f64, f64) {
    let (left, top, right, bottom) = text.bounds();
    let inset = (right - left) * 0.035;
    (left + inset, top, right - inset, bottom)
}

fn overlaps(one: (f64, f64, f64, f64), other: (f64, f64, f64, f64)) -> bool {
    one.0 < other.2 - 1.0 && one.2 > other.0 + 1.0 && one.1 < other.3 - 1.0 && one.3 > other.1 + 1.0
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
fn crosses(points: &[(f64, f64)], area: (f64, f64, f64, f64)) -> bool {
    points.windows(2).any(|ends| {
        let ((x, y), (dx, dy)) = (ends[0], (ends[1].0 - ends[0].0, ends[1].1 - ends[0].1));
        let steps = (dx.hypot(dy) / 3.0).ceil().max(1.0);
        let mut fractions = (0..=steps as u32).map(|step| f64::from(step) / steps);
        fractions.any(|fraction| {
            let (x, y) = (x + dx * fraction, y + dy * fraction);
            overlaps((x, y, x, y), area)
        })
    })
}

/// Returns a description of the first layout defect in a diagram, if any.
///
/// A label must not be clipped or overlap another label, and a lane name must not extend into its
/// lane. If `is_at_rest` is set, no circle, arrow or axis break may cover a label either.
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
        if !(area.0.is_finite() && area.1.is_finite()) {
            return Some(format!("“{}” has no finite position", text.content));
        }
        if area.0 < -1.0
            || area.2 > diagram.width + 1.0
            || area.1 < -1.0
            || area.3 > diagram.height + 1.0
        {
            return Some(format!("“{}” is clipped", text.content));
        }
        if area.0 < diagram.axis_left / 2.0 && area.2 > diagram.axis_left + 1.0 {
            return Some(format!("“{}” extends into its lane", text.content));
        }
        if let Some(other) = texts[..index].iter().find(|other| overlaps(area, glyph_bounds(other)))
        {
            return Some(format!("“{}” overlaps “{}”", text.content, other.content));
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
            Shape::Circle { center: (x, y), radius, .. } if *radius > 4.0 => {
                overlaps((x - radius, y - radius, x + radius, y + radius), glyph_bounds(text))
            }
            _ => false,
        };
        if diagram.shapes[index..].iter().any(covers) {
            return Some(format!("a circle covers “{}”", text.content));
        }
    }
    // Tokens and invoice numbers are deliberately drawn on top of their arrow or marker.
    let is_on_marker = |text: &&&Text| text.is_centered && text.content.chars().count() <= 5;
    for (index, shape) in diagram.shapes.iter().enumerate() {
        if let Shape::Line { points, .. } = shape
            && is_arrow_or_axis_break(&diagram.shapes, index)
            && let Some(text) =
                texts.iter().find(|it| !is_on_marker(it) && crosses(points, glyph_bounds(it)))
        {
            return Some(format!("an arrow or an axis break crosses “{}”", text.content));
        }
    }
    None
}
