//! Tests of `locksim grade`.

use std::fs;
use std::process::Output;

use super::{assert_inert, locksim, text};

const PAGE: &str = "https://example.org/exercises.html?";

/// The solutions for which `@1`, `@2` and `@8` stand. The last has a comma.
const SOLUTIONS: [(&str, &str); 3] = [
    ("@1", "exercise=1&pause=9"),
    ("@2", "exercise=2&scenario=check-pause&check=on&abort=on"),
    (
        "@8",
        "exercise=8&service=redlock&nodes=3&scenario=custom&faults=partition:A-redis1:0:1,crash:redis2:0.1:0.1",
    ),
];

fn with_links(text: &str) -> String {
    let fill =
        |text: String, (mark, query): &(&str, &str)| text.replace(mark, &[PAGE, query].concat());
    SOLUTIONS.iter().fold(text.into(), fill)
}

fn grade_bytes(content: &[u8], exercises: &str) -> Output {
    let file = tempfile::NamedTempFile::new().expect("a temporary file");
    fs::write(&file, content).expect("the file is writable");
    locksim("grade", &[&file.path().to_string_lossy(), "--exercises", exercises])
}

/// Grades exercises 1 and 8 in `text`.
fn grade(text: &str) -> Output {
    grade_bytes(with_links(text).as_bytes(), "1,8")
}

/// Returns each student's name and score, such as "Ann: 2".
fn scores(output: &Output) -> Vec<String> {
    let rows = text(&output.stdout).lines().skip(1).take_while(|line| !line.is_empty());
    let score = |row: &str| {
        let (name, rest) = row.split_once("  ").expect("the row has columns");
        format!("{name}: {}", &rest.trim_start()[..1])
    };
    rows.map(score).collect()
}

/// Asserts that `name` has solved both exercises, and that there is nothing else to say.
#[track_caller]
fn assert_full_score(homework: &str, name: &str) {
    let output = grade(homework);
    assert_eq!(scores(&output), [format!("{name}: 2")], "{homework}\n{output:?}");
    assert_eq!(text(&output.stdout).lines().count(), 2, "{homework}\n{output:?}");
    assert_eq!((output.status.code(), text(&output.stderr)), (Some(0), ""), "{homework}");
}

#[test]
fn prints_row_per_student_and_explains_rejections() {
    let homework = "Ada L. @1 exercise=77\nBob\texercise=1 @2 @1&lease=soon sorry\n@1\nCy\n";
    let output = grade_bytes(with_links(homework).as_bytes(), "1,2,3,4,7");
    let lines: Vec<&str> = text(&output.stdout).lines().collect();
    let prefixes = [
        "name     score   solved  missing",
        "Ada L.   1 of 5  1       2-4,7",
        "Bob      1 of 5  2       1,3-4,7",
        "no name  0 of 5",
        "Cy       0 of 5  none",
        "",
        "line 1 (Ada L.): Invalid value for exercise: 77.",
        "line 2 (Bob): exercise 1: Not yet.",
        "line 2 (Bob): Invalid value for lease: soon.",
        "line 3 (no name): Expected the student’s name",
        "line 4 (Cy): There is no link",
    ];
    assert_eq!((output.status.code(), lines.len()), (Some(1), prefixes.len()), "{lines:#?}");
    assert!(lines.iter().zip(prefixes).all(|(line, start)| line.starts_with(start)), "{lines:#?}");

    assert!(text(&grade_bytes(b"", "1,14").stderr).contains("1 to 13"));
    assert!(text(&grade("Ann\n").stderr).contains("contains no URL"));
    assert!(text(&locksim("grade", &["nowhere"]).stderr).contains("cannot read nowhere"));
}

#[test]
fn line_has_a_name_and_then_links_amid_prose() {
    for line in [
        "Lee, Zoë @1 @8",
        "Lee, Zoë: @1&fbclid=x and @8#task",
        "\u{feff}\"Lee, Zoë\",\"@1\",\"@8\"",
        "Lee, Zoë url=@1 @8",
        "Lee, Zoë;@1, @8;",
        "Lee, Zoë\tpause=9&exercise=1\t@8",
        "Lee, Zoë@1@8",
        "Lee, Zoë,@1 @8,The pause outlasts the lease",
        "Lee, Zoë,@8,@1,5",
        "Lee,\u{a0}Zoë  @1. Then @8.",
        "Lee, Zoë (@1) (@8)!",
        "Lee, Zoë @1—thanks @8。谢谢",
        "Lee, Zoë <@1> [@8](@8)",
    ] {
        assert_full_score(line, "Lee, Zoë");
    }
    assert_full_score(&with_links("Ann @1 @8").replace('&', "&amp;"), "Ann");
    assert_full_score(&with_links("Ann@1@8").replace("https://example.org/", ""), "Ann");
}

#[test]
fn mistake_after_a_comma_in_a_link_is_named() {
    let output = grade(&with_links("Ann @8&seed=1").replace("crash", "crsh"));
    assert!(text(&output.stdout).contains("crsh"), "{output:?}");
}

#[test]
fn link_that_a_mail_filter_has_wrapped_counts() {
    let wrap = |link: &str| {
        let encoded: String = form_urlencoded::byte_serialize(link.as_bytes()).collect();
        format!("https://filter.example/?url={encoded}&data=05%7C02&reserved=0")
    };
    let eighth = wrap(&with_links("@8"));
    assert_full_score(&format!("Ann {} {}", wrap(&with_links("@1")), wrap(&eighth)), "Ann");
    let redirect = format!("https://mail.example/url?q={PAGE}exercise%3D1%26pause%3D9&sa=D");
    assert_full_score(&format!("Name,A,B\nAnn,{redirect},{eighth},Done"), "Ann");
}

#[test]
fn table_takes_the_name_from_its_column() {
    for table in [
        "Timestamp,Email,Name,Exercise 1,Exercise 8\n2027-01-05 10:00,a@b.example,Ann Lee,@1,\"@8\"",
        "Timestamp,Email,Name,Exercise 1,Exercise 8\r\n2027-01-05,a@b.example,Ann Lee,@8,@1\r\n",
        "Timestamp;Email;Your name;Exercise 1;Exercise 8\n5.1.2027;a@b.example;Ann Lee;@1;@8\n;;;;",
        "Links\tName\n@1 @8\tAnn Lee",
        "User name,First name,Last name,Answer\nal7,Ann,Lee,\"First:\n@1\n\nand \"\"@8\"\"\"\n",
        "Student,Links\nAnn Lee,@1 @8",
        "Exercise 1,Exercise 8,Name\n@1,@8,Ann Lee",
        "Timestamp,Your name (required),Links\n2027-01-05,Ann Lee,@1 @8",
        "Forename,Surname,Links\nAnn,Lee,@1 @8",
        "Preferred name,Last name,Links\nAnn,Lee,@1 @8",
        "First name (as on ID),Last name,Links\nAnn,Lee,@1 @8",
        "Zeitstempel;Vorname;Familienname;Lösung\n5.1.2027;Ann;Lee;@1 @8",
        "Horodateur,Nom complet,Liens\n5/1/2027,Ann Lee,@1 @8",
        "Timestamp,Name of your tutor,Student,Links\n2027-01-05,Dr X,Ann Lee,@1 @8",
        "Student,Name (tutor),Links\nAnn Lee,Dr X,@1 @8",
        "Name,Name (of your partner),Links\nAnn Lee,Bob,@1 @8",
        "Name of student,Solution\nAnn Lee,@1 @8",
        "Timestamp,Name and matriculation number,Paste the URL\n2027-01-05,Ann Lee,@1 @8",
        "Timestamp,Name,Links such as @2\n2027-01-05,Ann Lee,@1 @8",
    ] {
        assert_full_score(table, "Ann Lee");
    }
}

#[test]
fn similar_names_stay_apart() {
    let homework = with_links("Müller @1\r\nMöller @8\r\nAnn Lee@1\rAnn Roe@8");
    let utf16 = format!("\u{feff}{homework}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    for content in [encoding_rs::WINDOWS_1252.encode(&homework).0.into_owned(), utf16] {
        let expected = ["Müller: 1", "Möller: 1", "Ann Lee: 1", "Ann Roe: 1"];
        assert_eq!(scores(&grade_bytes(&content, "1,8")), expected);
    }
}

#[test]
fn encoding_is_guessed_from_names_anywhere_in_the_file() {
    let homework = with_links(&format!("{}Müller @1\nMöller @8", "Ann @1\n".repeat(2_000)));
    let output = grade_bytes(&encoding_rs::WINDOWS_1252.encode(&homework).0, "1,8");
    assert_eq!(scores(&output), ["Ann: 1", "Müller: 1", "Möller: 1"]);
}

#[test]
fn every_line_is_accounted_for() {
    let output = grade("Homework 3\n\nName,Links\nAnn,@1\nBob,none\n\nAnn,\"\n@8\"\nName,Links\n");
    assert_eq!(
        (output.status.code(), scores(&output)),
        (Some(1), vec!["Ann: 2".into(), "Bob: 0".into()])
    );
    assert_eq!(
        text(&output.stderr),
        "notice: line 1 is ignored, because it is above the header.\n\
         notice: line 9 is ignored, because it repeats the header.\n\
         notice: lines 4,7 count as one student, because each has the name Ann.\n"
    );
    assert_eq!(scores(&grade("```text\nAnn @1\n---\n```")), ["Ann: 1"]);
    assert_eq!(scores(&grade("Ann @1\nBob\n@8")), ["Ann: 1", "Bob: 0", "no name: 0"]);
}

#[test]
fn student_without_a_link_is_not_taken_for_a_header() {
    for header in ["", "Name,Homework\n"] {
        let output = grade(&format!("{header}Ann,no answer,sent by email\nBob,@1 @8"));
        let scores = scores(&output);
        assert!(scores[0].starts_with("Ann") && scores[1] == "Bob: 2", "{scores:?}");
        assert_eq!(output.status.code(), Some(1));
    }
    assert_eq!(scores(&grade(&format!("Ann: {}\nBob @1", "sorry ".repeat(50)))).len(), 2);

    assert_eq!(scores(&grade("Student 1,no\nStudent 2,@1")), ["Student 1,no: 0", "Student 2: 1"]);
    assert_eq!(scores(&grade("Ann,\nBob,email\nCy,@1")), ["Ann: 0", "Bob,email: 0", "Cy: 1"]);
    assert_eq!(scores(&grade("Name:\tAnn\t@1\nName:\tBob\t@8")), ["Name: Ann: 1", "Name: Bob: 1"]);

    assert_eq!(scores(&grade("Email,Homework 3\nann@example.org,@1")), ["ann@example.org: 1"]);
    let output = grade("Email,Links\nann@example.org,@1 @8");
    assert_eq!(scores(&output), ["ann@example.org: 2"]);
    assert!(text(&output.stderr).contains("line 1 is a header without the title Name"));
}

#[cfg(target_os = "linux")]
#[test]
fn terminal_shows_progress() {
    let file = tempfile::NamedTempFile::new().expect("a temporary file");
    fs::write(&file, with_links("Ann @1 @8")).expect("the file is writable");
    let command = format!("'{}' grade '{}'", super::BINARY, file.path().display());
    let mut terminal = std::process::Command::new("script");
    terminal.args(["--quiet", "--command", &command, "/dev/null"]).env("TERM", "xterm");
    let output = terminal.output().expect("util-linux has `script`");
    assert!(text(&output.stdout).contains("Grading"), "{output:?}");
}

#[test]
fn names_stay_inert() {
    let output = grade("::error::Ada @1\n::error::Ada @2\n##[error]Bob\u{1b}[2J\u{202e} @8\n");
    assert_eq!(scores(&output).len(), 2);
    assert_inert(&output);
}

#[test]
fn file_beyond_a_limit_is_refused_with_its_cause() {
    for (homework, message) in [
        (format!("{} @1", "a".repeat(65_536)), "longer than 200 characters"),
        (format!("Ann {}", "@1 ".repeat(101)), "more than 100 links"),
        ("Ann\n".repeat(50_001), "more than 50000 rows"),
        (format!("Name,Links\n{}", "Ann,\n".repeat(50_001)), "more than 50000 rows"),
        (" ".repeat((32 << 20) + 1), "longer than 32 MB"),
        ("Name,Links\nAnn,\"@1\nBob,@8\n".into(), "Line 2 opens a quote"),
        ("Name,Links\nAnn,\"@1\nBob,@8\nCy,\"@1".into(), "Line 2 opens a quote"),
        ("PK\u{3}\u{4}\0\0".into(), "Save it as CSV"),
    ] {
        let output = grade(&homework);
        assert_eq!((output.status.code(), text(&output.stdout)), (Some(1), ""), "{message}");
        assert!(text(&output.stderr).contains(message), "{}", text(&output.stderr));
    }
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn answers_that_share_a_search_keep_their_own_grades() {
    let homework = "Ann exercise=6&storage=conditional exercise=9&scenario=custom&faults=failover:service:acquired&impossible=on\n\
                    Bob exercise=6&storage=fencing&t=1 exercise=9&scenario=custom&faults=crash:A:9&impossible=on\n\
                    Cy exercise=6&storage=conditional&t=1 exercise=9&scenario=custom&faults=failover:service:work~0.01&impossible=on";
    let output = grade_bytes(homework.as_bytes(), "6,9");
    assert_eq!(scores(&output), ["Ann: 2", "Bob: 0", "Cy: 2"], "{output:?}");
}
