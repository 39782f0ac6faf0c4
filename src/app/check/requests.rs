//! The requests that the checker page sends to the web worker.

use locksim_check::adviser::{LeaseTradeoff, assess, lease_tradeoffs};
use locksim_check::query::CheckQuery;
use locksim_check::text::Report;

use crate::app::tasks::worker::Request;

/// How long to wait after a keystroke before sending a request, in milliseconds.
const TYPING_DEBOUNCE_MS: u32 = 200;

/// A request to compute the checker's report.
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
        Report::of(&assess(&CheckQuery::parse(query_string).0))
    }
}

/// A request to compute the data for the plots that compare lease durations.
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
