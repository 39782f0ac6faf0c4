//! The statements of a client's critical section, and which of them it is executing.

use locksim_model::{Anchor, ClientId, EventKind, FaultKind, Setup, Start, Time, Trace};

/// A statement of the single-update workload, in program order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Statement {
    /// Acquires the lock.
    Acquire,
    /// Reads from storage.
    Read,
    /// Computes the new value.
    Work,
    /// Checks the lease. Only some clients have this statement.
    Check,
    /// Writes to storage.
    Write,
    /// Releases the lock.
    Release,
}

impl Statement {
    /// Returns the statement that `client` has most recently started at time `at`, or `None` if it
    /// has not requested the lock yet or has finished. A client that pauses between two statements
    /// stays at the first until it resumes.
    pub fn at(trace: &Trace, client: ClientId, at: Time) -> Option<Statement> {
        let past = trace.events.iter().take_while(|event| event.at <= at);
        let mut current: Option<Statement> = None;
        let (mut resumes_with, mut since) = (None, Time::ZERO);
        for event in past.filter(|event| event.client() == Some(client)) {
            let next = match event.kind {
                EventKind::LockRequested => Some(Statement::Acquire),
                EventKind::Acquired { .. } => Some(Statement::Read),
                EventKind::Read { .. } => Some(Statement::Work),
                EventKind::LeaseChecked { .. } => Some(Statement::Check),
                EventKind::WriteSent { .. } => Some(Statement::Write),
                EventKind::Releasing | EventKind::ReleaseDeferred { .. } => {
                    Some(Statement::Release)
                }
                EventKind::Finished | EventKind::Retrying => None,
                EventKind::Aborted { reason } if reason.was_waiting() => None,
                EventKind::Paused { .. } if event.at == since => {
                    let previous = current.and_then(|it| it.paused_before(&trace.setup, client));
                    resumes_with = previous.and(current);
                    previous.or(current)
                }
                EventKind::Resumed => resumes_with.take().or(current),
                _ => continue,
            };
            (current, since) = (next, event.at);
        }
        current
    }

    /// Returns the preceding statement if a pause that begins together with this statement keeps
    /// the client from starting it. No event marks the start of the read or of the work.
    fn paused_before(self, setup: &Setup, client: ClientId) -> Option<Statement> {
        let before_read = Start::at_anchor(client, Anchor::Read);
        let mut pauses = setup.faults.iter().filter(|it| it.kind == FaultKind::Pause);
        match self {
            Statement::Read => {
                pauses.any(|it| it.start == before_read).then_some(Statement::Acquire)
            }
            Statement::Work => Some(Statement::Read),
            Statement::Acquire | Statement::Check | Statement::Write | Statement::Release => None,
        }
    }
}
