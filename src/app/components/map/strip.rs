//! A strip of the map, which is also a slider that selects a run.

use leptos::prelude::*;
use locksim_analysis::failure_map::{DataOutcome, FailureMap, FaultSite};
use locksim_model::{Duration, Fault};
use locksim_params::schema;
use locksim_view::diagram::map::{LABEL_FONT_SIZE, Segment, Selection, StripLabel, StripLayout};
use locksim_view::diagram::{Placement, Story};
use locksim_view::text::map::{describe_point, describe_strip, site_name};
use web_sys::{KeyboardEvent, PointerEvent};

use crate::app::browser;
use crate::app::components::gesture::EditGesture;
use crate::app::context::{use_navigator, use_playback, use_scroller, use_url};
use crate::app::state::url::{Change, UrlState};

/// How far a mouse must move to drag instead of click, in pixels.
const DRAG_THRESHOLD: i32 = 5;

/// Returns the CSS class that gives an outcome its color.
pub fn outcome_class(outcome: DataOutcome) -> &'static str {
    match outcome {
        DataOutcome::Safe => "band-safe",
        DataOutcome::Rejected => "band-rejected",
        DataOutcome::Unknown => "band-unknown",
        DataOutcome::Lost => "band-lost",
    }
}

/// The strip of one site. Dragging and the arrow keys show a run, while a click, Enter and Space
/// play it. In the lesson, a click only shows the run, because its text is about the outcome.
#[component]
pub fn StripSlider(
    site: FaultSite,
    map: Signal<Option<std::sync::Arc<FailureMap>>>,
    selection: Memo<Option<Selection>>,
) -> impl IntoView {
    let url = use_url();
    let navigator = use_navigator();
    let play = use_play_in_view();

    let layout = Memo::new(move |_| StripLayout::of(&*map.get()?, site));
    let marker = Memo::new(move |_| selection.get()?.duration_at(site));
    // A strip that is not selected starts from the duration of the run's fault.
    let value = move || url.run().setup().faults.first().map(Fault::duration).unwrap_or_default();
    let is_usable = Memo::new(move |_| {
        layout.read().as_ref().is_some_and(|layout| allows_both_ends(url, layout))
    });
    let is_disabled = move || !is_usable.get();
    let select = move |find: &dyn Fn(&StripLayout) -> Option<Fault>| {
        let Some(stop) = layout.read().as_ref().and_then(find) else { return false };
        if is_disabled() {
            return false;
        }
        let run = url.run().with_only_fault(stop);
        if run != url.run() {
            navigator.edit(Change::Adjustment(schema::PAUSE.name), |draft| *draft = *run.params());
        }
        true
    };

    let element = NodeRef::<leptos::html::Div>::new();
    let select_at = move |x: i32| {
        let Some(strip) = element.get() else { return false };
        let bounds = strip.get_bounding_client_rect();
        select(&|layout| layout.stop_at((f64::from(x) - bounds.left()) / bounds.width()))
    };
    let edit = EditGesture::new(DRAG_THRESHOLD);
    let gesture = edit.gesture;
    let tapped_x = StoredValue::new(None);
    let on_down = move |event: PointerEvent| {
        edit.press(&event);
        url.end_adjustment();
    };
    let on_move = move |event: PointerEvent| {
        gesture.start_drag(&event);
        if gesture.is_drag(&event) {
            select_at(event.client_x());
        }
    };
    let on_up = move |event: PointerEvent| {
        let is_tap = gesture.end();
        tapped_x.set_value(if is_tap { Some(event.client_x()) } else { None });
    };
    // A tap's click can arrive frames after its release, and goes to whatever is under the finger
    // by then. So the page must not scroll before the click.
    let on_click = move |_| {
        if let Some(x) = tapped_x.get_value()
            && select_at(x)
            && url.place() != Placement::Lesson
        {
            play(Story::first_fault);
        }
        tapped_x.set_value(None);
    };
    let on_key = move |event: KeyboardEvent| {
        let key = event.key();
        if event.alt_key() || event.ctrl_key() || event.meta_key() {
            return;
        }
        if key == "Enter" || key == " " {
            let nearest_stop = |layout: &StripLayout| layout.stop_at(layout.position(value()));
            if marker.get().is_some() || select(&nearest_stop) {
                play(|_| 0);
            }
        } else if !select(&|layout| layout.stop_after_key(&key, value())) {
            return;
        }
        event.prevent_default();
        event.stop_propagation();
    };

    let width = RwSignal::new(0.0);
    browser::track_size(element, move |strip| width.set(layout_width(strip)));
    let text =
        move |describe: &dyn Fn(&StripLayout) -> String| layout.read().as_ref().map(describe);
    let axis_end = move || map.get().map(|map| map.axis_end).unwrap_or_default();
    let description = format!("strip-{}", site_name(site).replace(' ', "-"));
    view! {
        <div
            class="map-strip"
            node_ref=element
            role="slider"
            tabindex=move || if is_disabled() { "-1" } else { "0" }
            aria-label=site_name(site)
            aria-describedby=description.clone()
            aria-disabled=move || is_disabled().then_some("true")
            aria-valuemin="0"
            aria-valuemax=move || axis_end().to_string()
            aria-valuenow=move || value().min(axis_end()).to_string()
            aria-valuetext=move || text(&|layout| describe_point(&layout.strip, value()))
            on:pointerdown=on_down
            on:pointermove=on_move
            on:pointerup=on_up
            on:pointercancel=move |_| edit.cancel()
            on:click=on_click
            on:keydown=on_key
        >
            {move || layout.read().as_ref().map(|layout| bands(layout, width.get(), marker.get()))}
        </div>
        <span id=description hidden>{move || text(&|layout| describe_strip(&layout.strip))}</span>
    }
}

/// Returns the width for which a strip's labels are laid out. They have their usual size there, but a
/// slide has larger ones.
fn layout_width(strip: &web_sys::Element) -> f64 {
    let enlargement = browser::diagram_scale(strip) * 16.0 / f64::from(LABEL_FONT_SIZE);
    f64::from(strip.client_width().max(1)) / enlargement
}

/// Returns whether the page allows the runs at the first and the last stop of a strip.
fn allows_both_ends(url: UrlState, layout: &StripLayout) -> bool {
    let allows = |stop: &Fault| url.allows(&url.run().with_only_fault(*stop));
    let first = layout.strip.stops().next();
    let last = layout.strip.stops().next_back();
    first.is_none_or(allows) && last.is_none_or(allows)
}

/// Renders the bands of a strip of `width` pixels, with their labels and the selected duration.
fn bands(layout: &StripLayout, width: f64, marker: Option<Duration>) -> impl IntoView + use<> {
    // Formatting a float would add its code to the download.
    let length = |fraction: f64| format!("calc({}% / 1000)", (fraction * 100_000.0) as i32);
    let extent =
        |left, right: f64| format!("left: {}; right: {}", length(left), length(1.0 - right));
    let band = |&Segment { left, right, outcome }| {
        view! { <i class=outcome_class(outcome) style=extent(left, right)></i> }
    };
    let label = |StripLabel { text, left, right, background }| {
        view! { <span class=outcome_class(background) style=extent(left, right)>{text}</span> }
    };
    let is_beyond = marker.is_some_and(|duration| duration > layout.axis_end);
    let left = marker.map(|duration| format!("left: {}", length(layout.position(duration))));
    view! {
        {layout.segments.iter().map(band).collect_view()}
        {layout.labels(width, marker).into_iter().map(label).collect_view()}
        {left.map(|left| view! { <b class="thumb" class:beyond=is_beyond style=left></b> })}
    }
}

/// Returns a function that plays the run from a keyframe, and brings the stage into view.
fn use_play_in_view() -> impl Fn(fn(&Story) -> usize) + Copy {
    let playback = use_playback();
    let scroller = use_scroller();
    move |from| {
        playback.play(from);
        scroller.reveal();
    }
}
