//! Tests that a run names what it assumes, and only that.

use locksim_analysis::Run;
use locksim_model::causes::Causes;
use locksim_params::Query;
use locksim_test_support::{parse_query, seconds};
use locksim_view::diagram::Question;
use locksim_view::text::{client_view_verdict, log_text, run_summary};

use crate::support::menus::menu_runs;
use crate::support::{assert_explains, assert_phrases, verdict_of};

#[test]
fn job_runs_once_only_if_its_timers_are_aligned() {
    assert_explains("workload=cron&scenario=normal", &["timers fire almost together"], &[]);
}

#[test]
fn idempotent_job_assumes_nothing_about_its_timers() {
    assert_explains(
        "workload=cron&scenario=normal&storage=idempotent",
        &["arrives once"],
        &["assumes"],
    );
}

#[test]
fn delayed_write_assumes_that_renewals_stop() {
    assert_explains(
        "service=zookeeper&scenario=delay",
        &["assumes that A stops renewing", "A healthy client keeps renewing"],
        &[],
    );
}

#[test]
fn assumption_that_a_library_overrides_is_not_named() {
    assert_explains(
        "library=curator&scenario=delay&lease=10&pause=25",
        &["renewing"],
        &["assumes"],
    );
}

#[test]
fn outage_that_keeps_connections_is_not_a_restart() {
    assert_explains(
        "service=postgres&scenario=outage&work=12",
        &["is unresponsive", "not a restart", "outage-mode=forget"],
        &["is down"],
    );
}

#[test]
fn waiting_for_shedlock_takes_a_loop() {
    assert_explains(
        "service=shedlock&scenario=normal",
        &["ShedLock never waits", "own code retries"],
        &[],
    );
}

#[test]
fn redis_failover_is_faster_than_sentinel() {
    assert_explains(
        "service=redis&scenario=failover",
        &["assumes that the failover is immediate", "Sentinel waits 30 s"],
        &[],
    );
}

#[test]
fn redisson_leader_without_a_timer_never_steps_down() {
    assert_explains(
        "library=redisson&workload=leader&scenario=partition&pause=60&abort=off",
        &["Leaders A and B overlap", "no timer of its own"],
        &["times out", "truncated"],
    );
}

#[test]
fn redisson_leader_steps_down_by_its_own_timer() {
    assert_explains(
        "library=redisson&workload=leader&scenario=partition&pause=60&abort=on",
        &["steps down", "own code watches its lease"],
        &["times out", "overlap"],
    );
}

#[test]
fn curator_leader_says_that_it_ignores_abort() {
    assert_explains(
        "library=curator&workload=leader&scenario=partition&pause=60&abort=off",
        &["steps down", "even with abort=off"],
        &[],
    );
}

#[test]
fn slow_renewal_after_a_pause_is_the_worst_case() {
    assert_explains(
        "library=redisson&lease=1&work=10&scenario=custom&faults=pause:A:0.533:0.001",
        &["only 1.1 s after the pause", "worst case"],
        &[],
    );
}

#[test]
fn worst_case_that_decides_nothing_is_not_named() {
    assert_explains("library=redisson&pause=60", &["is lost"], &["worst case"]);
}

#[test]
fn reply_beyond_the_request_timeout_is_assumed_to_count() {
    assert_explains(
        "library=client-go&latency=2600&scenario=normal",
        &["assumes", "would time out after 5 s"],
        &[],
    );
}

#[test]
fn consul_waiter_outlasts_an_error_only_in_a_loop() {
    assert_explains(
        "service=consul&lease=15&work=60&scenario=custom&faults=refuse:service:10:2",
        &["calls Lock() in a loop"],
        &[],
    );
}

#[test]
fn patroni_runs_with_the_ttl_that_it_announces() {
    let run = Run::of(Query::parse("library=patroni&lease=10&scenario=crash").0.run());
    assert_eq!(run.setup().granted_lease(), seconds(20));
    assert_phrases(&run_summary(&run), &["Patroni raises it to 20 s"], &[]);
    assert_phrases(
        &format!("{}{}", verdict_of(&run), log_text(&run)),
        &["20 s lease expires"],
        &["10 s lease"],
    );
}

#[test]
fn experiments_of_the_first_page_name_no_assumption() {
    for query in ["", "storage=fencing", "pause=3", "service=redlock&scenario=clock-jump"] {
        assert_explains(query, &[], &["assumes"]);
    }
}

#[test]
fn client_view_has_no_cause_assumption_or_tone() {
    for run in menu_runs() {
        let view = run.client_view();
        let verdict = client_view_verdict(&view);
        assert_eq!((&view.trace.causes, verdict.tone), (&Causes::default(), None));
        assert_phrases(
            &format!("{}{verdict}{}", run_summary(&view), log_text(&view)),
            &[],
            &["This assumes", "renewal", "is missed", "release is"],
        );
    }
}

#[test]
fn question_about_the_holder_has_no_causes() {
    let query = parse_query("service=redis&scenario=clock-jump&quiz=holder");
    let run = Question::new(&Run::of(query.run()), query.view.quiz.expect("the query has a quiz"))
        .redacted_run;
    assert_eq!(run.trace.causes, Causes::default());
    assert!(run.tenures.iter().all(|tenure| tenure.end.is_none()));
}
