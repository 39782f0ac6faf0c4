//! Checks that a counterexample reproduces its violation when it is opened from its URL.

use std::cell::Cell;

use locksim_model::search::{Bounds, FaultKinds};
use locksim_model::{FaultKind, Outcome, Property, ServiceKind, Setup};
use locksim_params::{AnalysisOptions, Params, Query, Resolved};
use locksim_test_support::{custom_setups, resolve_query, start_search, sweep, update_setups};
use proptest::prelude::*;
use proptest::test_runner::{RngAlgorithm, TestRng, TestRunner};

fn any_setups() -> impl Strategy<Value = Params> {
    prop_oneof![1 => update_setups(), 3 => custom_setups(ServiceKind::ALL)]
}

fn any_kinds() -> impl Strategy<Value = FaultKinds> {
    let some = proptest::sample::subsequence(FaultKind::ALL, 1..=FaultKind::ALL.len());
    some.prop_map(|kinds| kinds.iter().fold(FaultKinds::NONE, |all, kind| all.with(*kind, true)))
}

prop_compose! {
    fn any_bounds()(
        property in proptest::sample::select(Property::SEARCHABLE),
        max_faults in 0..=3_u8,
        kinds in any_kinds(),
    ) -> Bounds {
        Bounds { property, max_faults, kinds }
    }
}

/// The maximum number of steps and `World` copies in each search. Without a limit, some searches
/// would take too long.
const STEP_BUDGET: u64 = 45_000;

/// Asserts that the faults added to `run` are within `bounds`.
fn assert_within(bounds: Bounds, run: &Resolved, found: Setup) -> Result<(), TestCaseError> {
    let space = run.search_space(bounds);
    let base_faults = space.base().faults;
    let added = found.faults.len() - base_faults.iter().count();
    prop_assert!(added <= usize::from(bounds.max_faults));
    prop_assert!(
        found.faults.iter().skip(added).eq(base_faults.iter()),
        "base faults should be kept"
    );
    for fault in found.faults.iter().take(added) {
        let is_tried = space.faults().iter().any(|tried| {
            let is_shorter = tried.has_variable_duration()
                && fault.extent.is_same_variant(tried.extent)
                && fault.duration() <= space.max_duration();
            tried.has_same_kind_and_target(fault) && (tried.extent == fault.extent || is_shorter)
        });
        prop_assert!(bounds.kinds.contains(fault.kind) && is_tried, "{fault:?}");
    }
    Ok(())
}

#[test]
fn counterexample_reproduces_violation_from_url() {
    let (tried, found) = (Cell::new(0), Cell::new(0));
    // With a random seed, the final assertion on the share of counterexamples would be flaky.
    let random = TestRng::deterministic_rng(RngAlgorithm::ChaCha);
    let mut runner = TestRunner::new_with_rng(
        ProptestConfig::with_cases(sweep::input_count(1_000) as u32),
        random,
    );
    let outcome = runner.run(&(any_setups(), any_bounds()), |(resolved, bounds)| {
        tried.set(tried.get() + 1);
        let resolved = resolved.resolve();
        let mut search = start_search(&resolved, bounds);
        search.advance(STEP_BUDGET);
        let Some(witness) = search.result().counterexample else {
            return Ok(());
        };
        let query = resolved.query_for(&witness).expect("counterexample should have a URL");
        if witness.faults != resolved.search_base().faults {
            found.set(found.get() + 1);
        }
        let (parsed, notices) = Query::parse(&query);
        prop_assert!(notices.is_empty(), "{query}: {notices:?}");
        prop_assert!(
            bounds.property.occurred_in(&Outcome::of(*parsed.run().setup())),
            "{} {query}",
            bounds.print()
        );
        assert_within(bounds, &resolved, witness)
    });
    if let Err(failure) = outcome {
        panic!("{failure}\n{runner}");
    }
    let (tried, found) = (tried.get(), found.get());
    assert!(
        found * 10 > tried,
        "only {found} of {tried} runs have a violation caused by added faults"
    );
}

#[test]
fn search_tries_client_clock_jump_if_lease_expires_by_client_clocks() -> Result<(), TestCaseError> {
    let run = resolve_query("service=shedlock&scenario=custom");
    let bounds = Bounds::parse("double:1:jump").expect("bounds should be valid");
    let found = start_search(&run, bounds)
        .finish()
        .counterexample
        .expect("B should see the lock as expired");
    assert_within(bounds, &run, found)
}

proptest! {
    #[test]
    fn bounds_round_trip(bounds in any_bounds()) {
        prop_assert_eq!(Bounds::parse(&bounds.print()), Ok(bounds));
    }
}
