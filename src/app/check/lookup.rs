//! The field on top, which takes an error message or the name of a library.

use leptos::prelude::*;
use locksim_check::text::lookup::{Match, look_up};

use super::CheckState;
use crate::app::browser;

/// The field, and what it has found.
#[component]
pub fn LookupField(check: CheckState) -> impl IntoView {
    let (says, offered) = (RwSignal::new(String::new()), RwSignal::new(Vec::<Match>::new()));
    let choose = move |chosen: &Match| {
        let (before, query) = check.query.with_untracked(|it| (*it, chosen.apply_to(it)));
        if query != before {
            check.open(&query.print());
        }
        says.set(format!("{}. Now enter your values.", chosen.label));
        offered.set(Vec::new());
    };
    let look = move |text: String| match look_up(&text) {
        Some(found) if found.is_certain => found.matches.iter().for_each(choose),
        found => {
            let (words, matches) = found.map(|it| (it.message, it.matches)).unwrap_or_default();
            says.set(words);
            offered.set(matches);
        }
    };
    let button = move |offer: Match| {
        let label = offer.label.clone();
        let press = move |_| {
            choose(&offer);
            browser::focus("#field-library");
        };
        view! { <button class="btn" on:click=press>{label}</button> }
    };
    let hint = "Paste an error message, or name your library";
    view! {
        <search class="finder">
            <input
                type="text"
                aria-label=hint
                placeholder=hint
                autocomplete="off"
                spellcheck="false"
                on:input:target=move |event| look(event.target().value())
                on:keydown=move |event| if event.key() == "Enter" { offered.get_untracked().first().into_iter().for_each(choose) }
            />
            <p class="small" role="status">{says}</p>
            {move || offered.get().into_iter().map(button).collect_view()}
        </search>
    }
}
