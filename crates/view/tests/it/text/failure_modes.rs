//! The verdict on each failure mode. The tests of `locksim-model` check the outcomes of the same runs.

use locksim_analysis::Run;
use locksim_model::{OutcomeClass, ServiceKind, SpanKind};
use locksim_params::{Keyword, Params, Scenario};
use locksim_test_support::{
    FAST_EXPIRY_SERVICES, FAST_EXPIRY_SESSION_SERVICES, OVERRUN_QUERY, SPLIT_BRAIN_QUERY,
    pooled_run, query_string, run, run_query, runs_with_concurrent_work, spans_of,
};
use locksim_view::diagram::Story;
use locksim_view::text::log_text;

use crate::support::{Analyze as _, said, verdict_of};

#[test]
fn the_verdict_says_whether_a_client_began_again_or_still_has_to() {
    let run = Run::of(&run_query("storage=fencing&retry-work=on").resolved);
    assert!(verdict_of(&run).reason.ends_with("so A began again."), "{:?}", verdict_of(&run));
    let story = Story::new(&run);
    assert!(story.keyframes.iter().any(|beat| beat.caption == "A begins again."));
    let vain =
        Run::of(&run_query("service=redis&scenario=overrun&abort=on&retry-work=on").resolved);
    assert!(
        verdict_of(&vain).reason.contains("saved nothing in three attempts"),
        "{:?}",
        verdict_of(&vain)
    );
}

#[test]
fn a_fault_is_blamed_only_for_the_part_of_it_that_did_the_harm() {
    let gone_in_time =
        said(&run_query("service=redis&work=3&lag=1000&scenario=custom&faults=split:B:0.1:0.1"));
    assert!(gone_in_time.contains("Redis failed over and forgot A’s lock."), "{gone_in_time}");
    assert!(!gone_in_time.contains("old server"), "{gone_in_time}");
    let stays = said(&run_query("service=redis&work=12&renew=on&scenario=custom&faults=split:A:1"));
    assert!(stays.contains("A stayed with the old server"), "{stays}");
}

/// Asserts that the verdict on the run of `link` contains `text`.
#[track_caller]
fn assert_contains(link: &str, text: &str) {
    let said = said(&run_query(link));
    assert!(said.contains(text), "{link}: {said}");
}

/// Asserts that the verdict on the run of `link` starts with `text`.
#[track_caller]
fn assert_starts_with(link: &str, text: &str) {
    let said = said(&run_query(link));
    assert!(said.starts_with(text), "{link}: {said}");
}

#[test]
fn the_verdict_reports_overlapping_jobs_and_split_brain() {
    assert_starts_with(
        OVERRUN_QUERY,
        "A and B ran the job at once for 5 min. The work took 10 min",
    );
    assert!(log_text(&run_query(OVERRUN_QUERY).analyzed()).contains("A and B both run the job"));
    assert_starts_with(SPLIT_BRAIN_QUERY, "A and B led at once for ");
    assert_contains(
        &format!("{SPLIT_BRAIN_QUERY}&storage=conditional"),
        "A and B led at once for ",
    );
}

#[test]
fn every_verdict_on_concurrent_work_mentions_it() {
    for trace in runs_with_concurrent_work() {
        let said = said(&trace);
        assert!(said.contains(" at once for "), "{}: {said}", query_string(trace.params()));
    }
}

#[test]
fn the_verdict_says_how_long_a_resumed_leader_kept_leading() {
    assert_contains(
        "service=kubernetes&workload=leader&lease=15&pause=30",
        "A led for 10 s more after it woke",
    );
}

#[test]
fn the_verdict_attributes_the_wait_for_a_dead_host_to_tcp_keepalive() {
    assert_contains(
        "service=postgres&scenario=custom&faults=crash:A:0.3,partition:A-service:0.3",
        "2 h 11 min. A was cut off from PostgreSQL. Only TCP keepalive",
    );
}

#[test]
fn the_verdict_names_the_connection_pool() {
    for class in [OutcomeClass::Corrupted, OutcomeClass::Stuck] {
        assert!(said(&pooled_run(class)).contains("pooled connection"), "{class:?}");
    }
}

#[test]
fn the_verdict_says_whether_the_lock_survived_a_failover() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let said =
            said(&run(Params { service, scenario: Scenario::Failover, ..Params::default() }));
        assert!(said.contains("kept the lock through it"), "{said}");
    }
    assert_contains("service=redis&scenario=failover", "failed over and forgot A’s lock");
    for mark in ["", "&fence-reads=on"] {
        assert_contains(
            &format!("service=redis&scenario=failover&token=incr&storage=fencing{mark}"),
            "A and B got the same token, 33",
        );
    }
}

#[test]
fn the_verdict_names_the_client_whose_key_was_deleted() {
    let trace =
        run_query("service=redis&scenario=pause&clients=3&work=4&pause=3&renew=off&release=naive");
    let (second, said) = (spans_of(&trace, SpanKind::Ownership)[1].client, said(&trace));
    assert!(said.contains(&format!("A deleted {second}’s key")), "{said:?}");
}

#[test]
fn the_verdict_distinguishes_two_holders_from_an_expired_lease() {
    for link in [
        "service=redis&scenario=clock-jump",
        "service=redlock&scenario=clock-jump",
        "service=redis&scenario=failover",
        "service=redlock&scenario=failover",
    ] {
        let trace = run_query(link);
        let said = said(&trace);
        assert!(said.contains("A and B had the lock at once"), "{link}: {said}");
    }
    for &service in FAST_EXPIRY_SERVICES {
        for scenario in ["pause", "check-pause", "overrun&renew=off", "partition"] {
            let trace = run_query(&format!("service={}&scenario={scenario}", service.keyword()));
            let said = said(&trace);
            assert!(
                said.contains("on a lease of 5 s") && !said.contains("at once"),
                "{service:?} {scenario}: {said}"
            );
        }
    }
}

#[test]
fn the_verdict_explains_a_failed_release() {
    for service in ServiceKind::KEYWORDS {
        for workload in ["update", "cron"] {
            let link = format!(
                "service={service}&workload={workload}&renew=on&scenario=custom&faults=leak:A:0"
            );
            assert_contains(&link, "A’s release failed. A’s library keeps the lock");
        }
    }
}

#[test]
fn the_verdict_names_a_delayed_read() {
    assert_contains(
        "service=redis&scenario=custom&faults=delay:storage-A:0:8",
        "The answer to A’s read was 8 s late",
    );
}

#[test]
fn the_verdict_names_a_restart_that_lost_the_lock() {
    assert_contains(
        "library=redis-py&work=7&scenario=outage&outage-mode=forget&pause=1",
        "Redis restarted and forgot A’s lock.",
    );
}

#[test]
fn the_verdict_reports_a_duplicated_job() {
    assert_starts_with(
        "service=redis&workload=cron&scenario=normal&starts=0,2&lease=30",
        "The e-mail is sent twice. The timers were 2 s apart.",
    );
}

#[test]
fn the_verdict_and_the_log_summarize_a_day_of_missed_jobs() {
    let link = "service=redis&workload=cron&every=10m&lease=24h&scenario=custom&faults=crash:A:0.2";
    assert_starts_with(link, "The job did not run for 24 h. A crashed.");
    let log = log_text(&run_query(link).analyzed());
    assert!(log.contains("Jobs 3 to 144 go like job 2.") && log.lines().count() < 40, "{log}");
}

#[test]
fn the_verdict_reports_a_healthy_leader_that_stepped_down() {
    assert_starts_with(
        "workload=leader&lease=30&interval=10&deadline=2&scenario=custom&faults=outage:service:8:7",
        "A gave up, though it was healthy.",
    );
}

#[test]
fn the_verdict_on_a_leader_change_starts_with_the_downtime() {
    for service in FAST_EXPIRY_SERVICES.iter().map(|it| it.keyword()) {
        for rest in ["crash", "stop", "stop&shutdown=keep"] {
            let link = format!("service={service}&workload=leader&scenario={rest}");
            assert_starts_with(&link, "No leader for ");
        }
    }
}

#[test]
fn the_verdict_and_the_log_say_that_a_run_was_truncated() {
    for link in [
        "service=redis&renew=on&work=48h&scenario=normal",
        "workload=cron&every=1&scenario=custom&faults=crash:B:48h",
    ] {
        assert_contains(link, "cut short");
        assert!(log_text(&run_query(link).analyzed()).contains("cut short"), "{link}");
    }
}

#[test]
fn the_verdict_explains_lost_keys_and_a_missing_quorum_in_redlock() {
    assert_contains("service=redlock&scenario=failover", "Redis 3 forgot its keys");
    assert_contains(
        "service=redlock&scenario=custom&faults=partition:A-redis3:0,partition:A-redis4:0,partition:A-redis5:0",
        "A never gets the lock",
    );
}

#[test]
fn the_verdict_distinguishes_a_conflict_from_a_rejected_late_write() {
    assert_contains(
        "service=redis&scenario=clock-jump&storage=conditional",
        "The storage refused B’s write",
    );
    assert_contains("storage=conditional", "The storage refused A’s late write");
}

#[test]
fn the_verdict_reports_a_waiter_that_ran_out_of_attempts() {
    for link in ["library=node-redlock&work=3", "library=redsync&work=7"] {
        assert_contains(&format!("{link}&scenario=normal"), "B stopped waiting after");
    }
}
