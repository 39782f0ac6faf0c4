//! Kubernetes, PostgreSQL, ShedLock and Consul. `worst_cases.rs` has their times.

use locksim_model::OutcomeClass::{Corrupted, Duplicated, Interrupted, Protected, Safe, Stuck};
use locksim_model::{
    AbortReason, EventKind, LockEndReason, Outcome, ServiceKind, StorageCheckKind,
};
use locksim_params::presets::{ChoiceTracker, UserChoice};
use locksim_params::{Params, Query};
use locksim_test_support::{
    A, B, SimulatedRun, any_setups, at_millis, final_outcome, first_acquisition, has_event,
    lock_end_time, run_query, sample, seconds, sweep, write_results,
};

use crate::support::when;

fn elected(link: &str) -> SimulatedRun {
    run_query(&format!("service=kubernetes&workload=leader&lease=15&{link}"))
}

fn advisory(link: &str) -> SimulatedRun {
    run_query(&format!("service=postgres&{link}"))
}

fn scheduled(link: &str) -> SimulatedRun {
    run_query(&format!("service=shedlock&workload=cron&every=10m&scenario=custom&{link}"))
}

#[test]
fn a_leader_of_client_go_survives_12_frozen_seconds_and_after_30_writes_for_10_more() {
    assert_eq!(final_outcome(&elected("pause=12")), (Some(A), Safe));
    let late = elected("pause=30");
    let woke = when(&late, A, EventKind::Resumed);
    assert!(first_acquisition(&late, B).0 < woke);
    assert_eq!(
        when(&late, A, EventKind::Aborted { reason: AbortReason::SteppedDown }),
        woke + seconds(10)
    );
}

#[test]
fn a_leader_of_client_go_rides_out_an_outage_of_5_seconds_and_not_one_of_14() {
    assert_eq!(final_outcome(&elected("scenario=outage&pause=5")), (Some(A), Safe));
    let long = elected("scenario=outage&pause=14");
    assert_eq!(final_outcome(&long), (Some(B), Interrupted));
}

#[test]
fn a_release_that_trusts_its_cached_copy_clears_the_name_of_the_next_leader() {
    let wipes = |more| {
        let trace = elected(&format!(
            "shutdown=release&scenario=custom&faults=pause:A:3:30,stop:A:30&{more}"
        ));
        has_event(&trace, |kind| {
            kind == EventKind::LockEnded { client: B, reason: LockEndReason::Deleted { by: A } }
        })
    };
    assert_eq!(["release=naive", "release=safe"].map(wipes), [true, false]);
}

#[test]
fn consul_keeps_a_lock_of_15_seconds_through_a_freeze_of_20() {
    assert_eq!(
        final_outcome(&run_query("service=consul&workload=leader&lease=15&pause=20")),
        (Some(A), Safe)
    );
}

#[test]
fn a_frozen_client_keeps_its_advisory_lock_for_a_day() {
    let trace = advisory("pause=24h");
    assert_eq!((write_results(&trace), trace.outcome.class()), (vec![(A, true), (B, true)], Safe));
}

#[test]
fn an_advisory_lock_ends_at_once_with_its_process_and_only_by_keepalive_with_its_host() {
    for (faults, free) in [
        ("crash:A:0.3", 320),
        ("crash:A:0.3,partition:A-service:0.3", 7_875_300),
        ("crash:A:0.3,partition:A-service:0.3&keepalive=30", 30_300),
    ] {
        let trace = advisory(&format!("scenario=custom&faults={faults}"));
        assert_eq!(
            (lock_end_time(&trace, A, LockEndReason::Disconnected), final_outcome(&trace)),
            (at_millis(free), (Some(B), Safe))
        );
    }
}

#[test]
fn after_the_end_of_its_session_only_a_transaction_stops_the_old_holder() {
    for scenario in ["scenario=revoke", "scenario=failover"] {
        let plain = advisory(scenario);
        assert_eq!(plain.outcome.class(), Corrupted);
        let checked = advisory(&format!("{scenario}&storage=transaction"));
        assert_eq!(
            (write_results(&checked), checked.outcome.class()),
            (vec![(A, false), (B, true)], Protected)
        );
    }
}

#[test]
fn a_transaction_pool_gives_two_holders_or_strands_the_lock_without_any_fault() {
    let runs = |more: &'static str| {
        (0..20).map(move |seed| {
            advisory(&format!("scenario=normal&pool=transaction&seed={seed}&{more}"))
        })
    };
    for class in [Corrupted, Stuck] {
        assert!(runs("").any(|it| it.outcome.class() == class), "{class:?}");
    }
    assert!(runs("storage=transaction").all(|it| it.outcome.class() == Safe));
}

#[test]
fn no_fault_loses_an_update_that_commits_together_with_its_lock() {
    for params in sample(any_setups()).take(sweep::input_count(2_000)) {
        for service in [ServiceKind::Postgres, ServiceKind::ShedLock] {
            let run =
                Params { service, storage: StorageCheckKind::Transaction, ..params }.resolve();
            assert_eq!(Outcome::of(*run.setup()).lost_updates, 0, "{}", run.print());
        }
    }
}

#[test]
fn the_clock_of_the_database_mends_the_expiry_of_shedlock_but_not_a_late_timer() {
    let skewed = scheduled("lease=2m&faults=jump:B:0:3m");
    assert_eq!(skewed.outcome.class(), Duplicated);
    let late = |more| scheduled(&format!("lease=5m&starts=0,3m&db-time=on&{more}")).outcome.class();
    assert_eq!(["", "hold=4m", "storage=idempotent"].map(late), [Duplicated, Safe, Protected]);
}

#[test]
fn the_minimum_hold_of_shedlock_is_in_its_row_so_a_fast_clock_shortens_it_and_a_crash_does_not_prolong_it()
 {
    let held =
        |faults| scheduled(&format!("lease=1h&hold=30&starts=0,2&faults={faults}")).outcome.class();
    assert_eq!(["jump:B:0:3m", "crash:A:5"].map(held), [Duplicated, Safe]);
}

#[test]
fn choosing_a_service_sets_its_usual_workload_and_values_and_keeps_those_of_the_reader() {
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
    let tour =
        ServiceKind::ALL.iter().rev().fold(Params::default(), |run, &it| with_service(&run, it));
    assert_eq!(tour, Params::default());
}
