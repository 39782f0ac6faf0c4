//! Property tests for the advice on arbitrary locks.

use std::sync::LazyLock;

use locksim_check::adviser::{Advice, Reason, Requirement, Verdict, advise};
use locksim_check::query::{CheckQuery, RequirementKey};
use locksim_check::text::Report;
use locksim_check::text::form::FormField;
use locksim_model::limits::covers;
use locksim_model::search::{Bounds, FaultKinds, SearchAnswer};
use locksim_model::{
    ClientId, Duration, Event, EventKind, Fault, FaultKind, OutageMode, Outcome, Property, Start,
    StorageCheckKind, Time, Trace, WorkloadKind,
};
use locksim_params::{Params, PoolMode, Query, parse_duration};
use locksim_test_support::{B, run, seconds, start_search, sweep};
use locksim_view::Resource;

use crate::support::checks;

/// The advice for 20 random queries per library and per service, or for a sample of those queries.
pub static ADVICE: LazyLock<Vec<Advice>> =
    LazyLock::new(|| checks().take(sweep::input_count(19 * 20)).map(|it| advise(&it)).collect());

/// Returns the entries of `ADVICE` that propose settings, each paired with its proposed query.
fn proposals() -> impl Iterator<Item = (&'static Advice, CheckQuery)> {
    ADVICE.iter().filter_map(|it| Some((it, it.proposed?)))
}

/// Asserts that `holds` is true for every case, and lists all failing queries.
fn assert_all<T>(
    cases: impl Iterator<Item = (&'static Advice, T)>,
    holds: impl Fn(&Advice, T) -> bool,
) {
    let broken: Vec<String> = cases
        .filter_map(|(advice, it)| (!holds(advice, it)).then(|| advice.query.print()))
        .collect();
    assert!(broken.is_empty(), "{broken:#?}");
}

#[test]
fn sample_covers_every_verdict() {
    for verdict in Verdict::ALL {
        assert!(
            ADVICE.iter().filter(|it| it.verdict() == *verdict).count()
                >= sweep::min_hits(15).max(1),
            "{verdict:?}"
        );
    }
}

#[test]
fn query_and_proposal_round_trip() {
    let all = ADVICE
        .iter()
        .flat_map(|it| [it.query].into_iter().chain(it.proposed).map(move |query| (it, query)));
    assert_all(all, |_, query| CheckQuery::parse(&query.print()) == (query, Vec::new()));
}

#[test]
fn checking_proposal_again_keeps_settings_and_limits() {
    assert_all(proposals(), |advice, proposed| {
        let again = advise(&proposed);
        let same = |requirement| {
            advice
                .assessment(requirement)
                .and_then(|it| it.proposed)
                .is_none_or(|it| again.assessment(requirement).is_none_or(|row| row.current == it))
        };
        again.verdict() == Verdict::Keep && Requirement::ALL.iter().copied().all(same)
    });
}

/// Returns the first acquisition of the lock at or after `since`.
fn acquisition(trace: &Trace, since: Time) -> Option<(ClientId, Time)> {
    let is_acquisition =
        |it: &&Event| it.at >= since && matches!(it.kind, EventKind::Acquired { .. });
    trace.events.iter().find(is_acquisition).and_then(|it| Some((it.client()?, it.at)))
}

/// Returns the requirements that `query` violates, determined by simulating it directly instead of
/// asking the adviser. Each fault is injected at several points while the first client holds the
/// lock.
fn violated_requirements(query: &CheckQuery) -> Vec<&'static str> {
    let required = |key| query.required_value(key).filter(|it| !it.is_zero());
    let mut protected = *query.run().to_custom().params();
    if let Some(skew) = required(RequirementKey::Skew) {
        protected.starts = protected.starts.with(B, skew);
    }
    // A storage check would mask the loss of the lock.
    let lock =
        Params { storage: StorageCheckKind::Unchecked, pool: PoolMode::Session, ..protected };
    let is_exclusive =
        |it: &Outcome| it.lost_updates + it.stepdowns == 0 && it.work_overlap.is_zero();
    let is_safe = |it: &Outcome| is_exclusive(it) && it.duplicates == 0;

    let baseline = run(lock);
    let mut results = vec![("work and skew", is_safe(&baseline.outcome))];
    let (holder, acquired) =
        acquisition(&baseline, Time::ZERO).expect("a client acquires the lock");
    let setup = &baseline.setup;
    let (lease, workload) = (setup.profile().finite_lease(), setup.workload.kind());
    let tenure = if workload == WorkloadKind::Leader { lease } else { setup.clients[holder].work };
    for at in [1, 3, 5].map(|sixths| acquired + tenure * sixths / 6) {
        let inject = |params: Params, fault: Fault| {
            Trace::of(params.resolve().setup().with_faults([fault.with_start(Start::At(at))]))
        };
        if let Some(pause) = required(RequirementKey::Pause) {
            results.push(("pause", is_safe(&inject(lock, Fault::pause(holder, pause)).outcome)));
        }
        if let Some(outage) = required(RequirementKey::Outage) {
            let trace = inject(lock, OutageMode::Hang.to_fault(outage));
            results.push(("outage", is_exclusive(&trace.outcome)));
        }
        if let Some(longest) = required(RequirementKey::FailoverTime) {
            let next = acquisition(&inject(lock, Fault::crash(holder)), at);
            results
                .push(("failover time", next.is_some_and(|(_, next)| next.since(at) <= longest)));
        }
        // The resource must stay safe even in a pause that outlasts the lease.
        let outcome = || inject(protected, Fault::pause(holder, lease * 3)).outcome;
        let is_protected = match query.protected_resource() {
            Resource::Work => true,
            Resource::Effect if workload.is_scheduled() => outcome().duplicates == 0,
            Resource::Data if protected.storage == StorageCheckKind::IdempotencyKey => {
                outcome().duplicates == 0
            }
            Resource::Data | Resource::Effect => outcome().lost_updates == 0,
        };
        results.push(("protection", is_protected));
    }
    results.into_iter().filter(|(_, is_met)| !is_met).map(|(name, _)| name).collect()
}

#[test]
fn proposal_meets_all_requirements_and_library_rules() {
    assert_all(proposals(), |advice, proposed| {
        let mut findings = advice
            .assessments
            .iter()
            .map(|it| it.proposed)
            .chain(advice.protection.map(|it| it.proposed));
        proposed.run().params().rule_violation().is_none()
            && findings.all(|it| it.is_some_and(|it| it.is_met))
    });
    let violations: Vec<_> = proposals()
        .map(|(_, it)| (it.print(), violated_requirements(&it)))
        .filter(|(_, violated)| !violated.is_empty())
        .collect();
    assert!(violations.is_empty(), "{violations:#?}");
    assert!(proposals().count() >= sweep::min_hits(30).max(1));
}

#[test]
fn listed_changes_are_complete_and_reason_matches_verdict() {
    assert_all(proposals(), |advice, proposed| {
        let mut changed = Query::from(advice.query.lock);
        advice.changes().iter().for_each(|it| (it.key.set)(&mut changed, it.value(&proposed.lock)));
        advice.query.with_settings(changed.params) == proposed
            && (advice.reason == Reason::AllMet) == (advice.verdict() == Verdict::Keep)
    });
}

#[test]
fn lease_is_shortened_only_to_meet_failover_time() {
    let shortened = proposals().filter(|(advice, it)| {
        it.lock.lease < advice.query.lock.lease && it.run().setup().profile().has_lease()
    });
    assert_all(shortened, |advice, _| {
        let relaxed = CheckQuery {
            requirements: advice
                .query
                .requirements
                .with(RequirementKey::FailoverTime, Some(seconds(48 * 3_600))),
            ..advice.query
        };
        let lease = advice.query.lock.lease.finite();
        lease.is_none_or(|current| {
            advise(&relaxed).proposed.is_none_or(|it| it.lock.lease >= current)
        })
    });
}

#[test]
fn check_fails_when_work_outlasts_lease_without_renewal() {
    let outlasts = |it: &&Advice| {
        let lock = *it.query.run().setup();
        !lock.has_renewals()
            && lock.max_work_duration()
                > lock.profile().granted_lease
                    * if lock.profile().lock_delay().is_zero() { 1 } else { 2 }
    };
    let cases: Vec<&Advice> = ADVICE.iter().filter(outlasts).collect();
    assert!(cases.len() >= sweep::min_hits(15).max(1));
    assert_all(cases.into_iter().map(|it| (it, ())), |advice, ()| {
        advice.verdict() != Verdict::Keep
            && advice.assessment(Requirement::Work).is_some_and(|it| !it.current.is_met)
    });
}

#[test]
fn stricter_requirement_never_gives_milder_verdict() {
    let severity = |it: &Advice| Verdict::ALL.iter().position(|verdict| *verdict == it.verdict());
    let stricter = ADVICE.iter().flat_map(|it| {
        RequirementKey::ALL
            .iter()
            .filter(|key| it.query.is_applicable(**key))
            .map(move |&key| (it, key))
    });
    assert_all(stricter.step_by(2), |advice, key| {
        let value = match (key, advice.query.required_value(key)) {
            (RequirementKey::FailoverTime, current) => current.unwrap_or(seconds(120)) / 2,
            (_, current) => current.unwrap_or_default() * 5 / 4 + seconds(1),
        };
        let after = advise(&CheckQuery {
            requirements: advice.query.requirements.with(key, Some(value)),
            ..advice.query
        });
        // If the settings already meet all requirements, a larger safety margin is proposed only if
        // the failover time allows it.
        let has_lost_margin = key == RequirementKey::FailoverTime
            && matches!(advice.reason, Reason::LowMargin(_))
            && !after.has_margin;
        severity(&after) >= severity(advice)
            || has_lost_margin && advice.verdict() == Verdict::Change
    });
}

#[test]
fn every_conflict_has_satisfiable_relaxations() {
    assert_all(
        ADVICE.iter().filter_map(|it| Some((it, it.conflict.as_ref()?))),
        |advice, conflict| {
            let is_satisfiable = |query: &CheckQuery| {
                advise(&CheckQuery::parse(&query.print()).0).verdict() != Verdict::Conflict
            };
            !conflict.relaxations.is_empty()
                && conflict.relaxations.iter().all(|it| {
                    is_satisfiable(&it.query) && it.query.lock.storage == advice.query.lock.storage
                })
        },
    );
}

#[test]
fn report_shows_proposed_values_consistently() {
    assert_all(proposals(), |advice, proposed| {
        let report = Report::of(advice);
        let lines = report.recommendations.iter().flat_map(|it| {
            it.code.iter().filter(|code| !code.old.is_empty()).flat_map(|code| &code.new)
        });
        let diff = lines.map(String::as_str).collect::<Vec<&str>>().join("\n");
        let titles: String =
            report.recommendations.iter().map(|it| it.title.replace('\u{a0}', " ")).collect();
        let example = report.example_code.map(|it| it.text).unwrap_or_default();
        let is_reported = advice.changes().into_iter().all(|setting| {
            let Some(duration) = setting.value(&proposed.lock).duration() else { return true };
            let printed = FormField::Setting(setting).value(&proposed);
            let is_in_code =
                setting.field.is_none() || diff.contains(&printed) && example.contains(&printed);
            is_in_code
                && [printed, locksim_view::text::format_exact(duration)]
                    .iter()
                    .any(|it| titles.contains(&format!("to {it}")))
        });
        // Table values are rounded conservatively, by less than a minute.
        let listed = advice
            .assessments
            .iter()
            .filter(|it| it.requirement != Requirement::Outage || it.current.required.is_some());
        let is_in_table =
            listed.filter_map(|row| Some((row, row.proposed?))).all(|(row, finding)| {
                let (limit, witness) =
                    (finding.limit, finding.witness().map(|it| it.print_minimal()));
                let Some(exact) = limit.duration.ok().filter(|it| !it.is_zero()) else {
                    return true;
                };
                let cells = report
                    .rows
                    .iter()
                    .filter_map(|it| it.cells.last())
                    .filter(|it| witness.is_some() && it.run == witness);
                cells.filter_map(|it| parse_duration(&it.text)).any(|shown| {
                    let (low, high) = if row.requirement.is_upper_bound() {
                        (exact, shown)
                    } else {
                        (shown, exact)
                    };
                    low <= high && high < low + seconds(60)
                })
            });
        is_reported && is_in_table
    });
}

#[test]
fn headline_quotes_limit_from_table() {
    let failing = proposals().filter_map(|(it, _)| {
        if let Reason::Unmet(requirement) = it.reason { Some((it, requirement)) } else { None }
    });
    assert_all(
        failing.filter(|(_, requirement)| {
            matches!(
                requirement,
                Requirement::Outage
                    | Requirement::FailoverTime
                    | Requirement::Partition
                    | Requirement::Attempts
            )
        }),
        |advice, requirement| {
            let (report, finding) = (
                Report::of(advice),
                advice
                    .assessment(requirement)
                    .expect("unmet requirement should be assessed")
                    .current,
            );
            let (limit, witness) = (finding.limit, finding.witness().map(|it| it.print_minimal()));
            let mut cells = report
                .rows
                .iter()
                .map(|it| &it.cells[0])
                .filter(|it| witness.is_some() && it.run == witness);
            limit.duration.is_err()
                || cells.any(|it| {
                    [&report.headline, &report.explanation]
                        .iter()
                        .any(|text| text.contains(&it.text))
                })
        },
    );
}

#[test]
fn proposed_run_has_same_fault_and_no_violation() {
    let changed = ADVICE
        .iter()
        .filter(|it| matches!(it.reason, Reason::Unmet(_)))
        .filter_map(|it| Some((it, it.proposed_run?)));
    assert_all(changed, |advice, replay| {
        let outcome = Outcome::of(*replay.setup());
        // A partitioned leader is expected to step down.
        let stays =
            outcome.stepdowns == 0 || advice.reason == Reason::Unmet(Requirement::Partition);
        replay.setup().faults == advice.evidence.setup().faults
            && outcome.lost_updates + outcome.duplicates == 0
            && stays
    });
}

#[test]
fn search_finds_no_violation_within_reported_tolerances() {
    let is_short = |it: &CheckQuery| {
        it.run().setup().profile().finite_lease() <= seconds(45)
            && it.run().setup().max_work_duration() <= seconds(13)
    };
    let searched = std::cell::Cell::new(0);
    assert_all(proposals().filter(|(_, it)| is_short(it)), |advice, proposed| {
        // Remove the storage check so that a lost lock is visible. That check may be a transaction,
        // which gives the lock a dedicated connection, so use session pooling to keep the
        // connection dedicated.
        let lock = Params {
            storage: StorageCheckKind::Unchecked,
            pool: PoolMode::Session,
            ..*proposed.run().params()
        };
        let starts = proposed
            .required_value(RequirementKey::Skew)
            .map_or(lock.starts, |skew| lock.starts.with(B, skew));
        [
            (Requirement::Pause, &[FaultKind::Pause][..]),
            (Requirement::Outage, &[FaultKind::Outage, FaultKind::RefusingOutage]),
        ]
        .into_iter()
        .all(|(requirement, kinds)| {
            let limit = advice
                .assessment(requirement)
                .and_then(|it| it.proposed)
                .expect("proposal should be measured")
                .limit
                .duration;
            let bounds = Bounds {
                property: Property::worst_for(lock.workload),
                max_faults: 1,
                kinds: FaultKinds::of(kinds),
            };
            let found = start_search(&Params { starts, ..lock }.resolve(), bounds)
                .with_budget(200_000)
                .finish();
            searched.set(searched.get() + usize::from(found.answer() != SearchAnswer::Incomplete));
            found.counterexample.is_none_or(|it| {
                !covers(limit, it.faults.first().map_or(Duration::ZERO, |it| it.duration()))
            })
        })
    });
    assert!(searched.get() >= sweep::min_hits(100), "only {} searches completed", searched.get());
}
