//! What a client knows of its lease, and how it tells the harness.

use std::io::BufRead as _;
use std::sync::{Mutex, PoisonError};

use anyhow::{Result, ensure};

use crate::protocol::{ClientEvent, ClientEventKind};
use crate::time::Timestamp;

/// Tells the harness that something has happened just now.
pub fn emit_event(kind: ClientEventKind) {
    let said = ClientEvent { at: Timestamp::now(), kind };
    if let Ok(line) = serde_json::to_string(&said) {
        println!("{line}");
    }
}

/// Waits until the harness lets the client go on.
///
/// # Errors
///
/// If there is no harness any more.
pub fn wait_for_go_ahead() -> Result<()> {
    let read = std::io::stdin().lock().read_line(&mut String::new())?;
    ensure!(read > 0, "the harness is gone");
    Ok(())
}

/// What a client knows of its lease. Its work and its heartbeats may run on different threads.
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
    fn with_inner<T>(&self, what: impl FnOnce(&mut LeaseStateInner) -> T) -> T {
        what(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Until when the client may rely on its lock, as far as it knows.
    pub fn local_deadline(&self) -> Option<Timestamp> {
        self.with_inner(|known| known.local_deadline)
    }

    /// Notes that the lease lasts until then, and says so if the client holds the lock.
    pub fn extend(&self, until: Timestamp) {
        let holds = self.with_inner(|known| {
            known.local_deadline = Some(until);
            known.is_held
        });
        if holds {
            emit_event(ClientEventKind::Extended { until });
        }
    }

    /// Notes that the client holds the lock.
    pub fn mark_held(&self) {
        self.with_inner(|known| known.is_held = true);
    }

    /// Notes that the lock is lost, and says so once.
    pub fn mark_lost(&self) {
        let news =
            self.with_inner(|known| known.is_held && !std::mem::replace(&mut known.is_lost, true));
        if news {
            emit_event(ClientEventKind::LockLost);
        }
    }

    /// Notes whether the client is in touch with the service, and says so if that is new.
    pub fn set_disconnected(&self, in_doubt: bool) {
        let news = self.with_inner(|known| {
            known.is_held && std::mem::replace(&mut known.is_disconnected, in_doubt) != in_doubt
        });
        if news {
            emit_event(if in_doubt {
                ClientEventKind::Disconnected
            } else {
                ClientEventKind::Reconnected
            });
        }
    }

    /// Whether the client knows of nothing that speaks against its lock.
    pub fn is_valid(&self) -> bool {
        self.with_inner(|known| {
            !known.is_lost && known.local_deadline.is_some_and(|until| Timestamp::now() < until)
        })
    }

    /// Whether it was told that it has lost touch.
    pub fn is_disconnected(&self) -> bool {
        self.with_inner(|known| known.is_disconnected)
    }
}
