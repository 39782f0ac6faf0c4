//! Lesson navigation. Finds the step in [`CHAPTERS`] that shows a given run, and the steps before
//! and after it.

use locksim_model::Setup;
use locksim_params::ResolvedQuery;

use super::chapter::{Chapter, Step};
use super::chapters::{CHAPTERS, NUMBERED_CHAPTERS};
use crate::text::premise;

/// Returns the text above the diagram: the premise of the lesson step, or else what the clients do.
pub fn introduction(position: Option<LessonPosition>, setup: &Setup) -> String {
    position.map_or_else(|| premise(setup), |it| it.step().premise.into())
}

/// The position of a step in the lesson. Defaults to the first step.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct LessonPosition {
    chapter: usize,
    step: usize,
}

impl LessonPosition {
    /// Returns the positions of all steps, in order.
    pub fn all() -> impl Iterator<Item = LessonPosition> {
        let positions = |(chapter, it): (usize, &Chapter)| {
            (0..it.steps.len()).map(move |step| LessonPosition { chapter, step })
        };
        CHAPTERS.iter().enumerate().flat_map(positions)
    }

    /// Returns the position of each chapter's first step.
    pub fn chapter_starts() -> impl Iterator<Item = LessonPosition> {
        LessonPosition::all().filter(|it| it.step == 0)
    }

    /// Returns the position of the step that shows the same run as `query`, if any. A step that
    /// talks about the failure map matches only if the map is on.
    pub fn of(query: &ResolvedQuery) -> Option<LessonPosition> {
        LessonPosition::all().find(|it| {
            let step = it.step().query();
            step.run() == query.run() && (query.view.map || !step.view.map)
        })
    }

    /// Returns the chapter that contains this position.
    pub fn chapter(self) -> &'static Chapter {
        &CHAPTERS[self.chapter]
    }

    /// Returns the step at this position.
    pub fn step(self) -> &'static Step {
        &self.chapter().steps[self.step]
    }

    /// Returns the one-based chapter number, or `None` for the optional chapters after the summary.
    pub fn chapter_number(self) -> Option<usize> {
        (self.chapter < NUMBERED_CHAPTERS).then_some(self.chapter + 1)
    }

    /// Returns the next position, or `None` if the summary comes next.
    pub fn next(self) -> Option<LessonPosition> {
        let next = LessonPosition::all().skip_while(|it| *it != self).nth(1)?;
        (next.chapter == self.chapter || next.chapter_number().is_some()).then_some(next)
    }

    /// Returns the previous position. Going back from the start of an optional chapter leads to the
    /// end of the last numbered chapter.
    pub fn previous(self) -> Option<LessonPosition> {
        let before = LessonPosition::all().take_while(|it| *it != self);
        before.filter(|it| it.chapter == self.chapter || it.chapter_number().is_some()).last()
    }
}
