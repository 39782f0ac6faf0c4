//! Grades the answer in the URL and displays the result.

use std::time::Duration;

use leptos::prelude::*;
use locksim_params::ResolvedQuery;
use locksim_view::course::{Exercise, Grade, Grading};
use locksim_view::text::Verdict;

use crate::app::components::announcer::Announcer;
use crate::app::components::caption::{CaptionSpace, CaptionText, PlayButton};
use crate::app::context::use_timeline;
use crate::app::effect::effect;
use crate::app::state::run::RunState;
use crate::app::state::url::UrlState;
use crate::app::tasks::slices::run_in_slices;

type Answer = (&'static Exercise, ResolvedQuery);

/// How long to wait after an edit before searching for a counterexample.
const DEBOUNCE: Duration = Duration::from_millis(150);

/// The result of grading an answer without running a search.
#[derive(Clone, PartialEq)]
enum QuickGrade {
    Ready(Box<Grade>),
    /// The answer cannot be graded until its simulation has finished.
    AwaitsScene,
    NeedsSearch,
}

impl QuickGrade {
    fn of(run: RunState, (exercise, query): Answer) -> QuickGrade {
        match Grading::new(exercise, &query) {
            Grading::Done(grade) => QuickGrade::Ready(grade),
            Grading::Attacking(attack) => {
                let scene = run.scene();
                match attack.grade_from_run(&scene.run, &scene.verdict) {
                    Some(grade) => QuickGrade::Ready(grade.into()),
                    None => QuickGrade::AwaitsScene,
                }
            }
            Grading::Searching { .. } => QuickGrade::NeedsSearch,
        }
    }
}

/// Grades the answer in the URL, and grades it again whenever it changes.
#[derive(Clone, Copy)]
pub struct Grader {
    /// The grade, or `None` while a search or a long run is in progress.
    pub grade: Memo<Option<Grade>>,
    needs_search: Signal<bool>,
    /// The progress of the search, from 0 to 1.
    progress: RwSignal<f64>,
}

impl Grader {
    /// Starts grading the answer in the URL. If grading finds a counterexample, the timeline shows
    /// it.
    pub fn new(url: UrlState, run: RunState) -> Grader {
        let answer = Memo::new(move |_| {
            let query = url.query();
            Some((Exercise::by_number(query.view.exercise).ok()?, query))
        });
        // Most answers can be graded without a search, so the grade updates while the user drags.
        let quick_grade =
            Memo::new(move |_| answer.get().map(|answer| QuickGrade::of(run, answer)));
        let needs_search =
            Signal::derive(move || *quick_grade.read() == Some(QuickGrade::NeedsSearch));

        let searched = RwSignal::new(None::<(Answer, Grade)>);
        let progress = RwSignal::new(0.0);
        let searched_grade = move |answer| {
            searched.get().filter(|(graded, _)| *graded == answer).map(|(_, grade)| grade)
        };
        Effect::new(move |previous: Option<()>| {
            let Some(answer) = answer.get() else { return };
            if !needs_search.get() || untrack(|| searched_grade(answer)).is_some() {
                return;
            }

            progress.set(0.0);
            let delay = previous.map_or(Duration::ZERO, |()| DEBOUNCE);
            let grading = Grading::new(answer.0, &answer.1);
            run_in_slices(delay, grading, Grading::advance, move |grading, _| {
                match grading.grade() {
                    Some(grade) => searched.set(Some((answer, grade))),
                    None => progress.set(grading.progress()),
                }
            });
        });

        let grade = Memo::new(move |_| match quick_grade.get()? {
            QuickGrade::Ready(grade) => Some(*grade),
            QuickGrade::AwaitsScene => None,
            QuickGrade::NeedsSearch => searched_grade(answer.get()?),
        });
        effect(move || run.set_counterexample(grade.get().and_then(|grade| grade.counterexample)));
        Grader { grade, needs_search, progress }
    }

    pub fn is_solved(self) -> bool {
        self.grade.read().as_ref().is_some_and(|grade| grade.is_solved)
    }
}

/// The bar below the timeline, which shows the grade or, during playback, the caption.
#[component]
pub fn ResultStrip(
    grader: Grader,
    /// The text below the headline of a correct answer.
    takeaway: Signal<&'static str>,
    children: Children,
) -> impl IntoView {
    let timeline = use_timeline();
    let at_rest = Signal::derive(move || match grader.grade.get() {
        Some(grade) if grade.is_solved => {
            CaptionText { headline: grade.title, note: takeaway.get().into() }
        }
        Some(grade) => CaptionText::headline(grade.title),
        None if grader.needs_search.get() => {
            CaptionText::headline("Searching for a counterexample …".into())
        }
        None => CaptionText::headline(Verdict::PENDING_TITLE.into()),
    });
    let text = Memo::new(move |_| match &timeline.frame().playhead {
        Some(playhead) => CaptionText::headline(playhead.caption.clone()),
        None => at_rest.get(),
    });
    let spoken = Signal::derive(move || {
        let CaptionText { headline, note } = text.get();
        let is_graded = grader.grade.read().is_some();
        if is_graded { Some(format!("{headline} {note}")) } else { None }
    });
    view! {
        <div class="strip">
            <div class="caption-text">
                <p class="cap">{move || text.get().headline}</p>
                <p class="explanation">{move || text.get().note}</p>
                <Announcer text=spoken is_headline=true />
                <Show when=move || grader.grade.read().is_none() && grader.needs_search.get()>
                    <progress max="1" prop:value=grader.progress aria-label="Search progress"></progress>
                </Show>
            </div>
            <CaptionSpace at_rest />
            <PlayButton />
            {children()}
        </div>
    }
}
