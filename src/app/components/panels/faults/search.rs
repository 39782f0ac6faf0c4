//! The search for faults that violate a property.

use std::time::Duration;

use leptos::prelude::*;
use locksim_model::search::{self, Bounds, FaultKinds};
use locksim_model::{FaultKind, Property};
use locksim_params::{AnalysisKind, AnalysisRequest, Keyword, Resolved};
use locksim_view::diagram::Placement;
use locksim_view::text::search::{
    SearchSummary, answer_label, describe_bounds, format_run_count, summarize_bounds,
};
use locksim_view::text::{fault_names, property_clause};

use crate::app::browser;
use crate::app::components::inline_figure::InlineFigure;
use crate::app::context::{use_navigator, use_panels, use_url};
use crate::app::state::panels::Panel;
use crate::app::state::url::Change;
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

/// The controls for the fault search: the start button, the result and the search bounds.
#[component]
pub fn Search() -> impl IntoView {
    let (url, panels) = (use_url(), use_panels());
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
    // Starts a new search, or resumes the last search if the run and bounds are unchanged.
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

    // Start searching immediately if the URL requests it.
    let error = RwSignal::new(None);
    if let Some(request) =
        url.query_untracked().view.analysis.filter(|it| it.kind == AnalysisKind::Search)
    {
        match request.parse_options() {
            Ok(_) if request.options_text().is_empty() => {}
            Ok(requested) => bounds.set(requested),
            Err(message) => error.set(Some(message)),
        }
        start();
    }
    let result = Memo::new(move |_| Finding::of(&run.get(), job, status.get()));
    let counterexample =
        Memo::new(move |_| result.get()?.counterexample.filter(|found| *found != run.get()));
    // An embedded figure must not scroll its host page.
    Effect::new(move || {
        if status.get() == Status::Done && url.place() == Placement::Page {
            request_animation_frame(|| browser::scroll_into_view(".search-result"));
        }
    });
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
        {move || error.get().map(|message| view! { <p class="notice" role="alert">{message}</p> })}
        <p class="row">
            <button class="btn" on:click=on_click>{move || if is_running() { "Stop" } else { "Find a fault that breaks this" }}</button>
            <Show when=is_running><progress max="1" prop:value=progress aria-label="Search progress"></progress></Show>
            <span class="small">{move || summarize_bounds(&run.get().search_space(bounds.get()))}</span>
        </p>
        <div class="search-result">
            <div role="status">{move || result.get().map(|it| view! { <p>{it.stopped} <b>{it.answer}</b> ": " {it.description}</p> })}</div>
            {move || counterexample.get().map(|run| view! { <Counterexample run /> })}
        </div>
        <details>
            <summary>"Search bounds"</summary>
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

/// The result of a search, ready to display.
#[derive(Clone, PartialEq)]
struct Finding {
    stopped: Option<String>,
    answer: &'static str,
    description: String,
    counterexample: Option<Resolved>,
}

impl Finding {
    /// Returns the result of the last search, unless `shown` is neither the run that was searched
    /// nor the counterexample that was found.
    fn of(shown: &Resolved, job: LastJob, status: Status) -> Option<Finding> {
        let ((run, bounds), result) = match status {
            Status::Idle | Status::Running => None,
            Status::Stopped | Status::Done => {
                job.read_value().as_ref().map(|job| (job.input, job.search.result()))
            }
        }?;
        let SearchSummary { answer, description, counterexample, .. } =
            SearchSummary::new(&run, bounds, &result);
        let stopped = (status == Status::Stopped).then(|| {
            format!("Stopped after {}. The result is preliminary. ", format_run_count(result.runs))
        });
        let finding =
            Finding { stopped, answer: answer_label(answer), description, counterexample };
        (*shown == run || Some(*shown) == counterexample).then_some(finding)
    }
}

/// The run that the search found, drawn right below the result.
#[component]
fn Counterexample(run: Resolved) -> impl IntoView {
    let (url, navigator) = (use_url(), use_navigator());
    let show = move |_| {
        navigator.edit(Change::Step, |params| *params = *run.params());
        if url.place() == Placement::Page {
            browser::scroll_to_run();
        }
    };
    view! {
        <figure class="live">
            <InlineFigure query=Signal::stored(run.into())>
                <button class="txt line" on:click=show>"Show this run"</button>
            </InlineFigure>
        </figure>
    }
}
