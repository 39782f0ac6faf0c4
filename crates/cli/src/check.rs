//! `locksim check`.

use std::process::ExitCode;

use locksim_check::adviser::{Advice, Finding, Verdict, advise};
use locksim_check::query::{CheckQuery, RequirementKey, Setting};
use locksim_check::text::{Recommendation, Report};
use locksim_params::{Keyword, Notice, Resolved};
use serde_json::{Map, Value, json};

use super::{Format, replace_nbsp, text_output, write_output};

/// Reads the link of a check. The error names every mistake.
pub fn parse_query(text: &str) -> Result<CheckQuery, String> {
    let (query, notices) = CheckQuery::parse(text);
    let work = RequirementKey::Work.keyword();
    let is_missing = query.is_work_missing() && notices.iter().all(|it| it.key() != Some(work));
    let missing = is_missing.then(|| {
        format!(
            "{work} is missing: it is your longest work, and takes {}.",
            RequirementKey::KIND.describe_allowed()
        )
    });
    let mistakes: Vec<String> = notices.iter().map(Notice::message).chain(missing).collect();
    if mistakes.is_empty() { Ok(query) } else { Err(mistakes.join("\n")) }
}

pub fn check(query: &CheckQuery, format: Format) -> ExitCode {
    let advice = advise(query);
    let answer = Report::of(&advice);
    let printed = write_output(text_output(&match format {
        Format::Text => replace_nbsp(&format_text(&answer)),
        Format::Json => format!("{:#}", format_json(&advice, answer)),
    }));
    if advice.verdict() == Verdict::Keep { printed } else { ExitCode::FAILURE }
}

fn format_text(answer: &Report) -> String {
    let mut text = format!("{}\n{}\n", answer.headline, answer.explanation);
    for way in &answer.relaxations {
        text += &format!(
            "\n{}\n  locksim check '{}'\n",
            way.text,
            way.query.as_deref().unwrap_or_default()
        );
    }
    text.extend((1..).zip(&answer.recommendations).map(|(number, step)| format_step(number, step)));
    let titles: String =
        answer.figures.iter().map(|it| format!("{:<24}", it.text.to_lowercase())).collect();
    text += &format!("\n{:<26}{:<22}{}\n", "", "you need", titles.trim_end());
    for row in &answer.rows {
        let mark = |is_met| if is_met { "ok: " } else { "NO: " };
        let cells: String = row
            .cells
            .iter()
            .map(|it| format!("{:<24}", [mark(it.is_met), &it.text, " "].concat()))
            .collect();
        text += &format!("{:<26}{:<22}{}\n", row.name, row.required, cells.trim_end());
        text.extend((!row.note.is_empty()).then(|| format!("  {}\n", row.note)));
    }
    let risks: Vec<String> = answer.risks.iter().map(|it| it.text.clone()).collect();
    for (title, lines) in [
        ("The price", &answer.tradeoffs),
        ("What can still happen", &risks),
        ("What we assume", &answer.assumptions),
    ] {
        text.extend((!lines.is_empty()).then(|| format!("\n{title}:\n  {}\n", lines.join("\n  "))));
    }
    text.extend(
        answer.example_code.iter().map(|it| format!("\n{}\n\n{}\n", it.provenance, it.text)),
    );
    text.extend(
        answer.proposed.iter().map(|it| format!("\nWith the changes:\n  locksim check '{it}'\n")),
    );
    text
}

fn format_step(number: u32, step: &Recommendation) -> String {
    let mut text = format!("\n{number}. {}\n", step.title);
    text.extend((!step.explanation.is_empty()).then(|| format!("   {}\n", step.explanation)));
    for code in &step.code {
        text += &format!("   {}:\n", code.label);
        let sign = if code.old.is_empty() { ' ' } else { '+' };
        text.extend(code.old.iter().map(|line| format!("   - {line}\n")));
        text.extend(code.new.iter().map(|line| format!("   {sign} {line}\n")));
    }
    text
}

fn format_json(advice: &Advice, answer: Report) -> Value {
    let finding = |finding: Finding| {
        let Finding { is_met, limit, .. } = finding;
        let mut json = json!({ "met": is_met, "us": limit.duration.ok(), "witness": finding.witness().as_ref().map(Resolved::print_minimal) });
        if let Err(why) = limit.duration {
            json["why"] = json!(why);
        }
        json
    };
    let pair = |now, proposed: Option<Finding>| json!({ "now": finding(now), "proposed": proposed.map(finding) });
    let needs = advice
        .assessments
        .iter()
        .map(|row| (row.requirement.keyword().into(), pair(row.current, row.proposed)));
    let needs: Map<String, Value> = needs
        .chain(advice.protection.map(|it| ("guards".into(), pair(it.current, it.proposed))))
        .collect();
    let change = |setting: Setting| {
        let value = |query: CheckQuery| setting.key.kind.print(setting.value(&query.lock));
        json!({ "key": setting.key.name, "name": setting.name(), "from": value(advice.query), "to": advice.proposed.map(value) })
    };
    let conflict = advice.conflict.as_ref().map(|it| {
        let needs: Vec<&str> = [it.requirement].into_iter().chain(it.conflicts_with).map(|it| it.keyword()).collect();
        json!({ "needs": needs, "ways_out": it.relaxations.iter().map(|it| it.query.print()).collect::<Vec<_>>() })
    });
    json!({
        "query": advice.query.print(),
        "verdict": advice.verdict().keyword(),
        "headline": replace_nbsp(&answer.headline),
        "needs": needs,
        "changes": advice.changes().into_iter().map(change).collect::<Vec<_>>(),
        "proposed": advice.proposed.map(|it| it.print()),
        "run": advice.proposed.map(|it| it.run().print()),
        "code": answer.example_code.map(|it| it.text),
        "conflict": conflict,
    })
}
