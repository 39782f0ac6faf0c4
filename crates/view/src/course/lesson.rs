//! The lesson: where a run stands in the [`CHAPTERS`], and what comes before and after it.

use locksim_params::ResolvedQuery;

use super::chapter::{Chapter, Stop};
use super::chapters::{CHAPTERS, NUMBERED};

/// A stop of the lesson. The default is the first.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Position {
    chapter: usize,
    stop: usize,
}

impl Position {
    /// All stops, in order.
    pub fn all() -> impl Iterator<Item = Position> {
        let stops = |(chapter, it): (usize, &Chapter)| {
            (0..it.stops.len()).map(move |stop| Position { chapter, stop })
        };
        CHAPTERS.iter().enumerate().flat_map(stops)
    }

    /// The first stop of each chapter.
    pub fn beginnings() -> impl Iterator<Item = Position> {
        Position::all().filter(|it| it.stop == 0)
    }

    /// The stop that a link shows, if it shows one.
    pub fn of(query: &ResolvedQuery) -> Option<Position> {
        let shown = |query: &ResolvedQuery| (*query.run(), query.view.is_veiled());
        let wanted = shown(query);
        Position::all().find(|it| shown(&it.stop().query()) == wanted)
    }

    /// The chapter that it is in.
    pub fn chapter(self) -> &'static Chapter {
        &CHAPTERS[self.chapter]
    }

    /// Its run and its words.
    pub fn stop(self) -> &'static Stop {
        &self.chapter().stops[self.stop]
    }

    /// The number of its chapter, from 1. The chapters after the summary have none.
    pub fn number(self) -> Option<usize> {
        (self.chapter < NUMBERED).then_some(self.chapter + 1)
    }

    /// The stop after it. `None`: the summary comes next.
    pub fn next(self) -> Option<Position> {
        let next = Position::all().skip_while(|it| *it != self).nth(1)?;
        (next.chapter == self.chapter || next.number().is_some()).then_some(next)
    }

    /// The stop before it. A chapter after the summary comes after the last one with a number.
    pub fn previous(self) -> Option<Position> {
        let before = Position::all().take_while(|it| *it != self);
        before.filter(|it| it.chapter == self.chapter || it.number().is_some()).last()
    }
}
