//! The step log: every event that a reader cares about, as a numbered sentence.

use super::folds::Folds;
use super::names::{actor_name, instant};
use super::steps::StepWriter;
use crate::sim::{Ending, Node, Time, Trace};

/// How many steps are told at the most.
const MOST_STEPS: usize = 500;

/// A step of a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Line {
    /// Its number, counted from 1.
    pub number: u32,
    /// When it happens.
    pub at: Time,
    /// Who acts.
    pub actor: Node,
    /// What happens.
    pub text: String,
    /// The place in [`Trace::events`] of the event that it tells of, or of the first of several.
    pub event: usize,
}

/// The steps of a run. The same thing at several servers at once is one step, and so are repeated
/// tries, periods and updates.
pub fn log(trace: &Trace) -> Vec<Line> {
    let mut writer = StepWriter::new(trace);
    let (folds, mut lines) = (Folds::of(trace), Vec::new());
    for (index, event) in trace.events.iter().enumerate() {
        let text = match lines.len() {
            _ if index + 1 == trace.events.len() && trace.outcome.ending == Ending::CutShort => {
                Some("The run is cut short here. The rest is not known.".into())
            }
            MOST_STEPS => {
                Some("The later steps are left out. The JSON file has all events.".into())
            }
            told if told > MOST_STEPS => None,
            _ if folds.is_repeat(index) => folds.note(index),
            _ => writer.tell(index, event),
        };
        if let Some(text) = text {
            let number = lines.len() as u32 + 1;
            lines.push(Line { number, at: event.at, actor: event.actor, text, event: index });
        }
        writer.note(index, event);
    }
    lines
}

/// The log as plain text, one line for each step.
pub fn log_text(trace: &Trace) -> String {
    let lines = log(trace);
    let width = lines.iter().map(|line| instant(line.at).len()).fold(11, usize::max);
    let line = |line: &Line| {
        let actor = actor_name(line.actor, &trace.setup);
        let at = instant(line.at);
        format!("{:>3}  {at:>width$}  {actor:<9}  {}\n", line.number, line.text)
    };
    lines.iter().map(line).collect()
}
