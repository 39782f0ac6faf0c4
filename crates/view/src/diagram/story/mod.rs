//! A run told in 8 to 14 seconds: its turning points, what is said at each, and how time passes.
//!
//! `beats` chooses the turning points among the moments of the run, and `timing` gives each its time.

mod keyframes;
mod timing;

use locksim_analysis::Run;
use locksim_model::{ClientId, Time};
use locksim_params::QuizSubject;

use super::axis::TimeAxis;

/// A turning point.
#[derive(Clone, PartialEq, Debug)]
pub struct Keyframe {
    /// When it happens.
    pub at: Time,
    /// What it is about.
    pub kind: KeyframeKind,
    /// What is said when it has happened.
    pub caption: String,
    /// What is said while its message is on its way, if not the caption.
    pub in_flight_caption: Option<String>,
    /// Who is in it.
    pub client: Option<ClientId>,
    /// From when to when time stands still for it.
    from: Time,
    to: Time,
    /// A message that travels meanwhile.
    message: Option<InFlightMessage>,
    /// How much it matters: of a long story, those that matter little are left out.
    importance: Importance,
    /// Whether it is worth a longer look.
    is_highlighted: bool,
    /// Whether a client gets the lock because the one before has lost it.
    follows_lock_loss: bool,
    /// For how long its caption has to stay, in milliseconds.
    min_caption_ms: f64,
    /// When it begins, and for how long time runs, the message flies, and one can read. All in
    /// milliseconds of the story.
    start_ms: f64,
    advance_ms: f64,
    flight_ms: f64,
    dwell_ms: f64,
    /// From when on time runs before it.
    advance_from: Time,
}

/// What a turning point is about.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum KeyframeKind {
    /// Nothing has happened yet.
    Intro,
    /// A client gets the lock.
    Grant,
    /// A lease is over.
    LeaseExpiry,
    /// Something fails.
    Fault,
    /// Anything else that a client does or learns.
    Client,
    /// Data is saved.
    Write,
    /// One or more clients have got the lock in turn, and saved their data.
    Tenure,
    /// Data is lost, or an e-mail is sent twice.
    Loss,
    /// A write is refused.
    Rejection,
    /// Somebody never gets the lock.
    NeverAcquired,
}

/// How much a turning point matters.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Importance {
    Minor,
    Normal,
    Major,
}

/// A message that travels while time stands still.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InFlightMessage {
    /// The client that sends or gets it.
    pub client: ClientId,
    /// Whether it brings the lock; otherwise it takes data to the storage.
    pub is_grant: bool,
    /// The number on it.
    pub label: String,
}

/// What there is to see at a moment of the story.
#[derive(Clone, PartialEq, Debug)]
pub struct Playhead {
    /// The moment of the run.
    pub now: Time,
    /// The place of the turning point in the story.
    pub keyframe: usize,
    /// What is said.
    pub caption: String,
    /// Whether nothing has happened yet.
    pub is_intro: bool,
    /// Whether the caption tells of lost data, or of a duplicate.
    pub describes_loss: bool,
    /// A message on its way, and how much of its way lies behind it, from 0 to 1.
    pub message: Option<(InFlightMessage, f64)>,
    /// How far the data that was hit last has fallen apart, from 0 to 1.
    pub impact_progress: f64,
    /// What is left open, if something is asked.
    pub mask: Option<AnswerMask>,
}

/// What a picture leaves open.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AnswerMask {
    /// The lane with the gap.
    pub subject: QuizSubject,
    /// When it begins.
    pub from: Time,
}

/// A run as it is told.
#[derive(Clone, PartialEq, Debug)]
pub struct Story {
    /// The turning points, of which the first is the beginning.
    pub keyframes: Vec<Keyframe>,
    /// How long it takes, in milliseconds.
    pub duration_ms: f64,
}

/// How long data that is hit takes to fall apart, in milliseconds.
const IMPACT_MS: f64 = 720.0;

impl Story {
    /// Finds the turning points of a run, and gives each its time.
    pub fn new(run: &Run) -> Story {
        timing::schedule(run, keyframes::select_keyframes(run))
    }

    /// What there is to see after so many milliseconds. Time runs evenly along the axis of the
    /// picture, torn or not.
    pub fn playhead_at(&self, after: f64, axis: &TimeAxis) -> Playhead {
        let index = self.keyframes.iter().rposition(|beat| beat.start_ms <= after).unwrap_or(0);
        let beat = &self.keyframes[index];
        let since = after - beat.start_ms;
        let between = |from: Time, to: Time, part: f64| {
            let (from, to) = (axis.x(from), axis.x(to));
            axis.time(from + (to - from) * part)
        };
        let at = |now: Time| Playhead {
            now,
            keyframe: index,
            caption: beat.caption.clone(),
            is_intro: beat.kind == KeyframeKind::Intro,
            describes_loss: beat.kind == KeyframeKind::Loss,
            message: None,
            impact_progress: 1.0,
            mask: None,
        };
        if since < beat.advance_ms {
            // On the way there, the last caption still holds.
            let caption = self.keyframes[index.saturating_sub(1)].caption.clone();
            return Playhead {
                caption,
                describes_loss: false,
                ..at(between(beat.advance_from, beat.from, ease(since / beat.advance_ms)))
            };
        }
        let since = since - beat.advance_ms;
        if since < beat.flight_ms
            && let Some(message) = &beat.message
        {
            let part = since / beat.flight_ms;
            let part = if beat.is_loss_or_rejection() { part * part } else { ease(part) };
            let caption = beat.in_flight_caption.as_ref().unwrap_or(&beat.caption).clone();
            let message = Some((message.clone(), part));
            let describes_loss =
                beat.kind == KeyframeKind::Loss && beat.in_flight_caption.is_none();
            return Playhead {
                caption,
                message,
                describes_loss,
                ..at(beat.from.max(beat.advance_from))
            };
        }
        let since = since - beat.flight_ms;
        let is_last = index + 1 == self.keyframes.len();
        let rest = if is_last { ease(((since - 350.0) / 600.0).clamp(0.0, 1.0)) } else { 0.0 };
        let impact_progress =
            if beat.is_loss_or_rejection() { (since / IMPACT_MS).min(1.0) } else { 1.0 };
        Playhead {
            impact_progress,
            ..at(between(beat.to.max(beat.advance_from), axis.end(), rest))
        }
    }

    /// After how many milliseconds all of a turning point can be seen.
    pub fn keyframe_shown_ms(&self, beat: usize) -> f64 {
        let is_last = beat + 1 >= self.keyframes.len();
        self.keyframes.get(beat).map_or(self.duration_ms, |beat| {
            let shown = if is_last { beat.dwell_ms.min(340.0) } else { beat.dwell_ms * 0.99 };
            beat.start_ms + beat.advance_ms + beat.flight_ms + shown
        })
    }

    /// The first turning point that an earlier story does not have. If there is none,
    /// the first after the beginning.
    pub fn first_new_keyframe(&self, earlier: &Story) -> usize {
        let is_news =
            |beat: &Keyframe| earlier.keyframes.iter().all(|known| known.caption != beat.caption);
        let first = self.keyframes.iter().position(is_news);
        first.unwrap_or(1).min(self.keyframes.len() - 1)
    }

    /// After how many milliseconds the decisive turn begins.
    pub fn decisive_keyframe_ms(&self) -> f64 {
        let decisive = self.keyframes.iter().skip(2).find(|beat| beat.is_loss_or_rejection());
        decisive.map_or(0.0, |beat| beat.start_ms)
    }

    /// After how many milliseconds the story has come to a moment of the run.
    pub fn ms_to_reach(&self, at: Time, axis: &TimeAxis) -> f64 {
        let mut after = 0.0;
        while after < self.duration_ms - 20.0 && self.playhead_at(after, axis).now < at {
            after += 20.0;
        }
        (after + 1.0).min(self.duration_ms - 1.0)
    }

    /// For how many milliseconds the story says and shows nothing of a moment, or of a later one.
    pub fn ms_before_reveal(&self, at: Time, axis: &TimeAxis) -> f64 {
        let first = self.keyframes.iter().skip(1).find(|beat| beat.at >= at);
        first
            .map_or(self.duration_ms, |beat| beat.start_ms + beat.advance_ms)
            .min(self.ms_to_reach(at, axis))
    }

    /// How many turning points have been told after so many milliseconds, with a part of the
    /// present one.
    pub fn keyframe_progress(&self, after: f64) -> f64 {
        let index = self.keyframes.iter().rposition(|beat| beat.start_ms <= after).unwrap_or(0);
        let part = self.keyframes.get(index).map_or(0.0, |beat| {
            ((after - beat.start_ms) / (beat.advance_ms + beat.flight_ms + beat.dwell_ms))
                .clamp(0.0, 1.0)
        });
        index as f64 + part
    }
}

impl Keyframe {
    /// When it begins, in milliseconds of the story.
    pub fn start_ms(&self) -> f64 {
        self.start_ms
    }

    /// Whether data is lost, or a write is refused.
    pub(crate) fn is_loss_or_rejection(&self) -> bool {
        matches!(self.kind, KeyframeKind::Loss | KeyframeKind::Rejection)
    }
}

fn ease(part: f64) -> f64 {
    if part < 0.5 { 2.0 * part * part } else { 1.0 - (2.0 - 2.0 * part).powi(2) / 2.0 }
}
