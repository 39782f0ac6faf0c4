//! Explanations under a step budget.

use locksim_analysis::{Run, explain, explain_within};
use locksim_model::StepBudget;
use locksim_test_support::{any_setups, query_string, sample, sweep};

#[test]
fn a_budget_gives_the_whole_explanation_or_none() {
    let mut lacking = 0;
    for run in sample(any_setups())
        .take(sweep::input_count(1_000))
        .map(|params| Run::of(&params.resolve()))
    {
        let whole = explain(&run);
        for steps in [1, 30, 300, 3_000] {
            let within = explain_within(&run, &StepBudget::of(steps));
            lacking += usize::from(within.is_none());
            assert!(within.is_none_or(|it| it == whole), "{steps} {}", query_string(run.params()));
        }
    }
    assert!(lacking > sweep::min_hits(1_000), "{lacking}");
}
