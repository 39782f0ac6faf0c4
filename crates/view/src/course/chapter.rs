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
    pub stops: &'static [Stop],
    /// Which of them stands beside its section, from 0.
    pub figure: usize,
    /// The text of its section, as HTML. It is empty in the browser, where the page has it already.
    pub section: &'static str,
}

/// One run of a chapter.
pub struct Stop {
    /// The words on the button that leads here: a question or a result, and what changes.
    pub button: [&'static str; 2],
    /// Its query.
    pub link: &'static str,
    /// What it teaches, in a sentence or two.
    pub point: &'static str,
}

impl Stop {
    /// What its link says.
    pub fn query(&self) -> ResolvedQuery {
        Query::parse(self.link).0
    }
}

impl Chapter {
    /// The runs of its stops. Their pictures share one scale.
    pub fn runs(&self) -> Vec<Run> {
        self.stops.iter().map(|stop| Run::of(stop.query().run())).collect()
    }
}
