//! Links as students hand them in.

use locksim_view::course::parse_submissions;

const ONE: &str = "exercise=1&pause=9";
const TWO: &str = "exercise=8&service=redlock&scenario=custom&faults=crash:A:1,crash:B:2";

/// The name and the query of each link. `@1` and `@2` stand for two addresses.
fn found(text: &str) -> Vec<(String, String)> {
    let address = |query| format!("https://example.org/exercises.html?{query}");
    let text = text.replace("@1", &address(ONE)).replace("@2", &address(TWO));
    let all = parse_submissions(&text).into_iter();
    all.map(|it| (it.student, it.answer.map_or_else(|why| why, |query| query.print()))).collect()
}

#[test]
fn two_links_are_found_in_a_line_however_they_are_wrapped() {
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
        assert_eq!(found(line), [ONE, TWO].map(|it| ("Ada".into(), it.into())), "{line}");
    }
}

#[test]
fn a_name_counts_for_the_links_below_it_until_another_one_comes() {
    let text =
        "@1\n\nZoë Müller\n1. @1\nThis one was hard.\nExercise 8: @2\n\n\"Lee, Bo\",@1\n@2\n";
    let names: Vec<String> = found(text).into_iter().map(|(name, _)| name).collect();
    assert_eq!(names, ["", "Zoë Müller", "Zoë Müller", "Lee, Bo", "Lee, Bo"]);
}

#[test]
fn a_mistake_in_a_link_is_named_and_not_cut_off() {
    let [(_, said)] = &found("Ada @1&lease=soon, sorry")[..] else { panic!("one link") };
    assert!(said.starts_with("lease=soon is not possible"), "{said}");
}

#[test]
fn two_students_are_never_taken_for_one() {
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
        assert_eq!(found(text), names.map(|name| (name.into(), ONE.into())), "{text}");
    }
}
