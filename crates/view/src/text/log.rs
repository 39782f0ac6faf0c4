//! The step log: every event that a reader cares about, as a numbered sentence.

use locksim_analysis::moment::Moment;
use locksim_analysis::{Run, moments};
use locksim_model::{Node, Time};

use super::moments::{Voice, say};
use super::names::{actor_name, instant};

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
    /// The place in [`Trace::events`](locksim_model::Trace::events) of the event that it tells of, or of the first of several.
    pub event: usize,
}

/// The steps of a run.
pub fn log(run: &Run) -> Vec<Line> {
    let moments = moments(run);
    let told = moments.iter().filter_map(|it| Some((it, say(it, Voice::Log, run.setup())?)));
    let line = |(number, (&Moment { at, actor, event, .. }, text))| Line {
        number,
        at,
        actor,
        text,
        event,
    };
    (1..).zip(told).map(line).collect()
}

/// The log as plain text, one line for each step.
pub fn log_text(run: &Run) -> String {
    let lines = log(run);
    let width = lines.iter().map(|line| instant(line.at).len()).fold(11, usize::max);
    let actor = |line: &Line| actor_name(line.actor, run.setup());
    let names = lines.iter().map(|line| actor(line).len()).fold(9, usize::max);
    let line = |line: &Line| {
        let actor = actor(line);
        let at = instant(line.at);
        format!("{:>3}  {at:>width$}  {actor:<names$}  {}\n", line.number, line.text)
    };
    lines.iter().map(line).collect()
}
