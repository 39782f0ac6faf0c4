//! Tests of the lesson and of what its diagrams show.

use locksim_analysis::Run;
use locksim_analysis::failure_map::{DataOutcome, FailureMap};
use locksim_analysis::quiz::{Answer, QuizQuestion};
use locksim_model::{ClientId, Duration};
use locksim_params::{Query, Quiz, QuizSubject, Resolved, ThemeChoice};
use locksim_test_support::{any_setups, query_string, run_query, sample, sweep};
use locksim_view::course::{Activity, Control, LessonPosition, LessonQuery};
use locksim_view::diagram::map::Defense;
use locksim_view::diagram::{
    DrawOptions, HandleKind, Layout, Placement, Question, Scene, SceneOptions, Shape, Story, axis,
    draw,
};
use locksim_view::text::map::legend;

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

fn activity(id: &str) -> &'static Activity {
    let mut steps = LessonPosition::all().map(LessonPosition::step);
    &steps.find(|step| step.id == id).expect("the step exists").activity
}

/// Returns every run that the control of an activity can reach.
fn reachable_runs(activity: &Activity) -> Vec<Resolved> {
    let Activity::Experiment { control, start, goal } = activity else {
        return Vec::from_iter(activity.conclusion().map(|example| *example.query().run()));
    };
    let start = *start.query().run();
    match control {
        Control::Switch(_) => vec![start, *goal.query().run()],
        Control::PauseSlider(range) => (0..)
            .map(|steps| *range.start() + Control::SLIDER_STEP * steps)
            .take_while(|pause| range.contains(pause))
            .map(|pause| start.edit(|params| params.pause = pause))
            .collect(),
        Control::Strip(site) => {
            let map = FailureMap::of(start.setup());
            let stops = map.strip(*site).expect("the map has the strip").stops();
            stops.map(|stop| start.with_only_fault(*stop)).collect()
        }
        Control::Map { .. } => Defense::ALL.iter().fold(vec![start], |runs, defense| {
            let toggled =
                |run| defense.toggled(&run, start.params().lease).expect("it is available");
            runs.into_iter().flat_map(|run| [run, toggled(run)]).collect()
        }),
    }
}

#[test]
fn next_counts_through_20_steps_to_summary_and_back_undoes_it() {
    let path: Vec<_> =
        std::iter::successors(Some(LessonPosition::default()), |at| at.next()).collect();
    assert!(path.iter().map(|position| position.number()).eq(1..=20));
    assert!(path.array_windows().all(|[one, next]| next.previous() == Some(*one)));
    assert!(matches!(path[19].step().activity, Activity::Summary));
    let side: Vec<_> = LessonPosition::all().skip(20).collect();
    assert_eq!(
        [side[0].previous(), side[0].next(), side[1].next()],
        [path[19], side[1], path[19]].map(Some)
    );
}

#[test]
fn url_names_step_and_unknown_step_is_reported() {
    for position in LessonPosition::all() {
        let query = LessonQuery { position, theme: ThemeChoice::Dark, present: true };
        assert_eq!(LessonQuery::parse(&query.print()), (query, vec![]));
    }
    let (query, messages) = LessonQuery::parse("?step=nine");
    assert_eq!(query.print(), "step=lock");
    assert!(messages[0].starts_with("Invalid value for step: nine. Expected one of lock, crash,"));
}

#[test]
fn examples_are_canonical_and_have_verdicts_that_their_text_describes() {
    let describe = |position: LessonPosition| {
        let activity = &position.step().activity;
        let start =
            if let Activity::Experiment { start, .. } = activity { Some(start) } else { None };
        let titles = start.into_iter().chain(activity.conclusion()).map(|example| {
            let (query, notices) = Query::parse(example.query_string);
            assert_eq!((query.print().as_str(), notices), (example.query_string, vec![]));
            let scene = Scene::of(&query, Placement::Lesson);
            assert_eq!(activity.takeaway(&scene.run), Some(example.takeaway));
            format!(" {}", scene.verdict.title.replace('\u{a0}', " "))
        });
        format!("{}:{}", position.step().id, titles.collect::<String>())
    };
    let expected = [
        "lock: Nothing is lost.",
        "crash: Client B never acquires the lock.",
        "lease: Client B never acquires the lock. Nothing is lost.",
        "pause: Nothing is lost. B’s write is lost.",
        "renewal: B’s write is lost. Nothing is lost.",
        "missed-renewal: A’s write is lost.",
        "check: B’s write is lost.",
        "delay: B’s write is lost.",
        "fencing: B’s write is lost. B’s write is safe.",
        "gap: A’s write is lost.",
        "read-tokens: A’s write is lost. A’s and B’s writes are safe.",
        "compare-and-set: A’s write is lost. A’s and B’s writes are safe.",
        "strip: B’s write is safe. A’s write is lost.",
        "map: B’s write is lost. B’s write is safe.",
        "redis-failover: A’s write is lost.",
        "etcd-failover: Nothing is lost.",
        "redlock: Nothing is lost. A’s write is lost.",
        "job: The email is sent twice.",
        "idempotency: The email is sent twice. Each email arrives once.",
        "summary:",
        "leader: Client A steps down while healthy. Client A remains leader.",
        "failover-time: No leader for 13.5 s.",
    ];
    assert_eq!(LessonPosition::all().map(describe).collect::<Vec<_>>(), expected);
}

#[test]
fn questions_have_varied_answers_and_come_before_any_write() {
    let answers = LessonPosition::all().filter_map(|position| {
        let Activity::Prediction(quiz, example) = &position.step().activity else { return None };
        let run = Run::of(example.query().run());
        let question = QuizQuestion::new(&run, *quiz);
        assert!(run.accepted_writes.iter().all(|write| write.at > question.now));
        Some(question.correct_answer)
    });
    let [a, b] = [ClientId::A, ClientId::B].map(Answer::Client);
    let expected = [Answer::Nobody, Answer::Yes, a, b, Answer::No, Answer::Repeatedly];
    assert_eq!(answers.collect::<Vec<_>>(), expected);
}

#[test]
fn takeaways_of_slider_and_strip_hold_for_every_pause() {
    for id in ["pause", "strip"] {
        for run in reachable_runs(activity(id)).iter().map(Run::of) {
            let writers: Vec<_> =
                run.accepted_writes.iter().map(|accepted| accepted.write.client).collect();
            let both_read_empty_file = run.reads.iter().all(|read| read.authors.is_empty());
            let (is_a_first, link) = (writers == [ClientId::A, ClientId::B], run.resolved.print());
            if activity(id).is_short_of_goal(&run) {
                let is_a_rejected = id == "strip" && writers == [ClientId::B];
                assert!(is_a_first && !both_read_empty_file || is_a_rejected, "{link}");
            } else {
                assert!(run.accepted_writes.iter().any(|write| write.is_late), "{link}");
                assert!(both_read_empty_file && (is_a_first || id == "pause"), "{link}");
            }
        }
    }
}

#[test]
fn puzzle_is_solved_exactly_if_one_defense_removes_all_red() {
    let puzzle = activity("map");
    for run in reachable_runs(puzzle) {
        let has_red = legend(&FailureMap::of(run.setup())).contains(&DataOutcome::Lost);
        let defenses =
            Defense::ALL.iter().filter(|defense| defense.is_on(&run, Duration::from_secs(5)));
        let expected = match (has_red, defenses.count()) {
            (true, _) => "still has red",
            (false, 1) => "Solved",
            (false, _) => "fewer defenses",
        };
        let takeaway = puzzle.takeaway(&Run::of(&run)).expect("the run has a takeaway");
        assert!(takeaway.contains(expected), "{}: {takeaway}", run.print());
    }
}

#[test]
fn map_agrees_that_pause_of_8_s_defeats_renewed_10_s_lease() {
    let runs = reachable_runs(activity("map"));
    let is_on = |run, defense: Defense| defense.is_on(run, Duration::from_secs(5));
    let renewed =
        runs.iter().find(|run| is_on(run, Defense::LongerLease) && is_on(run, Defense::Renewal));
    let map = FailureMap::of(renewed.expect("both defenses can be on").setup());
    let mut bands =
        map.strips.iter().map(|strip| &strip.bands[strip.band_index(Duration::from_secs(8))]);
    assert!(bands.any(|band| band.outcome == DataOutcome::Lost));
}

#[test]
fn remarks_about_other_runs_are_true() {
    for (service, has_tokens) in [
        ("etcd", true),
        ("zookeeper", true),
        ("consul", true),
        ("chubby", true),
        ("redis", false),
        ("redlock", false),
    ] {
        let run = run_query(&format!("service={service}")).resolved;
        assert_eq!(run.setup().profile().has_tokens, has_tokens, "{service}");
    }
    for (query, is_failure) in [
        ("service=redlock&scenario=clock-jump&storage=conditional", false),
        ("workload=cron&scenario=late&storage=fencing&lease=30&pause=2", true),
    ] {
        assert_eq!(Scene::new(run_query(query).resolved).verdict.is_failure, is_failure, "{query}");
    }
}

#[test]
fn reachable_diagrams_have_no_layout_defects() {
    for position in LessonPosition::all() {
        let activity = &position.step().activity;
        let runs = reachable_runs(activity);
        let has_slider =
            matches!(activity, Activity::Experiment { control: Control::PauseSlider(_), .. });
        let longest = runs.last().filter(|_| has_slider).map(Run::of);
        for scene in runs.into_iter().map(Scene::new) {
            assert!(longest.iter().all(|longest| scene.should_keep_scale_of(longest)));
            for width in [288.0, 358.0, 592.0, 1_080.0] {
                let axis = scene.shared_axis(longest.as_ref(), width);
                let defect =
                    find_layout_defect(&scene.diagram(SceneOptions::new(width, &axis)), true);
                assert_eq!(defect, None, "{}, {width} px", scene.run.resolved.print());
            }
        }
    }
}

#[test]
fn expiry_lag_and_missed_renewal_are_labeled() {
    let missed = activity("missed-renewal").conclusion().expect("the step has a run").query_string;
    for (width, layout) in [(1_080.0, Layout::Wide), (358.0, Layout::Phone)] {
        for (query, expected) in [("", "expired"), (missed, "missed renewal")] {
            let labels = labels(query, width, layout);
            assert!(labels.iter().any(|label| label.contains(expected)), "{layout:?}: {labels:?}");
        }
    }
}

#[test]
fn offered_durations_have_handles_for_short_pauses_jobs_and_leaders() {
    for (query, kind) in [
        ("pause=3", HandleKind::Lease),
        ("service=redlock&pause=3", HandleKind::Lease),
        ("workload=cron&scenario=late", HandleKind::Lease),
        ("pause=3&lease=1h", HandleKind::Lease),
        ("workload=leader&scenario=crash", HandleKind::Lease),
        ("workload=leader&scenario=outage", HandleKind::Pause),
        ("workload=cron&scenario=late&lease=30&pause=2", HandleKind::Pause),
    ] {
        let scene = Scene::of(&Query::parse(query).0, Placement::Embedded);
        let positions = scene.marked_diagram(&[kind], 336.0).handle_positions;
        assert!(positions.iter().map(|position| position.handle.kind).eq([kind]), "{query}");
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
        let is_partition =
            |it: &&String| ["A cannot reach it", "A isolated"].contains(&it.as_str());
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
