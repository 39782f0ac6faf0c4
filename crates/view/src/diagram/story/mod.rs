//! The animation of a run: its keyframes, captions and playback timing. It lasts as long as its
//! captions take to read, plus a second to look at each event that the verdict counts as a step.
//!
//! `keyframes` selects keyframes from the run's annotated events, and `timing` schedules them. A
//! caption states a result, so it appears with that result, and stays during the movement toward the
//! next one.

mod keyframes;
mod timing;

use std::ops::Range;

pub(super) use keyframes::all_keyframes;
pub use keyframes::select_keyframes;
use locksim_analysis::Run;
use locksim_analysis::snapshot::Moment;
use locksim_model::{ClientId, Time};
use locksim_params::QuizSubject;

use super::axis::TimeAxis;
use super::clock::{LOOKING_MS, PlaybackClock, Still, reading_ms};
use super::geometry::Within as _;
use crate::text::VerdictStep;

/// An event that the animation of a run stops at and describes with a caption.
#[derive(Clone, PartialEq, Debug)]
pub struct Keyframe {
    /// The simulation time of the event.
    pub at: Time,
    /// The kind of event.
    pub kind: KeyframeKind,
    /// The caption shown after the event.
    pub caption: String,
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
    /// Whether a client acquires the lock because the previous holder lost it.
    follows_lock_loss: bool,
    /// Whether it shows a numbered step of the verdict or introduces a concept, so that its picture
    /// has to be looked at.
    needs_look: bool,
    /// The playback time at which the movement toward the event starts, in milliseconds.
    start_ms: f64,
    /// The time spent moving the playhead to the event, in milliseconds.
    advance_ms: f64,
    /// The time spent animating the message, in milliseconds.
    flight_ms: f64,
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
    /// The index of the keyframe whose caption is shown.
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
    /// When the clock stops, if this is a live run. That is undecided from `now` on.
    pub live_until: Option<Time>,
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
            live_until: None,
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

/// The time after an event in which its visual effects end, such as the impact of a lost write, in
/// milliseconds.
const SETTLE_MS: f64 = 720.0;

/// The time in which the playhead moves from the last keyframe to the end, in milliseconds.
const OUTRO_MS: f64 = 600.0;

/// The step with which [`Story::ms_to_reach`] searches, in milliseconds.
const SEARCH_STEP_MS: f64 = 20.0;

/// The number of times that it halves the last step.
const BISECTIONS: usize = 24;

impl Story {
    /// Selects and schedules the keyframes of a run, whose verdict has these `steps`.
    pub fn new(run: &Run, steps: &[VerdictStep]) -> Story {
        timing::schedule(run, keyframes::select_keyframes(run), steps)
    }

    /// Returns the playhead for a `caption` that precedes the one at `elapsed_ms`. It rests at the
    /// keyframe before that one, so that no result appears without its own caption.
    pub fn introduction_at(&self, elapsed_ms: f64, caption: &str, axis: &TimeAxis) -> Playhead {
        let previous = &self.keyframes[self.keyframe_at(elapsed_ms).saturating_sub(1)];
        let playhead = self.playhead_at(previous.still_ms(), axis);
        Playhead { caption: caption.into(), describes_loss: false, ..playhead }
    }

    /// Returns the playhead after `elapsed_ms` of playback.
    ///
    /// The playhead's position is interpolated in pixels rather than in simulation time, so that it
    /// does not slow down at an axis break.
    pub fn playhead_at(&self, elapsed_ms: f64, axis: &TimeAxis) -> Playhead {
        let has_started = |keyframe: &Keyframe| keyframe.start_ms <= elapsed_ms;
        let index = self.keyframes.iter().rposition(has_started).unwrap_or(0);
        let keyframe = &self.keyframes[index];
        let offset_ms = elapsed_ms - keyframe.start_ms;
        let between = |from: Time, to: Time, progress: f64| {
            let from_x = axis.x(from);
            axis.time(from_x + (axis.x(to) - from_x) * progress)
        };
        let shown = self.keyframe_at(elapsed_ms);
        let at = |now: Time| Playhead {
            keyframe: shown,
            is_intro: keyframe.kind == KeyframeKind::Intro,
            describes_loss: self.keyframes[shown].kind == KeyframeKind::Loss,
            ..Playhead::new(now, self.keyframes[shown].caption.clone())
        };

        if offset_ms < keyframe.advance_ms {
            let progress = ease(offset_ms / keyframe.advance_ms);
            return at(between(keyframe.advance_from, keyframe.from, progress));
        }

        let offset_ms = offset_ms - keyframe.advance_ms;
        if offset_ms < keyframe.flight_ms
            && let Some(message) = &keyframe.message
        {
            let progress = offset_ms / keyframe.flight_ms;
            let progress =
                if keyframe.is_loss_or_rejection() { progress * progress } else { ease(progress) };
            let message = Some((message.clone(), progress));
            return Playhead { message, ..at(keyframe.from.max(keyframe.advance_from)) };
        }

        let offset_ms = offset_ms - keyframe.flight_ms;
        let outro_progress =
            ease((1.0 - (self.duration_ms - elapsed_ms) / OUTRO_MS).within(0.0, 1.0));
        let impact_progress =
            if keyframe.is_loss_or_rejection() { (offset_ms / SETTLE_MS).min(1.0) } else { 1.0 };
        let next_event = self.keyframes.get(index + 1).and_then(|next| next.event);
        let later_event = next_event.filter(|&next| keyframe.event.is_none_or(|own| next > own));
        let pending_event = keyframe.pending_event.or(later_event);
        let time = between(keyframe.to.max(keyframe.advance_from), axis.end(), outro_progress);
        Playhead { now: Moment { at: time, pending_event }, impact_progress, ..at(time) }
    }

    /// Returns the index of the keyframe whose caption is shown after `elapsed_ms`.
    pub fn keyframe_at(&self, elapsed_ms: f64) -> usize {
        self.keyframes.iter().rposition(|keyframe| keyframe.caption_ms() <= elapsed_ms).unwrap_or(0)
    }

    /// Returns the clock that plays the positions from `from_ms` to `limit_ms`, and shows each of
    /// their captions in full. The first has already been on screen for `shown_ms`.
    pub fn clock(&self, from_ms: f64, shown_ms: f64, limit_ms: f64) -> PlaybackClock {
        let still = |keyframe: &Keyframe| Still {
            from_ms: keyframe.caption_ms(),
            position_ms: keyframe.still_ms(),
        };
        let first = &self.keyframes[self.keyframe_at(from_ms)];
        let hidden = self.keyframes.get(self.keyframe_at(limit_ms) + 1);
        let now_ms = from_ms.min(first.caption_ms() + shown_ms);
        let end_ms = hidden.map_or(self.duration_ms, Keyframe::caption_ms);
        PlaybackClock::new(
            self.keyframes.iter().map(still).collect(),
            now_ms..end_ms,
            from_ms..limit_ms,
        )
    }

    /// Returns the positions from the start of the movement toward the next caption to where it
    /// waits with that caption, or `None` if there is none after `from_ms` and up to `limit_ms`.
    pub fn next_movement(&self, from_ms: f64, limit_ms: f64) -> Option<Range<f64>> {
        let next = self.keyframes.get(self.keyframe_at(from_ms) + 1)?;
        if next.caption_ms() <= limit_ms {
            Some(from_ms.max(next.start_ms)..next.still_ms().min(limit_ms))
        } else {
            None
        }
    }

    /// Returns the index of the keyframe before the first whose caption `earlier` does not have, or
    /// that of the intro.
    pub fn before_first_new(&self, earlier: &Story) -> usize {
        let is_new = |keyframe: &Keyframe| {
            earlier.keyframes.iter().all(|known| known.caption != keyframe.caption)
        };
        self.keyframes.iter().skip(1).position(is_new).unwrap_or(0)
    }

    /// Returns the index of the keyframe before the first lost or rejected write, or that of the intro.
    pub fn before_decisive_write(&self) -> usize {
        self.keyframes.iter().skip(1).position(Keyframe::is_loss_or_rejection).unwrap_or(0)
    }

    /// Returns the index of the keyframe of the first fault, or that of the intro.
    pub fn first_fault(&self) -> usize {
        self.keyframes.iter().position(|keyframe| keyframe.kind == KeyframeKind::Fault).unwrap_or(0)
    }

    /// Returns the index of the keyframe before the first lease expires, or else that of the first fault.
    pub fn before_expiry(&self) -> usize {
        let is_expiry = |keyframe: &Keyframe| keyframe.kind == KeyframeKind::LeaseExpiry;
        self.keyframes.iter().skip(1).position(is_expiry).unwrap_or_else(|| self.first_fault())
    }

    /// Returns the index of the first keyframe at or after `at`, or else that of the last.
    pub fn first_from(&self, at: Time) -> usize {
        self.keyframes
            .iter()
            .position(|keyframe| keyframe.at >= at)
            .unwrap_or(self.keyframes.len() - 1)
    }

    /// Returns the playback time at which the animation reaches a moment, in milliseconds.
    pub fn ms_to_reach(&self, moment: impl Into<Moment>, axis: &TimeAxis) -> f64 {
        let Moment { at, pending_event } = moment.into();
        let is_early = |Playhead { now, .. }| {
            now.at < at
                || (now.at == at
                    && now.pending_event.is_some()
                    && now.pending_event < pending_event)
        };
        let mut elapsed_ms = 0.0;
        while elapsed_ms < self.duration_ms - SEARCH_STEP_MS
            && is_early(self.playhead_at(elapsed_ms, axis))
        {
            elapsed_ms += SEARCH_STEP_MS;
        }
        let mut late_ms = (elapsed_ms + 1.0).min(self.duration_ms - 1.0);

        // At an axis break, the playhead passes seconds within one step.
        let late = self.playhead_at(late_ms, axis);
        if late.now.at > at {
            let mut early_ms = (elapsed_ms - SEARCH_STEP_MS).max(0.0);
            for _ in 0..BISECTIONS {
                let middle_ms = f64::midpoint(early_ms, late_ms);
                let middle = self.playhead_at(middle_ms, axis);
                // The playhead arrives at an event just before the caption of that event.
                let awaits_caption =
                    middle.keyframe < late.keyframe && self.keyframes[late.keyframe].at <= at;
                if awaits_caption || is_early(middle) {
                    early_ms = middle_ms;
                } else {
                    late_ms = middle_ms;
                }
            }
        }
        late_ms
    }

    /// Returns the last position that reveals no event at or after simulation time `at`, in
    /// milliseconds.
    pub fn ms_before_reveal(&self, at: Time, axis: &TimeAxis) -> f64 {
        let first = self.keyframes.iter().skip(1).find(|keyframe| keyframe.at >= at);
        let arrival_ms = first.map_or(self.duration_ms, |first| first.start_ms + first.advance_ms);
        (arrival_ms.min(self.ms_to_reach(at, axis) - SEARCH_STEP_MS) - 1.0).max(0.0)
    }
}

impl Keyframe {
    /// Returns the playback time at which the caption appears, in milliseconds.
    pub fn caption_ms(&self) -> f64 {
        self.start_ms + self.lead_ms()
    }

    /// Returns how long the caption stays at least, in milliseconds: until it has been read and, for
    /// a step or a new concept, until the picture has been looked at too.
    pub fn shortest_stay_ms(&self) -> f64 {
        reading_ms(&self.caption) + if self.needs_look { LOOKING_MS } else { 0.0 }
    }

    /// Returns the playback time from which nothing moves, in milliseconds.
    pub fn still_ms(&self) -> f64 {
        self.start_ms + self.advance_ms + self.flight_ms + SETTLE_MS
    }

    /// Returns how long the movement takes until the result is visible, in milliseconds. A grant
    /// takes effect when it is sent, and a write when it arrives.
    fn lead_ms(&self) -> f64 {
        let is_grant = self.message.as_ref().is_some_and(|message| message.is_grant);
        self.advance_ms + if is_grant { 0.0 } else { self.flight_ms }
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
