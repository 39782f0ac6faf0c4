//! The search field that looks up an error message or a library name.

use leptos::prelude::*;
use locksim_check::text::lookup::{Match, look_up};

use super::CheckState;
use crate::app::browser;

/// The search field and its matches.
#[component]
pub fn LookupField(check: CheckState) -> impl IntoView {
    let (status, suggestions) = (RwSignal::new(String::new()), RwSignal::new(Vec::<Match>::new()));
    let choose = move |chosen: &Match| {
        let (before, query) = check.query.with_untracked(|it| (*it, chosen.apply_to(it)));
        if query != before {
            check.open(&query.print());
        }
        status.set(format!("{}. Now enter your values.", chosen.label));
        suggestions.set(Vec::new());
    };
    let search = move |text: String| match look_up(&text) {
        Some(found) if found.is_certain => found.matches.iter().for_each(choose),
        found => {
            let (message, matches) = found.map(|it| (it.message, it.matches)).unwrap_or_default();
            status.set(message);
            suggestions.set(matches);
        }
    };
    let button = move |suggestion: Match| {
        let label = suggestion.label.clone();
        let on_click = move |_| {
            choose(&suggestion);
            browser::focus("#field-library");
        };
        view! { <button class="btn" on:click=on_click>{label}</button> }
    };
    let hint = "Paste an error or a library name";
    view! {
        <search class="lookup">
            <input
                type="text"
                aria-label=hint
                placeholder=hint
                autocomplete="off"
                spellcheck="false"
                on:input:target=move |event| search(event.target().value())
                on:keydown=move |event| if event.key() == "Enter" { suggestions.get_untracked().first().into_iter().for_each(choose) }
            />
            <p class="small" role="status">{status}</p>
            {move || suggestions.get().into_iter().map(button).collect_view()}
        </search>
    }
}
