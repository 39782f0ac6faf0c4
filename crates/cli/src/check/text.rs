//! The text output of `locksim check`: findings as compiler diagnostics, then the fix.

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};
use locksim_check::adviser::{Question, Severity};
use locksim_check::input::ValueSource;
use locksim_check::query::{RequirementKey, Setting};
use locksim_check::text::form::{FormField, describe_source, format_setting_for_prose, lock_name};
use locksim_check::text::{Cell, LinkedText, Recommendation, Report};
use locksim_params::Key;

use super::CheckedLock;

/// Renders one diagnostic. In a file, it points at the first of `keys` that the text sets, or else
/// at the lock.
fn diagnostic<'a>(
    lock: &CheckedLock<'a>,
    title: annotate_snippets::Title<'a>,
    keys: &[&Key],
    notes: Vec<String>,
) -> String {
    let input = &lock.input;
    let snippet = lock.file.zip(input.found.as_ref()).map(|(file, found)| {
        let reading = keys
            .iter()
            .filter(|it| input.source(it) != ValueSource::Stated)
            .find_map(|it| found.reading(it));
        let span = reading.map_or(&found.span, |it| &it.span).clone();
        Snippet::source(&file.text).path(&file.name).annotation(AnnotationKind::Primary.span(span))
    });
    let notes = notes.into_iter().map(|it| Level::NOTE.message(it));
    Renderer::plain().render(&[Group::with_title(title).elements(snippet).elements(notes)])
}

/// Returns a diagnostic for each value on which the answer depends, but that is unknown.
pub fn describe_missing_values(lock: &CheckedLock) -> impl Iterator<Item = String> {
    let questions = lock.advice.current.questions.iter().zip(&lock.report.questions);
    questions.map(|(question, text)| {
        let (keys, allowed, details) = match *question {
            Question::Requirement(_) => (vec![], RequirementKey::KIND.describe_allowed(), vec![]),
            Question::Setting(key) => {
                let setting = Setting::of(key, &lock.input.query.lock);
                let source = format!("{} is {}", setting.name(), describe_source(&lock.input, key));
                let offer = FormField::Setting(setting).offer(&lock.input).map(|it| {
                    format!("{}, with {}={}", it.label, key.name, key.kind.print(it.value))
                });
                (
                    vec![key],
                    key.kind.describe_allowed(),
                    [source].into_iter().chain(offer).collect(),
                )
            }
        };
        let title = format!("Missing key: {}. {} Expected {allowed}.", text.key, text.text);
        diagnostic(lock, Level::ERROR.primary_title(title), &keys, details)
    })
}

pub fn format(lock: &CheckedLock, is_verbose: bool) -> String {
    let report = &lock.report;
    let findings =
        lock.advice.current.findings.iter().zip(&report.findings).map(|(finding, text)| {
            let level = match text.severity {
                Severity::Error => Level::ERROR,
                Severity::Warning => Level::WARNING,
            };
            let run = text.witness.as_ref().map(|it| format!("locksim run '{it}'"));
            let notes = [text.explanation.clone()].into_iter().chain(run).collect();
            diagnostic(
                lock,
                level.primary_title(&text.summary).id(&text.id),
                &finding.id.keys(),
                notes,
            )
        });
    let mut sections: Vec<String> = findings.collect();
    if sections.is_empty() && !report.questions.is_empty() {
        return String::new();
    }
    // Any other headline repeats the first finding.
    if sections.is_empty() || lock.advice.conflict.is_some() {
        sections.push(format!("{} {}", report.headline.title, report.headline.explanation));
    }
    sections.extend(report.relaxations.iter().map(format_alternative));
    sections.extend(
        (1..).zip(&report.recommendations).map(|(number, it)| format_recommendation(number, it)),
    );
    sections.extend(list("Trade-offs", &report.tradeoffs));
    sections.extend(
        report.alternatives.iter().map(|it| format!("Alternative: {}", format_alternative(it))),
    );
    sections.extend([format_settings(lock), format_table(report)]);
    sections.extend(report.caveats.clone());
    if is_verbose {
        sections.extend(list("Assumptions", &report.assumptions));
        sections.extend(
            report.example_code.iter().map(|it| format!("{}\n\n{}", it.provenance, it.text)),
        );
    }
    sections.extend(
        report
            .proposed
            .iter()
            .map(|it| format!("To check the proposed settings:\n  locksim check '{it}'")),
    );
    sections.retain(|it| !it.is_empty());
    // The user's lines could contain escape sequences for the terminal.
    (sections.join("\n\n") + "\n")
        .replace(|it: char| it.is_control() && !matches!(it, '\n' | '\t'), "?")
}

fn format_alternative(link: &LinkedText) -> String {
    format!("{}\n  locksim check '{}'", link.text, link.query.as_deref().unwrap_or_default())
}

fn list(title: &str, lines: &[String]) -> Option<String> {
    (!lines.is_empty()).then(|| format!("{title}:\n  {}", lines.join("\n  ")))
}

fn format_settings(lock: &CheckedLock) -> String {
    let (input, params) = (&lock.input, &lock.input.query.lock);
    let place = lock
        .file
        .zip(input.found.as_ref())
        .map(|(file, found)| format!(" in {}:{}", file.name, found.line));
    let line = |setting: Setting| {
        let source = describe_source(input, setting.key);
        match input.source(setting.key) {
            ValueSource::Unknown => format!("{}: {source}", setting.name()),
            ValueSource::Stated | ValueSource::Read | ValueSource::Default => format!(
                "{}: {} ({source})",
                setting.name(),
                format_setting_for_prose(&setting, params)
            ),
        }
    };
    let lines: Vec<String> = input.settings().into_iter().map(line).collect();
    list(&format!("Settings of {}{}", lock_name(params), place.unwrap_or_default()), &lines)
        .unwrap_or_default()
}

fn format_table(report: &Report) -> String {
    let cell = |it: &Cell| {
        let status = it.is_met.map_or("", |is_met| if is_met { "ok: " } else { "NO: " });
        [status, &it.text].concat()
            + &it.condition.as_ref().map(|it| format!(", {it}")).unwrap_or_default()
    };
    let row = |name: &str, required: &str, cells: Vec<String>| {
        let cells: String = cells.iter().map(|it| format!("{it:<35} ")).collect();
        format!("{name:<26}{required:<22}{cells}").trim_end().to_string()
    };
    let titles = ["now"].into_iter().chain(report.proposed.as_ref().map(|_| "proposed"));
    let header =
        (!report.rows.is_empty()).then(|| row("", "required", titles.map(String::from).collect()));
    let rows = report.rows.iter().flat_map(|it| {
        let note = (!it.note.is_empty()).then(|| format!("  {}", it.note));
        [row(&it.name, &it.required, it.cells.iter().map(cell).collect())].into_iter().chain(note)
    });
    header.into_iter().chain(rows).collect::<Vec<String>>().join("\n")
}

fn format_recommendation(number: u32, recommendation: &Recommendation) -> String {
    let mut lines = vec![format!("{number}. {}", recommendation.title)];
    lines.extend(
        (!recommendation.explanation.is_empty()).then(|| recommendation.explanation.clone()),
    );
    for code in &recommendation.code {
        lines.push(format!("{}:", code.label));
        let sign = if code.old.is_empty() { ' ' } else { '+' };
        lines.extend(code.old.iter().map(|line| format!("- {line}")));
        lines.extend(code.new.iter().map(|line| format!("{sign} {line}")));
    }
    lines.join("\n   ")
}
