//! The lesson: where a run stands in the [`CHAPTERS`], and what comes before and after it.

use locksim_params::ResolvedQuery;

use super::chapter::{Chapter, Step};
use super::chapters::{CHAPTERS, NUMBERED_CHAPTERS};

/// A stop of the lesson. The default is the first.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct LessonPosition {
    chapter: usize,
    step: usize,
}

impl LessonPosition {
    /// All stops, in order.
    pub fn all() -> impl Iterator<Item = LessonPosition> {
        let stops = |(chapter, it): (usize, &Chapter)| {
            (0..it.steps.len()).map(move |step| LessonPosition { chapter, step })
        };
        CHAPTERS.iter().enumerate().flat_map(stops)
    }

    /// The first stop of each chapter.
    pub fn chapter_starts() -> impl Iterator<Item = LessonPosition> {
        LessonPosition::all().filter(|it| it.step == 0)
    }

    /// The stop that a link shows, if it shows one.
    pub fn of(query: &ResolvedQuery) -> Option<LessonPosition> {
        let shown = |query: &ResolvedQuery| (*query.run(), query.view.is_client_view());
        let wanted = shown(query);
        LessonPosition::all().find(|it| shown(&it.step().query()) == wanted)
    }

    /// The chapter that it is in.
    pub fn chapter(self) -> &'static Chapter {
        &CHAPTERS[self.chapter]
    }

    /// Its run and its words.
    pub fn step(self) -> &'static Step {
        &self.chapter().steps[self.step]
    }

    /// The number of its chapter, from 1. The chapters after the summary have none.
    pub fn chapter_number(self) -> Option<usize> {
        (self.chapter < NUMBERED_CHAPTERS).then_some(self.chapter + 1)
    }

    /// The stop after it. `None`: the summary comes next.
    pub fn next(self) -> Option<LessonPosition> {
        let next = LessonPosition::all().skip_while(|it| *it != self).nth(1)?;
        (next.chapter == self.chapter || next.chapter_number().is_some()).then_some(next)
    }

    /// The stop before it. A chapter after the summary comes after the last one with a number.
    pub fn previous(self) -> Option<LessonPosition> {
        let before = LessonPosition::all().take_while(|it| *it != self);
        before.filter(|it| it.chapter == self.chapter || it.chapter_number().is_some()).last()
    }
}
