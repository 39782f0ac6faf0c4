//! The advice in cases where a longer lease is not simply safer.

use crate::support::advice::{advice, costs_of, lost, params, studied_at};
use crate::support::{millis, seconds};
use lock_simulator::explore::planner::{Answer, Check, Pauses, lines, present_lease};
use lock_simulator::sim::Duration;

/// The advice on some leases, in seconds.
fn advised(link: &str, text: &str, leases: &[u64]) -> Answer {
    let leases: Vec<Duration> = leases.iter().copied().map(seconds).collect();
    advice(link, text, &studied_at(link, text, &leases))
}

fn measured(mut samples: Vec<Duration>, longer: &[Duration], risk: &str) -> String {
    samples.extend(longer);
    let pauses = Pauses::measured(samples).expect("there are samples");
    [&pauses.print(), ":", risk].concat()
}

#[test]
fn if_too_little_is_known_the_advice_does_not_say_that_no_lease_keeps_to_the_risk() {
    // With tokens, only a pause that ends right after the lease loses an update, and there is no
    // such pause.
    let answer = advised("storage=fencing", "100000~300000:1e3", &[2, 5, 30]);
    let said = &answer.sentences[0];
    assert!(
        said.starts_with("No lease that was tried is shown to keep to 1 in 1,000, but"),
        "{said}"
    );
    assert!(said.contains("s, 0 (up to 12,000) in a million"), "{said}");
    assert_eq!((answer.lease, answer.is_known), (None, false));
}

#[test]
fn the_advice_says_if_no_lease_keeps_to_the_risk() {
    let answer = advised("service=redis", "30000~120000:1e6", &[5, 120]);
    let said = &answer.sentences[0];
    assert!(
        said.starts_with("No lease that was tried keeps to 1 in 1,000,000: even with 120 s, the")
    );
    assert_eq!((answer.lease, answer.is_known), (None, true));
}

#[test]
fn the_advice_names_a_shorter_lease_that_may_do_as_well() {
    let link = "service=chubby&storage=fencing";
    let answer = advised(link, "60000~100000:1e3", &[5, 50, 70, 100, 120]);
    let said = &answer.sentences[0];
    assert!(said.contains("this and all longer ones are shown to keep to 1 in 1,000."), "{said}");
    assert!(said.ends_with("is not known: with 5 s it is 0 (up to 12,000)."), "{said}");
    assert_eq!((answer.lease, answer.is_known), (Some(seconds(100)), true));
}

#[test]
fn the_advice_names_a_short_lease_that_keeps_to_the_risk_if_longer_ones_do_not() {
    // All long pauses last 70 s. With a lease of 5 s, the others have long written when A goes on.
    // With one of 70 s, one of them is about to write.
    let text = measured(vec![millis(1); 96_000], &[seconds(70); 4_000], "1e3");
    let answer = advised("service=chubby&storage=fencing", &text, &[5, 70]);
    let said = &answer.sentences[0];
    assert!(
        said.starts_with("With a lease of 5 s, no run lost an update if the storage"),
        "{said}"
    );
    assert!(
        said.contains("is shown to keep to 1 in 1,000, but not all longer ones are: with 70 s, ")
    );
    assert_eq!((answer.lease, answer.is_known), (Some(seconds(5)), false));
}

#[test]
fn the_advice_names_the_present_lease_only_once() {
    for (link, text, leases) in [
        ("service=redis&lease=120", "30000~120000:1e6", [5, 120]),
        ("storage=fencing&lease=2", "100000~300000:1e3", [2, 5]),
        ("lease=20", "10~1000:1e5", [10, 20]),
    ] {
        let said = advised(link, text, &leases).sentences.join("\n");
        let lease = present_lease(&params(link));
        let named = said.matches(&format!("a lease of {lease} s, the next client")).count();
        let set = said.matches("the lease that is set").count();
        assert_eq!(named + set, 1, "{said}");
    }
}

#[test]
fn a_band_allows_for_chance_in_the_samples() {
    // One in 100,000: there might have been up to five, by Garwood’s interval.
    let text = measured(vec![millis(1); 99_999], &[seconds(30)], "1e4");
    let found = lost(&costs_of("service=chubby", &text, seconds(5)), Check::Nothing);
    assert!(found.value < 1.1e-5 && found.high > 47e-6 && found.high < 60e-6, "{found:?}");
    // Two in 30,000: up to 7.2.
    let text = measured(vec![millis(1); 29_998], &[seconds(30), seconds(30)], "1e4");
    let answer = advised("service=chubby", &text, &[3, 5, 20]);
    assert!(!answer.is_known, "{:?}", answer.sentences);
    // None in 500: up to 3.7.
    let text = measured(vec![millis(1); 500], &[], "1e3");
    let found = lost(&costs_of("service=chubby", &text, seconds(5)), Check::Nothing);
    assert!(found.value == 0.0 && (3.0 / 500.0..4.0 / 500.0).contains(&found.high), "{found:?}");
}

#[test]
fn samples_that_are_too_few_are_told_in_the_same_words_everywhere() {
    let text = measured(vec![millis(1); 500], &[], "1e3");
    let answer = advised("service=chubby", &text, &[3, 5]);
    let words = "500 measured pauses cannot show a risk below about 4 in 500.";
    assert!(answer.sentences[0].ends_with(words), "{:?}", answer.sentences);
    assert!(answer.notes[1].ends_with(words), "{:?}", answer.notes);
    assert_eq!((answer.lease, answer.is_known), (Some(seconds(3)), false));
}

#[test]
fn there_is_no_advice_if_nobody_wants_the_lock_after_a() {
    let link = "starts=5,0";
    let answer = advised(link, "10~1000:1e5", &[2, 5]);
    assert_eq!((answer.lease, answer.sentences.len()), (None, 1));
    assert!(answer.sentences[0].contains("a crash of A harms nobody"));
    assert!(studied_at(link, "10~1000:1e5", &[seconds(2)]).costs().is_empty());
}

/// Some leases, in seconds.
const LEASES: [u64; 11] = [2, 3, 4, 5, 6, 7, 8, 9, 10, 12, 14];

#[test]
fn the_answer_in_short_is_a_lease_or_what_else_to_do() {
    let short = |link: &str| {
        let answer = advised(link, "10~1000:1e5", &LEASES);
        (answer.short.replace('\u{a0}', " "), answer.is_bad)
    };
    assert_eq!(short(""), ("6 s".into(), false));
    assert_eq!(short("storage=fencing&mark=on"), ("10 s".into(), false));
    // Nobody renews a lease of Redis, so it has to be longer than the work.
    let redis = "service=redis&storage=conditional";
    assert_eq!(short(redis).0, "10 s");
    assert_eq!(short(&[redis, "&work=6"].concat()).0, "12 s");
    assert_eq!(short(&[redis, "&scenario=overrun&pause=6"].concat()).0, "12 s");
    let plain = advised("", "10~1000:1e5", &LEASES).plain.replace('\u{a0}', " ");
    assert!(
        plain.starts_with("Of a million times that somebody takes the lock, about "),
        "{plain}"
    );
    assert!(plain.ends_with(" s."), "{plain}");
}

#[test]
fn the_chart_has_the_advised_lease_among_shorter_and_longer_ones() {
    let study = studied_at("", "10~1000:1e5", &LEASES.map(seconds));
    let shown = lines(&study.costs(), Check::Nothing, 1e-5, Some(seconds(6)));
    assert_eq!(shown.len(), 8);
    let place = shown.iter().position(|line| line.lease == seconds(6)).expect("it is there");
    assert!(place > 0 && place < 7);
    assert!(shown[..place].iter().all(|line| line.is_over));
    assert!(shown[place..].iter().all(|line| !line.is_over));
    assert!(shown.is_sorted_by(|one, other| one.at >= other.at));
}

#[test]
fn a_longer_lease_is_advised_if_the_job_takes_longer_and_nobody_renews() {
    let lease = |link: &str| advised(link, "10~1000:1e3", &LEASES).lease;
    assert_eq!(lease("service=redis&scenario=overrun&pause=8"), Some(seconds(9)));
    assert!(lease("service=redis") < Some(seconds(8)));
}
