//! The panel that compares the run with a second one.

use leptos::prelude::*;
use locksim_analysis::Run;
use locksim_analysis::comparison::first_difference;
use locksim_model::{Policy, ServiceKind, Time};
use locksim_params::{Against, Keyword, other_service, swapped};
use locksim_view::diagram::{Runs, Scene, quick_verdict};
use locksim_view::text::comparison::{against_name, check_name, names, parting};
use locksim_view::text::{Verdict, service_name, why_unavailable};

use crate::app::context::{use_navigator, use_panels, use_run, use_timeline, use_url};
use crate::app::state::panels::Panel;
use crate::app::state::url::Change;
use crate::app::tasks::requests::{PENDING_TEXT, VerdictRequest};
use crate::app::tasks::worker::WorkerResource;

/// The choice of the second run, and the verdicts of both.
#[component]
pub fn Compare() -> impl IntoView {
    let (url, run, panels) = (use_url(), use_run(), use_panels());
    let (timeline, navigator) = (use_timeline(), use_navigator());
    let select = move |against: Against| {
        let before = url.previous_params();
        navigator.navigate(Change::Step, against.beside(&url.query_untracked(), before));
    };
    Effect::new(move || {
        let has_other = Runs::of(&url.query_untracked()).other.is_some();
        if panels.is_open(Panel::Compare) && !has_other {
            select(Against::Check);
        }
    });
    let divergence = Memo::new(move |_| divergence_of(&run.scene()));
    Effect::new(move || timeline.set_divergence(divergence.get().and_then(|(at, _)| at)));
    let selected = Memo::new(move |_| Against::shown(&url.query(), url.previous_params()));
    // Two services can lose the same data even though only one offers fencing tokens.
    let tokens = move || {
        let query = url.query();
        let (params, other) = (query.params, *query.compared()?.params());
        let without = |params| why_unavailable(Policy::Fencing, params);
        match (without(&params), without(&other)) {
            (None, Some(why)) | (Some(why), None) => Some(why),
            (None, None) | (Some(_), Some(_)) => None,
        }
    };
    let swap = move |_| {
        if let Some(swapped) = swapped(&url.query_untracked()) {
            navigator.navigate(Change::Step, swapped);
        }
    };
    view! {
        <fieldset class="offers">
            <legend>"Compare with the same run"</legend>
            <Baseline is_selected=move || selected.get() == Some(Against::Check) on_select=move || select(Against::Check)>
                {move || check_name(&url.query())}
            </Baseline>
            <OtherService selected select />
            <Baseline
                is_selected=move || selected.get() == Some(Against::Before)
                on_select=move || select(Against::Before)
                is_enabled=Signal::derive(move || {
                    url.track();
                    url.previous_params().is_some()
                })
            >
                "as it was before my last change"
            </Baseline>
        </fieldset>
        <Verdicts selected />
        <p class="small">{move || divergence.get().map(|(_, text)| text)} " " {tokens}</p>
        <p class="row">
            <button class="txt line" on:click=swap>"Swap the two"</button>
            <button class="txt line" on:click=move |_| navigator.stop_comparing()>"Stop comparing"</button>
        </p>
    }
}

/// A radio button for one choice of the second run.
#[component]
fn Baseline(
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

/// The choice to compare with another lock service.
#[component]
fn OtherService(
    selected: Memo<Option<Against>>,
    select: impl Fn(Against) + Copy + Send + Sync + 'static,
) -> impl IntoView {
    let url = use_url();
    let own = move || url.query().params.service;
    let service = move || match selected.get() {
        Some(Against::Service(service)) => service,
        Some(_) | None => other_service(own()),
    };
    let choose = move |word: String| {
        if let Some(&service) = ServiceKind::ALL.iter().find(|service| service.word() == word) {
            select(Against::Service(service));
        }
    };
    let options = move || {
        let others = ServiceKind::ALL.iter().filter(|&&other| other != own());
        let option = |&other: &ServiceKind| {
            let is_chosen = move || service() == other;
            view! { <option value=other.word() selected=is_chosen>{service_name(other)}</option> }
        };
        others.map(option).collect_view()
    };
    view! {
        <Baseline
            is_selected=move || matches!(selected.get(), Some(Against::Service(_)))
            on_select=move || select(Against::Service(service()))
        >
            "with "
            <select
                aria-label="The other lock service"
                prop:value=move || service().word()
                on:change:target=move |event| choose(event.target().value())
            >
                {options}
            </select>
        </Baseline>
    }
}

/// The verdicts of both runs.
#[component]
fn Verdicts(selected: Memo<Option<Against>>) -> impl IntoView {
    let (url, run) = (use_url(), use_run());
    let quick = Memo::new(move |_| run.scene().other.as_ref().and_then(quick_verdict));
    let slow = WorkerResource::new(Memo::new(move |_| {
        let other = run.scene().other.as_ref()?.resolved;
        quick.read().is_none().then(|| VerdictRequest(Runs::of(&other.into())))
    }));
    let bold = |verdict: Verdict| view! { <b class:no=verdict.is_bad>{verdict.title}</b> };
    let both = move || {
        let (scene, query) = (run.scene(), url.query_untracked());
        let other = scene.other.as_ref().and(query.compared())?;
        let name = match selected.get() {
            Some(against) => against_name(against, &query),
            None => names(query.run(), other)[1].clone(),
        };
        let below = quick.get().or_else(|| Some(slow.current()?.reply.clone()));
        let status = below.is_none().then(|| slow.status(PENDING_TEXT));
        Some(
            view! { "Above: " {bold(scene.verdict.clone())} " Below (" {name} "): " {below.map(bold)} {status} },
        )
    };
    view! { <p class="versus" hidden=move || run.is_pending()>{both}</p> }
}

/// Returns when the two runs diverge, and a description of the difference.
fn divergence_of(scene: &Scene) -> Option<(Option<Time>, String)> {
    let runs: [&Run; 2] = [&scene.run, scene.other.as_ref()?];

    Some(match first_difference(runs[0], runs[1]) {
        Some(difference) => (Some(difference.at), parting(difference, runs)),
        None => (None, "Both do the same, step by step.".into()),
    })
}
