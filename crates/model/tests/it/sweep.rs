//! The samples that the everyday tests draw from their lists of inputs.

use locksim_test_support::{resolve_query, sweep};

#[test]
fn sample_has_every_protocol_and_workload_of_its_list() {
    // Every fourth entry is an update with a session.
    let queries = [
        "service=etcd",
        "service=redis",
        "service=kubernetes",
        "service=postgres",
        "service=chubby",
        "workload=cron",
        "workload=leader",
    ];
    let mut sample: Vec<_> = sweep::subsample(queries, |query| resolve_query(query)).collect();
    sample.sort_by_key(|query| queries.iter().position(|listed| listed == query));
    assert_eq!(sample, queries);
}
