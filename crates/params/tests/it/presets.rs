//! Switching between services, workloads and scenarios.

use locksim_model::activity::Activity;
use locksim_model::{ServiceKind, WorkloadKind};
use locksim_params::library::{LibraryId, LibrarySpec};
use locksim_params::presets::{ChoiceTracker, UserChoice};
use locksim_params::{Params, Query, Scenario, schema};
use locksim_test_support::{A, query_string, run_query};

fn query_after(start: &str, choices: &[UserChoice]) -> String {
    let mut tracker = ChoiceTracker::default();
    query_string(
        &choices
            .iter()
            .fold(Query::parse(start).0.params, |run, &choice| tracker.apply(&run, choice)),
    )
}

#[test]
fn switching_drops_preset_values_and_keeps_user_values() {
    use ServiceKind::{Etcd, Kubernetes, Redis};
    let (update, service) = (UserChoice::Workload(WorkloadKind::Update), UserChoice::Service);
    assert_eq!(query_after("library=client-go", &[update, service(Etcd)]), "");
    assert_eq!(query_after("library=client-go", &[service(Etcd)]), "");
    assert_eq!(query_after("library=redis-py", &[service(Etcd), service(Redis)]), "service=redis");
    let set_lease = |text| {
        UserChoice::Value(&schema::LEASE, schema::LEASE.kind.parse(text).expect("lease is valid"))
    };
    assert_eq!(
        query_after("service=redis", &[set_lease("none"), service(Etcd), service(Redis)]),
        "service=redis&lease=none"
    );
    assert_eq!(query_after("", &[set_lease("15"), service(Kubernetes), service(Etcd)]), "lease=15");
    assert_eq!(query_after("workload=leader&scenario=outage&lease=15&deadline=10", &[update]), "");
    assert_eq!(query_after("service=postgres&pool=transaction", &[service(Etcd)]), "");
    assert_eq!(
        query_after("storage=fencing&clients=3", &[service(ServiceKind::Chubby)]),
        "service=chubby&storage=fencing&clients=3"
    );
    assert_eq!(
        query_after(
            "scenario=custom&faults=crash:B:1&client-a=works",
            &[UserChoice::Scenario(Scenario::Pause)]
        ),
        ""
    );
}

#[test]
fn outage_from_the_menu_meets_a_holder_at_work() {
    let services = ServiceKind::ALL.iter().map(|&service| {
        let choices = [UserChoice::Service(service), UserChoice::Workload(WorkloadKind::Update)];
        query_after("", &choices)
    });
    let libraries = LibrarySpec::all().map(|library| library.id.default_params());
    let libraries = libraries.filter(|params| !params.workload.is_scheduled());
    for start in services.chain(libraries.map(|params| query_string(&params))) {
        let query = query_after(&start, &[UserChoice::Scenario(Scenario::Outage)]);
        let trace = run_query(&query);
        let outage = trace.causes.faults[0].span;
        let activity = trace.causes.activity_before(A, outage.from + outage.duration() / 4);
        let at_work = [Activity::Reading, Activity::Working, Activity::Writing];
        assert!(activity.is_some_and(|own| at_work.contains(&own.activity)), "{query}");
        assert_eq!(query_after(&query, &[UserChoice::Scenario(Scenario::Pause)]), start);
    }
    assert_eq!(run_query("scenario=outage").params().work, Params::default().work);
}

#[test]
fn library_stays_until_a_choice_rules_it_out() {
    let after = |choice| query_after("library=redisson", &[choice]);
    assert!(after(UserChoice::Workload(WorkloadKind::Cron)).starts_with("library=redisson&"));
    assert_eq!(after(UserChoice::Service(ServiceKind::Redis)), "library=redisson");
    assert!(!after(UserChoice::Workload(WorkloadKind::Leader)).contains("library"));
    assert!(!after(UserChoice::Service(ServiceKind::Etcd)).contains("library"));
    assert_eq!(after(UserChoice::Library(None)), "service=redis");
}

#[test]
fn each_library_can_be_chosen_and_brings_its_defaults() {
    for library in LibrarySpec::all() {
        let chosen = query_after("", &[UserChoice::Library(Some(library.id))]);
        let params = Query::parse(&chosen).0.params;
        let defaults = library.id.default_params();
        assert_eq!((params.library, params.lease), (defaults.library, defaults.lease), "{chosen}");
        assert!(library.workloads.contains(&params.workload), "{chosen}");
    }
}

#[test]
fn custom_faults_stay_with_any_workload_or_library() {
    let before =
        *locksim_test_support::resolve_query("scenario=custom&faults=pause:A:work:8,crash:B:6")
            .params();
    let workloads = WorkloadKind::ALL.iter().copied().map(UserChoice::Workload);
    let libraries = LibraryId::ALL.iter().map(|id| UserChoice::Library(Some(*id)));
    for choice in workloads.chain(libraries) {
        let after = ChoiceTracker::default().apply(&before, choice).resolve();
        assert_eq!(after.setup().faults, before.faults, "{choice:?}");
    }
}
