//! Tests of the player's transitions.

use std::sync::{Arc, LazyLock};

use locksim_analysis::live::Machine;
use locksim_params::Resolved;
use locksim_test_support::seeded;
use locksim_view::diagram::Scene;
use locksim_view::diagram::live::LiveRun;
use locksim_view::player::Input::{self, *};
use locksim_view::player::Motion::{Playing, Stepping, Stopped};
use locksim_view::player::{Phase, Player, Viewing};
use proptest::prelude::*;
use proptest::sample::select;

use crate::played::Session;
use crate::support::live_pause;

static LIVE: LazyLock<Arc<LiveRun>> = LazyLock::new(|| live_pause(&Resolved::default()).1.into());

const INTRODUCTION: &str = "Storage now checks something.";

/// Returns the inputs of a live pause that the reader ends after one second.
fn short_pause() -> Vec<Input> {
    let ready = RunReady { from: 300.0, is_early: true };
    let pause = Prepare(LIVE.open.clone().into());
    vec![pause, StandInReady(LIVE.clone(), Playing), Advance(1_000.0), ResumeClient, ready]
}

/// Returns the commands that are about the run in the URL.
fn commands() -> Vec<Input> {
    let verdict = Scene::new(Resolved::default()).verdict.into();
    let step = Play(50.0, Stepping(900.0));
    vec![
        step,
        ChangeRun,
        ShowWholeRun,
        ShowVerdict(verdict),
        Seek(50.0),
        Play(50.0, Playing),
        Introduce(50.0, INTRODUCTION),
        Stop,
        LeaveLiveRun,
    ]
}

fn after(player: &Player, inputs: &[Input]) -> Player {
    let step = |player: Player, input: &Input| player.after(input.clone()).unwrap_or(player);
    inputs.iter().fold(player.clone(), step)
}

/// Presses, changes, Back, frames and finished simulations. A pause needs several inputs in a row,
/// so those are more likely.
fn any_input() -> impl Strategy<Value = Input> {
    prop_oneof![
        10 => select(short_pause()),
        1 => select(commands()),
        1 => Just(EndReservation),
        1 => (0.0..2.0 * LIVE.duration_ms).prop_map(Advance),
    ]
}

proptest! {
    #![proptest_config(seeded(2_000))]

    #[test]
    fn any_inputs_leave_a_valid_phase(inputs in prop::collection::vec(any_input(), 0..60)) {
        let (mut player, mut reserved_entries) = (Player::default(), 0);
        for input in inputs {
            let Some(next) = player.after(input.clone()) else { continue };
            match input {
                Prepare(_) => reserved_entries += 1,
                EndReservation => reserved_entries -= 1,
                ChangeRun => prop_assert_eq!((next.viewing(), next.horizon()), (Viewing::Unplayed, None)),
                Advance(to) if player.is_live() => prop_assert_eq!(next.is_moving(), to < LIVE.duration_ms),
                Advance(_) => prop_assert!(player.is_moving()),
                StandInReady(..) => prop_assert!(matches!(player.phase(), Phase::Preparing(_)), "{player:?}"),
                RunReady { .. } => prop_assert!(player.is_live() && !player.awaits_resume()),
                _ => {}
            }
            prop_assert_eq!(next.is_live() && !player.is_live(), matches!(input, Prepare(_)));
            player = next;
            // The page goes back from an entry that no edit has taken.
            if player.has_unused_entry() {
                (player, reserved_entries) = (after(&player, &[EndReservation]), reserved_entries - 1);
            }
            match player.phase() {
                Phase::Preparing(_) | Phase::Live(..) => prop_assert_eq!(reserved_entries, 1),
                Phase::Resuming(..) => prop_assert_eq!(player.viewing(), Viewing::Played),
                _ => prop_assert_eq!(reserved_entries, 0),
            }
            prop_assert!(!player.is_live() || player.elapsed() <= Some(LIVE.duration_ms));
            // No phase is a dead end.
            prop_assert_eq!(after(&player, &short_pause()).viewing(), Viewing::ResumedEarly);
        }
    }
}

#[test]
fn any_command_cancels_a_pause_and_its_simulations_are_then_ignored() {
    let pause = short_pause();
    for (done, rest) in (1..pause.len()).map(|count| pause.split_at(count)) {
        for command in commands() {
            let canceled = after(&after(&Player::default(), done), &[command]);
            assert!(canceled.has_unused_entry(), "{canceled:?}");
            let stopped = after(&canceled, &[Stop]);
            assert_eq!(after(&stopped, rest), stopped);
        }
    }
}

#[test]
fn end_of_the_reservation_cancels_a_pause_only_before_the_press() {
    let paused = after(&Player::default(), &short_pause()[..3]);
    assert_eq!(after(&paused, &[EndReservation]), Player::default());
    let resuming = after(&paused, &[ResumeClient, EndReservation]);
    assert_eq!(*resuming.phase(), Phase::Resuming(LIVE.clone(), 1_000.0));
    let resumed = after(&resuming, &[RunReady { from: 0.0, is_early: false }]);
    assert_eq!((resumed.is_moving(), resumed.viewing()), (true, Viewing::Played));
}

#[test]
fn story_advances_until_it_is_stopped() {
    let player = after(
        &Player::default(),
        &[Play(0.0, Playing), LeaveLiveRun, Advance(5.0), Stop, Advance(9.0)],
    );
    assert_eq!((player.elapsed(), player.viewing()), (Some(5.0), Viewing::Played));
}

#[test]
fn step_moves_without_playing_and_stops_at_its_goal() {
    let moving = after(&Player::default(), &[Play(0.0, Stepping(7.0)), Advance(5.0)]);
    assert!(moving.is_moving() && !moving.is_playing());
    let stopped = after(&moving, &[Advance(9.0), Advance(12.0)]);
    assert_eq!((stopped.elapsed(), stopped.is_moving()), (Some(7.0), false));
}

#[test]
fn axis_of_a_pause_lasts_for_its_playback_and_an_early_resume_for_its_run() {
    let resumed = after(&Player::default(), &short_pause());
    assert_eq!(
        after(&resumed, &[Stop, Seek(0.0), Play(0.0, Playing)]).horizon(),
        Some(LIVE.horizon)
    );
    let replayed = after(&resumed, &[ShowWholeRun, Play(0.0, Playing)]);
    assert_eq!((replayed.horizon(), replayed.viewing()), (None, Viewing::ResumedEarly));
}

#[test]
fn introduction_outlasts_a_stop_and_ends_with_any_movement() {
    let stopped = after(&Player::default(), &[Introduce(50.0, INTRODUCTION), Stop]);
    assert_eq!(stopped.introduction(), Some(INTRODUCTION));
    assert!(!stopped.is_moving());

    let playing = after(&stopped, &[Introduce(50.0, INTRODUCTION)]);
    for input in [Advance(50.0), Seek(50.0), ShowWholeRun, ChangeRun] {
        assert_eq!(after(&playing, &[input]).introduction(), None);
    }
}

#[test]
fn selection_needs_a_playhead_stops_the_clock_and_ends_with_any_command() {
    let select = Select(Machine::Service);
    assert_eq!(Player::default().after(select.clone()), None);

    for start in [vec![Play(50.0, Playing)], short_pause()[..2].to_vec()] {
        let selected = after(&after(&Player::default(), &start), std::slice::from_ref(&select));
        assert_eq!((selected.selection(), selected.is_moving()), (Some(Machine::Service), false));
        for command in commands().into_iter().filter(|it| selected.after(it.clone()).is_some()) {
            assert_eq!(after(&selected, &[command]).selection(), None);
        }
        let restored = after(&Player::default(), &[Restore(Box::new(selected.clone()))]);
        assert_eq!(restored, after(&selected, &[Deselect]));
    }
}

#[test]
fn played_clock_stops_and_runs_on_without_a_reserved_entry() {
    let live = Arc::new(Session::invited("scenario=custom&work=3").live);
    let start = [Prepare(live.open.clone().into()), StandInReady(live.clone(), Stopped)];
    let waiting = after(&Player::default(), &start);
    assert!(waiting.is_played() && !waiting.is_moving() && !waiting.awaits_resume());
    assert_eq!(waiting.after(EndReservation), None);
    assert_eq!(waiting.after(ResumeClient), None);

    let running = after(&waiting, &[SetClock(live.start_ms, Playing)]);
    assert_eq!(after(&running, &[Stop]), waiting);
    let ended = after(&running, &[Advance(f64::MAX)]);
    assert!(ended.has_live_clock_stopped() && !ended.wants_more());
    assert!(after(&ended, &[SetClock(live.duration_ms, Playing)]).wants_more());
    assert_eq!(after(&ended, &[ShowWholeRun]).viewing(), Viewing::Played);
}
