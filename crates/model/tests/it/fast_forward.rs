//! Checks that skipping cycles gives the same results as plain stepping, and that limits do not
//! depend on the step limit.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::ops::ControlFlow::{Break, Continue};

use locksim_model::engine::{FastForward, StopReason, World};
use locksim_model::limits::{LimitValue, outage_tolerance, pause_tolerance};
use locksim_model::{Event, OutageMode, Setup, Time};
use locksim_test_support::{
    any_setups, long_setups, millis, resolve_query, sample, seconds, sweep,
};
use proptest::prop_oneof;

fn fingerprint(world: &World) -> u64 {
    let mut hasher = DefaultHasher::new();
    world.hash(&mut hasher);
    hasher.finish()
}

/// Runs `setup` both ways, and compares the states after each skip. Returns the number of skips.
fn compare_with_stepping(setup: Setup, link: &str) -> usize {
    let (mut fast, mut plain) = (World::new(&setup), World::new(&setup));
    let (mut driver, mut skips) = (FastForward::until(Time::NEVER), 0);
    let (mut observed, mut skipped) = (Vec::<Event>::new(), Vec::<Event>::new());
    loop {
        let step = driver.step(&mut fast, &mut observed);
        match plain.step(&mut ()) {
            Break(StopReason::StepLimit) => return skips,
            expected => assert_eq!(step, expected, "{link}"),
        }
        if step.is_break() {
            assert_eq!(fingerprint(&fast), fingerprint(&plain), "{link}");
            return skips;
        }
        if fast.now() == plain.now() {
            continue;
        }
        while plain.now() < fast.now() || fingerprint(&plain) != fingerprint(&fast) {
            match plain.step(&mut skipped) {
                Break(StopReason::StepLimit) => return skips,
                step => assert!(step == Continue(()) && plain.now() <= fast.now(), "{link}"),
            }
        }
        let kind = |event: &Event| (event.actor, std::mem::discriminant(&event.kind));
        for event in skipped.drain(..) {
            assert!(observed.iter().any(|seen| kind(seen) == kind(&event)), "{event:?} {link}");
        }
        observed.clear();
        skips += 1;
    }
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn skipping_reaches_the_same_states_as_stepping_and_hides_no_kind_of_event() {
    let runs = sample(prop_oneof![5 => any_setups(), 1 => long_setups()]);
    let runs = runs.take(sweep::input_count(8_000)).map(|params| params.resolve());
    let skipping = runs.filter(|run| compare_with_stepping(*run.setup(), &run.print()) > 0).count();
    assert!(skipping > sweep::min_hits(200), "only {skipping} runs skipped a cycle");
}

#[test]
fn retries_during_outage_are_skipped_for_every_protocol() {
    for service in ["etcd", "consul", "chubby", "redis", "redlock", "kubernetes", "postgres"] {
        // A request to a hanging API server stalls, so it is retried only if it is refused.
        let outage = if service == "kubernetes" { "refuse" } else { "outage" };
        let query = format!(
            "service={service}&workload=leader&lease=1h&interval=5&deadline=40m&work=1h\
             &scenario=custom&faults=crash:B:0,{outage}:service:1:2000"
        );
        assert!(compare_with_stepping(*resolve_query(&query).setup(), &query) > 0, "{query}");
    }
}

#[test]
fn outage_tolerance_is_two_thirds_of_lease_on_every_scale() {
    for lease in [10, 100, 1_000, 10_000, 144_000] {
        let lock = resolve_query(&format!("service=etcd&workload=leader&lease={lease}"));
        let tolerance = outage_tolerance(lock.setup(), OutageMode::Hang).duration;
        assert!(tolerance.covers(seconds(lease * 2 / 3 - 1)), "{lease}: {tolerance:?}");
        assert!(tolerance.is_within(seconds(lease * 2 / 3 + 1)), "{lease}: {tolerance:?}");
    }
}

#[test]
fn pause_tolerance_is_not_capped_by_number_of_job_periods() {
    let lock = resolve_query("service=shedlock&workload=cron&every=1&lease=2h");
    let tolerance = pause_tolerance(lock.setup()).duration;
    assert!(
        tolerance.covers(seconds(7_199)) && tolerance.is_within(seconds(7_200)),
        "{tolerance:?}"
    );
}

#[test]
fn tolerance_is_known_if_renewals_drift_against_the_scans() {
    let lock = resolve_query("service=zookeeper&lease=10&interval=0.100001&work=48h");
    assert_eq!(pause_tolerance(lock.setup()).duration, LimitValue::Finite(millis(8_899)));
}

#[test]
fn cycle_of_connections_that_each_have_a_cycle_of_retries_is_skipped() {
    let lock = resolve_query("service=zookeeper&lease=48h&workload=leader&deadline=48h");
    let tolerance = outage_tolerance(lock.setup(), OutageMode::Hang).duration;
    assert!(tolerance.covers(seconds(47 * 3_600)) && tolerance.is_within(seconds(48 * 3_600)));

    let query = "service=zookeeper&lease=40&workload=leader&work=1h&deadline=1h&worst-backoff=on\
                 &scenario=custom&faults=crash:B:0,outage:service:1:3000";
    assert!(compare_with_stepping(*resolve_query(query).setup(), query) > 0);
}

#[test]
fn cycle_that_spans_several_renewals_is_skipped() {
    let query = "service=zookeeper&lease=1h&max-session=1h&interval=1&work=1h&scenario=custom&faults=crash:B:0";
    assert!(compare_with_stepping(*resolve_query(query).setup(), query) > 0);
}
