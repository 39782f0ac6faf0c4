//! Publishes the runs with real client programs, each beside the model's times.

use std::collections::BTreeSet;

use askama::Template;

use super::{range, seconds};
use crate::conformance::clients::{Case, Milestone, Prediction, SEEDS, Timeline, tolerance};
use crate::link::Query;
use crate::sim::{ServiceKind, WorkloadKind};
use crate::text::service_name;

/// A section of the page about real servers.
#[derive(Template)]
#[template(path = "clients.html")]
pub struct ClientRuns<'a> {
    cases: Vec<ComparedCase<'a>>,
}

struct ComparedCase<'a> {
    case: &'a Case,
    query: Query,
    model: Prediction,
}

/// The services that have runs.
pub fn services(cases: &[Case]) -> impl Iterator<Item = ServiceKind> {
    cases.iter().filter(|it| !it.runs.is_empty()).map(|it| Query::parse(&it.query).0.params.service)
}

impl<'a> ClientRuns<'a> {
    pub fn of(cases: &'a [Case]) -> ClientRuns<'a> {
        let cases = cases.iter().filter(|case| !case.runs.is_empty()).map(|case| {
            let query = Query::parse(&case.query).0;
            ComparedCase {
                case,
                query,
                model: Prediction::of(&query.params.settled(), case.seconds),
            }
        });
        ClientRuns { cases: cases.collect() }
    }

    fn by_service(&self) -> impl Iterator<Item = &[ComparedCase<'a>]> {
        self.cases.chunk_by(|one, other| one.query.params.service == other.query.params.service)
    }

    fn score(&self) -> String {
        let agreeing: usize = self.cases.iter().map(ComparedCase::agreeing).sum();
        let all: usize = self.cases.iter().map(|it| it.case.runs.len()).sum();
        format!("{agreeing} of {all}")
    }

    fn longest_stall(&self) -> u64 {
        self.cases
            .iter()
            .flat_map(|it| &it.case.runs)
            .map(|run| run.stall)
            .max()
            .unwrap_or_default()
    }
}

impl ComparedCase<'_> {
    fn service(&self) -> &'static str {
        service_name(self.query.params.service)
    }

    fn agreeing(&self) -> usize {
        self.case.runs.iter().filter(|run| self.model.agrees_with(run)).count()
    }

    fn real(&self) -> impl Iterator<Item = &Timeline> {
        self.case.runs.iter().flat_map(|run| &run.timeline)
    }

    fn programs(&self) -> BTreeSet<String> {
        self.case.runs.iter().map(|run| format!("{}, on {}", run.programs, run.date)).collect()
    }

    /// All that happens in some run, of the model or real.
    fn milestones(&self) -> BTreeSet<Milestone> {
        self.real().chain(&self.model.timelines).flat_map(Timeline::milestones).collect()
    }

    fn model_times(&self, milestone: Milestone) -> String {
        let times = || self.model.timelines.iter().filter_map(|it| it.time(milestone));
        match times().min().zip(times().max()) {
            None => "no".into(),
            Some((least, most)) if times().count() == self.model.timelines.len() => {
                range(least, most)
            }
            Some((least, most)) => range(least, most) + ", or no",
        }
    }

    fn real_times(&self, milestone: Milestone) -> String {
        let times = self.real().map(|it| it.time(milestone).map_or("no".into(), seconds));
        times.collect::<Vec<_>>().join(", ")
    }
}
