//! Runs the calibration cases. `clients.json` records them and all of their runs.

use std::sync::mpsc;
use std::{fs, thread};

use anyhow::{Context as _, Result, anyhow, ensure};
use locksim_conformance::clients::{self, Case, Measurement, Prediction, RUNS_PER_CASE, Timeline};
use locksim_conformance::plan;
use locksim_params::Keyword;
use locksim_params::library::LibrarySpec;

use crate::batch::{run_all, sources};

const RECORD_PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../conformance/clients.json");

/// The options that select which cases to run.
#[derive(clap::Args)]
pub struct CaseSelection {
    /// The libraries to run (default: all). `consul` and `postgres` select the test clients that
    /// use no lock library.
    clients: Vec<String>,
    /// Run only the cases that have too few recorded runs since their example client last changed.
    #[arg(long)]
    missing: bool,
    /// Run the first case of each client and storage check once, without recording the results.
    #[arg(long)]
    sample: bool,
    /// Run each case whose title, group or query contains TEXT once, without recording the results.
    #[arg(long, value_name = "TEXT", conflicts_with = "sample")]
    only: Option<String>,
    /// With --only, run each case three times and record the results.
    #[arg(long, requires = "only")]
    record: bool,
}

/// Runs the selected cases, and records each run as soon as it finishes.
///
/// # Errors
///
/// Fails if a run cannot start, or if it differs from the model and its case has no explanation.
pub async fn run(selection: CaseSelection) -> Result<()> {
    let record = load_record()?;
    let should_record = selection.record || (!selection.sample && selection.only.is_none());
    let mut chosen = Vec::new();
    for (index, case) in selection.select(&record)? {
        let hash = sources(case)?.hash();
        let count = if selection.missing {
            case.missing_runs(&hash)
        } else if should_record {
            RUNS_PER_CASE
        } else {
            1
        };
        chosen.extend((0..count).map(|round| (round, index, case.clone(), hash.clone())));
    }
    chosen.sort_by_key(|(round, ..)| *round);
    let cases: Vec<Case> = chosen.iter().map(|(_, _, case, _)| case.clone()).collect();

    // Compare runs with the model on a separate thread, because that is slow enough to disturb the
    // runs in progress.
    let (results, received) = mpsc::channel();
    let evaluator = thread::spawn(move || evaluate_runs(record, &received, should_record));
    let mut unstarted = 0;
    run_all(&cases, |position, observation| {
        let (_, index, case, hash) = &chosen[position];
        let observation = match observation {
            Ok(observation) => observation,
            Err(error) => {
                eprintln!("NOT STARTED {}: {error:#}", case.query);
                unstarted += 1;
                return Ok(());
            }
        };
        let workload = case.resolved().setup().workload.kind();
        let run = Measurement {
            date: jiff::ZonedDateTime::now().date().to_string(),
            versions: observation.versions,
            hash: Some(hash.clone()),
            messages: observation.messages,
            max_stall_ms: observation.max_stall_ms,
            stored: observation.history.as_ref().ok().and_then(|history| history.stored.clone()),
            tokens: observation.tokens,
            timeline: observation.history.map(|history| Timeline::of(workload, &history)),
        };
        results.send((*index, run)).context("failed to write clients.json")
    })
    .await?;

    drop(results);
    let unexplained = evaluator.join().map_err(|_| anyhow!("the evaluation thread panicked"))??;
    ensure!(unstarted == 0, "{unstarted} runs failed to start; retry them with --missing");
    ensure!(
        unexplained == 0,
        "{unexplained} runs differ from the model with no explanation in clients.json"
    );
    Ok(())
}

/// Loads the test cases from `clients.json`, and adds any that `plan::cases` generates but the file
/// lacks. For each library, generated cases come before cases that were added by hand.
fn load_record() -> Result<Vec<Case>> {
    let mut recorded: Vec<Case> =
        serde_json::from_slice(&fs::read(RECORD_PATH)?).context("failed to parse clients.json")?;
    let mut record = Vec::new();
    for library in LibrarySpec::all() {
        for case in plan::cases(library) {
            let old = recorded
                .iter()
                .position(|old| old.has_same_inputs(&case))
                .map(|index| recorded.remove(index));
            record.push(match old {
                Some(old) => Case { group: case.group, title: case.title, ..old },
                None => case,
            });
        }
        record.extend(
            recorded.extract_if(.., |case| case.resolved().params().library() == Some(library)),
        );
    }
    record.append(&mut recorded);
    Ok(record)
}

fn client_name(case: &Case) -> &'static str {
    let resolved = case.resolved();
    resolved
        .params()
        .library
        .map_or(resolved.setup().service.kind().keyword(), |library| library.keyword())
}

impl CaseSelection {
    /// Returns the cases to run, each with its index in `record`.
    fn select<'a>(&self, record: &'a [Case]) -> Result<Vec<(usize, &'a Case)>> {
        let mut known: Vec<_> = record.iter().map(client_name).collect();
        known.sort_unstable();
        known.dedup();
        for client in &self.clients {
            ensure!(
                known.contains(&client.as_str()),
                "unknown client “{client}”; expected one of {}",
                known.join(", ")
            );
        }

        let sample_key = |case: &Case| {
            let check = if case.has_storage { Some(case.resolved().setup().check) } else { None };
            (client_name(case), check)
        };
        let mut chosen: Vec<(usize, &Case)> = Vec::new();
        for (index, case) in record.iter().enumerate() {
            if !self.matches(case) {
                continue;
            }
            let is_already_sampled = self.sample
                && chosen.iter().any(|(_, other)| sample_key(other) == sample_key(case));
            if !is_already_sampled {
                chosen.push((index, case));
            }
        }
        Ok(chosen)
    }

    /// Returns whether `case` belongs to a selected client and contains the text of `--only`, if any.
    fn matches(&self, case: &Case) -> bool {
        let client = client_name(case);
        let is_client_selected =
            self.clients.is_empty() || self.clients.iter().any(|name| name == client);
        let mentions = |text: &String| {
            [&case.title, &case.group, &case.query].iter().any(|field| field.contains(text))
        };
        is_client_selected && self.only.as_ref().is_none_or(mentions)
    }
}

/// Compares each run with the model, and saves it if `should_record` is set. Returns the number of
/// runs with unexplained mismatches.
fn evaluate_runs(
    mut record: Vec<Case>,
    runs: &mpsc::Receiver<(usize, Measurement)>,
    should_record: bool,
) -> Result<usize> {
    let save = |record: &[Case]| {
        if should_record { fs::write(RECORD_PATH, clients::to_json(record)?) } else { Ok(()) }
    };
    save(&record)?;

    let mut unexplained = 0;
    for (index, run) in runs {
        let case = &mut record[index];
        let model = Prediction::of(case.resolved().setup(), case.seconds);
        let agrees = model.agrees_with(&run);
        println!("{} {}", if agrees { "matches" } else { "DIFFERS" }, case.query);
        if !agrees {
            println!("    {}, {}", case.group, case.title);
            for line in model.comparison_lines(&run) {
                println!("    {line}");
            }
        }
        for line in &run.messages {
            println!("    > {line}");
        }

        // Accept the case's explanation only if its recent runs also differed from the model.
        // Otherwise, an outdated explanation could hide a new mismatch.
        let is_known =
            case.runs.iter().rev().take(RUNS_PER_CASE).any(|recent| !model.agrees_with(recent));
        let is_explained = is_known && case.explanation.is_some();
        if !agrees && !is_explained {
            unexplained += 1;
        }

        case.runs.push(run);
        save(&record)?;
    }
    Ok(unexplained)
}
