//! What the page of the check asks a worker.

use locksim_check::adviser::{LeaseTradeoff, advise, lease_tradeoffs};
use locksim_check::query::CheckQuery;
use locksim_check::text::Report;

use crate::app::tasks::worker::Request;

/// A reader who types a number is not asked about each of its digits.
const TYPING_DEBOUNCE_MS: u32 = 200;

/// Asks for the answer.
#[derive(Clone, Copy, PartialEq)]
pub struct ReportRequest(pub CheckQuery);

impl Request for ReportRequest {
    type Reply = Report;
    const NAME: &'static str = "answer";
    const DEBOUNCE: u32 = TYPING_DEBOUNCE_MS;

    fn query_string(&self) -> String {
        self.0.print()
    }

    fn reply(link: &str) -> Report {
        Report::of(&advise(&CheckQuery::parse(link).0))
    }
}

/// Asks for the points of the plot.
#[derive(Clone, Copy, PartialEq)]
pub struct PlotRequest(pub CheckQuery);

impl Request for PlotRequest {
    type Reply = Vec<LeaseTradeoff>;
    const NAME: &'static str = "plot";
    const DEBOUNCE: u32 = 0;

    fn query_string(&self) -> String {
        self.0.print()
    }

    fn reply(link: &str) -> Vec<LeaseTradeoff> {
        lease_tradeoffs(&CheckQuery::parse(link).0)
    }
}
