//! Worst-case limits of a lock: the pause and the outage that it tolerates, its failover time, and
//! whether one fault can lose data.
//!
//! [`Limits::of`] computes all of these, and the functions of this module compute one each. Every
//! answer comes with a *witness*: a [`Setup`] that shows it when it is run. A witness has the
//! worst timing, so its start times, latency and seed can differ from yours. Its holder is client A,
//! which may have waited in the queue behind B.
//!
//! All limits assume one fault at its worst moment, and that each client acquires the lock once.
//! They ignore the faults and the start times of the setup, and add a second client if it has only one.
//! Client A may behave differently from the others, which are taken to behave like client B.

mod failover;
mod limit;
mod loss;
mod margin;
mod overlap;
mod timing;
mod tolerance;
mod worst_case;

pub use failover::failover_time;
pub use limit::{Limit, NoLimit, covers, last_passing};
pub use loss::DataLoss;
pub use overlap::{leader_overlap, steps_down_in_time, unavoidable_overlap};
pub use timing::{
    acquire_timeout, hold_ends_in_period, max_work, runs_once, skew_tolerance, with_skew,
};
pub use tolerance::{Disruption, Injection, ToleranceSearch, outage_tolerance, pause_tolerance};
pub use worst_case::has_too_many_renewals;

use crate::fault::OutageMode;
use crate::setup::Setup;
use crate::time::Duration;

/// The worst-case limits of a lock.
#[derive(Clone, PartialEq, Debug)]
pub struct Limits {
    /// The lease that the service grants. It is [`Duration::FOREVER`] if the lock never expires.
    pub lease: Duration,
    /// The longest process pause during which a holder always keeps the lock, in whole milliseconds.
    pub pause: Limit,
    /// For each form of outage that the service can have, the longest during which a holder always
    /// keeps the lock, in whole milliseconds.
    pub outages: Vec<OutageLimit>,
    /// The longest time from the holder's crash until the next client acquires the lock.
    pub failover: Limit,
    /// Whether one fault can lose data.
    pub loss: DataLoss,
}

/// The outage tolerance of a lock for one form of outage.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct OutageLimit {
    /// What the outage does to requests and to locks.
    pub mode: OutageMode,
    /// The longest such outage during which a holder always keeps the lock.
    pub limit: Limit,
}

impl Limits {
    /// Computes the limits of the lock in `setup`, whose own faults are ignored.
    ///
    /// This takes thousands of runs, which is usually a few milliseconds in a release build.
    pub fn of(setup: &Setup) -> Limits {
        let lock = worst_case::baseline(setup);
        let is_known = !has_too_many_renewals(&lock);
        let known = |limit: &dyn Fn() -> Limit| match is_known {
            true => limit(),
            false => Limit { duration: Err(NoLimit::Unknown), witness: lock },
        };
        Limits {
            lease: lock.granted_lease(),
            pause: known(&|| pause_tolerance(&lock)),
            outages: OutageMode::supported_by(&lock.profile())
                .map(|mode| OutageLimit { mode, limit: known(&|| outage_tolerance(&lock, mode)) })
                .collect(),
            failover: known(&|| failover_time(&lock)),
            loss: DataLoss::of(setup),
        }
    }

    /// Returns the form of outage that the lock tolerates least, the first of equally bad ones.
    pub fn worst_outage(&self) -> OutageLimit {
        let limit = Limit { duration: Err(NoLimit::Unknown), ..self.pause };
        let worst = self.outages.iter().copied().min_by_key(|it| it.limit.rank());
        worst.unwrap_or(OutageLimit { mode: OutageMode::Hang, limit })
    }

    /// Returns the tolerance for one form of outage. To a service that persists its locks, a restart
    /// is an outage in which requests are refused.
    pub fn outage(&self, form: OutageMode) -> Limit {
        let of = |form| self.outages.iter().find(|it| it.mode == form).copied();
        of(form).or(of(OutageMode::Refuse)).unwrap_or_else(|| self.worst_outage()).limit
    }

    /// Returns whether a holder always keeps the lock during a process pause of this duration.
    pub fn tolerates_pause(&self, pause: Duration) -> bool {
        covers(self.pause.duration, pause)
    }
}
