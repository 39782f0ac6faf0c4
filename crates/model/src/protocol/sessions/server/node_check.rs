//! The health check of a client's host, which ends its session whatever is left of its lease.

use super::SessionService;
use crate::context::Context;
use crate::event::LockEndReason;
use crate::fact::{Effect, Fact};
use crate::node::{ClientId, ProcessId, ServerId};
use crate::time::Time;

impl SessionService {
    /// Starts the timeout of a client's host when it is partitioned, and cancels it when that heals.
    pub fn observe_node(&mut self, client: ClientId, context: &mut Context) {
        let Some(timeout) = self.rules.node_timeout else { return };
        let is_partitioned = context.network.is_partitioned(client, ServerId::FIRST);
        for index in 0..self.queue.len() {
            let session = &mut self.queue[index];
            if session.process.client != client {
                continue;
            }
            let deadline = session.node_deadline.unwrap_or(context.now + timeout);
            session.node_deadline = if is_partitioned { Some(deadline) } else { None };
            self.schedule_check(self.queue[index].process, context);
        }
    }

    /// Returns when the host of a partitioned holder counts as failed.
    pub fn holder_node_deadline(&self) -> Option<Time> {
        self.holder_session()?.node_deadline
    }

    /// Ends a client's session if its host has been unreachable for too long.
    pub(super) fn check_node(&mut self, process: ProcessId, context: &mut Context) {
        let deadline = self.session(process).and_then(|session| session.node_deadline);
        if deadline.is_none_or(|at| at > context.now) {
            return;
        }

        if self.holder_id() == Some(process) {
            context.report(Fact::NodeCheckFailed(Effect::Partition(process.client, None)));
        }
        self.remove_session(process, LockEndReason::NodeFailed, context);
    }
}
