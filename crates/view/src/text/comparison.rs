//! Names two runs by their different settings, and says where they part.

use locksim_analysis::Run;
use locksim_analysis::comparison::Difference;
use locksim_model::{Fault, FaultList, StorageCheckKind};
use locksim_params::faults::print_fault;
use locksim_params::{
    ComparisonTarget, Query, Resolved, ResolvedQuery, Value, alternative_policy, schema,
};

use super::log::step_log;
use super::names::{format_instant, nowrap_duration, policy_name, service_name};
use super::settings;

/// A name for each of two runs that says in what it differs from the other.
pub fn run_labels(this: &Resolved, that: &Resolved) -> [String; 2] {
    [run_label(this, that), run_label(that, this)]
}

/// The settings in which a run differs from another, without those that make no difference to it.
fn run_label(this: &Resolved, that: &Resolved) -> String {
    let [own, other] = [this, that].map(|it| Query::from(*it.params()));
    let parts = other.differing_keys(&own).filter_map(|key| {
        let value = match [this, that].map(|it| it.params().get(key)) {
            [Value::Faults(these), Value::Faults(those)] => describe_fault_diff(&these, &those),
            _ if key == &schema::LIBRARY => {
                return Some(format!(
                    "Library: {}",
                    this.params().library().map_or("none", |it| it.name)
                ));
            }
            _ => settings::format_value(key, this),
        };
        Some([key.label?, ": ", &value].concat())
    });
    let parts: Vec<String> = parts.collect();
    if parts.is_empty() { "Everything else the same".into() } else { parts.join(", ") }
}

/// The faults that only this run has. If there are none, those that only the other run has, after
/// "without".
fn describe_fault_diff(these: &FaultList, those: &FaultList) -> String {
    let only = |these: &FaultList, those: &FaultList| {
        let is_missing = |fault: &&Fault| !those.iter().any(|other| other == *fault);
        let missing: Vec<String> = these.iter().filter(is_missing).map(print_fault).collect();
        missing.join(", ")
    };
    match (only(these, those), only(those, these)) {
        (own, _) if !own.is_empty() => own,
        (_, lacked) if !lacked.is_empty() => "without ".to_string() + &lacked,
        _ => these.iter().map(print_fault).collect::<Vec<String>>().join(", "),
    }
}

/// The names of the two runs, by their places on the page.
const POSITION_LABELS: [&str; 2] = ["Above", "Below"];

/// Says when two runs part, and what each of them does then.
pub fn describe_divergence(difference: Difference, runs: [&Run; 2]) -> String {
    let mut told = format!("They part at {}.", nowrap_duration(&format_instant(difference.at)));
    for ((place, step), run) in POSITION_LABELS.iter().zip(difference.steps).zip(runs) {
        let line = step_log(run).into_iter().find(|line| Some(line.number) == step);
        let text = line.map_or("Nothing more happens.".into(), |line| line.text);
        told += &format!(" {place}: {text}");
    }
    told
}

/// The lower run in words that follow "below".
pub fn comparison_label(against: ComparisonTarget, query: &ResolvedQuery) -> String {
    match against {
        ComparisonTarget::StorageCheck => other_check_label(query),
        ComparisonTarget::Service(service) => {
            let (own, other) = (query.run().params(), against.apply(query, None).compared_query());
            // Another service may not have what the storage checks.
            let lacks = other.is_some_and(|other| other.params.storage != own.storage);
            let check = if lacks { ", and without a check" } else { "" };
            format!("with {}{check}", service_name(service))
        }
        ComparisonTarget::Previous => "before your last change".into(),
    }
}

/// The same with another check, in words that follow "the same".
pub fn other_check_label(query: &ResolvedQuery) -> String {
    match alternative_policy(query.run().params()) {
        StorageCheckKind::Unchecked => "without a check".into(),
        check => format!("with {}", policy_name(check)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels_for(link: &str) -> [String; 2] {
        let (query, notices) = Query::parse(link);
        assert_eq!(notices, [], "{link}");
        run_labels(query.run(), query.compared().expect("there is another run"))
    }

    #[test]
    fn two_runs_are_named_by_what_they_differ_in() {
        for (link, this, that) in [
            (
                "compare=storage:fencing",
                "The storage checks: nothing",
                "The storage checks: fencing tokens",
            ),
            ("compare=service:redis", "Lock service: etcd", "Lock service: Redis"),
            (
                "lease=6&compare=lease:5;renew:on",
                "Lease: 6 s, A holder renews its lease: As its library does",
                "Lease: 5 s, A holder renews its lease: Yes",
            ),
            // The token does not count for etcd.
            (
                "compare=service:redis;token:incr",
                "Lock service: etcd",
                "Lock service: Redis, Fencing token: From a counter (INCR)",
            ),
            (
                "scenario=custom&faults=crash:B:2,pause:A:1:8&compare=faults:crash:B:2,pause:A:1:9",
                "Faults: pause:A:1:8",
                "Faults: pause:A:1:9",
            ),
            (
                "scenario=custom&faults=crash:B:2&compare=faults:crash:B:2,pause:A:1:9",
                "Faults: without pause:A:1:9",
                "Faults: pause:A:1:9",
            ),
            (
                "compare=starts:0,1",
                "Clients ask for the lock: A at 0 s, B at 0.25 s",
                "Clients ask for the lock: A at 0 s, B at 1 s",
            ),
        ] {
            assert_eq!(labels_for(link), [this, that], "{link}");
        }
    }

    #[test]
    fn a_service_without_tokens_is_compared_with_versions() {
        let redlock = Query::parse("service=redlock").0;
        assert_eq!(other_check_label(&redlock), "with versions");
        assert_eq!(other_check_label(&ResolvedQuery::default()), "with fencing tokens");
        assert_eq!(other_check_label(&Query::parse("storage=fencing").0), "without a check");
    }
}
