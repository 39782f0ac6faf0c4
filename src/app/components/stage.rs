//! The layout in which the site's pages show a run: the controls, the figure, and a dock that keeps
//! the caption and the buttons within the window.

use leptos::prelude::*;
use web_sys::{Element, Event};

use super::steady_height::SteadyHeight;
use crate::app::browser;
use crate::app::context::{use_scroller, use_timeline};

/// The stage. A `change` event that reaches it from its controls brings all of it into view. Buttons
/// ask the scroller themselves.
#[component]
pub fn Stage(
    controls: AnyView,
    figure: AnyView,
    /// The caption and the buttons.
    children: Children,
) -> impl IntoView {
    let (scroller, timeline) = (use_scroller(), use_timeline());
    Effect::new(move || scroller.start());
    let on_change = move |event: Event| {
        let control = event_target::<Element>(&event);
        // A field also changes when the reader leaves it for a control that must then stay in place.
        request_animation_frame(move || {
            let focused = browser::find(
                ":is(a, button, input, select, [role=slider]):focus, :is(a, button):active",
            );
            if focused.is_none_or(|focused| focused == control) {
                scroller.reveal();
            }
        });
    };
    let is_in_place = browser::is_visible("stage-end");
    view! {
        <div class="run" style=move || timeline.height_style()>
            <div class="stage-controls" on:change=on_change><SteadyHeight>{controls}</SteadyHeight></div>
            <div class="stage">
                {figure}
                <div class=move || if is_in_place.get() { "dock in-place" } else { "dock" }>{children()}</div>
            </div>
            <div id="stage-end"></div>
        </div>
    }
}
