//! The solutions that a student has found. The browser keeps them, if it can.

use std::collections::BTreeMap;

use leptos::prelude::*;
use locksim_params::Query;
use locksim_view::course::EXERCISES;

use crate::app::browser;

/// The query of a solution for each solved exercise, by its number.
#[derive(Clone, Copy)]
pub struct Solutions(RwSignal<BTreeMap<u8, String>>);

/// The numbers of all exercises.
pub fn exercise_numbers() -> impl Iterator<Item = u8> {
    (1..).take(EXERCISES.len())
}

/// Sandboxes and some privacy settings deny it.
fn local_storage() -> Option<web_sys::Storage> {
    window().local_storage().ok()?
}

/// Each exercise has its own entry, so that two tabs do not lose each other's updates.
fn storage_key(number: u8) -> String {
    format!("lock-simulator:exercise:{number}")
}

impl Solutions {
    /// Those of earlier visits.
    pub fn load() -> Solutions {
        let stored =
            |number| Some((number, local_storage()?.get_item(&storage_key(number)).ok()??));
        Solutions(RwSignal::new(exercise_numbers().filter_map(stored).collect()))
    }

    /// The solution to an exercise.
    pub fn get(self, number: u8) -> Option<Query> {
        self.0.with(|all| all.get(&number).map(|link| *Query::parse(link).0))
    }

    /// Keeps a solution, in place of an earlier one.
    pub fn add(self, solution: &Query) {
        let (number, link) = (solution.view.exercise, solution.print());
        if let Some(storage) = local_storage() {
            let _ = storage.set_item(&storage_key(number), &link);
        }
        self.0.write().insert(number, link);
    }
}

/// All solutions as links, for a teacher.
#[component]
pub fn SolutionLinks(solutions: Solutions) -> impl IntoView {
    let links = move || {
        let address = browser::url();
        let page = address.split(['?', '#']).next().unwrap_or_default();
        // The folders on a student's disk are private, and of no use to a teacher.
        let page = if page.starts_with("http") { page } else { "exercises.html" };
        solutions
            .0
            .read()
            .values()
            .map(|query| [page, "?", query, "\n"].concat())
            .collect::<String>()
    };
    let count = move || solutions.0.read().len();
    view! {
        <details class="hand-in" open=move || count() == EXERCISES.len()>
            <summary>{move || format!("Hand in: {} of {} solved", count(), EXERCISES.len())}</summary>
            <label class="small">
                "Each solution is a link. Copy them, and send them to your teacher."
                <textarea readonly rows="6" prop:value=links on:focus:target=|event| event.target().select()></textarea>
            </label>
        </details>
    }
}
