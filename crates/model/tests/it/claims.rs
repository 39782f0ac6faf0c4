//! Checks each claim made in the introduction to distributed locks.

use locksim_model::OutcomeClass::{Corrupted, Protected, Safe};
use locksim_model::{ClientId, ServiceKind, StorageCheckKind};
use locksim_params::{Keyword, Params, Query};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SERVICES, at_millis, final_outcome, first_acquisition, run_query,
    services_with_lock_values, write_results,
};

use crate::support::{grant_time, write_arrival_time};

#[test]
fn client_outliving_lease_overwrites_next_holder() {
    for service in FAST_EXPIRY_SERVICES.iter().map(|it| it.keyword()) {
        let trace = run_query(&format!("service={service}&lease=5&pause=8"));
        assert_eq!(final_outcome(&trace), (Some(A), Corrupted), "{service}");
        assert_eq!(write_results(&trace), [(B, true), (A, true)], "{service}");
    }
}

#[test]
fn fencing_rejects_token_33_after_34() {
    for service in ["etcd", "zookeeper", "chubby"] {
        let trace = run_query(&format!("service={service}&fencing=on"));
        assert_eq!(final_outcome(&trace), (Some(B), Protected), "{service}");
        assert_eq!(write_results(&trace), [(B, true), (A, false)], "{service}");
        let tokens =
            [A, B].map(|client| first_acquisition(&trace, client).1.map(|token| token.to_string()));
        assert_eq!(tokens, [Some("33".into()), Some("34".into())], "{service}");
        assert!(
            grant_time(&trace, B) >= at_millis(5_000),
            "{service}: A's lease should expire first"
        );
        assert!(
            write_arrival_time(&trace, B) < write_arrival_time(&trace, A),
            "{service}: token 34 should arrive first"
        );
    }
}

#[test]
fn pause_of_3_s_is_safe_with_any_storage_check() {
    let mut hits = 0;
    for &service in ServiceKind::ALL {
        let lock = Params { service, ..Params::default() };
        for storage in
            StorageCheckKind::ALL.iter().filter(|check| lock.supports_storage_check(**check))
        {
            let query =
                format!("service={}&pause=3&storage={}", service.keyword(), storage.keyword());
            assert_eq!(Query::parse(&query).1, [], "{query}");
            assert_eq!(final_outcome(&run_query(&query)), (Some(B), Safe), "{query}");
            hits += 1;
        }
    }
    // Every service supports unchecked and conditional writes, and most have a third check.
    assert!(hits > 2 * ServiceKind::ALL.len(), "{hits}");
}

#[test]
fn redlock_has_random_value_but_no_token() {
    let (query, notices) = Query::parse("service=redlock&fencing=on");
    let message = notices.iter().map(ToString::to_string).collect::<String>();
    assert!(message.contains("issues no fencing tokens"), "{message}");
    assert_eq!(query.run().params().storage, StorageCheckKind::Unchecked);
    assert_eq!(Params { storage: StorageCheckKind::Fencing, ..query.params }.try_resolve(), None);
    let values: Vec<_> = ["seed=0", "seed=1"]
        .iter()
        .map(|seed| {
            locksim_test_support::writes(&run_query(&format!("service=redlock&{seed}")))[0].0.value
        })
        .collect();
    assert_ne!(values[0], values[1], "lock value should depend on the seed");
}

#[test]
fn single_clock_jump_gives_two_clients_a_majority() {
    let trace = run_query("service=redlock&scenario=clock-jump");
    let (_, _, a_until) = first_acquisition(&trace, A);
    assert!(first_acquisition(&trace, B).0 < a_until);
    assert_eq!(final_outcome(&trace), (Some(B), Corrupted));
}

#[test]
fn lease_expires_after_holder_crashes() {
    for service in FAST_EXPIRY_SERVICES.iter().map(|it| it.keyword()) {
        let trace = run_query(&format!("service={service}&scenario=crash"));
        assert_eq!(final_outcome(&trace), (Some(B), Safe), "{service}");
        assert!(first_acquisition(&trace, B).0 >= at_millis(5_000), "{service}");
    }
}

#[test]
fn update_is_lost_whatever_makes_write_late() {
    for service in FAST_EXPIRY_SERVICES.iter().map(|it| it.keyword()) {
        for scenario in ["check-pause", "delay", "overrun&renew=off"] {
            let trace = run_query(&format!("service={service}&scenario={scenario}"));
            assert_eq!(final_outcome(&trace), (Some(A), Corrupted), "{service} {scenario}");
        }
    }
}

#[test]
fn conditional_write_needs_no_token() {
    for service in FAST_EXPIRY_SERVICES.iter().map(|it| it.keyword()) {
        let trace = run_query(&format!("service={service}&storage=conditional"));
        assert_eq!(final_outcome(&trace), (Some(B), Protected), "{service}");
    }
}

#[test]
fn redis_loses_lock_with_its_only_server() {
    for query in ["scenario=failover", "scenario=custom&faults=crash:redis1:acquired:0.1"] {
        let trace = run_query(&format!("service=redis&{query}"));
        assert!(!trace.outcome.lease_overlap.is_zero(), "{query}");
        assert_eq!(final_outcome(&trace), (Some(B), Corrupted), "{query}");
    }
}

#[test]
fn slewing_avoids_clock_jump_and_lock_values_protect_storage() {
    for service in services_with_lock_values().iter().copied().map(ServiceKind::keyword) {
        let slewed = run_query(&format!("service={service}&scenario=clock-jump&clock=slew"));
        assert_eq!(final_outcome(&slewed), (Some(B), Safe), "{service}");
        let checked = run_query(&format!("service={service}&storage=value"));
        assert_eq!(final_outcome(&checked), (Some(B), Protected), "{service}");
        let jumped = run_query(&format!("service={service}&scenario=clock-jump&storage=value"));
        assert_eq!(final_outcome(&jumped), (Some(B), Protected), "{service}");
    }
}

#[test]
fn redlock_detects_pause_before_acquisition_but_not_after() {
    // Client A pauses while the servers' replies are in flight. It counts the pause as elapsed time
    // and retries.
    let before = run_query("service=redlock&scenario=custom&faults=pause:A:0.01:8");
    assert!(first_acquisition(&before, A).0 > at_millis(8_000));
    assert_eq!(before.outcome.class(), Safe);
    let writers: Vec<ClientId> = write_results(&before).iter().map(|(client, _)| *client).collect();
    assert_eq!(writers, [B, A]);
    // A pause after the elapsed-time check is as dangerous as with any other lease.
    let after = run_query("service=redlock&scenario=custom&faults=pause:A:acquired~0.1:8");
    assert_eq!(final_outcome(&after), (Some(A), Corrupted));
}
