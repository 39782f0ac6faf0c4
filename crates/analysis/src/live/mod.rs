//! Runs whose faults the reader starts and ends while the clock runs.
//!
//! There is no live world: an [`Action`] edits the faults, and the run is simulated again from zero. The
//! result is an [`OpenRun`], in which the past is the same as before.

mod action;
mod open_run;

pub use action::{Action, ActionError, Machine, actions, latest_opposite, with_new_fault};
pub use open_run::{OpenRun, TENTH, TICK, next_short_time, pause_until};
