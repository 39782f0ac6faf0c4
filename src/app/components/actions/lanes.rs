//! Selects a machine by its lane in the diagram.

use leptos::portal::Portal;
use leptos::prelude::*;
use locksim_analysis::live::Machine;
use locksim_view::diagram::{Diagram, Lane};
use wasm_bindgen::JsCast as _;
use web_sys::MouseEvent;

use super::machine_button::{machine_button, use_select};
use crate::app::browser;
use crate::app::context::{use_mode, use_playback, use_run, use_timeline};

/// A button over the label of each lane, while there is a playhead. A click on the rest of a lane selects
/// its machine too.
#[component]
pub fn LaneButtons() -> impl IntoView {
    let mode = use_mode();
    let timeline = use_timeline();
    let container = browser::timeline_container()?;
    select_by_click(&container);

    let machines = Memo::new(move |_| {
        let mode = mode.get();
        // The cards have the same buttons, and the lanes still take a click.
        if !mode.allows_actions || !mode.is_in_playback() || mode.shows_cards() {
            return Vec::new();
        }
        let lanes = timeline.frame().diagram.lanes.of_machines().into_iter();
        // The row of a server is too thin for a button, and the lock service's actions lead there.
        let machines = lanes.map(|(machine, _)| machine);
        machines.filter(|machine| !matches!(machine, Machine::Server(_))).collect::<Vec<Machine>>()
    });
    let button = move |machine: Machine| {
        let style = Memo::new(move |_| {
            let lanes = &timeline.frame().diagram.lanes;
            let own = lanes.of_machines().into_iter().find(|(other, _)| *other == machine);
            let lane = own.map_or(lanes.lock, |(_, lane)| lane);
            format!("--middle: {}; --lane: {}", lane.middle() as i32, lane.height as i32)
        });
        machine_button(machine, move || style.get())
    };
    let size = Memo::new(move |_| {
        let Diagram { width, height, axis_left, .. } = timeline.frame().diagram;
        let [across, down, gutter] = [width, height, axis_left].map(|pixels| pixels as i32);
        format!("--across: {across}; --down: {down}; --gutter: {gutter}")
    });
    Some(view! {
        <Portal mount=container>
            <div class="lane-buttons">
                <div style=move || size.get()>{move || machines.get().into_iter().map(button).collect_view()}</div>
            </div>
        </Portal>
    })
}

/// Selects the machine whose lane is clicked. In a finished diagram, that first puts the playhead there.
fn select_by_click(container: &web_sys::Element) {
    let mode = use_mode();
    let run = use_run();
    let playback = use_playback();
    let timeline = use_timeline();
    let select = use_select();

    // A tap beside a marker only dismisses its step, which is gone by the time of the click.
    let had_step = StoredValue::new(false);
    browser::listen(container, "pointerdown", move |_| {
        had_step.set_value(untrack(|| timeline.explained_marker()).is_some());
    });
    browser::listen(container, "click", move |event| {
        let mode = mode.get_untracked();
        if !mode.allows_actions || had_step.get_value() || !browser::is_within(event, "canvas") {
            return;
        }
        let frame = timeline.frame_untracked();
        let Some((machine, x)) = clicked_lane(event.unchecked_ref(), &frame.diagram) else {
            return;
        };
        if !mode.is_in_playback() {
            playback.seek(frame.diagram.axis.time(x - frame.diagram.axis_left).into());
        }
        run.when_ready(move || select(machine));
    });
}

/// Returns the machine whose lane is under the pointer, and the pointer's x coordinate in the diagram.
fn clicked_lane(event: &MouseEvent, diagram: &Diagram) -> Option<(Machine, f64)> {
    /// How far above and below a lane a click still counts, in pixels of the diagram.
    const REACH: f64 = 3.0;

    let area = event_target::<web_sys::Element>(event).get_bounding_client_rect();
    // On a slide, the canvas centers a diagram that does not fill it.
    let scale = f64::max(diagram.width / area.width(), diagram.height / area.height());
    let from_center = |at: i32, start: f64, size: f64| (f64::from(at) - start - size / 2.0) * scale;
    let x = diagram.width / 2.0 + from_center(event.client_x(), area.left(), area.width());
    let y = diagram.height / 2.0 + from_center(event.client_y(), area.top(), area.height());
    let is_hit =
        |(_, lane): &(Machine, Lane)| (lane.top - REACH..lane.bottom() + REACH).contains(&y);
    let (machine, _) = diagram.lanes.of_machines().into_iter().rfind(is_hit)?;
    Some((machine, x))
}
