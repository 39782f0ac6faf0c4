//! The lengths that can be set, with the range of each.

use std::ops::RangeInclusive;

use locksim_model::{ClientId, Duration, Extent, Fault, Ppm, Start, Time};

/// 48 hours, in milliseconds.
const MAX_MILLIS: u64 = 48 * 3_600_000;

const fn millis(least: u64, most: u64) -> RangeInclusive<Duration> {
    RangeInclusive::new(Duration::from_millis(least), Duration::from_millis(most))
}

/// The lease that clients ask for.
pub const LEASE: RangeInclusive<Duration> = millis(500, MAX_MILLIS);
/// The length of the scenario's fault.
pub const PAUSE: RangeInclusive<Duration> = millis(0, MAX_MILLIS);
/// The length of the work.
pub const WORK: RangeInclusive<Duration> = millis(0, MAX_MILLIS);
/// The latency, and the jitter on top of it.
pub const LATENCY: RangeInclusive<Duration> = millis(0, 5_000);
/// When a client asks for the lock, as the time since the run began.
pub const START: RangeInclusive<Duration> = millis(0, MAX_MILLIS);
/// ZooKeeper's tick.
pub const TICK: RangeInclusive<Duration> = millis(100, 10_000);
/// The lock-delay. Chubby (section 2.4 of the paper) and Consul allow up to one minute.
pub const LOCK_DELAY: RangeInclusive<Duration> = millis(0, 60_000);
/// How far a replica is behind.
pub const LAG: RangeInclusive<Duration> = millis(0, 60_000);
/// How much too fast a clock runs while it is slewed: chrony does up to 83,333 ppm
/// (`maxslewrate` in `chrony.conf(5)`).
pub const SLEW: RangeInclusive<Ppm> = RangeInclusive::new(Ppm::new(1), Ppm::new(83_333));
/// The delay before another try.
pub const RETRY: RangeInclusive<Duration> = millis(50, 10_000);
/// The number of tries, where it is limited. The model runs each of them.
pub const TRIES: RangeInclusive<u32> = 1..=5_000;
/// The number of clients.
pub const CLIENTS: RangeInclusive<u8> = 2..=ClientId::MAX as u8;
/// The numbers of servers that Redlock can have; odd, so that a majority is clear.
pub const NODES: [u8; 4] = [1, 3, 5, 7];
/// The latest start of a fault.
pub const MAX_FAULT_START: Time = Time::from_micros(MAX_MILLIS * 1_000);
/// The length of a fault.
pub const FAULT: RangeInclusive<Duration> = millis(0, MAX_MILLIS);
/// How far a clock can be set: up to ten days.
pub const JUMP: RangeInclusive<Duration> = millis(0, 864_000_000);
/// The period of a scheduled job.
pub const EVERY: RangeInclusive<Duration> = millis(1_000, MAX_MILLIS);
/// The minimum hold.
pub const HOLD: RangeInclusive<Duration> = millis(0, MAX_MILLIS);
/// The time between two renewals, and the deadline for one.
pub const RENEWAL: RangeInclusive<Duration> = millis(100, MAX_MILLIS);
/// How long a server keeps the connection of a host that does not answer.
pub const KEEPALIVE: RangeInclusive<Duration> = millis(1_000, MAX_MILLIS);

/// Whether the start and the extent of a fault are within their ranges.
pub fn is_fault_in_range(fault: &Fault) -> bool {
    let start = match fault.start {
        Start::At(at) => at,
        Start::After { offset, .. } => Time::ZERO + offset,
    };
    let range = if let Extent::By(_) = fault.extent { JUMP } else { FAULT };
    start <= MAX_FAULT_START && fault.extent.amount().is_none_or(|amount| range.contains(&amount))
}
