//! Collects the history of a real run.

use locksim_conformance::history::{Action, Entry, History};
use locksim_model::ClientId;
use tokio::sync::watch;

use crate::time::Timestamp;

/// A shared log of what the clients of one run have done.
#[derive(Clone, Default)]
pub struct Recorder(watch::Sender<Vec<(Timestamp, ClientId, Action)>>);

impl Recorder {
    /// Records that a client performs an action now.
    pub fn record(&self, client: ClientId, action: Action) {
        self.0.send_modify(|log| log.push((Timestamp::now(), client, action)));
    }

    /// Returns the history between two times.
    pub fn history(&self, start: Timestamp, end: Timestamp) -> History {
        let elapsed_ms = |at: Timestamp| at.since(start).as_millis() as u64;
        let log = self.0.borrow();
        let entries = log.iter().take_while(|(at, ..)| *at < end).map(|&(at, client, action)| {
            Entry { at_ms: elapsed_ms(at), client: client.letter(), action }
        });
        History { duration_ms: elapsed_ms(end), entries: entries.collect(), stored: None }
    }
}
