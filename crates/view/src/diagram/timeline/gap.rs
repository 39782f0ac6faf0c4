//! Draws the question mark that hides the answer to a question.

use locksim_params::Subject;

use super::{Drawing, Layer};
use crate::diagram::collision::Weight;
use crate::diagram::palette::Ink;
use crate::diagram::shape::{Look, Pen};
use crate::diagram::story::Gap;

/// The least width of a gap, in pixels, in which its sign has room.
const LEAST: f64 = 30.0;

impl Drawing<'_> {
    /// An empty frame with a question mark, in the place of what would tell the answer.
    pub fn draw_gap(&mut self) {
        let Some(Gap { subject, from }) = self.view.moment.and_then(|moment| moment.gap) else {
            return;
        };
        let (lane, from, to) = match subject {
            Subject::Stored => (self.lanes.storage, self.edge(), self.right),
            Subject::Holder => (self.lanes.lock, self.x(from), self.edge()),
        };
        let to = to.max(self.left + LEAST);
        let from = from.min(to - LEAST);
        self.space.take((from - 2.0, lane.top - 2.0, to + 2.0, lane.bottom() + 2.0), Weight::Solid);
        let edge = Pen { ink: Ink::Ink, width: 2.5, dashes: Some((8.0, 5.0)) };
        let look = Look { edge: Some(edge), ..Look::fill(Ink::Paper) };
        self.rect(Layer::Top, (from, lane.top), (to - from, lane.height), look);
        let middle = ((from + to) / 2.0, lane.middle());
        self.centred(Layer::Top, middle, "?", 20, Ink::Ink);
    }
}
