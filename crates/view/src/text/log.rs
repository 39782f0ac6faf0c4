//! The step log: every event that a reader cares about, as a numbered sentence.

use locksim_analysis::annotation::AnnotatedEvent;
use locksim_analysis::{Run, annotate};
use locksim_model::{Node, Time};

use super::events::{NarrationStyle, describe_event};
use super::names::{actor_name, format_instant};

/// A step of a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogLine {
    /// Its number, counted from 1.
    pub number: u32,
    /// When it happens.
    pub at: Time,
    /// Who acts.
    pub actor: Node,
    /// What happens.
    pub text: String,
    /// The place in [`Trace::events`](locksim_model::Trace::events) of the event that it tells of, or of the first of several.
    pub event_index: usize,
}

/// The steps of a run.
pub fn step_log(run: &Run) -> Vec<LogLine> {
    let moments = annotate(run);
    let told = moments
        .iter()
        .filter_map(|it| Some((it, describe_event(it, NarrationStyle::Log, run.setup())?)));
    let line = |(number, (&AnnotatedEvent { at, actor, event: event_index, .. }, text))| LogLine {
        number,
        at,
        actor,
        text,
        event_index,
    };
    (1..).zip(told).map(line).collect()
}

/// The log as plain text, one line for each step.
pub fn log_text(run: &Run) -> String {
    let lines = step_log(run);
    let width = lines.iter().map(|line| format_instant(line.at).len()).fold(11, usize::max);
    let actor = |line: &LogLine| actor_name(line.actor, run.setup());
    let names = lines.iter().map(|line| actor(line).len()).fold(9, usize::max);
    let line = |line: &LogLine| {
        let actor = actor(line);
        let at = format_instant(line.at);
        format!("{:>3}  {at:>width$}  {actor:<names$}  {}\n", line.number, line.text)
    };
    lines.iter().map(line).collect()
}
