//! Running many cells, several at a time.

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

/// How many runs go on at once. Most of the time they wait.
const MAX_CONCURRENT_RUNS: usize = 6;

/// Runs each of the cells `repeat` times, and prints the result of each run as it ends.
pub async fn run_all(sandbox: &Sandbox, cells: &[Resolved], repeat: u32) -> Vec<CellResult> {
    let mut results: Vec<CellResult> = cells.iter().map(|cell| empty_result(*cell)).collect();
    let mut waiting: VecDeque<(usize, u32)> =
        (0..repeat).flat_map(|round| (0..cells.len()).map(move |place| (place, round))).collect();
    let mut shared: Vec<(ServerSpec, Rc<OnceCell<ServersHandle>>)> = Vec::new();
    let mut running = FuturesUnordered::new();
    let (mut done, total) = (0, waiting.len());
    loop {
        while running.len() < MAX_CONCURRENT_RUNS
            && let Some((place, round)) = waiting.pop_front()
        {
            let cell = cells[place];
            let needs = ServerSpec::of(&cell);
            let known = shared.iter().find(|(known, _)| *known == needs && needs.can_be_shared());
            let servers = known.map(|(_, servers)| servers.clone()).unwrap_or_default();
            if known.is_none() && needs.can_be_shared() {
                shared.push((needs, servers.clone()));
            }
            let name = format!("lock-{place}-{round}");
            running.push(async move { (place, run_cell(sandbox, cell, &servers, &name).await) });
        }
        let Some((place, compared)) = running.next().await else {
            return results;
        };
        let run = compared.as_ref().map_or_else(failed_result, Comparison::result);
        done += 1;
        let result = &mut results[place];
        match run.describe_differences() {
            None => println!("{done:>4}/{total} agrees  {}", result.query),
            Some(how) => println!("{done:>4}/{total} DIFFERS {}\n    {how}", result.query),
        }
        result.runs.push(run);
        if let Ok(compared) = compared {
            add_durations(result, compared);
        }
    }
}

/// Runs a cell once. The first run that needs the servers starts them.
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

/// The result of a cell without any run.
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

/// A run that could not be carried out agrees in nothing.
fn failed_result(error: &anyhow::Error) -> RunResult {
    let differs =
        |what: &str, real| vec![Difference { label: what.into(), model: "complete".into(), real }];
    RunResult {
        stalls: 0,
        outcome: differs("the run", format!("{error:#}")),
        timing: differs("its timing", "not measured".into()),
    }
}

/// Adds the lengths of a run to the result of its cell.
fn add_durations(result: &mut CellResult, compared: Comparison) {
    for length in compared.durations {
        let (Some(model), Some(real)) = (length.model, length.real) else {
            continue;
        };
        let millis = real.as_millis() as u64;
        match result.durations.iter_mut().find(|known| known.label == length.label) {
            Some(known) => {
                known.min = known.min.min(millis);
                known.max = known.max.max(millis);
            }
            None => result.durations.push(DurationResult {
                model: model.as_millis() as u64,
                min: millis,
                max: millis,
                min_allowed: model.saturating_sub(length.tolerance_below).as_millis() as u64,
                max_allowed: (model + length.tolerance_above).as_millis() as u64,
                label: length.label,
            }),
        }
    }
}
