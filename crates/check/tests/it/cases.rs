//! Tests the checker's advice for common real-world problems.

use locksim_check::adviser::{
    Example, FindingId, Requirement, Severity, UncheckedReason, assess, lease_tradeoffs,
    replay_with_settings, with_proposed_settings,
};
use locksim_check::text::Report;
use locksim_model::{Duration, Outcome, OutcomeClass, Setup, StorageCheckKind, Trace};
use locksim_params::{Params, Query, RenewalChoice};
use locksim_test_support::{millis, run, run_query, seconds};

use crate::support::{
    advised, assert_report_contains, assessment, changes, findings, proposed, query, redesigned,
    report_text,
};

fn achieved(input: &str, requirement: Requirement) -> Duration {
    assessment(input).after_fix().limit(requirement).expect(input)
}

fn example(input: &str) -> Example {
    assessment(input).example().expect(input)
}

#[test]
fn proposes_longer_lease_and_advises_idempotency_key_when_payment_outlasts_lease() {
    let input = "library=redisson&renew=off&lease=10&work=25&store=http";
    assert_eq!((changes(input), advised(input)), ("lease=40".into(), vec!["storage"]));
    let trace = Trace::of(example(input).current.setup());
    assert!(trace.setup.faults.is_empty() && trace.outcome.lost_updates > 0);
    assert_report_contains(
        input,
        &["expires 15 s before your work", ".lock(40000", "up to 40.1 s", "Idempotency-Key"],
    );
}

#[test]
fn redisson_watchdog_tolerates_12_second_pause() {
    let input = "library=redisson&work=40&pause=12&protects=work";
    assert_eq!(assessment(input).current.problems().count(), 0);
    // Redisson's timers fire late, so the tolerance is slightly under two thirds of 30 s.
    assert_eq!(achieved(input, Requirement::Pause), millis(18_700));
}

#[test]
fn recommends_manual_unlock_and_shorter_lease_for_stuck_laravel_task() {
    let input = "library=laravel&every=5m&work=40&wait=10m&symptom=job-stopped";
    assert_eq!(changes(input), "lease=240");
    assert_report_contains(
        input,
        &[
            "does not run for up to 24 h",
            "withoutOverlapping(4)",
            "schedule:clear-cache",
            "Call onOneServer()",
        ],
    );
}

#[test]
fn recommends_longer_lease_and_minimum_hold_for_long_shedlock_job() {
    let input = "library=shedlock&every=24h&work=20m&pause=5&skew=5";
    assert_eq!(changes(input), "lease=35m&hold=15");
    assert_report_contains(input, &["PT35M", "PT15S", "Call usingDbTime()"]);
}

#[test]
fn recommends_timeout_when_redis_py_lock_never_expires() {
    let input = "library=redis-py&work=40&pause=5";
    assert_eq!(
        (findings(input)[0], changes(input).as_str()),
        (FindingId::LockNeverExpires, "lease=70")
    );
    assert_report_contains(input, &["stuck forever", "timeout=70"]);
}

#[test]
fn long_pause_requires_raising_zookeeper_session_cap() {
    let input = "library=curator&abort=off&work=40&pause=30&protects=work";
    assert_eq!(changes(input), "lease=75&max-session=75");
    assert_report_contains(
        &format!("{input}&max-session=30"),
        &["caps your session timeout at 30 s"],
    );
    assert_report_contains(
        input,
        &["grants a session timeout of 40 s", "sessionTimeoutMs(75000)", "maxSessionTimeout=75000"],
    );
}

#[test]
fn proposed_client_go_settings_survive_any_90_second_outage() {
    let input = "library=client-go&outage=60&protects=work";
    // An attempt to replace a silent connection can take 30 s of the renewal deadline.
    assert_eq!(changes(input), "lease=180&deadline=120");
    assert_report_contains(
        input,
        &["Every rollout causes the same delay unless you set ReleaseOnCancel"],
    );
    assert!((seconds(180)..seconds(190)).contains(&achieved(input, Requirement::FailoverTime)));
    let lock = *proposed(input).params();
    for (seed, mode) in (0..1_000).zip(["outage", "refuse", "drop"].into_iter().cycle()) {
        let Params { scenario, faults, .. } = Query::parse(&format!(
            "scenario=custom&faults={mode}:service:{}ms:90",
            1_000 + seed * 7
        ))
        .0
        .params;
        let outcome =
            run(Params { seed, scenario, faults, work: seconds(5), ..lock }).outcome.clone();
        assert_eq!(outcome.class(), OutcomeClass::Safe, "{seed}");
    }
}

#[test]
fn conflict_has_no_fix_but_the_best_achievable_failover_time() {
    let assessment = assessment(
        "library=client-go&request-timeout=half&silence-timeout=0&outage=60&wait=60&protects=work",
    );
    let conflict = assessment.conflict.expect("requirements should conflict");
    assert_eq!((conflict.requirement, assessment.proposed), (Requirement::FailoverTime, None));
    assert!(
        conflict
            .best
            .limit
            .duration
            .finite()
            .is_some_and(|time| (seconds(120)..seconds(130)).contains(&time))
    );
}

#[test]
fn tight_deadline_causes_split_brain_on_partition() {
    let Example { finding, current, proposed } =
        example("library=client-go&lease=60&deadline=55&interval=10");
    let overlap = |setup: &Setup| Outcome::of(setup).work_overlap;
    assert_eq!(finding.id, FindingId::SplitBrain);
    assert!(
        !overlap(current.setup()).is_zero()
            && proposed.is_some_and(|it| overlap(it.setup()).is_zero())
    );
}

#[test]
fn patroni_report_mentions_failsafe_mode_and_small_safety_margin() {
    let input = "library=patroni&start-timeout=30&outage=15&wait=60&protects=work";
    assert_eq!(changes(input), "lease=56&deadline=23");
    assert_report_contains(
        input,
        &[
            "watchdog.mode",
            "ttl: 56",
            "retry_timeout: 23",
            "the safety margin is small",
            "Turn on failsafe_mode",
        ],
    );
}

#[test]
fn recommends_row_lock_when_data_and_lock_share_database() {
    let input = "service=postgres&work=1&store=row";
    assert_eq!(redesigned(input).params().storage, StorageCheckKind::Transaction);
    assert_report_contains(
        input,
        &["do not need a distributed lock", "a single conditional UPDATE", "FOR UPDATE"],
    );
}

#[test]
fn recommends_adding_or_strengthening_storage_check_when_unprotected() {
    for (input, change) in [
        ("service=etcd&lease=30&work=1&protects=data", "storage=conditional"),
        ("service=etcd&lease=30&work=1&storage=fencing&protects=data", "fence-reads=on"),
        (
            "service=redis&lease=30&work=1&token=incr&storage=fencing&fence-reads=on&protects=data",
            "storage=conditional",
        ),
        ("library=shedlock&work=1&hold=30&db-time=on&protects=effect", "storage=idempotent"),
        ("library=client-go&protects=effect", "storage=idempotent"),
    ] {
        let assessment = assessment(input);
        let (finding, design) = (assessment.current.findings[0], assessment.advice[0].query);
        assert!(
            matches!(finding.id, FindingId::UnfencedWrites | FindingId::NotIdempotent),
            "{input}"
        );
        assert!(design.print().contains(change) && assessment.proposed.is_none(), "{input}");
        let current = *finding.evidence.expect(input).resolved().expect(input);
        assert!(Outcome::of(current.setup()).class() <= OutcomeClass::Duplicated, "{input}");
        assert!(
            Outcome::of(replay_with_settings(&current, &design).setup()).class()
                > OutcomeClass::Duplicated,
            "{input}"
        );
    }
}

#[test]
fn late_etcd_step_down_is_a_note() {
    for lock in ["library=etcd", "service=etcd&lease=15"] {
        let input = format!("{lock}&workload=leader");
        assert_eq!(
            (assessment(&input).current.findings[0].severity, findings(&input)[0]),
            (Severity::Note, FindingId::LateStepDown)
        );
        assert!(achieved(&input, Requirement::Partition) <= millis(1_100));
    }
}

#[test]
fn leader_notified_too_late_must_abort_on_local_clock() {
    for service in ["zookeeper", "consul", "chubby"] {
        assert_eq!(
            advised(&format!("service={service}&workload=leader&lease=30&protects=work"))[0],
            "abort"
        );
    }
    // Aborting on the local clock would make the leader step down in any outage.
    assert!(advised("service=zookeeper&workload=leader&outage=20").contains(&"deadline"));
}

#[test]
fn proposal_prevents_split_brain_on_partition() {
    for input in [
        "shutdown=release",
        "shutdown=release&lease=66&deadline=61",
        "shutdown=release&lease=22&deadline=20&interval=1",
        "shutdown=release&lease=137&deadline=107&interval=26",
        "deadline=14&interval=5",
    ] {
        let lock = *proposed(&format!("library=client-go&{input}")).params();
        let after_renewal = lock.interval.unwrap_or_default() + millis(200);
        let Params { scenario, faults, .. } =
            Query::parse(&format!("scenario=custom&faults=partition:A-service:{after_renewal}"))
                .0
                .params;
        for seed in 0..30 {
            assert!(
                run(Params { scenario, faults, seed, ..lock }).outcome.work_overlap.is_zero(),
                "{input}"
            );
        }
    }
}

#[test]
fn proposes_enough_attempts_for_every_waiter_to_acquire_lock() {
    for input in
        ["library=node-redlock&work=3&acquire=4", "library=redsync&work=7&clients=4&acquire=22"]
    {
        assert_eq!(Outcome::of(proposed(input).setup()).class(), OutcomeClass::Safe, "{input}");
    }
}

#[test]
fn advises_renewal_only_if_failover_time_requires_it() {
    for library in ["redis-py", "node-redlock", "shedlock&db-time=on&every=10"] {
        let input = format!("library={library}&work=20m");
        assert!(!advised(&input).contains(&"renew"), "{library}");
        assert_eq!(
            redesigned(&(input + "&wait=2m")).params().renewal(),
            RenewalChoice::On,
            "{library}"
        );
    }
}

#[test]
fn advises_unlimited_attempts_if_no_count_is_enough() {
    assert_eq!(redesigned("library=redsync&work=1h&acquire=61m").params().tries, None);
}

#[test]
fn minimum_hold_fits_within_lease_and_job_period() {
    for input in [
        "service=redis&workload=cron&hold=30&work=1&skew=20",
        "library=shedlock&every=60&work=1&skew=20",
        "library=shedlock&every=60&hold=90&work=1",
    ] {
        let lock = *proposed(input).params();
        assert!(
            seconds(10) <= lock.hold && lock.hold <= lock.lease && lock.hold < lock.every,
            "{input}"
        );
    }
    let conflict = assessment("library=shedlock&every=60&skew=90&work=1")
        .conflict
        .expect("no hold should cover this skew");
    assert_eq!(conflict.requirement, Requirement::Skew);
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn settings_with_too_many_renewals_are_not_approved() {
    let assessment = assessment(
        "service=zookeeper&workload=leader&lease=1h&max-session=1h&deadline=48h&outage=5",
    );
    assert!(
        assessment.current.skipped.contains(&(Requirement::Outage, UncheckedReason::UnknownLimit))
    );
}

#[test]
fn longer_lease_is_a_cost_even_if_its_failover_time_is_unknown() {
    assert!(
        report_text("library=laravel&lease=120&every=10&work=6h").contains("stays held for longer")
    );
}

#[test]
fn pause_that_loses_the_lock_is_an_error_even_if_the_tolerance_is_unknown() {
    let input = "service=zookeeper&lease=10&interval=8&work=30&pause=20";
    assert!(assessment(input).current.has_errors());
    assert!(proposed(input).params().lease > seconds(20));
}

#[test]
fn key_per_period_does_not_replace_a_lease_that_blocks_the_next_run() {
    let fixed = proposed("library=laravel&every=1h&once=on&work=70m&lease=65m&skew=6m");
    assert!(fixed.params().lease > seconds(70 * 60));
}

#[test]
fn skew_beyond_the_lifetime_of_laravels_key_is_not_checked() {
    let skipped = assessment("library=laravel&every=24h&once=on&work=10m&skew=2h").current.skipped;
    assert!(skipped.contains(&(Requirement::Skew, UncheckedReason::PeriodKeyExpiry)));
}

#[test]
fn pause_that_can_repeat_a_job_is_named_even_without_a_skew() {
    let input = "library=shedlock&lease=10m&every=1h&work=5&pause=30";
    assert_report_contains(input, &["a pause of 30 s during a run", "A pause just before a run"]);
    for remedy in ["hold=45", "allow=job-can-repeat"] {
        assert!(!report_text(&format!("{input}&{remedy}")).contains("A pause just before a run"));
    }
}

#[test]
fn rate_limiting_hold_is_advised_with_its_lease_and_only_if_failover_stays_in_time() {
    let input = "library=shedlock&lease=10&every=1h&schedule=fixed-rate&work=60&db-time=on";
    let design = assessment(input).advice[0].query.lock;
    assert_eq!([design.hold, design.lease], [seconds(54 * 60); 2]);
    assert_eq!(assessment(&format!("{input}&wait=80m")).advice, []);
}

#[test]
fn rounded_limit_does_not_contradict_a_requirement_that_is_met() {
    assert_report_contains(
        "library=shedlock&lease=10m&every=1h&work=599.5&wait=4201",
        &["or 9 min 59.5 s", "for up to 1 h 10 min 1 s"],
    );
}

#[test]
fn client_clocks_are_a_risk_with_every_schedule() {
    for schedule in ["cron", "fixed-rate", "fixed-delay"] {
        let input = format!("library=shedlock&lease=10m&every=1h&work=5m&schedule={schedule}");
        assert!(assessment(&input).current.finding(FindingId::ClientClocks).is_some(), "{input}");
    }
}

#[test]
fn advice_says_if_it_leaves_an_error() {
    let leaves_error = |lease| {
        report_text(&format!("library=shedlock&lease={lease}&every=1m&work=10m&wait=2m&db-time=on"))
            .contains("alone is not enough")
    };
    assert_eq!([20, 30].map(leaves_error), [true, false]);
}

#[test]
fn wait_beyond_the_range_of_the_model_is_not_called_impossible() {
    assert!(
        !report_text("library=redis-py&lease=60&work=20&max-wait=10&acquire=15m")
            .contains("No durations")
    );
}

#[test]
fn proposed_settings_fix_failing_run() {
    for input in [
        "library=client-go&scenario=outage&pause=60",
        "library=client-go&scenario=outage&pause=60&outage-mode=refuse",
        "library=client-go&pause=20",
        "library=shedlock&scenario=late&pause=3m&every=24h&lease=2h",
        "library=redis-py&lease=30&work=40",
        "library=redisson&pause=31&work=60",
    ] {
        let before = run_query(input);
        assert!(before.outcome.class() < OutcomeClass::Protected, "{input}");
        assert_eq!(
            Outcome::of(with_proposed_settings(&before.resolved).expect(input).setup()).class(),
            OutcomeClass::Safe,
            "{input}"
        );
    }
}

#[test]
fn longer_lease_increases_pause_tolerance_and_failover_time() {
    for input in
        ["library=redisson&work=40", "library=client-go", "library=curator&work=40&lease=30"]
    {
        let points = lease_tradeoffs(&query(input));
        assert!(
            points.len() == 8
                && points.iter().any(|it| it.lease_ms == query(input).lock.lease.as_millis()),
            "{input}"
        );
        assert!(
            points.is_sorted_by_key(|it| it.pause_tolerance_ms)
                && points.is_sorted_by_key(|it| it.failover_time_ms),
            "{input}"
        );
    }
}

#[test]
fn checking_proposed_settings_again_recommends_no_changes() {
    let first = assessment("library=redisson&renew=off&lease=10&work=25&protects=effect");
    let second =
        Report::of(&assess(&first.proposed.as_ref().expect("should have a proposal").query));
    assert_eq!((second.fix, second.example_code), (None, Report::of(&first).example_code));
}

#[test]
fn row_lock_timeout_covers_work_and_pause() {
    assert_report_contains(
        "service=postgres&work=60&pause=60&store=row",
        &["idle_in_transaction_session_timeout = '180s'"],
    );
}

#[test]
fn sufficient_durations_are_kept_when_other_settings_change() {
    let job =
        *redesigned("library=curator&workload=cron&max-wait=0&work=10&pause=5&skew=5").params();
    assert_eq!((job.lease, job.hold), (seconds(60), seconds(15)));
}

#[test]
fn outage_tolerance_accounts_for_session_time_spent_waiting() {
    let assessment = assessment("library=etcd&work=45&outage=10m");
    let limit = assessment
        .current
        .measurement(Requirement::Outage)
        .expect("outage requirement should apply");
    assert!(limit.fails() && limit.limit.duration.finite().is_some_and(|it| it < seconds(40)));
}

#[test]
fn proposed_attempts_suffice_after_crash_or_lost_release() {
    let lock = *proposed("library=redsync&lease=100&work=10&outage=5&acquire=115").params();
    for fault in ["crash:A:9", "refuse:service:9:5"] {
        let Params { scenario, faults, .. } =
            Query::parse(&format!("scenario=custom&faults={fault}")).0.params;
        assert_eq!(run(Params { scenario, faults, ..lock }).outcome.dropped, [], "{fault}");
    }
}

#[test]
fn report_warns_about_fragile_renewal_and_unsafe_release() {
    assert_report_contains(
        "library=shedlock&work=5m&every=60&wait=2m",
        &["KeepAliveLockProvider", "work that hangs keeps the lock"],
    );
    assert_report_contains(
        "service=redis&work=5&lease=30&release=naive&protects=work",
        &["a client can release another", "only if you still own it"],
    );
}

#[test]
fn job_on_redis_library_gets_one_key_per_period_with_tested_code() {
    for library in ["redis-py", "redisson", "node-redlock", "redsync"] {
        let lock = *redesigned(&format!("library={library}&workload=cron&work=1&skew=20")).params();
        assert!(lock.once && lock.hold.is_zero(), "{library}");
        assert_eq!(lock.snippet().map(|it| it.variant.name), Some("once"), "{library}");
    }
}

#[test]
fn proposes_longer_wait_if_waiter_gives_up_too_early() {
    let lock = *proposed("library=redis-py&lease=20&work=3&max-wait=1&acquire=23").params();
    assert!(lock.max_wait >= Some(seconds(23)), "{:?}", lock.max_wait);
}

#[test]
fn report_lists_options_that_are_not_modeled() {
    assert_report_contains("library=redsync", &["not modeled", "WithDriftFactor"]);
}

#[test]
fn example_of_short_acquire_timeout_keeps_work_within_lease() {
    let example = example("library=redsync&work=0.1&acquire=45");
    assert!(!Outcome::of(example.current.setup()).dropped.is_empty());
    let fixed = example.proposed.expect("more attempts should help");
    assert_eq!(Outcome::of(fixed.setup()).class(), OutcomeClass::Safe);
}

#[test]
fn runs_lost_by_a_crash_are_those_that_a_run_misses() {
    for lock in [
        "laravel&every=1h&lease=120m",
        "laravel&every=1h&lease=270m",
        "shedlock&every=1m&lease=30",
        "shedlock&every=1m&lease=70",
    ] {
        let counted = assessment(&format!("library={lock}")).current.runs_lost_by_crash();
        let run =
            locksim_test_support::run_query(&format!("library={lock}&scenario=crash&starts=0,0"));
        assert_eq!(counted, Some(run.outcome.missed.into()), "{lock}");
    }
}

#[test]
fn evidence_has_a_previous_leader_only_if_the_first_leader_tolerates_the_outage() {
    for (outage, has_takeover) in [("6", true), ("8", false)] {
        let query = format!(
            "library=etcd&workload=leader&lease=10&latency=300&outage={outage}&outage-mode=hang"
        );
        let findings = assessment(&query).current.findings;
        let finding = findings.iter().find(|it| it.id == FindingId::OutageNotTolerated);
        let run = finding.and_then(|it| it.evidence.as_ref()).expect(&query).setup();
        assert_eq!(run.faults.len() == 2, has_takeover, "{query}");
    }
}
