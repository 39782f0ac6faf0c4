//! The requests that the simulator sends to the web worker.

use locksim_analysis::Run;
use locksim_next_step::FollowUp;
use locksim_params::{Query, Resolved};
use locksim_view::diagram::{SceneSpec, Verdicts};

use super::worker::Request;

/// A request to compute the verdicts that would take too long on the main thread.
#[derive(Clone, Copy, PartialEq)]
pub struct VerdictRequest(pub SceneSpec);

impl Request for VerdictRequest {
    type Reply = Verdicts;
    const NAME: &'static str = "verdict";
    const DEBOUNCE: u32 = 0;

    fn query_string(&self) -> String {
        self.0.query_string()
    }

    fn reply(query_string: &str) -> Verdicts {
        SceneSpec::of(&Query::parse(query_string).0).verdicts()
    }
}

/// A request to compute the suggested next step after a run.
#[derive(Clone, Copy, PartialEq)]
pub struct FollowUpRequest(pub Resolved);

impl Request for FollowUpRequest {
    type Reply = FollowUp;
    const NAME: &'static str = "follow-up";
    const DEBOUNCE: u32 = 0;

    fn query_string(&self) -> String {
        self.0.print()
    }

    fn reply(query_string: &str) -> FollowUp {
        FollowUp::of(&Run::of(Query::parse(query_string).0.run()))
    }
}
