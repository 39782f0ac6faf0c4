//! Draws two runs on a shared time axis for comparison.

use locksim_analysis::Run;

use super::{Diagram, DiagramBuilder, DrawOptions, Layer, axis, draw_single_run};
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Shape, Stroke};
use crate::diagram::story::Playhead;

/// The gap between the two diagrams, in pixels.
const GAP: f64 = 12.0;

/// Returns whether the clients behave identically in both runs, so that only storage differs.
pub fn has_same_client_behavior(run: &Run, other: &Run) -> bool {
    !run.is_recurring()
        && !other.is_recurring()
        && run.first_attempts == other.first_attempts
        && run.later_attempts == other.later_attempts
        && run.tenures == other.tenures
}

/// Draws two stacked runs on a shared axis. Only the upper run has drag handles.
pub fn draw_stacked_runs(run: &Run, other: &Run, options: &DrawOptions) -> Diagram {
    let fitted = axis(&[run, other], options.width, options.layout);
    let axis = Some(options.axis.unwrap_or(&fitted));
    let upper = draw_single_run(
        run,
        &DrawOptions { compared: None, is_upper_diagram: true, axis, ..options.clone() },
    );
    // The message in flight belongs to the upper run.
    let lower_playhead = options.playhead.map(|playhead| Playhead {
        message: None,
        impact_progress: 1.0,
        ..playhead.clone()
    });
    let defaults = DrawOptions::new(options.width, options.layout);
    let (playhead, diverges_at) = (lower_playhead.as_ref(), options.diverges_at);
    let lower = draw_single_run(other, &DrawOptions { axis, playhead, diverges_at, ..defaults });
    let (line, top) = (upper.height + GAP / 2.0, upper.height + GAP);
    let line = Shape::Line {
        points: vec![(0.0, line), (options.width, line)],
        stroke: Stroke::new(ColorRole::Hairline, 1.0),
    };
    let lower_shapes = lower.shapes.iter().map(|shape| shape.translated((0.0, top)));
    let shapes = upper.shapes.into_iter().chain([line]).chain(lower_shapes).collect();
    Diagram { height: top + lower.height, shapes, ..upper }
}

impl DiagramBuilder<'_> {
    /// Draws a second storage lane that shows how the comparison run handles the same writes.
    pub fn draw_compared_storage(&mut self) {
        let Some((other, lane)) = self.options.compared.zip(self.lanes.compared_storage) else {
            return;
        };
        let (run, storage) = (self.run, self.lanes.storage);
        (self.run, self.lanes.storage, self.upper_storage) = (other, lane, Some(storage));
        self.draw_writes();
        self.draw_reads();
        self.draw_storage_name();
        // Separate the lanes, so that the upper lane's labels do not appear to describe the lower
        // lane.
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

    /// Draws a dashed line where the two runs first differ.
    pub fn draw_divergence(&mut self) {
        let Some(at) = self.options.diverges_at.filter(|&at| self.has_reached(at)) else {
            return;
        };
        let (x, top, bottom) = (self.x(at), self.lanes.sizes.top - 4.0, self.lanes.bottom() + 6.0);
        let stroke = Stroke { color: ColorRole::Muted, width: 1.5, dashes: Some((5.0, 4.0)) };
        self.line(Layer::Background, (x, top), (x, bottom), stroke);
    }
}
