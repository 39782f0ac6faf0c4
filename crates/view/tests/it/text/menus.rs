//! Tests of the explanations that most visitors see: those of the runs that the menus offer, and
//! of each library's defaults.

use std::fmt::Write as _;
use std::mem::discriminant;

use locksim_analysis::explanation::{Chain, Ending, StepKind};
use locksim_analysis::{Run, explain};
use locksim_params::library::LibraryId;
use locksim_params::{Keyword, Scenario};
use locksim_test_support::menus::{Column, menu_columns};
use locksim_test_support::query_string;
use locksim_view::text::{line_of_event, premise, step_log};

use crate::support::menus::menu_runs;
use crate::support::verdict_of;

/// Runs with the same explanation share an entry, so that a reviewer reads it only once.
fn assert_snapshot_of_explanations(snapshot: &str, columns: impl IntoIterator<Item = Column>) {
    let mut text = String::new();
    for Column { name, runs } in columns {
        let mut entries: Vec<(String, String)> = Vec::new();
        for run in runs.iter().map(Run::of) {
            let query = format!("?{}\n", query_string(run.params()));
            let verdict = verdict_of(&run).to_string().replace('\u{a0}', " ");
            match entries.iter_mut().find(|(_, other)| *other == verdict) {
                Some((queries, _)) => *queries += &query,
                None => entries.push((query, verdict)),
            }
        }
        let entries: Vec<String> =
            entries.into_iter().map(|(queries, text)| queries + &text).collect();
        writeln!(text, "# {name}\n\n{}", entries.join("\n"))
            .expect("writing to a String cannot fail");
    }
    insta::with_settings!({ prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!(snapshot, text);
    });
}

#[test]
fn explanations_of_all_menu_runs_match_snapshot() {
    assert_snapshot_of_explanations("menus", menu_columns());
}

#[test]
fn explanations_of_each_library_in_each_scenario_match_snapshot() {
    let scenarios = Scenario::KEYWORDS.iter().filter(|name| **name != Scenario::Custom.keyword());
    let columns = scenarios.map(|scenario| {
        let run = |library: &LibraryId| library.params_with(&format!("scenario={scenario}"));
        let runs = LibraryId::ALL.iter().map(|library| run(library).resolve());
        Column { name: scenario.to_string(), runs: runs.collect() }
    });
    assert_snapshot_of_explanations("libraries", columns);
}

#[test]
fn every_menu_run_has_one_to_four_steps_and_no_fallback() {
    for run in menu_runs() {
        let chain = explain(&run).episodes.worst;
        assert!(
            (1..=Chain::MAX_STEPS).contains(&chain.steps.len()) && !chain.is_fallback,
            "{}: {chain:#?}",
            query_string(run.params())
        );
    }
}

#[test]
fn safe_menu_run_with_a_fault_names_what_saved_it() {
    let is_safe = |run: &Run| !run.trace.outcome.class().is_violation();
    for run in menu_runs().filter(|run| is_safe(run) && !run.setup().faults.is_empty()) {
        // A holder that has stopped is harmless. What matters then is how its lock ends.
        let has_stopped =
            run.attempts().any(|attempt| attempt.crashed_at.or(attempt.shut_down_at).is_some());
        let saves = |kind: &StepKind| match kind {
            StepKind::LockKept(..) | StepKind::Ending(..) => true,
            StepKind::LockEnd(..) => has_stopped,
            _ => false,
        };
        assert!(explain(&run).episodes.worst.has(saves), "{}", verdict_of(&run));
    }
}

/// Returns whether two steps name the same mechanism, whatever their clients and numbers.
fn is_same_mechanism(first: &StepKind, second: &StepKind) -> bool {
    use StepKind::{LockEnd, LockKept};
    match (first, second) {
        (LockEnd(_, first), LockEnd(_, second)) => discriminant(first) == discriminant(second),
        (LockKept(_, first), LockKept(_, second)) => discriminant(first) == discriminant(second),
        (
            StepKind::Ending(_, Ending::KeepsWorking { until: first, .. }),
            StepKind::Ending(_, Ending::KeepsWorking { until: second, .. }),
        ) => first == second,
        (StepKind::Ending(_, first), StepKind::Ending(_, second)) => {
            discriminant(first) == discriminant(second)
        }
        _ => discriminant(first) == discriminant(second),
    }
}

#[test]
fn services_that_end_differently_have_different_mechanisms() {
    let mut pairs = 0;
    for Column { name, runs } in menu_columns() {
        let runs: Vec<Run> = runs.iter().map(Run::of).collect();
        let explanations: Vec<_> = runs.iter().map(explain).collect();
        for (index, first) in explanations.iter().enumerate() {
            let differs = |other: &&locksim_analysis::explanation::Explanation| {
                other.diagnosis.class != first.diagnosis.class
            };
            for second in explanations[..index].iter().filter(differs) {
                let is_shared = |kind: &StepKind| {
                    second.episodes.worst.has(|other| is_same_mechanism(kind, other))
                };
                assert!(
                    first.episodes.worst.has(|kind| !is_shared(kind)),
                    "{name}: {first:#?} {second:#?}"
                );
                pairs += 1;
            }
        }
    }
    assert!(pairs > 100, "only {pairs} pairs of services end differently");
}

#[test]
fn every_step_of_menu_run_marks_log_line_of_same_time_or_kind() {
    for run in menu_runs() {
        let lines = step_log(&run);
        for step in verdict_of(&run).steps {
            let line = line_of_event(&run, &lines, step.event).expect("the log has lines");
            let query = query_string(run.params());
            let [marked, event] = [line.event_index.expect("the line has an event"), step.event]
                .map(|index| run.trace.events[index]);
            let is_same_kind = discriminant(&marked.kind) == discriminant(&event.kind);
            assert!(marked.at == event.at || is_same_kind, "{query}: {} {}", step.text, line.text);
        }
    }
}

#[test]
fn premise_names_no_lease_above_a_lock_that_has_none() {
    for run in menu_runs().filter(|run| !run.setup().profile().has_lease()) {
        assert!(!premise(run.setup()).contains("lease"), "{}", query_string(run.params()));
    }
}
