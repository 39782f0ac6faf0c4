//! Switching between services, workloads and scenarios.

use locksim_model::{ServiceKind, WorkloadKind};
use locksim_params::presets::{ChoiceTracker, UserChoice};
use locksim_params::{Query, Scenario, schema};
use locksim_test_support::query_string;

fn after(start: &str, picks: &[UserChoice]) -> String {
    let mut picker = ChoiceTracker::default();
    query_string(
        &picks.iter().fold(Query::parse(start).0.params, |run, &pick| picker.apply(&run, pick)),
    )
}

#[test]
fn what_came_with_a_choice_leaves_with_it_and_what_was_typed_stays() {
    use ServiceKind::{Etcd, Kubernetes, Redis};
    let (update, service) = (UserChoice::Workload(WorkloadKind::Update), UserChoice::Service);
    assert_eq!(after("library=client-go", &[update, service(Etcd)]), "");
    assert_eq!(after("library=client-go", &[service(Etcd)]), "");
    assert_eq!(after("library=redis-py", &[service(Etcd), service(Redis)]), "service=redis");
    let typed =
        |word| UserChoice::Value(&schema::LEASE, schema::LEASE.kind.parse(word).expect("a lease"));
    assert_eq!(
        after("service=redis", &[typed("none"), service(Etcd), service(Redis)]),
        "service=redis&lease=none"
    );
    assert_eq!(after("", &[typed("15"), service(Kubernetes), service(Etcd)]), "lease=15");
    assert_eq!(after("workload=leader&scenario=outage&lease=15&deadline=10", &[update]), "");
    assert_eq!(after("service=postgres&pool=transaction", &[service(Etcd)]), "");
    assert_eq!(
        after("storage=fencing&clients=3", &[service(ServiceKind::Chubby)]),
        "service=chubby&storage=fencing&clients=3"
    );
    assert_eq!(
        after(
            "scenario=custom&faults=crash:B:1&client-a=works",
            &[UserChoice::Scenario(Scenario::Pause)]
        ),
        ""
    );
}
