//! Which runs there are: every service, scenario and storage policy, with two lengths of leases.

use locksim_analysis::table;
use locksim_model::{Duration, ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::{Params, Resolved, Scenario, ServiceOption};

use crate::protocol::ClientKind;

/// The latency of all runs. With the page's own 20 ms a busy machine would now and then make an
/// answer come after the 50 ms that a client of Redlock waits; no outcome of a cell depends on it.
const LATENCY: Duration = Duration::from_millis(5);

/// How long lease and fault are.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Scale {
    /// As on the page: a lease of 5 s, a fault of 8 s.
    Default,
    /// As short as etcd allows: a lease of 2 s, a fault of 4 s, and ticks of 0.5 s.
    Short,
}

impl Scale {
    /// Every scale that is tried.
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

/// A cell of the table: a service in a scenario, with one storage policy and one length of leases.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Cell {
    /// The lock service.
    pub service: ServiceKind,
    /// What goes wrong.
    pub scenario: Scenario,
    /// What the storage checks.
    pub storage: StorageCheckKind,
    /// How long lease and fault are.
    pub scale: Scale,
}

impl Cell {
    /// Returns the cell's run.
    pub fn resolve(self) -> Resolved {
        let Cell { service, scenario, storage, scale } = self;
        let params = Params { service, scenario, storage, latency: LATENCY, ..Params::default() };
        scale.apply(params).resolve()
    }
}

/// The services for which the harness has a client of its own.
pub fn services() -> impl Iterator<Item = ServiceKind> {
    ServiceKind::ALL.iter().copied().filter(|&service| ClientKind::of(service).is_some())
}

/// Every cell.
pub fn all() -> Vec<Cell> {
    let mut cells = Vec::new();
    for scale in Scale::ALL {
        for service in services() {
            for &storage in StorageCheckKind::ALL {
                let params = Params { service, ..Params::default() };
                if params.supports_policy(storage) {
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

/// For each service every scenario once, with short leases and the policy that says most about it.
pub fn sample() -> Vec<Cell> {
    let tells_most = |service| {
        let params = Params { service, ..Params::default() };
        if params.supports_policy(StorageCheckKind::Fencing) {
            StorageCheckKind::Fencing
        } else {
            StorageCheckKind::Unchecked
        }
    };
    all()
        .into_iter()
        .filter(|cell| cell.scale == Scale::Short && cell.storage == tells_most(cell.service))
        .collect()
}

#[cfg(test)]
mod tests {
    use locksim_model::Outcome;

    use super::*;

    #[test]
    fn there_are_three_policies_for_each_service_and_nine_scenarios() {
        assert_eq!(all().len(), 2 * 4 * 3 * 9);
        assert_eq!(sample().len(), 4 * 9);
    }

    #[test]
    fn cells_come_out_as_they_do_on_the_page() {
        for cell in all() {
            let Cell { service, scenario, storage, .. } = cell;
            let page = Params { service, scenario, storage, ..Params::default() };
            let page = Outcome::of(*page.try_resolve().expect("a possible run").setup());
            let here = Outcome::of(*cell.resolve().setup());
            assert_eq!(
                (here.stored, here.class()),
                (page.stored, page.class()),
                "{}",
                cell.resolve().print()
            );
        }
    }
}
