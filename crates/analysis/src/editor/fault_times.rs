//! When each fault of a run begins and ends.

use locksim_model::{
    Duration, Event, Extent, Fault, FaultKind, FaultList, Node, Observer, Time, World,
};
use locksim_params::{Resolved, ranges};

/// A run and its faults.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FaultTimes {
    run: Resolved,
    /// The faults, and when each of them begins, if it does.
    faults: Vec<(Fault, Option<Time>)>,
    /// The faults that a reader can choose from.
    pub(super) available: Vec<Fault>,
    /// How many faults the run may have.
    max_faults: usize,
}

impl FaultTimes {
    /// Runs a link and notes when each of its faults begins.
    pub fn of(run: &Resolved) -> FaultTimes {
        let faults = run.setup().faults;
        let mut look = FaultObserver { start_times: vec![None; faults.len()] };
        let mut world = World::new(*run.setup());
        while look.start_times.contains(&None) && world.step(&mut look) {}
        let faults = faults.iter().copied().zip(look.start_times).collect();
        FaultTimes {
            run: *run,
            faults,
            available: possible_faults(run),
            max_faults: FaultList::MAX,
        }
    }

    /// The same, but a reader can add only some kinds of faults, up to a number.
    #[must_use]
    pub fn with_limits(
        mut self,
        max_faults: usize,
        allows: impl Fn(FaultKind) -> bool,
    ) -> FaultTimes {
        self.available.retain(|fault| allows(fault.kind));
        FaultTimes { max_faults, ..self }
    }

    /// Returns the run whose faults these are.
    pub fn run(&self) -> &Resolved {
        &self.run
    }

    /// Its faults, as a custom run lists them.
    pub fn faults(&self) -> impl Iterator<Item = &Fault> {
        self.faults.iter().map(|(fault, _)| fault)
    }

    /// Its faults, and when each of them begins, if it does.
    pub fn faults_with_start_times(&self) -> impl Iterator<Item = &(Fault, Option<Time>)> {
        self.faults.iter()
    }

    /// The custom run with one more fault. `None`: the fault is not possible, or there is no room
    /// for it.
    pub fn with_fault(&self, fault: Fault) -> Option<Resolved> {
        let setup = self.run.setup();
        let fits = self.faults.len() < self.max_faults
            && ranges::is_fault_in_range(&fault)
            && setup.supports_fault(&fault);
        setup.faults.with(fault).filter(|_| fits).map(|faults| self.with_faults(faults))
    }

    /// Returns the custom run that has `faults` in place of its own.
    pub fn with_faults(&self, faults: FaultList) -> Resolved {
        self.run.to_custom().edit(|params| params.faults = faults)
    }

    /// The custom run without one of the faults.
    pub fn without_fault(&self, place: usize) -> Resolved {
        self.with_faults(
            self.run.setup().faults.filter_map(|index, fault| (index != place).then_some(fault)),
        )
    }

    /// The custom run with one of the faults replaced.
    pub fn with_fault_replaced(&self, place: usize, by: Fault) -> Resolved {
        self.with_faults(
            self.run
                .setup()
                .faults
                .filter_map(|index, fault| Some(if index == place { by } else { fault })),
        )
    }
}

/// Every fault of the table that can happen in a run, by its victim. Each is long enough to show an
/// effect.
fn possible_faults(run: &Resolved) -> Vec<Fault> {
    let (second, setup) = (Duration::from_secs(1), run.setup());
    let mut faults = Vec::new();
    for &kind in FaultKind::ALL {
        for target in setup.targets(kind) {
            faults.extend(kind.rules().extents.iter().map(|&extent| {
                let amount = match extent {
                    Extent::By(_) => setup.profile().finite_lease() + second,
                    _ => run.params().pause.max(second),
                };
                Fault::new(kind, target, extent.with_amount(amount))
            }));
        }
    }
    // Clients come first. A press on a server's lane adds its first fault, which needs no length.
    faults.sort_by_key(|fault| {
        let victim = fault.target.affected_node();
        (matches!(victim, Node::Server(_)), victim, fault.extent != Extent::Instant)
    });
    faults
}

/// Notes when each fault of a run begins.
struct FaultObserver {
    start_times: Vec<Option<Time>>,
}

impl Observer for FaultObserver {
    fn observe(&mut self, _: Event) {}

    fn on_fault_start(&mut self, number: usize, at: Time) {
        if let Some(begins) = self.start_times.get_mut(number) {
            *begins = Some(at);
        }
    }
}
