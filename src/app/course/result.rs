//! Grades the answer in the address, and shows the result.

use leptos::prelude::*;
use locksim_params::Query;
use locksim_view::course::{Exercise, Grade, Grading};

use crate::app::shared::background::{Background, Bar, Task, TaskState};
use crate::app::shared::caption::PlayButton;
use crate::app::shared::page::Page;
use crate::app::shared::requests::AT_WORK;

type Answer = (&'static Exercise, Query);

/// A grading, with the answer that it is about.
impl Task for (Answer, Grading) {
    type Input = Answer;

    fn begin(answer: &Answer) -> Self {
        (*answer, Grading::new(answer.0, &answer.1))
    }

    fn advance(&mut self, steps: u64) -> bool {
        self.1.advance(steps)
    }

    fn progress(&self) -> f64 {
        self.1.progress()
    }
}

/// What is known of a grade without a search.
#[derive(Clone, PartialEq)]
enum Known {
    Grade(Box<Grade>),
    /// The scene of the answer will tell, and is not there yet.
    AwaitsScene,
    NeedsSearch,
}

impl Known {
    fn of(page: Page, (exercise, link): Answer) -> Known {
        match Grading::new(exercise, &link) {
            Grading::Done(grade) => Known::Grade(grade),
            Grading::Attacking(attack) => {
                let scene = page.scene.get();
                let grade = attack.grade_by(&scene.run, &scene.verdict);
                grade.map_or(Known::AwaitsScene, |it| Known::Grade(it.into()))
            }
            Grading::Searching { .. } => Known::NeedsSearch,
        }
    }
}

/// The grade of the answer in the address.
#[derive(Clone, Copy)]
pub struct Grader {
    /// `None` while a search or a long run is under way.
    pub grade: Memo<Option<Grade>>,
    needs_search: Signal<bool>,
    search: RwSignal<TaskState>,
}

impl Grader {
    /// Follows the address, and puts the attack on a defence into the picture.
    pub fn new(page: Page) -> Grader {
        let answer = Memo::new(move |_| {
            let query = page.query.get();
            Some((Exercise::numbered(query.view.exercise).ok()?, query))
        });
        // Most answers need no search. Their grade keeps up with a drag.
        let known = Memo::new(move |_| answer.get().map(|answer| Known::of(page, answer)));
        let needs_search = Signal::derive(move || *known.read() == Some(Known::NeedsSearch));
        let work = Background::<(Answer, Grading)>::new(answer.into(), needs_search);
        let grade = Memo::new(move |_| match known.get()? {
            Known::Grade(grade) => Some(*grade),
            Known::AwaitsScene => None,
            Known::NeedsSearch => {
                let answer = answer.get()?;
                work.with(|(about, grading)| grading.grade().filter(|_| *about == answer))?
            }
        });
        Effect::new(move || page.attack.set(grade.get().and_then(|grade| grade.attack)));
        Grader { grade, needs_search, search: work.state }
    }

    pub fn is_solved(self) -> bool {
        self.grade.read().as_ref().is_some_and(|grade| grade.is_solved)
    }
}

/// The grade, or the caption while the run plays.
#[component]
pub fn ResultStrip(page: Page, grader: Grader, children: Children) -> impl IntoView {
    let says = Memo::new(move |_| match (&page.sight.get().moment, grader.grade.get()) {
        (Some(moment), _) => (moment.caption.clone(), String::new()),
        (None, Some(grade)) => (grade.title, grade.reason),
        (None, None) if grader.needs_search.get() => {
            ("The search attacks the lock …".into(), String::new())
        }
        (None, None) => (AT_WORK.into(), String::new()),
    });
    view! {
        <div class="strip">
            <PlayButton page />
            <div class="say" aria-live="polite">
                <p class="cap">{move || says.get().0}</p>
                <p class="why">{move || says.get().1}</p>
                <Show when=move || grader.grade.read().is_none() && grader.needs_search.get()>
                    <Bar state=grader.search label="How much is searched" />
                </Show>
            </div>
            {children()}
        </div>
    }
}
