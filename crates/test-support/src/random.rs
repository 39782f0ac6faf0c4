//! Proptest strategies that generate random setups.

use std::cell::Cell;
use std::ops::RangeInclusive;

use locksim_model::fault::Ppm;
use locksim_model::protocol::{ReleaseMode, RenewMode};
use locksim_model::{
    Anchor, ClientId, Duration, Fault, FaultKind, FaultList, ServiceKind, Start, Time, WorkloadKind,
};
use locksim_params::library::LibraryId;
use locksim_params::{
    CONNECTION_KEYS, ClockAdjustment, KEYS, Key, Params, PoolMode, Query, RenewalChoice,
    RestartMode, Scenario, SequencerCheck, StartTimes, TokenSource, Value, ValueKind, ranges,
    supported_storage_checks,
};
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::strategy::ValueTree;
use proptest::test_runner::{RngSeed, TestRunner};

/// The default range for pauses and work. Runs that last hours take many steps, so only
/// [`long_setups`] generates them.
const UP_TO_FIVE_MINUTES: RangeInclusive<Duration> =
    RangeInclusive::new(Duration::ZERO, Duration::from_secs(300));

/// Generates durations in `range`, biased toward its bounds and toward values near its minimum.
fn durations(range: RangeInclusive<Duration>) -> impl Strategy<Value = Duration> {
    let (min, max) = (range.start().as_micros(), range.end().as_micros());
    let near = (max - min).min(2_000_000);
    prop_oneof![
        1 => Just(min),
        1 => Just(max),
        3 => min..=min + near,
        3 => (min / 1_000..=max / 1_000).prop_map(move |millis| (millis * 1_000).max(min)),
        2 => min..=max,
    ]
    .prop_map(Duration::from_micros)
}

/// Generates whole milliseconds in `range`, with every order of magnitude equally likely.
pub fn logarithmic(range: RangeInclusive<Duration>) -> impl Strategy<Value = Duration> {
    let log = |duration: &Duration| (duration.as_millis().max(1) as f64).ln();
    (log(range.start())..=log(range.end()))
        .prop_map(|log| Duration::from_millis(log.exp().round() as u64))
}

/// Generates `default` three times out of four, and otherwise a duration in `range`.
fn mostly_default(
    default: Duration,
    range: RangeInclusive<Duration>,
) -> impl Strategy<Value = Duration> {
    prop_oneof![3 => Just(default), 1 => durations(range)]
}

fn one_of<T: Copy + std::fmt::Debug + 'static>(all: &'static [T]) -> impl Strategy<Value = T> {
    proptest::sample::select(all)
}

/// Generates durations up to `max`, mostly in multiples of 250 ms and otherwise with millisecond or
/// microsecond precision.
fn durations_up_to(max: Duration) -> impl Strategy<Value = Duration> {
    let max = max.as_micros();
    prop_oneof![
        3 => (0..=max / 250_000).prop_map(|quarters| quarters * 250_000),
        1 => (0..=max / 1_000).prop_map(|millis| millis * 1_000),
        1 => 0..=max,
    ]
    .prop_map(Duration::from_micros)
}

/// The fault kinds under which a lock's guarantees still apply. A permanent hang and a forced
/// unlock are therefore excluded. Pauses and message delays are listed twice, so that these more
/// disruptive faults are generated more often.
const LOCK_FAULT_KINDS: &[FaultKind] = {
    use FaultKind::*;
    &[
        Pause,
        Pause,
        Crash,
        Delay,
        Delay,
        MessageLoss,
        Partition,
        ClockJump,
        ClockRollback,
        Restart,
        SplitBrain,
        Failover,
    ]
};

/// Generates faults that start early and are short, so that several of them can affect one run.
fn faults(kinds: &'static [FaultKind]) -> impl Strategy<Value = Fault> {
    let start = prop_oneof![
        2 => durations_up_to(Duration::from_secs(12)).prop_map(|after| (None, after)),
        3 => (one_of(Anchor::ALL), durations_up_to(Duration::from_secs(2)))
            .prop_map(|(anchor, offset)| (Some(anchor), offset)),
    ];
    let parts = (
        one_of(kinds),
        any::<[Index; 3]>(),
        any::<bool>(),
        durations_up_to(Duration::from_secs(20)),
        start,
    );
    parts.prop_map(|(kind, [group, target, extent], is_multi_server, amount, (anchor, offset))| {
        let rules = kind.rules();
        // Most services have a single server, so a fault on any other server would be dropped.
        let servers = if is_multi_server { 5 } else { 1 };
        let target = *target.get(&group.get(rules.targets).targets(ClientId::MAX as u8, servers));
        // As in URLs, a fault that is triggered by a client's progress follows the client that it
        // targets.
        let client = target.client().unwrap_or(ClientId::A);
        let start = match anchor {
            Some(anchor) => Start::After { client, anchor, offset },
            None => Start::At(Time::ZERO + offset),
        };
        // Restarts have a strategy of their own.
        let extents = if kind.ends_process() { &rules.extents[..1] } else { rules.extents };
        Fault { kind, target, start, extent: extent.get(extents).with_amount(amount) }
    })
}

fn fault_lists() -> impl Strategy<Value = FaultList> {
    prop_oneof![
        6 => proptest::collection::vec(faults(LOCK_FAULT_KINDS), 0..5),
        1 => proptest::collection::vec(faults(LOCK_FAULT_KINDS), 5..=FaultList::MAX),
    ]
    .prop_map(|faults| FaultList::of(faults).expect("fault list should have room"))
}

prop_compose! {
    fn random_options()(
        [fence_reads, check, abort_on_lease_loss, db_time] in any::<[bool; 4]>(),
        renew in one_of(RenewalChoice::ALL),
        // These misconfigurations are rare in practice, but each occurs in a quarter of the runs
        // here.
        [release, extend, recheck, retry_work, pool, delay_draw] in [0..4_u8, 0..4, 0..4, 0..4, 0..4, 0..4],
        token in one_of(TokenSource::ALL),
        clock in one_of(ClockAdjustment::ALL),
        sequencer in one_of(SequencerCheck::ALL),
        restart in one_of(RestartMode::ALL),
        slew in prop_oneof![Just(500), Just(ranges::SLEW.end().get())].prop_map(Ppm::new),
        lag in mostly_default(Params::default().lag, ranges::LAG),
        (lock_delay, watch_retry) in (
            mostly_default(Duration::ZERO, ranges::LOCK_DELAY),
            one_of(&[0, 3, 3, 20]).prop_map(Duration::from_secs),
        ),
    ) -> Params {
        let release_mode = |draw| if draw == 0 { ReleaseMode::Naive } else { ReleaseMode::Safe };
        Params {
            fence_reads,
            renew,
            check,
            abort_on_lease_loss,
            release: release_mode(release),
            extend: match extend {
                0 => RenewMode::Naive,
                1 => RenewMode::Blind,
                _ => RenewMode::Safe,
            },
            recheck: recheck != 0,
            retry_work: retry_work == 0,
            token,
            clock,
            sequencer,
            restart,
            slew,
            lag,
            lock_delay: (delay_draw != 0).then_some(lock_delay),
            watch_retry,
            node_check: pool != 0,
            pool: if pool == 0 { PoolMode::Transaction } else { PoolMode::Session },
            db_time,
            ..Params::default()
        }
    }
}

prop_compose! {
    fn random_numbers()(
        options in random_options(),
        lease in mostly_default(Params::default().lease, *ranges::LEASE.start()..=Duration::from_secs(120)),
        pause in mostly_default(Params::default().pause, UP_TO_FIVE_MINUTES),
        work in mostly_default(Params::default().work, UP_TO_FIVE_MINUTES),
        latency in mostly_default(Params::default().latency, ranges::LATENCY),
        jitter in mostly_default(Params::default().jitter, ranges::LATENCY),
        tick in mostly_default(Params::default().tick_time(), ranges::TICK),
        retry in mostly_default(Params::default().retry, ranges::RETRY),
        clients in ranges::CLIENTS,
        nodes in one_of(&ranges::NODES),
        seed in any::<u32>(),
    ) -> Params {
        Params {
            lease,
            pause,
            work,
            latency,
            jitter,
            tick: if tick == Params::default().tick_time() { None } else { Some(tick) },
            retry,
            clients,
            nodes,
            seed,
            ..options
        }
    }
}

prop_compose! {
    /// Generates setups of the update workload, with any scenario that the workload supports.
    pub fn update_setups()(
        numbers in random_numbers(),
        service in one_of(ServiceKind::ALL),
        scenario in proptest::sample::select([Scenario::for_workload(WorkloadKind::Update), vec![Scenario::Custom]].concat()),
        storage in one_of(supported_storage_checks(WorkloadKind::Update)),
        faults in fault_lists(),
    ) -> Params {
        *Params { service, scenario, storage, faults, ..numbers }.resolve().params()
    }
}

prop_compose! {
    /// Generates setups with custom faults on one of `services`. Most durations keep their
    /// defaults, so that the faults determine the outcome.
    pub fn custom_setups(services: &'static [ServiceKind])(
        options in random_options(),
        service in one_of(services),
        storage in one_of(supported_storage_checks(WorkloadKind::Update)),
        faults in fault_lists(),
        clients in ranges::CLIENTS,
        lease in prop_oneof![2 => Just(5_u64), 1 => 2..8_u64],
        work in prop_oneof![2 => Just(500_u64), 1 => 0..12_000_u64],
        latency in prop_oneof![2 => Just(20_u64), 1 => 0..300_u64],
        jitter in prop_oneof![3 => Just(0_u64), 1 => 0..300_u64],
        lock_delay in prop_oneof![2 => Just(0_u64), 1 => 1..12_u64],
        seed in any::<u32>(),
    ) -> Params {
        *Params {
            service,
            scenario: Scenario::Custom,
            storage,
            faults,
            clients,
            lease: Duration::from_secs(lease),
            work: Duration::from_millis(work),
            latency: Duration::from_millis(latency),
            jitter: Duration::from_millis(jitter),
            lock_delay: Some(Duration::from_secs(lock_delay)),
            seed,
            ..options
        }.resolve().params()
    }
}

/// Generates a value for the URL parameter `key`, based only on its type. Durations are short, so
/// that a run has few steps.
fn small_value(key: &'static Key) -> BoxedStrategy<Value> {
    let short = |range: &RangeInclusive<Duration>, millis| {
        let min = *range.start();
        durations_up_to(Duration::from_millis(millis))
            .prop_map(move |extra| Value::Duration(min + extra))
            .boxed()
    };
    let or_default = |other| prop_oneof![2 => Just(key.default_value()), 1 => other].boxed();
    let any_value = match &key.kind {
        ValueKind::Choice(keywords) => one_of(keywords).prop_map(Value::Keyword).boxed(),
        ValueKind::Switch => any::<bool>().prop_map(Value::Switch).boxed(),
        ValueKind::Seconds(range) => short(range, 3_000),
        ValueKind::SecondsOr(range, keywords) => {
            let weight = if key.default_value() == Value::Keyword(keywords[0]) { 12 } else { 1 };
            prop_oneof![8 => short(range, 3_000), weight => one_of(keywords).prop_map(Value::Keyword)].boxed()
        }
        ValueKind::Millis(range) => or_default(short(range, 300)),
        ValueKind::Integer(range) => or_default(range.clone().prop_map(Value::Number).boxed()),
        ValueKind::IntegerOr(range, _) => {
            or_default((*range.start()..40.min(*range.end())).prop_map(Value::Number).boxed())
        }
        ValueKind::Faults => proptest::collection::vec(faults(FaultKind::ALL), 0..4)
            .prop_map(|list| {
                Value::Faults(FaultList::of(list).expect("fault list should have room"))
            })
            .boxed(),
        ValueKind::FaultStart => or_default(
            one_of(Anchor::ALL)
                .prop_map(|anchor| Value::FaultStart(Some(Start::at_anchor(ClientId::A, anchor))))
                .boxed(),
        ),
        ValueKind::Starts => or_default(
            durations_up_to(Duration::from_secs(2))
                .prop_map(|at| Value::Starts(StartTimes::default().with(ClientId::A, at)))
                .boxed(),
        ),
        ValueKind::Controls
        | ValueKind::Quiz
        | ValueKind::Search
        | ValueKind::Names
        | ValueKind::Heading => Just(key.default_value()).boxed(),
    };
    // Any one of these replaces the ideal connection, which most runs have.
    if CONNECTION_KEYS.contains(&key) {
        return prop_oneof![4 => Just(key.default_value()), 1 => any_value].boxed();
    }
    any_value
}

/// Returns the URL parameters to generate values for. `client-view`, `map` and `state` are excluded
/// because they do not affect a run.
fn sampled_keys() -> impl Iterator<Item = &'static Key> {
    KEYS.iter().copied().filter(|key| !["client-view", "map", "state"].contains(&key.name))
}

/// Generates short runs that vary every URL parameter, so new parameters are covered automatically.
/// Half of the runs use the custom scenario.
fn small_setups() -> impl Strategy<Value = Params> {
    small_setups_with(|_| true)
}

/// Generates short runs that vary only the URL parameters for which `is_drawn` returns true. All
/// other parameters keep their defaults.
pub fn small_setups_with(is_drawn: fn(&Key) -> bool) -> impl Strategy<Value = Params> {
    let value = |key: &'static Key| {
        if is_drawn(key) { small_value(key) } else { Just(key.default_value()).boxed() }
    };
    let values: Vec<_> = sampled_keys().map(value).collect();
    (values, any::<bool>()).prop_map(|(values, is_custom)| {
        let mut query = Query::default();
        sampled_keys().zip(values).for_each(|(key, value)| (key.set)(&mut query, value));
        let scenario = if is_custom { Scenario::Custom } else { query.params.scenario };
        *Params { scenario, ..query.params }.resolve().params()
    })
}

/// Generates setups of every kind except [`long_setups`].
pub fn any_setups() -> impl Strategy<Value = Params> {
    prop_oneof![
        update_setups(),
        custom_setups(ServiceKind::ALL),
        small_setups(),
        workload_setups(),
        library_setups()
    ]
}

prop_compose! {
    /// Generates setups that cover every workload, scenario and fault, with mostly default values
    /// for the other parameters.
    pub fn workload_setups()(
        small in small_setups(),
        options in proptest::collection::vec(0..4_u8, sampled_keys().count()),
    ) -> Params {
        let mut query = Query::from(small);
        let kept = ["service", "workload", "scenario", "faults", "storage"];
        for (key, _) in sampled_keys().zip(options).filter(|(key, draw)| *draw > 0 && !kept.contains(&key.name)) {
            (key.set)(&mut query, key.default_value());
        }
        *query.params.resolve().params()
    }
}

prop_compose! {
    /// Generates [`workload_setups`] with durations of up to 48 hours.
    pub fn long_setups()(
        params in workload_setups(),
        lease in durations(ranges::LEASE),
        pause in durations(ranges::PAUSE),
        work in mostly_default(Params::default().work, ranges::WORK),
        every in durations(ranges::EVERY),
    ) -> Params {
        *Params { lease, pause, work, every, ..params }.resolve().params()
    }
}

/// Generates any valid query: each parameter of [`any_setups`] that is a duration is either kept, or
/// drawn from its whole range with every order of magnitude equally likely.
pub fn extreme_setups() -> impl Strategy<Value = Params> {
    let duration = |key: &'static Key| match &key.kind {
        ValueKind::Seconds(range) | ValueKind::SecondsOr(range, _) | ValueKind::Millis(range) => {
            let bounds = prop_oneof![Just(*range.start()), Just(*range.end())];
            proptest::option::of(prop_oneof![4 => logarithmic(range.clone()), 1 => bounds]).boxed()
        }
        _ => Just(None).boxed(),
    };
    let durations: Vec<_> = sampled_keys().map(duration).collect();
    (any_setups(), durations).prop_map(|(params, durations)| {
        let mut query = Query::from(params);
        for (key, duration) in sampled_keys().zip(durations) {
            if let Some(duration) = duration {
                (key.set)(&mut query, Value::Duration(duration));
            }
        }
        *query.params.resolve().params()
    })
}

/// Returns the configuration for `cases` inputs, which `PROPTEST_RNG_SEED` determines. Prints that
/// seed once for each test, so that it is part of the output of a failure.
pub fn seeded(cases: u32) -> ProptestConfig {
    thread_local!(static HAS_PRINTED_SEED: Cell<bool> = const { Cell::new(false) });
    let config = ProptestConfig::with_cases(cases);
    if let RngSeed::Fixed(seed) = config.rng_seed
        && !HAS_PRINTED_SEED.replace(true)
    {
        println!("PROPTEST_RNG_SEED={seed}");
    }
    config
}

/// Whether a property said anything about an input.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Coverage {
    /// The input met the property’s condition, and had something to check.
    Hit,
    /// The property holds for the input only because it does not apply.
    Vacuous,
}

impl Coverage {
    /// Returns a hit if `condition` is true.
    pub fn hit_if(condition: bool) -> Coverage {
        if condition { Coverage::Hit } else { Coverage::Vacuous }
    }
}

/// Tests a property that applies only under a condition, on `cases` [`seeded`] inputs.
///
/// # Panics
///
/// Panics with a shrunk input if the property fails, or if it has fewer than `min_hits` hits.
#[track_caller]
pub fn check_with_hits<S: Strategy>(
    strategy: S,
    cases: u32,
    min_hits: u32,
    property: impl Fn(S::Value) -> Result<Coverage, TestCaseError>,
) {
    let hits = Cell::new(0);
    let config = ProptestConfig { failure_persistence: None, ..seeded(cases) };
    let result = TestRunner::new(config).run(&strategy, |input| {
        hits.set(hits.get() + u32::from(property(input)? == Coverage::Hit));
        Ok(())
    });
    if let Err(error) = result {
        panic!("{error}");
    }
    println!("the property applied to {} of {cases} inputs", hits.get());
    assert!(hits.get() >= min_hits, "the property must apply to at least {min_hits} inputs");
}

/// The latest value of a [`sample`], which is printed if the test panics.
struct LastInput<T: ValueTree>(Option<T>);

impl<T: ValueTree> Drop for LastInput<T> {
    fn drop(&mut self) {
        if let Some(input) = self.0.as_ref().filter(|_| std::thread::panicking()) {
            println!("last input: {:?}", input.current());
        }
    }
}

/// Returns an infinite sequence of [`seeded`] values from `strategy`.
pub fn sample<T>(strategy: impl Strategy<Value = T>) -> impl Iterator<Item = T> {
    let (mut runner, mut last) = (TestRunner::new(seeded(u32::MAX)), LastInput(None));
    std::iter::repeat_with(move || {
        let tree = strategy.new_tree(&mut runner).expect("strategy should produce a value");
        let value = tree.current();
        drop(std::mem::replace(&mut last, LastInput(Some(tree))));
        value
    })
}

prop_compose! {
    /// Generates setups for every client library, with the library's defaults, a short lease, and
    /// any scenario or faults.
    fn library_setups()(
        library in one_of(LibraryId::ALL),
        other in workload_setups(),
        [keeps_workload, renews] in any::<[bool; 2]>(),
    ) -> Params {
        let Params { scenario, faults, pause, outage_mode, work, every, clients, seed, shutdown, .. } = other;
        let defaults = library.default_params();
        *Params {
            workload: if keeps_workload { defaults.workload } else { other.workload },
            renew: if renews { RenewalChoice::On } else { defaults.renew },
            lease: defaults.lease.min(Duration::from_secs(if defaults.deadline.is_some() { 30 } else { 6 })),
            scenario, faults, pause, outage_mode, work, every, clients, seed, shutdown,
            ..defaults
        }.resolve().params()
    }
}

/// Generates setups from [`update_setups`], [`custom_setups`] and [`workload_setups`] with equal
/// probability.
pub fn mixed_setups() -> impl Strategy<Value = Params> {
    prop_oneof![update_setups(), custom_setups(ServiceKind::ALL), workload_setups()]
}
