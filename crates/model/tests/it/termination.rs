//! Checks that a run ends only when nothing new can happen, and that each scenario is equivalent to
//! a run with custom faults.

use locksim_model::{
    Backoff, Duration, Fault, JobTrigger, Outcome, OutcomeClass, Property, RunEndReason, Setup,
    Start, Time, Trace,
};
use locksim_params::{Params, Scenario, ranges};
use locksim_test_support::{
    A, B, any_setups, at_millis, first_acquisition, query_string, resolve_query, run, run_query,
    sample, seconds, sweep,
};

/// Returns random runs that end without being truncated. Jobs and leaders with jitter, a connection
/// pool or a fixed delay are excluded, because their timing never repeats, so every further period
/// can produce a new outcome. A job that reconnects or polls even without a fault gets fixed backoffs
/// for the same reason.
fn finished_runs() -> impl Iterator<Item = (Params, Trace)> {
    let is_steady = |it: &Params| {
        let setup = *it.resolve().setup();
        !it.workload.repeats()
            || it.jitter.is_zero()
                && !setup.profile().is_pooled()
                && setup.workload.trigger() != Some(JobTrigger::FixedDelay)
    };
    let regressions = [
        "service=redis&workload=cron&scenario=normal&lease=3.5&renew=on&work=1.25&every=2.25&hold=2.25\
         &worst-backoff=on&max-wait=1.093932&once=on",
        "service=zookeeper&workload=cron&scenario=normal&lease=0.5&renew=on&check=on&work=1.936807\
         &every=2.5&schedule=fixed-rate&hold=1.542&interval=2.85&unlock=early&clients=5&latency=250\
         &tick=1.125&max-session=1.5",
        "service=kubernetes&workload=cron&scenario=failover&lease=1.304457&renew=off&work=2.282\
         &every=2.286575&schedule=fixed-rate&hold=2.941365&shutdown=keep&clients=5&release=naive",
        // A leader that works on after a failed renewal is not stable.
        "library=redisson&workload=leader&scenario=clock-jump&lease=6&work=0.003557",
        // The hung holder reconnects before each renewal, and at last does so too late.
        "service=zookeeper&scenario=hang&storage=conditional&lease=2.662&work=1&hold=0.48&interval=1.85\
         &unlock=early&jitter=244.257&tick=1.102466&worst-backoff=on",
        // Without jitter, the tick on which that happens decides.
        "service=zookeeper&workload=leader&scenario=custom&lease=1.173145&abort=on&retry-work=on&work=0\
         &interval=1.972&deadline=2.1&clients=3&starts=2&tick=2.35&max-session=1.859454&worst-backoff=on\
         &faults=hang:A:work~2",
        // A is busy until it has replaced its silent connection, and then leaks the lock.
        "library=curator&workload=cron&scenario=custom&lease=6&every=1.5\
         &faults=failover:service:write~1.749,leak:A:acquired~1.323739,lose:A-service:write~0.832569",
        // B is elected after its library has given up on the session.
        "workload=leader&scenario=custom&lease=4&work=0&latency=0&starts=0.052&recheck=off\
         &faults=forget:service:read~1.25:5.55436",
        // A's clock is behind, so its next renewal shortens the lease for everyone else.
        "service=shedlock&workload=leader&scenario=custom&storage=transaction&work=0.75&clients=5\
         &faults=lose:redis1-A:checked~2,stop:B:write~1.25,back:A:write~1.75:4",
    ];
    let regressions = regressions.map(|query| *resolve_query(query).params());
    let runs =
        regressions.into_iter().chain(sample(any_setups()).filter(is_steady)).map(|mut params| {
            let lock = params.resolve().setup().with_faults([]);
            let events = |backoff| Trace::of(&Setup { backoff, ..lock }).events;
            params.worst_backoff |= params.workload.is_scheduled()
                && events(Backoff::Shortest) != events(Backoff::Longest);
            (params, Trace::of(params.resolve().setup()))
        });
    runs.filter(|(_, trace)| trace.outcome.ending != RunEndReason::Truncated)
}

/// Adds a no-op fault at `at`, and returns the new parameters and their outcome. Jobs and leaders
/// keep running until the fault.
fn with_noop_fault(params: &Params, at: Time) -> Option<(Params, Outcome)> {
    let custom = *params.resolve().to_custom().params();
    let fault =
        Fault::pause(A, Duration::ZERO).with_start(Start::At(at.min(ranges::MAX_FAULT_START)));
    let extended = Params { faults: custom.faults.with(fault)?, ..custom };
    Some((extended, Outcome::of(extended.resolve().setup())))
}

#[test]
fn continuing_past_end_shows_no_new_violation() {
    let mut failures = Vec::new();
    for (params, trace) in finished_runs().take(sweep::input_count(6_000)) {
        let later = trace.end + trace.end.since(Time::ZERO) * 2 + seconds(100);
        let after = Outcome::of(&Setup { min_duration: later.since(Time::ZERO), ..trace.setup });
        let violations = Property::ALL.iter().filter(|it| it.severity() < OutcomeClass::Incomplete);
        let new = violations.filter(|it| it.occurred_in(&after) && !it.occurred_in(&trace.outcome));
        failures.extend(new.map(|violation| format!("{violation:?} {params:?}")));
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn noop_fault_does_not_change_outcome_class() {
    let mut failures = Vec::new();
    for (index, (params, trace)) in (0..).zip(finished_runs().take(sweep::input_count(6_000))) {
        let start = Time::ZERO + trace.end.since(Time::ZERO) * (index % 16) / 8;
        let Some((extended, after)) = with_noop_fault(&params, start) else { continue };
        // Prolonging a run that is hours long already can take it past the limit on its steps.
        let is_too_long = start > trace.end
            && trace.end > Time::ZERO + seconds(3_600)
            && after.ending == RunEndReason::Truncated;
        if after.class() != trace.outcome.class() && !is_too_long {
            failures.push(format!(
                "{:?} {:?} {}",
                trace.outcome.class(),
                after.class(),
                query_string(&extended)
            ));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn steady_state_that_takes_thousands_of_periods_is_found_again_after_late_fault() {
    let lock = "service=zookeeper&workload=cron&scenario=custom&storage=fencing&lease=1.238&check=on\
        &abort=on&work=1&every=2.414&schedule=fixed-rate&hold=1.25&interval=3.007&clients=3\
        &starts=0.718&tick=2.865&max-session=1.73729&worst-backoff=on&faults=revoke:A:work~0.25";
    let before = run_query(lock);
    assert!(before.end > Time::ZERO + seconds(6_000));
    let after = run_query(&format!("{lock},pause:A:6916.36:0"));
    assert_eq!(after.outcome.class(), before.outcome.class());
}

#[test]
fn scenario_and_its_custom_query_produce_same_events() {
    for params in sample(any_setups())
        .filter(|it| it.scenario != Scenario::Custom)
        .take(sweep::input_count(2_000))
    {
        let custom = run_query(&params.resolve().to_custom().print());
        assert!(custom.events == run(params).events, "{}", query_string(&params));
    }
}

#[test]
fn next_job_starts_while_long_job_is_still_running() {
    let trace = run_query("library=shedlock&every=1m&lease=5m&work=10m&scenario=normal");
    assert_eq!(first_acquisition(&trace, B).0, at_millis(300_290));
    assert_eq!(trace.outcome.ending, RunEndReason::Complete);
    assert!(trace.outcome.belief_overlap > seconds(299));
}

#[test]
fn stable_leader_run_ends_despite_slow_network_or_infrequent_renewals() {
    for query in ["latency=1300", "jitter=1300", "service=consul&lease=15&interval=20"] {
        let trace = run_query(&format!("workload=leader&scenario=normal&{query}"));
        assert_eq!(trace.outcome.class(), OutcomeClass::Safe, "{query}");
    }
}

#[test]
fn leader_keeps_writing_in_partition_scenario() {
    let scenario =
        run_query("service=zookeeper&lease=60&workload=leader&scenario=partition&pause=100");
    let custom = "service=zookeeper&lease=60&workload=leader&scenario=custom&faults=partition:A-service:work~2:100";
    assert_eq!(scenario.events, run_query(custom).events);
    assert_eq!(scenario.outcome.class(), OutcomeClass::Corrupted);
}

#[test]
fn job_continues_until_stale_key_on_old_primary_has_expired() {
    let query = "service=redis&workload=cron&scenario=custom&work=1.5&every=2.5&faults=split:B:4";
    let outcome = Outcome::of(resolve_query(query).setup());
    assert!(outcome.duplicates > 0);
}

#[test]
fn job_whose_library_disconnects_continues_until_expiry_scans_repeat() {
    let query = "service=zookeeper&workload=cron&scenario=crash&lease=1.851&work=1.479701&every=1.595\
                 &hold=0.25&interval=1.35&unlock=early&tick=0.6";
    assert!(Outcome::of(resolve_query(query).setup()).late_accepted > 0);
}

#[test]
fn job_with_a_hung_holder_ends_without_waiting_for_expiry_scans_to_repeat() {
    let trace = run_query(
        "library=curator&workload=cron&scenario=custom&lease=2.5&renew=work&work=1.354\
         &every=1.075972&hold=2.5&faults=hang:A:work~0.25&tick=2.35&max-session=2.5",
    );
    assert_eq!(trace.outcome.ending, RunEndReason::Deadlock);
    assert!(trace.end < Time::ZERO + seconds(60), "{:?}", trace.end);
}

#[test]
fn run_continues_until_slewed_client_clock_has_gained_its_skew() {
    let query = "service=shedlock&workload=leader&scenario=clock-jump&clock=slew&slew=83333";
    assert!(!Outcome::of(resolve_query(query).setup()).work_overlap.is_zero());
}

#[test]
fn hung_holder_whose_key_lapses_between_renewals_leaves_the_end_open() {
    let query = "library=laravel&scenario=custom&lease=0.5&renew=on&work=0.25&every=2.25&interval=0.6\
                 &latency=0&starts=0.25&once=on&extend=naive&faults=hang:A:work~0.125";
    for noop in ["", ",pause:A:2.625:0"] {
        let outcome = &run_query(&[query, noop].concat()).outcome;
        assert_eq!(outcome.class(), OutcomeClass::Interrupted);
        assert_eq!(outcome.ending, RunEndReason::Truncated);
    }
}

#[test]
fn hung_holder_blocks_forever_only_if_no_renewal_can_be_late() {
    use RunEndReason::{Complete, Deadlock, Truncated};
    for (query, ending) in [
        ("service=redis&interval=4.9&latency=100&jitter=1", Deadlock),
        ("service=zookeeper&lease=30&interval=21&jitter=1", Deadlock),
        ("service=zookeeper&lease=6&interval=4.2&jitter=5", Deadlock),
        ("service=redis&interval=4.9&jitter=150", Complete),
        // B acquires the lock, but only after the horizon.
        ("service=redlock&lease=4&interval=1.32&latency=5&jitter=1500", Truncated),
        ("library=etcd&lease=4&interval=2.8&latency=5&jitter=600", Complete),
    ] {
        let trace = run_query(&format!("scenario=hang&renew=on&{query}"));
        assert_eq!(trace.outcome.ending, ending, "{query}");
    }
}

#[test]
fn job_with_a_leaked_permanent_key_is_stuck_however_soon_its_periods_repeat() {
    let leak = "service=redis&workload=cron&scenario=custom&lease=none&every=1&faults=leak:A:0";
    for noop in ["", ",pause:B:10:0"] {
        let outcome = Outcome::of(resolve_query(&format!("{leak}{noop}")).setup());
        assert_eq!(outcome.ending, RunEndReason::Deadlock, "{noop}");
    }
}
