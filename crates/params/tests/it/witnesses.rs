//! Tests that the example runs (witnesses) found by the limit computation and the fault search can
//! be converted back to URLs.

use locksim_model::limits::Limits;
use locksim_model::search::{Bounds, FaultKinds};
use locksim_model::{ClientId, Property, Setup, Start, Time};
use locksim_params::library::LibraryId;
use locksim_params::{Query, Resolved, ranges};
use locksim_test_support::{any_setups, long_setups, resolve_query, sample, start_search, sweep};

/// Returns the default run of every library, followed by random runs that vary every URL parameter.
fn runs(count: usize) -> impl Iterator<Item = Resolved> {
    let libraries = LibraryId::ALL.iter().map(|library| library.default_params());
    libraries
        .chain(sample(any_setups()).take(sweep::input_count(count)))
        .map(|params| params.resolve())
        .chain(
            [
                "library=redis-py&scenario=custom&lease=3&pause=1.25&work=1.5&client-a=renews",
                "library=redis-py&workload=cron&scenario=custom&lease=0.684&renew=work&work=2.5&every=1.25\
                 &schedule=fixed-rate&hold=2.983&interval=2.761&jitter=38.566&client-a=checks",
                "library=curator&workload=leader&scenario=check-pause&lease=6",
                "library=patroni&scenario=check-pause",
                "library=patroni&workload=cron&scenario=custom&lease=2.5&pause=0.75&renew=off&check=on&work=2.25\
                 &every=2.187&hold=1.25&interval=1.1&deadline=3&unlock=early&client-a=renews",
            ]
            .map(resolve_query),
        )
}

/// Returns whether `witness` has a value that is out of range for its URL parameter.
fn has_out_of_range_value(witness: &Setup) -> bool {
    let (a, b) = (witness.clients[ClientId::A], witness.clients[ClientId::B]);
    let has_fault_out_of_range = witness.faults.iter().any(|fault| {
        let start = match fault.start {
            Start::At(at) => at.since(Time::ZERO),
            Start::After { offset, .. } => offset,
        };
        start.max(fault.extent.amount().unwrap_or_default()) > *ranges::FAULT.end()
    });
    has_fault_out_of_range
        || !ranges::LATENCY.contains(&witness.latency)
        || !ranges::START.contains(&witness.last_start().since(Time::ZERO))
        || !ranges::WORK.contains(&b.work)
        || a.work != b.work && !ranges::PAUSE.contains(&a.work)
}

/// Asserts that `witness` has a minimal URL that reproduces it exactly, unless one of its values is
/// out of range. Returns whether it has a URL.
fn assert_reproduced(run: &Resolved, witness: &Setup) -> bool {
    let Some(url) = run.query_for(witness) else {
        assert!(
            has_out_of_range_value(witness),
            "{} has a witness without a URL: {witness:?}",
            run.print()
        );
        return false;
    };
    let (query, notices) = Query::parse(&url);
    assert_eq!(notices, [], "{url}");
    assert_eq!(query.run().setup(), witness, "{url}");

    let pairs: Vec<&str> = url.split('&').collect();
    for (index, pair) in pairs.iter().enumerate() {
        if ["service=", "scenario=", "library="].iter().any(|key| pair.starts_with(key)) {
            continue;
        }
        let shorter = [&pairs[..index], &pairs[index + 1..]].concat().join("&");
        assert_ne!(Query::parse(&shorter).0.run().setup(), witness, "{url} does not need {pair}");
    }
    true
}

#[test]
fn witness_of_each_limit_has_minimal_url_if_its_values_are_in_range() {
    // With several servers and a lease of several hours, computing a leader's limits can take a
    // minute. Use long durations only with a single server.
    let long = sample(long_setups()).take(sweep::input_count(30)).map(|params| params.resolve());
    let long = long.filter(|run| run.setup().servers() == 1);
    let (mut total, mut reproduced) = (0, 0);
    for run in runs(2_000).chain(long) {
        let Limits { pause, outages, failover, loss, .. } = Limits::of(run.setup());
        let limits = [pause, failover].into_iter().chain(outages.iter().map(|it| it.limit));
        for witness in limits.map(|limit| limit.witness).chain(loss.witness()) {
            total += 1;
            reproduced += usize::from(assert_reproduced(&run, &witness));
        }
    }
    assert!(reproduced * 10 > total * 8, "only {reproduced} of {total} witnesses have a URL");
}

#[test]
fn minimal_url_reproduces_each_counterexample() {
    let mut found = 0;
    for (run, &property) in runs(1_000).zip(Property::SEARCHABLE.iter().cycle()) {
        let bounds = Bounds { property, max_faults: 2, kinds: FaultKinds::ALL };
        let result = start_search(&run, bounds).with_budget(20_000).finish();
        if let Some(witness) = result.counterexample {
            assert!(assert_reproduced(&run, &witness), "{}: {witness:?}", run.print());
            found += 1;
        }
    }
    assert!(found > sweep::min_hits(150), "only {found} searches found a counterexample");
}
