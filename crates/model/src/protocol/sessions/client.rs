//! The client’s side of a lock with a queue: etcd, ZooKeeper, Chubby and Consul.

use crate::context::Context;
use crate::event::{AbortReason, EventKind, SkipReason};
use crate::event_queue::Timer;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, Node, ServerId, Token};
use crate::protocol::options::{LockEvent, LockOptions, RenewalDeadline, reply_timeout};
use crate::protocol::rules::{ConnectionPolicy, SessionRules};
use crate::time::Time;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum SessionState {
    /// Wants a place in the queue.
    Acquiring,
    /// Has one, and waits to hear that its turn has come.
    Queued,
    /// Was told that the client before it is gone, and asks whether it is its turn.
    Confirming,
    Holding,
    /// Has lost the lock that it held, for good.
    Lost,
    Releasing,
}

/// The protocol of one client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct SessionLock {
    pub id: ClientId,
    pub options: LockOptions,
    pub rules: SessionRules,

    /// Whether it goes on renewing once it holds the lock. While it waits it always does.
    renews: bool,

    deadline: RenewalDeadline,
    state: SessionState,
    /// The token that came with the place in the queue.
    token: Option<Token>,
    /// When the question of the present stage is repeated, should no answer come.
    retry_at: Option<Time>,
    /// When the last request was sent that prolonged the session and was answered.
    last_acked_sent_at: Time,
    /// When that answer came.
    last_ack_received_at: Time,
    /// When the last renewal was asked for.
    renewal_sent_at: Option<Time>,
    /// When the next renewal is due, or the repetition of one that was not answered. There is
    /// none if the client does not look after its session any more.
    renew_at: Option<Time>,
    /// Since when the client knows that it has lost touch.
    in_doubt_since: Option<Time>,
    /// When it heard that it holds the lock.
    held_since: Time,
    /// When it connected to the service last.
    connected_at: Time,
    /// When it connects again, if it has no connection.
    reconnect_at: Option<Time>,
    /// Since when the service has only refused it.
    refused_since: Option<Time>,
}

impl SessionLock {
    /// The protocol of a client that has not asked yet.
    pub fn new(id: ClientId, rules: SessionRules, options: LockOptions) -> SessionLock {
        SessionLock {
            id,
            rules,
            options,
            renews: options.renews,
            deadline: RenewalDeadline::default(),
            state: SessionState::Acquiring,
            token: None,
            retry_at: None,
            last_acked_sent_at: Time::ZERO,
            last_ack_received_at: Time::ZERO,
            renewal_sent_at: None,
            renew_at: None,
            in_doubt_since: None,
            held_since: Time::ZERO,
            connected_at: Time::ZERO,
            reconnect_at: None,
            refused_since: None,
        }
    }

    /// Asks the question of the present stage, for the first time or again.
    pub fn acquire(&mut self, context: &mut Context) {
        if self.retry_at.is_some_and(|at| at > context.now) || self.reconnect_at.is_some() {
            return;
        }
        let request = match self.state {
            SessionState::Acquiring => Request::Acquire(LockValue::default()),
            SessionState::Confirming => Request::Confirm(self.token),
            SessionState::Queued
            | SessionState::Holding
            | SessionState::Lost
            | SessionState::Releasing => return,
        };
        if self.state == SessionState::Acquiring && self.retry_at.is_none() {
            context.emit(Node::Client(self.id), EventKind::LockRequested);
        }
        self.retry_at = Some(context.now + reply_timeout(self.options.max_latency));
        let timer = if self.options.is_blocking {
            Timer::Acquire
        } else {
            Timer::RequestTimeout(context.now)
        };
        context.set_timer(self.id, context.now + reply_timeout(self.options.max_latency), timer);
        self.send(request, context);
    }

    /// Gives the lock back, and the session with it.
    pub fn release(&mut self, context: &mut Context) {
        self.state = SessionState::Releasing;
        self.renew_at = None;
        if self.reconnect_at.is_none() {
            context.set_timer(
                self.id,
                context.now + reply_timeout(self.options.max_latency),
                Timer::RetryRelease,
            );
            self.send(Request::Release(LockValue::default()), context);
        }
    }

    /// Whether it goes on renewing by itself.
    pub fn keeps_lock_alive(&self) -> bool {
        self.state == SessionState::Holding && self.renews
    }

    /// Sends no more renewals.
    pub fn stop_renewing(&mut self) {
        (self.renews, self.renew_at) = (false, None);
        self.deadline.clear();
    }

    /// Handles a timer.
    pub fn on_timer(&mut self, timer: Timer, context: &mut Context) -> Option<LockEvent> {
        let now = context.now;
        let has_deadline =
            self.state == SessionState::Holding && self.options.renewal_deadline.is_some();
        if has_deadline && timer == Timer::RenewDeadline && self.deadline.has_passed(now) {
            return self.on_session_lost(true, context);
        }
        if self.has_connection_timed_out(now) {
            return self.disconnect(context);
        }
        match timer {
            Timer::Reconnect if self.reconnect_at.is_some_and(|at| at <= now) => {
                self.reconnect(context);
                None
            }
            // A timer that fired during a pause is late, and counts all the same.
            Timer::Renew if self.renew_at.is_some_and(|at| at <= now) => {
                self.renew(context);
                None
            }
            Timer::RetryRelease if self.state == SessionState::Releasing => {
                self.release(context);
                None
            }
            Timer::SuspendSession if self.renew_at.is_some() && self.in_doubt_since.is_none() => {
                let is_due = self.disconnect_deadline().is_some_and(|due| due <= now);
                if is_due { self.mark_in_doubt(context) } else { None }
            }
            Timer::RequestTimeout(_)
                if self.state == SessionState::Acquiring
                    && self.retry_at.is_some_and(|at| at <= now) =>
            {
                Some(LockEvent::TryLockFailed(SkipReason::ServiceUnavailable))
            }
            Timer::SessionTimeout if self.renew_at.is_some() && !has_deadline => {
                if self.session_loss_deadline() <= now {
                    self.on_session_lost(true, context)
                } else {
                    None
                }
            }
            _ => None,
        }
    }

    /// Handles what the service says.
    pub fn on_message(&mut self, message: Message, context: &mut Context) -> Option<LockEvent> {
        // Nothing is heard on a connection that is closed.
        if self.reconnect_at.is_some() {
            return None;
        }
        if self.has_connection_timed_out(context.now) {
            return self.disconnect(context);
        }
        if self.options.client_rules.sessions().ignores_late_replies
            && self.deadline.has_passed(context.now)
        {
            return self.on_timer(Timer::RenewDeadline, context);
        }
        match message {
            Message::Reply { reply: Reply::Unavailable, .. }
                if self.state == SessionState::Acquiring && !self.options.is_blocking =>
            {
                Some(LockEvent::TryLockFailed(SkipReason::ServiceUnavailable))
            }
            Message::ConnectionClosed | Message::Reply { reply: Reply::Unavailable, .. } => {
                self.on_connection_error(context)
            }
            Message::PredecessorGone if self.state == SessionState::Queued => {
                self.begin_takeover(context);
                None
            }
            Message::Reply { reply, request_sent_at } => {
                self.on_reply(reply, request_sent_at, context)
            }
            _ => None,
        }
    }

    fn on_reply(&mut self, reply: Reply, asked: Time, context: &mut Context) -> Option<LockEvent> {
        match (reply, self.state) {
            // Chubby's library lets no call return while the client is in jeopardy: by then the
            // session may be over, and the lock with it.
            (Reply::Granted(_), SessionState::Queued)
                if self.last_acked_sent_at + self.options.lease <= context.now =>
            {
                self.confirm_ownership(context);
                None
            }
            (
                Reply::Granted(token),
                SessionState::Acquiring | SessionState::Queued | SessionState::Confirming,
            ) => {
                let waited = self.state != SessionState::Acquiring;
                self.state = SessionState::Holding;
                self.held_since = context.now;
                if !waited || self.in_doubt_since.is_some() {
                    self.on_session_alive(asked, context);
                    self.schedule_renewal(context);
                } else if self.renew_at.is_some() {
                    self.renew(context);
                }
                Some(LockEvent::Acquired {
                    token,
                    value: None,
                    until: self.last_acked_sent_at + self.options.lease,
                })
            }
            (Reply::Queued(_), SessionState::Acquiring) if !self.options.is_blocking => {
                Some(LockEvent::TryLockFailed(SkipReason::LockDenied))
            }
            (Reply::Queued(token), SessionState::Acquiring) => {
                self.state = SessionState::Queued;
                self.token = token;
                self.on_session_alive(asked, context);
                self.schedule_renewal(context);
                None
            }
            (Reply::Queued(_), SessionState::Confirming) => {
                self.state = SessionState::Queued;
                None
            }
            (
                Reply::Renewed { is_holder },
                SessionState::Queued | SessionState::Confirming | SessionState::Holding,
            ) => self.on_renewed(asked, is_holder, context),
            (
                Reply::Lost,
                SessionState::Queued | SessionState::Confirming | SessionState::Holding,
            ) => self.on_session_lost(false, context),
            (Reply::Released, SessionState::Releasing) => Some(LockEvent::Released),
            _ => None,
        }
    }

    /// The service has closed the connection, or answered with an error.
    fn on_connection_error(&mut self, context: &mut Context) -> Option<LockEvent> {
        let is_watching = self.state == SessionState::Holding && self.renew_at.is_some();
        let Some(patience) = self.rules.error_retry_window.filter(|_| is_watching) else {
            // Connecting again is a part of the try to renew.
            if is_watching && self.rules.on_leader_loss != ConnectionPolicy::KeepOpen {
                self.deadline.start(self.id, &self.options, context);
            }
            return self.disconnect(context);
        };
        match self.refused_since {
            Some(since) if context.now >= since + patience => {
                return self.on_session_lost(true, context);
            }
            Some(_) => {}
            None => {
                self.refused_since = Some(context.now);
                self.renew(context);
            }
        }
        None
    }

    fn on_renewed(&mut self, asked: Time, holds: bool, context: &mut Context) -> Option<LockEvent> {
        self.on_session_alive(self.last_acked_sent_at.max(asked), context);
        // The answer to an older renewal plans nothing, or there would be two at a time.
        if self.renewal_sent_at == Some(asked) {
            self.schedule_renewal(context);
        }
        // A client that was out of touch for a moment may have missed that its turn has come.
        if self.state == SessionState::Queued && holds {
            self.begin_takeover(context);
        }
        // A client that asked for the lock again when it was gone is in the queue once more.
        if self.state == SessionState::Holding && !holds && asked >= self.held_since {
            return self.on_session_lost(false, context);
        }
        let until = self.last_acked_sent_at + self.options.lease;
        (self.state == SessionState::Holding).then_some(LockEvent::Renewed { until })
    }

    /// The service has answered a request sent at `asked`, which prolonged the session.
    fn on_session_alive(&mut self, asked: Time, context: &mut Context) {
        (self.last_acked_sent_at, self.last_ack_received_at, self.refused_since) =
            (asked, context.now, None);
        self.deadline.clear();
        if self.in_doubt_since.take().is_some() {
            context.emit(Node::Client(self.id), EventKind::SessionResumed);
        }
        if let Some(doubt) = self.disconnect_deadline() {
            context.set_timer(self.id, doubt.max(context.now), Timer::SuspendSession);
        }
        context.set_timer(
            self.id,
            self.session_loss_deadline().max(context.now),
            Timer::SessionTimeout,
        );
    }

    /// When the library says that it has lost touch, if it ever does and hears nothing before.
    fn disconnect_deadline(&self) -> Option<Time> {
        self.rules.disconnect_timeout.map(|doubt| {
            doubt.deadline(self.last_acked_sent_at, self.last_ack_received_at, self.options.lease)
        })
    }

    /// When it assumes that the session is lost.
    fn session_loss_deadline(&self) -> Time {
        let usual = self.rules.session_loss_timeout.deadline(
            self.last_acked_sent_at,
            self.last_ack_received_at,
            self.options.lease,
        );
        let counts = |since: &Time| {
            self.options.client_rules.sessions().times_expiry_from_disconnect && *since < usual
        };
        self.in_doubt_since.filter(counts).map_or(usual, |since| since + self.options.lease)
    }

    /// Tells a holder that it has lost touch, unless it knows that.
    fn mark_in_doubt(&mut self, context: &mut Context) -> Option<LockEvent> {
        if self.state != SessionState::Holding || self.in_doubt_since.is_some() {
            return None;
        }
        let before = self.session_loss_deadline();
        self.in_doubt_since = Some(context.now);
        if self.session_loss_deadline() != before {
            context.set_timer(self.id, self.session_loss_deadline(), Timer::SessionTimeout);
        }
        Some(LockEvent::InDoubt)
    }

    /// Whether a library that looks after its connection has heard nothing on it for too long. One
    /// that was stopped notices that before anything else.
    fn has_connection_timed_out(&self, now: Time) -> bool {
        let closes = matches!(self.rules.on_leader_loss, ConnectionPolicy::Close { .. });
        let heard = self.last_ack_received_at.max(self.connected_at);
        let due = self
            .rules
            .disconnect_timeout
            .map(|doubt| doubt.deadline(heard, heard, self.options.lease));
        closes
            && self.renew_at.is_some()
            && self.reconnect_at.is_none()
            && due.is_some_and(|due| due <= now)
    }

    /// The connection is closed, by either end. A client that looks after it connects again.
    fn disconnect(&mut self, context: &mut Context) -> Option<LockEvent> {
        let ConnectionPolicy::Close { max_backoff } = self.rules.on_leader_loss else {
            return None;
        };
        self.renew_at?;
        let at = context.now
            + self.options.client_rules.sessions().reconnect_delay
            + context.random.duration_up_to(max_backoff);
        self.reconnect_at = Some(at);
        context.set_timer(self.id, at, Timer::Reconnect);
        self.mark_in_doubt(context)
    }

    /// Connects again, and says what it could not say meanwhile.
    fn reconnect(&mut self, context: &mut Context) {
        self.reconnect_at = None;
        self.connected_at = context.now;
        match self.state {
            SessionState::Acquiring | SessionState::Confirming => {
                self.retry_at = Some(context.now);
                self.acquire(context);
            }
            SessionState::Queued | SessionState::Holding => self.renew(context),
            SessionState::Releasing => self.release(context),
            SessionState::Lost => {}
        }
    }

    /// The session is lost: the client is told so, or its library has `assumed` it.
    fn on_session_lost(&mut self, assumed: bool, context: &mut Context) -> Option<LockEvent> {
        self.renew_at = None;
        match self.state {
            SessionState::Holding => {
                self.state = SessionState::Lost;
                Some(LockEvent::Lost { assumed })
            }
            // A client that does not look for its own key goes on waiting for its turn. It sets up
            // its watch anew, since its turn may have come while it was out of touch.
            SessionState::Queued if !self.rules.rechecks_ownership => {
                self.confirm_ownership(context);
                None
            }
            SessionState::Confirming if !self.rules.rechecks_ownership => None,
            SessionState::Acquiring | SessionState::Queued | SessionState::Confirming => {
                Some(LockEvent::WaitFailed(AbortReason::SessionEnded))
            }
            SessionState::Lost | SessionState::Releasing => None,
        }
    }

    /// The client before it is gone.
    fn begin_takeover(&mut self, context: &mut Context) {
        let delay = self.options.client_rules.sessions().takeover_delay;
        if delay.is_zero() {
            return self.confirm_ownership(context);
        }
        (self.state, self.retry_at) = (SessionState::Confirming, Some(context.now + delay));
        context.set_timer(self.id, context.now + delay, Timer::Acquire);
    }

    /// A holder becomes a waiter again. It keeps its session alive, and asks whether it is still first.
    pub fn become_standby(&mut self, context: &mut Context) {
        self.deadline.clear();
        self.begin_takeover(context);
        self.renew(context);
    }

    fn confirm_ownership(&mut self, context: &mut Context) {
        self.state = SessionState::Confirming;
        self.retry_at = None;
        self.acquire(context);
    }

    fn renew(&mut self, context: &mut Context) {
        if self.state == SessionState::Holding {
            self.deadline.start(self.id, &self.options, context);
        }
        if self.reconnect_at.is_some() {
            return;
        }
        self.renewal_sent_at = Some(context.now);
        self.renew_at = Some(context.now + reply_timeout(self.options.max_latency));
        context.set_timer(
            self.id,
            context.now + reply_timeout(self.options.max_latency),
            Timer::Renew,
        );
        self.send(Request::Renew(LockValue::default()), context);
    }

    /// Plans the next renewal.
    fn schedule_renewal(&mut self, context: &mut Context) {
        if self.state == SessionState::Holding && !self.renews {
            self.renew_at = None;
            return;
        }
        let at = (self.last_acked_sent_at + self.options.renewal_interval).max(context.now);
        self.renew_at = Some(at);
        context.set_timer(self.id, at, Timer::Renew);
    }

    fn send(&self, request: Request, context: &mut Context) {
        let message = Message::Request { request, sent_at: context.now };
        context.send(Node::Client(self.id), Node::Server(ServerId::FIRST), message);
    }
}
