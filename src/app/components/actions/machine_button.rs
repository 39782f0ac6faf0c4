//! The invisible button over a card or a lane's label, which selects its machine.

use leptos::prelude::*;
use locksim_analysis::live::Machine;
use locksim_view::player::Input;
use locksim_view::text::actions::machine_name;

use crate::app::context::{use_player, use_scroller};

/// Returns a function that stops the clock and selects a machine.
pub fn use_select() -> impl Fn(Machine) + Copy + Send + Sync {
    let player = use_player();
    let scroller = use_scroller();
    move |machine| {
        scroller.reveal_above_buttons();
        player.send(Input::Select(machine));
    }
}

/// Returns the button for `machine`, which `style` puts in its place.
pub fn machine_button(
    machine: Machine,
    style: impl Fn() -> String + Send + 'static,
) -> impl IntoView {
    let player = use_player();
    let select = use_select();
    let is_selected = Memo::new(move |_| player.get().selection() == Some(machine));
    let name = machine_name(machine);
    view! {
        <button
            class="machine"
            data-id=name.clone()
            aria-label=name + ": actions"
            aria-pressed=move || is_selected.get().to_string()
            style=style
            on:click=move |_| select(machine)
        ></button>
    }
}
