//! Tests of how `Run` groups events by client.

use locksim_analysis::Run;
use locksim_model::{EventKind, ServiceKind};
use locksim_params::Keyword;
use locksim_test_support::{
    A, at_millis, query_string, resolve_query, restart_setups, run_query, sample, sweep,
};

#[test]
fn job_is_skipped_immediately_if_refused_but_after_timeout_if_service_hangs() {
    for service in ServiceKind::KEYWORDS {
        let skipped = |kind| {
            let query = format!(
                "service={service}&workload=cron&latency=5&scenario=custom&faults={kind}:service:0:30"
            );
            Run::of(&run_query(&query).resolved)
                .first_attempt(A)
                .skipped_at
                .expect("client A should skip the first job")
        };
        assert!(
            skipped("refuse") == at_millis(10) && skipped("outage") >= at_millis(50),
            "{service}"
        );
    }
}

#[test]
fn each_restart_begins_an_attempt_with_a_tenure_of_its_own() {
    for params in sample(restart_setups()).take(sweep::input_count(3_000)) {
        let run = Run::of(&params.resolve());
        let query = query_string(&params);
        for (index, event) in run.trace.events.iter().enumerate() {
            if event.client().is_some() {
                let attempt = run.attempt_of(index);
                assert!(
                    attempt.includes(event) && attempt.generation == event.generation,
                    "{query}"
                );
                assert!(
                    event.kind != EventKind::Restarted || attempt.restarted_at == Some(event.at),
                    "{query}"
                );
            }
        }
        for attempt in run.attempts() {
            let is_own = |index: usize| run.tenures[index].generation == attempt.generation;
            assert!(
                attempt.tenure.is_none_or(is_own) || run.setup().client_rules.keeps_identity(),
                "{query}"
            );
        }
        assert_eq!(
            run.trace.outcome.lost_updates == 0,
            run.overwritten_clients().is_empty(),
            "{query}"
        );
    }
}

#[test]
fn process_with_the_same_identity_continues_the_tenure() {
    let run = Run::of(&resolve_query("library=patroni&scenario=custom&faults=crash:A:1:2"));
    let own = run.attempts().filter(|attempt| attempt.id == A);
    let attempts: Vec<_> =
        own.map(|attempt| (attempt.tenure, attempt.crashed_at, attempt.restarted_at)).collect();
    assert_eq!(
        attempts,
        [(Some(0), Some(at_millis(1_000)), None), (Some(0), None, Some(at_millis(3_000)))]
    );
}

#[test]
fn delayed_write_of_a_previous_process_has_neither_the_new_lock_nor_the_new_lease() {
    let query = "scenario=custom&work=3&starts=0,100&faults=delay:A-storage:0:5,crash:A:3.2:1";
    let run = Run::of(&resolve_query(query));
    let old = &run.accepted_writes[0];
    assert_eq!(run.tenure_at(old.at).map(|tenure| tenure.client), Some(A));
    assert_eq!((old.is_late, old.has_lock, old.has_lease), (true, false, false));
}
