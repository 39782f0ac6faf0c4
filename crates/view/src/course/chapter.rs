//! A chapter of the lesson, and its steps.

use locksim_analysis::Run;
use locksim_params::{Query, ResolvedQuery};

/// One idea, with the runs that show it. The next button, the slides, the article and the notes for
/// a lecture all follow the list of chapters.
pub struct Chapter {
    /// The anchor of its section in the article.
    pub id: &'static str,
    /// Its idea, as a sentence without a full stop.
    pub title: &'static str,
    /// Its runs, in order. There is at least one, and no two stops of the lesson have the same.
    pub steps: &'static [Step],
    /// Which of them stands beside its section, from 0.
    pub figure_step: usize,
    /// The text of its section, as HTML. It is empty in the browser, where the page has it already.
    pub section_html: &'static str,
}

/// One run of a chapter.
pub struct Step {
    /// The words on the button that leads here: a question or a result, and what changes.
    pub button_label: [&'static str; 2],
    /// Its query.
    pub query_string: &'static str,
    /// What it teaches, in a sentence or two.
    pub takeaway: &'static str,
}

impl Step {
    /// What its link says.
    pub fn query(&self) -> ResolvedQuery {
        Query::parse(self.query_string).0
    }
}

impl Chapter {
    /// The runs of its stops. Their pictures share one scale.
    pub fn runs(&self) -> Vec<Run> {
        self.steps.iter().map(|stop| Run::of(stop.query().run())).collect()
    }
}
