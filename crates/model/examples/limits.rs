//! Prints the pause tolerance and failover time of every service with a 15 s lease, in seconds.

use locksim_model::{Duration, Service, ServiceKind, Setup, SetupError};

fn main() -> Result<(), SetupError> {
    println!("{:<12}{:<18}failover time", "service", "pause tolerance");
    for &kind in ServiceKind::ALL {
        let service = Service::new(kind, Duration::from_secs(15));
        let limits = Setup::new(service).with_work(Duration::from_secs(10)).limits()?;
        let name = format!("{kind:?}");
        println!("{name:<12}{:<18}{}", limits.pause.duration, limits.failover.duration);
    }
    Ok(())
}
