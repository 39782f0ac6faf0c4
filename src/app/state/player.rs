//! The signal that holds the [`Player`], and the animation that advances it.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use locksim_view::diagram::live::LivePause;
use locksim_view::diagram::{Scene, Within as _};
use locksim_view::player::{Input, Player};

use crate::app::browser;

/// How long each keyframe is displayed if the user prefers reduced motion.
const KEYFRAME_DURATION: Duration = Duration::from_millis(2_200);

/// The maximum time that one animation frame advances playback, in milliseconds. This avoids a jump
/// when a background tab, which receives no frames, becomes visible again.
const MAX_FRAME_TIME: f64 = 60.0;

/// The playback state: position, speed and repeat mode.
#[derive(Clone, Copy)]
pub struct PlayerState {
    player: RwSignal<Player>,
    speed: StoredValue<f64>,
    repeats: StoredValue<bool>,
    generation: StoredValue<u32>,
}

impl PlayerState {
    pub fn new() -> PlayerState {
        PlayerState {
            player: RwSignal::default(),
            speed: StoredValue::new(1.0),
            repeats: StoredValue::new(false),
            generation: StoredValue::new(0),
        }
    }

    pub fn get(self) -> Player {
        self.player.get()
    }

    pub fn get_untracked(self) -> Player {
        self.player.get_untracked()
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

    /// Makes a transition, and returns whether the current phase accepts `input`.
    pub fn send(self, input: Input) -> bool {
        let interrupts = !matches!(input, Input::Advance(_) | Input::EndReservation);
        let Some(next) = self.get_untracked().after(input) else { return false };
        *self.generation.write_value() += u32::from(interrupts);
        self.player.set(next);
        true
    }

    pub fn show_whole_run(self) {
        self.send(Input::ShowWholeRun);
    }

    /// Pauses at a position, in milliseconds of playback time.
    pub fn seek(self, elapsed: f64) {
        self.send(Input::Seek(elapsed));
    }

    /// Runs the clock of a live pause until it stops, if the player is waiting for that.
    pub fn run_clock(self, live: Arc<LivePause>) {
        if self.send(Input::StandInReady(live)) {
            self.animate(0.0, f64::INFINITY, browser::now(), self.generation());
        }
    }

    /// Sends an input that starts the story, and plays up to `until` milliseconds of playback time.
    pub fn play(self, start: Input, scene: Arc<Scene>, until: f64) {
        let (true, Some(from)) = (self.send(start), self.get_untracked().elapsed()) else { return };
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
            let (now, player) = (browser::now(), self.get_untracked());
            elapsed += (now - last_frame).within(0.0, MAX_FRAME_TIME) * self.speed.get_value();
            if elapsed >= until {
                if !self.repeats() {
                    return self.show_whole_run();
                }
                elapsed = 0.0;
            }
            let stepped = player.pace().filter(|_| browser::prefers_reduced_motion());
            let position = stepped.map_or(elapsed, |live| live.last_event_ms(elapsed));
            if Some(position) != player.elapsed() {
                self.send(Input::Advance(position));
            }
            if self.get_untracked().is_playing() {
                self.animate(elapsed, until, now, generation);
            }
        });
    }

    /// Displays the keyframes one at a time without animation, starting at `index`.
    fn step_keyframes(self, scene: Arc<Scene>, mut index: usize, until: f64, generation: u32) {
        if self.generation.try_get_value() != Some(generation) {
            return;
        }
        if scene.story().keyframe_shown_ms(index) >= until {
            if !self.repeats() {
                return self.show_whole_run();
            }
            index = 0;
        }
        self.send(Input::Advance(scene.story().keyframe_shown_ms(index)));
        let delay = KEYFRAME_DURATION.div_f64(self.speed.get_value());
        set_timeout(move || self.step_keyframes(scene, index + 1, until, generation), delay);
    }
}
