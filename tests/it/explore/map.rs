//! Maps of how a run ends over two of its settings, and the boundaries between.

use lock_simulator::explore::map::{
    Axes, Chart, Cross, Map, Setting, Sizing, axes_name, basis, cell_in_words, cross_in_words,
    missing, step_from_key, summary,
};
use lock_simulator::link::{Details as _, Query};
use lock_simulator::sim::{Duration, Outcome, OutcomeClass, Params, Setup};

fn params(link: &str) -> Params {
    let (query, notices) = Query::parse(link);
    assert_eq!(notices, [], "{link}");
    query.params
}

fn ends(params: Params) -> OutcomeClass {
    Outcome::of(Setup::new(params).expect("possible")).class()
}

fn finished(link: &str, axes: &str, parts: u32) -> Map {
    let mut map = Map::new(params(link), Axes::read(axes).expect("a map"), parts);
    while map.advance(u64::MAX) {}
    map
}

/// The values at two places.
fn values(map: &Map, across: usize, up: usize) -> (Duration, Duration) {
    (map.across.value(across), map.up.value(up))
}

/// Runs, the axes of their maps, and how many parts these have.
const MAPPED: [(&str, &str, u32); 7] = [
    ("", "lease.pause", 12),
    ("storage=fencing", "lease.pause", 12),
    ("service=redis", "lease.latency", 16),
    ("service=redis&clients=3&scenario=overrun", "lease.work", 12),
    ("service=redlock&scenario=delay", "pause.latency", 12),
    ("service=zookeeper&scenario=clock-jump", "lease.latency", 12),
    ("service=redlock&scenario=failover&storage=conditional", "lease.work", 12),
];

#[test]
fn every_value_of_a_map_ends_as_its_run_does() {
    for (link, axes, parts) in MAPPED {
        let map = finished(link, axes, parts);
        for across in 0..map.across.count {
            for up in 0..map.up.count {
                let (one, other) = values(&map, across, up);
                let run = map.params_at(one, other);
                let outcome = Outcome::of(Setup::new(run).expect("possible"));
                assert_eq!(map.class(across, up), Some(outcome.class()), "{link}: {one}");
                assert_eq!(map.stored(across, up), Some(outcome.stored), "{link}: {one}, {other}");
            }
        }
    }
}

#[test]
fn on_either_side_of_a_boundary_runs_end_differently() {
    for (link, axes, parts) in MAPPED {
        let map = finished(link, axes, parts);
        for across in 0..map.across.count {
            let column = map.column(across).expect("the map is finished");
            for pair in column.windows(2) {
                let at = |up| ends(map.params_at(map.across.value(across), up));
                let before = pair[1].from.saturating_sub(Duration::from_millis(1));
                let sides = (at(before), at(pair[1].from));
                assert_eq!(sides, (pair[0].class, pair[1].class), "{link}: {pair:?}");
            }
        }
    }
}

#[test]
fn a_map_is_the_same_however_often_it_was_stopped() {
    for (link, axes, _) in MAPPED {
        let whole = finished(link, axes, 6);
        let mut map = Map::new(params(link), Axes::read(axes).expect("a map"), 6);
        let mut slices = 0;
        while map.advance(7) {
            slices += 1;
        }
        assert!(slices > 100);
        let picture = |map| Chart::new(map, 640.0).shapes;
        assert_eq!(picture(&map), picture(&whole), "{link}");
    }
}

#[test]
fn the_map_shows_the_known_bands_of_a_pause() {
    let line = |link: &str| {
        let map = Map::new(params(link), Axes::ALL[0], 100);
        let mut cross = Cross::new(&map, map.params);
        while cross.advance(u64::MAX) {}
        cross.up().iter().map(|boundary| boundary.class).collect::<Vec<OutcomeClass>>()
    };
    use OutcomeClass::{AtRisk, Corrupted, Protected, Safe};
    assert_eq!(line(""), [Safe, AtRisk, Corrupted]);
    assert_eq!(line("storage=fencing"), [Safe, AtRisk, Corrupted, Protected]);
    assert_eq!(line("storage=fencing&mark=on"), [Safe, Protected]);
    assert_eq!(line("storage=conditional&service=redlock").last(), Some(&Protected));
    let map = finished("", "lease.pause", 100);
    let (lease, pause) = (Duration::from_secs(5), Duration::from_secs(8));
    let place = (map.across.nearest(lease), map.up.nearest(pause));
    assert_eq!(values(&map, place.0, place.1), (lease, pause));
    assert_eq!(map.class(place.0, place.1), Some(Corrupted));
}

#[test]
fn the_map_uses_the_lease_that_the_service_grants() {
    let map = finished("", "lease.pause", 100);
    let column = |millis| map.column(map.across.nearest(Duration::from_millis(millis)));
    assert_eq!(column(4_200), column(5_000), "etcd makes 5 s of both");
    assert_ne!(column(5_000), column(5_200));
    let millis = Duration::from_millis;
    let place = (map.across.nearest(millis(4_200)), map.up.nearest(millis(6_200)));
    let said = cell_in_words(&map, place);
    assert_eq!(
        said,
        "Lease 4.2 s (5 s granted), pause 6.2 s: data is lost. Stored in the end: from A."
    );
}

#[test]
fn a_map_is_put_into_words() {
    let map = finished("", "lease.pause", 100);
    let mut cross = Cross::new(&map, map.params);
    while cross.advance(u64::MAX) {}
    assert_eq!(axes_name(map.axes, &map.params), "Lease against pause");
    assert_eq!(
        cross_in_words(&map, &map.params, &cross),
        [
            "With a lease of 5 s: from a pause of 0 s nothing is lost, from 4.9 s only luck saves the data, from 4.981 s data is lost.",
            "With a pause of 8 s: from a lease of 0.6 s data is lost, from 8.001 s nothing is lost.",
        ]
    );
    assert_eq!(
        summary(&map),
        "Of 9,898 runs with a lease from 0.6 s to 20 s and a pause from 0 s to 20 s, in 53 % \
         nothing is lost, in less than 1 % only luck saves the data and in 47 % data is lost."
    );
    assert_eq!(
        basis(&map),
        "Worked out for etcd; A freezes; the storage checks nothing; 2 clients; work 0.5 s; \
         latency 20 ms; all else as in the run above."
    );
}

#[test]
fn a_line_without_a_boundary_is_put_into_words_too() {
    let said = |link: &str, axes: &str| {
        let map = Map::new(params(link), Axes::read(axes).expect("a map"), 50);
        let mut cross = Cross::new(&map, map.params);
        while cross.advance(u64::MAX) {}
        cross_in_words(&map, &map.params, &cross)
    };
    let [work, lease] = said("storage=conditional&scenario=normal&renew=off", "lease.work");
    assert_eq!(
        work,
        "With a lease of 5 s: from work of 0 s nothing is lost, from 5.12 s the check protects the data."
    );
    assert_eq!(lease, "With work of 0.5 s: nothing is lost with any lease from 0.5 s to 12.5 s.");
    // With a lease of 0.5 s, which is possible, this is corrupted: nothing is said of that.
    let short = "service=redis&scenario=normal&lease=";
    assert_eq!(ends(params(&[short, "0.5"].concat())), OutcomeClass::Corrupted);
    let [_, lease] = said(&[short, "120"].concat(), "lease.work");
    assert!(
        lease.starts_with("With work of 0.5 s: nothing is lost with any lease from "),
        "{lease}"
    );
    assert!(!lease.contains("from 0.5 s"), "{lease}");
}

#[test]
fn a_map_names_only_the_ways_in_which_its_runs_end() {
    let fenced = finished("storage=fencing&mark=on", "lease.pause", 40);
    for (class, is_named) in [
        (OutcomeClass::Safe, true),
        (OutcomeClass::AtRisk, false),
        (OutcomeClass::Protected, true),
        (OutcomeClass::Corrupted, false),
    ] {
        let says = summary(&fenced);
        assert_eq!(
            says.contains(lock_simulator::show::words::class_meaning(class)),
            is_named,
            "{class:?}: {says}"
        );
    }
    let normal = finished("scenario=normal&renew=on", "lease.work", 40);
    assert!(summary(&normal).ends_with(", in all nothing is lost."), "{}", summary(&normal));
}

#[test]
fn a_scenario_without_a_length_has_no_map_over_the_pause_and_says_why() {
    assert_eq!(missing(&params("")), None);
    let jump = params("scenario=clock-jump");
    let why = missing(&jump).expect("there is no pause");
    assert!(why.contains("“One server’s clock jumps”"), "{why}");
    let offered: Vec<Axes> = Axes::offered(&jump).collect();
    assert!(offered.iter().all(|axes| axes.across == Setting::Lease && axes.up != Setting::Pause));
}

#[test]
fn another_run_is_on_a_map_if_it_differs_in_the_two_settings_only() {
    let map = Map::new(params(""), Axes::ALL[0], 100);
    assert!(map.shows(&params("lease=7&pause=1")));
    let chart = Chart::new(&map, 640.0);
    assert!(!chart.mark(&params("lease=7&pause=1")).is_empty());
    for other in ["lease=7&work=1", "scenario=crash", "lease=7&pause=21"] {
        assert!(!map.shows(&params(other)), "{other}");
        assert_eq!(chart.mark(&params(other)), [], "{other}");
    }
}

#[test]
fn every_run_is_on_its_own_map() {
    let (own, custom) = ("pause=", "scenario=custom&faults=pause:A:3:");
    let lengths = [(own, "0"), (own, "0.001"), (own, "8"), (own, "119.3"), (own, "300")];
    let of_faults = [(custom, "0"), (custom, "0.001"), (custom, "8"), (custom, "600")];
    let mut links = Vec::new();
    for (fault, length) in lengths.into_iter().chain(of_faults) {
        for lease in ["0.5", "0.55", "5", "120"] {
            for (work, latency) in [(0, 0), (1, 20), (300, 5_000)] {
                let all = format!("lease={lease}&work={work}&latency={latency}");
                links.push([fault, length, "&", &all].concat());
            }
        }
    }
    for link in links {
        let run = params(&link);
        for axes in Axes::ALL {
            let is_on_it = |parts: &u32| Map::new(run, axes, *parts).shows(&run);
            let missing: Vec<u32> = (25..=100).filter(|parts| !is_on_it(parts)).collect();
            assert_eq!(missing, [0; 0], "{link}: {}", axes.print());
        }
    }
}

#[test]
fn keys_move_over_a_map_and_not_beyond_it() {
    let map = Map::new(params(""), Axes::ALL[0], 100);
    let present = map.nearest(&map.params);
    assert_eq!(map.params_of(present), map.params);
    let press = |key, is_large| {
        let by = step_from_key(key, is_large).expect("it moves");
        let params = map.params_of(map.moved(present, by));
        (params.lease.to_string(), params.pause.to_string())
    };
    let at = |lease: &str, pause: &str| (lease.into(), pause.into());
    assert_eq!(press("ArrowRight", false), at("5.2", "8"));
    assert_eq!(press("ArrowLeft", true), at("3", "8"));
    assert_eq!(press("ArrowDown", false), at("5", "7.8"));
    assert_eq!(press("PageUp", false), at("5", "10"));
    assert_eq!(press("Home", false), at("0.6", "8"));
    assert_eq!(press("End", false), at("20", "8"));
    assert_eq!(step_from_key("a", false), None);
}

#[test]
fn a_map_of_long_runs_has_fewer_parts() {
    let parts = |link: &str| {
        let mut sizing = Sizing::new(params(link), Axes::ALL[0]);
        let map = std::iter::repeat_with(|| sizing.advance(300)).flatten().next();
        map.expect("it gets clear").up.count
    };
    assert_eq!(parts(""), 101);
    assert!(parts("service=redlock&clients=5&lease=120&pause=300&retry=50&nodes=7") < 60);
}
