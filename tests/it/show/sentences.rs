//! The sentences about a run: its verdict, its log and its facts.

use lock_simulator::link::Query;
use lock_simulator::show::{Scene, words};
use lock_simulator::sim::Trace;

fn trace(query: &str) -> Trace {
    let (query, notices) = Query::parse(query);
    assert_eq!(notices, []);
    Trace::of(query.setup())
}

fn lines(query: &str) -> Vec<String> {
    words::log(&trace(query)).into_iter().map(|line| line.text).collect()
}

#[test]
fn the_verdict_says_what_went_wrong_and_why() {
    for (query, parts) in [
        ("", &["A’s write arrived 3.1 s after etcd had ended its lease", "stopped for 8 s"][..]),
        ("service=zookeeper", &["A stopped for 8 s on a lease of 5 s."]),
        ("scenario=check-pause", &["had checked its lease, but then stopped for 8 s"]),
        (
            "service=redis&scenario=overrun",
            &["A’s work took 8 s, on a lease of 5 s that it did not renew."],
        ),
        (
            "service=redis&scenario=normal&work=300",
            &["A’s late write fell", "The work takes 300 s, and nobody renews the lease of 5 s"],
        ),
        ("scenario=delay", &["A’s write was held up for 8 s on its way."]),
        ("scenario=normal&latency=700&lease=2&renew=off", &["Nobody renews the lease of 2 s."]),
        (
            "service=redlock&scenario=clock-jump",
            &[
                "Two clients could rely on the lock at once, for 0.34 s",
                "the clock of redis 3 stepped ahead by 6 s",
                "B wrote over “from A”, which it had not read, so A’s update is lost",
            ],
        ),
        ("pause=4.95&clients=5", &["was accepted. No later holder had written yet"]),
        ("pause=5.2", &["A’s late write fell between B’s read and B’s write"]),
        // The write that does the harm is not the first late one.
        ("scenario=normal&work=8&clients=3&renew=off", &["A’s late write fell between B’s read"]),
        ("storage=fencing", &["A’s late write was refused: its token 33 is lower than 34"]),
        (
            "scenario=crash",
            &["A crashed. A’s lease had to run out before B got the lock, after 5.31 s."],
        ),
        // It names the next holder, not the client that waited longest.
        (
            "scenario=crash&service=redis&clients=5",
            &["A’s lease had to run out before E got the lock, after 4.096 s"],
        ),
        ("obey=on", &["A noticed that its lease was over and did not write."]),
        (
            "latency=5000&lease=0.5&obey=on",
            &["B lost its session while it waited, and gave up. A message takes 5 s."],
        ),
        (
            "service=redis&latency=5000&lease=0.5",
            &["A and B had not got the lock when the run ended, at 600 s."],
        ),
        (
            "scenario=overrun&pause=300&renew=on&clients=5&work=300",
            &["C, D and E had not got the lock", "cut short at 600 s, when B was not done"],
        ),
        // Either would be enough.
        ("latency=5000", &["A stopped for 8 s on a lease of 5 s. A message takes 5 s."]),
        ("scenario=clock-jump", &["The clock jump changed nothing"]),
        ("service=redlock&scenario=clock-jump", &["A could reach only 3 of 5 servers"]),
    ] {
        let what = words::verdict(&trace(query)).what;
        for part in parts {
            assert!(what.contains(part), "{query}: {what}");
        }
    }
}

#[test]
fn a_version_check_leaves_nothing_to_luck() {
    let says = |query| Scene::new(trace(query).setup, None).verdict.says;
    let late = "service=redis&storage=conditional&lease=10&pause=4&work=12";
    assert_eq!(says(late), "A’s data is safe.");
    assert_eq!(says("pause=4.95"), "Nothing is lost, by luck.");
    assert_eq!(says("pause=4.95&storage=conditional"), "Nothing is lost.");
    // Both have the lock at once, and B reads only after A has saved.
    let both = "service=redis&scenario=failover&work=0.2&storage=conditional";
    let why = Scene::new(trace(both).setup, None).verdict.why;
    assert!(why.starts_with("The version check protects the data. "), "{why}");
}

#[test]
fn nothing_is_said_about_writes_where_nobody_wrote() {
    for query in ["service=redis&latency=5000&lease=0.5", "latency=5000&lease=0.5&obey=on"] {
        let verdict = words::verdict(&trace(query));
        assert_eq!(verdict.lead, "Nobody wrote. ");
        assert!(!verdict.what.contains("Every write"), "{}", verdict.what);
    }
}

#[test]
fn repeated_tries_are_told_in_one_line_even_if_the_service_said_yes() {
    for (query, told) in [
        (
            "service=redis&latency=5000&lease=0.5",
            "A gets the lock, but its lease is over before A hears of it. A gives it back. That \
             happens 58 times.",
        ),
        (
            "service=redlock&latency=300&lease=0.5",
            "A gets the lock, but its lease is over before A hears of it. A gives it back. That \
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
        ("service=redis&scenario=overrun&obey=on", "A’s lease is over."),
        ("scenario=crash", "A’s lease is over."),
    ] {
        let lines = lines(query);
        assert!(lines.iter().any(|line| line == told), "{query}: {lines:#?}");
    }
}

#[test]
fn the_picture_in_words_tells_what_happened_to_whom() {
    let scene = Scene::new(trace("service=redlock&scenario=clock-jump").setup, None);
    let told = scene.spoken();
    for part in ["A gets", "clock", "A’s data is lost"] {
        assert!(told.contains(part), "{told}");
    }
}

#[test]
fn fencing_is_recommended_exactly_where_it_would_have_helped() {
    let advised = |query| words::verdict(&trace(query)).remedy.contains("would have refused");
    for query in ["", "scenario=overrun&renew=off", "scenario=delay", "service=zookeeper&pause=20"]
    {
        assert!(advised(query), "{query}");
    }
    for query in
        ["pause=5.1", "renew=off&scenario=normal&work=300", "latency=5000", "service=redis"]
    {
        assert!(!advised(query), "{query}");
    }
}

#[test]
fn the_picture_is_told_in_a_bounded_number_of_words() {
    let long = "service=redlock&nodes=3&clients=5&retry=50&lease=0.5&latency=100&jitter=200";
    let told = Scene::new(trace(long).setup, None).spoken();
    assert!(told.len() < 5_000, "{} bytes", told.len());
}

#[test]
fn what_happens_to_the_service_and_its_links_is_told_in_the_log() {
    let cut = "scenario=custom&renew=on&work=100&faults=cut:A-service:2:90";
    for (query, told) in [
        (
            "service=zookeeper&scenario=custom&work=10&renew=on&faults=cut:A-service:2:4",
            &[
                "A cannot reach ZooKeeper for 4 s, but it can reach the storage.",
                "A is disconnected from ZooKeeper.",
                "A can reach ZooKeeper again.",
                "A is in touch with ZooKeeper again.",
            ][..],
        ),
        (&["service=chubby&", cut].concat(), &["A’s session is in jeopardy"]),
        ("service=chubby&lockdelay=10", &["Chubby gives the lock to nobody until 15.02 s"]),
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
    let cuts = "service=zookeeper&scenario=custom&work=30&renew=on&faults=cut:A-service:2:4,\
                cut:A-service:9:3.6,cut:A-service:15:3.6,cut:A-service:22:20";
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
        "A’s library hears that the lock is lost. A does not ask it.",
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
        let what = words::verdict(&trace(query)).what;
        assert!(what.contains("A’s late write was refused"), "{query}: {what}");
    }
}

#[test]
fn the_verdict_names_the_service_that_failed_and_how() {
    for (query, part) in [
        (
            "service=redis&scenario=failover",
            "the replica that took its place did not know of the lock yet",
        ),
        ("service=redis&scenario=failover&token=incr&storage=fencing", "the same token 33"),
        ("service=redlock&scenario=failover", "redis 3 came back without its memory"),
        ("service=redis&scenario=failover&storage=conditional", "Nothing was lost this time."),
        (
            "service=redis&scenario=clock-jump&clock=slew",
            "so a lease of 5 s ended up to 2.5 ms early",
        ),
        ("scenario=failover", "The new leader knew of the lock"),
        ("scenario=partition", "A could not reach etcd for 8 s"),
        ("scenario=partition&obey=on", "A noticed that its lease was over and did not write."),
        ("service=zookeeper&scenario=partition&obey=on", "had lost touch with ZooKeeper"),
        ("service=chubby&lockdelay=10", "Chubby was still holding the lock back"),
        (
            "scenario=custom&renew=on&work=15&recheck=off&faults=pause:B:1:10",
            "A client whose session had ended did not look for its own key",
        ),
    ] {
        let what = words::verdict(&trace(query)).what;
        assert!(what.contains(part), "{query}: {what}");
    }
}

#[test]
fn what_is_said_about_fencing_tokens_is_true_of_the_write_in_the_verdict() {
    for (query, part) in [
        ("latency=5000", "Fencing tokens alone are no help here, since the storage had seen no"),
        ("storage=conditional&pause=5.2", "Fencing tokens alone are no help here, since"),
        ("storage=fencing&pause=5.2", "Fencing tokens alone are no help here, since"),
        ("renew=off&work=6&clients=3", "they would refuse this write, but not another"),
        ("renew=off&work=300&lease=0.5&clients=5", "they would refuse this write, but not another"),
    ] {
        let said = words::verdict(&trace(query)).remedy;
        assert!(said.contains(part), "{query}: {said}");
    }
    let said = words::verdict(&trace("service=redis&latency=5000")).remedy;
    assert!(!said.contains("okens"), "{said}");
}

#[test]
fn the_verdict_blames_the_fault_that_did_it_and_not_the_first_one() {
    for (faults, part) in [
        ("faults=pause:A:0:0.1,pause:A:work~0.25:8", "A stopped for 8 s"),
        ("faults=pause:A:work:1,pause:A:work~0.5:8", "A stopped for 8 s"),
        ("renew=on&faults=cut:A-service:acquired~0.1:0.2,pause:A:work~0.35:8", "A stopped for 8 s"),
        (
            "renew=on&work=8&faults=cut:A-service:acquired~0.1",
            "A could not reach etcd, so its lease of 5 s was not renewed",
        ),
        // The write had left before the pause.
        ("faults=pause:A:2:8,delay:A-storage:write:8", "A’s write was held up for 8 s"),
        (
            "renew=on&work=8&faults=cut:B-service:0.4:2,cut:A-service:0.4:9",
            "A could not reach etcd for 9 s",
        ),
        ("service=redlock&renew=on&faults=cut:A-redis1:0:1,pause:A:work:8", "A stopped for 8 s"),
        (
            "service=redis&faults=jump:redis1:0:0.1,failover:service:acquired",
            "Redis lost its primary",
        ),
        (
            "service=redlock&faults=cut:A-redis4:0,cut:A-redis5:0,cut:B-redis1:0,\
             jump:redis3:acquired:6",
            "A could reach only 3 of 5 servers",
        ),
    ] {
        let what = words::verdict(&trace(&format!("scenario=custom&{faults}"))).what;
        assert!(what.contains(part), "{faults}: {what}");
    }
}

#[test]
fn nobody_is_said_to_have_waited_for_what_did_not_happen() {
    for (query, part) in [
        ("scenario=custom&faults=crash:A:write~0.045", "until A’s lease"),
        ("clients=3&work=2&scenario=custom&faults=pause:A:work:6.3,crash:A:6.8", "until A’s lease"),
        ("service=redlock&scenario=custom&faults=crash:redis3:0.3:0.1", "stayed away"),
    ] {
        let what = words::verdict(&trace(query)).what;
        assert!(!what.contains(part), "{query}: {what}");
    }
}

#[test]
fn a_state_that_lasts_for_0_s_is_no_fact() {
    let query = "service=chubby&latency=0&scenario=custom&faults=pause:A:0:1,pause:B:work:8";
    let trace = trace(query);
    let facts = words::facts(&trace, &words::log(&trace));
    assert!(facts.iter().all(|fact| !fact.contains(" for 0 s (")), "{facts:?}");
}
