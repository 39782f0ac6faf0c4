//! Determines which client really holds the lock, based on the state that the probes read from the
//! servers.

use locksim_model::{ClientId, Event, EventKind, LockEndReason, LockValue, Node, ServerId, Token};

use crate::servers::LockEntry;
use crate::time::Timestamp;

/// A snapshot of the lock's state on one server.
#[derive(Clone, Debug)]
pub struct Observation {
    /// The time of the observation.
    pub at: Timestamp,
    /// The server that was observed. For an etcd or ZooKeeper cluster, this is always the first
    /// server.
    pub server: ServerId,
    /// The queue entries or keys on the server.
    pub entries: Vec<LockEntry>,
}

/// The rule that determines the lock holder from the servers' state.
#[derive(Clone, Copy, Debug)]
pub enum HolderRule {
    /// The holder is the first client in the queue.
    FirstInQueue,
    /// The holder is the client whose lock key is on a majority of the servers.
    KeyMajority {
        /// The number of servers that form a majority.
        majority: usize,
        /// The total number of servers.
        servers: u8,
    },
}

/// The facts about a run that are needed to interpret the observations.
pub struct RunContext<'a> {
    /// The start time of the run.
    pub start: Timestamp,
    /// Returns the token of a client that acquired the lock.
    pub token_of: &'a dyn Fn(ClientId) -> Option<Token>,
    /// Returns the time at which a client began to release the lock.
    pub released_at: &'a dyn Fn(ClientId) -> Option<Timestamp>,
    /// The servers that lost their state, and the time of each loss.
    pub data_losses: &'a [(ServerId, Timestamp)],
}

/// Returns the server-side events, such as grants and expirations, that explain the changes between
/// observations.
pub fn infer_events(
    rule: HolderRule,
    observations: &[Observation],
    context: &RunContext,
) -> Vec<Event> {
    let mut events = Vec::new();
    let servers = match rule {
        HolderRule::FirstInQueue => 1,
        HolderRule::KeyMajority { servers, .. } => servers,
    };
    let mut current: Vec<Vec<LockEntry>> = vec![Vec::new(); usize::from(servers)];
    let mut holder: Option<ClientId> = None;
    for observation in observations {
        let Some(entries) = current.get_mut(observation.server.index()) else {
            continue;
        };
        let before = std::mem::replace(entries, observation.entries.clone());
        let mut emit = |kind| {
            let at = observation.at.to_run_time(context.start);
            events.push(Event { at, actor: Node::Server(observation.server), attempt: None, kind });
        };
        let end_reason = |client| {
            let has_passed = |time: Timestamp| time <= observation.at;
            if (context.released_at)(client).is_some_and(has_passed) {
                LockEndReason::Released
            } else if context
                .data_losses
                .iter()
                .any(|&(server, at)| server == observation.server && has_passed(at))
            {
                LockEndReason::StateLost
            } else {
                LockEndReason::Expired
            }
        };
        if servers > 1 {
            for LockEntry { client, .. } in
                before.iter().filter(|old| !observation.entries.contains(old))
            {
                emit(EventKind::KeyRemoved { client: *client, reason: end_reason(*client) });
            }
            for LockEntry { client, .. } in
                observation.entries.iter().filter(|new| !before.contains(new))
            {
                let value = LockValue::new(0, *client);
                emit(EventKind::KeySet { client: *client, value });
            }
        }
        let new_holder = match rule {
            HolderRule::FirstInQueue => current[0].iter().min().map(|entry| entry.client),
            HolderRule::KeyMajority { majority, .. } => {
                ClientId::first(ClientId::MAX).find(|&client| {
                    let has_key = |entries: &&Vec<LockEntry>| {
                        entries.iter().any(|entry| entry.client == client)
                    };
                    current.iter().filter(has_key).count() >= majority
                })
            }
        };
        if new_holder == holder {
            continue;
        }
        if let Some(client) = holder {
            emit(EventKind::LockEnded { client, reason: end_reason(client) });
        }
        if let Some(client) = new_holder {
            emit(EventKind::Granted { client, token: (context.token_of)(client) });
        }
        holder = new_holder;
    }
    events
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the events inferred from a sequence of (server index, entries) snapshots.
    fn inferred_events(
        rule: HolderRule,
        snapshots: &[(usize, &[(ClientId, u64)])],
    ) -> Vec<EventKind> {
        let start = Timestamp::now();
        let observations: Vec<Observation> = snapshots
            .iter()
            .map(|&(server, entries)| Observation {
                at: start,
                server: ServerId::first(5).nth(server).expect("server index should be below 5"),
                entries: entries
                    .iter()
                    .map(|&(client, position)| LockEntry { position, client })
                    .collect(),
            })
            .collect();
        let (tokens, released) = (|_| None, |_| None);
        let context =
            RunContext { start, token_of: &tokens, released_at: &released, data_losses: &[] };
        infer_events(rule, &observations, &context).into_iter().map(|event| event.kind).collect()
    }

    fn granted(client: ClientId) -> EventKind {
        EventKind::Granted { client, token: None }
    }

    fn expired(client: ClientId) -> EventKind {
        EventKind::LockEnded { client, reason: LockEndReason::Expired }
    }

    const A: ClientId = ClientId::A;
    const B: ClientId = ClientId::B;

    #[test]
    fn first_in_queue_holds_lock() {
        let snapshots: [(usize, &[_]); 4] =
            [(0, &[(A, 7)]), (0, &[(B, 8), (A, 7)]), (0, &[(B, 8)]), (0, &[])];
        let expected = [granted(A), expired(A), granted(B), expired(B)];
        assert_eq!(inferred_events(HolderRule::FirstInQueue, &snapshots), expected);
    }

    #[test]
    fn client_holds_lock_until_it_loses_majority() {
        let rule = HolderRule::KeyMajority { majority: 2, servers: 3 };
        let snapshots: [(usize, &[_]); 4] =
            [(0, &[(A, 0)]), (1, &[(A, 0)]), (1, &[(B, 0)]), (2, &[(B, 0)])];
        let events = inferred_events(rule, &snapshots);
        let lock: Vec<&EventKind> = events
            .iter()
            .filter(|kind| matches!(kind, EventKind::Granted { .. } | EventKind::LockEnded { .. }))
            .collect();
        assert_eq!(lock, [&granted(A), &expired(A), &granted(B)]);
    }
}
