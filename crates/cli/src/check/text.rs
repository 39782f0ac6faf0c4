//! The text output of `locksim check`: each lock's answer, its findings as compiler diagnostics, and
//! the fix.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::path::Path;

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};
use locksim_check::adviser::{Evaluation, Finding, PossibleCause, RequirementStatusKind, Severity};
use locksim_check::input::ValueSource;
use locksim_check::query::{RequirementKey, Setting};
use locksim_check::reader::{COMMENT_MARKER, FoundLock, Reading};
use locksim_check::scan::{CheckedLock, ScanResult, SourceFile};
use locksim_check::text::excerpt::NOT_MODELED;
use locksim_check::text::form::{
    FormField, describe_source, format_setting_for_prose, lock_name, main_requirement,
};
use locksim_check::text::{Cell, CodeSnippet, FindingText, Report, Unchecked, describe_profiles};
use locksim_params::library::CaveatOwner;
use locksim_params::library::Renewer;
use locksim_params::{KEYS, schema};

use super::conditions::SharedConditions;

/// Returns the whole output of a scan.
pub fn format(scan: &ScanResult, is_verbose: bool) -> String {
    let mut output = format_locks(scan, is_verbose);
    for part in [scan.summary(), confirmation(&scan.locks)].into_iter().flatten() {
        output = format!("{}\n\n{part}", output.trim_end());
    }
    output
}

/// Returns the output for all locks, which ends with what they share: one line of notes for each
/// library, and the scope of the check.
fn format_locks(scan: &ScanResult, is_verbose: bool) -> String {
    let locks = &scan.locks;
    let mut notes: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
    if !is_verbose {
        for lock in locks {
            for note in lock.report.findings_of(Severity::Note) {
                notes.entry(name(lock)).or_default().insert(&note.id);
            }
        }
    }

    let mut shared = SharedConditions::of(locks);
    let sections: Vec<String> = locks
        .iter()
        .map(|lock| format_lock(lock, &mut shared, is_verbose))
        .chain(format_unmodeled(scan))
        .collect();

    let mut output = sections.join("\n\n");
    let needs_blank_line = sections.len() > 1 || (is_verbose && !locks.is_empty());
    output += if needs_blank_line { "\n" } else { "" };
    for (name, ids) in notes {
        output += &format!("\nnote: {name}: {} (see --verbose)", Vec::from_iter(ids).join(", "));
    }
    if let Some(scope) = scope(locks) {
        output += &format!("\n{scope}");
    }
    output
}

/// Lists the locks that are not modeled, if there are any.
fn format_unmodeled(scan: &ScanResult) -> Option<String> {
    let locks = scan.unmodeled_locks();
    let lines: Vec<String> = locks
        .map(|(file, other)| format!("{}:{}: {}", file.name, other.line, other.description))
        .collect();
    let reason = match lines.len() {
        0 => return None,
        1 => NOT_MODELED.into(),
        count => format!("Not checked, because these {count} locks are not modeled."),
    };
    Some(format!("{}\n  {reason}", lines.join("\n")))
}

/// Says what to state so that the requirements depend on no guess, if any do.
fn confirmation(locks: &[CheckedLock]) -> Option<String> {
    let open = locks.iter().filter(|lock| !lock.report.unconfirmed.is_empty());
    // A pair on the command line would fill that setting for every lock.
    let (how, lines): (_, Vec<String>) = if locks.len() == 1 {
        ("add to the command", open.map(|lock| lock.confirmations().join(" ")).collect())
    } else {
        let comment = |lock: &CheckedLock| {
            let (file, found) = lock.file.zip(lock.input.found.as_ref())?;
            let start = comment_start(file, found).map(|start| format!("{start} {COMMENT_MARKER}"));
            let start =
                start.unwrap_or("JSON has no comments, so check this file alone with".into());
            Some(format!(
                "{}:{}: {start} {}",
                file.name,
                found.line,
                lock.confirmations().join(" ")
            ))
        };
        ("add a comment above each lock", open.filter_map(comment).collect())
    };
    let title = format!(
        "not confirmed: Your requirements are met only with values that another file or a flag may \
        change. Look them up, correct them if necessary, and {how}"
    );
    let mut text = list(&title, &lines)?;

    let profiles = locks
        .iter()
        .flat_map(|lock| describe_profiles(lock.report.unconfirmed, &lock.input.query.lock));
    for sentence in profiles.collect::<BTreeSet<String>>() {
        text += &format!("\n{sentence}");
    }
    Some(text)
}

/// Returns what starts a line comment above `lock` in `file`, or `None` for JSON.
fn comment_start(file: &SourceFile, lock: &FoundLock) -> Option<&'static str> {
    match Path::new(&file.name).extension().and_then(OsStr::to_str) {
        Some("json") => None,
        // The options in a configuration file do not always show that it is one.
        Some("j2" | "service" | "sh" | "tmpl" | "tpl" | "yaml" | "yml") => Some("#"),
        Some(_) | None => Some(lock.comment_sign()),
    }
}

fn name(lock: &CheckedLock) -> String {
    let found = lock.input.found.as_ref();
    found.map_or_else(|| lock_name(&lock.input.query.lock), |found| found.kind.name().into())
}

fn format_lock(lock: &CheckedLock, shared: &mut SharedConditions, is_verbose: bool) -> String {
    let report = &lock.report;
    let mut lines = vec![title(lock)];
    lines.extend(answer(lock, shared, is_verbose).into_iter().map(|line| format!("  {line}")));

    let mut causes = Vec::new();
    for PossibleCause { cause, likelihood, run } in &report.causes {
        causes.push(format!("{} ({})", cause.text(), likelihood.label()));
        if is_verbose {
            causes.push(format!("  locksim run '{run}'"));
        }
    }
    lines.extend(list("Possible causes, most common first", &causes));

    for (finding, text) in lock.assessment.current.findings.iter().zip(&report.findings) {
        if is_verbose || finding.severity != Severity::Note {
            lines.push(diagnostic(lock, finding, text, is_verbose));
        }
    }

    if let Some(fix) = &report.fix {
        lines.push(format!("{}: {}", fix.label().to_lowercase(), fix.title));
        lines.extend(fix.code.iter().flat_map(format_code));
        lines.extend(fix.notes.iter().map(|note| format!("  {note}")));
        lines.extend(fix.gain.iter().map(|gain| format!("gain: {gain}")));
        lines.extend(fix.costs.iter().map(|cost| format!("cost: {cost}")));
        lines.extend(shared.state(&report.conditions.fix).iter().map(|line| format!("  {line}")));
        if is_verbose {
            lines.push(format!("  locksim check '{}'", fix.query));
        }
    }
    lines.extend(report.conflict.iter().map(|conflict| format!("no fix: {conflict}")));

    for advice in &report.advice {
        lines.push(format!("advice: {} {}", advice.title, advice.explanation).trim_end().into());
        lines.extend(
            advice.query.iter().map(|query| format!("  locksim check --verbose '{query}'")),
        );
        lines.extend(advice.example.iter().flat_map(format_code));
    }

    if is_verbose {
        lines.extend(verbose_sections(lock).iter().map(|section| format!("\n{section}")));
    }
    lines.join("\n")
}

/// Returns the sections that `--verbose` adds at the end of a lock's output.
fn verbose_sections(lock: &CheckedLock) -> Vec<String> {
    let report = &lock.report;
    let mut sections = vec![format_settings(lock), format_table(report)];
    sections.extend(list("Assumptions", &report.assumptions));
    sections.push(format!(
        "What else the model leaves out is listed on the site, at {}",
        CaveatOwner::of(&lock.input.query.lock).url()
    ));
    if let Some(example) = &report.example_code {
        sections.push(format!("{}\n\n{}", example.provenance, example.text));
    }
    sections
}

/// Returns the first line for a lock: its place, its library and its main durations.
fn title(lock: &CheckedLock) -> String {
    let input = &lock.input;
    let params = &input.query.lock;
    let place = lock
        .file
        .zip(input.found.as_ref())
        .map(|(file, found)| format!("{}:{}: ", file.name, found.line));
    let is_main = |setting: &Setting| {
        [&schema::LEASE, &schema::HOLD, &schema::DEADLINE, &schema::INTERVAL].contains(&setting.key)
            && !matches!(input.source(setting.key), ValueSource::Unknown | ValueSource::Assumed)
            && setting.value(params).duration().is_some_and(|duration| !duration.is_zero())
    };

    let mut title = place.unwrap_or_default() + &name(lock);
    for setting in input.settings().into_iter().filter(is_main) {
        let name = setting.field.map_or(setting.key.name, |field| field.name);
        let is_stated = lock.file.is_some() && input.source(setting.key) == ValueSource::Stated;
        let origin = if is_stated { " (stated)" } else { "" };
        title = format!("{title}, {name} {}{origin}", format_setting_for_prose(&setting, params));
    }
    title
}

fn answer(lock: &CheckedLock, shared: &mut SharedConditions, is_verbose: bool) -> Vec<String> {
    let report = &lock.report;
    let mut lines = Vec::new();
    for limit in &report.limits {
        lines.push(limit.text.clone());
        if is_verbose && let Some(run) = &limit.query {
            lines.push(format!("  locksim run '{run}'"));
        }
    }
    if !report.results.is_empty() {
        lines.push(report.results.join(" "));
    }
    lines.extend(shared.state(&report.conditions.answer));
    lines.extend(report.unchecked.iter().map(|entry| describe_unchecked(lock, entry)));
    lines
}

/// Says what the check covers and which requirements to state, if anything was checked.
fn scope(locks: &[CheckedLock]) -> Option<String> {
    let hint = |current: &Evaluation| match main_requirement(&current.query) {
        key if current.query.requirements.get(key).is_some()
            || current.skipped.iter().any(|entry| entry.0.key() == Some(key)) =>
        {
            ""
        }
        RequirementKey::Outage => " State the outage to survive (outage=…).",
        _ => " State your longest run (work=…).",
    };
    let checked = locks
        .iter()
        .map(|lock| &lock.assessment.current)
        .filter(|current| !current.measurements.is_empty());
    let hints: BTreeSet<&str> = checked.map(hint).collect();
    if hints.is_empty() {
        return None;
    }

    let differs = locks.len() > 1 && hints.iter().any(|hint| !hint.is_empty());
    let place =
        if differs { " Do that for each lock, in a `locksim:` comment above it." } else { "" };
    Some(format!("Only timing was checked.{}{place}", String::from_iter(hints)))
}

/// Adds where an unknown value comes from, and how to state it.
fn describe_unchecked(lock: &CheckedLock, entry: &Unchecked) -> String {
    const MAX_QUOTE_LEN: usize = 80;
    let is_missing = |name| entry.key.as_deref() == Some(name) && name != schema::WORK.name;
    let Some(key) = KEYS.iter().find(|key| is_missing(key.name)) else { return entry.text.clone() };
    let origin = lock.file.map(|file| match lock.input.reading(key) {
        Some(Reading { file: Some(file), line, remark, .. }) => {
            format!(" It is set in {file}:{line}, but {remark}.")
        }
        Some(reading) => {
            let code = file.text[reading.span.clone()].lines().next().unwrap_or_default();
            format!(
                " Line {} has `{}`: {}.",
                reading.line,
                &code[..code.floor_char_boundary(MAX_QUOTE_LEN)],
                reading.remark
            )
        }
        None => " This text does not show it.".into(),
    });

    let offer = FormField::Setting(Setting::of(key, &lock.input.query.lock)).offer(&lock.input);
    let how = if lock.input.reading(key).is_some()
        && let Some(offer) = offer
    {
        format!("{}, with {}={}", offer.label, key.name, key.kind.print(offer.value))
    } else if *key != &schema::RENEW {
        format!("State it with {}=…", key.name)
    } else if lock.input.query.lock.renewer() == Renewer::Application {
        "State it with renew=off, or with renew=on interval=…".into()
    } else {
        "State it with renew=off or renew=on".into()
    };
    format!("{}\n   {} {how}", entry.text, origin.unwrap_or_default())
}

/// Renders one finding. In a file, an error or a warning points at its setting, or else at the lock.
fn diagnostic(
    lock: &CheckedLock,
    finding: &Finding,
    text: &FindingText,
    is_verbose: bool,
) -> String {
    let input = &lock.input;
    let level = match finding.severity {
        Severity::Error => Level::ERROR,
        Severity::Warning => Level::WARNING,
        Severity::Note => Level::NOTE,
    };
    let title = level.primary_title(&text.summary).id(&text.id);
    let mut group = Group::with_title(title);

    if finding.severity != Severity::Note
        && let Some(file) = lock.file
        && let Some(found) = &input.found
    {
        let mut keys =
            finding.id.keys().into_iter().filter(|key| input.source(key) != ValueSource::Stated);
        let span =
            keys.find_map(|key| found.reading(key)).map_or(&found.span, |reading| &reading.span);
        let snippet = Snippet::source(&file.text)
            .path(&file.name)
            .annotation(AnnotationKind::Primary.span(span.clone()));
        group = group.element(snippet);
    }

    group = group.element(Level::NOTE.no_name().message(&text.explanation));
    if is_verbose && let Some(query) = &text.witness {
        group = group.element(Level::NOTE.no_name().message(format!("locksim run '{query}'")));
    }
    Renderer::plain().render(&[group])
}

fn format_code(code: &CodeSnippet) -> impl Iterator<Item = String> {
    let sign = if code.old.is_empty() { ' ' } else { '+' };
    [format!("  {}:", code.label)]
        .into_iter()
        .chain(code.old.iter().map(|line| format!("  - {line}")))
        .chain(code.new.iter().map(move |line| format!("  {sign} {line}")))
}

fn list(title: &str, lines: &[String]) -> Option<String> {
    if lines.is_empty() {
        return None;
    }
    Some(format!("{title}:\n  {}", lines.join("\n  ")))
}

fn format_settings(lock: &CheckedLock) -> String {
    let input = &lock.input;
    let params = &input.query.lock;
    let line = |setting: Setting| {
        let source = describe_source(input, setting.key);
        match input.source(setting.key) {
            ValueSource::Unknown => format!("{}: {source}", setting.name()),
            ValueSource::Stated
            | ValueSource::Read
            | ValueSource::Default
            | ValueSource::Assumed => format!(
                "{}: {} ({source})",
                setting.name(),
                format_setting_for_prose(&setting, params)
            ),
        }
    };
    let lines: Vec<String> = input.settings().into_iter().map(line).collect();
    list("Settings", &lines).unwrap_or_default()
}

/// The least width of a column with limits, in characters.
const MIN_CELL_WIDTH: usize = 35;

fn format_table(report: &Report) -> String {
    let cells = report.rows.iter().flat_map(|row| &row.cells);
    let width =
        cells.map(|cell| format_cell(cell).chars().count() + 1).fold(MIN_CELL_WIDTH, usize::max);
    let mut lines = Vec::new();
    if !report.rows.is_empty() {
        let mut titles = vec!["now".to_string()];
        if report.fix.is_some() {
            titles.push("after the fix".to_string());
        }
        lines.push(format_row("", "required", &titles, width));
    }

    for row in &report.rows {
        let cells: Vec<String> = row.cells.iter().map(format_cell).collect();
        lines.push(format_row(&row.name, &row.required, &cells, width));
        if !row.note.is_empty() {
            lines.push(format!("  {}", row.note));
        }
    }

    lines.extend(report.conditions.table.clone());
    lines.join("\n")
}

/// Returns one line of the table, with each column padded to its width.
fn format_row(name: &str, required: &str, cells: &[String], width: usize) -> String {
    let cells: String = cells.iter().map(|cell| format!("{cell:<width$} ")).collect();
    format!("{name:<26}{required:<22}{cells}").trim_end().to_string()
}

/// Returns the text of a cell, with whether it meets the requirement and under which condition.
fn format_cell(cell: &Cell) -> String {
    let status = match cell.status {
        Some(RequirementStatusKind::Met) => "met: ",
        Some(RequirementStatusKind::Missed) => "missed: ",
        Some(RequirementStatusKind::Accepted) => "accepted: ",
        Some(RequirementStatusKind::NotChecked) | None => "",
    };
    let mut text = [status, &cell.text].concat();
    if let Some(condition) = &cell.condition {
        text += &format!(", {condition}");
    }
    text
}
