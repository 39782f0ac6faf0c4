//! The playback position, and the animation that advances it.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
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

    pub fn pause(self) {
        self.stop_at(self.progress_untracked().elapsed);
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
        self.progress.update(|it| {
            *it = Progress { elapsed, has_played: it.has_played, ..Progress::default() };
        });
    }

    /// Plays between two positions, in milliseconds of playback time.
    pub fn play(self, scene: Arc<Scene>, from: f64, until: f64) {
        self.seek(from);
        self.progress.update(|it| (it.is_playing, it.has_played) = (true, true));
        let until = until.min(scene.story().duration_ms);
        if browser::prefers_reduced_motion() {
            let first = scene.story().keyframe_at(from);
            self.step_keyframes(scene, first, until, self.generation());
        } else {
            self.animate(until, browser::now(), self.generation());
        }
    }

    fn animate(self, until: f64, last_frame: f64, generation: u32) {
        request_animation_frame(move || {
            // An inline figure can be unmounted while it plays, which disposes of its signals.
            if self.generation.try_get_value() != Some(generation) {
                return;
            }
            let Some(mut elapsed) = self.progress_untracked().elapsed else {
                return;
            };
            let now = browser::now();
            elapsed += (now - last_frame).within(0.0, MAX_FRAME_TIME) * self.speed.get_value();
            if elapsed >= until {
                if !self.repeats.get_value() {
                    return self.show_whole_run();
                }
                elapsed = 0.0;
            }
            self.progress.update(|it| it.elapsed = Some(elapsed));
            self.animate(until, now, generation);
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
