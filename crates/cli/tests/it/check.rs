//! `locksim check`.

use serde_json::{Value, json};

use super::{locksim, text};

fn checked(link: &str) -> (Option<i32>, Value) {
    let output = locksim("check", &[link, "--format", "json"]);
    (output.status.code(), serde_json::from_slice(&output.stdout).expect("the program prints JSON"))
}

#[test]
fn it_ends_with_0_for_keep_and_with_1_otherwise_and_its_links_lead_on() {
    let (code, change) =
        checked("https://example.org/check.html?library=redis-py&lease=30&work=40&protects=work");
    assert_eq!((code, &change["verdict"]), (Some(1), &json!("change")));
    assert_eq!(
        change["changes"],
        json!([{ "key": "lease", "name": "timeout", "from": "30", "to": "70" }])
    );
    assert!(change["code"].as_str().is_some_and(|it| it.contains("timeout=70")));
    let work = &change["needs"]["work"];
    assert!(
        work["now"]["met"] == false
            && work["proposed"]["met"] == true
            && work["now"]["us"].is_u64()
    );
    for link in [&change["run"], &work["proposed"]["witness"]] {
        assert_eq!(
            super::json("run", &[link.as_str().expect("a link")])["outcome"]["headline"],
            "safe"
        );
    }
    let (code, keep) = checked(change["proposed"].as_str().expect("a link"));
    assert_eq!((code, &keep["verdict"], &keep["changes"]), (Some(0), &json!("keep"), &json!([])));
    let (code, conflict) = checked("library=redisson&work=40&pause=30&wait=10");
    assert_eq!((code, &conflict["verdict"]), (Some(1), &json!("conflict")));
    assert!(["proposed", "run", "code"].iter().all(|key| conflict[key].is_null()));
}

#[test]
fn a_bad_or_incomplete_link_ends_with_2_and_says_what_is_allowed() {
    for (link, why) in [
        ("library=redisson", "work is missing"),
        ("work=1&wait=soon", "wait=soon is not possible: it takes 0 to 48h"),
    ] {
        let output = locksim("check", &[link]);
        assert_eq!((output.status.code(), text(&output.stdout)), (Some(2), ""));
        assert!(text(&output.stderr).contains(why), "{link}");
    }
}

#[test]
fn the_text_has_the_whole_answer() {
    let links = [
        "library=laravel&every=5m&work=40&protects=work",
        "library=patroni&outage=15&wait=60&protects=work",
        "library=redisson&work=40&pause=30&wait=10",
    ];
    let answers =
        links.map(|link| format!("===== {link}\n{}", text(&locksim("check", &[link]).stdout)));
    insta::assert_snapshot!("answers", answers.join("\n"));
}
