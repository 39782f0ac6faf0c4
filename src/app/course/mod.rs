//! The exercises. The URL holds the exercise number and the student's answer.

mod result;
mod solutions;

use leptos::prelude::*;
use locksim_params::{Params, Query, ViewOptions};
use locksim_view::course::{EXERCISES, Exercise, Goal};
use locksim_view::diagram::Placement;
use result::{Grader, ResultStrip};
use serde_json::json;
use solutions::{SolutionLinks, Solutions, exercise_numbers};

use crate::app::browser;
use crate::app::components::page_title::PageTitle;
use crate::app::components::panels::faults::Faults;
use crate::app::components::panels::options::Settings;
use crate::app::components::stage::Stage;
use crate::app::components::timeline::Timeline;
use crate::app::context::{use_navigator, use_panels, use_quiz, use_run, use_scroller, use_url};
use crate::app::controllers::navigator::Navigator;
use crate::app::effect::effect;
use crate::app::state::panels::Panel;
use crate::app::state::url::{Change, UrlState};

const FOREIGN_SOLUTION: &str = "This solution came with the link, so it does not count. Press “Start over” to solve it yourself.";

const NO_STORAGE: &str = "Your browser does not let this page save your solutions. Copy them from Submit before you leave.";

/// The exercise selected by the URL, or the first unsolved exercise by default.
#[component]
pub fn Course() -> impl IntoView {
    let url = use_url();
    let run = use_run();
    let quiz = use_quiz();
    let panels = use_panels();
    let solutions = Solutions::load();
    let is_page = url.place() == Placement::Page;

    // If the URL omits them, fill in the exercise number, and the student's answer or else the
    // exercise's settings.
    let complete = move || {
        let query = *url.query();
        let mut number = query.view.exercise;
        if let Err(error) = Exercise::by_number(number) {
            if number > 0 {
                url.update_notices(|notices| notices.push(error));
            }
            let is_unsolved = |&number: &u8| !solutions.is_solved(number);
            number = untrack(|| exercise_numbers().find(is_unsolved)).unwrap_or(1);
        }
        // A figure always starts from the run that its author has chosen.
        let has_answer = !is_page || query.params != Params::default() || query.view.impossible;
        let saved = if has_answer { None } else { untrack(|| solutions.answers(number).next()) };
        let completed = answer_query(url, number, saved.unwrap_or(query));
        if completed != query {
            url.replace(completed);
            quiz.clear();
        }
    };
    untrack(complete);
    Effect::new(complete);
    // Open the fault panel, so that the diagram shows drag handles for the faults instead of the
    // lease.
    panels.open(Panel::Faults);

    let grader = Grader::new(url, run);
    let is_own = track_authorship(url, solutions);
    effect(move || {
        let answer = *url.query();
        let grade = grader.grade.read().as_ref().map(|grade| grade.is_solved);
        if !is_own.get() {
            return;
        }
        untrack(|| match grade {
            Some(is_solved) => solutions.add_graded(&answer, is_solved),
            None if is_new(url, solutions, &answer) => solutions.add_pending(&answer),
            None => {}
        });
    });

    let number = Memo::new(move |_| url.query().view.exercise);
    solutions.grade_in_background(number);
    let event = move || {
        let solved = grader.grade.get()?.is_solved;
        let query = url.query().print();
        Some(json!({ "exercise": number.get(), "solved": solved, "query": query }).to_string())
    };
    let task = move || {
        let number = number.get();
        let exercise = Exercise::by_number(number).ok()?;
        Some(view! { <Task number exercise grader solutions is_own /> })
    };
    view! {
        <div class="exercise" data-shown=move || url.query().print() data-exercise=event>
            {is_page.then(|| view! { <Overview solutions /> })}
            {task}
            {is_page.then(|| view! { <SolutionLinks solutions /> })}
        </div>
    }
}

/// Returns whether two queries are the same answer to the same exercise, however they are displayed.
fn is_same_answer(one: &Query, other: &Query) -> bool {
    one.params == other.params
        && one.view.exercise == other.view.exercise
        && one.view.impossible == other.view.impossible
}

/// Returns whether `answer` is neither saved nor the start of its exercise.
fn is_new(url: UrlState, solutions: Solutions, answer: &Query) -> bool {
    let number = answer.view.exercise;
    let start = answer_query(url, number, Query::default());
    !solutions.answers(number).chain([start]).any(|known| is_same_answer(&known, answer))
}

/// Returns whether the answer in the URL is the student's own work. The one with which the page
/// opens may be someone else's, unless the student has given it before.
fn track_authorship(url: UrlState, solutions: Solutions) -> Memo<bool> {
    let opened = *url.query_untracked();
    let has_left = move || !is_same_answer(&url.query(), &opened);
    // The student may arrive at the same answer by editing, but not by going back to it.
    let is_editing =
        Memo::new(move |was_editing| has_left() || (was_editing == Some(&true) && url.is_edited()));
    Memo::new(move |_| is_editing.get() || !is_new(url, solutions, &opened))
}

/// Returns the query for answering an exercise with the settings in `query`. The user's theme is
/// preserved.
fn answer_query(url: UrlState, exercise: u8, query: Query) -> Query {
    let theme = url.query_untracked().view.theme;
    let impossible = query.view.impossible;
    let query = Query {
        view: ViewOptions { exercise, impossible, theme, ..Query::default().view },
        ..query
    };
    Exercise::by_number(exercise).map_or(query, |exercise| *exercise.resolve_query(&query))
}

/// Navigates to an exercise, restoring the student's latest answer if there is one.
fn open_exercise(url: UrlState, navigator: Navigator, solutions: Solutions, number: u8) {
    navigator.navigate(
        Change::Step,
        answer_query(url, number, solutions.answers(number).next().unwrap_or_default()),
    );
    request_animation_frame(|| browser::focus("#title"));
}

/// The exercise's title, with a list of all exercises that marks those that are solved.
#[component]
fn Overview(solutions: Solutions) -> impl IntoView {
    let url = use_url();
    let navigator = use_navigator();

    let button = move |(number, exercise): (u8, &'static Exercise)| {
        let is_solved = move || solutions.is_solved(number);
        let current = move || (url.query().view.exercise == number).then_some("step");
        view! {
            <li class:solved=is_solved>
                <button class="txt" aria-current=current on:click=move |_| open_exercise(url, navigator, solutions, number)>{exercise.title}</button>
            </li>
        }
    };
    let number = move || url.query().view.exercise;
    let title =
        Signal::derive(move || Exercise::by_number(number()).map_or("", |exercise| exercise.title));
    let position = Signal::derive(move || format!("Exercise {} of {}", number(), EXERCISES.len()));
    view! {
        <PageTitle title position contents_name="Exercises">{exercise_numbers().zip(EXERCISES).map(button).collect_view()}</PageTitle>
    }
}

/// One exercise, with its task, controls, timeline and result.
#[component]
fn Task(
    number: u8,
    exercise: &'static Exercise,
    grader: Grader,
    solutions: Solutions,
    /// Whether the answer counts if it is correct.
    is_own: Memo<bool>,
) -> impl IntoView {
    let url = use_url();
    let navigator = use_navigator();
    let has_next = url.place() == Placement::Page && usize::from(number) < EXERCISES.len();

    // The fault editor mounts its handles inside the timeline. Use an effect, so that the editor is
    // not created until the timeline is in the DOM.
    let follows_rules = RwSignal::new(false);
    effect(move || follows_rules.set(exercise.rule_violation(&url.run()).is_none()));
    let controls = view! { <Show when=move || follows_rules.get()><Controls exercise /></Show> };
    let scroller = use_scroller();
    on_cleanup(move || scroller.release());

    let hints = Hints { all: exercise.hints, shown: RwSignal::new(0) };
    let open_next = move || open_exercise(url, navigator, solutions, number + 1);
    // The dock's button is the most useful one. A figure has none, so that it keeps its height.
    let has_hint_in_dock =
        Memo::new(move |_| url.place() == Placement::Page && !grader.is_solved());
    let on_click = move |_| {
        if !has_hint_in_dock.get_untracked() {
            return open_next();
        }
        hints.advance();
        request_animation_frame(|| browser::scroll_into_view(".hints li:last-child"));
    };
    let can_skip = move || has_next && has_hint_in_dock.get();
    // A figure has no list to submit.
    let is_page = url.place() == Placement::Page;
    let takeaway =
        Signal::derive(
            move || if is_page && !is_own.get() { FOREIGN_SOLUTION } else { exercise.takeaway },
        );
    view! {
        {(url.place() != Placement::Page).then(|| view! { <h2 id="title">{format!("{number}. {}", exercise.title)}</h2> })}
        <Show when=move || is_page && !solutions.is_persistent()><p class="notice saving" role="status">{NO_STORAGE}</p></Show>
        <p class="task">{exercise.task}</p>
        <Stage controls=controls.into_any() figure=Timeline().into_any()>
            <ResultStrip grader takeaway>
                <button class="btn next-btn" class:primary=move || grader.is_solved() hidden=move || !has_next && !has_hint_in_dock.get() on:click=on_click>
                    {move || if has_hint_in_dock.get() { hints.label() } else { "Next exercise" }}
                </button>
            </ResultStrip>
        </Stage>
        <p class="grade-reason">{move || Some(grader.grade.get()?.reason)}</p>
        {move || grader.grade.get()?.bounds.map(|bounds| view! { <p class="small"><b>"Search bounds: "</b>{bounds}</p> })}
        <ol class="hints" aria-live="polite">{move || hints.shown().map(|hint| view! { <li>{hint}</li> }).collect_view()}</ol>
        <p class="row">
            <button class="btn" hidden=has_hint_in_dock on:click=move |_| hints.advance()>{move || hints.label()}</button>
            <OtherAnswers number exercise grader />
            <button class="txt" hidden=move || !can_skip() on:click=move |_| open_next()>"Next exercise"</button>
        </p>
    }
}

/// The controls for the settings and faults that the student may edit.
#[component]
fn Controls(exercise: &'static Exercise) -> impl IntoView {
    let faults = match exercise.goal {
        Goal::Break(bounds) => Some(view! { <Faults bounds controls=exercise.fault_controls /> }),
        Goal::Defend(_) | Goal::ShortestLease => None,
    };
    view! { <div class="controls"><Settings keys=exercise.editable_keys.into() /> {faults}</div> }
}

/// The hints of an exercise, which are revealed one at a time.
#[derive(Clone, Copy)]
struct Hints {
    all: &'static [&'static str],
    shown: RwSignal<usize>,
}

impl Hints {
    fn shown(self) -> impl Iterator<Item = &'static str> {
        self.all.iter().copied().take(self.shown.get())
    }

    /// Returns the label of the button that [advances](Self::advance).
    fn label(self) -> &'static str {
        match self.shown.get() {
            0 => "Hint",
            shown if shown < self.all.len() => "Another hint",
            _ => "Hide hints",
        }
    }

    /// Reveals the next hint or, after the last, hides them all.
    fn advance(self) {
        self.shown.update(|shown| *shown = (*shown + 1) % (self.all.len() + 1));
    }
}

/// The "This is impossible" and "Start over" buttons.
#[component]
fn OtherAnswers(number: u8, exercise: &'static Exercise, grader: Grader) -> impl IntoView {
    let url = use_url();
    let navigator = use_navigator();
    let scroller = use_scroller();

    let claim = move |_| {
        navigator.edit_view(|view| view.impossible = true);
        // The button goes if the claim is right.
        browser::focus_in_place("#simulator .play");
        scroller.reveal();
    };
    let restart = move |_| {
        navigator.navigate(Change::Step, answer_query(url, number, Query::default()));
        scroller.reveal();
    };
    view! {
        <button class="btn" hidden=move || grader.is_solved() || !matches!(exercise.goal, Goal::Break(_)) on:click=claim>"This is impossible"</button>
        <button class="txt" on:click=restart>"Start over"</button>
    }
}
