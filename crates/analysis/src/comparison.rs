//! Finds where two runs part.

use locksim_model::{
    Duration, EventKind, LockValue, Node, Ppm, Refusal, ServerId, Time, Version, Write,
};

use super::moment::moments;
use super::run::Run;

/// The first moment at which two runs differ.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Difference {
    /// When, since the beginning of the runs.
    pub at: Time,
    /// For each run, the number of its first step that the other run does not have in the same
    /// place. `None`: the run has no more steps. The step can come later than `at`.
    pub steps: [Option<u32>; 2],
}

/// Finds the first moment at which two runs differ in who does what, and when. Details such as the
/// token are ignored, so another service is no difference by itself.
pub fn first_difference(this: &Run, that: &Run) -> Option<Difference> {
    let several = [this, that].map(|run| run.servers().is_some());
    let [these, those] = [this, that].map(|run| course(run, several[0] == several[1]));
    let alike = these.iter().zip(&those).take_while(|((_, this), (_, that))| this == that).count();
    let next = [these.get(alike), those.get(alike)];
    let at = next.iter().flatten().map(|(_, step)| step.at).min()?;
    Some(Difference { at, steps: next.map(|step| step.map(|(number, _)| *number)) })
}

/// The parts of a step that are compared.
#[derive(PartialEq, Eq)]
struct Step {
    at: Time,
    actor: Node,
    kind: EventKind,
}

/// The steps of a run, with their numbers. Without `each_server`, all servers count as one, and
/// their single keys are left out. That makes a run with several servers comparable to one with a
/// single server.
fn course(run: &Run, each_server: bool) -> Vec<(u32, Step)> {
    let steps = (1..).zip(moments(run).into_iter().filter(|moment| moment.is_step));
    let steps = steps.filter_map(|(number, moment)| {
        let event = run.trace.events.get(moment.event)?;
        let is_key = matches!(event.kind, EventKind::KeySet { .. } | EventKind::KeyGone { .. });
        let actor = match event.actor {
            Node::Server(_) if !each_server => Node::Server(ServerId::FIRST),
            actor => actor,
        };
        let step = Step { at: event.at, actor, kind: plain(event.kind) };
        (each_server || !is_key).then_some((number, step))
    });
    steps.collect()
}

/// An event without the details that follow from the settings alone, or that later steps show
/// anyway.
fn plain(kind: EventKind) -> EventKind {
    let (until, version) = (Time::ZERO, Version::default());
    match kind {
        EventKind::Refused { .. } => {
            EventKind::Refused { won: 0, answered: 0, retry_in: Duration::ZERO }
        }
        EventKind::Acquired { .. } => EventKind::Acquired { token: None, value: None, until },
        EventKind::Extended { .. } => EventKind::Extended { until },
        EventKind::Read { value, .. } => EventKind::Read { value, version },
        EventKind::Paused { .. } => EventKind::Paused { length: Duration::ZERO },
        EventKind::WriteSent { .. } => EventKind::WriteSent { token: None, base: version },
        EventKind::Queued { client, .. } => EventKind::Queued { client, token: None },
        EventKind::Granted { client, .. } => EventKind::Granted { client, token: None },
        EventKind::HeldBack { .. } => EventKind::HeldBack { until },
        EventKind::KeySet { client, .. } => {
            EventKind::KeySet { client, value: LockValue::default() }
        }
        EventKind::Jumped { .. } => EventKind::Jumped { by: Duration::ZERO },
        EventKind::Slewed { .. } => EventKind::Slewed { by: Duration::ZERO, rate: Ppm::default() },
        EventKind::Promoted { .. } => EventKind::Promoted { behind: Duration::ZERO },
        EventKind::ClockSet { to, .. } => {
            EventKind::ClockSet { to, by: Duration::ZERO, rate: None }
        }
        EventKind::LivesOn { client, .. } => EventKind::LivesOn { client, length: None },
        EventKind::ServerDown { .. } => EventKind::ServerDown { down: None },
        EventKind::CutOff { server, .. } => EventKind::CutOff { server, length: None },
        EventKind::Delayed { route, topic, by } => {
            EventKind::Delayed { route, topic, by: by.map(|_| Duration::ZERO) }
        }
        EventKind::WriteAccepted { write, .. } => {
            EventKind::WriteAccepted { write: plain_write(write), version }
        }
        EventKind::WriteRejected { write, .. } => {
            EventKind::WriteRejected { write: plain_write(write), why: Refusal::Sequencer }
        }
        _ => kind,
    }
}

fn plain_write(write: Write) -> Write {
    let (token, value, base, sent) = (None, None, Version::default(), Time::ZERO);
    Write { token, value, base, sent, ..write }
}
