//! Carries out the reader's actions, and takes them back.

use std::sync::Arc;

use leptos::prelude::*;
use locksim_analysis::live::{
    Action, ActionError, Machine, OpenRun, next_short_time, with_new_fault,
};
use locksim_model::Time;
use locksim_params::{Query, Resolved};
use locksim_view::diagram::Placement;
use locksim_view::diagram::live::{LiveRun, Occasion};
use locksim_view::player::{Input, Motion, Phase, Player};

use super::navigator::Navigator;
use super::tools::{Tool, Tools};
use crate::app::browser;
use crate::app::state::cards::CardsState;
use crate::app::state::panels::{Panel, PanelState};
use crate::app::state::player::PlayerState;
use crate::app::state::registry::registered;
use crate::app::state::run::RunState;
use crate::app::state::timeline::TimelineState;
use crate::app::state::url::{Change, UrlState};

/// What the page showed before an action.
#[derive(Clone)]
struct Checkpoint {
    query: Query,
    player: Player,
    has_cards: bool,
    /// The index of the history entry that precedes the action's.
    entry: u32,
}

/// The controller of a played run. It loads with the actions, and so is not in the Leptos context.
#[derive(Clone, Copy)]
pub struct Actor {
    url: UrlState,
    run: RunState,
    player: PlayerState,
    cards: CardsState,
    panels: PanelState,
    timeline: TimelineState,
    navigator: Navigator,
    tools: Tools,
    checkpoints: StoredValue<Vec<Checkpoint>>,
}

impl Actor {
    /// Creates the controller from the state in the Leptos context. On the main page, Back then takes back
    /// an action.
    pub fn from_context() -> Actor {
        let actor = Actor {
            url: registered(),
            run: registered(),
            player: registered(),
            cards: registered(),
            panels: registered(),
            timeline: registered(),
            navigator: registered(),
            tools: registered(),
            checkpoints: StoredValue::default(),
        };
        if actor.url.place() == Placement::Page {
            browser::listen(&window(), "popstate", move |_| actor.follow_history());
        }
        actor
    }

    /// Starts to play a run that has no faults. Its clock waits for the reader.
    pub fn invite(self) {
        self.run.when_ready(move || {
            self.cards.open_for_playback();
            let open = OpenRun::at_first_work(&self.run.scene_untracked().run);
            self.play(open, Occasion::Invitation, |_| {});
        });
    }

    /// Applies `action` at the playhead, and runs the clock on.
    ///
    /// # Errors
    ///
    /// Fails, and changes nothing, if the run cannot take the action.
    pub fn act(self, action: Action) -> Result<(), ActionError> {
        let Some(now) = self.now() else { return Ok(()) };
        let scene = self.run.scene_untracked();
        let open = action.apply(&scene.run, self.player.get_untracked().open_run(), now)?;
        // A selection has stopped the clock already, but an opposite needs none.
        if self.player.get_untracked().is_moving() {
            self.player.send(Input::Stop);
        }
        let player = self.player.get_untracked();
        let query = *self.url.query_untracked();

        let has_cards = untrack(|| self.cards.is_open());

        self.panels.close_all();
        self.play(open, Occasion::Action(action), move |link| {
            self.url.commit_action(with_run(query, &link));
            let entry = browser::history_index().saturating_sub(1);
            let mut checkpoints = self.checkpoints.write_value();
            if self.url.place() == Placement::Page {
                checkpoints.retain(|earlier| earlier.entry < entry);
            }
            checkpoints.push(Checkpoint { query, player, has_cards, entry });
        });
        Ok(())
    }

    /// Returns the time of the playhead, unless there is none or its run is being simulated.
    fn now(self) -> Option<Time> {
        untrack(|| if self.run.is_pending() { None } else { self.timeline.now() })
    }

    /// Lets a leader or a job go on after the clock has stopped.
    pub fn run_on(self) {
        let Phase::Live(live, elapsed, _) = self.player.get_untracked().phase().clone() else {
            return;
        };
        let open = live.open.continued_at(live.time_at(elapsed));
        self.play(open, Occasion::Continuation, move |link| {
            self.url.replace(with_run(*self.url.query_untracked(), &link));
        });
    }

    /// Shows the stand-in of `open` from its latest action on, and passes its finished run to `record`.
    fn play(self, open: OpenRun, occasion: Occasion, record: impl FnOnce(Resolved) + 'static) {
        let before = self.player.get_untracked();
        self.player.send(Input::Prepare(Arc::new(open.clone())));
        self.run.when_ready(move || {
            let run = &self.run.scene_untracked().run;
            let before = before.pace().map(Arc::as_ref).zip(before.elapsed());
            let live = LiveRun::of_played(open, run, occasion, before);
            let link = live.finished(run);
            self.player.send(Input::StandInReady(live.into(), Motion::Stopped));
            record(link);
            if occasion != Occasion::Invitation {
                self.player.run_live_clock();
            }
        });
    }

    /// Opens the fault editor with a new fault of `machine` at the playhead.
    ///
    /// # Errors
    ///
    /// Fails, and changes nothing, if the run cannot take another fault.
    pub fn edit_faults(self, machine: Machine) -> Result<(), ActionError> {
        let Some(now) = self.now() else { return Ok(()) };
        let run = &self.run.scene_untracked().run;
        let player = self.player.get_untracked();
        let finished = player.pace().map_or(run.resolved, |live| live.finished(run));
        let edited = with_new_fault(&finished, machine, next_short_time(run, now))?;
        self.navigator.navigate(Change::Step, with_run(*self.url.query_untracked(), &edited));
        self.tools.switch_on(Tool::Panel(Panel::Faults));
        Ok(())
    }

    /// Returns to the moment before the last action.
    pub fn undo(self) {
        if self.url.place() == Placement::Page {
            return browser::undo(false);
        }
        let last = self.checkpoints.write_value().pop();
        if let Some(checkpoint) = last {
            self.url.replace(checkpoint.query);
            self.restore(checkpoint);
        }
    }

    /// Restores the playhead if the history has come to the entry before an action. Any other entry is a
    /// finished run.
    fn follow_history(self) {
        let entry = browser::history_index();
        let query = self.url.query_untracked().print();
        let mut checkpoints = self.checkpoints.write_value();
        let is_current =
            |earlier: &Checkpoint| earlier.entry == entry && earlier.query.print() == query;
        let found = checkpoints.iter().find(|earlier| is_current(earlier)).cloned();
        // Canceling a live pause comes back to this entry, and must not start that pause again.
        checkpoints.retain(|earlier| !is_current(earlier) || !earlier.player.awaits_resume());
        drop(checkpoints);

        match found {
            Some(checkpoint) => self.restore(checkpoint),
            None if self.player.get_untracked().is_played() => self.player.show_whole_run(),
            None => {}
        }
    }

    fn restore(self, Checkpoint { player, has_cards, .. }: Checkpoint) {
        if has_cards {
            self.cards.open_for_playback();
        }
        if player.awaits_resume() {
            self.url.reserve_entry();
        }
        self.player.send(Input::Restore(Box::new(player)));
        self.continue_live_pause();
    }

    /// Ends the selection.
    pub fn deselect(self) {
        self.player.send(Input::Deselect);
        self.continue_live_pause();
    }

    /// Runs the clock of a live pause on, because that has no button that would start it.
    fn continue_live_pause(self) {
        if self.player.get_untracked().awaits_resume() {
            self.player.run_live_clock();
        }
    }
}

/// Returns `query` with the settings of `run`. It keeps its own `pause` if that has no effect, because the
/// one of `run` may be a stand-in's.
fn with_run(query: Query, run: &Resolved) -> Query {
    let mut params = *run.params();
    if params.pause_meaning().is_none() {
        params.pause = query.params.pause;
    }
    Query { params, ..query }
}
