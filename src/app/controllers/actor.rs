//! Carries out the reader's actions, and takes them back.

use std::sync::Arc;

use leptos::prelude::*;
use locksim_analysis::live::{Action, ActionError, Machine, OpenRun, actions};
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
use crate::app::state::run::RunState;
use crate::app::state::timeline::TimelineState;
use crate::app::state::url::{Change, UrlState};

/// What the page showed before an action.
struct Checkpoint {
    query: Query,
    player: Player,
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
            url: expect_context(),
            run: expect_context(),
            player: expect_context(),
            cards: expect_context(),
            panels: expect_context(),
            timeline: expect_context(),
            navigator: expect_context(),
            tools: expect_context(),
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
        let Some(open) = self.open_after(action)? else { return Ok(()) };
        // A selection has stopped the clock already, but an opposite needs none.
        if self.player.get_untracked().is_moving() {
            self.player.send(Input::Stop);
        }
        let player = self.player.get_untracked();
        let query = *self.url.query_untracked();

        self.panels.close_all();
        self.play(open, Occasion::Action(action), move |link| {
            self.url.commit_action(Query { params: *link.params(), ..query });
            let entry = browser::history_index().saturating_sub(1);
            let mut checkpoints = self.checkpoints.write_value();
            if self.url.place() == Placement::Page {
                checkpoints.retain(|earlier| earlier.entry < entry);
            }
            checkpoints.push(Checkpoint { query, player, entry });
        });
        Ok(())
    }

    /// Returns the run that follows from `action`, or `None` if there is no playhead to act at.
    fn open_after(self, action: Action) -> Result<Option<OpenRun>, ActionError> {
        let now = untrack(|| if self.run.is_pending() { None } else { self.timeline.now() });
        let scene = self.run.scene_untracked();
        let player = self.player.get_untracked();
        now.map(|now| action.apply(&scene.run, player.open_run(), now)).transpose()
    }

    /// Lets a leader or a job go on after the clock has stopped.
    pub fn run_on(self) {
        let Phase::Live(live, elapsed, _) = self.player.get_untracked().phase().clone() else {
            return;
        };
        let open = live.open.continued_at(live.time_at(elapsed));
        self.play(open, Occasion::Continuation, move |link| {
            self.url.replace(Query { params: *link.params(), ..*self.url.query_untracked() });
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
        let scene = self.run.scene_untracked();
        let Some(now) = untrack(|| self.timeline.now()) else { return Ok(()) };
        let mut offered = actions(machine, &scene.run, now).into_iter();
        let first = offered.find(|action| matches!(action, Action::Start(_)));
        if let Some(action) = first
            && let Some(open) = self.open_after(action)?
        {
            let end = now + scene.run.setup().profile().beyond_lease();
            let edited = open.ended_after(&scene.run, end);
            self.navigator.edit(Change::Step, |params| *params = *edited.params());
        }
        self.tools.switch_on(Tool::Panel(Panel::Faults));
        Ok(())
    }

    /// Returns to the moment before the last action.
    pub fn undo(self) {
        if self.url.place() == Placement::Page {
            return browser::undo(false);
        }
        let last = self.checkpoints.write_value().pop();
        if let Some(Checkpoint { query, player, .. }) = last {
            self.url.replace(query);
            self.restore(player);
        }
    }

    /// Restores the playhead if the history has returned to the entry before an action.
    fn follow_history(self) {
        let entry = browser::history_index();
        let query = self.url.query_untracked().print();
        let mut checkpoints = self.checkpoints.write_value();
        let kept = checkpoints.partition_point(|earlier| earlier.entry < entry);
        let undone = checkpoints.drain(kept..).next();
        drop(checkpoints);
        if let Some(undone) = undone
            && undone.entry == entry
            && undone.query.print() == query
        {
            self.restore(undone.player);
        }
    }

    fn restore(self, player: Player) {
        let is_paused = player.awaits_resume();
        if is_paused {
            self.url.reserve_entry();
        }
        self.player.send(Input::Restore(Box::new(player)));
        // A live pause has no button that would start its clock again.
        if is_paused {
            self.player.run_live_clock();
        }
    }
}
