//! The timeline diagram: lanes for the lock, the clients and storage, with time running from left
//! to right.
//!
//! A diagram is a list of [`Shape`]s computed purely from a [`Run`] and the drawing options. During
//! playback it shows the state at one [`Playhead`]: later events are hidden, and a message may be
//! in flight.
//!
//! The lanes and the axis are laid out first. Each part then draws itself within them, and a last
//! pass finds room for the markers and labels.

mod drawing;
mod frame;
mod handles;
mod headline;
mod icons;
mod label;
mod lanes;
mod markers;
mod options;
mod parts;
mod placement;
mod plan;

use drawing::Drawing;
use frame::Frame;
pub use handles::{Handle, HandleKind, HandlePosition, handles};
pub use lanes::{Lane, Lanes, ServerLanes, StorageLanes};
use locksim_analysis::Run;
use locksim_params::Participant;
pub use markers::{StepMarker, marker_targets};
pub use options::{ComparedRun, DrawOptions, Layout};
use placement::{PlacedDrawing, place};

use super::axis::TimeAxis;
use super::geometry::Point;
use super::palette::ColorRole;
use super::shape::{Shape, Stroke};
use super::story::Playhead;

/// The gap between two stacked diagrams, in pixels.
const GAP: f64 = 12.0;

/// A fully laid out diagram.
#[derive(Clone, PartialEq, Debug)]
pub struct Diagram {
    /// The width, in pixels.
    pub width: f64,
    /// The height, in pixels.
    pub height: f64,
    /// The shapes, in drawing order.
    pub shapes: Vec<Shape>,
    /// The time axis.
    pub axis: TimeAxis,
    /// The x coordinate of the axis origin.
    pub axis_left: f64,
    /// The vertical positions of the lanes.
    pub lanes: Lanes,
    /// The positions of the drag handles.
    pub handle_positions: Vec<HandlePosition>,
    /// The visible markers of the explanation's steps.
    pub markers: Vec<StepMarker>,
}

/// Returns a time axis that fits `runs` into a diagram of the given width and layout.
pub fn axis(runs: &[&Run], width: f64, layout: Layout) -> TimeAxis {
    TimeAxis::new(runs, width - layout.sizes().gutter - 2.0)
}

/// Draws a run and its comparison run, if any. The comparison appears as a second storage lane if
/// only storage differs, and otherwise as a second diagram on the same axis.
pub fn draw(run: &Run, options: &DrawOptions) -> Diagram {
    draw_with(run, options, parts::overlays)
}

/// Draws the same as [`draw`] for `options` without a playhead or a drag. The page's first paint
/// uses it, so that it does not have to wait for the code of the [`Overlays`].
pub(crate) fn draw_still(run: &Run, options: &DrawOptions) -> Diagram {
    draw_with(run, options, |_| Drawing::default())
}

/// Lays out a run as [`draw`] does, but without shapes, handles or markers.
pub(crate) fn outline(run: &Run, options: &DrawOptions) -> Diagram {
    let lanes = Lanes::new(run, options);
    let axis_left = lanes.sizes.gutter + 1.0;
    let axis_width = options.width - 1.0 - axis_left;
    let fixed = options.axis.filter(|axis| (axis.width() - axis_width).abs() < 0.5);
    Diagram {
        width: options.width,
        height: lanes.height,
        shapes: Vec::new(),
        axis: fixed.cloned().unwrap_or_else(|| TimeAxis::new(&[run], axis_width)),
        axis_left,
        lanes,
        handle_positions: Vec::new(),
        markers: Vec::new(),
    }
}

/// Draws the parts that only playback, a quiz or a drag shows.
type Overlays = fn(&Frame) -> Drawing;

fn draw_with(run: &Run, options: &DrawOptions, overlays: Overlays) -> Diagram {
    match options.compared.filter(|other| !has_same_client_behavior(run, &other.run)) {
        Some(other) => draw_stacked_runs(run, other, options, overlays),
        None => draw_single_run(run, options, overlays),
    }
}

fn draw_single_run(run: &Run, options: &DrawOptions, overlays: Overlays) -> Diagram {
    let outline = outline(run, options);
    let frame = &Frame {
        run,
        options,
        lanes: &outline.lanes,
        storage: &outline.lanes.storage,
        axis: &outline.axis,
        left: outline.axis_left,
        right: options.width - 1.0,
    };

    let handle_positions = parts::handle_positions(frame);
    let drawing = parts::lanes(frame)
        + parts::drag_handles(frame, &handle_positions)
        + parts::time_axis(frame)
        + overlays(frame);
    let PlacedDrawing { shapes, markers } = place(frame, drawing);
    Diagram { shapes, handle_positions, markers, ..outline }
}

/// Returns whether the clients behave identically in both runs, so that only storage differs.
pub(crate) fn has_same_client_behavior(run: &Run, other: &Run) -> bool {
    !run.is_recurring()
        && !other.is_recurring()
        && run.first_attempts == other.first_attempts
        && run.later_attempts == other.later_attempts
        && run.tenures == other.tenures
}

/// Draws two stacked runs on a shared axis. Only the upper run has drag handles and markers.
fn draw_stacked_runs(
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
    // The author's name for one service is not that of another.
    let is_same_service = other.run.params().service == run.params().service;
    let lower_names = options
        .names
        .map(|names| if is_same_service { *names } else { names.without(Participant::Service) });
    let lower_options = DrawOptions {
        axis,
        playhead: lower_playhead.as_ref(),
        diverges_at: options.diverges_at,
        headline: Some(&other.verdict),
        names: lower_names.as_ref(),
        ..DrawOptions::new(options.width, options.layout)
    };
    let lower = draw_single_run(&other.run, &lower_options, overlays);

    let line_y = upper.height + GAP / 2.0;
    let stroke = Stroke::new(ColorRole::Hairline, 1.0);
    let line = Shape::line(Point::new(0.0, line_y), Point::new(options.width, line_y), stroke);

    let top = upper.height + GAP;
    let lower_shapes = lower.shapes.iter().map(|shape| shape.translated(0.0, top));
    let shapes = upper.shapes.into_iter().chain([line]).chain(lower_shapes).collect();
    Diagram { height: top + lower.height, shapes, ..upper }
}
