//! Tests of explaining a run with a limit on the number of simulation steps.

use locksim_analysis::{Run, explain, explain_within};
use locksim_model::engine::StepBudget;
use locksim_test_support::{any_setups, query_string, sample, sweep};

#[test]
fn step_budget_never_produces_partial_explanation() {
    let mut exhausted = 0;
    for run in sample(any_setups())
        .take(sweep::input_count(1_000))
        .map(|params| Run::of(&params.resolve()))
    {
        let expected = explain(&run);
        for steps in [1, 30, 300, 3_000] {
            let budgeted = explain_within(&run, &StepBudget::of(steps));
            exhausted += usize::from(budgeted.is_none());
            assert!(
                budgeted.is_none_or(|it| it == expected),
                "{steps} {}",
                query_string(run.params())
            );
        }
    }
    assert!(exhausted > sweep::min_hits(1_000), "the budget was exhausted only {exhausted} times");
}
