//! Checks the pause and outage tolerances against a brute-force search for a lost lock.

use locksim_model::limits::{LimitValue, Limits};
use locksim_model::{Duration, Fault, FaultList, OutageMode, ServiceKind, Trace, WorkloadKind};
use locksim_params::library::LibraryId;
use locksim_params::{Params, RenewalChoice, Resolved, Scenario, presets};
use locksim_test_support::{A, any_setups, millis, resolve_query, sample, seconds, sweep};
use proptest::prelude::*;
use proptest::sample::select;

use crate::limits::loses_lock;
use crate::support::oracle::{Claim, find_lost_lock};

/// Generates locks as people configure them: a library or a service with its defaults, a usual lease,
/// and work of up to an hour.
fn realistic_setups() -> impl Strategy<Value = Params> {
    let defaults = prop_oneof![
        select(ServiceKind::ALL).prop_map(presets::service_defaults),
        select(LibraryId::ALL).prop_map(LibraryId::default_params),
    ];
    let lease = proptest::option::of(select(&[5, 10, 15, 20, 30, 60, 120, 600][..]));
    let work =
        prop_oneof![select(&[100, 1_000, 5_000, 30_000, 300_000, 3_600_000][..]), 1..60_000_u64,];
    let network = select(&[(1, 0), (5, 2), (20, 0), (20, 0), (80, 30)][..]);
    let choices = (
        proptest::option::of(select(WorkloadKind::ALL)),
        select(&[RenewalChoice::Auto, RenewalChoice::On, RenewalChoice::Off][..]),
    );
    (defaults, lease, work, network, choices).prop_map(
        |(defaults, lease, work, (latency, jitter), (workload, renew))| Params {
            scenario: Scenario::Normal,
            workload: workload.unwrap_or(defaults.workload),
            lease: lease.map_or(defaults.lease.min(seconds(3_600)), seconds),
            renew: if renew == RenewalChoice::Auto { defaults.renew } else { renew },
            work: millis(work),
            every: seconds(3_600),
            latency: millis(latency),
            jitter: millis(jitter),
            ..defaults
        },
    )
}

/// Returns what the limits of `lock` say that its holder tolerates.
fn claims(lock: &Resolved) -> Vec<Claim> {
    let limits = Limits::of(lock.setup());
    let very_long = lock.setup().profile().lease().unwrap_or_default() * 3 + seconds(100);
    let claim = |fault, limit| match limit {
        LimitValue::Finite(tolerance) => Some(Claim { fault, tolerance }),
        LimitValue::Unbounded => Some(Claim { fault, tolerance: very_long }),
        LimitValue::Impossible | LimitValue::Unknown => None,
    };
    let outages = limits.outages.iter().filter(|outage| outage.mode != OutageMode::LoseState);
    outages
        .filter_map(|outage| claim(outage.mode.to_fault(Duration::ZERO), outage.limit.duration))
        .chain(claim(Fault::pause(A, Duration::ZERO), limits.pause.duration))
        .collect()
}

/// Returns a description of each run that the oracle finds against a tolerance of `lock`.
fn counterexamples(lock: &Resolved, claims: &[Claim], seed: u64) -> Vec<String> {
    let describe = |claim: &Claim| {
        let run = find_lost_lock(lock.setup(), *claim, seed)?;
        let query = match lock.reproduce(&run) {
            Some(resolved) => resolved.print(),
            None => format!("{} with {:?}", lock.print(), run.faults),
        };
        Some(format!("within {}: {query}", claim.tolerance))
    };
    claims.iter().filter_map(describe).collect()
}

fn assert_no_lock_is_lost(setups: impl Strategy<Value = Params>) {
    let mut claim_count = 0;
    let mut failures = Vec::new();
    for (params, seed) in sample((setups, any::<u64>())).take(sweep::input_count(2_000)) {
        let lock = params.resolve().to_custom().edit(|params| params.faults = FaultList::default());
        let claims = claims(&lock);
        claim_count += claims.len();
        failures.extend(counterexamples(&lock, &claims, seed));
    }
    assert!(failures.is_empty(), "{} of {claim_count}:\n{}", failures.len(), failures.join("\n"));
    assert!(claim_count >= sweep::min_hits(3_000), "only {claim_count} tolerances were tested");
}

/// Locks whose tolerance is too high unless the search tries a particular timing.
const REGRESSIONS: &[&str] = &[
    // A pause just before a renewal.
    "service=redis&lease=3&renew=on&check=on&work=3&latency=0",
    // A pause 1 µs before the work ends.
    "library=redsync&lease=6&renew=on",
    "service=consul&workload=cron&lease=0.563&renew=work&abort=on&work=2.133&every=3\
     &schedule=fixed-rate&deadline=3.078&latency=264.961",
    // An outage as soon as the work begins.
    "service=consul&workload=cron&abort=on&work=2.8&interval=1.1&deadline=2.6",
    // A pause that leaves just enough work for the library to report the loss.
    "library=patroni&workload=update&lease=2.306&renew=work&abort=on&work=0.75&hold=1&interval=auto\
     &deadline=1.6&unlock=early&latency=236.967",
    // An outage whose retry window ends as a renewal is refused.
    "service=consul&renew=on&latency=1892.685&work=40",
    // A holder that has waited in the queue, and whose library gives up only after the lease.
    "service=zookeeper&lease=60&work=49.267",
    // A holder whose last renewal as a waiter is sent just before it acquires the lock.
    "service=zookeeper&lease=2.466&deadline=2.283&latency=98&worst-backoff=on",
    // Jitter that makes the library give up just before the work ends.
    "service=consul&renew=work&work=3.105&latency=130&jitter=274",
    // The same, if that much more work would outlast a lease that is renewed only until the write.
    "service=consul&lease=19.856&renew=work&latency=1844.332&jitter=988.314&watch-retry=3",
    // A reconnection that fails just before the outage ends, on a slow network.
    "service=zookeeper&renew=work&work=138.44251&latency=728.381&tick=7.561",
    // A handover, whose renewal shifts the retries, to a holder that would renew anyway.
    "service=etcd&lease=10&abort=on&work=30&latency=700",
    "service=consul&workload=leader&lease=10&abort=on&latency=200",
    // The same, if the work ends before the second renewal.
    "service=consul&lease=10&abort=on&latency=200&work=7",
    // A renewal timer that is late after a pause, and that only a fast reply leaves time for.
    "library=redisson&lease=2.315&work=3&interval=0.1&jitter=250",
    // A key that is set at the end of a millisecond.
    "library=node-redlock&work=1.890298",
    "service=redlock&workload=cron&lease=1.75&renew=work&hold=2",
];

#[test]
fn no_fault_within_a_tolerance_costs_a_lock_whose_timing_is_delicate() {
    let mut failures = Vec::new();
    for query in REGRESSIONS {
        let lock = resolve_query(&format!("scenario=custom&{query}"));
        let claims = claims(&lock);
        assert!(!claims.is_empty(), "{query}");
        failures.extend((0..20).flat_map(|seed| counterexamples(&lock, &claims, seed)));
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn oracle_refutes_a_tolerance_that_is_slightly_too_high() {
    for query in
        ["service=redis&work=3", "work=20", "library=curator&work=300", "library=client-go"]
    {
        let lock = resolve_query(&format!("scenario=custom&{query}"));
        let pause = claims(&lock).pop().expect("the lock tolerates a pause");
        let inflated = Claim { tolerance: pause.tolerance * 21 / 20, ..pause };
        let found = (0..5).find_map(|seed| find_lost_lock(lock.setup(), inflated, seed));
        assert!(found.is_some_and(|run| loses_lock(&Trace::of(&run))), "{query}");
    }
}

#[test]
fn no_fault_within_a_tolerance_costs_a_realistic_lock() {
    assert_no_lock_is_lost(realistic_setups());
}

#[test]
fn no_fault_within_a_tolerance_costs_an_arbitrary_lock() {
    assert_no_lock_is_lost(any_setups());
}
