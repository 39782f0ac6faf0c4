//! The state that decides a run: what storage remembers, and who has a majority of the servers.

use locksim_model::event::{Token, Version};
use locksim_model::{ClientId, StorageCheck, Time};

use super::{Interval, NEVER, Run};
use crate::sort::CompactSort as _;

/// A value that storage checks writes against, or the distribution of a multi-server lock's keys.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DecidingState {
    /// Storage has not seen a fencing token yet.
    NoToken,
    /// The highest fencing token that storage has seen, and the client that sent it.
    HighestToken(Token, ClientId),
    /// The version of the file, and the client that wrote it unless the file is empty.
    Version(Version, Option<ClientId>),
    /// No server stores a key.
    NoKeys,
    /// No client has a majority. This client has the most keys, on this many servers.
    Minority(ClientId, usize),
    /// This client has its key on this many servers, which is a majority.
    Majority(ClientId, usize),
}

impl DecidingState {
    /// Returns the client that the state favors, if any.
    pub fn owner(self) -> Option<ClientId> {
        match self {
            DecidingState::HighestToken(_, client) | DecidingState::Majority(client, _) => {
                Some(client)
            }
            DecidingState::Version(_, writer) => writer,
            DecidingState::NoToken | DecidingState::NoKeys | DecidingState::Minority(..) => None,
        }
    }
}

/// An interval during which a [`DecidingState`] does not change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct StateSpan {
    /// The interval, which is never empty.
    pub span: Interval,
    /// The state throughout the interval.
    pub state: DecidingState,
}

impl Run {
    /// Returns what storage remembers at the start, or `None` if it compares writes with neither a
    /// highest token nor a version. Client A cannot see that state.
    pub fn initial_storage_state(&self) -> Option<DecidingState> {
        match self.setup().check {
            _ if self.is_client_view => None,
            StorageCheck::Fencing { validates_with_service: false, .. } => {
                Some(DecidingState::NoToken)
            }
            StorageCheck::Conditional => Some(DecidingState::Version(Version::default(), None)),
            StorageCheck::Fencing { validates_with_service: true, .. }
            | StorageCheck::Unchecked
            | StorageCheck::LockValue
            | StorageCheck::IdempotencyKey
            | StorageCheck::Transaction => None,
        }
    }

    /// Returns storage's highest token or its version, as spans that cover all time. The result is
    /// empty if there is no [initial state](Self::initial_storage_state).
    pub fn storage_states(&self) -> Vec<StateSpan> {
        let Some(initial) = self.initial_storage_state() else { return Vec::new() };
        let mut history = History::new(initial);
        if initial != DecidingState::NoToken {
            for accepted in &self.accepted_writes {
                let writer = Some(accepted.write.client);
                history.set(accepted.at, DecidingState::Version(accepted.version, writer));
            }
            return history.0;
        }
        let writes = (self.accepted_writes.iter()).filter_map(|accepted| {
            Some((accepted.at, accepted.write.token?, accepted.write.client))
        });
        let reads = self.trace.fenced_reads.iter().map(|read| (read.at, read.token, read.client));
        let mut seen: Vec<(Time, Token, ClientId)> = writes.chain(reads).collect();
        seen.compact_sort_by_key(|&(at, ..)| at);
        let mut highest = None;
        for (at, token, client) in seen {
            if Some(token) > highest {
                highest = Some(token);
                history.set(at, DecidingState::HighestToken(token, client));
            }
        }
        history.0
    }

    /// Returns who has a majority of a multi-server lock's servers, as spans that cover all time.
    pub fn majority_states(&self) -> Vec<StateSpan> {
        let majority = usize::from(self.setup().profile().majority());
        let mut changes: Vec<(Time, ClientId, isize)> = (self.keys.iter())
            .flat_map(|key| [(key.span.from, key.client, 1), (key.span.to, key.client, -1)])
            .filter(|&(at, ..)| at != NEVER)
            .collect();
        changes.compact_sort_by_key(|&(at, ..)| at);
        let mut history = History::new(DecidingState::NoKeys);
        let mut counts = [0_usize; ClientId::MAX];
        for (at, client, change) in changes {
            counts[client.index()] = counts[client.index()].saturating_add_signed(change);
            let leader = self.setup().client_ids().max_by_key(|client| counts[client.index()]);
            let state = match leader.map(|client| (client, counts[client.index()])) {
                None | Some((_, 0)) => DecidingState::NoKeys,
                Some((client, count)) if count < majority => DecidingState::Minority(client, count),
                Some((client, count)) => DecidingState::Majority(client, count),
            };
            history.set(at, state);
        }
        history.0
    }
}

/// Consecutive spans, of which no two neighbors have the same state.
struct History(Vec<StateSpan>);

impl History {
    fn new(state: DecidingState) -> History {
        History(vec![StateSpan { span: Interval { from: Time::ZERO, to: NEVER }, state }])
    }

    /// Sets the state from `at` on. Of several changes at one instant, only the last remains.
    fn set(&mut self, at: Time, state: DecidingState) {
        self.0.pop_if(|last| last.span.from == at);
        match self.0.last_mut() {
            Some(last) if last.state == state => last.span.to = NEVER,
            last => {
                if let Some(last) = last {
                    last.span.to = at;
                }
                self.0.push(StateSpan { span: Interval { from: at, to: NEVER }, state });
            }
        }
    }
}
