//! Kubernetes, PostgreSQL, ShedLock and Consul. Their timing is tested in `worst_cases.rs`.

use locksim_model::OutcomeClass::{Corrupted, Duplicated, Interrupted, Protected, Safe, Stuck};
use locksim_model::event::{AbortReason, LockEndReason};
use locksim_model::{EventKind, Outcome, ServiceKind, StorageCheckKind};
use locksim_params::presets::{ChoiceTracker, UserChoice};
use locksim_params::{Params, Query};
use locksim_test_support::{
    A, B, SimulatedRun, any_setups, at_millis, final_outcome, first_acquisition, has_event,
    lock_end_time, run_query, sample, seconds, sweep, write_results,
};

use crate::support::event_time;

fn kubernetes_leader(query: &str) -> SimulatedRun {
    run_query(&format!("service=kubernetes&workload=leader&lease=15&{query}"))
}

fn postgres_lock(query: &str) -> SimulatedRun {
    run_query(&format!("service=postgres&{query}"))
}

fn shedlock_job(query: &str) -> SimulatedRun {
    run_query(&format!("service=shedlock&workload=cron&every=10m&scenario=custom&{query}"))
}

#[test]
fn client_go_leader_survives_short_pause_and_steps_down_10_s_after_long_pause() {
    assert_eq!(final_outcome(&kubernetes_leader("pause=12")), (Some(A), Safe));
    let late = kubernetes_leader("pause=30");
    let resumed = event_time(&late, A, EventKind::Resumed);
    assert!(first_acquisition(&late, B).0 < resumed);
    assert_eq!(
        event_time(&late, A, EventKind::Aborted { reason: AbortReason::SteppedDown }),
        resumed + seconds(10)
    );
}

#[test]
fn client_go_leader_survives_5_s_outage_but_not_14_s() {
    assert_eq!(final_outcome(&kubernetes_leader("scenario=outage&pause=5")), (Some(A), Safe));
    let long = kubernetes_leader("scenario=outage&pause=14");
    assert_eq!(final_outcome(&long), (Some(B), Interrupted));
}

#[test]
fn naive_release_removes_next_leader_from_lease() {
    let clears_holder = |extra| {
        let trace = kubernetes_leader(&format!(
            "shutdown=release&scenario=custom&faults=pause:A:3:30,stop:A:30&{extra}"
        ));
        has_event(&trace, |kind| {
            kind == EventKind::LockEnded { client: B, reason: LockEndReason::Deleted { by: A } }
        })
    };
    assert_eq!(["release=naive", "release=safe"].map(clears_holder), [true, false]);
}

#[test]
fn consul_15_s_lock_survives_20_s_pause() {
    assert_eq!(
        final_outcome(&run_query("service=consul&workload=leader&lease=15&pause=20")),
        (Some(A), Safe)
    );
}

#[test]
fn advisory_lock_survives_day_long_pause() {
    let trace = postgres_lock("pause=24h");
    assert_eq!((write_results(&trace), trace.outcome.class()), (vec![(A, true), (B, true)], Safe));
}

#[test]
fn advisory_lock_is_freed_on_crash_but_waits_for_keepalive_if_host_is_unreachable() {
    for (faults, ended_at) in [
        ("crash:A:0.3", 320),
        ("crash:A:0.3,partition:A-service:0.3", 7_875_300),
        ("crash:A:0.3,partition:A-service:0.3&keepalive=30", 30_300),
    ] {
        let trace = postgres_lock(&format!("scenario=custom&faults={faults}"));
        assert_eq!(
            (lock_end_time(&trace, A, LockEndReason::Disconnected), final_outcome(&trace)),
            (at_millis(ended_at), (Some(B), Safe))
        );
    }
}

#[test]
fn only_transaction_stops_old_holder_after_session_ends() {
    for scenario in ["scenario=revoke", "scenario=failover"] {
        let unchecked = postgres_lock(scenario);
        assert_eq!(unchecked.outcome.class(), Corrupted);
        let checked = postgres_lock(&format!("{scenario}&storage=transaction"));
        assert_eq!(
            (write_results(&checked), checked.outcome.class()),
            (vec![(A, false), (B, true)], Protected)
        );
    }
}

#[test]
fn transaction_pool_causes_two_holders_or_stuck_lock_without_fault() {
    let runs = |extra: &'static str| {
        (0..20).map(move |seed| {
            postgres_lock(&format!("scenario=normal&pool=transaction&seed={seed}&{extra}"))
        })
    };
    for class in [Corrupted, Stuck] {
        assert!(runs("").any(|it| it.outcome.class() == class), "{class:?}");
    }
    assert!(runs("storage=transaction").all(|it| it.outcome.class() == Safe));
}

#[test]
fn update_is_never_lost_if_transaction_checks_lock() {
    for params in sample(any_setups()).take(sweep::input_count(2_000)) {
        for service in [ServiceKind::Postgres, ServiceKind::ShedLock] {
            let run =
                Params { service, storage: StorageCheckKind::Transaction, ..params }.resolve();
            assert_eq!(Outcome::of(run.setup()).lost_updates, 0, "{}", run.print());
        }
    }
}

#[test]
fn shedlock_db_time_does_not_fix_scheduler_skew() {
    let skewed = shedlock_job("lease=2m&faults=jump:B:0:3m");
    assert_eq!(skewed.outcome.class(), Duplicated);
    let late =
        |extra| shedlock_job(&format!("lease=5m&starts=0,3m&db-time=on&{extra}")).outcome.class();
    assert_eq!(["", "hold=4m", "storage=idempotent"].map(late), [Duplicated, Safe, Protected]);
}

#[test]
fn shedlock_min_hold_is_shortened_by_fast_clock_and_not_extended_by_crash() {
    let class = |faults| {
        shedlock_job(&format!("lease=1h&hold=30&starts=0,2&faults={faults}")).outcome.class()
    };
    assert_eq!(["jump:B:0:3m", "crash:A:5"].map(class), [Duplicated, Safe]);
}

#[test]
fn choosing_service_applies_its_defaults_and_keeps_user_values() {
    let with_service =
        |run: &Params, it| ChoiceTracker::default().apply(run, UserChoice::Service(it));
    for (before, service, after) in [
        ("", ServiceKind::Kubernetes, "service=kubernetes&workload=leader&lease=15&pause=30"),
        (
            "",
            ServiceKind::ShedLock,
            "service=shedlock&workload=cron&scenario=late&lease=30&pause=2",
        ),
        ("lease=20", ServiceKind::Consul, "service=consul&lease=20&pause=60"),
        (
            "workload=cron&scenario=normal",
            ServiceKind::Redis,
            "service=redis&workload=cron&scenario=normal",
        ),
    ] {
        assert_eq!(
            Query::from(with_service(&Query::parse(before).0.params, service)).print(),
            after
        );
    }
    let after_all_services =
        ServiceKind::ALL.iter().rev().fold(Params::default(), |run, &it| with_service(&run, it));
    assert_eq!(after_all_services, Params::default());
}
