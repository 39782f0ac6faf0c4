//! Changes the query, and updates playback, dragging, the quiz and the panels to match.

use leptos::prelude::*;
use locksim_analysis::quiz::Answer;
use locksim_model::Time;
use locksim_params::presets::UserChoice;
use locksim_params::{Params, Query, ViewOptions};
use locksim_view::diagram::{Placement, Story};
use locksim_view::player::Input;
use locksim_view::text::editor::removed_faults_notice;
use locksim_view::text::service_name;

use super::playback::Playback;
use crate::app::browser;
use crate::app::effect::effect;
use crate::app::state::cards::CardsState;
use crate::app::state::drag::DragState;
use crate::app::state::panels::{Panel, PanelState};
use crate::app::state::player::PlayerState;
use crate::app::state::quiz::QuizState;
use crate::app::state::registry::registered;
use crate::app::state::run::RunState;
use crate::app::state::timeline::TimelineState;
use crate::app::state::url::{Change, UrlState};

/// The controller that switches to another run.
#[derive(Clone, Copy)]
pub struct Navigator {
    url: UrlState,
    run: RunState,
    player: PlayerState,
    cards: CardsState,
    drag: DragState,
    quiz: QuizState,
    timeline: TimelineState,
    panels: PanelState,
    playback: Playback,
}

impl Navigator {
    /// Creates the controller from the state in the Leptos context.
    pub fn from_context() -> Navigator {
        Navigator {
            url: registered(),
            run: registered(),
            player: registered(),
            cards: registered(),
            drag: registered(),
            quiz: registered(),
            timeline: registered(),
            panels: registered(),
            playback: registered(),
        }
    }

    /// Seeks to the playback position in the initial URL. On the main page, also applies the theme
    /// and the heading, and starts handling the browser's back and forward buttons.
    pub fn start(self) {
        self.seek_to_query();
        // A link should open the search only if its sender sees it.
        effect(move || {
            if self.url.query().view.search.is_some() && !self.panels.is_open(Panel::Faults) {
                self.url.update_view(|view| view.search = None);
            }
        });
        // An embedded figure adds no history entries, and its script sets the theme.
        if self.url.place() != Placement::Page {
            return;
        }
        effect(move || browser::set_theme(self.url.query().view.theme));
        Effect::new(move |own_title: Option<String>| {
            let own_title = own_title.unwrap_or_else(|| document().title());
            document().set_title(self.url.query().view.heading.get().unwrap_or(&own_title));
            own_title
        });
        self.url.follow_history(move |query_string| self.load(query_string));
    }

    /// Loads a query string, including its quiz question and playback position. Does not change the
    /// browser history.
    pub fn load(self, query_string: &str) {
        let (query, notices) = Query::parse(query_string);
        self.leave_run_for(&query.params);
        self.drag.release();
        if query.compared().is_none() {
            self.panels.close(Panel::Compare);
        }
        self.timeline.reset_scale();
        self.url.load(query, &notices);
        self.quiz.reset(self.url, self.run);
        self.seek_to_query();
    }

    /// Stops playback. Another service or scenario also starts with the timeline alone.
    fn leave_run_for(self, next: &Params) {
        self.player.send(Input::ChangeRun);
        let current = self.url.query_untracked().params;
        if (current.service, current.scenario) != (next.service, next.scenario) {
            self.cards.close_unless_chosen();
        }
    }

    /// Discards all that the reader of a figure has done, and shows the author's query string.
    pub fn reset(self, query_string: &str) {
        self.panels.close_all();
        self.load(query_string);
        self.url.replace(*self.url.query_untracked());
    }

    /// Seeks to the time in the query, if any. A presentation starts at the first keyframe.
    fn seek_to_query(self) {
        let at = self.url.query_untracked().view.time;
        if !at.is_zero() {
            self.playback.seek((Time::ZERO + at).into());
        } else if untrack(|| self.url.is_presenting()) {
            self.run.when_ready(move || self.player.seek(0.0));
        }
    }

    /// Stops playback, displays the whole run of `query`, and records the change in the history.
    pub fn navigate(self, change: Change, query: Query) {
        self.leave_run_for(&query.params);
        match change {
            Change::Step => {
                self.drag.release();
                self.timeline.reset_scale();
            }
            Change::Adjustment(_) => self.timeline.keep_scale_of(self.run.scene_untracked()),
        }
        self.url.commit(change, query);
        self.quiz.reset(self.url, self.run);
    }

    /// Takes back the edits of a drag, in the history entry that they have made.
    pub fn revert(self, query: Query) {
        if *self.url.query_untracked() != query {
            self.player.send(Input::ChangeRun);
            self.url.replace(query);
            self.quiz.reset(self.url, self.run);
        }
    }

    /// Navigates to an unrelated run, keeping the theme and presentation mode.
    pub fn open(self, query: Query) {
        let ViewOptions { theme, present, .. } = self.url.query_untracked().view;
        self.panels.close(Panel::Compare);
        self.cards.close_unless_chosen();
        self.url.reset_choices();
        self.navigate(
            Change::Step,
            Query { view: ViewOptions { theme, present, ..query.view }, ..query },
        );
        if let Some(panel) = Panel::opened_by(&query) {
            self.panels.open(panel);
        }
    }

    /// Navigates to the current run with edited parameters.
    pub fn edit(self, change: Change, edit: impl FnOnce(&mut Params)) {
        let mut params = self.url.query_untracked().params;
        edit(&mut params);
        self.navigate(change, self.url.with_params(change, params));
    }

    /// Applies a value that the user selected, along with any presets that go with it.
    pub fn pick(self, change: Change, choice: UserChoice) {
        let before = *self.url.query_untracked().run();
        let library = before.params().library();
        self.edit(change, |params| self.url.apply_choice(params, choice));

        let after = *self.url.query_untracked().run();
        if choice != UserChoice::BreakThings
            && let Some(notice) = removed_faults_notice(&before, &after)
        {
            self.url.update_notices(|notices| notices.push(notice));
        }
        let obstacle = match choice {
            UserChoice::Service(service) => service_name(service),
            UserChoice::Workload(_) => "this workload",
            UserChoice::Library(_)
            | UserChoice::Scenario(_)
            | UserChoice::BreakThings
            | UserChoice::Value(..) => return,
        };
        if let Some(library) = library
            && after.params().library.is_none()
        {
            let notice = format!(
                "{} is not for {obstacle}, so the clients now use no library.",
                library.name
            );
            self.url.update_notices(|notices| notices.push(notice));
        }
    }

    /// Changes the display options of the current run, and adds a history entry.
    pub fn edit_view(self, edit: impl FnOnce(&mut ViewOptions)) {
        let mut query = *self.url.query_untracked();
        edit(&mut query.view);
        self.navigate(Change::Step, query);
    }

    /// Closes a panel. Closing the comparison also removes the second run.
    pub fn close_panel(self, panel: Panel) {
        self.panels.close(panel);
        if panel == Panel::Compare && self.url.query_untracked().view.compare.is_some() {
            self.edit_view(|view| view.compare = None);
        }
    }

    /// Records the user's answer and plays the rest of the run. The lesson shows the whole run
    /// instead, because its text is about the outcome, unless the step has the state view.
    pub fn answer_quiz(self, answer: Answer) {
        self.quiz.answer(answer);
        let mut query = *self.url.query_untracked();
        query.view.quiz = None;
        self.url.replace(query);
        if self.url.place() != Placement::Lesson {
            self.playback.play(Story::before_decisive_write);
        } else if query.view.state {
            self.playback.play(Story::before_expiry);
        }
    }
}
