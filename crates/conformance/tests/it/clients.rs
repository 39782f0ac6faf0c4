//! Checks the model and its limits against the recorded runs of real clients.

use std::path::Path;
use std::sync::LazyLock;

use locksim_conformance::clients::{
    Case, ClientAction, Measurement, Prediction, Timeline, tolerance,
};
use locksim_conformance::history::{Action, History};
use locksim_conformance::plan;
use locksim_conformance::sources::ClientSources;
use locksim_model::limits::{Limit, Limits};
use locksim_model::{Duration, FaultKind, OutageMode, Setup, Start, Time, WorkloadKind};
use locksim_params::library::{LibraryId, LibrarySpec};
use locksim_test_support::{A, at_millis, millis, resolve_query, seconds};

fn cases() -> Vec<Case> {
    serde_json::from_str(include_str!("../../clients.json")).expect("clients.json is valid")
}

/// Each recorded case, paired with the model’s prediction.
static PREDICTIONS: LazyLock<Vec<(Case, Prediction)>> = LazyLock::new(|| {
    let predict = |case: Case| {
        let model = Prediction::of(&setup(&case.query), case.seconds);
        (case, model)
    };
    cases().into_iter().map(predict).collect()
});

fn setup(query: &str) -> Setup {
    *resolve_query(query).setup()
}

const RERUN_HINT: &str = "run `cargo xtask conformance clients --missing`";

#[test]
fn every_planned_case_is_recorded() {
    let record = cases();
    let planned = LibrarySpec::all().flat_map(plan::cases);
    let missing =
        planned.filter(|case| !record.iter().any(|recorded| recorded.has_same_inputs(case)));
    let missing: Vec<_> = missing.map(|case| case.query).collect();
    assert!(missing.is_empty(), "{RERUN_HINT}: {missing:#?}");
}

#[test]
fn client_sources_are_unchanged_since_recorded_runs() {
    let is_stale = |case: &Case| {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let sources = ClientSources::of(&root, case);
        case.missing_runs(&sources.expect("the client sources are readable").hash()) > 0
    };
    let stale: Vec<_> = cases().into_iter().filter(is_stale).map(|case| case.query).collect();
    assert!(stale.is_empty(), "{RERUN_HINT}: {stale:#?}");
}

#[test]
fn real_clients_fail_with_original_settings_and_pass_with_recommended_code() {
    let record = cases();
    for library in LibrarySpec::all().filter(|it| it.example_client().is_some()) {
        let planned = plan::advice_cases(library).expect(library.name);
        let [original, recommended] = planned
            .map(|case| record.iter().find(|it| it.has_same_inputs(&case)).expect(RERUN_HINT));
        assert!(recommended.resolved().params().snippet().is_some(), "{}", recommended.query);
        for (case, passes) in [(original, false), (recommended, true)] {
            let setup = *case.resolved().setup();
            let has_crash = setup.faults.iter().any(|it| it.kind == FaultKind::Crash);
            let has_passed = |real: &Timeline| match real.time_of(('B', ClientAction::Acquires)) {
                next if has_crash => next.is_some(),
                next if setup.workload.kind().repeats() => {
                    next.is_none() && real.holder_kept_lock()
                }
                next => next.is_some() && real.holder_kept_lock(),
            };
            let real: Vec<bool> =
                case.runs.iter().flat_map(|run| &run.timeline).map(has_passed).collect();
            assert!(
                real.len() >= 3 && real.iter().all(|it| *it == passes),
                "{}: {real:?}",
                case.query
            );
        }
    }
}

#[test]
fn real_clients_survive_every_form_of_the_required_outage_only_after_the_fix() {
    use LibraryId::{ClientGo, Etcd, NodeRedlock, Redisson};
    let record = cases();
    let kept_lock = |planned: &Case| -> Vec<bool> {
        let case = record.iter().find(|case| case.has_same_inputs(planned)).expect(RERUN_HINT);
        assert!(case.resolved().params().snippet().is_some(), "{}", case.query);
        case.runs.iter().flat_map(|run| &run.timeline).map(Timeline::holder_kept_lock).collect()
    };
    for library in [Etcd, ClientGo, Redisson, NodeRedlock] {
        let pairs = plan::outage_fix_cases(library.spec());
        assert_eq!(pairs.len(), 3, "{library:?}");
        assert!(
            pairs.iter().any(|[original, _]| !kept_lock(original).contains(&true)),
            "{library:?}"
        );
        for [_, fixed] in &pairs {
            let real = kept_lock(fixed);
            assert!(real.len() >= 3 && !real.contains(&false), "{}: {real:?}", fixed.query);
        }
    }
}

#[test]
fn fix_for_aligned_timers_excludes_a_late_instance_and_recovers_at_the_next_run() {
    let record = cases();
    let planned = plan::aligned_timer_cases().expect("the checker proposes a lease");
    // The second in which B acquires the lock: during A’s work, never, and in the next period.
    for (case, second) in planned.iter().zip([Some(1), None, Some(10)]) {
        let recorded = record.iter().find(|other| other.has_same_inputs(case)).expect(RERUN_HINT);
        let timelines = recorded.runs.iter().flat_map(|run| &run.timeline);
        let real: Vec<_> = timelines
            .map(|real| real.time_of(('B', ClientAction::Acquires)).map(|millis| millis / 1_000))
            .collect();
        assert!(
            real.len() >= 3 && real.iter().all(|real| *real == second),
            "{}: {real:?}",
            case.query
        );
    }
}

#[test]
fn library_spec_versions_match_recorded_runs() {
    for case in cases() {
        let (Some(library), Some(run)) = (case.resolved().params().library(), case.runs.last())
        else {
            continue;
        };
        assert!(run.versions.contains(library.version), "{}: {}", library.name, run.versions);
    }
}

#[test]
fn library_spec_messages_appear_in_recorded_logs() {
    let record = cases();
    for library in LibrarySpec::all() {
        let library_cases =
            || record.iter().filter(|case| case.resolved().params().library() == Some(library));
        for message in library.guide().messages {
            assert!(
                library_cases().any(|case| case.find_log_line(message).is_some()),
                "{}",
                message.text
            );
        }
    }
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn case_has_explanation_exactly_when_it_differs_from_model() {
    let is_wrong = |(case, model): &&(Case, Prediction)| {
        case.runs.iter().all(|run| model.agrees_with(run)) == case.explanation.is_some()
    };
    let wrong: Vec<_> = PREDICTIONS.iter().filter(is_wrong).map(|(it, _)| &it.query).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// A case’s explanation covers only the differences that were known when it was written. The
/// snapshot catches any new difference.
#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn differences_from_model_match_snapshot() {
    let mut lines = Vec::new();
    for (case, model) in PREDICTIONS.iter() {
        for (number, run) in (1..).zip(&case.runs).filter(|(_, run)| !model.agrees_with(run)) {
            lines.push(format!("{}, run {number}", case.query));
            lines.extend(model.comparison_lines(run).iter().map(|line| format!("  {line}")));
        }
    }
    insta::assert_snapshot!("known_differences", lines.join("\n"));
}

/// Returns whether the real run of a case with one fault respects the limit for that fault. The
/// run was watched for `observed`.
fn is_within_limits(setup: &Setup, limits: &Limits, real: &Timeline, observed: Duration) -> bool {
    let [fault] = &setup.faults[..] else { return true };
    let respects =
        |limit: Limit| real.holder_kept_lock() || !limit.duration.covers(fault.duration());
    let acquired = real.time_of(('A', ClientAction::Acquires)).map(at_millis);
    let ends_before_grant = matches!(fault.start, Start::At(at) if fault.extent.duration().is_some_and(|duration| Some(at + duration) < acquired));
    match fault.kind {
        // There is no failover unless the partition isolates a holder.
        FaultKind::Partition if ends_before_grant || fault.target.server().is_some() => true,
        FaultKind::Crash | FaultKind::Shutdown | FaultKind::Partition
            if fault.target.client() == Some(A) =>
        {
            let start = match fault.start {
                Start::At(at) => at,
                Start::After { offset, .. } => {
                    at_millis(real.time_of(('A', ClientAction::Acquires)).unwrap_or_default())
                        + offset
                }
            };
            match real.time_of(('B', ClientAction::Acquires)) {
                Some(next) => {
                    let failover_time = at_millis(next).since(start);
                    limits
                        .failover
                        .duration
                        .covers(failover_time.saturating_sub(tolerance(setup.workload.kind())))
                }
                // Without a takeover, the failover has taken at least the rest of the run.
                None => {
                    limits.failover.duration.covers((Time::ZERO + observed).since(start))
                        || real.time_of(('B', ClientAction::StopsWaiting)).is_some()
                }
            }
        }
        FaultKind::Pause => respects(limits.pause),
        FaultKind::Outage => respects(limits.outage(OutageMode::Hang)),
        FaultKind::RefusingOutage => respects(limits.outage(OutageMode::Refuse)),
        FaultKind::DroppingOutage => respects(limits.outage(OutageMode::Drop)),
        FaultKind::StateLossOutage => respects(limits.outage(OutageMode::LoseState)),
        // The limits do not cover other faults.
        _ => true,
    }
}

#[test]
fn real_runs_stay_within_limits_even_if_they_differ_from_model() {
    let mut violations = Vec::new();
    for case in cases().iter().filter(|it| it.query.contains("faults=")) {
        let setup = setup(&case.query);
        let limits = Limits::of(&setup);
        let real = case.runs.iter().flat_map(|run| &run.timeline);
        let exceeding =
            real.filter(|it| !is_within_limits(&setup, &limits, it, seconds(case.seconds)));
        violations.extend(exceeding.map(|real| format!("{}: {real:?}", case.query)));
    }
    assert!(violations.is_empty(), "{violations:#?}");
}

fn timeline(workload: WorkloadKind, entries: &[(u64, char, Action)]) -> Timeline {
    let entries = entries.iter().copied().map(Into::into).collect();
    Timeline::of(workload, &History { duration_ms: 60_000, entries, stored: None })
}

#[test]
fn late_write_or_missing_takeover_exceeds_limits() {
    let is_within = |faults: &str, rest: &[_]| {
        let setup = setup(&format!("library=redis-py&lease=5&scenario=custom&faults={faults}"));
        let entries = [&[(0, 'A', Action::Acquires)], rest].concat();
        is_within_limits(
            &setup,
            &Limits::of(&setup),
            &timeline(WorkloadKind::Update, &entries),
            seconds(60),
        )
    };
    let (write, takeover) = ((1_500, 'A', Action::Writes), (1_600, 'B', Action::Acquires));
    assert!(is_within("pause:A:0.2:1", &[write, takeover]));
    assert!(!is_within("pause:A:0.2:1", &[write, takeover, (1_700, 'A', Action::Writes)]));
    assert!(is_within("crash:A:0.2", &[(5_000, 'B', Action::Acquires)]));
    assert!(!is_within("crash:A:0.2", &[]));
}

/// These measurements are listed in `crates/harness/README.md`.
#[test]
fn manually_measured_worst_cases_are_within_limits() {
    let kubernetes = "service=kubernetes&workload=leader&lease=15";
    for (query, failover_ms) in [
        (kubernetes, 22_100),
        ("service=consul&workload=leader&lease=15", 45_000),
        ("service=zookeeper&lease=60", 40_300),
        ("service=zookeeper&lease=10", 11_700),
        ("service=redis&lease=3", 3_300),
    ] {
        let setup = setup(query);
        let failover_time = millis(failover_ms).saturating_sub(tolerance(setup.workload.kind()));
        assert!(Limits::of(&setup).failover.duration.covers(failover_time), "{query}");
    }
    assert!(!Limits::of(&setup(kubernetes)).worst_outage().limit.duration.covers(seconds(11)));
}

#[test]
fn run_differs_if_action_is_early_late_missing_or_extra() {
    let query = "service=postgres&work=9&latency=0&scenario=custom&faults=crash:A:2";
    let model = Prediction::of(&setup(query), 5);
    let agrees = |rest: &[_]| {
        let log = [&[(0, 'A', Action::Acquires)], rest].concat();
        let timeline = Ok(timeline(WorkloadKind::Update, &log));
        model.agrees_with(&Measurement {
            date: String::new(),
            versions: String::new(),
            hash: None,
            messages: Vec::new(),
            max_stall_ms: 0,
            stored: None,
            tokens: Vec::new(),
            timeline,
        })
    };
    let failover = |at| (at, 'B', Action::Acquires);
    let verdicts = [1_499, 1_500, 2_500, 2_501].map(|at| agrees(&[failover(at)]));
    assert_eq!(verdicts, [false, true, true, false]);
    assert!(!agrees(&[]));
    assert!(!agrees(&[failover(2_000), (2_100, 'A', Action::Writes)]));
}
