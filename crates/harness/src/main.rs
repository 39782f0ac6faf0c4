//! Compares the simulator's model with real lock services.
//!
//! Run by `cargo xtask conformance`, which installs the services first.

#![allow(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "only the simulator must work without the clock and the network"
)]

mod black_box;
mod cells;
mod claims;
mod client;
mod compare;
mod lengths;
mod matrix;
mod prediction;
mod protocol;
mod proxy;
mod run;
mod sandbox;
mod servers;
mod storage;
mod time;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context as _, Result, bail, ensure};
use clap::{Parser, Subcommand};
use locksim_analysis::Run;
use locksim_conformance::{Results, Tally};
use locksim_params::{Keyword, Resolved};
use locksim_view::text;
use run::Shared;
use sandbox::Sandbox;
use servers::{Needs, Servers};

/// Compares the model with real lock services.
#[derive(Parser)]
#[command(bin_name = "cargo xtask conformance")]
struct Arguments {
    #[command(subcommand)]
    command: Option<Command>,
}

#[derive(Subcommand)]
enum Command {
    /// Run every service and scenario once, with short leases, and the finer points (the default).
    Sample,
    /// Run the whole matrix three times, and add the results to the record.
    All,
    /// Try only the finer points whose sentence has this text, and add the results to the record.
    Points { text: String },
    /// Run the programs of real libraries through their cases, and add the results to their record.
    Clients(black_box::Selection),
    /// Run one link of the page, and compare it with the model.
    Run {
        /// The text after the question mark.
        query: String,
        /// Run it this often, and count how often it agrees.
        #[arg(long)]
        repeat: Option<u32>,
    },
    #[command(hide = true, name = sandbox::JANITOR)]
    Janitor { folder: PathBuf },
    #[command(hide = true, name = run::CLIENT)]
    Client { number: String, config: String },
}

/// How often `all` runs each cell.
const REPEAT: u32 = 3;

fn main() -> ExitCode {
    let result = match Arguments::parse().command.unwrap_or(Command::Sample) {
        Command::Sample => blocking(sample()),
        Command::Points { text } => blocking(points(&text)),
        Command::Clients(selection) => blocking(black_box::run(selection)),
        Command::All => blocking(all()),
        Command::Run { query, repeat: None } => blocking(one(&query)),
        Command::Run { query, repeat: Some(times) } => blocking(repeat(&query, times)),
        Command::Janitor { folder } => sandbox::janitor(&folder),
        Command::Client { number, config } => client::run(&config, &number),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn blocking(work: impl Future<Output = Result<()>>) -> Result<()> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(work)
}

async fn sample() -> Result<()> {
    let results = compare_all(&cells::sample(), 1).await?;
    complain(&results)
}

/// Earlier attempts stay on record, so a difference cannot be run away.
async fn all() -> Result<()> {
    let earlier = read()?.attempts();
    let results = Results { earlier, ..compare_all(&cells::all(), REPEAT).await? };
    save(&results)?;
    complain(&results)
}

/// Earlier results of the same points stay on record too.
async fn points(text: &str) -> Result<()> {
    let mut results = read()?;
    let tried = claims::try_all(&Sandbox::new()?, &results.versions, text).await?;
    ensure!(!tried.is_empty(), "no point has “{text}” in its sentence");
    let agreed = tried.iter().all(|point| point.agreed);
    results.points.extend(tried);
    save(&results)?;
    ensure!(agreed, "some points differ");
    Ok(())
}

fn save(results: &Results) -> Result<()> {
    let text = serde_json::to_string_pretty(results)? + "\n";
    fs::write(kept(), text).context("the results cannot be written")?;
    println!("Explain any difference in results.json, then run `cargo xtask codegen`.");
    Ok(())
}

async fn repeat(query: &str, times: u32) -> Result<()> {
    let query = claims::read(query)?;
    let Tally { runs, outcome, timing } =
        Tally::of(&matrix::run_all(&Sandbox::new()?, &[query], times).await);
    println!("Of {runs} runs, {outcome} have the model's outcome, and {timing} its timing.");
    ensure!(outcome == runs && timing == runs, "some runs differ");
    Ok(())
}

/// Reads the saved results.
fn read() -> Result<Results> {
    let results = fs::read_to_string(kept()).context("the results cannot be read")?;
    serde_json::from_str(&results).context("the results are not in order")
}

/// Runs cells and points on real servers, and compares them with the model.
async fn compare_all(cells: &[cells::Cell], repeat: u32) -> Result<Results> {
    let sandbox = Sandbox::new()?;
    let mut versions = BTreeMap::new();
    for service in cells::services() {
        let version = servers::version(&sandbox, service).await?;
        println!("{} {version}", text::service_name(service));
        versions.insert(service.word().to_owned(), version);
    }
    let points = claims::try_all(&sandbox, &versions, "").await?;
    let queries: Vec<Resolved> = cells.iter().map(|cell| cell.run()).collect();
    let cells = matrix::run_all(&sandbox, &queries, repeat).await;
    let date = jiff::Zoned::now().date().to_string();
    Ok(Results { date, explanation: String::new(), earlier: Vec::new(), versions, cells, points })
}

/// Fails if anything did not agree.
fn complain(results: &Results) -> Result<()> {
    let complaints = results.attempt().complaints;
    let complaints: Vec<String> =
        complaints.iter().map(|(query, how)| format!("{query}: {how}")).collect();
    if !complaints.is_empty() {
        bail!("the model and the real services do not agree:\n{}", complaints.join("\n"));
    }
    let (cells, points) = (results.cells.len(), results.points.len());
    println!("The model agrees with the real services in {cells} cells and {points} points.");
    Ok(())
}

/// Runs one link, and compares it with the model.
async fn one(query: &str) -> Result<()> {
    let resolved = claims::read(query)?;
    let sandbox = Sandbox::new()?;
    let servers = async || {
        let servers = Servers::start(&sandbox, Needs::of(&resolved)).await?;
        Ok(Shared::new(servers.into()))
    };
    let observed = run::run(&sandbox, resolved, "lock", servers).await?;
    println!("{}", text::log_text(&Run::from_trace(&resolved, observed.trace.clone())).trim_end());
    let complaints =
        compare::compare(&crate::prediction::predicted_trace(resolved.setup()), &observed)
            .complaints();
    if !complaints.is_empty() {
        bail!("the model has it otherwise:\n{}", complaints.join("\n"));
    }
    println!("The model agrees.");
    Ok(())
}

/// Where the results are kept.
fn kept() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../conformance/results.json")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_saved_results_are_about_the_present_model() {
        let results = read().expect("there are results");
        let cells = cells::all();
        assert_eq!(results.cells.len(), cells.len());
        for (kept, cell) in results.cells.iter().zip(cells) {
            let model = crate::prediction::predicted_trace(cell.run().setup());
            let outcome = &model.outcome;
            assert_eq!(kept.query, cell.run().print());
            assert_eq!(
                (kept.stored.as_str(), kept.headline.as_str()),
                (text::stored_name(outcome.stored).as_str(), outcome.class().word()),
                "{}",
                kept.query
            );
            for length in lengths::lengths(&model, &model) {
                let known = kept.lengths.iter().find(|known| known.what == length.what);
                let model = known.map(|known| u128::from(known.model));
                assert_eq!(model, length.model.map(|length| length.as_millis()), "{}", kept.query);
            }
        }
    }
}
