//! The server side of a key-based lock: Redis, Redlock and ShedLock's database row.
//!
//! The servers are independent of each other. A client holds the lock while a majority of them
//! store its lock value. The same rule applies to a single server.

mod expiry;

use expiry::ClockStep;

use crate::clock::{ClientClock, Clock};
use crate::context::Context;
use crate::counter::counters;
use crate::event::{EventKind, LockEndReason};
use crate::event_queue::ScheduledEvent;
use crate::fact::{Effect, Fact, Lease, LeaseOrigin, MessageFate};
use crate::fault::{FaultKind, Target};
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, Node, Period, ProcessId, ServerId, Token};
use crate::protocol::options::LockOptions;
use crate::protocol::rules::{KeyRules, ReleaseMode, RenewMode};
use crate::time::{Duration, Time};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct StoredKey {
    process: ProcessId,
    value: LockValue,
    /// The first wall-clock reading at which the key has expired.
    expires_at: Time,
    /// The clock reading at which the minimum hold time ends. An earlier release does not delete
    /// the key.
    min_hold_until: Time,
    /// The reason to report when the key expires.
    expiry_reason: LockEndReason,
}

counters!(StoredKey { expires_at });

impl StoredKey {
    fn is_owned_by(&self, process: ProcessId, value: LockValue) -> bool {
        self.process == process && self.value == value
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Server {
    clock: Clock,
    key: Option<StoredKey>,
    /// The last scheduled run that a client has claimed.
    last_claimed_period: Option<Period>,
    /// The number of active faults that keep the server down.
    active_crashes: u8,
}

counters!(Server { key });

/// A snapshot of the state that the primary sends to its replica.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Snapshot {
    key: Option<StoredKey>,
    /// The next fencing token, if the service issues tokens.
    next_token: Option<Token>,
    /// The last scheduled run that a client has claimed.
    last_claimed_period: Option<Period>,
}

counters!(Snapshot { key });

/// The asynchronous replica of a single server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Replica {
    lag: Duration,
    applied: Snapshot,
    /// The snapshots not yet applied, with their arrival times, earliest first.
    in_flight: Vec<(Time, Snapshot)>,
}

counters!((Time, Snapshot) { 0, 1 });
counters!(Replica { applied, in_flight });

impl Replica {
    /// Applies the snapshots that have arrived by `now`, and returns the resulting state.
    fn catch_up(&mut self, now: Time) -> Snapshot {
        let arrived = self.in_flight.partition_point(|(at, _)| *at <= now);
        if let Some((_, last)) = self.in_flight.drain(..arrived).next_back() {
            self.applied = last;
        }
        self.applied
    }

    /// Queues the primary's state as of `now` for delivery after the replication lag.
    fn enqueue(&mut self, now: Time, snapshot: Snapshot) {
        self.catch_up(now);
        self.in_flight.push((now + self.lag, snapshot));
    }
}

/// A key-based lock service with one or more servers.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct KeyService {
    servers: Vec<Server>,
    ttl: Duration,
    clock_resolution: Duration,
    max_latency: Duration,
    min_hold: Duration,
    renewal_ends_min_hold: bool,
    /// The clients' clocks. Empty unless they determine when the lock expires.
    client_clocks: Vec<ClientClock>,
    /// The jumps of the clocks that a request reads before it arrives.
    clock_steps: Vec<ClockStep>,
    holder: Option<ProcessId>,
    /// The waiters to notify of the next release, or `None` if waiters poll.
    subscribers: Option<Vec<ProcessId>>,
    /// The next fencing token, if the service issues tokens.
    next_token: Option<Token>,
    /// Whether a client can acquire a key that it already owns.
    is_reentrant: bool,
    release: ReleaseMode,
    renew_mode: RenewMode,
    replica: Option<Replica>,
    /// Whether this is an old primary. It expires keys only when it handles a request, because the
    /// server's timers belong to its successor.
    is_deposed: bool,
    /// Old primaries that keep running after a replica was promoted, each with the client that is
    /// still connected to it. They do not affect any other client.
    old_primaries: Vec<(ClientId, KeyService)>,
}

counters!(KeyService { servers, replica });

impl KeyService {
    /// Creates a service with `servers` servers and a free lock.
    pub fn new(
        rules: KeyRules,
        servers: u8,
        clients: u8,
        options: &LockOptions,
        min_hold: Duration,
    ) -> KeyService {
        let client_rules = options.client_rules.keys();
        let client_clocks = if rules.uses_client_clocks {
            vec![ClientClock::default(); usize::from(clients)]
        } else {
            Vec::new()
        };
        let next_token = if rules.issues_tokens { Some(Token::FIRST) } else { None };
        let applied = Snapshot { key: None, next_token, last_claimed_period: None };

        KeyService {
            servers: vec![Server::default(); usize::from(servers)],
            ttl: options.lease,
            clock_resolution: rules.clock_resolution,
            max_latency: options.max_latency,
            subscribers: if client_rules.subscribes_to_release { Some(Vec::new()) } else { None },
            min_hold: if rules.enforces_min_hold { min_hold } else { Duration::ZERO },
            renewal_ends_min_hold: rules.renewal_ends_min_hold(),
            client_clocks,
            clock_steps: Vec::new(),
            holder: None,
            next_token,
            is_reentrant: client_rules.is_reentrant,
            release: rules.release,
            renew_mode: rules.renew_mode,
            replica: rules.replication_lag.map(|lag| Replica {
                lag,
                applied,
                in_flight: Vec::new(),
            }),
            is_deposed: false,
            old_primaries: Vec::new(),
        }
    }

    /// Handles a client's request to server `to`.
    pub fn handle_request(
        &mut self,
        to: ServerId,
        process: ProcessId,
        request: Request,
        request_sent_at: Time,
        context: &mut Context,
    ) {
        let client = process.client;
        if let Some((_, old)) = self.old_primaries.iter_mut().rfind(|(owner, _)| *owner == client) {
            context.fail_request(
                process,
                request,
                MessageFate::Misdirected,
                Effect::OldPrimary(client),
            );
            let null_observer = &mut ();
            return old.handle_request(
                to,
                process,
                request,
                request_sent_at,
                &mut context.with_observer(null_observer),
            );
        }

        self.check_expiry(to, context);
        let reading = self.request_clock_reading(to, client, request_sent_at, context.now);
        let period = if let Request::Claim(_, period) = request { Some(period) } else { None };
        if let Request::Acquire(_) | Request::Claim(..) = request {
            self.delete_if_expired(to, reading, Some(client), context);
        }

        let from = self.lease_start(request_sent_at, context);
        let lease_start = self.request_clock_reading(to, client, request_sent_at, from);
        let began = |ProcessId { client, generation }, origin| {
            Fact::LeaseBegan(Lease { client, generation, server: to, from, origin })
        };
        let new_expiry = self.expiry(lease_start);
        let Some(server) =
            self.servers.get_mut(to.index()).filter(|server| server.active_crashes == 0)
        else {
            return context.fail_request(
                process,
                request,
                MessageFate::Unanswered,
                Effect::ServerDown(to),
            );
        };

        let reply = match request {
            Request::Acquire(value) | Request::Claim(value, _)
                if server.key.is_none_or(|key| self.is_reentrant && key.process == process)
                    && (period.is_none() || period > server.last_claimed_period) =>
            {
                server.last_claimed_period = server.last_claimed_period.max(period);
                let token = self.next_token;
                self.next_token = token.map(Token::next);
                context.report(began(process, LeaseOrigin::Request));
                self.set_key(to, process, value, token, lease_start, context);
                Reply::Granted(token)
            }
            Request::Get | Request::Reacquire | Request::CompareAndSwap { .. } | Request::Close => {
                return;
            }
            Request::Acquire(_) | Request::Claim(..) | Request::Confirm(_) => {
                self.subscribe_or_deny(to, process, reading)
            }
            Request::Renew(value)
                if server.key.is_none() && self.renew_mode == RenewMode::Naive =>
            {
                context.report(began(process, LeaseOrigin::Renewal(request_sent_at)));
                self.set_key(to, process, value, None, lease_start, context);
                Reply::Renewed { is_holder: true }
            }
            Request::Renew(value) => {
                let is_blind = self.renew_mode == RenewMode::Blind;
                let is_renewable = |key: &StoredKey| {
                    key.expires_at > reading && (key.is_owned_by(process, value) || is_blind)
                };
                match &mut server.key {
                    Some(key) if is_renewable(key) => {
                        key.expires_at = new_expiry;
                        if self.renewal_ends_min_hold {
                            key.min_hold_until = Time::ZERO;
                        }
                        let owner = key.process;
                        context.report(began(owner, LeaseOrigin::Renewal(request_sent_at)));
                        if owner != process {
                            let event =
                                EventKind::RenewedByOther { client: owner.client, by: client };
                            context.emit_about(owner, Node::Server(to), event);
                        }
                        self.schedule_expiry_check(to, context);
                        self.replicate(context);
                        Reply::Renewed { is_holder: true }
                    }
                    _ => Reply::Lost,
                }
            }
            Request::Release(value) => {
                self.release_key(to, process, value, reading, context);
                Reply::Released
            }
        };
        context.send_to(Node::Server(to), process, Message::Reply { reply, request_sent_at });
    }

    /// Answers a request that cannot be granted when the clock shows `reading`. If waiters
    /// subscribe and the key has an expiry, subscribes `process` to the next release.
    fn subscribe_or_deny(&mut self, to: ServerId, process: ProcessId, reading: Time) -> Reply {
        let Some(subscribers) = &mut self.subscribers else { return Reply::Denied };
        let Some(key) = self.servers[to.index()].key else { return Reply::Denied };
        if key.expires_at == Time::NEVER {
            return Reply::Denied;
        }

        if !subscribers.contains(&process) {
            subscribers.push(process);
        }
        Reply::Subscribed { expires_in: key.expires_at.since(reading) }
    }

    /// Handles a release that arrives when the clock shows `reading`.
    fn release_key(
        &mut self,
        to: ServerId,
        process: ProcessId,
        value: LockValue,
        reading: Time,
        context: &mut Context,
    ) {
        let server = &mut self.servers[to.index()];
        let stored = server.key;
        let is_own = stored.as_ref().is_some_and(|key| key.is_owned_by(process, value));
        if is_own
            && let Some(key) = &mut server.key
            && reading < key.min_hold_until
        {
            key.expires_at = key.expires_at.min(key.min_hold_until);
            key.expiry_reason = LockEndReason::Released;
            self.schedule_expiry_check(to, context);
            self.replicate(context);
        } else if is_own {
            self.delete_key(to, LockEndReason::Released, context);
            self.notify_subscribers(to, context);
        } else if stored.is_some() && self.release == ReleaseMode::Naive {
            self.delete_key(to, LockEndReason::Deleted { by: process.client }, context);
        } else if self.servers.len() == 1 {
            context.emit_about(
                process,
                Node::Server(to),
                EventKind::NothingToRelease { client: process.client },
            );
        }
    }

    /// Tells the waiters that have subscribed that the lock was released.
    fn notify_subscribers(&mut self, from: ServerId, context: &mut Context) {
        for waiter in self.subscribers.iter_mut().flat_map(std::mem::take) {
            context.send_to(Node::Server(from), waiter, Message::PredecessorGone);
        }
    }

    /// Promotes the replica to primary. It does not inherit the old primary's faults, such as a
    /// skewed clock.
    pub fn promote_replica(&mut self, context: &mut Context) {
        const PRIMARY: ServerId = ServerId::FIRST;
        let Some(replica) = &mut self.replica else { return };
        let Some(server) = self.servers.first_mut() else { return };

        let replicated = replica.catch_up(context.now);
        // The next replica starts from the same state as the promoted one.
        replica.in_flight.clear();
        context.emit(Node::Server(PRIMARY), EventKind::ReplicaPromoted { lag: replica.lag });

        server.clock = Clock::default();
        server.last_claimed_period = replicated.last_claimed_period;
        let was_down = std::mem::take(&mut server.active_crashes) > 0;
        // Cancel the old primary's restart, because the replica has replaced it.
        let restart = ScheduledEvent::FaultEnds(FaultKind::Restart, Target::Server(PRIMARY));
        context.event_queue.cancel(|event| *event == restart);

        let old_key = server.key;
        let key = replicated
            .key
            .filter(|key| key.expires_at > self.slowest_clock_reading(PRIMARY, context.now));
        if old_key.map(|key| key.value) != key.map(|key| key.value) {
            if old_key.map(|key| key.value) == replicated.key.map(|key| key.value) {
                context.report(Fact::ReplicaOutdated);
            }
            self.delete_key(PRIMARY, LockEndReason::StateLost, context);
        }
        if let Some((old, new)) = old_key.zip(key)
            && new.expires_at < old.expires_at
        {
            context.report(Fact::LeaseRolledBack(new.expires_at));
        }

        self.next_token = replicated.next_token;
        self.restore_key(PRIMARY, key, context);
        if was_down {
            context.emit(Node::Server(PRIMARY), EventKind::ServerUp);
        }
    }

    /// Promotes the replica while the old primary keeps serving `client`.
    pub fn begin_split_brain(
        &mut self,
        client: ClientId,
        duration: Option<Duration>,
        context: &mut Context,
    ) {
        let primary = KeyService {
            is_deposed: true,
            replica: None,
            old_primaries: Vec::new(),
            ..self.clone()
        };
        self.promote_replica(context);
        let event = EventKind::SplitBrainBegan { client, duration };
        context.emit(Node::Server(ServerId::FIRST), event);
        self.old_primaries.push((client, primary));
    }

    /// Returns whether an old primary is still serving `client`.
    pub fn is_on_old_primary(&self, client: ClientId) -> bool {
        self.old_primaries.iter().any(|(owner, _)| *owner == client)
    }

    /// Removes the old primary that was still serving `client`.
    pub fn heal_split_brain(&mut self, client: ClientId, context: &mut Context) {
        if let Some(index) = self.old_primaries.iter().rposition(|(owner, _)| *owner == client) {
            self.old_primaries.remove(index);
            context.emit(Node::Server(ServerId::FIRST), EventKind::SplitBrainEnded { client });
        }
    }

    /// Restores the lock key that the replica had, even if its owner has since released the lock.
    fn restore_key(&mut self, id: ServerId, key: Option<StoredKey>, context: &mut Context) {
        if let Some(server) = self.servers.get_mut(id.index()) {
            server.key = key;
        }
        if self.holder.is_none()
            && let Some(StoredKey { process, .. }) = key
        {
            self.holder = Some(process);
            context.emit_about(
                process,
                Node::Server(id),
                EventKind::StaleLockRestored { client: process.client },
            );
        }
        self.schedule_expiry_check(id, context);
    }

    /// Sends the primary's current state to the replica, if there is one.
    fn replicate(&mut self, context: &Context) {
        if let (Some(replica), Some(&Server { key, last_claimed_period, .. })) =
            (&mut self.replica, self.servers.first())
        {
            replica.enqueue(
                context.now,
                Snapshot { key, next_token: self.next_token, last_claimed_period },
            );
        }
    }

    /// Crashes a server, which loses its key and its token counter.
    pub fn crash_server(
        &mut self,
        id: ServerId,
        downtime: Option<Duration>,
        context: &mut Context,
    ) {
        let Some(server) = self.servers.get_mut(id.index()) else {
            return;
        };
        server.active_crashes += 1;
        if server.active_crashes == 1 {
            context.emit(Node::Server(id), EventKind::ServerDown { downtime });
        }
        self.lose_data(id, context);
    }

    /// Clears every server's key and the token counter, and replicates that loss.
    pub fn lose_all_data(&mut self, context: &mut Context) {
        for id in ServerId::first(self.servers.len() as u8) {
            self.lose_data(id, context);
        }
        self.replicate(context);
    }

    /// Clears a server's lock key, its token counter and its claims of scheduled runs.
    fn lose_data(&mut self, id: ServerId, context: &mut Context) {
        self.next_token = self.next_token.map(|_| Token::FIRST);
        self.servers[id.index()].last_claimed_period = None;
        self.delete_key(id, LockEndReason::StateLost, context);
    }

    /// Deletes a client's key on every server.
    pub fn revoke(&mut self, client: ClientId, context: &mut Context) {
        for id in ServerId::first(self.servers.len() as u8) {
            if self.servers[id.index()].key.is_some_and(|key| key.process.client == client) {
                self.delete_key(id, LockEndReason::Revoked, context);
            }
        }
    }

    /// Returns the process whose key is on a majority of the servers.
    pub fn holder(&self) -> Option<ProcessId> {
        self.holder
    }

    /// Returns whether every server stores a key with `value`.
    pub fn all_servers_store(&self, value: Option<LockValue>) -> bool {
        self.servers.iter().all(|server| server.key.is_some_and(|key| Some(key.value) == value))
    }

    /// Returns whether a server has no key of a process other than `process`.
    pub fn is_free_for(&self, id: ServerId, process: ProcessId) -> bool {
        self.servers[id.index()].key.is_none_or(|key| key.process == process)
    }

    /// Returns whether a server is running.
    pub fn is_up(&self, id: ServerId) -> bool {
        self.servers.get(id.index()).is_some_and(|server| server.active_crashes == 0)
    }

    /// Restarts a crashed server, unless another fault keeps it down.
    pub fn restart_server(&mut self, id: ServerId, context: &mut Context) {
        if let Some(server) =
            self.servers.get_mut(id.index()).filter(|server| server.active_crashes > 0)
        {
            server.active_crashes -= 1;
            if server.active_crashes == 0 {
                context.emit(Node::Server(id), EventKind::ServerUp);
                self.replicate(context);
            }
        }
    }

    fn set_key(
        &mut self,
        id: ServerId,
        process: ProcessId,
        value: LockValue,
        token: Option<Token>,
        lease_start: Time,
        context: &mut Context,
    ) {
        let min_hold_until =
            if self.min_hold.is_zero() { Time::ZERO } else { lease_start + self.min_hold };
        let expires_at = self.expiry(lease_start);
        if let Some(server) = self.servers.get_mut(id.index()) {
            server.key = Some(StoredKey {
                process,
                value,
                expires_at,
                min_hold_until,
                expiry_reason: LockEndReason::Expired,
            });
        }
        self.schedule_expiry_check(id, context);
        self.replicate(context);
        if self.servers.len() > 1 {
            context.emit_about(
                process,
                Node::Server(id),
                EventKind::KeySet { client: process.client, value },
            );
        }
        if self.holder.is_none() && self.has_majority(process) {
            self.holder = Some(process);
            context.emit_about(
                process,
                Node::Server(id),
                EventKind::Granted { client: process.client, token },
            );
        }
    }

    fn delete_key(&mut self, id: ServerId, reason: LockEndReason, context: &mut Context) {
        let key = self.servers.get_mut(id.index()).and_then(|server| server.key.take());
        let Some(StoredKey { process, .. }) = key else {
            return;
        };
        // A crash is not replicated, so the replica keeps the key.
        if reason != LockEndReason::StateLost {
            self.replicate(context);
        }
        if self.servers.len() > 1 {
            context.emit_about(
                process,
                Node::Server(id),
                EventKind::KeyRemoved { client: process.client, reason },
            );
        }
        if self.holder == Some(process) && !self.has_majority(process) {
            self.holder = None;
            context.emit_about(
                process,
                Node::Server(id),
                EventKind::LockEnded { client: process.client, reason },
            );
        }
    }

    fn has_majority(&self, process: ProcessId) -> bool {
        let stored = |server: &&Server| server.key.is_some_and(|key| key.process == process);
        self.servers.iter().filter(stored).count() > self.servers.len() / 2
    }
}
