//! A run told in 8 to 14 seconds: its turning points, what is said at each, and how time passes.
//!
//! `beats` chooses the turning points among the moments of the run, and `timing` gives each its time.

mod beats;
mod timing;

use locksim_analysis::Run;
use locksim_model::{ClientId, Time};
use locksim_params::Subject;

use super::axis::TimeAxis;

/// A turning point.
#[derive(Clone, PartialEq, Debug)]
pub struct Beat {
    /// When it happens.
    pub at: Time,
    /// What it is about.
    pub kind: BeatKind,
    /// What is said when it has happened.
    pub caption: String,
    /// What is said while its message is on its way, if not the caption.
    pub before: Option<String>,
    /// Who is in it.
    pub client: Option<ClientId>,
    /// From when to when time stands still for it.
    from: Time,
    to: Time,
    /// A message that travels meanwhile.
    message: Option<Message>,
    /// How much it matters: of a long story, those that matter little are left out.
    weight: Weight,
    /// Whether it is worth a longer look.
    is_key: bool,
    /// Whether a client gets the lock because the one before has lost it.
    is_consequence: bool,
    /// For how long its caption has to stay, in milliseconds.
    least: f64,
    /// When it begins, and for how long time runs, the message flies, and one can read. All in
    /// milliseconds of the story.
    start: f64,
    travel: f64,
    flight: f64,
    pause: f64,
    /// From when on time runs before it.
    since: Time,
}

/// What a turning point is about.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BeatKind {
    /// Nothing has happened yet.
    Intro,
    /// A client gets the lock.
    Grant,
    /// A lease is over.
    End,
    /// Something fails.
    Fault,
    /// Anything else that a client does or learns.
    Client,
    /// Data is saved.
    Write,
    /// One or more clients have got the lock in turn, and saved their data.
    Turn,
    /// Data is lost, or an e-mail is sent twice.
    Loss,
    /// A write is refused.
    Refusal,
    /// Somebody never gets the lock.
    Never,
}

/// How much a turning point matters.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Weight {
    Minor,
    Usual,
    Great,
}

/// A message that travels while time stands still.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Message {
    /// The client that sends or gets it.
    pub client: ClientId,
    /// Whether it brings the lock; otherwise it takes data to the storage.
    pub is_grant: bool,
    /// The number on it.
    pub carries: String,
}

/// What there is to see at a moment of the story.
#[derive(Clone, PartialEq, Debug)]
pub struct Playhead {
    /// The moment of the run.
    pub now: Time,
    /// The place of the turning point in the story.
    pub beat: usize,
    /// What is said.
    pub caption: String,
    /// Whether nothing has happened yet.
    pub is_intro: bool,
    /// Whether the caption tells of lost data, or of a duplicate.
    pub tells_loss: bool,
    /// A message on its way, and how much of its way lies behind it, from 0 to 1.
    pub message: Option<(Message, f64)>,
    /// How far the data that was hit last has fallen apart, from 0 to 1.
    pub impact: f64,
    /// What is left open, if something is asked.
    pub gap: Option<Gap>,
}

/// What a picture leaves open.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Gap {
    /// The lane with the gap.
    pub subject: Subject,
    /// When it begins.
    pub from: Time,
}

/// A run as it is told.
#[derive(Clone, PartialEq, Debug)]
pub struct Story {
    /// The turning points, of which the first is the beginning.
    pub beats: Vec<Beat>,
    /// How long it takes, in milliseconds.
    pub length: f64,
}

/// How long data that is hit takes to fall apart, in milliseconds.
const IMPACT: f64 = 720.0;

impl Story {
    /// Finds the turning points of a run, and gives each its time.
    pub fn new(run: &Run) -> Story {
        timing::tell(run, beats::beats(run))
    }

    /// What there is to see after so many milliseconds. Time runs evenly along the axis of the
    /// picture, torn or not.
    pub fn moment(&self, after: f64, axis: &TimeAxis) -> Playhead {
        let index = self.beats.iter().rposition(|beat| beat.start <= after).unwrap_or(0);
        let beat = &self.beats[index];
        let since = after - beat.start;
        let between = |from: Time, to: Time, part: f64| {
            let (from, to) = (axis.x(from), axis.x(to));
            axis.time(from + (to - from) * part)
        };
        let at = |now: Time| Playhead {
            now,
            beat: index,
            caption: beat.caption.clone(),
            is_intro: beat.kind == BeatKind::Intro,
            tells_loss: beat.kind == BeatKind::Loss,
            message: None,
            impact: 1.0,
            gap: None,
        };
        if since < beat.travel {
            // On the way there, the last caption still holds.
            let caption = self.beats[index.saturating_sub(1)].caption.clone();
            return Playhead {
                caption,
                tells_loss: false,
                ..at(between(beat.since, beat.from, ease(since / beat.travel)))
            };
        }
        let since = since - beat.travel;
        if since < beat.flight
            && let Some(message) = &beat.message
        {
            let part = since / beat.flight;
            let part = if beat.is_hit() { part * part } else { ease(part) };
            let caption = beat.before.as_ref().unwrap_or(&beat.caption).clone();
            let message = Some((message.clone(), part));
            let tells_loss = beat.kind == BeatKind::Loss && beat.before.is_none();
            return Playhead { caption, message, tells_loss, ..at(beat.from.max(beat.since)) };
        }
        let since = since - beat.flight;
        let is_last = index + 1 == self.beats.len();
        let rest = if is_last { ease(((since - 350.0) / 600.0).clamp(0.0, 1.0)) } else { 0.0 };
        let impact = if beat.is_hit() { (since / IMPACT).min(1.0) } else { 1.0 };
        Playhead { impact, ..at(between(beat.to.max(beat.since), axis.end(), rest)) }
    }

    /// After how many milliseconds all of a turning point can be seen.
    pub fn after(&self, beat: usize) -> f64 {
        let is_last = beat + 1 >= self.beats.len();
        self.beats.get(beat).map_or(self.length, |beat| {
            let shown = if is_last { beat.pause.min(340.0) } else { beat.pause * 0.99 };
            beat.start + beat.travel + beat.flight + shown
        })
    }

    /// The first turning point that an earlier story does not have. If there is none,
    /// the first after the beginning.
    pub fn first_news(&self, earlier: &Story) -> usize {
        let is_news = |beat: &Beat| earlier.beats.iter().all(|known| known.caption != beat.caption);
        let first = self.beats.iter().position(is_news);
        first.unwrap_or(1).min(self.beats.len() - 1)
    }

    /// After how many milliseconds the decisive turn begins.
    pub fn decisive(&self) -> f64 {
        let decisive = self.beats.iter().skip(2).find(|beat| beat.is_hit());
        decisive.map_or(0.0, |beat| beat.start)
    }

    /// After how many milliseconds the story has come to a moment of the run.
    pub fn until(&self, at: Time, axis: &TimeAxis) -> f64 {
        let mut after = 0.0;
        while after < self.length - 20.0 && self.moment(after, axis).now < at {
            after += 20.0;
        }
        (after + 1.0).min(self.length - 1.0)
    }

    /// For how many milliseconds the story says and shows nothing of a moment, or of a later one.
    pub fn before(&self, at: Time, axis: &TimeAxis) -> f64 {
        let first = self.beats.iter().skip(1).find(|beat| beat.at >= at);
        first.map_or(self.length, |beat| beat.start + beat.travel).min(self.until(at, axis))
    }

    /// How many turning points have been told after so many milliseconds, with a part of the
    /// present one.
    pub fn told(&self, after: f64) -> f64 {
        let index = self.beats.iter().rposition(|beat| beat.start <= after).unwrap_or(0);
        let part = self.beats.get(index).map_or(0.0, |beat| {
            ((after - beat.start) / (beat.travel + beat.flight + beat.pause)).clamp(0.0, 1.0)
        });
        index as f64 + part
    }
}

impl Beat {
    /// When it begins, in milliseconds of the story.
    pub fn start(&self) -> f64 {
        self.start
    }

    /// Whether data is lost, or a write is refused.
    pub(crate) fn is_hit(&self) -> bool {
        matches!(self.kind, BeatKind::Loss | BeatKind::Refusal)
    }
}

fn ease(part: f64) -> f64 {
    if part < 0.5 { 2.0 * part * part } else { 1.0 - (2.0 - 2.0 * part).powi(2) / 2.0 }
}
