//! How a page moves through the story of its run. Each move waits until the scene is there.

use leptos::prelude::*;
use locksim_model::Time;
use locksim_view::diagram::Story;

use super::{Page, open};

impl Page {
    /// Goes to the moment that the address names, if it names one. Slides begin at the first.
    pub fn show_moment(self) {
        let at = self.query.get_untracked().view.t;
        if !at.is_zero() {
            self.go_to(Time::ZERO + at);
        } else if self.is_presented.get_untracked() {
            self.scenes.when_shown(move || self.player.go(0.0));
        }
    }

    /// Plays from where the story is, or pauses.
    pub fn play_or_pause(self) {
        self.scenes.when_shown(move || {
            let now = self.player.now.get_untracked();
            if now.is_playing {
                self.player.pause();
            } else {
                self.play(move |_| now.after.unwrap_or_default());
            }
        });
    }

    /// Plays from a moment of the story to its end, or to an open question. `from` picks that moment.
    pub fn play(self, from: impl FnOnce(&Story) -> f64 + 'static) {
        self.scenes.when_shown(move || {
            self.held.set(None);
            self.player.play(self.scene, from(self.scene.get_untracked().story()), self.tellable());
        });
    }

    /// How many milliseconds of the story can be told without answering an open question.
    fn tellable(self) -> f64 {
        let scene = self.scene.get_untracked();
        let story = scene.story();
        open(self.asked.get_untracked()).map_or(story.length, |question| {
            story.before(question.puzzle.hidden_from, &self.axis.get_untracked())
        })
    }

    /// Goes to a moment of the run.
    pub fn go_to(self, at: Time) {
        self.scenes.when_shown(move || {
            if open(self.asked.get_untracked()).is_some() {
                return;
            }
            let axis = self.axis.get_untracked();
            self.player.go(self.scene.get_untracked().story().until(at, &axis));
        });
    }

    /// Goes some turning points on or back. After the last comes the whole run, or the open question.
    pub fn go_by(self, steps: isize) {
        self.scenes.when_shown(move || {
            let scene = self.scene.get_untracked();
            let (story, end) = (scene.story(), self.tellable());
            let last = (0..story.beats.len()).take_while(|&beat| story.after(beat) < end).count();
            let now = self.player.now.get_untracked().after.map(|after| story.told(after) as usize);
            let to = now.unwrap_or(last).saturating_add_signed(steps);
            if to < last {
                self.player.go(story.after(to));
            } else {
                self.player.show_whole_run();
            }
        });
    }
}
