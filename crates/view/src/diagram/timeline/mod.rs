//! The picture of a run: lanes for the lock, the clients and the storage, from left to right in
//! time.
//!
//! A picture is a list of [`Shape`]s, computed from a [`Run`] and from nothing else. While the
//! story is told, it shows one [`Playhead`]: the future is hidden, and a message is on its way.

mod clients;
mod comparison;
mod drawing;
mod effects;
mod flag;
mod gap;
mod handles;
mod jobs;
mod lanes;
mod leader;
mod lock;
mod names;
mod placement;
mod progress;
mod reads;
mod servers;
mod speech;
mod storage;
mod time;
mod veil;
mod writes;

pub(crate) use comparison::has_same_clients;
pub use handles::{Grip, Handle, HandleKind, handles};
pub use lanes::{Lane, Lanes};
use locksim_analysis::Run;
use locksim_analysis::run::{Interval, ServiceFault};
use locksim_model::{Duration, Time};
use placement::Label;
use speech::Speech;
use writes::SpareArrow;

use super::axis::TimeAxis;
use super::collision::FreeSpace;
use super::shape::Shape;
use super::story::Playhead;
use crate::Resource;

/// A picture has one of five forms, by where it stands and how much room it has.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Form {
    /// On the page.
    Wide,
    /// On the page of a phone.
    Phone,
    /// In another page.
    Low,
    /// In another page, on a phone.
    Tiny,
    /// Beside a paragraph.
    Thin,
}

impl Form {
    /// The least width of the wide forms, in pixels.
    const ROOMY: f64 = 600.0;

    /// The form on the page, by its width.
    pub(crate) fn on_page(width: f64) -> Form {
        if width < Form::ROOMY { Form::Phone } else { Form::Wide }
    }

    /// The form in another page, by its width.
    pub fn embedded(width: f64) -> Form {
        if width < Form::ROOMY { Form::Tiny } else { Form::Low }
    }
}

/// How a run is to be drawn.
#[derive(Clone, PartialEq, Debug)]
pub struct View<'a> {
    /// The width of the picture, in pixels.
    pub width: f64,
    /// Its form.
    pub form: Form,
    /// The run that it is compared with.
    pub other: Option<&'a Run>,
    /// The first moment at which the two differ.
    pub difference: Option<Time>,
    /// Whether another picture goes on below it, with the axis of both.
    pub is_upper: bool,
    /// An axis that is to stay as it is; otherwise the run gets one that fits.
    pub axis: Option<&'a TimeAxis>,
    /// The moment of the story; nothing, if the whole run is shown at rest.
    pub moment: Option<&'a Playhead>,
    /// Whether the ends of lease and fault can be pulled.
    pub has_handles: bool,
    /// The end that is being pulled, and the length that it stands for.
    pub held: Option<(Handle, Duration)>,
    /// The moments at which data is lost if the fault ends there.
    pub losses: &'a [Interval],
    /// What the last lane shows. `None`: the file or the e-mails that the run is told with.
    pub guards: Option<Resource>,
}

impl View<'_> {
    /// A whole run at rest, with nothing that can be pulled.
    pub fn still(width: f64, form: Form) -> View<'static> {
        View {
            width,
            form,
            other: None,
            difference: None,
            is_upper: false,
            axis: None,
            moment: None,
            has_handles: false,
            held: None,
            losses: &[],
            guards: None,
        }
    }
}

/// A finished picture.
#[derive(Clone, PartialEq, Debug)]
pub struct Picture {
    /// Its width, in pixels.
    pub width: f64,
    /// Its height, in pixels.
    pub height: f64,
    /// What to draw, in this order.
    pub shapes: Vec<Shape>,
    /// How time runs in it.
    pub axis: TimeAxis,
    /// Where the axis begins.
    pub left: f64,
    /// The lanes.
    pub lanes: Lanes,
    /// What can be pulled.
    pub grips: Vec<Grip>,
}

/// The axis of one run or several in a picture of some width.
pub fn axis(runs: &[&Run], width: f64, form: Form) -> TimeAxis {
    TimeAxis::new(runs, width - form.sizes().gutter - 2.0)
}

/// Draws a run, and the one that it is compared with: as a second storage if it differs in nothing
/// else, and otherwise as a second picture on the same axis.
pub fn draw(run: &Run, view: &View) -> Picture {
    match view.other.filter(|other| !has_same_clients(run, other)) {
        Some(other) => comparison::draw_both(run, other, view),
        None => draw_one(run, view),
    }
}

fn draw_one(run: &Run, view: &View) -> Picture {
    let mut drawing = Drawing::new(run, view);
    if view.guards.is_none() {
        drawing.draw_writes();
        drawing.draw_reads();
    }
    drawing.draw_names();
    drawing.draw_lock();
    drawing.draw_idle();
    drawing.draw_overlap();
    drawing.draw_clients();
    if run.is_veiled {
        drawing.draw_veil();
    } else {
        drawing.draw_storage();
    }
    drawing.draw_other_storage();
    drawing.draw_tears();
    drawing.draw_difference();
    drawing.draw_gap();
    drawing.draw_speech();
    let grips = drawing.draw_grips();
    // Words take what room there is left, the weightiest first.
    drawing.place_labels();
    drawing.draw_axis();
    drawing.draw_flag();
    drawing.draw_now();
    drawing.finish(grips)
}

/// What lies over what, from the bottom up.
#[derive(Clone, Copy, Debug)]
enum Layer {
    /// What lies behind everything else.
    Back,
    /// What travels between lanes.
    Wire,
    /// What lasts.
    Bar,
    /// What happens in a moment.
    Mark,
    /// Where time is torn out.
    Tear,
    /// Words, and the grounds behind them.
    Text,
    /// What must be seen.
    Top,
}

/// A picture in the making.
struct Drawing<'a> {
    run: &'a Run,
    view: &'a View<'a>,
    lanes: Lanes,
    axis: TimeAxis,
    /// The columns between which time runs.
    left: f64,
    right: f64,
    /// The size of the font.
    font: i32,
    space: FreeSpace,
    requests: Vec<(Priority, Request)>,
    /// The storage that stands above, while another one is drawn.
    above: Option<Lane>,
    layers: [Vec<Shape>; 7],
}

/// Which words get room first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    /// What went wrong, and the names without which no lane can be read.
    Harm,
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
    Spare,
}

/// Something that needs room.
enum Request {
    /// Words in or beside a lane.
    Label(Label),
    /// A pin below the lock that says what happened to the service.
    Pin(ServiceFault),
    /// What a client says.
    Speech(Speech),
    /// An arrow that gives way to words.
    Arrow(SpareArrow),
}
