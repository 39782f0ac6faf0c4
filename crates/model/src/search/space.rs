//! Which faults a search can add to a run, and for how long.

use super::bounds::{Bounds, FaultKinds};
use crate::fault::table::SearchExtent;
use crate::fault::{Extent, Fault, FaultList};
use crate::setup::Setup;
use crate::time::Duration;

/// All fault schedules that a search tries: its bounds, fitted to a setup.
///
/// - A fault can begin before any step of the run. Some faults of a client can also begin between its
///   decision to write and its write.
/// - A pause or a partition ends at any later step, after [`max_duration`](Self::max_duration) at the
///   latest. A partition can also last until the run ends. A delayed write arrives at any later step
///   within the same time. Other messages are not delayed, but can be lost.
/// - A server's clock jumps forward, or a client's clock backward, by one of the
///   [`clock_jumps`](Self::clock_jumps). A server is down for one of the
///   [`downtimes`](Self::downtimes). A deposed primary lives on until the run ends.
/// - Random values come from the seed of the setup, and no other seed is tried.
/// - Two faults of one kind and with one target do not overlap.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SearchSpace {
    base: Setup,
    bounds: Bounds,
    /// A duration that faults can reach even if the setup gives no reason for it.
    covered_duration: Duration,
    horizon: Duration,
}

/// Why no fault can be added to a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SearchObstacle {
    /// The run already has [`FaultList::MAX`] faults.
    FaultListFull,
    /// None of the chosen kinds can happen to this service.
    NoApplicableKind,
}

impl SearchSpace {
    /// Returns the schedules that add faults within `bounds` to those of `base`.
    pub fn new(base: Setup, bounds: Bounds) -> SearchSpace {
        SearchSpace { base, bounds, covered_duration: Duration::ZERO, horizon: Duration::FOREVER }
    }

    /// Returns the space in which [`max_duration`](Self::max_duration) is at least `duration`.
    #[must_use]
    pub fn covering(self, duration: Duration) -> SearchSpace {
        SearchSpace { covered_duration: duration, ..self }
    }

    /// Returns the space in which no added fault begins later than `horizon` into the run, or lasts
    /// for a longer finite time. By default there is no such limit.
    #[must_use]
    pub fn with_horizon(self, horizon: Duration) -> SearchSpace {
        SearchSpace { horizon, ..self }
    }

    /// Returns the run to which faults are added.
    pub fn base(&self) -> &Setup {
        &self.base
    }

    /// Returns the limit that [`with_horizon`](Self::with_horizon) has set, or [`Duration::FOREVER`].
    pub fn horizon(&self) -> Duration {
        self.horizon
    }

    /// Returns how many faults were requested, whether the run has room for them or not.
    pub(super) fn requested_faults(&self) -> u8 {
        self.bounds.max_faults
    }

    /// Returns the effective bounds: only kinds of faults that can happen and can matter, and only as
    /// many faults as the run has room for.
    pub fn bounds(&self) -> Bounds {
        Bounds {
            max_faults: self
                .bounds
                .max_faults
                .min(self.remaining_capacity())
                .min(Bounds::MAX_FAULTS),
            kinds: self.bounds.kinds.intersection(FaultKinds::applicable_to(&self.base)),
            ..self.bounds
        }
    }

    fn remaining_capacity(&self) -> u8 {
        (FaultList::MAX - self.base.faults.len()) as u8
    }

    /// Returns why none of the requested faults can be added, if none can.
    pub fn obstacle(&self) -> Option<SearchObstacle> {
        let Bounds { max_faults, kinds, .. } = self.bounds();
        if self.remaining_capacity() == 0 {
            Some(SearchObstacle::FaultListFull)
        } else {
            (max_faults > 0 && kinds == FaultKinds::NONE)
                .then_some(SearchObstacle::NoApplicableKind)
        }
    }

    /// Returns how long a pause, a partition or a delay lasts at most, in whole seconds: long enough
    /// for another client to acquire the lock and to write in the meantime, twice over.
    ///
    /// That is twice the sum of the lease, the work, the service's handover and a few messages. Added to
    /// it, once, is whatever else the others may wait for: their start and the setup's own faults.
    pub fn max_duration(&self) -> Duration {
        let setup = &self.base;
        // The next scheduled job comes a period later, and a holder may retry for a whole deadline.
        let patience = setup.workload.period().unwrap_or_default()
            + setup.workload.min_hold()
            + setup.deadline.unwrap_or_default();
        let tenure = setup.profile().finite_lease()
            + patience
            + setup.max_work_duration()
            + setup.handover_delay()
            + setup.max_latency() * 5;
        let span = setup.last_start().since(setup.first_start());
        let own = setup
            .faults
            .iter()
            .filter_map(|it| it.duration().finite())
            .fold(span, |sum, it| sum + it);
        (tenure * 2 + own)
            .max(self.covered_duration)
            .round_up(Duration::from_secs(1))
            .min(self.horizon)
    }

    /// Returns how far a clock jumps: by half the lease, or by a second more than the lease.
    pub fn clock_jumps(&self) -> [Duration; 2] {
        let lease = self.base.profile().finite_lease();
        [lease / 2, lease + Duration::from_secs(1)]
    }

    /// Returns how long a server is down: for 0.1 s, or for a second more than the lease. With a
    /// [`Setup::restart_delay`], it is always down for that time.
    pub fn downtimes(&self) -> Vec<Duration> {
        let after_a_lease = self.base.profile().finite_lease() + Duration::from_secs(1);
        match self.base.restart_delay {
            Duration::ZERO => vec![Duration::from_millis(100), after_a_lease.min(self.horizon)],
            delay => vec![delay],
        }
    }

    /// Returns every fault that can begin, in the order in which they are tried. A fault of variable
    /// duration has its longest one.
    pub fn faults(&self) -> Vec<Fault> {
        let mut faults = Vec::new();
        for kind in self.bounds().kinds.iter() {
            let extents: Vec<Extent> =
                kind.rules().search_extents.iter().flat_map(|&it| self.extents(it)).collect();
            for target in self.base.search_targets(kind) {
                faults.extend(extents.iter().map(|&extent| Fault::new(kind, target, extent)));
            }
        }
        faults
    }

    /// Returns the extents with which a fault begins in `trial`.
    pub fn extents(&self, trial: SearchExtent) -> Vec<Extent> {
        match trial {
            SearchExtent::AnyDuration => vec![Extent::For(self.max_duration())],
            SearchExtent::Downtimes => self.downtimes().into_iter().map(Extent::For).collect(),
            SearchExtent::ClockJumps => self.clock_jumps().map(Extent::By).into(),
            SearchExtent::Fixed(extent) => vec![extent],
        }
    }
}
