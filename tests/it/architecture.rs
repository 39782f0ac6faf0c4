//! Which part of the program may use what.

use std::fs;
use std::path::{Path, PathBuf};

/// The parts of `src`, and which others each may use. These have to stand above it, so no two parts
/// use each other.
const PARTS: [(&str, &[&str]); 12] = [
    ("sim", &[]),
    ("library", &["sim"]),
    ("link", &["sim", "library"]),
    ("analysis", &["sim", "link", "library"]),
    ("conformance", &["sim", "link", "library", "analysis"]),
    ("text", &["sim", "link", "library", "analysis"]),
    ("picture", &["sim", "link", "analysis", "text"]),
    ("course", &["sim", "link", "analysis", "text"]),
    ("app", &["sim", "link", "library", "analysis", "text", "picture", "course"]),
    (
        "site",
        &["sim", "link", "conformance", "library", "analysis", "text", "picture", "course", "app"],
    ),
    ("main", &["app"]),
    ("bin", &["sim", "link", "library", "analysis", "text", "picture", "course", "site"]),
];

const WEB: [&str; 6] =
    ["web_sys", "js_sys", "wasm_bindgen", "leptos", "gloo_timers", "plotters_canvas"];

/// Real time, real randomness, and types whose results can differ between runs or platforms.
const NOT_REPEATABLE: [&str; 10] = [
    "std::time",
    "SystemTime",
    "Instant::now",
    "HashMap",
    "HashSet",
    "thread_rng",
    "rand::rng",
    "rand::random",
    "f32",
    "f64",
];

fn src() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src")
}

/// All Rust files in a folder, or the file itself.
fn files(path: &Path) -> Vec<PathBuf> {
    if path.is_file() {
        return vec![path.into()];
    }
    let entries = fs::read_dir(path).expect("the folder can be read");
    let mut found: Vec<PathBuf> =
        entries.flat_map(|entry| files(&entry.expect("the folder can be read").path())).collect();
    found.retain(|file| file.extension().is_some_and(|extension| extension == "rs"));
    found
}

/// Whether a line of code uses a name: the name as a whole and not as a part of another.
fn uses(line: &str, name: &str) -> bool {
    let part_of_a_name = |letter: char| letter.is_alphanumeric() || letter == '_';
    line.match_indices(name).any(|(start, _)| {
        let before = line[..start].chars().next_back();
        let after = line[start + name.len()..].chars().next();
        let is_whole_at_its_end = name.ends_with('{') || !after.is_some_and(part_of_a_name);
        !before.is_some_and(part_of_a_name) && is_whole_at_its_end
    })
}

/// A line of a file in `src`.
struct Line {
    /// Its file and its number.
    place: String,
    text: String,
}

impl Line {
    /// The line without its comment.
    fn code(&self) -> &str {
        self.text.split("//").next().unwrap_or_default()
    }
}

/// The lines of a part of `src`, without its unit tests.
fn lines(part: &str) -> Vec<Line> {
    let mut path = src().join(part);
    if !path.is_dir() {
        path.set_extension("rs");
    }
    let mut lines = Vec::new();
    for file in files(&path) {
        let text = fs::read_to_string(&file).expect("the file can be read");
        let shown = file.strip_prefix(src()).unwrap_or(&file).display();
        let own = text.lines().take_while(|line| *line != "mod tests {");
        lines.extend(
            (1..).zip(own).map(|(number, text)| Line {
                place: format!("{shown}:{number}"),
                text: text.into(),
            }),
        );
    }
    lines
}

fn assert_no_line(part: &str, rule: &str, breaks_it: impl Fn(&Line) -> bool) {
    let lines = lines(part).into_iter().filter(breaks_it);
    let found: Vec<String> =
        lines.map(|line| format!("{}: {}", line.place, line.text.trim())).collect();
    assert!(found.is_empty(), "{rule}:\n{}", found.join("\n"));
}

fn assert_unused(part: &str, names: &[impl AsRef<str>]) {
    let uses_any = |line: &Line| names.iter().any(|name| uses(line.code(), name.as_ref()));
    assert_no_line(part, "not for this part", uses_any);
}

#[test]
fn no_part_uses_another_that_it_may_not_use() {
    for (part, may_use) in PARTS {
        let others = PARTS.iter().map(|(other, _)| *other);
        let forbidden = others.filter(|other| *other != part && !may_use.contains(other));
        let paths = forbidden
            .flat_map(|other| ["crate::", "lock_simulator::"].map(|root| [root, other].concat()));
        assert_unused(part, &paths.collect::<Vec<String>>());
    }
}

#[test]
fn a_part_may_only_use_those_above_it() {
    for (place, (part, may_use)) in PARTS.iter().enumerate() {
        for other in *may_use {
            let is_above = PARTS[..place].iter().any(|(above, _)| above == other);
            assert!(is_above, "{part} may use {other}");
        }
    }
}

#[test]
fn every_use_of_another_part_names_it_where_this_test_can_see_it() {
    for (part, _) in PARTS {
        assert_unused(part, &["crate::{", "lock_simulator::{", "crate::*", "lock_simulator::*"]);
    }
}

#[test]
fn every_part_is_in_the_table() {
    let entries = fs::read_dir(src()).expect("the folder can be read");
    let paths = entries.map(|entry| entry.expect("the folder can be read").path());
    // A folder without code is no part: Git does not keep it, so it is missing elsewhere.
    let mut names: Vec<String> = paths
        .filter(|path| !files(path).is_empty())
        .filter_map(|path| path.file_stem().map(|name| name.to_string_lossy().into()))
        .filter(|name| name != "lib")
        .collect();
    let mut told = PARTS.map(|(part, _)| part);
    names.sort();
    told.sort_unstable();
    assert_eq!(names, told);
}

#[test]
fn the_model_knows_no_real_time_and_no_chance_and_no_floating_point() {
    assert_unused("sim", &NOT_REPEATABLE);
}

#[test]
fn only_the_page_knows_of_the_web() {
    for part in [
        "sim",
        "link",
        "conformance",
        "library",
        "analysis",
        "text",
        "picture",
        "course",
        "bin",
        "lib",
    ] {
        assert_unused(part, &WEB);
    }
}

#[test]
fn only_picture_and_app_use_plotters() {
    for (part, _) in PARTS.iter().filter(|(part, _)| !["picture", "app"].contains(part)) {
        assert_unused(part, &["plotters"]);
    }
}

#[test]
fn the_model_knows_no_scenario_and_its_parts_do_not_ask_for_each_other() {
    assert_unused("sim", &["Scenario", "Params"]);
    let workload = ["Workload", "WorkloadKind", "Task"];
    let (protocol, storage) =
        (["Protocol", "Service", "ServiceKind", "Profile"], ["Check", "Policy"]);
    assert_unused("sim/protocol", &[&workload[..], &storage].concat());
    assert_unused("sim/service", &[&workload[..], &storage].concat());
    assert_unused("sim/workload", &[&protocol[..], &storage].concat());
    assert_unused("sim/storage", &[&protocol[..], &workload].concat());
}

#[test]
fn only_the_model_the_link_and_the_text_match_on_a_workload_or_a_fault() {
    // The picture may too, to choose a mark.
    let may = ["sim", "link", "text", "picture"];
    let names_kind =
        |code: &str| ["Workload", "WorkloadKind", "FaultKind"].iter().any(|it| uses(code, it));
    let is_pattern = |line: &Line| {
        let code = line.code();
        let arm =
            code.split_once("=>").map(|(arm, _)| arm.split(" if ").next().unwrap_or_default());
        let test = code.split_once("matches!(").map(|(_, test)| test);
        let continued = code.trim_start().strip_prefix("| ");
        let compared = ["== ", "!= "]
            .map(|sign| code.split_once(sign).and_then(|(_, it)| it.split(' ').next()));
        [arm, test, continued].into_iter().chain(compared).flatten().any(names_kind)
    };
    for (part, _) in PARTS.iter().filter(|(part, _)| !may.contains(part)) {
        assert_no_line(part, "ask the model instead", is_pattern);
    }
}

#[test]
fn the_text_neither_runs_the_model_nor_reads_its_events() {
    let runs =
        ["World", "Trace::of", "Outcome::of", "Run::of", "Limits::of", "advise(", "Search::new"];
    assert_unused("text", &runs);
    assert_unused(
        "text",
        &["diagnose", "explain", "next_step(", "EventKind", "trace.events", "Judge"],
    );
}

#[test]
fn the_analysis_has_no_english() {
    let has_phrase =
        |line: &Line| line.code().split('"').skip(1).step_by(2).any(|it| it.contains(' '));
    assert_no_line("analysis", "words belong into `text`", has_phrase);
}

#[test]
fn no_item_is_documented_by_one_word() {
    for (part, _) in PARTS {
        let lines = lines(part);
        for [before, line, after] in lines.array_windows() {
            let [doc_before, doc, doc_after] =
                [before, line, after].map(|it| it.text.trim().strip_prefix("///"));
            let is_one_word = doc.is_some_and(|doc| doc.split_whitespace().count() == 1);
            assert!(!is_one_word || doc_before.or(doc_after).is_some(), "{}", line.place);
        }
    }
}

/// The paths of all files and folders below a folder, as seen from `root`. Leaves out what is built
/// or fetched.
fn places(root: &Path, folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("the folder can be read");
    let paths = entries.map(|entry| entry.expect("the folder can be read").path());
    let built = ["target", "dist", "node_modules", ".git"];
    let kept = paths.filter(|path| !built.iter().any(|name| path.ends_with(name)));
    let all = kept.flat_map(|path| {
        let inner = if path.is_dir() { places(root, &path) } else { Vec::new() };
        let place = path.strip_prefix(root).expect("it is below the root").into();
        [vec![place], inner].concat()
    });
    all.collect()
}

#[test]
fn every_file_and_folder_that_the_documents_name_is_there() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let places = places(root, root);
    let is_source = |name: &str| {
        let endings = [".rs", ".js", ".ts", ".mjs", ".css", ".toml"];
        endings.iter().any(|ending| name.ends_with(ending))
            || ["src/", "tests/", "xtask/"].iter().any(|folder| name.starts_with(folder))
    };
    let is_plain = |name: &str| {
        name.chars().all(|letter| letter.is_ascii_alphanumeric() || "./-_".contains(letter))
    };
    for document in ["ARCHITECTURE.md", "CONTRIBUTING.md", "README.md"] {
        let text = fs::read_to_string(root.join(document)).expect("the document can be read");
        let names = text.split('`').skip(1).step_by(2);
        for name in names.filter(|name| is_source(name) && is_plain(name)) {
            assert!(places.iter().any(|place| place.ends_with(name)), "{document}: {name}");
        }
    }
}

#[test]
fn a_name_is_found_as_a_whole_only() {
    assert!(uses("let now = Instant::now();", "Instant"));
    assert!(uses("use std::time::Duration;", "std::time"));
    assert!(uses("use crate::{draw, sim};", "crate::{"));
    assert!(!uses("let instants = Instants;", "Instant"));
    assert!(!uses("my_leptos", "leptos"));
}
