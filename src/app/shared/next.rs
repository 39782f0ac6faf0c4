//! The button that ends the story, or takes the next step after it.

use leptos::prelude::*;
use locksim_params::{Params, Query};
use locksim_view::course::Position;
use locksim_view::diagram::{Action, Place};
use locksim_view::text::Button;

use super::page::{Change, Page, Panel};
use super::{browser, handles};
use crate::app::simulator::lesson;

/// A press that waits for the follow-up of a run.
pub struct Deferred {
    press: fn(Page),
    /// What the page was at. If the reader has gone on to anything else, the press is forgotten.
    during: (u32, Option<Panel>),
}

/// The version of the player, and the panel that is open.
fn occupation(page: Page) -> (u32, Option<Panel>) {
    (page.player.version(), page.panel.get_untracked())
}

/// One button for both, so that it keeps the focus.
#[component]
pub fn Next(page: Page) -> impl IntoView {
    let is_at_rest = Memo::new(move |_| page.player.now.get().after.is_none());
    let words = Memo::new(move |_| match page.stop.get() {
        _ if !is_at_rest.get() => Button::new("Skip to the end", ""),
        Some(stop) => lesson::button(stop),
        None if page.is_veiled.get() => Button::new("Lift the veil", "see what really happened"),
        None => match page.follow_ups.recent() {
            Some(follow_up) => follow_up.reply.button.clone(),
            None if page.follow_ups.has_failed() => Button::new("What next?", "press to try again"),
            None => Button::new("What next?", "working it out …"),
        },
    });
    Effect::new(move || {
        if page.follow_ups.current().is_some()
            && let Some(Deferred { press, during }) =
                page.deferred.try_update_value(Option::take).flatten()
            && during == occupation(page)
        {
            untrack(|| press(page));
        }
    });
    view! {
        <button
            data-id="next"
            class=move || if is_at_rest.get() { "act" } else { "act skip" }
            hidden=move || is_at_rest.get() && (page.question().is_some() || page.is_fixed())
            on:click=move |_| press(page)
        >
            <span>{move || words.get().says}</span>
            <small>{move || words.get().how}</small>
        </button>
    }
}

fn press(page: Page) {
    act(page, press);
}

/// Does what the button says. If that is not known yet, this returns false, and calls `again` later.
pub fn act(page: Page, again: fn(Page)) -> bool {
    if page.player.now.get_untracked().after.is_some() {
        page.player.show_whole_run();
        return true;
    }
    match page.stop.get_untracked().map(Position::next) {
        Some(Some(stop)) => play_news(page, || {
            page.panel.set(None);
            page.follow(stop.stop().query());
        }),
        Some(None) => lesson::show_summary(page),
        None if page.is_veiled.get_untracked() => play_news(page, || page.set_veil(false)),
        None => {
            let Some(follow_up) = untrack(|| page.follow_ups.current()) else {
                page.deferred.set_value(Some(Deferred { press: again, during: occupation(page) }));
                page.follow_ups.send();
                return false;
            };
            match &follow_up.reply.action {
                Action::Grow => {
                    let losses = follow_up.reply.losses.clone();
                    page.scenes.when_shown(move || handles::grow(page, &losses));
                }
                Action::Show(link) => {
                    let to: Params = Query::parse(link).0.params;
                    play_news(page, || page.change(Change::Step, |params| *params = to));
                }
            }
        }
    }
    true
}

/// Turns to another run, and plays it from where it differs. The reader has just seen the rest.
fn play_news(page: Page, turn: impl FnOnce()) {
    let before = page.scene.get_untracked();
    turn();
    page.play(move |story| story.beats[story.first_news(before.story())].start());
    if page.place == Place::Page {
        request_animation_frame(|| browser::reveal("#simulator .strip"));
    }
}
