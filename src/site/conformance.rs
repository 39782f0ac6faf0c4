//! Publishes the record of runs on real servers: a page, and a paragraph below the table.

mod clients;

use askama::Template;
use clients::ClientRuns;
use locksim_analysis::table::{best_check, rows};
use locksim_conformance::clients::Case;
use locksim_conformance::{CellResult, LengthResult, Results, Tally};
use locksim_model::{OutcomeClass, Policy, ServiceKind, WorkloadKind};
use locksim_params::{Keyword, Params, Query, Scenario};
use locksim_view::text::{
    class_name, list, policy_name, program_name, scenario_name, service_name,
};

#[derive(Template)]
#[template(path = "conformance.html")]
struct Record<'a> {
    results: &'a Results,
    sections: Vec<Section<'a>>,
    stalls: u32,
    clients: ClientRuns<'a>,
}

/// The cells of one service.
struct Section<'a> {
    service: ServiceKind,
    cells: Vec<&'a CellResult>,
    /// The program that was run, with its version.
    program: String,
}

/// The page with all runs.
pub fn conformance(results: &Results, cases: &[Case]) -> String {
    let stalls = results.cells.iter().flat_map(|cell| &cell.runs).map(|run| run.stalls).sum();
    super::render(&Record {
        results,
        sections: sections(results),
        stalls,
        clients: ClientRuns::of(cases),
    })
}

#[derive(Template)]
#[template(path = "tried.html")]
struct Tried {
    usual: Params,
    tally: Tally,
    programs: String,
    partly_tried: Vec<String>,
    untried: Vec<&'static str>,
}

/// The paragraph below the table. It counts only runs with the table's usual settings, apart from
/// the latency.
pub fn tried(results: &Results, cases: &[Case]) -> String {
    let usual = Params::default();
    let is_in_table = |cell: &&CellResult| {
        let params @ Params { service, scenario, storage, latency, .. } =
            Query::parse(&cell.query).0.params;
        params == Params { service, scenario, storage, latency, ..usual }
            && [Policy::Any, best_check(&params)].contains(&storage)
    };
    let sections = sections(results);
    let mut programs: Vec<String> = sections.iter().map(|it| it.program.clone()).collect();
    programs.dedup();
    let (partly_tried, untried): (Vec<ServiceKind>, Vec<ServiceKind>) = ServiceKind::ALL
        .iter()
        .filter(|&&service| sections.iter().all(|it| it.service != service))
        .partition(|&&service| clients::services(cases).any(|it| it == service));

    super::render(&Tried {
        usual,
        tally: Tally::of(results.cells.iter().filter(is_in_table)),
        programs: list(&programs),
        partly_tried: partly_tried.into_iter().map(|it| service_name(it).into()).collect(),
        untried: untried.into_iter().map(service_name).collect(),
    })
}

fn sections(results: &Results) -> Vec<Section<'_>> {
    let section = |&service: &ServiceKind| {
        let version = results.versions.get(service.word())?;
        let cells = results.cells.iter().filter(|cell| cell.service == service.word()).collect();
        Some(Section { service, cells, program: format!("{} {version}", program_name(service)) })
    };
    ServiceKind::ALL.iter().filter_map(section).collect()
}

impl Section<'_> {
    fn policies(&self) -> impl Iterator<Item = Policy> {
        Policy::ALL
            .iter()
            .copied()
            .filter(|it| self.cells.iter().any(|cell| cell.storage == it.word()))
    }

    fn at(&self, scenario: Scenario, policy: Policy) -> impl Iterator<Item = &CellResult> {
        self.cells
            .iter()
            .copied()
            .filter(move |it| it.place() == Some((self.service, scenario, policy)))
    }

    /// The lengths by scenario and lease, each group with its title. The storage makes no
    /// difference to the lock, so lengths that are the same in the model are merged.
    fn lengths(&self) -> Vec<(String, Vec<LengthResult>)> {
        let mut groups = Vec::new();
        for scenario in rows(WorkloadKind::Update) {
            let cells: Vec<_> =
                self.cells.iter().filter(|it| it.scenario == scenario.word()).collect();
            for cells in cells.chunk_by(|one, other| one.lease == other.lease) {
                let CellResult { lease, pause, .. } = cells[0];
                let title =
                    format!("{}: lease {lease} s, fault {pause} s", scenario_name(scenario));
                groups.push((title, merged(cells.iter().flat_map(|cell| &cell.lengths))));
            }
        }
        groups
    }
}

fn merged<'a>(all: impl Iterator<Item = &'a LengthResult>) -> Vec<LengthResult> {
    let mut lengths: Vec<LengthResult> = Vec::new();
    for length in all {
        let same = |known: &&mut LengthResult| {
            (&known.what, known.model, known.from, known.to)
                == (&length.what, length.model, length.from, length.to)
        };
        match lengths.iter_mut().find(same) {
            Some(known) => {
                known.least = known.least.min(length.least);
                known.most = known.most.max(length.most);
            }
            None => lengths.push(length.clone()),
        }
    }
    lengths
}

/// A recorded text, with each class of runs called as the table calls it.
fn in_table_words(text: &str) -> String {
    let rename = |word: &str| {
        let (bare, end) = word.split_at(word.trim_end_matches([' ', ',', ';', '.']).len());
        let class = OutcomeClass::ALL.into_iter().find(|class| class.word() == bare);
        [class.map_or(bare, |it| class_name(it)), end].concat()
    };
    text.split_inclusive(' ').map(rename).collect()
}

/// From one length to another, or the only one.
pub(super) fn range(least: u64, most: u64) -> String {
    match [least, most].map(seconds) {
        [least, most] if least == most => least,
        [least, most] => [least, most].join("–"),
    }
}

/// Milliseconds as seconds, to the nearest hundredth.
pub(super) fn seconds(millis: u64) -> String {
    let hundredths = (millis + 5) / 10;
    format!("{}.{:02}", hundredths / 100, hundredths % 100)
}

#[cfg(test)]
mod tests {
    use crate::site::conformance::{range, seconds};

    #[test]
    fn a_length_is_rounded_to_the_nearest_hundredth_of_a_second() {
        assert_eq!(
            [0, 4, 5, 994, 5_495, 10_000].map(seconds),
            ["0.00", "0.00", "0.01", "0.99", "5.50", "10.00"]
        );
        assert_eq!(range(12, 14), "0.01");
        assert_eq!(range(12, 140), "0.01–0.14");
    }
}
