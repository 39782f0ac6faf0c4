//! Time to compute the limits of a lock: `cargo bench --bench limits`.

use divan::Bencher;
use locksim_model::limits::Limits;
use locksim_params::Query;
use locksim_test_support::{extreme_setups, sample};

fn main() {
    divan::main();
}

#[divan::bench(sample_count = 11, args = [
    "",
    "work=300",
    "workload=leader&lease=10",
    "workload=leader&lease=40h",
    "service=zookeeper&work=300",
    "service=redis&work=40&lease=60",
    "service=redis&work=300&renew=on",
    "service=redlock&work=300&renew=on",
    "service=zookeeper&lease=1&work=1h&workload=leader&interval=48h",
    "service=zookeeper&lease=48h&workload=leader&deadline=48h",
])]
fn limits(bencher: Bencher, query: &str) {
    let setup = *Query::parse(query).0.run().setup();
    bencher.bench(|| Limits::of(divan::black_box(&setup)));
}

/// Each sample is another query, with durations from their whole ranges. The slowest must take less
/// than 2 s.
#[divan::bench(sample_count = 1_000, sample_size = 1)]
fn random_query(bencher: Bencher) {
    let mut setups = sample(extreme_setups()).map(|params| *params.resolve().setup());
    bencher
        .with_inputs(|| setups.next().expect("a sample has no end"))
        .bench_local_refs(|setup| Limits::of(setup));
}
