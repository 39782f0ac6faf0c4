//! The layout in which the site's pages show a run: the controls, the figure, and a dock that keeps
//! the caption and the buttons within the window.

use leptos::prelude::*;
use web_sys::{Element, Event, KeyboardEvent};

use super::steady_height::SteadyHeight;
use crate::app::browser;
use crate::app::context::{use_scroller, use_timeline};

/// The stage. Using one of its controls or buttons brings all of it into view.
#[component]
pub fn Stage(
    controls: AnyView,
    figure: AnyView,
    /// The caption and the buttons.
    children: Children,
) -> impl IntoView {
    let (scroller, timeline) = (use_scroller(), use_timeline());
    Effect::new(move || {
        for event in ["pointerdown", "keydown"] {
            browser::listen(&document(), event, move |_| scroller.release());
        }
        // This runs before the button's own handler changes the layout.
        browser::listen(&document(), "click", move |event| {
            if browser::is_within(event, ".dock button, .alternative, .cards-toggle") {
                scroller.reveal_above_buttons();
            } else if browser::is_within(event, ".stage .defenses button") {
                scroller.reveal_top();
            }
        });
        if let Some(page) = browser::find("#simulator") {
            browser::on_resize(&page, move || scroller.adjust());
        }
    });
    let on_change = move |event: Event| {
        let control = event_target::<Element>(&event);
        // A field also changes when the reader leaves it for a control that must then stay in place.
        request_animation_frame(move || {
            let focused = browser::find(
                ":is(a, button, input, select, [role=slider]):focus, :is(a, button):active",
            );
            let is_valid = browser::find(".stage-controls :is(.field-error, .errors li)").is_none();
            if is_valid && focused.is_none_or(|focused| focused == control) {
                scroller.reveal();
            }
        });
    };
    let on_press = move |event: &Event| {
        if browser::is_within(event, "[aria-pressed], [role=slider]") {
            scroller.reveal();
        }
    };
    let on_key = move |event: KeyboardEvent| {
        if !matches!(event.key().as_str(), "Tab" | "Shift") {
            on_press(&event);
        }
    };
    let is_in_place = browser::is_visible("stage-end");
    view! {
        <div class="run" style=move || timeline.height_style()>
            <div class="stage-controls" on:change=on_change on:click=move |event| on_press(&event) on:keyup=on_key><SteadyHeight>{controls}</SteadyHeight></div>
            <div class="stage">
                {figure}
                <div class=move || if is_in_place.get() { "dock in-place" } else { "dock" }>{children()}</div>
            </div>
            <div id="stage-end"></div>
        </div>
    }
}
