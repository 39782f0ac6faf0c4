//! The search for faults that violate a property.

use std::time::Duration;

use leptos::prelude::*;
use locksim_model::search::{self, Bounds, FaultKinds};
use locksim_model::{FaultKind, Property};
use locksim_params::{AnalysisKind, AnalysisRequest, Keyword, Resolved};
use locksim_view::text::search::{
    SearchSummary, answer_label, describe_bounds, format_run_count, summarize_bounds,
};
use locksim_view::text::{fault_names, property_clause};

use crate::app::context::{use_navigator, use_panels, use_url};
use crate::app::controllers::navigator::Navigator;
use crate::app::state::panels::Panel;
use crate::app::state::url::{Change, UrlState};
use crate::app::tasks::slices::run_in_slices;

#[derive(Clone, Copy, PartialEq)]
enum Status {
    Idle,
    Running,
    Stopped,
    Done,
}

/// A resumable search and its input.
struct Job {
    input: (Resolved, Bounds),
    search: search::Search,
}

/// The most recently started search.
type LastJob = StoredValue<Option<Job>, LocalStorage>;

/// The search button, its result and its bounds.
#[component]
pub fn Search() -> impl IntoView {
    let (url, panels, navigator) = (use_url(), use_panels(), use_navigator());
    let run = Memo::new(move |_| url.run());
    let defaults =
        Memo::new(move |_| Bounds::new(Property::worst_for(run.get().setup().workload.kind())));
    let bounds = RwSignal::new(defaults.get_untracked());
    Effect::watch(move || defaults.get(), move |defaults, _, _| bounds.set(*defaults), false);

    let (status, progress) = (RwSignal::new(Status::Idle), RwSignal::new(0.0));
    let job = LastJob::new_local(None);
    // Closing the panel suspends the search.
    Effect::new(move || {
        if status.get() == Status::Running && panels.is_open(Panel::Faults) {
            run_job(job, status, progress);
        }
    });
    // Resumes the last search if its input is unchanged.
    let start = move || {
        let input = (run.get_untracked(), bounds.get_untracked());
        if job.read_value().as_ref().is_none_or(|job| job.input != input) {
            job.set_value(Some(Job {
                input,
                search: search::Search::from_space(input.0.search_space(input.1)),
            }));
            progress.set(0.0);
        }
        status.set(Status::Running);
    };
    let is_running = move || status.get() == Status::Running;

    // The query can request a search.
    let error = RwSignal::new(None);
    if let Some(ask) =
        url.query_untracked().view.analysis.filter(|it| it.kind == AnalysisKind::Search)
    {
        match ask.parse_options() {
            Ok(_) if ask.options_text().is_empty() => {}
            Ok(asked) => bounds.set(asked),
            Err(why) => error.set(Some(why)),
        }
        start();
    }
    let on_click = move |_| {
        if untrack(is_running) {
            return status.set(Status::Stopped);
        }
        error.set(None);
        url.update_view(|view| {
            view.analysis = AnalysisRequest::from_options(&bounds.get_untracked())
        });
        start();
    };
    view! {
        {move || error.get().map(|why| view! { <p class="notice" role="alert">{why}</p> })}
        <p class="row">
            <button class="btn" on:click=on_click>{move || if is_running() { "Stop" } else { "Find a fault that breaks this" }}</button>
            <Show when=is_running><progress max="1" prop:value=progress aria-label="How much of it is searched"></progress></Show>
            <span class="small">{move || summarize_bounds(&run.get().search_space(bounds.get()))}</span>
        </p>
        <div role="status">{move || result_view(url, navigator, job, status.get())}</div>
        <details>
            <summary>"What is searched"</summary>
            <BoundsForm bounds />
            <p class="small">{move || describe_bounds(&run.get(), bounds.get())}</p>
        </details>
    }
}

/// Advances the search until it is done or the current reactive owner is cleaned up.
fn run_job(job: LastJob, status: RwSignal<Status>, progress: RwSignal<f64>) {
    run_in_slices(
        Duration::ZERO,
        job,
        |job, steps| job.write_value().as_mut().is_some_and(|job| job.search.advance(steps)),
        move |job, is_done| {
            progress
                .set(job.read_value().as_ref().map_or(0.0, |job| job.search.progress().fraction));
            if is_done {
                status.set(Status::Done);
            }
        },
    );
}

/// The form that selects the property and the faults to search.
#[component]
fn BoundsForm(bounds: RwSignal<Bounds>) -> impl IntoView {
    let url = use_url();
    let set_property = move |word: String| {
        if let Some(property) = Property::from_keyword(&word) {
            bounds.update(|bounds| *bounds = bounds.with_property(property));
        }
    };
    let set_max_faults = move |text: String| {
        if let Ok(max) = text.parse() {
            bounds.update(|bounds| bounds.max_faults = max);
        }
    };
    let violations = Property::SEARCHABLE.iter().map(|&one| {
        let is_chosen = move || bounds.get().property == one;
        let is_idle = move || !one.applies_to(url.run().setup().workload.kind()) && !is_chosen();
        view! { <option value=one.keyword() selected=is_chosen hidden=is_idle disabled=is_idle>{property_clause(one)}</option> }
    });
    let numbers = (0..=Bounds::MAX_FAULTS).map(|number| {
        let is_chosen = move || bounds.get().max_faults == number;
        let words = match number {
            0 => "no fault".into(),
            1 => "1 fault".into(),
            more => format!("{more} faults"),
        };
        view! { <option value=number.to_string() selected=is_chosen>{words}</option> }
    });
    let possible = Memo::new(move |_| FaultKinds::applicable_to(url.run().setup()));
    let tick = move |kind: FaultKind| {
        let is_in = move || bounds.get().kinds.contains(kind);
        let tick =
            move |is_in| bounds.update(|bounds| bounds.kinds = bounds.kinds.with(kind, is_in));
        view! {
            <label class="opt">
                <input type="checkbox" prop:checked=is_in on:change:target=move |event| tick(event.target().checked()) />
                <span>{fault_names(kind).noun}</span>
            </label>
        }
    };
    view! {
        <p class="tale">
            "Can it happen that "
            <select aria-label="What to look for" on:change:target=move |event| set_property(event.target().value())>
                {violations.collect_view()}
            </select>
            " with at most "
            <select aria-label="How many faults" on:change:target=move |event| set_max_faults(event.target().value())>
                {numbers.collect_view()}
            </select>
            "?"
        </p>
        <fieldset class="kinds">
            <legend>"Faults that can come at any step"</legend>
            {move || possible.get().iter().map(tick).collect_view()}
        </fieldset>
    }
}

/// Renders the result, as long as the current run is its input or its counterexample.
fn result_view(
    url: UrlState,
    navigator: Navigator,
    job: LastJob,
    status: Status,
) -> Option<impl IntoView + use<>> {
    let ((run, bounds), result) = match status {
        Status::Idle | Status::Running => None,
        Status::Stopped | Status::Done => {
            job.read_value().as_ref().map(|job| (job.input, job.search.result()))
        }
    }?;
    let summary = SearchSummary::new(&run, bounds, &result);
    let (shown, found) = (url.run(), summary.counterexample);
    if shown != run && Some(shown) != found {
        return None;
    }
    let stopped = (status == Status::Stopped)
        .then(|| format!("Stopped after {}. This is not final. ", format_run_count(result.runs)));
    let show = found.filter(|found| *found != shown).map(|found| {
        let on_click = move |_| navigator.edit(Change::Step, |params| *params = *found.params());
        view! { " " <button class="txt line" on:click=on_click>"Show this run"</button> }
    });
    Some(
        view! { <p>{stopped} <b>{answer_label(summary.answer)}</b> ": " {summary.description} {show}</p> },
    )
}
