//! Tests of `locksim check` on folders, with cases that are generated from the libraries' syntax.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use locksim_params::Keyword as _;
use locksim_params::library::syntax::{OptionSyntax, Reach, Site};
use locksim_params::library::{LibraryId, LibrarySpec};
use serde_json::Value;

use super::{BINARY, text};

/// Writes `files` to `folder`, and checks that folder from within.
fn scan(folder: &Path, files: &[(&str, &str)], arguments: &[&str]) -> Output {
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
        printed.contains(r"a\n:\x3aerror:\x3ab.py:1") && printed.contains("3 of 3"),
        "{printed}"
    );
    assert!(!printed.contains("::error") && !printed.contains("##["), "{printed}");
}
