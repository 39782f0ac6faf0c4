//! Helpers and random inputs for the tests of the checker.

use locksim_check::adviser::{Advice, advise};
use locksim_check::query::{CheckQuery, Requirements, default_lock};
use locksim_check::text::Report;
use locksim_model::{Duration, ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::library::LibraryId;
use locksim_params::{Params, PoolMode, RenewalChoice, Resolved, ShutdownMode};
use locksim_test_support::{millis, sample};
use locksim_view::Resource;
use proptest::option;
use proptest::prelude::{Strategy, any};
use proptest::sample::select;

pub fn query(link: &str) -> CheckQuery {
    let (query, notices) = CheckQuery::parse(link);
    assert_eq!(notices, [], "{link}");
    query
}

pub fn advice(link: &str) -> Advice {
    advise(&query(link))
}

/// The run without a fault, with the proposed settings.
pub fn proposed(link: &str) -> Resolved {
    advice(link).proposed.expect(link).run()
}

/// All that the answer says, with plain spaces.
pub fn said(link: &str) -> String {
    let answer = serde_json::to_string(&Report::of(&advice(link))).expect("it has only strings");
    answer.replace('\u{a0}', " ")
}

fn lengths(all: &'static [u64]) -> impl Strategy<Value = Duration> {
    select(all).prop_map(millis)
}

/// Random checks. Every library and every bare service has its turn.
pub fn checks() -> impl Iterator<Item = CheckQuery> {
    let libraries = LibraryId::ALL.iter().map(|&it| default_lock(Some(it), it.spec().service));
    let locks = libraries.chain(ServiceKind::ALL.iter().map(|&it| default_lock(None, it)));
    let settings = (
        option::of(lengths(&[2_000, 5_000, 12_000, 20_000, 45_000, 60_000, 120_000])),
        option::weighted(0.3, lengths(&[1_000, 3_000, 8_000])),
        option::weighted(0.3, lengths(&[2_000, 9_000, 25_000])),
        option::weighted(0.3, lengths(&[3_000, 30_000, 90_000])),
        option::of(select(&[RenewalChoice::On, RenewalChoice::Off][..])),
        lengths(&[10_000, 60_000, 300_000, 3_600_000]),
        (select(WorkloadKind::ALL), select(StorageCheckKind::ALL), any::<[bool; 3]>()),
    );
    let needs = (
        option::of(select(Resource::ALL)),
        lengths(&[100, 1_000, 4_000, 13_000, 40_000, 200_000]),
        option::of(lengths(&[0, 1_000, 3_500, 12_000, 30_000])),
        option::of(lengths(&[0, 2_000, 20_000])),
        option::weighted(0.4, lengths(&[1_000, 7_000, 20_000])),
        option::weighted(0.4, lengths(&[8_000, 25_000, 60_000, 200_000])),
    );
    locks.cycle().zip(sample((settings, needs))).map(|(usual, (settings, needs))| {
        let (lease, interval, deadline, hold, renew, every, (workload, storage, switches)) =
            settings;
        let (protects, work, pause, skew, outage, failover_time) = needs;
        let own = CheckQuery::of_lock(usual);
        let workload =
            if own.supported_workloads().contains(&workload) { workload } else { usual.workload };
        let profile = usual.resolve().setup().profile();
        let has_timing = usual.library.is_none() || usual.deadline.is_some();
        let lock = Params {
            lease: lease.unwrap_or(usual.lease),
            interval: interval.filter(|_| has_timing).or(usual.interval),
            deadline: deadline.filter(|_| has_timing).or(usual.deadline),
            hold: hold.filter(|_| workload.is_scheduled()).unwrap_or_default(),
            renew: renew
                .filter(|_| usual.library != Some(LibraryId::Laravel))
                .unwrap_or(usual.renew),
            fence_reads: switches[0],
            pool: if switches[1] && !profile.has_lease() {
                PoolMode::Transaction
            } else {
                usual.pool
            },
            shutdown: if switches[2] && profile.is_timed_by_waiters() {
                ShutdownMode::Release
            } else {
                usual.shutdown
            },
            workload,
            every,
            storage,
            ..usual
        };
        let requirements =
            Requirements { protects, work: Some(work), pause, skew, outage, failover_time };
        CheckQuery { requirements, ..own.with_settings(lock) }
    })
}
