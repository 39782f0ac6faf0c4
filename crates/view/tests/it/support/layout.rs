//! Detection of layout defects in a diagram. The tests of `locksim-check` include this file too.

use locksim_view::diagram::{ColorRole, Diagram, Shape, Text};

/// The room that the letters of a text take up. The table of widths is a little generous.
fn room(text: &Text) -> (f64, f64, f64, f64) {
    let (left, top, right, bottom) = text.bounds();
    let spare = (right - left) * 0.035;
    (left + spare, top, right - spare, bottom)
}

fn overlaps(one: (f64, f64, f64, f64), other: (f64, f64, f64, f64)) -> bool {
    one.0 < other.2 - 1.0 && one.2 > other.0 + 1.0 && one.1 < other.3 - 1.0 && one.3 > other.1 + 1.0
}

/// Whether a line is the shaft of an arrow, or an edge of a tear.
fn is_arrow_or_tear(shapes: &[Shape], place: usize) -> bool {
    let Shape::Line { points, stroke } = &shapes[place] else { return false };
    let has_head = matches!(shapes.get(place + 1),
        Some(Shape::Polygon { corners, style }) if corners.len() == 3 && style.fill == Some(stroke.color));
    has_head && matches!(stroke.color, ColorRole::Client(..))
        || points.len() > 2 && stroke.color == ColorRole::Muted
}

/// Whether a line passes through an area.
fn crosses(points: &[(f64, f64)], area: (f64, f64, f64, f64)) -> bool {
    points.windows(2).any(|ends| {
        let ((x, y), (across, down)) = (ends[0], (ends[1].0 - ends[0].0, ends[1].1 - ends[0].1));
        let steps = (across.hypot(down) / 3.0).ceil().max(1.0);
        let mut parts = (0..=steps as u32).map(|step| f64::from(step) / steps);
        parts.any(|part| {
            let (x, y) = (x + across * part, y + down * part);
            overlaps((x, y, x, y), area)
        })
    })
}

/// What is wrong with a picture: words over words, a disc, an arrow or a tear, or cut off. Or the
/// name of a lane that reaches into the lane.
pub fn flaw(picture: &Diagram, is_at_rest: bool) -> Option<String> {
    let texts: Vec<&Text> = picture
        .shapes
        .iter()
        .filter_map(|shape| match shape {
            Shape::Text(text) if !text.is_moving => Some(text),
            _ => None,
        })
        .collect();
    for (place, text) in texts.iter().enumerate() {
        let area = room(text);
        if !(area.0.is_finite() && area.1.is_finite()) {
            return Some(format!("“{}” is nowhere", text.content));
        }
        if area.0 < -1.0
            || area.2 > picture.width + 1.0
            || area.1 < -1.0
            || area.3 > picture.height + 1.0
        {
            return Some(format!("“{}” is cut off", text.content));
        }
        if area.0 < picture.axis_left / 2.0 && area.2 > picture.axis_left + 1.0 {
            return Some(format!("“{}” reaches into its lane", text.content));
        }
        if let Some(other) = texts[..place].iter().find(|other| overlaps(area, room(other))) {
            return Some(format!("“{}” is over “{}”", text.content, other.content));
        }
    }
    // A message in the air may pass over words.
    if !is_at_rest {
        return None;
    }
    for (place, shape) in picture.shapes.iter().enumerate() {
        let Shape::Text(text) = shape else {
            continue;
        };
        let covers = |later: &Shape| match later {
            Shape::Circle { center: (x, y), radius, .. } if *radius > 4.0 => {
                overlaps((x - radius, y - radius, x + radius, y + radius), room(text))
            }
            _ => false,
        };
        if picture.shapes[place..].iter().any(covers) {
            return Some(format!("a disc covers “{}”", text.content));
        }
    }
    // A token stands on its arrow, in a disc, and the number of an invoice on its mark.
    let is_on_mark = |text: &&&Text| text.is_centered && text.content.chars().count() <= 5;
    for (place, shape) in picture.shapes.iter().enumerate() {
        if let Shape::Line { points, .. } = shape
            && is_arrow_or_tear(&picture.shapes, place)
            && let Some(text) = texts.iter().find(|it| !is_on_mark(it) && crosses(points, room(it)))
        {
            return Some(format!("an arrow or a tear crosses “{}”", text.content));
        }
    }
    None
}
