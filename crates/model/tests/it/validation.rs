//! Checks that an invalid setup is an error, and never looks like a pass.

use locksim_model::protocol::{ClientRules, KeyClientRules, PollingPolicy};
use locksim_model::search::Bounds;
use locksim_model::service::Redlock;
use locksim_model::{
    ClientId, Duration, Extent, Fault, Outcome, OutcomeClass, Service, ServiceKind, Setup,
    SetupError,
};
use locksim_test_support::{A, any_setups, sample, seconds, sweep};

#[test]
fn invalid_setup_is_an_error_at_every_entry_point() {
    let (kind, lease) = (ServiceKind::Etcd, seconds(5));
    let etcd = |lease| Setup::new(Service::new(kind, lease));
    let fault = |fault| (etcd(lease).with_faults([fault]), SetupError::UnsupportedFault(fault));
    let servers = |nodes| {
        let service =
            Redlock { lease, nodes, polling: PollingPolicy::DEFAULT, is_once_per_period: false };
        (Setup::new(Service::Redlock(service)), SetupError::ServerCount(nodes))
    };
    let client_rules = ClientRules::Keys(KeyClientRules::STANDARD);
    for (setup, error) in [
        fault(Fault::crash(ClientId::C)),
        fault(Fault { extent: Extent::By(lease), ..Fault::pause(A, lease) }),
        servers(0),
        servers(200),
        (Setup { client_rules, ..etcd(lease) }, SetupError::WrongProtocol(kind)),
        (etcd(Duration::FOREVER), SetupError::InfiniteLease(kind)),
        (etcd(Duration::ZERO), SetupError::ZeroDuration("lease")),
    ] {
        let errors =
            [setup.run().err(), setup.limits().err(), setup.search(Bounds::default()).err()];
        assert_eq!(errors, [Some(error); 3]);
        assert_eq!(Outcome::of(&setup).class(), OutcomeClass::Incomplete, "{error}");
    }
}

#[test]
fn every_link_has_a_valid_setup() {
    for params in sample(any_setups()).take(sweep::input_count(20_000)) {
        assert_eq!(params.resolve().setup().validate(), Ok(()));
    }
}
