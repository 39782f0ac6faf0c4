//! Shared helpers for the view tests.

pub mod layout;

use locksim_analysis::{Run, explain};
use locksim_test_support::SimulatedRun;
use locksim_view::text::{Verdict, verdict};

/// Access to the analysis of a test run.
pub trait Analyze {
    /// Returns the run with its events grouped by client, attempt and write.
    fn analyzed(&self) -> Run;
}

impl Analyze for SimulatedRun {
    fn analyzed(&self) -> Run {
        Run::from_trace(&self.resolved, self.trace.clone())
    }
}

/// Returns a run's verdict title and reason, with non-breaking spaces replaced by regular spaces.
pub fn said(trace: &SimulatedRun) -> String {
    let verdict = verdict_of(&trace.analyzed());
    format!("{} {}", verdict.title, verdict.reason).replace('\u{a0}', " ")
}

/// Explains a run and returns its verdict.
pub fn verdict_of(run: &Run) -> Verdict {
    verdict(run, &explain(run))
}
