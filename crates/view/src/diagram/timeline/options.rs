//! What a caller chooses about a diagram.

use locksim_analysis::Run;
use locksim_analysis::run::Interval;
use locksim_model::{Duration, Time};
use locksim_params::{Names, Participant};

use super::handles::{Handle, HandleKind};
use crate::Resource;
use crate::diagram::axis::TimeAxis;
use crate::diagram::story::Playhead;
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

    pub(super) fn is_wide(self) -> bool {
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
    /// Whether the time axis moves up into the room that is kept for the row of tokens. The diagram
    /// has the same height either way.
    pub raises_axis: bool,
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
    /// Whether the clients speak during playback.
    pub has_speech_bubbles: bool,
    /// The handle being dragged and the duration that it represents.
    pub drag: Option<(Handle, Duration)>,
    /// The time ranges in which the end of the fault leads to a lost update.
    pub loss_intervals: &'a [Interval],
    /// The resource that the lock protects, which the bottom lane shows. If `None`, the lane shows
    /// the workload's file or emails.
    pub protects: Option<Resource>,
    /// The author's names for the lanes.
    pub names: Option<&'a Names>,
}

impl DrawOptions<'_> {
    /// Returns options that show the whole run without drag handles.
    pub fn new(width: f64, layout: Layout) -> DrawOptions<'static> {
        DrawOptions {
            width,
            layout,
            raises_axis: false,
            compared: None,
            headline: None,
            steps: &[],
            highlighted_step: None,
            has_drag_hint: false,
            has_speech_bubbles: true,
            diverges_at: None,
            is_upper_diagram: false,
            axis: None,
            playhead: None,
            handles: &[],
            drag: None,
            loss_intervals: &[],
            protects: None,
            names: None,
        }
    }

    /// Returns the author's name for a participant, if it has one.
    pub(super) fn name_of(&self, participant: Participant) -> Option<&str> {
        self.names?.get(participant)
    }
}

/// The second run of a comparison.
#[derive(Clone, PartialEq, Debug)]
pub struct ComparedRun {
    /// The run that is drawn below the primary one.
    pub run: Run,
    /// The verdict on that run.
    pub verdict: Verdict,
}
