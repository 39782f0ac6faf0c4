//! The statements of a client's critical section, and which of them it is executing.

use locksim_model::{Anchor, ClientId, EventKind, Start, Time, Trace};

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
        let past = trace.events.iter().enumerate().take_while(|(_, event)| event.at <= at);
        let mut current: Option<Statement> = None;
        let mut resumes_with = None;
        for (index, event) in past.filter(|(_, event)| event.client() == Some(client)) {
            let next = match event.kind {
                EventKind::LockRequested => Some(Statement::Acquire),
                EventKind::Acquired { .. } => Some(Statement::Read),
                EventKind::Read { .. } => Some(Statement::Work),
                EventKind::LeaseChecked { .. } => Some(Statement::Check),
                EventKind::WriteSent { .. } => Some(Statement::Write),
                EventKind::Releasing | EventKind::ReleaseDeferred { .. } => {
                    Some(Statement::Release)
                }
                EventKind::Finished | EventKind::Retrying | EventKind::Restarted => None,
                EventKind::Aborted { reason } if reason.was_waiting() => None,
                EventKind::Paused { .. } => {
                    let pause = trace.causes.faults.iter().find(|pause| pause.event == index);
                    let previous = current
                        .and_then(|statement| statement.paused_before(pause?.fault.start, client));
                    resumes_with = previous.and(current);
                    previous.or(current)
                }
                EventKind::Resumed => resumes_with.take().or(current),
                _ => continue,
            };
            current = next;
        }
        current
    }

    /// Returns the preceding statement if a pause that begins at `start` keeps
    /// the client from starting it. No event marks the start of the read or of the work.
    fn paused_before(self, start: Start, client: ClientId) -> Option<Statement> {
        let is_at = |anchor| start == Start::at_anchor(client, anchor);
        match self {
            Statement::Read if is_at(Anchor::Read) => Some(Statement::Acquire),
            Statement::Work if is_at(Anchor::Work) => Some(Statement::Read),
            Statement::Acquire
            | Statement::Read
            | Statement::Work
            | Statement::Check
            | Statement::Write
            | Statement::Release => None,
        }
    }
}
