//! The overlay for dragging faults on the timeline.

use leptos::portal::Portal;
use leptos::prelude::*;
use locksim_analysis::editor::{FaultEdit, FaultFields};
use locksim_model::event::Node;
use locksim_model::{Duration, Extent, Time};
use locksim_params::{ranges, schema};
use locksim_view::course::FaultControls;
use locksim_view::diagram::{Diagram, Lane, snap_to_step, value_after_key_press};
use locksim_view::text::editor::{fault_option_labels, target_name};
use locksim_view::text::format_duration;

use super::Editor;
use crate::app::browser;
use crate::app::components::gesture::EditGesture;
use crate::app::components::timeline::{grip_style, scaled};
use crate::app::context::{use_drag, use_mode, use_panels, use_timeline, use_url};
use crate::app::state::drag::DragState;
use crate::app::state::panels::Panel;
use crate::app::state::timeline::TimelineState;
use crate::app::state::url::{Change, UrlState};

/// The interval to which times are rounded during a drag.
const STEP: Duration = Duration::from_millis(100);

/// The overlay on the timeline, which lets the user drag a fault.
#[component]
pub fn Overlay(editor: Editor, count: Memo<usize>) -> impl IntoView {
    let panels = use_panels();
    let mode = use_mode();
    let is_shown = Memo::new(move |_| {
        panels.is_open(Panel::Faults) && !mode.get().is_in_playback() && !mode.get().hides_outcome()
    });

    let container = browser::timeline_container()?;
    let can_move = editor.controls == FaultControls::All;
    let move_handles = move |index: usize| {
        if !can_move {
            return None;
        }
        Some(view! { <FaultBody editor index /><FaultEdge editor index is_end=false /> })
    };

    Some(view! {
        <Portal mount=container>
            <div hidden=move || !is_shown.get()>
                <For each=move || 0..count.get() key=|&index| index let:index>
                    {move_handles(index)}
                    <FaultEdge editor index is_end=true />
                </For>
            </div>
        </Portal>
    })
}

/// Returns the lane of a client or of the lock service.
fn lane(timeline: TimelineState, node: Node) -> Option<Lane> {
    let frame = timeline.frame();
    match node {
        Node::Client(client) => frame.diagram.lanes.clients.get(client.index()).copied(),
        Node::Server(_) => Some(frame.diagram.lanes.lock),
        Node::Storage => None,
    }
}

/// Returns the lane, band or row that shows the fault at `index`.
fn fault_lane(timeline: TimelineState, editor: Editor, index: usize) -> Option<Lane> {
    let fault = editor.times.with(|times| times.run().setup().faults.get(index).copied())?;
    timeline
        .frame()
        .diagram
        .lanes
        .of_fault(&fault)
        .or_else(|| lane(timeline, editor.fields(index)?.target))
}

/// Returns the CSS that puts an element over a part of a lane.
fn over_lane(left: f64, width: f64, Lane { top, height }: Lane) -> String {
    let [left, width, top, height] = [left, width, top, height].map(scaled);
    format!("left: {left}; width: {width}; top: {top}; height: {height}")
}

/// Returns the time at an x position, rounded to [`STEP`].
fn time_at(timeline: TimelineState, x: f64) -> Time {
    let at = timeline.axis_untracked().time(x - timeline.frame_untracked().diagram.axis_left);
    Time::ZERO + round_to_step(at.since(Time::ZERO))
}

/// Returns the x position of a time. The position is clamped to the right edge, so that the user
/// can still reach a fault beyond the end of the axis.
fn x_at(diagram: &Diagram, at: Time) -> f64 {
    let axis = &diagram.axis;
    diagram.axis_left + axis.x(at.min(axis.end())).min(axis.width())
}

/// The state of a drag that moves or resizes a fault. The whole drag creates one history entry.
#[derive(Clone, Copy)]
struct FaultDrag {
    url: UrlState,
    state: DragState,
    timeline: TimelineState,
    edit: EditGesture,
    /// The pointer's x position during the drag.
    pointer: StoredValue<Option<f64>>,
    /// Whether the axis is being extended on every animation frame.
    is_growing: StoredValue<bool>,
}

impl FaultDrag {
    fn new() -> FaultDrag {
        FaultDrag {
            url: use_url(),
            state: use_drag(),
            timeline: use_timeline(),
            edit: EditGesture::new(0),
            pointer: StoredValue::new(None),
            is_growing: StoredValue::new(false),
        }
    }

    /// Calls `apply` with the time under the pointer, if it is dragging.
    fn update(self, event: &web_sys::PointerEvent, apply: impl Fn(Time) + 'static) {
        if self.edit.gesture.start_drag(event).is_some() {
            self.url.end_adjustment();
            self.state.set_fault_axis(Some(self.timeline.axis_untracked().as_ref().clone()));
        }
        if !self.edit.gesture.is_drag(event) {
            return;
        }
        let x = browser::timeline_x(event.client_x());
        self.pointer.set_value(Some(x));
        apply(time_at(self.timeline, x));
        if !self.is_growing.get_value() {
            self.grow(apply);
        }
    }

    /// Extends the axis on every animation frame while the pointer stays at its right edge.
    fn grow(self, apply: impl Fn(Time) + 'static) {
        let pointer = self.pointer.try_get_value().flatten();
        let grown = pointer.and_then(|x| {
            self.timeline
                .axis_untracked()
                .extended_for_drag(x - self.timeline.frame_untracked().diagram.axis_left)
        });
        self.is_growing.try_set_value(grown.is_some());
        if let Some((x, axis)) = pointer.zip(grown) {
            self.state.set_fault_axis(Some(axis));
            apply(time_at(self.timeline, x));
            request_animation_frame(move || self.grow(apply));
        }
    }

    fn cancel(self) {
        self.edit.cancel();
        self.end();
    }

    fn end(self) {
        self.edit.gesture.end();
        self.pointer.set_value(None);
        self.state.set_fault_axis(None);
    }
}

fn round_to_step(time: Duration) -> Duration {
    snap_to_step(time, STEP, &ranges::FAULT)
}

/// The draggable area that moves a fault to another time. Keyboard users can move the fault's start
/// edge instead.
#[component]
fn FaultBody(editor: Editor, index: usize) -> impl IntoView {
    let timeline = use_timeline();
    let fault = Memo::new(move |_| editor.fields(index));
    let style = move || {
        let fault = fault.get()?;
        let frame = timeline.frame();
        let left = x_at(&frame.diagram, fault.start?);
        let right = x_at(&frame.diagram, fault.end()?);
        let lane = fault_lane(timeline, editor, index)?;
        Some(over_lane(left, right - left, lane))
    };

    let drag = FaultDrag::new();
    // The time from the start of the fault to the point where it was grabbed.
    let offset = StoredValue::new(Duration::ZERO);
    let on_down = move |event: web_sys::PointerEvent| {
        let from = fault.get_untracked().and_then(|fault| fault.start).unwrap_or_default();
        drag.edit.press(&event);
        offset.set_value(time_at(timeline, browser::timeline_x(event.client_x())).since(from));
    };
    let apply = move |at: Time| {
        let to = Time::ZERO + at.since(Time::ZERO + offset.get_value());
        editor.edit(Change::Adjustment(schema::FAULTS.name), index, FaultEdit::Start(to));
    };
    let on_move = move |event| drag.update(&event, apply);
    let on_up = move |_: web_sys::PointerEvent| drag.end();
    view! {
        <div
            class="move-handle"
            hidden=move || style().is_none()
            style=style
            on:pointerdown=on_down
            on:pointermove=on_move
            on:pointerup=on_up
            on:pointercancel=move |_| drag.cancel()
        ></div>
    }
}

/// The width of the area in which a mouse drags an edge, in pixels.
const EDGE_WIDTH: f64 = 28.0;

/// The draggable start or end of a fault.
#[component]
fn FaultEdge(editor: Editor, index: usize, is_end: bool) -> impl IntoView {
    let url = use_url();
    let timeline = use_timeline();
    let Editor { times, .. } = editor;
    let fault = Memo::new(move |_| editor.fields(index));
    let at = move || {
        let fault = fault.get()?;
        if is_end { fault.end() } else { fault.start }
    };
    let style = move || {
        let x = |at| x_at(&timeline.frame().diagram, at);
        let mut left = x(at()?);
        if is_end {
            // The edges of a short fault would cover each other, so its end gives way.
            left = left.max(x(fault.get()?.start?) + EDGE_WIDTH);
        }
        Some(grip_style(left, fault_lane(timeline, editor, index)?))
    };
    let label = move || {
        let Some(FaultFields { target, kind_index, .. }) = fault.get() else {
            return String::new();
        };
        times.with(|times| {
            let kind =
                fault_option_labels(target, times).into_iter().nth(kind_index).unwrap_or_default();
            let field = if is_end { "Duration" } else { "Start time" };
            format!("{field}: {} {kind}", target_name(target, times.run().setup()))
        })
    };

    let value = move || match fault.get() {
        Some(FaultFields { extent: Extent::For(duration), .. }) if is_end => duration,
        Some(FaultFields { start: Some(at), .. }) => at.since(Time::ZERO),
        Some(_) | None => Duration::ZERO,
    };
    let set = move |to: Duration| {
        let edit = if is_end {
            FaultEdit::Amount(to.max(STEP))
        } else {
            FaultEdit::Start(Time::ZERO + to)
        };
        if to != untrack(value) {
            editor.edit(Change::Adjustment(schema::FAULTS.name), index, edit);
        }
    };

    let drag = FaultDrag::new();
    let apply = move |to: Time| {
        let start = fault.get_untracked().and_then(|fault| fault.start);
        let from = if is_end { start.unwrap_or(Time::ZERO) } else { Time::ZERO };
        set(to.since(from));
    };
    let on_key = move |event: web_sys::KeyboardEvent| {
        let steps = [STEP, STEP * 10];
        if let Some(to) = value_after_key_press(&event.key(), untrack(value), steps, &ranges::FAULT)
        {
            event.prevent_default();
            event.stop_propagation();
            set(to);
        }
    };

    let (_, max) = ranges::FAULT.into_inner();
    view! {
        <button
            class=if is_end { "resize-handle" } else { "resize-handle at-start" }
            role="slider"
            aria-label=label
            aria-valuemin="0"
            aria-valuemax=max.to_string()
            aria-valuenow=move || value().to_string()
            aria-valuetext=move || format_duration(value())
            hidden=move || at().is_none()
            style=style
            on:pointerdown=move |event| drag.edit.press(&event)
            on:pointermove=move |event| drag.update(&event, apply)
            on:pointerup=move |_| drag.end()
            on:pointercancel=move |_| drag.cancel()
            on:focus=move |_| url.end_adjustment()
            on:blur=move |_| drag.end()
            on:keydown=on_key
        ></button>
    }
}
