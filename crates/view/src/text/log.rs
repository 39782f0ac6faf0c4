//! The step log, which lists the notable events of a run as numbered sentences.

use locksim_analysis::annotation::AnnotatedEvent;
use locksim_analysis::{Run, annotate};
use locksim_model::Time;
use locksim_model::event::Node;

use super::events::{NarrationStyle, describe_event};
use super::names::{actor_name, format_instant};

/// One entry in the step log.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogLine {
    /// The step number, starting at 1.
    pub number: u32,
    /// The time of the event.
    pub at: Time,
    /// The node at which the event occurs.
    pub actor: Node,
    /// The description of the event.
    pub text: String,
    /// The index of the event in [`Trace::events`](locksim_model::Trace::events). If the step
    /// covers several events, this is the index of the first.
    pub event_index: usize,
}

/// Returns the step log of a run.
pub fn step_log(run: &Run) -> Vec<LogLine> {
    let events = annotate(run);
    let described = events
        .iter()
        .filter_map(|it| Some((it, describe_event(it, NarrationStyle::Log, run.setup())?)));
    let line = |(number, (&AnnotatedEvent { at, actor, event: event_index, .. }, text))| LogLine {
        number,
        at,
        actor,
        text,
        event_index,
    };
    (1..).zip(described).map(line).collect()
}

/// Returns the line that describes the event at `index` of a run's trace. The log folds a repeated
/// event into its first occurrence, and omits others that the line before them implies.
pub fn line_of_event<'a>(run: &Run, lines: &'a [LogLine], index: usize) -> Option<&'a LogLine> {
    let earlier = &lines[..lines.partition_point(|line| line.event_index <= index)];
    let same = earlier.iter().rfind(|line| run.are_alike(line.event_index, index));
    let first_of_event =
        |line: &LogLine| earlier.iter().find(|it| it.event_index == line.event_index);
    same.and_then(first_of_event).or(earlier.last())
}

/// Formats the step log as plain text, with one line per step.
pub fn log_text(run: &Run) -> String {
    let lines = step_log(run);
    let time_width = lines.iter().map(|line| format_instant(line.at).len()).fold(11, usize::max);
    let actor = |line: &LogLine| actor_name(line.actor, run.setup());
    let actor_width = lines.iter().map(|line| actor(line).len()).fold(9, usize::max);
    let line = |line: &LogLine| {
        let actor = actor(line);
        let at = format_instant(line.at);
        format!("{:>3}  {at:>time_width$}  {actor:<actor_width$}  {}\n", line.number, line.text)
    };
    lines.iter().map(line).collect()
}
