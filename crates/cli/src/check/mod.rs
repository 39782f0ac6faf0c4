//! The `locksim check` command.

mod json;
mod text;

use std::fs::File;
use std::io::{self, Read as _};
use std::path::Path;
use std::process::ExitCode;

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use locksim_check::adviser::{Advice, FindingId, advise};
use locksim_check::input::Input;
use locksim_check::query::CheckQuery;
use locksim_check::reader::{MAX_TEXT_LEN, read};
use locksim_check::text::Report;
use locksim_check::text::lookup::unsupported_tool;
use locksim_params::library::LibrarySpec;
use locksim_params::{Keyword, Notice, schema};

use super::{Format, extract_query, replace_nbsp, text_output, write_output};

/// The arguments of `locksim check`.
#[derive(Args)]
pub struct CheckArgs {
    /// Files to read locks from, `-` for stdin, and settings or requirements as `key=value` pairs or
    /// as a URL. Pairs override what was read, and apply to every lock.
    #[arg(value_name = "FILE|KEY=VALUE|URL", required = true)]
    arguments: Vec<String>,
    /// Accept a risk: do not report findings with this ID. May be repeated.
    #[arg(long, value_name = "ID", value_delimiter = ',', value_parser = finding_parser(), hide_possible_values = true)]
    allow: Vec<FindingId>,
    /// Exit with status 1 if there are warnings too.
    #[arg(long)]
    deny_warnings: bool,
    /// Also print the assumptions and a complete example.
    #[arg(long, short)]
    verbose: bool,
    /// Output format.
    #[arg(long, value_enum, default_value_t)]
    format: Format,
}

fn finding_parser() -> impl TypedValueParser<Value = FindingId> {
    PossibleValuesParser::new(FindingId::KEYWORDS)
        .try_map(|it| FindingId::from_keyword(&it).ok_or("unknown ID"))
}

/// The result of a check, from the best to the worst. The discriminant is the exit status.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Status {
    Passed = 0,
    Failed = 1,
    /// The input is bad or lacks a value, or the output cannot be written.
    Incomplete = 2,
}

/// A text to read locks from.
struct SourceFile {
    name: String,
    text: String,
}

impl SourceFile {
    fn read(argument: &str) -> Result<SourceFile, String> {
        // One more byte shows that the text is too long, without reading an endless stream.
        let (limit, mut bytes) = (MAX_TEXT_LEN as u64 + 1, Vec::new());
        let (name, result) = match argument {
            "-" => ("<stdin>", io::stdin().take(limit).read_to_end(&mut bytes)),
            path => (path, File::open(path).and_then(|it| it.take(limit).read_to_end(&mut bytes))),
        };
        result.map_err(|error| format!("cannot read {name}: {error}. An argument is a file, - for stdin, a key=value pair or a URL."))?;
        // A replacement character is three bytes, which would push a binary file over the limit.
        let text = bytes
            .utf8_chunks()
            .flat_map(|it| [it.valid(), if it.invalid().is_empty() { "" } else { "?" }])
            .collect();
        Ok(SourceFile { name: name.into(), text })
    }
}

/// One lock that has been checked.
struct CheckedLock<'a> {
    file: Option<&'a SourceFile>,
    input: Input,
    advice: Advice,
    report: Report,
}

impl<'a> CheckedLock<'a> {
    fn new(file: Option<&'a SourceFile>, input: Input, allowed: &[FindingId]) -> CheckedLock<'a> {
        let mut advice = advise(&input.query);
        advice.allow(allowed);
        let report = match file.zip(input.found.as_ref()) {
            Some((file, lock)) => Report::of(&advice).with_edits(&file.text, lock),
            None => Report::of(&advice),
        };
        CheckedLock { file, input, advice, report }
    }

    fn status(&self, denies_warnings: bool) -> Status {
        let current = &self.advice.current;
        if !current.questions.is_empty() {
            Status::Incomplete
        } else if current.has_errors() || denies_warnings && !current.findings.is_empty() {
            Status::Failed
        } else {
            Status::Passed
        }
    }
}

fn is_file(argument: &str) -> bool {
    !(argument.contains('=') || argument.contains("://")) || Path::new(argument).is_file()
}

fn names_lock(pairs: &str) -> bool {
    form_urlencoded::parse(pairs.as_bytes())
        .any(|(name, _)| name == schema::LIBRARY.name || name == schema::SERVICE.name)
}

/// Returns the inputs for the locks in `file`, or for the pairs alone if there is no file.
fn inputs(file: Option<&SourceFile>, pairs: &str) -> Result<Vec<Input>, String> {
    let locks = match file {
        None if !names_lock(pairs) => {
            return Err("there is no lock to check. Give a file, library=… or service=….".into());
        }
        None => vec![None],
        Some(SourceFile { name, text }) => {
            let locks = read(text, CheckQuery::parse(pairs).0.lock.library)
                .map_err(|error| format!("{name}: {error}"))?;
            if locks.is_empty() {
                return Err(describe_no_lock(name, text));
            }
            locks.into_iter().map(Some).collect()
        }
    };
    let input = |lock| match Input::new(lock, pairs) {
        (input, notices) if notices.is_empty() => Ok(input),
        (_, notices) => {
            Err(notices.iter().map(Notice::message).collect::<Vec<String>>().join("\n"))
        }
    };
    locks.into_iter().map(input).collect()
}

fn describe_no_lock(name: &str, text: &str) -> String {
    let hint = unsupported_tool(text).map_or_else(
        || format!("We can read {}.", LibrarySpec::all().map(|it| it.name).collect::<Vec<&str>>().join(", ")),
        |(tool, query)| format!("We do not model {tool}, but you can check the lease beneath it: locksim check '{query}' lease=… work=…"),
    );
    format!("no lock found in {name}. {hint}")
}

/// Checks every lock, prints the reports, and returns the worst status.
pub fn check(args: &CheckArgs) -> ExitCode {
    let (paths, pairs): (Vec<&String>, Vec<&String>) =
        args.arguments.iter().partition(|it| is_file(it));
    let pairs = pairs.into_iter().map(|it| extract_query(it)).collect::<Vec<&str>>().join("&");
    let sources = paths
        .iter()
        .map(|it| SourceFile::read(it).map(Some))
        .chain(paths.is_empty().then_some(Ok(None)));
    let (mut worst, mut outputs) = (Status::Passed, Vec::new());
    for source in sources {
        let checked = source.and_then(|file| {
            for input in inputs(file.as_ref(), &pairs)? {
                let lock = CheckedLock::new(file.as_ref(), input, &args.allow);
                text::describe_missing_values(&lock)
                    .for_each(|it| eprintln!("{}\n", replace_nbsp(&it)));
                worst = worst.max(lock.status(args.deny_warnings));
                outputs.push(match args.format {
                    Format::Text => text::format(&lock, args.verbose),
                    Format::Json => json::format(&lock).to_string(),
                });
            }
            Ok(())
        });
        if let Err(message) = checked {
            eprintln!("error: {message}");
            worst = Status::Incomplete;
        }
    }
    let output = replace_nbsp(&outputs.join("\n"));
    // Status 1 would claim that a lock has an error.
    if !output.trim().is_empty() && write_output(text_output(&output)) != ExitCode::SUCCESS {
        worst = Status::Incomplete;
    }
    ExitCode::from(worst as u8)
}
