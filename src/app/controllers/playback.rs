//! Playback commands. Each command waits until the scene is ready, and playback never goes past an
//! unanswered quiz question.

use std::ops::Range;

use leptos::prelude::*;
use locksim_analysis::snapshot::Moment;
use locksim_view::diagram::Story;
use locksim_view::diagram::live::LiveRun;
use locksim_view::player::{Input, Motion, Phase};

use crate::app::browser;
use crate::app::state::cards::CardsState;
use crate::app::state::drag::DragState;
use crate::app::state::player::PlayerState;
use crate::app::state::quiz::QuizState;
use crate::app::state::registry::registered;
use crate::app::state::run::RunState;
use crate::app::state::timeline::TimelineState;

/// The controller that plays the current run.
#[derive(Clone, Copy)]
pub struct Playback {
    run: RunState,
    player: PlayerState,
    cards: CardsState,
    drag: DragState,
    quiz: QuizState,
    timeline: TimelineState,
}

impl Playback {
    /// Creates the controller from the state in the Leptos context.
    pub fn from_context() -> Playback {
        Playback {
            run: registered(),
            player: registered(),
            cards: registered(),
            drag: registered(),
            quiz: registered(),
            timeline: registered(),
        }
    }

    /// Runs a command once the scene is ready. It is about the run in the URL, so it leaves a live
    /// run.
    fn when_ready(self, command: impl FnOnce() + 'static) {
        self.player.send(Input::LeaveLiveRun);
        self.run.when_ready(command);
    }

    /// Stops the clock of a played run at the position that `to` returns for the current one. Returns
    /// whether the reader is playing a run.
    fn set_played_clock(self, to: impl FnOnce(&LiveRun, f64) -> f64) -> bool {
        let player = self.player.get_untracked();
        if let Phase::Live(live, elapsed, _) = player.phase()
            && player.is_played()
        {
            self.player.send(Input::SetClock(to(live, *elapsed), Motion::Stopped));
        }
        player.is_played()
    }

    /// Pauses, or plays from the current position.
    pub fn toggle(self) {
        let was_moving = self.player.get_untracked().is_moving();
        if self.set_played_clock(|_, elapsed| elapsed) {
            if !was_moving {
                self.player.run_live_clock();
            }
            return;
        }
        self.when_ready(move || {
            let player = self.player.get_untracked();
            match player.elapsed().filter(|&elapsed| elapsed <= self.limit_ms()) {
                _ if player.is_playing() => drop(self.player.send(Input::Stop)),
                Some(elapsed) if player.introduction().is_some() => {
                    self.play_from(elapsed, 0.0, player.introduction())
                }
                Some(elapsed) => self.play_from(elapsed, self.player.ms_since_jump(), None),
                None => self.play_from(0.0, 0.0, None),
            }
        });
    }

    /// Starts playback with the caption of the keyframe whose index `first` returns. Playback stops
    /// at the end of the run or at an unanswered quiz question.
    pub fn play(self, first: impl FnOnce(&Story) -> usize + 'static) {
        self.introduce_and_play(None, first);
    }

    /// Plays like [`play`](Self::play), but first shows the `introduction`, if there is one, over the
    /// keyframe before the first.
    pub fn introduce_and_play(
        self,
        introduction: Option<&'static str>,
        first: impl FnOnce(&Story) -> usize + 'static,
    ) {
        self.when_ready(move || {
            let scene = self.run.scene_untracked();
            let from_ms = scene.story().keyframes[first(scene.story())].caption_ms();
            self.play_from(
                if from_ms <= self.limit_ms() { from_ms } else { 0.0 },
                0.0,
                introduction,
            );
        });
    }

    fn play_from(self, from_ms: f64, shown_ms: f64, introduction: Option<&'static str>) {
        self.drag.release();
        self.cards.open_for_playback();
        let clock = self.run.scene_untracked().story().clock(from_ms, shown_ms, self.limit_ms());
        let from_ms = clock.position_ms(browser::prefers_reduced_motion());
        match introduction {
            Some(caption) => self
                .player
                .start(Input::Introduce(from_ms, caption), clock.with_introduction(caption)),
            None => self.player.start(Input::Play(from_ms, Motion::Playing), clock),
        }
    }

    /// Returns the last position that playback may show, in milliseconds. During a quiz, that is just
    /// before the answer is revealed.
    fn limit_ms(self) -> f64 {
        let scene = self.run.scene_untracked();
        let story = scene.story();
        untrack(|| self.quiz.open_question()).map_or(story.duration_ms, |question| {
            story.ms_before_reveal(question.puzzle.hidden_from, &self.timeline.axis_untracked())
        })
    }

    /// Seeks to a moment and pauses. Does nothing while a quiz question is unanswered.
    pub fn seek(self, moment: Moment) {
        if self.set_played_clock(|live, _| live.ms_at(moment.at)) {
            return;
        }
        self.when_ready(move || {
            if untrack(|| self.quiz.open_question()).is_none() {
                let axis = self.timeline.axis_untracked();
                self.player.seek(self.run.scene_untracked().story().ms_to_reach(moment, &axis));
            }
        });
    }

    /// Jumps by a number of keyframes. Stepping past the last keyframe displays the whole run or
    /// the quiz question.
    pub fn step(self, keyframes: isize) {
        if self.set_played_clock(|live, elapsed| live.step(elapsed, keyframes)) {
            return;
        }
        self.when_ready(move || {
            let scene = self.run.scene_untracked();
            let story = scene.story();
            let limit_ms = self.limit_ms();
            let count = story.keyframe_at(limit_ms) + 1;

            let player = self.player.get_untracked();
            let current = player.elapsed().map(|elapsed| story.keyframe_at(elapsed));
            // During an introduction, the caption at the position is still to come.
            let is_before_current = player.introduction().is_some() && keyframes > 0;
            let keyframes = keyframes - isize::from(is_before_current);
            let target = current.unwrap_or(count).saturating_add_signed(keyframes);

            if target < count {
                self.player.seek(story.keyframes[target].still_ms().min(limit_ms));
            } else {
                self.player.show_whole_run();
            }
        });
    }

    /// Plays until the following caption appears, and then stops. At the end, or if that
    /// movement is already under way, it jumps like [`step`](Self::step).
    pub fn advance(self) {
        let player = self.player.get_untracked();
        let Phase::Story { elapsed, motion, introduction, .. } = *player.phase() else { return };
        if introduction.is_some() {
            return self.step(1);
        }
        let scene = self.run.scene_untracked();
        match scene.story().next_movement(elapsed, self.limit_ms()) {
            Some(Range { start, end })
                if motion != Motion::Stepping(end) && !browser::prefers_reduced_motion() =>
            {
                let clock = scene.story().clock(start, f64::INFINITY, end);
                self.player.start(Input::Play(start, Motion::Stepping(end)), clock);
            }
            Some(_) | None => self.step(1),
        }
    }
}
