//! Lets the reader pause client A, and turns the press that resumes it into the setting `pause`.

use leptos::prelude::*;
use locksim_view::diagram::live::{LivePause, is_resumed_early};
use locksim_view::player::{Input, Phase};

use crate::app::state::cards::CardsState;
use crate::app::state::drag::DragState;
use crate::app::state::player::PlayerState;
use crate::app::state::run::RunState;
use crate::app::state::timeline::TimelineState;
use crate::app::state::url::{Change, UrlState};

/// The controller of a live pause. It carries out what the transitions of the player call for.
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
        self.url.begin_pause();
        self.run.when_ready(move || match LivePause::new(&self.run.scene_untracked().run) {
            Some(live) => self.player.run_clock(live.into()),
            None => self.cancel(),
        });
    }

    /// Writes the elapsed time to the URL, and plays that run from the same instant.
    pub fn resume(self) {
        self.run.when_ready(move || {
            let Phase::Paused(live, ms) = self.player.get_untracked().phase().clone() else {
                return;
            };
            let (stand_in, mut query) = (self.run.scene_untracked(), *self.url.query_untracked());
            query.params.pause = live.pause_at(ms);
            self.player.send(Input::ResumeClient);
            self.timeline.reset_scale();
            self.url.commit(Change::Step, query);
            self.run.when_ready(move || {
                let scene = self.run.scene_untracked();
                let from =
                    scene.story().ms_to_reach(live.time_at(ms), &self.timeline.axis_untracked());
                let is_early = ms < live.duration_ms && is_resumed_early(&scene.run, &stand_in.run);
                self.player.play(Input::RunReady { from, is_early }, scene, f64::INFINITY);
            });
        });
    }

    /// Returns to the run in the URL.
    pub fn cancel(self) {
        if self.player.send(Input::CancelPause) {
            self.cards.close_unless_chosen();
        }
    }
}
