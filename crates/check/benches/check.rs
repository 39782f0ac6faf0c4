//! Measures how long the checker takes to produce a report: `cargo bench --bench check`.

use divan::Bencher;
use locksim_check::adviser::assess;
use locksim_check::query::CheckQuery;
use locksim_check::text::Report;

fn main() {
    divan::main();
}

#[divan::bench(sample_count = 5, args = [
    "library=patroni",
    "library=redisson&renew=off&lease=10&work=25&protects=effect",
    "library=redisson&work=40&pause=30&wait=10",
    "library=laravel&every=5m&work=40&wait=10m",
    "library=shedlock&lease=10m&every=24h&work=20m&skew=5",
    "library=node-redlock&lease=5&renew=on&work=60&pause=2&wait=15",
    "library=curator&work=40&pause=30",
    "library=client-go&outage=60",
    "library=client-go&outage=60&wait=60",
    "library=patroni&outage=15&wait=60",
    "library=patroni&outage=1h&wait=30m",
    "library=etcd&lease=6&work=50m&pause=90",
    "service=consul&workload=leader&lease=15&wait=20",
    "service=etcd&workload=leader&lease=60&pause=48h",
])]
fn report(bencher: Bencher, query: &str) {
    let query = CheckQuery::parse(query).0;
    bencher.bench(|| Report::of(&assess(divan::black_box(&query))));
}
