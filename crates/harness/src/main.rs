//! Compares the simulator's model with real lock services.
//!
//! Run it with `cargo xtask conformance`, which installs the services first.

#![allow(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "only the simulator has to avoid the system clock and the network"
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

/// Compare the model with real lock services.
#[derive(Parser)]
#[command(bin_name = "cargo xtask conformance")]
struct Arguments {
    #[command(subcommand)]
    command: Option<Command>,
}

#[derive(Subcommand)]
enum Command {
    /// Run each service and scenario once with short leases, and verify all claims (the default).
    Sample,
    /// Run the full matrix three times, verify all claims, and add the results to results.json.
    All,
    /// Verify only the matching claims, and add the results to results.json.
    Claims {
        /// Text that the claim must contain.
        text: String,
    },
    /// Run the example clients of real libraries, and add the results to clients.json.
    Clients(black_box::cases::CaseSelection),
    /// Run real libraries with random settings and faults, and report where the model is wrong.
    Fuzz(black_box::campaign::CampaignOptions),
    /// Run the link of a miss again with its real library, and print both histories.
    Replay {
        /// A simulator URL or its query string. It must select a library.
        link: String,
    },
    /// Judge the saved histories of a campaign again, with the current model.
    Judge {
        /// A file that `fuzz` has written.
        file: PathBuf,
    },
    /// Run one simulator query on real servers, and compare the result with the model.
    Run {
        /// The query string of a simulator URL (the part after the question mark).
        query: String,
        /// Repeat the run this many times, and count how many runs match the model.
        #[arg(long)]
        repeat: Option<u32>,
    },
    #[command(hide = true, name = sandbox::JANITOR_SUBCOMMAND)]
    Janitor { folder: PathBuf },
    #[command(hide = true, name = run::CLIENT_SUBCOMMAND)]
    Client { number: String, config: String },
}

/// The number of times that the `all` subcommand runs each test configuration.
const RUNS_PER_CELL: u32 = 3;

fn main() -> ExitCode {
    let result = match Arguments::parse().command.unwrap_or(Command::Sample) {
        Command::Sample => block_on(run_sample()),
        Command::Claims { text } => block_on(run_claims(&text)),
        Command::Clients(selection) => block_on(black_box::cases::run(selection)),
        Command::Fuzz(options) => block_on(black_box::campaign::fuzz(options)),
        Command::Replay { link } => block_on(black_box::campaign::replay(&link)),
        Command::Judge { file } => black_box::campaign::judge(file),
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

/// Runs the whole conformance matrix and saves the results. The results of earlier attempts are
/// kept, so running it again cannot hide a mismatch.
async fn run_full_matrix() -> Result<()> {
    let earlier_attempts = load_results()?.attempts();
    let results =
        MatrixResults { earlier_attempts, ..compare_all(&cells::all(), RUNS_PER_CELL).await? };
    save_results(&results)?;
    ensure_agreement(&results)
}

/// Verifies the claims that contain `text` and saves the results. Earlier results for the same
/// claims are kept.
async fn run_claims(text: &str) -> Result<()> {
    let mut results = load_results()?;
    let verified = claims::verify_all(&Sandbox::new()?, &results.versions, text).await?;
    ensure!(!verified.is_empty(), "no claim contains “{text}”");
    let agreed = verified.iter().all(|claim| claim.agreed);
    results.claims.extend(verified);
    save_results(&results)?;
    ensure!(agreed, "some claims do not match the real servers");
    Ok(())
}

fn save_results(results: &MatrixResults) -> Result<()> {
    let text = serde_json::to_string_pretty(results)? + "\n";
    fs::write(results_path(), text).context("failed to write results.json")?;
    println!("Explain any mismatches in results.json, then run `cargo xtask codegen`.");
    Ok(())
}

async fn run_repeatedly(query: &str, times: u32) -> Result<()> {
    let query = claims::parse_query(query)?;
    let Tally { runs, outcome, timing } =
        Tally::of(&matrix::run_all(&Sandbox::new()?, &[query], times).await);
    println!("Of {runs} runs, {outcome} match the model's outcome and {timing} match its timing.");
    ensure!(outcome == runs && timing == runs, "some runs do not match the model");
    Ok(())
}

fn load_results() -> Result<MatrixResults> {
    let results = fs::read_to_string(results_path()).context("failed to read results.json")?;
    serde_json::from_str(&results).context("failed to parse results.json")
}

/// Runs the given test configurations and all claims on real servers, and compares the results with
/// the model.
async fn compare_all(cells: &[cells::Cell], repeat: u32) -> Result<MatrixResults> {
    let sandbox = Sandbox::new()?;
    let mut versions = BTreeMap::new();
    for service in cells::services() {
        let version = servers::version(&sandbox, service).await?;
        println!("{} {version}", text::service_name(service));
        versions.insert(service.keyword().to_owned(), version);
    }
    let claims = claims::verify_all(&sandbox, &versions, "").await?;
    let queries: Vec<Resolved> = cells.iter().map(|cell| cell.resolve()).collect();
    let cells = matrix::run_all(&sandbox, &queries, repeat).await;
    let date = jiff::Zoned::now().date().to_string();
    Ok(MatrixResults {
        date,
        explanation: String::new(),
        earlier_attempts: Vec::new(),
        versions,
        cells,
        claims,
    })
}

/// Fails if the latest attempt has any mismatch.
fn ensure_agreement(results: &MatrixResults) -> Result<()> {
    let mismatches = results.latest_attempt().mismatches;
    let mismatches: Vec<String> =
        mismatches.iter().map(|(query, details)| format!("{query}: {details}")).collect();
    if !mismatches.is_empty() {
        bail!("the model does not match the real services:\n{}", mismatches.join("\n"));
    }
    let (cells, claims) = (results.cells.len(), results.claims.len());
    println!("The model matches the real services in {cells} cells and {claims} claims.");
    Ok(())
}

/// Runs one query on real servers, and compares the result with the model.
async fn run_query(query: &str) -> Result<()> {
    let resolved = claims::parse_query(query)?;
    let sandbox = Sandbox::new()?;
    let servers = async || {
        let servers = Servers::start(&sandbox, ServerSpec::of(&resolved)).await?;
        Ok(ServersHandle::new(servers.into()))
    };
    let observed = run::run(&sandbox, resolved, "lock", servers).await?;
    println!("{}", text::log_text(&Run::from_trace(&resolved, observed.trace.clone())).trim_end());
    let mismatches =
        compare::compare(&crate::prediction::predicted_trace(resolved.setup()), &observed)
            .describe_differences();
    if !mismatches.is_empty() {
        bail!("the run does not match the model:\n{}", mismatches.join("\n"));
    }
    println!("The run matches the model.");
    Ok(())
}

fn results_path() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../conformance/results.json")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn saved_results_match_current_model() {
        let results = load_results().expect("results.json should load");
        let cells = cells::all();
        assert_eq!(results.cells.len(), cells.len());
        for (saved, cell) in results.cells.iter().zip(cells) {
            let model = crate::prediction::predicted_trace(cell.resolve().setup());
            let outcome = &model.outcome;
            assert_eq!(saved.query, cell.resolve().print());
            assert_eq!(
                (saved.stored.as_str(), saved.headline.as_str()),
                (text::stored_value_name(outcome.stored).as_str(), outcome.class().keyword()),
                "{}",
                saved.query
            );
            for duration in durations::compare_durations(&model, &model) {
                let recorded =
                    saved.durations.iter().find(|recorded| recorded.label == duration.label);
                let model = recorded.map(|recorded| u128::from(recorded.model));
                assert_eq!(
                    model,
                    duration.model.map(|duration| duration.as_millis()),
                    "{}",
                    saved.query
                );
            }
        }
    }
}
