//! Presentation mode, which turns the keyframes of a run into slides. The style sheet lays them out.

use leptos::prelude::*;
use locksim_params::ResolvedQuery;
use locksim_view::course::LessonPosition;

use super::navigator::Navigator;
use super::next_step::NextStep;
use super::playback::Playback;
use crate::app::browser;
use crate::app::state::lesson::LessonState;
use crate::app::state::panels::PanelState;
use crate::app::state::player::PlayerState;
use crate::app::state::quiz::QuizState;
use crate::app::state::run::RunState;
use crate::app::state::timeline::TimelineState;
use crate::app::state::url::UrlState;

/// The controller for presentation mode.
#[derive(Clone, Copy)]
pub struct Presenter {
    url: UrlState,
    run: RunState,
    player: PlayerState,
    quiz: QuizState,
    lesson: LessonState,
    panels: PanelState,
    timeline: TimelineState,
    playback: Playback,
    navigator: Navigator,
    next_step: NextStep,
    /// The history for [`Presenter::back`]. Each entry holds an earlier run, and the keyframe at
    /// which the next run started playing.
    visited: StoredValue<Vec<(ResolvedQuery, usize)>>,
}

impl Presenter {
    /// Creates the controller from the state in the Leptos context.
    pub fn from_context() -> Presenter {
        Presenter {
            url: expect_context(),
            run: expect_context(),
            player: expect_context(),
            quiz: expect_context(),
            lesson: expect_context(),
            panels: expect_context(),
            timeline: expect_context(),
            playback: expect_context(),
            navigator: expect_context(),
            next_step: expect_context(),
            visited: StoredValue::default(),
        }
    }

    /// Enters full screen and displays the first slide.
    pub fn enter(self) {
        self.panels.close_all();
        self.visited.set_value(Vec::new());
        self.url.update_view(|view| view.present = true);
        self.player.seek(0.0);
        window().scroll_to_with_x_and_y(0.0, 0.0);
        // If the browser denies full screen, the slides fill the window instead.
        let root = document().document_element();
        if let Some(root) = root.filter(|_| document().fullscreen_enabled()) {
            let _ = root.request_fullscreen();
        }
    }

    pub fn leave(self) {
        self.url.update_view(|view| view.present = false);
        request_animation_frame(|| browser::focus("[data-id=present]"));
        if document().fullscreen_element().is_some() {
            document().exit_fullscreen();
        }
    }

    /// Advances to the next keyframe or, after the verdict, to the next run.
    pub fn forward(self) {
        let progress = self.player.progress_untracked();
        if progress.elapsed.is_some() {
            return self.playback.step(1);
        }
        if self.waits_for_answer() || progress.shows_summary {
            return;
        }
        let previous = self.url.query_untracked();
        if !self.next_step.try_advance(Box::new(move || self.forward())) {
            return;
        }
        // Pause at the first keyframe, because the speaker sets the pace.
        self.run.when_ready(move || {
            let scene = self.run.scene_untracked();
            let elapsed = self.player.progress_untracked().elapsed;
            let first = elapsed.map(|elapsed| scene.story().keyframe_progress(elapsed) as usize);
            if let Some(first) = first {
                self.player.seek(scene.story().keyframe_shown_ms(first));
            }
            if self.url.query_untracked() != previous && previous.view.quiz.is_none() {
                self.visited.write_value().push((previous, first.unwrap_or(usize::MAX)));
            }
        });
    }

    /// Returns whether a quiz blocks the slides. The lesson's own questions can be skipped.
    fn waits_for_answer(self) -> bool {
        self.quiz.open_question().is_some() && self.lesson.step().is_none()
    }

    /// Undoes the last [`Presenter::forward`]. On the first slide, goes to the previous lesson
    /// step.
    pub fn back(self) {
        if self.player.progress_untracked().shows_summary {
            return self.player.show_whole_run();
        }
        let frame = self.timeline.frame_untracked();
        let is_playing = self.player.progress_untracked().elapsed.is_some();
        let playhead = frame.playhead.as_ref().filter(|_| is_playing);
        let keyframe = playhead.map_or(usize::MAX, |it| it.keyframe);
        let previous = match self.visited.with_value(|visited| visited.last().copied()) {
            _ if self.waits_for_answer() => None,
            Some((previous, first)) => (keyframe <= first).then_some(previous),
            None => {
                let step = untrack(|| self.lesson.step()).and_then(LessonPosition::previous);
                step.filter(|_| keyframe == 0).map(|it| it.step().query())
            }
        };
        match previous {
            Some(query) => {
                self.visited.write_value().pop();
                self.navigator.open(*query);
            }
            None => self.playback.step(-1),
        }
    }
}
