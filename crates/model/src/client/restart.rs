//! The replacement of a client's process after a crash or a shutdown.

use super::{Client, FaultState, Phase};
use crate::context::Context;
use crate::event::EventKind;
use crate::event_queue::{ScheduledEvent, Timer};
use crate::fault::{FaultKind, Target};
use crate::message::Message;
use crate::node::{Node, ProcessId, Version};
use crate::protocol::LockClient;
use crate::time::Duration;
use crate::workload::TaskState;

/// The shortest time until a restart, so that the events of two processes never share an instant.
const MIN_DOWNTIME: Duration = Duration::from_micros(1);

impl Client {
    /// Schedules the end of a crash or a shutdown that takes effect now, unless `downtime` is `None`.
    pub(super) fn schedule_restart(
        &mut self,
        kind: FaultKind,
        downtime: Option<Duration>,
        context: &mut Context,
    ) {
        let Some(downtime) = downtime else { return };
        let at = context.now + downtime.max(MIN_DOWNTIME);
        self.fault_state.awaits_restart = true;
        context.faults.extend_horizon(at);
        context.event_queue.schedule(at, ScheduledEvent::FaultEnds(kind, Target::Client(self.id)));
    }

    /// Cancels the restart that a shutdown has scheduled, because a crash overtakes that shutdown.
    pub(super) fn cancel_restart(&mut self, context: &mut Context) {
        if std::mem::take(&mut self.fault_state.awaits_restart) {
            let end = ScheduledEvent::FaultEnds(FaultKind::Shutdown, Target::Client(self.id));
            context.event_queue.cancel(|event| *event == end);
        }
    }

    /// Starts a new process. Only what belongs to the host remains: its clock, its job schedule and
    /// the connections that its kernel is still closing.
    pub fn restart(&mut self, context: &mut Context) {
        let id = self.id;
        // A graceful shutdown may still be waiting for a reply.
        if self.phase != Phase::Dead {
            self.protocol.on_process_exit(context);
        }
        if let LockClient::Connection(connection) = &self.protocol
            && connection.is_open()
        {
            self.closing_connections.push(connection.clone());
        }
        context.event_queue.cancel(|event| match *event {
            ScheduledEvent::ClientTimer(_, Timer::JobDue(_) | Timer::RetryClose) => false,
            ScheduledEvent::ClientTimer(client, _) => client == id,
            ScheduledEvent::FaultEnds(kind, target) => {
                target == Target::Client(id)
                    && (kind.ends_process() || matches!(kind, FaultKind::Pause | FaultKind::Hang))
            }
            _ => false,
        });

        context.generations[id.index()] = context.generations[id.index()].next();
        context.attempts[id.index()] = context.attempts[id.index()].next();
        *self = Client {
            task: self.task.after_restart(self.workload),
            protocol: self.protocol.successor(context.process(id)),
            phase: Phase::Idle,
            held_lock: None,
            read_version: Version::default(),
            fault_state: FaultState::default(),
            closing_connections: std::mem::take(&mut self.closing_connections),
            ..*self
        };
        context.emit(Node::Client(id), EventKind::Restarted);

        match self.task {
            TaskState::Cron(_) => self.restart_scheduler(context),
            TaskState::Update(updater) if updater.is_confirmed => {
                context.emit(Node::Client(id), EventKind::Finished);
                self.phase = Phase::Done;
            }
            TaskState::Update(_) | TaskState::Leader(_) => {
                self.phase = Phase::Waiting;
                context.set_timer(id, self.setup.start.max(context.now), Timer::Acquire);
            }
        }
    }

    /// Returns whether the kernel is still closing a connection of an earlier process.
    pub fn is_closing_connection(&self) -> bool {
        !self.closing_connections.is_empty()
    }

    /// Closes the connections of earlier processes again, if that is due.
    pub(super) fn retry_closing(&mut self, context: &mut Context) {
        for connection in &mut self.closing_connections {
            connection.on_timer(Timer::RetryClose, context);
        }
    }

    /// Handles a message for an earlier process, which at most the kernel still waits for.
    pub fn receive_orphaned(
        &mut self,
        recipient: ProcessId,
        message: Message,
        context: &mut Context,
    ) {
        self.closing_connections.retain_mut(|connection| {
            if connection.process == recipient {
                connection.on_message(message, context);
            }
            connection.is_open()
        });
    }
}
