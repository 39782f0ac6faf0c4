//! The state machine of playback, which also owns a [live run](crate::diagram::live) and the selected
//! machine.
//!
//! ```text
//!      Prepare           StandInReady        ResumeClient            RunReady
//! any ────────▶ Preparing ───────────▶ Live ───────────▶ Resuming ───────────▶ Story
//! ```
//!
//! Each action prepares a played run anew. Only the pause of a scenario goes on to its story, and its URL
//! changes only then, so there is nothing to restore if another command cancels it. Positions are in
//! milliseconds of playback time.

use std::sync::Arc;

use locksim_analysis::live::{Machine, OpenRun};

use crate::diagram::live::{Horizon, LiveRun};
use crate::text::Verdict;

/// What the player shows.
#[derive(Clone, PartialEq, Debug, Default)]
pub enum Phase {
    /// The whole run, without a playhead.
    #[default]
    WholeRun,
    /// The whole run, with this verdict in place of its own.
    OtherVerdict(Arc<Verdict>),
    /// A position in the run's story.
    Story {
        /// The position.
        elapsed: f64,
        /// Whether the position advances, and how far.
        motion: Motion,
        /// The [`LiveRun::horizon`] of the pause that has led here, whose time axis stays.
        horizon: Option<Horizon>,
        /// The caption that precedes that of the position, which waits for it.
        introduction: Option<&'static str>,
    },
    /// The stand-in of this run is being simulated.
    Preparing(Arc<OpenRun>),
    /// The clock of a live run has reached this position.
    Live(Arc<LiveRun>, f64, Motion),
    /// The playhead waits at this position for the run that the reader's press has set.
    Resuming(Arc<LiveRun>, f64),
}

/// How a position in the story advances.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Motion {
    /// It waits for the reader.
    Stopped,
    /// It runs by itself.
    Playing,
    /// It moves to this position, which has the next caption, and stops there.
    Stepping(f64),
}

/// What the reader has seen of the current run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Viewing {
    /// It has not been played.
    #[default]
    Unplayed,
    /// It has played by itself, at least in part.
    Played,
    /// It comes from a live pause that was too short to show what a long one does.
    ResumedEarly,
}

/// A command to the player, or the arrival of something that it waits for.
#[derive(Clone, Debug)]
pub enum Input {
    /// Shows the whole of another run.
    ChangeRun,
    /// Shows the whole run.
    ShowWholeRun,
    /// Shows the whole run with another verdict.
    ShowVerdict(Arc<Verdict>),
    /// Stops at a position in the story.
    Seek(f64),
    /// Plays the story from a position.
    Play(f64, Motion),
    /// Plays the story from a position, after showing this caption over the keyframe before it.
    Introduce(f64, &'static str),
    /// Stops at the current position. The pause of a scenario has none in the story, and is canceled.
    Stop,
    /// The animation has reached a position, which ends any introduction.
    Advance(f64),
    /// Starts a live run. The pause of a scenario also reserves a history entry.
    Prepare(Arc<OpenRun>),
    /// The stand-in has been simulated, and has this pace.
    StandInReady(Arc<LiveRun>, Motion),
    /// Puts the clock of a live run at a position.
    SetClock(f64, Motion),
    /// Stops at the playhead, and selects a machine. Any other command ends the selection.
    Select(Machine),
    /// Ends the selection.
    Deselect,
    /// Returns to an earlier state, without its selection.
    Restore(Box<Player>),
    /// Ends the pause of a scenario at the current position.
    ResumeClient,
    /// The run that follows the live pause has been simulated.
    RunReady {
        /// The position in its story at which the reader has resumed client A.
        from: f64,
        /// Whether a longer pause would have had another outcome.
        is_early: bool,
    },
    /// Leaves a live run for the run in the URL.
    LeaveLiveRun,
    /// An edit has taken the reserved history entry, or Back has left it.
    EndReservation,
}

/// The state of playback. It changes only by [`Player::after`].
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Player {
    phase: Phase,
    viewing: Viewing,
    selection: Option<Machine>,
    /// Whether the current history entry is the copy that lets Back cancel a live pause. It outlives
    /// the pause, because the action that has ended that may go on to make an edit. Figures and the
    /// lesson record no edits in the history, and ignore it.
    has_reserved_entry: bool,
}

impl Player {
    /// Returns the next state, or `None` if `input` means nothing in this phase, like a simulation
    /// that finishes after its pause was canceled.
    pub fn after(&self, input: Input) -> Option<Player> {
        use Phase::*;
        let Player { mut viewing, mut has_reserved_entry, .. } = *self;
        let selection = match input {
            Input::Select(machine) => Some(machine),
            Input::EndReservation => self.selection,
            _ => None,
        };
        let horizon = if self.is_played() { None } else { self.horizon() };
        let story = |elapsed, motion| Story { elapsed, motion, horizon, introduction: None };
        let phase = match (input, &self.phase) {
            (Input::ChangeRun, _) => {
                viewing = Viewing::Unplayed;
                WholeRun
            }
            (Input::ShowVerdict(verdict), _) => OtherVerdict(verdict),
            (Input::Seek(to), _) => story(to, Motion::Stopped),
            (Input::Stop | Input::Select(_), &Story { elapsed, introduction, .. }) => {
                Story { elapsed, motion: Motion::Stopped, horizon, introduction }
            }
            (Input::Stop, Live(live, elapsed, _)) if self.is_played() => {
                Live(live.clone(), *elapsed, Motion::Stopped)
            }
            (Input::Select(_), Live(live, elapsed, _)) => {
                Live(live.clone(), *elapsed, Motion::Stopped)
            }
            (Input::Deselect, phase) if self.selection.is_some() => phase.clone(),
            (Input::Restore(earlier), _) => return Some(Player { selection: None, ..*earlier }),
            (Input::ShowWholeRun | Input::Stop, _) => WholeRun,
            (Input::Play(from, motion), _) => {
                if viewing == Viewing::Unplayed && motion == Motion::Playing {
                    viewing = Viewing::Played;
                }
                story(from, motion)
            }
            (Input::Introduce(elapsed, caption), _) => {
                viewing = Viewing::Played;
                Story { elapsed, motion: Motion::Playing, horizon, introduction: Some(caption) }
            }
            (Input::Advance(to), &Story { motion: Motion::Stepping(goal), .. }) if to >= goal => {
                story(goal, Motion::Stopped)
            }
            (Input::Advance(to), &Story { motion, .. }) if self.is_moving() => story(to, motion),
            (Input::Advance(to), Live(live, _, motion)) if self.is_moving() => {
                let motion = if to < live.duration_ms { *motion } else { Motion::Stopped };
                Live(live.clone(), to.min(live.duration_ms), motion)
            }
            (Input::SetClock(to, motion), Live(live, ..)) => Live(live.clone(), to, motion),
            (Input::Prepare(open), _) if open.is_played() => {
                viewing = Viewing::Played;
                Preparing(open)
            }
            (Input::Prepare(open), _) if !self.is_live() => {
                has_reserved_entry = true;
                Preparing(open)
            }
            (Input::StandInReady(live, motion), Preparing(open)) if live.open == **open => {
                let start_ms = live.start_ms;
                Live(live, start_ms, motion)
            }
            (Input::ResumeClient, Live(live, elapsed, _)) if self.awaits_resume() => {
                viewing = Viewing::Played;
                Resuming(live.clone(), *elapsed)
            }
            (Input::RunReady { from, is_early }, Resuming(..)) => {
                if is_early {
                    viewing = Viewing::ResumedEarly;
                }
                story(from, Motion::Playing)
            }
            (Input::LeaveLiveRun, _) if self.is_live() => WholeRun,
            (Input::EndReservation, phase) if has_reserved_entry => {
                has_reserved_entry = false;
                if self.awaits_resume() { WholeRun } else { phase.clone() }
            }
            _ => return None,
        };
        Some(Player { phase, viewing, selection, has_reserved_entry })
    }

    /// Returns what the player shows.
    pub fn phase(&self) -> &Phase {
        &self.phase
    }

    /// Returns what the reader has seen of the current run.
    pub fn viewing(&self) -> Viewing {
        self.viewing
    }

    /// Returns the position, or `None` if there is no playhead.
    pub fn elapsed(&self) -> Option<f64> {
        match self.phase {
            Phase::WholeRun | Phase::OtherVerdict(_) | Phase::Preparing(_) => None,
            Phase::Story { elapsed, .. }
            | Phase::Live(_, elapsed, _)
            | Phase::Resuming(_, elapsed) => Some(elapsed),
        }
    }

    /// Returns the caption that is shown before that of the position, if any.
    pub fn introduction(&self) -> Option<&'static str> {
        if let Phase::Story { introduction, .. } = self.phase { introduction } else { None }
    }

    /// Returns the machine whose actions the reader sees, if any.
    pub fn selection(&self) -> Option<Machine> {
        self.selection
    }

    /// Returns whether the clock of a live run has reached its end, so that only the reader can go on.
    pub fn has_live_clock_stopped(&self) -> bool {
        matches!(&self.phase, Phase::Live(live, elapsed, _) if *elapsed >= live.duration_ms)
    }

    /// Returns whether the reader has started the clock of a live run at its end.
    pub fn wants_more(&self) -> bool {
        self.has_live_clock_stopped() && matches!(self.phase, Phase::Live(.., Motion::Playing))
    }

    /// Returns whether the position advances.
    pub fn is_moving(&self) -> bool {
        let (Phase::Story { motion, .. } | Phase::Live(.., motion)) = self.phase else {
            return false;
        };
        motion != Motion::Stopped && !self.has_live_clock_stopped()
    }

    /// Returns whether the position advances by itself, and not just by one step.
    pub fn is_playing(&self) -> bool {
        self.is_moving() && !matches!(self.phase, Phase::Story { motion: Motion::Stepping(_), .. })
    }

    /// Returns the run whose stand-in is shown instead of the run in the URL, if any.
    pub fn open_run(&self) -> Option<&OpenRun> {
        match &self.phase {
            Phase::Preparing(open) => Some(open),
            Phase::Live(live, ..) => Some(&live.open),
            Phase::WholeRun
            | Phase::OtherVerdict(_)
            | Phase::Story { .. }
            | Phase::Resuming(..) => None,
        }
    }

    /// Returns whether the reader has started the pause of a scenario, and has yet to end it.
    pub fn awaits_resume(&self) -> bool {
        self.open_run().is_some_and(|open| !open.is_played())
    }

    /// Returns whether the reader is playing a run.
    pub fn is_played(&self) -> bool {
        self.open_run().is_some_and(OpenRun::is_played)
    }

    /// Returns whether the reader has selected a machine, or is playing a run that has a fault. The
    /// page around the diagram then keeps its layout.
    pub fn is_acting(&self) -> bool {
        let has_faults = |open: &OpenRun| !open.stand_in().params().faults.is_empty();
        self.selection.is_some() || (self.is_played() && self.open_run().is_some_and(has_faults))
    }

    /// Returns whether a live run takes the place of the story.
    pub fn is_live(&self) -> bool {
        matches!(self.phase, Phase::Preparing(_) | Phase::Live(..) | Phase::Resuming(..))
    }

    /// Returns whether a live pause has ended without an edit, so that its history entry must go.
    pub fn has_unused_entry(&self) -> bool {
        self.has_reserved_entry && !self.is_live()
    }

    /// Returns the live run that paces the playhead, if any.
    pub fn pace(&self) -> Option<&Arc<LiveRun>> {
        let (Phase::Live(live, ..) | Phase::Resuming(live, _)) = &self.phase else { return None };
        Some(live)
    }

    /// Returns the time that the axis covers in a live run, and in the playback that follows a pause.
    pub fn horizon(&self) -> Option<Horizon> {
        if let Phase::Story { horizon, .. } = self.phase {
            horizon
        } else {
            Some(self.pace()?.horizon)
        }
    }

    /// Returns the verdict to show instead of the run's own, if any.
    pub fn verdict_override(&self) -> Option<&Verdict> {
        if let Phase::OtherVerdict(verdict) = &self.phase { Some(verdict) } else { None }
    }
}
