//! Converts the observations of a real run into a model trace, so that the same code can compute
//! the outcome of real and simulated runs.

use locksim_model::{
    AbortPolicy, AbortReason, ClientId, Event, EventKind, LockValue, Node, Outcome, Period,
    Protocol, RejectReason, RunEnd, ServerId, Time, Token, Trace, Version, WorkloadKind, Write,
};
use locksim_params::Resolved;

use super::ground_truth::{self, HolderRule, Observation, RunContext};
use crate::protocol::{ClientAbortReason, ClientEvent, ClientEventKind, Grant};
use crate::storage::{ReceivedWrite, StorageRejection};
use crate::time::Timestamp;

/// Everything that was recorded during a run.
pub struct RunLog {
    /// The start time of the run.
    pub start: Timestamp,
    /// The events that the clients reported.
    pub client_events: Vec<(ClientId, ClientEvent)>,
    /// The writes that storage received, with their results.
    pub received_writes: Vec<ReceivedWrite>,
    /// The lock states that the probes observed.
    pub observations: Vec<Observation>,
    /// The events that mark the start and the end of each injected fault.
    pub fault_events: Vec<(Timestamp, Node, EventKind)>,
}

impl RunLog {
    /// Converts the log into a model trace.
    pub fn trace(&self, resolved: Resolved) -> Trace {
        let mut events = self.convert_client_events(&resolved);
        events.extend(self.local_expiry_events());
        events.extend(
            self.received_writes.iter().map(|received| self.write_event(received, &resolved)),
        );
        events
            .extend(self.fault_events.iter().map(|&(at, actor, kind)| self.event(at, actor, kind)));
        events.extend(self.service_events(&resolved));
        events.sort_by_key(|event| (event.at, event.actor));
        let end = events.last().map_or(Time::ZERO, |event| event.at);
        let outcome = Outcome::from_events(&events, self.final_state(end, &resolved));
        Trace { setup: *resolved.setup(), events, end, outcome }
    }

    /// Returns the client's fencing token, if it acquired the lock with one.
    pub fn token(&self, client: ClientId) -> Option<u64> {
        self.grant(client).and_then(|grant| grant.token)
    }

    /// Returns the client's lease and token, if it acquired the lock.
    pub fn grant(&self, client: ClientId) -> Option<Grant> {
        self.events_of(client).find_map(|event| match event.kind {
            ClientEventKind::Acquired { grant, .. } => Some(grant),
            _ => None,
        })
    }

    fn events_of(&self, client: ClientId) -> impl Iterator<Item = &ClientEvent> {
        self.client_events
            .iter()
            .filter(move |(sender, _)| *sender == client)
            .map(|(_, event)| event)
    }

    fn event(&self, at: Timestamp, actor: Node, kind: EventKind) -> Event {
        Event { at: at.to_run_time(self.start), actor, attempt: None, kind }
    }

    fn convert_client_events(&self, resolved: &Resolved) -> Vec<Event> {
        let convert = |&(client, ref event): &(ClientId, ClientEvent)| {
            let token = self.token(client).map(Token::from);
            let value = Some(LockValue::new(0, client));
            let kind = match event.kind {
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
            Some(self.event(event.at, Node::Client(client), kind))
        };
        self.client_events.iter().filter_map(convert).collect()
    }

    /// Returns the client that wrote the given version.
    fn writer_of(&self, version: u64) -> Option<ClientId> {
        let wrote = |received: &&ReceivedWrite| received.result == Ok(version);
        self.received_writes.iter().find(wrote).map(|received| received.client)
    }

    fn base_version(&self, client: ClientId) -> Version {
        let read = self.events_of(client).find_map(|event| match event.kind {
            ClientEventKind::Read { version } => Some(version),
            _ => None,
        });
        Version::from(read.unwrap_or_default())
    }

    /// Returns an event for each time that a client's local lease expired. Clients report only
    /// their deadlines, so the expirations are derived from those.
    fn local_expiry_events(&self) -> Vec<Event> {
        let mut expiries = Vec::new();
        for client in ClientId::first(ClientId::MAX) {
            let mut until: Option<Timestamp> = None;
            for event in self.events_of(client) {
                if let Some(deadline) = until.filter(|&deadline| deadline <= event.at) {
                    expiries.push(self.event(
                        deadline,
                        Node::Client(client),
                        EventKind::LocalLeaseExpired,
                    ));
                    until = None;
                }
                match event.kind {
                    ClientEventKind::Acquired { until: end, .. }
                    | ClientEventKind::Extended { until: end } => {
                        until = Some(end);
                    }
                    ClientEventKind::Releasing => until = None,
                    _ => {}
                }
            }
            // A crashed client never renews or releases, so its local lease expires at the last
            // deadline that it reported.
            if let Some(deadline) = until {
                expiries.push(self.event(
                    deadline,
                    Node::Client(client),
                    EventKind::LocalLeaseExpired,
                ));
            }
        }
        expiries
    }

    fn write_event(&self, received: &ReceivedWrite, resolved: &Resolved) -> Event {
        let ReceivedWrite { at, write, client, result } = received;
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
            Err(rejection) => EventKind::WriteRejected {
                write,
                reason: match rejection {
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
        let data_losses: Vec<(ServerId, Timestamp)> = self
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
        let context = RunContext {
            start: self.start,
            token_of: &|client| self.token(client).map(Token::from),
            released_at: &|client| {
                let released = |event: &&ClientEvent| event.kind == ClientEventKind::Releasing;
                self.events_of(client).find(released).map(|event| event.at)
            },
            data_losses: &data_losses,
        };
        ground_truth::infer_events(rule, &self.observations, &context)
    }

    fn final_state(&self, at: Time, resolved: &Resolved) -> RunEnd {
        let mut end = RunEnd { at, guarantee: resolved.setup().guarantee(), ..RunEnd::default() };
        for client in resolved.setup().client_ids() {
            let crashed = self.fault_events.iter().any(|&(_, actor, kind)| {
                actor == Node::Client(client) && kind == EventKind::Crashed
            });
            let reported = |predicate: fn(&ClientEventKind) -> bool| {
                self.events_of(client).any(|event| predicate(&event.kind))
            };
            let finished = reported(|kind| {
                matches!(kind, ClientEventKind::Finished | ClientEventKind::Aborted { .. })
            });
            if crashed || finished {
                continue;
            }
            if reported(|kind| matches!(kind, ClientEventKind::Acquired { .. })) {
                end.unfinished.push(client);
            } else {
                end.waiting.push(client);
            }
        }
        end
    }
}
