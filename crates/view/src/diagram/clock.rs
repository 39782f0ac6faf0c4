//! How long a caption takes to read, and the clock that lets it stay for that long.

use std::mem;
use std::ops::Range;

/// The reading time of one character, in milliseconds. Subtitles for adults stop at this rate, which
/// is about 17 characters per second.
const CHARACTER_MS: f64 = 60.0;

/// The reading time of the shortest caption, in milliseconds.
const MIN_READING_MS: f64 = 1_500.0;

/// The time that a reader gets to look at the picture of a step or a new concept, in milliseconds.
pub(super) const LOOKING_MS: f64 = 1_000.0;

/// Returns how long `caption` takes to read, in milliseconds.
pub fn reading_ms(caption: &str) -> f64 {
    (CHARACTER_MS * caption.chars().count() as f64).max(MIN_READING_MS)
}

/// The picture that stands for a part of playback if motion is reduced.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Still {
    /// The playback time at which the part begins.
    pub from_ms: f64,
    /// The position of its picture.
    pub position_ms: f64,
}

/// Turns the time that passes into positions of playback. All times are in milliseconds.
///
/// The time can begin before the first position and end after the last. The picture then stands
/// still, so that a caption of which playback has only a part can be read.
#[derive(Clone, PartialEq, Debug)]
pub struct PlaybackClock {
    /// The stills in order of time. Each caption begins with one.
    stills: Vec<Still>,
    /// The time from now to the end.
    time_ms: Range<f64>,
    /// The first and the last position.
    positions_ms: Range<f64>,
    /// Whether the current frame is the first of a still.
    is_first_frame: bool,
    /// What is left of the time for an introduction, before which the other time does not pass.
    introduction_ms: f64,
}

impl PlaybackClock {
    pub(super) fn new(
        stills: Vec<Still>,
        time_ms: Range<f64>,
        positions_ms: Range<f64>,
    ) -> PlaybackClock {
        PlaybackClock { stills, time_ms, positions_ms, is_first_frame: true, introduction_ms: 0.0 }
    }

    /// Returns the clock that first stands still until `introduction` has been read, and its
    /// picture looked at.
    #[must_use]
    pub fn with_introduction(self, introduction: &str) -> PlaybackClock {
        PlaybackClock { introduction_ms: reading_ms(introduction) + LOOKING_MS, ..self }
    }

    /// Returns whether an introduction has yet to be read.
    pub fn is_introducing(&self) -> bool {
        self.introduction_ms > 0.0
    }

    /// Lets a frame's time pass. A caption's time starts after the frame that draws it, so that it
    /// loses none, however the frames fall and however long that takes.
    pub fn tick(&mut self, frame_ms: f64) {
        if mem::take(&mut self.is_first_frame) {
            return;
        }
        if self.is_introducing() {
            self.introduction_ms -= frame_ms;
            self.is_first_frame = !self.is_introducing();
            return;
        }
        let now_ms = &mut self.time_ms.start;
        let next = self.stills.iter().find(|still| still.from_ms > *now_ms);
        let next_ms = next.map_or(f64::INFINITY, |next| next.from_ms);
        *now_ms = (*now_ms + frame_ms).min(next_ms);
        self.is_first_frame = *now_ms == next_ms;
    }

    /// Returns the position to show.
    pub fn position_ms(&self, reduces_motion: bool) -> f64 {
        let now_ms = self.time_ms.start;
        let position_ms = if reduces_motion {
            let still = self.stills.iter().rfind(|still| still.from_ms <= now_ms);
            still.map_or(now_ms, |still| still.position_ms)
        } else {
            now_ms
        };
        position_ms.max(self.positions_ms.start).min(self.positions_ms.end)
    }

    /// Returns whether the last caption has had its time.
    pub fn has_ended(&self) -> bool {
        self.time_ms.is_empty()
    }

    /// Goes back to the very beginning.
    pub fn rewind(&mut self) {
        self.time_ms.start = 0.0;
        self.positions_ms.start = 0.0;
        self.is_first_frame = true;
    }
}
