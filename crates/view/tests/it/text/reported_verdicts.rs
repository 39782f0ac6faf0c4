//! Regression tests for verdicts that were once wrong or incomplete.

use locksim_test_support::{parse_query, run_query};
use locksim_view::text::library::child_process_caveat;
use locksim_view::text::limits::caveats;

use crate::support::verdict_text;

fn verdict_with_faults(settings: &str, faults: &str) -> String {
    verdict_text(&run_query(&format!("{settings}&scenario=custom&faults={faults}")))
}

#[track_caller]
fn assert_says(verdict: &str, statement: &str) {
    assert!(verdict.contains(statement), "“{statement}” is not in: {verdict}");
}

#[test]
fn leader_that_stepped_down_is_not_a_second_holder() {
    let verdict =
        verdict_with_faults("library=curator&workload=leader", "partition:A-service:1:100");
    assert_says(&verdict, "Client A steps down");
    assert_says(&verdict, "trades availability for safety.");
    assert_says(&verdict, "after 15.4 s without a leader.");
    assert!(!verdict.contains("still believes"), "{verdict}");
}

#[test]
fn revoked_holder_only_believes_that_it_holds_the_lock() {
    let verdict = verdict_with_faults("service=postgres&work=70m&starts=0,45m", "revoke:A:30m");
    assert_says(&verdict, "while A still believes that it holds the lock");

    assert!(!verdict.contains("hold the lock at the same time"), "{verdict}");
}

#[test]
fn safe_run_reports_concurrent_work() {
    let verdict = |abort| {
        verdict_with_faults(
            &format!("library=curator&lease=40&work=80{abort}"),
            "partition:A-service:1:100",
        )
    };
    assert_says(&verdict("&abort=off"), "Clients A and B work at the same time for 24.6 s,");
    // The example client stops on SUSPENDED, before its session expires.
    assert_says(&verdict(""), "still holds the lock, but aborts when it is disconnected");
}

#[test]
fn client_that_only_awaits_its_write_is_not_working() {
    let verdict = verdict_with_faults("storage=fencing&renew=off", "delay:A-storage:write:8");
    assert_says(&verdict, "rejects A’s token 33");
    assert!(!verdict.contains("work at the same time"), "{verdict}");
}

#[test]
fn job_that_another_client_took_over_is_not_reported_as_skipped() {
    let verdict = verdict_with_faults(
        "library=shedlock&every=10m&lease=60&renew=on&work=120&starts=0,65&abort=on",
        "partition:A-service:1:100",
    );
    assert_says(&verdict, "Client A aborts");
    assert_says(&verdict, "Client B acquires the lock and runs job 1.");
    assert!(!verdict.contains("skip"), "{verdict}");
}

#[test]
fn pause_shorter_than_lease_is_explained_by_age_of_lease() {
    let verdict = verdict_with_faults(
        "library=redis-py&workload=leader&lease=45&interval=30",
        "pause:A:29:17",
    );
    assert_says(&verdict, "Only 16 s of the lease is left when the pause begins");
}

#[test]
fn pause_shorter_than_lease_is_explained_by_age_of_renewal() {
    let verdict = verdict_with_faults(
        "library=redis-py&workload=leader&lease=45&interval=30",
        "pause:A:59:17",
    );
    assert_says(&verdict, "Only 16.1 s of the lease is left when the pause begins");
}

#[test]
fn lost_grant_blocks_every_client() {
    let verdict = verdict_with_faults("service=redis", "lose:service-A:0,lose:A-service:0.1");
    assert_says(&verdict, "The network drops the reply granting A the lock.");
    assert_says(&verdict, "blocks every client until the 5 s lease expires");
    assert!(!verdict.contains("lost the lock"), "{verdict}");
}

#[test]
fn election_without_candidates_is_explained() {
    let verdict =
        verdict_with_faults("library=client-go", "outage:service:3:13,outage:service:60:13");
    assert_says(&verdict, "does not campaign again, so no candidate is left.");
}

#[test]
fn unchecked_release_on_kubernetes_clears_holder_of_lease() {
    let verdict = verdict_with_faults(
        "library=client-go&lease=22&deadline=20&interval=1&shutdown=release&clients=3",
        "partition:A-service:2.1:25",
    );
    assert_says(&verdict, "it clears the holder of C’s Lease");
    assert!(!verdict.contains("key"), "{verdict}");
}

#[test]
fn crash_or_pause_of_supervising_tool_warns_about_child_process() {
    for tool in ["service=consul&workload=leader&lease=15", "library=patroni"] {
        let caveat = child_process_caveat(&parse_query(tool).params).expect(tool);
        for fault in ["crash:A:9", "pause:A:9:60"] {
            assert_says(&verdict_with_faults(tool, fault), caveat);
        }
        assert!(!verdict_with_faults(tool, "partition:A-service:9:60").contains(caveat), "{tool}");
    }
}

#[test]
fn limits_and_article_share_warning_about_consul_lock() {
    let consul = parse_query("service=consul");
    let caveat = child_process_caveat(&consul.params).expect("Consul should have a caveat");
    assert!(caveats(consul.run().setup()).any(|it| it == caveat));
    assert_says(include_str!("../../../src/course/chapters/leaders.html"), caveat);
}
