//! The order of the lesson's steps, the URL that names one, and the feedback on a prediction.

use locksim_analysis::quiz::{Answer, QuizQuestion};
use locksim_params::{PageKeys, Query, QueryParser, ThemeChoice, schema};

use super::chapter::{Chapter, LessonStep};
use super::chapters::{CHAPTERS, NUMBERED_CHAPTERS};
use crate::text::quiz::answer_label;

/// Says whether the reader's answer is correct. The sentence names the answer, because it follows
/// the verdict, which a bare "Incorrect" would seem to deny.
pub fn grade_prediction(question: &QuizQuestion, given: Answer) -> String {
    let grade = if given == question.correct_answer { "correct" } else { "incorrect" };
    format!("Your answer “{}” is {grade}.", answer_label(given, question.subject))
}

/// The name of the URL parameter for [`LessonQuery::position`].
const STEP_KEY: &str = "step";

/// The query string of the lesson's page.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LessonQuery {
    /// The current step.
    pub position: LessonPosition,
    /// The color theme.
    pub theme: ThemeChoice,
    /// Whether the lesson is shown as slides.
    pub present: bool,
}

impl LessonQuery {
    /// Returns the keys of the lesson's page.
    pub fn keys() -> PageKeys {
        let accepts = |pair: &str| LessonQuery::parse(pair).1.is_empty();
        PageKeys::new(vec![STEP_KEY, schema::THEME.name, schema::PRESENT.name], accepts)
    }

    /// Parses a query string, with or without the leading question mark. Also returns a message for
    /// each invalid value, which is replaced by its default.
    pub fn parse(text: &str) -> (LessonQuery, Vec<String>) {
        let mut parser = QueryParser::new(Query::default());
        let mut id = None;
        for (name, value) in form_urlencoded::parse(text.trim_start_matches('?').as_bytes()) {
            match &*name {
                STEP_KEY => id = Some(value),
                schema::name::THEME => parser.parse_key(&schema::THEME, &value),
                schema::name::PRESENT => parser.parse_key(&schema::PRESENT, &value),
                _ => parser.notices.push(LessonQuery::keys().unknown_key(&name, &value)),
            }
        }

        let mut messages: Vec<String> = parser.notices.iter().map(ToString::to_string).collect();
        let id = id.as_deref();
        let position = LessonPosition::all().find(|position| Some(position.step().id) == id);
        if let (Some(id), None) = (id, position) {
            let ids: Vec<&str> = LessonPosition::all().map(|position| position.step().id).collect();
            messages.push(format!(
                "Invalid value for step: {id:.40}. Expected one of {}. Showing the first step.",
                ids.join(", ")
            ));
        }

        let position = position.unwrap_or_default();
        let view = parser.query.view;
        (LessonQuery { position, theme: view.theme, present: view.present }, messages)
    }

    /// Returns the query string, without the leading question mark.
    pub fn print(self) -> String {
        let mut query = Query::default();
        query.view.theme = self.theme;
        query.view.present = self.present;
        format!("step={}&{}", self.position.step().id, query.print()).trim_end_matches('&').into()
    }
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
        CHAPTERS.iter().enumerate().flat_map(|(index, chapter)| {
            (0..chapter.steps.len()).map(move |step| LessonPosition { chapter: index, step })
        })
    }

    /// Returns the position of each chapter's first step.
    pub fn chapter_starts() -> impl Iterator<Item = LessonPosition> {
        LessonPosition::all().filter(|position| position.step == 0)
    }

    /// Returns the chapter that contains this position.
    pub fn chapter(self) -> &'static Chapter {
        &CHAPTERS[self.chapter]
    }

    /// Returns the step at this position.
    pub fn step(self) -> &'static LessonStep {
        &self.chapter().steps[self.step]
    }

    /// Returns the one-based chapter number, or `None` for the optional chapters after the summary.
    pub fn chapter_number(self) -> Option<usize> {
        if self.chapter < NUMBERED_CHAPTERS { Some(self.chapter + 1) } else { None }
    }

    /// Returns the steps that Next leads through: the main path, or one optional chapter.
    pub fn path(self) -> impl Iterator<Item = LessonPosition> {
        LessonPosition::all().filter(move |other| {
            other.chapter == self.chapter || other.chapter.max(self.chapter) < NUMBERED_CHAPTERS
        })
    }

    /// Returns the one-based number of the step on its [path](Self::path).
    pub fn number(self) -> usize {
        self.path().take_while(|other| *other != self).count() + 1
    }

    /// Returns the counter, such as "4 of 22".
    pub fn counter(self) -> String {
        let name = if self.chapter_number().is_some() { "" } else { "Extra " };
        format!("{name}{} of {}", self.number(), self.path().count())
    }

    /// Returns the next step. An optional chapter leads back to the summary, which has none.
    pub fn next(self) -> Option<LessonPosition> {
        self.path().nth(self.number()).or_else(|| self.branch_point())
    }

    /// Returns the previous step. The summary precedes an optional chapter.
    pub fn previous(self) -> Option<LessonPosition> {
        self.path().take(self.number() - 1).last().or_else(|| self.branch_point())
    }

    /// Returns the summary if this step is in an optional chapter.
    fn branch_point(self) -> Option<LessonPosition> {
        if self.chapter_number().is_some() {
            return None;
        }
        LessonPosition::default().path().last()
    }
}
