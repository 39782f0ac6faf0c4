//! Every lock service in every scenario.

use locksim_model::{
    OutcomeClass, OutcomeTracker, ServiceKind, Setup, StepBudget, StorageCheckKind, WorkloadKind,
    World,
};
use locksim_params::presets::with_service_defaults;
use locksim_params::{Params, Resolved, Scenario};

/// The services and scenarios of all cells for one update, row by row.
pub fn cells() -> impl Iterator<Item = (ServiceKind, Scenario)> {
    rows(WorkloadKind::Update)
        .flat_map(|scenario| ServiceKind::ALL.iter().map(move |&service| (service, scenario)))
}

/// The scenarios of the table for a workload.
pub fn rows(workload: WorkloadKind) -> impl Iterator<Item = Scenario> {
    Scenario::for_workload(workload).iter().copied()
}

/// The check that suits a service: its transaction or token, or else a version. A scheduled job
/// needs an idempotency key.
pub fn best_storage_check(params: &Params) -> StorageCheckKind {
    if params.supports_policy(StorageCheckKind::IdempotencyKey) {
        StorageCheckKind::IdempotencyKey
    } else if params.supports_policy(StorageCheckKind::Transaction) {
        StorageCheckKind::Transaction
    } else if params.supports_policy(StorageCheckKind::Fencing) {
        StorageCheckKind::Fencing
    } else {
        StorageCheckKind::Conditional
    }
}

/// Returns the run of a cell: `params` with this service, this scenario and, if the service allows it,
/// this storage check.
pub fn cell_run(
    params: &Params,
    service: ServiceKind,
    scenario: Scenario,
    storage: StorageCheckKind,
) -> Resolved {
    Params { service, scenario, storage, ..*params }.resolve()
}

/// Whether each service gets its own usual lease and pause. The defaults would show nothing with a
/// service that takes 45 s to hand a lock on. Lengths that the reader has set count for all.
pub fn has_default_durations(params: &Params) -> bool {
    let usual = Params::default();
    (params.lease, params.pause) == (usual.lease, usual.pause)
}

/// The settings for the columns of a service.
pub fn column_params(params: &Params, service: ServiceKind) -> Params {
    let Params { lease, pause, .. } = match has_default_durations(params) {
        true => with_service_defaults(&Params::default(), service),
        false => *params,
    };
    Params { service, lease, pause, ..*params }
}

/// Finds how each of some runs ends, bit by bit. A table of long runs takes many seconds.
pub struct BatchClassifier {
    /// The runs that have not begun, the next one last.
    pending: Vec<Setup>,
    running: Option<(World, OutcomeTracker)>,
    results: Vec<OutcomeClass>,
}

impl BatchClassifier {
    /// None of these runs has begun.
    pub fn new(mut runs: Vec<Setup>) -> BatchClassifier {
        runs.reverse();
        BatchClassifier { pending: runs, running: None, results: Vec::new() }
    }

    /// Goes on for so many steps. Whether there is more to do.
    pub fn advance(&mut self, steps: u64) -> bool {
        let budget = StepBudget::of(steps);
        let begin = |setup| (World::new(setup), OutcomeTracker::default());
        while let Some((mut world, mut judge)) =
            self.running.take().or_else(|| self.pending.pop().map(begin))
        {
            while budget.step(&mut world, &mut judge) {}
            if budget.is_exhausted() {
                self.running = Some((world, judge));
                return true;
            }
            self.results.push(judge.finish(world.run_end()).class());
        }
        false
    }

    /// The classes of the runs that are over, in their order.
    pub fn results(&self) -> &[OutcomeClass] {
        &self.results
    }
}

#[cfg(test)]
mod tests {
    use locksim_model::Outcome;

    use super::*;

    #[test]
    fn runs_in_slices_end_as_they_do_in_one_go() {
        let run = |(service, scenario)| {
            *cell_run(&Params::default(), service, scenario, StorageCheckKind::Unchecked).setup()
        };
        let runs: Vec<Setup> = cells().map(run).collect();
        let mut classes = BatchClassifier::new(runs.clone());
        while classes.advance(7) {}
        let whole: Vec<_> = runs.into_iter().map(|it| Outcome::of(it).class()).collect();
        assert_eq!(classes.results(), whole);
    }
}
