//! Servers that hold one key each, for Redis, Redlock and the row of ShedLock.
//!
//! The servers know nothing of each other. A client holds the lock while a majority of them store
//! its value. A single server is a majority of one.

mod expiry;

use crate::clock::{ClientClock, Clock};
use crate::context::Context;
use crate::event::{Ended, EventKind};
use crate::event_queue::Scheduled;
use crate::fault::{FaultKind, Target};
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, Node, Period, ServerId, Token};
use crate::protocol::rules::{KeyRules, ReleaseMode, RenewMode};
use crate::time::{Duration, Time};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct StoredKey {
    client: ClientId,
    value: LockValue,
    /// The first reading of a wall clock at which the key is gone.
    gone: Time,
    /// The reading before which a release does not free it.
    held_until: Time,
    /// Why it is gone when its time is over.
    ends_as: Ended,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Server {
    clock: Clock,
    key: Option<StoredKey>,
    /// How many faults keep it down.
    down: u8,
}

/// What a single server knows.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Memory {
    key: Option<StoredKey>,
    /// The next token of the counter, if there is one.
    next_token: Option<Token>,
    /// The last period that was claimed.
    claimed: Option<Period>,
}

/// The replica of a single server, which hears of everything some time later.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Replica {
    lag: Duration,
    known: Memory,
    /// What it will hear, and when, the earliest first.
    on_its_way: Vec<(Time, Memory)>,
}

impl Replica {
    /// What it knows at `now`.
    fn knows(&mut self, now: Time) -> Memory {
        let heard = self.on_its_way.partition_point(|(at, _)| *at <= now);
        if let Some((_, last)) = self.on_its_way.drain(..heard).next_back() {
            self.known = last;
        }
        self.known
    }

    /// The primary knows this from `now` on.
    fn emit(&mut self, now: Time, memory: Memory) {
        self.knows(now);
        self.on_its_way.push((now + self.lag, memory));
    }
}

/// One or several servers, and who holds the lock according to them.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Keys {
    servers: Vec<Server>,
    ttl: Duration,
    hold: Duration,
    /// The clock of each client, if keys go by these. Otherwise it is empty.
    client_clocks: Vec<ClientClock>,
    holder: Option<ClientId>,
    /// The next token of the counter, if there is one.
    next_token: Option<Token>,
    /// The last period that was claimed.
    claimed: Option<Period>,
    release: ReleaseMode,
    extend: RenewMode,
    replica: Option<Replica>,
    /// Old primaries that live on after a replica has taken their place, each with the client that
    /// still talks to it. They make no difference to anybody else.
    old_primaries: Vec<(ClientId, Keys)>,
}

impl Keys {
    /// This many servers, without keys.
    pub fn new(rules: KeyRules, servers: u8, clients: u8, ttl: Duration, hold: Duration) -> Keys {
        let next_token = rules.counts.then_some(Token::FIRST);
        let known = Memory { key: None, next_token, claimed: None };
        Keys {
            servers: vec![Server::default(); usize::from(servers)],
            ttl,
            hold: if rules.keeps_hold { hold } else { Duration::ZERO },
            client_clocks: vec![
                ClientClock::default();
                if rules.client_time { clients.into() } else { 0 }
            ],
            holder: None,
            next_token,
            claimed: None,
            release: rules.release,
            extend: rules.extend,
            replica: rules.lag.map(|lag| Replica { lag, known, on_its_way: Vec::new() }),
            old_primaries: Vec::new(),
        }
    }

    /// Handles what a client asks of a server.
    pub fn request(
        &mut self,
        to: ServerId,
        client: ClientId,
        request: Request,
        asked: Time,
        context: &mut Context,
    ) {
        if let Some((_, old)) = self.old_primaries.iter_mut().rfind(|(stays, _)| *stays == client) {
            let nobody = &mut ();
            return old.request(to, client, request, asked, &mut context.with_observer(nobody));
        }
        self.check(to, context);
        let reading = self.reading(to, client, context.now);
        let period = if let Request::Claim(_, period) = request { Some(period) } else { None };
        if let Request::Acquire(_) | Request::Claim(..) = request {
            self.end_if_over(to, reading, context);
        }
        let (gone, release, extend) = (self.expiry(reading), self.release, self.extend);
        let Some(server) = self.servers.get_mut(to.index()).filter(|server| server.down == 0)
        else {
            return;
        };
        let own = |key: &StoredKey, value| key.client == client && key.value == value;
        let reply = match request {
            Request::Acquire(value) | Request::Claim(value, _)
                if server.key.is_none() && (period.is_none() || period > self.claimed) =>
            {
                self.claimed = self.claimed.max(period);
                let token = self.next_token;
                self.next_token = token.map(Token::next);
                self.set_key(to, client, value, token, context);
                Reply::Granted(token)
            }
            Request::Get | Request::Swap { .. } | Request::Close => return,
            Request::Acquire(_) | Request::Claim(..) | Request::Confirm(_) => Reply::Refused,
            Request::Renew(value) if server.key.is_none() && extend == RenewMode::Naive => {
                self.set_key(to, client, value, None, context);
                Reply::Renewed { holds: true }
            }
            Request::Renew(value) => {
                let is_blind = extend == RenewMode::Blind;
                match server
                    .key
                    .as_mut()
                    .filter(|key| key.gone > reading && (own(key, value) || is_blind))
                {
                    Some(key) => {
                        key.gone = gone;
                        let owner = key.client;
                        if owner != client {
                            let prolonged = EventKind::Prolonged { client: owner, by: client };
                            context.emit(Node::Server(to), prolonged);
                        }
                        self.schedule_check(to, context);
                        self.replicate(context);
                        Reply::Renewed { holds: true }
                    }
                    None => Reply::Lost,
                }
            }
            Request::Release(value) => {
                let present = server.key;
                let is_own = present.as_ref().is_some_and(|key| own(key, value));
                if let Some(key) =
                    server.key.as_mut().filter(|key| is_own && reading < key.held_until)
                {
                    (key.gone, key.ends_as) = (key.gone.min(key.held_until), Ended::Released);
                    self.schedule_check(to, context);
                    self.replicate(context);
                } else if is_own {
                    self.key_gone(to, Ended::Released, context);
                } else if present.is_some() && release == ReleaseMode::Naive {
                    self.key_gone(to, Ended::Deleted { by: client }, context);
                } else if self.servers.len() == 1 {
                    context.emit(Node::Server(to), EventKind::NothingToRelease { client });
                }
                Reply::Released
            }
        };
        context.send(Node::Server(to), Node::Client(client), Message::Reply { reply, asked });
    }

    /// A replica takes the place of the primary. It does not have the primary's faults, such as a
    /// wrong clock.
    pub fn promote_replica(&mut self, context: &mut Context) {
        const PRIMARY: ServerId = ServerId::FIRST;
        let (Some(replica), Some(server)) = (&mut self.replica, self.servers.first_mut()) else {
            return;
        };
        let known = replica.knows(context.now);
        // Another replica has heard as much, and goes on from there.
        replica.on_its_way.clear();
        context.emit(Node::Server(PRIMARY), EventKind::Promoted { behind: replica.lag });
        server.clock = Clock::default();
        let was_down = std::mem::take(&mut server.down) > 0;
        // The old primary does not come back in the replica's place.
        let comeback = Scheduled::FaultEnds(FaultKind::Restart, Target::Server(PRIMARY));
        context.event_queue.cancel(|what| *what == comeback);
        let lost = server.key;
        let key = known.key.filter(|key| key.gone > self.slowest_reading(PRIMARY, context.now));
        if lost.map(|key| key.value) != key.map(|key| key.value) {
            self.key_gone(PRIMARY, Ended::Forgotten, context);
        }
        (self.next_token, self.claimed) = (known.next_token, known.claimed);
        self.remember(PRIMARY, key, context);
        if was_down {
            context.emit(Node::Server(PRIMARY), EventKind::ServerUp);
        }
    }

    /// A replica takes over, but the primary lives on for one of the clients.
    pub fn split(&mut self, client: ClientId, length: Option<Duration>, context: &mut Context) {
        let primary = Keys { replica: None, old_primaries: Vec::new(), ..self.clone() };
        self.promote_replica(context);
        let lives_on = EventKind::LivesOn { client, length };
        context.emit(Node::Server(ServerId::FIRST), lives_on);
        self.old_primaries.push((client, primary));
    }

    /// Whether an old primary lives on.
    pub fn is_split(&self) -> bool {
        !self.old_primaries.is_empty()
    }

    /// The primary that lived on for a client is gone.
    pub fn heal_split_brain(&mut self, client: ClientId, context: &mut Context) {
        if let Some(index) = self.old_primaries.iter().rposition(|(stays, _)| *stays == client) {
            self.old_primaries.remove(index);
            context.emit(Node::Server(ServerId::FIRST), EventKind::SteppedDown { client });
        }
    }

    /// A server has this key from now on, though its client may have given it back.
    fn remember(&mut self, id: ServerId, key: Option<StoredKey>, context: &mut Context) {
        if let Some(server) = self.servers.get_mut(id.index()) {
            server.key = key;
        }
        if let Some(StoredKey { client, .. }) = key.filter(|_| self.holder.is_none()) {
            self.holder = Some(client);
            context.emit(Node::Server(id), EventKind::Remembered { client });
        }
        self.schedule_check(id, context);
    }

    /// Tells the replica, if there is one, what the primary knows now.
    fn replicate(&mut self, context: &Context) {
        let key = self.servers.first().and_then(|server| server.key);
        if let Some(replica) = &mut self.replica {
            let (next_token, claimed) = (self.next_token, self.claimed);
            replica.emit(context.now, Memory { key, next_token, claimed });
        }
    }

    /// A server dies, and forgets its key and its counter.
    pub fn stop(&mut self, id: ServerId, down: Option<Duration>, context: &mut Context) {
        let Some(server) = self.servers.get_mut(id.index()) else {
            return;
        };
        server.down += 1;
        if server.down == 1 {
            context.emit(Node::Server(id), EventKind::ServerDown { down });
        }
        self.reset_other_keys();
        self.key_gone(id, Ended::Forgotten, context);
    }

    /// All servers restart, and have lost their keys and their counter. A replica follows them.
    pub fn forget(&mut self, context: &mut Context) {
        self.reset_other_keys();
        for id in ServerId::first(self.servers.len() as u8) {
            self.key_gone(id, Ended::Forgotten, context);
        }
        self.replicate(context);
    }

    /// Forgets what a server stores beside the lock.
    fn reset_other_keys(&mut self) {
        (self.next_token, self.claimed) = (self.next_token.map(|_| Token::FIRST), None);
    }

    /// Deletes a client's key on every server.
    pub fn revoke(&mut self, client: ClientId, context: &mut Context) {
        for id in ServerId::first(self.servers.len() as u8) {
            if self.servers[id.index()].key.is_some_and(|key| key.client == client) {
                self.key_gone(id, Ended::Revoked, context);
            }
        }
    }

    /// Who has a majority of the keys.
    pub fn holder(&self) -> Option<ClientId> {
        self.holder
    }

    /// Whether every server has a key with this value.
    pub fn stores(&self, value: Option<LockValue>) -> bool {
        self.servers.iter().all(|server| server.key.is_some_and(|key| Some(key.value) == value))
    }

    /// Whether a server runs.
    pub fn is_up(&self, id: ServerId) -> bool {
        self.servers.get(id.index()).is_some_and(|server| server.down == 0)
    }

    /// A server that died takes part again.
    pub fn restart(&mut self, id: ServerId, context: &mut Context) {
        if let Some(server) = self.servers.get_mut(id.index()).filter(|server| server.down > 0) {
            server.down -= 1;
            if server.down == 0 {
                context.emit(Node::Server(id), EventKind::ServerUp);
                self.replicate(context);
            }
        }
    }

    fn set_key(
        &mut self,
        id: ServerId,
        client: ClientId,
        value: LockValue,
        token: Option<Token>,
        context: &mut Context,
    ) {
        let reading = self.reading(id, client, context.now);
        let held_until = if self.hold.is_zero() { Time::ZERO } else { reading + self.hold };
        let gone = self.expiry(reading);
        if let Some(server) = self.servers.get_mut(id.index()) {
            server.key =
                Some(StoredKey { client, value, gone, held_until, ends_as: Ended::Expired });
        }
        self.schedule_check(id, context);
        self.replicate(context);
        if self.servers.len() > 1 {
            context.emit(Node::Server(id), EventKind::KeySet { client, value });
        }
        if self.holder.is_none() && self.has_majority(client) {
            self.holder = Some(client);
            context.emit(Node::Server(id), EventKind::Granted { client, token });
        }
    }

    fn key_gone(&mut self, id: ServerId, why: Ended, context: &mut Context) {
        let key = self.servers.get_mut(id.index()).and_then(|server| server.key.take());
        let Some(StoredKey { client, .. }) = key else {
            return;
        };
        // The replica still knows what a server forgets when it dies.
        if why != Ended::Forgotten {
            self.replicate(context);
        }
        if self.servers.len() > 1 {
            context.emit(Node::Server(id), EventKind::KeyGone { client, why });
        }
        if self.holder == Some(client) && !self.has_majority(client) {
            self.holder = None;
            context.emit(Node::Server(id), EventKind::Ended { client, why });
        }
    }

    fn has_majority(&self, client: ClientId) -> bool {
        let stored = |server: &&Server| server.key.is_some_and(|key| key.client == client);
        self.servers.iter().filter(stored).count() > self.servers.len() / 2
    }
}
