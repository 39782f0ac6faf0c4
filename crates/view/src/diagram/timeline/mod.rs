//! The timeline diagram: lanes for the lock, the clients and storage, with time running from left
//! to right.
//!
//! A diagram is a list of [`Shape`]s computed purely from a [`Run`] and the drawing options. During
//! playback it shows the state at one [`Playhead`]: later events are hidden, and a message may be
//! in flight.

mod answer_mask;
mod builder;
mod client_view;
mod clients;
mod comparison;
mod drawing;
mod effects;
mod failover;
mod handles;
mod headline;
mod jobs;
mod lane_names;
mod lanes;
mod leader;
mod lock;
mod loss_flag;
mod markers;
mod placement;
mod progress;
mod reads;
mod replication;
mod servers;
mod speech;
mod state_row;
mod storage;
mod time;
mod writes;

pub use comparison::ComparedRun;
pub(crate) use comparison::has_same_client_behavior;
pub use handles::{Handle, HandleKind, HandlePosition, handles};
pub use lanes::{Footer, Lane, Lanes};
use locksim_analysis::Run;
use locksim_analysis::run::{Interval, ServiceFault};
use locksim_model::{Duration, Time};
pub use markers::StepMarker;
use placement::Label;
use writes::OptionalArrow;

use super::axis::TimeAxis;
use super::collision::FreeSpace;
use super::shape::Shape;
use super::story::Playhead;
use crate::Resource;
use crate::text::{Verdict, VerdictStep};

/// A diagram layout, chosen by placement and available width.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Layout {
    /// The full page on a wide screen.
    Wide,
    /// The full page on a phone.
    Phone,
    /// An embedded figure on a wide screen.
    Embedded,
    /// An embedded figure on a phone.
    EmbeddedPhone,
    /// A compact diagram next to body text.
    Sidebar,
}

impl Layout {
    /// The minimum width of the wide layouts, in pixels.
    pub const WIDE_MIN_WIDTH: f64 = 600.0;

    /// Returns the full-page layout for a width.
    pub(crate) fn for_page(width: f64) -> Layout {
        if width < Layout::WIDE_MIN_WIDTH { Layout::Phone } else { Layout::Wide }
    }

    fn is_wide(self) -> bool {
        matches!(self, Layout::Wide | Layout::Embedded)
    }

    /// Returns the embedded layout for a width.
    pub fn for_embed(width: f64) -> Layout {
        if width < Layout::WIDE_MIN_WIDTH { Layout::EmbeddedPhone } else { Layout::Embedded }
    }
}

/// Options for drawing a run.
#[derive(Clone, PartialEq, Debug)]
pub struct DrawOptions<'a> {
    /// The diagram width, in pixels.
    pub width: f64,
    /// The layout.
    pub layout: Layout,
    /// The comparison run, if any.
    pub compared: Option<&'a ComparedRun>,
    /// The verdict whose title stands below the storage lane, to tell two compared runs apart.
    pub headline: Option<&'a Verdict>,
    /// The steps of the explanation that get a numbered marker.
    pub steps: &'a [VerdictStep],
    /// The number of the step whose marker is highlighted, starting at 1.
    pub highlighted_step: Option<usize>,
    /// The time at which the two runs first differ.
    pub diverges_at: Option<Time>,
    /// Whether this is the upper of two stacked diagrams. Only the lower diagram shows the time
    /// axis.
    pub is_upper_diagram: bool,
    /// A fixed time axis, or `None` to fit an axis to the run.
    pub axis: Option<&'a TimeAxis>,
    /// The playback position, or `None` to show the whole run.
    pub playhead: Option<&'a Playhead>,
    /// The durations that the user may drag, and which therefore get a handle.
    pub handles: &'a [HandleKind],
    /// Whether to say that the fault's handle can be dragged.
    pub has_drag_hint: bool,
    /// The handle being dragged and the duration that it represents.
    pub drag: Option<(Handle, Duration)>,
    /// The time ranges in which the end of the fault leads to a lost update.
    pub loss_intervals: &'a [Interval],
    /// The resource that the lock protects, which the bottom lane shows. If `None`, the lane shows
    /// the workload's file or emails.
    pub protects: Option<Resource>,
}

impl DrawOptions<'_> {
    /// Returns options that show the whole run without drag handles.
    pub fn new(width: f64, layout: Layout) -> DrawOptions<'static> {
        DrawOptions {
            width,
            layout,
            compared: None,
            headline: None,
            steps: &[],
            highlighted_step: None,
            has_drag_hint: false,
            diverges_at: None,
            is_upper_diagram: false,
            axis: None,
            playhead: None,
            handles: &[],
            drag: None,
            loss_intervals: &[],
            protects: None,
        }
    }
}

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
    draw_with(run, options, Overlays::ALL)
}

/// Draws the same as [`draw`] for `options` without a playhead or a drag. The page's first paint
/// uses it, so that it does not have to wait for the code of the [`Overlays`].
pub(crate) fn draw_still(run: &Run, options: &DrawOptions) -> Diagram {
    draw_with(run, options, Overlays::NONE)
}

/// The parts of a diagram that only playback, a quiz or a drag shows.
#[derive(Clone, Copy)]
struct Overlays {
    /// Draws the parts that compete with labels for space.
    before_labels: fn(&mut DiagramBuilder),
    /// Draws the parts on the time axis.
    after_axis: fn(&mut DiagramBuilder),
}

impl Overlays {
    const NONE: Overlays = Overlays { before_labels: |_| {}, after_axis: |_| {} };
    const ALL: Overlays = Overlays {
        before_labels: |builder| {
            builder.draw_answer_mask();
            builder.draw_speech_bubbles();
        },
        after_axis: |builder| {
            builder.draw_loss_flags();
            builder.draw_playhead();
        },
    };
}

fn draw_with(run: &Run, options: &DrawOptions, overlays: Overlays) -> Diagram {
    match options.compared.filter(|other| !has_same_client_behavior(run, &other.run)) {
        Some(other) => comparison::draw_stacked_runs(run, other, options, overlays),
        None => draw_single_run(run, options, overlays),
    }
}

fn draw_single_run(run: &Run, options: &DrawOptions, overlays: Overlays) -> Diagram {
    let mut builder = DiagramBuilder::new(run, options);
    if options.protects.is_none() {
        builder.draw_writes();
        builder.draw_reads();
    }
    builder.draw_lane_names();
    builder.draw_lock();
    builder.draw_downtime();
    builder.draw_overlap();
    builder.draw_clients();
    if run.is_client_view {
        builder.draw_hidden_lanes();
    } else {
        builder.draw_storage();
    }
    builder.draw_footer(options.headline);
    builder.draw_compared_storage();
    builder.draw_axis_breaks();
    builder.draw_divergence();
    (overlays.before_labels)(&mut builder);
    let handle_positions = builder.draw_handles();
    builder.place_markers();
    // Labels fill the remaining space in priority order.
    builder.place_labels();
    builder.draw_axis();
    (overlays.after_axis)(&mut builder);
    builder.finish(handle_positions)
}

/// The z-order of shapes, from back to front.
#[derive(Clone, Copy, Debug)]
enum Layer {
    /// Shading behind all lanes.
    Backdrop,
    /// Background fills and guide lines.
    Background,
    /// Messages between lanes.
    Message,
    /// Bars, which show states that last for some time.
    Bar,
    /// Markers for instantaneous events.
    Marker,
    /// Axis breaks.
    AxisBreak,
    /// Labels and their backgrounds.
    Text,
    /// Shapes that must never be covered.
    Top,
}

/// A diagram under construction.
struct DiagramBuilder<'a> {
    run: &'a Run,
    options: &'a DrawOptions<'a>,
    lanes: Lanes,
    axis: TimeAxis,
    /// The x coordinate of the left end of the time axis.
    left: f64,
    right: f64,
    font_size: i32,
    space: FreeSpace,
    requests: Vec<(Priority, PlacementRequest)>,
    /// The line above the comparison's storage lane, set while that lane is being drawn.
    divider_y: Option<f64>,
    layers: [Vec<Shape>; 8],
    markers: Vec<StepMarker>,
}

/// The order in which labels are placed, from first to last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    /// Labels for violations and rejected writes.
    Violation,
    /// Labels for the faults that cause violations.
    Fault,
    /// Labels for conflicts between clients.
    Conflict,
    /// Labels for the lock holder and its reads.
    Lock,
    /// Labels for details that help to explain the run.
    Detail,
    /// Labels for normal operation.
    Routine,
    /// Labels that only repeat what the shapes already show.
    Optional,
}

/// An element whose placement is deferred until the fixed shapes have been drawn.
enum PlacementRequest {
    /// A label in or next to a lane, as a list of alternatives in order of preference.
    Label(Vec<Label>),
    /// The icon and label for a lock service fault.
    ServiceFault(ServiceFault),
    /// A part of the [`Overlays`], which places itself.
    Overlay(Box<dyn FnOnce(&mut DiagramBuilder)>),
    /// An arrow that is omitted if it would overlap a label.
    Arrow(OptionalArrow),
}
