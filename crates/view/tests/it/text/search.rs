//! The description of the bounds of a search.

use locksim_test_support::{parse_bounds, parse_query, start_search};
use locksim_view::text::search::describe_bounds;

fn told(link: &str, text: &str) -> String {
    describe_bounds(&parse_query(link).params.try_resolve().expect(link), parse_bounds(text))
}

#[test]
fn bounds_name_only_the_faults_that_the_service_can_have() {
    let etcd = told("scenario=normal", "late:2");
    assert!(etcd.starts_with("At most two faults are added to the run: a freeze"), "{etcd}");
    assert!(etcd.contains("after 13 s at the latest"), "{etcd}");
    assert!(!etcd.contains("clock"), "{etcd}");
    let redis = told("service=redis", "late:1:jump");
    assert!(redis.contains("A clock jumps by 2.5 s or 6 s."), "{redis}");
    assert!(redis.contains("A fault begins at any step of the first 48 h. A"), "{redis}");
    for text in ["late:1:jump", "late:1:none"] {
        assert_eq!(
            told("scenario=normal", text),
            "No fault is added to the run: no kind of fault is chosen that this service can have."
        );
    }
}

#[test]
fn bounds_say_when_faults_begin_except_for_a_late_write() {
    let anywhere = "begins at any step of the first 48 h";
    let at_write = ". It can also strike a client just before its first write.";
    for (kinds, sentence) in [
        ("pause.partition", format!(" A fault {anywhere}{at_write}")),
        ("partition", format!(" A fault {anywhere}.")),
        (
            "delay.failover",
            format!(" A write is delayed when it is sent. Any other fault {anywhere}."),
        ),
    ] {
        let words = told("scenario=normal", &format!("late:1:{kinds}"));
        assert!(words.contains(&sentence), "{words}");
    }
    let delay = told("scenario=normal", "late:1:delay");
    assert!(!delay.contains("begins"), "{delay}");
    assert!(delay.ends_with("at most 13 s late; no other message is late."), "{delay}");
}

#[test]
fn bounds_say_what_is_left_to_chance_and_not_tried() {
    let chance = "What depends on chance is as with seed 3, and no other is tried.";
    for (link, is_left) in [
        ("service=etcd&seed=3", false),
        ("service=etcd&seed=3&jitter=2000", true),
        ("service=redis&seed=3", true),
    ] {
        for text in ["late:1:crash", "late:0"] {
            assert_eq!(told(link, text).ends_with(chance), is_left, "{link} {text}");
        }
    }
}

#[test]
fn bounds_say_that_not_all_schedules_of_several_faults_are_counted() {
    let words = "If two runs come to the same state, only one of them is followed and counted.";
    assert!(told("", "late:2").contains(words));
    assert!(!told("", "late:1").contains(words));
}

#[test]
fn bounds_say_that_the_faults_of_a_scenario_are_left_out_where_it_has_any() {
    for (link, has_any) in [
        ("scenario=normal", false),
        ("scenario=overrun", false),
        ("scenario=custom&faults=pause:A:work:8", false),
        ("scenario=pause", true),
        ("scenario=failover", true),
    ] {
        let words = told(link, "late:1");
        let start = if has_any {
            "At most one fault is added to the run without the faults of its scenario: a freeze"
        } else {
            "At most one fault is added to the run: a freeze"
        };
        assert!(words.starts_with(start), "{link}: {words}");
    }
}

#[test]
fn bounds_include_the_downtime_of_a_delayed_restart() {
    let link = "service=redlock&scenario=custom&faults=partition:A-redis4:0,partition:A-redis5:0&restart=delayed";
    let told = told(link, "double:1:restart");
    assert!(told.contains("A server is down for 6 s."), "{told}");
}

#[test]
fn bounds_count_only_the_faults_that_still_fit_into_the_run() {
    for (own, words) in [
        (14, "At most two faults are added to the run: a late write"),
        (15, "At most one fault is added to the run: a late write"),
        (16, "No fault is added to the run: the run has as many faults as it can have."),
    ] {
        let list = vec!["pause:B:0:0.1"; own].join(",");
        let link = format!("scenario=custom&storage=fencing&faults={list}");
        let run = parse_query(&link).params.try_resolve().expect("it is possible");
        let wanted = parse_bounds("late:4:delay");
        let search = start_search(&run, wanted);
        assert!(
            describe_bounds(&run, wanted).starts_with(words),
            "{}",
            describe_bounds(&run, wanted)
        );
        assert_eq!(describe_bounds(&run, search.bounds()), describe_bounds(&run, wanted));
    }
}
