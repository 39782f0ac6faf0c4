//! The model and its limits, held against the recorded runs of real clients.

use std::path::Path;
use std::sync::LazyLock;

use locksim_conformance::clients::{
    Case, ClientAction, Measurement, Prediction, Timeline, tolerance,
};
use locksim_conformance::plan;
use locksim_conformance::sources::ClientSources;
use locksim_model::limits::{Limit, Limits, covers};
use locksim_model::{FaultKind, OutageMode, Setup, Start, WorkloadKind};
use locksim_params::library::LibrarySpec;
use locksim_test_support::{A, at_millis, millis, resolve_query, seconds};

fn cases() -> Vec<Case> {
    serde_json::from_str(include_str!("../../clients.json")).expect("it is in order")
}

/// Each case with the model's runs.
static COMPARED: LazyLock<Vec<(Case, Prediction)>> = LazyLock::new(|| {
    let predict = |case: Case| {
        let model = Prediction::of(&setup(&case.query), case.seconds);
        (case, model)
    };
    cases().into_iter().map(predict).collect()
});

fn setup(link: &str) -> Setup {
    *resolve_query(link).setup()
}

const HOW_TO_MEND: &str = "run `cargo xtask conformance clients --missing`";

#[test]
fn each_library_has_gone_through_all_cases_that_follow_from_its_entry_and_its_limits() {
    let record = cases();
    let planned = LibrarySpec::all().flat_map(plan::cases);
    let lacking = planned.filter(|case| !record.iter().any(|known| known.has_same_inputs(case)));
    let lacking: Vec<_> = lacking.map(|case| case.query).collect();
    assert!(lacking.is_empty(), "{HOW_TO_MEND}: {lacking:#?}");
}

#[test]
fn no_program_has_changed_since_its_cases_were_run() {
    let is_stale = |case: &Case| {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let sources = ClientSources::of(&root, &case.resolved());
        !case.has_enough_runs(&sources.expect("the program is there").hash())
    };
    let stale: Vec<_> = cases().into_iter().filter(is_stale).map(|case| case.query).collect();
    assert!(stale.is_empty(), "{HOW_TO_MEND}: {stale:#?}");
}

#[test]
fn each_library_fails_for_real_with_its_old_settings_and_passes_with_the_code_that_the_check_prints()
 {
    let record = cases();
    for library in LibrarySpec::all().filter(|it| it.example_client().is_some()) {
        let planned = plan::advice_cases(library).expect(library.name);
        let [old, advised] = planned
            .map(|case| record.iter().find(|it| it.has_same_inputs(&case)).expect(HOW_TO_MEND));
        assert!(advised.resolved().params().snippet().is_some(), "{}", advised.query);
        for (case, passes) in [(old, false), (advised, true)] {
            let setup = *case.resolved().setup();
            let has_crash = setup.faults.iter().any(|it| it.kind == FaultKind::Crash);
            let is_fine = |real: &Timeline| match real.time_of(('B', ClientAction::Acquires)) {
                next if has_crash => next.is_some(),
                next if setup.workload.kind().repeats() => {
                    next.is_none() && real.holder_kept_lock()
                }
                next => next.is_some() && real.holder_kept_lock(),
            };
            let real: Vec<bool> =
                case.runs.iter().flat_map(|run| &run.timeline).map(is_fine).collect();
            assert!(
                real.len() >= 3 && real.iter().all(|it| *it == passes),
                "{}: {real:?}",
                case.query
            );
        }
    }
}

#[test]
fn the_version_of_each_entry_is_the_one_that_ran() {
    for case in cases() {
        let (Some(library), Some(run)) = (case.resolved().params().library(), case.runs.last())
        else {
            continue;
        };
        assert!(run.versions.contains(library.version), "{}: {}", library.name, run.versions);
    }
}

#[test]
fn each_message_of_an_entry_is_in_the_output_of_a_real_run() {
    let record = cases();
    for library in LibrarySpec::all() {
        let own =
            || record.iter().filter(|case| case.resolved().params().library() == Some(library));
        for message in library.messages {
            assert!(own().any(|case| case.find_log_line(message).is_some()), "{}", message.text);
        }
    }
}

#[test]
fn a_case_has_an_explanation_exactly_if_a_run_differs_from_the_model() {
    let is_wrong = |(case, model): &&(Case, Prediction)| {
        case.runs.iter().all(|run| model.agrees_with(run)) == case.explanation.is_some()
    };
    let wrong: Vec<_> = COMPARED.iter().filter(is_wrong).map(|(it, _)| &it.query).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// An explanation is about certain runs and certain times. It excuses no other difference.
#[test]
fn the_runs_that_differ_from_the_model_are_the_known_ones_and_differ_as_known() {
    let mut lines = Vec::new();
    for (case, model) in COMPARED.iter() {
        for (number, run) in (1..).zip(&case.runs).filter(|(_, run)| !model.agrees_with(run)) {
            lines.push(format!("{}, run {number}", case.query));
            lines.extend(model.comparison_lines(run).iter().map(|line| format!("  {line}")));
        }
    }
    insta::assert_snapshot!("known_differences", lines.join("\n"));
}

#[test]
fn no_real_run_is_worse_than_the_limits_even_if_it_has_an_explanation() {
    let mut broken = Vec::new();
    for case in cases() {
        let setup = setup(&case.query);
        let Some(fault) = setup.faults.first().copied() else { continue };
        let Start::At(start) = fault.start else { panic!("{}", case.query) };
        let limits = std::cell::LazyCell::new(|| Limits::of(&setup));
        for real in case.runs.iter().flat_map(|run| &run.timeline) {
            let stays =
                |limit: Limit| real.holder_kept_lock() || !covers(limit.duration, fault.duration());
            let holds = match fault.kind {
                FaultKind::Crash | FaultKind::Shutdown | FaultKind::Partition => {
                    let next =
                        real.time_of(('B', ClientAction::Acquires)).unwrap_or(case.seconds * 1_000);
                    let wait = at_millis(next)
                        .since(start)
                        .saturating_sub(tolerance(setup.workload.kind()));
                    fault.target.client() != Some(A) || covers(limits.failover.duration, wait)
                }
                FaultKind::Pause => stays(limits.pause),
                FaultKind::Outage => stays(limits.outage(OutageMode::Hang)),
                FaultKind::RefusingOutage => stays(limits.outage(OutageMode::Refuse)),
                FaultKind::StateLossOutage => stays(limits.outage(OutageMode::LoseState)),
                // The limits say nothing about other faults.
                _ => true,
            };
            broken.extend((!holds).then(|| format!("{}: {real:?}", case.query)));
        }
    }
    assert!(broken.is_empty(), "{broken:#?}");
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
        let setup = setup(link);
        let wait = millis(takeover).saturating_sub(tolerance(setup.workload.kind()));
        assert!(covers(Limits::of(&setup).failover.duration, wait), "{link}");
    }
    assert!(!covers(Limits::of(&setup(kubernetes)).worst_outage().limit.duration, seconds(11)));
}

#[test]
fn a_run_differs_if_something_is_early_or_late_or_missing_or_added() {
    let link = "service=postgres&work=9&latency=0&scenario=custom&faults=crash:A:2";
    let model = Prediction::of(&setup(link), 5);
    let agrees = |rest: &[_]| {
        let log = [&[(0, ('A', ClientAction::Acquires))], rest].concat();
        let timeline = Ok(Timeline::of(WorkloadKind::Update, log));
        model.agrees_with(&Measurement {
            date: String::new(),
            versions: String::new(),
            hash: None,
            messages: Vec::new(),
            max_stall_ms: 0,
            timeline,
        })
    };
    let takeover = |at| (at, ('B', ClientAction::Acquires));
    let verdicts = [1_499, 1_500, 2_500, 2_501].map(|at| agrees(&[takeover(at)]));
    assert_eq!(verdicts, [false, true, true, false]);
    assert!(!agrees(&[]));
    assert!(!agrees(&[takeover(2_000), (2_100, ('A', ClientAction::Writes))]));
}
