//! Prints the pause tolerance and failover time of every lock service with a 15 s lease.

use locksim_model::limits::{Limit, LimitValue, Limits};
use locksim_model::{Duration, Service, ServiceKind, Setup};

fn main() {
    println!("{:<12}{:<18}failover time", "service", "pause tolerance");
    for &kind in ServiceKind::ALL {
        let service = Service::new(kind, Duration::from_secs(15));
        let limits = Limits::of(&Setup::new(service).with_work(Duration::from_secs(10)));
        let name = format!("{kind:?}");
        println!("{name:<12}{:<18}{}", describe(&limits.pause), describe(&limits.failover));
    }
}

fn describe(limit: &Limit) -> String {
    match limit.duration {
        LimitValue::Finite(duration) => format!("{duration} s"),
        reason => format!("{reason:?}"),
    }
}
