//! Worst-case limits of a lock: its pause tolerance, outage tolerance and failover time, and
//! whether a single fault can lose data.
//!
//! [`Setup::limits`] computes all of these, and the free functions in this module compute one each.
//! Every result includes a *witness*: a [`Setup`] that demonstrates the result when run. A witness
//! uses worst-case timing, so its start times, latency and backoff can differ from yours. Its holder
//! is client A, which may have waited in the queue behind client B. If both are leaders, the witness
//! then shuts B down, which does not count as a fault.
//!
//! All limits assume a single fault at the worst possible time, and that each client acquires the
//! lock once. They ignore the setup's faults and start times, and add a second client if the setup
//! has only one. Client A may behave differently from the other clients, which are assumed to
//! behave like client B.
//!
//! A tolerance ends just below the shortest fault that costs the holder its lock, at any start time
//! and any phase of the service's scans. [`ToleranceSearch`] says how that fault is found, and what
//! the search does not try.
//!
//! A limit is unknown if its search runs out of steps, or if chance decides the worst case.

mod failover;
mod limit;
mod loss;
mod margin;
mod overlap;
mod timing;
mod tolerance;
mod worst_case;

pub use failover::failover_time;
pub use limit::{Limit, LimitValue};
pub use loss::DataLoss;
pub use overlap::{leader_overlap, steps_down_in_time, unavoidable_overlap};
pub use timing::{
    acquire_timeout, max_work, min_hold_ends_before_next_run, runs_once, skew_tolerance, with_skew,
};
pub use tolerance::{Disruption, Injection, ToleranceSearch, outage_tolerance, pause_tolerance};

use crate::fault::OutageMode;
use crate::setup::{Setup, SetupError};
use crate::time::Duration;

/// The worst-case limits of a lock.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Limits {
    /// The lease that the service grants. It is [`Duration::FOREVER`] if the lock never expires.
    pub lease: Duration,
    /// The pause tolerance: the longest process pause during which the holder keeps the lock, in whole
    /// milliseconds.
    pub pause: Limit,
    /// The outage tolerance for each [distinct](Setup::distinct_outage) outage mode, in whole
    /// milliseconds.
    pub outages: Vec<OutageLimit>,
    /// The failover time: the longest time from the holder's crash until the next client acquires
    /// the lock.
    pub failover: Limit,
    /// Whether a single fault can lose data.
    pub loss: DataLoss,
}

/// The outage tolerance of a lock for one outage mode.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct OutageLimit {
    /// The effect of the outage on requests and locks.
    pub mode: OutageMode,
    /// The longest outage in this mode during which the holder keeps the lock.
    pub limit: Limit,
}

impl Setup {
    /// Computes the worst-case limits of the lock, ignoring the setup's faults. This takes thousands
    /// of runs, which is usually a few milliseconds in a release build.
    ///
    /// ```
    /// use locksim_model::{Duration, Service, ServiceKind, Setup};
    ///
    /// let redis = Setup::new(Service::new(ServiceKind::Redis, Duration::from_secs(10)));
    /// let limits = redis.with_work(Duration::from_secs(4)).limits()?;
    /// assert!(limits.tolerates_pause(Duration::from_secs(5)));
    /// assert!(!limits.tolerates_pause(Duration::from_secs(6)));
    /// # Ok::<(), locksim_model::SetupError>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails if the setup is [invalid](Self::validate).
    pub fn limits(&self) -> Result<Limits, SetupError> {
        self.validate().map(|()| Limits::of(self))
    }
}

impl OutageLimit {
    /// Computes the tolerance of `lock` for each [distinct](Setup::distinct_outage) outage mode.
    pub fn all(lock: &Setup) -> Vec<OutageLimit> {
        let modes =
            OutageMode::ALL.iter().copied().filter(|mode| lock.distinct_outage(*mode) == *mode);
        modes.map(|mode| OutageLimit { mode, limit: outage_tolerance(lock, mode) }).collect()
    }
}

impl Limits {
    /// Computes the limits of a setup that is known to be valid, like [`Setup::limits`].
    pub fn of(setup: &Setup) -> Limits {
        let lock = worst_case::baseline(setup);
        Limits {
            lease: lock.granted_lease(),
            pause: pause_tolerance(&lock),
            outages: OutageLimit::all(&lock),
            failover: failover_time(&lock),
            loss: DataLoss::of(setup),
        }
    }

    /// Returns the outage mode with the lowest tolerance, or the first such mode in a tie. An unknown
    /// tolerance counts as the lowest, unless another mode has none at all.
    pub fn worst_outage(&self) -> OutageLimit {
        let limit = Limit { duration: LimitValue::Unknown, ..self.pause };
        let worst = self.outages.iter().copied().min_by_key(|outage| {
            let tolerance = outage.limit.duration;
            let is_none =
                matches!(tolerance, LimitValue::Impossible | LimitValue::Finite(Duration::ZERO));
            (!is_none, tolerance)
        });
        worst.unwrap_or(OutageLimit { mode: OutageMode::Hang, limit })
    }

    /// Returns the tolerance for one outage mode, or for the [one](Setup::distinct_outage) that does the
    /// same to this lock.
    pub fn outage(&self, mode: OutageMode) -> Limit {
        let mode = self.pause.witness.distinct_outage(mode);
        let outage = self.outages.iter().copied().find(|outage| outage.mode == mode);
        outage.unwrap_or_else(|| self.worst_outage()).limit
    }

    /// Returns whether a process pause of this duration is within the pause tolerance.
    pub fn tolerates_pause(&self, pause: Duration) -> bool {
        self.pause.duration.covers(pause)
    }
}
