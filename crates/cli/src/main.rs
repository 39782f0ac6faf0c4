//! The simulator on the command line.

#![expect(clippy::disallowed_methods, reason = "a search reports how long it took")]

mod check;
mod grade;

use std::collections::BTreeMap;
use std::error::Error;
use std::io::{self, ErrorKind, IsTerminal as _, Write as _};
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::{Args, Parser, ValueEnum};
use indicatif::ProgressBar;
use locksim_analysis::Run;
use locksim_model::limits::{DataLoss, Limit, Limits, OutageLimit};
use locksim_model::search::{Bounds, FaultKinds, Search, SearchResult};
use locksim_model::{FaultKind, Property, SearchTier};
use locksim_params::search::{parse_kinds, parse_max_faults, parse_property};
use locksim_params::{Keyword, Query, ResolvedQuery};
use locksim_view::diagram;
use locksim_view::diagram::{Diagram, Placement, Scene, Theme, export, svg_file};
use locksim_view::text::library::validation_error;
use locksim_view::text::limits::{ASSUMPTIONS, caveats, limit_rows};
use locksim_view::text::search::{SearchSummary, answer_label, describe_bounds, format_run_count};
use locksim_view::text::{format_exact, log_text, property_clause, run_summary};
use serde_json::json;

/// A search shows its progress once it has taken this long.
const PROGRESS_DELAY: Duration = Duration::from_millis(300);

const EXAMPLES: &str = "\
Examples:
  locksim run service=zookeeper storage=fencing
  locksim run 'https://your.host/locks/?pause=3' --format svg > run.svg
  locksim check library=redisson work=40 pause=12 protects=work
  locksim limits service=redis lease=60 work=40
  locksim search storage=fencing --faults 2
  locksim search service=redis --bad double --kinds failover,jump --format json";

/// Simulates a distributed lock, and finds out how it can fail.
#[derive(Parser)]
#[command(name = "locksim", version, after_help = EXAMPLES)]
enum Command {
    /// Print one run: how it ends, and its steps.
    #[command(after_help = EXAMPLES)]
    Run {
        #[command(flatten)]
        settings: Settings,
        /// What to print.
        #[arg(long, value_enum, default_value_t)]
        format: RunFormat,
    },
    /// Hold a lock against your needs, and propose settings. Fails unless yours can stay.
    #[command(after_help = EXAMPLES)]
    Check {
        #[command(flatten)]
        settings: Settings,
        /// What to print.
        #[arg(long, value_enum, default_value_t)]
        format: Format,
    },
    /// Print what a lock survives at the worst moment.
    #[command(after_help = EXAMPLES)]
    Limits {
        #[command(flatten)]
        settings: Settings,
        /// What to print.
        #[arg(long, value_enum, default_value_t)]
        format: Format,
    },
    /// Grade a class's solutions to the exercises. Fails unless everybody has solved them all.
    Grade {
        /// A text or CSV file with links. A name stands before its links, or above them.
        file: PathBuf,
        /// The numbers of the exercises that count, with commas between. The default is all.
        #[arg(long, value_delimiter = ',', value_parser = grade::parse_exercise_number)]
        exercises: Vec<u8>,
    },
    /// Add faults to a run, and find the smallest run that goes wrong.
    #[command(after_help = EXAMPLES)]
    Search {
        #[command(flatten)]
        settings: Settings,
        /// What to look for. The default is lost-update, or duplicate for a scheduled job.
        #[arg(long, value_parser = property_parser())]
        bad: Option<Property>,
        /// How many faults to add at most, from 0 to 4.
        #[arg(long, value_parser = parse_max_faults, default_value_t = Bounds::default().max_faults)]
        faults: u8,
        #[arg(long, help = kinds_help(), value_parser = |text: &str| parse_kinds(text, ','))]
        kinds: Option<FaultKinds>,
        /// How many states to visit at most. After that, the answer is incomplete.
        #[arg(long, default_value_t = Search::DEFAULT_BUDGET)]
        budget: u64,
        /// What to print.
        #[arg(long, value_enum, default_value_t)]
        format: Format,
    },
}

#[derive(Args)]
struct Settings {
    /// Settings as `key=value`, or a URL of the page. Omitted keys have their defaults.
    #[arg(value_name = "KEY=VALUE|URL")]
    arguments: Vec<String>,
}

impl Settings {
    /// Joins the arguments into one query string and parses it. Exits with a usage error if it is invalid.
    fn parse_with<T>(&self, parse: fn(&str) -> Result<T, String>) -> T {
        let queries: Vec<&str> = self.arguments.iter().map(|it| extract_query(it)).collect();
        parse(&queries.join("&")).unwrap_or_else(|message| {
            clap::Error::raw(
                clap::error::ErrorKind::ValueValidation,
                message
                    + "
",
            )
            .exit()
        })
    }

    fn query(&self) -> ResolvedQuery {
        self.parse_with(parse_query)
    }
}

#[derive(Clone, Copy, Default, ValueEnum)]
enum RunFormat {
    #[default]
    Text,
    Json,
    Svg,
    Png,
    Gif,
}

#[derive(Clone, Copy, Default, ValueEnum)]
enum Format {
    #[default]
    Text,
    Json,
}

/// The help for `--kinds`, from the table of faults.
fn kinds_help() -> String {
    let words = |frequency| {
        let kinds = FaultKind::ALL.iter().filter(|kind| kind.rules().search_tier == frequency);
        kinds.map(|kind| kind.keyword()).collect::<Vec<&str>>().join(",")
    };
    format!(
        "Which faults to add, or none. The default is {}. For missed, stuck and stepdown it has {} \
             too. There are also {}",
        words(SearchTier::Common),
        words(SearchTier::Liveness),
        words(SearchTier::Rare)
    )
}

fn main() -> ExitCode {
    let output = match Command::parse() {
        Command::Grade { file, exercises } => return grade::grade(&file, &exercises),
        Command::Check { settings, format } => {
            return check::check(&settings.parse_with(check::parse_query), format);
        }
        Command::Run { settings, format } => run(&settings.query(), format),
        Command::Limits { settings, format } => text_output(&limits(&settings.query(), format)),
        Command::Search { settings, bad, faults, kinds, budget, format } => {
            let query = settings.query();
            let bad = bad.unwrap_or(Property::worst_for(query.run().setup().workload.kind()));
            let kinds = kinds.unwrap_or(FaultKinds::default_for(bad));
            let bounds = Bounds { property: bad, max_faults: faults, kinds };
            text_output(&search(&query, bounds, budget, format))
        }
    };
    write_output(output)
}

fn write_output(output: Output) -> ExitCode {
    match output.map_err(io::Error::other).and_then(|bytes| io::stdout().write_all(&bytes)) {
        // A reader such as `head` closes the pipe when it has seen enough.
        Err(error) if error.kind() != ErrorKind::BrokenPipe => {
            eprintln!("error: cannot write the output: {error}");
            ExitCode::FAILURE
        }
        Ok(()) | Err(_) => ExitCode::SUCCESS,
    }
}

/// The query of a link, which can be a whole address.
fn extract_query(link: &str) -> &str {
    let link = link.trim().split('#').next().unwrap_or_default();
    match link.split_once('?') {
        Some((page, query)) if !page.contains('=') => query,
        None if link.contains("://") && !link.contains('=') => "",
        Some(_) | None => link,
    }
}

/// Reads the link of a run. The error names every mistake.
fn parse_query(text: &str) -> Result<ResolvedQuery, String> {
    let (query, notices) = Query::parse(text);
    if let Some(rule) = validation_error(query.run()) {
        eprintln!("notice: {rule}");
    }
    let (mistakes, others): (Vec<_>, Vec<_>) = notices.iter().partition(|it| it.is_error());
    others.iter().for_each(|notice| eprintln!("notice: {notice}"));
    let mistakes: Vec<String> = mistakes.iter().map(|notice| notice.message()).collect();
    if mistakes.is_empty() { Ok(query) } else { Err(mistakes.join("\n")) }
}

fn property_parser() -> impl TypedValueParser<Value = Property> {
    let values = Property::SEARCHABLE
        .iter()
        .map(|bad| PossibleValue::new(bad.keyword()).help(property_clause(*bad)));
    PossibleValuesParser::new(values).try_map(|word| parse_property(&word))
}

/// The bytes to print, or why there are none.
type Output = Result<Vec<u8>, Box<dyn Error + Send + Sync>>;

fn run(query: &ResolvedQuery, format: RunFormat) -> Output {
    let scene = Scene::of(query, Placement::Page);
    let Scene { run, verdict, .. } = &scene;
    let picture = || diagram::titled_diagram(&scene, query.view.quiz);
    match format {
        RunFormat::Text => {
            let (sentence, log) = (run_summary(run), log_text(run));
            text_output(&replace_nbsp(&format!(
                "{sentence}\n{} {}\n\n{log}",
                verdict.title, verdict.reason
            )))
        }
        RunFormat::Json => text_output(&export::json(&Run::of(query.run()), &query.print())),
        RunFormat::Svg => text_output(&svg_file(&picture(), Theme::Light)),
        RunFormat::Png | RunFormat::Gif if io::stdout().is_terminal() => {
            Err("a terminal cannot show this format. Add `> FILE`.".into())
        }
        RunFormat::Png => Ok(rasterize(&picture(), 2).encode_png()?),
        RunFormat::Gif => {
            let frames = diagram::animation_frames(&scene);
            let (first, _) = frames.first().ok_or("the story is empty")?;
            let mut gif = export::Gif::new(first.width as u16, first.height as u16)?;
            for (frame, milliseconds) in &frames {
                gif.add_frame(rasterize(frame, 1).data(), *milliseconds)?;
            }
            Ok(gif.finish()?)
        }
    }
}

fn rasterize(picture: &Diagram, scale: u32) -> resvg::tiny_skia::Pixmap {
    let size = (picture.width as u32 * scale, picture.height as u32 * scale);
    export::rasterize(&svg_file(picture, Theme::Light), size)
}

/// A text with one line break at its end.
fn text_output(text: &str) -> Output {
    Ok([text.trim_end(), "\n"].concat().into())
}

/// The page's no-break spaces would defeat `grep`.
fn replace_nbsp(text: &str) -> String {
    text.replace('\u{a0}', " ")
}

fn limits(query: &ResolvedQuery, format: Format) -> String {
    let lock = query.run().setup();
    let limits = Limits::of(lock);
    let link = |witness| query.run().query_for(&witness);
    match format {
        Format::Text => {
            let mut text = format!("Lease: {}\n", format_exact(limits.lease));
            for row in limit_rows(&limits, lock) {
                text += &format!("  {:<42}{}\n", row.question, row.answer);
                text.extend(
                    row.witness.and_then(link).map(|link| format!("    locksim run '{link}'\n")),
                );
            }
            let notes: Vec<&str> = [ASSUMPTIONS].into_iter().chain(caveats(lock)).collect();
            replace_nbsp(&format!("{text}\n{}", notes.join(" ")))
        }
        Format::Json => {
            let limit = |Limit { duration, witness }| match duration {
                Ok(length) => json!({ "us": length, "witness": link(witness) }),
                Err(why) => json!({ "us": null, "why": why, "witness": link(witness) }),
            };
            let (loss, OutageLimit { mode, limit: worst }) = (limits.loss, limits.worst_outage());
            let forms = limits.outages.iter().map(|it| (it.mode.keyword(), limit(it.limit)));
            let mut outage = limit(worst);
            outage["form"] = mode.keyword().into();
            outage["forms"] = json!(forms.collect::<BTreeMap<_, _>>());
            let json = json!({
                "query": query.print(),
                "pause": limit(limits.pause),
                "outage": outage,
                "takeover": limit(limits.failover),
                "loss": { "ruled_out": loss == DataLoss::RuledOut, "witness": loss.witness().and_then(link) },
            });
            format!("{json:#}")
        }
    }
}

fn search(query: &ResolvedQuery, bounds: Bounds, budget: u64, format: Format) -> String {
    let run = query.run();
    let start = Instant::now();
    let found =
        finish_with_progress(Search::from_space(run.search_space(bounds)).with_budget(budget));
    let counterexample = found.counterexample.and_then(|setup| run.query_for(&setup));
    match format {
        Format::Text => {
            let summary = SearchSummary::new(run, bounds, &found);
            let last =
                counterexample.map_or(summary.bounds, |query| format!("locksim run '{query}'"));
            replace_nbsp(&format!(
                "{}.\nCan it happen that {}?\n{}: {}\n\n{last}",
                summary.settings,
                property_clause(bounds.property),
                answer_label(summary.answer),
                summary.description
            ))
        }
        Format::Json => {
            let json = json!({
                "query": query.print(),
                "bad": bounds.property.keyword(),
                "answer": answer_label(found.answer()).to_lowercase(),
                "runs": found.runs,
                "states": found.states,
                "seconds": start.elapsed().as_secs_f64(),
                "bounds": describe_bounds(run, bounds),
                "counterexample": counterexample,
            });
            format!("{json:#}")
        }
    }
}

/// The spinner draws on standard error, and only if that is a terminal.
fn finish_with_progress(mut search: Search) -> SearchResult {
    let spinner = ProgressBar::new_spinner();
    while search.advance(100_000) {
        if spinner.elapsed() > PROGRESS_DELAY {
            let now = search.progress();
            let percent = now.fraction * 100.0;
            spinner.set_message(format!(
                "Fault {}: {percent:.0} %, {}",
                now.faults,
                format_run_count(now.runs)
            ));
        }
    }
    spinner.finish_and_clear();
    search.result()
}
