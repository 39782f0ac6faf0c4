//! Reports what each client is doing. This only reads the world, and only a recording asks for it,
//! so it changes neither a run nor the cost of a search.

use super::World;
use crate::activity::{Activity, Blocker};
use crate::event::{MessageTopic, Observer};
use crate::event_queue::ScheduledEvent;
use crate::fact::{Effect, Fact};
use crate::message::{Envelope, Message, Reply};
use crate::node::{ClientId, Node, ServerId};
use crate::protocol::{LockClient, LockService};
use crate::time::Time;

impl World {
    /// Reports the activity of each client from now until the next event.
    pub(crate) fn report_activities(&self, observer: &mut dyn Observer) {
        let next_event = self.event_queue.next_time().unwrap_or(Time::NEVER);
        for id in self.setup().client_ids() {
            let mut report = |at| {
                let (activity, effect) =
                    self.clients[id.index()].activity(self.now).unwrap_or_else(|| {
                        let (blocker, effect) = self.blocker(id, at);
                        (Activity::Waiting(blocker), effect)
                    });
                observer.on_fact(at, Fact::Activity(id, activity, effect));
            };
            report(self.now);
            // These end by a clock, without an event.
            let ends = self.service.lock_delay_end().or_else(|| self.takeover_time(id));
            if let Some(end) = ends.filter(|end| self.now < *end && *end < next_event) {
                report(end);
            }
        }
    }

    /// Returns what blocks `waiter` at `at`, which is before the next event, and the effect behind
    /// that. The order of the tests is the precedence that [`Blocker`] documents.
    fn blocker(&self, waiter: ClientId, at: Time) -> (Blocker, Option<Effect>) {
        let servers = || ServerId::first(self.profile().servers);
        let is_majority = |count: usize| count >= self.profile().majority().into();
        let obstacle = |server| match self.network.obstacle(waiter, server) {
            None if self.network.has_backlog(waiter, server, self.now) => {
                Some(Effect::Backlog(waiter))
            }
            obstacle => obstacle,
        };
        let is_reachable = |server| obstacle(server).is_none();
        let available =
            || servers().filter(|&server| is_reachable(server) && self.service.is_up(server));
        let client = &self.clients[waiter.index()];

        if client.is_paused() {
            (Blocker::OwnPause, Some(Effect::Pause(waiter)))
        } else if !is_majority(servers().filter(|&server| is_reachable(server)).count()) {
            (Blocker::OwnFault, servers().find_map(obstacle))
        } else if self.service.is_on_old_primary(waiter) {
            (Blocker::OwnFault, Some(Effect::OldPrimary(waiter)))
        } else if let Some(mode) = self.outages.mode() {
            (Blocker::Outage, Some(Effect::Outage(mode)))
        } else if self.service.is_electing() {
            (Blocker::Outage, Some(Effect::Election))
        } else if !is_majority(available().count()) {
            let crashed = servers().find(|&server| !self.service.is_up(server));
            (Blocker::Outage, crashed.map(Effect::ServerDown))
        } else if self.service.lock_delay_end().is_some_and(|end| at < end) {
            (Blocker::LockDelay, None)
        } else if let Some(holder) = self.blocking_holder(waiter, at) {
            (Blocker::Holder(holder), None)
        } else if let LockService::Keys(keys) = &self.service
            && keys.holder().is_none()
            && !is_majority(
                available()
                    .filter(|&server| keys.is_free_for(server, self.process(waiter)))
                    .count(),
            )
        {
            (Blocker::SplitVote, None)
        } else if self.messages_in_flight(waiter).any(|message| self.is_awaited(waiter, message)) {
            (Blocker::MessageInFlight, None)
        } else if client.has_open_request() {
            (Blocker::HungRequest, None)
        } else {
            (Blocker::NextPoll, None)
        }
    }

    /// Returns the holder, unless the lock is ready for `waiter` or has just been granted to it.
    fn blocking_holder(&self, waiter: ClientId, at: Time) -> Option<ClientId> {
        let holder = self.service.holder()?;
        let process = self.process(waiter);
        let is_own = holder == process
            || self.setup().client_rules.keeps_identity() && holder.precedes(process);
        let is_grant =
            |message: &Message| matches!(message, Message::Reply { reply: Reply::Granted(_), .. });
        let is_ready = match self.clients[waiter.index()].lock() {
            LockClient::Record(_) => self.takeover_time(waiter).is_some_and(|time| time <= at),
            LockClient::Keys(lock) => {
                is_own && (lock.can_use_own_key() || self.messages_in_flight(waiter).any(is_grant))
            }
            LockClient::Sessions(_) | LockClient::Connection(_) => {
                is_own && !self.service.is_queued(process)
            }
        };
        if is_ready { None } else { Some(holder.client) }
    }

    /// Returns from when a waiter that times the lease itself may take the current record over.
    fn takeover_time(&self, waiter: ClientId) -> Option<Time> {
        let client = &self.clients[waiter.index()];
        let LockClient::Record(lock) = client.lock() else { return None };
        let LockService::Record(service) = &self.service else { return None };
        lock.takeover_time(service.owner_identity()?, service.version(), client.clock(), self.now)
    }

    /// Iterates over the messages between the latest process of `client` and the lock servers.
    fn messages_in_flight(&self, client: ClientId) -> impl Iterator<Item = &Message> {
        let is_lock_traffic = move |ends: [Node; 2]| {
            ends.contains(&Node::Client(client)) && !ends.contains(&Node::Storage)
        };
        self.event_queue.iter().filter_map(move |(_, event)| match event {
            ScheduledEvent::MessageArrives(Envelope { from, to, generation, message })
                if is_lock_traffic([*from, *to])
                    && *generation == self.generations[client.index()] =>
            {
                Some(message)
            }
            _ => None,
        })
    }

    /// Returns whether `message` brings the wait closer to its end. A heartbeat does not, and neither
    /// does the notice that a request has stalled.
    fn is_awaited(&self, waiter: ClientId, message: &Message) -> bool {
        match (message, message.topic()) {
            (Message::Reply { reply: Reply::Stalled, .. }, _) => false,
            (Message::PredecessorGone, _) | (_, MessageTopic::Grant) => true,
            (_, MessageTopic::Request | MessageTopic::Notification) => {
                self.clients[waiter.index()].has_open_request()
            }
            (
                _,
                MessageTopic::Renewal
                | MessageTopic::Release
                | MessageTopic::Read
                | MessageTopic::Write,
            ) => false,
        }
    }
}
