//! Renders the recorded runs of real client libraries next to the model's predicted times.

use std::collections::BTreeSet;

use askama::Template;
use locksim_conformance::clients::{Case, Milestone, Prediction, SEED_COUNT, Timeline, tolerance};
use locksim_model::WorkloadKind;
use locksim_params::Resolved;
use locksim_params::library::LibrarySpec;
use locksim_view::text::service_name;

use super::{format_range, format_seconds};

/// The conformance page's section on client libraries.
#[derive(Template)]
#[template(path = "clients.html")]
pub struct ClientRuns<'a> {
    cases: Vec<ComparedCase<'a>>,
}

/// A recorded case, and what the model predicts for it.
pub struct ComparedCase<'a> {
    pub case: &'a Case,
    pub run: Resolved,
    model: Prediction,
}

impl<'a> ClientRuns<'a> {
    pub fn of(cases: &'a [Case]) -> ClientRuns<'a> {
        let compare = |case: &'a Case| {
            let run = case.resolved();
            ComparedCase { case, run, model: Prediction::of(run.setup(), case.seconds) }
        };
        let recorded = cases.iter().filter(|case| !case.runs.is_empty());
        ClientRuns { cases: recorded.map(compare).collect() }
    }

    /// Returns the record of a planned case.
    pub fn find(&self, planned: &Case) -> Option<&ComparedCase<'a>> {
        self.cases.iter().find(|recorded| recorded.case.has_same_inputs(planned))
    }

    /// Counts the agreeing runs with or without real storage, as in “5 of 6”.
    pub fn agreement(&self, has_storage: bool) -> String {
        let cases =
            || self.cases.iter().filter(|compared| compared.case.has_storage == has_storage);
        let all: usize = cases().map(|compared| compared.case.runs.len()).sum();
        format!("{} of {all}", cases().map(ComparedCase::agreeing_runs).sum::<usize>())
    }

    fn by_client(&self) -> impl Iterator<Item = &[ComparedCase<'a>]> {
        self.cases.chunk_by(|one, other| one.client() == other.client())
    }

    fn longest_stall(&self) -> u64 {
        self.cases
            .iter()
            .flat_map(|compared| &compared.case.runs)
            .map(|run| run.max_stall_ms)
            .max()
            .unwrap_or_default()
    }
}

fn by_group<'a, 'b>(cases: &'b [ComparedCase<'a>]) -> impl Iterator<Item = &'b [ComparedCase<'a>]> {
    cases.chunk_by(|one, other| one.case.group == other.case.group)
}

/// Returns the number of runs that agree with the model and the total number of runs.
fn agreement_counts(cases: &[ComparedCase]) -> (usize, usize) {
    (
        cases.iter().map(ComparedCase::agreeing_runs).sum(),
        cases.iter().map(|compared| compared.case.runs.len()).sum(),
    )
}

impl ComparedCase<'_> {
    pub fn client(&self) -> &'static str {
        self.run
            .params()
            .library()
            .map_or(service_name(self.run.setup().service.kind()), |library| library.name)
    }

    fn messages(&self) -> BTreeSet<&str> {
        // Show only the first log line that matches each message, because details in the line vary
        // from run to run.
        let all =
            self.run.params().library().into_iter().flat_map(|library| library.guide().messages);
        all.filter_map(|message| self.case.find_log_line(message)).collect()
    }

    pub fn agreeing_runs(&self) -> usize {
        self.case.runs.iter().filter(|run| self.model.agrees_with(run)).count()
    }

    fn real_timelines(&self) -> impl Iterator<Item = &Timeline> {
        self.case.runs.iter().flat_map(|run| &run.timeline)
    }

    fn version_lines(&self) -> BTreeSet<String> {
        self.case
            .runs
            .iter()
            .map(|run| {
                let hash = run
                    .hash
                    .as_ref()
                    .map(|hash| format!(", example client {hash}"))
                    .unwrap_or_default();
                format!("{}{hash}, on {}", run.versions, run.date)
            })
            .collect()
    }

    /// Returns every client action, such as "B acquires the lock", that occurs in at least one
    /// simulated or real run.
    fn milestones(&self) -> BTreeSet<Milestone> {
        self.model.milestones(self.real_timelines())
    }

    fn model_times(&self, milestone: Milestone) -> String {
        self.model.format_predicted_times(milestone, format_range)
    }

    fn real_times(&self, milestone: Milestone) -> String {
        let times = self
            .real_timelines()
            .map(|timeline| timeline.time_of(milestone).map_or("no".into(), format_seconds));
        times.collect::<Vec<_>>().join(", ")
    }
}
