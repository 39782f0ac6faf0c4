//! Tests of the live pause: its pace, what it gives away, and the run that follows it.

use std::fmt::Write as _;

use locksim_analysis::Run;
use locksim_analysis::snapshot::Snapshot;
use locksim_model::{Duration, Event, EventKind, Outcome, ServiceKind, Time, WorkloadKind};
use locksim_params::{Keyword as _, Params, Resolved, Scenario};
use locksim_test_support::{mixed_setups, resolve_query, sample, sweep};
use locksim_view::diagram::live::{LiveRun, can_pause, invites_longer_pause};
use locksim_view::diagram::{DrawOptions, Layout, Placement, Shape, axis, draw, reading_ms};

use crate::support::{live_pause, story_of};

/// The run of a stand-in, with its pace.
struct Paused {
    run: Run,
    live: LiveRun,
}

impl Paused {
    fn new(run: &Resolved) -> Paused {
        let (run, live) = live_pause(run);
        Paused { run, live }
    }

    fn of(query: &str) -> Paused {
        Paused::new(&resolve_query(query))
    }

    /// Returns the run that follows a press, as its URL reproduces it.
    fn resumed(&self, ms: f64) -> Run {
        let run = self.run.resolved.edit(|params| params.pause = self.live.pause_at(ms));
        assert_eq!(resolve_query(&run.print()).setup(), run.setup());
        Run::of(&run)
    }

    /// Returns the first and last playback time, one of an event, and one that varies with the run.
    fn presses(&self) -> [f64; 4] {
        let hash: u32 = self.run.resolved.print().bytes().map(u32::from).sum();
        let between = self.live.duration_ms * f64::from(hash % 97) / 97.0;
        [0.0, self.last_event_ms(between), between, self.live.duration_ms]
    }

    /// Returns the playback time of the latest event up to `ms`.
    fn last_event_ms(&self, ms: f64) -> f64 {
        let mut clock = self.live.clock(0.0);
        while clock.position_ms(false) < ms.min(self.live.duration_ms) {
            clock.tick(ms - clock.position_ms(false));
        }
        clock.position_ms(true)
    }

    fn frames(&self) -> impl Iterator<Item = f64> {
        let all = (0..).map(|frame| f64::from(frame) * 10.0);
        all.take_while(|ms| *ms < self.live.duration_ms + 10.0)
    }
}

fn random_pauses() -> impl Iterator<Item = Paused> {
    let scenarios = [Scenario::Pause, Scenario::Pause, Scenario::CheckPause].into_iter().cycle();
    let random = sample(mixed_setups()).zip(scenarios).filter_map(|(params, scenario)| {
        Params { scenario, workload: WorkloadKind::Update, ..params }.try_resolve()
    });
    let listed = [
        "",
        "pause=0",
        "service=redis&lease=15m",
        "lease=10m",
        "latency=0",
        "service=consul&renew=work&check=on&hold=2.25&starts=1.5",
        "service=postgres&renew=off&check=on&jitter=174&seed=4179160089&pool=transaction",
        "service=redlock&storage=conditional&renew=off&retry-work=on&work=1.133566&clients=5&jitter=43.004&seed=3913694138&retry=60000",
        "service=kubernetes&abort=on&clients=5&jitter=808.757&seed=2308268082",
        "service=kubernetes&lease=2.75&deadline=3.1&starts=0.475&worst-backoff=on",
        "service=redlock&storage=value&fence-reads=on&renew=work&work=0&clients=5&jitter=5000&seed=2035750069&nodes=3",
        "service=redis&lease=none&retry-work=on&worst-backoff=on&tries=12",
        "service=shedlock&scenario=check-pause&storage=conditional&check=on&retry-work=on&work=0.331126&clients=4&seed=982426712&db-time=on&retry=60000",
        "service=shedlock&storage=transaction&renew=off&work=0&latency=1802.25&jitter=3716&seed=2759693801&db-time=on",
        "service=chubby&renew=off&check=on&abort=on&retry-work=on&work=5.251&clients=4&latency=152&seed=4266563952&lock-delay=4&sequencer=checked",
    ];
    (listed.map(resolve_query).into_iter())
        .chain(random.filter(|run| can_pause(&Run::of(run))).take(sweep::input_count(1_500)))
        .map(|run| Paused::new(&run))
}

/// Returns the events up to `at`, without the durations of faults and the polls that can be skipped.
pub fn history(run: &Run, at: Time) -> Vec<Event> {
    let mut requesters = Vec::new();
    let comparable = |event: &Event| match event.kind {
        EventKind::LockRequested if requesters.contains(&event.actor) => None,
        EventKind::LockRequested => {
            requesters.push(event.actor);
            Some(*event)
        }
        EventKind::Paused { .. } => {
            Some(Event { kind: EventKind::Paused { duration: Duration::ZERO }, ..*event })
        }
        EventKind::Partitioned { server, .. } => {
            Some(Event { kind: EventKind::Partitioned { server, duration: None }, ..*event })
        }
        EventKind::PollingSkipped { .. } | EventKind::AcquireFailed { .. } => None,
        _ => Some(*event),
    };
    run.trace.events.iter().take_while(|event| event.at <= at).filter_map(comparable).collect()
}

#[test]
fn run_after_the_press_has_the_snapshots_and_events_of_the_stand_in_up_to_it() {
    for paused in random_pauses() {
        for ms in paused.presses() {
            let (resumed, now) = (paused.resumed(ms), paused.live.time_at(ms));
            let (link, events) = (resumed.resolved.print(), history(&resumed, now));
            assert_eq!(events, history(&paused.run, now), "{link}");
            let earlier = events.iter().step_by(events.len() / 30 + 1).map(|event| event.at);
            for at in earlier.chain([now]) {
                assert_eq!(
                    Snapshot::of(&resumed, at),
                    Snapshot::of(&paused.run, at),
                    "{link} at {at}"
                );
            }
        }
    }
}

#[test]
fn no_caption_or_label_depends_on_the_duration_of_the_stand_in() {
    for paused in random_pauses() {
        let link = paused.run.resolved.print();
        let longer = paused.run.resolved.edit(|params| params.pause += Duration::from_secs(7));
        let longer = Run::of(&longer);
        let width = axis(&[&paused.run], 900.0, Layout::Wide).width();
        let axis = paused.live.horizon.axis(&paused.run, width);
        for ms in paused.presses() {
            let playhead = paused.live.playhead_at(ms);
            assert!(!playhead.caption.contains("pauses for"), "{link}");
            let defaults = DrawOptions::new(900.0, Layout::Wide);
            let options = DrawOptions {
                axis: Some(&axis),
                playhead: Some(&playhead),
                has_speech_bubbles: false,
                ..defaults
            };
            let [shown, other] = [&paused.run, &longer].map(|run| draw(run, &options));
            assert_eq!(labels(shown.shapes), labels(other.shapes), "{link} at {ms}");
            assert_eq!(shown.height, draw(&paused.resumed(ms), &options).height, "{link} at {ms}");
        }
    }
}

pub fn labels(shapes: Vec<Shape>) -> Vec<String> {
    let content = |shape| if let Shape::Text(text) = shape { Some(text.content) } else { None };
    shapes.into_iter().filter_map(content).collect()
}

#[test]
fn lease_is_not_drawn_as_expired_while_its_holder_can_still_keep_it() {
    let paused = Paused::of("service=consul&lease=10");
    let is_overdue = |ms: &f64| paused.live.pause_at(*ms) > Duration::from_secs(14);
    let ms = paused.frames().find(is_overdue).expect("the clock gets there");
    let (resumed, playhead) = (paused.resumed(ms), paused.live.playhead_at(ms));
    assert!(resumed.first_attempts[0].lock_lost_at.is_none());
    let axis =
        paused.live.horizon.axis(&paused.run, axis(&[&resumed], 900.0, Layout::Wide).width());
    let defaults = DrawOptions::new(900.0, Layout::Wide);
    let options = DrawOptions { axis: Some(&axis), playhead: Some(&playhead), ..defaults };
    let bars = |run| {
        let mut diagram = draw(run, &options);
        let bottom = diagram.lanes.lock.bottom();
        diagram.shapes.retain(
            |shape| matches!(shape, Shape::Polygon { corners, .. } if corners[0].y <= bottom),
        );
        diagram.shapes
    };
    assert_eq!(bars(&paused.run), bars(&resumed));
}

#[test]
fn clock_never_goes_back_or_stalls() {
    for paused in random_pauses() {
        let (live, link) = (&paused.live, paused.run.resolved.print());
        assert!(paused.frames().map(|ms| live.time_at(ms)).is_sorted(), "{link}");
        assert!(live.pause_at(f64::MAX) <= paused.run.params().pause, "{link}");
        let is_stalled =
            |ms: f64| ms - paused.last_event_ms(ms) > reading_ms(&live.playhead_at(ms).caption);
        assert!(!paused.frames().step_by(10).any(is_stalled), "{link}");
    }
}

/// Asks the model about pauses that the clock has not tried. If another client is still trying when
/// the clock stops, the caption says that it has not finished, and claims no outcome.
#[test]
fn clock_stops_at_a_lost_update_or_where_a_longer_pause_changes_nothing() {
    let (mut count, mut unfinished) = (0, 0);
    for Paused { run, live } in random_pauses() {
        let outcome = |pause| Outcome::of(run.resolved.edit(|params| params.pause = pause).setup());
        // Behind a pool, chance decides who else gets to write.
        let is_pooled = run.setup().profile().is_pooled();
        let writes = |outcome: &Outcome| {
            (outcome.lost_updates, outcome.rejected > 0, (!is_pooled).then_some(outcome.accepted))
        };
        let (stop, whole) = (live.pause_at(f64::MAX), run.params().pause);
        let at_stop = outcome(stop);
        let says_so = live.playhead_at(f64::MAX).caption.contains("has not finished");
        (count, unfinished) = (count + 1, unfinished + usize::from(says_so));
        if at_stop.lost_updates == 0 && !says_so {
            for longer in [(stop + whole) / 2, whole, whole * 2] {
                assert_eq!(
                    writes(&outcome(longer)),
                    writes(&at_stop),
                    "{} after {longer}",
                    run.resolved.print()
                );
            }
        }
    }
    assert!(unfinished * 10 < count, "{unfinished} of {count} clocks stop early");
}

#[test]
fn lease_drains_while_two_captions_are_read_whatever_its_duration() {
    for &service in ServiceKind::ALL {
        for lease in ["2", "30", "10m"] {
            let query = format!("service={}&lease={lease}", service.keyword());
            let paused = Paused::of(&query);
            let has_expired =
                |ms: &f64| paused.live.playhead_at(*ms).caption.contains("lease expires");
            let expiry = paused.frames().find(has_expired);
            let read = |ms| reading_ms(&paused.live.playhead_at(ms).caption);
            let is_on_time = expiry.is_some_and(|ms| ms == read(0.0) + read(ms - 10.0));
            assert_eq!(is_on_time, paused.run.setup().profile().expires(), "{query}: {expiry:?}");
        }
    }
}

#[test]
fn reader_who_waits_sees_the_loss_within_22_seconds_and_on_the_same_axis() {
    let paused = Paused::of("");
    let run = paused.resumed(f64::MAX);
    let story = story_of(&run);
    let axis = paused.live.horizon.axis(&paused.run, 500.0);
    assert!(run.last_lost_update().is_some() && run.end < axis.end());
    let resumed_at = run.scenario_pause().expect("the run has a pause").to;
    let [resume, loss] = [story.first_from(resumed_at), story.before_decisive_write() + 1]
        .map(|index| story.keyframes[index].caption_ms());
    assert!(paused.live.duration_ms + loss - resume < 22_000.0);
}

#[test]
fn longer_pause_is_invited_only_if_it_changes_an_outcome_without_a_loss() {
    for (query, expected) in [
        ("pause=3", true),
        ("pause=5.3", false),
        ("pause=6", false),
        ("storage=fencing&pause=3", true),
        ("storage=fencing&pause=5.3", false),
        ("storage=fencing&pause=6", false),
        ("service=postgres&pause=1", false),
        ("pause-at=unlock&pause=1", false),
    ] {
        let run = Run::of(&resolve_query(query));
        let is_invited = invites_longer_pause(&run, &Paused::of(query).run, Placement::Embedded);
        assert_eq!(is_invited, expected, "{query}");
    }
}

#[test]
fn first_page_also_invites_a_longer_pause_if_unchecked_storage_loses_the_write_of_a() {
    for (query, expected) in [
        ("pause=3", true),
        ("pause=5.3", true),
        ("pause=6", false),
        ("storage=fencing&pause=5.3", false),
    ] {
        let run = Run::of(&resolve_query(query));
        let is_invited = invites_longer_pause(&run, &Paused::of(query).run, Placement::Page);
        assert_eq!(is_invited, expected, "{query}");
    }
}

#[test]
fn only_a_single_update_that_reaches_its_pause_can_be_paused() {
    for (query, expected) in [
        ("pause=0", true),
        ("scenario=check-pause&clients=5", true),
        ("pause-at=100", false),
        ("scenario=check-pause&renew=off&work=9", false),
        ("scenario=crash", false),
        ("scenario=custom&faults=pause:A:1:8", false),
        ("workload=leader", false),
    ] {
        assert_eq!(can_pause(&Run::of(&resolve_query(query))), expected, "{query}");
    }
}

#[test]
fn captions_match_snapshot() {
    let services = ServiceKind::ALL.iter().map(|service| format!("service={}", service.keyword()));
    let others = [
        "storage=fencing&fence-reads=on",
        "scenario=check-pause&clients=3",
        "library=node-redlock",
        "service=redis&lease=none",
        "service=redis&lease=48h",
        "pause-at=0",
        "pause-at=unlock",
        "latency=0",
    ];
    let mut text = String::new();
    for query in services.chain(others.map(String::from)) {
        let (paused, mut last) = (Paused::of(&query), String::new());
        writeln!(text, "{query}").expect("a string accepts text");
        for ms in paused.frames() {
            let (caption, pause) = (paused.live.playhead_at(ms).caption, paused.live.pause_at(ms));
            if caption != last {
                writeln!(text, "{ms:>7} ms, pause={pause}: {caption}")
                    .expect("a string accepts text");
            }
            last = caption;
        }
    }
    insta::assert_snapshot!(text);
}
