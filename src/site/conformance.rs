//! Publishes the record of runs on real servers: a page, and a paragraph below the table.

mod clients;

use askama::Template;
use clients::ClientRuns;
use locksim_analysis::table::{best_storage_check, rows};
use locksim_conformance::clients::Case;
use locksim_conformance::{CellResult, DurationResult, MatrixResults, Tally};
use locksim_model::{OutcomeClass, ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::{Keyword, Params, Query, Scenario};
use locksim_view::text::{
    class_name, join_with_and, policy_name, scenario_name, server_software_name, service_name,
};

#[derive(Template)]
#[template(path = "conformance.html")]
struct ConformancePage<'a> {
    results: &'a MatrixResults,
    sections: Vec<Section<'a>>,
    stalls: u32,
    clients: ClientRuns<'a>,
}

/// The cells of one service.
struct Section<'a> {
    service: ServiceKind,
    cells: Vec<&'a CellResult>,
    /// The program that was run, with its version.
    server_version: String,
}

/// The page with all runs.
pub fn conformance_page(results: &MatrixResults, cases: &[Case]) -> String {
    let stalls = results.cells.iter().flat_map(|cell| &cell.runs).map(|run| run.stalls).sum();
    super::render(&ConformancePage {
        results,
        sections: sections(results),
        stalls,
        clients: ClientRuns::of(cases),
    })
}

#[derive(Template)]
#[template(path = "tried.html")]
struct ConformanceSummary {
    defaults: Params,
    tally: Tally,
    server_versions: String,
    partly_tested: Vec<String>,
    untested: Vec<&'static str>,
}

/// The paragraph below the table. It counts only runs with the table's usual settings, apart from
/// the latency.
pub fn conformance_summary(results: &MatrixResults, cases: &[Case]) -> String {
    let defaults = Params::default();
    let is_in_table = |cell: &&CellResult| {
        let params @ Params { service, scenario, storage, latency, .. } =
            Query::parse(&cell.query).0.params;
        params == Params { service, scenario, storage, latency, ..defaults }
            && [StorageCheckKind::Unchecked, best_storage_check(&params)].contains(&storage)
    };
    let sections = sections(results);
    let mut programs: Vec<String> = sections.iter().map(|it| it.server_version.clone()).collect();
    programs.dedup();
    let (partly_tried, untried): (Vec<ServiceKind>, Vec<ServiceKind>) = ServiceKind::ALL
        .iter()
        .filter(|&&service| sections.iter().all(|it| it.service != service))
        .partition(|&&service| clients::tested_services(cases).any(|it| it == service));

    super::render(&ConformanceSummary {
        defaults,
        tally: Tally::of(results.cells.iter().filter(is_in_table)),
        server_versions: join_with_and(&programs),
        partly_tested: partly_tried.into_iter().map(|it| service_name(it).into()).collect(),
        untested: untried.into_iter().map(service_name).collect(),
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

    /// The lengths by scenario and lease, each group with its title. The storage makes no
    /// difference to the lock, so lengths that are the same in the model are merged.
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
    let mut lengths: Vec<DurationResult> = Vec::new();
    for length in all {
        let same = |known: &&mut DurationResult| {
            (&known.label, known.model, known.min_allowed, known.max_allowed)
                == (&length.label, length.model, length.min_allowed, length.max_allowed)
        };
        match lengths.iter_mut().find(same) {
            Some(known) => {
                known.min = known.min.min(length.min);
                known.max = known.max.max(length.max);
            }
            None => lengths.push(length.clone()),
        }
    }
    lengths
}

/// A recorded text, with each class of runs called as the table calls it.
fn with_class_names(text: &str) -> String {
    let rename = |word: &str| {
        let (bare, end) = word.split_at(word.trim_end_matches([' ', ',', ';', '.']).len());
        let class = OutcomeClass::ALL.into_iter().find(|class| class.keyword() == bare);
        [class.map_or(bare, |it| class_name(it)), end].concat()
    };
    text.split_inclusive(' ').map(rename).collect()
}

/// From one length to another, or the only one.
pub(super) fn format_range(least: u64, most: u64) -> String {
    match [least, most].map(format_seconds) {
        [least, most] if least == most => least,
        [least, most] => [least, most].join("–"),
    }
}

/// Milliseconds as seconds, to the nearest hundredth.
pub(super) fn format_seconds(millis: u64) -> String {
    let hundredths = (millis + 5) / 10;
    format!("{}.{:02}", hundredths / 100, hundredths % 100)
}

#[cfg(test)]
mod tests {
    use crate::site::conformance::{format_range, format_seconds};

    #[test]
    fn a_length_is_rounded_to_the_nearest_hundredth_of_a_second() {
        assert_eq!(
            [0, 4, 5, 994, 5_495, 10_000].map(format_seconds),
            ["0.00", "0.00", "0.01", "0.99", "5.50", "10.00"]
        );
        assert_eq!(format_range(12, 14), "0.01");
        assert_eq!(format_range(12, 140), "0.01–0.14");
    }
}
