//! The model and its limits, held against the recorded runs of real clients.

use std::collections::BTreeSet;

use lock_simulator::analysis::limits::{Limit, NoLimit, Report};
use lock_simulator::conformance::clients::{
    Action, Case, Measurement, Prediction, Timeline, tolerance,
};
use lock_simulator::link::{Params, Query};
use lock_simulator::sim::{Duration, FaultKind, Start, WorkloadKind};

use crate::support::{at, millis, seconds};

pub fn cases() -> Vec<Case> {
    serde_json::from_str(include_str!("../../../conformance/clients.json")).expect("it is in order")
}

fn setup(link: &str) -> Params {
    let (query, notices) = Query::parse(link);
    assert_eq!(notices, [], "{link}");
    query.params.settled()
}

fn covers(limit: Limit, length: Duration) -> bool {
    limit.length.map_or_else(|why| why == NoLimit::Unbounded, |longest| length <= longest)
}

#[test]
fn a_case_has_an_explanation_exactly_if_a_run_differs_from_the_model() {
    let is_wrong = |case: &&Case| {
        assert!(case.runs.len() >= 3, "{} has too few runs", case.query);
        let model = Prediction::of(&setup(&case.query), case.seconds);
        case.runs.iter().all(|run| model.agrees_with(run)) == case.explanation.is_some()
    };
    let cases = cases();
    let wrong: Vec<_> = cases.iter().filter(is_wrong).map(|it| (&it.title, &it.query)).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// An explanation is about certain runs and certain times. It excuses no other difference.
#[test]
fn the_runs_that_differ_from_the_model_are_the_known_ones_and_differ_as_known() {
    let mut lines = Vec::new();
    for case in cases() {
        let model = Prediction::of(&setup(&case.query), case.seconds);
        for (number, run) in (1..).zip(&case.runs).filter(|(_, run)| !model.agrees_with(run)) {
            let real = run.timeline.as_ref().expect("no recorded run has failed");
            let all = model.timelines.iter().chain([real]).flat_map(Timeline::milestones);
            lines.push(format!("{}, run {number}", case.query));
            for milestone @ (client, action) in all.collect::<BTreeSet<_>>() {
                let times = || model.timelines.iter().filter_map(|it| it.time(milestone));
                let (real, model) = (real.time(milestone), times().min().zip(times().max()));
                lines.push(format!("  {client} {action}: real {real:?}, model {model:?}"));
            }
        }
    }
    insta::assert_snapshot!("known_differences", lines.join("\n"));
}

#[test]
fn no_real_run_is_worse_than_the_limits_even_if_it_has_an_explanation() {
    for case in cases() {
        let params = setup(&case.query);
        let Some(fault) = params.setup().faults.first().copied() else { continue };
        let Start::At(start) = fault.start else { panic!("{}", case.query) };
        let limits = std::cell::LazyCell::new(|| Report::of(&params).own);
        for real in case.runs.iter().flat_map(|run| &run.timeline) {
            let next = real.time(('B', Action::Acquires));
            let is_kept = real.time(('A', Action::Quits)).is_none()
                && (next.is_none() || real.time(('A', Action::Writes)).is_some());
            let length = fault.length();
            let holds = match fault.kind {
                FaultKind::Crash | FaultKind::Stop | FaultKind::Partition => {
                    let wait = at(next.unwrap_or(case.seconds * 1_000)).since(start);
                    covers(limits.takeover, wait.saturating_sub(tolerance(params.workload)))
                }
                FaultKind::Pause => is_kept || !covers(limits.freeze, length),
                FaultKind::Outage => is_kept || !covers(limits.outage().1, length),
                // The limits say nothing about other faults.
                _ => true,
            };
            assert!(holds, "{}: {real:?}", case.query);
        }
    }
}

/// `docs/real-servers.md` lists these.
#[test]
fn the_worst_times_that_were_measured_by_hand_are_within_the_limits() {
    let kubernetes = "service=kubernetes&workload=leader&lease=15";
    for (link, takeover) in [
        (kubernetes, 22_100),
        ("service=consul&workload=leader&lease=15", 45_000),
        ("service=zookeeper&lease=60", 40_300),
        ("service=zookeeper&lease=10", 11_700),
        ("service=redis&lease=3", 3_300),
    ] {
        let params = setup(link);
        let wait = millis(takeover).saturating_sub(tolerance(params.workload));
        assert!(covers(Report::of(&params).own.takeover, wait), "{link}");
    }
    assert!(!covers(Report::of(&setup(kubernetes)).own.outage().1, seconds(11)));
}

#[test]
fn a_run_differs_if_something_is_early_or_late_or_missing_or_added() {
    let link = "service=postgres&work=9&latency=0&scenario=custom&faults=crash:A:2";
    let model = Prediction::of(&setup(link), 5);
    let agrees = |rest: &[_]| {
        let log = [&[(0, ('A', Action::Acquires))], rest].concat();
        let timeline = Ok(Timeline::of(WorkloadKind::Update, log));
        model.agrees_with(&Measurement {
            date: String::new(),
            programs: String::new(),
            stall: 0,
            timeline,
        })
    };
    let takeover = |at| (at, ('B', Action::Acquires));
    let verdicts = [1_499, 1_500, 2_500, 2_501].map(|at| agrees(&[takeover(at)]));
    assert_eq!(verdicts, [false, true, true, false]);
    assert!(!agrees(&[]));
    assert!(!agrees(&[takeover(2_000), (2_100, ('A', Action::Writes))]));
}
