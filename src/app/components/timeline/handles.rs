//! The draggable handles for the lease and pause durations.

use leptos::prelude::*;
use locksim_view::diagram::{HandleKind, HandlePosition, Lane, value_after_key_press};

use super::grip_style;
use super::markers::focus_marker_at;
use crate::app::browser;
use crate::app::components::gesture::EditGesture;
use crate::app::context::{use_drag, use_resizer, use_timeline, use_url};
use crate::app::controllers::resizer::{duration_of, slider_range};

/// An invisible slider on top of a handle in the diagram, for pointer and keyboard input.
#[component]
pub fn Handle(kind: HandleKind) -> impl IntoView {
    let url = use_url();
    let drag = use_drag();
    let timeline = use_timeline();
    let resizer = use_resizer();

    let (min, max, step) = slider_range(kind);
    let duration = move || duration_of(&url.query().params, kind);
    let position = move || {
        let positions = &timeline.frame().diagram.handle_positions;
        positions.iter().copied().find(|position| position.handle.kind == kind)
    };

    // The pointer's x position in the diagram.
    let pointer = StoredValue::new(0.0);
    // The pointer's offset from the handle when it was grabbed.
    let offset = StoredValue::new(0.0);
    let edit = EditGesture::new(0);
    let gesture = edit.gesture;
    let handle_x = move || Some(pointer.try_get_value()? - offset.try_get_value()?);
    let is_dragged =
        move || drag.handle_untracked().is_some_and(|dragged| dragged.handle.kind == kind);
    let grab_if_dragged = move |event: &web_sys::PointerEvent| {
        if let Some((pressed_x, grabbed)) = gesture.start_drag(event).zip(position()) {
            pointer.set_value(browser::timeline_x(pressed_x));
            drag.hold_with_pointer();
            resizer.grab(grabbed);
            // Grabbing a handle at the edge zooms out, which moves the handle.
            offset.set_value(pointer.get_value() - position().unwrap_or(grabbed).x);
        }
    };

    let on_down = move |event: web_sys::PointerEvent| {
        edit.press(&event);
        grab_if_dragged(&event);
    };
    let on_move = move |event: web_sys::PointerEvent| {
        grab_if_dragged(&event);
        if gesture.is_drag(&event) && is_dragged() {
            let is_extending = handle_x().and_then(|x| resizer.extended_drag(x)).is_some();
            pointer.set_value(browser::timeline_x(event.client_x()));
            resizer.drag_to(pointer.get_value() - offset.get_value());
            if !is_extending {
                resizer.auto_extend(handle_x);
            }
        }
    };
    // Where a finger has tapped the handle. The click that follows may report another point.
    let tap = StoredValue::new(None);
    let on_up = move |event: web_sys::PointerEvent| {
        tap.set_value(gesture.end().then(|| (event.client_x(), event.client_y())));
        drag.release();
    };
    let on_click = move |_: web_sys::MouseEvent| {
        if let Some((x, y)) = tap.write_value().take() {
            focus_marker_at(x.into(), y.into());
        }
    };
    let on_cancel = move |_: web_sys::PointerEvent| {
        edit.cancel();
        drag.release();
    };
    let on_blur = move |_: web_sys::FocusEvent| {
        if is_dragged() {
            drag.release();
        }
    };
    let on_key = move |event: web_sys::KeyboardEvent| {
        let current = duration_of(&url.query_untracked().params, kind);
        let Some(next) =
            value_after_key_press(&event.key(), current, [step, step * 4], &(min..=max))
        else {
            return;
        };
        event.prevent_default();
        event.stop_propagation();
        // Keep the drag active until the handle loses the focus. Otherwise, the handle could
        // disappear when the new duration changes the run.
        if let Some(position) = position()
            && !is_dragged()
        {
            resizer.grab(position);
        }
        resizer.set(kind, next);
        resizer.zoom_to_fit();
    };

    view! {
        <button
            class="drag-handle"
            data-handle=kind.key().name
            role="slider"
            aria-label=label(kind)
            aria-valuemin=min.to_string()
            aria-valuemax=max.to_string()
            aria-valuenow=move || duration().to_string()
            aria-valuetext=move || format!("{} seconds", duration())
            hidden=move || position().is_none()
            style=move || position().map(handle_style)
            on:pointerdown=on_down
            on:pointermove=on_move
            on:pointerup=on_up
            on:click=on_click
            on:pointercancel=on_cancel
            on:keydown=on_key
            on:blur=on_blur
        ></button>
    }
}

fn label(kind: HandleKind) -> &'static str {
    match kind {
        HandleKind::Lease => "Lease duration",
        HandleKind::Pause => "Duration of the fault",
    }
}

fn handle_style(HandlePosition { x, top, height, .. }: HandlePosition) -> String {
    grip_style(x, Lane { top, height })
}
