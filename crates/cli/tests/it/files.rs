//! Tests of `locksim check` on files as people save them, and on large folders.

use std::fs;
use std::process::Output;

use super::scan::scan;
use super::text;

const PASSING: &str = "import redis\n# locksim: work=5s\nr.lock('a', timeout=300)\n";
const FAILING: &str =
    "# Zoë’s job\nimport redis\n\n# locksim: work=45s\nwith r.lock('b', timeout=30):\n    run()\n";

/// Checks a folder that has a passing lock, and a file with this `name` and `content`.
fn check_beside_passing(name: &str, content: &[u8], argument: &str) -> Output {
    let folder = tempfile::tempdir().expect("a temporary folder");
    fs::write(folder.path().join(name), content).expect("the folder is writable");
    scan(folder.path(), &[("a.py", PASSING)], &[argument])
}

fn utf16(text: &str, to_bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(to_bytes).collect()
}

#[test]
fn encodings_and_line_endings_give_the_same_report() {
    let marked = format!("\u{feff}{FAILING}");
    let variants = [
        marked.clone().into_bytes(),
        utf16(&marked.replace('\n', "\r\n"), u16::to_le_bytes),
        utf16(&marked, u16::to_be_bytes),
        encoding_rs::WINDOWS_1252.encode(FAILING).0.into(),
        FAILING.replace('\n', "\r").into(),
        FAILING.replacen('\n', "\r", 2).replacen('\n', "\r\n", 2).into(),
    ];
    // A script without an extension is read only because of its comment.
    for (name, argument) in [("b.py", "."), ("b.py", "b.py"), ("script", ".")] {
        let clean = check_beside_passing(name, FAILING.as_bytes(), argument);
        assert_eq!(clean.status.code(), Some(1));
        for variant in &variants {
            assert_eq!(check_beside_passing(name, variant, argument), clean, "{variant:?}");
        }
    }
}

#[test]
fn unreadable_encoding_is_named_if_it_hides_a_lock() {
    let unmarked = utf16(FAILING, u16::to_le_bytes);
    let utf32: Vec<u8> =
        format!("\u{feff}{FAILING}").chars().flat_map(|it| u32::from(it).to_le_bytes()).collect();
    let appended = [PASSING.as_bytes(), &unmarked].concat();
    for content in [unmarked, utf32, appended] {
        for name in ["b.py", "test_b.py", "script"] {
            let output = check_beside_passing(name, &content, ".");
            assert_eq!(output.status.code(), Some(2), "{name}");
            assert!(text(&output.stderr).contains("save it as UTF-8"), "{output:?}");
        }
    }
    let binary = check_beside_passing("video.ts", b"\x47\0\0\x10\xff", ".");
    assert_eq!((binary.status.code(), text(&binary.stderr)), (Some(0), ""));
}

#[test]
fn markdown_fence_changes_nothing() {
    let clean = check_beside_passing("b", format!("\n{FAILING}").as_bytes(), "b");
    assert_eq!(clean.status.code(), Some(1));
    for (open, close) in [("```python", "```"), ("```", "```"), ("````py", "````"), ("~~~", "~~~")]
    {
        let fenced = format!("{open}\n{FAILING}{close}\n");
        assert_eq!(check_beside_passing("b", fenced.as_bytes(), "b"), clean, "{open}");
    }
}

#[test]
fn tab_in_yaml_is_named() {
    let yaml = b"bootstrap:\n  dcs:\n    # locksim: pause=60s\n\tttl: 30\n    loop_wait: 10\n";
    let output = check_beside_passing("b.yml", yaml, "b.yml");
    assert_eq!(output.status.code(), Some(2));
    assert!(text(&output.stdout).contains("YAML does not allow a tab"), "{output:?}");
}

#[test]
fn diff_is_refused_but_code_that_contains_one_is_not() {
    let change = "-with r.lock('b', timeout=300):\n+with r.lock('b', timeout=30):\n";
    let whole = format!("--- a/b.py\n+++ b/b.py\n@@ -1,2 +1,2 @@\n import redis\n{change}");
    let by_hand = format!("import redis\n{change}");
    let with_margin =
        |margin| whole.lines().flat_map(|line| [margin, line, "\n"]).collect::<String>();
    let colored = whole
        .replace("\n@@", "\n\u{1b}[36m@@")
        .replace("\n-", "\n\u{1b}[31m-")
        .replace("\n+", "\n\u{1b}[32m+")
        .replace("--- a", "\u{1b}[1m--- a");
    for diff in [&whole, &by_hand, change, &with_margin("    "), &with_margin("> "), &colored] {
        let output = check_beside_passing("b.diff", diff.as_bytes(), "b.diff");
        assert_eq!((output.status.code(), text(&output.stdout)), (Some(2), ""));
        assert!(text(&output.stderr).contains("The text is a diff"), "{output:?}");
    }
    let code = format!("{FAILING}PATCH = \"\"\"\n@@ -1 +1 @@\n-a\n+b\n\"\"\"\n");
    assert_eq!(check_beside_passing("b.py", code.as_bytes(), "b.py").status.code(), Some(1));
    let script =
        "#!/bin/sh\npatch -p1 <<EOF\n@@ -1 +1 @@\n-a\n+b\nEOF\nredis-cli SET lock a NX EX 30\n";
    assert_eq!(check_beside_passing("b.sh", script.as_bytes(), "b.sh").status.code(), Some(0));
}

#[test]
fn each_of_many_modules_gets_its_own_default() {
    let import = "import net.javacrumbs.shedlock.spring.annotation.*;";
    let mut files = Vec::new();
    for minutes in 10..40 {
        let config =
            format!("{import}\n@EnableSchedulerLock(defaultLockAtMostFor = \"{minutes}m\")");
        files.push((format!("m{minutes}/config/Config.java"), config));
        let job = format!("{import}\n@SchedulerLock(name = \"a\") void run() {{}}");
        files.push((format!("m{minutes}/jobs/Job.java"), job));
    }
    let files: Vec<(&str, &str)> = files.iter().map(|(name, text)| (&**name, &**text)).collect();
    let folder = tempfile::tempdir().expect("a temporary folder");
    let output = scan(folder.path(), &files, &[".", "--format=json"]);
    let source = |line| {
        let lock: serde_json::Value = serde_json::from_str(line).expect("a JSON line");
        lock["settings"]["lease"]["file"].to_string()
    };
    let expected = (10..40).map(|minutes| format!("\"m{minutes}/config/Config.java\""));
    assert_eq!(Vec::from_iter(text(&output.stdout).lines().map(source)), Vec::from_iter(expected));
}

#[test]
fn only_the_constant_that_another_file_imports_gets_no_diff() {
    let job = "import redis\nTIMEOUT = 30\n# locksim: work=45s\nr.lock('a', timeout=TIMEOUT)\n";
    let long = format!("from jobs.two import TIMEOUT\n{}", "pass\n".repeat(250_000));
    let files = [("jobs/one.py", job), ("jobs/two.py", job), ("web/app.py", &long)];
    let folder = tempfile::tempdir().expect("a temporary folder");
    let output = scan(folder.path(), &files, &["."]);
    let (one, two) = text(&output.stdout).split_once("jobs/two.py").expect("both are reported");
    assert!(one.contains("+ TIMEOUT =") && !one.contains("Another file uses"), "{one}");
    assert!(!two.contains("+ TIMEOUT =") && two.contains("Another file uses TIMEOUT"), "{two}");
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn memory_does_not_depend_on_files_without_a_lock() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let first = folder.path().join("0.py");
    fs::write(&first, format!("{}\n", "0".repeat(999)).repeat(1000)).expect("it is writable");
    for number in 1..2_200 {
        fs::hard_link(&first, folder.path().join(format!("{number}.py"))).expect("it is writable");
    }
    fs::write(folder.path().join("a.py"), PASSING).expect("the folder is writable");

    let mut limited = std::process::Command::new("sh");
    limited.args(["-c", "ulimit -v 2000000 && exec \"$0\" check .", super::BINARY]);
    let output = limited.current_dir(folder.path()).output().expect("the shell starts");
    assert_eq!((output.status.code(), text(&output.stderr)), (Some(0), ""));
}
