//! Draws the mask that hides a quiz answer.

use crate::diagram::geometry::{Point, Rect, Size};
use locksim_params::QuizSubject;

use super::{DiagramBuilder, Layer};
use crate::diagram::collision::ObstacleKind;
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::story::AnswerMask;

/// The minimum mask width that fits the question mark, in pixels.
const MIN_MASK_WIDTH: f64 = 30.0;

impl DiagramBuilder<'_> {
    /// Covers the region that would reveal the answer with a frame and a question mark.
    pub fn draw_answer_mask(&mut self) {
        let Some(AnswerMask { subject, from }) =
            self.options.playhead.and_then(|playhead| playhead.mask)
        else {
            return;
        };
        let (lane, from, to) = match subject {
            QuizSubject::Stored | QuizSubject::Loss => {
                (self.lanes.storage, self.playhead_x(), self.right)
            }
            QuizSubject::Holder => (self.lanes.lock, self.x(from), self.playhead_x()),
        };
        let to = to.max(self.left + MIN_MASK_WIDTH);
        let from = from.min(to - MIN_MASK_WIDTH);
        self.space.reserve(
            Rect::new(from - 2.0, lane.top - 2.0, to + 2.0, lane.bottom() + 2.0),
            ObstacleKind::Solid,
        );
        let outline = Stroke { color: ColorRole::Foreground, width: 2.5, dashes: Some((8.0, 5.0)) };
        let style = Style { stroke: Some(outline), ..Style::fill(ColorRole::Background) };
        self.rect(Layer::Top, Point::new(from, lane.top), Size::new(to - from, lane.height), style);
        let middle = Point::new((from + to) / 2.0, lane.middle());
        self.centered_text(Layer::Top, middle, "?", 20, ColorRole::Foreground);
    }
}
