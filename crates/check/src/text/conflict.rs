//! Describes conflicting requirements, and the ways to resolve the conflict.

use locksim_params::Params;
use locksim_view::text::limits::{format_exact_nowrap, outage_condition, round_down, round_up};
use locksim_view::text::{capitalize, join_with_and};

use super::findings::{describe_requirement, failover_sum};
use super::form::format_setting_for_prose;
use super::recommendations::{describe_change, setting_name};
use super::{Headline, LinkedText};
use crate::adviser::{BestValue, Conflict, Diagnosis, Relaxation, Requirement};
use crate::query::{CheckQuery, RequirementKey, Setting, changed_settings};

pub fn describe_conflict(conflict: &Conflict, current: &Diagnosis) -> Headline {
    let [requirement, other] = [Some(conflict.requirement), conflict.conflicts_with]
        .map(|it| it.map(|it| describe_requirement(current, it)));
    let requirement = requirement.unwrap_or_default();
    let (title, reason) = match other {
        Some(other) if conflict.conflicts_with == Some(Requirement::Period) => (
            format!("No settings allow both {requirement} and {other}."),
            Some(
                "Holding the lock long enough to stop a late instance would also block the next run.",
            ),
        ),
        Some(other) => (
            format!("No settings allow both {requirement} and {other}."),
            Some(
                "Other clients cannot tell a slow holder from a dead one, so they wait just as long for both.",
            ),
        ),
        None => (format!("No settings allow {requirement}."), None),
    };
    let best = conflict.best.map(|it| describe_best(&it, &current.query));
    Headline {
        finding: None,
        title,
        explanation: reason
            .map(String::from)
            .into_iter()
            .chain(best)
            .collect::<Vec<String>>()
            .join(" "),
    }
}

fn describe_best(best: &BestValue, query: &CheckQuery) -> String {
    let changes = describe_changes(query.run().params(), best.lock.params());
    let settings = changes.map_or("with your current settings".into(), |it| format!("if you {it}"));
    match (best.requirement, best.measurement.limit.duration) {
        (Requirement::FailoverTime, Ok(time)) => format!(
            "The fastest failover that meets your other requirements takes {}, {settings}. That is {}.",
            format_exact_nowrap(round_up(time)),
            failover_sum(&best.measurement.base, time)
        ),
        (_, Ok(limit)) if !best.requirement.is_upper_bound() => {
            let condition =
                best.measurement.outage_mode.map(|it| format!(" ({})", outage_condition(it)));
            format!(
                "The most that this lock tolerates is {}{}, {settings}.",
                format_exact_nowrap(round_down(limit)),
                condition.unwrap_or_default()
            )
        }
        _ => "Neither a longer lease nor any other setting that we model helps.".into(),
    }
}

/// Returns the instructions that turn one lock into another, or `None` if they are the same.
fn describe_changes(from: &Params, to: &Params) -> Option<String> {
    let describe = |it: Setting| match it.value(to).duration() {
        Some(_) => format!("set {} to {}", setting_name(&it), format_setting_for_prose(&it, to)),
        None => describe_change(it.key, to),
    };
    let changes: Vec<String> = changed_settings(from, to).into_iter().map(describe).collect();
    (!changes.is_empty()).then(|| join_with_and(&changes))
}

pub fn describe_relaxation(relaxation: &Relaxation, current: &CheckQuery) -> LinkedText {
    let relaxed = &relaxation.query;
    let changed = RequirementKey::ALL
        .iter()
        .filter(|&&it| current.requirements.get(it) != relaxed.requirements.get(it));
    let durations = changed.filter_map(|&key| {
        let value = format_exact_nowrap(relaxed.required_value(key)?);
        Some(match key {
            RequirementKey::FailoverTime => format!("accept a failover time of up to {value}"),
            RequirementKey::Work => format!("keep the work under {value}"),
            RequirementKey::Pause => format!("tolerate pauses of only {value}"),
            RequirementKey::Skew => format!("keep scheduler skew within {value}"),
            RequirementKey::Outage => format!("tolerate outages of only {value}"),
            RequirementKey::AcquireTime => format!("let a waiter give up after {value}"),
        })
    });
    let period = (current.lock.every != relaxed.lock.every)
        .then(|| format!("run the job only every {}", format_exact_nowrap(relaxed.lock.every)));
    let concessions =
        capitalize(&join_with_and(&period.into_iter().chain(durations).collect::<Vec<String>>()));
    let changes = describe_changes(relaxed.run().params(), relaxation.lock.params());
    let text = format!("{concessions}. Then {}.", changes.unwrap_or("keep your settings".into()));
    LinkedText { text, query: Some(relaxed.print()) }
}
