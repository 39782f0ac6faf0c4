//! Tests of the lesson and of what its diagrams show.

use locksim_analysis::Run;
use locksim_analysis::explanation::Tone;
use locksim_analysis::failure_map::{DataOutcome, FailureMap};
use locksim_analysis::quiz::{Answer, QuizQuestion};
use locksim_analysis::snapshot::{Belief, Snapshot};
use locksim_model::{ClientId, Duration, ServiceKind, Time};
use locksim_params::{Keyword as _, Query, Quiz, QuizSubject, Resolved, Scenario, ThemeChoice};
use locksim_test_support::{any_setups, query_string, run_query, sample, sweep};
use locksim_view::course::{
    Control, LessonActivity, LessonPosition, LessonQuery, grade_prediction,
};
use locksim_view::diagram::map::Defense;
use locksim_view::diagram::{
    DrawOptions, HandleKind, Layout, Placement, Question, Scene, SceneOptions, Shape, axis, draw,
};
use locksim_view::text::map::legend;

use crate::support::layout::find_layout_defect;
use crate::support::{Analyze as _, story_of, verdict_of};

fn labels(query: &str, width: f64, layout: Layout) -> Vec<String> {
    let shapes =
        draw(&Run::of(&run_query(query).resolved), &DrawOptions::new(width, layout)).shapes;
    shapes
        .into_iter()
        .filter_map(|it| if let Shape::Text(it) = it { Some(it.content) } else { None })
        .collect()
}

fn activity(id: &str) -> &'static LessonActivity {
    let mut steps = LessonPosition::all().map(LessonPosition::step);
    &steps.find(|step| step.id == id).expect("the step exists").activity
}

/// Returns every run that the control of an activity can reach.
fn reachable_runs(activity: &LessonActivity) -> Vec<Resolved> {
    let LessonActivity::Experiment { control, start, goal } = activity else {
        return Vec::from_iter(activity.conclusion().map(|example| *example.query().run()));
    };
    let start = *start.query().run();
    match control {
        Control::Switch(_) => vec![start, *goal.query().run()],
        Control::LivePause => {
            let (_, live) = crate::support::live_pause(&start);
            (1..)
                .map(|tenths| Duration::from_millis(100) * tenths)
                .take_while(|pause| *pause <= live.pause_at(live.duration_ms))
                .chain([goal.query().params.pause])
                .map(|pause| start.edit(|params| params.pause = pause))
                .collect()
        }
        Control::ToleranceSlider { range, .. } => (0..)
            .map(|steps| *range.start() + Control::SLIDER_STEP * steps)
            .take_while(|pause| range.contains(pause))
            .map(|pause| start.edit(|params| params.pause = pause))
            .collect(),
        Control::Choice(protections) => {
            let chosen = protections.iter().map(|protection| *protection.example.query().run());
            [start].into_iter().chain(chosen).collect()
        }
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

/// Returns the run that the button with `label` shows in the choice `id`.
fn chosen_run(id: &str, label: &str) -> Run {
    let LessonActivity::Experiment { control: Control::Choice(protections), .. } = activity(id)
    else {
        panic!("{id} is not a choice");
    };
    let protection = protections.iter().find(|protection| protection.label == label);
    Run::of(protection.expect("the button exists").example.query().run())
}

/// Returns the run with which the step `id` ends.
fn final_run(id: &str) -> Run {
    Run::of(activity(id).conclusion().expect("the step has a run").query().run())
}

fn writers(run: &Run) -> Vec<ClientId> {
    run.accepted_writes.iter().map(|accepted| accepted.write.client).collect()
}

fn rejected_writers(run: &Run) -> Vec<ClientId> {
    run.rejected_writes.iter().map(|rejected| rejected.write.client).collect()
}

/// Returns whether some pause or delay loses an update with the settings of `run`.
fn has_red(run: &Resolved) -> bool {
    legend(&FailureMap::of(run.setup())).contains(&DataOutcome::Lost)
}

#[test]
fn next_counts_through_22_steps_to_summary_and_back_undoes_it() {
    let path: Vec<_> =
        std::iter::successors(Some(LessonPosition::default()), |at| at.next()).collect();
    assert!(path.iter().map(|position| position.number()).eq(1..=22));
    assert!(path.array_windows().all(|[one, next]| next.previous() == Some(*one)));
    let summary = path[21];
    assert!(matches!(summary.step().activity, LessonActivity::Summary));
    let side: Vec<_> = LessonPosition::all().skip(22).collect();
    let [map, leader, failover_time] = side[..] else { panic!("{side:?}") };
    assert_eq!([map.previous(), map.next()], [Some(summary); 2]);
    assert_eq!(
        [leader.previous(), leader.next(), failover_time.next()],
        [summary, failover_time, summary].map(Some)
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
fn url_drops_foreign_keys_and_reports_typos_and_invalid_values() {
    let parse = |query| LessonQuery::parse(&LessonQuery::keys().drop_foreign(query));
    assert_eq!(parse("?fbclid=1&step=crash&t=x"), LessonQuery::parse("step=crash"));
    assert_eq!(LessonQuery::keys().drop_foreign("stop=1&setp=crash"), "setp=crash");
    assert_eq!(parse("setp=crash").1, ["Unknown key: setp. Did you mean step? Ignoring setp."]);
    assert!(parse("present=maybe").1[0].starts_with("Invalid value for present: maybe."));
}

#[test]
fn examples_are_canonical_and_have_verdicts_that_their_text_describes() {
    let describe = |position: LessonPosition| {
        let activity = &position.step().activity;
        let examples = match activity {
            LessonActivity::Experiment { control: Control::Choice(protections), start, .. } => {
                let chosen = protections.iter().map(|protection| &protection.example);
                [start].into_iter().chain(chosen).collect()
            }
            LessonActivity::Experiment { start, goal, .. } => vec![start, goal],
            _ => Vec::from_iter(activity.conclusion()),
        };
        let titles = examples.into_iter().map(|example| {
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
        "lease: Client B never acquires the lock. A’s update never happens, and B’s is safe.",
        "pause: Nothing is lost. B’s write is lost.",
        "renewal: B’s write is lost. Nothing is lost.",
        "missed-renewal: A’s write is lost. Nothing is lost.",
        "check: B’s write is lost.",
        "delay: B’s write is lost.",
        "fencing: B’s write is lost. B’s write is safe.",
        "gap: A’s write is lost.",
        "strip: B’s write is safe. A’s write is lost.",
        "read-tokens: A’s write is lost. A’s and B’s writes are safe.",
        "compare-and-set: B’s write is lost. A’s and B’s writes are safe.",
        "redis-failover: A’s write is lost.",
        "etcd-failover: Nothing is lost.",
        "redlock: Nothing is lost. A’s write is lost.",
        "job: The email is sent twice.",
        "idempotency: The email is sent twice. Each email arrives once.",
        "report: Each email arrives once. The email is sent twice. The job never runs again. \
         The email is sent twice.",
        "balance: Nothing is lost. A’s and B’s writes are safe. A’s write is lost. B’s write is lost.",
        "payment: Each email arrives once. The email is sent twice. Each email arrives once. \
         The email is sent twice.",
        "summary:",
        "map: B’s write is lost. B’s write is safe.",
        "leader: Client A steps down while healthy. Client A remains leader.",
        "failover-time: No leader for 13.5 s, but nothing is lost.",
    ];
    assert_eq!(LessonPosition::all().map(describe).collect::<Vec<_>>(), expected);
}

#[test]
fn questions_have_varied_answers_and_come_before_any_write() {
    let answers = LessonPosition::all().filter_map(|position| {
        let LessonActivity::Prediction(quiz, example) = &position.step().activity else {
            return None;
        };
        let run = Run::of(example.query().run());
        let question = QuizQuestion::new(&run, *quiz);
        assert!(run.accepted_writes.iter().all(|write| write.at > question.now));
        Some(question.correct_answer)
    });
    let [a, b] = [ClientId::A, ClientId::B].map(Answer::Client);
    let expected = [Answer::Nobody, a, b, Answer::No, Answer::Repeatedly];
    assert_eq!(answers.collect::<Vec<_>>(), expected);
}

#[test]
fn takeaways_of_live_pause_and_strip_hold_for_every_pause() {
    for id in ["pause", "strip"] {
        for run in reachable_runs(activity(id)).iter().map(Run::of) {
            let writers = writers(&run);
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
fn with_fencing_both_clients_believe_that_they_hold_the_lock() {
    let run = final_run("fencing");
    let clients = Snapshot::of(&run, run.reads[1].received_at).clients;
    let beliefs: Vec<_> = clients.iter().map(|client| client.belief).collect();
    assert_eq!(beliefs, [Some(Belief::WronglyHolds), Some(Belief::Holds)]);
}

#[test]
fn feedback_names_answer() {
    let LessonActivity::Prediction(quiz, _) = activity("job") else {
        panic!("the step has no question")
    };
    let question = QuizQuestion::new(&final_run("job"), *quiz);
    assert_eq!(
        [Answer::Once, Answer::Repeatedly].map(|answer| grade_prediction(&question, answer)),
        ["Your answer “Once” is incorrect.", "Your answer “More than once” is correct."]
    );
}

#[test]
fn renewed_lease_survives_exactly_the_pauses_up_to_goal() {
    let (step, longest) = (activity("missed-renewal"), final_run("missed-renewal").params().pause);
    let runs = reachable_runs(step);
    assert!(runs.iter().any(|run| run.params().pause == longest + Control::SLIDER_STEP));
    for run in runs.iter().map(Run::of) {
        let (pause, lease) = (run.params().pause, run.params().lease);
        let (attempt, interval) = (run.first_attempt(ClientId::A), run.setup().renewal_interval());
        let paused_at = attempt.pauses[0].from;
        let left = (run.tenures[0].span.from + lease).since(paused_at);
        assert!(run.reads[0].served_at < paused_at && paused_at.since(Time::ZERO) < interval);
        assert!((Duration::from_millis(6_650)..Duration::from_millis(6_750)).contains(&left));
        assert!(pause < lease);
        let keeps_lock = attempt.lock_lost_at.is_none();
        assert_eq!(keeps_lock, pause + interval <= lease, "{pause}");
        let expected = match (keeps_lock, pause == longest) {
            (true, true) => "That is nearly the limit",
            (true, false) => "also survives a longer pause",
            (false, _) => "Try a shorter pause",
        };
        let takeaway = step.takeaway(&run).expect("the run has a takeaway");
        assert!(takeaway.contains(expected), "{pause}: {takeaway}");
        assert_eq!(keeps_lock, pause <= longest, "{pause}");
    }
}

#[test]
fn compare_and_set_rejects_later_write_and_has_no_gap_with_any_lock() {
    let [a, b] = [ClientId::A, ClientId::B];
    for (id, [first, later]) in [("compare-and-set", [b, a]), ("balance", [a, b])] {
        let run = final_run(id);
        assert_eq!((writers(&run), rejected_writers(&run)), (vec![first, later], vec![later]));
        assert!(!has_red(&run.resolved), "{id}");
    }
    for service in ServiceKind::ALL {
        let query = format!("service={}&storage=conditional", service.keyword());
        assert!(!has_red(&run_query(&query).resolved), "{query}");
    }
}

#[test]
fn choices_start_without_fault_and_test_each_protection_with_one() {
    let goals = ["report", "balance", "payment"].map(|id| {
        let LessonActivity::Experiment { control: Control::Choice(protections), start, .. } =
            activity(id)
        else {
            panic!("{id} is not a choice");
        };
        let start = Run::of(start.query().run());
        assert!(start.setup().faults.is_empty() && activity(id).is_short_of_goal(&start));
        let labels = protections.iter().map(|protection| protection.label);
        let reaches_goal = |label: &&str| {
            let run = chosen_run(id, label);
            assert_ne!(run.params().scenario, Scenario::Normal, "{label}");
            !activity(id).is_short_of_goal(&run)
        };
        labels.filter(reaches_goal).collect::<Vec<_>>()
    });
    assert_eq!(goals, [["Redis with a lease"], ["Compare-and-set"], ["Idempotency key"]]);
}

#[test]
fn choices_are_answered_for_reasons_that_their_text_gives() {
    for (id, label, reasons) in [
        ("report", "etcd", &["The lock is free, and does not record"][..]),
        ("report", "Redis, no expiry", &["crashes", "The lock never expires"]),
        ("report", "Redis with a lease", &["The lock is free, and does not record"]),
        ("balance", "Check before writing", &["between that check and its write"]),
        ("payment", "Longer lease", &["The lock is free, and does not record"]),
        (
            "payment",
            "Idempotency key",
            &["The lock is free, and does not record", "drops B’s email"],
        ),
        ("payment", "Switch to etcd", &["The lock is free, and does not record"]),
    ] {
        let reason = verdict_of(&chosen_run(id, label)).reason();
        assert!(reasons.iter().all(|part| reason.contains(part)), "{id}, {label}: {reason}");
    }
    let fenced = chosen_run("balance", "Token on writes");
    assert_eq!(fenced.resolved, final_run("gap").resolved);
    assert!(!has_red(&fenced.resolved.edit(|params| params.fence_reads = true)));
    assert!(
        chosen_run("payment", "Longer lease").params().lease > final_run("payment").params().lease
    );
}

#[test]
fn idempotency_key_never_pays_twice() {
    for &scenario in Scenario::ALL {
        let run = Run::of(&final_run("payment").resolved.edit(|params| params.scenario = scenario));
        assert!(run.accepted_writes.iter().all(|write| !write.is_duplicate), "{scenario:?}");
    }
}

#[test]
fn puzzle_is_solved_exactly_if_one_defense_removes_all_red() {
    let puzzle = activity("map");
    for run in reachable_runs(puzzle) {
        let defenses =
            Defense::ALL.iter().filter(|defense| defense.is_on(&run, Duration::from_secs(5)));
        let expected = match (has_red(&run), defenses.count()) {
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
        assert_eq!(
            Scene::new(run_query(query).resolved).verdict.tone == Some(Tone::Failure),
            is_failure,
            "{query}"
        );
    }

    let long_job = "service=redis&workload=cron&scenario=normal&lease=30&work=70";
    let title = Scene::new(run_query(long_job).resolved).title();
    assert!(title.contains("jobs overlap"), "{title}");
}

#[test]
fn reachable_diagrams_have_no_layout_defects() {
    for position in LessonPosition::all() {
        let activity = &position.step().activity;
        let longest = activity.longest_slider_run().as_ref().map(Run::of);
        for scene in reachable_runs(activity).into_iter().map(Scene::new) {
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
    let missed = activity("missed-renewal").opening_query().expect("the step has a run").print();
    for (width, layout) in [(1_080.0, Layout::Wide), (358.0, Layout::Phone)] {
        for (query, expected) in [("", "expired"), (&missed, "missed renewal")] {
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
fn follow_up_repeats_only_the_last_caption_that_it_shares() {
    let story = |query| story_of(&run_query(query).analyzed());
    for (before, query, expected) in [
        ("", "storage=fencing", "token 33"),
        ("storage=fencing", "storage=fencing&retry-work=on", "A retries"),
        ("service=redlock", "service=redlock&storage=conditional", "eject"),
        ("scenario=overrun", "scenario=custom&faults=pause:A:work~4:8&client-a=works", "A reads"),
    ] {
        let (before, story) = (story(before), story(query));
        let caption = &story.keyframes[story.before_first_new(&before) + 1].caption;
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
    let tie = locksim_test_support::resolve_query(
        "scenario=revoke&lease=2.75&renew=off&work=3&latency=250&starts=1.75",
    );
    for params in sample(any_setups()).take(sweep::input_count(1_000)).chain([*tie.params()]) {
        let run = Run::of(&params.resolve());
        for read in &run.reads {
            // Storage may serve a read before or after the writes of the same instant.
            let writes = &run.accepted_writes;
            let before = writes.partition_point(|write| write.at < read.served_at);
            let until = writes.partition_point(|write| write.at <= read.served_at);
            let stored =
                |count: usize| writes[..count].last().map_or(&[][..], |write| &write.authors);
            assert!(
                (before..=until).any(|count| stored(count) == read.authors),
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
        let (story, axis) = (story_of(&run), axis(&[&run], 900.0, Layout::Wide));
        for &subject in QuizSubject::ALL {
            let from = Question::new(&run, Quiz { subject, at: None }).puzzle.hidden_from;
            let last = story.playhead_at(story.ms_before_reveal(from, &axis), &axis);
            assert!(last.now.at < from || last.is_intro, "{}", query_string(&params));
            let is_known = last.is_intro || story.keyframes[last.keyframe].at < from;
            assert!(is_known, "{}: {}", query_string(&params), last.caption);
        }
    }
}
