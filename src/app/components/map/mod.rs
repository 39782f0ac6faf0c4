//! The failure map: client A's code, with a strip after each line and toggles for the defenses.

mod code;
mod defenses;
mod strip;

use std::sync::Arc;
use std::time::Duration;

use code::{ClientLine, StorageCode};
use defenses::Defenses;
use leptos::prelude::*;
use locksim_analysis::failure_map::{FailureMap, FaultSite, Mapper};
use locksim_model::Setup;
use locksim_view::diagram::map::{CodeLine, Selection, axis_ticks, client_code};
use locksim_view::text::map::{
    AXIS_TITLE, PAUSE_CAPTION, delay_caption, headline, legend, outcome_name,
};
use strip::{StripSlider, outcome_class};

use super::announcer::Announcer;
use crate::app::context::{use_mode, use_run, use_scroller, use_url};
use crate::app::effect::effect;
use crate::app::tasks::slices::run_in_slices;

/// The number of simulation steps to run before the map is first displayed. That is enough for the
/// default settings of every service that does not poll.
const INITIAL_STEP_BUDGET: u64 = 150_000;

/// The map of the current run, or `None` while it is being computed or would answer a question.
type VisibleMap = Signal<Option<Arc<FailureMap>>>;

/// The failure map of the current run.
#[component]
pub fn Map() -> impl IntoView {
    let url = use_url();
    let mode = use_mode();

    // The component stays mounted while the map is hidden.
    let base = Memo::new(move |_| {
        if !mode.get().shows_map {
            return None;
        }
        Some(url.run().setup().with_faults([]))
    });
    let computed = compute_map(base);
    let is_asking = Memo::new(move |_| mode.get().is_asking());
    let map: VisibleMap = Signal::derive(move || {
        let map = computed.get()?;
        if is_asking.get() {
            return None;
        }
        Some(map)
    });
    let selection = locate_run(map);

    let line = move |line: CodeLine| {
        let slider = line.site.map(|site| view! { <StripSlider site map selection /> });
        view! { <ClientLine line /> {slider} }
    };
    let lines =
        move || base.get().map(|base| client_code(&base).into_iter().map(line).collect_view());
    let summary = move || match map.get() {
        Some(map) => headline(&map),
        None if is_asking.get() => "The strips appear when you have answered.".into(),
        None => "Simulating every pause …".into(),
    };
    let aria_busy = move || if computed.get().is_none() { Some("true") } else { None };

    view! {
        <div class="map" aria-busy=aria_busy>
            <Defenses />
            <div class="listing">
                <p class="map-caption">{PAUSE_CAPTION}</p>
                {lines}
                <p class="map-caption">{move || base.get().as_ref().map(delay_caption)}</p>
                <StripSlider site=FaultSite::DelayedWrite map selection />
                <Axis map />
                <p class="map-headline">{summary}</p>
                <Announcer text=Signal::derive(move || map.get().map(|map| headline(&map))) />
                <p class="map-note">{move || selection.get()?.note()}</p>
            </div>
            {move || base.get().map(|base| view! { <StorageCode base /> })}
        </div>
    }
}

/// One strip of the current run's failure map, with its axis.
#[component]
pub fn SingleStrip(site: FaultSite) -> impl IntoView {
    let url = use_url();
    let scroller = use_scroller();
    let map = compute_map(Memo::new(move |_| Some(url.run().setup().with_faults([])))).into();
    let on_key = move |event: web_sys::KeyboardEvent| {
        if !matches!(event.key().as_str(), "Tab" | "Shift") {
            scroller.reveal();
        }
    };
    view! {
        <div class="single-strip" on:click=move |_| scroller.reveal() on:keyup=on_key><StripSlider site map selection=locate_run(map) /> <Axis map /></div>
    }
}

/// Returns where the current run lies on `map`, once both are computed.
fn locate_run(map: VisibleMap) -> Memo<Option<Selection>> {
    let run = use_run();
    Memo::new(move |_| {
        let map = map.get()?;
        let scene = run.scene();
        let is_current = scene.run.setup().with_faults([]) == map.base && !run.is_pending();
        if !is_current {
            return None;
        }
        Some(Selection::of(&scene.run.trace, &map))
    })
}

/// Computes the map of `base`: immediately if its runs are short, and in time slices otherwise.
fn compute_map(base: Memo<Option<Setup>>) -> ReadSignal<Option<Arc<FailureMap>>> {
    let (map, set_map) = signal(None);
    effect(move || {
        set_map.set(None);
        let Some(mut mapper) = base.get().as_ref().map(Mapper::new) else { return };
        let report = move |mapper: &Mapper, is_done| {
            if is_done {
                set_map.set(Some(Arc::new(mapper.map())));
            }
        };

        let has_more_work = mapper.advance(INITIAL_STEP_BUDGET);
        if has_more_work {
            run_in_slices(Duration::ZERO, mapper, Mapper::advance, report);
        } else {
            report(&mapper, true);
        }
    });
    map
}

/// The duration axis that all strips share, and the legend of their colors. Each strip has the same
/// information as text.
#[component]
fn Axis(map: VisibleMap) -> impl IntoView {
    let ticks = move || {
        map.get().map(|map| axis_ticks(map.axis_end).map(|tick| view! { <span>{tick}</span> }))
    };
    let entry = |outcome| view! { <span><i class=outcome_class(outcome)></i>{outcome_name(outcome)}</span> };
    let entries = move || map.get().map(|map| legend(&map).into_iter().map(entry).collect_view());
    view! {
        <div aria-hidden="true">
            <p class="map-ticks">{ticks}</p>
            <p class="map-legend"><b>{AXIS_TITLE}</b>{entries}</p>
        </div>
    }
}
