//! Tests that a report makes only true statements, and each of them once.

use locksim_analysis::Run;
use locksim_check::adviser::{
    Evaluation, Requirement, drift_tolerance, effective_settings, possible_causes,
};
use locksim_check::symptoms::SymptomCause;
use locksim_check::text::{FindingText, Report};
use locksim_model::limits::LimitValue;
use locksim_model::search::{Bounds, FaultKinds};
use locksim_model::{FaultKind, Property, ServiceKind};
use locksim_params::Keyword;
use locksim_params::library::LibraryId;
use locksim_test_support::{resolve_query, start_search, sweep};

use crate::properties::ASSESSMENTS;
use crate::support::query;

/// Returns all sentences of a report, including those that the page folds.
fn sentences(report: Report) -> Vec<String> {
    let Report { results, conditions, assumptions, .. } = report;
    let mut texts =
        [results, conditions.answer, conditions.fix, conditions.table, assumptions].concat();
    texts.extend(report.limits.into_iter().map(|limit| limit.text).chain(report.conflict));
    texts.extend(report.unchecked.into_iter().map(|entry| entry.text));
    texts.extend(
        report.findings.into_iter().flat_map(|finding| [finding.title(), finding.explanation]),
    );
    texts.extend(report.advice.into_iter().flat_map(|advice| [advice.title, advice.explanation]));
    texts.extend(report.rows.into_iter().map(|row| row.note));
    if let Some(fix) = report.fix {
        texts.extend([fix.title].into_iter().chain(fix.notes).chain(fix.gain).chain(fix.costs));
    }
    texts
        .iter()
        .flat_map(|text| text.trim_end_matches('.').split_terminator(". "))
        .map(String::from)
        .collect()
}

#[test]
fn report_has_each_sentence_and_each_condition_of_its_limits_once() {
    let (mut failures, mut condition_count) = (Vec::new(), 0);
    for assessment in ASSESSMENTS.iter() {
        let (report, current) = (Report::of(assessment), &assessment.current);
        let (answer, mut all) = (report.conditions.answer.concat(), sentences(report));
        all.sort();
        let mut wrong: Vec<String> =
            all.windows(2).filter(|pair| pair[0] == pair[1]).map(|pair| pair[0].clone()).collect();
        for &limit in Requirement::ALL {
            let [before, after] = [current, assessment.after_fix()].map(|lock| {
                lock.conditions(limit).into_iter().map(|condition| condition.clause.to_string())
            });
            condition_count += before.len();
            wrong.extend(
                before
                    .clone()
                    .filter(|clause| current.is_stated(limit) && !answer.contains(clause)),
            );
            wrong.extend(
                before.chain(after).filter(|clause| all.concat().matches(clause).count() != 1),
            );
        }
        failures.extend(wrong.iter().map(|text| format!("{text}: {}", current.query.print())));
    }
    assert!(failures.is_empty(), "{failures:#?}");
    assert!(condition_count >= sweep::min_hits(100), "only {condition_count} conditions");
}

/// Returns whether what `cost` names is worse `after` the fix than `before`.
fn is_worse(cost: &str, before: &Evaluation, after: &Evaluation) -> bool {
    let limits = |requirement| {
        [before, after].map(|lock| Some(lock.measurement(requirement)?.limit.duration))
    };
    let falls = |requirement| {
        !limits(requirement).is_sorted()
            && !limits(requirement).contains(&Some(LimitValue::Unknown))
    };
    let runs = [before, after].map(|lock| effective_settings(&lock.query.run()));
    let ([old, new], [was, is]) =
        (runs.map(|run| *run.params()), limits(Requirement::FailoverTime));
    let [old_forms, new_forms] = [before, after].map(|lock| {
        lock.measurement(Requirement::Outage).into_iter().flat_map(|it| it.outage_limits())
    });
    let falls_in_one_form = old_forms.zip(new_forms).any(|(old, new)| new.1 < old.1);
    let takeovers =
        [before, after].map(|lock| Some(lock.measurement(Requirement::FailoverTime)?.simulated()));
    let measures = [
        ("stays held for longer", old.lease < new.lease || was < is),
        ("now misses", before.runs_lost_by_crash() < after.runs_lost_by_crash()),
        ("for up to", was < is),
        ("a standby takes over", takeovers[0] < takeovers[1]),
        ("now loses its connection", old.deployment.user_timeout != new.deployment.user_timeout),
        ("partitioned holder can keep working", is < was),
        ("Work of", falls(Requirement::Work)),
        ("A pause of", falls(Requirement::Pause)),
        ("An outage of", falls(Requirement::Outage)),
        ("can now cost you the lock if", falls_in_one_form),
        (
            "now time out",
            old.effective_connection().request_timeout
                != new.effective_connection().request_timeout,
        ),
        (
            "now be closed",
            new.effective_connection().silence_timeout < old.effective_connection().silence_timeout,
        ),
        (
            "connect more often",
            new.effective_connection().reconnect < old.effective_connection().reconnect,
        ),
        (
            "now sees errors",
            new.effective_connection().request_retries < old.effective_connection().request_retries,
        ),
        ("clock drift", drift_tolerance(&runs[1]) < drift_tolerance(&runs[0])),
        ("renews its lease", !runs.map(|run| run.setup().renewal_interval()).is_sorted()),
        ("now expires before", new.lease < old.lease),
        ("lease is now longer", old.lease < new.lease),
        ("cannot start again", old.hold < new.hold),
        ("can start again sooner", new.hold < old.hold),
        ("waiter takes longer", old.tries < new.tries || old.max_wait < new.max_wait),
        ("cannot reach Consul", old.watch_retry < new.watch_retry),
        ("merely paused", new.profile().lock_delay() < old.profile().lock_delay()),
    ];
    let mut new_problems = after
        .problems()
        .filter(|finding| finding.requirement.is_none() && before.finding(finding.id).is_none());
    measures.iter().any(|(phrase, is_worse)| cost.contains(phrase) && *is_worse)
        || new_problems.any(|finding| cost.starts_with(&FindingText::of(finding, after).title()))
}

#[test]
fn cost_is_something_that_the_fix_makes_worse() {
    let (mut failures, mut count) = (Vec::new(), 0);
    for assessment in ASSESSMENTS.iter() {
        for cost in Report::of(assessment).fix.into_iter().flat_map(|fix| fix.costs) {
            count += 1;
            if !is_worse(&cost, &assessment.current, assessment.after_fix()) {
                failures.push(format!("{cost} {}", assessment.current.query.print()));
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
    assert!(count >= sweep::min_hits(60), "only {count} costs");
}

#[test]
fn symptom_lists_only_causes_with_a_run_and_each_general_one_that_the_search_finds() {
    let libraries = LibraryId::KEYWORDS.iter().map(|library| format!("library={library}"));
    let services = ServiceKind::KEYWORDS.iter().map(|service| format!("service={service}"));
    let (mut failures, mut found_count) = (Vec::new(), 0);
    for lock in libraries.chain(services) {
        let check = query(&format!("{lock}&lease=30&keepalive=30&symptom=two-holders"));
        let listed = possible_causes(&Evaluation::of(&check));
        for entry in &listed {
            let run = Run::of(&resolve_query(&entry.run));
            assert!(
                Property::ALL.iter().any(|violation| violation.occurred_in(&run.trace.outcome))
                    || run.longest_concurrent_work().is_some(),
                "{}",
                entry.run
            );
        }
        let lock = if check.lock.workload.is_leader() { check.run() } else { check.update_run() };
        for (cause, kinds) in [
            (SymptomCause::Pause, &[FaultKind::Pause][..]),
            (SymptomCause::Partition, &[FaultKind::Partition]),
            (
                SymptomCause::Restart,
                &[FaultKind::Restart, FaultKind::Failover, FaultKind::StateLossOutage],
            ),
        ] {
            let property = Property::worst_for(lock.params().workload);
            let bounds = Bounds { property, max_faults: 1, kinds: FaultKinds::of(kinds) };
            let found = start_search(&lock, bounds).with_budget(200_000).finish().counterexample;
            found_count += usize::from(found.is_some());
            if let Some(run) = found.filter(|_| listed.iter().all(|entry| entry.cause != cause)) {
                failures
                    .push(format!("{cause:?} {:?}", lock.reproduce(&run).map(|run| run.print())));
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
    assert!(found_count >= 15, "only {found_count} searches found a violation");
}
