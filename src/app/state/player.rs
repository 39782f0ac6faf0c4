//! The signal that holds the [`Player`], and the animation that advances it.

use leptos::prelude::*;
use locksim_view::diagram::{PlaybackClock, Within as _};
use locksim_view::player::{Input, Motion, Phase, Player};

use crate::app::browser;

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
    /// When the playhead last jumped to a position, in the milliseconds of [`browser::now`].
    jumped_at: StoredValue<f64>,
}

impl PlayerState {
    pub fn new() -> PlayerState {
        PlayerState {
            player: RwSignal::default(),
            speed: StoredValue::new(1.0),
            repeats: StoredValue::new(false),
            generation: StoredValue::new(0),
            jumped_at: StoredValue::new(f64::NEG_INFINITY),
        }
    }

    pub fn get(self) -> Player {
        self.player.get()
    }

    pub fn get_untracked(self) -> Player {
        self.player.get_untracked()
    }

    /// Returns a memo of the value of `aria-hidden` for anything that changes on every frame. A screen
    /// reader would drop captions among so many updates.
    pub fn hidden_while_moving(self) -> Memo<Option<&'static str>> {
        Memo::new(move |_| if self.player.read().is_moving() { Some("true") } else { None })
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
        self.jumped_at.set_value(browser::now());
        self.send(Input::Seek(elapsed));
    }

    /// Returns the milliseconds since the last [`seek`](Self::seek), for which its caption has been shown.
    pub fn ms_since_jump(self) -> f64 {
        browser::now() - self.jumped_at.get_value()
    }

    /// Sends an input that starts a movement, and runs its clock if the current phase accepts it.
    pub fn start(self, input: Input, clock: PlaybackClock) {
        if self.send(input) {
            self.animate(clock, browser::now(), self.generation());
        }
    }

    /// Runs the clock of a live run from where it is.
    pub fn run_live_clock(self) {
        if let Phase::Live(live, elapsed, _) = self.get_untracked().phase() {
            self.start(Input::SetClock(*elapsed, Motion::Playing), live.clock(*elapsed));
        }
    }

    fn animate(self, mut clock: PlaybackClock, last_frame: f64, generation: u32) {
        request_animation_frame(move || {
            // An inline figure can be unmounted while it plays, which disposes of its signals.
            if self.generation.try_get_value() != Some(generation) {
                return;
            }

            let now = browser::now();
            clock.tick((now - last_frame).within(0.0, MAX_FRAME_TIME) * self.speed());
            if clock.has_ended() {
                if !self.repeats() {
                    return self.show_whole_run();
                }
                clock.rewind();
            }

            let player = self.get_untracked();
            let position = clock.position_ms(browser::prefers_reduced_motion());
            let has_moved = Some(position) != player.elapsed() || player.introduction().is_some();
            if has_moved && !clock.is_introducing() {
                self.send(Input::Advance(position));
            }

            if self.get_untracked().is_moving() {
                self.animate(clock, now, generation);
            }
        });
    }
}
