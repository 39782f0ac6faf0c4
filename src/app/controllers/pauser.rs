//! Lets the reader pause client A, and turns the press that resumes it into the setting `pause`.

use locksim_analysis::live::OpenRun;
use locksim_view::diagram::live::{LiveRun, invites_longer_pause};
use locksim_view::player::{Input, Motion, Phase};

use crate::app::browser;
use crate::app::state::cards::CardsState;
use crate::app::state::drag::DragState;
use crate::app::state::player::PlayerState;
use crate::app::state::registry::registered;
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
            url: registered(),
            run: registered(),
            player: registered(),
            cards: registered(),
            drag: registered(),
            timeline: registered(),
        }
    }

    /// Switches to the stand-in, and plays it from the instant at which A pauses.
    pub fn pause(self) {
        self.drag.release();
        self.cards.open_for_playback();
        let open = OpenRun::of_scenario(self.url.query_untracked().run());
        self.url.reserve_entry();
        self.player.send(Input::Prepare(open.clone().into()));
        self.run.when_ready(move || {
            match LiveRun::of_pause(open, &self.run.scene_untracked().run) {
                Some(live) => {
                    let clock = live.clock(0.0);
                    self.player.start(Input::StandInReady(live.into(), Motion::Playing), clock);
                }
                None => self.cancel(),
            }
        });
    }

    /// Writes the elapsed time to the URL, and plays that run from where A resumes.
    pub fn resume(self) {
        self.run.when_ready(move || {
            let Phase::Live(live, ms, _) = self.player.get_untracked().phase().clone() else {
                return;
            };

            let stand_in = self.run.scene_untracked();
            let mut query = *self.url.query_untracked();
            query.params.pause = live.pause_at(ms);
            self.player.send(Input::ResumeClient);
            self.timeline.reset_scale();
            self.url.commit(Change::Step, query);

            self.run.when_ready(move || {
                let scene = self.run.scene_untracked();
                let story = scene.story();
                let pause = scene.run.scenario_pause();
                // The press is rounded up, and what happens until then gets no caption, so that A
                // resumes at once.
                let first = pause.map_or(0, |pause| story.first_from(pause.to));
                let clock =
                    story.clock(story.keyframes[first].caption_ms(), 0.0, story.duration_ms);
                let from = clock.position_ms(browser::prefers_reduced_motion());
                let is_early = ms < live.duration_ms
                    && invites_longer_pause(&scene.run, &stand_in.run, scene.placement);
                self.player.start(Input::RunReady { from, is_early }, clock);
            });
        });
    }

    /// Returns to the run in the URL.
    pub fn cancel(self) {
        if self.player.send(Input::LeaveLiveRun) {
            self.cards.close_unless_chosen();
        }
    }
}
