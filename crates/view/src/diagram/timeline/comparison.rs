//! Draws two runs on one time axis, to compare them.

use locksim_analysis::Run;

use super::{Drawing, Layer, Picture, View, axis, draw_one};
use crate::diagram::palette::Ink;
use crate::diagram::shape::{Pen, Shape};
use crate::diagram::story::Playhead;

/// The room between two pictures, in pixels.
const GAP: f64 = 12.0;

/// Whether the clients do the same in two runs, so that only the storage differs.
pub fn has_same_clients(run: &Run, other: &Run) -> bool {
    !run.repeats()
        && !other.repeats()
        && run.clients == other.clients
        && run.later == other.later
        && run.turns == other.turns
}

/// Two runs one above the other, on one axis. What can be pulled is in the upper one.
pub fn draw_both(run: &Run, other: &Run, view: &View) -> Picture {
    let own = axis(&[run, other], view.width, view.form);
    let axis = Some(view.axis.unwrap_or(&own));
    let upper = draw_one(run, &View { other: None, is_upper: true, axis, ..view.clone() });
    // The message in the air is one of the upper run.
    let moment =
        view.moment.map(|moment| Playhead { message: None, impact: 1.0, ..moment.clone() });
    let still = View::still(view.width, view.form);
    let (moment, difference) = (moment.as_ref(), view.difference);
    let lower = draw_one(other, &View { axis, moment, difference, ..still });
    let (line, top) = (upper.height + GAP / 2.0, upper.height + GAP);
    let line = Shape::Line {
        points: vec![(0.0, line), (view.width, line)],
        pen: Pen::new(Ink::Hair, 1.0),
    };
    let lower_shapes = lower.shapes.iter().map(|shape| shape.moved((0.0, top)));
    let shapes = upper.shapes.into_iter().chain([line]).chain(lower_shapes).collect();
    Picture { height: top + lower.height, shapes, ..upper }
}

impl Drawing<'_> {
    /// What another storage makes of the same writes.
    pub fn draw_other_storage(&mut self) {
        let Some((other, lane)) = self.view.other.zip(self.lanes.other_storage) else {
            return;
        };
        let (run, storage) = (self.run, self.lanes.storage);
        (self.run, self.lanes.storage, self.above) = (other, lane, Some(storage));
        self.draw_writes();
        self.draw_reads();
        self.name_storage();
        // What is said below the upper storage must not seem to be about this one.
        let y = storage.bottom() + self.lanes.sizes.floor + 2.0;
        self.line(Layer::Back, (0.0, y), (self.right, y), Pen::new(Ink::Line, 1.0));
        self.draw_storage();
        (self.run, self.lanes.storage, self.above) = (run, storage, None);
    }

    /// A dashed line where two runs begin to differ.
    pub fn draw_difference(&mut self) {
        let Some(at) = self.view.difference.filter(|&at| self.sees(at)) else {
            return;
        };
        let (x, top, bottom) = (self.x(at), self.lanes.sizes.top - 4.0, self.lanes.bottom() + 6.0);
        let pen = Pen { ink: Ink::Mute, width: 1.5, dashes: Some((5.0, 4.0)) };
        self.line(Layer::Back, (x, top), (x, bottom), pen);
    }
}
