//! The outcome of a run as a function of the pause duration.

use locksim_model::OutcomeClass::{AtRisk, Corrupted, Protected, Safe};
use locksim_model::{OutcomeClass, ServiceKind, StorageCheckKind};
use locksim_params::{Params, RenewalChoice};
use locksim_test_support::{
    FAST_EXPIRY_SERVICES, FAST_EXPIRY_SESSION_SERVICES, millis, run, services_with_lock_values,
};

/// Returns the bands of pause durations that have the same outcome class, as the band's shortest
/// pause (in milliseconds) and its class. Pauses range from 0 to 9 s in steps of 10 ms. Renewal is
/// off, so only the lease determines the outcome.
fn bands(
    service: ServiceKind,
    storage: StorageCheckKind,
    fence_reads: bool,
) -> Vec<(u64, OutcomeClass)> {
    let class = |pause| {
        let (pause, renew) = (millis(pause), RenewalChoice::Off);
        let params = Params { service, storage, fence_reads, pause, renew, ..Params::default() };
        run(params).outcome.class()
    };
    let mut bands: Vec<(u64, OutcomeClass)> = Vec::new();
    for pause in (0..=9_000).step_by(10) {
        let class = class(pause);
        if bands.last().is_none_or(|(_, last)| *last != class) {
            bands.push((pause, class));
        }
    }
    bands
}

/// Returns the shortest pause (in milliseconds) for which storage rejects the late write when reads
/// are fenced.
fn first_rejection(service: ServiceKind, storage: StorageCheckKind) -> u64 {
    let params = Params {
        service,
        storage,
        fence_reads: true,
        renew: RenewalChoice::Off,
        ..Params::default()
    };
    let is_rejected =
        |&pause: &u64| run(Params { pause: millis(pause), ..params }).outcome.late_rejected > 0;
    (0..=9_000).step_by(10).find(is_rejected).expect("a long pause should cause a rejected write")
}

fn classes(bands: &[(u64, OutcomeClass)]) -> Vec<OutcomeClass> {
    bands.iter().map(|(_, class)| *class).collect()
}

#[test]
fn outcome_worsens_as_pause_gets_longer() {
    for &service in FAST_EXPIRY_SERVICES {
        let unchecked = bands(service, StorageCheckKind::Unchecked, false);
        assert_eq!(classes(&unchecked), [Safe, AtRisk, Corrupted], "{service:?} {unchecked:?}");
        // Client A pauses at 0.33 s with 0.25 s of work left and its write still to send, so it is
        // safe as long as 0.6 s of the lease remains.
        assert!(unchecked[1].0 >= 4_400, "{service:?} {unchecked:?}");
    }
}

#[test]
fn fencing_takes_effect_when_next_holder_writes_or_makes_fenced_read() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let unchecked = bands(service, StorageCheckKind::Unchecked, false);
        let fenced = bands(service, StorageCheckKind::Fencing, false);
        assert_eq!(classes(&fenced), [Safe, AtRisk, Corrupted, Protected], "{service:?}");
        assert_eq!(fenced[..3], unchecked[..], "{service:?}");
        let fenced_reads = bands(service, StorageCheckKind::Fencing, true);
        assert_eq!(classes(&fenced_reads), [Safe, Protected], "{service:?} {fenced_reads:?}");
        assert_eq!(fenced_reads[1].0, unchecked[1].0, "{service:?}");
        assert_eq!(
            first_rejection(service, StorageCheckKind::Fencing),
            unchecked[2].0,
            "{service:?}: rejection should start at B's read"
        );
    }
}

#[test]
fn conditional_writes_never_lose_an_update() {
    for &service in FAST_EXPIRY_SERVICES {
        let unchecked = bands(service, StorageCheckKind::Unchecked, false);
        let conditional = bands(service, StorageCheckKind::Conditional, false);
        // If A's late write arrives before B's write, storage accepts it and B's write conflicts.
        assert_eq!(classes(&conditional), [Safe, Protected], "{service:?}");
        assert_eq!(conditional[1].0, unchecked[1].0, "{service:?}");
    }
}

#[test]
fn lock_values_reject_late_write_after_next_holder_reads() {
    for &service in services_with_lock_values() {
        let unchecked = bands(service, StorageCheckKind::Unchecked, false);
        let value = bands(service, StorageCheckKind::LockValue, false);
        assert_eq!(classes(&value), [Safe, Protected], "{service:?} {value:?}");
        assert_eq!(
            (value[1].0, first_rejection(service, StorageCheckKind::LockValue)),
            (unchecked[1].0, unchecked[2].0),
            "{service:?}"
        );
    }
}

#[test]
fn outcome_changes_when_lease_expires_and_when_next_holder_reads_and_writes() {
    // Client A's write arrives at 0.33 + pause + 0.25 + 0.02 = pause + 0.6 s. etcd revokes the
    // lease at 5.5 s, and storage receives B's read at 5.58 s and B's write at 6.12 s.
    let found = bands(ServiceKind::Etcd, StorageCheckKind::Fencing, false);
    assert_eq!(found, [(0, Safe), (4_900, AtRisk), (4_990, Corrupted), (5_530, Protected)]);
    // ZooKeeper expires the session at 6 s. Chubby expires it at 5.02 s, and its waiter needs no
    // further request to acquire the lock.
    let found = bands(ServiceKind::ZooKeeper, StorageCheckKind::Fencing, false);
    assert_eq!(found, [(0, Safe), (5_400, AtRisk), (5_490, Corrupted), (6_030, Protected)]);
    let found = bands(ServiceKind::Chubby, StorageCheckKind::Fencing, false);
    assert_eq!(found, [(0, Safe), (4_420, AtRisk), (4_470, Corrupted), (5_010, Protected)]);
}
