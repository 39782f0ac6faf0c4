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
mod durations;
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
use locksim_conformance::{MatrixResults, Tally};
use locksim_params::{Keyword, Resolved};
use locksim_view::text;
use run::ServersHandle;
use sandbox::Sandbox;
use servers::{ServerSpec, Servers};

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
    Clients(black_box::CaseSelection),
    /// Run one link of the page, and compare it with the model.
    Run {
        /// The text after the question mark.
        query: String,
        /// Run it this often, and count how often it agrees.
        #[arg(long)]
        repeat: Option<u32>,
    },
    #[command(hide = true, name = sandbox::JANITOR_SUBCOMMAND)]
    Janitor { folder: PathBuf },
    #[command(hide = true, name = run::CLIENT_SUBCOMMAND)]
    Client { number: String, config: String },
}

/// How often `all` runs each cell.
const RUNS_PER_CELL: u32 = 3;

fn main() -> ExitCode {
    let result = match Arguments::parse().command.unwrap_or(Command::Sample) {
        Command::Sample => block_on(run_sample()),
        Command::Points { text } => block_on(run_claims(&text)),
        Command::Clients(selection) => block_on(black_box::run(selection)),
        Command::All => block_on(run_full_matrix()),
        Command::Run { query, repeat: None } => block_on(run_query(&query)),
        Command::Run { query, repeat: Some(times) } => block_on(run_repeatedly(&query, times)),
        Command::Janitor { folder } => sandbox::run_janitor(&folder),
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

fn block_on(work: impl Future<Output = Result<()>>) -> Result<()> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(work)
}

async fn run_sample() -> Result<()> {
    let results = compare_all(&cells::sample(), 1).await?;
    ensure_agreement(&results)
}

/// Earlier attempts stay on record, so a difference cannot be run away.
async fn run_full_matrix() -> Result<()> {
    let earlier_attempts = load_results()?.attempts();
    let results =
        MatrixResults { earlier_attempts, ..compare_all(&cells::all(), RUNS_PER_CELL).await? };
    save_results(&results)?;
    ensure_agreement(&results)
}

/// Earlier results of the same points stay on record too.
async fn run_claims(text: &str) -> Result<()> {
    let mut results = load_results()?;
    let tried = claims::verify_all(&Sandbox::new()?, &results.versions, text).await?;
    ensure!(!tried.is_empty(), "no point has “{text}” in its sentence");
    let agreed = tried.iter().all(|point| point.agreed);
    results.claims.extend(tried);
    save_results(&results)?;
    ensure!(agreed, "some points differ");
    Ok(())
}

fn save_results(results: &MatrixResults) -> Result<()> {
    let text = serde_json::to_string_pretty(results)? + "\n";
    fs::write(results_path(), text).context("the results cannot be written")?;
    println!("Explain any difference in results.json, then run `cargo xtask codegen`.");
    Ok(())
}

async fn run_repeatedly(query: &str, times: u32) -> Result<()> {
    let query = claims::parse_query(query)?;
    let Tally { runs, outcome, timing } =
        Tally::of(&matrix::run_all(&Sandbox::new()?, &[query], times).await);
    println!("Of {runs} runs, {outcome} have the model's outcome, and {timing} its timing.");
    ensure!(outcome == runs && timing == runs, "some runs differ");
    Ok(())
}

/// Reads the saved results.
fn load_results() -> Result<MatrixResults> {
    let results = fs::read_to_string(results_path()).context("the results cannot be read")?;
    serde_json::from_str(&results).context("the results are not in order")
}

/// Runs cells and points on real servers, and compares them with the model.
async fn compare_all(cells: &[cells::Cell], repeat: u32) -> Result<MatrixResults> {
    let sandbox = Sandbox::new()?;
    let mut versions = BTreeMap::new();
    for service in cells::services() {
        let version = servers::version(&sandbox, service).await?;
        println!("{} {version}", text::service_name(service));
        versions.insert(service.keyword().to_owned(), version);
    }
    let points = claims::verify_all(&sandbox, &versions, "").await?;
    let queries: Vec<Resolved> = cells.iter().map(|cell| cell.resolve()).collect();
    let cells = matrix::run_all(&sandbox, &queries, repeat).await;
    let date = jiff::Zoned::now().date().to_string();
    Ok(MatrixResults {
        date,
        explanation: String::new(),
        earlier_attempts: Vec::new(),
        versions,
        cells,
        claims: points,
    })
}

/// Fails if anything did not agree.
fn ensure_agreement(results: &MatrixResults) -> Result<()> {
    let complaints = results.latest_attempt().mismatches;
    let complaints: Vec<String> =
        complaints.iter().map(|(query, how)| format!("{query}: {how}")).collect();
    if !complaints.is_empty() {
        bail!("the model and the real services do not agree:\n{}", complaints.join("\n"));
    }
    let (cells, points) = (results.cells.len(), results.claims.len());
    println!("The model agrees with the real services in {cells} cells and {points} points.");
    Ok(())
}

/// Runs one link, and compares it with the model.
async fn run_query(query: &str) -> Result<()> {
    let resolved = claims::parse_query(query)?;
    let sandbox = Sandbox::new()?;
    let servers = async || {
        let servers = Servers::start(&sandbox, ServerSpec::of(&resolved)).await?;
        Ok(ServersHandle::new(servers.into()))
    };
    let observed = run::run(&sandbox, resolved, "lock", servers).await?;
    println!("{}", text::log_text(&Run::from_trace(&resolved, observed.trace.clone())).trim_end());
    let complaints =
        compare::compare(&crate::prediction::predicted_trace(resolved.setup()), &observed)
            .describe_differences();
    if !complaints.is_empty() {
        bail!("the model has it otherwise:\n{}", complaints.join("\n"));
    }
    println!("The model agrees.");
    Ok(())
}

/// Where the results are kept.
fn results_path() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../conformance/results.json")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_saved_results_are_about_the_present_model() {
        let results = load_results().expect("there are results");
        let cells = cells::all();
        assert_eq!(results.cells.len(), cells.len());
        for (kept, cell) in results.cells.iter().zip(cells) {
            let model = crate::prediction::predicted_trace(cell.resolve().setup());
            let outcome = &model.outcome;
            assert_eq!(kept.query, cell.resolve().print());
            assert_eq!(
                (kept.stored.as_str(), kept.headline.as_str()),
                (text::stored_value_name(outcome.stored).as_str(), outcome.class().keyword()),
                "{}",
                kept.query
            );
            for length in durations::compare_durations(&model, &model) {
                let known = kept.durations.iter().find(|known| known.label == length.label);
                let model = known.map(|known| u128::from(known.model));
                assert_eq!(model, length.model.map(|length| length.as_millis()), "{}", kept.query);
            }
        }
    }
}
