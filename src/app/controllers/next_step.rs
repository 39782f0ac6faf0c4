//! Handles clicks on the next button, which skips to the end of playback, reveals a hidden outcome,
//! continues the lesson, or opens a suggested follow-up run.

use leptos::prelude::*;
use locksim_check::next_step::FollowUpAction;
use locksim_params::Query;
use locksim_view::course::LessonPosition;
use locksim_view::diagram::Story;

use super::navigator::Navigator;
use super::playback::Playback;
use super::resizer::Resizer;
use crate::app::browser;
use crate::app::state::lesson::LessonState;
use crate::app::state::panels::{Panel, PanelState};
use crate::app::state::player::PlayerState;
use crate::app::state::quiz::QuizState;
use crate::app::state::run::RunState;
use crate::app::state::url::{Change, UrlState};

/// The player's generation counter and the open panel. If either changes, the user has done
/// something else, so a deferred click is discarded.
type Activity = (u32, Option<Panel>);

/// A click on the next button that is waiting for the worker to compute the follow-up.
struct DeferredClick {
    retry: Box<dyn FnOnce()>,
    activity: Activity,
}

/// The controller behind the next button.
#[derive(Clone, Copy)]
pub struct NextStep {
    url: UrlState,
    run: RunState,
    player: PlayerState,
    quiz: QuizState,
    lesson: LessonState,
    panels: PanelState,
    playback: Playback,
    navigator: Navigator,
    resizer: Resizer,
    deferred: StoredValue<Option<DeferredClick>, LocalStorage>,
}

impl NextStep {
    /// Creates the controller from the state in the Leptos context.
    pub fn from_context() -> NextStep {
        NextStep {
            url: expect_context(),
            run: expect_context(),
            player: expect_context(),
            quiz: expect_context(),
            lesson: expect_context(),
            panels: expect_context(),
            playback: expect_context(),
            navigator: expect_context(),
            resizer: expect_context(),
            deferred: StoredValue::new_local(None),
        }
    }

    /// Goes to the next step, waiting for the worker to compute it if necessary.
    pub fn advance(self) {
        self.try_advance(Box::new(move || self.advance()));
    }

    /// Goes to the next step. If the worker is still computing that step, returns `false` and calls
    /// `retry` when it is ready.
    pub fn try_advance(self, retry: Box<dyn FnOnce()>) -> bool {
        if self.player.progress_untracked().elapsed.is_some() {
            self.player.show_whole_run();
            return true;
        }
        let step = untrack(|| self.lesson.step());
        match step.map(LessonPosition::next) {
            _ if untrack(|| self.quiz.open_question().is_some()) => self.navigator.skip_quiz(),
            _ if untrack(|| self.url.is_client_view()) => {
                self.navigator.edit_view(|view| view.client_view = false);
                self.playback.play(Story::first_fault_ms);
                self.playback.reveal();
            }
            Some(Some(next)) => self.open_step(next),
            Some(None) => self.player.show_summary(),
            None => {
                let Some(follow_up) = untrack(|| self.run.follow_ups().current()) else {
                    self.deferred
                        .set_value(Some(DeferredClick { retry, activity: self.activity() }));
                    self.run.follow_ups().send();
                    return false;
                };
                match &follow_up.reply.action {
                    FollowUpAction::ExtendFault => {
                        let losses = follow_up.reply.loss_intervals.clone();
                        self.run.when_ready(move || self.resizer.grow_until_loss(&losses));
                    }
                    FollowUpAction::ShowRun(query) => self.navigate_and_play(|| {
                        self.navigator.edit(Change::Step, |it| *it = Query::parse(query).0.params);
                    }),
                }
            }
        }
        true
    }

    /// Replays a deferred click if the follow-up has arrived. Call this from an effect.
    pub fn replay_deferred(self) {
        if self.run.follow_ups().current().is_some()
            && let Some(click) = self.deferred.try_update_value(Option::take).flatten()
            && click.activity == self.activity()
        {
            untrack(click.retry);
        }
    }

    fn open_step(self, position: LessonPosition) {
        let query = position.step().opening_query();
        let open = || {
            self.panels.close_all();
            self.navigator.open(*query);
        };
        // If the step introduces a map, an animation beside it would only distract.
        let is_about_map = query.shows_map() && query.view.quiz.is_none();
        match is_about_map && !untrack(|| self.lesson.is_presenting()) {
            true => open(),
            false => self.navigate_and_play(open),
        }
        request_animation_frame(browser::scroll_to_chapter);
    }

    fn activity(self) -> Activity {
        (self.player.generation(), untrack(|| self.panels.current()))
    }

    /// Calls `navigate`, then plays the new run from the first point where it differs from the
    /// previous run.
    fn navigate_and_play(self, navigate: impl FnOnce()) {
        let before = self.run.scene_untracked();
        navigate();
        self.playback.play(move |story| {
            story.keyframes[story.first_new_keyframe(before.story())].start_ms()
        });
        self.playback.reveal();
    }
}
