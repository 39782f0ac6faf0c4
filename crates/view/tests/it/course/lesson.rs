//! Tests of the lesson and of what its diagrams show.

use locksim_analysis::Run;
use locksim_analysis::failure_map::FailureMap;
use locksim_model::limits::Limits;
use locksim_params::{Query, Quiz, QuizSubject};
use locksim_test_support::{any_setups, query_string, run_query, sample, sweep};
use locksim_view::course::{CHAPTERS, Chapter, LessonPosition, NUMBERED_CHAPTERS};
use locksim_view::diagram::map::Selection;
use locksim_view::diagram::{
    DrawOptions, Layout, Placement, Question, Scene, SceneOptions, Shape, Story, axis, draw,
};
use locksim_view::text::map::headline;

use crate::support::Analyze as _;
use crate::support::layout::find_layout_defect;

fn labels(query: &str, width: f64, layout: Layout) -> Vec<String> {
    let shapes =
        draw(&Run::of(&run_query(query).resolved), &DrawOptions::new(width, layout)).shapes;
    shapes
        .into_iter()
        .filter_map(|it| if let Shape::Text(it) = it { Some(it.content) } else { None })
        .collect()
}

/// Returns the lesson steps that a user visits by starting at `first` and clicking Next until the
/// summary.
fn path_from(first: LessonPosition) -> Vec<LessonPosition> {
    std::iter::successors(Some(first), |it| it.next()).collect()
}

#[test]
fn next_button_visits_each_step_once_and_previous_button_goes_back() {
    let starts = [LessonPosition::default()]
        .into_iter()
        .chain(LessonPosition::chapter_starts().skip(NUMBERED_CHAPTERS));
    let paths: Vec<Vec<LessonPosition>> = starts.map(path_from).collect();
    assert_eq!(paths.concat(), LessonPosition::all().collect::<Vec<_>>());
    for pair in paths.iter().flat_map(|path| path.windows(2)) {
        assert_eq!(pair[1].previous(), Some(pair[0]));
    }
}

#[test]
fn each_step_has_unique_canonical_query() {
    for position in LessonPosition::all() {
        let (query, notices) = Query::parse(position.step().query_string);
        assert_eq!((query.print().as_str(), notices), (position.step().query_string, vec![]));
        assert_eq!(LessonPosition::of(&query), Some(position));
    }
}

#[test]
fn step_verdicts_match_lesson_text() {
    let verdicts = |chapter: &Chapter| {
        let titles =
            chapter.steps.iter().map(|it| Scene::of(&it.query(), Placement::Page).verdict.title);
        titles.collect::<Vec<String>>().join(" ").replace('\u{a0}', " ")
    };
    let expected = [
        "B’s write is lost.",
        "Client B never acquires the lock.",
        "A’s write is lost.",
        "B’s write is lost. B’s write is lost.",
        "B’s write is lost.",
        "B’s write is safe. A’s write is lost. A’s and B’s writes are safe.",
        "A’s and B’s writes are safe.",
        "A’s write is lost. Nothing is lost.",
        "The email is sent twice.",
        "Each email arrives once.",
        "Nothing is lost. Nothing is lost. A’s write is lost.",
        "Client A stepped down while healthy. Client A remains leader. No leader for 13.5 s.",
    ];
    assert_eq!(CHAPTERS.iter().map(verdicts).collect::<Vec<String>>(), expected);
}

#[test]
fn main_path_has_14_steps_and_every_title_after_the_first_is_a_question() {
    assert_eq!(path_from(LessonPosition::default()).len(), 14);
    assert!(CHAPTERS.iter().skip(1).all(|chapter| chapter.title.ends_with('?')));
}

#[test]
fn opening_of_step_belongs_to_that_step() {
    for position in LessonPosition::all() {
        assert_eq!(LessonPosition::of(&position.step().opening_query()), Some(position));
    }
    assert_eq!(LessonPosition::of(&Query::parse("renew=off&work=2").0), None);
}

#[test]
fn maps_of_lesson_add_one_defense_at_a_time() {
    let steps = LessonPosition::all().map(LessonPosition::step).filter(|it| it.query().shows_map());
    assert_eq!(steps.map(|it| it.defenses().len()).collect::<Vec<_>>(), [2, 3, 3, 4, 4, 5, 6]);
}

#[test]
fn renewal_chapter_states_tolerance_of_its_run() {
    let step = &CHAPTERS[2].steps[0];
    let tolerance = Limits::of(step.query().run().setup()).pause.duration;
    assert_eq!(tolerance.map(|it| it.as_millis() / 100), Ok(66));
    assert!(step.takeaway.contains("6.6\u{a0}s"));
}

#[test]
fn maps_of_lesson_show_what_their_steps_say() {
    let steps = LessonPosition::all().map(|it| it.step().query()).filter(|it| it.shows_map());
    let headlines: Vec<String> = steps
        .map(|query| {
            let (map, run) = (FailureMap::of(query.run().setup()), Run::of(query.run()));
            assert!(matches!(Selection::of(&run.trace, &map), Selection::Point { .. }));
            headline(&map).replace('\u{a0}', " ")
        })
        .collect();
    let after_check =
        "A pause of 3.481 s or more after the check can lose data, and so can a delay that long.";
    let band =
        "A pause of 3.481 s to 5.52 s after the check can lose data, and so can a delay that long.";
    let safe = "No single pause or delayed write loses data.";
    let any = "A pause of 3.481 s or more can lose data, and so can a delay that long.";
    assert_eq!(headlines, [any, after_check, after_check, band, band, safe, safe]);
}

#[test]
fn diagrams_in_chapter_share_axis_and_have_no_layout_defects() {
    for chapter in CHAPTERS {
        let scenes = chapter.steps.iter().map(|it| Scene::of(&it.query(), Placement::Page));
        let scenes: Vec<Scene> = scenes.filter(|it| !it.run.is_client_view).collect();
        for width in [288.0, 358.0, 592.0, 1_080.0] {
            let axes: Vec<_> =
                scenes.iter().map(|it| it.shared_axis(&chapter.runs(), width)).collect();
            for (scene, axis) in scenes.iter().zip(&axes) {
                assert_eq!(*axis, axes[0], "{}", chapter.id);
                let options = SceneOptions { has_handles: true, ..SceneOptions::new(width, axis) };
                assert_eq!(
                    find_layout_defect(&scene.diagram(options), true),
                    None,
                    "{}, {width} px",
                    chapter.id
                );
            }
        }
    }
}

#[test]
fn animation_starts_at_first_difference_from_previous_run() {
    let story = |query| Story::new(&run_query(query).analyzed());
    for (before, query, expected) in [
        ("", "storage=fencing", "token 33"),
        ("service=redlock", "service=redlock&storage=conditional", "eject"),
        ("scenario=overrun", "scenario=custom&faults=pause:A:work~4:8&client-a=works", "A reads"),
    ] {
        let (before, story) = (story(before), story(query));
        let caption = &story.keyframes[story.first_new_keyframe(&before)].caption;
        assert!(caption.contains(expected), "{query}: {caption}");
    }
}

#[test]
fn essential_labels_appear_in_every_layout() {
    for (width, layout) in
        [(1_080.0, Layout::Wide), (358.0, Layout::Phone), (480.0, Layout::Sidebar)]
    {
        for (query, expected) in [
            ("pause=1", "lease"),
            ("scenario=check-pause", "still valid"),
            ("scenario=overrun", "renewed"),
            ("scenario=crash", "5\u{a0}s lease"),
            ("service=redlock&scenario=clock-jump", "A’s key"),
            ("service=kubernetes&workload=leader&lease=15&pause=30", "both"),
        ] {
            let labels = labels(query, width, layout);
            assert!(
                labels.iter().any(|it| it.contains(expected)),
                "{query}, {layout:?}: {labels:?}"
            );
        }
    }
    let ticks = labels(
        "service=redis&workload=cron&scenario=crash&lease=24h&every=10m",
        1_080.0,
        Layout::Wide,
    );
    assert!(ticks.iter().all(|it| !it.contains(" h ") || !it.ends_with(" s")), "{ticks:?}");
}

#[test]
fn reads_are_labeled_and_tokens_appear_only_if_storage_checks_them() {
    for (width, layout) in
        [(1_080.0, Layout::Wide), (358.0, Layout::Phone), (480.0, Layout::Sidebar)]
    {
        for (query, expected, times) in [
            ("", "A reads: empty", 1),
            ("", "33", 0),
            ("storage=conditional", "A reads v0", 1),
            ("storage=fencing&pause=3", "B reads: A’s line", 1),
            ("storage=fencing&pause=5.2", "B reads: empty", 1),
            ("storage=fencing&pause=5.2", "B never read", 1),
            ("storage=fencing", "is lost", 0),
            ("service=redlock&scenario=clock-jump", "redis 5", 1),
        ] {
            let labels = labels(query, width, layout);
            let found = labels.iter().filter(|it| it.contains(expected)).count();
            assert_eq!(found, times, "{query}, {layout:?}: {expected} in {labels:?}");
        }
        let redlock = labels("service=redlock&scenario=clock-jump", width, layout);
        let is_partition = |it: &&String| ["A partitioned", "A isolated"].contains(&it.as_str());
        assert_eq!(redlock.iter().filter(is_partition).count(), 2, "{layout:?}: {redlock:?}");
        let fenced = labels("storage=fencing&fence-reads=on&pause=5.2", width, layout);
        assert_eq!(fenced.iter().filter(|it| *it == "34").count(), 2, "{layout:?}");
    }
}

#[test]
fn read_shows_data_stored_when_it_was_served() {
    for params in sample(any_setups()).take(sweep::input_count(1_000)) {
        let run = Run::of(&params.resolve());
        // With zero latency, reads and writes can happen at the same instant, so skip those runs.
        for read in run.reads.iter().filter(|_| !params.latency.is_zero()) {
            let stored = run.accepted_writes.iter().rfind(|write| write.at <= read.served_at);
            assert_eq!(
                stored.map(|it| it.authors.clone()).unwrap_or_default(),
                read.authors,
                "{}",
                query_string(&params)
            );
        }
    }
}

#[test]
fn animation_before_quiz_does_not_reveal_hidden_events() {
    for params in sample(any_setups()).take(sweep::input_count(300)) {
        let run = Run::of(&params.resolve());
        let (story, axis) = (Story::new(&run), axis(&[&run], 900.0, Layout::Wide));
        for &subject in QuizSubject::ALL {
            let from = Question::new(&run, Quiz { subject, at: None }).puzzle.hidden_from;
            let last =
                story.playhead_at((story.ms_before_reveal(from, &axis) - 0.01).max(0.0), &axis);
            let mut visible = story.keyframes.iter().filter(|keyframe| keyframe.at <= from);
            let is_known = visible.any(|it| {
                it.caption == last.caption || it.in_flight_caption.as_ref() == Some(&last.caption)
            });
            assert!(is_known, "{}: {}", query_string(&params), last.caption);
        }
    }
}
