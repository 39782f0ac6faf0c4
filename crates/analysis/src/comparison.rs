//! Finds where two runs part.

use locksim_model::{
    Duration, EventKind, LockValue, Node, Ppm, RejectReason, ServerId, Time, Version, Write,
};

use super::annotation::annotate;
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
    let several = [this, that].map(|run| run.multi_server_count().is_some());
    let [these, those] = [this, that].map(|run| comparable_steps(run, several[0] == several[1]));
    let alike = these.iter().zip(&those).take_while(|((_, this), (_, that))| this == that).count();
    let next = [these.get(alike), those.get(alike)];
    let at = next.iter().flatten().map(|(_, step)| step.at).min()?;
    Some(Difference { at, steps: next.map(|step| step.map(|(number, _)| *number)) })
}

/// The parts of a step that are compared.
#[derive(PartialEq, Eq)]
struct ComparedStep {
    at: Time,
    actor: Node,
    kind: EventKind,
}

/// The steps of a run, with their numbers. Without `each_server`, all servers count as one, and
/// their single keys are left out. That makes a run with several servers comparable to one with a
/// single server.
fn comparable_steps(run: &Run, each_server: bool) -> Vec<(u32, ComparedStep)> {
    let steps = (1..).zip(annotate(run).into_iter().filter(|moment| moment.is_step));
    let steps = steps.filter_map(|(number, moment)| {
        let event = run.trace.events.get(moment.event)?;
        let is_key = matches!(event.kind, EventKind::KeySet { .. } | EventKind::KeyRemoved { .. });
        let actor = match event.actor {
            Node::Server(_) if !each_server => Node::Server(ServerId::FIRST),
            actor => actor,
        };
        let step = ComparedStep { at: event.at, actor, kind: normalize_event(event.kind) };
        (each_server || !is_key).then_some((number, step))
    });
    steps.collect()
}

/// An event without the details that follow from the settings alone, or that later steps show
/// anyway.
fn normalize_event(kind: EventKind) -> EventKind {
    let (until, version) = (Time::ZERO, Version::default());
    match kind {
        EventKind::AcquireFailed { .. } => {
            EventKind::AcquireFailed { grants: 0, replies: 0, retry_in: Duration::ZERO }
        }
        EventKind::Acquired { .. } => EventKind::Acquired { token: None, value: None, until },
        EventKind::Renewed { .. } => EventKind::Renewed { until },
        EventKind::Read { value, .. } => EventKind::Read { value, version },
        EventKind::Paused { .. } => EventKind::Paused { duration: Duration::ZERO },
        EventKind::WriteSent { .. } => EventKind::WriteSent { token: None, base_version: version },
        EventKind::Queued { client, .. } => EventKind::Queued { client, token: None },
        EventKind::Granted { client, .. } => EventKind::Granted { client, token: None },
        EventKind::LockDelayBegan { .. } => EventKind::LockDelayBegan { until },
        EventKind::KeySet { client, .. } => {
            EventKind::KeySet { client, value: LockValue::default() }
        }
        EventKind::ServerClockJumped { .. } => EventKind::ServerClockJumped { by: Duration::ZERO },
        EventKind::ServerClockSlewed { .. } => {
            EventKind::ServerClockSlewed { by: Duration::ZERO, rate: Ppm::default() }
        }
        EventKind::ReplicaPromoted { .. } => EventKind::ReplicaPromoted { lag: Duration::ZERO },
        EventKind::ClientClockChanged { direction, .. } => {
            EventKind::ClientClockChanged { direction, by: Duration::ZERO, rate: None }
        }
        EventKind::SplitBrainBegan { client, .. } => {
            EventKind::SplitBrainBegan { client, duration: None }
        }
        EventKind::ServerDown { .. } => EventKind::ServerDown { downtime: None },
        EventKind::Partitioned { server, .. } => EventKind::Partitioned { server, duration: None },
        EventKind::MessageDelayed { route, topic, by } => {
            EventKind::MessageDelayed { route, topic, by: by.map(|_| Duration::ZERO) }
        }
        EventKind::WriteAccepted { write, .. } => {
            EventKind::WriteAccepted { write: normalize_write(write), version }
        }
        EventKind::WriteRejected { write, .. } => EventKind::WriteRejected {
            write: normalize_write(write),
            reason: RejectReason::InvalidSequencer,
        },
        _ => kind,
    }
}

fn normalize_write(write: Write) -> Write {
    let (token, value, base_version, sent_at) = (None, None, Version::default(), Time::ZERO);
    Write { token, value, base_version, sent_at, ..write }
}
