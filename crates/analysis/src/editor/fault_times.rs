//! When each fault of a run begins and ends.

use locksim_model::{
    Duration, Event, Extent, Fault, FaultKind, FaultList, Node, Observer, Time, World,
};
use locksim_params::{Params, ranges};

/// A run and its faults.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FaultTimes {
    params: Params,
    /// The faults, and when each of them begins, if it does.
    faults: Vec<(Fault, Option<Time>)>,
    /// The faults that a reader can choose from.
    pub(super) offered: Vec<Fault>,
    /// How many faults the run may have.
    most: usize,
}

impl FaultTimes {
    /// Runs a link and notes when each of its faults begins.
    pub fn of(params: Params) -> FaultTimes {
        let faults = params.setup().faults;
        let mut look = FaultObserver { begins: vec![None; faults.len()] };
        let mut world = World::new(params.setup());
        while look.begins.contains(&None) && world.step(&mut look) {}
        let faults = faults.iter().copied().zip(look.begins).collect();
        FaultTimes { params, faults, offered: all_possible(&params), most: FaultList::MOST }
    }

    /// The same, but a reader can add only some kinds of faults, up to a number.
    #[must_use]
    pub fn limited(mut self, most: usize, allows: impl Fn(FaultKind) -> bool) -> FaultTimes {
        self.offered.retain(|fault| allows(fault.kind));
        FaultTimes { most, ..self }
    }

    /// The settings of the run.
    pub fn params(&self) -> &Params {
        &self.params
    }

    /// Its faults, as a custom run lists them.
    pub fn faults(&self) -> impl Iterator<Item = &Fault> {
        self.faults.iter().map(|(fault, _)| fault)
    }

    /// Its faults, and when each of them begins, if it does.
    pub fn begun(&self) -> impl Iterator<Item = &(Fault, Option<Time>)> {
        self.faults.iter()
    }

    /// The custom run with one more fault. `None`: the fault is not possible, or there is no room
    /// for it.
    pub fn with(&self, fault: Fault) -> Option<Params> {
        let params = self.params.as_custom();
        let fits =
            self.faults.len() < self.most && ranges::allow(&fault) && params.has_place_for(&fault);
        Some(Params { faults: params.faults.with(fault).filter(|_| fits)?, ..params })
    }

    /// The custom run without one of the faults.
    pub fn without(&self, place: usize) -> Params {
        let mut params = self.params.as_custom();
        params.faults = params.faults.filter_map(|index, fault| (index != place).then_some(fault));
        params
    }

    /// The custom run with one of the faults replaced.
    pub fn replaced(&self, place: usize, by: Fault) -> Params {
        let mut params = self.params.as_custom();
        params.faults =
            params.faults.filter_map(|index, fault| Some(if index == place { by } else { fault }));
        params
    }
}

/// Every fault of the table that can happen in a run, by its victim. Each is long enough to show an
/// effect.
fn all_possible(params: &Params) -> Vec<Fault> {
    let (second, setup) = (Duration::from_secs(1), params.setup());
    let mut faults = Vec::new();
    for &kind in FaultKind::ALL {
        for target in setup.targets(kind) {
            faults.extend(kind.rules().extents.iter().map(|&extent| {
                let amount = match extent {
                    Extent::By(_) => params.profile().finite_lease() + second,
                    _ => params.pause.max(second),
                };
                Fault::new(kind, target, extent.with_amount(amount))
            }));
        }
    }
    // Clients come first. A press on a server's lane adds its first fault, which needs no length.
    faults.sort_by_key(|fault| {
        let victim = fault.target.victim();
        (matches!(victim, Node::Server(_)), victim, fault.extent != Extent::Instant)
    });
    faults
}

/// Notes when each fault of a run begins.
struct FaultObserver {
    begins: Vec<Option<Time>>,
}

impl Observer for FaultObserver {
    fn observe(&mut self, _: Event) {}

    fn fault_begins(&mut self, number: usize, at: Time) {
        if let Some(begins) = self.begins.get_mut(number) {
            *begins = Some(at);
        }
    }
}
