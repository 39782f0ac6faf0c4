//! What the page of the check asks a worker.

use locksim_check::adviser::{Tradeoff, advise, tradeoffs};
use locksim_check::query::CheckQuery;
use locksim_check::text::Answer;

use crate::app::tasks::worker::Request;

/// A reader who types a number is not asked about each of its digits.
const TYPING: u32 = 200;

/// Asks for the answer.
#[derive(Clone, Copy, PartialEq)]
pub struct AnswerTo(pub CheckQuery);

impl Request for AnswerTo {
    type Reply = Answer;
    const NAME: &'static str = "answer";
    const DEBOUNCE: u32 = TYPING;

    fn query_string(&self) -> String {
        self.0.print()
    }

    fn reply(link: &str) -> Answer {
        Answer::of(&advise(&CheckQuery::parse(link).0))
    }
}

/// Asks for the points of the plot.
#[derive(Clone, Copy, PartialEq)]
pub struct PlotOf(pub CheckQuery);

impl Request for PlotOf {
    type Reply = Vec<Tradeoff>;
    const NAME: &'static str = "plot";
    const DEBOUNCE: u32 = 0;

    fn query_string(&self) -> String {
        self.0.print()
    }

    fn reply(link: &str) -> Vec<Tradeoff> {
        tradeoffs(&CheckQuery::parse(link).0)
    }
}
