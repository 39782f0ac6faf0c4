//! The exercises. The address holds the number of the exercise and the student's answer.

mod result;
mod solutions;

use leptos::prelude::*;
use locksim_params::{Key, Query, View};
use locksim_view::course::{EXERCISES, Exercise, Goal};
use locksim_view::diagram::Place;
use result::{Grader, ResultStrip};
use serde_json::json;
use solutions::{HandIn, Solutions, numbers};

use super::shared::browser;
use super::shared::faults::Faults;
use super::shared::options::Setting;
use super::shared::page::{Change, Page, Panel};
use super::shared::stage::Stage;

/// The exercise that the address names, or else the first one that is not solved.
#[component]
pub fn Course(page: Page) -> impl IntoView {
    let solutions = Solutions::load();
    // Links and the browser's history can leave out the number or the run.
    let complete = move || {
        let link = page.query.get();
        let mut number = link.view.exercise;
        if let Err(mistake) = Exercise::numbered(number) {
            if number > 0 {
                page.notices.write().push(mistake);
            }
            number = untrack(|| numbers().find(|&it| solutions.get(it).is_none())).unwrap_or(1);
        }
        let whole = answer(page, number, link);
        if whole != link {
            page.query.set(whole);
            page.asked.set(None);
            browser::set_address(&whole.print(), false);
        }
    };
    untrack(complete);
    Effect::new(complete);
    // The picture then has handles for faults, and none for the lease.
    page.panel.set(Some(Panel::Faults));

    let grader = Grader::new(page);
    let opened = page.query.get_untracked();
    Effect::new(move || {
        // Opening somebody's solution does not solve the exercise.
        if grader.is_solved() && page.query.get() != opened {
            solutions.add(&page.query.get());
        }
    });
    let number = Memo::new(move |_| page.query.get().view.exercise);
    let event = move || {
        let (solved, query) = (grader.grade.get()?.is_solved, page.query.get().print());
        Some(json!({ "exercise": number.get(), "solved": solved, "query": query }).to_string())
    };
    let task = move || {
        let (number, exercise) = (number.get(), Exercise::numbered(number.get()).ok()?);
        Some(view! { <Task page number exercise grader solutions /> })
    };
    let is_page = page.place == Place::Page;
    view! {
        <div class="exercise" data-shown=move || page.query.get().print() data-exercise=event>
            {is_page.then(|| view! { <Overview page solutions /> })}
            {task}
            {is_page.then(|| view! { <HandIn solutions /> })}
        </div>
    }
}

/// A link as an answer to an exercise, in the reader's colours.
fn answer(page: Page, exercise: u8, link: Query) -> Query {
    let (theme, impossible) = (page.query.get_untracked().view.theme, link.view.impossible);
    let link =
        Query { view: View { exercise, impossible, theme, ..Query::default().view }, ..link };
    Exercise::numbered(exercise).map_or(link, |exercise| exercise.open(link))
}

/// Goes to an exercise, with the student's solution if there is one.
fn go(page: Page, solutions: Solutions, number: u8) {
    page.turn(Change::Step, answer(page, number, solutions.get(number).unwrap_or_default()));
    request_animation_frame(|| browser::focus("#task"));
}

/// A button for each exercise, which shows whether it is solved.
#[component]
fn Overview(page: Page, solutions: Solutions) -> impl IntoView {
    let button = move |(number, exercise): (u8, &'static Exercise)| {
        let is_solved = move || solutions.get(number).is_some();
        let label = move || {
            format!("{number}. {}{}", exercise.title, if is_solved() { ", solved" } else { "" })
        };
        let current = move || (page.query.get().view.exercise == number).then_some("step");
        view! {
            <button class:solved=is_solved aria-label=label title=label aria-current=current on:click=move |_| go(page, solutions, number)>
                {number}
            </button>
        }
    };
    view! { <nav aria-label="Exercises">{numbers().zip(EXERCISES).map(button).collect_view()}</nav> }
}

/// One exercise: its task, what may be changed, the run, and the result.
#[component]
fn Task(
    page: Page,
    number: u8,
    exercise: &'static Exercise,
    grader: Grader,
    solutions: Solutions,
) -> impl IntoView {
    let has_next = page.place == Place::Page && usize::from(number) < EXERCISES.len();
    // The editor puts its handles into the picture, so it comes once the picture is in the page.
    let keeps_rules = RwSignal::new(false);
    Effect::new(move || keeps_rules.set(exercise.broken_rule(&page.query.get()).is_none()));
    view! {
        <h2 id="task" tabindex="-1">{format!("{number}. {}", exercise.title)}</h2>
        <p class="task">{exercise.task}</p>
        <Show when=move || keeps_rules.get()><Controls page exercise /></Show>
        <Stage page />
        <ResultStrip page grader>
            <button class="act" hidden=move || !(has_next && grader.is_solved()) on:click=move |_| go(page, solutions, number + 1)>
                "Next exercise"
            </button>
        </ResultStrip>
        <Show when=move || grader.is_solved()><p class="learned">{exercise.lesson}</p></Show>
        {move || grader.grade.get()?.bounds.map(|bounds| view! { <p class="small"><b>"The bounds: "</b>{bounds}</p> })}
        <Help page number exercise />
    }
}

/// What the student may change.
#[component]
fn Controls(page: Page, exercise: &'static Exercise) -> impl IntoView {
    let setting = move |&key: &&'static Key| {
        view! { <div hidden=move || !(key.matters)(&page.query.get().params)><Setting page key /></div> }
    };
    let faults = match exercise.goal {
        Goal::Break(bounds) => Some(view! { <Faults page bounds /> }),
        Goal::Defend(_) | Goal::ShortestLease => None,
    };
    view! { <div class="controls">{exercise.keys.iter().map(setting).collect_view()} {faults}</div> }
}

/// Hints, one at a time, and the ways out.
#[component]
fn Help(page: Page, number: u8, exercise: &'static Exercise) -> impl IntoView {
    let (shown, all) = (RwSignal::new(0), exercise.hints.len());
    let hints = move || {
        exercise
            .hints
            .iter()
            .take(shown.get())
            .map(|&hint| view! { <li>{hint}</li> })
            .collect_view()
    };
    let says = move || match shown.get() {
        0 => "Hint",
        shown if shown < all => "Another hint",
        _ => "Hide the hints",
    };
    let claim = move |_| {
        let mut query = page.query.get_untracked();
        query.view.impossible = true;
        page.turn(Change::Step, query);
    };
    let restart = move |_| page.turn(Change::Step, answer(page, number, Query::default()));
    view! {
        <ol class="hints" aria-live="polite">{hints}</ol>
        <p class="row">
            <button class="btn" on:click=move |_| shown.update(|shown| *shown = (*shown + 1) % (all + 1))>{says}</button>
            <button class="btn" hidden=!matches!(exercise.goal, Goal::Break(_)) on:click=claim>"It cannot be done"</button>
            <button class="txt line" on:click=restart>"Start again"</button>
        </p>
    }
}
