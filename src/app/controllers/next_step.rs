//! Decides what the main button and its alternative do, and carries that out.

use leptos::prelude::*;
use locksim_next_step::{
    Action, ButtonLabel, FollowUp, FollowUpAction, Offer, Progress, Suggestion, completes_fencing,
};
use locksim_params::presets::UserChoice;
use locksim_params::{Params, Query, schema};
use locksim_view::diagram::live::{can_pause, has_pause};
use locksim_view::diagram::{Placement, Story};
use locksim_view::player::{Phase, Viewing};
use locksim_view::text::check_introduction;

use super::navigator::Navigator;
use super::pauser::Pauser;
use super::playback::Playback;
use super::resizer::Resizer;
use super::scroller::Scroller;
use crate::app::state::mode::Mode;
use crate::app::state::panels::{Panel, PanelState};
use crate::app::state::player::PlayerState;
use crate::app::state::registry::registered;
use crate::app::state::run::RunState;
use crate::app::state::url::{Change, UrlState};

/// The player's generation counter and the open panel. If either changes, the user has done
/// something else, so a deferred click is discarded.
type Activity = (u32, Option<Panel>);

/// The controller behind the main button and its alternative.
#[derive(Clone, Copy)]
pub struct NextStep {
    url: UrlState,
    run: RunState,
    player: PlayerState,
    panels: PanelState,
    playback: Playback,
    navigator: Navigator,
    resizer: Resizer,
    pauser: Pauser,
    scroller: Scroller,
    mode: Memo<Mode>,
    /// A click that is waiting for the worker, and the activity at its time.
    deferred: StoredValue<Option<(Action, Activity)>>,
}

impl NextStep {
    /// Creates the controller from the state in the Leptos context.
    pub fn from_context() -> NextStep {
        NextStep {
            url: registered(),
            run: registered(),
            player: registered(),
            panels: registered(),
            playback: registered(),
            navigator: registered(),
            resizer: registered(),
            pauser: registered(),
            scroller: registered(),
            mode: registered(),
            deferred: StoredValue::new(None),
        }
    }

    /// Returns the actions of the main button and its alternative.
    pub fn offer(self) -> Offer {
        Offer::at(self.progress(), |action| self.is_available(action))
    }

    fn progress(self) -> Progress {
        let mode = self.mode.get();
        let player = self.player.get();
        match (player.phase(), player.viewing()) {
            _ if player.is_played() => Progress::Acting,
            _ if player.has_live_clock_stopped() => Progress::ClockStopped,
            (Phase::Preparing(_) | Phase::Live(..), _) => Progress::ClockRunning,
            (Phase::Resuming(..), _) => Progress::Playing,
            (Phase::Story { .. }, _) if !self.url.is_compact_figure() => {
                if player.is_moving() {
                    Progress::Playing
                } else {
                    Progress::Waiting
                }
            }
            _ if mode.is_asking() => Progress::Question,
            _ if mode.is_client_view() => Progress::ClientView,
            (_, Viewing::ResumedEarly) => Progress::ResumedEarly,
            (_, Viewing::Played) | (Phase::OtherVerdict(_), _) => Progress::Played,
            (_, Viewing::Unplayed) => Progress::Unplayed,
        }
    }

    fn is_available(self, action: Action) -> bool {
        match action {
            Action::Pause | Action::PauseLonger => {
                let mode = self.mode.get();
                let scene = self.run.scene();
                // These show how the run ends.
                let has_tool = mode.shows_map
                    || mode.is_quiz()
                    || mode.panel == Some(Panel::Faults)
                    || scene.compared.is_some();
                self.url.allows_live_pause()
                    && !has_tool
                    && has_pause(&self.url.run())
                    && (self.run.is_pending() || can_pause(&scene.run))
            }
            Action::FollowUp | Action::Detour => {
                self.url.offers("next")
                    && self.run.follow_ups().recent().map_or(action == Action::FollowUp, |recent| {
                        self.suggestion(&recent.reply, action).is_some()
                    })
            }
            Action::BreakThings => {
                self.url.place() == Placement::Page
                    && self.mode.get().allows_actions
                    && completes_fencing(&self.run.scene().run)
            }
            // The answers of a figure keep their row during playback, and there is no other.
            Action::Next if self.url.place() == Placement::Embedded => !self.mode.get().is_asking(),
            // The lesson and the slides have their own way forward.
            Action::Next => self.url.place() != Placement::Lesson && !self.url.is_presenting(),
            // A figure has an icon for that, which needs no row of its own.
            Action::Skip if self.url.place() == Placement::Embedded => false,
            // The lesson's own button skips, so a step gains no button while it plays.
            Action::Skip if self.url.place() == Placement::Lesson => {
                self.url.allows_live_pause()
                    || self.url.is_client_view()
                    || self.url.is_presenting()
            }
            Action::ResumeEarly | Action::Resume | Action::Skip | Action::Reveal => true,
        }
    }

    /// Carries out the action of a button, if it has one.
    pub fn perform(self, action: Option<Action>) {
        self.scroller.reveal_above_buttons();
        match action {
            Some(Action::Pause | Action::PauseLonger) => self.pauser.pause(),
            Some(Action::ResumeEarly | Action::Resume) => self.pauser.resume(),
            Some(Action::Next) => self.playback.advance(),
            Some(Action::Skip) => self.player.show_whole_run(),
            Some(Action::Reveal) => {
                self.navigator.edit_view(|view| view.client_view = false);
                self.playback.play(Story::first_fault);
            }
            Some(Action::BreakThings) => self.navigator.pick(Change::Step, UserChoice::BreakThings),
            Some(action @ (Action::FollowUp | Action::Detour)) => self.follow_up(action),
            None => {}
        }
    }

    /// Returns the label of a button with this action.
    pub fn label(self, action: Action) -> Option<ButtonLabel> {
        let follow_ups = self.run.follow_ups();
        action.label().or_else(|| {
            Some(match follow_ups.recent() {
                Some(recent) => self.suggestion(&recent.reply, action)?.button.clone(),
                None if follow_ups.has_failed() => {
                    ButtonLabel::new("What next?", "click to retry, or reload the page")
                }
                None => ButtonLabel::new("What next?", "computing …"),
            })
        })
    }

    /// Goes to the next step, waiting for the worker to compute it if necessary.
    fn follow_up(self, action: Action) {
        let Some(follow_up) = untrack(|| self.run.follow_ups().current()) else {
            self.deferred.set_value(Some((action, self.activity())));
            return self.run.follow_ups().send();
        };
        let Some(suggestion) = untrack(|| self.suggestion(&follow_up.reply, action)) else {
            return;
        };
        match &suggestion.action {
            FollowUpAction::ExtendFault => {
                let losses = follow_up.reply.loss_intervals.clone();
                self.run.when_ready(move || self.resizer.grow_until_loss(&losses));
            }
            FollowUpAction::ShowRun(query) => self.play(Query::parse(query).0.params),
            FollowUpAction::OpenLesson => drop(window().location().assign("learn.html")),
        }
    }

    /// Returns what a follow-up suggests for `action`. A figure has no detour, and keeps the
    /// settings that its author has locked.
    fn suggestion(self, follow_up: &FollowUp, action: Action) -> Option<&Suggestion> {
        let suggestion = match (self.url.place(), action) {
            (Placement::Page, Action::FollowUp) => &follow_up.on_page,
            (Placement::Page, Action::Detour) => follow_up.detour()?,
            (Placement::Embedded, Action::FollowUp) => follow_up.in_figure.as_ref()?,
            _ => return None,
        };
        let is_allowed = match &suggestion.action {
            FollowUpAction::ExtendFault => {
                !self.url.query().view.controls.is_locked(schema::PAUSE.name)
            }
            FollowUpAction::ShowRun(query) => self.url.allows(Query::parse(query).0.run()),
            FollowUpAction::OpenLesson => true,
        };
        if is_allowed { Some(suggestion) } else { None }
    }

    /// Replays a deferred click if the follow-up has arrived. Call this from an effect.
    pub fn replay_deferred(self) {
        if self.run.follow_ups().current().is_some()
            && let Some((action, activity)) = self.deferred.try_update_value(Option::take).flatten()
            && activity == self.activity()
        {
            untrack(|| self.follow_up(action));
        }
    }

    fn activity(self) -> Activity {
        (self.player.generation(), untrack(|| self.panels.current()))
    }

    /// Plays the run of `params` from one caption before its first new one. If only storage treats
    /// the same pause differently, it starts as the lease expires. The first page says beforehand
    /// what a new storage check does.
    fn play(self, params: Params) {
        let before = self.run.scene_untracked();
        let Params { storage, fence_reads, .. } = params;
        let is_same_pause = can_pause(&before.run)
            && params.resolve()
                == Params { storage, fence_reads, ..*before.run.params() }.resolve();
        let introduction = if self.url.place() == Placement::Page {
            check_introduction(before.run.setup().check, params.resolve().setup().check)
        } else {
            None
        };
        self.navigator.edit(Change::Step, |current| *current = params);
        self.playback.introduce_and_play(introduction, move |story| {
            if is_same_pause {
                story.before_expiry()
            } else {
                story.before_first_new(before.story())
            }
        });
    }
}
