//! The buttons of a played run, which stand beside *Play*.

use leptos::prelude::*;
use locksim_analysis::live::{Action, latest_opposite};

use super::Label;
use crate::app::browser;
use crate::app::context::{use_playback, use_player, use_run, use_timeline};
use crate::app::controllers::actor::Actor;
use crate::app::effect::effect;

/// The buttons that step the clock, take back an action, end the run, and end its latest fault.
#[component]
pub fn PlayedButtons(actor: Actor) -> impl IntoView {
    let run = use_run();
    let player = use_player();
    let playback = use_playback();
    let timeline = use_timeline();
    follow_play_button(actor);

    let opposite = Memo::new(move |_| latest_opposite(&run.scene().run, timeline.now()?));
    let is_untouched = Memo::new(move |_| run.scene().run.setup().faults.is_empty());
    // A button is quiet for as long as waiting would show more.
    let has_stopped = Memo::new(move |_| player.get().has_live_clock_stopped());
    let class = move |is_last: bool| {
        if is_last && has_stopped.get() { "btn action primary" } else { "btn action" }
    };

    let skip_label = move || {
        let is_decided = player.get().open_run().is_some_and(|open| !open.needs_end());
        let is_over = has_stopped.get() && is_decided && !run.scene().run.is_recurring();
        if is_over { "Show the outcome" } else { "Skip to the end" }
    };

    // Any of these buttons can disappear with its own press.
    let keep_focus = || browser::focus_in_place("#simulator .play");
    let undo = move |_| {
        keep_focus();
        actor.undo();
    };
    let skip = move |_| {
        keep_focus();
        // An action is recorded only once its run has been simulated.
        run.when_ready(move || player.show_whole_run());
    };
    let opposite_button = move |action: Action| {
        let on_click = move |_| {
            keep_focus();
            // Ending a fault adds none, and the next action says if it is too late for any.
            let _ = actor.act(action);
        };
        view! { <button class=move || class(true) data-id="opposite" on:click=on_click><Label action /></button> }
    };
    view! {
        <div class="played">
            <button class="btn step" aria-label="Previous" on:click=move |_| playback.step(-1)>"‹"</button>
            <button class="btn step" aria-label="Next" on:click=move |_| playback.step(1)>"›"</button>
            <button class="btn" data-id="undo" disabled=move || is_untouched.get() || run.is_pending() on:click=undo>"Undo"</button>
            <button class=move || class(opposite.get().is_none()) data-id="skip" on:click=skip>{skip_label}</button>
            {move || opposite.get().map(opposite_button)}
        </div>
    }
}

/// Lets *Play* run a leader or a job for longer, once the clock has stopped.
fn follow_play_button(actor: Actor) {
    let run = use_run();
    let player = use_player();
    let is_wanted = Memo::new(move |_| player.get().wants_more());
    effect(move || {
        if is_wanted.get() && run.scene_untracked().run.is_recurring() {
            untrack(|| actor.run_on());
        }
    });
}
