//! Searches for the smallest fault that causes a lost update under a Redis lock, with and without
//! conditional writes.

use locksim_model::search::{Bounds, Search};
use locksim_model::{Duration, Property, Service, ServiceKind, Setup, StorageCheck};

fn main() {
    let redis = Setup::new(Service::new(ServiceKind::Redis, Duration::from_secs(5)));
    for check in [StorageCheck::Unchecked, StorageCheck::Conditional] {
        let result =
            Search::new(Setup { check, ..redis }, Bounds::new(Property::LostUpdate)).finish();
        println!("{check:?}: {:?}, after {} runs", result.answer(), result.runs);
        for fault in result.counterexample.iter().flat_map(|setup| setup.faults.iter()) {
            println!("  {fault:?}");
        }
    }
}
