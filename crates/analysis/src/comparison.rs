//! Finds the point at which two runs diverge.

use locksim_model::event::{LockValue, Node, RejectReason, Version, Write};
use locksim_model::fault::Ppm;
use locksim_model::{Duration, EventKind, ServerId, Time};

use super::annotation::{annotate, omissions};
use super::run::Run;

/// The first difference between two runs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Difference {
    /// When the runs diverge, measured from their start.
    pub at: Time,
    /// For each run, the number of the first step that differs, or `None` if the run has no more
    /// steps. That step may occur later than `at`.
    pub steps: [Option<u32>; 2],
}

/// Returns the first step at which two runs differ in actor, event kind or time. Details such as
/// tokens are ignored, so using a different service does not by itself count as a difference.
pub fn first_difference(left: &Run, right: &Run) -> Option<Difference> {
    let is_multi_server = [left, right].map(|run| run.multi_server_count().is_some());
    let [left_steps, right_steps] =
        [left, right].map(|run| comparable_steps(run, is_multi_server[0] == is_multi_server[1]));
    let common = left_steps
        .iter()
        .zip(&right_steps)
        .take_while(|((_, left), (_, right))| left == right)
        .count();
    let next = [left_steps.get(common), right_steps.get(common)];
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

/// Returns the numbered steps of a run in a form that can be compared.
///
/// If `per_server` is false, all servers are treated as one, and steps that set or remove a lock
/// key are omitted. This allows comparing a multi-server run with a single-server run.
fn comparable_steps(run: &Run, per_server: bool) -> Vec<(u32, ComparedStep)> {
    let omissions = omissions(run);
    let steps = (1..).zip(annotate(run).into_iter().filter(|annotated| annotated.is_step));
    let steps = steps.filter_map(|(number, annotated)| {
        let event = run.trace.events.get(annotated.event)?;
        let is_key_change =
            matches!(event.kind, EventKind::KeySet { .. } | EventKind::KeyRemoved { .. });
        if is_key_change && !per_server {
            return None;
        }

        let actor = match event.actor {
            Node::Server(_) if !per_server => Node::Server(ServerId::FIRST),
            actor => actor,
        };
        // The log also has a line for each omission.
        let number = number
            + omissions.partition_point(|omission| omission.next_event <= annotated.event) as u32;
        let step = ComparedStep { at: event.at, actor, kind: normalize_event(event.kind) };
        Some((number, step))
    });
    steps.collect()
}

/// Clears the details of an event that should not count as a difference, such as tokens and
/// durations. They either follow from the settings or show up in later steps anyway.
fn normalize_event(kind: EventKind) -> EventKind {
    let until = Time::ZERO;
    let version = Version::default();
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
        EventKind::StillDisconnected { cause, .. } => {
            EventKind::StillDisconnected { cause, until: Time::NEVER }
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
    Write {
        token: None,
        value: None,
        base_version: Version::default(),
        sent_at: Time::ZERO,
        ..write
    }
}
