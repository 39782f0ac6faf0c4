//! Lesson chapters and their steps.

use locksim_analysis::Run;
use locksim_params::{Query, ResolvedQuery};

/// A lesson chapter: one idea and the runs that demonstrate it. The Next button, the slides, the
/// article and the lecture notes are all derived from the chapter list.
pub struct Chapter {
    /// The HTML `id` of the chapter's section in the article.
    pub id: &'static str,
    /// The chapter's main idea, as a sentence without a final period.
    pub title: &'static str,
    /// The chapter's steps, in order. There is at least one. No two steps in the lesson have the
    /// same query string.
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
    /// The query string of the step's run.
    pub query_string: &'static str,
    /// What the step teaches, in one or two sentences.
    pub takeaway: &'static str,
}

impl Step {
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
