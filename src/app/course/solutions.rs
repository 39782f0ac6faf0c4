//! The student's solutions, persisted in local storage if it is available.

use std::collections::BTreeMap;
use std::time::Duration;

use leptos::prelude::*;
use locksim_params::Query;
use locksim_view::course::{EXERCISES, Exercise, Grading};

use crate::app::browser::{self, storage};
use crate::app::effect::effect;
use crate::app::tasks::slices::run_in_slices;

/// Returns the numbers of all exercises, starting at 1.
pub fn exercise_numbers() -> impl Iterator<Item = u8> {
    (1..).take(EXERCISES.len())
}

/// At most one answer to each exercise, as a query string.
#[derive(Clone, Copy)]
struct Answers {
    /// What the keys in local storage start with.
    name: &'static str,
    queries: RwSignal<BTreeMap<u8, String>>,
}

impl Answers {
    fn load(name: &'static str) -> Answers {
        let answers = Answers { name, queries: RwSignal::default() };
        answers.read_storage();
        answers
    }

    /// Each exercise has its own key, so that two tabs do not overwrite each other's answers.
    fn key(self, number: u8) -> String {
        format!("{}:{number}", self.name)
    }

    fn read_storage(self) {
        let stored = |number| Some((number, storage::get(&self.key(number))?));
        self.queries.write().extend(exercise_numbers().filter_map(stored));
    }

    fn get(self, number: u8) -> Option<Query> {
        self.queries.read().get(&number).map(|query| *Query::parse(query).0)
    }

    /// Replaces the answer to an exercise, and returns whether it is stored.
    fn set(self, answer: &Query) -> bool {
        let number = answer.view.exercise;
        let query = answer.print();
        let is_stored = storage::set(&self.key(number), &query);
        self.queries.write().insert(number, query);
        is_stored
    }

    fn remove(self, number: u8) {
        if self.queries.read_untracked().contains_key(&number) {
            storage::remove(&self.key(number));
            self.queries.write().remove(&number);
        }
    }
}

/// The student's solutions, and the answers that still await their grade.
#[derive(Clone, Copy)]
pub struct Solutions {
    solved: Answers,
    /// A search takes seconds, in which the student may move on or reload the page.
    pending: Answers,
    is_persistent: RwSignal<bool>,
}

impl Solutions {
    /// Loads what was saved during earlier visits, and follows the solutions of other tabs.
    pub fn load() -> Solutions {
        let solved = Answers::load("exercise");
        // A page in the back/forward cache gets no storage events.
        for event in ["storage", "pageshow"] {
            browser::listen(&window(), event, move |_| solved.read_storage());
        }
        let is_persistent = RwSignal::new(storage::is_available());
        Solutions { solved, pending: Answers::load("pending"), is_persistent }
    }

    /// Returns whether the solutions survive a reload.
    pub fn is_persistent(self) -> bool {
        self.is_persistent.get()
    }

    pub fn is_solved(self, number: u8) -> bool {
        self.solved.queries.read().contains_key(&number)
    }

    /// Returns the saved answers to an exercise, the most recent first.
    pub fn answers(self, number: u8) -> impl Iterator<Item = Query> {
        [self.pending.get(number), self.solved.get(number)].into_iter().flatten()
    }

    /// Keeps an answer until it is graded.
    pub fn add_pending(self, answer: &Query) {
        self.pending.set(answer);
    }

    /// Records the grade of the student's latest answer to an exercise. A solution replaces any
    /// earlier one.
    pub fn add_graded(self, answer: &Query, is_solved: bool) {
        if is_solved {
            self.is_persistent.set(self.solved.set(answer));
        }
        self.pending.remove(answer.view.exercise);
    }

    /// Grades the pending answers, one at a time, except that to the `shown` exercise.
    pub fn grade_in_background(self, shown: Memo<u8>) {
        let next = Memo::new(move |_| {
            let mut others = exercise_numbers().filter(|number| *number != shown.get());
            others.find_map(|number| self.pending.get(number))
        });
        effect(move || {
            let Some(answer) = next.get() else { return };
            let Ok(exercise) = Exercise::by_number(answer.view.exercise) else { return };
            let grading = Grading::new(exercise, &answer);
            run_in_slices(Duration::ZERO, grading, Grading::advance, move |grading, _| {
                if let Some(grade) = grading.grade() {
                    self.add_graded(&answer, grade.is_solved);
                }
            });
        });
    }
}

/// A list of links to all solutions, for submission to a teacher.
#[component]
pub fn SolutionLinks(solutions: Solutions) -> impl IntoView {
    let links = move || {
        let url = browser::url();
        let page = url.split(['?', '#']).next().unwrap_or_default();
        // A `file:` URL would expose the student's directory names and would not work for a
        // teacher.
        let page = if page.starts_with("http") { page } else { "exercises.html" };
        solutions
            .solved
            .queries
            .read()
            .values()
            .map(|query| [page, "?", query, " "].concat())
            .collect::<String>()
    };
    let count = move || solutions.solved.queries.read().len();
    let summary = move || {
        let solved = format!("Submit: {} of {} solved", count(), EXERCISES.len());
        match solutions.pending.queries.read().len() {
            0 => solved,
            pending => format!("{solved}, {pending} still being graded"),
        }
    };
    view! {
        <details class="submission" open=move || count() == EXERCISES.len()>
            <summary>{summary}</summary>
            <label class="small">
                "Each solution is a link. Send them to your teacher in one line, after your name."
                <textarea readonly rows="6" prop:value=links on:focus:target=|event| event.target().select()></textarea>
            </label>
        </details>
    }
}
