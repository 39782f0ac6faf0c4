//! The requests that the checker page sends to the web worker.

use std::sync::Arc;

use locksim_check::adviser::{LeaseTradeoff, assess_with_provenance, lease_tradeoffs};
use locksim_check::input::{Input, Provenance};
use locksim_check::query::CheckQuery;
use locksim_check::reader::Document;
use locksim_check::text::Report;

use crate::app::tasks::worker::Request;

/// How long to wait after a keystroke before sending a request, in milliseconds.
const TYPING_DEBOUNCE_MS: u32 = 200;

/// The text in the paste box, and what was found in it.
#[derive(PartialEq, Default)]
pub struct PastedText {
    pub text: String,
    pub document: Document,
}

/// A request to compute the checker's report. It has everything that the report is about, so a
/// report is displayed from its response alone, and is outdated as soon as any of that changes.
#[derive(Clone, PartialEq)]
pub struct ReportRequest {
    pub input: Arc<Input>,
    /// The text, which is not sent to the worker.
    pub pasted: Arc<PastedText>,
}

impl Request for ReportRequest {
    type Reply = Report;
    const NAME: &'static str = "answer";
    const DEBOUNCE: u32 = TYPING_DEBOUNCE_MS;

    fn query_string(&self) -> String {
        let provenance = serde_json::to_string(&self.input.provenance()).unwrap_or_default();
        [self.input.query.print(), provenance].join("#")
    }

    fn reply(query_string: &str) -> Report {
        let (query, provenance) = query_string.split_once('#').unwrap_or((query_string, ""));
        let query = CheckQuery::parse(query).0;
        let provenance = serde_json::from_str(provenance).unwrap_or(Provenance::of_query(&query));
        Report::of(&assess_with_provenance(&query, provenance))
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
