//! The `locksim check` command.

use std::process::ExitCode;

use locksim_check::adviser::{Advice, Finding, Verdict, advise};
use locksim_check::query::{CheckQuery, RequirementKey, Setting};
use locksim_check::text::{Recommendation, Report};
use locksim_params::{Keyword, Notice, Resolved};
use serde_json::{Map, Value, json};

use super::{Format, replace_nbsp, text_output, write_output};

/// Parses the query string of a check. The error lists every problem, one per line.
pub fn parse_query(text: &str) -> Result<CheckQuery, String> {
    let (query, notices) = CheckQuery::parse(text);
    let work = RequirementKey::Work.keyword();
    let is_missing = query.is_work_missing() && notices.iter().all(|it| it.key() != Some(work));
    let missing = is_missing.then(|| {
        format!(
            "Missing key: {work}. Set it to your longest work duration: {}.",
            RequirementKey::KIND.describe_allowed()
        )
    });
    let errors: Vec<String> = notices.iter().map(Notice::message).chain(missing).collect();
    if errors.is_empty() { Ok(query) } else { Err(errors.join("\n")) }
}

/// Prints the report for `query`. The exit code is 0 only if the current settings can be kept.
pub fn check(query: &CheckQuery, format: Format) -> ExitCode {
    let advice = advise(query);
    let report = Report::of(&advice);
    let printed = write_output(text_output(&match format {
        Format::Text => replace_nbsp(&format_text(&report)),
        Format::Json => format!("{:#}", format_json(&advice, report)),
    }));
    if advice.verdict() == Verdict::Keep { printed } else { ExitCode::FAILURE }
}

fn format_text(report: &Report) -> String {
    let mut text = format!("{}\n{}\n", report.headline, report.explanation);
    for relaxation in &report.relaxations {
        text += &format!(
            "\n{}\n  locksim check '{}'\n",
            relaxation.text,
            relaxation.query.as_deref().unwrap_or_default()
        );
    }
    text.extend(
        (1..)
            .zip(&report.recommendations)
            .map(|(number, recommendation)| format_recommendation(number, recommendation)),
    );
    let titles: String =
        report.figures.iter().map(|it| format!("{:<24}", it.text.to_lowercase())).collect();
    text += &format!("\n{:<26}{:<22}{}\n", "", "required", titles.trim_end());
    for row in &report.rows {
        let status = |is_met| if is_met { "ok: " } else { "NO: " };
        let cells: String = row
            .cells
            .iter()
            .map(|it| format!("{:<24}", [status(it.is_met), &it.text, " "].concat()))
            .collect();
        text += &format!("{:<26}{:<22}{}\n", row.name, row.required, cells.trim_end());
        text.extend((!row.note.is_empty()).then(|| format!("  {}\n", row.note)));
    }
    let risks: Vec<String> = report.risks.iter().map(|it| it.text.clone()).collect();
    for (title, lines) in [
        ("Trade-offs", &report.tradeoffs),
        ("Remaining risks", &risks),
        ("Assumptions", &report.assumptions),
    ] {
        text.extend((!lines.is_empty()).then(|| format!("\n{title}:\n  {}\n", lines.join("\n  "))));
    }
    text.extend(
        report.example_code.iter().map(|it| format!("\n{}\n\n{}\n", it.provenance, it.text)),
    );
    text.extend(
        report
            .proposed
            .iter()
            .map(|it| format!("\nTo check the proposed settings:\n  locksim check '{it}'\n")),
    );
    text
}

fn format_recommendation(number: u32, recommendation: &Recommendation) -> String {
    let mut text = format!("\n{number}. {}\n", recommendation.title);
    text.extend(
        (!recommendation.explanation.is_empty())
            .then(|| format!("   {}\n", recommendation.explanation)),
    );
    for code in &recommendation.code {
        text += &format!("   {}:\n", code.label);
        let sign = if code.old.is_empty() { ' ' } else { '+' };
        text.extend(code.old.iter().map(|line| format!("   - {line}\n")));
        text.extend(code.new.iter().map(|line| format!("   {sign} {line}\n")));
    }
    text
}

fn format_json(advice: &Advice, report: Report) -> Value {
    let finding = |finding: Finding| {
        let Finding { is_met, limit, .. } = finding;
        let mut json = json!({ "met": is_met, "us": limit.duration.ok(), "witness": finding.witness().as_ref().map(Resolved::print_minimal) });
        if let Err(reason) = limit.duration {
            json["why"] = json!(reason);
        }
        json
    };
    let pair = |now, proposed: Option<Finding>| json!({ "now": finding(now), "proposed": proposed.map(finding) });
    let requirements = advice
        .assessments
        .iter()
        .map(|row| (row.requirement.keyword().into(), pair(row.current, row.proposed)));
    let requirements: Map<String, Value> = requirements
        .chain(advice.protection.map(|it| ("guards".into(), pair(it.current, it.proposed))))
        .collect();
    let change = |setting: Setting| {
        let value = |query: CheckQuery| setting.key.kind.print(setting.value(&query.lock));
        json!({ "key": setting.key.name, "name": setting.name(), "from": value(advice.query), "to": advice.proposed.map(value) })
    };
    let conflict = advice.conflict.as_ref().map(|it| {
        let requirements: Vec<&str> = [it.requirement].into_iter().chain(it.conflicts_with).map(|it| it.keyword()).collect();
        json!({ "needs": requirements, "ways_out": it.relaxations.iter().map(|it| it.query.print()).collect::<Vec<_>>() })
    });
    json!({
        "query": advice.query.print(),
        "verdict": advice.verdict().keyword(),
        "headline": replace_nbsp(&report.headline),
        "needs": requirements,
        "changes": advice.changes().into_iter().map(change).collect::<Vec<_>>(),
        "proposed": advice.proposed.map(|it| it.print()),
        "run": advice.proposed.map(|it| it.run().print()),
        "code": report.example_code.map(|it| it.text),
        "conflict": conflict,
    })
}
