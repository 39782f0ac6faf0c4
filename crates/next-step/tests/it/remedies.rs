//! Tests that the fix offered by the next-step button works and makes nothing else worse.

use locksim_analysis::Run;
use locksim_check::adviser::assess;
use locksim_check::query::{CheckQuery, keys_in};
use locksim_next_step::{NextStep, next_step};
use locksim_params::Params;
use locksim_test_support::{run, run_query, seconds};

fn remedy(query: &str) -> Option<Params> {
    match next_step(&Run::of(&run_query(query).resolved)) {
        NextStep::Remedy(_, _, run) => Some(*run.params()),
        NextStep::NewRun(..) | NextStep::ExtendFault | NextStep::Lesson => None,
    }
}

#[test]
fn suggested_lease_is_long_enough_for_minimum_hold() {
    let held = remedy("service=redis&workload=cron&scenario=late&pause=9")
        .expect("run should have a remedy");
    assert_eq!(held.hold, seconds(14));
    assert_eq!(run(Params { pause: seconds(13), ..held }).outcome.duplicates, 0);
}

#[test]
fn longer_job_period_is_not_offered_if_downtime_grows() {
    // Without faults, the fix for a job that lasts past its next scheduled run is to run it less
    // often.
    let overrun = "workload=cron&scenario=custom&work=100";
    let longer = remedy(overrun).expect("run should have a remedy").every;
    assert!(longer > seconds(100), "{longer}");

    // With these faults, running the job less often would miss fewer runs but cause more downtime.
    let query = format!("{overrun}&faults=hang:A:work~0.25,crash:A:155.29");
    let before = run_query(&query);
    let after = run(Params { every: longer, ..*before.params() });
    assert!(after.outcome.missed < before.outcome.missed);
    assert!(after.outcome.downtime > before.outcome.downtime);
    assert!(remedy(&query).is_none_or(|it| it.every == seconds(60)));
}

#[test]
fn lease_of_killed_job_expires_before_next_job() {
    let query = "service=redis&workload=cron&scenario=crash&lease=24h&work=400&every=10m";
    assert_eq!(run(remedy(query).expect("run should have a remedy")).outcome.missed, 1);
}

#[test]
fn minimum_hold_stays_below_job_period() {
    for skew in [55, 70] {
        let query = format!("service=redis&workload=cron&scenario=late&pause={skew}");
        assert!(remedy(&query).is_some_and(|it| it.hold < it.every), "{query}");
    }
}

#[test]
fn suggested_fix_prevents_rejected_writes_after_early_unlock() {
    let query = "service=chubby&scenario=normal&storage=fencing&sequencer=checked&unlock=early";
    assert_eq!(run(remedy(query).expect("run should have a remedy")).outcome.accepted, 2);
}

#[test]
fn next_step_button_and_checker_propose_same_settings() {
    for (input, check) in [
        (
            "library=client-go&scenario=outage&pause=60",
            "library=client-go&outage=60&outage-mode=hang",
        ),
        (
            "library=laravel&scenario=crash&every=5m&work=40",
            "library=laravel&every=5m&work=40&wait=10m",
        ),
        ("library=shedlock&scenario=late&pause=2", "library=shedlock&work=0.5&skew=2"),
    ] {
        // A query that omits its lease or its period gets that of the simulator's run.
        let (query, notices) = CheckQuery::parse(check);
        let unknown = query.unknown.keys().filter(|key| keys_in(check).contains(key)).collect();
        let assessment = assess(&CheckQuery { unknown, ..query });
        let fixed = assessment.after_fix();
        assert!(notices.is_empty() && !fixed.has_errors(), "{check}");
        let timing = |lock: Params| (lock.lease, lock.deadline, lock.hold, lock.once);
        assert_eq!(remedy(input).map(timing), Some(timing(*fixed.query.run().params())), "{input}");
    }
}
