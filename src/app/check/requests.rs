//! The worker requests of the checker page.

use locksim_check::adviser::{LeaseTradeoff, advise, lease_tradeoffs};
use locksim_check::query::CheckQuery;
use locksim_check::text::Report;

use crate::app::tasks::worker::Request;

/// The delay that avoids sending a request for every digit that the user types.
const TYPING_DEBOUNCE_MS: u32 = 200;

/// Requests the report.
#[derive(Clone, Copy, PartialEq)]
pub struct ReportRequest(pub CheckQuery);

impl Request for ReportRequest {
    type Reply = Report;
    const NAME: &'static str = "answer";
    const DEBOUNCE: u32 = TYPING_DEBOUNCE_MS;

    fn query_string(&self) -> String {
        self.0.print()
    }

    fn reply(query_string: &str) -> Report {
        Report::of(&advise(&CheckQuery::parse(query_string).0))
    }
}

/// Requests the data points of the lease plots.
#[derive(Clone, Copy, PartialEq)]
pub struct PlotRequest(pub CheckQuery);

impl Request for PlotRequest {
    type Reply = Vec<LeaseTradeoff>;
    const NAME: &'static str = "plot";
    const DEBOUNCE: u32 = 0;

    fn query_string(&self) -> String {
        self.0.print()
    }

    fn reply(query_string: &str) -> Vec<LeaseTradeoff> {
        lease_tradeoffs(&CheckQuery::parse(query_string).0)
    }
}
