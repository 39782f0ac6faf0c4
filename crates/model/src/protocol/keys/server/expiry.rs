//! Expiry of the lock key, according to either the server's clock or the clients' clocks.

use super::KeyService;
use crate::clock::{ClientClock, Ppm};
use crate::context::Context;
use crate::fact::Fact;
use crate::node::{ClientId, Node, ServerId};
use crate::time::{Duration, Time};

/// A jump of the clock of `owner`, from the reading `before` to the reading `after`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct ClockStep {
    owner: Node,
    at: Time,
    before: Time,
    after: Time,
}

impl KeyService {
    /// Deletes the lock key on a server if it has expired. With client clocks, it must have expired
    /// according to all of them.
    pub fn check_expiry(&mut self, id: ServerId, context: &mut Context) {
        self.delete_if_expired(id, self.slowest_clock_reading(id, context.now), None, context);
    }

    /// Moves a server's clock forward, which may expire its key.
    pub fn advance_clock(
        &mut self,
        id: ServerId,
        by: Duration,
        slew: Option<Ppm>,
        context: &mut Context,
    ) {
        if let Some(server) = self.servers.get_mut(id.index()) {
            let before = server.clock.reading_at(context.now);
            match slew {
                None => server.clock.step(by),
                Some(rate) => server.clock.slew(context.now, by, rate),
            }
            if context.network.transport().has_transactions() {
                self.clock_steps.push(ClockStep {
                    owner: Node::Server(id),
                    at: context.now,
                    before,
                    after: server.clock.reading_at(context.now),
                });
            }
        }
        self.check_expiry(id, context);
        self.schedule_expiry_check(id, context);
    }

    /// Records an adjustment of a client's clock. Has no effect unless the clients' clocks
    /// determine when the lock expires.
    pub fn set_client_clock(
        &mut self,
        client: ClientId,
        clock: ClientClock,
        context: &mut Context,
    ) {
        if let Some(stored) = self.client_clocks.get_mut(client.index()) {
            let [before, after] = [*stored, clock].map(|clock| clock.reading_at(context.now));
            self.clock_steps.push(ClockStep {
                owner: Node::Client(client),
                at: context.now,
                before,
                after,
            });
            *stored = clock;
            self.schedule_expiry_check(ServerId::FIRST, context);
        }
    }

    /// Returns the clock reading for the time `at` in a request that `client` sent at `sent_at`. A request
    /// that has already read its clock is not affected by a later jump.
    pub(super) fn request_clock_reading(
        &self,
        id: ServerId,
        client: ClientId,
        sent_at: Time,
        at: Time,
    ) -> Time {
        let (owner, reading) = match self.client_clocks.get(client.index()) {
            Some(clock) => (Node::Client(client), clock.reading_at(at)),
            None => (Node::Server(id), self.slowest_clock_reading(id, at)),
        };
        let missed =
            self.clock_steps.iter().filter(|step| step.owner == owner && sent_at < step.at);
        missed.fold(reading, |reading, step| {
            reading + step.before.since(step.after) - step.after.since(step.before)
        })
    }

    /// Returns the time from which a requested lease counts. A client that uses its own clock reads it
    /// before it sends the request, and a transaction before it commits, so a delay shortens the lease.
    /// The usual latency does not, because a rival's reading is just as old when it arrives.
    pub(super) fn lease_start(&self, sent_at: Time, context: &Context) -> Time {
        if context.network.transport().has_transactions() || !self.client_clocks.is_empty() {
            context.now.min(sent_at + self.max_latency)
        } else {
            context.now
        }
    }

    pub(super) fn slowest_clock_reading(&self, id: ServerId, now: Time) -> Time {
        let slowest_client = self.client_clocks.iter().map(|clock| clock.reading_at(now)).min();
        slowest_client
            .or_else(|| Some(self.servers.get(id.index())?.clock.reading_at(now)))
            .unwrap_or(now)
    }

    /// Returns when a key expires if it is set when the clock shows `reading`. It lasts until
    /// the clock has passed its TTL.
    pub(super) fn expiry(&self, reading: Time) -> Time {
        (reading + Duration::from_micros(1)).round_up(self.clock_resolution) + self.ttl
    }

    /// Deletes the key if it has expired by `reading`, which is from the clock of `claimant` if there
    /// is one.
    pub(super) fn delete_if_expired(
        &mut self,
        id: ServerId,
        reading: Time,
        claimant: Option<ClientId>,
        context: &mut Context,
    ) {
        let key = self.servers.get(id.index()).and_then(|server| server.key);
        if let Some(key) = key.filter(|key| key.expires_at <= reading) {
            if let Some(client) = claimant {
                context.report(Fact::ExpiryClaimed(client));
            }
            self.delete_key(id, key.expiry_reason, context);
        }
    }

    pub(super) fn schedule_expiry_check(&self, id: ServerId, context: &mut Context) {
        if !self.is_deposed
            && let Some(server) = self.servers.get(id.index())
            && let Some(key) = server.key.filter(|key| key.expires_at != Time::NEVER)
        {
            let expiry_times = self
                .client_clocks
                .iter()
                .map(|clock| clock.time_of_reading(key.expires_at, context.now));
            let at =
                expiry_times.max().unwrap_or_else(|| server.clock.time_of_reading(key.expires_at));
            context.report(Fact::KeyExpiryScheduled(id, key.process, at));
            context.schedule_lease_check(id, key.process, at);
        }
    }
}
