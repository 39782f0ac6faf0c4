//! Runs with client programs that the harness sees only from outside. `clients.json` has the
//! cases, and all their runs.

mod process;
mod run;
mod schedule;

use std::fs;

use anyhow::{Context as _, Result, ensure};
use futures::stream::{self, StreamExt as _};
use lock_simulator::conformance::clients::{Case, Prediction};
use tokio::sync::Mutex;

use crate::sandbox::Sandbox;
use run::Trial;

const RECORD: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/clients.json");

/// How many runs go on at once. Most of the time they wait.
const AT_ONCE: usize = 16;

/// Which cases are run.
#[derive(clap::Args)]
pub struct Selection {
    /// Only these services.
    #[arg(value_parser = ["kubernetes", "consul", "postgres", "shedlock", "redis", "zookeeper"])]
    services: Vec<String>,
    /// Run only the first case of each service, once, and leave the record alone.
    #[arg(long)]
    sample: bool,
}

/// Runs cases, and adds each run to the record as soon as it ends.
///
/// # Errors
///
/// If a program does not start, or a run differs from the model in a case without an explanation.
pub async fn run(Selection { services, sample }: Selection) -> Result<()> {
    let mut record: Vec<Case> =
        serde_json::from_slice(&fs::read(RECORD)?).context("clients.json is not in order")?;
    let mut chosen = Vec::new();
    for (place, case) in record.iter().enumerate() {
        let params = crate::claims::read(&case.query)?;
        if services.is_empty() || services.iter().any(|it| it == params.service.word()) {
            chosen.push((place, case.clone(), params, Prediction::of(&params, case.seconds)));
        }
    }
    if sample {
        chosen.dedup_by_key(|(_, _, params, _)| params.service);
    }
    let (sandbox, starting) = (&Sandbox::new()?, &Mutex::new(()));
    let rounds = 0..if sample { 1 } else { crate::REPEAT };
    let runs = rounds.flat_map(|_| &chosen).map(|(place, case, params, model)| async move {
        // Several starts at once would disturb the runs that go on.
        let turn = starting.lock().await;
        let trial = Trial::prepare(sandbox, case, *params).await.context(case.query.clone())?;
        drop(turn);
        anyhow::Ok((*place, model, trial.measure().await))
    });
    let mut runs = stream::iter(runs).buffer_unordered(AT_ONCE);
    let mut unexplained = 0;
    while let Some((place, model, run)) = runs.next().await.transpose()? {
        let (case, agrees) = (&mut record[place], model.agrees_with(&run));
        let verdict = if agrees { "agrees " } else { "DIFFERS" };
        println!("{verdict} {}\n    {}", case.query, serde_json::to_string(&run.timeline)?);
        // An explanation of a difference that has been mended does not excuse a new one.
        let is_known = case.runs.last().is_some_and(|last| !model.agrees_with(last));
        unexplained += usize::from(!(agrees || is_known && case.explanation.is_some()));
        if !sample {
            case.runs.push(run);
            fs::write(RECORD, serde_json::to_string_pretty(&record)? + "\n")?;
        }
    }
    ensure!(unexplained == 0, "{unexplained} runs differ, and clients.json does not explain why");
    Ok(())
}
