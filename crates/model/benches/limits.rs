//! Time to compute the limits of a lock: `cargo bench --bench limits`.

use divan::Bencher;
use locksim_model::limits::Limits;
use locksim_params::Query;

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
])]
fn limits(bencher: Bencher, query: &str) {
    let setup = *Query::parse(query).0.run().setup();
    bencher.bench(|| Limits::of(divan::black_box(&setup)));
}
