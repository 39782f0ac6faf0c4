//! The panel that compares the run with a second one.

use leptos::prelude::*;
use locksim_analysis::Run;
use locksim_analysis::comparison::first_difference;
use locksim_model::{ServiceKind, StorageCheckKind, Time};
use locksim_params::{ComparisonTarget, Keyword, alternative_service, swap_runs};
use locksim_view::diagram::Scene;
use locksim_view::text::comparison::{
    comparison_label, describe_divergence, other_check_label, run_labels,
};
use locksim_view::text::{service_name, unsupported_reason};

use crate::app::context::{use_navigator, use_run, use_timeline, use_tools, use_url};
use crate::app::effect::effect;
use crate::app::state::url::Change;

/// The comparison panel, which lets the user choose a second run.
#[component]
pub fn Compare() -> impl IntoView {
    let url = use_url();
    let run = use_run();
    let timeline = use_timeline();
    let navigator = use_navigator();
    let tools = use_tools();

    let select = move |target: ComparisonTarget| {
        let before = url.previous_params();
        navigator.navigate(Change::Step, target.apply(&url.query_untracked(), before));
        tools.reveal_comparison();
    };
    let divergence = Memo::new(move |_| divergence_of(&run.scene()));
    effect(move || timeline.set_divergence(divergence.get().and_then(|(at, _)| at)));
    let selected =
        Memo::new(move |_| ComparisonTarget::current(&url.query(), url.previous_params()));

    // Point out when only one of the services has fencing tokens, because the two runs may lose the
    // same data and hide that difference.
    let fencing_note = move || {
        let query = url.query();
        let other = *query.compared()?.params();
        let without = |params| unsupported_reason(StorageCheckKind::Fencing, params);
        match (without(&query.params), without(&other)) {
            (None, Some(reason)) | (Some(reason), None) => Some(reason),
            (None, None) | (Some(_), Some(_)) => None,
        }
    };
    let lower_run = move || {
        let query = url.query();
        Some(match selected.get() {
            Some(target) => format!("Below: the run {}.", comparison_label(target, &query)),
            None => format!("Below: {}.", run_labels(query.run(), query.compared()?)[1]),
        })
    };
    let swap = move |_| {
        if let Some(swapped) = swap_runs(&url.query_untracked()) {
            navigator.navigate(Change::Step, swapped);
        }
    };
    view! {
        <fieldset class="choices">
            <legend>"Compare with the same run"</legend>
            <ComparisonOption is_selected=move || selected.get() == Some(ComparisonTarget::StorageCheck) on_select=move || select(ComparisonTarget::StorageCheck)>
                {move || other_check_label(&url.query())}
            </ComparisonOption>
            <OtherService selected select />
            <ComparisonOption
                is_selected=move || selected.get() == Some(ComparisonTarget::Previous)
                on_select=move || select(ComparisonTarget::Previous)
                is_enabled=Signal::derive(move || {
                    url.track();
                    url.previous_params().is_some()
                })
            >
                "before my last change"
            </ComparisonOption>
        </fieldset>
        <p class="comparison">{lower_run}</p>
        <p class="small">{move || divergence.get().map(|(_, text)| text)} " " {fencing_note}</p>
        <p class="row">
            <button class="txt" on:click=swap>"Swap runs"</button>
        </p>
    }
}

/// A radio button that selects what to compare the current run with.
#[component]
fn ComparisonOption(
    is_selected: impl Fn() -> bool + Send + Sync + 'static,
    on_select: impl Fn() + 'static,
    #[prop(default = true.into())] is_enabled: Signal<bool>,
    children: Children,
) -> impl IntoView {
    view! {
        <label>
            <input
                type="radio"
                name="below"
                prop:checked=is_selected
                disabled=move || !is_enabled.get()
                on:change=move |_| on_select()
            />
            <span>{children()}</span>
        </label>
    }
}

/// The radio button and dropdown for comparing the run with another lock service.
#[component]
fn OtherService(
    selected: Memo<Option<ComparisonTarget>>,
    select: impl Fn(ComparisonTarget) + Copy + Send + Sync + 'static,
) -> impl IntoView {
    let url = use_url();
    let own = move || url.query().params.service;
    let service = move || match selected.get() {
        Some(ComparisonTarget::Service(service)) => service,
        Some(_) | None => alternative_service(own()),
    };
    let choose = move |keyword: String| {
        if let Some(&service) = ServiceKind::ALL.iter().find(|service| service.keyword() == keyword)
        {
            select(ComparisonTarget::Service(service));
        }
    };
    let options = move || {
        let others = ServiceKind::ALL.iter().filter(|&&other| other != own());
        let option = |&other: &ServiceKind| {
            let is_chosen = move || service() == other;
            view! { <option value=other.keyword() selected=is_chosen>{service_name(other)}</option> }
        };
        others.map(option).collect_view()
    };
    view! {
        <ComparisonOption
            is_selected=move || matches!(selected.get(), Some(ComparisonTarget::Service(_)))
            on_select=move || select(ComparisonTarget::Service(service()))
        >
            "with "
            <select
                aria-label="Lock service to compare with"
                prop:value=move || service().keyword()
                on:change:target=move |event| choose(event.target().value())
            >
                {options}
            </select>
        </ComparisonOption>
    }
}

/// Returns when the two runs diverge, and a description of the difference.
fn divergence_of(scene: &Scene) -> Option<(Option<Time>, String)> {
    let runs: [&Run; 2] = [&scene.run, &scene.compared.as_ref()?.run];

    Some(match first_difference(runs[0], runs[1]) {
        Some(difference) => (Some(difference.at), describe_divergence(difference, runs)),
        None => (None, "The two runs are identical at every step.".into()),
    })
}
