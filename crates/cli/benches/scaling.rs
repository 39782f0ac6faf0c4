//! Measures how `locksim check` and `locksim grade` scale: `cargo bench --bench scaling`.
//!
//! Each benchmark has two sizes. The larger is ten times the smaller, and may take at most twelve
//! times as long.

use std::fs;
use std::process::{Command, Stdio};

use divan::Bencher;

fn main() {
    divan::main();
}

/// Times `locksim` in a folder with `files`, each of which is a path and a text.
fn run(bencher: Bencher, files: impl Iterator<Item = (String, String)>, arguments: &[&str]) {
    let folder = tempfile::tempdir().expect("a temporary folder");
    for (name, text) in files {
        let path = folder.path().join(name);
        fs::create_dir_all(path.with_file_name("")).expect("the folder is writable");
        fs::write(path, text).expect("the folder is writable");
    }

    bencher.bench(|| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_locksim"));
        command.current_dir(folder.path()).args(arguments).stderr(Stdio::null());
        let output = command.output().expect("locksim starts");
        assert!(matches!(output.status.code(), Some(0 | 1)) && !output.stdout.is_empty());
    });
}

fn plain_file(number: usize) -> (String, String) {
    let function =
        format!("def total_{number}(rows):\n    return sum(row.size for row in rows)\n\n");
    (format!("app/part{}/plain{number}.py", number / 50), function.repeat(60))
}

/// Returns a Python file with a lock whose fix changes a constant.
fn lock_file(number: usize) -> (String, String) {
    let lease = 10 + number % 20;
    let text = format!(
        "import redis\nTIMEOUT = {lease}\nr = redis.Redis()\n\n# locksim: work=45s\n\
        with r.lock('job{number}', timeout=TIMEOUT):\n    run()\n"
    );
    (format!("app/jobs/job{number}.py"), text)
}

#[divan::bench(sample_count = 5, args = [3_000, 30_000])]
fn files(bencher: Bencher, count: usize) {
    run(bencher, (0..count).map(plain_file).chain([lock_file(0)]), &["check", "."]);
}

#[divan::bench(sample_count = 5, args = [100, 1_000])]
fn locks(bencher: Bencher, count: usize) {
    let files = (0..count).map(lock_file).chain((0..30 * count).map(plain_file));
    run(bencher, files, &["check", "."]);
}

#[divan::bench(sample_count = 5, args = [200, 2_000])]
fn modules(bencher: Bencher, count: usize) {
    let module = |number: usize| {
        let import = "import net.javacrumbs.shedlock.spring.annotation.*;";
        let lease = 5 + number % 20;
        let config = format!(
            "{import}\n@EnableSchedulerLock(defaultLockAtMostFor = \"{lease}m\")\nclass Config {{}}"
        );
        let job = format!(
            "{import}\nclass Job {{\n  @Scheduled(cron = \"0 0 * * * *\")\n  \
            @SchedulerLock(name = \"job{number}\")\n  void run() {{}}\n}}"
        );
        [("pom.xml", String::new()), ("src/Config.java", config), ("src/Job.java", job)]
            .map(|(name, text)| (format!("module{number}/{name}"), text))
    };
    run(bencher, (0..count).flat_map(module), &["check", "."]);
}

#[divan::bench(sample_count = 5, args = [300, 3_000])]
fn students(bencher: Bencher, count: usize) {
    let row = |number: usize| {
        let page = "https://example.org/exercises.html";
        let time = format!("0.{number:04}");
        let storage = ["fencing&fence-reads=on", "conditional", "fencing"][number % 3];
        format!(
            "Student {number},{page}?exercise=1&scenario=custom&faults=pause:A:{time}:8,\
            {page}?exercise=6&scenario=normal&storage={storage}&t={time},\
            {page}?exercise=9&scenario=custom&faults=failover:service:{time}&impossible=on\n"
        )
    };
    let text = ["Name,A,B,C\n".into()].into_iter().chain((0..count).map(row)).collect();
    run(bencher, [("class.csv".into(), text)].into_iter(), &["grade", "class.csv"]);
}
