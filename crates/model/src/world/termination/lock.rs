//! Answers the questions about the lock that decide whether a run can make progress: whether the
//! lock is held forever, whether its lease may lapse, and whether a client is locked out.
//!
//! These queries can run before every step, so each evaluates its cheapest conditions first.

use ClientStatus::{Exited, Hung, Idle, Releasing, Restarting, Waiting, Working};

use crate::fact::Effect;
use crate::node::{ClientId, ProcessId, ServerId};
use crate::protocol::{ConnectionPolicy, Protocol};
use crate::workload::ClientStatus;
use crate::world::World;

/// Whether the lock is held forever.
impl World {
    /// Returns whether, barring another fault, the holder blocks all other clients forever.
    pub(super) fn is_lock_stuck(&self) -> bool {
        self.is_held_forever() && !self.has_rival_on_old_primary()
    }

    /// Returns whether the lock is held forever, but a client can still acquire it from an old
    /// primary.
    pub(super) fn is_lock_bypassed_forever(&self) -> bool {
        self.has_rival_on_old_primary() && self.is_held_forever()
    }

    /// Returns whether, barring another fault, a client that is not working will hold the lock
    /// forever.
    fn is_held_forever(&self) -> bool {
        let Some(holder) = self.service.holder() else {
            return false;
        };
        if !self.has_settled_after_faults() {
            return false;
        }

        if self.profile().has_lease() {
            self.is_lease_held_forever(holder)
        } else {
            self.is_connection_lock_held_forever(holder.client)
        }
    }

    /// Returns whether `process` keeps a lock with a lease forever, because it never releases the
    /// lock and the lease never expires.
    fn is_lease_held_forever(&self, process: ProcessId) -> bool {
        let holder = process.client;
        let never_expires = !self.profile().expires();
        match self.process_status(process) {
            Working | Restarting => false,
            Hung => never_expires || self.renews_forever(holder),
            Exited => never_expires,
            Idle | Waiting => {
                never_expires && !self.can_reenter(holder) && self.has_missed_grant(holder)
            }
            Releasing => never_expires && self.is_locked_out(holder),
        }
    }

    /// Returns whether the library of a hung holder keeps renewing its lease, and always in time.
    fn renews_forever(&self, holder: ClientId) -> bool {
        self.clients[holder.index()].keeps_renewing(self.now) && !self.may_lapse(holder)
    }

    /// Returns whether a reentrant lock lets its holder back in on the next attempt.
    fn can_reenter(&self, holder: ClientId) -> bool {
        self.setup().client_rules.keys().is_reentrant && !self.is_locked_out(holder)
    }

    /// Returns whether an idle or waiting holder will never find out that it holds the lock,
    /// because the grant is no longer in flight.
    fn has_missed_grant(&self, holder: ClientId) -> bool {
        self.network.is_idle() && !self.clients[holder.index()].awaits_reply()
    }

    /// Returns whether `holder` keeps a lock without a lease forever. Such a lock belongs to a
    /// connection and never expires, so it stays held once no client can act on it.
    fn is_connection_lock_held_forever(&self, holder: ClientId) -> bool {
        !self.setup().client_ids().any(|id| self.may_act_on_connection_lock(id, holder))
    }

    /// Returns whether client `id` may still use, request or release the connection-based lock that
    /// `holder` holds.
    fn may_act_on_connection_lock(&self, id: ClientId, holder: ClientId) -> bool {
        // This client no longer talks to the server that has the lock.
        if id != holder && self.service.is_on_old_primary(id) {
            return false;
        }

        match self.status(id) {
            Working | Restarting => true,
            _ if self.is_locked_out(id) => false,
            _ if self.clients[id.index()].is_closing_connection() => true,
            Hung => false,
            // The client's connection may still be open.
            Exited => self.clients[id.index()].awaits_reply(),
            Waiting => !self.service.is_queued(self.process(id)),
            // The client's next attempt may run on the connection that holds the lock.
            Idle => self.profile().is_pooled(),
            Releasing => true,
        }
    }

    /// Returns whether a client can still acquire the lock from an old primary, whoever holds it on
    /// the new one. Only a key without a TTL can block both.
    fn has_rival_on_old_primary(&self) -> bool {
        if self.is_permanent_key() {
            return false;
        }
        self.clients_in(&[Idle, Waiting, Working, Releasing])
            .any(|id| self.service.is_on_old_primary(id) && !self.is_locked_out(id))
    }

    /// Returns whether the lock is a key without a TTL whose holder is idle, so that it stays until
    /// the holder acts again.
    pub(super) fn is_permanent_key_of_idle_holder(&self) -> bool {
        self.is_permanent_key()
            && self.current_holder().is_some_and(|holder| self.status(holder) == Idle)
    }

    /// Returns whether the lock is a key without a TTL.
    fn is_permanent_key(&self) -> bool {
        self.profile().has_lease() && !self.profile().expires()
    }
}

/// Whether a lease may lapse although its holder keeps renewing.
impl World {
    /// Returns whether a holder that keeps renewing can still lose its lock.
    fn may_lapse(&self, holder: ClientId) -> bool {
        self.has_lapsing_key()
            || self.lapses_by_rival_clock(holder)
            || self.may_lapse_by_late_renewal()
    }

    /// Returns whether a holder's key expires between its renewals. Even if each renewal recreates
    /// the key, another client can acquire the lock in a gap.
    pub(super) fn has_lapsing_key(&self) -> bool {
        let profile = self.profile();
        matches!(profile.protocol, Protocol::Keys(_))
            && self.setup().renewal_interval() > profile.granted_lease
    }

    /// Returns whether a rival's clock is so far ahead of that of `holder` that, by this clock, the
    /// lease expires between two renewals. Clocks stay apart after their faults have ended.
    pub(super) fn lapses_by_rival_clock(&self, holder: ClientId) -> bool {
        let profile = self.profile();
        if !profile.uses_client_clocks() {
            return false;
        }

        let reading = |id: ClientId| self.clients[id.index()].clock().reading_at(self.now);
        let sees_expiry = |rival: ClientId| {
            let lead = reading(rival).since(reading(holder));
            !lead.is_zero() && lead + self.setup().max_renewal_gap() > profile.granted_lease
        };
        self.clients_in(&[Idle, Waiting]).any(|id| sees_expiry(id) && !self.is_locked_out(id))
    }

    /// Returns whether a future renewal can be too late although the earlier ones were not. If
    /// renewals are only just in time, jitter or the phase of the service's scans decides each anew.
    fn may_lapse_by_late_renewal(&self) -> bool {
        let setup = self.setup();
        let renewals_differ = !setup.jitter.is_zero() || !self.profile().scan_period.is_zero();
        renewals_differ && setup.can_renew_too_late()
    }
}

/// Whether a client is locked out.
impl World {
    /// Returns whether a client cannot acquire the lock even when it is free.
    pub(super) fn is_locked_out(&self, id: ClientId) -> bool {
        self.key_expires_before_grant() || !self.reaches_majority(id)
    }

    /// Returns whether the lock key always expires before the grant arrives.
    fn key_expires_before_grant(&self) -> bool {
        let profile = self.profile();
        matches!(profile.protocol, Protocol::Keys(_))
            && self.setup().latency * 2 + profile.drift_allowance() >= profile.granted_lease
    }

    /// Returns whether a majority of the servers is running and not partitioned from a client.
    fn reaches_majority(&self, id: ClientId) -> bool {
        let profile = self.profile();
        // A ZooKeeper client notices a silent connection by itself, and replaces it.
        let reconnects = matches!(
            profile.protocol,
            Protocol::Sessions(rules) if rules.on_leader_loss == ConnectionPolicy::Close
        );
        let reaches = |server: &ServerId| {
            let obstacle = self.network.obstacle(id, *server);
            self.service.is_up(*server)
                && obstacle.is_none_or(|effect| reconnects && effect == Effect::Silence(id))
        };
        ServerId::first(profile.servers).filter(reaches).count() >= profile.majority().into()
    }
}
