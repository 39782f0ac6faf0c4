//! The runs that most visitors see: those that the menus offer.

use locksim_model::{ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::presets::{ChoiceTracker, UserChoice};
use locksim_params::{Keyword, Params, Resolved, Scenario};

/// The runs of one scenario, with or without fencing, on every service that allows that.
pub struct Column {
    /// The keywords of the workload, the scenario and the storage check.
    pub name: String,
    /// One run for each service.
    pub runs: Vec<Resolved>,
}

/// Returns what a visitor reaches by choosing a service, a workload and a scenario, and by then
/// switching fencing on.
pub fn menu_columns() -> Vec<Column> {
    let mut columns = Vec::new();
    for &workload in WorkloadKind::ALL {
        for scenario in Scenario::for_workload(workload) {
            for storage in [StorageCheckKind::Unchecked, StorageCheckKind::Fencing] {
                let choose = |&service: &ServiceKind| {
                    let mut tracker = ChoiceTracker::default();
                    let choices = [
                        UserChoice::Service(service),
                        UserChoice::Workload(workload),
                        UserChoice::Scenario(scenario),
                    ];
                    let params = (choices.into_iter())
                        .fold(Params::default(), |params, choice| tracker.apply(&params, choice));
                    (params.supports_storage_check(storage))
                        .then(|| Params { storage, ..params }.resolve())
                };
                let name = [workload.keyword(), scenario.keyword(), storage.keyword()].join(", ");
                columns.push(Column {
                    name,
                    runs: ServiceKind::ALL.iter().filter_map(choose).collect(),
                });
            }
        }
    }
    columns
}
