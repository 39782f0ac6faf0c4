//! Tests that the diagrams of specific runs show what a first-time reader needs to see.

use locksim_model::{Duration, StorageCheckKind, Time};
use locksim_params::{Params, Query};
use locksim_view::diagram::palette::Shade;
use locksim_view::diagram::{
    ColorRole, Diagram, HandleDrag, HandleKind, Lane, Placement, Point, Rect, Scene, SceneOptions,
    ServerLanes, Shape, Text, handles,
};

use crate::support::layout::{find_layout_defect, is_in_symbol};
use crate::support::menus::menu_runs;
use crate::support::verdict_of;

/// The diagram widths on a desktop, next to a code listing, and on two phones, in pixels.
const WIDTHS: [f64; 4] = [1_080.0, 600.0, 358.0, 288.0];

/// Draws a run as the page does, and checks that the diagram has no layout defects.
fn draw(query: &str, width: f64) -> Diagram {
    let scene = Scene::of(&Query::parse(query).0, Placement::Page);
    let diagram = scene.marked_diagram(&HandleKind::ALL, width);
    assert_eq!(find_layout_defect(&diagram, true), None, "{query} at {width} px");
    diagram
}

/// Returns the x coordinate of a time in milliseconds.
fn x_at(diagram: &Diagram, millis: u64) -> f64 {
    diagram.axis_left + diagram.axis.x(Time::from_micros(millis * 1_000))
}

/// Returns the texts that contain `part`.
fn texts<'a>(diagram: &'a Diagram, part: &str) -> Vec<&'a Text> {
    let matching = |shape: &'a Shape| match shape {
        Shape::Text(text) if text.content.replace('\u{a0}', " ").contains(part) => Some(text),
        _ => None,
    };
    diagram.shapes.iter().filter_map(matching).collect()
}

/// Returns the corners of each polygon that is filled with a client's color.
fn client_polygons(diagram: &Diagram) -> impl Iterator<Item = &[Point]> {
    diagram.shapes.iter().filter_map(|shape| match shape {
        Shape::Polygon { corners, style } if matches!(style.fill, Some(ColorRole::Client(..))) => {
            Some(corners.as_slice())
        }
        _ => None,
    })
}

#[test]
fn released_lock_is_free_until_a_poll_only_if_nothing_else_blocks_the_waiter() {
    let has_label = |faults| {
        let query = "library=client-go&shutdown=release&scenario=custom&faults=";
        !texts(&draw(&[query, faults].concat(), WIDTHS[0]), "until B polls").is_empty()
    };
    assert!(has_label("stop:A:2.4"));
    assert!(has_label("stop:A:2.4,pause:B:1:0.1"));
    assert!(!has_label("stop:A:2.4,pause:B:2.5:6"));
    assert!(!has_label("stop:A:2.4,outage:service:2.5:6"));
    assert!(!has_label("stop:A:4.1&latency=1000&starts=0,5.1"));
}

#[test]
fn fenced_read_shows_its_token_next_to_other_tokens() {
    for query in [
        "storage=fencing&fence-reads=on&pause=5.2&retry-work=on",
        "storage=fencing&fence-reads=on&pause=4.5&work=2&renew=off&check=on&retry-work=on",
    ] {
        for width in WIDTHS {
            let diagram = draw(query, width);
            // The tokens of writes are on the lane's top edge.
            let is_on_read = |text: &&Text| {
                is_in_symbol(&diagram, text) && text.at.y > diagram.lanes.storage.data.top
            };
            assert!(texts(&diagram, "34").iter().any(is_on_read), "{query} at {width} px");
        }
    }
}

#[test]
fn label_after_outage_does_not_mention_earlier_renewals() {
    for width in WIDTHS {
        let diagram = draw(
            "library=client-go&request-timeout=half&silence-timeout=0&scenario=outage&outage-mode=drop&pause=60",
            width,
        );
        // A label at the start of the bar is indented by 8 px.
        let after_renewals =
            x_at(&diagram, 2_370).max(x_at(&diagram, 60) + 8.5)..x_at(&diagram, 87_000);
        let is_misplaced = |text: &&Text| after_renewals.contains(&text.bounds().left);
        assert!(!texts(&diagram, "renewed").iter().any(is_misplaced), "{width} px");
    }
}

#[test]
fn unused_lease_starts_at_its_holder_and_passes_above_next_holder() {
    for width in WIDTHS {
        let diagram = draw("scenario=overrun", width);
        let (release, later) = (x_at(&diagram, 8_140), x_at(&diagram, 11_000));
        let is_lease_line = |shape: &Shape| {
            matches!(shape, Shape::Line { points, .. }
                if points.iter().all(|it| it.y < diagram.lanes.lock.top)
                    && points[0].x <= release && points[1].x > later)
        };
        assert!(diagram.shapes.iter().any(is_lease_line), "{width} px");
        assert!(texts(&diagram, "unused").iter().all(|it| it.content.starts_with("A’s")));
    }
    assert_eq!(texts(&draw("scenario=overrun", 358.0), "A’s lease").len(), 1);
    assert_eq!(texts(&draw("scenario=overrun", 1_080.0), "A’s lease would expire here").len(), 1);
}

/// A leader whose renewal at 5 s fails during an outage, and who steps down 2 s later.
const LEADER_OUTAGE: &str = "workload=leader&scenario=outage&lease=15&deadline=2";

#[test]
fn leader_has_arrows_for_its_first_and_last_writes() {
    let diagram = draw(LEADER_OUTAGE, 1_080.0);
    for millis in [600, 1_760, 6_980, 11_140, 15_780] {
        let tip = Point::new(x_at(&diagram, millis), diagram.lanes.storage.data.top);
        let is_arrowhead = |corners: &[Point]| corners.len() == 3 && corners[0] == tip;
        assert!(client_polygons(&diagram).any(is_arrowhead), "{millis} ms");
    }
}

#[test]
fn failed_renewal_is_labeled_where_it_is_due() {
    let diagram = draw(LEADER_OUTAGE, 1_080.0);
    let labels = texts(&diagram, "A’s renewals are lost");
    assert_eq!(labels.len(), 1);
    let due = x_at(&diagram, 5_000);
    assert!((labels[0].bounds().left - 30.0..labels[0].bounds().right + 30.0).contains(&due));
    assert!((crosses(&diagram)[0].x - due).abs() < 3.0);
}

#[test]
fn renewal_is_not_marked_unless_it_is_due_during_outage_and_never_succeeds() {
    for query in [
        "workload=leader&scenario=outage&lease=15&pause=1",
        "service=kubernetes&workload=leader&scenario=failover",
        "service=redis&scenario=outage&renew=off&work=8",
        "service=postgres&workload=leader&scenario=outage",
    ] {
        assert!(texts(&draw(query, 1_080.0), "renewal").is_empty(), "{query}");
    }
}

#[test]
fn job_periods_that_repeat_first_are_summarized_instead_of_drawn() {
    for storage in ["", "&storage=idempotent"] {
        for width in WIDTHS {
            let query = format!("workload=cron&scenario=late&lease=30&pause=2{storage}");
            let diagram = draw(&query, width);
            assert_eq!(diagram.axis.unbroken_ranges().count(), 1, "{query} at {width} px");
            assert!(diagram.axis.end() < Time::from_micros(60_000_000), "{query} at {width} px");
            let mentions = texts(&diagram, "job 2");
            assert!(mentions.iter().all(|it| it.content.contains("same")), "{query} at {width} px");
            assert!(width < 600.0 || mentions.len() == 1, "{query} at {width} px");
        }
    }
}

#[test]
fn job_period_that_differs_from_first_is_drawn() {
    let diagram = draw("workload=cron&scenario=crash", 1_080.0);
    assert!(diagram.axis.end() > Time::from_micros(60_000_000));
}

const REDLOCK_CLOCK_JUMP: &str = "service=redlock&scenario=clock-jump";

#[test]
fn lease_overlap_keeps_meaningful_label_on_phone() {
    for width in [358.0, 288.0] {
        let diagram = draw(REDLOCK_CLOCK_JUMP, width);
        assert_eq!(texts(&diagram, "holders").len(), 1, "{width} px");
    }
}

#[test]
fn lease_overlap_is_only_a_belief_or_a_claim_on_a_laptop() {
    // The first width is what the cards leave of the page.
    let cases = [
        (656.0, "both claim it"),
        (680.0, "both claim the lock"),
        (1_080.0, "both think they hold"),
    ];
    for (width, label) in cases {
        assert_eq!(texts(&draw(REDLOCK_CLOCK_JUMP, width), label).len(), 1, "{width} px");
    }
}

#[test]
fn labels_do_not_cover_thin_server_strips() {
    for width in WIDTHS {
        let diagram = draw("service=redlock", width);
        let majority = diagram.lanes.majority().expect("Redlock has a majority");
        let is_on_strips =
            |it: &&Text| it.at.x > diagram.axis_left && it.bounds().top < majority.top;
        assert!(!texts(&diagram, "").iter().any(is_on_strips), "{width} px");
        assert!(!texts(&diagram, "5 of 5").is_empty(), "{width} px");
    }
}

#[test]
fn fault_label_does_not_cover_next_grant() {
    for width in WIDTHS {
        let diagram = draw(REDLOCK_CLOCK_JUMP, width);
        // The line of the grant begins at the bottom of the lock lane.
        assert!(
            texts(&diagram, "jumps")[0].bounds().bottom < diagram.lanes.lock.bottom(),
            "{width} px"
        );
    }
}

#[test]
fn clock_jump_is_marked_in_full_lane_of_its_server() {
    for width in WIDTHS {
        let diagram = draw(REDLOCK_CLOCK_JUMP, width);
        let ServerLanes::Rows { rows, .. } = &diagram.lanes.servers else { panic!("no rows") };
        assert_eq!(diagram.markers[1].area.center().y, row_of_name(&diagram, "redis 3"));
        assert_eq!(rows[2].height, diagram.lanes.clients[0].height);
    }
}

/// Returns the y coordinate of a lane's name.
fn row_of_name(diagram: &Diagram, name: &str) -> f64 {
    texts(diagram, name).iter().find(|text| text.at.x == 0.0).expect("a lane has the name").at.y
}

/// Returns the centers of the red crosses.
fn crosses(diagram: &Diagram) -> Vec<Point> {
    let center = |shape: &Shape| match shape {
        Shape::Line { points, stroke }
            if stroke.color == ColorRole::Danger && points[0].x < points[1].x =>
        {
            Some(points[0].lerp(points[1], 0.5))
        }
        _ => None,
    };
    diagram.shapes.iter().filter_map(center).collect()
}

#[test]
fn lost_renewals_end_in_labeled_band_between_client_and_service() {
    for (query, cause) in [("scenario=partition", "partition"), (LEADER_OUTAGE, "is down")] {
        for width in WIDTHS {
            let diagram = draw(query, width);
            let lanes = &diagram.lanes;
            let band = lanes.partitions[0].or(lanes.outage).expect("there is a band");
            assert!(lanes.lock.bottom() < band.top && band.bottom() < lanes.clients[0].top);
            let crosses = crosses(&diagram);
            assert!(!crosses.is_empty() && crosses.iter().all(|cross| cross.y == band.middle()));
            assert_eq!(
                texts(&diagram, cause).len() + texts(&diagram, "cannot reach").len(),
                1,
                "{query} at {width} px"
            );
            assert!(!texts(&diagram, "renewals").is_empty(), "{query} at {width} px");
        }
    }
}

#[test]
fn rejected_token_stops_above_stored_value() {
    for width in WIDTHS {
        let diagram = draw("storage=fencing", width);
        let token = texts(&diagram, "33")
            .into_iter()
            .find(|text| is_in_symbol(&diagram, text))
            .expect("the write has a token");
        assert!(token.at.y + diagram.lanes.sizes.token_radius < diagram.lanes.storage.data.top);
    }
}

#[test]
fn version_names_only_client_that_wrote_it() {
    let diagram = draw("scenario=normal&storage=conditional", 1_080.0);
    let labels: Vec<&str> =
        texts(&diagram, "v2").iter().map(|text| text.content.as_str()).collect();
    assert_eq!(labels, ["v2, written by B"]);
}

#[test]
fn late_write_of_deposed_leader_has_arrow() {
    for width in WIDTHS {
        let query = "workload=leader&scenario=check-pause";
        let (run, diagram) =
            (Scene::of(&Query::parse(query).0, Placement::Page).run, draw(query, width));
        let late = run.accepted_writes.iter().find(|write| write.is_late).expect("A writes late");
        let tip =
            Point::new(diagram.axis_left + diagram.axis.x(late.at), diagram.lanes.storage.data.top);
        assert!(client_polygons(&diagram).any(|corners| corners.len() == 3 && corners[0] == tip));
    }
}

#[test]
fn holder_bar_of_menu_run_keeps_its_letter_if_wide_enough() {
    for run in menu_runs().filter(|run| run.multi_server_count().is_none()) {
        for width in WIDTHS {
            let query = run.resolved.print();
            let diagram = draw(&query, width);
            let x = |at: Time| diagram.axis_left + diagram.axis.x(at);
            for tenure in &run.tenures {
                let (from, to) = (tenure.span.from, tenure.lease_expired_at);
                // A letter takes 12 px, and a handle at either end up to 6.
                let is_wide = diagram
                    .axis
                    .unbroken_ranges()
                    .any(|range| x(range.1.min(to)) - x(range.0.max(from)) >= 24.0);
                let bar = diagram.lanes.lock.between(x(from), x(to));
                let has_letter = texts(&diagram, &tenure.client.to_string())
                    .iter()
                    .any(|text| text.bounds().intersects(bar));
                assert!(has_letter || !is_wide, "{query} at {width} px: {tenure:?}");
            }
        }
    }
}

/// Returns the lanes of the server that fails and of the one that takes over.
fn failover_lanes(diagram: &Diagram) -> [Lane; 2] {
    let ServerLanes::Failover { old, new, .. } = diagram.lanes.servers else {
        panic!("no failover")
    };
    [old, new]
}

/// Returns the y coordinate of the only text that contains `part`.
fn row_of(diagram: &Diagram, part: &str) -> f64 {
    let matches = texts(diagram, part);
    assert_eq!(matches.len(), 1, "“{part}” at {} px", diagram.width);
    matches[0].at.y
}

#[test]
fn redis_failover_shows_replica_granting_lock_that_it_never_received() {
    let query = "service=redis&scenario=failover";
    let diagram = draw(query, 1_080.0);
    let [primary, replica] = failover_lanes(&diagram).map(|lane| lane.middle());
    assert_eq!(row_of(&diagram, "fails before replicating A’s lock"), primary);
    assert_eq!(row_of(&diagram, "promoted, no lock"), replica);
    assert_eq!(row_of(&diagram, "B’s lock"), replica);
    for width in WIDTHS {
        let diagram = draw(query, width);
        assert!(row_of(&diagram, "fails ") < row_of(&diagram, "the copy never"));
        assert!(row_of(&diagram, "fails ") < row_of(&diagram, "B’s lock"));
        assert_eq!(
            failover_lanes(&diagram).map(|lane| lane.height),
            [diagram.lanes.clients[0].height; 2],
            "{width} px"
        );
    }
}

#[test]
fn etcd_failover_shows_that_rest_of_cluster_keeps_lock() {
    for width in WIDTHS {
        let diagram = draw("scenario=failover", width);
        let (row, failure) = (failover_lanes(&diagram)[1].middle(), x_at(&diagram, 40));
        assert!(
            texts(&diagram, "A’s lock")
                .iter()
                .any(|text| text.at.y == row && text.bounds().left > failure),
            "{width} px"
        );
    }
}

#[test]
fn moment_of_failover_is_magnified_and_shows_what_becomes_of_copy() {
    for (query, copy) in
        [("scenario=failover", "copied"), ("service=redis&scenario=failover", "the copy never")]
    {
        for width in WIDTHS {
            let diagram = draw(query, width);
            assert!(x_at(&diagram, 40) - x_at(&diagram, 20) > 40.0, "{query} at {width} px");
            assert!(row_of(&diagram, "20 ms") > diagram.lanes.axis_y);
            assert!(row_of(&diagram, copy) < diagram.lanes.lock.bottom());
        }
    }
}

#[test]
fn majority_row_follows_number_of_keys() {
    let diagram = draw(REDLOCK_CLOCK_JUMP, 1_080.0);
    let row = row_of(&diagram, "majority");
    assert_eq!(
        ["nobody: A has only 2 of 5", "B has 3 of 5"].map(|it| row_of(&diagram, it)),
        [row; 2]
    );
    assert_eq!(texts(&diagram, "thinks it still holds the lock").len(), 1);
}

#[test]
fn cells_of_a_client_have_the_outline_that_contrasts_with_the_background() {
    for (query, name) in [(REDLOCK_CLOCK_JUMP, "majority"), ("storage=fencing", "highest")] {
        let diagram = draw(query, 1_080.0);
        let y = row_of(&diagram, name);
        let styles = diagram.shapes.iter().filter_map(|shape| match shape {
            Shape::Polygon { corners, style }
                if corners.len() == 4 && corners[0].y < y && y < corners[2].y =>
            {
                Some(style)
            }
            _ => None,
        });
        let outlines: Vec<_> = styles
            .filter_map(|style| match style.fill {
                Some(ColorRole::Client(client, _)) => Some((client, style.stroke)),
                _ => None,
            })
            .collect();
        assert!(!outlines.is_empty(), "{query}");
        for (client, stroke) in outlines {
            let expected = ColorRole::Client(client, Shade::Outline);
            assert_eq!(stroke.map(|stroke| stroke.color), Some(expected), "{query}");
        }
    }
}

#[test]
fn fencing_shows_highest_token() {
    for width in WIDTHS {
        let diagram = draw("storage=fencing", width);
        assert_eq!(row_of(&diagram, "no token yet"), row_of(&diagram, "highest"));
        assert!(texts(&diagram, "34").iter().any(|it| it.at.y == row_of(&diagram, "highest")));
    }
}

#[test]
fn speech_bubbles_appear_only_during_playback() {
    let scene = Scene::of(&Query::parse("").0, Placement::Page);
    let axis = scene.axis(1_080.0);
    let playhead = scene
        .story()
        .playhead_at(scene.story().ms_to_reach(Time::from_micros(8_400_000), &axis), &axis);
    let options = SceneOptions { playhead: Some(&playhead), ..SceneOptions::new(1_080.0, &axis) };
    assert_eq!(texts(&scene.diagram(options), "Still mine!").len(), 1);
    assert!(texts(&draw("", 1_080.0), "!").is_empty());
}

#[test]
fn each_compared_run_has_its_own_headline() {
    for query in ["compare=storage:fencing", "compare=pause:3"] {
        let diagram = draw(query, 1_080.0);
        let [upper, lower] = [
            "B’s write is lost.",
            if query.ends_with('3') { "Nothing is lost." } else { "B’s write is safe." },
        ]
        .map(|title| row_of(&diagram, title));
        let storages = texts(&diagram, "Storage");
        assert!(
            storages[0].at.y < upper && upper < storages[1].at.y && storages[1].at.y < lower,
            "{query}"
        );
    }
}

#[test]
fn markers_of_menu_runs_stand_at_their_events() {
    for run in menu_runs() {
        let (query, steps) = (run.resolved.print(), verdict_of(&run).steps);
        for width in [1_080.0, 358.0] {
            let diagram = draw(&query, width);
            assert_eq!(diagram.markers.len(), steps.len(), "{query}");
            for (marker, step) in diagram.markers.iter().zip(&steps) {
                let x = diagram.axis_left + diagram.axis.x(run.trace.events[step.event].at);
                assert!(
                    marker.area.inflated(32.0).intersects(Rect::new(x, 0.0, x, diagram.height)),
                    "{query} at {width} px: {marker:?}, {x}"
                );
            }
        }
    }
}

#[test]
fn neither_fencing_nor_dragging_moves_lane() {
    let positions = |Diagram { lanes, height, .. }| {
        (lanes.lock, lanes.outage, lanes.partitions, lanes.clients, lanes.storage.data, height)
    };
    for run in menu_runs().filter(|run| run.params().storage == StorageCheckKind::Unchecked) {
        let params = *run.params();
        for (placement, width) in [(Placement::Page, 1_080.0), (Placement::Embedded, 336.0)] {
            let scene = |params: Params| Scene::of(&params.resolve().into(), placement);
            let (before, query) = (scene(params).static_diagram(width), run.resolved.print());
            let fenced = Params { storage: StorageCheckKind::Fencing, ..params };
            assert_eq!(
                positions(scene(fenced).static_diagram(width)),
                positions(before.clone()),
                "{query}"
            );
            for handle in handles(&run) {
                for duration in [1, 20].map(Duration::from_secs) {
                    let dragged = match handle.kind {
                        HandleKind::Lease => Params { lease: duration, ..params },
                        HandleKind::Pause => Params { pause: duration, ..params },
                    };
                    let drag = HandleDrag { handle, duration, axis: before.axis.clone() };
                    let options = SceneOptions {
                        drag: Some(&drag),
                        ..SceneOptions::new(width, &before.axis)
                    };
                    assert_eq!(
                        positions(scene(dragged).diagram(options)),
                        positions(before.clone()),
                        "{query}: {drag:?}",
                        drag = (handle.kind, duration)
                    );
                }
            }
        }
    }
}

#[test]
fn holder_quiz_does_not_reveal_effect_of_failover() {
    let query = Query::parse("service=redis&scenario=failover&quiz=holder").0;
    let diagram =
        Scene::of(&query, Placement::Page).marked_or_quiz_diagram(query.view.quiz, 1_080.0);
    // Only the bar of A's tenure, which precedes the failover, may mention its lock.
    assert!(texts(&diagram, "A’s lock").iter().all(|text| text.at.x < x_at(&diagram, 40)));
    assert!(["no lock", "cop"].iter().all(|part| texts(&diagram, part).is_empty()));
}

#[test]
fn work_that_is_truncated_is_drawn_up_to_the_truncation() {
    for width in WIDTHS {
        let diagram = draw("scenario=overrun&pause=24h", width);
        assert!(diagram.axis.end() > Time::ZERO + Duration::from_secs(23 * 3_600), "{width} px");
    }
}

#[test]
fn faults_that_leave_no_gap_between_bars_are_labeled() {
    for (query, label) in [
        (
            "service=redlock&scenario=custom&work=3&faults=partition:A-redis1:0.5:2",
            "A cannot reach it",
        ),
        ("service=redis&scenario=outage&outage-mode=forget&lease=20", "lost in the restart"),
    ] {
        assert_eq!(texts(&draw(query, 1_080.0), label).len(), 1, "{query}");
    }
}

#[test]
fn quiz_does_not_say_what_becomes_of_lock() {
    for (query, spoiler) in [
        ("scenario=outage&quiz=stored~0.7", "remains"),
        ("service=consul&scenario=crash&quiz=stored~10.5", "expired"),
        ("scenario=clock-jump&quiz=holder", "A’s lease"),
        ("service=redlock&scenario=clock-jump&quiz=holder", "gone"),
    ] {
        let parsed = Query::parse(query).0;
        let diagram =
            Scene::of(&parsed, Placement::Page).marked_or_quiz_diagram(parsed.view.quiz, 1_080.0);
        assert!(texts(&diagram, spoiler).is_empty(), "{query}");
    }
}

#[test]
fn no_bubble_claims_a_lock_after_its_release() {
    for query in [
        "",
        "service=redlock&scenario=clock-jump",
        "service=redis&scenario=failover",
        "storage=conditional&pause=5.2",
    ] {
        let scene = Scene::of(&Query::parse(query).0, Placement::Page);
        let axis = scene.axis(1_080.0);
        let playhead = scene.story().playhead_at(scene.story().duration_ms, &axis);
        let diagram = scene.diagram(SceneOptions {
            playhead: Some(&playhead),
            ..SceneOptions::new(1_080.0, &axis)
        });
        for claim in ["Mine!", "mine!", "lock!"] {
            assert!(texts(&diagram, claim).is_empty(), "{query}: {claim}");
        }
    }
}
