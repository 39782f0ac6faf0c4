//! The quiz question about a run. The run's outcome stays hidden until the user answers.

use std::sync::Arc;

use leptos::prelude::*;
use locksim_analysis::quiz::Answer;
use locksim_view::diagram::Question;

use super::run::RunState;
use super::url::UrlState;

/// The current quiz question and the user's answer.
#[derive(Clone, Copy, Default)]
pub struct QuizState(RwSignal<Option<(Arc<Question>, Option<Answer>)>>);

impl QuizState {
    /// Returns the current question, whether or not the user has answered it.
    pub fn question(self) -> Option<Arc<Question>> {
        self.0.get().map(|(question, _)| question)
    }

    /// Returns the current question if the user has not answered it yet.
    pub fn open_question(self) -> Option<Arc<Question>> {
        self.0.get().filter(|(_, answer)| answer.is_none()).map(|(question, _)| question)
    }

    /// Returns the question and the user's answer, once there is one.
    pub fn answered(self) -> Option<(Arc<Question>, Answer)> {
        self.0.get().and_then(|(question, answer)| Some((question, answer?)))
    }

    /// Sets the question that the query requests, or clears it if there is none.
    pub fn reset(self, url: UrlState, run: RunState) {
        let ask = move || {
            let question = |quiz| (Arc::new(Question::new(&run.scene_untracked().run, quiz)), None);
            self.0.set(url.query_untracked().view.quiz.map(question));
        };
        // Set a question even if the scene is not ready, because having a question hides the
        // outcome. It is replaced with the real question once the scene is ready.
        ask();
        if untrack(|| run.is_pending()) {
            run.when_ready(ask);
        }
    }

    pub fn answer(self, given: Answer) {
        self.0.update(|quiz| quiz.iter_mut().for_each(|(_, answer)| *answer = Some(given)));
    }

    pub fn clear(self) {
        self.0.set(None);
    }
}
