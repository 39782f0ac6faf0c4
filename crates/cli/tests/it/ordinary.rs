//! Tests that ordinary projects get a useful answer, so that the checker does not become one that
//! always fails or never answers.

use super::scan::scan;
use super::text;

/// Returns the exit code and the output for a folder with `files`.
fn check(files: &[(&str, &str)], pairs: &[&str]) -> (Option<i32>, String) {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let output = scan(folder.path(), files, &[&["."], pairs].concat());
    (output.status.code(), text(&output.stdout).into())
}

#[test]
fn example_of_the_readme_fails_and_passes_after_its_fix() {
    let job = include_str!("../../../../examples/SyncJob.java");
    let (code, report) = check(&[("SyncJob.java", job)], &["work=90s"]);
    assert_eq!(code, Some(1));

    let [old, new] = ["  - ", "  + "]
        .map(|sign| report.lines().find_map(|line| line.strip_prefix(sign)).expect("a diff"));
    assert_eq!(check(&[("SyncJob.java", &job.replace(old, new))], &["work=90s"]).0, Some(0));
}

#[test]
fn shedlock_jobs_pass_beside_a_large_lock_file_of_npm() {
    let job = |hour| {
        format!(
            "@Scheduled(cron = \"0 0 {hour} * * *\")\n\
            @SchedulerLock(name = \"job{hour}\", lockAtMostFor = \"10m\")\nvoid job{hour}() {{}}\n"
        )
    };
    let jobs = format!("class Jobs {{\n{}}}", [1, 2, 3].map(job).concat());
    let package = |name| {
        format!(
            "\"node_modules/{name}\": {{\n\"version\": \"1.0.0\",\n\"bin\": {{ \"{name}\": \"bin/{name}.js\" }}\n}},\n"
        )
    };
    let packages = ["ioredis", "redlock", "nx", "proper-lockfile"].map(package).concat();
    let packages =
        format!("{{\n\"lockfileVersion\": 3,\n{}}}", packages.repeat(2_000_000 / packages.len()));

    let (code, report) =
        check(&[("Jobs.java", &jobs), ("package-lock.json", &packages)], &["work=5m"]);
    assert_eq!((code, report.lines().last()), (Some(0), Some("3 of 3 locks checked")));
}

#[test]
fn redisson_watchdog_outlasts_any_work_but_needs_a_fix_for_an_outage() {
    let handler = r#"import org.redisson.api.RLock;
class Orders {
  @PostMapping("/orders/{id}")
  void update(String id) {
    RLock lock = redisson.getLock("order:" + id);
    lock.lock();
    try { save(id); } finally { lock.unlock(); }
  }
}"#;
    let files = [("Orders.java", handler)];
    assert_eq!(check(&files, &["work=10m"]).0, Some(0));

    let (code, report) = check(&files, &["work=10m", "outage=5s"]);
    assert_eq!(code, Some(1));
    assert!(report.contains("none if connections go silent"), "{report}");
    assert!(
        report.contains("lockWatchdogTimeout to 60 s")
            && report.contains("setPingConnectionInterval(1000)"),
        "{report}"
    );

    let fixed = ["work=10m", "outage=5s", "lease=60", "silence-timeout=2"];
    let (code, report) = check(&files, &fixed);
    assert_eq!(code, Some(2));
    assert!(report.contains("not confirmed") && report.contains("renew-retry=next"), "{report}");
    let confirmed = [&fixed[..], &["request-timeout=3", "renew-retry=next"]].concat();
    assert_eq!(check(&files, &confirmed).0, Some(0));
}

#[test]
fn hourly_laravel_task_passes() {
    let task = "<?php\nSchedule::command('report')->hourly()->withoutOverlapping(30);";
    assert_eq!(check(&[("console.php", task)], &["work=10m"]).0, Some(0));
}

#[test]
fn generated_operator_fails_a_long_outage_and_may_accept_the_restart() {
    let main = r#"package main

import ctrl "sigs.k8s.io/controller-runtime"

func main() {
	var elect bool
	flag.BoolVar(&elect, "leader-elect", false, "Run only one manager at a time.")
	mgr, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Scheme:           scheme,
		LeaderElection:   elect,
		LeaderElectionID: "orchard.example.org",
		// LeaderElectionReleaseOnCancel: true,
	})
}"#;
    let deployment = "kind: Deployment\nspec:\n  replicas: 1\n  template:\n    spec:\n      \
        containers:\n      - command:\n        - /manager\n        args:\n        - --leader-elect\n";
    let files = [("cmd/main.go", main), ("config/manager/manager.yaml", deployment)];
    let (code, report) = check(&files, &["outage=30s", "wait=60s"]);
    assert_eq!(code, Some(1));
    assert!(report.contains("accept the restart") && report.contains("second replica"), "{report}");
}
