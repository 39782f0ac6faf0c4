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
use build::{Build, Builds};
use futures::stream::{self, StreamExt as _};
use locksim_conformance::clients::{self, Case, Measurement, Prediction, REPEAT};
use locksim_conformance::plan;
use locksim_conformance::sources::Sources;
use locksim_params::Keyword;
use locksim_params::library::Library;
use run::Trial;
use tokio::sync::Semaphore;

use crate::sandbox::Sandbox;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
const RECORD: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../conformance/clients.json");

/// How many runs go on at once. Most of the time they wait.
const AT_ONCE: usize = 24;

/// How many of them start their programs at once. More would disturb the runs that go on.
const STARTING: usize = 2;

/// Which cases are run.
#[derive(clap::Args)]
pub struct Selection {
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
pub async fn run(selection: Selection) -> Result<()> {
    let (record, sandbox) = (record()?, &Sandbox::new()?);
    let is_kept = !selection.sample && selection.only.is_none();
    let (mut builds, mut chosen) = (Builds::default(), Vec::new());
    for (place, case) in selection.choose(&record)? {
        let sources = Sources::of(Path::new(ROOT), &crate::claims::read(&case.query)?)?;
        if !selection.missing || !case.is_run_with(&sources.hash()) {
            chosen.push((place, case.clone(), builds.provide(sandbox, &sources).await?));
        }
    }
    // Judging a run takes long enough to disturb the others.
    let (results, received) = mpsc::channel();
    let judge = thread::spawn(move || judge(record, &received, is_kept));
    let (starting, shared) = (&Semaphore::new(STARTING), &SharedServers::default());
    let measure = |(place, case, build): &(usize, Case, Build)| {
        let (place, case, build) = (*place, case.clone(), build.clone());
        async move {
            let turn = starting.acquire().await?;
            let trial = Trial::prepare(sandbox, shared, &case, &build).await;
            drop(turn);
            anyhow::Ok((place, trial.context(case.query.clone())?.measure().await))
        }
    };
    let rounds = 0..if is_kept { REPEAT } else { 1 };
    let mut runs =
        stream::iter(rounds.flat_map(|_| &chosen).map(measure)).buffer_unordered(AT_ONCE);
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
fn record() -> Result<Vec<Case>> {
    let mut known: Vec<Case> =
        serde_json::from_slice(&fs::read(RECORD)?).context("clients.json is not in order")?;
    let mut record = Vec::new();
    for library in Library::all() {
        for case in plan::cases(library) {
            let old =
                known.iter().position(|it| it.is_same(&case)).map(|place| known.remove(place));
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
        .map_or(resolved.setup().service.kind().word(), |library| library.word())
}

impl Selection {
    /// The cases to run, each with its place in the record.
    fn choose<'a>(&self, record: &'a [Case]) -> Result<Vec<(usize, &'a Case)>> {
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
fn judge(
    mut record: Vec<Case>,
    runs: &mpsc::Receiver<(usize, Measurement)>,
    keeps: bool,
) -> Result<usize> {
    let save =
        |record: &[Case]| if keeps { fs::write(RECORD, clients::print(record)?) } else { Ok(()) };
    save(&record)?;
    let mut unexplained = 0;
    for (place, run) in runs {
        let case = &mut record[place];
        let model = Prediction::of(case.resolved().setup(), case.seconds);
        let agrees = model.agrees_with(&run);
        println!("{} {}", if agrees { "agrees " } else { "DIFFERS" }, case.query);
        if !agrees {
            println!("    {}, {}", case.group, case.title);
            model.table(&run).iter().for_each(|line| println!("    {line}"));
        }
        run.messages.iter().for_each(|line| println!("    > {line}"));
        // An explanation of a difference that has been mended does not excuse a new one.
        let is_known = case.runs.iter().rev().take(REPEAT).any(|it| !model.agrees_with(it));
        unexplained += usize::from(!(agrees || is_known && case.explanation.is_some()));
        case.runs.push(run);
        save(&record)?;
    }
    Ok(unexplained)
}
