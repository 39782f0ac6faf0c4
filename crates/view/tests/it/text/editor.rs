//! Tests of the fault editor. Every field of a fault can be changed, and every option produces a
//! valid run.

use locksim_analysis::editor::{FaultEdit, FaultTimes, apply_edit, fault_fields, fault_targets};
use locksim_model::event::Node;
use locksim_model::{ClientId, Duration, Time};
use locksim_params::{Query, faults};
use locksim_view::text::editor::{amount_prefix, fault_option_labels};

fn times(query: &str) -> FaultTimes {
    FaultTimes::of(Query::parse(query).0.run())
}

#[test]
fn scenario_fault_is_editable() {
    let times = times("pause=8");
    let fields = fault_fields(&times, 0).expect("the scenario should have a fault");
    assert_eq!(
        (fields.target, fields.extent.duration()),
        (Node::Client(ClientId::A), Some(Duration::from_secs(8)))
    );
    assert_eq!(fault_option_labels(fields.target, &times)[fields.kind_index], "pauses");
    let shortened = apply_edit(&times, 0, FaultEdit::Amount(Duration::from_secs(3)));
    assert_eq!(faults::print(&shortened.setup().faults), "pause:A:work~0.25:3");
    let moved = apply_edit(&times, 0, FaultEdit::Start(Time::from_micros(2_000_000)));
    assert_eq!(faults::print(&moved.setup().faults), "pause:A:2:8");
}

#[test]
fn every_option_produces_matching_fault() {
    for query in ["", "service=redis", "service=redlock", "service=zookeeper", "service=chubby"] {
        let times = times(&[query, "&scenario=custom&faults=pause:A:0.3:8"].concat());
        for target in fault_targets(&times) {
            let retargeted = FaultTimes::of(
                &apply_edit(&times, 0, FaultEdit::Target(target))
                    .params()
                    .try_resolve()
                    .expect("the edited run should be valid"),
            );
            let options = fault_option_labels(target, &times);
            assert!(!options.is_empty(), "{query}: {target:?}");
            for kind_index in 0..options.len() {
                let run = apply_edit(&retargeted, 0, FaultEdit::Kind(kind_index));
                let fields = fault_fields(
                    &FaultTimes::of(
                        &run.params().try_resolve().expect("the edited run should be valid"),
                    ),
                    0,
                );
                assert_eq!(
                    fields.map(|it| (it.target, it.kind_index)),
                    Some((target, kind_index)),
                    "{options:?}"
                );
            }
        }
    }
}

#[test]
fn crash_can_be_made_temporary_except_in_an_exercise() {
    let times = times("scenario=custom&faults=crash:A:1");
    let target = Node::Client(ClientId::A);
    let position = |times: &FaultTimes| {
        fault_option_labels(target, times).iter().position(|label| label == "crashes temporarily")
    };
    let option = position(&times).expect("the editor should offer a restart");
    let edited = FaultTimes::of(&apply_edit(&times, 0, FaultEdit::Kind(option)));
    assert_eq!(faults::print(&edited.run().setup().faults), "crash:A:1:8");
    assert_eq!(fault_fields(&edited, 0).as_ref().map(amount_prefix), Some(" and restarts after "));
    assert_eq!(position(&times.with_limits(2, |_| true)), None);
}
