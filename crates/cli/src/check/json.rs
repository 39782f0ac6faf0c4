//! The JSON output of `locksim check`. `docs/command-line.md` documents its keys.

use locksim_check::adviser::{Assessment, Evaluation, Measurement, Requirement, RequirementStatus};
use locksim_check::input::{Input, ValueSource};
use locksim_check::query::Setting;
use locksim_check::scan::{CheckedLock, ScanResult};
use locksim_check::text::excerpt::NOT_MODELED;
use locksim_check::text::{AdviceText, FindingText, describe_reason};
use locksim_params::{Keyword, Resolved};
use serde_json::{Map, Value, json};

/// Returns one line for each lock, whether it was checked or not.
pub fn format(scan: &ScanResult) -> String {
    let others = scan.unmodeled_locks().map(|(file, other)| {
        json!({
            "file": file.name,
            "line": other.line,
            "library": null,
            "status": scan.unmodeled_status(),
            "settings": {},
            "findings": [],
            "not_checked": [format!("{}. {NOT_MODELED}", other.description)],
            "changes": [],
            "proposed": null,
            "run": null,
        })
    });
    scan.locks.iter().map(format_lock).chain(others).map(|lock| lock.to_string() + "\n").collect()
}

fn format_lock(lock: &CheckedLock) -> Value {
    let CheckedLock { file, input, assessment, report, status } = lock;
    let fixed = assessment.after_fix();
    let usable = assessment.recommended();

    let change = |setting: Setting| {
        let value =
            |evaluation: &Evaluation| setting.key.kind.print(setting.value(&evaluation.query.lock));
        json!({ "key": setting.key.name, "name": setting.name(), "from": value(&assessment.current), "to": value(fixed) })
    };
    let conflict = assessment.conflict.map(|conflict| {
        json!({ "requirement": conflict.requirement.keyword(), "best_us": conflict.best.limit.duration.finite(), "message": report.conflict })
    });
    let finding = |text: &FindingText| json!({ "id": text.id, "severity": text.severity, "message": format!("{} {}", text.title(), text.explanation), "witness": text.witness });
    let advice = |text: &AdviceText| json!({ "message": format!("{} {}", text.title, text.explanation).trim_end(), "query": text.query });

    json!({
        "file": file.map(|file| &file.name),
        "line": input.found.as_ref().map(|lock| lock.line),
        "library": input.query.lock.library().map(|library| library.id.keyword()),
        "status": status,
        "settings": settings(input),
        "query": input.query.print(),
        "headline": report.headline(),
        "conditions": report.conditions,
        "findings": report.findings.iter().map(finding).collect::<Vec<_>>(),
        "not_checked": report.unchecked.iter().map(|entry| &entry.text).collect::<Vec<_>>(),
        "missing": report.unchecked.iter().flat_map(|entry| &entry.key).collect::<Vec<_>>(),
        "unconfirmed": lock.confirmations(),
        "requirements": requirements(assessment),
        "changes": assessment.changes().into_iter().map(change).collect::<Vec<_>>(),
        "proposed": usable.map(|query| query.print()),
        "run": usable.map(|query| query.run().print()),
        "code": report.example_code.as_ref().map(|example| &example.text),
        "conflict": conflict,
        "advice": report.advice.iter().map(advice).collect::<Vec<_>>(),
        "causes": report.causes.iter().map(|entry| entry.cause.text()).collect::<Vec<_>>(),
    })
}

fn settings(input: &Input) -> Map<String, Value> {
    let entry = |setting: Setting| {
        let key = setting.key;
        let source = input.source(key);
        let value = if source == ValueSource::Unknown {
            None
        } else {
            Some(key.kind.print(setting.value(&input.query.lock)))
        };
        let reading = if source == ValueSource::Stated { None } else { input.reading(key) };
        let line = reading.map(|reading| reading.line);

        let mut json = json!({ "name": setting.name(), "value": value, "source": source.keyword(), "line": line });
        if let Some(file) = reading.and_then(|reading| reading.file.as_deref()) {
            json["file"] = file.into();
        }
        (key.name.into(), json)
    };
    input.settings().into_iter().map(entry).collect()
}

fn requirements(assessment: &Assessment) -> Map<String, Value> {
    let limit = |measurement: &Measurement| {
        let Measurement { is_met, limit, .. } = measurement;
        let witness = measurement.witness().as_ref().map(Resolved::print_minimal);
        let mut json = json!({ "met": is_met, "us": limit.duration.finite(), "witness": witness });
        if limit.duration.finite().is_none() {
            json["why"] = json!(limit.duration);
        }
        if let Some(mode) = measurement.outage_mode {
            json["form"] = mode.keyword().into();
        }
        json
    };

    let current = &assessment.current;
    let fixed = assessment.proposed.as_ref();
    let mut requirements = Map::new();
    for &requirement in Requirement::ALL {
        let status = current.status(requirement);
        let measured = |evaluation: &Evaluation| evaluation.measurement(requirement).map(limit);
        let mut entry = match measured(current) {
            Some(now) => json!({ "now": now, "proposed": fixed.and_then(measured) }),
            None if status.is_some() => json!({}),
            None => continue,
        };

        let guesses = status.iter().flat_map(|status| status.guesses().keys());
        entry["status"] = json!(status.map(RequirementStatus::kind));
        entry["guesses"] = guesses.map(|key| key.name).collect();
        if let Some(RequirementStatus::NotChecked(reason)) = status {
            entry["not_checked"] = describe_reason(reason, &current.query).into();
        }
        requirements.insert(requirement.keyword().into(), entry);
    }
    if let Some(now) = &current.protection {
        let proposed = fixed.and_then(|evaluation| evaluation.protection.as_ref()).map(limit);
        let entry =
            json!({ "now": limit(now), "proposed": proposed, "status": null, "guesses": [] });
        requirements.insert("protection".into(), entry);
    }
    requirements
}
