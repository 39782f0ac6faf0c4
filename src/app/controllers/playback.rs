//! Playback commands. Each command waits until the scene is ready, and playback never goes past an
//! unanswered quiz question.

use leptos::prelude::*;
use locksim_analysis::snapshot::Moment;
use locksim_view::diagram::Story;
use locksim_view::player::Input;

use crate::app::state::cards::CardsState;
use crate::app::state::drag::DragState;
use crate::app::state::player::PlayerState;
use crate::app::state::quiz::QuizState;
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
            run: expect_context(),
            player: expect_context(),
            cards: expect_context(),
            drag: expect_context(),
            quiz: expect_context(),
            timeline: expect_context(),
        }
    }

    /// Runs a command once the scene is ready. It is about the run in the URL, so it cancels a live
    /// pause.
    fn when_ready(self, command: impl FnOnce() + 'static) {
        self.player.send(Input::CancelPause);
        self.run.when_ready(command);
    }

    /// Pauses, or plays from the current position.
    pub fn toggle(self) {
        self.when_ready(move || {
            let player = self.player.get_untracked();
            if player.is_playing() {
                self.player.send(Input::Stop);
            } else {
                self.play(move |_| player.elapsed().unwrap_or_default());
            }
        });
    }

    /// Starts playback at the position that `from` returns. Playback stops at the end of the run or
    /// at an unanswered quiz question.
    pub fn play(self, from: impl FnOnce(&Story) -> f64 + 'static) {
        self.when_ready(move || {
            self.drag.release();
            self.cards.open_for_playback();
            let scene = self.run.scene_untracked();
            let until = self.end_ms();
            let from = Some(from(scene.story())).filter(|from| *from < until).unwrap_or_default();
            self.player.play(Input::Play(from), scene, until);
        });
    }

    /// Returns the position where playback must stop, in milliseconds. During a quiz, that is just
    /// before the answer is revealed.
    fn end_ms(self) -> f64 {
        let scene = self.run.scene_untracked();
        let story = scene.story();
        untrack(|| self.quiz.open_question()).map_or(story.duration_ms, |question| {
            story.ms_before_reveal(question.puzzle.hidden_from, &self.timeline.axis_untracked())
        })
    }

    /// Seeks to a moment and pauses. Does nothing while a quiz question is unanswered.
    pub fn seek(self, moment: Moment) {
        self.when_ready(move || {
            if untrack(|| self.quiz.open_question()).is_none() {
                let axis = self.timeline.axis_untracked();
                self.player.seek(self.run.scene_untracked().story().ms_to_reach(moment, &axis));
            }
        });
    }

    /// Moves by a number of keyframes. Stepping past the last keyframe displays the whole run or
    /// the quiz question.
    pub fn step(self, keyframes: isize) {
        self.when_ready(move || {
            let scene = self.run.scene_untracked();
            let (story, end) = (scene.story(), self.end_ms());
            let count = (0..story.keyframes.len())
                .take_while(|&it| story.keyframe_shown_ms(it) < end)
                .count();
            let current =
                self.player.get_untracked().elapsed().map(|elapsed| story.keyframe_at(elapsed));
            let target = current.unwrap_or(count).saturating_add_signed(keyframes);
            if target < count {
                self.player.seek(story.keyframe_shown_ms(target));
            } else {
                self.player.show_whole_run();
            }
        });
    }
}
