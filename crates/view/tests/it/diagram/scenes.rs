//! Tests that every way of building a scene produces the same result, and that none panics.

use std::panic::catch_unwind;

use locksim_params::{Query, Scenario};
use locksim_test_support::{
    any_setups, long_setups, mixed_setups, query_string, restart_setups, sample, sweep,
};
use locksim_view::cards::has_cards;
use locksim_view::diagram::{
    DrawOptions, HandleKind, Layout, PendingScene, Placement, Scene, SceneSpec, animation_frames,
    draw,
};
use locksim_view::text::Verdict;

use crate::support::{cards_at, lesson_queries};

const LONG_QUERY: &str =
    "workload=leader&scenario=outage&pause=48h&clients=5&service=kubernetes&retry-work=on";

fn assert_same(one: &Scene, other: &Scene, input: &str) {
    let traces =
        |it: &Scene| (it.run.trace.clone(), it.compared.as_ref().map(|it| it.run.trace.clone()));
    assert!(traces(one) == traces(other), "{input}");
    assert_eq!((&one.verdict, one.title()), (&other.verdict, other.title()), "{input}");
}

#[test]
fn scene_is_same_whether_built_incrementally_or_directly() {
    let others = [LONG_QUERY, "compare=service:redis", "scenario=check-pause&client-view=on"]
        .map(String::from);
    for input in
        sample(any_setups()).take(sweep::input_count(300)).map(|it| query_string(&it)).chain(others)
    {
        let query = Query::parse(&input).0;
        let (spec, direct) = (SceneSpec::of(&query), Scene::of(&query, Placement::Page));
        let mut pending = PendingScene::new(spec);
        while pending.advance(7) {}
        let worker_spec = SceneSpec::of(&Query::parse(&spec.query_string()).0);
        let incremental = pending
            .finish(Placement::Page, |_, _| Some(worker_spec.verdicts()))
            .expect("the verdict is available");
        assert_same(&incremental, &direct, &input);
        if let Some(quick) = Scene::try_quick(spec, Placement::Page) {
            assert_same(&quick, &direct, &input);
        }
    }
}

#[test]
fn preview_has_the_verdict_unless_the_run_is_custom() {
    for params in sample(mixed_setups()).take(sweep::input_count(200)) {
        let spec = SceneSpec::of(&params.resolve().into());
        let Some(quick) = Scene::try_quick(spec, Placement::Page) else { continue };
        let preview = Scene::try_preview(spec, Placement::Page).expect("the run is quick");
        let is_custom = params.scenario == Scenario::Custom;
        assert_eq!(preview.verdict, if is_custom { Verdict::pending() } else { quick.verdict });
        assert_eq!(Scene::try_preview(spec, Placement::Embedded).is_none(), is_custom);
        let client_view = SceneSpec { is_client_view: true, ..spec };
        assert!(
            Scene::try_preview(client_view, Placement::Page)
                .is_some_and(|scene| !scene.verdict.is_pending())
        );
    }
}

#[test]
fn try_quick_succeeds_for_lesson_runs_but_not_for_two_day_run() {
    let is_quick =
        |query: Query| Scene::try_quick(SceneSpec::of(&query.resolve()), Placement::Page).is_some();
    assert!(lesson_queries().all(|query| is_quick(*query)));
    assert!(!is_quick(*Query::parse(LONG_QUERY).0));
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn random_runs_render_without_a_panic() {
    let long = sample(long_setups()).take(sweep::input_count(60));
    let restarts = sample(restart_setups()).take(sweep::input_count(1_500));
    let inputs = sample(mixed_setups()).take(sweep::input_count(5_000)).chain(long).chain(restarts);
    for (index, params) in inputs.enumerate() {
        let render = || {
            let scene = Scene::new(params.resolve());
            let (run, story) = (&scene.run, scene.story());
            // The model counts lost updates, and the analysis separately works out whose they are.
            assert_eq!(run.trace.outcome.lost_updates == 0, run.overwritten_clients().is_empty());
            // A GIF has hundreds of frames.
            if index % 100 == 0 {
                animation_frames(&scene);
            }
            for (width, layout) in [(288.0, Layout::Phone), (1_080.0, Layout::Wide)] {
                scene.marked_diagram(&HandleKind::ALL, width);
                let playhead = story.playhead_at(story.duration_ms / 2.0, &scene.axis(width));
                draw(
                    run,
                    &DrawOptions { playhead: Some(&playhead), ..DrawOptions::new(width, layout) },
                );
                if has_cards(run.setup()) {
                    cards_at(run, playhead.now.at);
                }
            }
        };
        assert!(catch_unwind(render).is_ok(), "?{}", query_string(&params));
    }
}

#[test]
fn seeking_finds_a_time_within_an_axis_break() {
    let scene = Scene::new(*locksim_params::Query::parse("storage=fencing&pause=20").0.run());
    let wanted = locksim_model::Time::from_micros(18_000_000);
    for width in [340.0, 700.0] {
        let axis = scene.axis(width);
        let reached =
            scene.story().playhead_at(scene.story().ms_to_reach(wanted, &axis), &axis).now.at;
        assert!(reached >= wanted && reached.since(wanted).as_millis() == 0, "{reached:?}");
    }
}

#[test]
fn caption_that_introduces_the_majority_leaves_time_to_look() {
    let scene =
        Scene::new(*locksim_params::Query::parse("service=redlock&scenario=clock-jump").0.run());
    let keyframes = &scene.story().keyframes;
    let first =
        keyframes.iter().find(|it| it.caption.contains("needs a majority")).expect("a caption");
    assert_eq!(
        first.shortest_stay_ms(),
        locksim_view::diagram::reading_ms(&first.caption) + 1_000.0
    );
}

#[test]
fn belief_keeps_its_distance_from_the_label_of_the_pause() {
    let query = "library=redisson&workload=cron&pause=45&renew=off&work=20&every=24h&max-wait=60";
    let shapes =
        Scene::new(*locksim_params::Query::parse(query).0.run()).marked_diagram(&[], 800.0).shapes;
    let bounds = |word: &str| {
        let text = shapes.iter().find_map(|shape| match shape {
            locksim_view::diagram::Shape::Text(text) if text.content.contains(word) => Some(text),
            _ => None,
        });
        text.expect(word).bounds()
    };
    assert!(!bounds("paused").intersects(bounds("thinks").inflated(3.0)));
}

#[test]
fn targets_of_adjacent_markers_move_apart() {
    use locksim_view::diagram::{Point, Rect, StepMarker, marker_targets};

    let marker =
        |number, x, y| StepMarker { number, area: Rect::around(Point::new(x, y), 8.0, 8.0) };
    let markers = [
        marker(1, 100.0, 8.0),
        marker(2, 116.0, 8.0),
        marker(3, 132.0, 8.0),
        marker(4, 300.0, 50.0),
    ];
    let targets = marker_targets(&markers, 24.0);
    let rounded: Vec<_> = targets.iter().map(|it| (it.x.round(), it.y.round())).collect();
    assert_eq!(rounded, [(92.0, 12.0), (116.0, 12.0), (140.0, 12.0), (300.0, 50.0)]);
}
