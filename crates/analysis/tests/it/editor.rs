//! The faults of a run, changed by hand. The run is still possible after each change.

use locksim_analysis::editor::{
    FaultEdit, FaultTimes, apply_edit, fault_fields, next_default_fault,
};
use locksim_model::{ClientId, Node, ServerId, Time};
use locksim_params::{Resolved, faults};
use locksim_test_support::parse_query;

fn times(link: &str) -> FaultTimes {
    FaultTimes::of(parse_query(link).run())
}

#[test]
fn a_fault_that_does_not_come_to_pass_never_begins_and_can_be_taken_away() {
    let times = times("scenario=custom&faults=crash:A:0.1,pause:A:write:8");
    let begins: Vec<bool> =
        times.faults_with_start_times().map(|(_, begins)| begins.is_some()).collect();
    assert_eq!(begins, [true, false]);
    assert_eq!(times.without_fault(1).print(), "scenario=custom&faults=crash:A:0.1");
}

#[test]
fn nothing_is_added_to_a_full_list() {
    let full = vec!["crash:A:1"; 16].join(",");
    let times = times(&["scenario=custom&faults=", &full].concat());
    assert_eq!(times.with_fault(next_default_fault(&times)), None);
}

fn list(run: &Resolved) -> String {
    faults::print(&run.setup().faults)
}

#[test]
fn a_fault_keeps_its_kind_when_it_moves_to_somebody_else_if_possible() {
    let times = times("scenario=custom&faults=crash:A:2");
    let to = |who| list(&apply_edit(&times, 0, FaultEdit::Target(who)));
    assert_eq!(to(Node::Client(ClientId::B)), "crash:B:2");
    assert_eq!(to(Node::Server(ServerId::FIRST)), "failover:service:2");
}

#[test]
fn a_fault_that_never_begins_can_be_moved_to_a_time_at_which_it_does() {
    let late = times("scenario=custom&faults=crash:A:100");
    assert_eq!(
        fault_fields(&late, 0).and_then(|it| it.start),
        Some(Time::from_micros(100_000_000))
    );
    let now = apply_edit(&late, 0, FaultEdit::Start(Time::from_micros(100_000)));
    assert_eq!(list(&now), "crash:A:0.1");
}

#[test]
fn the_button_for_one_more_fault_never_adds_the_same_one_twice() {
    let mut times = times("scenario=normal");
    for _ in 0..3 {
        let run = times.with_fault(next_default_fault(&times)).expect("there is room");
        times = FaultTimes::of(&run.params().try_resolve().expect("a run"));
    }
    let faults = faults::print(&times.run().setup().faults);
    assert_eq!(faults, "pause:A:0.3:8,pause:B:6:4,pause:B:7:4");
}
