//! Drawing and judging campaigns, and the published record.

use std::collections::BTreeSet;

use locksim_conformance::campaign::{
    AllowedOutcomes, Campaign, MissKind, Verdict, draw_cases, exceeded_limit,
    exceeded_limit_in_findings, predicts_lost_lock, to_json,
};
use locksim_conformance::history::Action::*;
use locksim_conformance::history::History;
use locksim_conformance::judge::Findings;
use locksim_conformance::trigger::{Breakpoint, Trigger};
use locksim_model::protocol::{ClientRules, KeyClientRules, StaleGrant};
use locksim_model::{Duration, FaultKind, Setup};
use locksim_params::Query;
use locksim_params::library::{LibraryId, LibrarySpec};
use locksim_test_support::{A, at_millis, resolve_query, seconds};

use crate::judge::history;

const RECORD: &str = include_str!("../../campaigns.json");

fn published() -> Vec<Campaign> {
    serde_json::from_str(RECORD).expect("campaigns.json is valid")
}

/// Returns a redis-py run in which A starts at 0 s, B at 1 s, and each works for 3 s.
fn redis_py(faults: &str) -> Setup {
    let query = "library=redis-py&lease=5&work=3&latency=5&starts=0,1&scenario=custom&faults=";
    *resolve_query(&[query, faults].concat()).setup()
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn drawn_cases_are_valid_and_cover_every_variant_fault_and_trigger() {
    let cases = draw_cases(7, 540, LibraryId::ALL);
    for case in &cases {
        let (query, notices) = Query::parse(&case.query);
        let params = query.run().params();
        assert!(notices.is_empty() && params.rule_violation().is_none(), "{}", case.query);
        assert_eq!(
            params.snippet().map(|it| it.variant.name),
            case.variant.as_deref(),
            "{}",
            case.query
        );
        assert!((1..=2).contains(&params.faults.len()), "{}", case.query);
    }
    let variants =
        LibrarySpec::all().filter_map(LibrarySpec::example_client).flat_map(|it| it.variants);
    assert_eq!(
        cases.iter().map(|it| (&it.group, &it.title)).collect::<BTreeSet<_>>().len(),
        variants.count()
    );
    let setups: Vec<Setup> = cases.iter().map(|it| *it.resolved().setup()).collect();
    for kind in FaultKind::ALL {
        assert!(setups.iter().any(|it| it.faults.iter().any(|it| it.kind == *kind)), "{kind:?}");
    }
    assert!(setups.iter().filter(|it| predicts_lost_lock(it)).count() * 3 >= cases.len());
    let triggers: Vec<_> = cases.iter().flat_map(|it| it.triggers()).collect();
    assert!(triggers.iter().any(|it| matches!(it, Trigger::Acquire(_))));
    assert!(triggers.iter().any(|it| matches!(it, Trigger::Renewal { .. })));
    assert!(
        triggers
            .iter()
            .any(|it| matches!(it, Trigger::Breakpoint { point: Breakpoint::Release, .. }))
    );
}

#[test]
fn seed_determines_the_cases() {
    let draw = |seed| draw_cases(seed, 18, LibraryId::ALL);
    assert_eq!(draw(1), draw(1));
    assert_ne!(draw(1), draw(2));
}

#[test]
fn fault_during_a_request_waits_for_that_request() {
    let trigger = |faults| {
        let setup = redis_py(faults);
        Trigger::of(&setup, &setup.faults[0])
    };
    assert_eq!(trigger("pause:A:0.001:6"), Trigger::Acquire(A));
    assert_eq!(trigger("pause:A:0.5:6"), Trigger::Clock(at_millis(500)));
    let renewal =
        Trigger::Renewal { client: A, expected: at_millis(1_766), offset: Duration::ZERO };
    assert_eq!(trigger("pause:A:1.767:6&renew=on"), renewal);
}

#[test]
fn worse_outcome_is_unsafe_and_better_outcome_is_conservative() {
    let verdict = |faults, has_late_write, downtime_ms| {
        let real = Findings { overlap_ms: 0, has_late_write, downtime_ms };
        AllowedOutcomes::of(&redis_py(faults), 20_000).verdict(&real)
    };
    let short = "pause:A:work:1";
    assert_eq!(verdict(short, false, 1_400), Verdict::Agrees);
    assert_eq!(verdict(short, false, 1_600), Verdict::UnsafeMiss);
    assert_eq!(verdict(short, false, 400), Verdict::ConservativeMiss);
    assert_eq!(verdict(short, true, 400), Verdict::UnsafeMiss);
    assert_eq!(verdict("pause:A:work:9", false, 5_000), Verdict::ConservativeMiss);
}

#[test]
fn unsafe_miss_is_one_of_safety_only_if_the_model_rules_out_its_violation() {
    let kind = |faults, has_late_write, downtime_ms| {
        let real = Findings { overlap_ms: 0, has_late_write, downtime_ms };
        AllowedOutcomes::of(&redis_py(faults), 20_000).miss_kind(&real)
    };
    assert_eq!(kind("pause:A:work:1", false, 400), None);
    assert_eq!(kind("pause:A:work:1", false, 9_000), Some(MissKind::Downtime));
    assert_eq!(kind("pause:A:work:1", true, 9_000), Some(MissKind::Safety));
    assert_eq!(kind("pause:A:work:9", true, 9_000), Some(MissKind::Downtime));
}

#[test]
fn model_with_a_check_that_the_library_lacks_has_an_unsafe_miss() {
    let right = redis_py("pause:A:0.001:6");
    let rules = KeyClientRules { stale_grant: StaleGrant::Rejected, ..*right.client_rules.keys() };
    let wrong = Setup { client_rules: ClientRules::Keys(rules), ..right };
    let real = Findings::of(&History::simulate(&right, Duration::ZERO, Some(seconds(20))));
    let verdicts = [right, wrong].map(|it| AllowedOutcomes::of(&it, 20_000).verdict(&real));
    assert_eq!(verdicts, [Verdict::Agrees, Verdict::UnsafeMiss]);
}

#[test]
fn late_write_and_slow_or_missing_takeover_exceed_limits() {
    let exceeds = |faults, rest: &[_]| {
        let entries = [&[(0, 'A', Acquires), (1_000, 'B', Requests)], rest].concat();
        exceeded_limit(&redis_py(faults), &history(&entries)).is_some()
    };
    let late_write = [(3_000, 'B', Acquires), (4_000, 'A', Writes)];
    assert!(exceeds("pause:A:1:1", &late_write) && !exceeds("pause:A:1:3", &late_write));
    let waiter = |stop_ms| [(1_500, 'A', Finishes), (9_000, 'B', Acquires), (stop_ms, 'B', Stops)];
    assert!(
        !exceeds("outage:service:1:8", &waiter(9_020))
            && exceeds("outage:service:1:8", &waiter(9_500))
    );
    let crash = (1_000, 'A', Exits);
    assert!(!exceeds("crash:A:1", &[crash, (5_100, 'B', Acquires)]));
    assert!(exceeds("crash:A:1", &[crash, (7_000, 'B', Acquires)]));
    assert!(exceeds("crash:A:1", &[crash]));
}

/// Returns the runs of the latest two campaigns as one.
fn recent_runs() -> Campaign {
    let runs = published().into_iter().rev().take(2).flat_map(|campaign| campaign.runs).collect();
    Campaign { runs, ..published().pop().expect("a campaign is published") }
}

#[test]
fn recent_campaigns_have_enough_runs_in_which_current_model_loses_a_lock() {
    let campaign = recent_runs();
    let judged = campaign.score(|_| true).judged();
    let losing = campaign.score(|run| predicts_lost_lock(run.resolved().setup())).judged();
    assert!(judged >= 500 && losing * 3 >= judged, "{losing} of {judged}");
}

#[test]
fn recent_campaigns_exceed_no_limit_of_current_model() {
    let campaign = recent_runs();
    let hour_ms = 3_600_000;
    let worst = Findings { overlap_ms: hour_ms, has_late_write: true, downtime_ms: hour_ms };
    let mut constrained = 0;
    for (run, judgment) in campaign.judgments() {
        let setup = *run.resolved().setup();
        let exceeded = match &judgment.history {
            Some(history) => exceeded_limit(&setup, history),
            None => exceeded_limit_in_findings(&setup, judgment.real),
        };
        assert_eq!(exceeded, None, "{}", run.query);
        assert_eq!(judgment.exceeded_limit, None, "{}", run.query);
        constrained += usize::from(exceeded_limit_in_findings(&setup, worst).is_some());
    }
    assert!(constrained >= 30, "a limit applies to only {constrained} runs");
}

#[test]
fn record_has_a_history_for_exactly_the_misses_and_a_cause_for_each_unsafe_miss() {
    assert_eq!(to_json(&published()).expect("campaigns serialize"), RECORD.replace('\r', ""));
    for campaign in published() {
        for (run, judgment) in campaign.judgments() {
            let findings = judgment.history.as_ref().map(Findings::of);
            assert_eq!(findings, judgment.is_notable().then_some(judgment.real), "{}", run.query);
            assert_eq!(
                judgment.miss_kind.is_some(),
                judgment.verdict == Verdict::UnsafeMiss,
                "{}",
                run.query
            );
            match &run.cause {
                Some(cause) => assert!(campaign.causes.contains_key(cause), "{cause}"),
                None => assert_ne!(judgment.verdict, Verdict::UnsafeMiss, "{}", run.query),
            }
        }
    }
}

/// The record keeps each verdict as it came out. This test keeps later changes to the model from
/// becoming less safe than the published figures say.
#[test]
fn current_model_has_no_new_unsafe_miss_in_recent_campaigns() {
    let campaign = recent_runs();
    for (run, judgment) in campaign.judgments().filter(|(_, it)| it.verdict != Verdict::UnsafeMiss)
    {
        let is_covered =
            AllowedOutcomes::covers(run.resolved().setup(), run.seconds * 1_000, &judgment.real);
        assert!(is_covered, "{}", run.query);
    }
}

#[test]
fn readme_states_the_counts_of_the_latest_campaign() {
    let score = published().pop().expect("a campaign is published").score(|_| true);
    for statement in [
        format!("latest {} runs with random faults, {} agreed", score.judged(), score.agreeing),
        format!("{} had an overlap or a late write", score.safety_misses),
        format!("{} had a longer downtime", score.downtime_misses),
        format!("{} ended better", score.conservative),
    ] {
        assert!(include_str!("../../../../README.md").contains(&statement), "{statement}");
    }
}

#[test]
fn model_allows_the_real_outcomes_that_it_once_ruled_out() {
    let real = |overlap_ms, has_late_write, downtime_ms| Findings {
        overlap_ms,
        has_late_write,
        downtime_ms,
    };
    for (query, duration_ms, real) in [
        (
            "library=shedlock&lease=3&work=3.01&every=2.47&hold=3&faults=partition:A-service:2.461:0.32,pause:A:5.79:2.02&starts=2.46,3.06&request-timeout=1",
            12_000,
            real(280, true, 380),
        ),
        (
            "library=node-redlock&renew=on&using=retried&work=5.36&renew-threshold=2.5&faults=revoke:B:work~2.85&starts=2.48,0.38&retry=300&tries=18&request-timeout=0.5&silence-timeout=0.5&reconnect=0.1",
            12_000,
            real(2_290, true, 20),
        ),
        (
            "library=redis-py&workload=cron&lease=3&work=3.19&every=4.05&max-wait=0&shutdown=release&faults=stop:A:0.651&starts=0.65,2.49&request-timeout=0.5&request-retries=0&renew-retry=prompt",
            12_000,
            real(0, false, 4_100),
        ),
        (
            "library=redsync&lease=7&work=4.19&shutdown=release&faults=stop:A:write,hang:A:2.19:8.67&starts=0.92,2.75&nodes=5&tries=76&request-timeout=0.5&request-retries=0&renew-retry=prompt",
            17_000,
            real(1_283, true, 5_742),
        ),
        (
            "library=redis-py&lease=4&work=4.32&faults=leak:A:5.24&starts=3,2.17&retry=300&request-timeout=0.5&request-retries=0&renew-retry=prompt",
            14_000,
            real(329, true, 14),
        ),
        (
            "library=client-go&lease=5&interval=0.5&deadline=3&shutdown=release&faults=pause:A:write:7.68&starts=0.69,2.46&request-timeout=half&silence-timeout=0",
            12_000,
            real(3_015, true, 6_588),
        ),
    ] {
        let run = resolve_query(&[query, "&scenario=custom&latency=5"].concat());
        assert_eq!(
            AllowedOutcomes::of(run.setup(), duration_ms).verdict(&real),
            Verdict::Agrees,
            "{query}"
        );
    }
}
