//! The faults of a run, changed by hand. The run is still possible after each change.

use locksim_analysis::editor::{FaultTimes, next_fault};
use locksim_model::{Duration, ServiceKind, Trace};
use locksim_params::{Params, Query, Scenario};
use locksim_view::diagram::{nearest, slide};

fn times(link: &str) -> FaultTimes {
    let (query, notices) = Query::parse(link);
    assert!(notices.is_empty(), "{link}: {notices:?}");
    FaultTimes::of(query.params.settled())
}

/// The link of a run, as the page would print it.
fn link(params: Params) -> String {
    Query::from(params).print()
}

#[test]
fn a_scenario_and_the_custom_run_that_it_becomes_are_the_same_run() {
    for &service in ServiceKind::ALL {
        for &scenario in Scenario::ALL {
            for pause in [0, 3, 8] {
                let pause = Duration::from_secs(pause);
                let params = Params { service, scenario, pause, ..Params::default() };
                let given = params.checked().expect("a possible run");
                let custom = given.as_custom().checked().expect("a possible run");
                let (one, other) = (Trace::of(given.setup()), Trace::of(custom.setup()));
                assert_eq!(one.events, other.events, "{service:?} {scenario:?} {pause}");
                assert_eq!(one.outcome, other.outcome, "{service:?} {scenario:?} {pause}");
            }
        }
    }
}

#[test]
fn a_fault_that_does_not_come_to_pass_never_begins_and_can_be_taken_away() {
    let times = times("scenario=custom&faults=crash:A:0.1,pause:A:write:8");
    let begins: Vec<bool> = times.begun().map(|(_, begins)| begins.is_some()).collect();
    assert_eq!(begins, [true, false]);
    assert_eq!(link(times.without(1)), "scenario=custom&faults=crash:A:0.1");
}

#[test]
fn nothing_is_added_to_a_full_list() {
    let full = vec!["crash:A:1"; 16].join(",");
    let times = times(&["scenario=custom&faults=", &full].concat());
    assert_eq!(times.with(next_fault(&times)), None);
}

#[test]
fn a_length_becomes_a_whole_number_of_steps_and_reaches_its_limits() {
    let [least, most, step] = [500, 2_100, 1_000].map(Duration::from_millis);
    let near = |millis| nearest(Duration::from_millis(millis), step, &(least..=most)).as_millis();
    assert_eq!([near(0), near(1_400), near(1_600), near(9_000)], [500, 1_000, 2_000, 2_100]);
}

#[test]
fn keys_move_a_slider_by_a_step_by_a_page_or_to_a_limit() {
    let [half, two, ten] = [500, 2_000, 10_000].map(Duration::from_millis);
    let to = |key, now| slide(key, now, [half, two], &(half..=ten)).map(Duration::as_millis);
    assert_eq!(to("ArrowRight", two), Some(2_500));
    assert_eq!(to("ArrowDown", two), Some(1_500));
    assert_eq!(to("PageUp", two), Some(4_000));
    assert_eq!(to("PageDown", two), Some(500), "it does not go below the least");
    assert_eq!((to("Home", two), to("End", two)), (Some(500), Some(10_000)));
    assert_eq!(to("Tab", two), None);
}
