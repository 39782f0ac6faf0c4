//! Moves through the steps of the lesson, and keeps the current one in the URL.

use std::sync::Arc;

use leptos::prelude::*;
use locksim_params::ResolvedQuery;
use locksim_view::course::{LessonActivity, LessonPosition, LessonQuery, grade_prediction};
use locksim_view::diagram::{Scene, Story};

use crate::app::browser;
use crate::app::controllers::navigator::Navigator;
use crate::app::controllers::playback::Playback;
use crate::app::controllers::scroller::Scroller;
use crate::app::effect::effect;
use crate::app::state::mode::Mode;
use crate::app::state::player::PlayerState;
use crate::app::state::quiz::QuizState;
use crate::app::state::registry::registered;
use crate::app::state::run::RunState;
use crate::app::state::timeline::TimelineState;
use crate::app::state::url::UrlState;

/// Returns the relative URL of a step.
pub fn step_url(position: LessonPosition) -> String {
    ["?step=", position.step().id].concat()
}

/// The current step, and the actions that change it.
#[derive(Clone, Copy)]
pub struct Lesson {
    position: RwSignal<LessonPosition>,
    url: UrlState,
    mode: Memo<Mode>,
    run: RunState,
    player: PlayerState,
    quiz: QuizState,
    timeline: TimelineState,
    playback: Playback,
    navigator: Navigator,
    scroller: Scroller,
}

impl Lesson {
    /// Opens the step that a query string names, and starts following the browser's history.
    pub fn start(query_string: &str) -> Lesson {
        let lesson = Lesson {
            position: RwSignal::default(),
            url: registered(),
            mode: registered(),
            run: registered(),
            player: registered(),
            quiz: registered(),
            timeline: registered(),
            playback: registered(),
            navigator: registered(),
            scroller: registered(),
        };
        lesson.load(query_string);

        let address = || browser::query_string(&LessonQuery::keys());
        let in_address = move || LessonQuery::parse(&address()).0;
        effect(move || {
            let query = lesson.query();
            let before = in_address();
            browser::set_theme(query.theme);
            if query != before {
                browser::set_query_string(&query.print(), query.position != before.position);
            }
        });
        effect(move || {
            // A jump to a section of the article also fires this event.
            browser::listen(&window(), "popstate", move |_| {
                if in_address() != lesson.query() {
                    lesson.load(&address());
                }
            });
            browser::intercept_links("a[href^='?step=']", move |_, query| {
                lesson.open(LessonQuery::parse(query).0.position);
                request_animation_frame(|| browser::focus("#title"));
            });
        });
        lesson
    }

    pub fn position(self) -> LessonPosition {
        self.position.get()
    }

    pub fn activity(self) -> &'static LessonActivity {
        &self.position().step().activity
    }

    /// Returns whether the reader has yet to do what the step asks for.
    pub fn is_unfinished(self) -> bool {
        self.mode.get().hides_outcome() || self.activity().is_short_of_goal(&self.run.scene().run)
    }

    /// Returns what the current run teaches, after the feedback on the reader's answer, if any.
    pub fn takeaway(self) -> Option<String> {
        let takeaway = self.activity().takeaway(&self.run.scene().run)?;
        Some(match self.quiz.answered() {
            Some((question, answer)) => {
                format!("{} {takeaway}", grade_prediction(&question.puzzle, answer))
            }
            None => takeaway.into(),
        })
    }

    fn query(self) -> LessonQuery {
        let view = self.url.query().view;
        LessonQuery { position: self.position(), theme: view.theme, present: view.present }
    }

    fn load(self, query_string: &str) {
        let (LessonQuery { position, theme, present }, messages) = LessonQuery::parse(query_string);
        self.url.update_view(|view| {
            view.theme = theme;
            view.present = present;
        });
        self.show(position);
        self.url.update_notices(|notices| *notices = messages);
    }

    /// Goes to a step, which starts at the top like any new page.
    pub fn open(self, position: LessonPosition) {
        self.show(position);
        window().scroll_to_with_x_and_y(0.0, 0.0);
    }

    fn show(self, position: LessonPosition) {
        self.scroller.release();
        self.position.set(position);
        self.show_run(&self.activity().opening_query().unwrap_or_default());
        self.rewind_slides();
    }

    /// Shows a run of the current step. All runs of a slider share one time scale.
    pub fn show_run(self, query: &ResolvedQuery) {
        self.navigator.open(self.position().step().configure(**query));
        if let Some(longest) = self.activity().longest_slider_run() {
            self.timeline.keep_scale_of(Arc::new(Scene::new(longest)));
        }
    }

    /// Returns whether each keyframe is a slide. An experiment has two slides: its start and its goal.
    fn has_keyframe_slides(self) -> bool {
        !matches!(self.activity(), LessonActivity::Experiment { .. } | LessonActivity::Summary)
    }

    /// Shows the first slide of the step. A question that has been answered is asked again.
    pub fn start_slides(self) {
        if self.quiz.answered().is_some() {
            self.show(self.position());
        } else {
            self.rewind_slides();
        }
    }

    /// Goes to the first keyframe of the step, if it is presented by keyframes.
    fn rewind_slides(self) {
        if self.url.is_presenting() && self.has_keyframe_slides() {
            self.player.seek(0.0);
        }
    }

    /// Shows the end of the step, as if the reader had done what it asks for.
    fn conclude(self) {
        if let Some(example) = self.activity().conclusion() {
            self.show_run(&example.query());
        }
    }

    /// Concludes the step, and plays its decisive part if it has the state view.
    pub fn demonstrate(self) {
        self.conclude();
        if self.position().step().has_state_view {
            self.playback.play(Story::before_expiry);
        } else if self.mode.get().shows_map {
            self.scroller.reveal_top();
        }
    }

    /// Advances to the next keyframe, then to the conclusion, and then to the next step.
    pub fn next_slide(self) {
        if self.mode.get().is_in_playback() {
            self.playback.step(1);
        } else if self.is_unfinished() {
            self.conclude();
        } else if let Some(next) = self.position().next() {
            self.open(next);
        }
    }

    /// Goes back by a keyframe, to the start of an experiment, or to the end of the previous step.
    pub fn previous_slide(self) {
        let keyframe = self.timeline.frame().playhead.as_ref().map(|playhead| playhead.keyframe);
        let is_at_start = self.mode.get().is_in_playback() && keyframe == Some(0);
        if self.has_keyframe_slides() && !is_at_start {
            self.playback.step(-1);
        } else if matches!(self.activity(), LessonActivity::Experiment { .. })
            && !self.is_unfinished()
        {
            self.show(self.position());
        } else if let Some(previous) = self.position().previous() {
            self.open(previous);
            self.conclude();
        }
    }
}
