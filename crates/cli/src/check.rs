//! `locksim check`.

use std::process::ExitCode;

use locksim_check::adviser::{Advice, Finding, Verdict, advise};
use locksim_check::query::{CheckQuery, GUARDS, Length, Setting};
use locksim_check::text::{Answer, Step};
use locksim_params::{Keyword, Notice, Resolved};
use serde_json::{Map, Value, json};

use super::{Format, plain, print, query_of, text_line};

/// Reads the link of a check. The error names every mistake.
pub fn parse_link(link: &str) -> Result<Box<CheckQuery>, String> {
    let (query, notices) = CheckQuery::parse(query_of(link));
    let work = Length::Work.word();
    let is_missing = query.lacks_work() && notices.iter().all(|it| it.key() != Some(work));
    let missing = is_missing.then(|| {
        format!("{work} is missing: it is your longest work, and takes {}.", Length::KIND.allowed())
    });
    let mistakes: Vec<String> = notices.iter().map(Notice::mistake).chain(missing).collect();
    if mistakes.is_empty() { Ok(query.into()) } else { Err(mistakes.join("\n")) }
}

pub fn check(query: &CheckQuery, format: Format) -> ExitCode {
    let advice = advise(query);
    let answer = Answer::of(&advice);
    let printed = print(text_line(&match format {
        Format::Text => plain(&as_text(&answer)),
        Format::Json => format!("{:#}", as_json(&advice, answer)),
    }));
    if advice.verdict() == Verdict::Keep { printed } else { ExitCode::FAILURE }
}

fn as_text(answer: &Answer) -> String {
    let mut text = format!("{}\n{}\n", answer.headline, answer.why);
    for way in &answer.ways_out {
        text += &format!(
            "\n{}\n  locksim check '{}'\n",
            way.text,
            way.query.as_deref().unwrap_or_default()
        );
    }
    text.extend((1..).zip(&answer.steps).map(|(number, step)| of_step(number, step)));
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
        text += &format!("{:<26}{:<22}{}\n", row.name, row.demanded, cells.trim_end());
        text.extend((!row.note.is_empty()).then(|| format!("  {}\n", row.note)));
    }
    let risks: Vec<String> = answer.risks.iter().map(|it| it.text.clone()).collect();
    for (title, lines) in [
        ("The price", &answer.price),
        ("What can still happen", &risks),
        ("What we assume", &answer.assumptions),
    ] {
        text.extend((!lines.is_empty()).then(|| format!("\n{title}:\n  {}\n", lines.join("\n  "))));
    }
    text.extend(answer.program.iter().map(|it| format!("\n{}\n\n{}\n", it.origin, it.text)));
    text.extend(
        answer.proposed.iter().map(|it| format!("\nWith the changes:\n  locksim check '{it}'\n")),
    );
    text
}

fn of_step(number: u32, step: &Step) -> String {
    let mut text = format!("\n{number}. {}\n", step.title);
    text.extend((!step.why.is_empty()).then(|| format!("   {}\n", step.why)));
    for code in &step.code {
        text += &format!("   {}:\n", code.label);
        let sign = if code.old.is_empty() { ' ' } else { '+' };
        text.extend(code.old.iter().map(|line| format!("   - {line}\n")));
        text.extend(code.new.iter().map(|line| format!("   {sign} {line}\n")));
    }
    text
}

fn as_json(advice: &Advice, answer: Answer) -> Value {
    let finding = |finding: Finding| {
        let Finding { is_met, limit, .. } = finding;
        let mut json = json!({ "met": is_met, "us": limit.duration.ok(), "witness": finding.witness().as_ref().map(Resolved::print_minimal) });
        if let Err(why) = limit.duration {
            json["why"] = json!(why);
        }
        json
    };
    let pair = |now, proposed: Option<Finding>| json!({ "now": finding(now), "proposed": proposed.map(finding) });
    let needs =
        advice.needs.iter().map(|row| (row.need.word().into(), pair(row.now, row.proposed)));
    let needs: Map<String, Value> =
        needs.chain(advice.guard.map(|it| (GUARDS.into(), pair(it.now, it.proposed)))).collect();
    let change = |setting: Setting| {
        let value = |query: CheckQuery| setting.key.kind.print(setting.value(&query.lock));
        json!({ "key": setting.key.name, "name": setting.name(), "from": value(advice.query), "to": advice.proposed.map(value) })
    };
    let conflict = advice.conflict.as_ref().map(|it| {
        let needs: Vec<&str> = [it.need].into_iter().chain(it.against).map(|it| it.word()).collect();
        json!({ "needs": needs, "ways_out": it.ways_out.iter().map(|it| it.query.print()).collect::<Vec<_>>() })
    });
    json!({
        "query": advice.query.print(),
        "verdict": advice.verdict().word(),
        "headline": plain(&answer.headline),
        "needs": needs,
        "changes": advice.changes().into_iter().map(change).collect::<Vec<_>>(),
        "proposed": advice.proposed.map(|it| it.print()),
        "run": advice.proposed.map(|it| it.run().print()),
        "code": answer.program.map(|it| it.text),
        "conflict": conflict,
    })
}
