//! The `locksim check` command.

mod conditions;
mod constants;
mod files;
mod json;
mod stream;
mod text;
mod walk;

use std::path::Path;
use std::process::ExitCode;

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use locksim_check::adviser::{FindingId, WarningPolicy};
use locksim_check::query::{ALLOW_KEY, ASSUMED, KeywordSet};
use locksim_check::scan::{CheckedLock, Message, ScanOptions, ScanResult, ScanStatus};
use locksim_params::{Keyword, extract_query};

use self::constants::ConstantIndex;
use crate::output::{print_message, replace_nbsp, text_output, write_output};
use crate::{Format, parallel};

/// The arguments of `locksim check`.
#[derive(Args)]
pub struct CheckArgs {
    /// Files or directories to read locks from, `-` for stdin, and settings or requirements as
    /// `key=value` pairs or as a URL. With one lock, pairs override what was read. With several,
    /// they fill only what is unknown.
    #[arg(value_name = "PATH|KEY=VALUE|URL", required = true)]
    arguments: Vec<String>,
    /// Accept a risk: do not report findings with this ID. May be repeated.
    #[arg(long, value_name = "ID", value_delimiter = ',', value_parser = finding_parser(), hide_possible_values = true)]
    allow: Vec<FindingId>,
    /// Skip the paths below a directory that match this glob, as in .gitignore. Tests and build
    /// output are always skipped. May be repeated.
    #[arg(long, value_name = "GLOB")]
    exclude: Vec<String>,
    /// Exit with status 1 if there are warnings too.
    #[arg(long)]
    deny_warnings: bool,
    /// Also print the notes in full, the settings, all limits, the runs and a complete example.
    #[arg(long, short)]
    verbose: bool,
    /// Output format.
    #[arg(long, value_enum, default_value_t)]
    format: Format,
}

fn finding_parser() -> impl TypedValueParser<Value = FindingId> {
    PossibleValuesParser::new(FindingId::KEYWORDS)
        .try_map(|keyword| FindingId::from_keyword(&keyword).ok_or("unknown ID"))
}

fn is_path(argument: &str) -> bool {
    !(argument.contains('=') || argument.contains("://")) || Path::new(argument).exists()
}

/// Joins pairs and URLs into one query string. A value confirms a setting that a URL only assumes.
fn join_pairs(arguments: &[&String]) -> String {
    let pairs = arguments.iter().flat_map(|argument| extract_query(argument).split('&'));
    let is_replaced = |pair: &&str| {
        pair.strip_suffix(ASSUMED).is_some_and(|name| {
            pairs.clone().any(|other| other.starts_with(name) && other != *pair)
        })
    };
    pairs.clone().filter(|pair| !is_replaced(pair)).collect::<Vec<&str>>().join("&")
}

/// Checks every lock, prints the reports, and returns the exit status.
pub fn check(args: &CheckArgs) -> ExitCode {
    let (paths, pairs): (Vec<&String>, Vec<&String>) =
        args.arguments.iter().partition(|argument| is_path(argument));
    let paths: Vec<&Path> = paths.into_iter().map(Path::new).collect();

    // Only a scan of files needs threads.
    let threads = if paths.is_empty() { Ok(()) } else { parallel::init().map_err(Message::Error) };
    let status = match threads.and_then(|()| scan_options(args, &pairs)) {
        Ok(options) if paths.is_empty() => print(args, &ScanResult::of_pairs(&options)),
        Ok(options) => {
            let mut sources = files::read(&paths, &args.exclude);
            let mut scan = ScanResult::of_files(&options, &mut sources);
            add_diffs(&mut scan.locks, &paths);
            print(args, &scan)
        }
        Err(error) => {
            print_message(&error.to_string());
            ScanStatus::Incomplete
        }
    };
    ExitCode::from(status as u8)
}

fn scan_options(args: &CheckArgs, pairs: &[&String]) -> Result<ScanOptions, Message> {
    let allowed = KeywordSet::EMPTY.with(args.allow.iter().copied()).pair(ALLOW_KEY);
    let pairs: Vec<&String> = pairs.iter().copied().chain(&allowed).collect();
    let warnings = if args.deny_warnings { WarningPolicy::Deny } else { WarningPolicy::Allow };
    ScanOptions::new(join_pairs(&pairs), warnings)
}

/// Turns the fix of each lock into a diff of its file, unless that would affect others among `paths`.
fn add_diffs(locks: &mut [CheckedLock], paths: &[&Path]) {
    let constants = ConstantIndex::of(locks, paths);
    for lock in locks {
        let Some(file) = lock.file else { continue };
        let usage_of = |constant: &str| constants.usage_of(constant, file);
        let fix = lock.report.fix.take();
        lock.report.fix = fix.map(|fix| fix.with_diff(&file.text, &lock.input, &usage_of));
    }
}

/// Prints the result of a scan, and returns its status.
fn print(args: &CheckArgs, scan: &ScanResult) -> ScanStatus {
    scan.messages.iter().for_each(|message| print_message(&message.to_string()));
    let output = match args.format {
        Format::Text => text::format(scan, args.verbose),
        Format::Json => {
            // Every line of stdout is a lock.
            if let Some(summary) = scan.summary() {
                print_message(&summary);
            }
            json::format(scan)
        }
    };

    let output = replace_nbsp(&output);
    let is_written = output.is_empty() || write_output(text_output(&output)) == ExitCode::SUCCESS;
    if is_written { scan.status() } else { scan.status().with_error() }
}
