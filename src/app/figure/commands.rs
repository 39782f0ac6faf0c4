//! Carries out what the page around a figure asks for. `assets/v1/figure.js` passes it on.

use leptos::prelude::*;
use locksim_model::Time;
use locksim_params::{Query, View};
use locksim_view::diagram::embed::steered;
use wasm_bindgen::JsCast as _;
use web_sys::CustomEvent;

use crate::app::shared::browser;
use crate::app::shared::page::Page;

/// Listens for commands. Each is a name, a space and an argument. `query` is the author's first one.
pub fn follow(page: Page, query: String) {
    let authored = StoredValue::new(query);
    Effect::new(move || {
        browser::listen(&window(), "lock-simulator:command", move |event| {
            let command = event.unchecked_ref::<CustomEvent>().detail().as_string();
            if let Some((name, argument)) = command.as_ref().and_then(|it| it.split_once(' ')) {
                run(page, authored, name, argument);
            }
        });
    });
}

fn run(page: Page, authored: StoredValue<String>, name: &str, argument: &str) {
    match name {
        "show" => {
            show(page, &steered(&authored.get_value(), argument, &page.query.get_untracked()));
            authored.set_value(argument.into());
        }
        "reset" => page.load(&authored.get_value()),
        _ => {
            let (name, argument) = (name.to_string(), argument.to_string());
            page.scenes.when_shown(move || steer_player(page, &name, &argument));
        }
    }
}

fn steer_player(page: Page, name: &str, argument: &str) {
    let now = page.player.now.get_untracked();
    match name {
        "play" if !now.is_playing => page.play_or_pause(),
        "pause" => page.player.pause(),
        // The whole run comes after the last turning point, so a step from there starts over.
        "step" => page.go_by(if now.after.is_some() { 1 } else { isize::MIN }),
        "seek" => {
            if let Ok(microseconds) = argument.parse() {
                page.go_to(Time::from_micros(microseconds));
            }
        }
        _ => {}
    }
}

/// Shows another query. Other colours do not interrupt the story.
fn show(page: Page, link: &str) {
    let ((query, notices), shown) = (Query::parse(link), page.query.get_untracked());
    let recoloured = Query { view: View { theme: query.view.theme, ..shown.view }, ..shown };
    if query == recoloured && notices.is_empty() {
        page.notices.set(Vec::new());
        page.query.set(query);
    } else {
        page.load(link);
    }
}
