//! Architecture rules that Cargo's dependency graph cannot enforce.

use std::fs;
use std::path::{Path, PathBuf};

use walkdir::{DirEntry, WalkDir};

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Returns `path` and everything below it, except build output and downloaded packages.
fn walk(path: &Path) -> Vec<PathBuf> {
    let ignored = ["target", "dist", "node_modules", ".git"];
    let is_kept = |entry: &DirEntry| {
        entry.depth() == 0 || !ignored.iter().any(|name| entry.file_name() == *name)
    };
    let entries = WalkDir::new(path).into_iter().filter_entry(is_kept);
    entries.map(|entry| entry.expect("the directory is readable").into_path()).collect()
}

/// Asserts that no line of Rust code under `path` violates `rule`, ignoring comments and unit
/// tests. `violates` is called with the file's path and the code on each line.
fn assert_no_line(path: &str, rule: &str, violates: impl Fn(&Path, &str) -> bool) {
    let mut files = walk(&root().join(path));
    files.retain(|file| file.extension().is_some_and(|extension| extension == "rs"));
    assert!(!files.is_empty(), "{path} contains no Rust files");
    let mut found = Vec::new();
    for file in files {
        let text = fs::read_to_string(&file).expect("the file is readable");
        let file = file.strip_prefix(root()).expect("the file is in the repository");
        for (number, line) in (1..).zip(text.lines().take_while(|line| *line != "mod tests {")) {
            if violates(file, line.split("//").next().unwrap_or_default()) {
                found.push(format!("{}:{number}: {}", file.display(), line.trim()));
            }
        }
    }
    assert!(found.is_empty(), "{rule}:\n{}", found.join("\n"));
}

/// Returns whether `code` contains `name` other than as part of a longer identifier.
fn uses(code: &str, name: &str) -> bool {
    let is_identifier = |character: char| character.is_alphanumeric() || character == '_';
    code.match_indices(name).any(|(start, _)| {
        let (before, after) = (&code[..start], &code[start + name.len()..]);
        !before.ends_with(is_identifier) && !after.starts_with(is_identifier)
    })
}

fn assert_does_not_use(path: &str, names: &[&str]) {
    let rule = format!("{path} must not use any of {names:?}");
    assert_no_line(path, &rule, |_, code| names.iter().any(|name| uses(code, name)));
}

#[test]
fn model_avoids_real_time_nondeterminism_and_floating_point() {
    let model = "crates/model/src";
    assert_does_not_use(model, &["SystemTime", "Instant::now", "HashMap", "HashSet"]);
    assert_does_not_use(model, &["thread_rng", "rand::rng", "rand::random", "f32"]);
    assert_no_line(model, "of std::time, only Duration reads no clock", |_, code| {
        uses(&code.replace("std::time::Duration", ""), "std::time")
    });
    // The search may use `f64` to report its progress, which never affects a result.
    assert_no_line(model, "only the search may use f64", |file, code| {
        uses(code, "f64") && !file.starts_with("crates/model/src/search")
    });
}

#[test]
fn model_components_are_independent_of_scenarios_and_each_other() {
    assert_does_not_use("crates/model/src", &["Scenario"]);
    let workload = &["Workload", "WorkloadKind", "TaskState"][..];
    let protocol = &["Protocol", "Service", "ServiceKind", "ServiceProfile"][..];
    let storage = &["StorageCheck", "StorageCheckKind"][..];
    assert_does_not_use("crates/model/src/protocol", &[workload, storage].concat());
    assert_does_not_use("crates/model/src/service", &[workload, storage].concat());
    assert_does_not_use("crates/model/src/workload", &[protocol, storage].concat());
    assert_does_not_use("crates/model/src/storage.rs", &[protocol, workload].concat());
}

#[test]
fn text_modules_do_not_run_model_or_read_events() {
    let runs = [
        "World",
        "Trace::of",
        "Outcome::of",
        "Run::of",
        "Limits::of",
        "Search::from_space",
        "limits()",
    ];
    let analyses = ["assess", "diagnose", "explain", "next_step"];
    let events = ["EventKind", "trace.events", "OutcomeTracker"];
    for path in ["crates/view/src/text", "crates/check/src/text", "crates/next-step/src/button.rs"]
    {
        assert_does_not_use(path, &[&runs[..], &analyses, &events].concat());
    }
}

/// Asserts that no string literal below `path` contains a space, except those in `allowed`.
fn assert_no_prose_literals(path: &str, allowed: &[&str]) {
    assert_no_line(path, "user-facing text belongs in locksim-view", |file, code| {
        let mut literals = code.split('"').skip(1).step_by(2);
        // `SetupError` has messages for the programmer, which the page never shows.
        !file.ends_with("setup/validation.rs")
            && literals.any(|literal| literal.contains(' ') && !allowed.contains(&literal))
    });
}

#[test]
fn analysis_has_no_user_facing_text() {
    assert_no_prose_literals("crates/analysis/src", &[]);
}

#[test]
fn model_has_no_user_facing_text() {
    // The exception is the value of `stored` in the JSON export.
    assert_no_prose_literals("crates/model/src", &["from {client}"]);
}

#[test]
fn paths_mentioned_in_docs_exist() {
    let paths = walk(root());
    let is_path = |name: &&str| {
        let extensions = [".rs", ".js", ".ts", ".mjs", ".css", ".toml"];
        let directories = ["crates/", "src/", "tests/", "xtask/"];
        name.chars()
            .all(|character| character.is_ascii_alphanumeric() || "./-_".contains(character))
            && (extensions.iter().any(|it| name.ends_with(it))
                || directories.iter().any(|it| name.starts_with(it)))
    };
    let mut missing = Vec::new();
    for document in ["ARCHITECTURE.md", "CONTRIBUTING.md", "README.md", "docs/testing.md"] {
        let text = fs::read_to_string(root().join(document)).expect("the document is readable");
        let names = text.split('`').skip(1).step_by(2).filter(is_path);
        let absent = names.filter(|name| !paths.iter().any(|path| path.ends_with(name)));
        missing.extend(absent.map(|name| format!("{document}: {name}")));
    }
    assert!(missing.is_empty(), "{missing:#?}");
}

/// Returns the text of the files with one of the extensions under the given paths.
fn read_all(paths: &[&str], extensions: &[&str]) -> String {
    let files = paths.iter().flat_map(|path| walk(&root().join(path)));
    files
        .filter(|file| extensions.iter().any(|wanted| file.extension() == Some(wanted.as_ref())))
        .map(|file| fs::read_to_string(file).expect("the file is readable"))
        .collect()
}

#[test]
fn styles_depend_on_no_label_and_take_font_sizes_from_the_scale() {
    for line in read_all(&["style"], &["css"]).lines() {
        assert!(!line.contains("aria-label"), "{line}");
        // The size of the root element, which scales the slides, is the only other one.
        assert!(
            !line.contains("font-size") || line.contains("var(--text-") || line.contains("vh"),
            "{line}"
        );
    }
}

/// Returns the classes that `sources` can give an element: each `class:name`, and the words of each
/// string that follows the word "class" closely and has only a few lowercase names.
fn assigned_classes(sources: &str) -> Vec<&str> {
    const REACH_IN_LINES: usize = 12;
    const MAX_NAMES: usize = 4;
    let is_name =
        |letter: char| letter.is_ascii_lowercase() || letter.is_ascii_digit() || letter == '-';
    let is_comment = |line: &&str| {
        ["/*", "* ", "<!--", "{#"].iter().any(|start| line.trim_start().starts_with(start))
    };
    let code = sources
        .lines()
        .filter(|line| !is_comment(line))
        .filter_map(|line| line.split("// ").next());
    let (mut classes, mut reach) = (Vec::new(), 0_usize);
    for line in code.filter(|line| !line.trim_start().starts_with("//")) {
        let directives =
            line.split("class:").skip(1).filter_map(|rest| rest.split(['=', ' ']).next());
        let attributes = line.split("class=\"").skip(1).filter_map(|rest| rest.split('"').next());
        let is_computed = line.matches("class").count()
            > attributes.clone().count() + line.matches("class:").count();
        reach = if is_computed { REACH_IN_LINES } else { reach.saturating_sub(1) };
        // A string directly after an equals sign is the value of an attribute.
        let quoted = line.split('"').zip(line.split('"').skip(1)).step_by(2);
        let strings = quoted.filter(|(before, _)| !before.ends_with('=')).map(|(_, text)| text);
        let computed = strings.filter(|text| {
            reach > 0
                && text.split(' ').count() <= MAX_NAMES
                && text.chars().all(|letter| is_name(letter) || letter == ' ')
        });
        classes.extend(
            directives
                .chain(attributes)
                .chain(computed)
                .flat_map(|names| names.split(|letter| !is_name(letter))),
        );
    }
    classes
}

#[test]
fn comment_or_prose_does_not_assign_a_class() {
    let sources =
        "// class=\"old\"\nlet old = \"old\";\n<p class=\"a b\" class:c=on>\nlet class = \"d\";";
    assert_eq!(assigned_classes(sources), ["c", "a", "b", "d"]);
}

#[test]
fn every_class_in_a_selector_is_assigned_in_the_sources() {
    let sources =
        read_all(&["src", "assets", "index.html", "crates/view/src"], &["rs", "html", "js"]);
    let styles = read_all(&["style"], &["css"]);
    let (assigned, mut unused) = (assigned_classes(&sources), Vec::new());
    for selector in styles.lines().filter(|line| line.ends_with(['{', ','])) {
        for rest in selector.split('.').skip(1) {
            let class: String = rest
                .chars()
                .take_while(|letter| letter.is_ascii_lowercase() || *letter == '-')
                .collect();
            unused.extend((!class.is_empty() && !assigned.contains(&&*class)).then_some(class));
        }
    }
    assert!(unused.is_empty(), "no element gets {unused:?}");
}

#[test]
fn identifier_search_ignores_partial_matches() {
    assert!(uses("let now = Instant::now();", "Instant"));
    assert!(uses("use std::time::Duration;", "std::time"));
    assert!(!uses("let instants = Instants;", "Instant"));
    assert!(!uses("my_leptos", "leptos"));
}
