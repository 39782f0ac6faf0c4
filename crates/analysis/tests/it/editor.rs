//! Tests of fault editing. Every edit must produce a valid run.

use locksim_analysis::editor::{
    FaultEdit, FaultTimes, apply_edit, fault_fields, next_default_fault,
};
use locksim_model::event::Node;
use locksim_model::{ClientId, ServerId, Time};
use locksim_params::{Resolved, faults};
use locksim_test_support::parse_query;

fn times(query: &str) -> FaultTimes {
    FaultTimes::of(parse_query(query).run())
}

#[test]
fn untriggered_fault_has_no_start_time_and_can_be_removed() {
    let times = times("scenario=custom&faults=crash:A:0.1,pause:A:write:8");
    let started: Vec<bool> =
        times.faults_with_start_times().map(|(_, start)| start.is_some()).collect();
    assert_eq!(started, [true, false]);
    assert_eq!(times.without_fault(1).print(), "scenario=custom&faults=crash:A:0.1");
}

#[test]
fn rejects_new_fault_when_list_is_full() {
    let full = vec!["crash:A:1"; 16].join(",");
    let times = times(&["scenario=custom&faults=", &full].concat());
    assert_eq!(times.with_fault(next_default_fault(&times)), None);
}

fn print_faults(run: &Resolved) -> String {
    faults::print(&run.setup().faults)
}

#[test]
fn changing_target_keeps_fault_kind_if_supported() {
    let times = times("scenario=custom&faults=crash:A:2");
    let retarget = |node| print_faults(&apply_edit(&times, 0, FaultEdit::Target(node)));
    assert_eq!(retarget(Node::Client(ClientId::B)), "crash:B:2");
    assert_eq!(retarget(Node::Server(ServerId::FIRST)), "failover:service:2");
}

#[test]
fn fault_after_end_of_run_can_be_moved_earlier() {
    let late = times("scenario=custom&faults=crash:A:100");
    assert_eq!(
        fault_fields(&late, 0).and_then(|it| it.start),
        Some(Time::from_micros(100_000_000))
    );
    let edited = apply_edit(&late, 0, FaultEdit::Start(Time::from_micros(100_000)));
    assert_eq!(print_faults(&edited), "crash:A:0.1");
}

#[test]
fn default_faults_are_distinct() {
    let mut times = times("scenario=normal");
    for _ in 0..3 {
        let run =
            times.with_fault(next_default_fault(&times)).expect("the fault list should have room");
        times =
            FaultTimes::of(&run.params().try_resolve().expect("the edited run should be valid"));
    }
    let faults = faults::print(&times.run().setup().faults);
    assert_eq!(faults, "pause:A:0.3:8,pause:B:6:4,pause:B:7:4");
}
