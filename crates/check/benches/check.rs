//! Measures how long the checker takes to produce a report: `cargo bench --bench check`.

use divan::Bencher;
use locksim_check::adviser::advise;
use locksim_check::query::CheckQuery;
use locksim_check::text::Report;

fn main() {
    divan::main();
}

#[divan::bench(sample_count = 11, args = [
    "library=redisson&renew=off&lease=10&work=25&protects=effect",
    "library=redisson&work=40&pause=12&protects=work",
    "library=laravel&every=5m&work=40&protects=work",
    "library=shedlock&every=24h&work=20m&protects=work",
    "library=redis-py&work=40&protects=work",
    "library=curator&work=40&pause=30&protects=work",
    "library=client-go&outage=60&protects=work",
    "library=client-go&outage=60&wait=60&protects=work",
    "library=client-go&lease=60&deadline=55&interval=10&protects=work",
    "library=patroni&outage=15&wait=60&protects=work",
    "service=postgres&work=1",
])]
fn report(bencher: Bencher, query: &str) {
    let query = CheckQuery::parse(query).0;
    bencher.bench(|| Report::of(&advise(divan::black_box(&query))));
}
