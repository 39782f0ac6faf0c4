//! Checks that the worst cases shown in the app hold for any seed and start time, and match real
//! servers.

use locksim_model::limits::Limits;
use locksim_model::{Duration, Event, EventKind, Fault, OutageMode, ServiceKind, Start, Time};
use locksim_params::{Keyword, Params, Query};
use locksim_test_support::{
    A, B, SimulatedRun, at_millis, first_acquisition, has_event, millis, query_string, run,
    run_query, sample, seconds,
};
use proptest::prelude::any;

use super::limits::{loses_lock, tolerated_duration};

/// How far a measured time may fall outside the model's range. This tolerance was chosen before the
/// model was compared with the measurements.
const TOLERANCE: Duration = Duration::from_millis(500);

/// Returns one run per seed. The fault starts at a random point in the renewal cycle, and B starts
/// at a random time before the fault.
fn runs(lock: Params, fault: Fault, seeds: u32) -> impl Iterator<Item = (Time, SimulatedRun)> {
    (0..seeds).zip(sample(any::<[u64; 2]>())).map(move |(seed, [onset, start])| {
        let fault_start = at_millis(6_000) + Duration::from_micros(onset % 7_500_000);
        let faults = [fault.with_start(Start::At(fault_start))].into();
        let starts = lock.starts.with(B, millis(200 + start % 5_000));
        (fault_start, run(Params { seed, faults, starts, ..lock }))
    })
}

fn leader(query: &str) -> Params {
    *run_query(&format!("workload=leader&scenario=custom&lease=15&work=2&{query}")).params()
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn leader_limits_hold_for_1000_seeds_on_every_service() {
    let services =
        ServiceKind::KEYWORDS.iter().map(|keyword| format!("service={keyword}&retry=2000"));
    for lock in services.chain(["service=kubernetes&jitter=30".into()]).map(|query| leader(&query))
    {
        let limits = Limits::of(lock.resolve().setup());
        let duration = |limit| tolerated_duration(limit).expect("limit should exist");
        let outages = limits
            .outages
            .iter()
            .filter_map(|it| Some(it.mode.to_fault(tolerated_duration(it.limit)?)));
        // The shortest outage tolerance must hold in every outage mode, even in a mode that has no
        // limit of its own.
        let worst = tolerated_duration(limits.worst_outage().limit).into_iter();
        let in_every_mode =
            worst.flat_map(|duration| OutageMode::ALL.iter().map(move |it| it.to_fault(duration)));
        for fault in [Fault::pause(A, duration(limits.pause))]
            .into_iter()
            .chain(outages)
            .chain(in_every_mode)
        {
            for (_, trace) in runs(lock, fault, 1_000) {
                assert!(!loses_lock(&trace), "{}", query_string(trace.params()));
            }
        }
        let slowest_failover = lock
            .resolve()
            .reproduce(&limits.failover.witness)
            .expect("worst-case run should have a URL");
        let worst = Params { worst_backoff: false, ..*slowest_failover.params() };
        let Some(&Fault { start: Start::At(crash), .. }) = worst.faults.iter().next() else {
            panic!("worst-case run should start with a crash")
        };
        let at_worst_time = (0..1_000).map(|seed| (crash, run(Params { seed, ..worst })));
        for (crash, trace) in runs(lock, Fault::crash(A), 1_000).chain(at_worst_time) {
            assert!(
                first_acquisition(&trace, B).0 <= crash + duration(limits.failover),
                "{}",
                query_string(trace.params())
            );
        }
    }
}

#[test]
fn kubernetes_failover_can_take_24_s_not_just_17_s() {
    let lock = leader("service=kubernetes");
    let failover_time =
        Limits::of(lock.resolve().setup()).failover.duration.finite().expect("B should take over");
    assert!((millis(23_800)..millis(24_100)).contains(&failover_time), "{failover_time}");
}

#[test]
fn failover_takes_15_to_24_s_on_kubernetes_and_45_to_50_s_on_consul() {
    let (crash, pause) = (Fault::crash(A), Fault::pause(A, seconds(60)));
    for (service, fault, min, max) in
        [("kubernetes", crash, 15, 24), ("consul", crash, 45, 50), ("consul", pause, 45, 50)]
    {
        for (fault_start, trace) in
            runs(leader(&format!("service={service}&latency=0")), fault, 200)
        {
            let renewed = trace.events.iter().rfind(|it| {
                it.at < fault_start
                    && matches!(it.kind, EventKind::Acquired { .. } | EventKind::Renewed { .. })
            });
            let wait =
                first_acquisition(&trace, B).0.since(renewed.expect("A should be the leader").at);
            assert!(
                (seconds(min)..=seconds(max)).contains(&wait),
                "{wait} {}",
                query_string(trace.params())
            );
        }
    }
}

/// An event that was timed on real servers, measured from the start of a fault.
#[derive(Clone, Copy, Debug)]
enum MeasuredEvent {
    Failover,
    StepDown,
}

/// Measurements from Kubernetes 1.34, Consul 1.7, PostgreSQL 15, Redis 7.0 and ZooKeeper 3.8. Each
/// row has a service, a fault, an event, and the shortest and longest times from the fault to the
/// event, in milliseconds. An empty list means that the event never occurred.
///
/// The table omits behavior that the profiles in `crates/model/src/service` do not model:
/// kube-scheduler's hanging release (it exits up to 5 s later), a process killed during a query,
/// and PostgreSQL's idle timeouts. A paused API server replies late rather than never, which had
/// the same result as refused requests.
const MEASURED: &[(&str, &str, MeasuredEvent, &[u64])] = &[
    ("kubernetes", "crash:A:0", MeasuredEvent::Failover, &[15_100, 20_200]),
    ("kubernetes", "stop:A:0", MeasuredEvent::Failover, &[15_300, 16_700]),
    ("kubernetes&shutdown=release", "stop:A:0", MeasuredEvent::Failover, &[300, 2_900]),
    ("kubernetes", "pause:A:0:5", MeasuredEvent::Failover, &[]),
    ("kubernetes", "pause:A:0:12", MeasuredEvent::Failover, &[]),
    ("kubernetes", "pause:A:0:12", MeasuredEvent::StepDown, &[]),
    ("kubernetes", "pause:A:0:30", MeasuredEvent::Failover, &[14_300, 18_700]),
    ("kubernetes", "pause:A:0:30", MeasuredEvent::StepDown, &[40_000]),
    ("kubernetes", "refuse:service:0:5", MeasuredEvent::StepDown, &[]),
    ("kubernetes", "refuse:service:0:8", MeasuredEvent::StepDown, &[]),
    ("kubernetes", "refuse:service:0:11", MeasuredEvent::StepDown, &[10_600, 11_800]),
    ("kubernetes", "refuse:service:0:11", MeasuredEvent::Failover, &[14_100, 17_000, 30_000]),
    ("kubernetes", "refuse:service:0:14", MeasuredEvent::StepDown, &[10_000, 11_800]),
    ("kubernetes", "refuse:service:0:14", MeasuredEvent::Failover, &[16_200, 18_300]),
    ("kubernetes", "refuse:service:0:30", MeasuredEvent::StepDown, &[11_200, 12_000]),
    ("kubernetes", "refuse:service:0:30", MeasuredEvent::Failover, &[30_100, 50_000]),
    ("consul&shutdown=release", "stop:A:0", MeasuredEvent::Failover, &[0, 100]),
    ("consul", "crash:A:0", MeasuredEvent::Failover, &[38_900, 44_000]),
    ("consul", "pause:A:0:60", MeasuredEvent::Failover, &[38_900, 44_000]),
    ("consul", "pause:A:0:60", MeasuredEvent::StepDown, &[60_000]),
    ("consul", "pause:A:0:20", MeasuredEvent::Failover, &[]),
    ("consul&watch-retry=3", "refuse:service:0:90", MeasuredEvent::StepDown, &[3_000]),
    ("consul", "outage:service:0:90", MeasuredEvent::StepDown, &[]),
    ("postgres", "crash:A:0", MeasuredEvent::Failover, &[20]),
    ("postgres", "pause:A:0:40", MeasuredEvent::Failover, &[]),
    ("redis&lease=3&retry=100", "pause:A:0:5", MeasuredEvent::Failover, &[3_000, 3_300]),
    ("zookeeper&lease=60", "pause:A:0:60", MeasuredEvent::Failover, &[40_000, 40_300]),
    ("zookeeper&lease=10", "pause:A:0:20", MeasuredEvent::Failover, &[10_300, 11_700]),
];

/// Returns whether a client-go leader pauses while a renewal is in flight. This happens for about
/// one start time in a thousand, and was measured separately.
fn pauses_during_renewal(fault_start: Time, trace: &SimulatedRun) -> bool {
    let setup = &trace.setup;
    let is_renewed =
        |it: &&Event| it.at < fault_start && matches!(it.kind, EventKind::Renewed { .. });
    let due = trace
        .events
        .iter()
        .rfind(is_renewed)
        .map(|it| it.at + setup.nominal_interval(setup.granted_lease()));
    setup.profile().is_timed_by_waiters()
        && has_event(trace, |kind| matches!(kind, EventKind::Paused { .. }))
        && due.is_some_and(|due| due < fault_start)
}

/// kube-controller-manager 1.34.3 produced each of these results in five out of five runs. To pause
/// it during a renewal, the API server was stopped until the pause began. Our example client’s reply
/// beats the deadline in about half of its recorded runs, so the first result is the worst case.
#[test]
fn leader_paused_during_renewal_steps_down_like_kube_controller_manager() {
    for (millis, duration, is_in_renewal, stepdowns) in
        [(4_130, 11, true, 1), (4_130, 6, true, 0), (5_000, 11, false, 0)]
    {
        let trace = run(leader(&format!(
            "service=kubernetes&worst-backoff=on&faults=pause:A:{millis}ms:{duration}"
        )));
        assert_eq!(pauses_during_renewal(at_millis(millis), &trace), is_in_renewal);
        assert_eq!(trace.outcome.stepdowns, stepdowns, "{millis} {duration}");
    }
}

#[test]
fn measured_times_fall_within_model_range() {
    let mut outside = Vec::new();
    for &(service, fault, measured_event, real) in MEASURED {
        // If a query repeats `lease`, the last value wins.
        let lock = Query::parse(&format!("workload=leader&scenario=custom&lease=15&work=2&latency=1&faults={fault}&service={service}")).0.params;
        let first = lock.faults[0];
        let mut model: Vec<Duration> = runs(lock, first, 300)
            .filter(|(fault_start, trace)| !pauses_during_renewal(*fault_start, trace))
            .filter_map(|(fault_start, trace)| {
                let event = trace.events.iter().find(|it| match measured_event {
                    MeasuredEvent::Failover => {
                        it.client() == Some(B) && matches!(it.kind, EventKind::Acquired { .. })
                    }
                    MeasuredEvent::StepDown => {
                        it.client() == Some(A) && matches!(it.kind, EventKind::Aborted { .. })
                    }
                });
                Some(event?.at.since(fault_start))
            })
            .collect();
        model.sort_unstable();
        let range = model
            .first()
            .zip(model.last())
            .map(|(min, max)| min.saturating_sub(TOLERANCE)..=*max + TOLERANCE);
        let fits = range.as_ref().map_or(real.is_empty(), |range| {
            !real.is_empty() && real.iter().all(|it| range.contains(&millis(*it)))
        });
        if !fits {
            outside
                .push(format!("{service} {fault} {measured_event:?}: {real:?}, model {range:?}"));
        }
    }
    assert!(outside.is_empty(), "{outside:#?}");
}
