//! Tests of the diagram layout and the animation timing, using random runs.

use locksim_analysis::Run;
use locksim_model::event::Node;
use locksim_model::{Duration, Event, EventKind, StorageCheckKind, Time};
use locksim_params::Params;
use locksim_test_support::{
    long_setups, mixed_setups, query_string, resolve_query, restart_setups, sample, sweep,
};
use locksim_view::diagram;
use locksim_view::diagram::palette::Shade;
use locksim_view::diagram::{
    Align, ColorRole, ComparedRun, Diagram, DrawOptions, HandleKind, Lane, Lanes, Layout, Rect,
    Scene, ServerLanes, Shape, Story,
};
use locksim_view::text::{Verdict, VerdictStep, labels, step_log};
use rayon::prelude::*;

use crate::support::layout::{bounds, find_layout_defect, is_in_symbol};
use crate::support::menus::menu_runs;
use crate::support::{story_of, verdict_of};

/// The widths at which each run is drawn, in pixels, and the layout for each width.
const SIZES: [(f64, Layout); 7] = [
    (1_080.0, Layout::Wide),
    (820.0, Layout::Wide),
    (700.0, Layout::Embedded),
    (358.0, Layout::Phone),
    (288.0, Layout::Phone),
    (360.0, Layout::EmbeddedPhone),
    (360.0, Layout::Sidebar),
];

fn check_story(story: &Story) -> Result<(), String> {
    // A very long story keeps two keyframes of each of the ten kinds, and its last.
    if story.keyframes.len() > 21 {
        return Err(format!("the story has {} captions", story.keyframes.len()));
    }
    let long = story.keyframes.iter().find(|keyframe| keyframe.caption.chars().count() > 100);
    if let Some(keyframe) = long {
        return Err(format!("a long caption: {}", keyframe.caption));
    }
    Ok(())
}

/// Looks for a defect in the diagram at each width, both for the whole run and during playback.
fn check_diagrams(
    run: &Run,
    story: &Story,
    verdict: &Verdict,
    find_defect: impl Fn(&[VerdictStep], &Diagram, Option<Time>) -> Option<String>,
) -> Result<(), String> {
    for (width, layout) in SIZES {
        let options = DrawOptions {
            handles: if layout == Layout::Sidebar { &[] } else { &HandleKind::ALL },
            steps: if layout == Layout::Sidebar { &[] } else { &verdict.steps },
            has_drag_hint: true,
            ..DrawOptions::new(width, layout)
        };
        let axis = diagram::axis(&[run], width, layout);
        let playheads = [0.35, 0.8].map(|part| story.playhead_at(story.duration_ms * part, &axis));
        let playheads = [None, Some(&playheads[0]), Some(&playheads[1])];
        for playhead in playheads {
            let diagram = diagram::draw(run, &DrawOptions { playhead, ..options.clone() });
            let now = playhead.map(|playhead| playhead.now.at);
            if let Some(defect) = find_defect(options.steps, &diagram, now) {
                return Err(format!("{layout:?}, {width} px, at {now:?}: {defect}"));
            }
        }
    }
    Ok(())
}

fn check_layout(run: &Run, story: &Story, verdict: &Verdict) -> Result<(), String> {
    check_diagrams(run, story, verdict, |steps, diagram, now| {
        find_layout_defect(diagram, now.is_none())
            .or_else(|| find_marker_defect(run, steps, diagram, now))
            .or_else(|| find_row_defect(run, diagram, now))
            .or_else(|| find_cramped_label(diagram))
            .or_else(|| find_unanchored_label(diagram))
            .or_else(|| find_stray_icon(run, diagram, now))
    })
}

fn check_run(run: &Run) -> Result<(), String> {
    let (story, verdict) = (story_of(run), verdict_of(run));
    check_story(&story).and_then(|()| check_layout(run, &story, &verdict))
}

/// The farthest that other shapes may push a marker from its event in a random run, in pixels.
const MAX_MARKER_DISTANCE: f64 = 80.0;

/// Checks that exactly the steps that have happened by `now` have a marker, near the time and at
/// the lane of their events.
fn find_marker_defect(
    run: &Run,
    steps: &[VerdictStep],
    diagram: &Diagram,
    now: Option<Time>,
) -> Option<String> {
    (1..).zip(steps).find_map(|(number, step)| {
        let at = run.trace.events[step.event].at;
        let marker = diagram.markers.iter().find(|marker| marker.number == number);
        let distance =
            marker.map(|it| (it.area.center().x - diagram.axis_left - diagram.axis.x(at)).abs());
        match (distance, now.is_none_or(|now| at <= now)) {
            (None, true) => Some(format!("step {number} has no marker")),
            (Some(_), false) => Some(format!("marker {number} comes before its event")),
            (Some(distance), true) if distance > MAX_MARKER_DISTANCE => {
                Some(format!("marker {number} is {distance:.0} px from its event"))
            }
            (None, false) => None,
            (Some(_), true) => {
                let area = marker?.area.inflated(2.5);
                let touches = |lane: &Lane| lane.between(0.0, diagram.width).intersects(area);
                (!lanes_of(&run.trace.events[step.event], diagram).iter().any(touches))
                    .then(|| format!("marker {number} is not at the lane of its event"))
            }
        }
    })
}

/// Returns the lanes in which an event may be marked.
fn lanes_of(event: &Event, Diagram { lanes, .. }: &Diagram) -> Vec<Lane> {
    match (event.actor, event.kind, &lanes.servers) {
        (
            Node::Client(client),
            EventKind::Partitioned { server, .. } | EventKind::PartitionHealed { server },
            _,
        ) => match server.and_then(|server| lanes.server(server)) {
            Some(row) => vec![row, lanes.client(client)],
            None => Vec::from_iter(lanes.partitions[client.index()]),
        },
        (Node::Client(client), ..) => vec![lanes.client(client)],
        (Node::Storage, ..) => vec![lanes.storage.data],
        (_, EventKind::OutageBegan { .. } | EventKind::OutageEnded, _) => {
            Vec::from_iter(lanes.outage)
        }
        (
            _,
            EventKind::LeaderLost | EventKind::ReplicaPromoted { .. },
            &ServerLanes::Failover { old, .. },
        ) => vec![old],
        (_, EventKind::Granted { .. }, _) => vec![lanes.holder_at(event.at)],
        (
            Node::Server(server),
            EventKind::LockEnded { .. },
            ServerLanes::Rows { rows, majority },
        ) => vec![rows[server.index()], *majority],
        (Node::Server(server), ..) => {
            vec![lanes.server(server).unwrap_or(lanes.holder_at(event.at))]
        }
    }
}

/// The least space between the edge of a lane or bar and the em box of its label, in pixels.
const MIN_PADDING: f64 = 2.5;

/// Checks that no label touches the top or bottom edge of its lane, or of a client's bar or block.
fn find_cramped_label(diagram: &Diagram) -> Option<String> {
    let lanes =
        diagram.lanes.all().into_iter().map(|lane| lane.between(diagram.axis_left, diagram.width));
    let bars = diagram.shapes.iter().filter_map(|shape| match shape {
        Shape::Polygon { corners, style }
            if matches!(style.fill, Some(ColorRole::Client(..))) && style.stroke.is_some() =>
        {
            Some(bounds(corners))
        }
        _ => None,
    });
    let areas: Vec<Rect> = lanes.chain(bars).collect();
    diagram.shapes.iter().find_map(|shape| {
        let Shape::Text(text) = shape else { return None };
        let (center, reach) = (text.bounds().center(), f64::from(text.size) / 2.0 + MIN_PADDING);
        let is_too_thin = |area: &Rect| {
            area.intersects(Rect::around(center, 0.0, 0.0))
                && (center.y - reach < area.top || center.y + reach > area.bottom)
        };
        (areas.iter().any(is_too_thin) && !is_in_symbol(diagram, text))
            .then(|| format!("“{}” touches an edge", text.content))
    })
}

/// Checks that labels keep their anchor in a font of any width: one that interrupts hatching or a
/// client's dotted line is centered in the gap, and one beside a read's dot is aligned toward it.
fn find_unanchored_label(diagram: &Diagram) -> Option<String> {
    diagram.shapes.windows(2).find_map(|pair| {
        let [behind, Shape::Text(text)] = pair else { return None };
        let (area, y) = (text.bounds(), text.at.y);
        let is_interrupted = |shape: &Shape| {
            let Shape::Line { points, stroke } = shape else { return false };
            let ColorRole::Client(_, shade) = stroke.color else { return false };
            let line = bounds(points);
            // The wait for a retry starts under the mark of the abort, which is its label's anchor.
            let shows_on_both_sides = line.left < area.left - 12.0 && line.right > area.right;
            (line.center().y - y).abs() < 0.01
                && line.intersects(area)
                && (shade == Shade::Hatch || line.top == line.bottom && shows_on_both_sides)
        };
        let has_dot = |left: f64, right: f64| {
            diagram.shapes.iter().any(|shape| {
                let Shape::Circle { center, style, .. } = shape else { return false };
                style.fill == Some(text.color)
                    && (center.y - y).abs() < 3.0
                    && (left..right).contains(&center.x)
            })
        };
        let is_token = |shape: &Shape| {
            matches!(shape, Shape::Circle { center, radius, .. }
                if *radius >= 10.0 && center.distance(text.at) < 35.0)
        };
        let is_anchored = match behind {
            Shape::Polygon { corners, .. }
                if bounds(corners).intersects(area)
                    && diagram.shapes.iter().any(is_interrupted) =>
            {
                text.align == Align::Center && bounds(corners).center().distance(text.at) < 0.01
            }
            // After a retry, there can be a dot on each side, and an arrow may have moved the label.
            _ if has_dot(area.left - 10.0, area.right + 10.0) => {
                // A read's token covers its dot, and is up to 10 px wider on each side.
                let reach = if diagram.shapes.iter().any(is_token) { 35.0 } else { 25.0 };
                text.align != Align::Center && has_dot(text.at.x - reach, text.at.x + reach)
            }
            _ => true,
        };
        (!is_anchored).then(|| format!("“{}” leaves its anchor in a narrow font", text.content))
    })
}

/// Checks that every ring and cross touches the time of a fault, a failed message, a lease check or a
/// restart, and every round token that of a read or write.
fn find_stray_icon(run: &Run, diagram: &Diagram, now: Option<Time>) -> Option<String> {
    let causes = &run.trace.causes;
    let mut faults: Vec<Time> = causes.faults.iter().map(|fault| fault.span.from).collect();
    faults.extend(causes.failed_messages.iter().flat_map(|streak| [streak.first, streak.last]));
    faults.extend(run.attempts().flat_map(|attempt| &attempt.lease_checks));
    faults.extend(run.attempts().filter_map(|attempt| attempt.restarted_at));
    let mut requests: Vec<Time> = run.arrivals().iter().map(|arrival| arrival.at).collect();
    requests.extend(run.reads.iter().map(|read| read.served_at).chain(now));
    diagram.shapes.windows(2).find_map(|shapes| {
        let (area, times) = match shapes {
            [Shape::Circle { center, radius, style }, _] if *radius > 4.0 => (
                Rect::around(*center, *radius, *radius),
                if style.fill == Some(ColorRole::Background) { &faults } else { &requests },
            ),
            [Shape::Line { points: falling, stroke }, Shape::Line { points: rising, .. }]
                if stroke.width > 2.0 && bounds(falling) == bounds(rising) =>
            {
                (bounds(falling), &faults)
            }
            _ => return None,
        };
        let reach = area.left - 2.5..=area.right + 2.5;
        let is_touched = |&at: &Time| reach.contains(&(diagram.axis_left + diagram.axis.x(at)));
        (!times.iter().any(is_touched)).then(|| format!("the icon at {area:?} is not at its time"))
    })
}

/// Checks that each label in a row of state is true wherever it stands, and is not ahead of `now`.
fn find_row_defect(run: &Run, diagram: &Diagram, now: Option<Time>) -> Option<String> {
    let rows = [
        (diagram.lanes.majority(), Run::majority_states as fn(&Run) -> _),
        (diagram.lanes.storage.state, Run::storage_states),
    ];
    rows.into_iter().find_map(|(row, states)| {
        let (row, states) = (row?, states(run));
        diagram.shapes.iter().find_map(|shape| {
            let Shape::Text(text) = shape else { return None };
            if text.at.y != row.middle()
                || text.at.x < diagram.axis_left
                || is_in_symbol(diagram, text)
            {
                return None;
            }
            let [from, to] = [text.bounds().left, text.bounds().right]
                .map(|x| diagram.axis.time(x - diagram.axis_left));
            let cell = states.iter().find(|cell| cell.span.contains(from))?;
            let is_true = cell.span.contains(to)
                && now.is_none_or(|now| cell.span.from <= now)
                && labels::deciding_state(cell.state, run.setup()).contains(&text.content);
            (!is_true).then(|| format!("“{}” is false from {from} s to {to} s", text.content))
        })
    })
}

#[test]
fn labels_in_rows_of_state_are_true() {
    for params in sample(mixed_setups()).take(sweep::input_count(1_000)) {
        let run = Run::of(&params.resolve());
        let result = check_diagrams(&run, &story_of(&run), &verdict_of(&run), |_, diagram, now| {
            find_row_defect(&run, diagram, now)
        });
        assert_eq!(result, Ok(()), "?{}", query_string(&params));
    }
}

/// The number of random runs to check.
const RUNS: usize = 10_000;

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn random_runs_play_without_layout_defects() {
    let inputs: Vec<_> = sample(mixed_setups()).take(sweep::input_count(RUNS)).collect();
    let defect = |params: &Params| {
        let defect = check_run(&Run::of(&params.resolve())).err()?;
        Some(format!("{defect}\n  ?{}", query_string(params)))
    };
    let defects: Vec<String> = inputs.par_iter().filter_map(defect).collect();
    let examples = defects.iter().take(40).cloned().collect::<Vec<String>>().join("\n");
    assert!(defects.is_empty(), "{} runs:\n{examples}", defects.len());
}

#[test]
fn runs_with_restarts_play_without_layout_defects() {
    for params in sample(restart_setups()).take(sweep::input_count(500)) {
        assert_eq!(check_run(&Run::of(&params.resolve())), Ok(()), "?{}", query_string(&params));
    }
}

#[test]
fn runs_that_once_had_a_layout_defect_have_none() {
    for query in [
        // Skipped jobs fill every row of the markers.
        "service=consul&workload=cron&scenario=hang&storage=fencing&every=1.565&hold=0.657374&clients=5",
        // The steps are about job 2, which differs from job 1 only in a delay.
        "service=postgres&workload=cron&scenario=custom&fence-reads=on&hold=0.5\
         &faults=delay:A-storage:write~1.803:4.5&nodes=3&retry=50&lag=65&clock=slew&slew=32248",
        // The label of a read is pushed toward its dot.
        "scenario=custom&storage=fencing&fence-reads=on&lease=3&renew=on&work=10.588&clients=4&latency=13",
        // A pause begins soon after a skipped job, or after an abort.
        "service=consul&workload=cron&scenario=custom&every=3.846&hold=1.5&clients=4\
         &faults=failover:service:5.5,pause:C:6.5:16,forget:service:checked~1.25:20",
        "scenario=custom&storage=conditional&renew=work&check=on&abort=on&work=11.115\
         &faults=pause:A:10.25:2,split:A:acquired~1.679591",
        // A token and an arrow lie between a label and its dot.
        "service=kubernetes&scenario=failover&storage=fencing&fence-reads=on&lease=1.509621&renew=on\
         &check=on&retry-work=on&clients=4&latency=1110.951&seed=1420100564",
        // Storage rejects 14 writes.
        "service=chubby&scenario=custom&storage=fencing&fence-reads=on&lease=3&renew=off&retry-work=on\
         &work=11.177&clients=5&latency=111&seed=1567077152&lock-delay=7",
        // The line of a grant crosses a label.
        "service=redlock&scenario=delay&lease=2.041005&check=on&jitter=1159.045&seed=4124587444",
    ] {
        assert_eq!(check_run(&Run::of(&resolve_query(query))), Ok(()), "{query}");
    }
}

#[test]
fn menu_runs_have_no_layout_defects() {
    for run in menu_runs() {
        assert_eq!(check_run(&run), Ok(()), "{}", run.resolved.print());
    }
}

#[test]
fn marker_covers_no_token_if_tokens_crowd_storage() {
    for query in [
        "scenario=custom&storage=fencing&fence-reads=on&renew=off&retry-work=on&work=7.887&clients=5\
         &seed=1066318975&faults=back:E:read~1:4.910516&lock-delay=0&db-time=on&token=incr\
         &release=naive&clock=slew&slew=83333&sequencer=checked&restart=delayed",
        "service=zookeeper&scenario=custom&storage=fencing&fence-reads=on&lease=7&renew=off\
         &retry-work=on&work=11.688&clients=3&jitter=38&seed=1051404082\
         &faults=back:C:11.052768:12.75&slew=83333",
    ] {
        assert_eq!(check_run(&Run::of(&resolve_query(query))), Ok(()), "{query}");
    }
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn no_duration_moves_lane_even_if_run_ends_before_its_fault() {
    let late_faults = [
        "service=kubernetes&scenario=custom&faults=crash:A:0.1,failover:service:4",
        "service=redlock&scenario=custom&faults=crash:A:0.1,jump:redis3:4:1",
    ]
    .map(|query| *resolve_query(query).params());
    let positions = |params: Params| {
        let lanes =
            Lanes::new(&Run::of(&params.resolve()), &DrawOptions::new(1_080.0, Layout::Wide));
        (lanes.lock.top, lanes.outage, lanes.partitions, lanes.clients, lanes.height)
    };
    for params in sample(mixed_setups()).take(sweep::input_count(RUNS)).chain(late_faults) {
        let short = Params { lease: Duration::from_secs(2), pause: Duration::ZERO, ..params };
        assert_eq!(positions(short), positions(params), "{}", query_string(&params));
    }
}

/// The number of random pairs of runs to check.
const PAIRS: usize = 400;

#[test]
fn compared_runs_have_no_layout_defects() {
    let mut defects = Vec::new();
    for (pair, [upper, other]) in
        sample([mixed_setups(), mixed_setups()]).take(sweep::input_count(PAIRS)).enumerate()
    {
        // In every other pair, only the storage check differs.
        let params = upper;
        let same = Params { storage: StorageCheckKind::Conditional, ..params }.try_resolve();
        let lower = if pair % 2 == 0 { same.unwrap_or_default() } else { other.resolve() };
        let mut scene = Scene::new(upper.resolve());
        let run = Run::of(&lower);
        scene.compared = Some(ComparedRun { verdict: verdict_of(&run), run });
        for width in [1_080.0, 820.0, 358.0, 288.0] {
            if let Some(defect) = find_layout_defect(&scene.marked_diagram(&[], width), true) {
                defects.push(format!(
                    "{width} px: {defect}\n  ?{}\n  ?{}",
                    query_string(&upper),
                    query_string(lower.params())
                ));
            }
        }
    }
    let examples = defects.iter().take(40).cloned().collect::<Vec<String>>().join("\n");
    assert!(defects.is_empty(), "{} defects:\n{examples}", defects.len());
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn diagram_and_log_stay_small_for_long_runs() {
    // In this run, the standby gives up and campaigns again thousands of times.
    let restless =
        resolve_query("service=shedlock&workload=leader&scenario=hang&lease=47h&tries=7");
    // These jobs repeat only after five periods.
    let cyclic = resolve_query(
        "service=chubby&workload=cron&scenario=delay&lease=37h&pause=9h&every=1&hold=2&unlock=early&starts=1.75",
    );
    // These leaders depose each other every second.
    let flapping = resolve_query(
        "service=shedlock&workload=leader&scenario=clock-jump&lease=1&retry-work=on&release=naive",
    );
    // The last tokens have four digits.
    let wide_tokens = resolve_query(
        "service=zookeeper&workload=cron&storage=fencing&lease=1.690805&pause=49811.409&every=1.18488&tick=3.1",
    );
    // Two leaders reject each other's writes at random.
    let rivals = resolve_query(
        "service=redlock&workload=leader&scenario=revoke&storage=value&lease=1h&jitter=250&nodes=1",
    );
    let irregular = resolve_query(
        "service=redlock&workload=cron&scenario=partition&lease=0.5&pause=0&abort=on&every=2.725071\
         &schedule=fixed-delay&jitter=270.804&max-wait=3",
    );
    // Without any jitter, these fixed delays drift so that few periods are alike.
    let drifting = resolve_query(
        "service=shedlock&workload=cron&scenario=custom&lease=45506.208&pause=29704.325&check=on\
         &retry-work=on&every=1&schedule=fixed-delay&renew-threshold=3.035&unlock=early&clients=5\
         &faults=crash:A:acquired~1.709943&tick=0.1",
    );
    for params in sample(long_setups()).take(sweep::input_count(60)).chain(
        [restless, cyclic, flapping, wide_tokens, rivals, irregular, drifting]
            .map(|run| *run.params()),
    ) {
        let (run, query) = (Run::of(&params.resolve()), query_string(&params));
        assert_eq!(check_run(&run), Ok(()), "{query}");
        let shapes = diagram::draw(&run, &DrawOptions::new(1_080.0, Layout::Wide)).shapes.len();
        let lines = step_log(&run).len();
        assert!(shapes < 4_000 && lines < 300, "{shapes} shapes, {lines} lines: {query}");
    }
}
