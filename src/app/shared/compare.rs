//! Compares the run with another one.

use leptos::prelude::*;
use locksim_analysis::Run;
use locksim_analysis::comparison::first_difference;
use locksim_model::{Policy, ServiceKind, Time};
use locksim_params::{Against, Query, View, other_service, swapped};
use locksim_view::diagram::{Runs, Scene, quick_verdict};
use locksim_view::text::comparison::{against_name, check_name, names, parting};
use locksim_view::text::{Verdict, service_name, why_unavailable};

use super::page::{Change, Page, Panel};
use super::requests::{AT_WORK, VerdictOn};
use super::worker::Replies;

/// What became of the data in both runs, and what else can stand below.
#[component]
pub fn Compare(page: Page) -> impl IntoView {
    let show = move |against: Against| {
        let before = page.before.get_value();
        page.turn(Change::Step, against.beside(&page.query.get_untracked(), before));
    };
    Effect::new(move || {
        let has_other = Runs::of(&page.query.get_untracked()).other.is_some();
        if page.panel.get() == Some(Panel::Compare) && !has_other {
            show(Against::Check);
        }
    });
    let parting = Memo::new(move |_| parted(&page.scene.get()));
    Effect::new(move || page.difference.set(parting.get().and_then(|(at, _)| at)));
    let shown = Memo::new(move |_| Against::shown(&page.query.get(), page.before.get_value()));
    // Two services can lose the same data, and yet only one of them has what would save it.
    let tokens = move || {
        let query = page.query.get();
        let (params, other) = (query.params, query.other()?.params);
        let without = |params| why_unavailable(Policy::Fencing, params);
        match (without(&params), without(&other)) {
            (None, Some(why)) | (Some(why), None) => Some(why),
            (None, None) | (Some(_), Some(_)) => None,
        }
    };
    let swap = move |_| {
        if let Some(swapped) = swapped(&page.query.get_untracked()) {
            page.turn(Change::Step, swapped);
        }
    };
    view! {
        <fieldset class="offers">
            <legend>"Compare with the same run"</legend>
            <Offer is_shown=move || shown.get() == Some(Against::Check) on_press=move || show(Against::Check)>
                {move || check_name(&page.query.get())}
            </Offer>
            <OtherService page shown show />
            <Offer
                is_shown=move || shown.get() == Some(Against::Before)
                on_press=move || show(Against::Before)
                is_possible=Signal::derive(move || {
                    page.query.track();
                    page.before.get_value().is_some()
                })
            >
                "as it was before my last change"
            </Offer>
        </fieldset>
        <Both page shown />
        <p class="small">{move || parting.get().map(|(_, says)| says)} " " {tokens}</p>
        <p class="row">
            <button class="txt line" on:click=swap>"Swap the two"</button>
            <button class="txt line" on:click=move |_| stop(page)>"Stop comparing"</button>
        </p>
    }
}

/// Shows one run alone.
pub fn stop(page: Page) {
    page.close(Panel::Compare);
    let Query { params, view } = page.query.get_untracked();
    if view.compare.is_some() {
        page.turn(Change::Step, Query { params, view: View { compare: None, ..view } });
    }
}

/// One of the runs that can stand below.
#[component]
fn Offer(
    /// Whether it does.
    is_shown: impl Fn() -> bool + Send + Sync + 'static,
    on_press: impl Fn() + 'static,
    #[prop(default = true.into())] is_possible: Signal<bool>,
    children: Children,
) -> impl IntoView {
    view! {
        <label>
            <input
                type="radio"
                name="below"
                prop:checked=is_shown
                disabled=move || !is_possible.get()
                on:change=move |_| on_press()
            />
            <span>{children()}</span>
        </label>
    }
}

/// The same with another service, which one can choose.
#[component]
fn OtherService(
    page: Page,
    shown: Memo<Option<Against>>,
    show: impl Fn(Against) + Copy + Send + Sync + 'static,
) -> impl IntoView {
    let own = move || page.query.get().params.service;
    let service = move || match shown.get() {
        Some(Against::Service(service)) => service,
        Some(_) | None => other_service(own()),
    };
    let choose = move |word: String| {
        if let Some(&service) = ServiceKind::ALL.iter().find(|service| service.word() == word) {
            show(Against::Service(service));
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
        <Offer
            is_shown=move || matches!(shown.get(), Some(Against::Service(_)))
            on_press=move || show(Against::Service(service()))
        >
            "with "
            <select
                aria-label="The other lock service"
                prop:value=move || service().word()
                on:change:target=move |event| choose(event.target().value())
            >
                {options}
            </select>
        </Offer>
    }
}

/// What became of the data above and below.
#[component]
fn Both(page: Page, shown: Memo<Option<Against>>) -> impl IntoView {
    let quick = Memo::new(move |_| page.scene.get().other.as_ref().and_then(quick_verdict));
    let slow = Replies::to(Memo::new(move |_| {
        let other = page.scene.get().other.as_ref()?.params;
        quick.read().is_none().then(|| VerdictOn(Runs::of(&other.into())))
    }));
    let bold = |verdict: Verdict| view! { <b class:no=verdict.is_bad>{verdict.title}</b> };
    let both = move || {
        let (scene, query) = (page.scene.get(), page.query.get_untracked());
        let other = scene.other.as_ref().and(query.other())?;
        let name = match shown.get() {
            Some(against) => against_name(against, &query),
            None => names(&query, &other)[1].clone(),
        };
        let below = quick.get().or_else(|| Some(slow.current()?.reply.clone()));
        let status = below.is_none().then(|| slow.status(AT_WORK));
        Some(
            view! { "Above: " {bold(scene.verdict.clone())} " Below (" {name} "): " {below.map(bold)} {status} },
        )
    };
    view! { <p class="versus" hidden=page.scenes.is_pending>{both}</p> }
}

/// When the two runs begin to differ, and how.
fn parted(scene: &Scene) -> Option<(Option<Time>, String)> {
    let runs: [&Run; 2] = [&scene.run, scene.other.as_ref()?];

    Some(match first_difference(runs[0], runs[1]) {
        Some(difference) => (Some(difference.at), parting(difference, runs)),
        None => (None, "Both do the same, step by step.".into()),
    })
}
