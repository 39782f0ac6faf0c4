//! Tests that the checker judges only what the user has stated, with inputs that once misled it.

use locksim_check::adviser::{
    Evaluation, FindingId, Requirement, Severity, assess, drift_tolerance,
};
use locksim_check::input::Input;
use locksim_check::reader::read;
use locksim_check::text::Report;
use locksim_model::limits::{Limits, failover_time};
use locksim_model::{OutageMode, Outcome};
use locksim_params::{Keyword, Params};
use locksim_test_support::{B, millis, seconds};

use crate::support::{
    advised, assert_report_contains, assessment, changes, findings, proposed, query, redesigned,
    report_text,
};

#[test]
fn slow_recovery_is_a_warning_if_no_limit_is_stated() {
    let job = "library=shedlock&every=5m&work=2m&lease=3h&db-time=on&hold=30";
    for (input, parts) in [
        (job, ["after a crash", "3 h 6 min"]),
        ("service=postgres&workload=leader", ["host vanishes", "2 h 12 min"]),
    ] {
        assert_eq!((changes(input), findings(input)[0]), (String::new(), FindingId::SlowFailover));
        assert_report_contains(input, &parts);
    }
}

#[test]
fn working_settings_are_kept_if_no_requirement_is_stated() {
    for input in [
        "library=patroni",
        "library=shedlock&every=10&work=2&lease=30&hold=5&db-time=on",
        "library=laravel&every=1m&work=10&lease=1m&once=on",
    ] {
        assert!(assessment(input).current.problems().next().is_none(), "{input}");
    }
}

#[test]
fn longer_lease_time_is_preferred_to_watchdog_which_starts_from_its_default() {
    let input = "library=redisson&renew=off&lease=10m&work=12m&pause=60";
    assert_eq!(changes(input), "lease=20m");
    let input = "library=redisson&renew=off&lease=10m&work=12m&pause=5&wait=2m";
    assert_eq!((changes(input), redesigned(input).params().lease), (String::new(), seconds(30)));
    assert_report_contains(
        input,
        &["Omit the lease time.", "only if your code always calls unlock()"],
    );
}

#[test]
fn earlier_renewal_lets_node_redlock_survive_pause_without_slower_failover() {
    assert_eq!(
        changes(
            "library=node-redlock&lease=5&renew=on&using=retried&tries=unlimited&work=60&pause=2&wait=15"
        ),
        "renew-threshold=4"
    );
}

#[test]
fn stated_failover_time_gives_longest_lease_that_fits_and_its_interval() {
    let input = "library=redis-py&workload=leader&lease=25m&interval=5m&wait=60";
    assert_eq!(changes(input), "lease=59&interval=19");
    assert_report_contains(
        input,
        &["Set timeout to 59 s and the renewal interval to 19 s.", "A pause of more than"],
    );
}

#[test]
fn campaign_without_recheck_is_an_error() {
    let input = "library=etcd&workload=leader&lease=15&recheck=off";
    assert_eq!((findings(input)[0], advised(input)), (FindingId::StaleCandidate, vec!["recheck"]));
    assert_eq!(FindingId::StaleCandidate.severity(), Severity::Error);
}

#[test]
fn conflict_shows_sum_best_value_and_its_settings() {
    let parts = [
        "2 × 15 s (the TTL) + 15 s (lock-delay)",
        "No durations allow failover within 20 s",
        "takes 25.1 s",
        "lease at 10 s",
        "lock-delay at 0.001 s",
    ];
    assert_report_contains(
        "service=consul&workload=leader&lease=15&abort=on&node-check=off&wait=20",
        &parts,
    );
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn outage_tolerance_is_the_worst_case_and_names_its_form() {
    for input in [
        "library=curator&workload=leader&outage=10",
        "service=consul&workload=leader&lease=15&outage=10",
    ] {
        let (assessment, worst) =
            (assessment(input), Limits::of(query(input).run().setup()).worst_outage());
        let outage = assessment.current.measurement(Requirement::Outage).expect(input);
        assert!(outage.fails() && outage.limit.duration == worst.limit.duration, "{input}");
        assert_eq!(outage.outage_mode, Some(OutageMode::Refuse), "{input}");
        assert_report_contains(input, &["if requests are refused"]);
    }
}

#[test]
fn leader_with_long_deadline_is_advised_to_step_down() {
    assert_report_contains(
        "service=zookeeper&workload=leader&lease=40&deadline=5m",
        &["Step down as soon as the connection is lost"],
    );
}

#[test]
fn client_go_proposal_keeps_drift_tolerance_and_mentions_restart() {
    let input = "library=client-go&outage=60";
    assert_eq!(drift_tolerance(&proposed(input)), Some(50));
    assert_report_contains(input, &["accept the restart"]);
}

#[test]
fn fixed_delay_job_runs_about_once_per_period_with_proposed_settings() {
    let input = "library=shedlock&schedule=fixed-delay&every=60&lease=30&hold=10&clients=3&work=45&db-time=on";
    assert_eq!(findings(input), [FindingId::LeaseShorterThanWork, FindingId::JobCanRepeat]);
    assert_eq!(changes(input), "lease=70");
    assert_report_contains(
        &format!("{input}&symptom=job-ran-twice"),
        &[r#"SchedulerSkew","likelihood":"Likely"#, r#"LongWork","likelihood":"Likely"#],
    );
    let lock = *redesigned(input).params();
    assert_eq!((lock.lease, lock.hold), (seconds(70), seconds(60)));
    let short = Params { work: seconds(5), starts: lock.starts.with(B, seconds(20)), ..lock };
    assert!(Outcome::of(short.resolve().setup()).work_overlap.is_zero());
}

#[test]
fn only_a_value_on_which_a_result_depends_is_asked_for() {
    for (input, expected) in [
        ("library=redsync", &[][..]),
        ("library=redsync&pause=1", &["work"]),
        ("library=redsync&lease=unknown", &["lease"]),
        ("library=shedlock&lease=30", &["every"]),
        ("library=shedlock&every=60", &["lease"]),
        ("service=redis", &["lease"]),
        ("library=redisson&renew=off", &["lease"]),
        ("library=shedlock&lease=30&every=60&db-time=unknown", &[]),
    ] {
        let unchecked = Report::of(&assess(&query(input))).unchecked;
        assert_eq!(
            unchecked.iter().flat_map(|entry| &entry.key).collect::<Vec<_>>(),
            expected,
            "{input}"
        );
    }
}

#[test]
fn unknown_value_is_neither_judged_nor_changed() {
    let input = "library=shedlock&every=1m&lease=30&work=40&db-time=unknown";
    assert!(assessment(input).current.problems().count() == 1 && changes(input) == "lease=60");
    let pause =
        *assessment("library=client-go").current.measurement(Requirement::Pause).expect("a fact");
    assert!(
        pause.is_met.is_none()
            && pause.limit.duration.finite().is_some_and(|it| it > millis(9_900))
    );
}

#[test]
fn best_value_of_conflict_is_that_of_its_settings() {
    let conflict =
        assessment("library=redisson&work=40&pause=30&wait=10").conflict.expect("a conflict");
    assert_eq!(conflict.best.limit.duration, failover_time(conflict.lock.setup()).duration);
}

#[test]
fn storage_recipe_is_shown_only_for_chosen_store() {
    let input = "library=etcd&work=3&protects=data";
    assert!(!report_text(input).contains("SELECT") && !report_text(input).contains("boto3"));
    assert!(report_text(&format!("{input}&store=s3")).contains("IfMatch"));
    assert_report_contains(
        &format!("{input}&store=row"),
        &["you do not need a distributed lock", "FOR UPDATE"],
    );
}

#[test]
fn settings_that_exist_are_not_reported_as_conflict() {
    for input in [
        "service=postgres&workload=cron&hold=1&work=1&skew=20&wait=2m",
        "service=etcd&workload=cron&every=5m&hold=1&work=1&skew=100&wait=320",
    ] {
        assert!(assessment(input).proposed.is_some(), "{input}");
    }
}

#[test]
fn one_finding_does_not_hide_another() {
    assert!(
        findings("library=curator&abort=on&outage=120&pause=60")
            .contains(&FindingId::OutageNotTolerated)
    );
    let long_lease = findings("library=redisson&renew=off&lease=10m&work=5m");
    assert!(long_lease.contains(&FindingId::LockLostInFailover));
}

#[test]
fn proposed_values_are_practical() {
    let keepalive = proposed("service=postgres&workload=leader&wait=30").params().keepalive;
    assert_eq!(keepalive, keepalive.round_up(seconds(1)));
}

/// Checks the first lock in `text`, as the command line does with `pairs`.
fn diagnosis_of_text(text: &str, pairs: &str) -> Evaluation {
    let lock = read(text).expect("the text is short").locks.remove(0);
    let input = Input::new(Some(lock), pairs).0;
    Evaluation::with_provenance(&input.query, input.provenance())
}

#[test]
fn every_finding_has_section_in_docs_with_its_severity() {
    let docs = include_str!("../../../../docs/findings.md");
    let (errors, warnings) = docs.split_once("\n## Warnings").expect("a section of warnings");
    let (warnings, notes) = warnings.split_once("\n## Notes").expect("a section of notes");
    for id in FindingId::ALL {
        let section = [errors, warnings, notes][id.severity() as usize];
        let heading = format!("### {}\n", id.keyword());
        let (_, text) = section.split_once(&heading).expect(&heading);
        let example = text.split('\'').nth(1).expect("an example query in quotes");
        let diagnosis =
            match text.split('\'').nth(2).and_then(|rest| rest.strip_prefix(" | locksim check - "))
            {
                Some(rest) => diagnosis_of_text(example, rest.lines().next().unwrap_or_default()),
                None => assess(&query(example)).current,
            };
        let severity = diagnosis.finding(*id).map(|finding| finding.severity);
        assert_eq!(severity, Some(id.severity()), "{example}");
    }
}

#[test]
fn more_frequent_renewal_is_named_as_tradeoff() {
    assert_report_contains(
        "library=node-redlock&renew=on&using=retried&tries=unlimited&work=60&pause=2&wait=15",
        &["signal.aborted", "about every 1 s instead of every 4.5 s"],
    );
}

#[test]
fn less_room_for_clock_drift_is_named_as_tradeoff() {
    assert_report_contains(
        "library=client-go&lease=60&deadline=10&wait=30",
        &["clock drift: 100% instead of 500%"],
    );
}

#[test]
fn client_go_fix_comes_with_its_alternatives() {
    assert_report_contains(
        "library=client-go&shutdown=release&outage=30",
        &["an outage of 30 s", "turn off ReleaseOnCancel", "accept the restart"],
    );
}

#[test]
fn requirement_that_is_met_is_reported_as_itself() {
    assert_report_contains(
        "library=etcd&work=3&protects=data",
        &["The lock outlasts 3 s of work.", "“Unlimited” means"],
    );
}

#[test]
fn retries_of_using_are_reported_once_they_can_consume_the_lease() {
    let input = "library=node-redlock&renew=on&renew-threshold=4&work=60&pause=2";
    for (tries, is_reported) in [("1", false), ("11", false), ("51", true), ("unlimited", true)] {
        let ids = findings(&format!("{input}&tries={tries}"));
        assert_eq!(ids.contains(&FindingId::WaitConsumesLease), is_reported, "{tries}");
    }
    let input = format!("{input}&acquire=60");
    assert_eq!(changes(&input), "");
    assert_report_contains(&input, &["retry around the call"]);
}

#[test]
fn allowed_error_does_not_make_its_requirement_met() {
    assert_report_contains(
        "library=client-go&outage=30&allow=outage-not-tolerated",
        &["Not met, but accepted with allow: an outage of 30 s.", r#""fix":null"#],
    );
}

#[test]
fn shorter_keepalive_is_said_to_let_work_outlast_the_lock() {
    let tradeoffs = Report::of(&assessment("service=postgres&work=1h&wait=60"))
        .fix
        .expect("a fix")
        .costs
        .join(" ");
    assert!(tradeoffs.contains("can keep working after it has lost the lock"), "{tradeoffs}");
}

#[test]
fn report_states_what_it_assumes_about_the_application() {
    assert_report_contains(
        "library=redis-py&lease=30&renew=on&abort=on&work=10m&pause=10",
        &["If the unconfirmed values are right", "your code stops working"],
    );
    assert_report_contains(
        "library=shedlock&every=48h&lease=2h&work=20m",
        &["until it is next due"],
    );
    assert_report_contains("library=redsync&work=1&acquire=5", &["a lower bound"]);
}

#[test]
fn outage_tolerance_is_left_out_if_it_is_unknown_when_the_holder_stops() {
    assert!(!report_text("library=curator&abort=unknown&work=10m").contains("Outage tolerance"));
}
