//! An 8- to 14-second animation of a run: its keyframes, captions and playback timing.
//!
//! `keyframes` selects keyframes from the run's annotated events, and `timing` schedules them.

mod keyframes;
mod timing;

pub(super) use keyframes::select_keyframes;
use locksim_analysis::Run;
use locksim_analysis::snapshot::Moment;
use locksim_model::{ClientId, Time};
use locksim_params::QuizSubject;

use super::axis::TimeAxis;
use super::geometry::Within as _;

/// An event that the animation of a run stops at and describes with a caption.
#[derive(Clone, PartialEq, Debug)]
pub struct Keyframe {
    /// The simulation time of the event.
    pub at: Time,
    /// The kind of event.
    pub kind: KeyframeKind,
    /// The caption shown after the event.
    pub caption: String,
    /// The caption shown while a write is in flight, if its flight is long enough to read one.
    pub in_flight_caption: Option<String>,
    /// The client involved, if any.
    pub client: Option<ClientId>,
    /// The index of the event, if the caption is about one.
    pub(super) event: Option<usize>,
    /// The first event that the caption does not cover, if that precedes the next keyframe's.
    pending_event: Option<usize>,
    /// The start of the simulation interval `from..to`, which playback skips while it shows this
    /// keyframe.
    from: Time,
    pub(super) to: Time,
    /// The message to animate while simulation time is stopped.
    message: Option<InFlightMessage>,
    /// The keyframe's importance. If the animation is too long, the least important keyframes are
    /// dropped.
    importance: Importance,
    /// Whether playback stays on this keyframe longer than usual.
    is_highlighted: bool,
    /// Whether a client acquires the lock because the previous holder lost it.
    follows_lock_loss: bool,
    /// The minimum time to show the caption, in milliseconds.
    min_caption_ms: f64,
    /// The playback time at which the keyframe starts, in milliseconds.
    start_ms: f64,
    /// The time spent moving the playhead to the event, in milliseconds.
    advance_ms: f64,
    /// The time spent animating the message, in milliseconds.
    flight_ms: f64,
    /// The time spent standing still afterward, so that the user can read the caption, in
    /// milliseconds.
    dwell_ms: f64,
    /// The simulation time from which the playhead starts moving toward the event.
    advance_from: Time,
}

/// The kind of event that a keyframe shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum KeyframeKind {
    /// The start of the animation, before any event.
    Intro,
    /// A client acquires the lock.
    Grant,
    /// A lease expires.
    LeaseExpiry,
    /// A fault occurs.
    Fault,
    /// Any other client event.
    Client,
    /// Storage accepts a write.
    Write,
    /// A client acquires the lock and writes. Several consecutive tenures may share one keyframe.
    Tenure,
    /// A write is lost, or an email is sent twice.
    Loss,
    /// Storage rejects a write.
    Rejection,
    /// A client never acquires the lock.
    NeverAcquired,
}

/// The importance of a keyframe, which decides whether it is dropped from a long animation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Importance {
    Minor,
    Normal,
    Major,
}

/// A message that is animated while simulation time is stopped.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InFlightMessage {
    /// The client that sends or receives the message.
    pub client: ClientId,
    /// Whether the message is a lock grant rather than a write to storage.
    pub is_grant: bool,
    /// The token or version shown on the message.
    pub label: String,
}

/// The state of the animation at one playback position.
#[derive(Clone, PartialEq, Debug)]
pub struct Playhead {
    /// How far the run has come. An event is pending while the captions rest on a keyframe.
    pub now: Moment,
    /// The index of the current keyframe.
    pub keyframe: usize,
    /// The current caption.
    pub caption: String,
    /// Whether the current keyframe is the intro.
    pub is_intro: bool,
    /// Whether the caption describes a lost update or a duplicate email.
    pub describes_loss: bool,
    /// The message in flight and its progress, from 0 to 1.
    pub message: Option<(InFlightMessage, f64)>,
    /// The progress of the visual effect for the latest lost or rejected write, from 0 to 1.
    pub impact_progress: f64,
    /// The region to hide during a quiz.
    pub mask: Option<AnswerMask>,
    /// Whether the reader has yet to resume client A, so that the rest of the run is undecided.
    pub is_live: bool,
}

impl Playhead {
    /// Creates a playhead that rests at `now`, without a message or an effect.
    pub(super) fn new(now: Time, caption: String) -> Playhead {
        Playhead {
            now: now.into(),
            keyframe: 0,
            caption,
            is_intro: false,
            describes_loss: false,
            message: None,
            impact_progress: 1.0,
            mask: None,
            is_live: false,
        }
    }
}

/// The region of a diagram that is hidden because it shows the quiz answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AnswerMask {
    /// What the quiz asks about, which determines the lane that is hidden.
    pub subject: QuizSubject,
    /// The time at which the mask starts.
    pub from: Time,
}

/// The animation of a run, as a sequence of captioned keyframes.
#[derive(Clone, PartialEq, Debug)]
pub struct Story {
    /// The keyframes, starting with the intro.
    pub keyframes: Vec<Keyframe>,
    /// The playback duration, in milliseconds.
    pub duration_ms: f64,
}

/// The duration of a flight that no keyframe times, in milliseconds.
pub const FLIGHT_MS: f64 = 550.0;

/// The duration of the visual effect for a lost or rejected write, in milliseconds.
const IMPACT_MS: f64 = 720.0;

impl Story {
    /// Selects and schedules the keyframes of a run.
    pub fn new(run: &Run) -> Story {
        timing::schedule(run, keyframes::select_keyframes(run))
    }

    /// Returns the playhead after `elapsed_ms` of playback.
    ///
    /// The playhead's position is interpolated in pixels rather than in simulation time, so that it
    /// does not slow down at an axis break.
    pub fn playhead_at(&self, elapsed_ms: f64, axis: &TimeAxis) -> Playhead {
        let index = self.keyframe_at(elapsed_ms);
        let keyframe = &self.keyframes[index];
        let offset_ms = elapsed_ms - keyframe.start_ms;
        let between = |from: Time, to: Time, progress: f64| {
            let (from, to) = (axis.x(from), axis.x(to));
            axis.time(from + (to - from) * progress)
        };
        let at = |now: Time, caption: &str| Playhead {
            keyframe: index,
            is_intro: keyframe.kind == KeyframeKind::Intro,
            ..Playhead::new(now, caption.into())
        };
        // A caption states a result, so the previous one stays until that result is visible.
        let previous = &self.keyframes[index.saturating_sub(1)].caption;
        if offset_ms < keyframe.advance_ms {
            let progress = ease(offset_ms / keyframe.advance_ms);
            return at(between(keyframe.advance_from, keyframe.from, progress), previous);
        }
        let offset_ms = offset_ms - keyframe.advance_ms;
        if offset_ms < keyframe.flight_ms
            && let Some(message) = &keyframe.message
        {
            let progress = offset_ms / keyframe.flight_ms;
            let progress =
                if keyframe.is_loss_or_rejection() { progress * progress } else { ease(progress) };
            let caption = match &keyframe.in_flight_caption {
                Some(caption) => caption,
                // A grant takes effect when it is sent, and a write when it arrives.
                None if message.is_grant => &keyframe.caption,
                None => previous,
            };
            let message = Some((message.clone(), progress));
            return Playhead { message, ..at(keyframe.from.max(keyframe.advance_from), caption) };
        }
        let offset_ms = offset_ms - keyframe.flight_ms;
        let is_last = index + 1 == self.keyframes.len();
        let outro_progress =
            if is_last { ease(((offset_ms - 350.0) / 600.0).within(0.0, 1.0)) } else { 0.0 };
        let impact_progress =
            if keyframe.is_loss_or_rejection() { (offset_ms / IMPACT_MS).min(1.0) } else { 1.0 };
        let next_event = self.keyframes.get(index + 1).and_then(|next| next.event);
        let pending_event =
            keyframe.pending_event.or(next_event.filter(|_| next_event > keyframe.event));
        let time = between(keyframe.to.max(keyframe.advance_from), axis.end(), outro_progress);
        Playhead {
            now: Moment { at: time, pending_event },
            describes_loss: keyframe.kind == KeyframeKind::Loss,
            impact_progress,
            ..at(time, &keyframe.caption)
        }
    }

    /// Returns the playback time at which keyframe `index` is fully shown, in milliseconds.
    pub fn keyframe_shown_ms(&self, index: usize) -> f64 {
        let is_last = index + 1 >= self.keyframes.len();
        self.keyframes.get(index).map_or(self.duration_ms, |keyframe| {
            let shown =
                if is_last { keyframe.dwell_ms.min(340.0) } else { keyframe.dwell_ms * 0.99 };
            keyframe.start_ms + keyframe.advance_ms + keyframe.flight_ms + shown
        })
    }

    /// Returns the index of the first keyframe whose caption does not appear in `earlier`. If there
    /// is none, returns the index of the keyframe after the intro.
    pub fn first_new_keyframe(&self, earlier: &Story) -> usize {
        let is_new = |keyframe: &Keyframe| {
            earlier.keyframes.iter().all(|known| known.caption != keyframe.caption)
        };
        let first = self.keyframes.iter().position(is_new);
        first.unwrap_or(1).min(self.keyframes.len() - 1)
    }

    /// Returns the playback time of the first lost or rejected write in milliseconds, or 0 if there
    /// is none.
    pub fn decisive_keyframe_ms(&self) -> f64 {
        let decisive =
            self.keyframes.iter().skip(2).find(|keyframe| keyframe.is_loss_or_rejection());
        decisive.map_or(0.0, |keyframe| keyframe.start_ms)
    }

    /// Returns the playback time of the first fault in milliseconds, or 0 if there is none.
    pub fn first_fault_ms(&self) -> f64 {
        let fault = self.keyframes.iter().find(|keyframe| keyframe.kind == KeyframeKind::Fault);
        fault.map_or(0.0, |keyframe| keyframe.start_ms)
    }

    /// Returns the playback time just before the first lease expires, in milliseconds, or else that
    /// of the first fault.
    pub fn before_expiry_ms(&self) -> f64 {
        let expiry =
            self.keyframes.iter().find(|keyframe| keyframe.kind == KeyframeKind::LeaseExpiry);
        expiry.map_or_else(|| self.first_fault_ms(), |keyframe| keyframe.start_ms)
    }

    /// Returns the playback time at which the animation reaches a moment, in milliseconds.
    pub fn ms_to_reach(&self, moment: impl Into<Moment>, axis: &TimeAxis) -> f64 {
        let Moment { at, pending_event } = moment.into();
        let is_early = |Playhead { now, .. }| {
            now.at < at
                || now.at == at && now.pending_event.is_some() && now.pending_event < pending_event
        };
        let mut elapsed_ms = 0.0;
        while elapsed_ms < self.duration_ms - 20.0 && is_early(self.playhead_at(elapsed_ms, axis)) {
            elapsed_ms += 20.0;
        }
        (elapsed_ms + 1.0).min(self.duration_ms - 1.0)
    }

    /// Returns how long the animation can play without revealing any event at or after simulation
    /// time `at`, in milliseconds.
    pub fn ms_before_reveal(&self, at: Time, axis: &TimeAxis) -> f64 {
        let first = self.keyframes.iter().skip(1).find(|keyframe| keyframe.at >= at);
        first
            .map_or(self.duration_ms, |keyframe| keyframe.start_ms + keyframe.advance_ms)
            .min(self.ms_to_reach(at, axis))
    }

    /// Returns the index of the keyframe that is playing after `elapsed_ms`.
    pub fn keyframe_at(&self, elapsed_ms: f64) -> usize {
        self.keyframes.iter().rposition(|keyframe| keyframe.start_ms <= elapsed_ms).unwrap_or(0)
    }
}

impl Keyframe {
    /// Returns the playback time at which the keyframe starts, in milliseconds.
    pub fn start_ms(&self) -> f64 {
        self.start_ms
    }

    /// Returns whether the keyframe shows a lost update, a duplicate email or a rejected write.
    pub(crate) fn is_loss_or_rejection(&self) -> bool {
        matches!(self.kind, KeyframeKind::Loss | KeyframeKind::Rejection)
    }
}

/// Maps linear progress, from 0 to 1, to a movement that starts and ends slowly.
pub fn ease(progress: f64) -> f64 {
    if progress < 0.5 {
        2.0 * progress * progress
    } else {
        1.0 - (2.0 - 2.0 * progress).powi(2) / 2.0
    }
}
