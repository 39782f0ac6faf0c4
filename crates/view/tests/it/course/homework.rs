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
fn finds_two_urls_per_line_with_any_delimiters() {
    for line in [
        "Ada @1 @2",
        "Ada: @1. It was easy! But @2 was not.",
        "Ada \"@1\" and (@2)",
        "Ada <@1> [the other](@2)",
        "Ada <a href=\"@1\">one</a>, „@2#task“",
        "Ada,@1,@2,late",
        "Ada;ada@example.org;@1;@2;",
        "\"Ada\",\"@1\",\"@2\"",
        "Ada\texercise=1&amp;pause=9\t@2",
        "Ada,pause=9&exercise=1,@2",
        "Ada,@1&fbclid=x,/?service=redlock&scenario=custom&faults=crash:A:1,crash:B:2&exercise=8",
    ] {
        assert_eq!(parse(line), [ONE, TWO].map(|it| ("Ada".into(), it.into())), "{line}");
    }
}

#[test]
fn name_applies_to_following_urls_until_next_name() {
    let text =
        "@1\n\nZoë Müller\n1. @1\nThis one was hard.\nExercise 8: @2\n\n\"Lee, Bo\",@1\n@2\n";
    let names: Vec<String> = parse(text).into_iter().map(|(name, _)| name).collect();
    assert_eq!(names, ["", "Zoë Müller", "Zoë Müller", "Lee, Bo", "Lee, Bo"]);
}

#[test]
fn invalid_value_is_reported_instead_of_truncated() {
    let [(_, message)] = &parse("Ada @1&lease=soon, sorry")[..] else {
        panic!("expected one submission")
    };
    assert!(message.starts_with("Invalid value for lease: soon."), "{message}");
}

#[test]
fn distinguishes_two_students_in_every_format() {
    for (text, names) in [
        ("Ann\nHere is my answer: @1\n\nBob\nHere is my answer: @1", ["Ann", "Bob"]),
        ("Ann\n@1\nBob\n@1", ["Ann", "Bob"]),
        (
            "Timestamp,Name,Link\n2024/05/01 10:00:00,Ann,@1\n2024/05/01 10:05:00,Bob,@1",
            ["Ann", "Bob"],
        ),
        ("s1001,@1\n1002,@1", ["s1001", "1002"]),
        ("Student 1: @1\nStudent 2: @1", ["Student 1", "Student 2"]),
        ("Smith, Ann: @1\nSmith, Bob: @1", ["Smith, Ann", "Smith, Bob"]),
        ("From: Ann <a@example.org>\nLink: @1\nName: Bob\n\nEx. 1: @1", ["Ann", "Bob"]),
    ] {
        assert_eq!(parse(text), names.map(|name| (name.into(), ONE.into())), "{text}");
    }
}
