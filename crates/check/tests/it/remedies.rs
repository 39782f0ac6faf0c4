//! The button below a verdict does what it says, and makes nothing else worse.

use locksim_analysis::Run;
use locksim_check::next_step::{NextStep, next_step};
use locksim_params::Params;
use locksim_test_support::{run, run_query, seconds};

pub fn remedy(link: &str) -> Option<Params> {
    match next_step(&Run::of(&run_query(link).resolved)) {
        NextStep::Remedy(_, _, run) => Some(*run.params()),
        NextStep::NewRun(..) | NextStep::ExtendFault => None,
    }
}

#[test]
fn a_minimum_hold_comes_with_a_lease_that_lasts_as_long() {
    let held = remedy("service=redis&workload=cron&scenario=late&pause=3").expect("a remedy");
    assert_eq!(held.hold, seconds(15));
    assert_eq!(run(Params { pause: seconds(9), ..held }).outcome.duplicates, 0);
}

#[test]
fn a_longer_period_is_no_remedy_if_the_gap_grows() {
    // Without faults, a longer period is the remedy for a job that outlasts its period.
    let overrun = "workload=cron&scenario=custom&work=100";
    let longer = remedy(overrun).expect("a remedy").every;
    assert!(longer > seconds(100), "{longer}");

    // With these faults, that period would miss fewer jobs but cause more downtime.
    let link = format!("{overrun}&faults=hang:A:work~0.25,crash:A:155.29");
    let before = run_query(&link);
    let after = run(Params { every: longer, ..*before.params() });
    assert!(after.outcome.missed < before.outcome.missed);
    assert!(after.outcome.downtime > before.outcome.downtime);
    assert!(remedy(&link).is_none_or(|it| it.every == seconds(60)));
}

#[test]
fn the_lease_for_a_killed_job_ends_before_the_next_job_is_due() {
    let link = "service=redis&workload=cron&scenario=crash&lease=24h&work=400&every=10m";
    assert_eq!(run(remedy(link).expect("a remedy")).outcome.missed, 1);
}

#[test]
fn a_minimum_hold_stays_below_the_period() {
    for late in [55, 70] {
        let link = format!("service=redis&workload=cron&scenario=late&pause={late}");
        assert!(remedy(&link).is_some_and(|it| it.hold < it.every), "{link}");
    }
}

#[test]
fn an_early_unlock_that_gets_every_write_refused_is_mended() {
    let link = "service=chubby&scenario=normal&storage=fencing&sequencer=checked&unlock=early";
    assert_eq!(run(remedy(link).expect("a remedy")).outcome.accepted, 2);
}
