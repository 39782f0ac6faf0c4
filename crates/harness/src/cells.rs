//! Defines the conformance matrix. It has one test configuration, called a cell, for every
//! combination of service, scenario, storage check and time scale.

use locksim_analysis::table;
use locksim_model::{Duration, ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::{Params, Resolved, Scenario, ServiceOption};

use crate::protocol::ClientKind;

/// The network latency used in all runs. With the simulator's default of 20 ms, a reply would
/// occasionally miss Redlock's 50 ms timeout on a busy machine. The lower latency does not change
/// any outcome.
const LATENCY: Duration = Duration::from_millis(5);

/// The time scale of a run, which sets how long the lease and the fault last.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Scale {
    /// The simulator's default durations, which are 5 s for the lease and 8 s for a fault.
    Default,
    /// A 2 s lease (the shortest that etcd allows), a 4 s fault and a 0.5 s ZooKeeper tick.
    Short,
}

impl Scale {
    /// All scales in the matrix.
    pub const ALL: [Scale; 2] = [Scale::Default, Scale::Short];

    fn apply(self, params: Params) -> Params {
        let (lease, pause) = (Duration::from_secs(2), Duration::from_secs(4));
        match self {
            Scale::Default => params,
            Scale::Short if params.has_option(ServiceOption::Tick) => {
                Params { lease, pause, tick: Duration::from_millis(500), ..params }
            }
            Scale::Short => Params { lease, pause, ..params },
        }
    }
}

/// A cell of the conformance matrix: a test configuration made up of a service, a scenario, a
/// storage check and a time scale.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Cell {
    /// The lock service.
    pub service: ServiceKind,
    /// The failure scenario.
    pub scenario: Scenario,
    /// The check that storage applies to writes.
    pub storage: StorageCheckKind,
    /// The time scale, which sets how long the lease and the fault last.
    pub scale: Scale,
}

impl Cell {
    /// Returns the simulator parameters for this test configuration.
    pub fn resolve(self) -> Resolved {
        let Cell { service, scenario, storage, scale } = self;
        let params = Params { service, scenario, storage, latency: LATENCY, ..Params::default() };
        scale.apply(params).resolve()
    }
}

/// Returns the services for which the harness has a built-in client.
pub fn services() -> impl Iterator<Item = ServiceKind> {
    ServiceKind::ALL.iter().copied().filter(|&service| ClientKind::of(service).is_some())
}

/// Returns every test configuration in the conformance matrix.
pub fn all() -> Vec<Cell> {
    let mut cells = Vec::new();
    for scale in Scale::ALL {
        for service in services() {
            for &storage in StorageCheckKind::ALL {
                let params = Params { service, ..Params::default() };
                if params.supports_storage_check(storage) {
                    cells.extend(table::rows(WorkloadKind::Update).map(|scenario| Cell {
                        service,
                        scenario,
                        storage,
                        scale,
                    }));
                }
            }
        }
    }
    cells
}

/// Returns a subset of the matrix with one test configuration per service and scenario. Each uses a
/// short lease, and fencing tokens if the service supports them.
pub fn sample() -> Vec<Cell> {
    let sample_policy = |service| {
        let params = Params { service, ..Params::default() };
        if params.supports_storage_check(StorageCheckKind::Fencing) {
            StorageCheckKind::Fencing
        } else {
            StorageCheckKind::Unchecked
        }
    };
    all()
        .into_iter()
        .filter(|cell| cell.scale == Scale::Short && cell.storage == sample_policy(cell.service))
        .collect()
}

#[cfg(test)]
mod tests {
    use locksim_model::Outcome;

    use super::*;

    #[test]
    fn matrix_has_three_policies_and_nine_scenarios_per_service() {
        assert_eq!(all().len(), 2 * 4 * 3 * 9);
        assert_eq!(sample().len(), 4 * 9);
    }

    #[test]
    fn lower_latency_and_shorter_leases_do_not_change_outcomes() {
        for cell in all() {
            let Cell { service, scenario, storage, .. } = cell;
            let default = Params { service, scenario, storage, ..Params::default() };
            let default =
                Outcome::of(*default.try_resolve().expect("parameters should be valid").setup());
            let scaled = Outcome::of(*cell.resolve().setup());
            assert_eq!(
                (scaled.stored, scaled.class()),
                (default.stored, default.class()),
                "{}",
                cell.resolve().print()
            );
        }
    }
}
