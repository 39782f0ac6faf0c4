//! Selects a machine by its card or its tile.

use leptos::prelude::*;
use locksim_analysis::live::Machine;
use locksim_model::ServerId;
use web_sys::Element;

use super::machine_button::{machine_button, use_select};
use crate::app::browser;
use crate::app::context::{use_mode, use_player, use_run};

/// A button over each card, while there is a playhead. A card is rebuilt whenever it changes, and so could
/// not keep the focus itself.
#[component]
pub fn CardButtons() -> impl IntoView {
    let run = use_run();
    let mode = use_mode();
    let player = use_player();
    select_by_tile();

    let machines = Memo::new(move |_| {
        if !mode.get().allows_actions || !mode.get().is_in_playback() {
            return Vec::new();
        }
        let scene = run.scene();
        let clients = scene.run.setup().client_ids().map(Machine::Client);
        [Machine::Service].into_iter().chain(clients).collect::<Vec<Machine>>()
    });
    let button = |machine| {
        machine_button(machine, move || match machine {
            Machine::Client(id) => format!("grid-area: 3 / {} / span 1 / span 1", id.index() + 1),
            Machine::Service | Machine::Server(_) => "grid-area: 1 / 1 / 2 / -1".into(),
        })
    };
    let highlight = Memo::new(move |_| match player.get().selection() {
        Some(Machine::Server(server)) => {
            format!(".tiles li:nth-child({}) {{ outline: 3px solid }}", server.number())
        }
        Some(_) | None => String::new(),
    });
    view! { <style>{move || highlight.get()}</style> {move || machines.get().into_iter().map(button).collect_view()} }
}

/// Selects the server whose tile is clicked. The keyboard gets there through the lock service's actions.
fn select_by_tile() {
    let run = use_run();
    let mode = use_mode();
    let select = use_select();
    browser::listen(&document(), "click", move |event| {
        let Ok(Some(tile)) = event_target::<Element>(event).closest(".tiles li") else { return };
        if !mode.get_untracked().allows_actions {
            return;
        }
        let index =
            std::iter::successors(Some(tile), Element::previous_element_sibling).count() - 1;
        // The tiles of a failover are no servers of a multi-server lock.
        let server = ServerId::separate(run.scene_untracked().run.setup().servers()).nth(index);
        select(server.map_or(Machine::Service, Machine::Server));
    });
}
