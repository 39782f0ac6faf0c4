//! What was seen of a run, put into the words of the model, so that the same judge can judge it.

use locksim_model::{
    AbortPolicy, ClientId, Event, EventKind, GaveUp, LockValue, Node, Outcome, Period, Protocol,
    Refusal, RunEnd, ServerId, Time, Token, Trace, Version, WorkloadKind, Write,
};
use locksim_params::Resolved;

use super::truth::{self, Known, Rule, Sight};
use crate::protocol::{ClientEvent, ClientEventKind, Grant, Why};
use crate::storage::{Arrival, Refused};
use crate::time::Stamp;

/// Everything that was seen of a run.
pub struct Record {
    /// When the run began.
    pub start: Stamp,
    /// What the clients said.
    pub said: Vec<(ClientId, ClientEvent)>,
    /// What became of the writes.
    pub arrivals: Vec<Arrival>,
    /// What the witnesses saw.
    pub sights: Vec<Sight>,
    /// What the harness did.
    pub done: Vec<(Stamp, Node, EventKind)>,
}

impl Record {
    /// The run as the model would tell it.
    pub fn trace(&self, resolved: Resolved) -> Trace {
        let mut events = self.clients(&resolved);
        events.extend(self.ends_of_promises());
        events.extend(self.arrivals.iter().map(|arrival| self.arrival(arrival, &resolved)));
        events.extend(self.done.iter().map(|&(at, actor, kind)| self.event(at, actor, kind)));
        events.extend(self.service(&resolved));
        events.sort_by_key(|event| (event.at, event.actor));
        let end = events.last().map_or(Time::ZERO, |event| event.at);
        let outcome = Outcome::of_events(&events, self.end(end, &resolved));
        Trace { setup: *resolved.setup(), events, end, outcome }
    }

    /// The fencing token of each client that got the lock.
    pub fn token(&self, client: ClientId) -> Option<u64> {
        self.grant(client).and_then(|grant| grant.token)
    }

    /// The lease and the token with which a client got the lock, if it did.
    pub fn grant(&self, client: ClientId) -> Option<Grant> {
        self.said_by(client).find_map(|said| match said.what {
            ClientEventKind::Acquired { grant, .. } => Some(grant),
            _ => None,
        })
    }

    fn said_by(&self, client: ClientId) -> impl Iterator<Item = &ClientEvent> {
        self.said.iter().filter(move |(who, _)| *who == client).map(|(_, said)| said)
    }

    fn event(&self, at: Stamp, actor: Node, kind: EventKind) -> Event {
        Event { at: at.in_run(self.start), actor, attempt: None, kind }
    }

    fn clients(&self, resolved: &Resolved) -> Vec<Event> {
        let told = |&(client, ref said): &(ClientId, ClientEvent)| {
            let token = self.token(client).map(Token::from);
            let value = Some(LockValue::new(0, client));
            let kind = match said.what {
                ClientEventKind::Ready | ClientEventKind::AboutToWrite => return None,
                ClientEventKind::Asked => EventKind::Asked,
                ClientEventKind::Refused { won, answered, retry_in } => {
                    EventKind::Refused { won, answered, retry_in: crate::time::model(retry_in) }
                }
                ClientEventKind::Acquired { until, .. } => {
                    EventKind::Acquired { token, value, until: until.in_run(self.start) }
                }
                ClientEventKind::Extended { until } => {
                    EventKind::Extended { until: until.in_run(self.start) }
                }
                ClientEventKind::LearnedLoss => EventKind::LearnedLoss {
                    heeded: resolved.setup().abort_policy(client) == AbortPolicy::OnLocalExpiry,
                    assumed: false,
                },
                ClientEventKind::InDoubt => EventKind::InDoubt,
                ClientEventKind::BackInTouch => EventKind::BackInTouch,
                ClientEventKind::Read { version } => {
                    EventKind::Read { value: self.writer(version), version: Version::from(version) }
                }
                ClientEventKind::Checked { good } => EventKind::Checked { good },
                ClientEventKind::WriteSent => {
                    EventKind::WriteSent { token, base: self.base(client) }
                }
                ClientEventKind::WriteAnswered { accepted } => {
                    EventKind::WriteAnswered { accepted }
                }
                ClientEventKind::GaveUp { why } => EventKind::GaveUp {
                    why: match why {
                        Why::LeaseOver => GaveUp::LeaseOver,
                        Why::Obeyed => GaveUp::Obeyed,
                        Why::InDoubt => GaveUp::InDoubt,
                        Why::SessionEnded => GaveUp::SessionEnded,
                    },
                },
                ClientEventKind::Releasing => EventKind::Releasing,
                ClientEventKind::Finished => EventKind::Finished,
            };
            Some(self.event(said.at, Node::Client(client), kind))
        };
        self.said.iter().filter_map(told).collect()
    }

    /// Who wrote the value of a version.
    fn writer(&self, version: u64) -> Option<ClientId> {
        let wrote = |arrival: &&Arrival| arrival.fate == Ok(version);
        self.arrivals.iter().find(wrote).map(|arrival| arrival.client)
    }

    fn base(&self, client: ClientId) -> Version {
        let read = self.said_by(client).find_map(|said| match said.what {
            ClientEventKind::Read { version } => Some(version),
            _ => None,
        });
        Version::from(read.unwrap_or_default())
    }

    /// No client says that its promise is over, so it follows from the times that they have named.
    fn ends_of_promises(&self) -> Vec<Event> {
        let mut ends = Vec::new();
        for client in ClientId::first(ClientId::MOST) {
            let mut until: Option<Stamp> = None;
            for said in self.said_by(client) {
                if let Some(over) = until.filter(|&over| over <= said.at) {
                    ends.push(self.event(over, Node::Client(client), EventKind::PromiseOver));
                    until = None;
                }
                match said.what {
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
                ends.push(self.event(over, Node::Client(client), EventKind::PromiseOver));
            }
        }
        ends
    }

    fn arrival(&self, arrival: &Arrival, resolved: &Resolved) -> Event {
        let Arrival { at, write, client, fate } = arrival;
        let write = Write {
            client: *client,
            period: (resolved.setup().workload.kind() == WorkloadKind::Cron)
                .then_some(Period::FIRST),
            token: write.token.map(Token::from),
            value: Some(LockValue::new(0, *client)),
            base: Version::from(write.base),
            sent: write.sent.in_run(self.start),
        };
        let kind = match fate {
            Ok(version) => EventKind::WriteAccepted { write, version: Version::from(*version) },
            Err(why) => EventKind::WriteRejected {
                write,
                why: match why {
                    Refused::Token(highest) => Refusal::Token { highest: Token::from(*highest) },
                    Refused::Version(stored) => Refusal::Version { stored: Version::from(*stored) },
                    Refused::Value => Refusal::Value { stored: None },
                },
            },
        };
        self.event(*at, Node::Storage, kind)
    }

    fn service(&self, resolved: &Resolved) -> Vec<Event> {
        let servers = resolved.setup().servers();
        let rule = match resolved.setup().profile().protocol {
            Protocol::Keys(_) => {
                Rule::Keys { majority: usize::from(resolved.setup().profile().majority()), servers }
            }
            Protocol::Sessions(_) | Protocol::Record(_) | Protocol::Connection(_) => Rule::Queue,
        };
        let forgot: Vec<(ServerId, Stamp)> = self
            .done
            .iter()
            .filter_map(|&(at, actor, kind)| match (actor, kind) {
                (
                    Node::Server(server),
                    EventKind::Promoted { .. } | EventKind::ServerDown { .. },
                ) => Some((server, at)),
                _ => None,
            })
            .collect();
        let known = Known {
            start: self.start,
            tokens: &|client| self.token(client).map(Token::from),
            released: &|client| {
                let released = |said: &&ClientEvent| said.what == ClientEventKind::Releasing;
                self.said_by(client).find(released).map(|said| said.at)
            },
            forgot: &forgot,
        };
        truth::events(rule, &self.sights, &known)
    }

    fn end(&self, at: Time, resolved: &Resolved) -> RunEnd {
        let mut end = RunEnd { at, guarantee: resolved.setup().guarantee(), ..RunEnd::default() };
        for client in resolved.setup().client_ids() {
            let dead = self.done.iter().any(|&(_, actor, kind)| {
                actor == Node::Client(client) && kind == EventKind::Crashed
            });
            let said =
                |is: fn(&ClientEventKind) -> bool| self.said_by(client).any(|said| is(&said.what));
            let over = said(|what| {
                matches!(what, ClientEventKind::Finished | ClientEventKind::GaveUp { .. })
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
