//! Tests that the diagnosis finds the causes of each violation.

use locksim_analysis::diagnose;
use locksim_analysis::diagnosis::{candidate_causes, is_violated, rerun_without, without_causes};
use locksim_model::{EventKind, Outcome, OutcomeClass, Property, ServiceKind, Trace, WorkloadKind};
use locksim_params::Keyword;
use locksim_test_support::{SimulatedRun, any_setups, query_string, run, run_query, sample, sweep};

fn find_causes(query: &str) -> Vec<String> {
    let trace = run_query(query);
    diagnose(&trace.resolved, &trace)
        .causes()
        .iter()
        .map(|cause| cause.to_query_text(&trace.resolved))
        .collect()
}

#[test]
fn run_with_starved_client_or_no_writes_is_not_safe() {
    for SimulatedRun { resolved, trace } in
        sample(any_setups()).take(sweep::input_count(1_000)).map(run)
    {
        let Trace { events, outcome, .. } = trace;
        let acquired = |client| outcome.waits.iter().any(|(id, _)| *id == client);
        let died = |client| {
            events.iter().any(|it| {
                it.client() == Some(client)
                    && matches!(it.kind, EventKind::Crashed | EventKind::ShutDown { .. })
            })
        };
        // Standby leaders and clients that skip a job do not need to acquire the lock.
        if resolved.setup().workload.kind() == WorkloadKind::Update
            && resolved.setup().client_ids().any(|client| !acquired(client) && !died(client))
            || outcome.accepted == 0
        {
            assert!(outcome.class() <= OutcomeClass::Incomplete, "{}", resolved.print());
        }
    }
}

#[test]
fn causes_are_minimal_and_removing_them_eliminates_violation() {
    // Without the failover, the write is still late, but tokens then rule out a loss.
    let protected = run_query(
        "service=redis&scenario=failover&storage=fencing&fence-reads=on&token=incr&renew=off&work=30",
    );
    // The library waits for the lock whether or not the number of tries is set.
    let waiting = run_query(
        "library=redisson&workload=cron&scenario=custom&storage=fencing&lease=5&renew=auto&hold=0.5\
         &starts=0.079&tries=29&token=incr&clock=slew",
    );
    let random = sample(any_setups()).take(sweep::input_count(3_000)).map(run);
    for SimulatedRun { resolved, trace } in random.chain([protected, waiting]) {
        let (diagnosis, query) = (diagnose(&resolved, &trace), resolved.print());
        let persists = |property: Property, causes: &[_]| {
            is_violated(property, &Outcome::of(&rerun_without(&resolved, &trace, causes)))
        };
        for violation in &diagnosis.violations {
            assert!(!persists(violation.property, &violation.causes), "{query}");
            assert!(!persists(violation.property, &diagnosis.causes()), "{query}");
            assert!(
                matches!(violation.property, Property::Stuck | Property::MissedJob)
                    || !violation.affected_clients.is_empty(),
                "{query}"
            );
        }
        let Some(worst) = diagnosis.violations.first() else {
            assert!(diagnosis.class >= OutcomeClass::Incomplete, "{query}");
            continue;
        };
        for index in 0..worst.causes.len() {
            let fewer = [&worst.causes[..index], &worst.causes[index + 1..]].concat();
            assert!(persists(worst.property, &fewer), "{query}");
        }
        if worst.causes.len() > 1 {
            assert!(
                candidate_causes(&resolved)
                    .into_iter()
                    .all(|cause| persists(worst.property, &[cause])),
                "{query}"
            );
        }
    }
}

#[test]
fn protected_run_has_no_lost_update_or_duplicate() {
    let mut hits = 0;
    for params in sample(any_setups()).take(sweep::input_count(10_000)) {
        let outcome = Outcome::of(params.resolve().setup());
        if outcome.is_protected {
            assert_eq!(
                (outcome.lost_updates, outcome.duplicates),
                (0, 0),
                "{}",
                query_string(&params)
            );
            hits += usize::from(outcome.rejected > 0);
        }
    }
    assert!(hits >= sweep::min_hits(100), "{hits}");
}

#[test]
fn idempotency_key_excuses_an_overlap_only_within_one_job() {
    for (timing, class) in
        [("every=60&starts=0,6", OutcomeClass::Protected), ("every=6", OutcomeClass::Concurrent)]
    {
        let query = format!(
            "service=redis&workload=cron&scenario=normal&storage=idempotent&work=8&{timing}"
        );
        let outcome = &locksim_test_support::run_query(&query).outcome;
        assert!(!outcome.work_overlap.is_zero(), "{query}");
        assert_eq!(outcome.class(), class, "{query}");
    }
}

#[test]
fn blames_both_faults_if_either_alone_causes_violation() {
    let query = "service=redis&scenario=custom&faults=pause:A:work:8,delay:A-storage:write:8";
    assert_eq!(find_causes(query), ["delay:A-storage:write:8", "pause:A:work:8"]);
}

#[test]
fn blames_partition_not_unrelated_pause() {
    let query = "service=redis&renew=on&work=8&scenario=custom&faults=pause:A:1:0.1,partition:A-service:1.5:20";
    assert_eq!(find_causes(query), ["partition:A-service:1.5:20"]);
}

#[test]
fn each_violation_has_its_own_causes() {
    let query = "service=redis&lease=10&work=12&clients=3&release=naive&scenario=normal";
    assert_eq!(find_causes(query), ["work=12", "release=naive"]);
    assert_eq!(find_causes("service=redis&scenario=overrun"), ["scenario=overrun"]);
}

#[test]
fn removing_all_candidate_causes_makes_run_safe() {
    for &service in ServiceKind::ALL {
        let resolved =
            run_query(&format!("service={}&work=20&latency=300&clients=4", service.keyword()))
                .resolved;
        assert_eq!(
            Outcome::of(without_causes(&resolved, &candidate_causes(&resolved)).setup()).class(),
            OutcomeClass::Safe
        );
    }
}

#[test]
fn does_not_blame_fault_that_only_makes_run_longer() {
    let mut diagnosed = 0;
    for seed in 0..10 {
        let query = format!(
            "service=redis&workload=cron&every=5&starts=0,0.7&jitter=300&seed={seed}&scenario=custom&faults=crash:B:30m"
        );
        let causes = find_causes(&query);
        assert!(!causes.contains(&"crash:B:30m".into()), "{query}");
        diagnosed += usize::from(!causes.is_empty());
    }
    assert!(diagnosed >= 5, "only {diagnosed} of 10 runs have a violation with a cause");
}
