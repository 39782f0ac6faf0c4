//! Checks that a counterexample reproduces its violation when it is opened from its URL.

use locksim_model::search::{Bounds, FaultKinds};
use locksim_model::{FaultKind, Outcome, Property, ServiceKind, Setup};
use locksim_params::search::{parse_bounds, print_bounds};
use locksim_params::{Params, Query, Resolved};
use locksim_test_support::{
    custom_setups, resolve_query, sample, seeded, start_search, sweep, update_setups,
};
use proptest::prelude::*;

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
    let mut found = 0;
    for (params, bounds) in sample((any_setups(), any_bounds())).take(sweep::input_count(1_500)) {
        let resolved = params.resolve();
        let mut search = start_search(&resolved, bounds);
        search.advance(STEP_BUDGET);
        let Some(witness) = search.result().counterexample else { continue };
        let query = resolved.query_for(&witness).expect("counterexample should have a URL");
        found += usize::from(witness.faults != resolved.search_base().faults);
        let (parsed, notices) = Query::parse(&query);
        assert!(notices.is_empty(), "{query}: {notices:?}");
        assert!(
            bounds.property.occurred_in(&Outcome::of(parsed.run().setup())),
            "{} {query}",
            print_bounds(bounds)
        );
        assert_within(bounds, &resolved, witness).expect(&query);
    }
    assert!(found > sweep::min_hits(100), "only {found} violations were caused by added faults");
}

#[test]
fn search_tries_client_clock_jump_if_lease_expires_by_client_clocks() -> Result<(), TestCaseError> {
    let run = resolve_query("service=shedlock&scenario=custom");
    let bounds = parse_bounds("double:1:jump").expect("bounds should be valid");
    let found = start_search(&run, bounds)
        .finish()
        .counterexample
        .expect("B should see the lock as expired");
    assert_within(bounds, &run, found)
}

proptest! {
    #![proptest_config(seeded(256))]

    #[test]
    fn bounds_round_trip(bounds in any_bounds()) {
        prop_assert_eq!(parse_bounds(&print_bounds(bounds)), Ok(bounds));
    }
}
