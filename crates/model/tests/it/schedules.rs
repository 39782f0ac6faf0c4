//! Fixed-rate and fixed-delay jobs, bounded waits, and keys per period.

use locksim_model::event::AbortReason;
use locksim_model::limits::{LimitValue, acquire_timeout, pause_tolerance, skew_tolerance};
use locksim_model::{ClientId, EventKind, OutcomeClass, Trace};
use locksim_test_support::{
    A, B, at_millis, first_event_time, millis, resolve_query, run_query, seconds,
};

/// Returns when a client's job timers fire, in milliseconds.
fn due_times(trace: &Trace, client: ClientId) -> Vec<u64> {
    let due = trace
        .events
        .iter()
        .filter(|it| it.client() == Some(client) && matches!(it.kind, EventKind::JobDue { .. }));
    due.map(|it| it.at.as_micros() / 1_000).collect()
}

#[test]
fn trigger_decides_when_a_job_that_overran_runs_next() {
    let second_run = |schedule| {
        let query =
            "library=shedlock&lease=60&every=10&work=12&latency=0&scenario=custom&starts=0,5";
        due_times(&run_query(&format!("{query}&schedule={schedule}")), A)[1]
    };
    assert_eq!(["cron", "fixed-rate", "fixed-delay"].map(second_run), [20_000, 12_000, 22_000]);
}

#[test]
fn only_a_minimum_hold_near_the_period_limits_instances_with_their_own_phase() {
    for schedule in ["fixed-rate", "fixed-delay"] {
        let class = |hold| {
            let query = "library=shedlock&lease=60&every=60&work=5&clients=3&scenario=normal";
            run_query(&format!("{query}&schedule={schedule}&hold={hold}")).outcome.class()
        };
        assert_eq!(
            [10, 59].map(class),
            [OutcomeClass::Duplicated, OutcomeClass::Safe],
            "{schedule}"
        );
    }
}

#[test]
fn period_that_a_fixed_delay_leaves_empty_is_not_missed() {
    let query = "library=shedlock&lease=60&every=10&work=25&schedule=fixed-delay&scenario=normal";
    assert_eq!(run_query(query).outcome.missed, 0);
}

#[test]
fn waiter_gives_up_at_its_time_limit() {
    for library in ["redis-py", "redisson&renew=off"] {
        let query =
            format!("library={library}&lease=20&work=10&max-wait=2&starts=0,1&scenario=normal");
        let gives_up = EventKind::Aborted { reason: AbortReason::AttemptsExhausted };
        let at = first_event_time(&run_query(&query), |it| {
            it.client() == Some(B) && it.kind == gives_up
        });
        assert!((at_millis(2_800)..at_millis(3_100)).contains(&at), "{library}: {at:?}");
        let timeout = acquire_timeout(resolve_query(&query).setup()).duration;
        assert!(
            timeout.finite().is_some_and(|it| (millis(1_800)..millis(2_100)).contains(&it)),
            "{library}"
        );
    }
}

#[test]
fn job_that_waits_runs_again_after_the_first_run() {
    let query = "library=redis-py&workload=cron&lease=20&work=1&scenario=normal";
    assert!(run_query(query).outcome.duplicates > 0);
    assert_eq!(run_query(&format!("{query}&max-wait=0")).outcome.duplicates, 0);
    let waiting = format!("{query}&max-wait=5");
    assert!(run_query(&waiting).outcome.duplicates > 0);
    assert_eq!(skew_tolerance(resolve_query(&waiting).setup()).duration, LimitValue::Impossible);
}

#[test]
fn skew_tolerance_is_exact_or_unknown_if_the_hold_has_too_many_renewals_to_simulate() {
    let tolerance = |settings: &str| {
        let query = format!("workload=cron&every=24h&lease=5&renew=on&interval=0.1&{settings}");
        skew_tolerance(resolve_query(&query).setup()).duration
    };
    let short = tolerance("hold=60").finite().expect("the job has a minimum hold");
    assert_eq!(tolerance("hold=20h"), LimitValue::Finite(short + millis(20 * 3_600_000 - 60_000)));
    assert_eq!(tolerance("hold=20h&jitter=5"), LimitValue::Unknown);
}

#[test]
fn key_per_period_prevents_duplicates_on_any_number_of_redlock_servers() {
    for nodes in [1, 5] {
        let run = |once| {
            run_query(&format!(
                "service=redlock&nodes={nodes}&workload=cron&scenario=late&once={once}"
            ))
            .outcome
            .clone()
        };
        assert!(run("off").duplicates > 0);
        assert_eq!(run("on").class(), OutcomeClass::Safe);
    }
}

#[test]
fn extension_threshold_is_the_pause_tolerance_of_using() {
    let query = "library=node-redlock&lease=5&renew=on&work=60&renew-threshold=3";
    let tolerance = pause_tolerance(resolve_query(query).setup()).duration;
    assert!(
        tolerance.finite().is_some_and(|it| (millis(2_800)..=seconds(3)).contains(&it)),
        "{tolerance:?}"
    );
}
