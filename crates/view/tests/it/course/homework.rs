//! Tests of parsing the URLs that students submit.

use locksim_view::course::parse_submissions;

const ONE: &str = "exercise=1&pause=9";
const TWO: &str = "exercise=8&service=redlock&scenario=custom&faults=crash:A:1,crash:B:2";

/// Parses `text` and returns the student name and query of each submission. In `text`, `@1` and
/// `@2` stand for the URLs of two answers.
fn parse(text: &str) -> Vec<(String, String)> {
    let url = |query| format!("https://example.org/exercises.html?{query}");
    let text = text.replace("@1", &url(ONE)).replace("@2", &url(TWO));
    let all = parse_submissions(&text).into_iter();
    all.map(|it| (it.student, it.answer.map_or_else(|error| error, |query| query.print())))
        .collect()
}

#[test]
fn line_has_a_name_and_then_any_number_of_urls() {
    for line in [
        "Lee, Zoë @1 @2",
        "Lee, Zoë: @1&fbclid=x and @2#task",
        "\u{feff}\"Lee, Zoë\",\"@1\",\"@2\"",
        "Lee, Zoë url=@1 @2",
        "Lee, Zoë;@1, @2;",
        "Lee, Zoë\tpause=9&exercise=1\t@2",
    ] {
        assert_eq!(
            parse(line),
            [ONE, TWO].map(|query| ("Lee, Zoë".into(), query.into())),
            "{line}"
        );
    }
}

#[test]
fn name_applies_only_to_its_own_line() {
    assert_eq!(parse("Ann @1\nBob\n@1"), ["Ann", ""].map(|name| (name.into(), ONE.into())));
}

#[test]
fn invalid_value_is_reported_instead_of_truncated() {
    let [(_, message)] = &parse("Ada @1&lease=soon sorry")[..] else {
        panic!("expected one submission")
    };
    assert!(message.starts_with("Invalid value for lease: soon."), "{message}");
}
