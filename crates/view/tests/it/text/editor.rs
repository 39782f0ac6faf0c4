//! Faults as sentences: each of their words can be changed, and every choice leads to a possible
//! run.

use locksim_analysis::editor::{
    FaultEdit, FaultTimes, apply_edit, fault_fields, fault_for_click, fault_targets,
};
use locksim_model::{ClientId, Duration, Node, ServerId, Time};
use locksim_params::{Query, faults};
use locksim_view::text::editor::{click_hint, fault_option_labels};

fn times(link: &str) -> FaultTimes {
    FaultTimes::of(Query::parse(link).0.run())
}

#[test]
fn the_fault_of_a_scenario_is_a_sentence_that_can_be_changed() {
    let times = times("pause=8");
    let said = fault_fields(&times, 0).expect("A freezes");
    assert_eq!(
        (said.target, said.extent.duration()),
        (Node::Client(ClientId::A), Some(Duration::from_secs(8)))
    );
    assert_eq!(fault_option_labels(said.target, &times)[said.kind_index], "freezes");
    let length = apply_edit(&times, 0, FaultEdit::Amount(Duration::from_secs(3)));
    assert_eq!(faults::print(&length.setup().faults), "pause:A:work~0.25:3");
    let at = apply_edit(&times, 0, FaultEdit::Start(Time::from_micros(2_000_000)));
    assert_eq!(faults::print(&at.setup().faults), "pause:A:2:8");
}

#[test]
fn every_word_that_is_offered_leads_to_a_fault_that_says_so() {
    for link in ["", "service=redis", "service=redlock", "service=zookeeper", "service=chubby"] {
        let times = times(&[link, "&scenario=custom&faults=pause:A:0.3:8"].concat());
        for who in fault_targets(&times) {
            let theirs = FaultTimes::of(
                &apply_edit(&times, 0, FaultEdit::Target(who))
                    .params()
                    .try_resolve()
                    .expect("a run"),
            );
            let offered = fault_option_labels(who, &times);
            assert!(!offered.is_empty(), "{link}: {who:?}");
            for what in 0..offered.len() {
                let run = apply_edit(&theirs, 0, FaultEdit::Kind(what));
                let said =
                    fault_fields(&FaultTimes::of(&run.params().try_resolve().expect("a run")), 0);
                assert_eq!(
                    said.map(|it| (it.target, it.kind_index)),
                    Some((who, what)),
                    "{offered:?}"
                );
            }
        }
    }
}

#[test]
fn pressing_a_lane_adds_what_can_happen_there() {
    let times = times("scenario=normal");
    let says = |who| {
        fault_for_click(&times, who, Time::ZERO)
            .map(|fault| click_hint(&fault, Time::ZERO, times.run().setup()))
    };
    assert_eq!(says(Node::Client(ClientId::B)).as_deref(), Some("B freezes at 0\u{a0}s"));
    let service = says(Node::Server(ServerId::FIRST));
    assert_eq!(
        service.as_deref(),
        Some("The lock service fails, and another server takes over at 0\u{a0}s")
    );
}
