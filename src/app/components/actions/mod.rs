//! The actions with which the reader breaks a machine while the clock runs.

mod cards;
mod lanes;
mod machine_button;
mod played;
mod selection;

use lanes::LaneButtons;
use leptos::prelude::*;
use locksim_analysis::live::Action;
use locksim_view::player::{Phase, Viewing};
use locksim_view::text::actions::{ActionLabel, action_label};
use played::PlayedButtons;
use selection::SelectedActions;

use crate::app::context::{use_cards, use_mode, use_player, use_run, use_url};
use crate::app::controllers::actor::Actor;
use crate::app::effect::effect;
use crate::app::state::panels::Panel;

/// The styles come with the chunk, so that the first download does without them.
const STYLES: &str = include_str!("../../../../style/components/actions.css");

/// The buttons of the selected machine or of the played run, and those over the lanes.
#[component]
pub fn Actions() -> impl IntoView {
    let url = use_url();
    let mode = use_mode();
    let player = use_player();
    let actor = Actor::from_context();
    use_cards().set_overlay(|| cards::CardButtons().into_any());

    let is_due = Memo::new(move |_| {
        let mode = mode.get();
        let player = player.get();
        let is_new = *player.phase() == Phase::WholeRun && player.viewing() == Viewing::Unplayed;
        // The fault editor shows the whole run.
        is_new
            && mode.allows_actions
            && mode.panel != Some(Panel::Faults)
            && url.query().params.awaits_faults()
    });
    effect(move || {
        if is_due.get() {
            untrack(|| actor.invite());
        }
    });

    let selection = Memo::new(move |_| player.get().selection());
    let is_played = Memo::new(move |_| player.get().is_played());
    view! {
        <style>{STYLES}</style>
        {move || is_played.get().then(|| view! { <PlayedButtons actor /> })}
        {move || selection.get().map(|machine| view! { <SelectedActions actor machine /> })}
        <LaneButtons />
    }
}

/// The two lines on the button of an action.
#[component]
fn Label(action: Action) -> impl IntoView {
    let scene = use_run().scene_untracked();
    let ActionLabel { title, subtitle } = action_label(action, scene.run.setup());
    view! { <span>{title}</span> " " <small>{subtitle}</small> }
}
