//! Helpers and random inputs for the checker's tests.

use locksim_check::adviser::{Assessment, FindingId, WarningPolicy, assess};
use locksim_check::query::{CheckQuery, KeywordSet, Requirements, Setting, default_lock, keys_in};
use locksim_check::scan::{ScanOptions, ScanResult, SourceFile, Sources};
use locksim_check::text::Report;
use locksim_model::{Duration, ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::library::LibraryId;
use locksim_params::{Params, PoolMode, RenewalChoice, Resolved, ShutdownMode};
use locksim_test_support::{millis, sample};
use locksim_view::Resource;
use proptest::collection::vec;
use proptest::option;
use proptest::prelude::{Strategy, any};
use proptest::sample::select;

/// A text, and the query of each lock in it.
pub struct Config {
    pub text: &'static str,
    pub expected: &'static str,
}

pub fn configs() -> impl Iterator<Item = Config> {
    let sections = include_str!("configs.txt").split("\n=== ").skip(1);
    sections.filter_map(|it| it.split_once('\n')).map(|(expected, text)| Config { text, expected })
}

pub fn query(text: &str) -> CheckQuery {
    let (query, notices) = CheckQuery::parse(text);
    assert_eq!(notices, [], "{text}");
    query
}

/// Checks a query. One that omits its lease or its period gets that of the simulator's run.
pub fn assessment(text: &str) -> Assessment {
    let query = query(text);
    let unknown = query.unknown.keys().filter(|key| keys_in(text).contains(key)).collect();
    assess(&CheckQuery { unknown, ..query })
}

/// Returns the keys that stand for the advice.
pub fn advised(text: &str) -> Vec<&'static str> {
    assessment(text).advice.iter().map(|advice| advice.key.name).collect()
}

/// Returns the settings that result from following the first advice, and then its fix.
pub fn redesigned(text: &str) -> Resolved {
    let design = assess(&assessment(text).advice.first().expect(text).query);
    assert!(!design.after_fix().has_errors(), "{text}");
    design.after_fix().query.run()
}

/// Returns the fault-free run after the fix, which must leave no error.
pub fn proposed(text: &str) -> Resolved {
    let assessment = assessment(text);
    assert!(!assessment.after_fix().has_errors(), "{text}");
    assessment.after_fix().query.run()
}

/// Returns the proposed changes as a query string.
pub fn changes(input: &str) -> String {
    let assessment = assessment(input);
    let lock = assessment.after_fix().query.lock;
    let pair = |it: Setting| format!("{}={}", it.key.name, it.key.kind.print(it.value(&lock)));
    assessment.changes().into_iter().map(pair).collect::<Vec<String>>().join("&")
}

/// Returns the kinds of the findings about the current settings, starting with the worst.
pub fn findings(input: &str) -> Vec<FindingId> {
    assessment(input).current.findings.iter().map(|it| it.id).collect()
}

/// Asserts that the report contains all `parts`, in this order.
pub fn assert_report_contains(input: &str, parts: &[&str]) {
    let report = report_text(input);
    let mut rest = report.as_str();
    for part in parts {
        rest = rest
            .split_once(part)
            .unwrap_or_else(|| panic!("{part} not found in order in {report}"))
            .1;
    }
}

/// Returns the full report as JSON, with non-breaking spaces replaced by regular ones.
pub fn report_text(text: &str) -> String {
    let report =
        serde_json::to_string(&Report::of(&assessment(text))).expect("report should serialize");
    report.replace('\u{a0}', " ")
}

/// Returns `text` with `comment` on a line of its own above line `number`, counted from 1.
pub fn with_line_above(text: &str, number: usize, comment: &str) -> String {
    let mut lines: Vec<&str> = text.lines().collect();
    lines.insert(number - 1, comment);
    lines.join("\n")
}

/// Scans `files`, which are named `0`, `1` and so on, and passes the result to `inspect`.
pub fn scan<T>(files: &[&str], pairs: &str, inspect: impl FnOnce(&ScanResult) -> T) -> T {
    let options = ScanOptions::new(pairs.into(), WarningPolicy::Allow).expect(pairs);
    if files.is_empty() {
        return inspect(&ScanResult::of_pairs(&options));
    }

    let mut sources = Sources::default();
    for (index, text) in files.iter().enumerate() {
        let mut file = SourceFile::read(&index.to_string(), "", text).expect("the text is short");
        file.path = Some(file.name.clone().into());
        sources.files.push(file);
    }
    inspect(&ScanResult::of_files(&options, &mut sources))
}

/// Picks among alternatives, by consuming a list of random numbers.
pub struct Dice(std::vec::IntoIter<usize>);

impl Dice {
    /// Returns an endless series of dice, which depends only on the seed of the tests.
    pub fn series() -> impl Iterator<Item = Dice> {
        sample(vec(0..1_000_000_usize, 100)).map(|rolls| Dice(rolls.into_iter()))
    }

    pub fn below(&mut self, count: usize) -> usize {
        self.0.next().expect("a test needs at most 100 rolls") % count
    }

    pub fn pick<T: Clone>(&mut self, all: &[T]) -> T {
        all[self.below(all.len())].clone()
    }
}

fn durations(all: &'static [u64]) -> impl Strategy<Value = Duration> {
    select(all).prop_map(millis)
}

/// Returns random checker queries, cycling through every library and then every service without a
/// library.
pub fn checks() -> impl Iterator<Item = CheckQuery> {
    let libraries = LibraryId::ALL.iter().map(|&it| default_lock(Some(it), it.spec().service));
    let locks = libraries.chain(ServiceKind::ALL.iter().map(|&it| default_lock(None, it)));
    let settings = (
        option::of(durations(&[2_000, 5_000, 12_000, 20_000, 45_000, 60_000, 120_000])),
        option::weighted(0.3, durations(&[1_000, 3_000, 8_000])),
        option::weighted(0.3, durations(&[2_000, 9_000, 25_000])),
        option::weighted(0.3, durations(&[3_000, 30_000, 90_000])),
        option::of(select(&[RenewalChoice::On, RenewalChoice::Off][..])),
        durations(&[10_000, 60_000, 300_000, 3_600_000]),
        (select(WorkloadKind::ALL), select(StorageCheckKind::ALL), any::<[bool; 3]>()),
    );
    let requirements = (
        option::of(select(Resource::ALL)),
        durations(&[100, 1_000, 4_000, 13_000, 40_000, 200_000]),
        option::of(durations(&[0, 1_000, 3_500, 12_000, 30_000])),
        option::of(durations(&[0, 2_000, 20_000])),
        option::weighted(0.4, durations(&[1_000, 7_000, 20_000])),
        option::weighted(0.4, durations(&[8_000, 25_000, 60_000, 200_000])),
        option::weighted(0.3, durations(&[3_000, 45_000])),
    );
    locks.cycle().zip(sample((settings, requirements))).map(
        |(defaults, (settings, requirements))| {
            let (lease, interval, deadline, hold, renew, every, (workload, storage, switches)) =
                settings;
            let (protects, work, pause, skew, outage, failover_time, acquire_time) = requirements;
            let base = CheckQuery::of_lock(defaults);
            let workload = if base.supported_workloads().contains(&workload) {
                workload
            } else {
                defaults.workload
            };
            let profile = defaults.resolve().setup().profile();
            let has_timing = defaults.library.is_none() || defaults.deadline.is_some();
            let lock = Params {
                lease: lease.unwrap_or(defaults.lease),
                interval: interval.filter(|_| has_timing).or(defaults.interval),
                deadline: deadline.filter(|_| has_timing).or(defaults.deadline),
                hold: hold.filter(|_| workload.is_scheduled()).unwrap_or_default(),
                renew: renew
                    .filter(|_| defaults.library != Some(LibraryId::Laravel))
                    .unwrap_or(defaults.renew),
                fence_reads: switches[0],
                pool: if switches[1] && !profile.has_lease() {
                    PoolMode::Transaction
                } else {
                    defaults.pool
                },
                shutdown: if switches[2] && profile.is_timed_by_waiters() {
                    ShutdownMode::Release
                } else {
                    defaults.shutdown
                },
                workload,
                every,
                storage,
                ..defaults
            };
            let requirements = Requirements {
                outage_modes: KeywordSet::EMPTY,
                protects,
                store: None,
                work: Some(work),
                pause,
                skew,
                outage,
                failover_time,
                acquire_time,
            };
            CheckQuery { requirements, ..base.with_settings(lock) }
        },
    )
}
