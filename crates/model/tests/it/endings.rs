//! A run ends when nothing new can happen, and a scenario is only a short way to write a run.

use locksim_model::{
    Duration, Fault, Outcome, OutcomeClass, Property, RunEndReason, Start, Time, Trace,
};
use locksim_params::{Params, Scenario, ranges};
use locksim_test_support::{
    A, B, any_setups, at_millis, first_acquisition, query_string, run, run_query, sample, seconds,
    sweep,
};

/// Runs that come to an end by themselves. With jitter or a pool, every further period is another
/// throw of the dice, so no run is long enough.
fn finished_runs() -> impl Iterator<Item = (Params, Trace)> {
    let is_steady =
        |it: &Params| it.jitter.is_zero() && !it.resolve().setup().profile().is_pooled();
    let runs =
        sample(any_setups()).filter(is_steady).map(|it| (it, Trace::of(*it.resolve().setup())));
    runs.filter(|(_, trace)| trace.outcome.ending != RunEndReason::Truncated)
}

/// How a run ends with one more fault, which touches nothing. Jobs and leaders go on until then.
fn with_idle_fault(params: &Params, at: Time) -> Option<(Params, Outcome)> {
    let custom = *params.resolve().to_custom().params();
    let fault =
        Fault::pause(A, Duration::ZERO).with_start(Start::At(at.min(ranges::MAX_FAULT_START)));
    let longer = Params { faults: custom.faults.with(fault)?, ..custom };
    Some((longer, Outcome::of(*longer.resolve().setup())))
}

#[test]
fn running_on_after_the_end_shows_no_new_kind_of_harm() {
    let mut wrong = Vec::new();
    for (params, trace) in finished_runs().take(sweep::input_count(6_000)) {
        let later = trace.end + trace.end.since(Time::ZERO) * 2 + seconds(100);
        let Some((longer, after)) = with_idle_fault(&params, later) else { continue };
        let harms = Property::ALL.iter().filter(|it| it.severity() < OutcomeClass::Incomplete);
        let new = harms.filter(|it| it.occurred_in(&after) && !it.occurred_in(&trace.outcome));
        wrong.extend(new.map(|harm| format!("{harm:?} {}", query_string(&longer))));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_fault_that_touches_nothing_does_not_change_the_class() {
    let mut wrong = Vec::new();
    for (number, (params, trace)) in (0..).zip(finished_runs().take(sweep::input_count(6_000))) {
        let start = Time::ZERO + trace.end.since(Time::ZERO) * (number % 16) / 8;
        let Some((longer, after)) = with_idle_fault(&params, start) else { continue };
        if after.class() != trace.outcome.class() {
            wrong.push(format!(
                "{:?} {:?} {}",
                trace.outcome.class(),
                after.class(),
                query_string(&longer)
            ));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_scenario_and_the_link_of_its_custom_form_give_the_same_events() {
    for params in sample(any_setups())
        .filter(|it| it.scenario != Scenario::Custom)
        .take(sweep::input_count(2_000))
    {
        let custom = run_query(&params.resolve().to_custom().print());
        assert!(custom.events == run(params).events, "{}", query_string(&params));
    }
}

#[test]
fn timers_go_on_while_a_job_runs_so_one_that_outlasts_its_lock_meets_its_successor() {
    let trace = run_query("library=shedlock&every=1m&lease=5m&work=10m&scenario=normal");
    assert_eq!(first_acquisition(&trace, B).0, at_millis(300_290));
    assert_eq!(trace.outcome.ending, RunEndReason::Complete);
    assert!(trace.outcome.belief_overlap > seconds(299));
}

#[test]
fn a_leader_that_keeps_its_lock_on_a_slow_network_or_with_rare_renewals_comes_to_rest() {
    for link in ["latency=1300", "jitter=1300", "service=consul&lease=15&interval=20"] {
        let trace = run_query(&format!("workload=leader&scenario=normal&{link}"));
        assert_eq!(trace.outcome.class(), OutcomeClass::Safe, "{link}");
    }
}

#[test]
fn a_leader_goes_on_writing_in_the_scenario_of_a_partition() {
    let scenario =
        run_query("service=zookeeper&lease=60&workload=leader&scenario=partition&pause=100");
    let custom = "service=zookeeper&lease=60&workload=leader&scenario=custom&faults=partition:A-service:work~2:100";
    assert_eq!(scenario.events, run_query(custom).events);
    assert_eq!(scenario.outcome.class(), OutcomeClass::Corrupted);
}
