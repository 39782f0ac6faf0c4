//! Tests of the sentences in a run's step log and alt text.

use locksim_params::Query;
use locksim_test_support::SimulatedRun;
use locksim_view::diagram::Scene;
use locksim_view::text::step_log;

use crate::support::{Analyze as _, verdict_text};

fn trace(query: &str) -> SimulatedRun {
    let (query, notices) = Query::parse(query);
    assert_eq!(notices, []);
    locksim_test_support::run(*query.run().params())
}

fn lines(query: &str) -> Vec<String> {
    step_log(&trace(query).analyzed()).into_iter().map(|line| line.text).collect()
}

#[test]
fn repeated_attempts_collapse_to_one_line_even_if_granted() {
    for (query, expected) in [
        (
            "service=redis&latency=5000&lease=0.5",
            "Client A was granted the lock, but learns of it only after the lease has expired, so A \
             does not use it. This happens 58 times.",
        ),
        (
            "service=redlock&latency=300&lease=0.5",
            "Client A was granted the lock, but learns of it only after the lease has expired, so A \
             does not use it. This happens 343 times.",
        ),
        (
            "service=redis",
            "B’s request is denied because the lock is already held. This happens 18 times.",
        ),
        (
            "service=redlock",
            "Client B locks 0 of 5 servers. That is not a majority, so B releases any keys it set. This happens 18 times.",
        ),
    ] {
        let lines = lines(query);
        assert!(lines.iter().any(|line| line == expected), "{query}: {lines:#?}");
        assert!(lines.len() < 25, "{query}: {lines:#?}");
    }
    // The log has one line per client and per reason for failing to acquire the lock.
    assert_eq!(lines("service=redis&latency=5000&lease=0.5").len(), 5);
}

#[test]
fn repeated_renewals_collapse_to_one_line() {
    let lines = lines("renew=on&pause=3&work=20");
    let expected = "Client A renews its 5 s lease. By its own clock, the lease is now valid until \
                    8.33 s. Another 11 renewals extend it to 26.663 s.";
    assert_eq!(lines.iter().filter(|line| line.contains("renews its")).count(), 2, "{lines:#?}");
    assert!(lines.iter().any(|line| line == expected), "{lines:#?}");
}

#[test]
fn repeatedly_late_renewals_collapse_to_one_line() {
    let lines = lines("scenario=normal&renew=on&work=75&latency=1570");
    let expected = "Client A renews its 5 s lease. By its own clock, the lease is now valid until \
                    8.14 s. Another 24 renewals extend it to 83.5 s, but not always in time.";
    assert!(lines.iter().any(|line| line == expected), "{lines:#?}");
    assert!(lines.len() < 35, "{lines:#?}");
}

#[test]
fn log_reports_client_state_at_lease_expiry() {
    for (query, expected) in [
        ("", "A’s lease expires, but A is paused and cannot notice."),
        ("service=redis&scenario=overrun", "A’s lease expires, but A does not check the time."),
        ("service=redis&scenario=overrun&abort=on", "A’s lease expires."),
        ("scenario=crash", "A’s lease expires."),
    ] {
        let lines = lines(query);
        assert!(lines.iter().any(|line| line == expected), "{query}: {lines:#?}");
    }
}

#[test]
fn alt_text_describes_main_events() {
    let scene = Scene::new(trace("service=redlock&scenario=clock-jump").resolved);
    let alt_text = scene.alt_text();
    for part in ["A acquires", "clock", "A’s write is lost"] {
        assert!(alt_text.contains(part), "{alt_text}");
    }
}

#[test]
fn alt_text_length_is_bounded() {
    let long = "service=redlock&nodes=3&clients=5&retry=50&lease=0.5&latency=100&jitter=200";
    let alt_text = Scene::new(trace(long).resolved).alt_text();
    assert!(alt_text.len() < 5_000, "{} bytes", alt_text.len());
}

#[test]
fn log_describes_service_and_network_faults() {
    let partition = "scenario=custom&renew=on&work=100&faults=partition:A-service:2:90";
    for (query, expected) in [
        (
            "service=zookeeper&scenario=custom&work=10&renew=on&faults=partition:A-service:2:4",
            &[
                "Client A is partitioned from ZooKeeper for 4 s, but can still reach storage.",
                "A is disconnected from ZooKeeper.",
                "A can reach ZooKeeper again.",
                "Client A reconnects to ZooKeeper.",
            ][..],
        ),
        (&["service=chubby&", partition].concat(), &["A’s session is in jeopardy"]),
        ("service=chubby&lock-delay=10", &["Chubby will not grant the lock until 15.02 s"]),
        (
            "scenario=failover",
            &[
                "etcd loses its leader and is unavailable",
                "etcd has a new leader",
                "resets every lease to its full duration plus 1 s.",
            ],
        ),
        (
            "service=redis&scenario=failover&token=incr",
            &[
                "The Redis primary fails over to its replica with a replication lag of 0.1 s.",
                "A’s lock is lost. Client A is unaware of this.",
            ],
        ),
        (
            "service=redis&scenario=custom&faults=crash:redis1:0.3:0.1",
            &["Redis goes down for 0.1 s and loses all its state.", "Redis is back up."],
        ),
        (
            "service=redis&scenario=clock-jump&clock=slew",
            &["by running 500 ppm fast, so each 5 s lease expires up to 2.5 ms early."],
        ),
        (
            "service=redis&scenario=pause&clients=3&work=4&pause=3&release=naive",
            &[
                "Client A deletes the key without checking its owner, which is now C. Client C is unaware of this.",
            ],
        ),
        (
            "service=redis&scenario=custom&extend=naive&renew=on&work=3&\
             faults=pause:A:work~0.25:8,pause:B:0.3:20",
            &["Redis recreates A’s key as if it had never been lost."],
        ),
    ] {
        let lines = lines(query);
        for part in expected {
            assert!(lines.iter().any(|line| line.contains(part)), "{query}: {part}: {lines:#?}");
        }
    }
}

#[test]
fn repeated_disconnections_collapse_to_few_lines() {
    let partitions = "service=zookeeper&scenario=custom&work=30&renew=on&faults=partition:A-service:2:4,\
                partition:A-service:9:3.6,partition:A-service:15:3.6,partition:A-service:22:20";
    let session_lines: Vec<String> = lines(partitions)
        .into_iter()
        .filter(|line| {
            ["disconnected", "reconnects", "lock is lost"].iter().any(|part| line.contains(part))
        })
        .collect();
    let in_doubt = "Client A is disconnected from ZooKeeper. Its library cannot tell whether it \
                    still holds the lock, and tries to reconnect.";
    let first = [in_doubt, " This happens 4 times."].concat();
    let (reconnected, lost) = (
        "Client A reconnects to ZooKeeper.",
        "A’s library times out and assumes the lock is lost. Client A does not check for this.",
    );
    assert_eq!(session_lines, [&first, reconnected, in_doubt, lost]);
    // In this run, every reply arrives slightly too late.
    let slow = "service=zookeeper&scenario=normal&renew=on&clients=3&latency=1667&work=167.5";
    assert!(lines(slow).len() < 50);
}

#[test]
fn log_explains_every_rejection_reason() {
    for (query, in_log, in_verdict) in [
        (
            "storage=fencing",
            "it carries token 33, and storage has already seen 34.",
            "already seen 34",
        ),
        (
            "storage=conditional",
            "A read version 0, but the current version is 1.",
            "has changed since A read it",
        ),
        (
            "service=redis&storage=value",
            "another client has since recorded the lock value f761.",
            "another lock value",
        ),
        (
            "service=chubby&storage=fencing&sequencer=checked",
            "asks Chubby to validate A’s sequencer. It is no longer valid",
            "Chubby reports that A has lost the lock",
        ),
    ] {
        let lines = lines(query);
        let rejections: Vec<_> = lines.iter().filter(|line| line.contains("rejects")).collect();
        assert!(rejections.len() == 1 && rejections[0].contains(in_log), "{query}: {lines:#?}");
        let verdict = verdict_text(&trace(query));
        assert!(
            verdict.contains("B’s write is safe.") && verdict.contains(in_verdict),
            "{query}: {verdict}"
        );
    }
}
