//! The actions of the selected machine, which take the place of the caption and the buttons.

use leptos::prelude::*;
use locksim_analysis::live::{ActionError, Machine, actions};
use locksim_model::ServerId;
use locksim_params::schema;
use locksim_view::text::actions::{action_error, machine_name, selection_heading};
use wasm_bindgen::JsCast as _;
use web_sys::KeyboardEvent;

use super::Label;
use super::machine_button::use_select;
use crate::app::browser;
use crate::app::context::{use_mode, use_run, use_timeline, use_url};
use crate::app::controllers::actor::Actor;

/// The actions on `machine` at the playhead, which stands still for as long as they are shown.
#[component]
pub fn SelectedActions(actor: Actor, machine: Machine) -> impl IntoView {
    let url = use_url();
    let select = use_select();
    let scene = use_run().scene_untracked();
    let timeline = use_timeline();
    let now = untrack(|| timeline.now())?;

    let error = RwSignal::new(None::<ActionError>);
    let action_button = |action| {
        let on_click = move |_| match actor.act(action) {
            Ok(()) => focus_soon(".play".into()),
            Err(reason) => error.set(Some(reason)),
        };
        view! { <button class="btn action" on:click=on_click><Label action /></button> }
    };
    let action_buttons = actions(machine, &scene.run, now).into_iter().map(action_button);

    let servers =
        (machine == Machine::Service).then(|| ServerId::separate(scene.run.setup().servers()));
    let server_button = |server: ServerId| {
        let on_click = move |_| select(Machine::Server(server));
        view! { <button class="btn server" on:click=on_click><small>"redis"</small> " " <span>{server.number().to_string()}</span></button> }
    };

    let cancel = move || {
        actor.deselect();
        let origin = if let Machine::Server(_) = machine { Machine::Service } else { machine };
        focus_soon(format!(".machine[data-id='{}']", machine_name(origin)));
    };
    browser::listen(&window(), "keydown", move |event| {
        if event.unchecked_ref::<KeyboardEvent>().key() == "Escape" {
            event.stop_propagation();
            cancel();
        }
    });
    let edit = move |_| {
        if let Err(reason) = actor.edit_faults(machine) {
            error.set(Some(reason));
        }
    };
    let has_editor = (url.offers("tools") || url.offers(schema::FAULTS.name))
        && !use_mode().get_untracked().is_presenting();
    focus_soon(".selection .btn".into());

    let heading = selection_heading(machine, now);
    let title = heading.clone() + ":";
    Some(view! {
        <div class="selection" role="group" aria-label=heading>
            <p hidden=move || error.get().is_some()>{title}</p>
            {move || error.get().map(|reason| view! { <p class="refusal" role="alert">{action_error(reason)}</p> })}
            <div class="selection-actions">
                {action_buttons.collect_view()}
                {servers.into_iter().flatten().map(server_button).collect_view()}
            </div>
            <button class="txt" hidden=!has_editor on:click=edit>"More"</button>
            <button class="txt" on:click=move |_| cancel()>"Cancel"</button>
        </div>
    })
}

/// Moves the focus once the buttons have changed places.
fn focus_soon(selector: String) {
    request_animation_frame(move || browser::focus_in_place(&selector));
}
