//! Faults as sentences: each of their words can be changed, and every choice leads to a possible
//! run.

use locksim_analysis::editor::{FaultTimes, Word, pressed, reworded, sentence, victims};
use locksim_model::{ClientId, Duration, Node, ServerId, Time};
use locksim_params::{Query, faults};
use locksim_view::text::editor::{press_hint, what_happens};

fn times(link: &str) -> FaultTimes {
    FaultTimes::of(Query::parse(link).0.run())
}

#[test]
fn the_fault_of_a_scenario_is_a_sentence_that_can_be_changed() {
    let times = times("pause=8");
    let said = sentence(&times, 0).expect("A freezes");
    assert_eq!(
        (said.who, said.extent.length()),
        (Node::Client(ClientId::A), Some(Duration::from_secs(8)))
    );
    assert_eq!(what_happens(said.who, &times)[said.what], "freezes");
    let length = reworded(&times, 0, Word::Length(Duration::from_secs(3)));
    assert_eq!(faults::print(&length.setup().faults), "pause:A:work~0.25:3");
    let at = reworded(&times, 0, Word::At(Time::from_micros(2_000_000)));
    assert_eq!(faults::print(&at.setup().faults), "pause:A:2:8");
}

#[test]
fn every_word_that_is_offered_leads_to_a_fault_that_says_so() {
    for link in ["", "service=redis", "service=redlock", "service=zookeeper", "service=chubby"] {
        let times = times(&[link, "&scenario=custom&faults=pause:A:0.3:8"].concat());
        for who in victims(&times) {
            let theirs = FaultTimes::of(
                &reworded(&times, 0, Word::Who(who)).params().try_resolve().expect("a run"),
            );
            let offered = what_happens(who, &times);
            assert!(!offered.is_empty(), "{link}: {who:?}");
            for what in 0..offered.len() {
                let run = reworded(&theirs, 0, Word::What(what));
                let said =
                    sentence(&FaultTimes::of(&run.params().try_resolve().expect("a run")), 0);
                assert_eq!(said.map(|it| (it.who, it.what)), Some((who, what)), "{offered:?}");
            }
        }
    }
}

#[test]
fn pressing_a_lane_adds_what_can_happen_there() {
    let times = times("scenario=normal");
    let says = |who| {
        pressed(&times, who, Time::ZERO)
            .map(|fault| press_hint(&fault, Time::ZERO, times.run().setup()))
    };
    assert_eq!(says(Node::Client(ClientId::B)).as_deref(), Some("B freezes at 0\u{a0}s"));
    let service = says(Node::Server(ServerId::FIRST));
    assert_eq!(
        service.as_deref(),
        Some("The lock service fails, and another server takes over at 0\u{a0}s")
    );
}
