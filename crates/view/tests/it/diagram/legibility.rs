//! Tests that the diagrams of specific runs show what a first-time reader needs to see.

use locksim_model::Time;
use locksim_params::Query;
use locksim_view::diagram::{
    ColorRole, Diagram, HandleKind, Placement, Point, Scene, SceneOptions, Shape, Text,
};

use crate::support::layout::find_layout_defect;

/// The diagram widths on a desktop, next to a code listing, and on two phones, in pixels.
const WIDTHS: [f64; 4] = [1_080.0, 600.0, 358.0, 288.0];

/// Draws a run as the page does, and checks that the diagram has no layout defects.
fn draw(query: &str, width: f64) -> Diagram {
    let scene = Scene::of(&Query::parse(query).0, Placement::Page);
    let axis = scene.axis(width);
    let diagram = scene
        .diagram(SceneOptions { handles: &HandleKind::ALL, ..SceneOptions::new(width, &axis) });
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
fn fragments_of_lost_write_do_not_cover_stored_data() {
    // At 288 px, the overwrite is too close to the right edge to have fragments.
    for width in [1_080.0, 600.0, 358.0] {
        let diagram = draw("", width);
        let bottom = diagram.lanes.storage.bottom();
        let fragments: Vec<&[Point]> = client_polygons(&diagram)
            .filter(|corners| corners.iter().any(|it| it.1 > bottom + 0.5))
            .collect();
        assert!(!fragments.is_empty(), "{width} px");
        assert!(fragments.concat().iter().all(|&(x, y)| y > bottom && x < width), "{width} px");
    }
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
            let is_on_read = |it: &&Text| it.is_centered && it.at.1 > diagram.lanes.storage.top;
            assert!(texts(&diagram, "34").iter().any(is_on_read), "{query} at {width} px");
        }
    }
}

#[test]
fn label_after_outage_does_not_mention_earlier_renewals() {
    for width in WIDTHS {
        let diagram = draw("library=client-go&scenario=outage&pause=60", width);
        let after_renewals = x_at(&diagram, 2_370)..x_at(&diagram, 87_000);
        let is_misplaced = |it: &&Text| after_renewals.contains(&it.at.0);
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
                if points.iter().all(|it| it.1 < diagram.lanes.lock.top)
                    && points[0].0 <= release && points[1].0 > later)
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
        let tip = (x_at(&diagram, millis), diagram.lanes.storage.top);
        let is_arrowhead = |corners: &[Point]| corners.len() == 3 && corners[0] == tip;
        assert!(client_polygons(&diagram).any(is_arrowhead), "{millis} ms");
    }
}

#[test]
fn failed_renewal_is_labeled_where_it_is_due() {
    let diagram = draw(LEADER_OUTAGE, 1_080.0);
    let labels = texts(&diagram, "renewal fails");
    assert_eq!(labels.len(), 1);
    assert!((labels[0].at.0 - x_at(&diagram, 5_000)).abs() < 30.0);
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
fn labels_do_not_cover_thin_server_strips() {
    for width in WIDTHS {
        let diagram = draw("service=redlock", width);
        let is_on_strips =
            |it: &&Text| it.at.0 > diagram.axis_left && it.bounds().1 < diagram.lanes.lock.bottom();
        assert!(!texts(&diagram, "").iter().any(is_on_strips), "{width} px");
        assert!(!texts(&diagram, "5 of 5").is_empty(), "{width} px");
    }
}

#[test]
fn fault_label_does_not_cover_next_grant() {
    for width in WIDTHS {
        let diagram = draw(REDLOCK_CLOCK_JUMP, width);
        let (left, _, right, _) = texts(&diagram, "jumps")[0].bounds();
        assert!(right < x_at(&diagram, 270) || left > x_at(&diagram, 290), "{width} px");
    }
}

#[test]
fn server_lanes_add_little_height_on_phone() {
    assert!(draw(REDLOCK_CLOCK_JUMP, 358.0).height < draw("", 358.0).height + 30.0);
}

/// Returns the y coordinate of the only text that contains `part`.
fn row_of(diagram: &Diagram, part: &str) -> f64 {
    let matches = texts(diagram, part);
    assert_eq!(matches.len(), 1, "“{part}” at {} px", diagram.width);
    matches[0].at.1
}

#[test]
fn redis_failover_shows_replica_granting_lock_that_it_never_received() {
    let query = "service=redis&scenario=failover";
    let diagram = draw(query, 1_080.0);
    let [primary, replica] = ["Redis primary", "Redis replica"].map(|name| row_of(&diagram, name));
    assert_eq!(row_of(&diagram, "fails before A’s lock reaches the replica"), primary);
    assert_eq!(row_of(&diagram, "takes over without A’s lock"), replica);
    assert_eq!(row_of(&diagram, "grants the lock to B"), replica);
    for width in WIDTHS {
        let diagram = draw(query, width);
        assert!(row_of(&diagram, "fails ") < row_of(&diagram, " to B"));
        assert_eq!(diagram.height, draw("", width).height);
    }
}

#[test]
fn etcd_failover_shows_that_new_leader_knows_lock() {
    for width in WIDTHS {
        let diagram = draw("scenario=failover", width);
        assert_eq!(row_of(&diagram, "knows A’s lock"), row_of(&diagram, "ollower"));
    }
}

#[test]
fn holder_quiz_does_not_reveal_effect_of_failover() {
    let query = Query::parse("service=redis&scenario=failover&quiz=holder").0;
    let diagram =
        Scene::of(&query, Placement::Page).static_or_quiz_diagram(query.view.quiz, 1_080.0);
    assert!(texts(&diagram, "A’s lock").is_empty());
}
