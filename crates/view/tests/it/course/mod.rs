//! The lesson and the exercises.

mod homework;
mod lesson;
mod veil;

use locksim_model::{EventKind, LockEndReason, Outcome};
use locksim_params::{Query, ResolvedQuery};
use locksim_test_support::{A, SimulatedRun, has_event};
use locksim_view::course::{EXERCISES, Exercise, Goal, Grade, Grading};
use locksim_view::diagram::{Placement, Scene};

const TEACHING: &str = include_str!("../../../../../docs/teaching.md");

fn grade(link: &str) -> Grade {
    let (query, notices) = Query::parse(link);
    assert_eq!(notices, [], "{link}");
    Grading::new(Exercise::by_number(query.view.exercise).expect("it exists"), &query).finish()
}

fn solutions() -> Vec<&'static str> {
    TEACHING.split('`').filter_map(|code| code.strip_prefix("exercises.html?")).collect()
}

#[test]
fn every_start_keeps_the_rules_and_fails() {
    for (number, exercise) in (1..).zip(EXERCISES) {
        assert_ne!(*Query::parse(exercise.start_query).0, Query::default());
        assert_eq!(exercise.rule_violation(Query::parse(exercise.start_query).0.run()), None);
        let start = grade(&format!("exercise={number}&{}", exercise.start_query));
        assert!(!start.is_solved, "{number}: {start:?}");
        assert_eq!(grade(&format!("exercise={number}")), start);
    }
}

#[test]
fn every_exercise_has_a_published_solution_that_passes_and_a_search_names_its_bounds() {
    assert_eq!(solutions().len(), EXERCISES.len());
    for ((number, exercise), link) in (1..).zip(EXERCISES).zip(solutions()) {
        assert!(link.starts_with(&format!("exercise={number}&")), "{link}");
        let grade = grade(link);
        assert!(grade.is_solved, "{link}: {grade:?}");
        let is_attack = matches!(exercise.goal, Goal::Break(_)) && !link.contains("impossible");
        assert_eq!(grade.bounds.is_none(), is_attack, "{link}");
    }
}

#[test]
fn a_solution_that_changes_something_locked_fails_and_is_told_what() {
    for link in solutions() {
        for change in ["latency=21", "clients=3", "jitter=1"] {
            let grade = grade(&format!("{link}&{change}"));
            assert!(!grade.is_solved && grade.reason.starts_with(change), "{link}: {grade:?}");
        }
    }
    for (link, rule) in [
        ("exercise=5&pause=9", "storage=any: this exercise locks storage at fencing."),
        ("exercise=3&service=redis", "allows only crash, delay"),
        ("exercise=9&scenario=revoke", "allows only"),
        ("exercise=3&service=redis&scenario=overrun", "locks job"),
        ("exercise=1&scenario=custom&faults=pause:A:0.3:8,pause:B:9:1", "allows one."),
        ("exercise=4&scenario=normal&work=40&pause=3", "locks pause at 12"),
        ("exercise=6&storage=fencing&scenario=custom&faults=crash:B:0", "locks faults at none"),
        ("exercise=7&scenario=normal&impossible=on", "locks service at redis"),
    ] {
        let grade = grade(link);
        assert!(!grade.is_solved && grade.reason.contains(rule), "{link}: {grade:?}");
    }
}

#[test]
fn other_valid_solutions_count_however_their_link_is_written() {
    for link in [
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
        let grade = grade(link);
        assert!(grade.is_solved, "{link}: {grade:?}");
    }
}

#[test]
fn a_wrong_claim_that_it_cannot_be_done_fails_without_giving_the_solution_away() {
    for ((number, exercise), link) in (1..).zip(EXERCISES).zip(solutions()) {
        if matches!(exercise.goal, Goal::Break(_)) && !link.contains("impossible") {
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
fn a_right_claim_counts_only_with_an_attack_that_would_beat_redis() {
    for faults in
        ["", "&scenario=custom&faults=pause:A:work:8", "&scenario=custom&faults=failover:service:3"]
    {
        let grade = grade(&format!("exercise=9&impossible=on{faults}"));
        assert_eq!(grade.title, "Not yet. Show your best attempt.", "{faults}");
    }
}

#[test]
fn another_beginning_alone_does_not_beat_the_check() {
    let start = EXERCISES[1].start_query;
    for anchor in ["acquired", "work", "checked", "write"] {
        assert!(!grade(&format!("exercise=2&{}", start.replace("work~0.25", anchor))).is_solved);
    }
}

#[test]
fn a_defence_that_fails_comes_with_the_run_that_beats_it() {
    let attack = grade("exercise=6").counterexample.expect("it is beaten");
    assert!(Outcome::of(*attack.setup()).lost_updates > 0);
    for lease in 2..=25 {
        let grade = grade(&format!("exercise=4&scenario=normal&work=40&pause=12&lease={lease}"));
        let trace = SimulatedRun::of(&grade.counterexample.expect("it is attacked"));
        let is_beaten = has_event(&trace, |it| {
            it == EventKind::LockEnded { client: A, reason: LockEndReason::Expired }
        });
        assert_eq!((is_beaten, grade.is_solved), (lease < 19, lease == 19), "{lease}");
    }
}

#[test]
fn an_attack_gets_the_same_grade_from_its_scene_and_none_from_another() {
    let mut attacks = 0;
    for link in solutions() {
        let query = Query::parse(link).0;
        let exercise = Exercise::by_number(query.view.exercise).expect("it exists");
        let Grading::Attacking(attack) = Grading::new(exercise, &query) else { continue };
        let grade_by = |query: &ResolvedQuery| {
            let scene = Scene::of(query, Placement::Page);
            attack.grade_from_run(&scene.run, &scene.verdict)
        };
        assert_eq!(grade_by(&query), Some(grade(link)), "{link}");
        assert_eq!(grade_by(&Query::parse(exercise.start_query).0), None, "{link}");
        attacks += 1;
    }
    assert_eq!(attacks, 10);
}
