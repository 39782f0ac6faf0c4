//! Tests that playback leaves time to read each caption, and that a step shows the next one.

use std::ops::Range;

use locksim_analysis::Run;
use locksim_params::{Quiz, QuizSubject};
use locksim_test_support::{mixed_setups, resolve_query, sample, sweep};
use locksim_view::diagram::live::{LivePause, can_pause, stand_in};
use locksim_view::diagram::{
    Clock, Layout, Question, Scene, Shape, Story, TimeAxis, animation_frames, axis, reading_ms,
};

use crate::support::lesson_queries;
use crate::support::menus::menu_runs;

/// The duration of a frame in milliseconds. It divides no reading time.
const FRAME_MS: f64 = 47.0;

/// Returns the runs of the menus and of the lesson, and random ones.
fn runs() -> impl Iterator<Item = Run> {
    let lesson = lesson_queries().flat_map(|query| {
        let run = Run::of(query.run());
        [query.view.is_client_view().then(|| run.clone().client_view()), Some(run)]
    });
    let random = sample(mixed_setups()).take(sweep::input_count(300));
    menu_runs().chain(lesson.flatten()).chain(random.map(|params| Run::of(&params.resolve())))
}

/// A run's story, up to its end or up to a question.
struct Playback {
    link: String,
    story: Story,
    axis: TimeAxis,
    limit_ms: f64,
}

fn playbacks() -> impl Iterator<Item = Playback> {
    runs().flat_map(|run| {
        let (story, axis) = (Story::new(&run), axis(&[&run], 900.0, Layout::Wide));
        let before_question = |&subject| {
            let question = Question::new(&run, Quiz { subject, at: None });
            story.ms_before_reveal(question.puzzle.hidden_from, &axis)
        };
        let limits = QuizSubject::ALL.iter().map(before_question).chain([story.duration_ms]);
        let link = run.resolved.print();
        let playback = |limit_ms| Playback {
            link: format!("{link} up to {limit_ms} ms"),
            story: story.clone(),
            axis: axis.clone(),
            limit_ms,
        };
        limits.map(playback).collect::<Vec<Playback>>()
    })
}

/// Returns the position of each frame, until the clock ends or reaches `goal_ms`.
fn positions(mut clock: Clock, reduces_motion: bool, goal_ms: Option<f64>) -> Vec<f64> {
    let mut positions = Vec::new();
    while !clock.has_ended() && goal_ms.is_none_or(|goal| clock.position_ms(reduces_motion) < goal)
    {
        positions.push(clock.position_ms(reduces_motion));
        clock.tick(FRAME_MS);
    }
    positions
}

/// Asserts that each of the frames' captions stays for its reading time.
fn assert_readable(captions: impl Iterator<Item = String>, link: &str) {
    for frames in captions.collect::<Vec<String>>().chunk_by(PartialEq::eq) {
        let (caption, ms) = (&frames[0], frames.len() as f64 * FRAME_MS);
        assert!(ms >= reading_ms(caption), "“{caption}” stays for {ms} ms: {link}");
    }
}

#[test]
fn reading_time_grows_with_the_caption_above_a_minimum() {
    assert_eq!([reading_ms(&"’".repeat(50)), reading_ms("Client A retries.")], [3_000.0, 1_500.0]);
}

#[test]
fn each_caption_stays_for_its_reading_time_wherever_playback_starts_and_ends() {
    for Playback { link, story, axis, limit_ms } in playbacks() {
        for (part, reduces_motion) in [(0.0, false), (0.0, true), (0.6, false), (0.9, true)] {
            let clock = story.clock(limit_ms * part, 0.0, limit_ms);
            let positions = positions(clock, reduces_motion, None);
            assert!(positions.is_sorted() && positions.last() <= Some(&limit_ms), "{link}");
            assert_readable(
                positions.iter().map(|&ms| story.playhead_at(ms, &axis).caption),
                &link,
            );
        }
    }
}

#[test]
fn each_caption_of_a_live_pause_stays_for_its_reading_time() {
    for run in runs().filter(can_pause) {
        let live = LivePause::new(&Run::of(&stand_in(&run.resolved))).expect("the run has a pause");
        for reduces_motion in [false, true] {
            let positions = positions(live.clock(), reduces_motion, Some(live.duration_ms));
            let captions = positions.iter().map(|&ms| live.playhead_at(ms).caption);
            assert_readable(captions, &run.resolved.print());
        }
    }
}

#[test]
fn gif_shows_its_headline_and_each_caption_for_their_reading_time() {
    let scene = Scene::new(resolve_query(""));
    let frames = animation_frames(&scene);
    assert_eq!(f64::from(frames[0].1), reading_ms(&scene.title()));
    for caption in scene.captions() {
        let is_caption =
            |shape: &Shape| matches!(shape, Shape::Text(text) if text.content == *caption);
        let showing = frames.iter().filter(|(diagram, _)| diagram.shapes.iter().any(is_caption));
        let ms: f64 = showing.map(|&(_, ms)| f64::from(ms)).sum();
        assert!(ms >= reading_ms(caption), "“{caption}” stays for {ms} ms");
    }
}

#[test]
fn reduced_motion_shows_one_picture_for_each_caption() {
    for story in runs().map(|run| Story::new(&run)) {
        let mut positions = positions(story.clock(0.0, 0.0, story.duration_ms), true, None);
        positions.dedup();
        assert!(positions.iter().map(|&ms| story.keyframe_at(ms)).eq(0..story.keyframes.len()));
    }
}

#[test]
fn steps_show_each_caption_in_order_without_waiting_for_it_to_be_read() {
    for Playback { link, story, limit_ms, .. } in playbacks() {
        let (mut position_ms, mut index) = (0.0, 0);
        while let Some(Range { start, end }) = story.next_movement(position_ms, limit_ms) {
            assert!(position_ms <= start && end - start < 3_000.0, "{link}");
            let captions = [start, end].map(|ms| story.keyframe_at(ms));
            assert!(captions[0] >= index && captions[1] == index + 1, "{link}");
            (position_ms, index) = (end, index + 1);
        }
        assert_eq!(index, story.keyframe_at(limit_ms), "{link}");
    }
}

#[test]
fn no_run_of_the_menus_plays_for_more_than_35_seconds() {
    for run in menu_runs() {
        assert!(Story::new(&run).duration_ms <= 35_000.0, "{}", run.resolved.print());
    }
}
