//! Running many cells, several at a time.

use std::collections::VecDeque;
use std::rc::Rc;

use anyhow::Result;
use futures::stream::{FuturesUnordered, StreamExt as _};
use locksim_conformance::{CellResult, Difference, LengthResult, RunResult};
use locksim_model::Trace;
use locksim_params::{Keyword, Resolved};
use locksim_view::text::stored_name;
use tokio::sync::OnceCell;

use crate::compare::{Comparison, compare};
use crate::run::{self, Shared};
use crate::sandbox::Sandbox;
use crate::servers::{Needs, Servers};

/// How many runs go on at once. Most of the time they wait.
const AT_ONCE: usize = 6;

/// Runs each of the cells `repeat` times, and prints the result of each run as it ends.
pub async fn run_all(sandbox: &Sandbox, cells: &[Resolved], repeat: u32) -> Vec<CellResult> {
    let mut results: Vec<CellResult> = cells.iter().map(|cell| begin(*cell)).collect();
    let mut waiting: VecDeque<(usize, u32)> =
        (0..repeat).flat_map(|round| (0..cells.len()).map(move |place| (place, round))).collect();
    let mut shared: Vec<(Needs, Rc<OnceCell<Shared>>)> = Vec::new();
    let mut running = FuturesUnordered::new();
    let (mut done, total) = (0, waiting.len());
    loop {
        while running.len() < AT_ONCE
            && let Some((place, round)) = waiting.pop_front()
        {
            let cell = cells[place];
            let needs = Needs::of(&cell);
            let known = shared.iter().find(|(known, _)| *known == needs && needs.can_be_shared());
            let servers = known.map(|(_, servers)| servers.clone()).unwrap_or_default();
            if known.is_none() && needs.can_be_shared() {
                shared.push((needs, servers.clone()));
            }
            let name = format!("lock-{place}-{round}");
            running.push(async move { (place, one(sandbox, cell, &servers, &name).await) });
        }
        let Some((place, compared)) = running.next().await else {
            return results;
        };
        let run = compared.as_ref().map_or_else(failed, Comparison::result);
        done += 1;
        let result = &mut results[place];
        match run.complaint() {
            None => println!("{done:>4}/{total} agrees  {}", result.query),
            Some(how) => println!("{done:>4}/{total} DIFFERS {}\n    {how}", result.query),
        }
        result.runs.push(run);
        if let Ok(compared) = compared {
            add_lengths(result, compared);
        }
    }
}

/// Runs a cell once. The first run that needs the servers starts them.
async fn one(
    sandbox: &Sandbox,
    cell: Resolved,
    servers: &OnceCell<Shared>,
    name: &str,
) -> Result<Comparison> {
    let start = async || {
        let servers = Servers::start(sandbox, Needs::of(&cell)).await?;
        anyhow::Ok(Shared::new(servers.into()))
    };
    let shared = Needs::of(&cell).can_be_shared();
    let servers = async || match shared {
        true => servers.get_or_try_init(start).await.cloned(),
        false => start().await,
    };
    let observed = run::run(sandbox, cell, name, servers).await?;
    Ok(compare(&crate::prediction::predicted_trace(cell.setup()), &observed))
}

/// The result of a cell without any run.
fn begin(run: Resolved) -> CellResult {
    let model = Trace::of(*run.setup()).outcome;
    CellResult {
        service: run.params().service.word().into(),
        scenario: run.params().scenario.word().into(),
        storage: run.params().storage.word().into(),
        lease: run.params().lease.to_string(),
        pause: run.params().pause.to_string(),
        query: run.print(),
        stored: stored_name(model.stored),
        headline: model.class().word().into(),
        runs: Vec::new(),
        lengths: Vec::new(),
    }
}

/// A run that could not be carried out agrees in nothing.
fn failed(error: &anyhow::Error) -> RunResult {
    let differs =
        |what: &str, real| vec![Difference { what: what.into(), model: "complete".into(), real }];
    RunResult {
        stalls: 0,
        outcome: differs("the run", format!("{error:#}")),
        timing: differs("its timing", "not measured".into()),
    }
}

/// Adds the lengths of a run to the result of its cell.
fn add_lengths(result: &mut CellResult, compared: Comparison) {
    for length in compared.lengths {
        let (Some(model), Some(real)) = (length.model, length.real) else {
            continue;
        };
        let millis = real.as_millis() as u64;
        match result.lengths.iter_mut().find(|known| known.what == length.what) {
            Some(known) => {
                known.least = known.least.min(millis);
                known.most = known.most.max(millis);
            }
            None => result.lengths.push(LengthResult {
                model: model.as_millis() as u64,
                least: millis,
                most: millis,
                from: model.saturating_sub(length.below).as_millis() as u64,
                to: (model + length.above).as_millis() as u64,
                what: length.what,
            }),
        }
    }
}
