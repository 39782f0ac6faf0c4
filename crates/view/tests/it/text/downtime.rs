//! Tests that the verdict reports the duration of any downtime and explains what caused it.

use locksim_analysis::explain;
use locksim_model::engine::{StepBudget, World};
use locksim_model::{Duration, WorkloadKind};
use locksim_params::Keyword;
use locksim_test_support::{
    FAST_EXPIRY_SERVICES, query_string, run, run_query, sample, sweep, workload_setups,
};

use crate::support::{Analyze as _, verdict_text};

#[test]
fn downtime_omits_causes_that_added_no_delay() {
    for query in [
        "service=consul&workload=leader&lease=15&scenario=stop&shutdown=release",
        "service=postgres&workload=leader&scenario=crash",
    ] {
        let explanation = explain(&run_query(query).analyzed());
        assert_eq!(
            explanation.episodes.worst.takeover().map(|takeover| takeover.delay),
            Some(None)
        );
        assert_eq!(explanation.notes, [], "{query}");
    }
}

#[test]
fn leader_verdict_always_reports_downtime() {
    for trace in sample(workload_setups())
        .filter(|it| it.workload == WorkloadKind::Leader)
        .take(sweep::input_count(500))
        .map(run)
    {
        let (verdict, query) = (verdict_text(&trace), query_string(trace.params()));
        let has_gap = trace
            .analyzed()
            .idle_intervals
            .iter()
            .any(|it| it.to < trace.end && it.duration() > Duration::ZERO);
        let phrases = [
            "No leader for ",
            "No progress for ",
            "There is no leader for ",
            " without a leader",
            "No leader can make progress",
            "is truncated",
        ];
        assert!(!has_gap || phrases.iter().any(|it| verdict.contains(it)), "{query}: {verdict}");
        if verdict.contains("trades availability for safety") {
            let until = trace.end + Duration::from_secs(600);
            let continued = World::without_early_abort(&trace.setup)
                .outcome_at(until, &StepBudget::unlimited());
            assert!(continued.is_unsafe() && !trace.outcome.is_unsafe(), "{query}");
        }
    }
}

#[test]
fn verdict_starts_with_downtime_when_leader_changes() {
    for service in FAST_EXPIRY_SERVICES.iter().map(|service| service.keyword()) {
        for rest in ["crash", "stop", "stop&shutdown=keep"] {
            let query = format!("service={service}&workload=leader&scenario={rest}");
            let verdict = verdict_text(&run_query(&query));
            assert!(verdict.starts_with("No leader for "), "{query}: {verdict}");
        }
    }
}
