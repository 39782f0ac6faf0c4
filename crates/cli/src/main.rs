//! The command-line interface of the simulator.

#![expect(clippy::disallowed_methods, reason = "a search reports how long it took")]

mod check;
mod grade;
mod input;
mod limits;
mod output;
mod parallel;
mod progress;

use std::io::{self, IsTerminal as _};
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Instant;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::{Args, Parser, ValueEnum};
use locksim_analysis::Run;
use locksim_model::fault::SearchTier;
use locksim_model::search::{Bounds, FaultKinds, Search};
use locksim_model::{FaultKind, Property};
use locksim_params::search::{parse_kinds, parse_max_faults, parse_property};
use locksim_params::{KEYS, Keyword, Query, ResolvedQuery, extract_query, percent_encode, schema};
use locksim_view::course::Exercise;
use locksim_view::diagram;
use locksim_view::diagram::{Diagram, Placement, Scene, Theme, svg_file};
use locksim_view::export;
use locksim_view::text::library::validation_error;
use locksim_view::text::search::{SearchSummary, answer_label, describe_bounds};
use locksim_view::text::{log_text, property_clause, run_summary};
use serde_json::json;

use crate::limits::RealLimits;
use crate::output::{
    Output, exit_with, print_message, replace_nbsp, svg_output, text_output, write_output,
};

const EXAMPLES: &str = "\
Examples:
  locksim run service=zookeeper storage=fencing
  locksim run 'https://your.host/locks/?pause=3' --format svg > run.svg
  locksim check .
  locksim check src/SyncJob.java work=45s
  locksim check library=redisson lease=10s renew=off work=25s
  locksim limits service=redis lease=60 work=40
  locksim search storage=fencing --faults 2
  locksim search service=redis --bad double --kinds failover,jump --format json";

/// Simulate a distributed lock and find out how it can fail.
#[derive(Parser)]
#[command(name = "locksim", version, after_help = EXAMPLES)]
enum Command {
    /// Simulate one run and print its outcome and steps.
    #[command(after_help = EXAMPLES)]
    Run {
        #[command(flatten)]
        settings: Settings,
        /// Output format.
        #[arg(long, value_enum, default_value_t)]
        format: RunFormat,
    },
    /// Check lock settings against your requirements.
    ///
    /// Finds the locks in source or configuration files, says where they break, and proposes
    /// durations. A comment above a lock states its requirements: `// locksim: work=45s wait=2m`.
    /// Exits with status 1 if there are errors, or else with 2 if the input is invalid, has no lock,
    /// or states a requirement that could not be checked or is met only with a guessed setting.
    #[command(after_help = EXAMPLES)]
    Check(check::CheckArgs),
    /// Print a lock’s worst-case pause tolerance, outage tolerance and failover time.
    #[command(after_help = EXAMPLES)]
    Limits {
        #[command(flatten)]
        settings: Settings,
        /// Output format.
        #[arg(long, value_enum, default_value_t)]
        format: Format,
    },
    /// Grade students’ solutions to the exercises.
    ///
    /// Exits with status 1 unless every student has solved all assigned exercises.
    Grade {
        /// A CSV file with a header, or a text file in which each line has a student’s name and
        /// then their links.
        file: PathBuf,
        /// Comma-separated numbers of the assigned exercises. Defaults to all exercises.
        #[arg(long, value_delimiter = ',', value_parser = grade::parse_exercise_number)]
        exercises: Vec<u8>,
    },
    /// Inject faults into a run and find the smallest counterexample.
    #[command(after_help = EXAMPLES)]
    Search {
        #[command(flatten)]
        settings: Settings,
        /// The violation to search for. Defaults to lost-update, or to duplicate for a scheduled
        /// job.
        #[arg(long, value_parser = property_parser())]
        bad: Option<Property>,
        /// Maximum number of faults to inject, from 0 to 4.
        #[arg(long, value_parser = parse_max_faults, default_value_t = Bounds::default().max_faults)]
        faults: u8,
        #[arg(long, help = kinds_help(), value_parser = |text: &str| parse_kinds(text, ','))]
        kinds: Option<FaultKinds>,
        /// Maximum number of states to visit. If the search exceeds it, the result is incomplete.
        #[arg(long, default_value_t = Search::DEFAULT_BUDGET)]
        budget: u64,
        /// Output format.
        #[arg(long, value_enum, default_value_t)]
        format: Format,
    },
}

#[derive(Args)]
struct Settings {
    /// Settings as `key=value` pairs, or a simulator URL. Omitted settings use their defaults.
    #[arg(value_name = "KEY=VALUE|URL")]
    arguments: Vec<String>,
}

impl Settings {
    /// Joins the arguments into one query string and parses it. Exits with a usage error if the
    /// query is invalid.
    fn query(&self) -> ResolvedQuery {
        let queries: Vec<String> =
            self.arguments.iter().map(|argument| query_of(argument)).collect();
        parse_query(&queries.join("&")).unwrap_or_else(|message| {
            exit_with(&clap::Error::raw(clap::error::ErrorKind::ValueValidation, message))
        })
    }
}

/// Returns the query string of one argument. One with a space or a `#` is typed unless it is a URL, so
/// only an `&` before a key ends a setting in it.
fn query_of(argument: &str) -> String {
    let is_url = argument.split('=').next().is_some_and(|start| start.contains('?'));
    if is_url || !argument.contains([' ', '#']) {
        return setting_of(argument);
    }
    let is_key = |name: &str| {
        [schema::COMPARE, schema::FENCING_ALIAS].contains(&name)
            || KEYS.iter().any(|key| key.name == name)
    };
    let mut settings = Vec::<String>::new();
    for part in argument.split('&') {
        let starts_setting = part.split_once('=').is_some_and(|(name, _)| is_key(name));
        match settings.last_mut() {
            Some(setting) if !starts_setting => setting.extend(["&", part]),
            Some(_) | None => settings.push(part.into()),
        }
    }
    settings.iter().map(|setting| setting_of(setting)).collect::<Vec<String>>().join("&")
}

/// Returns a setting or a URL as a query string. An author's text with a space or a `#` cannot be
/// one, and is taken as it is.
fn setting_of(argument: &str) -> String {
    let is_text = |name: &str| KEYS.iter().any(|key| key.name == name && key.kind.is_text());
    match argument.split_once('=') {
        Some((name, text)) if is_text(name) && text.contains([' ', '#']) => {
            [name, "=", &percent_encode(text)].concat()
        }
        Some(_) | None => extract_query(argument).into(),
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

/// Builds the help text for `--kinds`, which lists every kind of fault.
fn kinds_help() -> String {
    let keywords = |tier| {
        let kinds = FaultKind::ALL.iter().filter(|kind| kind.rules().search_tier == tier);
        kinds.map(|kind| kind.keyword()).collect::<Vec<&str>>().join(",")
    };
    format!(
        "Comma-separated fault kinds to inject, or none. Defaults to {}. Searches for missed, \
         stuck and stepdown also include {}. The other kinds are {}",
        keywords(SearchTier::Common),
        keywords(SearchTier::Liveness),
        keywords(SearchTier::Rare)
    )
}

fn main() -> ExitCode {
    let output = match Command::try_parse().unwrap_or_else(|error| exit_with(&error)) {
        Command::Grade { file, exercises } => return grade::grade(&file, &exercises),
        Command::Check(args) => return check::check(&args),
        Command::Run { settings, format } => run(&settings.query(), format),
        Command::Limits { settings, format } => text_output(&limits(&settings.query(), format)),
        Command::Search { settings, bad, faults, kinds, budget, format } => {
            let query = settings.query();
            let property = bad.unwrap_or(Property::worst_for(query.run().setup().workload.kind()));
            let kinds = kinds.unwrap_or(FaultKinds::default_for(property));
            let bounds = Bounds { property, max_faults: faults, kinds };
            text_output(&search(&query, bounds, budget, format))
        }
    };
    write_output(output)
}

/// Parses the query string of a run and prints any non-fatal notices to stderr. The error lists
/// every problem, one per line.
fn parse_query(text: &str) -> Result<ResolvedQuery, String> {
    let (mut query, notices) = Query::parse(text);
    if query.view.exercise > 0 {
        query = Exercise::by_number(query.view.exercise)?.resolve_query(&query);
    }
    if let Some(message) = validation_error(query.run()) {
        print_message(&format!("notice: {message}"));
    }

    if !notices.is_empty() {
        return Err(notices.iter().map(|notice| notice.message() + "\n").collect());
    }

    for (name, _) in form_urlencoded::parse(text.as_bytes()) {
        let key = KEYS.iter().find(|key| key.name == name);
        if key.is_some_and(|key| !(key.is_relevant)(query.run().params())) {
            print_message(&format!(
                "notice: {name} has no effect with this service and these settings."
            ));
        }
    }
    Ok(query)
}

fn property_parser() -> impl TypedValueParser<Value = Property> {
    let values = Property::SEARCHABLE
        .iter()
        .map(|property| PossibleValue::new(property.keyword()).help(property_clause(*property)));
    PossibleValuesParser::new(values).try_map(|keyword| parse_property(&keyword))
}

fn run(query: &ResolvedQuery, format: RunFormat) -> Output {
    let scene = Scene::of(query, Placement::Page);
    let Scene { run, verdict, .. } = &scene;
    let titled_diagram = || diagram::titled_diagram_with(&scene, query, progress::failure_map);
    match format {
        RunFormat::Text => {
            let summary = run_summary(run);
            let log = log_text(run);
            let preface = export::preface(query);
            text_output(&replace_nbsp(&format!("{preface}{summary}\n{verdict}\n{log}")))
        }
        RunFormat::Json => text_output(&export::json(&Run::of(query.run()), &query.print())),
        RunFormat::Svg => svg_output(&svg_file(&titled_diagram(), Theme::Light)),
        RunFormat::Png | RunFormat::Gif if io::stdout().is_terminal() => {
            Err("this format is binary. Redirect it to a file with `> FILE`.".into())
        }
        RunFormat::Png => {
            report_missing_glyphs(query);
            Ok(rasterize(&titled_diagram(), 2).encode_png()?)
        }
        RunFormat::Gif => {
            report_missing_glyphs(query);
            let frames = diagram::animation_frames(&scene);
            let (first, _) = frames.first().ok_or("the animation has no frames")?;
            let mut gif = export::Gif::new(first.width as u16, first.height as u16)?;
            for (frame, milliseconds) in &frames {
                gif.add_frame(rasterize(frame, 1).data(), *milliseconds)?;
            }
            Ok(gif.finish()?)
        }
    }
}

fn report_missing_glyphs(query: &ResolvedQuery) {
    let missing = export::missing_glyphs(&export::preface(query).replace('\n', " "));
    if !missing.is_empty() {
        print_message(&format!(
            "notice: the built-in font lacks {missing}, so the image shows boxes instead. Use \
            --format svg, or export the image from the page."
        ));
    }
}

fn rasterize(diagram: &Diagram, scale: u32) -> resvg::tiny_skia::Pixmap {
    let size = (diagram.width as u32 * scale, diagram.height as u32 * scale);
    export::rasterize(&svg_file(diagram, Theme::Light), size)
}

fn limits(query: &ResolvedQuery, format: Format) -> String {
    let limits = RealLimits::of(query);
    replace_nbsp(&match format {
        Format::Text => limits.to_text(),
        Format::Json => limits.to_json(),
    })
}

fn search(query: &ResolvedQuery, bounds: Bounds, budget: u64, format: Format) -> String {
    let run = query.run();
    let start = Instant::now();
    let result =
        progress::finish_search(Search::from_space(run.search_space(bounds)).with_budget(budget));
    let counterexample = result.counterexample.and_then(|setup| run.query_for(&setup));
    match format {
        Format::Text => {
            let summary = SearchSummary::new(run, bounds, &result);
            let explanation = summary
                .counterexample
                .map(|run| Scene::new(run).verdict.to_string() + "\n")
                .unwrap_or_default();
            let footer =
                counterexample.map_or(summary.bounds, |query| format!("locksim run '{query}'"));
            replace_nbsp(&format!(
                "{}.\nIs it possible that {}?\n{}: {}\n\n{explanation}{footer}",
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
                "answer": answer_label(result.answer()).to_lowercase(),
                "runs": result.runs,
                "states": result.states,
                "seconds": start.elapsed().as_secs_f64(),
                "bounds": describe_bounds(run, bounds),
                "counterexample": counterexample,
            });
            format!("{json:#}")
        }
    }
}
