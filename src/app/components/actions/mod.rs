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
    let player = use_player();
    let actor = Actor::from_context();
    use_cards().set_overlay(|| cards::CardButtons().into_any());

    invite_when_due(actor);

    let selection = Memo::new(move |_| player.get().selection());
    let is_played = Memo::new(move |_| player.get().is_played());
    view! {
        <style>{STYLES}</style>
        {move || is_played.get().then(|| view! { <PlayedButtons actor /> })}
        {move || selection.get().map(|machine| view! { <SelectedActions actor machine /> })}
        <LaneButtons />
    }
}

/// Starts to play a run that awaits the reader's faults, whenever it is shown anew.
fn invite_when_due(actor: Actor) {
    let url = use_url();
    let mode = use_mode();
    let player = use_player();

    // Someone who has skipped to the end and then drags a handle wants to see the whole run.
    let has_skipped = StoredValue::new(false);
    let is_new = Memo::new(move |_| {
        let player = player.get();
        if player.viewing() != Viewing::Unplayed {
            has_skipped.set_value(!player.is_played());
            return false;
        }
        // Slides start at the first keyframe.
        let is_first_slide = url.is_presenting() && player.elapsed() == Some(0.0);
        *player.phase() == Phase::WholeRun || is_first_slide
    });
    // The fault editor shows the whole run.
    let is_possible =
        Memo::new(move |_| mode.get().allows_actions && mode.get().panel != Some(Panel::Faults));
    effect(move || {
        let is_due = is_new.get() && is_possible.get() && url.query().params.awaits_faults();
        if is_due && !(has_skipped.get_value() && url.is_adjusting()) {
            untrack(|| actor.invite());
        }
    });
}

/// The two lines on the button of an action.
#[component]
fn Label(action: Action) -> impl IntoView {
    let scene = use_run().scene_untracked();
    let ActionLabel { title, subtitle } = action_label(action, scene.run.setup());
    view! { <span>{title}</span> " " <small>{subtitle}</small> }
}
