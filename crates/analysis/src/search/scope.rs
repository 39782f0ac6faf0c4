//! Which faults a search can add to a run, and for how long.

use locksim_model::{Duration, Extent, Fault, FaultList, Trial};
use locksim_params::{Bounds, Kinds, Params, Restart, Scenario, ranges};

/// The run that a search adds faults to. It keeps the faults of a custom run, but not those of any
/// other scenario.
pub fn base(params: &Params) -> Params {
    let own = params.scenario == Scenario::Custom;
    let faults = if own { params.faults } else { FaultList::default() };
    Params { faults, ..params.as_custom() }.checked().unwrap_or(*params)
}

/// Some bounds, fitted to the runs of a link.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Scope {
    params: Params,
    base: Params,
    bounds: Bounds,
}

/// Why no fault can be added to a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Obstacle {
    /// The run has as many faults as it can have.
    NoRoom,
    /// None of the chosen kinds can happen to this service.
    NoKind,
}

impl Scope {
    /// Fits bounds to the runs of a link.
    pub fn new(params: &Params, bounds: Bounds) -> Scope {
        let base = base(params);
        let most = bounds.max_faults.min(room(&base));
        let kinds = bounds.kinds.both(Kinds::possible(&base));
        Scope { params: *params, base, bounds: Bounds { max_faults: most, kinds, ..bounds } }
    }

    /// The run that faults are added to.
    pub fn base(&self) -> &Params {
        &self.base
    }

    /// The bounds as far as they are possible: only kinds of faults that can happen and can matter,
    /// and only as many faults as the run has room for.
    pub fn bounds(&self) -> Bounds {
        self.bounds
    }

    /// Whether the link's scenario has faults that are left out.
    pub fn leaves_faults_out(&self) -> bool {
        self.base.setup().faults.is_empty() && !self.params.setup().faults.is_empty()
    }

    /// Why none of the faults that are asked for can be added, if none can.
    pub fn why_nothing(&self) -> Option<Obstacle> {
        if room(&self.base) == 0 {
            Some(Obstacle::NoRoom)
        } else if self.bounds.max_faults > 0 && self.bounds.kinds == Kinds::NONE {
            Some(Obstacle::NoKind)
        } else {
            None
        }
    }

    /// How long a pause, a cut or a delay lasts at the most, in whole seconds: long enough for
    /// another client to get the lock meanwhile and to write, twice over.
    ///
    /// That is twice the lease, the work, the time that the service takes to end a lease and to
    /// hand the lock over, and a few messages. On top of that comes, once, what else the others may
    /// wait for: their start and the faults of a list. It is as long as any fault that is left out,
    /// but not longer than a fault can be.
    pub fn longest(&self) -> Duration {
        let (params, setup) = (&self.base, self.base.setup());
        let work = setup.clients.iter().map(|client| client.work).max().unwrap_or_default();
        // The next scheduled job comes a period later, and a holder may try for a whole deadline.
        let period = if params.workload.is_scheduled() { params.every } else { Duration::ZERO };
        let patience = period + params.hold + params.deadline.unwrap_or_default();
        let service = setup.handover();
        let messages = (params.latency + params.jitter) * 5;
        let starts = || setup.client_ids().map(|client| params.starts.of(client));
        let first = starts().min().unwrap_or_default();
        let span = starts().max().unwrap_or_default().since(first);
        let own = setup.faults.iter().fold(span, |sum, fault| sum + fault.length());
        let left_out = self.params.setup().faults.iter().map(|fault| fault.length()).max();
        ((params.profile().finite_lease() + patience + work + service + messages) * 2 + own)
            .max(left_out.unwrap_or_default())
            .round_up(Duration::from_secs(1))
            .min(*ranges::FAULT.end())
    }

    /// How far a clock is set forward: by half the lease, or by a second more than the lease.
    pub fn jumps(&self) -> [Duration; 2] {
        let lease = self.base.profile().finite_lease();
        [lease / 2, lease + Duration::from_secs(1)]
    }

    /// How long a server is down: for 0.1 s, or for a second more than the lease. Servers that come
    /// back only after a lease are always down for the longer time.
    pub fn downs(&self) -> Vec<Duration> {
        let params = &self.base;
        let after_a_lease = params.after_a_lease();
        match params.restart {
            Restart::Delayed => vec![after_a_lease],
            Restart::Prompt => vec![Duration::from_millis(100), after_a_lease],
        }
    }

    /// Everything that can begin, in the order in which it is tried. What lasts for a while lasts
    /// as long as it can.
    pub fn faults(&self) -> Vec<Fault> {
        let (mut faults, setup) = (Vec::new(), self.base.setup());
        for kind in self.bounds.kinds.iter() {
            let extents: Vec<Extent> =
                kind.rules().trials.iter().flat_map(|&it| self.extents(it)).collect();
            for target in setup.tried_targets(kind) {
                faults.extend(extents.iter().map(|&extent| Fault::new(kind, target, extent)));
            }
        }
        faults
    }

    /// The extents with which a fault begins in a trial.
    pub fn extents(&self, trial: Trial) -> Vec<Extent> {
        match trial {
            Trial::AnyLength => vec![Extent::For(self.longest())],
            Trial::Downtimes => self.downs().into_iter().map(Extent::For).collect(),
            Trial::ClockSteps => self.jumps().map(Extent::By).into(),
            Trial::Only(extent) => vec![extent],
        }
    }
}

/// How many faults can be added to a run.
fn room(base: &Params) -> u8 {
    (FaultList::MOST - base.faults.len()) as u8
}
