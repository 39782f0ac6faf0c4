//! Every lock service in every scenario.

use locksim_model::{Budget, Judge, OutcomeClass, Policy, ServiceKind, Setup, WorkloadKind, World};
use locksim_params::presets::with_lengths_of;
use locksim_params::{Params, Resolved, Scenario};

/// The services and scenarios of all cells for one update, row by row.
pub fn cells() -> impl Iterator<Item = (ServiceKind, Scenario)> {
    rows(WorkloadKind::Update)
        .flat_map(|scenario| ServiceKind::ALL.iter().map(move |&service| (service, scenario)))
}

/// The scenarios of the table for a workload.
pub fn rows(workload: WorkloadKind) -> impl Iterator<Item = Scenario> {
    Scenario::of(workload).iter().copied()
}

/// The check that suits a service: its transaction or token, or else a version. A scheduled job
/// needs an idempotency key.
pub fn best_check(params: &Params) -> Policy {
    if params.allows(Policy::Idempotent) {
        Policy::Idempotent
    } else if params.allows(Policy::Transaction) {
        Policy::Transaction
    } else if params.allows(Policy::Fencing) {
        Policy::Fencing
    } else {
        Policy::Conditional
    }
}

/// Returns the run of a cell: `params` with this service, this scenario and, if the service allows it,
/// this storage check.
pub fn cell(
    params: &Params,
    service: ServiceKind,
    scenario: Scenario,
    storage: Policy,
) -> Resolved {
    Params { service, scenario, storage, ..*params }.resolve()
}

/// Whether each service gets its own usual lease and pause. The defaults would show nothing with a
/// service that takes 45 s to hand a lock on. Lengths that the reader has set count for all.
pub fn has_usual_lengths(params: &Params) -> bool {
    let usual = Params::default();
    (params.lease, params.pause) == (usual.lease, usual.pause)
}

/// The settings for the columns of a service.
pub fn column(params: &Params, service: ServiceKind) -> Params {
    let Params { lease, pause, .. } = match has_usual_lengths(params) {
        true => with_lengths_of(&Params::default(), service),
        false => *params,
    };
    Params { service, lease, pause, ..*params }
}

/// Finds how each of some runs ends, bit by bit. A table of long runs takes many seconds.
pub struct Classes {
    /// The runs that have not begun, the next one last.
    waiting: Vec<Setup>,
    running: Option<(World, Judge)>,
    found: Vec<OutcomeClass>,
}

impl Classes {
    /// None of these runs has begun.
    pub fn new(mut runs: Vec<Setup>) -> Classes {
        runs.reverse();
        Classes { waiting: runs, running: None, found: Vec::new() }
    }

    /// Goes on for so many steps. Whether there is more to do.
    pub fn advance(&mut self, steps: u64) -> bool {
        let budget = Budget::of(steps);
        let begin = |setup| (World::new(setup), Judge::default());
        while let Some((mut world, mut judge)) =
            self.running.take().or_else(|| self.waiting.pop().map(begin))
        {
            while budget.step(&mut world, &mut judge) {}
            if budget.is_spent() {
                self.running = Some((world, judge));
                return true;
            }
            self.found.push(judge.conclude(world.end()).class());
        }
        false
    }

    /// The classes of the runs that are over, in their order.
    pub fn found(&self) -> &[OutcomeClass] {
        &self.found
    }
}

#[cfg(test)]
mod tests {
    use locksim_model::Outcome;

    use super::*;

    #[test]
    fn runs_in_slices_end_as_they_do_in_one_go() {
        let run =
            |(service, scenario)| *cell(&Params::default(), service, scenario, Policy::Any).setup();
        let runs: Vec<Setup> = cells().map(run).collect();
        let mut classes = Classes::new(runs.clone());
        while classes.advance(7) {}
        let whole: Vec<_> = runs.into_iter().map(|it| Outcome::of(it).class()).collect();
        assert_eq!(classes.found(), whole);
    }
}
