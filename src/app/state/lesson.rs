//! The position in the lesson, and presentation mode. Both are derived from the query.

use leptos::prelude::*;
use locksim_view::course::LessonPosition;
use locksim_view::diagram::Placement;

use super::url::UrlState;

/// The current lesson step, and whether presentation mode is on. Only the main page has a lesson.
#[derive(Clone, Copy)]
pub struct LessonState {
    step: Memo<Option<LessonPosition>>,
    is_presenting: Memo<bool>,
}

impl LessonState {
    pub fn new(url: UrlState) -> LessonState {
        let is_page = url.place() == Placement::Page;
        LessonState {
            step: Memo::new(move |_| LessonPosition::of(&url.query()).filter(|_| is_page)),
            is_presenting: Memo::new(move |_| {
                let view = url.query().view;
                view.present && view.exercise == 0 && is_page
            }),
        }
    }

    /// Returns the lesson step that matches the current run, if any.
    pub fn step(self) -> Option<LessonPosition> {
        self.step.get()
    }

    /// Returns whether the run is displayed as full-screen slides.
    pub fn is_presenting(self) -> bool {
        self.is_presenting.get()
    }
}
