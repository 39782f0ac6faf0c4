//! The samples that the everyday tests draw from their lists of inputs.

use locksim_test_support::{resolve_query, sweep};

#[test]
fn sample_has_every_protocol_workload_and_storage_check_of_its_list() {
    // Taking every fourth entry would yield only updates on etcd and Chubby, which share a protocol.
    let needed = [
        "service=etcd",
        "service=redis",
        "service=kubernetes",
        "service=postgres",
        "service=chubby",
        "workload=cron",
        "workload=leader",
        "storage=conditional",
    ];
    let queries = [&needed[..], &["service=consul", "service=redlock"]].concat();
    let sample: Vec<_> = sweep::subsample(&queries, |query| resolve_query(query)).collect();
    assert!(needed.iter().all(|query| sample.contains(&query)), "{sample:?}");
    assert_eq!(sample.contains(&&"service=redlock"), sweep::is_full_sweep());
}
