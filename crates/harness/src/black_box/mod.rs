//! Runs with client programs that the harness sees only from outside. `clients.json` has the
//! cases, and all their runs.

mod backend;
mod build;
mod process;
mod run;
mod schedule;

use std::path::Path;
use std::sync::mpsc;
use std::{fs, thread};

use anyhow::{Context as _, Result, anyhow, ensure};
use backend::SharedServers;
use build::{Build, BuildCache};
use futures::stream::{self, StreamExt as _};
use locksim_conformance::clients::{self, Case, Measurement, Prediction, RUNS_PER_CASE};
use locksim_conformance::plan;
use locksim_conformance::sources::ClientSources;
use locksim_params::Keyword;
use locksim_params::library::LibrarySpec;
use run::Trial;
use tokio::sync::Semaphore;

use crate::sandbox::Sandbox;

const PROJECT_ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
const RECORD_PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../conformance/clients.json");

/// How many runs go on at once. Most of the time they wait.
const MAX_CONCURRENT_RUNS: usize = 24;

/// How many of them start their programs at once. More would disturb the runs that go on.
const MAX_CONCURRENT_STARTS: usize = 2;

/// Which cases are run.
#[derive(clap::Args)]
pub struct CaseSelection {
    /// Only these libraries, or our own scripts for `consul` and `postgres`.
    clients: Vec<String>,
    /// Only the cases that lack runs with their present program.
    #[arg(long)]
    missing: bool,
    /// Run only the first case of each client, once, and leave the record alone.
    #[arg(long)]
    sample: bool,
    /// Run each case whose title, group or link has this text, once, and leave the record alone.
    #[arg(long, value_name = "TEXT", conflicts_with = "sample")]
    only: Option<String>,
}

/// Runs cases, and adds each run to the record as soon as it ends.
///
/// # Errors
///
/// If a program does not start, or a run differs from the model in a case without an explanation.
pub async fn run(selection: CaseSelection) -> Result<()> {
    let (record, sandbox) = (load_record()?, &Sandbox::new()?);
    let is_kept = !selection.sample && selection.only.is_none();
    let (mut builds, mut chosen) = (BuildCache::default(), Vec::new());
    for (place, case) in selection.select(&record)? {
        let sources =
            ClientSources::of(Path::new(PROJECT_ROOT), &crate::claims::parse_query(&case.query)?)?;
        if !selection.missing || !case.has_enough_runs(&sources.hash()) {
            chosen.push((place, case.clone(), builds.get_or_build(sandbox, &sources).await?));
        }
    }
    // Judging a run takes long enough to disturb the others.
    let (results, received) = mpsc::channel();
    let judge = thread::spawn(move || evaluate_runs(record, &received, is_kept));
    let (starting, shared) = (&Semaphore::new(MAX_CONCURRENT_STARTS), &SharedServers::default());
    let measure = |(place, case, build): &(usize, Case, Build)| {
        let (place, case, build) = (*place, case.clone(), build.clone());
        async move {
            let turn = starting.acquire().await?;
            let trial = Trial::prepare(sandbox, shared, &case, &build).await;
            drop(turn);
            anyhow::Ok((place, trial.context(case.query.clone())?.measure().await))
        }
    };
    let rounds = 0..if is_kept { RUNS_PER_CASE } else { 1 };
    let mut runs = stream::iter(rounds.flat_map(|_| &chosen).map(measure))
        .buffer_unordered(MAX_CONCURRENT_RUNS);
    let mut unstarted = 0;
    while let Some(run) = runs.next().await {
        match run {
            Ok(run) => results.send(run).context("the record cannot be written")?,
            Err(error) => {
                eprintln!("NOT STARTED {error:#}");
                unstarted += 1;
            }
        }
    }
    drop(results);
    let unexplained = judge.join().map_err(|_| anyhow!("the judge has failed"))??;
    ensure!(unstarted == 0, "{unstarted} runs did not start; --missing runs their cases again");
    ensure!(unexplained == 0, "{unexplained} runs differ, and clients.json does not explain why");
    Ok(())
}

/// The record, with the present cases of each library first. Those that were added by hand follow.
fn load_record() -> Result<Vec<Case>> {
    let mut known: Vec<Case> =
        serde_json::from_slice(&fs::read(RECORD_PATH)?).context("clients.json is not in order")?;
    let mut record = Vec::new();
    for library in LibrarySpec::all() {
        for case in plan::cases(library) {
            let old = known
                .iter()
                .position(|it| it.has_same_inputs(&case))
                .map(|place| known.remove(place));
            record.push(match old {
                Some(old) => Case { group: case.group, title: case.title, ..old },
                None => case,
            });
        }
        record.extend(known.extract_if(.., |it| it.resolved().params().library() == Some(library)));
    }
    record.append(&mut known);
    Ok(record)
}

fn client_of(case: &Case) -> &'static str {
    let resolved = case.resolved();
    resolved
        .params()
        .library
        .map_or(resolved.setup().service.kind().keyword(), |library| library.keyword())
}

impl CaseSelection {
    /// The cases to run, each with its place in the record.
    fn select<'a>(&self, record: &'a [Case]) -> Result<Vec<(usize, &'a Case)>> {
        let mut known: Vec<_> = record.iter().map(client_of).collect();
        known.sort_unstable();
        known.dedup();
        for client in &self.clients {
            ensure!(known.contains(&client.as_str()), "“{client}” is none of {}", known.join(", "));
        }
        let mut chosen: Vec<(usize, &Case)> = Vec::new();
        for (place, case) in record.iter().enumerate() {
            let client = client_of(case);
            let has = |text: &String| {
                [&case.title, &case.group, &case.query].iter().any(|it| it.contains(text))
            };
            let is_wanted = (self.clients.is_empty() || self.clients.iter().any(|it| it == client))
                && self.only.iter().all(has)
                && !(self.sample && chosen.iter().any(|(_, it)| client_of(it) == client));
            chosen.extend(is_wanted.then_some((place, case)));
        }
        // Long runs come first, so that none is left to wait for at the end.
        chosen.sort_by_key(|(_, case)| std::cmp::Reverse(case.seconds));
        Ok(chosen)
    }
}

/// Compares each run with the model, and keeps it. Returns how many differ without an explanation.
fn evaluate_runs(
    mut record: Vec<Case>,
    runs: &mpsc::Receiver<(usize, Measurement)>,
    keeps: bool,
) -> Result<usize> {
    let save = |record: &[Case]| {
        if keeps { fs::write(RECORD_PATH, clients::to_json(record)?) } else { Ok(()) }
    };
    save(&record)?;
    let mut unexplained = 0;
    for (place, run) in runs {
        let case = &mut record[place];
        let model = Prediction::of(case.resolved().setup(), case.seconds);
        let agrees = model.agrees_with(&run);
        println!("{} {}", if agrees { "agrees " } else { "DIFFERS" }, case.query);
        if !agrees {
            println!("    {}, {}", case.group, case.title);
            model.comparison_lines(&run).iter().for_each(|line| println!("    {line}"));
        }
        run.messages.iter().for_each(|line| println!("    > {line}"));
        // An explanation of a difference that has been mended does not excuse a new one.
        let is_known = case.runs.iter().rev().take(RUNS_PER_CASE).any(|it| !model.agrees_with(it));
        unexplained += usize::from(!(agrees || is_known && case.explanation.is_some()));
        case.runs.push(run);
        save(&record)?;
    }
    Ok(unexplained)
}
