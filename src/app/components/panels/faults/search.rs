//! The search for faults that violate a property.

mod job;

use std::sync::Arc;

use job::{Requester, SearchJob, SearchReport, SearchState};
use leptos::prelude::*;
use locksim_model::search::{Bounds, FaultKinds};
use locksim_model::{FaultKind, Property};
use locksim_params::{Keyword, SearchRequest};
use locksim_view::text::search::{
    answer_label, describe_bounds, format_run_count, summarize_bounds,
};
use locksim_view::text::{fault_names, property_clause};

use crate::app::context::{use_navigator, use_url};
use crate::app::effect::effect;
use crate::app::state::url::Change;

/// The controls for the fault search: the start button, the result and the search bounds.
#[component]
pub fn Search() -> impl IntoView {
    let url = use_url();

    let run = Memo::new(move |_| url.run());
    let defaults =
        Memo::new(move |_| Bounds::new(Property::worst_for(run.get().setup().workload.kind())));
    let bounds = RwSignal::new(defaults.get_untracked());
    Effect::watch(move || defaults.get(), move |defaults, _, _| bounds.set(*defaults), false);
    let job = SearchJob::new(bounds.read_only());

    // Start searching immediately if the URL requests it.
    let request = move || url.query().view.search;
    if let Some(request) = untrack(request) {
        if let Ok(Some(requested)) = request.bounds() {
            bounds.set(requested);
        }
        job.start(Requester::Url);
    }
    // The request belongs to the run and the bounds for which the search was started.
    effect(move || {
        if request().is_some() && job.state().is_none() {
            url.update_view(|view| view.search = None);
        }
    });
    let request_error = move || {
        // The message says that the search uses the default bounds.
        if bounds.get() != defaults.get() {
            return None;
        }
        request()?.bounds().err()
    };

    let is_running = move || job.is_running();
    let on_click = move |_| {
        if untrack(is_running) {
            return job.stop();
        }
        url.update_view(|view| view.search = SearchRequest::with_bounds(bounds.get_untracked()));
        job.start(Requester::User);
    };
    let result = move || match job.state()? {
        SearchState::Running(_) => None,
        SearchState::Stopped(report) => {
            let runs = format_run_count(report.runs);
            let preface = format!("Stopped after {runs}. The result is preliminary. ");
            Some(view! { <SearchResult preface report /> })
        }
        SearchState::Done(report) => Some(view! { <SearchResult report /> }),
    };
    view! {
        {move || request_error().map(|message| view! { <p class="notice" role="alert">{message}</p> })}
        <p class="row">
            <button class="btn" on:click=on_click>{move || if is_running() { "Stop" } else { "Find a fault that breaks this" }}</button>
            <Show when=is_running><progress max="1" prop:value=move || job.progress() aria-label="Search progress"></progress></Show>
            <span class="small">{move || summarize_bounds(&run.get().search_space(bounds.get()))}</span>
        </p>
        <div class="search-result" role="status">{result}</div>
        <details>
            <summary>"Search bounds"</summary>
            <BoundsForm bounds />
            <p class="small">{move || describe_bounds(&run.get(), bounds.get())}</p>
        </details>
    }
}

/// The form for the search bounds: which violation to look for and which faults to inject.
#[component]
fn BoundsForm(bounds: RwSignal<Bounds>) -> impl IntoView {
    let url = use_url();
    let set_property = move |keyword: String| {
        if let Some(property) = Property::from_keyword(&keyword) {
            bounds.update(|bounds| *bounds = bounds.with_property(property));
        }
    };
    let set_max_faults = move |text: String| {
        if let Ok(max) = text.parse() {
            bounds.update(|bounds| bounds.max_faults = max);
        }
    };
    let violations = Property::SEARCHABLE.iter().map(|&property| {
        let is_chosen = move || bounds.get().property == property;
        let is_inapplicable = move || !property.applies_to(url.run().setup().workload.kind()) && !is_chosen();
        view! { <option value=property.keyword() selected=is_chosen hidden=is_inapplicable disabled=is_inapplicable>{property_clause(property)}</option> }
    });
    let numbers = (0..=Bounds::MAX_FAULTS).map(|number| {
        let is_chosen = move || bounds.get().max_faults == number;
        let label = match number {
            0 => "0 faults".into(),
            1 => "1 fault".into(),
            more => format!("{more} faults"),
        };
        view! { <option value=number.to_string() selected=is_chosen>{label}</option> }
    });
    let possible = Memo::new(move |_| FaultKinds::applicable_to(url.run().setup()));
    let checkbox = move |kind: FaultKind| {
        let is_included = move || bounds.get().kinds.contains(kind);
        let set_included =
            move |include| bounds.update(|bounds| bounds.kinds = bounds.kinds.with(kind, include));
        view! {
            <label class="opt">
                <input type="checkbox" prop:checked=is_included on:change:target=move |event| set_included(event.target().checked()) />
                <span>{fault_names(kind).noun}</span>
            </label>
        }
    };
    view! {
        <p class="sentence">
            "Is there a run in which "
            <select aria-label="Violation to search for" on:change:target=move |event| set_property(event.target().value())>
                {violations.collect_view()}
            </select>
            " with at most "
            <select aria-label="Maximum number of faults" on:change:target=move |event| set_max_faults(event.target().value())>
                {numbers.collect_view()}
            </select>
            "?"
        </p>
        <fieldset class="kinds">
            <legend>"Faults to inject at any step"</legend>
            {move || possible.get().iter().map(checkbox).collect_view()}
        </fieldset>
    }
}

/// The answer of a search, with a button that switches between the run that was searched and its
/// counterexample.
#[component]
fn SearchResult(#[prop(optional)] preface: String, report: Arc<SearchReport>) -> impl IntoView {
    let url = use_url();
    let navigator = use_navigator();

    let searched = report.searched;
    let switch = report.other_run().map(|found| {
        let is_shown = move || url.run() == found;
        let on_click = move |_| {
            let other = if untrack(is_shown) { searched } else { found };
            navigator.edit(Change::Step, |params| *params = *other.params());
        };
        view! {
            {move || if is_shown() { " The timeline shows this run. " } else { " " }}
            <button class="txt" on:click=on_click>{move || if is_shown() { "Back to your run" } else { "Show this run" }}</button>
        }
    });
    let summary = &report.summary;
    view! { <p>{preface} <b>{answer_label(summary.answer)}</b> ": " {summary.description.clone()} {switch}</p> }
}
