//! Tests of played runs: what an action keeps, what it hides, and the link that it makes.

use std::fmt::Write as _;

use locksim_analysis::Run;
use locksim_analysis::live::{
    Action, ActionError, Machine, OpenRun, actions, latest_opposite, with_new_fault,
};
use locksim_model::{
    ClientId, Duration, EventKind, FaultList, ServerId, ServiceKind, Start, Time, WorkloadKind,
};
use locksim_params::presets::{ChoiceTracker, UserChoice};
use locksim_params::{Keyword as _, Params, Resolved, Scenario};
use locksim_test_support::{resolve_query, sample, sweep};
use locksim_view::cards::{Cards, OptionalParts, has_cards};
use locksim_view::diagram::live::{LiveRun, Occasion};
use locksim_view::diagram::{
    DrawOptions, Layout, Placement, Scene, SceneOptions, SceneSpec, draw, reading_ms,
};
use locksim_view::text::actions::{action_error, action_label};
use proptest::prelude::*;
use proptest::sample::{Index, select};

use crate::live::{history, labels};

const A: Machine = Machine::Client(ClientId::A);
const B: Machine = Machine::Client(ClientId::B);

/// A played run at a position of its clock.
#[derive(Clone)]
pub struct Session {
    run: Run,
    pub live: LiveRun,
    ms: f64,
}

fn stand_in(open: &OpenRun) -> Run {
    let spec = SceneSpec::of(&Resolved::default().into()).with_stand_in(open);
    let quick = Scene::try_quick(spec, Placement::Page);
    quick.unwrap_or_else(|| Scene::from_spec(&spec, Placement::Page)).run
}

fn choose(choices: &[UserChoice]) -> Resolved {
    let mut tracker = ChoiceTracker::default();
    choices.iter().fold(Params::default(), |params, it| tracker.apply(&params, *it)).resolve()
}

impl Session {
    fn new(open: OpenRun, occasion: Occasion, before: Option<&Session>) -> Session {
        let run = stand_in(&open);
        let live = LiveRun::of_played(open, &run, occasion, before.map(|it| (&it.live, it.ms)));
        Session { ms: live.start_ms, run, live }
    }

    pub fn invited(query: &str) -> Session {
        let open = OpenRun::at_first_work(&Run::of(&resolve_query(query)));
        Session::new(open, Occasion::Invitation, None)
    }

    fn now(&self) -> Time {
        self.live.time_at(self.ms)
    }

    fn caption(&self) -> String {
        self.live.playhead_at(self.ms).caption.replace('\u{a0}', " ")
    }

    fn try_act(&self, action: Action) -> Result<Session, ActionError> {
        let open = action.apply(&self.run, Some(&self.live.open), self.now())?;
        Ok(Session::new(open, Occasion::Action(action), Some(self)))
    }

    fn find(&self, machine: Machine, label: &str) -> Action {
        let mut all = actions(machine, &self.run, self.now()).into_iter();
        all.find(|action| label_of(*action, &self.run).starts_with(label))
            .unwrap_or_else(|| panic!("{machine:?} has no “{label}”"))
    }

    fn press(&self, machine: Machine, label: &str) -> Session {
        self.try_act(self.find(machine, label)).expect("the run takes the action")
    }

    /// Lets the clock run until the caption contains `text`.
    fn until(&self, text: &str) -> Session {
        let mut session = self.clone();
        while !session.caption().contains(text) {
            assert!(session.ms < self.live.duration_ms, "no “{text}” in {:#?}", self.captions());
            session.ms = self.live.step(session.ms, 1);
        }
        session
    }

    fn at_end(&self) -> Session {
        Session { ms: self.live.duration_ms, ..self.clone() }
    }

    /// Returns the playback time of each caption from the current one on.
    fn caption_times(&self) -> Vec<f64> {
        let next = |ms: &f64| Some(self.live.step(*ms, 1)).filter(|next| next > ms);
        std::iter::successors(Some(self.ms), next).collect()
    }

    fn captions(&self) -> Vec<String> {
        self.caption_times().into_iter().map(|ms| self.live.playhead_at(ms).caption).collect()
    }

    fn link(&self) -> String {
        self.live.finished(&self.run).print()
    }
}

fn label_of(action: Action, run: &Run) -> String {
    let label = action_label(action, run.setup());
    format!("{} {}", label.title, label.subtitle)
}

fn machines(run: &Run) -> Vec<Machine> {
    let clients = run.setup().client_ids().map(Machine::Client);
    let servers = ServerId::separate(run.setup().servers()).map(Machine::Server);
    clients.chain([Machine::Service]).chain(servers).collect()
}

/// The random choices behind one action: how far the clock has run, the machine and the action. One in
/// four is the opposite of the latest fault, if there is one.
type Choice = (f64, Index, Index, u8);

fn pick(run: &Run, now: Time, (_, machine, action, kind): Choice) -> Action {
    let offered = actions(*machine.get(&machines(run)), run, now);
    match latest_opposite(run, now) {
        Some(opposite) if kind == 0 => opposite,
        Some(_) | None => *action.get(&offered),
    }
}

/// One action, with the run and the playhead before it.
struct Turn {
    earlier: Run,
    now: Time,
    before: Option<Session>,
    after: Session,
}

/// Returns random sequences of actions, which start in any scenario or in a run without faults.
fn random_turns() -> impl Iterator<Item = Turn> {
    let choice = (0.0..1.2, any::<Index>(), any::<Index>(), 0..4_u8);
    let inputs = (
        select(ServiceKind::ALL),
        select(WorkloadKind::ALL),
        proptest::option::of(any::<Index>()),
        2..=3_u8,
        proptest::collection::vec(choice, 1..7),
    );
    sample(inputs).take(sweep::input_count(1_500)).flat_map(|input| {
        let (service, workload, scenario, clients, choices) = input;
        let scenario = scenario.map_or(UserChoice::BreakThings, |index| {
            UserChoice::Scenario(*index.get(&Scenario::for_workload(workload)))
        });
        let start =
            choose(&[UserChoice::Service(service), UserChoice::Workload(workload), scenario]);
        let mut earlier = Run::of(&start.edit(|params| params.clients = clients));

        let mut before = None::<Session>;
        let mut turns = Vec::new();
        for choice in choices {
            let progress = f64::min(choice.0, 1.0);
            if let Some(Session { ms, live, .. }) = &mut before {
                // Now and then, the reader has stepped back.
                let from = if choice.3 == 1 { 0.0 } else { *ms };
                *ms = from + (live.duration_ms - from) * progress;
            }
            let scripted = Time::from_micros((earlier.end.as_micros() as f64 * progress) as u64);
            let now = before.as_ref().map_or(scripted, Session::now);
            let action = pick(&earlier, now, choice);
            let Ok(open) = action.apply(&earlier, before.as_ref().map(|it| &it.live.open), now)
            else {
                break;
            };
            let after = Session::new(open, Occasion::Action(action), before.as_ref());
            let earlier = std::mem::replace(&mut earlier, after.run.clone());
            turns.push(Turn { earlier, now, before: before.replace(after.clone()), after });
        }
        turns
    })
}

/// Asserts that two runs have the same events and cards up to `now`, or as far as both are simulated.
fn assert_same_past(one: &Run, other: &Run, now: Time, context: &str) {
    let now = now.min(one.trace.end).min(other.trace.end);
    let comparable = |run| {
        let events = history(run, now).into_iter();
        let timeless = |kind| match kind {
            EventKind::ServerDown { .. } => EventKind::ServerDown { downtime: None },
            kind => kind,
        };
        let events = events.filter(|event| event.at < now);
        events.map(|event| (event.at, event.actor, timeless(event.kind))).collect::<Vec<_>>()
    };
    let events = comparable(one);
    assert_eq!(events, comparable(other), "{context}");

    let is_running = |at: &Time| *at < one.end.min(other.end) && has_cards(one.setup());
    let times = events.iter().step_by(events.len() / 12 + 1).map(|event| event.0);
    for at in times.chain([now]).filter(is_running) {
        let [old, new] = [one, other].map(|run| Cards::at(run, at, OptionalParts::of(one)));
        assert_eq!(old, new, "{context} at {at}");
    }
}

#[test]
fn action_leaves_the_past_as_it_was() {
    for Turn { earlier, now, before, after } in random_turns() {
        let context = format!("{} at {now}", after.link());
        assert!(after.now() > now, "{context}");
        assert_same_past(&earlier, &after.run, now, &context);
        if let Some(before) = before {
            for ms in (0..=20).map(|step| before.ms * f64::from(step) / 20.0) {
                let [old, new] = [&before, &after].map(|it| it.live.playhead_at(ms).caption);
                assert_eq!(old, new, "{context}");
            }
        }
    }
}

/// The same run is simulated with faults that last longer, wherever they outlast the playhead.
#[test]
fn nothing_on_the_screen_tells_how_long_a_fault_lasts() {
    for Turn { after, .. } in random_turns() {
        let Session { run, live, .. } = &after;
        let stop = live.time_at(live.duration_ms);
        let outlasts = |fault: &locksim_model::Fault| {
            let mut effects = run.trace.causes.faults.iter();
            effects.any(|effect| effect.fault == *fault && effect.span.to > stop)
                && fault.extent.duration().is_some()
        };
        let extend = |_, fault: locksim_model::Fault| {
            let extra = if outlasts(&fault) { Duration::from_secs(7) } else { Duration::ZERO };
            Some(fault.with_amount(fault.extent.amount().unwrap_or_default() + extra))
        };
        let longer = run.resolved.edit(|params| params.faults = params.faults.filter_map(extend));
        if longer.params().faults.len() < run.params().faults.len() {
            continue;
        }
        let mut longer = Run::of(&longer.with_min_duration(run.setup().min_duration));
        longer.unfold(live.open.acted_at(), Time::ZERO + run.setup().min_duration);

        let link = after.link();
        assert_same_past(run, &longer, stop, &link);
        let axis = live.horizon.axis(run, 780.0);
        for ms in after.caption_times() {
            let playhead = live.playhead_at(ms);
            assert!(!playhead.caption.contains("pauses for"), "{link}");
            assert!(!playhead.caption.contains("delayed by"), "{link}");
            let options = DrawOptions {
                axis: Some(&axis),
                playhead: Some(&playhead),
                has_speech_bubbles: false,
                ..DrawOptions::new(900.0, Layout::Wide)
            };
            let [shown, other] = [run, &longer].map(|run| labels(draw(run, &options).shapes));
            // A label has a shorter form for when it has less room, without its end or its client.
            for (labels, others) in [(&shown, &other), (&other, &shown)] {
                for label in labels {
                    let is_form = |it: &String| {
                        let shortens = |long: &str, short: &str| {
                            long.starts_with(short) || long.get(2..) == Some(short)
                        };
                        shortens(it, label) || (it.len() > 1 && shortens(label, it))
                    };
                    assert!(
                        others.iter().any(is_form),
                        "“{label}” in {link} at {}: {labels:?} against {others:?}",
                        playhead.now.at
                    );
                }
            }
        }
    }
}

#[test]
fn link_opens_without_a_notice_as_the_run_that_was_played() {
    for Turn { after, .. } in random_turns() {
        let link = after.link();
        let opened = Run::of(&resolve_query(&link));
        assert_eq!(opened.setup(), after.live.finished(&after.run).setup(), "{link}");
        assert_same_past(&opened, &after.run, after.at_end().now(), &link);

        for fault in opened.setup().faults.iter() {
            let start = if let Start::At(at) = fault.start { at.as_micros() } else { 0 };
            let amount = fault.extent.amount().unwrap_or_default().as_micros();
            assert!(start % 1_000 == 0 && amount % 1_000 == 0, "{link}");
        }
    }
}

#[test]
fn clock_only_advances_and_each_caption_stays_a_second_longer_than_it_takes_to_read() {
    for Turn { after, .. } in random_turns() {
        let live = &after.live;
        let link = after.link();
        let frames = (0..=200).map(|frame| live.duration_ms * f64::from(frame) / 200.0);
        assert!(frames.map(|ms| live.time_at(ms)).is_sorted(), "{link}");
        for [from, to] in after.caption_times().array_windows() {
            let needed = reading_ms(&live.playhead_at(*from).caption) + 1_000.0;
            assert!(to - from >= needed - 0.001, "{link}");
        }
        assert!(after.captions().len() <= 30, "{link}: {:#?}", after.captions());
    }
}

#[test]
fn every_machine_has_its_actions() {
    let mut text = String::new();
    for &service in ServiceKind::ALL {
        let session = Session::invited(&format!("service={}&scenario=custom", service.keyword()));
        writeln!(text, "{}", service.keyword()).expect("a string accepts text");
        let is_listed =
            |it: &Machine| [A, Machine::Service, Machine::Server(ServerId::FIRST)].contains(it);
        for machine in machines(&session.run).into_iter().filter(is_listed) {
            for action in actions(machine, &session.run, session.now()) {
                let after = session.try_act(action).expect("the run takes the action");
                let opposite = latest_opposite(&after.run, after.at_end().now());
                let opposite = opposite.map_or(String::new(), |it| label_of(it, &after.run));
                let label = label_of(action, &session.run);
                writeln!(text, "  {label} [{opposite}]: {}", after.caption())
                    .expect("a string accepts text");
            }
        }
    }
    insta::assert_snapshot!(text);
}

#[test]
fn captions_match_snapshot() {
    let update = Session::invited("scenario=custom&work=3");
    let leader = Session::invited("workload=leader&scenario=custom&work=3&clients=3&retry-work=on");
    let job = Session::invited("service=shedlock&workload=cron&scenario=custom&work=3");
    let redlock = Session::invited("service=redlock&scenario=custom&work=3");
    let postgres = Session::invited("service=postgres&scenario=custom&work=3");
    let server = |number: usize| machines(&redlock.run)[2 + number];
    let paused = update.press(A, "Pause");
    let delayed = Session::invited("service=redis&scenario=custom&work=3").press(A, "Delay");
    let stalled = leader.press(Machine::Service, "Stall");
    let first_crash = leader.press(A, "Crash");
    let two_down = redlock.press(server(1), "Crash").press(server(2), "Crash");
    let next_job = job.at_end().live.open.continued_at(job.at_end().now());

    let sessions = [
        update.clone(),
        paused.clone(),
        paused.at_end().press(A, "Resume"),
        update.press(A, "Crash"),
        update.press(A, "Crash").press(A, "Restart"),
        update.press(B, "Disconnect"),
        update.press(Machine::Service, "Stall"),
        delayed.clone(),
        delayed.at_end().press(A, "Deliver"),
        first_crash.clone(),
        first_crash.at_end().press(B, "Crash"),
        leader.press(A, "Pause").at_end().press(A, "Resume"),
        stalled.clone(),
        stalled.at_end().press(Machine::Service, "Bring back"),
        job.clone(),
        Session::new(next_job, Occasion::Continuation, Some(&job.at_end())),
        job.press(A, "Crash"),
        job.press(A, "Pause"),
        two_down.clone(),
        two_down.press(server(3), "Crash"),
        postgres.press(A, "Pause"),
        postgres.press(A, "Disconnect"),
    ];
    let mut text = String::new();
    for session in sessions {
        writeln!(text, "{}", session.link()).expect("a string accepts text");
        for ms in session.caption_times() {
            let playhead = session.live.playhead_at(ms);
            writeln!(text, "  {}: {}", playhead.now.at, playhead.caption)
                .expect("a string accepts text");
        }
    }
    insta::assert_snapshot!(text);
}

#[test]
fn scenario_keeps_the_faults_that_have_begun_and_one_in_progress_can_end_early() {
    let run = Run::of(&Resolved::default());
    let faults_after = |machine, label: &str, millis| {
        let now = Time::ZERO + Duration::from_millis(millis);
        let mut offered = actions(machine, &run, now).into_iter();
        let action = offered.find(|it| label_of(*it, &run).starts_with(label)).expect(label);
        let open = action.apply(&run, None, now).expect("the run takes the action");
        locksim_params::faults::print(&open.stand_in().params().faults)
    };
    assert_eq!(faults_after(B, "Crash", 150), "crash:B:0.2");
    assert_eq!(faults_after(B, "Crash", 2_010), "pause:A:work~0.25:8,crash:B:2.1");
    assert_eq!(faults_after(A, "Resume", 2_010), "pause:A:work~0.25:1.77");
}

#[test]
fn action_after_a_step_back_opens_the_faults_that_were_ended_later() {
    for (start, end, expected) in
        [("Pause", "Resume", "Resume A"), ("Crash", "Restart", "Restart A")]
    {
        let started = Session::invited("scenario=custom&work=3").press(A, start);
        let ended = started.at_end().press(A, end);
        let again =
            Session { ms: started.ms, ..ended }.press(B, "Disconnect").press(B, "Reconnect");
        let opposite = latest_opposite(&again.run, again.now() + Duration::from_secs(15));
        assert!(
            opposite.is_some_and(|it| label_of(it, &again.run).starts_with(expected)),
            "{start}"
        );
    }
}

#[test]
fn new_fault_for_the_editor_keeps_all_others() {
    let run = resolve_query("scenario=custom&faults=pause:A:0.3:8,crash:B:6");
    let edited = with_new_fault(&run, B, Time::ZERO + Duration::from_secs(1));
    assert_eq!(
        edited,
        Ok(resolve_query("scenario=custom&faults=pause:A:0.3:8,crash:B:6,pause:B:1:6"))
    );
}

#[test]
fn pause_ends_with_its_process() {
    let paused = Session::invited("scenario=custom&work=3").press(A, "Pause");
    let restarted = paused.press(A, "Crash").until("acquires").press(A, "Restart");
    assert!(restarted.link().contains("pause:A:0.2:0.1,crash:A:0.3:"), "{}", restarted.link());
    assert_eq!(latest_opposite(&restarted.run, restarted.now()), None);
    assert!(restarted.run.trace.events.iter().all(|event| event.kind != EventKind::Resumed));
}

#[test]
fn restart_leaves_an_earlier_jump_of_the_clock_in_the_past() {
    let crashed = Session::invited("service=shedlock&scenario=custom&work=3").press(A, "Crash");
    let jumped = crashed.press(A, "Jump").at_end();
    assert_same_past(&jumped.run, &jumped.press(A, "Restart").run, jumped.now(), "");
}

#[test]
fn seventeenth_fault_gets_a_message_that_names_the_limit() {
    let mut session = Session::invited("workload=leader&scenario=custom&work=3");
    for _ in 0..FaultList::MAX {
        session = session.press(B, "Pause").press(B, "Resume");
    }
    let error = session.try_act(session.find(A, "Crash")).err();
    assert_eq!(error.map(action_error).as_deref(), Some("A run can have at most 16 faults."));
}

#[test]
fn preset_has_no_faults_and_goes_with_its_scenario() {
    use UserChoice::{BreakThings, Scenario as Pick, Service, Workload};
    let leader = "scenario=custom&work=3&clients=3&retry-work=on&workload=leader";
    for (choices, expected) in [
        (&[BreakThings][..], "scenario=custom&work=3"),
        (&[BreakThings, Service(ServiceKind::Redis)], "service=redis&scenario=custom&work=3"),
        (&[Workload(WorkloadKind::Leader), BreakThings], leader),
        (&[BreakThings, Workload(WorkloadKind::Leader)], leader),
        (&[BreakThings, Pick(Scenario::Pause)], ""),
    ] {
        assert_eq!(choose(choices), resolve_query(expected), "{choices:?}");
    }
    let played = *resolve_query("scenario=custom&work=3&faults=crash:A:1").params();
    assert!(ChoiceTracker::default().apply(&played, BreakThings).awaits_faults());
    assert!(!resolve_query("scenario=custom&work=8&renew=off").params().awaits_faults());
}

#[test]
fn outline_behind_the_cards_has_the_size_lanes_and_axis_of_the_diagram() {
    for service in ["etcd", "redlock"] {
        let invited = Session::invited(&format!("service={service}&scenario=custom&work=3"));
        let session = invited.press(A, "Disconnect").at_end();
        let spec = SceneSpec::of(&Resolved::default().into()).with_stand_in(&session.live.open);
        let scene = Scene::from_spec(&spec, Placement::Page);
        let axis = scene.axis(358.0);
        let playhead = session.live.playhead_at(session.ms);
        let options = SceneOptions {
            playhead: Some(&playhead),
            scale: 0.8,
            ..SceneOptions::new(358.0, &axis)
        };

        let [diagram, outline] = [scene.diagram(options), scene.outline(options)];
        assert!(outline.shapes.is_empty() && !diagram.shapes.is_empty());
        assert_eq!((outline.width, outline.height), (diagram.width, diagram.height));
        assert_eq!(outline.axis.x(session.now()), diagram.axis.x(session.now()));
        assert_eq!(outline.lanes, diagram.lanes);
    }
}

#[test]
fn client_that_is_down_can_only_be_restarted_or_disconnected() {
    let crashed = Session::invited("scenario=custom&work=3").press(A, "Crash").at_end();
    let offered = actions(A, &crashed.run, crashed.now());
    let labels = Vec::from_iter(offered.into_iter().map(|action| label_of(action, &crashed.run)));
    assert_eq!(labels, ["Restart A as a new process", "Disconnect from etcd"]);
}

#[test]
fn crash_at_the_caption_of_an_email_precedes_the_release() {
    let sent = Session::invited("workload=cron&scenario=custom&work=3").until("sends the email");
    let crashed = sent.press(A, "Crash");
    assert_eq!(crashed.run.first_attempt(ClientId::A).released_at, None);
}
