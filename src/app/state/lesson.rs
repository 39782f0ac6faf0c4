//! The position in the lesson, and presentation mode.

use leptos::prelude::*;
use locksim_view::course::{LessonPosition, Opening};
use locksim_view::diagram::Placement;

use super::url::UrlState;
use crate::app::browser;

/// The current lesson step, and whether presentation mode is on. Only the main page has a lesson.
///
/// Opening the run of a step enters that step, and editing its settings keeps it. Choosing another
/// workload, opening a run that belongs to no step, or pressing "Leave the lesson" leaves it.
#[derive(Clone, Copy)]
pub struct LessonState {
    url: UrlState,
    step: RwSignal<Option<LessonPosition>>,
    is_presenting: Memo<bool>,
}

impl LessonState {
    pub fn new(url: UrlState) -> LessonState {
        let is_page = url.place() == Placement::Page;
        let is_presenting = Memo::new(move |_| {
            let view = url.query().view;
            view.present && view.exercise == 0 && is_page
        });
        let lesson = LessonState { url, step: RwSignal::new(None), is_presenting };
        lesson.follow_run();
        if is_page && cfg!(not(feature = "ssr")) {
            lesson.restore();
            Effect::new(move || {
                url.track();
                let index = LessonPosition::all().position(|it| Some(it) == lesson.step());
                browser::set_history_lesson_step(index.map_or(0, |index| index as u32 + 1));
            });
        }
        lesson
    }

    /// Returns the current step, or `None` outside the lesson.
    pub fn step(self) -> Option<LessonPosition> {
        self.step.get()
    }

    /// Returns whether the user has changed the run of the current step, or has hidden the map
    /// that its text refers to.
    pub fn is_edited(self) -> bool {
        let shown = self.url.query();
        self.step().map(LessonPosition::step).is_some_and(|step| {
            let (own, is_opening) = (step.query(), step.opening == Opening::ClientView);
            let has_map = shown.shows_map() || is_opening && shown.view.is_client_view();
            own.run() != shown.run() || own.shows_map() && !has_map
        })
    }

    /// Returns what the current step teaches, unless the user has changed its run or sees only a
    /// part of it.
    pub fn takeaway(self) -> Option<&'static str> {
        let is_own_run = !self.is_edited() && !self.url.is_client_view();
        self.step().filter(|_| is_own_run).map(|it| it.step().takeaway)
    }

    /// Returns whether the run is displayed as full-screen slides.
    pub fn is_presenting(self) -> bool {
        self.is_presenting.get()
    }

    /// Enters the step that shows the current run, or leaves the lesson if there is none.
    pub fn follow_run(self) {
        let step = LessonPosition::of(&self.url.query_untracked());
        self.step.set(step.filter(|_| self.url.place() == Placement::Page));
    }

    /// Returns to the step of the current history entry, if one was recorded. Zero stands for a run
    /// outside the lesson.
    pub fn restore(self) {
        if let Some(number) = browser::history_lesson_step() {
            let index = (number as usize).checked_sub(1);
            self.step.set(index.and_then(|index| LessonPosition::all().nth(index)));
        }
    }

    pub fn leave(self) {
        self.step.set(None);
    }
}
