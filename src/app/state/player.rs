//! The playback position, and the animation that advances it.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use locksim_model::Time;
use locksim_view::diagram::live::LivePause;
use locksim_view::diagram::{Scene, Within as _};
use locksim_view::text::Verdict;

use crate::app::browser;

/// How long each keyframe is displayed if the user prefers reduced motion.
const KEYFRAME_DURATION: Duration = Duration::from_millis(2_200);

/// The maximum time that one animation frame advances playback, in milliseconds. This avoids a jump
/// when a background tab, which receives no frames, becomes visible again.
const MAX_FRAME_TIME: f64 = 60.0;

/// The playback state: position, speed and repeat mode.
#[derive(Clone, Copy)]
pub struct PlayerState {
    progress: RwSignal<Progress>,
    speed: StoredValue<f64>,
    repeats: StoredValue<bool>,
    generation: StoredValue<u32>,
}

/// A snapshot of the playback state.
#[derive(Clone, Default)]
pub struct Progress {
    /// The position in milliseconds of playback time, or `None` if the whole run is displayed.
    pub elapsed: Option<f64>,
    pub is_playing: bool,
    pub has_played: bool,
    /// A verdict to show instead of the run's own. It is cleared when the playback position
    /// changes.
    pub verdict_override: Option<Verdict>,
    /// The live pause, if it takes the place of the story.
    pub live: Option<LivePhase>,
    /// The time that the axis covers from the start of a live pause to the end of its playback.
    pub horizon: Option<Time>,
    /// Whether this run comes from a live pause that was too short to change the outcome.
    pub is_resumed_early: bool,
}

/// The progress of a live pause.
#[derive(Clone, PartialEq)]
pub enum LivePhase {
    /// The stand-in is being simulated.
    Preparing,
    /// Client A is paused in the stand-in.
    Paused(Arc<LivePause>),
    /// The playhead waits for the run that the reader's press has set.
    Resuming(Arc<LivePause>),
}

impl Progress {
    /// Returns whether the reader has paused client A, and has yet to resume it.
    pub fn awaits_resume(&self) -> bool {
        matches!(self.live, Some(LivePhase::Preparing | LivePhase::Paused(_)))
    }

    /// Returns the live pause that paces the playhead, if any.
    pub fn pace(&self) -> Option<&Arc<LivePause>> {
        match self.live.as_ref()? {
            LivePhase::Preparing => None,
            LivePhase::Paused(live) | LivePhase::Resuming(live) => Some(live),
        }
    }
}

impl PlayerState {
    pub fn new() -> PlayerState {
        PlayerState {
            progress: RwSignal::default(),
            speed: StoredValue::new(1.0),
            repeats: StoredValue::new(false),
            generation: StoredValue::new(0),
        }
    }

    pub fn progress(self) -> Progress {
        self.progress.get()
    }

    pub fn progress_untracked(self) -> Progress {
        self.progress.get_untracked()
    }

    /// Returns a counter that is incremented on every play, pause and seek. A running animation
    /// stops when the counter changes.
    pub fn generation(self) -> u32 {
        self.generation.get_value()
    }

    /// Returns the playback speed as a multiple of the normal speed.
    pub fn speed(self) -> f64 {
        self.speed.get_value()
    }

    /// Returns whether playback starts again when it reaches the end.
    pub fn repeats(self) -> bool {
        self.repeats.get_value()
    }

    /// Sets the playback speed as a multiple of the normal speed.
    pub fn set_speed(self, speed: f64) {
        self.speed.set_value(speed);
    }

    pub fn set_repeats(self, repeats: bool) {
        self.repeats.set_value(repeats);
    }

    pub fn show_whole_run(self) {
        self.stop_at(None);
    }

    /// Displays the whole of a run that has not been played yet.
    pub fn reset(self) {
        self.show_whole_run();
        self.progress.set(Progress::default());
    }

    /// Stops at the current position. A live pause has none in the story, and is canceled.
    pub fn pause(self) {
        let progress = self.progress_untracked();
        self.stop_at(progress.elapsed.filter(|_| progress.live.is_none()));
    }

    /// Stops at the current position, in a phase of a live pause.
    pub fn enter(self, phase: LivePhase) {
        self.stop_at(self.progress_untracked().elapsed);
        let mut progress = self.progress.write();
        progress.has_played |= matches!(phase, LivePhase::Resuming(_));
        progress.live = Some(phase);
    }

    /// Ends a live pause, if there is one, and displays the run in the URL.
    pub fn cancel_live_pause(self) {
        if self.progress_untracked().live.is_some() {
            self.show_whole_run();
        }
    }

    /// Runs the clock of a live pause from its start until it stops.
    pub fn run_clock(self, live: Arc<LivePause>) {
        self.seek(0.0);
        let until = live.duration_ms;
        self.progress.update(|progress| {
            (progress.is_playing, progress.horizon) = (true, Some(live.horizon));
            progress.live = Some(LivePhase::Paused(live));
        });
        self.animate(0.0, until, browser::now(), self.generation());
    }

    /// Plays the run that follows a live pause, from a position in milliseconds.
    pub fn play_rest(self, scene: Arc<Scene>, from: f64, is_resumed_early: bool) {
        self.progress.write().is_resumed_early = is_resumed_early;
        self.play(scene, from, f64::INFINITY);
    }

    /// Pauses at a position, in milliseconds of playback time.
    pub fn seek(self, elapsed: f64) {
        self.stop_at(Some(elapsed));
    }

    /// Displays the whole run, with `verdict` in place of the run's own verdict.
    pub fn show_verdict(self, verdict: Verdict) {
        self.show_whole_run();
        self.progress.update(|it| it.verdict_override = Some(verdict));
    }

    fn stop_at(self, elapsed: Option<f64>) {
        self.generation.update_value(|generation| *generation += 1);
        self.progress.update(|progress| {
            let Progress { has_played, is_resumed_early, horizon, .. } = *progress;
            let horizon = elapsed.and(horizon);
            *progress =
                Progress { elapsed, has_played, is_resumed_early, horizon, ..Progress::default() };
        });
    }

    /// Plays between two positions, in milliseconds of playback time.
    pub fn play(self, scene: Arc<Scene>, from: f64, until: f64) {
        self.seek(from);
        self.progress.update(|progress| (progress.is_playing, progress.has_played) = (true, true));
        let until = until.min(scene.story().duration_ms);
        if browser::prefers_reduced_motion() {
            let first = scene.story().keyframe_at(from);
            self.step_keyframes(scene, first, until, self.generation());
        } else {
            self.animate(from, until, browser::now(), self.generation());
        }
    }

    fn animate(self, mut elapsed: f64, until: f64, last_frame: f64, generation: u32) {
        request_animation_frame(move || {
            // An inline figure can be unmounted while it plays, which disposes of its signals.
            if self.generation.try_get_value() != Some(generation) {
                return;
            }
            let now = browser::now();
            elapsed += (now - last_frame).within(0.0, MAX_FRAME_TIME) * self.speed.get_value();
            let progress = self.progress_untracked();
            if elapsed >= until {
                match progress.live {
                    Some(phase) => {
                        self.seek(until);
                        return self.enter(phase);
                    }
                    None if self.repeats() => elapsed = 0.0,
                    None => return self.show_whole_run(),
                }
            }
            let stepped = progress.pace().filter(|_| browser::prefers_reduced_motion());
            let position = Some(stepped.map_or(elapsed, |live| live.last_event_ms(elapsed)));
            if position != progress.elapsed {
                self.progress.write().elapsed = position;
            }
            self.animate(elapsed, until, now, generation);
        });
    }

    /// Displays the keyframes one at a time without animation, starting at `index`.
    fn step_keyframes(self, scene: Arc<Scene>, index: usize, until: f64, generation: u32) {
        if self.generation.try_get_value() != Some(generation) {
            return;
        }
        let index = match scene.story().keyframe_shown_ms(index) >= until {
            false => index,
            true if self.repeats.get_value() => 0,
            true => return self.show_whole_run(),
        };
        self.progress.update(|it| it.elapsed = Some(scene.story().keyframe_shown_ms(index)));
        let delay = KEYFRAME_DURATION.div_f64(self.speed.get_value());
        set_timeout(move || self.step_keyframes(scene, index + 1, until, generation), delay);
    }
}
