//! The sentences about a run: its log and its facts.

use locksim_params::Query;
use locksim_test_support::SimulatedRun;
use locksim_view::diagram::Scene;
use locksim_view::text::{facts, step_log};

use crate::support::{Analyze as _, said};

fn trace(query: &str) -> SimulatedRun {
    let (query, notices) = Query::parse(query);
    assert_eq!(notices, []);
    locksim_test_support::run(*query.run().params())
}

fn lines(query: &str) -> Vec<String> {
    step_log(&trace(query).analyzed()).into_iter().map(|line| line.text).collect()
}

#[test]
fn repeated_tries_are_told_in_one_line_even_if_the_service_said_yes() {
    for (query, told) in [
        (
            "service=redis&latency=5000&lease=0.5",
            "A had got the lock when it asked, but hears of it only after its lease. A gives it back. That \
             happens 58 times.",
        ),
        (
            "service=redlock&latency=300&lease=0.5",
            "A had got the lock when it asked, but hears of it only after its lease. A gives it back. That \
             happens 343 times.",
        ),
        ("service=redis", "B does not get the lock: it is taken. That happens 18 times."),
        (
            "service=redlock",
            "B gets 0 of 5 servers. That is no majority, so B gives them back. That happens 18 times.",
        ),
    ] {
        let lines = lines(query);
        assert!(lines.iter().any(|line| line == told), "{query}: {lines:#?}");
        assert!(lines.len() < 25, "{query}: {lines:#?}");
    }
    // There is one line for each client and each reason why it does not get the lock.
    assert_eq!(lines("service=redis&latency=5000&lease=0.5").len(), 5);
}

#[test]
fn repeated_renewals_are_told_in_one_line() {
    let lines = lines("renew=on&pause=3&work=20");
    let told = "A’s lease of 5 s is renewed. It now ends at 8.33 s, by A’s clock. A renews it 11 \
                times more, until 26.663 s.";
    assert_eq!(lines.iter().filter(|line| line.contains("is renewed")).count(), 2, "{lines:#?}");
    assert!(lines.iter().any(|line| line == told), "{lines:#?}");
}

#[test]
fn renewals_that_come_too_late_again_and_again_are_told_once() {
    let lines = lines("scenario=normal&renew=on&work=75&latency=1570");
    let told = "A’s lease of 5 s is renewed. It now ends at 8.14 s, by A’s clock. A renews it 24 \
                times more, until 83.5 s, but not always in time.";
    assert!(lines.iter().any(|line| line == told), "{lines:#?}");
    assert!(lines.len() < 35, "{lines:#?}");
}

#[test]
fn the_log_says_what_a_client_does_when_its_lease_is_over() {
    for (query, told) in [
        ("", "A’s lease is over. A is frozen and cannot notice."),
        ("service=redis&scenario=overrun", "A’s lease is over. A does not look at the clock."),
        ("service=redis&scenario=overrun&abort=on", "A’s lease is over."),
        ("scenario=crash", "A’s lease is over."),
    ] {
        let lines = lines(query);
        assert!(lines.iter().any(|line| line == told), "{query}: {lines:#?}");
    }
}

#[test]
fn the_picture_in_words_tells_what_happened_to_whom() {
    let scene = Scene::new(trace("service=redlock&scenario=clock-jump").resolved);
    let told = scene.alt_text();
    for part in ["A gets", "clock", "A’s data is lost"] {
        assert!(told.contains(part), "{told}");
    }
}

#[test]
fn the_picture_is_told_in_a_bounded_number_of_words() {
    let long = "service=redlock&nodes=3&clients=5&retry=50&lease=0.5&latency=100&jitter=200";
    let told = Scene::new(trace(long).resolved).alt_text();
    assert!(told.len() < 5_000, "{} bytes", told.len());
}

#[test]
fn what_happens_to_the_service_and_its_links_is_told_in_the_log() {
    let cut = "scenario=custom&renew=on&work=100&faults=partition:A-service:2:90";
    for (query, told) in [
        (
            "service=zookeeper&scenario=custom&work=10&renew=on&faults=partition:A-service:2:4",
            &[
                "A cannot reach ZooKeeper for 4 s, but it can reach the storage.",
                "A is disconnected from ZooKeeper.",
                "A can reach ZooKeeper again.",
                "A is in touch with ZooKeeper again.",
            ][..],
        ),
        (&["service=chubby&", cut].concat(), &["A’s session is in jeopardy"]),
        ("service=chubby&lock-delay=10", &["Chubby gives the lock to nobody until 15.02 s"]),
        (
            "scenario=failover",
            &[
                "etcd loses its leader.",
                "etcd has a new leader",
                "gives every lease its full length again, and 1 s more.",
            ],
        ),
        (
            "service=redis&scenario=failover&token=incr",
            &[
                "The Redis server fails. Its replica takes over, and is 0.1 s behind.",
                "Sentinel waits 30 s by default before it promotes a replica.",
                "A’s lock is gone. A does not know.",
            ],
        ),
        (
            "service=redis&scenario=custom&faults=crash:redis1:0.3:0.1",
            &["Redis is down for 0.1 s, and forgets everything.", "Redis is back."],
        ),
        (
            "service=redis&scenario=clock-jump&clock=slew",
            &["it runs 500 ppm too fast. A lease of 5 s ends up to 2.5 ms early."],
        ),
        (
            "service=redis&scenario=pause&clients=3&work=4&pause=3&release=naive",
            &["A deletes the key without looking whose it is. It is C’s. C does not know."],
        ),
        (
            "service=redis&scenario=custom&extend=naive&renew=on&work=3&\
             faults=pause:A:work~0.25:8,pause:B:0.3:20",
            &["Redis sets A’s key again, as if it had never been gone."],
        ),
    ] {
        let lines = lines(query);
        for part in told {
            assert!(lines.iter().any(|line| line.contains(part)), "{query}: {part}: {lines:#?}");
        }
    }
}

#[test]
fn a_client_that_is_out_of_touch_again_and_again_takes_only_a_few_lines() {
    let cuts = "service=zookeeper&scenario=custom&work=30&renew=on&faults=partition:A-service:2:4,\
                partition:A-service:9:3.6,partition:A-service:15:3.6,partition:A-service:22:20";
    let told: Vec<String> = lines(cuts)
        .into_iter()
        .filter(|line| {
            ["disconnected", "in touch", "lock is lost"].iter().any(|part| line.contains(part))
        })
        .collect();
    let doubt = "A is disconnected from ZooKeeper. Its library cannot tell whether A still has the \
                 lock, and connects again.";
    let first = [doubt, " That happens 4 times."].concat();
    let (back, lost) = (
        "A is in touch with ZooKeeper again.",
        "A’s library has heard nothing for too long, and assumes that the lock is lost. A does not check for that, and goes on.",
    );
    assert_eq!(told, [&first, back, doubt, lost]);
    // Here each answer comes a moment too late.
    let slow = "service=zookeeper&scenario=normal&renew=on&clients=3&latency=1667&work=167.5";
    assert!(lines(slow).len() < 50);
}

#[test]
fn every_reason_of_the_storage_for_a_refusal_is_told() {
    for (query, told) in [
        ("storage=fencing", "token 33 is lower than 34, which it has seen."),
        ("storage=conditional", "A read version 0, and the storage has version 1 by now."),
        ("service=redis&storage=value", "somebody newer has left the value f761."),
        (
            "service=chubby&storage=fencing&sequencer=checked",
            "asks Chubby about A’s sequencer. It is not valid any more",
        ),
    ] {
        let lines = lines(query);
        let refusals = lines.iter().filter(|line| line.contains("refuses"));
        assert!(refusals.clone().count() == 1 && refusals.clone().all(|line| line.contains(told)));
        let what = said(&trace(query));
        assert!(what.contains("B’s data is safe.") && what.contains("late"), "{query}: {what}");
    }
}

#[test]
fn a_state_that_lasts_for_0_s_is_no_fact() {
    let query = "service=chubby&latency=0&scenario=custom&faults=pause:A:0:1,pause:B:work:8";
    let trace = trace(query);
    let facts = facts(&trace, &step_log(&trace.analyzed()));
    assert!(facts.iter().all(|fact| !fact.contains(" for 0 s (")), "{facts:?}");
}
