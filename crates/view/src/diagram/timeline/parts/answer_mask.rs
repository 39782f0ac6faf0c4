//! Draws the mask that hides a quiz answer.

use locksim_params::QuizSubject;

use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Style, Text};
use crate::diagram::story::AnswerMask;
use crate::diagram::timeline::drawing::{Drawing, Layer, rect, solid, text};
use crate::diagram::timeline::frame::Frame;

/// The minimum mask width that fits the question mark, in pixels.
const MIN_MASK_WIDTH: f64 = 30.0;

/// Covers the region that would reveal the answer with a frame and a question mark.
pub fn answer_mask(frame: &Frame) -> Option<Drawing> {
    let AnswerMask { subject, from } = frame.options.playhead?.mask?;
    let (lane, from, to) = match subject {
        QuizSubject::Stored | QuizSubject::Loss => {
            (frame.storage.data, frame.playhead_x(), frame.right)
        }
        QuizSubject::Holder => (frame.lanes.lock, frame.x(from), frame.playhead_x()),
    };
    let to = to.max(frame.left + MIN_MASK_WIDTH);
    let area = lane.between(from.min(to - MIN_MASK_WIDTH), to);
    let style = Style::fill(ColorRole::Background).with_dashed_stroke(
        ColorRole::Foreground,
        2.5,
        (8.0, 5.0),
    );
    let mark = Text::centered("?", area.center(), 20, ColorRole::Foreground);
    Some(solid(area.inflated(2.0)) + rect(Layer::Top, area, style) + text(Layer::Top, mark))
}
