//! When a key is over, and by whose clock.

use super::Keys;
use crate::clock::{ClientClock, Ppm};
use crate::context::Context;
use crate::node::{ClientId, ServerId};
use crate::time::{Duration, Time};

impl Keys {
    /// Deletes a server's key if it is over by every clock that counts.
    pub fn check(&mut self, id: ServerId, context: &mut Context) {
        self.end_if_over(id, self.slowest_reading(id, context.now), context);
    }

    /// Sets a server's clock forward, which may end its key.
    pub fn set_clock(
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
        self.check(id, context);
        self.schedule_check(id, context);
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
            self.schedule_check(ServerId::FIRST, context);
        }
    }

    /// The time by which a server handles the request of a client.
    pub(super) fn reading(&self, id: ServerId, client: ClientId, now: Time) -> Time {
        let own = self.client_clocks.get(client.index());
        own.map_or_else(|| self.slowest_reading(id, now), |clock| clock.shows(now))
    }

    pub(super) fn slowest_reading(&self, id: ServerId, now: Time) -> Time {
        let of_clients = self.client_clocks.iter().map(|clock| clock.shows(now)).min();
        of_clients.or_else(|| Some(self.servers.get(id.index())?.clock.shows(now))).unwrap_or(now)
    }

    /// The reading at which a key that is set at `reading` is gone. Keys count whole milliseconds.
    pub(super) fn expiry(&self, reading: Time) -> Time {
        Time::ZERO + Duration::from_millis(reading.as_micros() / 1_000 + self.ttl.as_millis() + 1)
    }

    pub(super) fn end_if_over(&mut self, id: ServerId, reading: Time, context: &mut Context) {
        let key = self.servers.get(id.index()).and_then(|server| server.key);
        if let Some(key) = key.filter(|key| key.gone <= reading) {
            self.key_gone(id, key.ends_as, context);
        }
    }

    pub(super) fn schedule_check(&self, id: ServerId, context: &mut Context) {
        if let Some(server) = self.servers.get(id.index())
            && let Some(key) = server.key.filter(|key| key.gone != Time::NEVER)
        {
            let ends =
                self.client_clocks.iter().map(|clock| clock.when_it_shows(key.gone, context.now));
            let at = ends.max().unwrap_or_else(|| server.clock.when(key.gone));
            context.check_lease(id, key.client, at);
        }
    }
}
