//! Determines when each fault of a run starts.

use crate::sort::CompactSort as _;
use locksim_model::engine::World;
use locksim_model::event::{Node, Observer};
use locksim_model::{Duration, Event, Extent, Fault, FaultKind, FaultList, Time};
use locksim_params::{Resolved, ranges};

/// The start time of each fault in a run, together with the faults that the user can add.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FaultTimes {
    run: Resolved,
    /// Each fault with its start time, or `None` if it never starts.
    faults: Vec<(Fault, Option<Time>)>,
    /// The faults that the user can choose from.
    pub(super) available: Vec<Fault>,
    /// The maximum number of faults in the run.
    max_faults: usize,
}

impl FaultTimes {
    /// Simulates a run and records when each of its faults starts.
    pub fn of(run: &Resolved) -> FaultTimes {
        let faults = run.setup().faults;
        let mut observer = FaultObserver { start_times: vec![None; faults.len()] };
        let mut world = World::new(run.setup());
        while observer.start_times.contains(&None) && world.step(&mut observer).is_continue() {}
        let faults = faults.iter().copied().zip(observer.start_times).collect();
        FaultTimes {
            run: *run,
            faults,
            available: possible_faults(run),
            max_faults: FaultList::MAX,
        }
    }

    /// Restricts the user to the fault kinds that `allows` accepts, and to `max_faults` faults in
    /// total. No client can restart, because the search that checks an exercise tries no restart.
    #[must_use]
    pub fn with_limits(
        mut self,
        max_faults: usize,
        allows: impl Fn(FaultKind) -> bool,
    ) -> FaultTimes {
        self.available.retain(|fault| allows(fault.kind) && !fault.restarts_client());
        FaultTimes { max_faults, ..self }
    }

    /// Returns the run that the faults belong to.
    pub fn run(&self) -> &Resolved {
        &self.run
    }

    /// Returns the faults in the order in which a custom run lists them.
    pub fn faults(&self) -> impl Iterator<Item = &Fault> {
        self.faults.iter().map(|(fault, _)| fault)
    }

    /// Returns each fault with its start time, or `None` if it never starts.
    pub fn faults_with_start_times(&self) -> impl Iterator<Item = &(Fault, Option<Time>)> {
        self.faults.iter()
    }

    /// Returns a custom run with `fault` added, or `None` if the fault is unsupported or out of
    /// range, or if the list is full.
    pub fn with_fault(&self, fault: Fault) -> Option<Resolved> {
        let setup = self.run.setup();
        let fits = self.faults.len() < self.max_faults
            && ranges::is_fault_in_range(&fault)
            && setup.supports_fault(&fault);
        if !fits {
            return None;
        }
        let faults = setup.faults.with(fault)?;
        Some(self.with_faults(faults))
    }

    /// Returns a custom run with the fault list replaced by `faults`.
    pub fn with_faults(&self, faults: FaultList) -> Resolved {
        self.run.to_custom().edit(|params| params.faults = faults)
    }

    /// Returns a custom run without the fault at `index`.
    pub fn without_fault(&self, index: usize) -> Resolved {
        self.with_faults(
            self.run
                .setup()
                .faults
                .filter_map(|i, fault| if i == index { None } else { Some(fault) }),
        )
    }

    /// Returns a custom run with the fault at `index` replaced.
    pub fn with_fault_replaced(&self, index: usize, replacement: Fault) -> Resolved {
        self.with_faults(
            self.run
                .setup()
                .faults
                .filter_map(|i, fault| Some(if i == index { replacement } else { fault })),
        )
    }
}

/// Returns every fault that the run supports, sorted by affected node. Each fault is long enough to
/// have a visible effect.
fn possible_faults(run: &Resolved) -> Vec<Fault> {
    let setup = run.setup();
    let mut faults = Vec::new();
    for &kind in FaultKind::ALL {
        for target in setup.targets(kind) {
            faults.extend(kind.rules().extents.iter().map(|&extent| {
                let amount = match extent {
                    Extent::By(_) => setup.profile().beyond_lease(),
                    _ => run.params().pause.max(Duration::from_secs(1)),
                };
                Fault::new(kind, target, extent.with_amount(amount))
            }));
        }
    }

    // List client faults before server faults. For each node, list instantaneous faults first: a
    // fault that moves to a server becomes that server's first fault, and these need no duration.
    faults.compact_sort_by_key(|fault| {
        let node = fault.target.affected_node();
        (matches!(node, Node::Server(_)), node, fault.extent != Extent::Instant)
    });
    faults
}

/// An observer that records when each fault starts.
struct FaultObserver {
    start_times: Vec<Option<Time>>,
}

impl Observer for FaultObserver {
    fn observe(&mut self, _: Event) {}

    fn on_fault_start(&mut self, index: usize, at: Time) {
        if let Some(start) = self.start_times.get_mut(index) {
            *start = Some(at);
        }
    }
}
