//! What each storage policy prevents, in random runs and in chosen cases.

use locksim_model::{
    EventKind, FaultKind, Observer as _, OutcomeClass, OutcomeTracker, RejectReason, RenewMode,
    ServiceKind, StorageCheckKind, Token, Trace, Version,
};
use locksim_params::{Params, Scenario};
use locksim_test_support::{
    A, B, SimulatedRun, custom_setups, final_outcome, has_event, millis, run, run_query, seconds,
    services_with_lock_values, services_with_tokens, update_setups, write_results, writes,
};
use proptest::prelude::*;

/// The same setup with another storage.
fn with(params: Params, storage: StorageCheckKind, mark: bool) -> Option<Params> {
    Params { storage, fence_reads: mark, ..params }.try_resolve().map(|run| *run.params())
}

/// Whether a single Redis may hand out a token twice: it has forgotten its counter.
fn tokens_may_repeat(params: &Params) -> bool {
    let forgets =
        |kind| matches!(kind, FaultKind::Failover | FaultKind::SplitBrain | FaultKind::Restart);
    params.service == ServiceKind::Redis
        && params.resolve().setup().faults.iter().any(|fault| forgets(fault.kind))
}

/// Whether a careless renewal sets an expired key again. The newer holder then has the older token.
fn revives_key(trace: &SimulatedRun) -> bool {
    let (params, mut judge) = (trace.params(), OutcomeTracker::default());
    (params.service, params.extend) == (ServiceKind::Redis, RenewMode::Naive)
        && trace.events.iter().any(|event| {
            judge.observe(*event);
            matches!(event.kind, EventKind::Granted { client, .. } if judge.believes(client))
        })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, ..ProptestConfig::default() })]

    #[test]
    fn with_conditional_writes_no_update_is_ever_lost(
        params in prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)],
    ) {
        let trace = Trace::of(*with(params, StorageCheckKind::Conditional, false).expect("always possible").resolve().setup());
        prop_assert_eq!(trace.outcome.lost_updates, 0);
    }

    #[test]
    fn with_fencing_no_stale_write_replaces_what_a_newer_holder_wrote(
        params in prop_oneof![update_setups(), custom_setups(services_with_tokens())],
    ) {
        for mark in [false, true] {
            if let Some(fenced) = with(params, StorageCheckKind::Fencing, mark)
                && !tokens_may_repeat(&fenced)
            {
                let trace = run(fenced);
                prop_assert!(trace.outcome.overwritten == 0 || revives_key(&trace));
            }
        }
    }

    // This is true with `recheck=off` too. A client that takes the lock without a session still has
    // a token of its own, from its place in the queue. Between its marked read and its accepted
    // write, the storage can accept only writes with the same token, and nobody else has that.
    #[test]
    fn with_fencing_and_marks_no_update_is_lost(
        params in prop_oneof![update_setups(), custom_setups(services_with_tokens())],
    ) {
        if let Some(marked) = with(params, StorageCheckKind::Fencing, true)
            && !tokens_may_repeat(&marked)
        {
            let trace = run(marked);
            prop_assert_eq!((trace.outcome.lost_updates, trace.outcome.overwritten), (0, 0));
        }
    }

    #[test]
    fn with_sequencers_that_chubby_checks_no_late_write_is_ever_accepted(
        given in custom_setups(&[ServiceKind::Chubby]),
    ) {
        let sequencer = locksim_params::SequencerCheck::Checked;
        let params = Params { storage: StorageCheckKind::Fencing, sequencer, ..given };
        let trace = Trace::of(*params.try_resolve().expect("Chubby has sequencers").setup());
        prop_assert_eq!((trace.outcome.late_accepted, trace.outcome.lost_updates), (0, 0));
    }

    #[test]
    fn the_storage_refuses_for_the_reason_of_its_policy_and_otherwise_takes_the_write(
        params in prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)],
    ) {
                let mut highest = Token::default();
        let mut stored = Version::default();
        for event in run(params).trace.events {
            match event.kind {
                EventKind::WriteAccepted { write, version } => {
                    let token = write.token.unwrap_or_default();
                    let compares = params.storage == StorageCheckKind::Fencing
                        && params.service != ServiceKind::Chubby;
                    prop_assert!(!compares || token >= highest, "{:?} after {}", write, highest);
                    let conditional = params.storage == StorageCheckKind::Conditional;
                    prop_assert!(!conditional || write.base_version == stored, "{:?}", write);
                    prop_assert_eq!(version, stored.next());
                    (highest, stored) = (highest.max(token), version);
                }
                EventKind::WriteRejected { write, reason } => {
                    let fits = match reason {
                        RejectReason::StaleToken { highest } => {
                            params.storage == StorageCheckKind::Fencing && write.token < Some(highest)
                        }
                        RejectReason::TransactionAborted => params.storage == StorageCheckKind::Transaction,
                        RejectReason::Duplicate => params.storage == StorageCheckKind::IdempotencyKey,
                        RejectReason::InvalidSequencer => params.service == ServiceKind::Chubby,
                        RejectReason::VersionMismatch { stored: said } => {
                            params.storage == StorageCheckKind::Conditional
                                && said == stored
                                && write.base_version < stored
                        }
                        RejectReason::LockValueMismatch { stored: said } => {
                            params.storage == StorageCheckKind::LockValue && said != write.value
                        }
                    };
                    prop_assert!(fits, "{:?} for {:?}", reason, write);
                }
                _ => {}
            }
        }
    }
}

#[test]
fn without_marks_a_late_write_between_read_and_write_of_the_next_holder_loses_an_update() {
    // A's write arrives while B, who holds the lock by then, is at work.
    for (service, pause) in
        [(ServiceKind::Etcd, 5_000), (ServiceKind::ZooKeeper, 5_700), (ServiceKind::Chubby, 4_700)]
    {
        let pause = millis(pause);
        let params =
            Params { service, storage: StorageCheckKind::Fencing, pause, ..Params::default() };
        let trace = run(params);
        assert_eq!(write_results(&trace), [(A, true), (B, true)], "{service:?}");
        let based_on: Vec<Version> =
            writes(&trace).iter().map(|(write, _)| write.base_version).collect();
        assert_eq!(based_on, [Version::default(); 2], "{service:?}");
        assert_eq!((trace.outcome.lost_updates, trace.outcome.overwritten), (1, 0), "{service:?}");
        let marked = run(Params { fence_reads: true, ..params });
        assert_eq!(write_results(&marked), [(A, false), (B, true)], "{service:?}");
        assert_eq!(final_outcome(&marked), (Some(B), OutcomeClass::Protected), "{service:?}");
    }
}

#[test]
fn with_conditional_writes_the_first_writer_wins_though_its_lease_is_over() {
    // A's late write falls between B's read and B's write, and B learns of the conflict.
    let trace = run_query("storage=conditional&pause=5");
    assert_eq!(write_results(&trace), [(A, true), (B, false)]);
    assert_eq!(final_outcome(&trace), (Some(A), OutcomeClass::Protected));
    assert_eq!((trace.outcome.conflicts, trace.outcome.lost_updates), (1, 0));
}

#[test]
fn with_lock_values_only_the_last_client_to_store_its_value_can_write() {
    for &service in services_with_lock_values() {
        let base = Params { service, storage: StorageCheckKind::LockValue, ..Params::default() };
        // B has left its value when A's late write comes, whether B has written or not.
        let late = run(base);
        assert_eq!(write_results(&late), [(B, true), (A, false)], "{service:?}");
        let between = run(Params { pause: seconds(5), ..base });
        assert_eq!(write_results(&between), [(A, false), (B, true)], "{service:?}");
        for trace in [late, between] {
            assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Protected), "{service:?}");
        }
        // Two holders at once: A writes after B has left its value, and is the one refused.
        let scenario = Scenario::ClockJump;
        let jump = run(Params { scenario, ..base });
        assert_eq!(write_results(&jump), [(A, false), (B, true)], "{service:?}");
        assert_eq!(final_outcome(&jump), (Some(B), OutcomeClass::Protected), "{service:?}");
        assert_eq!(jump.outcome.conflicts, 1, "{service:?}");
    }
}

#[test]
fn a_conflict_is_told_apart_from_a_late_write_that_was_refused() {
    let conflict = run_query("service=redis&scenario=clock-jump&storage=conditional");
    assert_eq!((conflict.outcome.conflicts, conflict.outcome.late_rejected), (1, 0));
    let late = run_query("storage=conditional");
    assert_eq!((late.outcome.conflicts, late.outcome.late_rejected), (0, 1));
}

#[test]
fn a_holder_may_write_with_the_token_that_was_seen_last() {
    for &service in services_with_tokens() {
        let params =
            Params { service, scenario: Scenario::Normal, fence_reads: true, ..Params::default() };
        let trace = run(Params { storage: StorageCheckKind::Fencing, ..params });
        assert_eq!(write_results(&trace), [(A, true), (B, true)], "{service:?}");
        assert!(!has_event(&trace, |kind| matches!(kind, EventKind::WriteRejected { .. })));
    }
}

#[test]
fn a_redis_that_lives_on_beside_its_successor_can_repeat_a_token() {
    let trace = run_query(
        "service=redis&token=incr&storage=fencing&fence-reads=on&scenario=custom&faults=split:A:acquired:5",
    );
    assert_eq!((trace.outcome.lost_updates, trace.outcome.is_protected), (1, false));
}

#[test]
fn a_new_attempt_does_not_take_the_late_answer_to_an_earlier_read() {
    for check in ["storage=fencing&fence-reads=on", "service=redis&storage=value"] {
        let link = format!(
            "{check}&renew=off&abort=on&retry-work=on&scenario=custom&faults=delay:storage-A:0:8"
        );
        let outcome = run_query(&link).trace.outcome;
        assert_eq!((outcome.accepted, outcome.lost_updates), (2, 0), "{link}");
    }
}
