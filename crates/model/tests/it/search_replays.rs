//! A bad run that a search finds is as bad when somebody opens its link.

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
        bad in proptest::sample::select(Property::SEARCHABLE),
        most in 0..=3_u8,
        kinds in any_kinds(),
    ) -> Bounds {
        Bounds { property: bad, max_faults: most, kinds }
    }
}

/// The most steps and copies that a search may take, since some searches would last too long.
const STEPS: u64 = 45_000;

/// Asserts that the faults that were added to a run are within the bounds.
fn assert_within(bounds: Bounds, run: &Resolved, found: Setup) -> Result<(), TestCaseError> {
    let scope = run.search_space(bounds);
    let own = scope.base().faults;
    let added = found.faults.len() - own.iter().count();
    prop_assert!(added <= usize::from(bounds.max_faults));
    prop_assert!(found.faults.iter().skip(added).eq(own.iter()), "those of the run stay");
    for fault in found.faults.iter().take(added) {
        let is_tried = scope.faults().iter().any(|tried| {
            let is_shorter = tried.has_variable_duration()
                && fault.extent.is_same_variant(tried.extent)
                && fault.duration() <= scope.max_duration();
            tried.has_same_kind_and_target(fault) && (tried.extent == fault.extent || is_shorter)
        });
        prop_assert!(bounds.kinds.contains(fault.kind) && is_tried, "{fault:?}");
    }
    Ok(())
}

#[test]
fn a_run_that_a_search_finds_goes_wrong_in_the_same_way_by_its_link() {
    let (tried, found) = (Cell::new(0), Cell::new(0));
    // The share at the end would fail by chance with a new seed each time.
    let random = TestRng::deterministic_rng(RngAlgorithm::ChaCha);
    let mut runner = TestRunner::new_with_rng(
        ProptestConfig::with_cases(sweep::input_count(1_000) as u32),
        random,
    );
    let outcome = runner.run(&(any_setups(), any_bounds()), |(given, bounds)| {
        tried.set(tried.get() + 1);
        let given = given.resolve();
        let mut search = start_search(&given, bounds);
        search.advance(STEPS);
        let Some(witness) = search.result().counterexample else {
            return Ok(());
        };
        let link = given.query_for(&witness).expect("a URL can express every counterexample");
        if witness.faults != given.search_base().faults {
            found.set(found.get() + 1);
        }
        let (query, notices) = Query::parse(&link);
        prop_assert!(notices.is_empty(), "{link}: {notices:?}");
        prop_assert!(
            bounds.property.occurred_in(&Outcome::of(*query.run().setup())),
            "{} {link}",
            bounds.print()
        );
        assert_within(bounds, &given, witness)
    });
    if let Err(failure) = outcome {
        panic!("{failure}\n{runner}");
    }
    let (tried, found) = (tried.get(), found.get());
    assert!(found * 10 > tried, "{found} of {tried} go wrong by faults that were added");
}

#[test]
fn where_clients_time_the_lock_it_is_their_clock_that_jumps() -> Result<(), TestCaseError> {
    let run = resolve_query("service=shedlock&scenario=custom");
    let bounds = Bounds::parse("double:1:jump").expect("bounds");
    let found = start_search(&run, bounds).finish().counterexample.expect("B sees it expired");
    assert_within(bounds, &run, found)
}

proptest! {
    #[test]
    fn bounds_can_be_written_and_read(bounds in any_bounds()) {
        prop_assert_eq!(Bounds::parse(&bounds.print()), Ok(bounds));
    }
}
