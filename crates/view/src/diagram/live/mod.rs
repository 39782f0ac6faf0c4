//! The clock and the captions of a live run, whose faults the reader starts and ends.
//!
//! The page shows the stand-in of an [`OpenRun`] up to the playhead. A [`Story`](super::Story) cannot pace
//! that, since its timing depends on how the run ends. `pause` paces *Pause A yourself*, and `played`
//! what follows an action. They are apart so that the first download does without the second.

mod cues;
mod pause;
mod played;
mod stop;

use cues::Cue;
use locksim_analysis::Run;
use locksim_analysis::live::{OpenRun, pause_until};
use locksim_analysis::snapshot::Moment;
use locksim_model::{Duration, Time};
use locksim_params::Resolved;
pub use pause::{can_pause, has_pause, invites_longer_pause};
pub use played::Occasion;

use super::axis::TimeAxis;
use super::clock::{PlaybackClock, Still};
use super::story::Playhead;

/// The time that the axis of a live run covers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Horizon {
    /// Up to this time, at one scale.
    Linear(Time),
    /// Up to this time, with breaks where nothing happens.
    Fitted(Time),
}

impl Horizon {
    /// Returns the axis for `run` that is `width` pixels wide.
    pub fn axis(self, run: &Run, width: f64) -> TimeAxis {
        match self {
            Horizon::Linear(end) => TimeAxis::linear(end, width),
            Horizon::Fitted(end) => TimeAxis::up_to(run, end, width),
        }
    }
}

/// An open run with its pace. Playback times are in milliseconds from its first caption.
#[derive(Clone, PartialEq, Debug)]
pub struct LiveRun {
    /// The run as far as the reader has decided it.
    pub open: OpenRun,
    /// The cues in order of time, up to where the clock stops. There is at least one.
    cues: Vec<Cue>,
    /// What the time axis covers.
    pub horizon: Horizon,
    /// The playback time of the latest action, from which the clock runs on.
    pub start_ms: f64,
    /// The playback time at which the clock stops.
    pub duration_ms: f64,
}

impl LiveRun {
    /// Returns the cues that the clock has reached. There is at least one.
    fn reached(&self, elapsed_ms: f64) -> &[Cue] {
        &self.cues[..self.cues.partition_point(|cue| cue.ms <= elapsed_ms).max(1)]
    }

    /// Returns the simulation time after `elapsed_ms`.
    pub fn time_at(&self, elapsed_ms: f64) -> Time {
        let index = self.reached(elapsed_ms).len();
        let last = &self.cues[index - 1];
        self.cues.get(index).map_or(last.at, |next| {
            let progress = (elapsed_ms - last.ms) / (next.ms - last.ms);
            let micros = next.at.since(last.at).as_micros() as f64;
            last.at + Duration::from_micros((micros * progress) as u64)
        })
    }

    /// Returns the playback time at which the clock shows `at`, or else where it starts or stops.
    pub fn ms_at(&self, at: Time) -> f64 {
        let index = self.cues.partition_point(|cue| cue.at <= at).max(1);
        let last = &self.cues[index - 1];
        self.cues.get(index).map_or(last.ms, |next| {
            let [part, whole] = [at, next.at].map(|time| time.since(last.at).as_micros() as f64);
            last.ms + (next.ms - last.ms) * part / whole.max(1.0)
        })
    }

    /// Returns the playhead after `elapsed_ms`.
    pub fn playhead_at(&self, elapsed_ms: f64) -> Playhead {
        let reached = self.reached(elapsed_ms);
        let caption = reached.iter().rev().find_map(|cue| cue.caption.clone());
        let playhead = Playhead::new(self.time_at(elapsed_ms), caption.unwrap_or_default());
        let pending_event = self.cues.get(reached.len()).and_then(|next| next.event);
        let live_until = self.cues.last().map(|stop| stop.at);
        Playhead { live_until, now: Moment { pending_event, ..playhead.now }, ..playhead }
    }

    /// Returns the clock that runs on from `from_ms`. If motion is reduced, it shows only the events.
    pub fn clock(&self, from_ms: f64) -> PlaybackClock {
        let still = |cue: &Cue| Still { from_ms: cue.ms, position_ms: cue.ms };
        PlaybackClock::new(
            self.cues.iter().map(still).collect(),
            from_ms..f64::INFINITY,
            from_ms..self.duration_ms,
        )
    }

    /// Returns the playback time of the caption that is `count` captions from the one at `elapsed_ms`, or
    /// else that of the first or the last.
    pub fn step(&self, elapsed_ms: f64, count: isize) -> f64 {
        let captioned = self.cues.iter().filter(|cue| cue.caption.is_some());
        let shown = captioned.clone().filter(|cue| cue.ms <= elapsed_ms).count();
        let target = shown.saturating_add_signed(count).max(1);
        captioned.take(target).last().map_or(0.0, |cue| cue.ms)
    }

    /// Returns the playback time of the first event at or after `at`, or infinity if the clock stops
    /// before that.
    pub fn ms_to_reach(&self, at: Time) -> f64 {
        self.cues.iter().find(|cue| cue.at >= at).map_or(f64::INFINITY, |cue| cue.ms)
    }

    /// Returns the duration that a press after `elapsed_ms` gives the pause of a scenario.
    pub fn pause_at(&self, elapsed_ms: f64) -> Duration {
        pause_until(self.cues[0].at, self.time_at(elapsed_ms))
    }

    /// Returns the finished run in which the open faults end where the clock stops. `run` is the
    /// stand-in's.
    pub fn finished(&self, run: &Run) -> Resolved {
        self.open.ended_after(run, self.time_at(self.duration_ms))
    }
}
