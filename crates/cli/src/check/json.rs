//! The JSON output of `locksim check`. `docs/command-line.md` documents its keys.

use locksim_check::adviser::{Advice, Diagnosis, Measurement};
use locksim_check::input::{Input, ValueSource};
use locksim_check::query::Setting;
use locksim_check::text::FindingText;
use locksim_params::{Keyword, Resolved};
use serde_json::{Map, Value, json};

use super::CheckedLock;

pub fn format(lock: &CheckedLock) -> Value {
    let CheckedLock { file, input, advice, report } = lock;
    let recommended = advice.recommended().map(|it| it.query);
    let change = |setting: Setting| {
        let value = |it: &Diagnosis| setting.key.kind.print(setting.value(&it.query.lock));
        json!({ "key": setting.key.name, "name": setting.name(), "from": value(&advice.current), "to": advice.proposed.as_ref().map(value) })
    };
    let conflict = advice.conflict.as_ref().map(|it| {
        let requirements: Vec<&str> = [it.requirement].into_iter().chain(it.conflicts_with).map(|it| it.keyword()).collect();
        json!({ "needs": requirements, "ways_out": it.relaxations.iter().map(|it| it.query.print()).collect::<Vec<_>>() })
    });
    let finding = |it: &FindingText| json!({ "id": it.id, "severity": it.severity, "message": format!("{} {}", it.title(), it.explanation), "witness": it.witness });
    json!({
        "file": file.map(|it| &it.name),
        "line": input.found.as_ref().map(|it| it.line),
        "library": input.query.lock.library().map(|it| it.id.keyword()),
        "settings": settings(input),
        "query": input.query.print(),
        "verdict": advice.verdict().keyword(),
        "headline": report.headline.title,
        "findings": report.findings.iter().map(finding).collect::<Vec<_>>(),
        "missing": report.questions.iter().map(|it| &it.key).collect::<Vec<_>>(),
        "needs": needs(advice),
        "changes": advice.changes().into_iter().map(change).collect::<Vec<_>>(),
        "proposed": recommended.map(|it| it.print()),
        "run": recommended.map(|it| it.run().print()),
        "code": report.example_code.as_ref().map(|it| &it.text),
        "conflict": conflict,
    })
}

fn settings(input: &Input) -> Map<String, Value> {
    let entry = |setting: Setting| {
        let (key, source) = (setting.key, input.source(setting.key));
        let value = (source != ValueSource::Unknown)
            .then(|| key.kind.print(setting.value(&input.query.lock)));
        let line = input.reading(key).filter(|_| source != ValueSource::Stated).map(|it| it.line);
        (
            key.name.into(),
            json!({ "name": setting.name(), "value": value, "source": source.keyword(), "line": line }),
        )
    };
    input.settings().into_iter().map(entry).collect()
}

fn needs(advice: &Advice) -> Map<String, Value> {
    let limit = |measurement: &Measurement| {
        let Measurement { is_met, limit, .. } = measurement;
        let witness = measurement.witness().as_ref().map(Resolved::print_minimal);
        let mut json = json!({ "met": is_met, "us": limit.duration.ok(), "witness": witness });
        if let Err(reason) = limit.duration {
            json["why"] = json!(reason);
        }
        if let Some(mode) = measurement.outage_mode {
            json["form"] = mode.keyword().into();
        }
        json
    };
    let (current, recommended) = (&advice.current, advice.recommended());
    let requirements = current.measurements.iter().map(|(requirement, now)| {
        let proposed = recommended.and_then(|it| it.measurement(*requirement));
        (
            requirement.keyword().into(),
            json!({ "now": limit(now), "proposed": proposed.map(limit) }),
        )
    });
    let protection = current.protection.map(|now| {
        let proposed = recommended.and_then(|it| it.protection).map(|it| limit(&it));
        ("guards".into(), json!({ "now": limit(&now), "proposed": proposed }))
    });
    requirements.chain(protection).collect()
}
