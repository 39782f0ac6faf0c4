//! A lock service that keeps a queue of clients and watches their sessions.

mod lock_delay;

use crate::clock::{Clock, Ppm};
use crate::context::Context;
use crate::event::{Ended, EventKind};
use crate::fault::OutageForm;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, Node, ServerId, Token};
use crate::protocol::rules::{Connection, SessionRules};
use crate::time::{Duration, Time};

pub const SERVICE: Node = Node::Server(ServerId::FIRST);

/// How long the service answers nobody when it has lost its leader.
pub const ELECTION: Duration = Duration::from_secs(1);

/// A client's place in the queue, which lives as long as its session.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Session {
    client: ClientId,
    /// When the client asked for it.
    asked: Time,
    token: Option<Token>,
    /// When its session is over, by the clock of the service.
    deadline: Time,
    /// When it joined the queue, by the same clock.
    joined: Time,
    /// When the client asked for a renewal that came too late. It is refused once the session is
    /// ended.
    renewal_waits: Option<Time>,
}

/// The queue. Its first client holds the lock, unless the lock is held back.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Sessions {
    rules: SessionRules,
    lease: Duration,
    /// The monotonic clock that sessions go by.
    clock: Clock,
    queue: Vec<Session>,
    next_token: Token,
    /// Until when nobody gets the lock, by the clock of the service.
    held_back: Option<Time>,
    /// Clients that have lost their place but still watch another client: (watcher, watched).
    watches: Vec<(ClientId, ClientId)>,
    /// How many elections are going on.
    elections: u8,
    /// Whether an outage keeps the service from having a leader.
    is_down: bool,
    /// Requests that came while there was no leader.
    unheard: Vec<(ClientId, Request, Time)>,
}

impl Sessions {
    /// An empty queue.
    pub fn new(rules: SessionRules, lease: Duration) -> Sessions {
        Sessions {
            rules,
            lease,
            clock: Clock::default(),
            queue: Vec::new(),
            next_token: Token::FIRST,
            held_back: None,
            watches: Vec::new(),
            elections: 0,
            is_down: false,
            unheard: Vec::new(),
        }
    }

    /// Handles what a client asks. Without a leader it is kept for the next one, or the client's
    /// connection is closed.
    pub fn request(
        &mut self,
        client: ClientId,
        request: Request,
        asked: Time,
        context: &mut Context,
    ) {
        if self.elections > 0 {
            match self.rules.connection {
                Connection::Kept => self.unheard.push((client, request, asked)),
                Connection::Closed { .. } => {
                    context.send(SERVICE, Node::Client(client), Message::ConnectionClosed);
                }
            }
            return;
        }
        let reply = match request {
            Request::Acquire(_) => self.acquire(client, asked, context),
            Request::Confirm(token) => Some(self.confirm(client, token, context)),
            Request::Claim(..) | Request::Get | Request::Swap { .. } | Request::Close => None,
            Request::Renew(_) => self.renew(client, asked, context),
            Request::Release(_) => {
                let had = self.remove(client, Ended::Released, context);
                if !had {
                    context.emit(SERVICE, EventKind::NothingToRelease { client });
                }
                Some(Reply::Released)
            }
        };
        if let Some(reply) = reply {
            context.send(SERVICE, Node::Client(client), Message::Reply { reply, asked });
        }
    }

    /// Ends a client's session if it is over, and the delay of the lock. Without a leader nothing
    /// ends.
    pub fn check(&mut self, client: ClientId, context: &mut Context) {
        if !self.has_leader() {
            return;
        }
        let now = self.clock.shows(context.now);
        if self.end_of_delay().is_some_and(|until| until <= now) {
            self.held_back = None;
            self.hand_over(context);
        }
        let over = self.place(client).filter(|place| self.rules.noticed(place.deadline) <= now);
        let Some(place) = over else {
            return;
        };
        let waits = place.renewal_waits;
        self.remove(client, Ended::Expired, context);
        if let Some(asked) = waits {
            let lost = Message::Reply { reply: Reply::Lost, asked };
            context.send(SERVICE, Node::Client(client), lost);
        }
    }

    /// Sets the clock of the service forward. Nobody can step a monotonic clock, but one that is
    /// slewed runs faster.
    pub fn set_clock(&mut self, by: Duration, slew: Option<Ppm>, context: &mut Context) {
        let Some(rate) = slew else { return };
        self.clock.slew(context.now, by, rate);
        for place in &self.queue {
            self.schedule_check(place.client, place.deadline, context);
        }
        self.schedule_end_of_delay(context);
    }

    /// The service loses its leader. Returns how long it takes until there is another one.
    pub fn lose_leader(&mut self, context: &mut Context) -> Duration {
        self.elections += 1;
        if self.elections == 1 {
            context.emit(SERVICE, EventKind::LeaderLost);
            if let Connection::Closed { .. } = self.rules.connection {
                self.close_connections(context);
            }
        }
        ELECTION
    }

    /// A new leader is there, gives every session more time, and answers what was asked.
    pub fn elect_leader(&mut self, context: &mut Context) {
        self.elections = self.elections.saturating_sub(1);
        if self.elections > 0 {
            return;
        }
        context.emit(SERVICE, EventKind::LeaderElected);
        self.take_office(context);
    }

    /// An outage begins. A service that refuses requests has closed its connections too.
    pub fn go_down(&mut self, form: OutageForm, context: &mut Context) {
        self.is_down = true;
        if form != OutageForm::Hang {
            self.close_connections(context);
        }
    }

    /// An outage ends, like an election.
    pub fn come_back(&mut self, context: &mut Context) {
        self.is_down = false;
        self.take_office(context);
    }

    fn close_connections(&self, context: &mut Context) {
        for place in &self.queue {
            context.send(SERVICE, Node::Client(place.client), Message::ConnectionClosed);
        }
    }

    /// Kills a client's session.
    pub fn revoke(&mut self, client: ClientId, context: &mut Context) {
        self.remove(client, Ended::Revoked, context);
    }

    /// Who holds the lock.
    pub fn holding_client(&self) -> Option<ClientId> {
        self.holder().map(|session| session.client)
    }

    /// Whether the next client that asks gets the lock.
    pub fn is_free(&self) -> bool {
        self.queue.is_empty() && self.held_back.is_none()
    }

    fn has_leader(&self) -> bool {
        self.elections == 0 && !self.is_down
    }

    fn take_office(&mut self, context: &mut Context) {
        if !self.has_leader() {
            return;
        }
        for index in 0..self.queue.len() {
            let client = self.queue[index].client;
            self.extend(client, self.rules.election_bonus, context);
        }
        self.schedule_end_of_delay(context);
        for (client, request, asked) in std::mem::take(&mut self.unheard) {
            self.request(client, request, asked, context);
        }
    }

    /// Whether a client holds the lock with this token. Without a leader nobody can tell.
    pub fn vouches_for(&self, client: ClientId, token: Option<Token>) -> Option<bool> {
        let holds = |place: &Session| place.client == client && place.token == token;
        self.has_leader().then(|| self.holder().is_some_and(holds))
    }

    fn holder(&self) -> Option<&Session> {
        self.queue.first().filter(|_| self.held_back.is_none())
    }

    fn place(&self, client: ClientId) -> Option<&Session> {
        self.queue.iter().find(|place| place.client == client)
    }

    fn acquire(&mut self, client: ClientId, asked: Time, context: &mut Context) -> Option<Reply> {
        if self.place(client).is_some() {
            // A client that got no answer asks again. It still has the place it got then, unless
            // that is about to be taken away, and its session starts afresh.
            self.renew(client, asked, context)?;
        } else {
            let token = (!self.rules.token_comes_with_grant).then(|| {
                let token = self.next_token;
                self.next_token = token.next();
                token
            });
            let deadline = self.deadline(context);
            let joined = self.clock.shows(context.now);
            self.queue.push(Session {
                client,
                asked,
                token,
                deadline,
                joined,
                renewal_waits: None,
            });
            self.follow_first_waiter(context);
            self.schedule_check(client, deadline, context);
            if self.holder().is_some_and(|holder| holder.client == client) {
                self.grant(context);
            } else {
                context.emit(SERVICE, EventKind::Queued { client, token });
            }
        }
        Some(self.standing(client))
    }

    fn confirm(&mut self, client: ClientId, token: Option<Token>, context: &mut Context) -> Reply {
        self.hear_of(client, context);
        match self.standing(client) {
            // A client that only looks for older keys does not notice that its own key is gone.
            Reply::Lost if !self.rules.rechecks => {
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

    fn standing(&self, client: ClientId) -> Reply {
        match (self.holder(), self.place(client)) {
            (Some(holder), _) if holder.client == client => Reply::Granted(holder.token),
            (_, Some(place)) => Reply::Queued(place.token),
            (_, None) => Reply::Lost,
        }
    }

    fn renew(&mut self, client: ClientId, asked: Time, context: &mut Context) -> Option<Reply> {
        let Some(place) = self.queue.iter_mut().find(|place| place.client == client) else {
            return Some(Reply::Lost);
        };
        if place.deadline <= self.clock.shows(context.now) {
            place.renewal_waits = Some(asked);
            return None;
        }
        self.extend(client, Duration::ZERO, context);
        let holds = self.holder().is_some_and(|holder| holder.client == client);
        Some(Reply::Renewed { holds })
    }

    fn hear_of(&mut self, client: ClientId, context: &mut Context) {
        if self.rules.any_message_renews {
            self.extend(client, Duration::ZERO, context);
        }
    }

    /// When a session ends if its client is heard from now.
    fn deadline(&self, context: &Context) -> Time {
        self.rules.deadline(self.clock.shows(context.now), self.lease)
    }

    /// Gives a client's session its full time again, and some more.
    fn extend(&mut self, client: ClientId, more: Duration, context: &mut Context) {
        let deadline = self.deadline(context) + more;
        if let Some(place) = self.queue.iter_mut().find(|place| place.client == client) {
            place.deadline = deadline;
            self.schedule_check(client, deadline, context);
        }
    }

    /// Has the service look at a session when it notices that its time is over.
    fn schedule_check(&self, client: ClientId, deadline: Time, context: &mut Context) {
        let at = self.clock.when(self.rules.noticed(deadline));
        context.check_lease(ServerId::FIRST, client, at);
    }

    /// Takes a client out of the queue, and tells those that wait for that. Returns false if it was
    /// not there.
    fn remove(&mut self, client: ClientId, why: Ended, context: &mut Context) -> bool {
        let Some(index) = self.queue.iter().position(|place| place.client == client) else {
            return false;
        };
        let held = self.holder().is_some_and(|holder| holder.client == client);
        let Session { asked, .. } = self.queue.remove(index);
        self.follow_first_waiter(context);
        if held {
            context.emit(SERVICE, EventKind::Ended { client, why });
            if self.rules.holder_watches && why != Ended::Released {
                context.send(
                    SERVICE,
                    Node::Client(client),
                    Message::Reply { reply: Reply::Lost, asked },
                );
            }
            self.pass_on(why, context);
        } else {
            context.emit(SERVICE, EventKind::WaiterGone { client, why });
        }
        let before = index.checked_sub(1).and_then(|before| self.queue.get(before));
        if let Some(before) =
            before.filter(|_| why != Ended::Released && self.rules.watch_outlives_session)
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
            context.send(SERVICE, to, Message::Reply { reply, asked: first.asked });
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
        context.emit(SERVICE, granted);
    }

    /// Tells the client behind one that is gone, and those that watched it without a place.
    fn notify_watchers(&mut self, gone: ClientId, index: usize, context: &mut Context) {
        let behind = self.queue.get(index).map(|place| place.client);
        let watching = |&&(_, watched): &&(ClientId, ClientId)| watched == gone;
        let others: Vec<ClientId> =
            self.watches.iter().filter(watching).map(|&(watcher, _)| watcher).collect();
        self.watches.retain(|&(_, watched)| watched != gone);
        for watcher in behind.into_iter().chain(others) {
            context.send(SERVICE, Node::Client(watcher), Message::PredecessorGone);
        }
    }
}
