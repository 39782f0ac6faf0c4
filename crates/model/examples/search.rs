//! Searches for the smallest fault that causes a lost update under a Redis lock, with and without
//! conditional writes.

use locksim_model::search::Bounds;
use locksim_model::{Duration, Property, Service, ServiceKind, Setup, SetupError, StorageCheck};

fn main() -> Result<(), SetupError> {
    let redis = Setup::new(Service::new(ServiceKind::Redis, Duration::from_secs(5)));
    for check in [StorageCheck::Unchecked, StorageCheck::Conditional] {
        let result = Setup { check, ..redis }.search(Bounds::new(Property::LostUpdate))?.finish();
        println!("{check:?}: {:?}, after {} runs", result.answer(), result.runs);
        for fault in result.counterexample.iter().flat_map(|setup| setup.faults.iter()) {
            println!("  {fault:?}");
        }
    }
    Ok(())
}
