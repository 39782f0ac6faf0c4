//! The buttons over the numbered markers, which show the sentences of their steps.

use leptos::prelude::*;
use locksim_analysis::explanation::Episodes;
use locksim_view::diagram::marker_targets;
use web_sys::{KeyboardEvent, PointerEvent};

use super::scaled;
use crate::app::browser;
use crate::app::context::{use_run, use_timeline};

/// The side of a button, with a margin for rounding, in CSS pixels.
const TARGET_SIDE: f64 = 26.0;

/// The distance within which the hit area of a handle can cover that of a marker, in pixels.
const HANDLE_REACH: f64 = 40.0;

/// An invisible button for each marker that the diagram shows.
#[component]
pub fn MarkerButtons(
    /// The CSS pixels for each pixel of the diagram's layout.
    zoom: Memo<f64>,
) -> impl IntoView {
    let focused = StoredValue::new(None);
    (1..=Episodes::MAX_STEPS)
        .map(|number| view! { <MarkerButton number zoom focused /> })
        .collect_view()
}

/// Focuses the marker at a point of the viewport, if there is one. On a phone, the hit area of a
/// handle can cover a marker, and the handle passes a tap on to it.
pub fn focus_marker_at(x: f64, y: f64) {
    for number in 1..=Episodes::MAX_STEPS {
        let selector = format!(".marker-button:nth-of-type({number})");
        if let Some(area) = browser::bounds(&selector)
            && (area.left()..area.right()).contains(&x)
            && (area.top()..area.bottom()).contains(&y)
        {
            browser::focus_in_place(&selector);
        }
    }
}

#[component]
fn MarkerButton(
    number: usize,
    zoom: Memo<f64>,
    /// The number of the marker that has the focus. Its step returns when the pointer leaves another.
    focused: StoredValue<Option<usize>>,
) -> impl IntoView {
    let run = use_run();
    let timeline = use_timeline();

    let style = move || {
        let diagram = &timeline.frame().diagram;
        let side = TARGET_SIDE / zoom.get().min(1.0);
        let center = *marker_targets(&diagram.markers, side).get(number - 1)?;
        let mut style = format!("--x: {}; --y: {}", scaled(center.x), scaled(center.y));
        for handle in &diagram.handle_positions {
            let middle = handle.top + handle.height / 2.0;
            if (handle.x - center.x).abs() < HANDLE_REACH
                && (middle - center.y).abs() < HANDLE_REACH
            {
                let side = if handle.x < center.x { "left" } else { "right" };
                style += &format!("; --{side}-handle: {}", scaled(handle.x));
            }
        }
        Some(style)
    };
    let label = move || {
        style()?;
        Some(format!("Step {number}: {}", run.scene().verdict.steps.get(number - 1)?.text))
    };
    // A finger also enters a marker when it starts a swipe there. Its tap gives the focus instead.
    let point = move |event: PointerEvent, step| {
        if event.pointer_type() != "touch" {
            timeline.explain_marker(step);
        }
    };
    let focus = move |step| {
        focused.try_set_value(step);
        timeline.explain_marker(step);
    };
    let on_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            focus(None);
        }
    };
    view! {
        // Safari focuses a pressed button only if it has a `tabindex`.
        <button
            class="marker-button"
            tabindex="0"
            aria-label=label
            hidden=move || style().is_none()
            style=style
            on:pointerenter=move |event| point(event, Some(number))
            on:pointerleave=move |event| point(event, focused.get_value())
            on:click=move |_| focus(Some(number))
            on:focus=move |_| focus(Some(number))
            on:blur=move |_| focus(None)
            on:keydown=on_key
        ></button>
    }
}

/// The step whose marker the reader points at. It covers the headline, and so moves nothing. A screen
/// reader has the sentence from the marker's button.
#[component]
pub fn MarkerStep() -> impl IntoView {
    let run = use_run();
    let timeline = use_timeline();
    let explained = Memo::new(move |_| timeline.explained_marker());
    move || {
        let number = explained.get()?;
        let text = run.scene().verdict.steps.get(number - 1)?.text.clone();
        Some(view! { <p class="marker-step" aria-hidden="true" data-step=number>{text}</p> })
    }
}
