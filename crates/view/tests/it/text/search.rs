//! Tests of the text that describes the bounds of a search, such as which faults it tries.

use locksim_test_support::{parse_bounds, parse_query, start_search};
use locksim_view::text::search::describe_bounds;

fn describe(query: &str, bounds: &str) -> String {
    describe_bounds(&parse_query(query).params.try_resolve().expect(query), parse_bounds(bounds))
}

#[test]
fn bounds_list_only_faults_applicable_to_service() {
    let etcd = describe("scenario=normal", "late:2");
    assert!(etcd.starts_with("At most two faults are added to the run: a client pause"), "{etcd}");
    assert!(etcd.contains("within 13 s"), "{etcd}");
    assert!(!etcd.contains("clock"), "{etcd}");
    let redis = describe("service=redis", "late:1:jump");
    assert!(redis.contains("A clock jumps by 2.5 s or 6 s."), "{redis}");
    assert!(redis.contains("A fault can start at any step in the first 48 h. A"), "{redis}");
    for bounds in ["late:1:jump", "late:1:none"] {
        assert_eq!(
            describe("scenario=normal", bounds),
            "No faults are added to the run because no selected fault type applies to this service."
        );
    }
}

#[test]
fn bounds_say_when_each_fault_can_start() {
    let anywhere = "can start at any step in the first 48 h";
    let at_write = ", or just before a client’s first write.";
    for (kinds, sentence) in [
        ("pause.partition", format!(" A fault {anywhere}{at_write}")),
        ("partition", format!(" A fault {anywhere}.")),
        (
            "delay.failover",
            format!(" A write is delayed from the moment it is sent. Any other fault {anywhere}."),
        ),
    ] {
        let description = describe("scenario=normal", &format!("late:1:{kinds}"));
        assert!(description.contains(&sentence), "{description}");
    }
    let delay = describe("scenario=normal", "late:1:delay");
    assert!(!delay.contains("can start"), "{delay}");
    assert!(delay.ends_with("up to 13 s late; no other message is delayed."), "{delay}");
}

#[test]
fn bounds_mention_seed_only_for_random_runs() {
    let seed_note = "Random choices use seed 3; no other seeds are tried.";
    for (query, is_random) in [
        ("service=etcd&seed=3", false),
        ("service=etcd&seed=3&jitter=2000", true),
        ("service=redis&seed=3", true),
    ] {
        for bounds in ["late:1:crash", "late:0"] {
            assert_eq!(describe(query, bounds).ends_with(seed_note), is_random, "{query} {bounds}");
        }
    }
}

#[test]
fn bounds_mention_deduplication_only_with_multiple_faults() {
    let expected = "Runs that reach the same state are explored and counted only once.";
    assert!(describe("", "late:2").contains(expected));
    assert!(!describe("", "late:1").contains(expected));
}

#[test]
fn bounds_say_when_scenario_faults_are_left_out() {
    for (query, has_faults) in [
        ("scenario=normal", false),
        ("scenario=overrun", false),
        ("scenario=custom&faults=pause:A:work:8", false),
        ("scenario=pause", true),
        ("scenario=failover", true),
    ] {
        let description = describe(query, "late:1");
        let start = if has_faults {
            "At most one fault is added to the run without the scenario’s faults: a client pause"
        } else {
            "At most one fault is added to the run: a client pause"
        };
        assert!(description.starts_with(start), "{query}: {description}");
    }
}

#[test]
fn bounds_say_how_long_server_is_down_with_delayed_restart() {
    let query = "service=redlock&scenario=custom&faults=partition:A-redis4:0,partition:A-redis5:0&restart=delayed";
    let description = describe(query, "double:1:restart");
    assert!(description.contains("A server is down for 6 s."), "{description}");
}

#[test]
fn bounds_allow_fewer_faults_when_fault_list_is_nearly_full() {
    for (existing, expected) in [
        (14, "At most two faults are added to the run: a delayed write"),
        (15, "At most one fault is added to the run: a delayed write"),
        (
            16,
            "No faults are added to the run because the run already has the maximum number of faults.",
        ),
    ] {
        let list = vec!["pause:B:0:0.1"; existing].join(",");
        let query = format!("scenario=custom&storage=fencing&faults={list}");
        let run = parse_query(&query).params.try_resolve().expect("the query should be valid");
        let requested = parse_bounds("late:4:delay");
        let search = start_search(&run, requested);
        assert!(
            describe_bounds(&run, requested).starts_with(expected),
            "{}",
            describe_bounds(&run, requested)
        );
        assert_eq!(describe_bounds(&run, search.bounds()), describe_bounds(&run, requested));
    }
}
