//! Runs a campaign of random faults, and replays its runs.

use std::fs;
use std::num::NonZero;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use locksim_conformance::campaign::{
    self, AllowedOutcomes, Campaign, CampaignRun, Judgment, MissKind, Verdict, draw_cases,
};
use locksim_conformance::clients::{Case, Prediction};
use locksim_conformance::history::{Action, Entry, History};
use locksim_model::{Duration, FaultKind};
use locksim_params::library::{LibraryId, LibrarySpec};
use locksim_params::{Keyword, extract_query};
use rayon::prelude::*;

use crate::batch::{PROJECT_ROOT, parse_query, run_all};
use crate::storage;

/// The options of a campaign.
#[derive(clap::Args)]
pub struct CampaignOptions {
    /// The seed from which the runs are drawn.
    #[arg(long)]
    seed: u64,
    /// The number of runs.
    #[arg(long)]
    runs: NonZero<usize>,
    /// Add the campaign to campaigns.json, whatever its result.
    #[arg(long)]
    publish: bool,
    /// The libraries to run (default: all that have an example client).
    #[arg(value_parser = parse_library)]
    libraries: Vec<LibraryId>,
}

fn parse_library(name: &str) -> Result<LibraryId, String> {
    let tested = || {
        LibrarySpec::all()
            .filter(|library| library.example_client().is_some())
            .map(|library| library.id)
    };
    tested().find(|id| id.keyword() == name).ok_or_else(|| {
        format!(
            "expected one of {}",
            tested().map(LibraryId::keyword).collect::<Vec<_>>().join(", ")
        )
    })
}

/// Draws and runs a campaign, saves all of its histories, and reports its misses.
///
/// # Errors
///
/// Fails if a client cannot be built, or if a run is an unsafe miss or exceeds a limit.
pub async fn fuzz(options: CampaignOptions) -> Result<()> {
    let libraries = if options.libraries.is_empty() { LibraryId::ALL } else { &options.libraries };
    let cases = draw_cases(options.seed, options.runs.get(), libraries);

    let mut finished = Vec::new();
    let mut max_stall_ms = 0;
    let elapsed = run_all(&cases, |index, observation| {
        let history = match observation {
            Ok(observation) => {
                max_stall_ms = observation.max_stall_ms.max(max_stall_ms);
                observation.history
            }
            Err(error) => Err(format!("{error:#}")),
        };
        finished.push((index, history));
        if finished.len().is_multiple_of(25) {
            println!("{} of {} runs have finished.", finished.len(), cases.len());
        }
        Ok(())
    })
    .await?;

    finished.sort_by_key(|(index, _)| *index);
    let campaign = Campaign {
        seed: options.seed,
        date: jiff::ZonedDateTime::now().date().to_string(),
        seconds: elapsed.as_secs(),
        max_stall_ms,
        comment: String::new(),
        causes: Default::default(),
        runs: finished
            .par_iter()
            .map(|(index, history)| CampaignRun::new(&cases[*index], history.clone()))
            .collect(),
    };

    let name = format!("target/campaigns/{}.json", options.seed);
    let path = Path::new(PROJECT_ROOT).join(&name);
    fs::create_dir_all(Path::new(PROJECT_ROOT).join("target/campaigns"))?;
    save(&path, std::slice::from_ref(&campaign))?;
    println!("All histories are in {name}.");
    if options.publish {
        let path = Path::new(PROJECT_ROOT).join("crates/conformance/campaigns.json");
        save(&path, &[load(&path)?, vec![campaign.clone().summarized()]].concat())?;
        println!(
            "Give each unsafe miss a cause in campaigns.json, then run `cargo xtask codegen`."
        );
    }
    report(&campaign)
}

/// Judges the histories in a file again with the current model, and reports the misses. The file is
/// not changed.
///
/// # Errors
///
/// Fails if the file cannot be read, or if a run is an unsafe miss or exceeds a limit.
pub fn judge(path: PathBuf) -> Result<()> {
    let mut campaign = load(&path)?.pop().context("the file contains no campaign")?;
    let judge_again = |run: &CampaignRun| {
        let history = run.result.as_ref().ok().and_then(|judgment| judgment.history.clone());
        let result = match history {
            Some(history) => Ok(Judgment::of(&run.resolved(), history)),
            None => run.result.clone(),
        };
        CampaignRun { result, ..run.clone() }
    };
    campaign.runs = campaign.runs.par_iter().map(judge_again).collect();
    report(&campaign)
}

/// Runs the example client for a link once, and prints its history next to the model's.
///
/// # Errors
///
/// Fails if there is no example code for the link, or if the run is a miss.
pub async fn replay(link: &str) -> Result<()> {
    let query = extract_query(link);
    let run = parse_query(query)?;
    ensure!(
        run.params().snippet().is_some(),
        "there is no example code for “{query}”; it needs a library and the settings of one of its variants"
    );

    let case =
        Case { has_storage: storage::is_required(run.setup()), ..Case::from_snippet("", "", run) };
    let mut result = None;
    run_all(std::slice::from_ref(&case), |_, observation| {
        result = Some(observation?);
        Ok(())
    })
    .await?;
    let observation = result.context("the run did not finish")?;
    print!("{}", observation.output);

    let history = observation.history.map_err(anyhow::Error::msg)?;
    let model =
        History::simulate(run.setup(), Duration::ZERO, Some(Duration::from_secs(case.seconds)));
    println!(
        "real history:  {}\nmodel, seed {}: {}",
        describe(&history),
        run.setup().seed,
        describe(&model)
    );
    if let Some(stored) = &history.stored {
        let predicted = Prediction::of(run.setup(), case.seconds);
        println!("stored value: real “{stored}”, model {}", predicted.format_stored_values());
        ensure!(predicted.allows_stored_value(stored), "the stored value differs from the model");
    }

    let allowed = AllowedOutcomes::of(run.setup(), history.duration_ms);
    let Judgment { verdict, real, exceeded_limit, .. } = Judgment::of(&run, history);
    println!("real:    {real}\nallowed: {allowed}");
    if let Some(limit) = exceeded_limit {
        println!("Limit exceeded: {limit}.");
    }
    ensure!(verdict == Verdict::Agrees, "the run is a miss ({verdict})");
    println!("The run agrees with the model.");
    Ok(())
}

/// Formats a history on one line. Of a client's consecutive writes or requests, only the first is
/// shown.
fn describe(history: &History) -> String {
    let mut entries = history.entries.clone();
    entries.dedup_by(|next, first| {
        (next.client, next.action) == (first.client, first.action)
            && matches!(next.action, Action::Writes | Action::Requests)
    });
    let format =
        |Entry { at_ms, client, action }| format!("{:.2} {client} {action:?}", at_ms as f64 / 1e3);
    entries.into_iter().map(format).collect::<Vec<_>>().join(", ")
}

fn report(campaign: &Campaign) -> Result<()> {
    for run in &campaign.runs {
        match &run.result {
            Err(error) => println!("not carried out: ?{}\n    {error}", run.query),
            Ok(judgment) if judgment.is_notable() => print_judgment(run, judgment),
            Ok(_) => {}
        }
    }

    let by_library =
        LibraryId::ALL.iter().map(|&id| (id.keyword(), campaign.score_for_library(id)));
    let by_fault =
        FaultKind::ALL.iter().map(|&kind| (kind.keyword(), campaign.score_for_fault(kind)));
    let total = campaign.score(|_| true);
    let totals = [("lost lock", campaign.score(|run| run.predicts_lost_lock)), ("all", total)];
    for (name, score) in by_library.chain(by_fault).chain(totals) {
        if score.judged() + score.failed > 0 {
            println!("{name:>14}: {score}");
        }
    }
    println!(
        "The runs took {} s, and the longest stall was {} ms.",
        campaign.seconds, campaign.max_stall_ms
    );
    println!("To run a link again: cargo xtask conformance replay '<link>'");

    let exceeding =
        campaign.judgments().filter(|(_, judgment)| judgment.exceeded_limit.is_some()).count();
    ensure!(total.judged() > 0, "no run could be carried out");
    ensure!(
        total.safety_misses + total.downtime_misses + exceeding == 0,
        "misses of safety: {}; misses of downtime: {}; runs that exceed a limit: {exceeding}",
        total.safety_misses,
        total.downtime_misses
    );
    Ok(())
}

/// Prints the verdict of a run, what happened in it, and what the model allows.
fn print_judgment(run: &CampaignRun, judgment: &Judgment) {
    println!("{}: ?{}\n    real:    {}", judgment.verdict, run.query, judgment.real);
    if judgment.miss_kind == Some(MissKind::Safety) {
        println!("    SAFETY:  the model rules out this overlap or late write");
    }
    if let Some(allowed) = &judgment.allowed {
        println!("    allowed: {allowed}");
    }
    if let Some(limit) = &judgment.exceeded_limit {
        println!("    LIMIT:   {limit}");
    }
    if let Some(history) = &judgment.history {
        println!("    history: {}", describe(history));
    }
}

fn load(path: &Path) -> Result<Vec<Campaign>> {
    let text = fs::read(path).with_context(|| format!("failed to read {}", path.display()))?;
    serde_json::from_slice(&text).with_context(|| format!("failed to parse {}", path.display()))
}

fn save(path: &Path, campaigns: &[Campaign]) -> Result<()> {
    fs::write(path, campaign::to_json(campaigns)?)
        .with_context(|| format!("failed to write {}", path.display()))
}
