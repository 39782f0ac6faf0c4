//! What was seen of a run, put into the words of the model, so that the same judge can judge it.

use locksim_model::{
    AbortPolicy, AbortReason, ClientId, Event, EventKind, LockValue, Node, Outcome, Period,
    Protocol, RejectReason, RunEnd, ServerId, Time, Token, Trace, Version, WorkloadKind, Write,
};
use locksim_params::Resolved;

use super::ground_truth::{self, HolderRule, Observation, RunContext};
use crate::protocol::{ClientAbortReason, ClientEvent, ClientEventKind, Grant};
use crate::storage::{ReceivedWrite, StorageRejection};
use crate::time::Timestamp;

/// Everything that was seen of a run.
pub struct RunLog {
    /// When the run began.
    pub start: Timestamp,
    /// What the clients said.
    pub client_events: Vec<(ClientId, ClientEvent)>,
    /// What became of the writes.
    pub received_writes: Vec<ReceivedWrite>,
    /// What the witnesses saw.
    pub observations: Vec<Observation>,
    /// What the harness did.
    pub fault_events: Vec<(Timestamp, Node, EventKind)>,
}

impl RunLog {
    /// The run as the model would tell it.
    pub fn trace(&self, resolved: Resolved) -> Trace {
        let mut events = self.convert_client_events(&resolved);
        events.extend(self.local_expiry_events());
        events.extend(
            self.received_writes.iter().map(|arrival| self.write_event(arrival, &resolved)),
        );
        events
            .extend(self.fault_events.iter().map(|&(at, actor, kind)| self.event(at, actor, kind)));
        events.extend(self.service_events(&resolved));
        events.sort_by_key(|event| (event.at, event.actor));
        let end = events.last().map_or(Time::ZERO, |event| event.at);
        let outcome = Outcome::from_events(&events, self.run_end(end, &resolved));
        Trace { setup: *resolved.setup(), events, end, outcome }
    }

    /// The fencing token of each client that got the lock.
    pub fn token(&self, client: ClientId) -> Option<u64> {
        self.grant(client).and_then(|grant| grant.token)
    }

    /// The lease and the token with which a client got the lock, if it did.
    pub fn grant(&self, client: ClientId) -> Option<Grant> {
        self.events_of(client).find_map(|said| match said.kind {
            ClientEventKind::Acquired { grant, .. } => Some(grant),
            _ => None,
        })
    }

    fn events_of(&self, client: ClientId) -> impl Iterator<Item = &ClientEvent> {
        self.client_events.iter().filter(move |(who, _)| *who == client).map(|(_, said)| said)
    }

    fn event(&self, at: Timestamp, actor: Node, kind: EventKind) -> Event {
        Event { at: at.to_run_time(self.start), actor, attempt: None, kind }
    }

    fn convert_client_events(&self, resolved: &Resolved) -> Vec<Event> {
        let told = |&(client, ref said): &(ClientId, ClientEvent)| {
            let token = self.token(client).map(Token::from);
            let value = Some(LockValue::new(0, client));
            let kind = match said.kind {
                ClientEventKind::Ready | ClientEventKind::AboutToWrite => return None,
                ClientEventKind::Requested => EventKind::LockRequested,
                ClientEventKind::Denied { granted, replied, retry_in } => {
                    EventKind::AcquireFailed {
                        grants: granted,
                        replies: replied,
                        retry_in: crate::time::to_model(retry_in),
                    }
                }
                ClientEventKind::Acquired { until, .. } => {
                    EventKind::Acquired { token, value, until: until.to_run_time(self.start) }
                }
                ClientEventKind::Extended { until } => {
                    EventKind::Renewed { until: until.to_run_time(self.start) }
                }
                ClientEventKind::LockLost => EventKind::LossDetected {
                    handled: resolved.setup().abort_policy(client) == AbortPolicy::OnLocalExpiry,
                    assumed: false,
                },
                ClientEventKind::Disconnected => EventKind::SessionSuspended,
                ClientEventKind::Reconnected => EventKind::SessionResumed,
                ClientEventKind::Read { version } => EventKind::Read {
                    value: self.writer_of(version),
                    version: Version::from(version),
                },
                ClientEventKind::Checked { valid } => EventKind::LeaseChecked { valid },
                ClientEventKind::WriteSent => {
                    EventKind::WriteSent { token, base_version: self.base_version(client) }
                }
                ClientEventKind::WriteReplied { accepted } => {
                    EventKind::WriteReplyReceived { accepted }
                }
                ClientEventKind::Aborted { reason } => EventKind::Aborted {
                    reason: match reason {
                        ClientAbortReason::LeaseCheckFailed => AbortReason::LeaseCheckFailed,
                        ClientAbortReason::LeaseLost => AbortReason::LockLost,
                        ClientAbortReason::Disconnected => AbortReason::SessionSuspended,
                        ClientAbortReason::SessionExpired => AbortReason::SessionEnded,
                    },
                },
                ClientEventKind::Releasing => EventKind::Releasing,
                ClientEventKind::Finished => EventKind::Finished,
            };
            Some(self.event(said.at, Node::Client(client), kind))
        };
        self.client_events.iter().filter_map(told).collect()
    }

    /// Who wrote the value of a version.
    fn writer_of(&self, version: u64) -> Option<ClientId> {
        let wrote = |arrival: &&ReceivedWrite| arrival.result == Ok(version);
        self.received_writes.iter().find(wrote).map(|arrival| arrival.client)
    }

    fn base_version(&self, client: ClientId) -> Version {
        let read = self.events_of(client).find_map(|said| match said.kind {
            ClientEventKind::Read { version } => Some(version),
            _ => None,
        });
        Version::from(read.unwrap_or_default())
    }

    /// No client says that its promise is over, so it follows from the times that they have named.
    fn local_expiry_events(&self) -> Vec<Event> {
        let mut ends = Vec::new();
        for client in ClientId::first(ClientId::MAX) {
            let mut until: Option<Timestamp> = None;
            for said in self.events_of(client) {
                if let Some(over) = until.filter(|&over| over <= said.at) {
                    ends.push(self.event(over, Node::Client(client), EventKind::LocalLeaseExpired));
                    until = None;
                }
                match said.kind {
                    ClientEventKind::Acquired { until: end, .. }
                    | ClientEventKind::Extended { until: end } => {
                        until = Some(end);
                    }
                    ClientEventKind::Releasing => until = None,
                    _ => {}
                }
            }
            // Nothing more is heard of a client that has died.
            if let Some(over) = until {
                ends.push(self.event(over, Node::Client(client), EventKind::LocalLeaseExpired));
            }
        }
        ends
    }

    fn write_event(&self, arrival: &ReceivedWrite, resolved: &Resolved) -> Event {
        let ReceivedWrite { at, write, client, result } = arrival;
        let write = Write {
            client: *client,
            period: (resolved.setup().workload.kind() == WorkloadKind::Cron)
                .then_some(Period::FIRST),
            token: write.token.map(Token::from),
            value: Some(LockValue::new(0, *client)),
            base_version: Version::from(write.base_version),
            sent_at: write.sent_at.to_run_time(self.start),
        };
        let kind = match result {
            Ok(version) => EventKind::WriteAccepted { write, version: Version::from(*version) },
            Err(why) => EventKind::WriteRejected {
                write,
                reason: match why {
                    StorageRejection::StaleToken(highest) => {
                        RejectReason::StaleToken { highest: Token::from(*highest) }
                    }
                    StorageRejection::VersionConflict(stored) => {
                        RejectReason::VersionMismatch { stored: Version::from(*stored) }
                    }
                    StorageRejection::LockValueMismatch => {
                        RejectReason::LockValueMismatch { stored: None }
                    }
                },
            },
        };
        self.event(*at, Node::Storage, kind)
    }

    fn service_events(&self, resolved: &Resolved) -> Vec<Event> {
        let servers = resolved.setup().servers();
        let rule = match resolved.setup().profile().protocol {
            Protocol::Keys(_) => HolderRule::KeyMajority {
                majority: usize::from(resolved.setup().profile().majority()),
                servers,
            },
            Protocol::Sessions(_) | Protocol::Record(_) | Protocol::Connection(_) => {
                HolderRule::FirstInQueue
            }
        };
        let forgot: Vec<(ServerId, Timestamp)> = self
            .fault_events
            .iter()
            .filter_map(|&(at, actor, kind)| match (actor, kind) {
                (
                    Node::Server(server),
                    EventKind::ReplicaPromoted { .. } | EventKind::ServerDown { .. },
                ) => Some((server, at)),
                _ => None,
            })
            .collect();
        let known = RunContext {
            start: self.start,
            token_of: &|client| self.token(client).map(Token::from),
            released_at: &|client| {
                let released = |said: &&ClientEvent| said.kind == ClientEventKind::Releasing;
                self.events_of(client).find(released).map(|said| said.at)
            },
            data_losses: &forgot,
        };
        ground_truth::infer_events(rule, &self.observations, &known)
    }

    fn run_end(&self, at: Time, resolved: &Resolved) -> RunEnd {
        let mut end = RunEnd { at, guarantee: resolved.setup().guarantee(), ..RunEnd::default() };
        for client in resolved.setup().client_ids() {
            let dead = self.fault_events.iter().any(|&(_, actor, kind)| {
                actor == Node::Client(client) && kind == EventKind::Crashed
            });
            let said = |is: fn(&ClientEventKind) -> bool| {
                self.events_of(client).any(|said| is(&said.kind))
            };
            let over = said(|what| {
                matches!(what, ClientEventKind::Finished | ClientEventKind::Aborted { .. })
            });
            if dead || over {
                continue;
            }
            if said(|what| matches!(what, ClientEventKind::Acquired { .. })) {
                end.unfinished.push(client);
            } else {
                end.waiting.push(client);
            }
        }
        end
    }
}
