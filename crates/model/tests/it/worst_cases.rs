//! The worst cases that the page states hold with any seed and any start, and on real servers.

use locksim_model::limits::Limits;
use locksim_model::{Duration, Event, EventKind, Fault, OutageMode, ServiceKind, Start, Time};
use locksim_params::{Keyword, Params, Query};
use locksim_test_support::{
    A, B, SimulatedRun, at_millis, first_acquisition, has_event, millis, query_string, run,
    run_query, sample, seconds,
};
use proptest::prelude::any;

use super::limits::{costs_the_lock, tried_length};

/// How far a real time may lie outside the model's range. It was fixed before the comparison.
const TOLERANCE: Duration = Duration::from_millis(500);

/// A run for each seed. The fault begins within a whole cycle of renewals, and B at any time before.
fn runs(lock: Params, fault: Fault, seeds: u32) -> impl Iterator<Item = (Time, SimulatedRun)> {
    (0..seeds).zip(sample(any::<[u64; 2]>())).map(move |(seed, [onset, start])| {
        let begins = at_millis(6_000) + Duration::from_micros(onset % 7_500_000);
        let faults = [fault.with_start(Start::At(begins))].into();
        let starts = lock.starts.with(B, millis(200 + start % 5_000));
        (begins, run(Params { seed, faults, starts, ..lock }))
    })
}

fn leader(link: &str) -> Params {
    *run_query(&format!("workload=leader&scenario=custom&lease=15&work=2&{link}")).params()
}

#[test]
fn none_of_a_thousand_seeds_exceeds_a_limit_of_any_service() {
    let services = ServiceKind::KEYWORDS.iter().map(|word| format!("service={word}&retry=2000"));
    for lock in services.chain(["service=kubernetes&jitter=30".into()]).map(|link| leader(&link)) {
        let limits = Limits::of(lock.resolve().setup());
        let length = |limit| tried_length(limit).expect("there is a limit");
        let outages =
            limits.outages.iter().filter_map(|it| Some(it.mode.to_fault(tried_length(it.limit)?)));
        // What holds for the worst form has to hold for each, also for one that the limits leave out.
        let worst = tried_length(limits.worst_outage().limit).into_iter();
        let of_any_form =
            worst.flat_map(|length| OutageMode::ALL.iter().map(move |it| it.to_fault(length)));
        for fault in
            [Fault::pause(A, length(limits.pause))].into_iter().chain(outages).chain(of_any_form)
        {
            for (_, trace) in runs(lock, fault, 1_000) {
                assert!(!costs_the_lock(&trace), "{}", query_string(trace.params()));
            }
        }
        let witness = lock.resolve().reproduce(&limits.failover.witness).expect("it has a URL");
        let worst = Params { worst_backoff: false, ..*witness.params() };
        let Some(&Fault { start: Start::At(crash), .. }) = worst.faults.iter().next() else {
            panic!("no crash")
        };
        let at_worst_moment = (0..1_000).map(|seed| (crash, run(Params { seed, ..worst })));
        for (crash, trace) in runs(lock, Fault::crash(A), 1_000).chain(at_worst_moment) {
            assert!(
                first_acquisition(&trace, B).0 <= crash + length(limits.failover),
                "{}",
                query_string(trace.params())
            );
        }
    }
}

#[test]
fn a_takeover_on_kubernetes_can_take_24_seconds_and_not_only_17() {
    let lock = leader("service=kubernetes");
    let longest = Limits::of(lock.resolve().setup()).failover.duration.expect("B takes over");
    assert!((millis(23_800)..millis(24_100)).contains(&longest), "{longest}");
}

#[test]
fn the_next_holder_comes_15_to_24_seconds_after_the_last_renewal_or_45_to_50_with_consul() {
    let (crash, freeze) = (Fault::crash(A), Fault::pause(A, seconds(60)));
    for (service, fault, least, most) in
        [("kubernetes", crash, 15, 24), ("consul", crash, 45, 50), ("consul", freeze, 45, 50)]
    {
        for (begins, trace) in runs(leader(&format!("service={service}&latency=0")), fault, 200) {
            let renewed = trace.events.iter().rfind(|it| {
                it.at < begins
                    && matches!(it.kind, EventKind::Acquired { .. } | EventKind::Renewed { .. })
            });
            let wait = first_acquisition(&trace, B).0.since(renewed.expect("A leads").at);
            assert!(
                (seconds(least)..=seconds(most)).contains(&wait),
                "{wait} {}",
                query_string(trace.params())
            );
        }
    }
}

/// What was timed after a fault.
#[derive(Clone, Copy, Debug)]
enum Milestone {
    Takeover,
    GivingUp,
}

/// Milliseconds after the fault, on Kubernetes 1.34, Consul 1.7, PostgreSQL 15, Redis 7.0 and
/// ZooKeeper 3.8: the shortest and the longest. An empty list means never.
///
/// Not among them is what the profiles in `crates/model/src/service` leave out: kube-scheduler's release
/// that hangs (it exits up to 5 s later), a process killed during a query, and PostgreSQL's idle
/// timeouts. An API server that is paused answers late, and not never. That ended as a
/// refusal did.
const MEASURED: &[(&str, &str, Milestone, &[u64])] = &[
    ("kubernetes", "crash:A:0", Milestone::Takeover, &[15_100, 20_200]),
    ("kubernetes", "stop:A:0", Milestone::Takeover, &[15_300, 16_700]),
    ("kubernetes&shutdown=release", "stop:A:0", Milestone::Takeover, &[300, 2_900]),
    ("kubernetes", "pause:A:0:5", Milestone::Takeover, &[]),
    ("kubernetes", "pause:A:0:12", Milestone::Takeover, &[]),
    ("kubernetes", "pause:A:0:12", Milestone::GivingUp, &[]),
    ("kubernetes", "pause:A:0:30", Milestone::Takeover, &[14_300, 18_700]),
    ("kubernetes", "pause:A:0:30", Milestone::GivingUp, &[40_000]),
    ("kubernetes", "refuse:service:0:5", Milestone::GivingUp, &[]),
    ("kubernetes", "refuse:service:0:8", Milestone::GivingUp, &[]),
    ("kubernetes", "refuse:service:0:11", Milestone::GivingUp, &[10_600, 11_800]),
    ("kubernetes", "refuse:service:0:11", Milestone::Takeover, &[14_100, 17_000, 30_000]),
    ("kubernetes", "refuse:service:0:14", Milestone::GivingUp, &[10_000, 11_800]),
    ("kubernetes", "refuse:service:0:14", Milestone::Takeover, &[16_200, 18_300]),
    ("kubernetes", "refuse:service:0:30", Milestone::GivingUp, &[11_200, 12_000]),
    ("kubernetes", "refuse:service:0:30", Milestone::Takeover, &[30_100, 50_000]),
    ("consul", "stop:A:0", Milestone::Takeover, &[0, 100]),
    ("consul", "crash:A:0", Milestone::Takeover, &[38_900, 44_000]),
    ("consul", "pause:A:0:60", Milestone::Takeover, &[38_900, 44_000]),
    ("consul", "pause:A:0:60", Milestone::GivingUp, &[60_000]),
    ("consul", "pause:A:0:20", Milestone::Takeover, &[]),
    ("consul", "refuse:service:0:90", Milestone::GivingUp, &[3_000]),
    ("consul", "outage:service:0:90", Milestone::GivingUp, &[]),
    ("postgres", "crash:A:0", Milestone::Takeover, &[20]),
    ("postgres", "pause:A:0:40", Milestone::Takeover, &[]),
    ("redis&lease=3&retry=100", "pause:A:0:5", Milestone::Takeover, &[3_000, 3_300]),
    ("zookeeper&lease=60", "pause:A:0:60", Milestone::Takeover, &[40_000, 40_300]),
    ("zookeeper&lease=10", "pause:A:0:20", Milestone::Takeover, &[10_300, 11_700]),
];

/// Whether a leader of client-go freezes while it waits for the answer to a renewal. That takes one
/// moment in a thousand, and was measured by itself.
fn freezes_in_renewal(begins: Time, trace: &SimulatedRun) -> bool {
    let setup = &trace.setup;
    let is_renewed = |it: &&Event| it.at < begins && matches!(it.kind, EventKind::Renewed { .. });
    let due = trace
        .events
        .iter()
        .rfind(is_renewed)
        .map(|it| it.at + setup.nominal_interval(setup.granted_lease()));
    setup.profile().is_timed_by_waiters()
        && has_event(trace, |kind| matches!(kind, EventKind::Paused { .. }))
        && due.is_some_and(|due| due < begins)
}

/// kube-controller-manager 1.34.3 ended each of these the same way in five runs of five. To catch it
/// in a renewal, the API server was stopped until the freeze began.
#[test]
fn a_leader_that_freezes_in_a_renewal_gives_up_as_the_real_one_does() {
    for (millis, length, is_in_renewal, stepdowns) in
        [(4_130, 11, true, 1), (4_130, 6, true, 0), (5_000, 11, false, 0)]
    {
        let trace = run(leader(&format!("service=kubernetes&faults=pause:A:{millis}ms:{length}")));
        assert_eq!(freezes_in_renewal(at_millis(millis), &trace), is_in_renewal);
        assert_eq!(trace.outcome.stepdowns, stepdowns, "{millis} {length}");
    }
}

#[test]
fn times_of_real_servers_lie_within_the_range_of_the_model() {
    let mut outside = Vec::new();
    for &(service, fault, milestone, real) in MEASURED {
        // Of two leases in a link, the last one counts.
        let lock = Query::parse(&format!("workload=leader&scenario=custom&lease=15&work=2&latency=1&faults={fault}&service={service}")).0.params;
        let first = lock.faults[0];
        let mut model: Vec<Duration> = runs(lock, first, 300)
            .filter(|(begins, trace)| !freezes_in_renewal(*begins, trace))
            .filter_map(|(begins, trace)| {
                let event = trace.events.iter().find(|it| match milestone {
                    Milestone::Takeover => {
                        it.client() == Some(B) && matches!(it.kind, EventKind::Acquired { .. })
                    }
                    Milestone::GivingUp => {
                        it.client() == Some(A) && matches!(it.kind, EventKind::Aborted { .. })
                    }
                });
                Some(event?.at.since(begins))
            })
            .collect();
        model.sort_unstable();
        let range = model
            .first()
            .zip(model.last())
            .map(|(least, most)| least.saturating_sub(TOLERANCE)..=*most + TOLERANCE);
        let fits = range.as_ref().map_or(real.is_empty(), |range| {
            !real.is_empty() && real.iter().all(|it| range.contains(&millis(*it)))
        });
        if !fits {
            outside.push(format!("{service} {fault} {milestone:?}: {real:?}, model {range:?}"));
        }
    }
    assert!(outside.is_empty(), "{outside:#?}");
}
