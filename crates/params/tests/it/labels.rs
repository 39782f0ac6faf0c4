//! An author's heading and names in a URL.

use locksim_model::ClientId;
use locksim_params::{Heading, Participant, Query};
use proptest::prelude::*;

#[test]
fn names_print_readably_and_change_no_run() {
    let (query, notices) = Query::parse("names=storage:invoices, a: billing:1 ,B:&heading=A+%26+B");
    assert_eq!(notices, []);
    assert_eq!(query.view.names.get(Participant::Client(ClientId::A)), Some("billing:1"));
    assert_eq!(query.print(), "names=A:billing:1,storage:invoices&heading=A+%26+B");
    assert_eq!(query.run(), Query::parse("").0.run());
}

#[test]
fn link_does_not_end_in_period() {
    assert_eq!(Query::parse("heading=v1.2+lost+it.").0.print(), "heading=v1.2+lost+it%2E");
}

#[test]
fn limits_count_characters() {
    let notices = |name: usize, heading: usize| {
        let query = format!("names=B:{}&heading={}", "𝄞".repeat(name), "𝄞".repeat(heading));
        Query::parse(&query).1.iter().map(ToString::to_string).collect::<Vec<String>>()
    };
    assert_eq!(notices(24, 80), [""; 0]);
    let [name, heading] = &notices(25, 81)[..] else { panic!("each gets a notice") };
    assert!(name.contains("up to 24 characters") && heading.contains("up to 80 characters"));
}

#[test]
fn entry_without_a_participant_is_reported() {
    for names in ["F:x", "billing", "A:one,two"] {
        assert_eq!(Query::parse(&format!("names={names}")).1.len(), 1, "{names}");
    }
}

#[test]
fn heading_is_one_line_without_control_characters() {
    let heading = Heading::new(" a\r\n\tb\u{1b}\u{202e} ").expect("the text is short");
    assert_eq!(heading.get(), Some("a b\u{fffd}\u{fffd}"));
}

proptest! {
    #[test]
    fn any_text_survives_a_url(name in "(?s)[^,]{0,24}", heading in "(?s).{0,80}") {
        let mut query = Query::default();
        query.view.names = query.view.names.with(Participant::Service, &name).expect("it fits");
        query.view.heading = Heading::new(&heading).expect("it fits");
        let printed = query.print();
        prop_assert!(!printed.contains([' ', '#', '"', '\'', '<']) && printed.is_ascii());
        prop_assert_eq!(Query::parse(&printed), (query.resolve(), Vec::new()));
    }
}
