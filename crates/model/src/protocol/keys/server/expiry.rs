//! When a key is over, and by whose clock.

use super::KeyService;
use crate::clock::{ClientClock, Ppm};
use crate::context::Context;
use crate::node::{ClientId, ServerId};
use crate::time::{Duration, Time};

impl KeyService {
    /// Deletes a server's key if it is over by every clock that counts.
    pub fn check_expiry(&mut self, id: ServerId, context: &mut Context) {
        self.delete_if_expired(id, self.slowest_clock_reading(id, context.now), context);
    }

    /// Sets a server's clock forward, which may end its key.
    pub fn advance_clock(
        &mut self,
        id: ServerId,
        by: Duration,
        slew: Option<Ppm>,
        context: &mut Context,
    ) {
        if let Some(server) = self.servers.get_mut(id.index()) {
            match slew {
                None => server.clock.step(by),
                Some(rate) => server.clock.slew(context.now, by, rate),
            }
        }
        self.check_expiry(id, context);
        self.schedule_expiry_check(id, context);
    }

    /// A client's clock was set. Its statements carry that time from now on, if they carry any.
    pub fn set_client_clock(
        &mut self,
        client: ClientId,
        clock: ClientClock,
        context: &mut Context,
    ) {
        if let Some(known) = self.client_clocks.get_mut(client.index()) {
            *known = clock;
            self.schedule_expiry_check(ServerId::FIRST, context);
        }
    }

    /// The time by which a server handles the request of a client.
    pub(super) fn request_clock_reading(&self, id: ServerId, client: ClientId, now: Time) -> Time {
        let own = self.client_clocks.get(client.index());
        own.map_or_else(|| self.slowest_clock_reading(id, now), |clock| clock.reading_at(now))
    }

    pub(super) fn slowest_clock_reading(&self, id: ServerId, now: Time) -> Time {
        let of_clients = self.client_clocks.iter().map(|clock| clock.reading_at(now)).min();
        of_clients
            .or_else(|| Some(self.servers.get(id.index())?.clock.reading_at(now)))
            .unwrap_or(now)
    }

    /// The reading at which a key that is set at `reading` is gone. Keys count whole milliseconds.
    pub(super) fn expiry(&self, reading: Time) -> Time {
        Time::ZERO + Duration::from_millis(reading.as_micros() / 1_000 + self.ttl.as_millis() + 1)
    }

    pub(super) fn delete_if_expired(&mut self, id: ServerId, reading: Time, context: &mut Context) {
        let key = self.servers.get(id.index()).and_then(|server| server.key);
        if let Some(key) = key.filter(|key| key.expires_at <= reading) {
            self.delete_key(id, key.expiry_reason, context);
        }
    }

    pub(super) fn schedule_expiry_check(&self, id: ServerId, context: &mut Context) {
        if let Some(server) = self.servers.get(id.index())
            && let Some(key) = server.key.filter(|key| key.expires_at != Time::NEVER)
        {
            let ends = self
                .client_clocks
                .iter()
                .map(|clock| clock.time_of_reading(key.expires_at, context.now));
            let at = ends.max().unwrap_or_else(|| server.clock.time_of_reading(key.expires_at));
            context.schedule_lease_check(id, key.client, at);
        }
    }
}
