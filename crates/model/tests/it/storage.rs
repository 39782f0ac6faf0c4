//! The violations that each storage policy prevents, in random runs and specific cases.

use locksim_model::engine::OutcomeTracker;
use locksim_model::event::{Observer as _, RejectReason, Token, Version};
use locksim_model::protocol::RenewMode;
use locksim_model::{EventKind, FaultKind, OutcomeClass, ServiceKind, StorageCheckKind, Trace};
use locksim_params::{Params, Scenario};
use locksim_test_support::{
    A, B, SimulatedRun, custom_setups, final_outcome, has_event, millis, run, run_query, sample,
    seconds, seeded, services_with_lock_values, services_with_tokens, sweep, update_setups,
    write_results, writes,
};
use proptest::prelude::*;

/// Returns `params` with a different storage policy, or `None` if the combination is invalid.
fn with_storage(params: Params, storage: StorageCheckKind, fence_reads: bool) -> Option<Params> {
    Params { storage, fence_reads, ..params }.try_resolve().map(|run| *run.params())
}

/// Returns whether a single Redis server can lose its counter and issue the same token twice.
fn tokens_may_repeat(params: &Params) -> bool {
    let loses_state =
        |kind| matches!(kind, FaultKind::Failover | FaultKind::SplitBrain | FaultKind::Restart);
    params.service == ServiceKind::Redis
        && params.resolve().setup().faults.iter().any(|fault| loses_state(fault.kind))
}

/// Returns whether a naive renewal recreates an expired key, which leaves the newer holder with the
/// older token.
fn revives_key(trace: &SimulatedRun) -> bool {
    let (params, mut tracker) = (trace.params(), OutcomeTracker::default());
    (params.service, params.extend) == (ServiceKind::Redis, RenewMode::Naive)
        && trace.events.iter().any(|event| {
            tracker.observe(*event);
            matches!(event.kind, EventKind::Granted { client, .. } if tracker.believes(client))
        })
}

/// Asserts that no random run with fencing and unique tokens has a violation, and that enough of
/// them have it without fencing.
fn assert_fencing(fence_reads: bool, has_violation: fn(&SimulatedRun) -> bool) {
    let inputs = sample(prop_oneof![update_setups(), custom_setups(services_with_tokens())]);
    let fenced =
        inputs.filter_map(|params| with_storage(params, StorageCheckKind::Fencing, fence_reads));
    let mut hits = 0;
    for params in
        fenced.filter(|params| !tokens_may_repeat(params)).take(sweep::input_count(10_000))
    {
        assert!(!has_violation(&run(params)), "{}", params.resolve().print());
        let unchecked = with_storage(params, StorageCheckKind::Unchecked, false);
        hits += usize::from(unchecked.is_some_and(|params| has_violation(&run(params))));
    }
    assert!(hits >= sweep::input_count(100), "fencing matters in only {hits} runs");
}

#[test]
fn fencing_prevents_stale_write_from_overwriting_newer_holder() {
    for fence_reads in [false, true] {
        assert_fencing(fence_reads, |trace| trace.outcome.overwritten > 0 && !revives_key(trace));
    }
}

// This also holds with `recheck=off`. A client that wrongly believes that it holds the lock still has
// a unique token, which it received when it joined the queue. If storage accepts its write, no other
// client can have written since its fenced read.
#[test]
fn fencing_with_fenced_reads_never_loses_update() {
    assert_fencing(true, |trace| trace.outcome.lost_updates + trace.outcome.overwritten > 0);
}

proptest! {
    #![proptest_config(seeded(200))]

    #[test]
    fn conditional_writes_never_lose_update(
        params in prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)],
    ) {
        let trace = Trace::of(with_storage(params, StorageCheckKind::Conditional, false).expect("conditional writes should always be valid").resolve().setup());
        prop_assert_eq!(trace.outcome.lost_updates, 0);
    }

    #[test]
    fn checked_chubby_sequencers_reject_every_late_write(
        base in custom_setups(&[ServiceKind::Chubby]),
    ) {
        let sequencer = locksim_params::SequencerCheck::Checked;
        let params = Params { storage: StorageCheckKind::Fencing, sequencer, ..base };
        let trace = Trace::of(params.try_resolve().expect("Chubby should support sequencers").setup());
        prop_assert_eq!((trace.outcome.late_accepted, trace.outcome.lost_updates), (0, 0));
    }

    #[test]
    fn storage_accepts_or_rejects_writes_according_to_policy(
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
                    let is_justified = match reason {
                        RejectReason::StaleToken { highest } => {
                            params.storage == StorageCheckKind::Fencing && write.token < Some(highest)
                        }
                        RejectReason::TransactionAborted => params.storage == StorageCheckKind::Transaction,
                        RejectReason::Duplicate => params.storage == StorageCheckKind::IdempotencyKey,
                        RejectReason::InvalidSequencer => params.service == ServiceKind::Chubby,
                        RejectReason::VersionMismatch { stored: reported } => {
                            params.storage == StorageCheckKind::Conditional
                                && reported == stored
                                && write.base_version < stored
                        }
                        RejectReason::LockValueMismatch { stored: reported } => {
                            params.storage == StorageCheckKind::LockValue && reported != write.value
                        }
                    };
                    prop_assert!(is_justified, "{:?} for {:?}", reason, write);
                }
                _ => {}
            }
        }
    }
}

#[test]
fn late_write_is_lost_while_next_holder_works_unless_reads_are_fenced() {
    // Client A's write arrives while B holds the lock and is working.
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
        let fenced_reads = run(Params { fence_reads: true, ..params });
        assert_eq!(write_results(&fenced_reads), [(A, false), (B, true)], "{service:?}");
        assert_eq!(final_outcome(&fenced_reads), (Some(B), OutcomeClass::Protected), "{service:?}");
    }
}

#[test]
fn first_conditional_write_wins_even_after_lease_expiry() {
    // Client A's late write arrives between B's read and B's write, so B's write conflicts.
    let trace = run_query("storage=conditional&pause=5");
    assert_eq!(write_results(&trace), [(A, true), (B, false)]);
    assert_eq!(final_outcome(&trace), (Some(A), OutcomeClass::Protected));
    assert_eq!((trace.outcome.conflicts, trace.outcome.lost_updates), (1, 0));
}

#[test]
fn lock_value_check_accepts_only_last_client_to_store_value() {
    for &service in services_with_lock_values() {
        let base = Params { service, storage: StorageCheckKind::LockValue, ..Params::default() };
        // Client B has stored its lock value by the time A's late write arrives, whether or not B
        // has written.
        let late = run(base);
        assert_eq!(write_results(&late), [(B, true), (A, false)], "{service:?}");
        let between = run(Params { pause: seconds(5), ..base });
        assert_eq!(write_results(&between), [(A, false), (B, true)], "{service:?}");
        for trace in [late, between] {
            assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Protected), "{service:?}");
        }
        // With two simultaneous holders, A writes after B has stored its value, so A's write is
        // rejected.
        let scenario = Scenario::ClockJump;
        let jump = run(Params { scenario, ..base });
        assert_eq!(write_results(&jump), [(A, false), (B, true)], "{service:?}");
        assert_eq!(final_outcome(&jump), (Some(B), OutcomeClass::Protected), "{service:?}");
        assert_eq!(jump.outcome.conflicts, 1, "{service:?}");
    }
}

#[test]
fn conflict_is_distinguished_from_rejected_late_write() {
    let conflict = run_query("service=redis&scenario=clock-jump&storage=conditional");
    assert_eq!((conflict.outcome.conflicts, conflict.outcome.late_rejected), (1, 0));
    let late = run_query("storage=conditional");
    assert_eq!((late.outcome.conflicts, late.outcome.late_rejected), (0, 1));
}

#[test]
fn fencing_accepts_token_equal_to_highest_seen() {
    for &service in services_with_tokens() {
        let params =
            Params { service, scenario: Scenario::Normal, fence_reads: true, ..Params::default() };
        let trace = run(Params { storage: StorageCheckKind::Fencing, ..params });
        assert_eq!(write_results(&trace), [(A, true), (B, true)], "{service:?}");
        assert!(!has_event(&trace, |kind| matches!(kind, EventKind::WriteRejected { .. })));
    }
}

#[test]
fn redis_split_brain_can_repeat_token() {
    let trace = run_query(
        "service=redis&token=incr&storage=fencing&fence-reads=on&scenario=custom&faults=split:A:acquired:5",
    );
    assert_eq!((trace.outcome.lost_updates, trace.outcome.is_protected), (1, false));
}

#[test]
fn retry_ignores_late_reply_to_earlier_read() {
    for check in ["storage=fencing&fence-reads=on", "service=redis&storage=value"] {
        let query = format!(
            "{check}&renew=off&abort=on&retry-work=on&scenario=custom&faults=delay:storage-A:0:8"
        );
        let outcome = run_query(&query).trace.outcome;
        assert_eq!((outcome.accepted, outcome.lost_updates), (2, 0), "{query}");
    }
}
