//! Draws two runs on a shared time axis for comparison.

use crate::diagram::geometry::Point;
use locksim_analysis::Run;

use super::{Diagram, DiagramBuilder, DrawOptions, Layer, Overlays, axis, draw_single_run};
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Shape, Stroke};
use crate::diagram::story::Playhead;
use crate::text::Verdict;

/// The gap between the two diagrams, in pixels.
const GAP: f64 = 12.0;

/// The second run of a comparison.
#[derive(Clone, PartialEq, Debug)]
pub struct ComparedRun {
    /// The run that is drawn below the primary one.
    pub run: Run,
    /// The verdict on that run.
    pub verdict: Verdict,
}

/// Returns whether the clients behave identically in both runs, so that only storage differs.
pub fn has_same_client_behavior(run: &Run, other: &Run) -> bool {
    !run.is_recurring()
        && !other.is_recurring()
        && run.first_attempts == other.first_attempts
        && run.later_attempts == other.later_attempts
        && run.tenures == other.tenures
}

/// Draws two stacked runs on a shared axis. Only the upper run has drag handles and markers.
pub fn draw_stacked_runs(
    run: &Run,
    other: &ComparedRun,
    options: &DrawOptions,
    overlays: Overlays,
) -> Diagram {
    let fitted = axis(&[run, &other.run], options.width, options.layout);
    let axis = Some(options.axis.unwrap_or(&fitted));
    let upper = draw_single_run(
        run,
        &DrawOptions { compared: None, is_upper_diagram: true, axis, ..options.clone() },
        overlays,
    );
    // The message in flight belongs to the upper run.
    let lower_playhead = options.playhead.map(|playhead| Playhead {
        message: None,
        impact_progress: 1.0,
        ..playhead.clone()
    });
    let defaults = DrawOptions::new(options.width, options.layout);
    let (playhead, diverges_at) = (lower_playhead.as_ref(), options.diverges_at);
    let lower = draw_single_run(
        &other.run,
        &DrawOptions { axis, playhead, diverges_at, headline: Some(&other.verdict), ..defaults },
        overlays,
    );
    let (line, top) = (upper.height + GAP / 2.0, upper.height + GAP);
    let line = Shape::Line {
        points: vec![Point::new(0.0, line), Point::new(options.width, line)],
        stroke: Stroke::new(ColorRole::Hairline, 1.0),
    };
    let lower_shapes = lower.shapes.iter().map(|shape| shape.translated(0.0, top));
    let shapes = upper.shapes.into_iter().chain([line]).chain(lower_shapes).collect();
    Diagram { height: top + lower.height, shapes, ..upper }
}

impl DiagramBuilder<'_> {
    /// Draws a second storage lane that shows how the comparison run handles the same writes.
    pub fn draw_compared_storage(&mut self) {
        let Some((other, (lane, footer))) = self.options.compared.zip(self.lanes.compared) else {
            return;
        };
        // Separate the lanes, so that the upper lane's labels do not appear to describe the lower
        // lane.
        let y = self.lanes.footer.headline.bottom() + 4.0;
        let stroke = Stroke::new(ColorRole::Border, 1.0);
        self.line(Layer::Background, Point::new(0.0, y), Point::new(self.right, y), stroke);
        let primary = (self.run, self.lanes.storage, self.lanes.footer);
        (self.run, self.lanes.storage, self.lanes.footer) = (&other.run, lane, footer);
        self.divider_y = Some(y);
        self.draw_writes();
        self.draw_reads();
        self.draw_storage_name();
        self.draw_storage();
        self.draw_footer(Some(&other.verdict));
        (self.run, self.lanes.storage, self.lanes.footer) = primary;
        self.divider_y = None;
    }

    /// Draws a dashed line where the two runs first differ.
    pub fn draw_divergence(&mut self) {
        let Some(at) = self.options.diverges_at.filter(|&at| self.has_reached(at)) else {
            return;
        };
        let (x, top, bottom) = (self.x(at), self.lanes.sizes.top - 4.0, self.lanes.bottom() + 6.0);
        let stroke = Stroke { color: ColorRole::Muted, width: 1.5, dashes: Some((5.0, 4.0)) };
        self.line(Layer::Background, Point::new(x, top), Point::new(x, bottom), stroke);
    }
}
