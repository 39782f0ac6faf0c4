//! The allowed ranges of the numeric parameters.

use std::ops::RangeInclusive;

use locksim_model::fault::Ppm;
use locksim_model::{ClientId, Duration, Extent, Fault, Start, Time};

/// 48 hours, in milliseconds.
const MAX_MILLIS: u64 = 48 * 3_600_000;

const fn millis(min: u64, max: u64) -> RangeInclusive<Duration> {
    RangeInclusive::new(Duration::from_millis(min), Duration::from_millis(max))
}

/// The allowed range of the lease duration that clients request.
pub const LEASE: RangeInclusive<Duration> = millis(500, MAX_MILLIS);
/// The allowed range of `pause`, the duration of the scenario's fault.
pub const PAUSE: RangeInclusive<Duration> = millis(0, MAX_MILLIS);
/// The allowed range of the work duration.
pub const WORK: RangeInclusive<Duration> = millis(0, MAX_MILLIS);
/// The allowed range of both the message latency and its jitter.
pub const LATENCY: RangeInclusive<Duration> = millis(0, 5_000);
/// The allowed range of a client's start time, which is when it first requests the lock.
pub const START: RangeInclusive<Duration> = millis(0, MAX_MILLIS);
/// The allowed range of ZooKeeper's `tickTime`.
pub const TICK: RangeInclusive<Duration> = millis(100, 10_000);
/// The allowed range of the lock-delay. Chubby (section 2.4 of the paper) and Consul allow up to
/// one minute.
pub const LOCK_DELAY: RangeInclusive<Duration> = millis(0, 60_000);
/// The allowed range of the time for which a Consul client retries its watch.
pub const WATCH_RETRY: RangeInclusive<Duration> = millis(0, MAX_MILLIS);
/// The allowed range of the time for which a request may go unanswered.
pub const REQUEST_TIMEOUT: RangeInclusive<Duration> = millis(100, MAX_MILLIS);
/// The allowed range of the time for which a silent connection stays in use.
pub const SILENCE_TIMEOUT: RangeInclusive<Duration> = millis(0, MAX_MILLIS);
/// The allowed range of the longest backoff before a new connection.
pub const RECONNECT: RangeInclusive<Duration> = millis(100, 3_600_000);
/// The allowed numbers of times that a client resends a request.
pub const REQUEST_RETRIES: RangeInclusive<u32> = 0..=20;
/// The allowed range of the replication lag.
pub const LAG: RangeInclusive<Duration> = millis(0, 60_000);
/// The allowed range of a clock's slew rate. chrony slews at up to 83,333 ppm (`maxslewrate` in
/// `chrony.conf(5)`).
pub const SLEW: RangeInclusive<Ppm> = RangeInclusive::new(Ppm::new(1), Ppm::new(83_333));
/// The allowed range of the delay between attempts to acquire the lock.
pub const RETRY: RangeInclusive<Duration> = millis(50, 60_000);
/// The allowed range of a client's attempt limit. The model simulates every attempt.
pub const TRIES: RangeInclusive<u32> = 1..=5_000;
/// The allowed range of the time limit for acquiring the lock. The model simulates every attempt.
pub const MAX_WAIT: RangeInclusive<Duration> = millis(0, 600_000);
/// The allowed number of clients.
pub const CLIENTS: RangeInclusive<u8> = 2..=ClientId::MAX as u8;
/// The allowed numbers of Redlock servers. They are odd so that there are no ties.
pub const NODES: [u8; 4] = [1, 3, 5, 7];
/// The latest time at which a fault can start.
pub const MAX_FAULT_START: Time = Time::from_micros(MAX_MILLIS * 1_000);
/// The allowed range of a fault's duration.
pub const FAULT: RangeInclusive<Duration> = millis(0, MAX_MILLIS);
/// The allowed size of a clock jump: up to ten days.
pub const JUMP: RangeInclusive<Duration> = millis(0, 864_000_000);
/// The allowed range of the time between two scheduled runs of a job.
pub const EVERY: RangeInclusive<Duration> = millis(1_000, MAX_MILLIS);
/// The allowed range of the minimum time for which a client holds the lock.
pub const HOLD: RangeInclusive<Duration> = millis(0, MAX_MILLIS);
/// The allowed range of both the renewal interval and the renewal deadline.
pub const RENEWAL: RangeInclusive<Duration> = millis(100, MAX_MILLIS);
/// The allowed range of the keepalive timeout, after which a server drops an unresponsive host.
pub const KEEPALIVE: RangeInclusive<Duration> = millis(1_000, MAX_MILLIS);
/// The allowed range of a timeout in a server's configuration, for which zero has a meaning.
pub const SERVER_TIMEOUT: RangeInclusive<Duration> = millis(0, MAX_MILLIS);
/// The allowed numbers of scheduled jobs in an application, and of threads that run them.
pub const JOBS: RangeInclusive<u32> = 1..=10_000;

/// Returns whether a fault's start time and its duration (or the size of its clock jump) are in
/// range.
pub fn is_fault_in_range(fault: &Fault) -> bool {
    let range = if let Extent::By(_) = fault.extent { JUMP } else { FAULT };
    is_start_in_range(fault.start)
        && fault.extent.amount().is_none_or(|amount| range.contains(&amount))
}

/// Returns whether a fault's start time, or its offset from a point in a client's job, is in range.
pub fn is_start_in_range(start: Start) -> bool {
    match start {
        Start::At(at) => at <= MAX_FAULT_START,
        Start::After { offset, .. } => Time::ZERO + offset <= MAX_FAULT_START,
    }
}
