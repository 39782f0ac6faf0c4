//! Executes the commands that a host page sends to an embedded figure through
//! `assets/v1/figure.js`.

use leptos::prelude::*;
use locksim_model::Time;
use locksim_params::{Query, ViewOptions};
use locksim_view::embed::merge_queries;
use locksim_view::player::Input;
use wasm_bindgen::JsCast as _;
use web_sys::CustomEvent;

use crate::app::browser;
use crate::app::context::{use_navigator, use_playback, use_player, use_run, use_url};
use crate::app::controllers::navigator::Navigator;
use crate::app::controllers::playback::Playback;
use crate::app::effect::effect;
use crate::app::state::player::PlayerState;
use crate::app::state::run::RunState;
use crate::app::state::url::UrlState;

/// The state and controllers that commands act on.
#[derive(Clone, Copy)]
struct Commands {
    url: UrlState,
    run: RunState,
    player: PlayerState,
    playback: Playback,
    navigator: Navigator,
    /// The query string that the host page most recently set.
    host_query: RwSignal<String>,
}

/// Listens for commands from the host page. A command is a name and an argument, separated by a
/// space, such as `seek 500000`. `query` is the host page's initial query string. Returns the
/// query string that the host page most recently set.
pub fn listen(query: String) -> ReadSignal<String> {
    let commands = Commands {
        url: use_url(),
        run: use_run(),
        player: use_player(),
        playback: use_playback(),
        navigator: use_navigator(),
        host_query: RwSignal::new(query),
    };
    effect(move || {
        browser::listen(&window(), "lock-simulator:command", move |event| {
            let command = event.unchecked_ref::<CustomEvent>().detail().as_string();
            if let Some((name, argument)) = command.as_ref().and_then(|text| text.split_once(' ')) {
                commands.execute(name, argument);
            }
        });
    });
    commands.host_query.read_only()
}

impl Commands {
    fn execute(self, name: &str, argument: &str) {
        match name {
            "show" => {
                self.show(&merge_queries(
                    &self.host_query.get_untracked(),
                    argument,
                    &self.url.query_untracked(),
                ));
                self.host_query.set(argument.into());
            }
            "reset" => self.navigator.reset(&self.host_query.get_untracked()),
            _ => {
                let name = name.to_string();
                let argument = argument.to_string();
                self.run.when_ready(move || self.control_playback(&name, &argument));
            }
        }
    }

    fn control_playback(self, name: &str, argument: &str) {
        let player = self.player.get_untracked();
        match name {
            "play" if !player.is_playing() => self.playback.toggle(),
            "pause" => {
                self.player.send(Input::Stop);
            }
            // If the whole run is displayed, there is no next keyframe, so go back to the first.
            "step" => self.playback.step(if player.elapsed().is_some() { 1 } else { isize::MIN }),
            "seek" => {
                if let Ok(microseconds) = argument.parse() {
                    self.playback.seek(Time::from_micros(microseconds).into());
                }
            }
            _ => {}
        }
    }

    /// Displays the run for a query string. If only the theme has changed, playback continues.
    fn show(self, query_string: &str) {
        let (query, notices) = Query::parse(query_string);
        let current = self.url.query_untracked();
        let rethemed =
            Query { view: ViewOptions { theme: query.view.theme, ..current.view }, ..*current };
        if *query == rethemed && notices.is_empty() {
            self.url.update_notices(Vec::clear);
            self.url.set(*query);
        } else {
            self.navigator.load(query_string);
        }
    }
}
