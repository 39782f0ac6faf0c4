//! Tests that the failure map agrees with single runs, with the search and with the limits.

use locksim_analysis::failure_map::{DataOutcome, FailureMap, FaultSite, Mapper, Statement, Strip};
use locksim_model::engine::World;
use locksim_model::limits::Limits;
use locksim_model::protocol::ReleaseMode;
use locksim_model::search::{Bounds, FaultKinds, Search, SearchAnswer, SearchSpace};
use locksim_model::{
    Anchor, ClientId, Duration, EventKind, Fault, FaultKind, Outcome, ServiceKind, Setup, Start,
    Trace,
};
use locksim_params::{Query, Resolved, ranges};
use locksim_test_support::{
    any_setups, at_millis, custom_setups, first_event_time, millis, resolve_query, sample, seconds,
    sweep,
};

const A: ClientId = ClientId::A;
const B: ClientId = ClientId::B;

/// The number of steps after which a search is given up, because it proves nothing.
const SEARCH_BUDGET: u64 = 1_000_000;

/// Returns random runs of the single-update workload, of every service and library. A map
/// takes about a thousand runs, so they are short.
fn random_runs(count: usize) -> impl Iterator<Item = Resolved> {
    let (typical, any) = (sample(custom_setups(ServiceKind::ALL)), sample(any_setups()));
    let runs = typical.zip(any).flat_map(|(one, other)| [one.resolve(), other.resolve()]);
    let is_short = |run: &Resolved| Trace::of(&run.setup().with_faults([])).events.len() < 300;
    runs.filter(|run| !run.setup().workload.kind().repeats())
        .filter(is_short)
        .take(sweep::input_count(count))
}

fn outcome_of(setup: Setup) -> DataOutcome {
    DataOutcome::of(&Outcome::of(&setup))
}

fn map_of(query: &str) -> FailureMap {
    FailureMap::of(resolve_query(query).setup())
}

fn strip_at(map: &FailureMap, site: FaultSite) -> &Strip {
    map.strip(site).expect("the map has this site")
}

fn has_loss(strip: &Strip) -> bool {
    strip.bands.iter().any(|band| band.outcome == DataOutcome::Lost)
}

#[test]
fn every_stop_opens_link_whose_run_has_outcome_of_its_band() {
    for run in random_runs(200) {
        let map = FailureMap::of(run.setup());
        for (strip, band) in map.strips.iter().flat_map(|it| it.bands.iter().map(move |b| (it, b)))
        {
            assert!(!band.stops.is_empty(), "{}", run.print());
            for stop in &band.stops {
                let link = run.with_only_fault(*stop).print();
                let (opened, notices) = Query::parse(&link);
                assert_eq!(notices, [], "{link}");
                assert_eq!(*opened.run().setup(), map.base.with_faults([*stop]), "{link}");
                assert_eq!(outcome_of(*opened.run().setup()), band.outcome, "{link}");
                assert_eq!(strip.bands[strip.band_index(stop.duration())], *band, "{link}");
            }
        }
    }
}

#[test]
fn without_recurring_races_every_millisecond_has_outcome_of_its_band() {
    for (index, run) in (0_u64..).zip(random_runs(400)) {
        // With jitter, a third client or an unconditional release, the outcome depends on where the
        // fault ends between two polls or renewals, and only the stops are certain.
        let run = run.edit(|params| {
            (params.clients, params.jitter, params.release) =
                (2, Duration::ZERO, ReleaseMode::Safe);
        });
        let map = FailureMap::of(run.setup());
        for strip in &map.strips {
            // Try both sides of each boundary, and durations that the bisection has not seen.
            let edges =
                strip.bands.iter().flat_map(|it| [it.from, it.from.saturating_sub(millis(1))]);
            let near =
                strip.bands.iter().flat_map(|it| [7, 60, 333].map(|ms| it.from + millis(ms)));
            let spread = (1..20).map(|part| {
                millis((part * 7_919 + index * 104_729) * 613 % map.axis_end.as_millis())
            });
            for duration in edges.chain(near).chain(spread) {
                let shown = strip.bands[strip.band_index(duration)].outcome;
                let run_with = |fault: &Fault| map.base.with_faults([fault.with_amount(duration)]);
                let worst = strip
                    .site
                    .candidates(&Trace::of(&map.base))
                    .iter()
                    .map(run_with)
                    .map(outcome_of)
                    .max();
                assert_eq!(worst, Some(shown), "{}: {:?}, {duration}", run.print(), strip.site);
            }
        }
    }
}

#[test]
fn loss_that_recurs_with_each_attempt_of_the_waiter_has_a_band_each_time() {
    let map =
        map_of("service=redlock&scenario=late&lease=0.5&pause=1.5&retry-work=on&hold=0.5&tries=3");
    let strip = strip_at(&map, FaultSite::PauseAfter(Statement::Acquire));
    let outcomes =
        [720, 800, 960].map(|pause| strip.bands[strip.band_index(millis(pause))].outcome);
    assert_eq!(outcomes, [DataOutcome::Lost, DataOutcome::Safe, DataOutcome::Lost]);
}

/// Returns whether data is lost if the fault of `strip` ends at a step of its run, or never. A
/// search ends a fault only at a step, so it cannot find a band that lies between two.
fn has_loss_at_step(map: &FailureMap, strip: &Strip) -> bool {
    let mut losses =
        strip.bands.iter().enumerate().filter(|(_, band)| band.outcome == DataOutcome::Lost);
    losses.any(|(index, band)| {
        let Some(next) = strip.bands.get(index + 1) else { return true };
        let setup = map.base.with_faults([band.stops[0].with_amount(next.from)]);
        let (end, mut world) = (Trace::of(&setup).causes.faults[0].span.to, World::new(&setup));
        let mut remaining = std::iter::from_fn(|| {
            let at = world.next_event_time()?;
            world.step(&mut ()).is_continue().then(|| end.since(at))
        });
        // Boundaries are known to the millisecond.
        remaining.any(|left| millis(1) <= left && band.from + left <= next.from)
    })
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn map_has_each_loss_that_search_finds_and_others_only_between_steps() {
    let bounds = Bounds {
        kinds: FaultKinds::of(&[FaultKind::Pause, FaultKind::Delay]),
        ..Bounds::default()
    };
    let (mut with_loss, mut without) = (0, 0);
    // Only pauses of 57.69 s to 57.82 s, of 0.587 s to 0.62 s, and of about 0.25 s lose data.
    let narrow = [
        "service=kubernetes&renew=on&check=on&retry-work=on&jitter=5000&seed=1646822624&clock=slew&slew=83333",
        "service=zookeeper&scenario=custom&lease=0.75&retry-work=on&work=1.522482&hold=2.447\
         &interval=1.647&deadline=2.1&latency=250&seed=3292166384&starts=0.75&tick=0.523",
        "service=shedlock&scenario=overrun&renew=off&check=on&abort=on&clients=4&jitter=1145\
         &seed=1203805107&release=naive",
        // Only a pause between two of A's attempts does, by giving other clients other delays.
        "service=shedlock&scenario=delay&fence-reads=on&renew=work&check=on&abort=on&retry-work=on\
         &clients=5&jitter=4108&seed=177688091",
    ];
    for run in random_runs(400).chain(narrow.map(resolve_query)) {
        let map = FailureMap::of(run.setup());
        let space = SearchSpace::new(map.base, bounds).covering(map.max_duration).only_client(A);
        let search = Search::from_space(space.with_horizon(*ranges::FAULT.end()));
        let result = search.with_budget(SEARCH_BUDGET).finish();
        if result.answer() == SearchAnswer::Incomplete {
            continue;
        }
        let is_found = result.answer() == SearchAnswer::Yes;
        let found = result.counterexample.map(|it| it.faults);
        if is_found {
            assert!(map.strips.iter().any(has_loss), "{}: {found:?}", run.print());
        } else {
            let missed = map.strips.iter().find(|strip| has_loss_at_step(&map, strip));
            assert_eq!(missed, None, "{}", run.print());
        }
        *if is_found { &mut with_loss } else { &mut without } += 1;
    }
    assert!(with_loss.min(without) >= sweep::min_hits(80), "{with_loss} and {without}");
}

#[test]
fn no_pause_within_tolerance_loses_data_on_map() {
    for query in ["lease=10&work=8", "service=zookeeper&work=30", "service=redis&work=2"] {
        let map = map_of(query);
        let tolerance = Limits::of(&map.base).pause.duration.finite().expect("the lease is finite");
        let bands = map.strips.iter().flat_map(|strip| &strip.bands);
        let first = bands.filter(|it| it.outcome == DataOutcome::Lost).map(|it| it.from).min();
        let first = first.expect("storage checks nothing");
        let latest = tolerance + map.base.handover_delay() + millis(400);
        assert!(tolerance < first && first < latest, "{query}: {first} after {tolerance}");
    }
}

#[test]
fn defenses_remove_losses_one_at_a_time() {
    use FaultSite::{DelayedWrite, PauseAfter};
    use Statement::{Acquire, Check, Read, Work};
    let sites = |query: &str| {
        let map = map_of(&format!("work=2&{query}"));
        map.strips.iter().filter(|it| has_loss(it)).map(|it| it.site).collect::<Vec<_>>()
    };
    let unchecked = [PauseAfter(Acquire), PauseAfter(Read), PauseAfter(Work), DelayedWrite];
    assert_eq!(sites("renew=off"), unchecked);
    assert_eq!(sites("renew=off&lease=10"), unchecked);
    assert_eq!(sites("renew=on"), unchecked[..3]);
    assert_eq!(sites("renew=off&check=on"), [PauseAfter(Check), DelayedWrite]);
    assert_eq!(sites("check=on&storage=fencing"), [PauseAfter(Check)]);
    assert_eq!(sites("renew=off&storage=fencing&fence-reads=on"), []);
    assert_eq!(sites("renew=off&storage=conditional"), []);
}

#[test]
fn bands_follow_from_place_of_pause_and_storage_check() {
    use DataOutcome::{Lost, Rejected, Safe};
    let bands = |query, statement| {
        let map = map_of(query);
        let bands = &strip_at(&map, FaultSite::PauseAfter(statement)).bands;
        bands.iter().map(|band| band.outcome).collect::<Vec<_>>()
    };
    assert_eq!(bands("", Statement::Acquire), [Safe, Lost, Safe]);
    assert_eq!(bands("storage=fencing", Statement::Work), [Safe, Lost, Rejected]);
    assert_eq!(bands("storage=fencing&fence-reads=on", Statement::Work), [Safe, Rejected]);
    assert_eq!(
        bands("service=chubby&storage=fencing&sequencer=checked", Statement::Work),
        [Safe, Rejected]
    );
}

#[test]
fn band_of_milliseconds_is_found_on_axis_of_hours() {
    let map = map_of("lease=2h&work=0.001&latency=1");
    let bands = &strip_at(&map, FaultSite::PauseAfter(Statement::Acquire)).bands;
    assert_eq!(bands[1].outcome, DataOutcome::Lost);
    assert!(bands[2].from < bands[1].from + millis(10) && map.axis_end == seconds(10_800));
}

#[test]
fn unconditional_release_makes_pause_after_write_lose_data() {
    let map = map_of("service=redis&release=naive&clients=3");
    assert!(has_loss(strip_at(&map, FaultSite::PauseAfter(Statement::Write))));
}

#[test]
fn pause_while_grant_is_in_flight_counts_as_part_of_acquiring() {
    // Client A discards the stale grant, and its unconditional release deletes B's key.
    let map = map_of(
        "service=redis&scenario=custom&storage=fencing&client-a=renews&tries=30&token=incr&release=naive",
    );
    assert!(has_loss(strip_at(&map, FaultSite::PauseAfter(Statement::Acquire))));
}

#[test]
fn interrupted_computation_gives_same_map() {
    let run = resolve_query("service=redis&jitter=50&storage=conditional");
    let mut mapper = Mapper::new(run.setup());
    while mapper.advance(250) {}
    assert_eq!(mapper.map(), FailureMap::of(run.setup()));
}

#[test]
fn pause_after_statement_starts_before_next_statement_sends_anything() {
    let base = *resolve_query("check=on&lease=60").setup();
    let time = |anchor, is_wanted: fn(EventKind) -> bool| {
        let pause = Fault::pause(A, seconds(3)).with_start(Start::at_anchor(A, anchor));
        let trace = Trace::of(&base.with_faults([pause]));
        first_event_time(&trace, |event| event.client() == Some(A) && is_wanted(event.kind))
    };
    let is_read = |kind| matches!(kind, EventKind::Read { .. });
    // At `acquired`, the read is in flight and its reply waits. At `read`, it is not sent yet.
    assert_eq!(time(Anchor::Acquired, is_read), at_millis(3_040));
    assert_eq!(time(Anchor::Read, is_read), at_millis(3_080));
    let is_check = |kind| matches!(kind, EventKind::LeaseChecked { .. });
    assert_eq!(time(Anchor::WorkDone, is_check), at_millis(3_580));
    assert_eq!(time(Anchor::Write, is_check), at_millis(580));
    assert_eq!(time(Anchor::Release, |kind| kind == EventKind::Releasing), at_millis(3_620));
}

#[test]
fn run_opened_from_strip_is_located_on_that_strip() {
    for query in ["work=4", "check=on&work=4", "service=redlock&unlock=early", "service=kubernetes"]
    {
        let map = map_of(query);
        for strip in &map.strips {
            for stop in strip.stops() {
                let trace = Trace::of(&map.base.with_faults([*stop]));
                assert_eq!(FaultSite::of(&trace), Some(strip.site), "{query}: {stop:?}");
            }
        }
    }
    assert_eq!(FaultSite::of(&Trace::of(resolve_query("scenario=crash").setup())), None);
}

#[test]
fn paused_client_stays_at_statement_that_it_has_executed() {
    for (pause_at, statement) in [
        ("read", Statement::Acquire),
        ("acquired", Statement::Read),
        ("work", Statement::Read),
        ("done", Statement::Work),
        ("write", Statement::Check),
        ("unlock", Statement::Write),
    ] {
        let trace = Trace::of(resolve_query(&format!("check=on&pause-at={pause_at}")).setup());
        assert_eq!(Statement::at(&trace, A, at_millis(3_000)), Some(statement), "{pause_at}");
        assert_eq!(Statement::at(&trace, B, at_millis(3_000)), Some(Statement::Acquire));
        assert_eq!(Statement::at(&trace, A, trace.end), None);
    }
}

#[test]
fn map_finds_a_loss_that_depends_on_the_draws_of_a_pool() {
    let map =
        map_of("service=postgres&latency=1607.628&jitter=2605&seed=3142489449&pool=transaction");
    assert!(map.strips.iter().any(has_loss));
}

#[test]
fn map_finds_a_loss_just_after_the_pause_that_spares_a_the_queue() {
    let map =
        map_of("lease=2.75&renew=off&work=2.599&hold=2.138336&latency=250&starts=1.25&recheck=off");
    assert!(has_loss(strip_at(&map, FaultSite::PauseAfter(Statement::Acquire))));
}
