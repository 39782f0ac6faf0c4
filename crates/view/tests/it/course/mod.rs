//! Tests of the lesson and the exercises.

mod client_view;
mod lesson;

use locksim_model::event::LockEndReason;
use locksim_model::{EventKind, FaultKind, Outcome};
use locksim_params::{Query, ResolvedQuery, faults};
use locksim_test_support::{A, SimulatedRun, has_event};
use locksim_view::course::{EXERCISES, Exercise, Goal, Grade, Grading};
use locksim_view::diagram::{Placement, Scene};

const TEACHING: &str = include_str!("../../../../../docs/teaching.md");

fn grade(query_string: &str) -> Grade {
    let (query, notices) = Query::parse(query_string);
    assert_eq!(notices, [], "{query_string}");
    Grading::new(Exercise::by_number(query.view.exercise).expect("the exercise exists"), &query)
        .finish()
}

fn solutions() -> Vec<&'static str> {
    TEACHING.split('`').filter_map(|code| code.strip_prefix("exercises.html?")).collect()
}

#[test]
fn each_exercise_starts_valid_and_unsolved() {
    for (number, exercise) in (1..).zip(EXERCISES) {
        assert_ne!(*Query::parse(exercise.start_query).0, Query::default());
        assert_eq!(exercise.rule_violation(Query::parse(exercise.start_query).0.run()), None);
        let start = grade(&format!("exercise={number}&{}", exercise.start_query));
        assert!(!start.is_solved, "{number}: {start:?}");
        assert_eq!(grade(&format!("exercise={number}")), start);
    }
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn published_solutions_pass_and_searches_report_bounds() {
    assert_eq!(solutions().len(), EXERCISES.len());
    for ((number, exercise), query_string) in (1..).zip(EXERCISES).zip(solutions()) {
        assert!(query_string.starts_with(&format!("exercise={number}&")), "{query_string}");
        let grade = grade(query_string);
        assert!(grade.is_solved, "{query_string}: {grade:?}");
        let is_attack =
            matches!(exercise.goal, Goal::Break(_)) && !query_string.contains("impossible");
        assert_eq!(grade.bounds.is_none(), is_attack, "{query_string}");
    }
}

#[test]
fn no_exercise_allows_a_restart() {
    let allows_crash =
        |goal| matches!(goal, Goal::Break(bounds) if bounds.kinds.contains(FaultKind::Crash));
    let exercises: Vec<_> =
        EXERCISES.iter().filter(|exercise| allows_crash(exercise.goal)).collect();
    assert!(!exercises.is_empty());
    for exercise in exercises {
        let start = Query::parse(exercise.start_query).0.run().to_custom();
        let answer = start.edit(|params| params.faults = faults::parse("crash:A:1:4").0);
        let expected = "faults=crash:A:1:4: this exercise allows no restart of a client.";
        assert_eq!(exercise.rule_violation(&answer).as_deref(), Some(expected));
    }
}

#[test]
fn changing_locked_setting_fails_and_feedback_names_it() {
    for query_string in solutions() {
        for change in ["latency=21", "clients=3", "jitter=1"] {
            let grade = grade(&format!("{query_string}&{change}"));
            assert!(
                !grade.is_solved && grade.reason.starts_with(change),
                "{query_string}: {grade:?}"
            );
        }
    }
    for (query_string, rule) in [
        ("exercise=5&pause=9", "storage=any: this exercise requires storage to be “fencing”."),
        ("exercise=3&service=redis", "allows only crash, delay"),
        ("exercise=9&scenario=revoke", "allows only"),
        ("exercise=3&service=redis&scenario=overrun", "requires client-a"),
        ("exercise=1&scenario=custom&faults=pause:A:0.3:8,pause:B:9:1", "allows one."),
        ("exercise=4&scenario=normal&work=40&pause=3", "requires pause to be “12"),
        (
            "exercise=6&storage=fencing&scenario=custom&faults=crash:B:0",
            "requires faults to be “none”",
        ),
        ("exercise=7&scenario=normal&impossible=on", "requires service to be “redis”"),
    ] {
        let grade = grade(query_string);
        assert!(!grade.is_solved && grade.reason.contains(rule), "{query_string}: {grade:?}");
    }
}

#[test]
fn alternative_solutions_pass() {
    for query_string in [
        "exercise=1&pause=8",
        "exercise=4&work=40&pause=12&lease=19",
        "exercise=2&scenario=check-pause&check=on&abort=on",
        "exercise=3&service=redis&scenario=delay",
        "exercise=3&service=redis&scenario=clock-jump",
        "exercise=4&scenario=normal&work=40&pause=12&lease=18.5",
        "exercise=5&storage=fencing&pause=5.3&theme=dark",
        "exercise=6&scenario=normal&storage=conditional",
        "exercise=7&service=redis&scenario=failover",
        "exercise=8&service=redlock&nodes=3&scenario=clock-jump",
    ] {
        let grade = grade(query_string);
        assert!(grade.is_solved, "{query_string}: {grade:?}");
    }
}

#[test]
fn wrong_impossibility_claim_fails_without_revealing_solution() {
    for ((number, exercise), query_string) in (1..).zip(EXERCISES).zip(solutions()) {
        if matches!(exercise.goal, Goal::Break(_)) && !query_string.contains("impossible") {
            let grade = grade(&format!("exercise={number}&impossible=on"));
            assert_eq!(
                (grade.title.as_str(), grade.counterexample),
                ("Not yet. It can be done.", None),
                "{number}"
            );
        }
    }
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn impossibility_claim_passes_only_with_attack_that_would_break_redis() {
    for faults in
        ["", "&scenario=custom&faults=pause:A:work:8", "&scenario=custom&faults=failover:service:3"]
    {
        let grade = grade(&format!("exercise=9&impossible=on{faults}"));
        assert_eq!(grade.title, "Not yet. Show your best attempt.", "{faults}");
    }
}

#[test]
fn changing_only_pause_start_does_not_beat_lease_check() {
    let start = EXERCISES[1].start_query;
    for anchor in ["acquired", "work", "checked", "write"] {
        assert!(!grade(&format!("exercise=2&{}", start.replace("work~0.25", anchor))).is_solved);
    }
}

#[test]
fn failed_defense_includes_counterexample() {
    let attack = grade("exercise=6").counterexample.expect("the defense has a counterexample");
    assert!(Outcome::of(attack.setup()).lost_updates > 0);
    for lease in 2..=25 {
        let grade = grade(&format!("exercise=4&scenario=normal&work=40&pause=12&lease={lease}"));
        let trace =
            SimulatedRun::of(&grade.counterexample.expect("the grade includes the worst-case run"));
        let is_beaten = has_event(&trace, |it| {
            it == EventKind::LockEnded { client: A, reason: LockEndReason::Expired }
        });
        assert_eq!((is_beaten, grade.is_solved), (lease < 19, lease == 19), "{lease}");
    }
}

#[test]
fn attack_is_graded_from_its_own_scene_only() {
    let mut attacks = 0;
    for query_string in solutions() {
        let query = Query::parse(query_string).0;
        let exercise = Exercise::by_number(query.view.exercise).expect("the exercise exists");
        let Grading::Attacking(attack) = Grading::new(exercise, &query) else { continue };
        let grade_by = |query: &ResolvedQuery| {
            let scene = Scene::of(query, Placement::Page);
            attack.grade_from_run(&scene.run, &scene.verdict)
        };
        assert_eq!(grade_by(&query), Some(grade(query_string)), "{query_string}");
        assert_eq!(grade_by(&Query::parse(exercise.start_query).0), None, "{query_string}");
        attacks += 1;
    }
    assert_eq!(attacks, 10);
}

#[test]
fn failed_defense_does_not_name_its_remedy() {
    let grade = grade("exercise=6");
    assert!(!grade.is_solved && grade.reason.contains("lost"), "{grade:?}");
    assert!(!grade.reason.contains("reads carr"), "{}", grade.reason);
}

#[test]
fn last_hint_for_breaking_the_fence_gives_a_solution() {
    let exercise = Exercise::by_number(5).expect("the exercise exists");
    assert!(exercise.hints[1].contains("0.2\u{a0}s longer than the lease"));
    let start = exercise.start_query.strip_suffix(":8").expect("the pause lasts 8 s");
    assert!(grade(&format!("exercise=5&{start}:5.2")).is_solved);
}
