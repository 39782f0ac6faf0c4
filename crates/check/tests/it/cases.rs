//! Problems that engineers have, and what the check has to say to them.

use locksim_check::adviser::{
    Reason, Requirement, Risk, Verdict, advise, lease_tradeoffs, with_proposed_settings,
};
use locksim_check::text::Report;
use locksim_model::limits::NoLimit;
use locksim_model::{Duration, Outcome, OutcomeClass, Setup, StorageCheckKind, Trace};
use locksim_params::{Params, Query, RenewalChoice};
use locksim_test_support::{millis, run, run_query, seconds};

use crate::support::{advice, proposed, query, said};

/// The changes, as keys of a link.
fn changes(link: &str) -> String {
    let advice = advice(link);
    let lock = advice.proposed.expect(link).lock;
    let pairs = advice
        .changes()
        .into_iter()
        .map(|it| format!("{}={}", it.key.name, it.key.kind.print(it.value(&lock))));
    pairs.collect::<Vec<String>>().join("&")
}

fn reached(link: &str, need: Requirement) -> Duration {
    advice(link).assessment(need).and_then(|it| it.proposed?.limit.duration.ok()).expect(link)
}

fn assert_says(link: &str, parts: &[&str]) {
    let said = said(link);
    let mut rest = said.as_str();
    for part in parts {
        rest = rest.split_once(part).unwrap_or_else(|| panic!("{part} is not next in {said}")).1;
    }
}

#[test]
fn a_payment_that_outlasts_its_lease_time_gets_an_idempotency_key_and_then_the_watchdog() {
    let link = "library=redisson&renew=off&lease=10&work=25&protects=effect";
    assert_eq!(changes(link), "storage=idempotent&lease=30&renew=on");
    let trial = Trace::of(*advice(link).evidence.setup());
    assert!(trial.setup.faults.is_empty() && trial.outcome.lost_updates > 0);
    assert_says(
        link,
        &[
            "ends 15 s before your work",
            "without any fault",
            "Idempotency-Key",
            "lock.lock(10000",
            "lock.lock();",
            "up to 30.4 s",
        ],
    );
}

#[test]
fn the_watchdog_of_redisson_is_kept_for_a_freeze_of_12_seconds() {
    let link = "library=redisson&work=40&pause=12&protects=work";
    assert_eq!(advice(link).verdict(), Verdict::Keep);
    // Its timers are late, so it is not quite two thirds of 30 s.
    assert_eq!(reached(link, Requirement::Pause), millis(18_700));
}

#[test]
fn a_stuck_task_of_laravel_gets_two_minutes_and_one_server_and_is_freed() {
    let link = "library=laravel&every=5m&work=40&protects=work";
    assert_eq!(changes(link), "lease=120&once=on");
    assert_says(
        link,
        &[
            "does not run for 24 h",
            "schedule:clear-cache",
            "withoutOverlapping: 1440 min",
            "withoutOverlapping: 2 min",
            "onOneServer()",
        ],
    );
}

#[test]
fn a_job_of_20_minutes_gets_35_and_a_minimum_hold_and_the_clock_of_the_database() {
    let link = "library=shedlock&every=24h&work=20m&protects=work";
    assert_eq!(changes(link), "lease=35m&hold=20&db-time=on");
    assert_says(link, &["PT10M", "PT35M", "PT20S", ".usingDbTime()"]);
}

#[test]
fn a_lock_of_redis_py_gets_a_timeout_because_the_wait_after_a_crash_is_endless() {
    let link = "library=redis-py&work=40&protects=work";
    assert_eq!(
        (advice(link).reason, changes(link).as_str()),
        (Reason::Unmet(Requirement::FailoverTime), "lease=70")
    );
    assert_says(link, &["stuck for ever", "timeout=None", "timeout=70"]);
}

#[test]
fn a_freeze_of_30_seconds_needs_a_longer_session_than_zookeeper_grants() {
    let link = "library=curator&work=40&pause=30&protects=work";
    assert_eq!(changes(link), "lease=75&max-session=75");
    assert_says(
        link,
        &["cuts your session to 40 s", "sessionTimeoutMs(75000)", "maxSessionTimeout: 75000 ms"],
    );
}

#[test]
fn an_operator_rides_out_90_seconds_whenever_they_begin_and_whether_requests_hang_or_not() {
    let link = "library=client-go&outage=60&protects=work";
    // A request that hangs uses up half of the deadline.
    assert_eq!(changes(link), "lease=190&deadline=180");
    assert_says(link, &["Each rollout costs that wait too, unless you set ReleaseOnCancel"]);
    assert!((seconds(190)..seconds(200)).contains(&reached(link, Requirement::FailoverTime)));
    let lock = *proposed(link).params();
    for (seed, form) in (0..1_000).zip(["outage", "refuse"].into_iter().cycle()) {
        let Params { scenario, faults, .. } = Query::parse(&format!(
            "scenario=custom&faults={form}:service:{}ms:90",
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
fn that_outage_conflicts_with_a_wait_of_a_minute_and_each_can_give_way() {
    let advice = advice("library=client-go&outage=60&wait=60&protects=work");
    assert_eq!((advice.verdict(), advice.proposed), (Verdict::Conflict, None));
    let conflict = advice.conflict.expect("there is one");
    assert_eq!(
        (conflict.requirement, conflict.conflicts_with),
        (Requirement::Outage, Some(Requirement::FailoverTime))
    );
    let ways: Vec<_> = conflict
        .relaxations
        .iter()
        .map(|it| (it.query.requirements.outage, it.query.requirements.failover_time))
        .collect();
    assert_eq!(
        ways,
        [(60, 200), (23, 60)].map(|(outage, wait)| (Some(seconds(outage)), Some(seconds(wait))))
    );
}

#[test]
fn a_deadline_that_is_too_close_to_the_lease_gives_two_leaders_after_a_cut() {
    let advice = advice("library=client-go&lease=60&deadline=55&interval=10&protects=work");
    assert_eq!(
        (advice.verdict(), advice.reason),
        (Verdict::Change, Reason::Unmet(Requirement::Partition))
    );
    let overlap = |setup: &Setup| Outcome::of(*setup).work_overlap;
    assert!(
        !overlap(advice.evidence.setup()).is_zero()
            && advice.proposed_run.is_some_and(|it| overlap(it.setup()).is_zero())
    );
}

#[test]
fn patroni_takes_the_room_that_the_wait_leaves_and_says_so_and_names_failsafe_mode() {
    let link = "library=patroni&outage=15&wait=60&protects=work";
    assert_eq!(changes(link), "lease=56&deadline=23");
    assert_says(
        link,
        &[
            "Turn on failsafe_mode",
            "ttl: 56",
            "retry_timeout: 23",
            "failsafe_mode",
            "no room for our usual margin",
            "watchdog.mode",
        ],
    );
}

#[test]
fn data_in_the_database_of_the_lock_needs_no_lock() {
    assert_eq!(proposed("service=postgres&work=1").params().storage, StorageCheckKind::Transaction);
    assert_says("service=postgres&work=1", &["you need no lock", "one UPDATE", "FOR UPDATE"]);
}

#[test]
fn the_check_at_the_storage_comes_first_and_builds_on_what_is_there() {
    for (link, change) in [
        ("service=etcd&lease=30&work=1", "storage=conditional"),
        ("service=etcd&lease=30&work=1&storage=fencing", "fence-reads=on"),
        (
            "service=redis&lease=30&work=1&token=incr&storage=fencing&fence-reads=on",
            "storage=conditional",
        ),
        ("library=shedlock&work=1&hold=30&db-time=on", "storage=idempotent"),
        ("library=client-go&protects=effect", "storage=idempotent"),
    ] {
        let advice = advice(link);
        assert_eq!(
            (advice.reason, changes(link).as_str()),
            (Reason::Unprotected, change),
            "{link}"
        );
        assert!(
            Outcome::of(*advice.evidence.setup()).class() <= OutcomeClass::Duplicated,
            "{link}"
        );
        assert!(
            advice
                .proposed_run
                .is_some_and(|it| Outcome::of(*it.setup()).class() > OutcomeClass::Duplicated),
            "{link}"
        );
    }
}

#[test]
fn a_late_notice_of_etcd_fails_no_need_and_is_a_risk_with_its_length() {
    for lock in ["library=etcd", "service=etcd&lease=15"] {
        let advice = advice(&format!("{lock}&workload=leader&protects=work"));
        assert_eq!(advice.verdict(), Verdict::Keep);
        assert!(
            advice
                .risks
                .iter()
                .any(|(it, _)| matches!(it, Risk::LateStepDown(late) if *late <= millis(1_100)))
        );
    }
}

#[test]
fn a_leader_whose_library_warns_it_much_too_late_has_to_stop_by_its_own_clock() {
    for service in ["zookeeper", "consul", "chubby"] {
        assert_eq!(
            changes(&format!("service={service}&workload=leader&lease=30&protects=work")),
            "abort=on"
        );
    }
    // That would stop it in any outage.
    assert!(
        proposed("service=zookeeper&workload=leader&outage=20").setup().deadline
            >= Some(seconds(20))
    );
}

#[test]
fn the_proposal_lets_a_leader_that_is_cut_off_stop_before_the_next_one_leads() {
    for link in [
        "shutdown=release",
        "shutdown=release&lease=66&deadline=61",
        "shutdown=release&lease=22&deadline=20&interval=1",
        "shutdown=release&lease=137&deadline=107&interval=26",
        "deadline=14&interval=5",
    ] {
        let lock = *proposed(&format!("library=client-go&{link}")).params();
        let after_renewal = lock.interval.unwrap_or_default() + millis(200);
        let Params { scenario, faults, .. } =
            Query::parse(&format!("scenario=custom&faults=partition:A-service:{after_renewal}"))
                .0
                .params;
        for seed in 0..30 {
            assert!(
                run(Params { scenario, faults, seed, ..lock }).outcome.work_overlap.is_zero(),
                "{link}"
            );
        }
    }
}

#[test]
fn a_waiter_gets_enough_tries_for_all_that_are_before_it() {
    for link in [
        "library=node-redlock&work=3",
        "library=redsync&work=7&clients=4",
        "library=redsync&work=1h",
    ] {
        assert_eq!(Outcome::of(*proposed(link).setup()).class(), OutcomeClass::Safe, "{link}");
    }
}

#[test]
fn renewal_is_proposed_where_the_documentation_prefers_it_or_the_wait_demands_it() {
    assert_eq!(proposed("library=redis-py&work=10m").params().renewal(), RenewalChoice::Off);
    // node-redlock prefers it too, but renews too late for any freeze.
    assert_eq!(
        proposed("library=node-redlock&work=20&pause=0").params().renewal(),
        RenewalChoice::On
    );
    assert!(proposed("library=node-redlock&work=20").setup().granted_lease() >= seconds(38));
    assert_eq!(proposed("library=redis-py&work=10m&wait=30").params().renewal(), RenewalChoice::On);
}

#[test]
fn a_minimum_hold_is_covered_by_the_lease_and_ends_within_the_period() {
    for link in [
        "service=redis&workload=cron&hold=30&work=1",
        "library=redis-py&workload=cron&work=1&skew=20",
        "library=shedlock&every=60&hold=5m&work=1",
    ] {
        let lock = *proposed(link).params();
        assert!(
            seconds(10) <= lock.hold && lock.hold <= lock.lease && lock.hold < lock.every,
            "{link}"
        );
    }
    let conflict =
        advice("library=shedlock&every=60&skew=90&work=1").conflict.expect("no hold is that long");
    assert_eq!(
        (conflict.requirement, conflict.conflicts_with, conflict.relaxations.len()),
        (Requirement::Skew, Some(Requirement::Period), 2)
    );
}

#[test]
fn settings_with_too_many_renewals_to_try_are_not_said_to_hold() {
    let advice = advice("service=kubernetes&lease=48h&interval=0.1&protects=work");
    assert_ne!(advice.verdict(), Verdict::Keep);
    assert_eq!(
        advice.assessment(Requirement::Pause).map(|it| it.current.limit.duration),
        Some(Err(NoLimit::Unknown))
    );
}

#[test]
fn the_button_below_a_run_has_the_numbers_of_the_check() {
    for (link, check) in [
        ("library=client-go&scenario=outage&pause=60", "library=client-go&outage=60"),
        ("library=laravel&scenario=crash&every=5m&work=40", "library=laravel&every=5m&work=40"),
        ("library=shedlock&scenario=late&pause=2", "library=shedlock&work=0.5&skew=2"),
    ] {
        let timing = |it: Params| (it.lease, it.deadline, it.hold, it.once);
        assert_eq!(
            crate::remedies::remedy(link).map(timing),
            Some(timing(*proposed(check).params())),
            "{link}"
        );
    }
}

#[test]
fn the_settings_for_a_run_that_goes_wrong_mend_it() {
    for link in [
        "library=client-go&scenario=outage&pause=60",
        "library=client-go&scenario=outage&pause=60&outage-mode=refuse",
        "library=client-go&pause=20",
        "library=shedlock&scenario=late&pause=3m&every=24h&lease=2h",
        "library=redis-py&lease=30&work=40",
        "library=redisson&pause=31&work=60",
    ] {
        let before = run_query(link);
        assert!(before.outcome.class() < OutcomeClass::Protected, "{link}");
        assert_eq!(
            Outcome::of(*with_proposed_settings(&before.resolved).expect(link).setup()).class(),
            OutcomeClass::Safe,
            "{link}"
        );
    }
}

#[test]
fn in_the_plot_a_longer_lease_survives_more_and_waits_longer() {
    for link in
        ["library=redisson&work=40", "library=client-go", "library=curator&work=40&lease=30"]
    {
        let points = lease_tradeoffs(&query(link));
        assert!(
            points.len() == 8
                && points.iter().any(|it| it.lease_ms == query(link).lock.lease.as_millis()),
            "{link}"
        );
        assert!(
            points.is_sorted_by_key(|it| it.pause_tolerance_ms)
                && points.is_sorted_by_key(|it| it.failover_time_ms),
            "{link}"
        );
    }
}

#[test]
fn a_proposal_that_is_checked_again_has_no_steps_and_the_same_code() {
    let first = advice("library=redisson&renew=off&lease=10&work=25&protects=effect");
    let second = Report::of(&advise(&first.proposed.expect("there is one")));
    assert_eq!(
        (second.recommendations, second.example_code),
        (Vec::new(), Report::of(&first).example_code)
    );
}

#[test]
fn the_timeout_of_the_row_lock_covers_the_work_and_the_freeze() {
    assert_says(
        "service=postgres&work=60&pause=60",
        &["idle_in_transaction_session_timeout = '180s'"],
    );
}

#[test]
fn a_longer_wait_as_a_way_out_is_no_longer_than_it_has_to_be() {
    for (link, wait) in
        [("library=laravel&every=5m&work=20m", 45 * 60), ("library=laravel&work=100", 250)]
    {
        let conflict = advice(link).conflict.expect(link);
        assert_eq!(conflict.relaxations[0].query.requirements.failover_time, Some(seconds(wait)));
    }
    let conflict =
        advice("library=shedlock&every=2&work=1").conflict.expect("our guesses are too long");
    assert!(
        conflict.relaxations.iter().all(|it| it.query.requirements.work != Some(Duration::ZERO))
    );
}

#[test]
fn lengths_that_are_long_enough_stay_when_something_else_changes() {
    assert_eq!(changes("library=curator&workload=cron&work=10&protects=work"), "hold=15");
    assert_eq!(
        changes("service=postgres&workload=leader&keepalive=5&protects=work"),
        "keepalive=15"
    );
}

#[test]
fn an_outage_can_find_a_third_of_the_session_used_up_by_a_wait() {
    let limit = advice("library=etcd&work=45&outage=10m&protects=work")
        .assessment(Requirement::Outage)
        .expect("it counts")
        .current;
    assert!(!limit.is_met && limit.limit.duration.is_ok_and(|it| it < seconds(40)));
}

#[test]
fn a_waiter_with_the_proposed_tries_outlasts_a_crash_and_an_outage_that_swallows_the_release() {
    let lock = *proposed("library=redsync&lease=100&work=10&outage=5&protects=work").params();
    for fault in ["crash:A:9", "refuse:service:9:5"] {
        let Params { scenario, faults, .. } =
            Query::parse(&format!("scenario=custom&faults={fault}")).0.params;
        assert_eq!(run(Params { scenario, faults, ..lock }).outcome.dropped, [], "{fault}");
    }
}

#[test]
fn the_answer_warns_of_a_renewal_that_no_outage_may_touch_and_of_an_unsafe_setting_that_is_kept() {
    assert_says(
        "library=shedlock&work=5m&every=60&protects=work",
        &["KeepAliveLockProvider", "Any outage during a renewal"],
    );
    assert_says(
        "service=redis&work=5&lease=30&release=naive&protects=work",
        &["Your settings hold", "only if it is still your own"],
    );
}
