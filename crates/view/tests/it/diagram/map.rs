//! Tests of the failure map's code, toggles, strips and image.

use locksim_analysis::Run;
use locksim_analysis::failure_map::{DataOutcome, FailureMap, FaultSite, Statement};
use locksim_model::{Duration, Outcome, ServiceKind, Time, Trace};
use locksim_params::Resolved;
use locksim_test_support::{
    any_setups, at_millis, custom_setups, parse_query, resolve_query, sample, seconds, sweep,
};
use locksim_view::diagram::map::{
    CodeLine, Defense, Selection, StripLayout, client_code, storage_code,
};
use locksim_view::diagram::{Placement, Rect, Scene, Shape, titled_diagram};
use locksim_view::text::map::{describe_strip, headline, storage_state};

/// Queries with a band that is narrower than a pixel, with many bands, and with the longest lines.
const AWKWARD_QUERIES: [&str; 5] = [
    "lease=2h&work=0.001&latency=1&storage=fencing",
    "service=redis&jitter=900&storage=conditional&clients=3",
    "service=zookeeper&lease=60&storage=fencing&fence-reads=on&check=on&abort=on&retry-work=on",
    "service=chubby&storage=fencing&sequencer=checked&unlock=early&hold=30",
    "service=postgres&storage=transaction",
];

fn code(query: &str) -> String {
    let run = resolve_query(query);
    let lines = [client_code(run.setup()), storage_code(run.setup())].concat();
    lines.iter().map(CodeLine::text).collect::<Vec<String>>().join("\n").replace('\u{a0}', " ")
}

fn layouts(map: &FailureMap) -> impl Iterator<Item = StripLayout> {
    map.strips.iter().filter_map(|strip| StripLayout::of(map, strip.site))
}

fn runs_with_maps() -> impl Iterator<Item = Resolved> {
    let random = sample(custom_setups(ServiceKind::ALL)).map(|params| params.resolve());
    let short = random.filter(|run| Trace::of(&run.setup().with_faults([])).events.len() < 200);
    AWKWARD_QUERIES.map(resolve_query).into_iter().chain(short.take(sweep::input_count(60)))
}

#[test]
fn code_follows_setup() {
    let queries = [
        "renew=off",
        "scenario=check-pause&lease=1",
        "scenario=delay&storage=conditional&retry-work=on",
        "service=redis&lease=none&storage=value",
        "library=redisson&scenario=overrun",
    ];
    let listings =
        queries.iter().chain(&AWKWARD_QUERIES[2..]).map(|it| format!("?{it}\n{}\n", code(it)));
    insta::assert_snapshot!(listings.collect::<Vec<String>>().join("\n"));
}

#[test]
fn every_available_toggle_switches_its_defense_and_changes_code() {
    let runs = sample(any_setups()).map(|params| params.resolve());
    let runs = runs.filter(|run| !run.setup().workload.kind().repeats());
    for run in runs.take(sweep::input_count(2_000)) {
        for defense in Defense::ALL {
            let lease = run.params().lease;
            let Ok(toggled) = defense.toggled(&run, lease) else { continue };
            assert_ne!(defense.is_on(&toggled, lease), defense.is_on(&run, lease));
            assert_ne!(code(&toggled.print()), code(&run.print()), "{defense:?}: {}", run.print());
        }
    }
}

#[test]
fn toggling_twice_restores_link() {
    for query in ["", "renew=off&work=2", "service=redis", "service=consul", "lease=7", "lease=60"]
    {
        let run = resolve_query(query);
        for defense in Defense::ALL.into_iter().filter(|it| *it != Defense::TokenOnReads) {
            let lease = run.params().lease;
            let twice = defense.toggled(&run, lease).and_then(|once| defense.toggled(&once, lease));
            assert!(twice.is_err() || twice == Ok(run), "{defense:?}: {query}");
        }
    }
}

#[test]
fn check_that_belongs_to_scenario_can_be_switched_off() {
    let run = Defense::LeaseCheck.toggled(&resolve_query("scenario=check-pause"), seconds(5));
    assert_eq!(run.map(|it| it.print()).as_deref(), Ok("pause-at=write"));
}

#[test]
fn unavailable_defense_says_why() {
    let reason = |defense: Defense, query| defense.toggled(&resolve_query(query), seconds(5)).err();
    assert_eq!(
        reason(Defense::TokenOnReads, "service=redlock"),
        Some("Redlock has no fencing token: its lock value is random.")
    );
    for query in ["service=postgres", "service=redis&lease=none"] {
        assert_eq!(reason(Defense::LongerLease, query), Some("This lock never expires."));
        assert_eq!(reason(Defense::Renewal, query), Some("This lock never expires."));
    }
}

#[test]
fn color_at_every_pixel_is_outcome_of_run_that_it_opens() {
    const WIDTH: u32 = 288;
    for run in runs_with_maps() {
        let map = FailureMap::of(run.setup());
        for layout in layouts(&map) {
            let positions = (0..WIDTH).map(|pixel| (f64::from(pixel) + 0.5) / f64::from(WIDTH));
            let mut points: Vec<_> = positions
                .map(|at| {
                    let mut segments = layout.segments.iter();
                    let drawn = segments.find(|it| it.left <= at && at < it.right);
                    (drawn.expect("segments leave no gap").outcome, layout.stop_at(at))
                })
                .collect();
            points.dedup();
            for (color, stop) in points {
                let opened = run.with_only_fault(stop.expect("every band has a stop"));
                let outcome = DataOutcome::of(&Outcome::of(opened.setup()));
                assert_eq!(outcome, color, "{}", opened.print());
            }
        }
    }
}

#[test]
fn band_narrower_than_pixel_is_drawn_3_px_wide_and_contains_its_marker() {
    let map = FailureMap::of(resolve_query(AWKWARD_QUERIES[0]).setup());
    let layout =
        StripLayout::of(&map, FaultSite::PauseAfter(Statement::Work)).expect("site exists");
    let (band, segment) = (&layout.strip.bands[1], &layout.segments[1]);
    assert!(layout.strip.bands[2].from < band.from + Duration::from_millis(10));
    assert_eq!(segment.outcome, DataOutcome::Lost);
    assert!((segment.right - segment.left) * 288.0 >= 3.0);
    assert!((segment.left..segment.right).contains(&layout.position(band.from)));
}

#[test]
fn arrow_keys_visit_every_band() {
    for query in AWKWARD_QUERIES {
        for layout in layouts(&FailureMap::of(resolve_query(query).setup())) {
            let next = |at: &Duration| {
                layout
                    .stop_after_key("ArrowRight", *at)
                    .map(|it| it.duration())
                    .filter(|it| it > at)
            };
            let stops = std::iter::successors(Some(Duration::ZERO), next);
            let mut bands: Vec<usize> = stops.map(|at| layout.strip.band_index(at)).collect();
            bands.dedup();
            assert_eq!(bands, Vec::from_iter(0..layout.strip.bands.len()), "{query}");
        }
    }
}

#[test]
fn key_for_longer_fault_never_shortens_one_beyond_axis() {
    for layout in layouts(&FailureMap::of(Resolved::default().setup())) {
        assert_eq!(layout.stop_after_key("ArrowRight", seconds(60)), None);
    }
}

#[test]
fn labels_stay_within_their_band_and_apart() {
    for run in runs_with_maps() {
        for layout in layouts(&FailureMap::of(run.setup())) {
            for width in [288.0, 440.0] {
                let mut labels = layout.labels(width, Some(Duration::from_secs(8)));
                labels.sort_by(|one, other| one.left.total_cmp(&other.left));
                assert!(labels.array_windows().all(|[one, next]| one.right <= next.left + 1e-6));
                assert!(labels.iter().all(|label| layout.segments.iter().any(|it| {
                    it.outcome == label.background
                        && it.left <= label.left + 1e-6
                        && label.right <= it.right + 1e-6
                })));
            }
        }
    }
}

#[test]
fn strip_and_map_are_described_in_words() {
    let map = |query| FailureMap::of(resolve_query(query).setup());
    assert_eq!(
        describe_strip(&map("storage=fencing").strips[2]).replace('\u{a0}', " "),
        "From 0 s: nothing lost. From 4.9 s: lost update. From 5.6 s: write rejected."
    );
    for (query, expected) in [
        ("service=redis&scenario=overrun", "This code loses data even without a pause."),
        ("service=postgres", "No single pause or delayed write loses data."),
        (AWKWARD_QUERIES[0], "A pause of 2 h 0.4 s to 2 h 0.6 s can lose data."),
        (
            "unlock=early",
            "A pause of 4.9 s or more can lose data, and so can a delay of 0.081 s or more.",
        ),
    ] {
        assert_eq!(headline(&map(query)).replace('\u{a0}', " "), expected);
    }
}

#[test]
fn run_without_marker_says_why() {
    let selection = |query| {
        let run = resolve_query(query);
        Selection::of(&Trace::of(run.setup()), &FailureMap::of(run.setup()))
    };
    assert_eq!(selection("scenario=normal"), Selection::NoFault);
    assert_eq!(selection("pause=0"), Selection::NoFault);
    assert_eq!(selection("scenario=crash"), Selection::OtherFaults);
    assert_eq!(selection("scenario=custom&faults=pause:A:1:8,pause:B:1:1"), Selection::OtherFaults);
    // This pause lets A notice the expiry and abort, but one just before the write does not.
    assert_eq!(selection("abort=on"), Selection::OtherMoment);
}

#[test]
fn storage_shows_its_value_and_highest_token_over_time() {
    let run = Run::of(&resolve_query("storage=fencing&fence-reads=on"));
    let states = [Time::ZERO, at_millis(1_000), at_millis(5_800), Time::NEVER];
    assert_eq!(
        states.map(|at| storage_state(&run, at)),
        [
            "stored: empty, highest: none",
            "stored: empty, highest: 33",
            "stored: empty, highest: 34",
            "stored: B’s line, highest: 34",
        ]
    );
}

#[test]
fn image_has_map_only_if_page_shows_it_and_no_text_is_clipped() {
    let awkward = AWKWARD_QUERIES.map(|query| (query, true));
    let hidden = ["workload=cron", "workload=leader", "client-view=on", "quiz=stored"];
    for (query, has_map) in awkward.into_iter().chain(hidden.map(|query| (query, false))) {
        let query = parse_query(&format!("{query}&map=on"));
        let image = titled_diagram(&Scene::of(&query, Placement::Page), &query);
        let texts = || {
            image
                .shapes
                .iter()
                .filter_map(|it| if let Shape::Text(it) = it { Some(it) } else { None })
        };
        assert_eq!(texts().any(|it| it.content.starts_with("lock = ")), has_map);
        for text in texts() {
            let Rect { left, right, bottom, .. } = text.bounds();
            assert!(
                0.0 <= left && right <= image.width && bottom <= image.height,
                "{}",
                text.content
            );
        }
    }
}

#[test]
fn longer_lease_is_unavailable_if_the_library_raises_both_leases_to_its_minimum() {
    let run = resolve_query("library=patroni&workload=update&lease=5");
    assert!(Defense::LongerLease.toggled(&run, seconds(5)).is_err());
}
