//! How good the news in a headline is.

use locksim_model::OutcomeClass;
use serde::{Deserialize, Serialize};

use super::episode::Episodes;
use super::notes::{Note, StepdownEffect};
use super::step::StepKind;
use crate::run::Run;

/// The tone of a headline.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Tone {
    /// A write is lost, work is done twice or not at all, or a leader steps down needlessly.
    Failure,
    /// Nothing fails, but only because of the run's timing.
    Luck,
    /// Nothing fails, and a mechanism is the reason.
    Safe,
}

impl Tone {
    /// Returns `None` if the outcome of the run is unknown, or is good only because of an assumption
    /// that no real client meets.
    pub(super) fn of(run: &Run, episodes: &Episodes, notes: &[Note]) -> Option<Tone> {
        let has_lucky_step = episodes.iter().any(|chain| chain.has(StepKind::is_luck))
            && !run.is_safe_at_any_timing();
        let is_needed_stepdown = notes
            .iter()
            .any(|note| matches!(note, Note::Stepdown(StepdownEffect::PreservedSafety)));
        Some(match run.trace.outcome.class() {
            OutcomeClass::Incomplete => return None,
            class if class.is_violation() && !is_needed_stepdown => Tone::Failure,
            _ if notes.iter().any(
                |note| matches!(note, Note::Assumption(assumption) if assumption.is_unrealistic()),
            ) =>
            {
                return None;
            }
            _ if has_lucky_step || notes.iter().any(Note::is_luck) => Tone::Luck,
            _ => Tone::Safe,
        })
    }

    /// Returns the tone's name, as it is in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Tone::Failure => "failure",
            Tone::Luck => "luck",
            Tone::Safe => "safe",
        }
    }
}
