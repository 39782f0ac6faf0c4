//! Tracks what a client knows about its lease, and reports events to the harness.

use std::io::BufRead as _;
use std::sync::{Mutex, PoisonError};

use anyhow::{Result, ensure};

use crate::protocol::{ClientEvent, ClientEventKind};
use crate::time::Timestamp;

/// Reports an event to the harness with the current time.
pub fn emit_event(kind: ClientEventKind) {
    let event = ClientEvent { at: Timestamp::now(), kind };
    if let Ok(line) = serde_json::to_string(&event) {
        println!("{line}");
    }
}

/// Blocks until the harness tells the client to continue.
///
/// # Errors
///
/// Fails if the harness has exited.
pub fn wait_for_go_ahead() -> Result<()> {
    let read = std::io::stdin().lock().read_line(&mut String::new())?;
    ensure!(read > 0, "the harness has exited");
    Ok(())
}

/// What a client knows about its lease. The job and the heartbeats share this state, and may run on
/// different threads.
#[derive(Debug, Default)]
pub struct LeaseState(Mutex<LeaseStateInner>);

#[derive(Clone, Copy, Debug, Default)]
struct LeaseStateInner {
    local_deadline: Option<Timestamp>,
    is_held: bool,
    is_lost: bool,
    is_disconnected: bool,
}

impl LeaseState {
    fn with_inner<T>(&self, access: impl FnOnce(&mut LeaseStateInner) -> T) -> T {
        access(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Returns the time until which the client believes it can rely on the lock.
    pub fn local_deadline(&self) -> Option<Timestamp> {
        self.with_inner(|state| state.local_deadline)
    }

    /// Sets the local lease deadline. If the client holds the lock, also reports the new deadline
    /// to the harness.
    pub fn extend(&self, until: Timestamp) {
        let is_held = self.with_inner(|state| {
            state.local_deadline = Some(until);
            state.is_held
        });
        if is_held {
            emit_event(ClientEventKind::Extended { until });
        }
    }

    /// Records that the client holds the lock.
    pub fn mark_held(&self) {
        self.with_inner(|state| state.is_held = true);
    }

    /// Records that the client has lost the lock, and reports that to the harness once. Does
    /// nothing if the client never held the lock.
    pub fn mark_lost(&self) {
        let changed =
            self.with_inner(|state| state.is_held && !std::mem::replace(&mut state.is_lost, true));
        if changed {
            emit_event(ClientEventKind::LockLost);
        }
    }

    /// Records whether the client is disconnected, and reports any change to the harness. Does
    /// nothing until the client holds the lock.
    pub fn set_disconnected(&self, disconnected: bool) {
        let changed = self.with_inner(|state| {
            state.is_held
                && std::mem::replace(&mut state.is_disconnected, disconnected) != disconnected
        });
        if changed {
            emit_event(if disconnected {
                ClientEventKind::Disconnected
            } else {
                ClientEventKind::Reconnected
            });
        }
    }

    /// Returns whether the client believes that its lease is valid: it has not learned that the
    /// lock is lost, and the local lease deadline has not passed.
    pub fn is_valid(&self) -> bool {
        self.with_inner(|state| {
            !state.is_lost && state.local_deadline.is_some_and(|until| Timestamp::now() < until)
        })
    }

    /// Returns whether the library has reported that it is disconnected from the service.
    pub fn is_disconnected(&self) -> bool {
        self.with_inner(|state| state.is_disconnected)
    }
}
