//! Checks what the runs with real storage show, mostly without the model.

use std::sync::LazyLock;

use locksim_conformance::claims::CLAIMS;
use locksim_conformance::clients::{Case, ClientAction, Measurement, Prediction, RUNS_PER_CASE};
use locksim_conformance::storage::{CasePair, SERVICES, TestedService};
use locksim_model::StorageCheckKind;

static RECORD: LazyLock<Vec<Case>> = LazyLock::new(|| {
    serde_json::from_str(include_str!("../../clients.json")).expect("clients.json is valid")
});

/// Returns the latest recording of a case. `clients.rs` compares the earlier runs with the model too.
fn runs(planned: &Case) -> Vec<&'static Measurement> {
    let case = RECORD.iter().find(|case| case.has_same_inputs(planned)).expect(&planned.query);
    let runs: Vec<_> = case.runs.iter().rev().take(RUNS_PER_CASE).collect();
    assert_eq!(runs.len(), RUNS_PER_CASE, "{}", case.query);
    runs
}

fn did(run: &Measurement, client: char, action: ClientAction) -> bool {
    run.timeline.as_ref().is_ok_and(|timeline| timeline.time_of((client, action)).is_some())
}

#[test]
fn real_storage_accepts_a_stale_write_without_a_check_and_rejects_it_with_one() {
    for [long_pause, _, delayed_write, ..] in SERVICES.iter().map(TestedService::cases) {
        for CasePair { unchecked, checked } in [long_pause, delayed_write] {
            for (case, action, stored) in [
                (unchecked, ClientAction::WritesLate, "A"),
                (checked, ClientAction::WriteRejected, "B"),
            ] {
                for run in runs(&case) {
                    assert!(
                        did(run, 'B', ClientAction::Writes) && did(run, 'A', action),
                        "{run:?}"
                    );
                    assert_eq!(run.stored.as_deref(), Some(stored), "{}", case.query);
                }
            }
        }
    }
}

#[test]
fn failover_and_clock_jump_lose_an_update_only_on_redis_and_redlock() {
    for (service, stored) in SERVICES.iter().zip(["AB", "AB", "B", "B"]) {
        let [.., failover, clock_jump] = service.cases();
        for case in [failover.unchecked, clock_jump.unchecked] {
            for run in runs(&case) {
                assert!(did(run, 'A', ClientAction::Acquires), "{}", case.query);
                assert_eq!(run.stored.as_deref(), Some(stored), "{}", case.query);
            }
        }
    }
}

#[test]
fn each_holder_gets_a_higher_token() {
    let is_fenced = |case: &&Case| {
        case.has_storage && case.resolved().setup().check.kind() == StorageCheckKind::Fencing
    };
    let fenced: Vec<_> = RECORD.iter().filter(is_fenced).flat_map(runs).collect();
    assert!(fenced.len() >= 30);
    for run in fenced {
        assert!(run.tokens.len() >= 2 && run.tokens.is_sorted_by(|a, b| a < b), "{run:?}");
    }
}

#[test]
fn real_runs_confirm_every_claim_of_the_lesson() {
    for claim in CLAIMS {
        for run in runs(&claim.case()) {
            assert!(claim.is_confirmed_by(run), "{}: {run:?}", claim.statement);
        }
    }
}

#[test]
fn run_with_another_stored_value_differs_from_the_model() {
    let [CasePair { unchecked: case, .. }, ..] = SERVICES[0].cases();
    let (model, run) = (Prediction::of(case.resolved().setup(), case.seconds), runs(&case)[0]);
    assert!(model.agrees_with(run));
    assert!(!model.agrees_with(&Measurement { stored: Some("BA".into()), ..run.clone() }));
}
