//! What a page with a run asks a worker.

use locksim_analysis::Run;
use locksim_params::{Params, Query};
use locksim_view::diagram::{FollowUp, Runs};
use locksim_view::text::Verdict;

use super::worker::Request;

/// What stands in the place of a verdict until it has come.
pub const AT_WORK: &str = "Working out this run …";

/// Asks for a verdict that is not quick.
#[derive(Clone, Copy, PartialEq)]
pub struct VerdictOn(pub Runs);

impl Request for VerdictOn {
    type Reply = Verdict;
    const NAME: &'static str = "verdict";
    const DEBOUNCE: u32 = 0;

    fn link(&self) -> String {
        self.0.link()
    }

    fn reply(link: &str) -> Verdict {
        Runs::of(&Query::parse(link).0).verdict()
    }
}

/// Asks for what the page offers after a run.
#[derive(Clone, Copy, PartialEq)]
pub struct FollowUpTo(pub Params);

impl Request for FollowUpTo {
    type Reply = FollowUp;
    const NAME: &'static str = "follow-up";
    const DEBOUNCE: u32 = 0;

    fn link(&self) -> String {
        Query::from(self.0).print()
    }

    fn reply(link: &str) -> FollowUp {
        FollowUp::of(&Run::of(Query::parse(link).0.params))
    }
}
