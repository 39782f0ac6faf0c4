//! Runs the conformance matrix on real servers. Each cell of the matrix is one test configuration,
//! and several cells run at the same time.

use std::collections::VecDeque;
use std::rc::Rc;

use anyhow::Result;
use futures::stream::{FuturesUnordered, StreamExt as _};
use locksim_conformance::{CellResult, Difference, DurationResult, RunResult};
use locksim_model::Trace;
use locksim_params::{Keyword, Resolved};
use locksim_view::text::stored_value_name;
use tokio::sync::OnceCell;

use crate::compare::{Comparison, compare};
use crate::run::{self, ServersHandle};
use crate::sandbox::Sandbox;
use crate::servers::{ServerSpec, Servers};

/// The maximum number of runs in progress at the same time. Runs spend most of their time waiting.
const MAX_CONCURRENT_RUNS: usize = 6;

/// Runs each test configuration in `cells` `repeat` times, and prints the result of each run as it
/// finishes.
pub async fn run_all(sandbox: &Sandbox, cells: &[Resolved], repeat: u32) -> Vec<CellResult> {
    let mut results: Vec<CellResult> = cells.iter().map(|cell| empty_result(*cell)).collect();
    let mut waiting: VecDeque<(usize, u32)> =
        (0..repeat).flat_map(|round| (0..cells.len()).map(move |index| (index, round))).collect();
    let mut shared: Vec<(ServerSpec, Rc<OnceCell<ServersHandle>>)> = Vec::new();
    let mut running = FuturesUnordered::new();
    let (mut done, total) = (0, waiting.len());
    loop {
        while running.len() < MAX_CONCURRENT_RUNS
            && let Some((index, round)) = waiting.pop_front()
        {
            let cell = cells[index];
            let spec = ServerSpec::of(&cell);
            let existing =
                shared.iter().find(|(existing, _)| *existing == spec && spec.can_be_shared());
            let servers = existing.map(|(_, servers)| servers.clone()).unwrap_or_default();
            if existing.is_none() && spec.can_be_shared() {
                shared.push((spec, servers.clone()));
            }
            let name = format!("lock-{index}-{round}");
            running.push(async move { (index, run_cell(sandbox, cell, &servers, &name).await) });
        }
        let Some((index, comparison)) = running.next().await else {
            return results;
        };
        let run = comparison.as_ref().map_or_else(failed_result, Comparison::result);
        done += 1;
        let result = &mut results[index];
        match run.describe_differences() {
            None => println!("{done:>4}/{total} matches {}", result.query),
            Some(details) => println!("{done:>4}/{total} DIFFERS {}\n    {details}", result.query),
        }
        result.runs.push(run);
        if let Ok(comparison) = comparison {
            add_durations(result, comparison);
        }
    }
}

/// Runs one test configuration once, and compares the result with the model. If the servers are
/// shared, the first run that needs them starts them.
async fn run_cell(
    sandbox: &Sandbox,
    cell: Resolved,
    servers: &OnceCell<ServersHandle>,
    name: &str,
) -> Result<Comparison> {
    let start = async || {
        let servers = Servers::start(sandbox, ServerSpec::of(&cell)).await?;
        anyhow::Ok(ServersHandle::new(servers.into()))
    };
    let shared = ServerSpec::of(&cell).can_be_shared();
    let servers = async || match shared {
        true => servers.get_or_try_init(start).await.cloned(),
        false => start().await,
    };
    let observed = run::run(sandbox, cell, name, servers).await?;
    Ok(compare(&crate::prediction::predicted_trace(cell.setup()), &observed))
}

/// Returns the initial result for a test configuration, which contains the model's prediction but
/// no runs.
fn empty_result(run: Resolved) -> CellResult {
    let model = Trace::of(*run.setup()).outcome;
    CellResult {
        service: run.params().service.keyword().into(),
        scenario: run.params().scenario.keyword().into(),
        storage: run.params().storage.keyword().into(),
        lease: run.params().lease.to_string(),
        pause: run.params().pause.to_string(),
        query: run.print(),
        stored: stored_value_name(model.stored),
        headline: model.class().keyword().into(),
        runs: Vec::new(),
        durations: Vec::new(),
    }
}

/// Returns the result of a run that failed to complete, which counts as a mismatch in both outcome
/// and timing.
fn failed_result(error: &anyhow::Error) -> RunResult {
    let mismatch = |label: &str, real| {
        vec![Difference { label: label.into(), model: "complete".into(), real }]
    };
    RunResult {
        stalls: 0,
        outcome: mismatch("run", format!("{error:#}")),
        timing: mismatch("timing", "not measured".into()),
    }
}

/// Adds the durations measured in one run to `result`, widening its minimum and maximum values.
fn add_durations(result: &mut CellResult, comparison: Comparison) {
    for duration in comparison.durations {
        let (Some(model), Some(real)) = (duration.model, duration.real) else {
            continue;
        };
        let millis = real.as_millis() as u64;
        match result.durations.iter_mut().find(|existing| existing.label == duration.label) {
            Some(existing) => {
                existing.min = existing.min.min(millis);
                existing.max = existing.max.max(millis);
            }
            None => result.durations.push(DurationResult {
                model: model.as_millis() as u64,
                min: millis,
                max: millis,
                min_allowed: model.saturating_sub(duration.tolerance_below).as_millis() as u64,
                max_allowed: (model + duration.tolerance_above).as_millis() as u64,
                label: duration.label,
            }),
        }
    }
}
