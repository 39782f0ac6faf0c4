//! Tests of the state view's words, their fit, and its flights.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fmt::Write as _;

use locksim_analysis::Run;
use locksim_model::{ClientId, Time};
use locksim_params::Params;
use locksim_test_support::{
    mixed_setups, played_setups, query_string, resolve_query, restart_setups, sample, sweep,
};
use locksim_view::cards::{
    Cards, Emphasis, Flights, Line, LineState, Phrase, ProcessState, Sheet, has_cards,
};
use locksim_view::diagram::live::can_pause;
use locksim_view::diagram::{
    ColorRole, DrawOptions, Keyframe, Layout, Playhead, Scene, Shape, axis, draw, palette::Shade,
    select_keyframes, text_width,
};

use crate::support::{cards_at, live_pause, menus::menu_runs};
use crate::support::{story_of, verdict_of};

fn runs() -> impl Iterator<Item = Run> {
    let random = |repeats: bool, count| {
        let all = sample(mixed_setups()).filter(move |params| params.workload.repeats() == repeats);
        with_cards(all, count)
    };
    let menus = menu_runs().filter(|run| has_cards(run.setup()));
    menus.chain(random(false, 3_000)).chain(random(true, 600))
}

fn with_cards(all: impl Iterator<Item = Params>, count: usize) -> impl Iterator<Item = Run> {
    let all = all.map(|params| params.resolve()).filter(|run| has_cards(run.setup()));
    all.take(sweep::input_count(count)).map(|run| Run::of(&run))
}

fn runs_with_restarts() -> impl Iterator<Item = Run> {
    with_cards(sample(restart_setups()).filter(|params| !params.workload.repeats()), 1_000)
}

fn single_updates() -> impl Iterator<Item = Run> {
    runs().filter(|run| !run.workload().repeats())
}

fn writers(sheet: &Sheet, state: LineState) -> Vec<ClientId> {
    sheet.lines.iter().filter(|line| line.state == state).filter_map(|line| line.writer).collect()
}

fn keyframes(run: &Run) -> Vec<Playhead> {
    let (story, axis) = (story_of(run), axis(&[run], 1_080.0, Layout::Wide));
    story.keyframes.iter().map(|keyframe| story.playhead_at(keyframe.still_ms(), &axis)).collect()
}

#[test]
fn file_has_the_lines_that_the_diagram_draws_at_the_playhead() {
    for run in single_updates().chain(runs_with_restarts()).step_by(3) {
        let diagram = draw(&run, &DrawOptions::new(1_080.0, Layout::Wide));
        let (lane, x) = (diagram.lanes.storage.data, |at| diagram.axis_left + diagram.axis.x(at));
        for at in
            (1..20).map(|step| diagram.axis.time(diagram.axis.width() * f64::from(step) / 20.0))
        {
            // A block's edge is no exact time.
            if run.accepted_writes.iter().any(|write| (x(write.at) - x(at)).abs() < 4.0) {
                continue;
            }
            let is_drawn = |line: &ClientId| {
                diagram.shapes.iter().any(|shape| {
                    let Shape::Polygon { corners, style } = shape else { return false };
                    style.fill == Some(ColorRole::Client(*line, Shade::Base))
                        && corners.iter().all(|corner| {
                            (corner.y - lane.middle()).abs() < lane.height / 2.0 + 0.5
                        })
                        && corners.iter().any(|corner| corner.x < x(at))
                        && corners.iter().any(|corner| corner.x > x(at))
                })
            };
            let drawn: Vec<ClientId> = run.setup().client_ids().filter(is_drawn).collect();
            assert_eq!(
                writers(&cards_at(&run, at).storage.file, LineState::Intact),
                drawn,
                "{} at {at}",
                query_string(run.params())
            );
        }
    }
}

#[test]
fn diagram_cards_and_headline_name_the_same_lost_writes() {
    let crowded = (55..70).map(|tenths| format!("clients=3&pause={}", f64::from(tenths) / 10.0));
    let retried =
        "scenario=custom&retry-work=on&lease=7&faults=pause:A:work~0.25:8,lose:storage-B:write";
    let crowded = crowded.chain([retried.into()]).map(|query| Run::of(&resolve_query(&query)));
    let (mut restored, mut labels) = (0, 0);
    for run in single_updates().chain(crowded).filter(|run| run.last_lost_update().is_some()) {
        let named_in = |text: &str| -> Option<Vec<ClientId>> {
            let (subject, _) = text.split_once(" lost")?;
            let names = run.setup().client_ids().filter(|id| {
                subject.contains(&format!("{id}’s write"))
                    || subject.contains(&format!("{id}’s and"))
            });
            Some(names.collect()).filter(|names: &Vec<ClientId>| !names.is_empty())
        };
        let lost = writers(&cards_at(&run, Time::NEVER).storage.file, LineState::Lost);
        let query = query_string(run.params());
        assert_eq!(named_in(&verdict_of(&run).title).unwrap_or_default(), lost, "{query}");
        for (width, layout) in [(1_080.0, Layout::Wide), (358.0, Layout::Phone)] {
            for shape in draw(&run, &DrawOptions::new(width, layout)).shapes {
                if let Shape::Text(text) = shape
                    && text.color == ColorRole::Danger
                    && let Some(named) = named_in(&text.content)
                {
                    assert_eq!(named, lost, "{query}: {}", text.content);
                    labels += 1;
                }
            }
        }
        restored += usize::from(lost != run.overwritten_clients());
    }
    assert!(restored > 1 && labels > 50, "{restored} restored lines, {labels} labels");
}

/// Returns the texts that overflow their lines in `cards.css` at 320 px, where the font has 12 px.
fn overflowing(cards: &Cards) -> Vec<String> {
    let plain = |text: &str| text_width(text, 12, false);
    let bold = |text: &str| text_width(text, 12, true);
    let mut found = Vec::new();
    let mut check = |Phrase { text, emphasis }: &Phrase, room: f64, lines: usize| {
        // The estimate does not know curly quotes, which are as wide as this letter.
        let fits = |line: &str| {
            text_width(&line.trim().replace(['“', '”'], "x"), 12, *emphasis != Emphasis::Quiet)
                <= room
        };
        let mut wrapped: Vec<String> = Vec::new();
        for word in text.split_inclusive([' ', '\n']) {
            match wrapped.last_mut() {
                Some(line) if !line.ends_with('\n') && fits(&format!("{line}{word}")) => {
                    *line += word
                }
                Some(_) | None => wrapped.push(word.into()),
            }
        }
        if wrapped.len() > lines || !wrapped.iter().all(|line| fits(line)) {
            found.push(format!("{text} in {room} px"));
        }
    };
    let quiet = |text: &str| Phrase { text: text.into(), emphasis: Emphasis::Quiet };
    let Cards { lock, clients, storage } = cards;
    check(&lock.service, 278.0 - bold("Lock service "), 1);
    check(&quiet(&lock.meter.countdown), 268.0 - bold(&lock.meter.label), 1);
    for phrase in lock.tiles.iter().flat_map(|tile| tile.label.iter().chain([&tile.content])) {
        check(phrase, 281.0 / lock.tiles.len() as f64, 1);
    }
    let (column, lines) = if clients.len() == 2 { (140.0, 1) } else { (93.0, 2) };
    for client in clients {
        for phrase in [&client.headline, &client.status].into_iter().chain(&client.clock) {
            check(phrase, column - 10.0, lines);
        }
        for connection in [&client.to_service, &client.to_storage] {
            check(&quiet(&connection.label), column + 4.0, 1);
        }
        if let Some(copy) = &client.copy {
            let title = if lines == 1 { plain(&copy.title.text) } else { 0.0 };
            check(&quiet(&copy.stamp), column - 19.0 - title, 1);
        }
    }
    let copies = clients.iter().filter_map(|client| Some((client.copy.as_ref()?, column - 19.0)));
    for (sheet, room) in copies.chain([(&storage.file, 114.0)]) {
        assert!(sheet.lines.len() <= clients.len(), "{sheet:?}");
        for Line { writer, text, state } in &sheet.lines {
            let suffix = if *state == LineState::Lost { " lost" } else { "" };
            let emphasis =
                if *state == LineState::Intact { Emphasis::Quiet } else { Emphasis::Alert };
            let letter = if writer.is_some() { 18.0 } else { 0.0 };
            check(&Phrase { text: format!("{text}{suffix}"), emphasis }, room - letter, 1);
        }
    }
    check(&storage.rule, 73.0, 4);
    storage.memory.iter().for_each(|memory| check(memory, 73.0, 3));
    found
}

#[test]
fn texts_fit_and_no_card_gains_or_loses_a_line() {
    let parts = |Cards { lock, clients, storage }: &Cards| {
        let labels: Vec<bool> = lock.tiles.iter().map(|tile| tile.label.is_some()).collect();
        let clocks: Vec<bool> = clients.iter().map(|client| client.clock.is_some()).collect();
        (labels, clocks, storage.memory.is_some())
    };
    let jumps = [3, 5, 7].into_iter().flat_map(|nodes| {
        ["0.05", "6", "71.668564", "5990", "240h"].map(|jump| {
            format!("service=redlock&nodes={nodes}&scenario=custom&faults=jump:redis3:work:{jump}")
        })
    });
    let mut defects = BTreeMap::new();
    let jumps = jumps.map(|query| Run::of(&resolve_query(&query)));
    let played = with_cards(sample(played_setups()), 600);
    for run in runs().chain(jumps).chain(runs_with_restarts()).chain(played) {
        let (first, query) = (cards_at(&run, Time::ZERO), query_string(run.params()));
        for event in run.trace.events.iter().step_by(1 + run.trace.events.len() / 100) {
            let cards = cards_at(&run, event.at);
            assert_eq!(parts(&cards), parts(&first), "{query}");
            defects.extend(overflowing(&cards).into_iter().map(|text| (text, query.clone())));
        }
    }
    assert!(defects.is_empty(), "{defects:#?}");
}

fn describe(Cards { lock, clients, storage }: &Cards) -> String {
    let sheet = |Sheet { title, stamp, lines }: &Sheet| {
        let line = |Line { writer, text, state }: &Line| {
            // The letter stands for an item of the shopping list.
            let words = Some(text.clone()).filter(|text| text.contains(' '));
            let lost = if *state == LineState::Lost { Some("(lost)".into()) } else { None };
            let parts = [writer.map(|writer| writer.to_string()), words, lost];
            Vec::from_iter(parts.into_iter().flatten()).join(" ")
        };
        let lines: Vec<String> = lines.iter().map(line).collect();
        format!("{} [{}] {stamp}", title.text, lines.join(", "))
    };
    let row = |name: &str, texts: &[&String]| {
        let texts: Vec<&str> =
            texts.iter().map(|text| text.trim()).filter(|text| !text.is_empty()).collect();
        format!("    {name}: {}\n", texts.join(" | ").replace('\n', " "))
    };
    let tiles: Vec<&str> = lock.tiles.iter().map(|tile| tile.content.text.as_str()).collect();
    let mut text = row(
        "lock",
        &[&lock.service.text, &lock.meter.label, &lock.meter.countdown, &tiles.join(", ")],
    );
    for (name, client) in ["A", "B", "C"].into_iter().zip(clients) {
        let copy = client.copy.as_ref().map(sheet).unwrap_or_default();
        text += &row(
            name,
            &[
                &client.to_service.label,
                &client.headline.text,
                &client.status.text,
                &copy,
                &client.to_storage.label,
            ],
        );
    }
    let memory = storage.memory.clone().unwrap_or_default();
    text + &row("storage", &[&memory.text, &storage.rule.text, &sheet(&storage.file)])
}

#[test]
fn cards_at_each_keyframe_match_their_snapshot() -> std::fmt::Result {
    let mut text = String::new();
    for query in [
        "pause=8",
        "scenario=delay&storage=fencing",
        "service=chubby&scenario=crash",
        "service=redlock&scenario=clock-jump",
        "service=redis&scenario=failover",
        "scenario=failover",
        "workload=leader&scenario=partition&pause=8",
        "service=redis&workload=cron&scenario=late&pause=2",
        "service=redis&workload=cron&scenario=crash&lease=90",
    ] {
        let run = Run::of(&resolve_query(query));
        writeln!(text, "{query}")?;
        for Playhead { caption, now, .. } in keyframes(&run).into_iter().skip(1) {
            write!(text, "  {caption}\n{}", describe(&cards_at(&run, now)))?;
        }
        writeln!(text, "  At the end\n{}", describe(&cards_at(&run, Time::NEVER)))?;
    }
    insta::assert_snapshot!(text);
    Ok(())
}

#[test]
fn final_cards_say_only_what_has_happened() {
    for (query, words) in [
        ("service=redis&scenario=failover", "wrote with no lock | its line is lost"),
        ("scenario=outage&work=12", "gave up waiting | unaware of its lock"),
        ("scenario=hang", "A: “I hold the lock.” | hangs"),
        (
            "scenario=custom&faults=lose:storage-A:write,crash:A:2&retry-work=on",
            "wrote its copy | crashed",
        ),
        ("service=redis&scenario=custom&faults=jump:A:work:6&check=on", "lease check failed"),
        (
            "service=redlock&scenario=custom&faults=crash:redis1:0.1:0.2,crash:redis2:1",
            "redis 2 is down",
        ),
    ] {
        let text = describe(&cards_at(&Run::of(&resolve_query(query)), Time::NEVER));
        assert!(text.contains(words), "{query}:\n{text}");
    }
}

#[test]
fn two_leaders_say_the_same_words() {
    let run = Run::of(&resolve_query("workload=leader&scenario=custom&faults=pause:A:1:8"));
    let cards = cards_at(&run, Time::from_micros(8_000_000));
    let words = cards
        .clients
        .iter()
        .map(|client| (client.headline.text.as_str(), client.headline.emphasis));
    assert_eq!(
        Vec::from_iter(words),
        [("“I am the leader.”", Emphasis::Alert), ("“I am the leader.”", Emphasis::Strong)]
    );
}

#[test]
fn final_cards_of_leaders_and_jobs_show_what_the_outcome_counts() {
    let (mut losses, mut duplicates) = (0, 0);
    let played = with_cards(sample(played_setups()), 1_000);
    for run in runs().chain(played).filter(|run| run.workload().repeats()) {
        let file = cards_at(&run, Time::NEVER).storage.file;
        let outcome = &run.trace.outcome;
        let query = query_string(run.params());
        let is_wrong = file.lines.iter().any(|line| line.state == LineState::Wrong);
        assert_eq!(is_wrong, outcome.lost_updates + outcome.duplicates > 0, "{query}");
        let overwritten = run.overwritten_clients();
        let losers = writers(&file, LineState::Wrong);
        assert!(losers.iter().all(|client| overwritten.contains(client)), "{query}");
        losses += losers.len();
        duplicates += usize::from(outcome.duplicates > 0);
    }
    assert!(
        losses.min(duplicates) > sweep::min_hits(40),
        "{losses} losses, {duplicates} duplicates"
    );
}

#[test]
fn long_run_of_a_leader_has_only_a_few_flights() {
    let run = Run::of(&resolve_query("workload=leader&lease=10m&pause=20m"));
    assert!(run.accepted_writes.len() > 100);
    let lookups = Cell::new(0);
    Flights::new(&run, &|_| {
        lookups.set(lookups.get() + 1);
        0.0
    });
    assert!((2..=8).contains(&lookups.get()), "{lookups:?}");
}

/// Returns the movements of the flying copies, as in "A up".
fn movements(query: &str) -> Vec<String> {
    let scene = Scene::new(resolve_query(query));
    let axis = scene.axis(1_080.0);
    let flights = Flights::new(&scene.run, &|at| scene.story().ms_to_reach(at, &axis));
    let mut movements: Vec<Option<String>> = (0..scene.story().duration_ms as u32 / 40)
        .map(|frame| {
            let [before, after] =
                [frame, frame + 1].map(|frame| flights.at(f64::from(frame * 40)).pop());
            let (before, after) = before.zip(after)?;
            let direction = if after.pose.down > before.pose.down { "down" } else { "up" };
            Some(format!("{} {direction}", after.client))
        })
        .collect();
    movements.dedup();
    movements.into_iter().flatten().collect()
}

#[test]
fn copy_travels_up_with_a_read_and_down_with_a_write() {
    assert_eq!(movements(""), ["A up", "B up", "B down", "A down"]);
}

#[test]
fn delayed_write_waits_on_its_way_and_rejected_write_bounces() {
    let expected = ["A up", "A down", "B up", "B down", "A down", "A up"];
    assert_eq!(movements("scenario=delay&storage=fencing"), expected);
}

/// Asserts that no caption appears before the playhead, and so the cards, have reached its event.
fn assert_captions_follow_results(
    run: &Run,
    mut results: Vec<Keyframe>,
    duration_ms: f64,
    playhead_at: impl Fn(f64) -> Playhead,
) {
    let mut frames: Vec<Playhead> =
        (0..duration_ms as u32).step_by(16).map(|ms| playhead_at(ms.into())).collect();
    frames.dedup_by(|next, first| next.caption == first.caption);
    for Playhead { caption, now, .. } in frames {
        // Of several keyframes with one caption, each is used once.
        let index = results.iter().position(|keyframe| keyframe.caption == caption);
        let read = run
            .reads
            .iter()
            .find(|read| caption.starts_with(&format!("Client {} reads", read.client)));
        let due = index.map(|index| results.remove(index).at).or(read.map(|read| read.received_at));
        assert!(
            due.is_none_or(|due| due <= now.at),
            "“{caption}” at {}: {}",
            now.at,
            query_string(run.params())
        );
    }
}

#[test]
fn caption_does_not_precede_its_result() {
    let renews_last =
        resolve_query("service=redlock&scenario=hang&lease=2.309&renew=work&starts=2");
    // A live pause shows the expiries that this long story leaves out.
    let many_expiries = resolve_query(
        "service=kubernetes&storage=fencing&check=on&retry-work=on&latency=1200.489&jitter=3627.217&seed=1759087044",
    );
    for run in single_updates().chain([renews_last, many_expiries].iter().map(Run::of)) {
        let (story, axis) = (story_of(&run), axis(&[&run], 1_080.0, Layout::Wide));
        assert_captions_follow_results(&run, story.keyframes.clone(), story.duration_ms, |ms| {
            story.playhead_at(ms, &axis)
        });
        if can_pause(&run) {
            let (run, live) = live_pause(&run.resolved);
            assert_captions_follow_results(&run, select_keyframes(&run), live.duration_ms, |ms| {
                live.playhead_at(ms)
            });
        }
    }
}

#[test]
fn server_keeps_its_name_after_its_clock_has_jumped() {
    let run = Run::of(&resolve_query("service=redlock&scenario=clock-jump"));
    let label = cards_at(&run, run.end).lock.tiles[2].label.clone().expect("the tiles have names");
    assert_eq!((label.text.as_str(), label.emphasis), ("redis 3", Emphasis::Alert));
}

#[test]
fn waiter_is_shown_as_paused_during_its_pause() {
    let run = Run::of(&resolve_query("scenario=custom&faults=pause:B:0.3:3"));
    let waiter = &cards_at(&run, Time::from_micros(1_000_000)).clients[1];
    assert_eq!((waiter.condition, waiter.status.text.as_str()), (ProcessState::Stalled, "paused"));
}

#[test]
fn restarted_client_has_neither_the_copy_nor_the_lock_of_its_previous_process() {
    let run = Run::of(&resolve_query("scenario=custom&faults=crash:A:0.3:2"));
    let down = cards_at(&run, Time::from_micros(2_000_000));
    assert_eq!(down.clients[0].condition, ProcessState::Stopped);

    let back = cards_at(&run, Time::from_micros(3_000_000));
    assert_eq!(back.clients[0].condition, ProcessState::Running);
    let text = describe(&back);
    assert!(text.contains("A’s old process holds it"), "{text}");
    assert!(text.contains("A: has restarted | awaits its old lock\n"), "{text}");

    let confirmed = Run::of(&resolve_query("scenario=custom&faults=crash:A:unlock:1"));
    let text = describe(&cards_at(&confirmed, Time::NEVER));
    assert!(text.contains("A: wrote its copy | its line is in the file"), "{text}");
}

#[test]
fn servers_recall_their_keys_only_once_the_run_is_over() {
    let run = Run::of(&resolve_query("service=redlock&scenario=clock-jump"));
    let contents = |cards: Cards| -> Vec<String> {
        cards.lock.tiles.into_iter().map(|tile| tile.content.text).collect()
    };
    let expected = ["had A", "had A", "A then B", "had B", "had B"];
    assert_eq!(contents(cards_at(&run, Time::NEVER)), expected);
    for playhead in keyframes(&run).iter().filter(|playhead| playhead.now.at < run.end) {
        let tiles = cards_at(&run, playhead.now).lock.tiles;
        assert!(tiles.iter().all(|tile| tile.past_owners.is_empty()), "{}", playhead.caption);
    }
}
