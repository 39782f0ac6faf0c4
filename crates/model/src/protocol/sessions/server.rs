//! The server side of a session-based lock: a queue of clients whose sessions can expire.

mod lock_delay;
mod node_check;

use crate::clock::{Clock, Ppm};
use crate::context::Context;
use crate::counter::counters;
use crate::event::{EventKind, LockEndReason};
use crate::fact::{Effect, LeaseOrigin, MessageFate};
use crate::fault::OutageMode;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, Node, ProcessId, ServerId, Token};
use crate::protocol::options::LockOptions;
use crate::protocol::rules::{ConnectionPolicy, SessionRules};
use crate::time::{Duration, Time};

pub const SERVICE_NODE: Node = Node::Server(ServerId::FIRST);

/// A client's session, which is also its entry in the queue.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Session {
    process: ProcessId,
    /// When the client sent the acquire request.
    requested_at: Time,
    token: Option<Token>,
    /// When the session expires, by the service's clock.
    deadline: Time,
    /// When the client joined the queue, by the service's clock.
    joined_at: Time,
    /// When the client sent a renewal that arrived after the deadline. The service rejects that
    /// renewal when it removes the session.
    late_renewal_sent_at: Option<Time>,
    /// When the client's host counts as failed, if it is partitioned and the service checks hosts.
    node_deadline: Option<Time>,
}

counters!(Session { deadline });

/// The session queue. The client at its head holds the lock, except during the lock-delay.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct SessionService {
    /// Whether requests other than renewals stall if they arrive during an election.
    stalls_requests: bool,
    /// Whether a client's new process takes over the session of its predecessor.
    keeps_identity: bool,
    rules: SessionRules,
    lease: Duration,
    /// The monotonic clock that determines when sessions expire.
    clock: Clock,
    queue: Vec<Session>,
    next_token: Token,
    /// When the current lock-delay ends, by the service's clock.
    lock_delay_until: Option<Time>,
    /// The watches of clients that are no longer in the queue, as `(watcher, watched)` pairs.
    watches: Vec<(ProcessId, ProcessId)>,
    /// The waiters without a session that have not reacted to their watch yet. They send no
    /// heartbeats, so nothing else would make up for a lost notification.
    notified_watchers: Vec<ProcessId>,
    /// The number of leader elections in progress.
    active_elections: u8,
    /// Whether an outage has left the service without a leader.
    is_down: bool,
    /// Requests that arrived during an election.
    buffered_requests: Vec<(ProcessId, Request, Time)>,
}

counters!(SessionService { queue });

impl SessionService {
    /// Creates a service with an empty queue.
    pub fn new(rules: SessionRules, options: &LockOptions) -> SessionService {
        let lease = options.lease;
        SessionService {
            stalls_requests: !options.client_rules.sessions().election_stall.is_zero(),
            keeps_identity: options.client_rules.keeps_identity(),
            rules,
            lease,
            clock: Clock::default(),
            queue: Vec::new(),
            next_token: Token::FIRST,
            lock_delay_until: None,
            watches: Vec::new(),
            notified_watchers: Vec::new(),
            active_elections: 0,
            is_down: false,
            buffered_requests: Vec::new(),
        }
    }

    /// Handles a client's request. During an election, buffers the request for the next leader, fails it
    /// or closes the client's connection.
    pub fn handle_request(
        &mut self,
        process: ProcessId,
        request: Request,
        request_sent_at: Time,
        context: &mut Context,
    ) {
        if self.is_electing() {
            let fate = match self.rules.on_leader_loss {
                ConnectionPolicy::KeepOpen
                    if self.stalls_requests && !matches!(request, Request::Renew(_)) =>
                {
                    let stalled = Message::Reply { reply: Reply::Stalled, request_sent_at };
                    context.send_to(SERVICE_NODE, process, stalled);
                    MessageFate::Unanswered
                }
                ConnectionPolicy::KeepOpen => {
                    self.buffered_requests.push((process, request, request_sent_at));
                    MessageFate::Delayed
                }
                ConnectionPolicy::FailRequests => {
                    let error = Message::Reply { reply: Reply::Unavailable, request_sent_at };
                    context.send_to(SERVICE_NODE, process, error);
                    MessageFate::Refused
                }
                ConnectionPolicy::Close => {
                    context.send_to(SERVICE_NODE, process, Message::ConnectionClosed);
                    MessageFate::Refused
                }
            };
            return context.fail_request(process, request, fate, Effect::Election);
        }
        let reply = match request {
            Request::Acquire(_) => self.acquire(process, request_sent_at, context),
            Request::Confirm(token) => Some(self.confirm_ownership(process, token, context)),
            Request::Get => Some(self.status_reply(process)),
            Request::Claim(..) | Request::CompareAndSwap { .. } | Request::Close => None,
            Request::Reacquire => Some(self.reacquire(process, request_sent_at, context)),
            Request::Renew(_) => self.renew(process, request_sent_at, context),
            Request::Release(_) => {
                let was_removed = self.remove_session(process, LockEndReason::Released, context);
                if !was_removed {
                    context.emit_about(
                        process,
                        SERVICE_NODE,
                        EventKind::NothingToRelease { client: process.client },
                    );
                }
                Some(Reply::Released)
            }
        };
        if let Some(reply) = reply {
            context.send_to(SERVICE_NODE, process, Message::Reply { reply, request_sent_at });
        }
    }

    /// Ends the lock-delay and removes the client's session, if either has expired. Nothing expires
    /// while there is no leader.
    pub fn check_expiry(&mut self, process: ProcessId, context: &mut Context) {
        if !self.has_leader() {
            return;
        }
        let now = self.clock.reading_at(context.now);
        if self.delayed_handover_time().is_some_and(|until| until <= now) {
            self.lock_delay_until = None;
            self.hand_over(context);
        }
        self.check_node(process, context);
        let expired = self
            .session(process)
            .filter(|session| self.rules.expiry_detected_at(session.deadline) <= now);
        let Some(session) = expired else {
            return;
        };
        let late_renewal = session.late_renewal_sent_at;
        self.remove_session(process, LockEndReason::Expired, context);
        if let Some(request_sent_at) = late_renewal {
            let lost = Message::Reply { reply: Reply::Lost, request_sent_at };
            context.send_to(SERVICE_NODE, process, lost);
        }
    }

    /// Moves the service's clock forward. A monotonic clock cannot be stepped, so only slewing has
    /// an effect.
    pub fn advance_clock(&mut self, by: Duration, slew: Option<Ppm>, context: &mut Context) {
        let Some(rate) = slew else { return };
        self.clock.slew(context.now, by, rate);
        for session in &self.queue {
            self.schedule_check(session.process, context);
        }
        self.schedule_lock_delay_check(context);
    }

    /// Starts a leader election, and returns its duration.
    pub fn lose_leader(&mut self, context: &mut Context) -> Duration {
        self.active_elections += 1;
        if self.active_elections == 1 {
            context.emit(SERVICE_NODE, EventKind::LeaderLost);
            if self.rules.on_leader_loss != ConnectionPolicy::KeepOpen {
                self.close_connections(context);
            }
        }
        self.rules.election_duration
    }

    /// Completes an election. The new leader extends every session and handles buffered requests.
    pub fn elect_leader(&mut self, context: &mut Context) {
        self.active_elections = self.active_elections.saturating_sub(1);
        if self.is_electing() {
            return;
        }
        context.emit(SERVICE_NODE, EventKind::LeaderElected);
        self.resume_serving(context);
    }

    /// Begins an outage. A service that refuses requests also closes its connections.
    pub fn begin_outage(&mut self, mode: OutageMode, context: &mut Context) {
        self.is_down = true;
        if mode.resets_connections() {
            self.close_connections(context);
        }
    }

    /// Ends an outage, with the same effect on sessions as an election.
    pub fn end_outage(&mut self, context: &mut Context) {
        self.is_down = false;
        self.resume_serving(context);
    }

    fn close_connections(&mut self, context: &mut Context) {
        for session in &self.queue {
            context.send_to(SERVICE_NODE, session.process, Message::ConnectionClosed);
        }
        // Real waiters of such a service are in no queue, so one that has given up cannot be next.
        if self.rules.error_ends_wait {
            self.queue.truncate(self.holder_session().map_or(0, |_| 1));
        }
    }

    /// Revokes one session of a client: that which holds the lock, or else its first in the queue.
    pub fn revoke(&mut self, client: ClientId, context: &mut Context) {
        if let Some(session) = self.queue.iter().find(|session| session.process.client == client) {
            self.remove_session(session.process, LockEndReason::Revoked, context);
        }
    }

    /// Removes a waiter that has exited, if waiters race for the lock. Such a waiter has to send another
    /// request once the lock is free, so a dead one cannot win it.
    pub fn end_watch(&mut self, process: ProcessId, context: &mut Context) {
        if self.rules.waiters_race && self.holder_id() != Some(process) {
            self.remove_session(process, LockEndReason::Released, context);
        }
    }

    /// Returns the current lock holder.
    pub fn holder_id(&self) -> Option<ProcessId> {
        self.holder_session().map(|session| session.process)
    }

    /// Returns whether the next client to request the lock would acquire it immediately.
    pub fn is_free(&self) -> bool {
        self.queue.is_empty() && self.lock_delay_until.is_none()
    }

    /// Returns whether an election is in progress.
    pub fn is_electing(&self) -> bool {
        self.active_elections > 0
    }

    fn has_leader(&self) -> bool {
        !self.is_electing() && !self.is_down
    }

    fn resume_serving(&mut self, context: &mut Context) {
        if !self.has_leader() {
            return;
        }
        for index in 0..self.queue.len() {
            let process = self.queue[index].process;
            self.extend_session(process, LeaseOrigin::Restart, context);
        }
        self.schedule_lock_delay_check(context);
        for (process, request, sent_at) in std::mem::take(&mut self.buffered_requests) {
            self.handle_request(process, request, sent_at, context);
        }
    }

    /// Returns whether `process` holds the lock with `token`, or `None` while there is no leader.
    pub fn validate_token(&self, process: ProcessId, token: Option<Token>) -> Option<bool> {
        if !self.has_leader() {
            return None;
        }
        let holds = |session: &Session| session.process == process && session.token == token;
        Some(self.holder_session().is_some_and(holds))
    }

    fn holder_session(&self) -> Option<&Session> {
        if self.lock_delay_until.is_some() {
            return None;
        }
        self.queue.first()
    }

    fn session(&self, process: ProcessId) -> Option<&Session> {
        self.queue.iter().find(|session| session.process == process)
    }

    fn acquire(
        &mut self,
        process: ProcessId,
        requested_at: Time,
        context: &mut Context,
    ) -> Option<Reply> {
        if self.keeps_identity {
            self.inherit_session(process, context);
        }
        if self.session(process).is_some() {
            // The client is retrying an unanswered request. It keeps its place in the queue and its
            // session is renewed, unless the session has already expired.
            self.renew(process, requested_at, context)?;
        } else {
            self.open_session(process, requested_at, context);
        }
        Some(self.status_reply(process))
    }

    /// Passes the session of an earlier process of the same client on to `process`.
    fn inherit_session(&mut self, process: ProcessId, context: &mut Context) {
        if self.session(process).is_some() {
            return;
        }
        let deadline = self.new_session_deadline(context);
        let Some(session) = self.queue.iter_mut().find(|session| session.process.precedes(process))
        else {
            return;
        };
        *session = Session { process, deadline, late_renewal_sent_at: None, ..*session };
        if self.holder_id() == Some(process) {
            let inherited = EventKind::LockInherited { client: process.client };
            context.emit_about(process, SERVICE_NODE, inherited);
        }
    }

    /// Adds a session for `process` to the end of the queue, and grants it the lock if that is free.
    fn open_session(&mut self, process: ProcessId, requested_at: Time, context: &mut Context) {
        let token = if self.rules.token_comes_with_grant {
            None
        } else {
            let token = self.next_token;
            self.next_token = token.next();
            Some(token)
        };
        let deadline = self.new_session_deadline(context);
        let joined_at = self.clock.reading_at(context.now);
        context.begin_lease(process, LeaseOrigin::Request);
        self.queue.push(Session {
            process,
            requested_at,
            token,
            deadline,
            joined_at,
            late_renewal_sent_at: None,
            node_deadline: None,
        });
        self.reschedule_lock_delay_check(context);
        self.schedule_check(process, context);

        if self.holder_session().is_some_and(|holder| holder.process == process) {
            self.grant(context);
        } else {
            context.emit_about(
                process,
                SERVICE_NODE,
                EventKind::Queued { client: process.client, token },
            );
        }
    }

    fn reacquire(&mut self, process: ProcessId, sent_at: Time, context: &mut Context) -> Reply {
        if self.is_free() {
            self.acquire(process, sent_at, context);
        }
        if self.holder_id() == Some(process) {
            Reply::Renewed { is_holder: true }
        } else {
            Reply::Denied
        }
    }

    fn confirm_ownership(
        &mut self,
        process: ProcessId,
        token: Option<Token>,
        context: &mut Context,
    ) -> Reply {
        self.touch_session(process, context);
        self.notified_watchers.retain(|&watcher| watcher != process);
        match self.status_reply(process) {
            // A client that checks only for older keys does not notice that its own key is gone.
            Reply::Lost if !self.rules.rechecks_ownership => {
                let predecessor = self.queue.iter().rev().find(|session| session.token < token);
                match predecessor.map(|session| session.process) {
                    None => Reply::Granted(token),
                    Some(predecessor) => {
                        self.watches.push((process, predecessor));
                        Reply::Queued(token)
                    }
                }
            }
            status => status,
        }
    }

    fn status_reply(&self, process: ProcessId) -> Reply {
        match (self.holder_session(), self.session(process)) {
            (Some(holder), _) if holder.process == process => Reply::Granted(holder.token),
            (_, Some(session)) => Reply::Queued(session.token),
            (_, None) => Reply::Lost,
        }
    }

    fn renew(&mut self, process: ProcessId, sent_at: Time, context: &mut Context) -> Option<Reply> {
        let Some(session) = self.queue.iter_mut().find(|session| session.process == process) else {
            return Some(Reply::Lost);
        };
        if session.deadline <= self.clock.reading_at(context.now) {
            session.late_renewal_sent_at = Some(sent_at);
            return None;
        }
        self.extend_session(process, LeaseOrigin::Renewal(sent_at), context);
        let is_holder = self.holder_session().is_some_and(|holder| holder.process == process);
        Some(Reply::Renewed { is_holder })
    }

    fn touch_session(&mut self, process: ProcessId, context: &mut Context) {
        if self.rules.any_message_renews {
            self.extend_session(process, LeaseOrigin::Request, context);
        }
    }

    /// Returns the deadline of a session that is renewed now.
    fn new_session_deadline(&self, context: &Context) -> Time {
        self.rules.session_deadline(self.clock.reading_at(context.now), self.lease)
    }

    /// Resets a client's session to its full timeout, which a new leader may extend.
    fn extend_session(&mut self, process: ProcessId, origin: LeaseOrigin, context: &mut Context) {
        let extra = match origin {
            LeaseOrigin::Restart => self.rules.election_extension,
            LeaseOrigin::Request | LeaseOrigin::Renewal(_) => Duration::ZERO,
        };
        let deadline = self.new_session_deadline(context) + extra;
        if let Some(session) = self.queue.iter_mut().find(|session| session.process == process) {
            session.deadline = deadline;
            context.begin_lease(process, origin);
            self.schedule_check(process, context);
        }
    }

    /// Schedules the only check of a session, for when the service detects that it has expired or that
    /// its node has failed, whichever comes first.
    fn schedule_check(&self, process: ProcessId, context: &mut Context) {
        let Some(session) = self.session(process) else { return };
        let expiry = self.clock.time_of_reading(self.rules.expiry_detected_at(session.deadline));
        let at = session.node_deadline.map_or(expiry, |failure| failure.min(expiry));
        context.schedule_lease_check(ServerId::FIRST, process, at);
    }

    /// Removes a client from the queue and notifies its watchers. Returns `false` if the client had
    /// no session.
    fn remove_session(
        &mut self,
        process: ProcessId,
        reason: LockEndReason,
        context: &mut Context,
    ) -> bool {
        let Some(index) = self.queue.iter().position(|session| session.process == process) else {
            return false;
        };
        let was_holder = self.holder_session().is_some_and(|holder| holder.process == process);
        let Session { requested_at, .. } = self.queue.remove(index);
        self.reschedule_lock_delay_check(context);

        if was_holder {
            context.emit_about(
                process,
                SERVICE_NODE,
                EventKind::LockEnded { client: process.client, reason },
            );
            if self.rules.holder_watches && reason != LockEndReason::Released {
                context.send_to(
                    SERVICE_NODE,
                    process,
                    Message::Reply { reply: Reply::Lost, request_sent_at: requested_at },
                );
            }
            self.hand_over_after_lock_delay(reason, context);
        } else {
            context.emit_about(
                process,
                SERVICE_NODE,
                EventKind::WaiterRemoved { client: process.client, reason },
            );
        }

        let keeps_watch = reason != LockEndReason::Released && self.rules.watch_outlives_session;
        if keeps_watch
            && let Some(previous) = index.checked_sub(1)
            && let Some(predecessor) = self.queue.get(previous)
        {
            self.watches.push((process, predecessor.process));
        }
        if !self.rules.token_comes_with_grant {
            self.notify_watchers(process, index, context);
        }
        true
    }

    /// Grants the lock to the head of the queue. If the token comes with the grant, also replies to
    /// that client's blocked acquire request.
    fn hand_over(&mut self, context: &mut Context) {
        self.grant(context);
        if let Some(first) = self.queue.first()
            && self.rules.token_comes_with_grant
        {
            let reply = Reply::Granted(first.token);
            context.send_to(
                SERVICE_NODE,
                first.process,
                Message::Reply { reply, request_sent_at: first.requested_at },
            );
        }
    }

    /// Grants the lock to the head of the queue, and assigns a token if the service issues tokens
    /// at this point.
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
        let granted = EventKind::Granted { client: first.process.client, token: first.token };
        context.emit_about(first.process, SERVICE_NODE, granted);
    }

    /// Notifies the clients that watch `removed`: its successor in the queue, and any watchers that
    /// have already left the queue.
    fn notify_watchers(&mut self, removed: ProcessId, index: usize, context: &mut Context) {
        let successor = self.queue.get(index).map(|session| session.process);
        let watching = |&&(_, watched): &&(ProcessId, ProcessId)| watched == removed;
        let others: Vec<ProcessId> =
            self.watches.iter().filter(watching).map(|&(watcher, _)| watcher).collect();
        self.watches.retain(|&(_, watched)| watched != removed);
        if !self.rules.rechecks_ownership {
            self.notified_watchers.extend(&others);
        }
        for watcher in successor.into_iter().chain(others) {
            context.send_to(SERVICE_NODE, watcher, Message::PredecessorGone);
        }
    }

    /// Repeats a notification that `process` may have missed, because an etcd watch resumes from its
    /// last revision after a reconnect.
    pub fn resume_watch(&self, process: ProcessId, context: &mut Context) {
        if self.notified_watchers.contains(&process) {
            context.send_to(SERVICE_NODE, process, Message::PredecessorGone);
        }
    }
}
