//! Who holds the lock according to the service, worked out from what the witnesses have seen.

use locksim_model::{ClientId, Event, EventKind, LockEndReason, LockValue, Node, ServerId, Token};

use crate::servers::LockEntry;
use crate::time::Timestamp;

/// What a witness has seen at a server.
#[derive(Clone, Debug)]
pub struct Observation {
    /// When it was seen.
    pub at: Timestamp,
    /// At which server; the first stands for a service that acts as one.
    pub server: ServerId,
    /// The places in the queue there, or the keys.
    pub entries: Vec<LockEntry>,
}

/// How to tell from the servers who has the lock.
#[derive(Clone, Copy, Debug)]
pub enum HolderRule {
    /// It is the first in the queue.
    FirstInQueue,
    /// It is the client that has keys on a majority of the servers.
    KeyMajority {
        /// How many servers make a majority.
        majority: usize,
        /// How many there are.
        servers: u8,
    },
}

/// What else the events of the service depend on.
pub struct RunContext<'a> {
    /// When the run began.
    pub start: Timestamp,
    /// The token of each client that got the lock.
    pub token_of: &'a dyn Fn(ClientId) -> Option<Token>,
    /// When each client has begun to give the lock back.
    pub released_at: &'a dyn Fn(ClientId) -> Option<Timestamp>,
    /// When servers have lost what they knew.
    pub data_losses: &'a [(ServerId, Timestamp)],
}

/// The events of the service.
pub fn infer_events(rule: HolderRule, sights: &[Observation], known: &RunContext) -> Vec<Event> {
    let mut events = Vec::new();
    let servers = match rule {
        HolderRule::FirstInQueue => 1,
        HolderRule::KeyMajority { servers, .. } => servers,
    };
    let mut present: Vec<Vec<LockEntry>> = vec![Vec::new(); usize::from(servers)];
    let mut holder: Option<ClientId> = None;
    for sight in sights {
        let Some(place) = present.get_mut(sight.server.index()) else {
            continue;
        };
        let before = std::mem::replace(place, sight.entries.clone());
        let mut tell = |kind| {
            let at = sight.at.to_run_time(known.start);
            events.push(Event { at, actor: Node::Server(sight.server), attempt: None, kind });
        };
        let why = |client| {
            let after = |stamp: Timestamp| stamp <= sight.at;
            if (known.released_at)(client).is_some_and(after) {
                LockEndReason::Released
            } else if known
                .data_losses
                .iter()
                .any(|&(server, at)| server == sight.server && after(at))
            {
                LockEndReason::StateLost
            } else {
                LockEndReason::Expired
            }
        };
        if servers > 1 {
            for LockEntry { client, .. } in before.iter().filter(|old| !sight.entries.contains(old))
            {
                tell(EventKind::KeyRemoved { client: *client, reason: why(*client) });
            }
            for LockEntry { client, .. } in sight.entries.iter().filter(|new| !before.contains(new))
            {
                let value = LockValue::new(0, *client);
                tell(EventKind::KeySet { client: *client, value });
            }
        }
        let now = match rule {
            HolderRule::FirstInQueue => present[0].iter().min().map(|entry| entry.client),
            HolderRule::KeyMajority { majority, .. } => {
                ClientId::first(ClientId::MAX).find(|&client| {
                    let has =
                        |place: &&Vec<LockEntry>| place.iter().any(|entry| entry.client == client);
                    present.iter().filter(has).count() >= majority
                })
            }
        };
        if now == holder {
            continue;
        }
        if let Some(client) = holder {
            tell(EventKind::LockEnded { client, reason: why(client) });
        }
        if let Some(client) = now {
            tell(EventKind::Granted { client, token: (known.token_of)(client) });
        }
        holder = now;
    }
    events
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The events after these sights, each of which is of one server.
    fn inferred_events(rule: HolderRule, seen: &[(usize, &[(ClientId, u64)])]) -> Vec<EventKind> {
        let start = Timestamp::now();
        let sights: Vec<Observation> = seen
            .iter()
            .map(|&(server, entries)| Observation {
                at: start,
                server: ServerId::first(5).nth(server).expect("a server"),
                entries: entries
                    .iter()
                    .map(|&(client, position)| LockEntry { position, client })
                    .collect(),
            })
            .collect();
        let (tokens, released) = (|_| None, |_| None);
        let known =
            RunContext { start, token_of: &tokens, released_at: &released, data_losses: &[] };
        infer_events(rule, &sights, &known).into_iter().map(|event| event.kind).collect()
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
    fn the_first_in_the_queue_holds_the_lock() {
        let seen: [(usize, &[_]); 4] =
            [(0, &[(A, 7)]), (0, &[(B, 8), (A, 7)]), (0, &[(B, 8)]), (0, &[])];
        let wanted = [granted(A), expired(A), granted(B), expired(B)];
        assert_eq!(inferred_events(HolderRule::FirstInQueue, &seen), wanted);
    }

    #[test]
    fn a_client_with_a_majority_holds_the_lock_until_one_server_too_many_forgets() {
        let rule = HolderRule::KeyMajority { majority: 2, servers: 3 };
        let seen: [(usize, &[_]); 4] =
            [(0, &[(A, 0)]), (1, &[(A, 0)]), (1, &[(B, 0)]), (2, &[(B, 0)])];
        let told = inferred_events(rule, &seen);
        let lock: Vec<&EventKind> = told
            .iter()
            .filter(|kind| matches!(kind, EventKind::Granted { .. } | EventKind::LockEnded { .. }))
            .collect();
        assert_eq!(lock, [&granted(A), &expired(A), &granted(B)]);
    }
}
