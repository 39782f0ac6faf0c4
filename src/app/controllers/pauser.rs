//! Lets the reader pause client A, and turns the press that resumes it into the setting `pause`.

use leptos::prelude::*;
use locksim_view::diagram::live::{LivePause, is_resumed_early};

use crate::app::state::cards::CardsState;
use crate::app::state::drag::DragState;
use crate::app::state::player::{LivePhase, PlayerState};
use crate::app::state::run::RunState;
use crate::app::state::timeline::TimelineState;
use crate::app::state::url::{Change, UrlState};

/// The controller of a live pause. Any other command to the player cancels the pause, and because
/// the URL has not changed until then, nothing has to be restored.
#[derive(Clone, Copy)]
pub struct Pauser {
    url: UrlState,
    run: RunState,
    player: PlayerState,
    cards: CardsState,
    drag: DragState,
    timeline: TimelineState,
}

impl Pauser {
    /// Creates the controller from the state in the Leptos context.
    pub fn from_context() -> Pauser {
        Pauser {
            url: expect_context(),
            run: expect_context(),
            player: expect_context(),
            cards: expect_context(),
            drag: expect_context(),
            timeline: expect_context(),
        }
    }

    /// Switches to the stand-in, and plays it from the instant at which A pauses.
    pub fn pause(self) {
        self.drag.release();
        self.cards.open_for_playback();
        self.url.reserve_entry();
        self.player.enter(LivePhase::Preparing);
        self.when_ready(move || match LivePause::new(&self.run.scene_untracked().run) {
            Some(live) => self.player.run_clock(live.into()),
            None => self.cancel(),
        });
    }

    /// Writes the elapsed time to the URL, and plays that run from the same instant.
    pub fn resume(self) {
        self.run.when_ready(move || {
            let progress = self.player.progress_untracked();
            let (Some(LivePhase::Paused(live)), Some(ms)) = (progress.live, progress.elapsed)
            else {
                return;
            };
            let (stand_in, mut query) = (self.run.scene_untracked(), *self.url.query_untracked());
            query.params.pause = live.pause_at(ms);
            self.player.enter(LivePhase::Resuming(live.clone()));
            self.timeline.reset_scale();
            self.url.commit(Change::Step, query);
            self.when_ready(move || {
                let scene = self.run.scene_untracked();
                let from =
                    scene.story().ms_to_reach(live.time_at(ms), &self.timeline.axis_untracked());
                let is_early = ms < live.duration_ms && is_resumed_early(&scene.run, &stand_in.run);
                self.player.play_rest(scene, from, is_early);
            });
        });
    }

    /// Returns to the run in the URL.
    pub fn cancel(self) {
        self.player.show_whole_run();
        self.cards.close_unless_chosen();
    }

    /// Calls `callback` once the scene is ready, unless the player has had another command by then.
    fn when_ready(self, callback: impl FnOnce() + 'static) {
        let generation = self.player.generation();
        self.run.when_ready(move || {
            if self.player.generation() == generation {
                callback();
            }
        });
    }
}
