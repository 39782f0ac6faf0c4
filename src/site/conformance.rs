//! Renders the recorded test results from real servers. They appear in full on the conformance
//! page, and as a summary below the service table.

mod campaigns;
mod clients;

use askama::Template;
use campaigns::Campaigns;
use clients::ClientRuns;
use locksim_analysis::table::{best_storage_check, rows};
use locksim_conformance::campaign::Campaign;
use locksim_conformance::clients::Case;
use locksim_conformance::{CellResult, DurationResult, MatrixResults, Tally};
use locksim_model::{OutcomeClass, ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::{Keyword, Params, Query, Scenario};
use locksim_view::text::{
    join_with_and, outcome_label, scenario_name, server_software_name, service_name,
    storage_check_predicate,
};

#[derive(Template)]
#[template(path = "conformance.html")]
struct ConformancePage<'a> {
    results: &'a MatrixResults,
    sections: Vec<Section<'a>>,
    stalls: u32,
    clients: ClientRuns<'a>,
    campaigns: Campaigns<'a>,
}

/// The page section for one service.
struct Section<'a> {
    service: ServiceKind,
    cells: Vec<&'a CellResult>,
    /// The name and version of the server software that was tested.
    server_version: String,
}

/// Renders the conformance page, which lists all recorded runs.
pub fn conformance_page(results: &MatrixResults, cases: &[Case], campaigns: &[Campaign]) -> String {
    let stalls = results.cells.iter().flat_map(|cell| &cell.runs).map(|run| run.stalls).sum();
    super::render(&ConformancePage {
        results,
        sections: sections(results),
        stalls,
        clients: ClientRuns::of(cases),
        campaigns: Campaigns { campaigns },
    })
}

#[derive(Template)]
#[template(path = "conformance-summary.html")]
struct ConformanceSummary {
    defaults: Params,
    tally: Tally,
    server_versions: String,
    partly_tested: Vec<String>,
    untested: Vec<&'static str>,
}

/// Renders the summary below the service table. It counts only runs that use the table's default
/// settings, ignoring latency.
pub fn conformance_summary(results: &MatrixResults, cases: &[Case]) -> String {
    let defaults = Params::default();
    let is_in_table = |cell: &&CellResult| {
        let params @ Params { service, scenario, storage, latency, .. } =
            Query::parse(&cell.query).0.params;
        params == Params { service, scenario, storage, latency, ..defaults }
            && [StorageCheckKind::Unchecked, best_storage_check(&params)].contains(&storage)
    };
    let sections = sections(results);
    let mut versions: Vec<String> = sections.iter().map(|it| it.server_version.clone()).collect();
    versions.dedup();
    let (partly_tested, untested): (Vec<ServiceKind>, Vec<ServiceKind>) = ServiceKind::ALL
        .iter()
        .filter(|&&service| sections.iter().all(|it| it.service != service))
        .partition(|&&service| clients::tested_services(cases).any(|it| it == service));

    super::render(&ConformanceSummary {
        defaults,
        tally: Tally::of(results.cells.iter().filter(is_in_table)),
        server_versions: join_with_and(&versions),
        partly_tested: partly_tested.into_iter().map(|it| service_name(it).into()).collect(),
        untested: untested.into_iter().map(service_name).collect(),
    })
}

fn sections(results: &MatrixResults) -> Vec<Section<'_>> {
    let section = |&service: &ServiceKind| {
        let version = results.versions.get(service.keyword())?;
        let cells = results.cells.iter().filter(|cell| cell.service == service.keyword()).collect();
        Some(Section {
            service,
            cells,
            server_version: format!("{} {version}", server_software_name(service)),
        })
    };
    ServiceKind::ALL.iter().filter_map(section).collect()
}

impl Section<'_> {
    fn policies(&self) -> impl Iterator<Item = StorageCheckKind> {
        StorageCheckKind::ALL
            .iter()
            .copied()
            .filter(|it| self.cells.iter().any(|cell| cell.storage == it.keyword()))
    }

    fn cells_for(
        &self,
        scenario: Scenario,
        policy: StorageCheckKind,
    ) -> impl Iterator<Item = &CellResult> {
        self.cells
            .iter()
            .copied()
            .filter(move |it| it.coordinates() == Some((self.service, scenario, policy)))
    }

    /// Returns the measured durations grouped by scenario and lease, with a title for each group.
    ///
    /// The storage check does not affect the lock, so measurements from different storage checks
    /// are merged if the model predicts the same value for them.
    fn duration_groups(&self) -> Vec<(String, Vec<DurationResult>)> {
        let mut groups = Vec::new();
        for scenario in rows(WorkloadKind::Update) {
            let cells: Vec<_> =
                self.cells.iter().filter(|it| it.scenario == scenario.keyword()).collect();
            for cells in cells.chunk_by(|one, other| one.lease == other.lease) {
                let CellResult { lease, pause, .. } = cells[0];
                let title =
                    format!("{}: lease {lease} s, fault {pause} s", scenario_name(scenario));
                groups
                    .push((title, merge_durations(cells.iter().flat_map(|cell| &cell.durations))));
            }
        }
        groups
    }
}

fn merge_durations<'a>(all: impl Iterator<Item = &'a DurationResult>) -> Vec<DurationResult> {
    let mut merged: Vec<DurationResult> = Vec::new();
    for duration in all {
        let same = |known: &&mut DurationResult| {
            (&known.label, known.model, known.min_allowed, known.max_allowed)
                == (&duration.label, duration.model, duration.min_allowed, duration.max_allowed)
        };
        match merged.iter_mut().find(same) {
            Some(known) => {
                known.min = known.min.min(duration.min);
                known.max = known.max.max(duration.max);
            }
            None => merged.push(duration.clone()),
        }
    }
    merged
}

/// Replaces the outcome class keywords in recorded text with the names that the service table uses.
fn with_class_names(text: &str) -> String {
    let rename = |word: &str| {
        let (bare, end) = word.split_at(word.trim_end_matches([' ', ',', ';', '.']).len());
        let class = OutcomeClass::ALL.into_iter().find(|class| class.keyword() == bare);
        [class.map_or(bare, |it| outcome_label(it)), end].concat()
    };
    text.split_inclusive(' ').map(rename).collect()
}

/// Formats a range of milliseconds as seconds. Returns a single number if both ends round to the
/// same value.
pub(super) fn format_range(min: u64, max: u64) -> String {
    match [min, max].map(format_seconds) {
        [min, max] if min == max => min,
        [min, max] => [min, max].join("–"),
    }
}

/// Formats milliseconds as seconds, rounded to the nearest hundredth.
pub(super) fn format_seconds(millis: u64) -> String {
    let hundredths = (millis + 5) / 10;
    format!("{}.{:02}", hundredths / 100, hundredths % 100)
}

#[cfg(test)]
mod tests {
    use crate::site::conformance::{format_range, format_seconds};

    #[test]
    fn rounds_seconds_to_two_decimal_places() {
        assert_eq!(
            [0, 4, 5, 994, 5_495, 10_000].map(format_seconds),
            ["0.00", "0.00", "0.01", "0.99", "5.50", "10.00"]
        );
        assert_eq!(format_range(12, 14), "0.01");
        assert_eq!(format_range(12, 140), "0.01–0.14");
    }
}
