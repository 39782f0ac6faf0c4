//! Handles clicks on the next button, which skips to the end of playback, leaves the client view,
//! or opens a suggested follow-up run.

use leptos::prelude::*;
use locksim_check::next_step::FollowUpAction;
use locksim_params::{Params, Query, schema};
use locksim_view::diagram::{Placement, Story};

use super::navigator::Navigator;
use super::playback::Playback;
use super::resizer::Resizer;
use crate::app::state::panels::{Panel, PanelState};
use crate::app::state::player::PlayerState;
use crate::app::state::run::RunState;
use crate::app::state::url::{Change, UrlState};

/// The player's generation counter and the open panel. If either changes, the user has done
/// something else, so a deferred click is discarded.
type Activity = (u32, Option<Panel>);

/// The controller behind the next button.
#[derive(Clone, Copy)]
pub struct NextStep {
    url: UrlState,
    run: RunState,
    player: PlayerState,
    panels: PanelState,
    playback: Playback,
    navigator: Navigator,
    resizer: Resizer,
    /// The activity at the time of a click that is waiting for the worker.
    deferred: StoredValue<Option<Activity>>,
}

impl NextStep {
    /// Creates the controller from the state in the Leptos context.
    pub fn from_context() -> NextStep {
        NextStep {
            url: expect_context(),
            run: expect_context(),
            player: expect_context(),
            panels: expect_context(),
            playback: expect_context(),
            navigator: expect_context(),
            resizer: expect_context(),
            deferred: StoredValue::new(None),
        }
    }

    /// Goes to the next step, waiting for the worker to compute it if necessary.
    pub fn advance(self) {
        if self.player.progress_untracked().elapsed.is_some() {
            return self.player.show_whole_run();
        }
        if untrack(|| self.url.is_client_view()) {
            self.navigator.edit_view(|view| view.client_view = false);
            self.playback.play(Story::first_fault_ms);
            return self.playback.reveal();
        }
        let Some(follow_up) = untrack(|| self.run.follow_ups().current()) else {
            self.deferred.set_value(Some(self.activity()));
            return self.run.follow_ups().send();
        };
        match &follow_up.reply.action {
            action if !untrack(|| self.allows(action)) => {}
            FollowUpAction::ExtendFault => {
                let losses = follow_up.reply.loss_intervals.clone();
                self.run.when_ready(move || self.resizer.grow_until_loss(&losses));
            }
            FollowUpAction::ShowRun(query) => self.play(Query::parse(query).0.params),
            FollowUpAction::StartOver => self.play(Params::default()),
        }
    }

    /// Returns whether the button may offer `action`. A figure keeps the settings that its author
    /// has locked, and starts over with Reset instead of with the default run.
    pub fn allows(self, action: &FollowUpAction) -> bool {
        match action {
            FollowUpAction::ExtendFault => {
                !self.url.query().view.controls.is_locked(schema::PAUSE.name)
            }
            FollowUpAction::ShowRun(query) => self.url.allows(Query::parse(query).0.run()),
            FollowUpAction::StartOver => self.url.place() == Placement::Page,
        }
    }

    /// Replays a deferred click if the follow-up has arrived. Call this from an effect.
    pub fn replay_deferred(self) {
        if self.run.follow_ups().current().is_some()
            && self.deferred.try_update_value(Option::take).flatten() == Some(self.activity())
        {
            untrack(|| self.advance());
        }
    }

    fn activity(self) -> Activity {
        (self.player.generation(), untrack(|| self.panels.current()))
    }

    /// Plays the run of `params` from the first point where it differs from the current run.
    fn play(self, params: Params) {
        let before = self.run.scene_untracked();
        self.navigator.edit(Change::Step, |current| *current = params);
        self.playback.play(move |story| {
            story.keyframes[story.first_new_keyframe(before.story())].start_ms()
        });
        self.playback.reveal();
    }
}
