//! How a run ends, by the length of its pause.

use locksim_model::OutcomeClass::{AtRisk, Corrupted, Protected, Safe};
use locksim_model::{OutcomeClass, ServiceKind, StorageCheckKind};
use locksim_params::{Params, RenewalChoice};
use locksim_test_support::{
    FAST_EXPIRY_SERVICES, FAST_EXPIRY_SESSION_SERVICES, millis, run, services_with_lock_values,
};

/// The headlines for pauses from 0 to 9 s, each with the first pause in milliseconds that has it.
/// Tries a pause every 10 ms. A does not renew its lease when it wakes up, so the lease alone
/// decides.
fn bands(service: ServiceKind, storage: StorageCheckKind, mark: bool) -> Vec<(u64, OutcomeClass)> {
    let class = |pause| {
        let (pause, renew) = (millis(pause), RenewalChoice::Off);
        let params =
            Params { service, storage, fence_reads: mark, pause, renew, ..Params::default() };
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

/// The shortest of these pauses after which the late write is refused, if reads leave a mark.
fn first_refusal(service: ServiceKind, storage: StorageCheckKind) -> u64 {
    let params = Params {
        service,
        storage,
        fence_reads: true,
        renew: RenewalChoice::Off,
        ..Params::default()
    };
    let is_refused =
        |&pause: &u64| run(Params { pause: millis(pause), ..params }).outcome.late_rejected > 0;
    (0..=9_000).step_by(10).find(is_refused).expect("a long pause is refused")
}

fn classes(bands: &[(u64, OutcomeClass)]) -> Vec<OutcomeClass> {
    bands.iter().map(|(_, class)| *class).collect()
}

#[test]
fn a_pause_is_safe_then_a_risk_and_then_an_update_is_lost() {
    for &service in FAST_EXPIRY_SERVICES {
        let any = bands(service, StorageCheckKind::Unchecked, false);
        assert_eq!(classes(&any), [Safe, AtRisk, Corrupted], "{service:?} {any:?}");
        // A has done its first quarter of a second when it stops at 0.33 s, and has another
        // quarter left and its write to send: it is safe while it has 0.6 s left.
        assert!(any[1].0 >= 4_400, "{service:?} {any:?}");
    }
}

#[test]
fn fencing_helps_once_b_has_written_and_with_marks_once_b_has_read() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let any = bands(service, StorageCheckKind::Unchecked, false);
        let fenced = bands(service, StorageCheckKind::Fencing, false);
        assert_eq!(classes(&fenced), [Safe, AtRisk, Corrupted, Protected], "{service:?}");
        assert_eq!(fenced[..3], any[..], "{service:?}");
        let marked = bands(service, StorageCheckKind::Fencing, true);
        assert_eq!(classes(&marked), [Safe, Protected], "{service:?} {marked:?}");
        assert_eq!(marked[1].0, any[1].0, "{service:?}");
        assert_eq!(
            first_refusal(service, StorageCheckKind::Fencing),
            any[2].0,
            "{service:?}: from B's read on"
        );
    }
}

#[test]
fn conditional_writes_never_lose_an_update() {
    for &service in FAST_EXPIRY_SERVICES {
        let any = bands(service, StorageCheckKind::Unchecked, false);
        let conditional = bands(service, StorageCheckKind::Conditional, false);
        // While A's late write comes before B's, it is accepted; B's then conflicts with it.
        assert_eq!(classes(&conditional), [Safe, Protected], "{service:?}");
        assert_eq!(conditional[1].0, any[1].0, "{service:?}");
    }
}

#[test]
fn with_lock_values_a_late_write_is_refused_from_the_read_of_the_next_holder_on() {
    for &service in services_with_lock_values() {
        let any = bands(service, StorageCheckKind::Unchecked, false);
        let value = bands(service, StorageCheckKind::LockValue, false);
        assert_eq!(classes(&value), [Safe, Protected], "{service:?} {value:?}");
        assert_eq!(
            (value[1].0, first_refusal(service, StorageCheckKind::LockValue)),
            (any[1].0, any[2].0),
            "{service:?}"
        );
    }
}

#[test]
fn the_bands_of_a_pause_begin_where_the_service_and_the_next_holder_put_them() {
    // A's write arrives 0.6 s after the pause: 0.33 + pause + 0.25 + 0.02. The lease of etcd is
    // revoked at 5.5 s, B's read reaches the storage at 5.58 s and its write at 6.12 s.
    let found = bands(ServiceKind::Etcd, StorageCheckKind::Fencing, false);
    assert_eq!(found, [(0, Safe), (4_900, AtRisk), (4_990, Corrupted), (5_530, Protected)]);
    // ZooKeeper ends the session at 6 s, and Chubby at 5.02 s, whose client asks no more.
    let found = bands(ServiceKind::ZooKeeper, StorageCheckKind::Fencing, false);
    assert_eq!(found, [(0, Safe), (5_400, AtRisk), (5_490, Corrupted), (6_030, Protected)]);
    let found = bands(ServiceKind::Chubby, StorageCheckKind::Fencing, false);
    assert_eq!(found, [(0, Safe), (4_420, AtRisk), (4_470, Corrupted), (5_010, Protected)]);
}
