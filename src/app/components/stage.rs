//! The layout in which the site's pages show a run: the controls, the figure, and a dock that keeps
//! the caption and the buttons within the window.

use leptos::prelude::*;
use web_sys::{Element, Event};

use super::steady_height::SteadyHeight;
use crate::app::browser;
use crate::app::context::{use_scroller, use_timeline};
use crate::app::effect::effect;

/// Returns the class of a dock, which follows its position. Its place ends where `#stage-end` begins.
pub fn use_dock_class() -> RwSignal<&'static str> {
    let class = RwSignal::new("dock");
    let update = move || {
        if let Some(measured) = measure_dock().filter(|&measured| measured != class.get_untracked())
        {
            class.set(measured);
        }
    };
    if cfg!(not(feature = "ssr"))
        && let Some(page) = browser::find("#simulator")
    {
        browser::on_resize(&page, update);
        for event in ["scroll", "resize"] {
            browser::listen(&window(), event, move |_| update());
        }
    }
    class
}

fn measure_dock() -> Option<&'static str> {
    let dock = browser::bounds(".dock")?;
    let content = browser::bounds(".dock > *")?;
    // The dock has room for a longer caption above its content, and that room covers nothing.
    let room = content.top() - dock.top();
    Some(match browser::bounds("#stage-end")?.top() - dock.bottom() {
        ..1.0 => "dock in-place",
        lift if lift < room + 1.0 => "dock",
        _ => "dock covering",
    })
}

/// The stage. A `change` event that reaches it from its controls brings all of it into view. Buttons
/// ask the scroller themselves.
#[component]
pub fn Stage(
    controls: AnyView,
    figure: AnyView,
    /// The caption and the buttons.
    children: Children,
) -> impl IntoView {
    let scroller = use_scroller();
    let timeline = use_timeline();

    effect(move || {
        scroller.release_on_input();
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
            if focused.is_none_or(|focused| focused == control) {
                scroller.reveal();
            }
        });
    };
    view! {
        <div class="run" style=move || [timeline.height_style(), scroller.room_style()].join("; ")>
            <div class="stage-controls" on:change=on_change><SteadyHeight>{controls}</SteadyHeight></div>
            <div class="stage">
                {figure}
                <div class=use_dock_class()>{children()}</div>
            </div>
            <div id="stage-end"></div>
        </div>
    }
}
