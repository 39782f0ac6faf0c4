//! The picture of a run: lanes for the lock, the clients and the storage, from left to right in
//! time.
//!
//! A picture is a list of [`Shape`]s, computed from a [`Run`] and from nothing else. While the
//! story is told, it shows one [`Playhead`]: the future is hidden, and a message is on its way.

mod answer_mask;
mod builder;
mod client_view;
mod clients;
mod comparison;
mod effects;
mod handles;
mod jobs;
mod lane_names;
mod lanes;
mod leader;
mod lock;
mod loss_flag;
mod placement;
mod progress;
mod reads;
mod servers;
mod speech;
mod storage;
mod time;
mod writes;

pub(crate) use comparison::has_same_clients;
pub use handles::{Handle, HandleKind, HandlePosition, handles};
pub use lanes::{Lane, Lanes};
use locksim_analysis::Run;
use locksim_analysis::run::{Interval, ServiceFault};
use locksim_model::{Duration, Time};
use placement::Label;
use speech::SpeechBubble;
use writes::OptionalArrow;

use super::axis::TimeAxis;
use super::collision::FreeSpace;
use super::shape::Shape;
use super::story::Playhead;
use crate::Resource;

/// A picture has one of five forms, by where it stands and how much room it has.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Layout {
    /// On the page.
    Wide,
    /// On the page of a phone.
    Phone,
    /// In another page.
    Embedded,
    /// In another page, on a phone.
    EmbeddedPhone,
    /// Beside a paragraph.
    Sidebar,
}

impl Layout {
    /// The least width of the wide forms, in pixels.
    const WIDE_MIN_WIDTH: f64 = 600.0;

    /// The form on the page, by its width.
    pub(crate) fn for_page(width: f64) -> Layout {
        if width < Layout::WIDE_MIN_WIDTH { Layout::Phone } else { Layout::Wide }
    }

    /// The form in another page, by its width.
    pub fn for_embed(width: f64) -> Layout {
        if width < Layout::WIDE_MIN_WIDTH { Layout::EmbeddedPhone } else { Layout::Embedded }
    }
}

/// How a run is to be drawn.
#[derive(Clone, PartialEq, Debug)]
pub struct DrawOptions<'a> {
    /// The width of the picture, in pixels.
    pub width: f64,
    /// Its form.
    pub layout: Layout,
    /// The run that it is compared with.
    pub compared: Option<&'a Run>,
    /// The first moment at which the two differ.
    pub diverges_at: Option<Time>,
    /// Whether another picture goes on below it, with the axis of both.
    pub is_upper: bool,
    /// An axis that is to stay as it is; otherwise the run gets one that fits.
    pub axis: Option<&'a TimeAxis>,
    /// The moment of the story; nothing, if the whole run is shown at rest.
    pub playhead: Option<&'a Playhead>,
    /// Whether the ends of lease and fault can be pulled.
    pub has_handles: bool,
    /// The end that is being pulled, and the length that it stands for.
    pub drag: Option<(Handle, Duration)>,
    /// The moments at which data is lost if the fault ends there.
    pub loss_intervals: &'a [Interval],
    /// What the last lane shows. `None`: the file or the e-mails that the run is told with.
    pub protects: Option<Resource>,
}

impl DrawOptions<'_> {
    /// A whole run at rest, with nothing that can be pulled.
    pub fn new(width: f64, layout: Layout) -> DrawOptions<'static> {
        DrawOptions {
            width,
            layout,
            compared: None,
            diverges_at: None,
            is_upper: false,
            axis: None,
            playhead: None,
            has_handles: false,
            drag: None,
            loss_intervals: &[],
            protects: None,
        }
    }
}

/// A finished picture.
#[derive(Clone, PartialEq, Debug)]
pub struct Diagram {
    /// Its width, in pixels.
    pub width: f64,
    /// Its height, in pixels.
    pub height: f64,
    /// What to draw, in this order.
    pub shapes: Vec<Shape>,
    /// How time runs in it.
    pub axis: TimeAxis,
    /// Where the axis begins.
    pub axis_left: f64,
    /// The lanes.
    pub lanes: Lanes,
    /// What can be pulled.
    pub handle_positions: Vec<HandlePosition>,
}

/// The axis of one run or several in a picture of some width.
pub fn axis(runs: &[&Run], width: f64, form: Layout) -> TimeAxis {
    TimeAxis::new(runs, width - form.sizes().gutter - 2.0)
}

/// Draws a run, and the one that it is compared with: as a second storage if it differs in nothing
/// else, and otherwise as a second picture on the same axis.
pub fn draw(run: &Run, view: &DrawOptions) -> Diagram {
    match view.compared.filter(|other| !has_same_clients(run, other)) {
        Some(other) => comparison::draw_both(run, other, view),
        None => draw_one(run, view),
    }
}

fn draw_one(run: &Run, view: &DrawOptions) -> Diagram {
    let mut drawing = DiagramBuilder::new(run, view);
    if view.protects.is_none() {
        drawing.draw_writes();
        drawing.draw_reads();
    }
    drawing.draw_lane_names();
    drawing.draw_lock();
    drawing.draw_downtime();
    drawing.draw_overlap();
    drawing.draw_clients();
    if run.is_client_view {
        drawing.draw_hidden_lanes();
    } else {
        drawing.draw_storage();
    }
    drawing.draw_compared_storage();
    drawing.draw_axis_breaks();
    drawing.draw_divergence();
    drawing.draw_answer_mask();
    drawing.draw_speech();
    let grips = drawing.draw_handles();
    // Words take what room there is left, the weightiest first.
    drawing.place_labels();
    drawing.draw_axis();
    drawing.draw_loss_flags();
    drawing.draw_playhead();
    drawing.finish(grips)
}

/// What lies over what, from the bottom up.
#[derive(Clone, Copy, Debug)]
enum Layer {
    /// What lies behind everything else.
    Background,
    /// What travels between lanes.
    Message,
    /// What lasts.
    Bar,
    /// What happens in a moment.
    Marker,
    /// Where time is torn out.
    AxisBreak,
    /// Words, and the grounds behind them.
    Text,
    /// What must be seen.
    Top,
}

/// A picture in the making.
struct DiagramBuilder<'a> {
    run: &'a Run,
    options: &'a DrawOptions<'a>,
    lanes: Lanes,
    axis: TimeAxis,
    /// The columns between which time runs.
    left: f64,
    right: f64,
    /// The size of the font.
    font_size: i32,
    space: FreeSpace,
    requests: Vec<(Priority, PlacementRequest)>,
    /// The storage that stands above, while another one is drawn.
    upper_storage: Option<Lane>,
    layers: [Vec<Shape>; 7],
}

/// Which words get room first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    /// What went wrong, and the names without which no lane can be read.
    Violation,
    /// What caused it.
    Fault,
    /// Where two clients get in each other's way.
    Conflict,
    /// Who has the lock, and what it reads.
    Lock,
    /// What helps to follow the run.
    Detail,
    /// What goes as planned.
    Routine,
    /// What the picture shows without words too.
    Optional,
}

/// Something that needs room.
enum PlacementRequest {
    /// Words in or beside a lane.
    Label(Label),
    /// A pin below the lock that says what happened to the service.
    ServiceFault(ServiceFault),
    /// What a client says.
    Speech(SpeechBubble),
    /// An arrow that gives way to words.
    Arrow(OptionalArrow),
}
