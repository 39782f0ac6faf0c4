//! Lesson chapters and their steps.

use locksim_analysis::Run;
use locksim_params::{Query, Quiz, ResolvedQuery};

use crate::diagram::map::Defense;

/// A lesson chapter: one idea and the runs that demonstrate it. The Next button, the slides, the
/// article and the lecture notes are all derived from the chapter list.
pub struct Chapter {
    /// The HTML `id` of the chapter's section in the article.
    pub id: &'static str,
    /// The question that the chapter answers. Only the first chapter has a statement instead.
    pub title: &'static str,
    /// The chapter's steps, in order. There is at least one. No two steps in the lesson have the
    /// same run.
    pub steps: &'static [Step],
    /// The zero-based index of the step that is shown as a figure beside the article section.
    pub figure_step: usize,
    /// The HTML of the article section. Empty in the WebAssembly build, because the page already
    /// contains it.
    pub section_html: &'static str,
}

/// A lesson step, which shows one run.
pub struct Step {
    /// The title and subtitle of the button that leads to this step. The title is a question or a
    /// goal, and the subtitle says what changes.
    pub button_label: [&'static str; 2],
    /// The query string of the step's run, once its outcome is revealed.
    pub query_string: &'static str,
    /// The text above the diagram, which sets up the run without giving away its outcome.
    pub premise: &'static str,
    /// How the outcome is revealed.
    pub opening: Opening,
    /// What the run teaches. It replaces the reason in the verdict, where the user is looking when
    /// the outcome appears.
    pub takeaway: &'static str,
}

/// How a step begins.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Opening {
    /// The outcome is shown immediately.
    Revealed,
    /// The run stops before its outcome, and the user predicts it.
    Prediction(Quiz),
    /// The run is shown as client A observes it.
    ClientView,
}

impl Step {
    /// Returns the query with which the step begins.
    pub fn opening_query(&self) -> ResolvedQuery {
        self.query().edit(|query| match self.opening {
            Opening::Revealed => {}
            Opening::Prediction(quiz) => query.view.quiz = Some(quiz),
            Opening::ClientView => query.view.client_view = true,
        })
    }

    /// Returns the defenses that the failure map offers in this step: those that the step uses,
    /// and all that the lesson has tried before them. The first map invites the user to try two.
    pub fn defenses(&self) -> &'static [Defense] {
        let query = self.query();
        let is_used = |it: &Defense| it.is_on(query.run(), query.params.lease);
        match query.shows_map() {
            true => &Defense::ALL[..=Defense::ALL.iter().rposition(is_used).unwrap_or(1)],
            false => &Defense::ALL,
        }
    }

    /// Returns the step's parsed query.
    pub fn query(&self) -> ResolvedQuery {
        Query::parse(self.query_string).0
    }
}

impl Chapter {
    /// Simulates every step. The diagrams of these runs share one time scale.
    pub fn runs(&self) -> Vec<Run> {
        self.steps.iter().map(|step| Run::of(step.query().run())).collect()
    }
}
