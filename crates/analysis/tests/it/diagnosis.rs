//! Counterfactual diagnosis: the causes of each violation.

use locksim_analysis::diagnose;
use locksim_analysis::diagnosis::{candidate_causes, without_causes};
use locksim_model::{EventKind, Outcome, OutcomeClass, Property, ServiceKind, Trace, WorkloadKind};
use locksim_params::Keyword;
use locksim_test_support::{SimulatedRun, any_setups, query_string, run, run_query, sample, sweep};

fn find_causes(link: &str) -> Vec<String> {
    let trace = run_query(link);
    diagnose(&trace.resolved, &trace)
        .causes()
        .iter()
        .map(|cause| cause.to_query_text(&trace.resolved))
        .collect()
}

#[test]
fn no_run_is_safe_in_which_somebody_alive_never_gets_the_lock_or_nobody_writes() {
    for SimulatedRun { resolved, trace } in
        sample(any_setups()).take(sweep::input_count(1_000)).map(run)
    {
        let Trace { events, outcome, .. } = trace;
        let got = |client| outcome.waits.iter().any(|(who, _)| *who == client);
        let died = |client| {
            events.iter().any(|it| {
                it.client() == Some(client)
                    && matches!(it.kind, EventKind::Crashed | EventKind::ShutDown { .. })
            })
        };
        // A standby, and a client that skips a job, need no turn.
        if resolved.setup().workload.kind() == WorkloadKind::Update
            && resolved.setup().client_ids().any(|client| !got(client) && !died(client))
            || outcome.accepted == 0
        {
            assert!(outcome.class() <= OutcomeClass::Incomplete, "{}", resolved.print());
        }
    }
}

#[test]
fn without_its_causes_a_harm_is_gone_and_no_fewer_will_do() {
    for params in sample(any_setups()).take(sweep::input_count(3_000)) {
        let SimulatedRun { resolved, trace } = run(params);
        let (diagnosis, link) = (diagnose(&resolved, &trace), resolved.print());
        let stays = |harm: Property, causes: &[_]| {
            harm.occurred_in(&Outcome::of(*without_causes(&resolved, causes).setup()))
        };
        for finding in &diagnosis.findings {
            assert!(!stays(finding.property, &finding.causes), "{link}");
            assert!(!stays(finding.property, &diagnosis.causes()), "{link}");
            assert!(
                matches!(finding.property, Property::Stuck | Property::MissedJob)
                    || !finding.affected_clients.is_empty(),
                "{link}"
            );
        }
        let Some(worst) = diagnosis.findings.first() else {
            assert!(diagnosis.class >= OutcomeClass::Incomplete, "{link}");
            continue;
        };
        for index in 0..worst.causes.len() {
            let fewer = [&worst.causes[..index], &worst.causes[index + 1..]].concat();
            assert!(stays(worst.property, &fewer), "{link}");
        }
        if worst.causes.len() > 1 {
            assert!(
                candidate_causes(&resolved).into_iter().all(|one| stays(worst.property, &[one])),
                "{link}"
            );
        }
    }
}

#[test]
fn a_check_that_is_said_to_rule_a_loss_out_does_so() {
    for params in sample(any_setups()).take(sweep::input_count(10_000)) {
        let outcome = Outcome::of(*params.resolve().setup());
        assert!(
            !outcome.is_protected || outcome.class() >= OutcomeClass::Stuck,
            "{}",
            query_string(&params)
        );
    }
}

#[test]
fn two_faults_that_are_each_enough_are_both_named() {
    let link = "service=redis&scenario=custom&faults=pause:A:work:8,delay:A-storage:write:8";
    assert_eq!(find_causes(link), ["delay:A-storage:write:8", "pause:A:work:8"]);
}

#[test]
fn a_harmless_freeze_is_not_blamed_for_what_a_partition_did() {
    let link = "service=redis&renew=on&work=8&scenario=custom&faults=pause:A:1:0.1,partition:A-service:1.5:20";
    assert_eq!(find_causes(link), ["partition:A-service:1.5:20"]);
}

#[test]
fn each_harm_has_causes_of_its_own() {
    let link = "service=redis&lease=10&work=12&clients=3&release=naive&scenario=normal";
    assert_eq!(find_causes(link), ["work=12", "release=naive"]);
    assert_eq!(find_causes("service=redis&scenario=overrun"), ["scenario=overrun"]);
}

#[test]
fn without_all_suspects_every_usual_run_is_safe() {
    for &service in ServiceKind::ALL {
        let resolved =
            run_query(&format!("service={}&work=20&latency=300&clients=4", service.keyword()))
                .resolved;
        assert_eq!(
            Outcome::of(*without_causes(&resolved, &candidate_causes(&resolved)).setup()).class(),
            OutcomeClass::Safe
        );
    }
}

#[test]
fn a_fault_that_only_makes_a_run_longer_is_not_blamed() {
    let mut diagnosed = 0;
    for seed in 0..10 {
        let link = format!(
            "service=redis&workload=cron&every=5&starts=0,0.7&jitter=300&seed={seed}&scenario=custom&faults=crash:B:30m"
        );
        let causes = find_causes(&link);
        assert!(!causes.contains(&"crash:B:30m".into()), "{link}");
        diagnosed += usize::from(!causes.is_empty());
    }
    assert!(diagnosed >= 5, "only {diagnosed} of 10 runs have a violation with a cause");
}
