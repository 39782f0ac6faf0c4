//! The lesson, and what its pictures explain.

use locksim_analysis::Run;
use locksim_params::{Query, Quiz, QuizSubject};
use locksim_test_support::{any_setups, query_string, run_query, sample, sweep};
use locksim_view::course::{CHAPTERS, Chapter, LessonPosition, NUMBERED_CHAPTERS};
use locksim_view::diagram::{
    DrawOptions, Layout, Placement, Question, Scene, SceneOptions, Shape, Story, axis, draw,
};

use crate::support::Analyze as _;
use crate::support::layout::flaw;

fn words(link: &str, width: f64, form: Layout) -> Vec<String> {
    let shapes = draw(&Run::of(&run_query(link).resolved), &DrawOptions::new(width, form)).shapes;
    shapes
        .into_iter()
        .filter_map(|it| if let Shape::Text(it) = it { Some(it.content) } else { None })
        .collect()
}

/// The stops to which the next button leads from one, until the summary.
fn trail(first: LessonPosition) -> Vec<LessonPosition> {
    std::iter::successors(Some(first), |it| it.next()).collect()
}

#[test]
fn the_next_button_and_the_ways_on_reach_each_stop_once_and_the_way_back_undoes_a_step() {
    let starts = [LessonPosition::default()]
        .into_iter()
        .chain(LessonPosition::chapter_starts().skip(NUMBERED_CHAPTERS));
    let trails: Vec<Vec<LessonPosition>> = starts.map(trail).collect();
    assert_eq!(trails.concat(), LessonPosition::all().collect::<Vec<_>>());
    for pair in trails.iter().flat_map(|trail| trail.windows(2)) {
        assert_eq!(pair[1].previous(), Some(pair[0]));
    }
}

#[test]
fn each_stop_has_a_link_of_its_own_in_its_shortest_form() {
    for position in LessonPosition::all() {
        let (query, notices) = Query::parse(position.step().query_string);
        assert_eq!((query.print().as_str(), notices), (position.step().query_string, vec![]));
        assert_eq!(LessonPosition::of(&query), Some(position));
    }
}

#[test]
fn each_stop_ends_as_its_words_take_for_granted() {
    let ends = |chapter: &Chapter| {
        let titles =
            chapter.steps.iter().map(|it| Scene::of(&it.query(), Placement::Page).verdict.title);
        titles.collect::<Vec<String>>().join(" ").replace('\u{a0}', " ")
    };
    let wanted = [
        "B’s data is lost.",
        "B’s data is safe.",
        "B never gets the lock. Nothing is lost.",
        "For A, all went well. B’s data is lost.",
        "Nothing is lost. B’s data is lost.",
        "A’s data is lost. A’s and B’s data is safe.",
        "B’s data is lost. B’s data is safe.",
        "A’s data is lost. Nothing is lost.",
        "Nothing is lost. Nothing is lost. A’s data is lost.",
        "The e-mail is sent twice. Each e-mail arrives once. Each e-mail arrives once.",
        "A gave up, though it was healthy. A stays the leader. No leader for 13.5 s.",
    ];
    assert_eq!(CHAPTERS.iter().map(ends).collect::<Vec<String>>(), wanted);
}

#[test]
fn the_runs_of_a_chapter_have_one_scale_and_no_flaw_on_it() {
    for chapter in CHAPTERS {
        let scenes = chapter.steps.iter().map(|it| Scene::of(&it.query(), Placement::Page));
        let scenes: Vec<Scene> = scenes.filter(|it| !it.run.is_client_view).collect();
        for width in [288.0, 358.0, 1_080.0] {
            let axes: Vec<_> =
                scenes.iter().map(|it| it.shared_axis(&chapter.runs(), width)).collect();
            for (scene, axis) in scenes.iter().zip(&axes) {
                assert_eq!(*axis, axes[0], "{}", chapter.id);
                let shown = SceneOptions { has_handles: true, ..SceneOptions::new(width, axis) };
                assert_eq!(flaw(&scene.diagram(shown), true), None, "{}, {width} px", chapter.id);
            }
        }
    }
}

#[test]
fn a_story_plays_from_where_it_differs_from_the_one_before() {
    let story = |link| Story::new(&run_query(link).analyzed());
    for (before, link, news) in [
        ("", "storage=fencing", "token 33"),
        ("service=redlock", "service=redlock&storage=conditional", "efuse"),
        ("scenario=overrun", "scenario=custom&faults=pause:A:work~4:8&client-a=works", "A reads"),
    ] {
        let (before, story) = (story(before), story(link));
        let caption = &story.keyframes[story.first_new_keyframe(&before)].caption;
        assert!(caption.contains(news), "{link}: {caption}");
    }
}

#[test]
fn a_picture_shows_the_lease_the_check_and_the_lock_in_every_form() {
    for (width, form) in [(1_080.0, Layout::Wide), (358.0, Layout::Phone), (480.0, Layout::Sidebar)]
    {
        for (link, wanted) in [
            ("pause=1", "lease"),
            ("scenario=check-pause", "still good"),
            ("scenario=overrun", "renewed"),
            ("scenario=crash", "lease of 5"),
            ("service=redlock&scenario=clock-jump", "A’s key"),
            ("service=kubernetes&workload=leader&lease=15&pause=30", "both"),
        ] {
            let words = words(link, width, form);
            assert!(words.iter().any(|it| it.contains(wanted)), "{link}, {form:?}: {words:?}");
        }
    }
    let ticks = words(
        "service=redis&workload=cron&scenario=crash&lease=24h&every=10m",
        1_080.0,
        Layout::Wide,
    );
    assert!(ticks.iter().all(|it| !it.contains(" h ") || !it.ends_with(" s")), "{ticks:?}");
}

#[test]
fn the_picture_says_what_each_client_read_and_shows_tokens_only_where_they_are_checked() {
    for (width, form) in [(1_080.0, Layout::Wide), (358.0, Layout::Phone), (480.0, Layout::Sidebar)]
    {
        for (link, wanted, times) in [
            ("", "A reads: empty", 1),
            ("", "33", 0),
            ("storage=conditional", "A reads v0", 1),
            ("storage=fencing&pause=3", "B reads: A’s line", 1),
            ("storage=fencing&pause=5.2", "B reads: empty", 1),
            ("storage=fencing&pause=5.2", "B never read", 1),
            ("storage=fencing", "is lost", 0),
            ("service=redlock&scenario=clock-jump", "redis 5", 1),
            ("service=redlock&scenario=clock-jump", "A c", 2),
        ] {
            let words = words(link, width, form);
            let found = words.iter().filter(|it| it.contains(wanted)).count();
            assert_eq!(found, times, "{link}, {form:?}: {wanted} in {words:?}");
        }
        let marked = words("storage=fencing&fence-reads=on&pause=5.2", width, form);
        assert_eq!(marked.iter().filter(|it| *it == "34").count(), 2, "{form:?}");
    }
}

#[test]
fn the_arrow_of_a_read_starts_at_the_data_that_it_found() {
    for params in sample(any_setups()).take(sweep::input_count(1_000)) {
        let run = Run::of(&params.resolve());
        // Without latency, reads and writes share an instant.
        for read in run.reads.iter().filter(|_| !params.latency.is_zero()) {
            let stored = run.accepted_writes.iter().rfind(|saved| saved.at <= read.served_at);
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
fn the_story_before_a_question_tells_nothing_of_what_is_hidden() {
    for params in sample(any_setups()).take(sweep::input_count(300)) {
        let run = Run::of(&params.resolve());
        let (story, axis) = (Story::new(&run), axis(&[&run], 900.0, Layout::Wide));
        for &subject in QuizSubject::ALL {
            let from = Question::new(&run, Quiz { subject, at: None }).puzzle.hidden_from;
            let last =
                story.playhead_at((story.ms_before_reveal(from, &axis) - 0.01).max(0.0), &axis);
            let mut told = story.keyframes.iter().filter(|beat| beat.at <= from);
            let is_known = told.any(|it| {
                it.caption == last.caption || it.in_flight_caption.as_ref() == Some(&last.caption)
            });
            assert!(is_known, "{}: {}", query_string(&params), last.caption);
        }
    }
}
