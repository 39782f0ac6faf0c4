//! Draws two runs on one time axis, to compare them.

use locksim_analysis::Run;

use super::{Diagram, DiagramBuilder, DrawOptions, Layer, axis, draw_one};
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Shape, Stroke};
use crate::diagram::story::Playhead;

/// The room between two pictures, in pixels.
const GAP: f64 = 12.0;

/// Whether the clients do the same in two runs, so that only the storage differs.
pub fn has_same_clients(run: &Run, other: &Run) -> bool {
    !run.is_recurring()
        && !other.is_recurring()
        && run.first_attempts == other.first_attempts
        && run.later_attempts == other.later_attempts
        && run.tenures == other.tenures
}

/// Two runs one above the other, on one axis. What can be pulled is in the upper one.
pub fn draw_both(run: &Run, other: &Run, view: &DrawOptions) -> Diagram {
    let own = axis(&[run, other], view.width, view.layout);
    let axis = Some(view.axis.unwrap_or(&own));
    let upper =
        draw_one(run, &DrawOptions { compared: None, is_upper: true, axis, ..view.clone() });
    // The message in the air is one of the upper run.
    let moment = view.playhead.map(|moment| Playhead {
        message: None,
        impact_progress: 1.0,
        ..moment.clone()
    });
    let still = DrawOptions::new(view.width, view.layout);
    let (playhead, diverges_at) = (moment.as_ref(), view.diverges_at);
    let lower = draw_one(other, &DrawOptions { axis, playhead, diverges_at, ..still });
    let (line, top) = (upper.height + GAP / 2.0, upper.height + GAP);
    let line = Shape::Line {
        points: vec![(0.0, line), (view.width, line)],
        stroke: Stroke::new(ColorRole::Hairline, 1.0),
    };
    let lower_shapes = lower.shapes.iter().map(|shape| shape.translated((0.0, top)));
    let shapes = upper.shapes.into_iter().chain([line]).chain(lower_shapes).collect();
    Diagram { height: top + lower.height, shapes, ..upper }
}

impl DiagramBuilder<'_> {
    /// What another storage makes of the same writes.
    pub fn draw_compared_storage(&mut self) {
        let Some((other, lane)) = self.options.compared.zip(self.lanes.compared_storage) else {
            return;
        };
        let (run, storage) = (self.run, self.lanes.storage);
        (self.run, self.lanes.storage, self.upper_storage) = (other, lane, Some(storage));
        self.draw_writes();
        self.draw_reads();
        self.draw_storage_name();
        // What is said below the upper storage must not seem to be about this one.
        let y = storage.bottom() + self.lanes.sizes.footer + 2.0;
        self.line(
            Layer::Background,
            (0.0, y),
            (self.right, y),
            Stroke::new(ColorRole::Border, 1.0),
        );
        self.draw_storage();
        (self.run, self.lanes.storage, self.upper_storage) = (run, storage, None);
    }

    /// A dashed line where two runs begin to differ.
    pub fn draw_divergence(&mut self) {
        let Some(at) = self.options.diverges_at.filter(|&at| self.has_reached(at)) else {
            return;
        };
        let (x, top, bottom) = (self.x(at), self.lanes.sizes.top - 4.0, self.lanes.bottom() + 6.0);
        let pen = Stroke { color: ColorRole::Muted, width: 1.5, dashes: Some((5.0, 4.0)) };
        self.line(Layer::Background, (x, top), (x, bottom), pen);
    }
}
