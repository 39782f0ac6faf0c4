//! Property tests for the advice on arbitrary locks.

use std::sync::LazyLock;

use locksim_check::adviser::{
    Assessment, Evaluation, Finding, FindingId, Measurement, Requirement, UncheckedReason, assess,
    effective_settings,
};
use locksim_check::query::{CheckQuery, RequirementKey, default_lock, is_configurable};
use locksim_check::text::Report;
use locksim_check::text::form::{FormField, format_setting_for_prose};
use locksim_model::OutcomeClass;
use locksim_model::event::LockEndReason;
use locksim_model::limits::{
    Limit, LimitValue, Limits, acquire_timeout, failover_time, min_hold_ends_before_next_run,
    outage_tolerance, skew_tolerance, steps_down_in_time,
};
use locksim_model::protocol::RequestTimeout;
use locksim_model::search::{Bounds, FaultKinds, SearchAnswer};
use locksim_model::{
    ClientId, Duration, Event, EventKind, Fault, FaultKind, OutageMode, Outcome, Property,
    ServiceKind, Start, StorageCheckKind, Time, Trace, WorkloadKind,
};
use locksim_params::library::{LibraryId, LibrarySpec};
use locksim_params::{CONNECTION_KEYS, KEYS, Params, PoolMode, parse_duration, ranges, schema};
use locksim_test_support::{
    B, logarithmic, millis, no_lock_is_lost, run, run_query, sample, seconds, seeded, start_search,
    sweep,
};
use locksim_view::Resource;
use locksim_view::text::limits::format_exact_nowrap;

use crate::support::{assessment, checks};

/// Queries on which a property has failed.
const REGRESSIONS: &[&str] = &[
    "library=redis-py&workload=cron&storage=idempotent&lease=20&renew=off&every=60&hold=90&work=4&pause=12&skew=0&outage=7&wait=60",
    "service=redis&workload=cron&lease=60&renew=off&every=60&hold=90&work=0.1&outage=20",
    "service=consul&workload=cron&storage=fencing&lease=15&every=60&hold=90&work=0.1&pause=3.5&outage=7",
    "service=redis&workload=leader&lease=2&outage=20&wait=25",
    "library=node-redlock&lease=5&renew=on&work=4&pause=12&wait=25&acquire=3",
    "service=kubernetes&workload=cron&storage=conditional&every=300&deadline=2&work=0.1&pause=0&skew=0&outage=20&protects=data&lease=15",
    "library=client-go&lease=120&renew=on&work=1&pause=1&skew=0&wait=8&acquire=3",
    "library=redisson&workload=cron&storage=conditional&lease=12&every=10&work=1&wait=25",
    "library=node-redlock&workload=cron&lease=20&every=10&hold=30&work=1",
    "library=node-redlock&workload=cron&lease=5&renew=on&every=60&hold=90&work=4&pause=0",
    "service=kubernetes&workload=update&lease=20&renew=off&shutdown=release&work=200&wait=8",
    "service=zookeeper&lease=10&interval=8&work=30&pause=20&wait=2",
    "library=curator&lease=2&work=4&pause=12&outage=20&protects=work",
    "service=zookeeper&lease=10&interval=8&work=30&pause=0.5&wait=2",
    "service=consul&storage=fencing&lease=15&renew=off&work=13&outage=7",
    "service=shedlock&workload=update&lease=5&renew=on&work=40&outage=7&wait=200&protects=effect",
    "library=redisson&workload=cron&lease=30&renew=off&every=300&work=0.1&skew=0",
    "service=redis&workload=cron&storage=conditional&lease=5&renew=on&every=300&interval=8&deadline=2&work=1&pause=12&outage=7",
    "service=etcd&storage=idempotent&lease=5&interval=8&work=1&pause=30&protects=effect",
    "service=postgres&workload=leader&interval=8&pause=0&outage=20&wait=25",
    "service=redis&workload=cron&lease=5&renew=on&every=10&hold=3&interval=8&deadline=25&work=4&pause=30&outage=20",
    "service=zookeeper&workload=leader&lease=5&interval=8&deadline=9&work=0.1&pause=30&outage=20&protects=work",
    "service=kubernetes&workload=update&storage=idempotent&lease=15&interval=8&deadline=2&work=200&pause=0&skew=0&wait=8&protects=effect",
    "service=kubernetes&workload=update&storage=idempotent&lease=45&renew=on&shutdown=release&work=40&pause=30&outage=20&wait=60&acquire=3&protects=effect",
    "service=chubby&workload=cron&lease=60&renew=off&every=60&hold=90&work=4&pause=1&skew=2",
    "library=patroni&work=4&pause=3.5&outage=1&wait=8",
    "library=redis-py&workload=cron&lease=12&every=60&work=13&outage=7&protects=effect",
    "service=zookeeper&workload=cron&lease=5&every=300&interval=8&work=13&outage=1",
    "library=redisson&workload=cron&storage=idempotent&every=300&work=13&pause=12&outage=20&protects=work",
    "service=consul&lease=2&interval=8&deadline=25&work=1&pause=12&outage=7",
    "library=curator&renew=off&work=200",
    "service=shedlock&workload=leader&lease=60&work=200&pause=0&skew=0&wait=25&protects=work",
    "library=node-redlock&workload=cron&storage=idempotent&lease=4&renew=off&every=60&work=1&pause=1&acquire=3&protects=data",
    "library=redsync&workload=cron&storage=idempotent&renew=on&every=1h&work=1&pause=0&acquire=45&protects=data",
];

/// The advice for 20 random queries per library and per service, or for a sample of those queries,
/// and for the [`REGRESSIONS`].
pub static ASSESSMENTS: LazyLock<Vec<Assessment>> = LazyLock::new(|| {
    let random = checks().take(sweep::input_count(19 * 20)).map(|query| assess(&query));
    random.chain(REGRESSIONS.iter().copied().map(assessment)).collect()
});

/// Returns the entries of `ASSESSMENTS` without errors after any fix, each with those settings.
fn proposals() -> impl Iterator<Item = (&'static Assessment, CheckQuery)> {
    ASSESSMENTS
        .iter()
        .filter_map(|it| (!it.after_fix().has_errors()).then_some((it, it.after_fix().query)))
}

/// Asserts that `holds` is true for every case, and lists all failing queries.
fn assert_all<T>(
    cases: impl Iterator<Item = (&'static Assessment, T)>,
    holds: impl Fn(&Assessment, T) -> bool,
) {
    let broken: Vec<String> = cases
        .filter_map(|(assessment, it)| {
            (!holds(assessment, it)).then(|| assessment.current.query.print())
        })
        .collect();
    assert!(broken.is_empty(), "{:?} {broken:#?}", seeded(0).rng_seed);
}

#[test]
fn sample_has_fixes_conflicts_and_locks_that_need_neither() {
    for kind in [(false, false), (true, false), (false, true)] {
        let matching = ASSESSMENTS
            .iter()
            .filter(|result| (result.proposed.is_some(), result.conflict.is_some()) == kind);
        assert!(matching.count() >= sweep::min_hits(15).max(1), "{kind:?}");
    }
}

#[test]
fn query_and_proposal_round_trip() {
    let all = ASSESSMENTS.iter().flat_map(|it| {
        [&it.current].into_iter().chain(&it.proposed).map(move |diagnosis| (it, diagnosis.query))
    });
    assert_all(all, |_, query| CheckQuery::parse(&query.print()) == (query, Vec::new()));
}

#[test]
fn checking_proposal_again_keeps_settings_and_limits() {
    assert_all(proposals(), |assessment, proposed| {
        let again = assess(&proposed);
        again.proposed.is_none() && *assessment.after_fix() == again.current
    });
}

/// Returns the first acquisition of the lock at or after `since`.
fn acquisition(trace: &Trace, since: Time) -> Option<(ClientId, Time)> {
    let is_acquisition =
        |it: &&Event| it.at >= since && matches!(it.kind, EventKind::Acquired { .. });
    trace.events.iter().find(is_acquisition).and_then(|it| Some((it.client()?, it.at)))
}

/// Returns `lock` with the scheduler skew of `query`. The simulator's default is not a requirement.
fn with_stated_skew(lock: Params, query: &CheckQuery) -> Params {
    let skew = query.required_value(RequirementKey::Skew).unwrap_or_default();
    let starts = if lock.workload.is_scheduled() { lock.starts.with(B, skew) } else { lock.starts };
    Params { starts, ..lock }
}

/// Returns the requirements that `query` violates, determined by simulating it directly instead of
/// asking the adviser. Each fault is injected at several points while the first client holds the
/// lock. A query has a single storage check, so `own_storage` is the one that advice has replaced.
fn violated_requirements(query: &CheckQuery, own_storage: StorageCheckKind) -> Vec<&'static str> {
    let required = |key| query.required_value(key).filter(|it| !it.is_zero());
    let protected = with_stated_skew(*query.run().to_custom().params(), query);
    // A storage check would mask the loss of the lock.
    let lock =
        Params { storage: StorageCheckKind::Unchecked, pool: PoolMode::Session, ..protected };
    let is_exclusive =
        |it: &Outcome| it.lost_updates + it.stepdowns == 0 && it.work_overlap.is_zero();
    // An instance that waits for the lock runs the job after the holder, which is harmless if that
    // only wastes work or storage ignores it. A stated skew still requires a single run.
    let is_repetition_harmless = query.requirements.protects == Some(Resource::Work)
        || [protected.storage, own_storage].contains(&StorageCheckKind::IdempotencyKey);
    let may_repeat = lock.resolve().setup().jobs_wait()
        && is_repetition_harmless
        && query.required_value(RequirementKey::Skew).is_none();
    let is_safe = |it: &Outcome| is_exclusive(it) && (it.duplicates == 0 || may_repeat);

    let baseline = run(lock);
    let mut results = vec![("work and skew", is_safe(&baseline.outcome))];
    let (holder, acquired) =
        acquisition(&baseline, Time::ZERO).expect("a client acquires the lock");
    let setup = &baseline.setup;
    let (lease, workload) = (setup.profile().lease().unwrap_or(seconds(5)), setup.workload.kind());
    let tenure = if workload == WorkloadKind::Leader { lease } else { setup.clients[holder].work };
    for at in [1, 3, 5].map(|sixths| acquired + tenure * sixths / 6) {
        let inject = |params: Params, fault: Fault| {
            Trace::of(&params.resolve().setup().with_faults([fault.with_start(Start::At(at))]))
        };
        if let Some(pause) = required(RequirementKey::Pause) {
            results.push(("pause", is_safe(&inject(lock, Fault::pause(holder, pause)).outcome)));
        }
        if let Some(outage) = required(RequirementKey::Outage) {
            let trace = inject(lock, OutageMode::Hang.to_fault(outage));
            results.push(("outage", is_exclusive(&trace.outcome)));
        }
        if let Some(longest) = required(RequirementKey::FailoverTime) {
            // The failover time is that of a waiter that keeps trying.
            let patient = if workload.is_scheduled() {
                lock
            } else {
                Params { tries: None, max_wait: None, ..lock }
            };
            let next = acquisition(&inject(patient, Fault::crash(holder)), at);
            results
                .push(("failover time", next.is_some_and(|(_, next)| next.since(at) <= longest)));
        }
        // The resource must stay safe even in a pause that outlasts the lease.
        let outcome = || inject(protected, Fault::pause(holder, lease * 3)).outcome;
        let is_protected = match query.requirements.protects.unwrap_or(Resource::Work) {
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
    assert_all(proposals(), |_, proposed| proposed.run().params().rule_violation().is_none());
    let with_storage_advice = |assessment: &Assessment, fixed| {
        assessment
            .advice
            .iter()
            .find(|advice| advice.key == &schema::STORAGE)
            .map_or(fixed, |advice| advice.query)
    };
    let violations: Vec<_> = proposals()
        .map(|(assessment, fixed)| {
            let advised = with_storage_advice(assessment, fixed);
            (fixed.print(), violated_requirements(&advised, fixed.lock.storage))
        })
        .filter(|(_, violated)| !violated.is_empty())
        .collect();
    assert!(violations.is_empty(), "{violations:#?}");
    assert!(proposals().count() >= sweep::min_hits(30).max(1));
}

#[test]
fn fix_for_requirements_of_up_to_48_hours_meets_them_or_leaves_them_unchecked() {
    let (mut fixed, mut failures) = (0, Vec::new());
    let long = logarithmic(seconds(30)..=*ranges::FAULT.end());
    let keys = [RequirementKey::Work, RequirementKey::Pause, RequirementKey::Outage];
    let inputs = checks().zip(keys.into_iter().cycle()).zip(sample(long));
    let slow_release =
        CheckQuery::parse("service=kubernetes&lease=5&interval=1&deadline=9&shutdown=release").0;
    let regression = ((slow_release, RequirementKey::Pause), millis(1_422_063));
    for ((query, key), duration) in inputs.take(sweep::input_count(19 * 6)).chain([regression]) {
        let requirements =
            query.requirements.with(key, Some(duration)).with(RequirementKey::FailoverTime, None);
        let query = CheckQuery { requirements, ..query };
        let Some(mut fix) = assess(&query).proposed else { continue };
        for key in fix.skipped.iter().filter_map(|(requirement, _)| requirement.key()) {
            fix.query.requirements = fix.query.requirements.with(key, None);
        }
        fixed += usize::from(fix.query.required_value(key).is_some());
        // This warning says that the fix relies on a request timeout, or on leaving out the release.
        if fix.finding(FindingId::SlowRelease).is_some() {
            fix.query.lock.shutdown = Params::default().shutdown;
        }
        if !meets_requirements(*fix.query.run().params(), &fix.query) {
            failures.push(query.print());
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
    assert!(fixed >= sweep::min_hits(25), "only {fixed} long requirements are known to be met");
}

#[test]
fn pause_delays_a_timer_even_if_its_own_limit_is_unknown() {
    let Assessment { current, proposed, conflict, .. } = assessment(
        "service=zookeeper&workload=cron&lease=10&interval=8&every=10&work=30&pause=1&skew=0&outage=20",
    );
    assert!(current.skipped.contains(&(Requirement::Pause, UncheckedReason::UnknownLimit)));
    assert!(proposed.is_none() && conflict.is_some());
}

#[test]
fn fix_changes_only_durations_counts_and_the_connection_and_leaves_only_errors_of_design() {
    assert_all(
        ASSESSMENTS.iter().filter_map(|result| Some((result, result.proposed.as_ref()?))),
        |assessment, fixed| {
            let (before, after) = (assessment.current.query.lock, fixed.query.lock);
            let mut changed = KEYS.iter().filter(|key| before.get(key) != after.get(key));
            // Such an error misses no requirement, is not new, and goes away with some advice.
            let is_of_design = |error: &Finding| {
                error.requirement.is_none()
                    && assessment.current.finding(error.id).is_some_and(Finding::is_error)
                    && (assessment.advice.iter())
                        .any(|advice| Evaluation::of(&advice.query).finding(error.id).is_none())
            };
            fixed.findings.iter().filter(|finding| finding.is_error()).all(is_of_design)
                && changed.all(|key| {
                    (after.get(key).duration().is_some()
                        || after.get(key).number().is_some()
                        || CONNECTION_KEYS.contains(key))
                        && assessment.changes().iter().any(|setting| setting.key == *key)
                })
        },
    );
}

#[test]
fn without_work_no_fix_adds_or_shortens_a_lease_that_is_not_renewed() {
    let fixed_leases =
        ASSESSMENTS.iter().filter(|result| !result.current.query.run().setup().has_renewals());
    assert_all(fixed_leases.map(|result| (result, result.current.query)), |_, query| {
        let requirements = query.requirements.with(RequirementKey::Work, None);
        assess(&CheckQuery { requirements, ..query }).after_fix().query.lock.lease
            >= query.lock.lease
    });
}

#[test]
fn every_stated_requirement_is_reported_as_met_missed_or_not_checked() {
    assert_all(
        ASSESSMENTS.iter().map(|result| (result, Report::of(result))),
        |assessment, report| {
            let (current, stated) = (&assessment.current, assessment.current.query.requirements);
            Requirement::ALL
                .iter()
                .filter_map(|requirement| Some((*requirement, stated.get(requirement.key()?)?)))
                .all(|(requirement, value)| match current.measurement(requirement) {
                    None => report
                        .unchecked
                        .iter()
                        .any(|entry| entry.text.contains(&format_exact_nowrap(value))),
                    Some(measurement) => {
                        current.problems().any(|finding| finding.requirement == Some(requirement))
                            || report.results.iter().any(|text| {
                                text.starts_with("Not met") == measurement.fails()
                                    && measurement.required.is_some_and(|value| {
                                        text.contains(&format_exact_nowrap(value))
                                    })
                            })
                    }
                })
        },
    );
}

#[test]
fn run_linked_from_an_error_shows_that_error() {
    let errors = || {
        ASSESSMENTS.iter().flat_map(|result| {
            result
                .current
                .findings
                .iter()
                .filter(|finding| finding.is_error())
                .map(move |finding| (result, finding))
        })
    };
    let linked = || {
        errors().filter_map(|(result, finding)| {
            Some((result, (finding.id, finding.evidence?.resolved()?.print_minimal())))
        })
    };
    assert!(linked().count() * 3 > errors().count() * 2, "most errors should have a run");
    assert_all(linked(), |assessment, (id, link)| {
        let trace = run_query(&link);
        let outcome = &trace.outcome;
        let time_of = |is: fn(EventKind) -> bool| {
            trace.events.iter().find(|event| is(event.kind)).map(|event| event.at)
        };
        match id {
            FindingId::LockNeverExpires => outcome.is_stuck() || outcome.missed > 1,
            FindingId::SkewNotTolerated => outcome.duplicates + outcome.deduplicated > 0,
            FindingId::HoldLongerThanPeriod => outcome.missed > 0,
            FindingId::SplitBrain => !outcome.work_overlap.is_zero(),
            FindingId::AcquireTimeoutTooShort => !outcome.dropped.is_empty(),
            FindingId::FailoverTooSlow => {
                time_of(|kind| kind == EventKind::Crashed).is_some_and(|crash| {
                    acquisition(&trace, crash).is_none_or(|(_, next)| {
                        Some(next.since(crash))
                            > assessment.current.query.requirements.failover_time
                    })
                })
            }
            _ => {
                outcome.class() != OutcomeClass::Safe
                    || time_of(|kind| matches!(kind, EventKind::Aborted { .. })).is_some()
            }
        }
    });
}

#[test]
fn tolerance_falls_only_to_fix_an_error_and_is_then_named() {
    assert_all(proposals(), |assessment, proposed| {
        let [before, after] = [assessment.current.query, proposed]
            .map(|query| Limits::of(effective_settings(&query.run()).setup()));
        let outage = |query| outage_limits(query).map(|limit| limit.duration).into_iter().min();
        let has_fallen = after.pause.duration < before.pause.duration
            || outage(&proposed) < outage(&assessment.current.query);
        // These are fixed by giving up the lock sooner, or by holding it for less time.
        let forcing = [
            FindingId::FailoverTooSlow,
            FindingId::LockNeverExpires,
            FindingId::SplitBrain,
            FindingId::InvalidSettings,
            FindingId::HoldLongerThanPeriod,
            // A minimum hold exposes a short job to faults for longer.
            FindingId::SkewNotTolerated,
        ];
        let is_forced = forcing.iter().any(|it| assessment.current.finding(*it).is_some())
            || assessment.current.has_errors() && proposed.requirements.failover_time.is_some();
        !has_fallen
            || is_forced
                && Report::of(assessment)
                    .fix
                    .iter()
                    .flat_map(|fix| &fix.costs)
                    .any(|it| it.contains("can now cost you the lock"))
    });
}

#[test]
fn removing_requirement_never_adds_error() {
    let stated = ASSESSMENTS.iter().flat_map(|it| {
        let keys = RequirementKey::ALL
            .iter()
            .filter(|key| it.current.query.required_value(**key).is_some());
        keys.map(move |&key| (it, key))
    });
    assert_all(stated, |assessment, key| {
        let (before, query) = (&assessment.current, assessment.current.query);
        let after = Evaluation::of(&CheckQuery {
            requirements: query.requirements.with(key, None),
            ..query
        });
        // A missed requirement can have another finding if it is not stated, so compare the limits.
        let failed_before =
            |requirement| before.measurement(requirement).is_some_and(|it| it.fails());
        let mut errors = after.findings.iter().filter(|it| it.is_error());
        errors
            .all(|it| before.finding(it.id).is_some() || it.requirement.is_some_and(failed_before))
    });
}

/// Returns the tolerance of a real client for each form of outage that is required by default.
fn outage_limits(query: &CheckQuery) -> [Limit; 3] {
    let run = effective_settings(&query.run()).with_real_connection();
    [OutageMode::Hang, OutageMode::Refuse, OutageMode::Drop]
        .map(|mode| outage_tolerance(run.setup(), mode))
}

#[test]
fn check_and_limits_give_same_numbers() {
    assert_all(ASSESSMENTS.iter().map(|it| (it, &it.current)), |_, current| {
        let limits = Limits::of(effective_settings(&current.query.run()).setup());
        // A form that is known to miss the requirement decides it, even if another is unknown.
        let forms = outage_limits(&current.query);
        let required = current.query.required_value(RequirementKey::Outage).unwrap_or_default();
        let misses =
            |it: &&Limit| it.duration != LimitValue::Unknown && !it.duration.covers(required);
        let missed = forms.iter().filter(misses).min_by_key(|it| it.duration);
        let outage =
            *missed.or(forms.iter().min_by_key(|it| it.duration)).expect("there are forms");
        [
            (Requirement::Pause, limits.pause),
            (Requirement::Outage, outage),
            (Requirement::FailoverTime, limits.failover),
        ]
        .into_iter()
        .all(|(requirement, limit)| {
            let reasons = [
                UncheckedReason::TimerAlignment,
                UncheckedReason::UnknownCache,
                UncheckedReason::UnknownWork,
            ];
            reasons.iter().any(|reason| current.skipped.contains(&(requirement, *reason)))
                || current
                    .measurement(requirement)
                    .map_or(LimitValue::Unknown, Measurement::simulated)
                    == limit.duration
        })
    });
}

/// Returns a grid of the durations that the user can configure, regardless of the adviser's choices.
fn settings_grid(query: &CheckQuery) -> Vec<Params> {
    let current = *query.run().params();
    let max = query.required_value(RequirementKey::FailoverTime).unwrap_or(seconds(400));
    let leases = [
        1, 2, 3, 4, 5, 6, 7, 10, 12, 15, 18, 20, 22, 24, 30, 40, 50, 55, 59, 60, 90, 120, 180, 190,
        199, 400,
    ]
    .map(seconds);
    let mut grid: Vec<Params> = leases
        .into_iter()
        .filter(|it| *it <= max)
        .map(|lease| Params { lease, keepalive: lease, ..current })
        .collect();
    let mut vary = |key, variants: &dyn Fn(Params) -> Vec<Params>| {
        // A deadline or a minimum hold that the lock lacks would take new code.
        let is_new = key == &schema::DEADLINE && query.run().setup().renewal_deadline().is_none()
            || key == &schema::HOLD
                && current.hold.is_zero()
                && current.service != ServiceKind::ShedLock;
        let expand =
            |it: Params| if is_configurable(&it, key) && !is_new { variants(it) } else { vec![it] };
        grid = grid.drain(..).flat_map(expand).collect();
    };
    vary(&schema::INTERVAL, &|it| {
        [seconds(1), it.lease / 3].map(|interval| Params { interval: Some(interval), ..it }).into()
    });
    vary(&schema::DEADLINE, &|it| {
        [3, 4, 6, 8, 9].map(|tenths| Params { deadline: Some(it.lease * tenths / 10), ..it }).into()
    });
    vary(&schema::RENEW_THRESHOLD, &|it| {
        vec![Params { renew_threshold: it.lease.saturating_sub(millis(200)), ..it }]
    });
    // Consul's client cannot request a lock-delay of zero.
    vary(&schema::LOCK_DELAY, &|it| vec![Params { lock_delay: Some(millis(1)), ..it }]);
    vary(&schema::WATCH_RETRY, &|it| vec![Params { watch_retry: it.lease, ..it }]);
    vary(&schema::MAX_SESSION, &|it| vec![Params { max_session: Some(it.lease), ..it }]);
    // A shorter minimum hold lets a job repeat, so a fix gives that up only for the failover time.
    let keeps_hold = current.hold < current.every
        && query.required_value(RequirementKey::FailoverTime).is_none();
    let min_hold = if keeps_hold { current.hold } else { Duration::ZERO };
    vary(&schema::HOLD, &|it| {
        [it.lease.min(it.every * 9 / 10).max(min_hold), min_hold]
            .map(|hold| Params { hold, ..it })
            .into()
    });
    if query.requirements.outage.is_some() {
        let tuned: Vec<Params> =
            grid.iter().map(|it| Params { connection: it.tuned_connection(), ..*it }).collect();
        grid.extend(tuned);
    }
    let is_representable = |it: &Params| {
        it.library_field(&schema::LEASE)
            .is_none_or(|field| it.lease.round_up(field.unit.resolution()) == it.lease)
    };
    grid.into_iter().filter(is_representable).collect()
}

/// Returns whether `lock` meets the requirements of `query`, and a leader steps down in time.
fn meets_requirements(lock: Params, query: &CheckQuery) -> bool {
    meets_stated_requirements(lock, query)
        && (!lock.workload.is_leader() || steps_down_in_time(lock.resolve().setup()))
}

/// Returns whether `lock` meets the requirements of `query`, according to the model's own limits and
/// to the health check of its node.
fn meets_stated_requirements(lock: Params, query: &CheckQuery) -> bool {
    let (run, required) = (lock.resolve(), |key| query.required_value(key));
    let setup = run.setup();
    // A pause may stop the whole host, whose node then fails its health check, whatever the lease.
    let pause = required(RequirementKey::Pause);
    if setup.profile().node_timeout().is_some_and(|timeout| pause >= Some(timeout)) {
        return false;
    }
    let is_in_time = |limit: LimitValue| {
        required(RequirementKey::FailoverTime)
            .map_or(limit != LimitValue::Unbounded, |max| limit.is_within(max))
    };
    if run.params().rule_violation().is_some() || !is_in_time(failover_time(setup).duration) {
        return false;
    }
    // Without a request timeout, a leader's release takes a second deadline.
    let release = setup.renewal_deadline().filter(|_| {
        lock.workload.is_leader()
            && setup.profile().is_timed_by_waiters()
            && setup.releases_at_shutdown
            && lock.effective_connection().request_timeout == Some(RequestTimeout::NONE)
    });
    if release.is_some_and(|deadline| deadline * 2 + setup.renewal_interval() >= lock.lease) {
        return false;
    }
    let late = required(RequirementKey::Skew).map(|skew| skew + pause.unwrap_or_default());
    let limits = Limits::of(setup);
    required(RequirementKey::AcquireTime)
        .is_none_or(|time| acquire_timeout(setup).duration.covers(time))
        && limits.tolerates_pause(pause.unwrap_or_default())
        && required(RequirementKey::Outage).is_none_or(|it| {
            let real = run.with_real_connection();
            [OutageMode::Hang, OutageMode::Refuse, OutageMode::Drop]
                .iter()
                .all(|mode| outage_tolerance(real.setup(), *mode).duration.covers(it))
        })
        && late.is_none_or(|it| {
            skew_tolerance(setup).duration.covers(it) && min_hold_ends_before_next_run(setup)
        })
}

#[test]
fn grid_search_finds_no_settings_for_conflicting_requirements() {
    let conflicts =
        ASSESSMENTS.iter().filter(|it| it.conflict.is_some()).map(|it| it.current.query);
    let found = conflicts.filter_map(|query| {
        let lock = settings_grid(&query).into_iter().find(|it| meets_requirements(*it, &query))?;
        Some(format!("{} has {}", query.print(), lock.resolve().print()))
    });
    assert_eq!(found.collect::<Vec<String>>(), [""; 0]);
}

#[test]
fn default_settings_have_only_errors_that_their_runs_show() {
    for library in LibrarySpec::all() {
        for finding in assess(&CheckQuery::of_lock(default_lock(Some(library.id), library.service)))
            .current
            .findings
        {
            let outcome = finding.evidence.map(|it| Outcome::of(it.setup()).class());
            assert!(
                !finding.is_error() || outcome.is_some_and(OutcomeClass::is_violation),
                "{}",
                library.name
            );
        }
    }
}

#[test]
fn check_fails_when_work_outlasts_lease_without_renewal() {
    let outlasts = |it: &&Assessment| {
        let lock = *it.current.query.run().setup();
        !lock.has_renewals()
            && lock.max_work_duration()
                > lock.profile().granted_lease
                    * if lock.profile().lock_delay().is_zero() { 1 } else { 2 }
    };
    let cases: Vec<&Assessment> = ASSESSMENTS.iter().filter(outlasts).collect();
    assert!(cases.len() >= sweep::min_hits(15).max(1));
    assert_all(cases.into_iter().map(|it| (it, ())), |assessment, ()| {
        // Curator reconnects after a silence, which renews a long session in time.
        let is_kept_alive = || {
            let lock = assessment.current.query.run();
            let expires = |event: &Event| {
                matches!(event.kind, EventKind::LockEnded { reason: LockEndReason::Expired, .. })
            };
            lock.params().library == Some(LibraryId::Curator)
                && !Trace::of(&lock.setup().with_faults([])).events.iter().any(expires)
        };
        assessment.current.finding(FindingId::LeaseShorterThanWork).is_some() || is_kept_alive()
    });
}

#[test]
fn every_conflict_has_an_error_and_its_best_failover_time_is_achievable() {
    assert_all(
        ASSESSMENTS.iter().filter_map(|result| Some((result, result.conflict?))),
        |assessment, conflict| {
            let query = assessment.current.query;
            let requirements = query
                .requirements
                .with(RequirementKey::FailoverTime, conflict.best.limit.duration.finite());
            // No durations make a leader step down that never learns of a loss.
            let is_unaware = conflict.lock.setup().has_unaware_leaders();
            let meets = if is_unaware { meets_stated_requirements } else { meets_requirements };
            assessment.current.has_errors()
                && (conflict.requirement != Requirement::FailoverTime
                    || meets(*conflict.lock.params(), &CheckQuery { requirements, ..query }))
        },
    );
}

#[test]
fn report_shows_proposed_values_consistently() {
    assert_all(proposals(), |assessment, proposed| {
        let report = Report::of(assessment);
        let steps = report.fix.map(|fix| fix.title).unwrap_or_default();
        let example = report.example_code.map(|it| it.text).unwrap_or_default();
        let is_reported = assessment
            .changes()
            .into_iter()
            .filter(|it| it.value(&proposed.lock).duration().is_some())
            .all(|setting| {
                // The example client has no server's settings.
                let is_in_code = locksim_params::DEPLOYMENT_KEYS.contains(&setting.key)
                    || setting
                        .field
                        .is_none_or(|field| example.contains(&field.expression(&proposed.lock)))
                    || example.contains(&FormField::Setting(setting).value(&proposed));
                is_in_code
                    && steps.contains(&format!(
                        "to {}",
                        format_setting_for_prose(&setting, &proposed.lock)
                    ))
            });
        // Table values are rounded conservatively, by less than a minute.
        let mut measurements = assessment.after_fix().measurements.iter();
        let is_in_table = measurements.all(|(requirement, measurement)| {
            let witness = measurement.witness().map(|it| it.print_minimal());
            let Some(exact) = measurement.limit.duration.finite().filter(|it| !it.is_zero()) else {
                return true;
            };
            let cells = report.rows.iter().filter_map(|it| it.cells.last()).filter(|it| {
                (witness.is_some() || measurement.bound.is_some()) && it.run == witness
            });
            cells.filter_map(|it| parse_duration(&it.text)).any(|shown| {
                let (low, high) =
                    if requirement.is_upper_bound() { (exact, shown) } else { (shown, exact) };
                low <= high && high < low + seconds(60)
            })
        });
        is_reported && is_in_table
    });
}

#[test]
fn error_quotes_limit_from_table() {
    let errors = ASSESSMENTS
        .iter()
        .flat_map(|it| it.current.findings.iter().enumerate().map(move |finding| (it, finding)));
    assert_all(errors, |assessment, (index, finding)| {
        if !finding.is_error() {
            return true;
        }
        let Some(requirement) = finding.requirement else { return true };
        let name = match requirement {
            Requirement::Outage => "Outage tolerance",
            Requirement::FailoverTime => "Failover time",
            Requirement::Partition => "Split brain in partition",
            Requirement::Attempts => "Acquire timeout",
            _ => return true,
        };
        let Some(measurement) = assessment.current.measurement(requirement) else { return true };

        let report = Report::of(assessment);
        let text = &report.findings[index];
        let row = report.rows.iter().find(|row| row.name == name).expect(name);
        let cell = &row.cells[0];
        let is_quoted = text.summary.contains(&cell.text) || text.explanation.contains(&cell.text);
        cell.run == measurement.witness().map(|run| run.print_minimal())
            && (is_quoted
                || measurement.limit.duration.finite().is_none_or(|limit| limit < millis(100)))
    });
}

#[test]
fn proposed_run_has_same_fault_and_no_violation() {
    let examples = ASSESSMENTS
        .iter()
        .filter_map(|it| Some((it, it.example().filter(|it| it.finding.is_error())?)));
    assert_all(examples, |_, example| {
        example.proposed.is_none_or(|replay| {
            let outcome = Outcome::of(replay.setup());
            // A partitioned leader is expected to step down.
            let stays = outcome.stepdowns == 0 || example.finding.id == FindingId::SplitBrain;
            replay.setup().faults == example.current.setup().faults
                && outcome.lost_updates + outcome.duplicates == 0
                && stays
        })
    });
}

#[test]
fn search_finds_no_violation_within_reported_tolerances() {
    let is_short = |it: &CheckQuery| {
        it.run().setup().profile().lease().unwrap_or(seconds(5)) <= seconds(45)
            && it.run().setup().max_work_duration() <= seconds(13)
    };
    let searched = std::cell::Cell::new(0);
    assert_all(proposals().filter(|(_, it)| is_short(it)), |assessment, proposed| {
        // Remove the storage check so that a lost lock is visible. That check may be a transaction,
        // which gives the lock a dedicated connection, so use session pooling to keep the
        // connection dedicated.
        let lock = Params {
            storage: StorageCheckKind::Unchecked,
            pool: PoolMode::Session,
            ..*proposed.run().params()
        };
        [
            (Requirement::Pause, &[FaultKind::Pause][..]),
            (
                Requirement::Outage,
                &[FaultKind::Outage, FaultKind::RefusingOutage, FaultKind::DroppingOutage],
            ),
        ]
        .into_iter()
        .all(|(requirement, kinds)| {
            let limit = assessment
                .after_fix()
                .measurement(requirement)
                .map_or(LimitValue::Unknown, |measured| measured.limit.duration);
            let bounds = Bounds {
                property: Property::worst_for(lock.workload),
                max_faults: 1,
                kinds: FaultKinds::of(kinds),
            };
            let run = with_stated_skew(lock, &proposed).resolve();
            let run =
                if requirement == Requirement::Outage { run.with_real_connection() } else { run };
            let found = start_search(&run, bounds).with_budget(200_000).finish();
            searched.set(searched.get() + usize::from(found.answer() != SearchAnswer::Incomplete));
            // A pause delays a job's timer, and an outage the attempt of a client that retries, so
            // both add to the skew.
            let skew = assessment.after_fix().measurement(Requirement::Skew);
            found.counterexample.is_none_or(|it| {
                let duration = it.faults.first().map_or(Duration::ZERO, |it| it.duration());
                let late =
                    duration + proposed.required_value(RequirementKey::Skew).unwrap_or_default();
                let is_too_late = skew.is_some_and(|it| !it.limit.duration.covers(late));
                // Jobs that retry at random after an outage can run one after the other. That says
                // nothing about how long a holder keeps its lock.
                let is_sequential = requirement == Requirement::Outage
                    && lock.workload.is_scheduled()
                    && no_lock_is_lost(&Trace::of(&it));
                !limit.covers(duration) || is_too_late || is_sequential
            })
        })
    });
    assert!(searched.get() >= sweep::min_hits(100), "only {} searches completed", searched.get());
}
