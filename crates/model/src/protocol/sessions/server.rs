//! A lock service that keeps a queue of clients and watches their sessions.

mod lock_delay;

use crate::clock::{Clock, Ppm};
use crate::context::Context;
use crate::event::{EventKind, LockEndReason};
use crate::fault::OutageMode;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, Node, ServerId, Token};
use crate::protocol::rules::{ConnectionPolicy, SessionRules};
use crate::time::{Duration, Time};

pub const SERVICE_NODE: Node = Node::Server(ServerId::FIRST);

/// How long the service answers nobody when it has lost its leader.
pub const ELECTION_DURATION: Duration = Duration::from_secs(1);

/// A client's place in the queue, which lives as long as its session.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Session {
    client: ClientId,
    /// When the client asked for it.
    requested_at: Time,
    token: Option<Token>,
    /// When its session is over, by the clock of the service.
    deadline: Time,
    /// When it joined the queue, by the same clock.
    joined_at: Time,
    /// When the client asked for a renewal that came too late. It is refused once the session is
    /// ended.
    late_renewal_sent_at: Option<Time>,
}

/// The queue. Its first client holds the lock, unless the lock is held back.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct SessionService {
    rules: SessionRules,
    lease: Duration,
    /// The monotonic clock that sessions go by.
    clock: Clock,
    queue: Vec<Session>,
    next_token: Token,
    /// Until when nobody gets the lock, by the clock of the service.
    lock_delay_until: Option<Time>,
    /// Clients that have lost their place but still watch another client: (watcher, watched).
    watches: Vec<(ClientId, ClientId)>,
    /// How many elections are going on.
    active_elections: u8,
    /// Whether an outage keeps the service from having a leader.
    is_down: bool,
    /// Requests that came while there was no leader.
    buffered_requests: Vec<(ClientId, Request, Time)>,
}

impl SessionService {
    /// An empty queue.
    pub fn new(rules: SessionRules, lease: Duration) -> SessionService {
        SessionService {
            rules,
            lease,
            clock: Clock::default(),
            queue: Vec::new(),
            next_token: Token::FIRST,
            lock_delay_until: None,
            watches: Vec::new(),
            active_elections: 0,
            is_down: false,
            buffered_requests: Vec::new(),
        }
    }

    /// Handles what a client asks. Without a leader it is kept for the next one, or the client's
    /// connection is closed.
    pub fn handle_request(
        &mut self,
        client: ClientId,
        request: Request,
        request_sent_at: Time,
        context: &mut Context,
    ) {
        if self.active_elections > 0 {
            match self.rules.on_leader_loss {
                ConnectionPolicy::KeepOpen => {
                    self.buffered_requests.push((client, request, request_sent_at))
                }
                ConnectionPolicy::Close { .. } => {
                    context.send(SERVICE_NODE, Node::Client(client), Message::ConnectionClosed);
                }
            }
            return;
        }
        let reply = match request {
            Request::Acquire(_) => self.acquire(client, request_sent_at, context),
            Request::Confirm(token) => Some(self.confirm_ownership(client, token, context)),
            Request::Claim(..) | Request::Get | Request::CompareAndSwap { .. } | Request::Close => {
                None
            }
            Request::Renew(_) => self.renew(client, request_sent_at, context),
            Request::Release(_) => {
                let had = self.remove_session(client, LockEndReason::Released, context);
                if !had {
                    context.emit(SERVICE_NODE, EventKind::NothingToRelease { client });
                }
                Some(Reply::Released)
            }
        };
        if let Some(reply) = reply {
            context.send(
                SERVICE_NODE,
                Node::Client(client),
                Message::Reply { reply, request_sent_at },
            );
        }
    }

    /// Ends a client's session if it is over, and the delay of the lock. Without a leader nothing
    /// ends.
    pub fn check_expiry(&mut self, client: ClientId, context: &mut Context) {
        if !self.has_leader() {
            return;
        }
        let now = self.clock.reading_at(context.now);
        if self.delayed_handover_time().is_some_and(|until| until <= now) {
            self.lock_delay_until = None;
            self.hand_over(context);
        }
        let over = self
            .session(client)
            .filter(|place| self.rules.expiry_detected_at(place.deadline) <= now);
        let Some(place) = over else {
            return;
        };
        let waits = place.late_renewal_sent_at;
        self.remove_session(client, LockEndReason::Expired, context);
        if let Some(request_sent_at) = waits {
            let lost = Message::Reply { reply: Reply::Lost, request_sent_at };
            context.send(SERVICE_NODE, Node::Client(client), lost);
        }
    }

    /// Sets the clock of the service forward. Nobody can step a monotonic clock, but one that is
    /// slewed runs faster.
    pub fn advance_clock(&mut self, by: Duration, slew: Option<Ppm>, context: &mut Context) {
        let Some(rate) = slew else { return };
        self.clock.slew(context.now, by, rate);
        for place in &self.queue {
            self.schedule_expiry_check(place.client, place.deadline, context);
        }
        self.schedule_lock_delay_check(context);
    }

    /// The service loses its leader. Returns how long it takes until there is another one.
    pub fn lose_leader(&mut self, context: &mut Context) -> Duration {
        self.active_elections += 1;
        if self.active_elections == 1 {
            context.emit(SERVICE_NODE, EventKind::LeaderLost);
            if let ConnectionPolicy::Close { .. } = self.rules.on_leader_loss {
                self.close_connections(context);
            }
        }
        ELECTION_DURATION
    }

    /// A new leader is there, gives every session more time, and answers what was asked.
    pub fn elect_leader(&mut self, context: &mut Context) {
        self.active_elections = self.active_elections.saturating_sub(1);
        if self.active_elections > 0 {
            return;
        }
        context.emit(SERVICE_NODE, EventKind::LeaderElected);
        self.resume_serving(context);
    }

    /// An outage begins. A service that refuses requests has closed its connections too.
    pub fn begin_outage(&mut self, form: OutageMode, context: &mut Context) {
        self.is_down = true;
        if form != OutageMode::Hang {
            self.close_connections(context);
        }
    }

    /// An outage ends, like an election.
    pub fn end_outage(&mut self, context: &mut Context) {
        self.is_down = false;
        self.resume_serving(context);
    }

    fn close_connections(&self, context: &mut Context) {
        for place in &self.queue {
            context.send(SERVICE_NODE, Node::Client(place.client), Message::ConnectionClosed);
        }
    }

    /// Kills a client's session.
    pub fn revoke(&mut self, client: ClientId, context: &mut Context) {
        self.remove_session(client, LockEndReason::Revoked, context);
    }

    /// Who holds the lock.
    pub fn holder_id(&self) -> Option<ClientId> {
        self.holder_session().map(|session| session.client)
    }

    /// Whether the next client that asks gets the lock.
    pub fn is_free(&self) -> bool {
        self.queue.is_empty() && self.lock_delay_until.is_none()
    }

    fn has_leader(&self) -> bool {
        self.active_elections == 0 && !self.is_down
    }

    fn resume_serving(&mut self, context: &mut Context) {
        if !self.has_leader() {
            return;
        }
        for index in 0..self.queue.len() {
            let client = self.queue[index].client;
            self.extend_session(client, self.rules.election_extension, context);
        }
        self.schedule_lock_delay_check(context);
        for (client, request, asked) in std::mem::take(&mut self.buffered_requests) {
            self.handle_request(client, request, asked, context);
        }
    }

    /// Whether a client holds the lock with this token. Without a leader nobody can tell.
    pub fn validate_token(&self, client: ClientId, token: Option<Token>) -> Option<bool> {
        let holds = |place: &Session| place.client == client && place.token == token;
        self.has_leader().then(|| self.holder_session().is_some_and(holds))
    }

    fn holder_session(&self) -> Option<&Session> {
        self.queue.first().filter(|_| self.lock_delay_until.is_none())
    }

    fn session(&self, client: ClientId) -> Option<&Session> {
        self.queue.iter().find(|place| place.client == client)
    }

    fn acquire(
        &mut self,
        client: ClientId,
        requested_at: Time,
        context: &mut Context,
    ) -> Option<Reply> {
        if self.session(client).is_some() {
            // A client that got no answer asks again. It still has the place it got then, unless
            // that is about to be taken away, and its session starts afresh.
            self.renew(client, requested_at, context)?;
        } else {
            let token = (!self.rules.token_comes_with_grant).then(|| {
                let token = self.next_token;
                self.next_token = token.next();
                token
            });
            let deadline = self.new_session_deadline(context);
            let joined_at = self.clock.reading_at(context.now);
            self.queue.push(Session {
                client,
                requested_at,
                token,
                deadline,
                joined_at,
                late_renewal_sent_at: None,
            });
            self.reschedule_lock_delay_check(context);
            self.schedule_expiry_check(client, deadline, context);
            if self.holder_session().is_some_and(|holder| holder.client == client) {
                self.grant(context);
            } else {
                context.emit(SERVICE_NODE, EventKind::Queued { client, token });
            }
        }
        Some(self.status_reply(client))
    }

    fn confirm_ownership(
        &mut self,
        client: ClientId,
        token: Option<Token>,
        context: &mut Context,
    ) -> Reply {
        self.touch_session(client, context);
        match self.status_reply(client) {
            // A client that only looks for older keys does not notice that its own key is gone.
            Reply::Lost if !self.rules.rechecks_ownership => {
                let before = self.queue.iter().rev().find(|place| place.token < token);
                match before.map(|place| place.client) {
                    None => Reply::Granted(token),
                    Some(before) => {
                        self.watches.push((client, before));
                        Reply::Queued(token)
                    }
                }
            }
            standing => standing,
        }
    }

    fn status_reply(&self, client: ClientId) -> Reply {
        match (self.holder_session(), self.session(client)) {
            (Some(holder), _) if holder.client == client => Reply::Granted(holder.token),
            (_, Some(place)) => Reply::Queued(place.token),
            (_, None) => Reply::Lost,
        }
    }

    fn renew(&mut self, client: ClientId, asked: Time, context: &mut Context) -> Option<Reply> {
        let Some(place) = self.queue.iter_mut().find(|place| place.client == client) else {
            return Some(Reply::Lost);
        };
        if place.deadline <= self.clock.reading_at(context.now) {
            place.late_renewal_sent_at = Some(asked);
            return None;
        }
        self.extend_session(client, Duration::ZERO, context);
        let is_holder = self.holder_session().is_some_and(|holder| holder.client == client);
        Some(Reply::Renewed { is_holder })
    }

    fn touch_session(&mut self, client: ClientId, context: &mut Context) {
        if self.rules.any_message_renews {
            self.extend_session(client, Duration::ZERO, context);
        }
    }

    /// When a session ends if its client is heard from now.
    fn new_session_deadline(&self, context: &Context) -> Time {
        self.rules.session_deadline(self.clock.reading_at(context.now), self.lease)
    }

    /// Gives a client's session its full time again, and some more.
    fn extend_session(&mut self, client: ClientId, more: Duration, context: &mut Context) {
        let deadline = self.new_session_deadline(context) + more;
        if let Some(place) = self.queue.iter_mut().find(|place| place.client == client) {
            place.deadline = deadline;
            self.schedule_expiry_check(client, deadline, context);
        }
    }

    /// Has the service look at a session when it notices that its time is over.
    fn schedule_expiry_check(&self, client: ClientId, deadline: Time, context: &mut Context) {
        let at = self.clock.time_of_reading(self.rules.expiry_detected_at(deadline));
        context.schedule_lease_check(ServerId::FIRST, client, at);
    }

    /// Takes a client out of the queue, and tells those that wait for that. Returns false if it was
    /// not there.
    fn remove_session(
        &mut self,
        client: ClientId,
        reason: LockEndReason,
        context: &mut Context,
    ) -> bool {
        let Some(index) = self.queue.iter().position(|place| place.client == client) else {
            return false;
        };
        let held = self.holder_session().is_some_and(|holder| holder.client == client);
        let Session { requested_at, .. } = self.queue.remove(index);
        self.reschedule_lock_delay_check(context);
        if held {
            context.emit(SERVICE_NODE, EventKind::LockEnded { client, reason });
            if self.rules.holder_watches && reason != LockEndReason::Released {
                context.send(
                    SERVICE_NODE,
                    Node::Client(client),
                    Message::Reply { reply: Reply::Lost, request_sent_at: requested_at },
                );
            }
            self.hand_over_after_lock_delay(reason, context);
        } else {
            context.emit(SERVICE_NODE, EventKind::WaiterRemoved { client, reason });
        }
        let before = index.checked_sub(1).and_then(|before| self.queue.get(before));
        if let Some(before) = before
            .filter(|_| reason != LockEndReason::Released && self.rules.watch_outlives_session)
        {
            self.watches.push((client, before.client));
        }
        if !self.rules.token_comes_with_grant {
            self.notify_watchers(client, index, context);
        }
        true
    }

    /// Gives the lock to the first client in the queue. If the client need not ask again, it hears
    /// of that: the call in which it asked for the lock returns.
    fn hand_over(&mut self, context: &mut Context) {
        self.grant(context);
        if let Some(first) = self.queue.first()
            && self.rules.token_comes_with_grant
        {
            let (to, reply) = (Node::Client(first.client), Reply::Granted(first.token));
            context.send(
                SERVICE_NODE,
                to,
                Message::Reply { reply, request_sent_at: first.requested_at },
            );
        }
    }

    /// The first client in the queue holds the lock from now on.
    fn grant(&mut self, context: &mut Context) {
        let gets_token = self.rules.token_comes_with_grant;
        let next = self.next_token;
        let Some(first) = self.queue.first_mut() else {
            return;
        };
        if gets_token {
            first.token = Some(next);
            self.next_token = next.next();
        }
        let granted = EventKind::Granted { client: first.client, token: first.token };
        context.emit(SERVICE_NODE, granted);
    }

    /// Tells the client behind one that is gone, and those that watched it without a place.
    fn notify_watchers(&mut self, gone: ClientId, index: usize, context: &mut Context) {
        let behind = self.queue.get(index).map(|place| place.client);
        let watching = |&&(_, watched): &&(ClientId, ClientId)| watched == gone;
        let others: Vec<ClientId> =
            self.watches.iter().filter(watching).map(|&(watcher, _)| watcher).collect();
        self.watches.retain(|&(_, watched)| watched != gone);
        for watcher in behind.into_iter().chain(others) {
            context.send(SERVICE_NODE, Node::Client(watcher), Message::PredecessorGone);
        }
    }
}
