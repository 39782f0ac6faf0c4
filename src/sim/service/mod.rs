//! The lock services: the rules of each, and their servers.
//!
//! A service is a function that makes a [`Profile`] from the values of a run, in a file of its own.
//! The servers know two protocols: [`sessions`] keep a queue of clients whose sessions they watch,
//! and [`keys`] hold a client's value for a while and turn everybody else away.

mod chubby;
mod etcd;
mod keys;
mod profile;
mod redis;
mod redlock;
mod sessions;
mod zookeeper;

use super::choice::{ClockSetting, ServiceKind};
use super::context::Context;
use super::message::Request;
use super::node::{ClientId, ServerId, Token};
use super::setup::{Params, Setup};
use super::time::{Duration, Time};
use keys::Keys;
pub use profile::{
    Connection, Failover, KeyRules, LeaseClock, Profile, Protocol, ServiceOption, SessionRules,
};
use sessions::Sessions;

/// The rules of the service that is chosen.
pub fn profile(params: &Params) -> Profile {
    match params.service {
        ServiceKind::Etcd => etcd::profile(params),
        ServiceKind::ZooKeeper => zookeeper::profile(params),
        ServiceKind::Redis => redis::profile(params),
        ServiceKind::Redlock => redlock::profile(params),
        ServiceKind::Chubby => chubby::profile(params),
    }
}

/// The lock service of a run: all its servers.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum LockService {
    /// A queue of sessions.
    Sessions(Sessions),
    /// Servers that hold a key each.
    Keys(Keys),
}

impl LockService {
    /// The service of a setup, with the lock free.
    pub fn new(setup: &Setup) -> LockService {
        let Profile { protocol, servers, granted_lease, .. } = setup.params().profile();
        match protocol {
            Protocol::Sessions(rules) => LockService::Sessions(Sessions::new(rules, granted_lease)),
            Protocol::Keys(rules) => LockService::Keys(Keys::new(rules, servers, granted_lease)),
        }
    }

    /// Handles what a client asks of one of the servers.
    pub fn request(
        &mut self,
        server: ServerId,
        client: ClientId,
        request: Request,
        asked: Time,
        context: &mut Context,
    ) {
        match self {
            LockService::Sessions(sessions) => sessions.request(client, request, asked, context),
            LockService::Keys(keys) => keys.request(server, client, request, asked, context),
        }
    }

    /// Ends a client's lease or key if it is over by the server's clock.
    pub fn check_lease(&mut self, server: ServerId, client: ClientId, context: &mut Context) {
        match self {
            LockService::Sessions(sessions) => sessions.check(client, context),
            LockService::Keys(keys) => keys.check(server, context),
        }
    }

    /// Sets a server's clock forward. A monotonic clock notices only if that is done by slewing.
    pub fn set_clock(
        &mut self,
        server: ServerId,
        by: Duration,
        how: ClockSetting,
        context: &mut Context,
    ) {
        match self {
            LockService::Sessions(sessions) => sessions.set_clock(by, how, context),
            LockService::Keys(keys) => keys.set_clock(server, by, how, context),
        }
    }

    /// The service loses its leader or its primary. Returns for how long nobody takes its place.
    pub fn fail_over(&mut self, context: &mut Context) -> Duration {
        match self {
            LockService::Sessions(sessions) => sessions.lose_leader(context),
            LockService::Keys(keys) => {
                keys.promote_replica(context);
                Duration::ZERO
            }
        }
    }

    /// A replica takes over, and the old primary lives on for one client. False where there is no
    /// primary: a leader can do nothing without the others.
    pub fn split(
        &mut self,
        client: ClientId,
        length: Option<Duration>,
        context: &mut Context,
    ) -> bool {
        match self {
            LockService::Sessions(_) => false,
            LockService::Keys(keys) => {
                keys.split(client, length, context);
                true
            }
        }
    }

    /// The old primary that lived on for a client is gone.
    pub fn heal_split_brain(&mut self, client: ClientId, context: &mut Context) {
        match self {
            LockService::Sessions(_) => {}
            LockService::Keys(keys) => keys.heal_split_brain(client, context),
        }
    }

    /// Another leader takes the place of the one that was lost. A replica of Redis has done so
    /// at once.
    pub fn recover(&mut self, context: &mut Context) {
        match self {
            LockService::Sessions(sessions) => sessions.elect_leader(context),
            LockService::Keys(_) => {}
        }
    }

    /// A server dies, and with it all that it knows. A service with a quorum does not notice.
    pub fn stop(&mut self, server: ServerId, down: Option<Duration>, context: &mut Context) {
        match self {
            LockService::Sessions(_) => {}
            LockService::Keys(keys) => keys.stop(server, down, context),
        }
    }

    /// A server that died takes part again.
    pub fn restart(&mut self, server: ServerId, context: &mut Context) {
        match self {
            LockService::Sessions(_) => {}
            LockService::Keys(keys) => keys.restart(server, context),
        }
    }

    /// An outage begins or ends. Keys expire by the wall clock all the same.
    pub fn set_down(&mut self, is_down: bool, context: &mut Context) {
        match self {
            LockService::Sessions(sessions) => sessions.set_down(is_down, context),
            LockService::Keys(_) => {}
        }
    }

    /// Takes the lock, or the place in the queue, away from a client.
    pub fn revoke(&mut self, client: ClientId, context: &mut Context) {
        match self {
            LockService::Sessions(sessions) => sessions.revoke(client, context),
            LockService::Keys(keys) => keys.revoke(client, context),
        }
    }

    /// Who holds the lock.
    pub fn holder(&self) -> Option<ClientId> {
        match self {
            LockService::Sessions(sessions) => sessions.holding_client(),
            LockService::Keys(keys) => keys.holder(),
        }
    }

    /// Whether the lock is neither held nor held back.
    pub fn is_free(&self) -> bool {
        match self {
            LockService::Sessions(sessions) => sessions.is_free(),
            LockService::Keys(keys) => keys.holder().is_none(),
        }
    }

    /// Whether a server runs.
    pub fn is_up(&self, server: ServerId) -> bool {
        match self {
            LockService::Sessions(_) => true,
            LockService::Keys(keys) => keys.is_up(server),
        }
    }

    /// Whether the service says that a client holds the lock with this token, or `None` if nobody
    /// answers.
    pub fn vouches_for(&self, client: ClientId, token: Option<Token>) -> Option<bool> {
        match self {
            LockService::Sessions(sessions) => sessions.vouches_for(client, token),
            LockService::Keys(_) => Some(false),
        }
    }
}
