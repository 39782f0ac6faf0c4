//! Explanations under a step budget.

use locksim_analysis::{Run, explain, explain_within};
use locksim_model::Budget;
use locksim_test_support::{any_setups, link, sample, sweep};

#[test]
fn a_budget_gives_the_whole_explanation_or_none() {
    let mut lacking = 0;
    for run in
        sample(any_setups()).take(sweep::inputs(1_000)).map(|params| Run::of(&params.resolve()))
    {
        let whole = explain(&run);
        for steps in [1, 30, 300, 3_000] {
            let within = explain_within(&run, &Budget::of(steps));
            lacking += usize::from(within.is_none());
            assert!(within.is_none_or(|it| it == whole), "{steps} {}", link(run.params()));
        }
    }
    assert!(lacking > sweep::hits(1_000), "{lacking}");
}
