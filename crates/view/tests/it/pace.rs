//! Tests that playback leaves time to read each caption, and that a step shows the next one.

use std::ops::Range;

use locksim_analysis::Run;
use locksim_params::{Quiz, QuizSubject};
use locksim_test_support::{mixed_setups, resolve_query, sample, sweep};
use locksim_view::diagram::live::can_pause;
use locksim_view::diagram::{
    Keyframe, Layout, PlaybackClock, Question, Scene, Shape, Story, TimeAxis, animation_frames,
    axis, reading_ms,
};
use locksim_view::text::check_introduction;

use crate::support::{lesson_queries, story_of, verdict_of};
use crate::support::{live_pause, menus::menu_runs};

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
        let (story, axis) = (story_of(&run), axis(&[&run], 900.0, Layout::Wide));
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
fn positions(mut clock: PlaybackClock, reduces_motion: bool, goal_ms: Option<f64>) -> Vec<f64> {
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
        let (_, live) = live_pause(&run.resolved);
        for reduces_motion in [false, true] {
            let positions = positions(live.clock(0.0), reduces_motion, Some(live.duration_ms));
            let captions = positions.iter().map(|&ms| live.playhead_at(ms).caption);
            assert_readable(captions, &run.resolved.print());
        }
    }
}

#[test]
fn gif_shows_its_headline_and_each_caption_for_as_long_as_the_page_does() {
    let scene = Scene::new(resolve_query(""));
    let frames = animation_frames(&scene);
    assert_eq!(f64::from(frames[0].1), reading_ms(&scene.title()));
    for keyframe in &scene.story().keyframes {
        let caption = &keyframe.caption;
        let is_caption =
            |shape: &Shape| matches!(shape, Shape::Text(text) if text.content == *caption);
        let showing = frames.iter().filter(|(diagram, _)| diagram.shapes.iter().any(is_caption));
        let ms: f64 = showing.map(|&(_, ms)| f64::from(ms)).sum();
        assert!(ms >= keyframe.shortest_stay_ms(), "“{caption}” stays for {ms} ms");
    }
}

#[test]
fn each_step_adds_at_most_a_second_which_its_caption_gets() {
    for run in runs() {
        let link = run.resolved.print();
        let story = story_of(&run);
        let steps = verdict_of(&run).steps;
        let ends = story.keyframes.iter().skip(1).map(Keyframe::caption_ms);
        for (keyframe, end_ms) in story.keyframes.iter().zip(ends.chain([story.duration_ms])) {
            assert!(end_ms - keyframe.caption_ms() >= keyframe.shortest_stay_ms(), "{link}");
        }
        let added_ms = story.duration_ms - Story::new(&run, &[]).duration_ms;
        assert!(added_ms <= 1_000.0 * steps.len() as f64, "{link}");
    }
}

#[test]
fn each_step_of_the_first_page_has_a_caption_that_stays_a_second_longer() {
    // So does the caption that introduces Redlock's majority.
    for (query, concepts) in
        [("", 0), ("storage=fencing", 0), ("service=redlock&scenario=clock-jump", 1)]
    {
        let scene = Scene::new(resolve_query(query));
        let has_second_to_look = |keyframe: &&Keyframe| {
            keyframe.shortest_stay_ms() == reading_ms(&keyframe.caption) + 1_000.0
        };
        let count = scene.story().keyframes.iter().filter(has_second_to_look).count();
        assert_eq!(count, scene.verdict.steps.len() + concepts, "{query}");
    }
}

#[test]
fn only_a_new_storage_check_is_introduced() {
    let introduction = |before: &str, after: &str| {
        check_introduction(resolve_query(before).setup().check, resolve_query(after).setup().check)
    };
    for (before, after, term) in [
        ("", "storage=fencing", "its token"),
        ("storage=fencing", "storage=fencing&fence-reads=on", "with each read"),
        ("storage=fencing", "storage=conditional", "v0"),
        ("service=redis", "service=redis&storage=value", "lock value"),
        ("workload=cron", "workload=cron&storage=idempotent", "repeated key"),
        ("service=postgres", "service=postgres&storage=transaction", "transaction"),
    ] {
        let caption = introduction(before, after).expect(after);
        assert!(caption.contains(term) && caption.chars().count() <= 100, "{caption}");
    }
    assert_eq!(introduction("storage=fencing", "storage=fencing&retry-work=on"), None);
    assert_eq!(introduction("storage=fencing", ""), None);
}

#[test]
fn introduction_holds_the_position_and_takes_no_time_from_its_caption() {
    let caption = "Storage now checks something.";
    let story = story_of(&Run::of(&resolve_query("storage=fencing")));
    let clock = || story.clock(story.keyframes[2].caption_ms(), 0.0, story.duration_ms);
    let plain = positions(clock(), false, None);
    let introduced = positions(clock().with_introduction(caption), false, None);

    let (introduction, rest) = introduced.split_at(introduced.len() - plain.len());
    assert_eq!(rest, plain);
    assert!(introduction.iter().all(|&ms| ms == plain[0]));
    assert!(introduction.len() as f64 * FRAME_MS >= reading_ms(caption) + 1_000.0);
}

#[test]
fn reduced_motion_shows_one_picture_for_each_caption() {
    for story in runs().map(|run| story_of(&run)) {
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
fn no_run_of_the_menus_plays_for_more_than_35_seconds_and_one_for_each_step() {
    for run in menu_runs() {
        let longest_ms = 35_000.0 + 1_000.0 * verdict_of(&run).steps.len() as f64;
        assert!(story_of(&run).duration_ms <= longest_ms, "{}", run.resolved.print());
    }
}
