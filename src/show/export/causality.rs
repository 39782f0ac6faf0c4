//! Finds for each event the ones that had to come before it.
//!
//! A trace has no messages, so this goes by the events that cannot have happened without one:
//!
//! - A server grants a place, a lock or a key because a client has asked, and ends it as released
//!   because a client has given it back; with Redis and Redlock also because a try had failed.
//! - A client gets the lock because it was granted, and is done because its release was answered.
//! - A client reads what the storage has accepted, and knows what became of its write because the
//!   storage has decided.
//! - The storage decides on a write because it was sent.
//!
//! Other messages are left out, since the trace lacks an event for sending or for receiving them:
//! renewals, refusals, news about the queue, what the storage asks Chubby. So two events that this
//! calls concurrent may have had a message between them, but where it says that one came before the
//! other, that is certain. Where jitter leaves it open which of several events a message came from,
//! the earliest counts. A client of Redlock does not wait for late answers, so an answer counts
//! only if it must have come in time. Only the simulator sees when a majority is reached, so that
//! causes nothing.

use crate::sim::{
    ClientId, Duration, Ended, Event, EventKind, FaultKind, Node, Protocol, Route, ServerId, Setup,
    Time, Trace,
};

/// For each event of a trace, the places of the events elsewhere that had to come before it.
pub fn causes(trace: &Trace) -> Vec<Vec<usize>> {
    let mut past = Past::new(trace);
    let mut causes = Vec::with_capacity(trace.events.len());
    for (index, event) in trace.events.iter().enumerate() {
        causes.push(past.causes(event));
        past.note(index, event);
    }
    causes
}

/// The places of some events of each client, in order.
type Places = [Vec<usize>; ClientId::MOST];

/// A client loses touch with a server, or with all of them, or gets it back.
struct Touch {
    at: Time,
    server: Option<ServerId>,
    is_back: bool,
}

/// What has happened so far, by whom it concerns.
struct Past<'a> {
    setup: &'a Setup,
    events: &'a [Event],
    /// A client asks for the lock, or whether its turn has come.
    asked: Places,
    /// A client gives the lock back, or what a failed try has left.
    given_back: Places,
    /// A server gives a client the lock; with Redlock, a key.
    granted: Places,
    /// A server has heard that a client gives something back.
    taken_back: Places,
    sent: Places,
    decided: Places,
    touches: [Vec<Touch>; ClientId::MOST],
    /// What the storage has accepted: each makes a version, from 1 on.
    accepted: Vec<usize>,
}

impl<'a> Past<'a> {
    fn new(trace: &'a Trace) -> Past<'a> {
        let none = Places::default;
        Past {
            setup: &trace.setup,
            events: &trace.events,
            asked: none(),
            given_back: none(),
            granted: none(),
            taken_back: none(),
            sent: none(),
            decided: none(),
            touches: Default::default(),
            accepted: Vec::new(),
        }
    }

    fn note(&mut self, index: usize, event: &Event) {
        let several = self.has_several_servers();
        let (places, client) = match event.kind {
            EventKind::Asked => (&mut self.asked, event.client()),
            EventKind::Releasing | EventKind::Refused { .. } => {
                (&mut self.given_back, event.client())
            }
            EventKind::WriteSent { .. } => (&mut self.sent, event.client()),
            EventKind::CutOff { server, .. } => return self.note_touch(event, server, false),
            EventKind::Reconnected { server } => return self.note_touch(event, server, true),
            EventKind::Granted { client, .. } if !several => (&mut self.granted, Some(client)),
            EventKind::KeySet { client, .. } => (&mut self.granted, Some(client)),
            EventKind::NothingToRelease { client } | EventKind::StaysLocked { client, .. } => {
                (&mut self.taken_back, Some(client))
            }
            EventKind::Ended { client, why }
            | EventKind::WaiterGone { client, why }
            | EventKind::KeyGone { client, why } => (&mut self.taken_back, giver(client, why)),
            EventKind::WriteAccepted { write, .. } => {
                self.accepted.push(index);
                (&mut self.decided, Some(write.client))
            }
            EventKind::WriteRejected { write, .. } => (&mut self.decided, Some(write.client)),
            EventKind::Acquired { .. }
            | EventKind::Extended { .. }
            | EventKind::PromiseOver
            | EventKind::LearnedLoss { .. }
            | EventKind::InDoubt
            | EventKind::BackInTouch
            | EventKind::Read { .. }
            | EventKind::Paused { .. }
            | EventKind::Woke
            | EventKind::Crashed
            | EventKind::Checked { .. }
            | EventKind::WriteAnswered { .. }
            | EventKind::GaveUp { .. }
            | EventKind::StartedOver
            | EventKind::KeepsAsking { .. }
            | EventKind::PeriodBegan { .. }
            | EventKind::Due { .. }
            | EventKind::Skipped { .. }
            | EventKind::Lingers { .. }
            | EventKind::Hung
            | EventKind::Recovered
            | EventKind::Stopped { .. }
            | EventKind::OutageBegan
            | EventKind::OutageEnded
            | EventKind::Finished
            | EventKind::Delayed { .. }
            | EventKind::Queued { .. }
            | EventKind::Granted { .. }
            | EventKind::Prolonged { .. }
            | EventKind::HeldBack { .. }
            | EventKind::Jumped { .. }
            | EventKind::ClockSet { .. }
            | EventKind::Slewed { .. }
            | EventKind::LeaderLost
            | EventKind::LeaderElected
            | EventKind::Promoted { .. }
            | EventKind::LivesOn { .. }
            | EventKind::SteppedDown { .. }
            | EventKind::Remembered { .. }
            | EventKind::WriteWaits { .. }
            | EventKind::ServerDown { .. }
            | EventKind::ServerUp => return,
        };
        if let Some(client) = client {
            places[client.index()].push(index);
        }
    }

    fn note_touch(&mut self, event: &Event, server: Option<ServerId>, is_back: bool) {
        if let Some(client) = event.client() {
            self.touches[client.index()].push(Touch { at: event.at, server, is_back });
        }
    }

    fn causes(&self, event: &Event) -> Vec<usize> {
        let now = event.at;
        let of = |places: &Places, client: Option<ClientId>| {
            client.and_then(|client| places[client.index()].last().copied())
        };
        let cause = match event.kind {
            EventKind::Queued { client, .. }
            | EventKind::Granted { client, .. }
            | EventKind::KeySet { client, .. } => self.question(client, now),
            EventKind::Ended { client, why }
            | EventKind::WaiterGone { client, why }
            | EventKind::KeyGone { client, why } => {
                giver(client, why).and_then(|giver| self.sent_by(&self.given_back, giver, now))
            }
            EventKind::NothingToRelease { client } | EventKind::StaysLocked { client, .. } => {
                self.sent_by(&self.given_back, client, now)
            }
            EventKind::WriteAccepted { write, .. } | EventKind::WriteRejected { write, .. } => {
                let sent = &self.sent[write.client.index()];
                sent.get(self.count_before(sent, write.sent)).copied()
            }
            EventKind::WriteAnswered { .. } => of(&self.decided, event.client()),
            EventKind::Read { version, .. } => {
                self.accepted.iter().copied().find(|&index| match self.events[index].kind {
                    EventKind::WriteAccepted { version: made, .. } => made == version,
                    _ => false,
                })
            }
            EventKind::Acquired { .. } => {
                return self.answers(event, &self.asked, &self.granted);
            }
            EventKind::Finished => {
                return self.answers(event, &self.given_back, &self.taken_back);
            }
            EventKind::Asked
            | EventKind::Refused { .. }
            | EventKind::Extended { .. }
            | EventKind::PromiseOver
            | EventKind::LearnedLoss { .. }
            | EventKind::InDoubt
            | EventKind::BackInTouch
            | EventKind::Paused { .. }
            | EventKind::Woke
            | EventKind::Crashed
            | EventKind::Checked { .. }
            | EventKind::WriteSent { .. }
            | EventKind::GaveUp { .. }
            | EventKind::Releasing
            | EventKind::StartedOver
            | EventKind::KeepsAsking { .. }
            | EventKind::PeriodBegan { .. }
            | EventKind::Due { .. }
            | EventKind::Skipped { .. }
            | EventKind::Lingers { .. }
            | EventKind::Hung
            | EventKind::Recovered
            | EventKind::Stopped { .. }
            | EventKind::OutageBegan
            | EventKind::OutageEnded
            | EventKind::Prolonged { .. }
            | EventKind::HeldBack { .. }
            | EventKind::Jumped { .. }
            | EventKind::ClockSet { .. }
            | EventKind::Slewed { .. }
            | EventKind::LeaderLost
            | EventKind::LeaderElected
            | EventKind::Promoted { .. }
            | EventKind::LivesOn { .. }
            | EventKind::SteppedDown { .. }
            | EventKind::Remembered { .. }
            | EventKind::WriteWaits { .. }
            | EventKind::ServerDown { .. }
            | EventKind::ServerUp
            | EventKind::CutOff { .. }
            | EventKind::Reconnected { .. }
            | EventKind::Delayed { .. } => None,
        };
        cause.into_iter().collect()
    }

    /// Whether each server decides on its own.
    fn has_several_servers(&self) -> bool {
        self.setup.servers() > 1
    }

    /// How long a message is on its way at the most; for ever, if some may be lost.
    fn longest_way(&self) -> Duration {
        let usual = self.setup.params().latency + self.setup.params().jitter;
        let delays = self.setup.faults().into_iter().filter_map(|fault| match fault.kind {
            // The delay of a write is known from its event.
            FaultKind::Delay { route: Route::ToStorage, .. } => None,
            FaultKind::Delay { by, .. } => Some(by.unwrap_or(Duration::FOREVER)),
            FaultKind::Pause { .. }
            | FaultKind::Outage { .. }
            | FaultKind::Crash { .. }
            | FaultKind::Stop { .. }
            | FaultKind::Revoke { .. }
            | FaultKind::Partition { .. }
            | FaultKind::Jump { .. }
            | FaultKind::SetClock { .. }
            | FaultKind::ServerCrash { .. }
            | FaultKind::Failover
            | FaultKind::Hang { .. }
            | FaultKind::Split { .. } => None,
        });
        delays.fold(usual, |sum, delay| sum + delay)
    }

    /// How many of the events at some places happened before an instant.
    fn count_before(&self, places: &[usize], at: Time) -> usize {
        places.partition_point(|&index| self.events[index].at < at)
    }

    /// The last event of a client that certainly came before a message which arrives now: the last
    /// one whose own message has had the time to arrive, or else the first of all.
    fn sent_by(&self, places: &Places, client: ClientId, now: Time) -> Option<usize> {
        let places = &places[client.index()];
        let route = self.longest_way();
        let in_time = places.partition_point(|&index| self.events[index].at + route <= now);
        places.get(in_time.saturating_sub(1)).copied()
    }

    /// Where a client has asked for what a server gives it now. A place in a queue is asked for
    /// once; whoever asks again asks whether its turn has come.
    fn question(&self, client: ClientId, now: Time) -> Option<usize> {
        match self.setup.params().profile().protocol {
            Protocol::Keys(_) | Protocol::Record(_) | Protocol::Connection(_) => {
                self.sent_by(&self.asked, client, now)
            }
            Protocol::Sessions(_) => self.asked[client.index()].first().copied(),
        }
    }

    /// The answers by which a client knows that it has got what it last asked for. A single server
    /// must have answered, even if that was an earlier request.
    fn answers(&self, event: &Event, asked: &Places, answered: &Places) -> Vec<usize> {
        let Some(client) = event.client() else {
            return Vec::new();
        };
        let (asked, answered) = (&asked[client.index()], &answered[client.index()]);
        let Some(since) = asked.last().map(|&index| self.events[index].at) else {
            return Vec::new();
        };
        let fresh = &answered[self.count_before(answered, since)..];
        if !self.has_several_servers() {
            return fresh.first().or(answered.first()).copied().into_iter().collect();
        }
        // No client of Redlock waits for less than two and a half times the latency.
        let decided = event.at.min(since + self.setup.params().latency * 5 / 2);
        let is_certain = |&index: &usize| {
            let Event { at, actor, .. } = self.events[index];
            let arrived = at + self.longest_way();
            arrived <= decided && !self.is_cut(client, actor, at, arrived)
        };
        fresh.iter().copied().filter(is_certain).collect()
    }

    /// Whether a client and a server could not talk at some instant between two others.
    fn is_cut(&self, client: ClientId, server: Node, from: Time, to: Time) -> bool {
        let concerns =
            |other: Option<ServerId>| other.is_none_or(|other| Node::Server(other) == server);
        let touches = self.touches[client.index()].iter().filter(|touch| touch.at <= to);
        let mut cuts: Vec<Option<ServerId>> = Vec::new();
        for touch in touches {
            if !touch.is_back && concerns(touch.server) {
                cuts.push(touch.server);
            } else if touch.is_back && touch.at < from {
                cuts.retain(|&cut| cut != touch.server);
            }
        }
        !cuts.is_empty()
    }
}

/// Who has given back what a server ends for this reason, if somebody has.
fn giver(client: ClientId, why: Ended) -> Option<ClientId> {
    match why {
        Ended::Released => Some(client),
        Ended::Deleted { by } => Some(by),
        Ended::Expired
        | Ended::Forgotten
        | Ended::Revoked
        | Ended::Disconnected
        | Ended::Shared => None,
    }
}
