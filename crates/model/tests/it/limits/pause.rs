//! Checks that a holder keeps its lock through a pause within its tolerance, whenever that starts.

use locksim_model::engine::World;
use locksim_model::event::{AbortReason, SkipReason};
use locksim_model::limits::{LimitValue, Limits, pause_tolerance};
use locksim_model::{
    Duration, Event, EventKind, Fault, FaultList, ReleaseTiming, Service, ServiceKind, Setup,
    Start, Trace,
};
use locksim_params::search::parse_bounds;
use locksim_params::{Params, StartTimes};
use locksim_test_support::{
    A, B, at_millis, millis, no_lock_is_lost, resolve_query, run, seconds, start_search, sweep,
};

use super::{assert_enough_limits, assert_survives_pause, locks, loses_lock, tolerated_duration};
use crate::support::search_bases;

#[test]
fn holder_survives_pause_within_limit_at_random_times() {
    let mut tested = 0;
    for lock in locks() {
        let Some(limit) = tolerated_duration(pause_tolerance(lock.setup())) else { continue };
        for duration in [limit, limit * 9 / 10] {
            assert_survives_pause(&lock, duration, 25);
        }
        tested += 1;
    }
    assert_enough_limits(tested);
}

#[test]
fn job_that_pauses_after_a_minority_of_the_replies_has_no_lock_to_lose() {
    let query = "library=node-redlock&workload=cron&scenario=custom&work=0&jitter=259.938&nodes=3\
                 &seed=798583628&faults=pause:A:0.703364:4.2&starts=0.428,0.688938&tries=unlimited";
    assert!(!loses_lock(&run(*resolve_query(query).params())));
}

#[test]
fn first_holder_and_waiter_survive_pause_within_limit_at_every_step() {
    let mut tried = 0;
    let mut failures = Vec::new();
    let regressions = [
        "library=node-redlock&scenario=custom&lease=2&renew=work&work=1&hold=2.25&renew-threshold=3.1\
         &latency=250&worst-backoff=on&tries=unlimited",
        "service=shedlock&scenario=custom&lease=1.5&renew=on&work=2.5&hold=2&unlock=early&jitter=250\
         &seed=633393185&client-a=renews&worst-backoff=on&release=naive&extend=blind",
        "library=node-redlock&scenario=custom&storage=value&pause=2.5&renew=off&abort=on&work=0.564499\
         &hold=1.015&deadline=2.85&renew-threshold=1.85&latency=136.532&jitter=250&client-a=renews\
         &worst-backoff=on&nodes=3&tries=unlimited",
        "library=patroni&workload=update&scenario=custom&lease=2.306&renew=work&abort=on&work=0.75\
         &hold=1&interval=auto&deadline=1.6&unlock=early&latency=236.967",
        "service=zookeeper&scenario=custom&renew=off&abort=on&work=0&hold=3&unlock=early&jitter=250\
         &tick=2.629039&worst-backoff=on",
        "service=zookeeper&scenario=custom&lease=1.8701&pause=2.25&work=2.789&unlock=early\
         &latency=261.806&client-a=works&tick=1.35",
        "service=redis&scenario=custom&lease=3&renew=on&check=on&work=3&latency=0",
        "library=redisson&scenario=custom&lease=2.315&work=1.688&hold=1.75&interval=0.1&jitter=250\
         &client-a=works&worst-backoff=on&max-wait=2.75&release=naive",
        "library=laravel&workload=update&scenario=custom&lease=3&renew=on&retry-work=on&work=3\
         &hold=0.75&unlock=early&latency=0&client-a=checks&worst-backoff=on&release=safe&extend=blind",
    ];
    for lock in search_bases().take(sweep::input_count(150)).chain(regressions.map(resolve_query)) {
        let LimitValue::Finite(duration) = Limits::of(lock.setup()).pause.duration else {
            continue;
        };
        let gap = millis(1) + lock.setup().jitter;
        for second in [B, A] {
            let starts = StartTimes::default().with(B, Duration::ZERO).with(second, gap);
            let params =
                Params { clients: 2, starts, faults: FaultList::default(), ..*lock.params() };
            let mut world = World::new(&run(params).setup);
            while let Some(at) = world.next_event_time() {
                let pause = Fault::pause(A, duration).with_start(Start::At(at));
                let mut trace = run(Params { faults: [pause].into(), ..params });
                // A waiter whose request is denied has no lock to lose.
                let is_denial = |kind| {
                    matches!(
                        kind,
                        EventKind::AcquireFailed { replies: 1.., .. }
                            | EventKind::JobSkipped { reason: SkipReason::LockDenied, .. }
                            | EventKind::Aborted { reason: AbortReason::AttemptsExhausted }
                    )
                };
                let first = trace.events.iter().find(|it| it.kind == EventKind::LockRequested);
                // With jitter, a later request can overtake A's.
                let is_overtaken = trace
                    .events
                    .iter()
                    .take_while(|event| !matches!(event.kind, EventKind::Granted { client: A, .. }))
                    .any(|event| event.client() == Some(A) && is_denial(event.kind));
                let waits = is_overtaken || first.and_then(Event::client) == Some(B);
                // A ZooKeeper waiter reconnects before it takes over, so its library can give up on
                // a lock that the server keeps. `docs/limitations.md` says so.
                let is_holder =
                    (trace.events.iter().take_while(|event| event.at < at)).any(|event| {
                        event.client() == Some(A)
                            && matches!(event.kind, EventKind::Acquired { .. })
                    });
                let is_excused = |kind| {
                    is_denial(kind)
                        || params.service == ServiceKind::ZooKeeper
                            && !is_holder
                            && matches!(
                                kind,
                                EventKind::LossDetected { assumed: true, .. }
                                    | EventKind::Aborted { reason: AbortReason::LockLost }
                            )
                };
                trace.trace.events.retain(|event| !waits || !is_excused(event.kind));
                failures.extend(loses_lock(&trace).then(|| trace.resolved.print()));
                tried += 1;
                while world.next_event_time() == Some(at) && world.step(&mut ()).is_continue() {}
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    assert!(tried > sweep::min_hits(3_000), "only {tried} start times were tried");
}

#[test]
fn pause_tolerance_holds_if_the_work_ends_just_before_the_library_reports_a_loss() {
    for work in (300..2_500).step_by(103) {
        let lock = resolve_query("library=curator&scenario=custom&lease=6")
            .setup()
            .with_work(millis(work));
        let limit = pause_tolerance(&lock).duration.finite().expect("limit should be finite");
        for start in (0..work + 100).step_by(11).map(at_millis) {
            let pause = Fault::pause(A, limit).with_start(Start::At(start));
            assert!(!loses_lock(&Trace::of(&lock.with_faults([pause]))), "{work} ms, {pause:?}");
        }
    }
}

#[test]
fn pause_tolerance_is_unknown_if_only_the_safety_margin_fails() {
    let lock = resolve_query("service=consul&renew=work&jitter=3319.345");
    let limit = pause_tolerance(lock.setup());
    assert_eq!(limit.duration, LimitValue::Unknown);
    assert!(!loses_lock(&Trace::of(&limit.witness)));
}

#[test]
fn search_finds_no_lost_update_within_pause_tolerance() {
    let regressions = [
        "lease=9&clients=5",
        "work=2&pause=20&lease=23&clients=4",
        "service=redis&scenario=overrun&pause=2&work=6",
        "service=postgres&scenario=custom&pause=2.463&work=1.25&hold=2&unlock=early&jitter=250\
         &seed=3374651033&client-a=works&keepalive=1",
    ];
    let random =
        search_bases().filter(|it| it.setup().faults.is_empty()).take(sweep::input_count(150));
    for lock in regressions.map(resolve_query).into_iter().chain(random) {
        let bounds = parse_bounds("lost-update:1:pause").expect("bounds should be valid");
        if let Some(found) = start_search(&lock, bounds).finish().counterexample {
            let duration = found.faults.iter().next().map(|fault| fault.duration());
            // A release that overtakes its write loses data, although no holder loses the lock.
            let is_released_early = lock.params().unlock != ReleaseTiming::AfterWriteConfirmed
                && no_lock_is_lost(&Trace::of(&found));
            assert!(
                is_released_early
                    || !Limits::of(lock.setup()).tolerates_pause(duration.unwrap_or_default()),
                "{:?}",
                lock.query_for(&found)
            );
        }
    }
}

#[test]
fn pause_tolerance_holds_for_latency_above_url_maximum() {
    let lock = resolve_query("lease=120&work=60&latency=5000&jitter=4000");
    let limit = pause_tolerance(lock.setup());
    let tolerance = limit.duration.finite().expect("lease should be long enough for this latency");
    assert!(!tolerance.is_zero());
    assert_survives_pause(&lock, tolerance, 500);

    assert_eq!(limit.witness.latency, seconds(9));
    assert_eq!(lock.reproduce(&limit.witness), None);
}

#[test]
fn pause_tolerance_is_two_thirds_of_100_hour_lease() {
    let lease = seconds(100 * 3_600);
    let lock = Setup::new(Service::new(ServiceKind::Etcd, lease)).with_work(lease);
    let tolerance =
        pause_tolerance(&lock).duration.finite().expect("pause tolerance should be finite");
    let expected = lease * 2 / 3;
    assert!(
        (expected.saturating_sub(seconds(1))..=expected + seconds(1)).contains(&tolerance),
        "{tolerance}"
    );
}

#[test]
fn pause_tolerance_is_unchanged_if_only_one_client_renews() {
    // Only A renews in this scenario, so the other clients determine the limit.
    let a_renews = resolve_query("library=redsync&scenario=partition&lease=5&work=3");
    let nobody_renews = resolve_query("library=redsync&scenario=normal&lease=5&work=3");
    assert_eq!(pause_tolerance(a_renews.setup()), pause_tolerance(nobody_renews.setup()));
}

#[test]
fn kubernetes_lease_that_predecessor_releases_has_no_pause_tolerance() {
    let lock = resolve_query("service=kubernetes&lease=1&renew=work&hold=1.5&release=naive");
    assert!(Limits::of(lock.setup()).pause.duration.finite().is_none());
}

#[test]
fn session_that_times_out_between_heartbeats_has_no_guaranteed_pause() {
    let pause = |query| pause_tolerance(resolve_query(query).setup()).duration;
    let doomed = "service=zookeeper&lease=2&renew=work&work=1.75&hold=2.5&interval=1.928&tick=0.1";
    assert_eq!(pause(doomed), LimitValue::Impossible);
    assert_eq!(pause("service=zookeeper&lease=10&interval=8&work=30"), LimitValue::Unknown);
}

#[test]
fn lease_check_after_many_renewals_limits_the_pause() {
    for timing in ["lease=90&work=20&interval=1", "lease=1h&work=1000&interval=1.0001"] {
        let lock = *resolve_query(&format!("service=consul&check=on&{timing}")).setup();
        assert!(pause_tolerance(&lock).duration.is_within(lock.granted_lease()), "{timing}");
    }
}

#[test]
fn jitter_tolerates_no_longer_pause_than_any_constant_latency_within_it() {
    let tolerance = |query: String| pause_tolerance(resolve_query(&query).setup()).duration;
    for settings in ["lease=30&interval=0.3&work=0.4", "lease=6&interval=0.2&work=0.5", "work=60"] {
        for library in ["redisson", "redis-py", "redsync", "etcd", "curator", "patroni"] {
            let lock = format!("library={library}&renew=on&{settings}");
            let with_jitter = tolerance(format!("{lock}&latency=0&jitter=250"));
            for latency in (0..=250).step_by(50) {
                let constant = tolerance(format!("{lock}&latency={latency}"));
                assert!(with_jitter <= constant, "{lock}&latency={latency}: {with_jitter}");
            }
        }
    }
}
