//! Tests of `locksim check` on folders, with cases that are generated from the libraries' syntax.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use locksim_params::library::syntax::{OptionSyntax, Reach, Site};
use locksim_params::library::{LibraryId, LibrarySpec};
use locksim_params::{Key, Keyword as _, schema};
use serde_json::Value;

use super::{BINARY, text};

/// Writes `files` to `folder`, and checks that folder from within.
pub fn scan(folder: &Path, files: &[(&str, &str)], arguments: &[&str]) -> Output {
    for (name, text) in files {
        let path = folder.join(name);
        fs::create_dir_all(path.with_file_name(""))
            .and_then(|()| fs::write(path, text))
            .expect("the folder is writable");
    }
    let mut command = Command::new(BINARY);
    command.current_dir(folder).arg("check").args(arguments).output().expect("locksim starts")
}

/// Returns a lock that assumes every setting that its library can assume.
fn bare_lock(library: LibraryId) -> &'static str {
    match library {
        LibraryId::ClientGo => "command: [kube-scheduler, --leader-elect]",
        LibraryId::Curator => "new InterProcessMutex(client, path).acquire();",
        LibraryId::NodeRedlock => {
            "import { redlock } from './a';\nredlock.using(['a'], 5000, run);"
        }
        LibraryId::Etcd => "s, _ := concurrency.NewSession(c)\nconcurrency.NewMutex(s, name)",
        LibraryId::RedisPy => "r.lock('a', timeout=30)",
        LibraryId::Redsync => "rs.NewMutex(name, redsync.WithExpiry(30*time.Second))",
        LibraryId::Redisson => "RLock lock = redisson.getLock(name); lock.lock();",
        LibraryId::ShedLock => "@SchedulerLock(lockAtMostFor = \"60s\") void run() {}",
        other => panic!("{other:?} can assume a setting, so it needs a lock here"),
    }
}

/// Returns code that has `option` at `site`.
fn code_with(option: &OptionSyntax, site: Site) -> String {
    let call = |name: &str, index: usize, count: usize, value: &str| {
        let arguments: Vec<&str> =
            (0..count).map(|at| if at == index { value } else { "a" }).collect();
        format!("{}{name}({});", if name.starts_with('.') { "a" } else { "" }, arguments.join(", "))
    };
    match site {
        Site::Named(flag) if flag.starts_with("--") => format!("args: [{flag}=7s]"),
        Site::Named(name) => format!("{name}: 7000"),
        Site::Argument(name) | Site::Call(name) => call(name, 0, 1, "7000"),
        Site::Positional { call: name, index, count } => {
            call(name, index, count.unwrap_or(index + 1), "7000")
        }
        Site::Property { call: name, index, count } => {
            call(name, index, count, &format!("{{ {}: 7000 }}", option.name))
        }
        other => panic!("no code for {other:?}"),
    }
}

/// Returns the report on the bare lock of `library`, with one other file beside it.
fn report_beside(library: LibraryId, name: &str, code: &str) -> Value {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let files = [("a/lock.json", bare_lock(library)), (name, code)];
    let output = scan(folder.path(), &files, &[".", "--format", "json"]);
    let first = text(&output.stdout).lines().next().expect("the lock is found");
    serde_json::from_str(first).expect("a JSON line")
}

#[test]
fn default_is_not_assumed_if_another_file_of_the_library_sets_it() {
    let mut unrelated = 0;
    for library in LibrarySpec::all() {
        let (syntax, keyword) = (library.syntax(), library.id.keyword());
        // The lease time of a lock is not the default lease of its client.
        let is_shared = |option: &&OptionSyntax| {
            syntax.is_provider(option)
                || option.key.is_some_and(|key| syntax.can_assume(key))
                    && (syntax.clients.is_empty() || option.reach == Reach::AllLocks)
        };
        let mut alone = None;
        for option in syntax.all_options().filter(is_shared) {
            let alone = alone.get_or_insert_with(|| report_beside(library.id, "b.json", ""));
            for code in option.sites.iter().map(|site| code_with(option, *site)) {
                let mentions = [
                    ("b.json".into(), format!("'{keyword}';\n{code}")),
                    (format!("b-{keyword}.json"), code.clone()),
                ];
                for (name, text) in mentions {
                    let report = report_beside(library.id, &name, &text);
                    let citation = option
                        .key
                        .map_or(&report["conditions"], |key| &report["settings"][key.name]["file"]);
                    assert!(citation.to_string().contains(&name), "{text}\n{report}");
                    assert_ne!(report["query"], alone["query"], "{text}");
                }
                let lowercase = code.to_lowercase();
                if !syntax.package.iter().chain([&keyword]).any(|name| lowercase.contains(name)) {
                    assert_eq!(report_beside(library.id, "b.json", &code), *alone, "{code}");
                    unrelated += 1;
                }
            }
        }
    }
    assert!(unrelated > 20, "only {unrelated} options do not name their library");
}

/// Returns the status and the report for `code` alone.
fn check_alone(code: &str, pairs: &[&str]) -> (Option<i32>, Value) {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let arguments = [&["lock.json", "--format", "json"], pairs].concat();
    let output = scan(folder.path(), &[("lock.json", code)], &arguments);
    (output.status.code(), serde_json::from_slice(&output.stdout).unwrap_or_default())
}

/// Returns half and double of the duration or count that `key` has in `report`, or the opposite.
fn other_values(key: &Key, report: &Value) -> Vec<String> {
    let value = report["settings"][key.name]["value"].as_str().unwrap_or("off");
    let values = match (value, value.parse::<f64>()) {
        ("on", _) => vec!["off".into()],
        ("off", _) => vec!["on".into()],
        (_, Ok(number)) => vec![(number / 2.0).to_string(), (number * 2.0).to_string()],
        (_, Err(_)) => Vec::new(),
    };
    values.iter().map(|value| format!("{}={value}", key.name)).collect()
}

#[test]
fn requirement_that_passes_does_not_fail_with_another_client_setting() {
    let (mut passed, mut confirmed, mut failures) = (0, 0, Vec::new());
    for library in LibrarySpec::all() {
        let syntax = library.syntax();
        let shared = syntax.all_options().filter(|option| option.reach == Reach::AllLocks);
        let external = syntax.external.iter().map(|setting| setting.key);
        // The checker does not verify ZooKeeper's own settings, nor ShedLock's provider. A workload
        // is not a setting of a client.
        let keys: Vec<&Key> = (shared.filter(|option| !syntax.is_provider(option)))
            .filter_map(|option| option.key)
            .chain(external.filter(|key| syntax.can_assume(key)))
            .filter(|key| ![&schema::MAX_SESSION, &schema::TICK, &schema::WORKLOAD].contains(key))
            .collect();
        if keys.is_empty() {
            continue;
        }
        let code = bare_lock(library.id);
        let requirements = ["work", "pause", "outage", "wait", "acquire"]
            .map(|name| [0.3, 4.0, 45.0].map(|seconds| format!("{name}={seconds}")));
        for requirement in requirements.as_flattened() {
            let (status, report) = check_alone(code, &[requirement]);
            let asked = report["unconfirmed"].as_array().into_iter().flatten();
            let asked: Vec<&str> = asked.filter_map(Value::as_str).collect();
            if !asked.is_empty() {
                let pasted = check_alone(code, &[&asked[..], &[requirement]].concat());
                assert_eq!(
                    (status, pasted.0),
                    (Some(2), Some(0)),
                    "{code} {requirement} {asked:?}"
                );
                confirmed += 1;
            } else if status == Some(0) {
                // No default replaces a value that the lock itself has.
                let open =
                    keys.iter().filter(|key| report["settings"][key.name]["source"] != "read");
                let pairs = open.flat_map(|key| other_values(key, &report));
                let failing =
                    pairs.filter(|pair| check_alone(code, &[requirement, pair]).0 == Some(1));
                failures.extend(failing.map(|pair| format!("{code} {requirement} {pair}")));
                passed += 1;
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
    assert!(passed >= 10 && confirmed >= 10, "{passed} passed and {confirmed} were confirmed");
}

#[test]
fn each_requested_comment_confirms_its_own_lock_and_no_other() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let files = [
        ("A.java", bare_lock(LibraryId::Curator)),
        ("B.java", bare_lock(LibraryId::Curator)),
        ("C.java", bare_lock(LibraryId::Redisson)),
        ("d.yaml", bare_lock(LibraryId::ClientGo)),
    ];
    let check = |files: &[(&str, &str)], format| {
        scan(folder.path(), files, &[".", "pause=1", "--format", format])
    };
    let report = check(&files, "text");
    for (index, (name, code)) in files.into_iter().enumerate() {
        let before = check(&[], "json");
        assert_eq!(before.status.code(), Some(2));
        let mut lines = text(&report.stdout).lines();
        let comment = lines.find_map(|line| line.strip_prefix(&format!("  {name}:1: ")));
        let edited = format!("{}\n{code}", comment.expect("each lock gets a comment"));
        let after = check(&[(name, &edited)], "json");
        let pairs = text(&before.stdout).lines().zip(text(&after.stdout).lines());
        let changed = pairs.enumerate().filter(|(_, (before, after))| before != after);
        assert_eq!(changed.map(|(line, _)| line).collect::<Vec<usize>>(), [index]);
    }
    assert_eq!(check(&[], "text").status.code(), Some(0));
}

#[test]
fn folder_has_the_same_report_wherever_it_lies() {
    let files = [
        ("src/Use.java", bare_lock(LibraryId::Redisson)),
        ("src/Other.java", "config.setLockWatchdogTimeout(9000);"),
        (
            "src/test/Config.java",
            "import org.redisson.config.Config;\nconfig.setLockWatchdogTimeout(1000);",
        ),
    ];
    let root = tempfile::tempdir().expect("a temporary folder");
    let [plain, others @ ..] = ["app", "test/app", "redisson/dist", "tests/target"].map(|path| {
        let folder = root.path().join(path);
        scan(&folder, &files, &["."]);
        let output = scan(root.path(), &[], &[path]);
        (output.status, [text(&output.stdout), text(&output.stderr)].concat().replace(path, "app"))
    });
    assert!(plain.0.success() && plain.1.contains("is the default (30 s)"), "{}", plain.1);
    others.iter().for_each(|other| assert_eq!(*other, plain));
}

#[cfg(unix)]
#[test]
fn file_name_cannot_issue_a_command_to_a_ci_log() {
    let (folder, lock) =
        (tempfile::tempdir().expect("a temporary folder"), "r.lock('a', timeout=5)");
    let files = [
        ("a\n::error::b.py", lock),
        ("::error::c.py", lock),
        ("##[error]d.py", lock),
        ("e\n::error::.py", &" ".repeat(2 << 20)),
    ];
    let output = scan(folder.path(), &files, &[".", "work=9"]);
    let printed = [text(&output.stdout), text(&output.stderr)].concat();
    assert!(
        printed.contains(r"a\n\u003a:error::b.py:1") && printed.contains("3 of 3"),
        "{printed}"
    );
    assert!(!printed.contains("::error") && !printed.contains("##["), "{printed}");
}

#[test]
fn file_beyond_a_limit_fails_a_scan_only_if_it_has_a_lock_or_a_comment() {
    let lock = "r.lock('b', timeout=30)\n";
    let filler = "x = 1\n".repeat(200_000);
    let docstring = format!("\"\"\"\n{}\"\"\"\n", "Some words.\n".repeat(100_000));
    let large_files = [
        ("many.py", format!("import redis\n{}", lock.repeat(101)), 2),
        ("first.py", format!("import redis\n{lock}{filler}"), 2),
        ("last.py", format!("import redis\n{filler}{lock}"), 2),
        ("documented.py", format!("import redis\n{docstring}{lock}"), 2),
        ("comment.py", format!("{filler}# locksim: work=90s\n"), 2),
        ("tests/comment.py", format!("{filler}# locksim: work=90s\n"), 2),
        ("script", format!("{filler}# locksim: work=90s\n"), 2),
        ("plain.py", format!("import redis\n{filler}"), 0),
        ("tests/lock.py", format!("import redis\n{filler}{lock}"), 0),
    ];
    for (name, content, status) in large_files {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let good = "import redis\n# locksim: work=5s\nr.lock('a', timeout=30)";
        let output = scan(folder.path(), &[("good.py", good), (name, &content)], &[".", "work=5s"]);
        let is_named = text(&output.stderr).contains(&format!("error: {name}"));
        assert_eq!((output.status.code(), is_named), (Some(status), status == 2), "{name}");
    }
}
