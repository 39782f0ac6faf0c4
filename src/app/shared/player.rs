//! Plays the story.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use locksim_view::diagram::Scene;
use locksim_view::text::Verdict;

use super::browser;

/// How long each turning point is shown to readers who do not want motion.
const STILL: Duration = Duration::from_millis(2_200);

/// A longer gap between two frames counts as this many milliseconds: a tab in the background gets
/// no frames.
const LONGEST_FRAME: f64 = 60.0;

/// Where the story is.
#[derive(Clone, Copy)]
pub struct Player {
    /// What a reader sees of it.
    pub now: RwSignal<Progress>,
    /// How many times as fast as usual it is told.
    pub speed: RwSignal<f64>,
    /// Whether it begins again at its end.
    pub repeats: RwSignal<bool>,
    /// Counts every start, pause and move, so that an older animation stops.
    started: StoredValue<u32>,
}

/// How far the story has got.
#[derive(Clone, Default)]
pub struct Progress {
    /// How many milliseconds have been told; nothing, if the whole run is shown.
    pub after: Option<f64>,
    /// Whether it goes on by itself.
    pub is_playing: bool,
    /// Whether it has been played at all.
    pub has_played: bool,
    /// What is said instead of the verdict, until anything changes.
    pub answer: Option<Verdict>,
    /// Whether the summary of the lesson is shown instead of the run, until anything changes.
    pub shows_summary: bool,
}

impl Player {
    /// A player at rest.
    pub fn new() -> Player {
        Player {
            now: RwSignal::new(Progress::default()),
            speed: RwSignal::new(1.0),
            repeats: RwSignal::new(false),
            started: StoredValue::new(0),
        }
    }

    /// Changes with every start, pause and move. An animation compares it to see whether it has to
    /// stop.
    pub fn version(self) -> u32 {
        self.started.get_value()
    }

    /// Shows the whole run.
    pub fn show_whole_run(self) {
        self.show(None);
    }

    /// Stays where it is.
    pub fn pause(self) {
        self.show(self.now.get_untracked().after);
    }

    /// Goes to a moment of the story and stays there.
    pub fn go(self, after: f64) {
        self.show(Some(after));
    }

    /// Shows the whole run, and an answer in the place of the verdict.
    pub fn answer(self, answer: Verdict) {
        self.show_whole_run();
        self.now.update(|now| now.answer = Some(answer));
    }

    fn show(self, after: Option<f64>) {
        self.started.update_value(|started| *started += 1);
        self.now.update(|now| {
            *now = Progress { after, has_played: now.has_played, ..Progress::default() };
        });
    }

    /// Plays from a moment of the story to another one, or to its end.
    pub fn play(self, scene: Memo<Arc<Scene>>, from: f64, until: f64) {
        self.go(from);
        self.now.update(|now| (now.is_playing, now.has_played) = (true, true));
        let (scene, started) = (scene.get_untracked(), self.started.get_value());
        let until = until.min(scene.story().length);
        if browser::wants_no_motion() {
            let beats = &scene.story().beats;
            let first = beats.iter().rposition(|beat| beat.start() <= from).unwrap_or(0);
            self.show_still(scene, first, until, started);
        } else {
            self.next_frame(until, browser::now(), started);
        }
    }

    fn next_frame(self, until: f64, last: f64, started: u32) {
        request_animation_frame(move || {
            // A figure beside a text can be removed while it plays, and its signals with it.
            if self.started.try_get_value() != Some(started) {
                return;
            }
            let Some(after) = self.now.get_untracked().after else {
                return;
            };
            let now = browser::now();
            let speed = self.speed.get_untracked();
            let mut after = after + (now - last).clamp(0.0, LONGEST_FRAME) * speed;
            if after >= until {
                if !self.repeats.get_untracked() {
                    return self.show_whole_run();
                }
                after = 0.0;
            }
            self.now.update(|now| now.after = Some(after));
            self.next_frame(until, now, started);
        });
    }

    /// One turning point after the other, each without motion.
    fn show_still(self, scene: Arc<Scene>, beat: usize, until: f64, started: u32) {
        if self.started.try_get_value() != Some(started) {
            return;
        }
        let is_told = scene.story().after(beat) >= until;
        let beat = match is_told {
            false => beat,
            true if self.repeats.get_untracked() => 0,
            true => return self.show_whole_run(),
        };
        self.now.update(|now| now.after = Some(scene.story().after(beat)));
        let still = STILL.div_f64(self.speed.get_untracked());
        set_timeout(move || self.show_still(scene, beat + 1, until, started), still);
    }
}
