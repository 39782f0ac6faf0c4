//! What the introduction to the subject claims, one claim after the other.

use locksim_model::OutcomeClass::{Corrupted, Protected, Safe};
use locksim_model::{ClientId, ServiceKind, StorageCheckKind};
use locksim_params::{Keyword, Params, Query};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SERVICES, at_millis, final_outcome, first_acquisition, run_query,
    services_with_lock_values, write_results,
};

use crate::support::{arrived, granted};

#[test]
fn a_client_that_outlives_its_lease_overwrites_what_the_next_one_wrote() {
    for service in FAST_EXPIRY_SERVICES.iter().map(|it| it.keyword()) {
        let trace = run_query(&format!("service={service}&lease=5&pause=8"));
        assert_eq!(final_outcome(&trace), (Some(A), Corrupted), "{service}");
        assert_eq!(write_results(&trace), [(B, true), (A, true)], "{service}");
    }
}

#[test]
fn a_storage_that_checks_tokens_refuses_33_after_34() {
    for service in ["etcd", "zookeeper", "chubby"] {
        let trace = run_query(&format!("service={service}&fencing=on"));
        assert_eq!(final_outcome(&trace), (Some(B), Protected), "{service}");
        assert_eq!(write_results(&trace), [(B, true), (A, false)], "{service}");
        let tokens =
            [A, B].map(|client| first_acquisition(&trace, client).1.map(|token| token.to_string()));
        assert_eq!(tokens, [Some("33".into()), Some("34".into())], "{service}");
        assert!(granted(&trace, B) >= at_millis(5_000), "{service}: after A's lease expires");
        assert!(arrived(&trace, B) < arrived(&trace, A), "{service}: 34 was seen already");
    }
}

#[test]
fn a_pause_of_3_s_does_no_harm_whatever_the_storage_checks() {
    for service in ServiceKind::KEYWORDS {
        for storage in StorageCheckKind::KEYWORDS {
            let link = format!("service={service}&pause=3&storage={storage}");
            if Query::parse(&link).1.is_empty() {
                assert_eq!(final_outcome(&run_query(&link)), (Some(B), Safe), "{link}");
            }
        }
    }
}

#[test]
fn redlock_has_only_a_random_value_and_so_no_token() {
    let (query, notices) = Query::parse("service=redlock&fencing=on");
    let said = notices.iter().map(ToString::to_string).collect::<String>();
    assert!(said.contains("hands out no fencing token"), "{said}");
    assert_eq!(query.run().params().storage, StorageCheckKind::Unchecked);
    assert_eq!(Params { storage: StorageCheckKind::Fencing, ..query.params }.try_resolve(), None);
    let values: Vec<_> = ["seed=0", "seed=1"]
        .iter()
        .map(|seed| {
            locksim_test_support::writes(&run_query(&format!("service=redlock&{seed}")))[0].0.value
        })
        .collect();
    assert_ne!(values[0], values[1], "the value is random");
}

#[test]
fn one_clock_that_jumps_lets_two_clients_have_a_majority() {
    let trace = run_query("service=redlock&scenario=clock-jump");
    let (_, _, a_until) = first_acquisition(&trace, A);
    assert!(first_acquisition(&trace, B).0 < a_until);
    assert_eq!(final_outcome(&trace), (Some(B), Corrupted));
}

#[test]
fn a_lease_of_a_dead_holder_ends_by_itself() {
    for service in FAST_EXPIRY_SERVICES.iter().map(|it| it.keyword()) {
        let trace = run_query(&format!("service={service}&scenario=crash"));
        assert_eq!(final_outcome(&trace), (Some(B), Safe), "{service}");
        assert!(first_acquisition(&trace, B).0 >= at_millis(5_000), "{service}");
    }
}

#[test]
fn a_check_right_before_the_write_or_a_write_stuck_in_the_network_ends_in_the_same_way() {
    for service in FAST_EXPIRY_SERVICES.iter().map(|it| it.keyword()) {
        for scenario in ["check-pause", "delay", "overrun&renew=off"] {
            let trace = run_query(&format!("service={service}&scenario={scenario}"));
            assert_eq!(final_outcome(&trace), (Some(A), Corrupted), "{service} {scenario}");
        }
    }
}

#[test]
fn a_storage_that_compares_versions_needs_no_token() {
    for service in FAST_EXPIRY_SERVICES.iter().map(|it| it.keyword()) {
        let trace = run_query(&format!("service={service}&storage=conditional"));
        assert_eq!(final_outcome(&trace), (Some(B), Protected), "{service}");
    }
}

#[test]
fn redis_loses_its_lock_together_with_its_only_server() {
    for link in ["scenario=failover", "scenario=custom&faults=crash:redis1:acquired:0.1"] {
        let trace = run_query(&format!("service=redis&{link}"));
        assert!(!trace.outcome.lease_overlap.is_zero(), "{link}");
        assert_eq!(final_outcome(&trace), (Some(B), Corrupted), "{link}");
    }
}

#[test]
fn clocks_that_are_slewed_avoid_the_jump_and_random_values_can_be_checked_at_the_resource() {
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
fn a_client_of_redlock_notices_a_delay_before_it_has_the_lock_and_none_after() {
    // A stops while the answers of the servers wait for it: it counts that time and tries again.
    let before = run_query("service=redlock&scenario=custom&faults=pause:A:0.01:8");
    assert!(first_acquisition(&before, A).0 > at_millis(8_000));
    assert_eq!(before.outcome.class(), Safe);
    let wrote: Vec<ClientId> = write_results(&before).iter().map(|(client, _)| *client).collect();
    assert_eq!(wrote, [B, A]);
    // A pause after that look does as much harm as with any other lease.
    let after = run_query("service=redlock&scenario=custom&faults=pause:A:acquired~0.1:8");
    assert_eq!(final_outcome(&after), (Some(A), Corrupted));
}
