//! The client side of a session-based lock: etcd, ZooKeeper, Chubby and Consul.

use crate::context::Context;
use crate::counter::counters;
use crate::event::{AbortReason, EventKind, SkipReason};
use crate::event_queue::{ScheduledEvent, Timer};
use crate::fact::{AbandonReason, Fact};
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, Node, ServerId, Token};
use crate::protocol::options::{LockEvent, LockOptions, RenewalDeadline};
use crate::protocol::rules::{ConnectionPolicy, SessionRules};
use crate::time::{Duration, Time};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum SessionState {
    /// Requesting a place in the queue.
    Acquiring,
    /// In the queue, waiting for a notification or a grant.
    Queued,
    /// Confirming that the client has reached the head of the queue.
    Confirming,
    Holding,
    /// The lock was held, and has been lost.
    Lost,
    Releasing,
}

/// The state of a holder's watch of its lock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Watch {
    Healthy,
    /// The service has returned only errors since this time.
    Failing(Time),
    /// The library has given up on the watch, and has reported the lock as lost.
    Ended,
}

/// One client's state in the session protocol.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct SessionLock {
    pub id: ClientId,
    pub options: LockOptions,
    pub rules: SessionRules,

    /// Whether the client keeps renewing once it holds the lock. A waiter always renews.
    renews: bool,

    /// Whether the library has replaced its session while the client's node still belongs to the old
    /// one. The client then only reads the queue, and its heartbeats do not keep that node alive.
    has_orphaned_node: bool,

    deadline: RenewalDeadline,
    state: SessionState,
    /// The token that was assigned when the client joined the queue.
    token: Option<Token>,
    /// When the client resends its request if no reply arrives.
    retry_at: Option<Time>,
    /// When the client sent the last request that is known to have extended the session.
    last_acked_sent_at: Time,
    /// When the client last received a reply that confirmed an extension of the session.
    last_ack_received_at: Time,
    /// When the last renewal was sent.
    renewal_sent_at: Option<Time>,
    /// When the next renewal, or the retry of an unanswered one, is due. `None` if the client is
    /// not keeping a session alive.
    renew_at: Option<Time>,
    /// When the client noticed that it had lost contact with the service.
    in_doubt_since: Option<Time>,
    /// When the client received the grant.
    held_since: Time,
    /// When the client last connected to the service.
    connected_at: Time,
    /// When the client reconnects, if it is disconnected.
    reconnect_at: Option<Time>,
    watch: Watch,
    /// When the client stops trying to release the lock, if its library has a timeout for that.
    release_deadline: Option<Time>,
}

counters!(SessionLock {
    deadline,
    retry_at,
    last_acked_sent_at,
    last_ack_received_at,
    renewal_sent_at,
    renew_at,
    connected_at,
    reconnect_at,
});

impl SessionLock {
    /// Creates a client that has not requested the lock yet.
    pub fn new(id: ClientId, rules: SessionRules, options: LockOptions) -> SessionLock {
        SessionLock {
            id,
            rules,
            options,
            renews: options.renews,
            has_orphaned_node: false,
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
            watch: Watch::Healthy,
            release_deadline: None,
        }
    }

    /// Sends or resends the request for the lock. A client that is already in the queue asks
    /// whether it has reached the head.
    pub fn acquire(&mut self, context: &mut Context) {
        if self.retry_at.is_some_and(|at| at > context.now) || self.reconnect_at.is_some() {
            return;
        }
        let request = match self.state {
            SessionState::Acquiring => Request::Acquire(LockValue::default()),
            SessionState::Confirming if self.has_orphaned_node => Request::Get,
            SessionState::Confirming => Request::Confirm(self.token),
            SessionState::Queued
            | SessionState::Holding
            | SessionState::Lost
            | SessionState::Releasing => return,
        };
        if self.state == SessionState::Acquiring && self.retry_at.is_none() {
            context.emit(Node::Client(self.id), EventKind::LockRequested);
            self.connected_at = context.now;
        }
        if self.has_connection_timed_out(context.now) {
            self.disconnect(context);
            return;
        }
        let retry_at = context.now + self.options.resend_interval();
        self.retry_at = Some(retry_at);
        let timer = if self.options.is_blocking {
            Timer::Acquire
        } else {
            Timer::RequestTimeout(context.now)
        };
        context.set_timer(self.id, retry_at, timer);
        self.send(request, context);
    }

    /// Releases the lock and closes the session.
    pub fn release(&mut self, context: &mut Context) {
        if self.state == SessionState::Releasing {
            context.report(Fact::ReleaseRetried(self.id));
        }
        if let Some(timeout) = self.options.release_timeout {
            self.release_deadline.get_or_insert(context.now + timeout);
        }

        self.state = SessionState::Releasing;
        self.renew_at = None;
        self.retry_at = None;

        if self.reconnect_at.is_none() {
            context.set_timer(
                self.id,
                context.now + self.options.resend_interval(),
                Timer::RetryRelease,
            );
            self.send(Request::Release(LockValue::default()), context);
        }
    }

    /// Returns whether the client is still connected, and has not resent the request of `message`.
    pub fn awaits(&self, message: &Message, now: Time) -> bool {
        let timeout = self.options.reply_timeout();
        self.reconnect_at.is_none()
            && message
                .request_time()
                .map_or(*message == Message::PredecessorGone, |sent_at| now < sent_at + timeout)
    }

    /// Returns whether a waiter expects a reply to its latest request for the lock.
    pub fn has_open_request(&self) -> bool {
        let polls = self.options.client_rules.sessions().polls();
        self.reconnect_at.is_none()
            && (self.state == SessionState::Acquiring
                || self.state == SessionState::Confirming && !polls)
    }

    /// Returns whether the library keeps renewing the lease automatically.
    pub fn keeps_lock_alive(&self) -> bool {
        self.state == SessionState::Holding && self.renews
    }

    /// Returns when the next renewal is due, if one is scheduled.
    pub fn next_renewal(&self) -> Option<Time> {
        self.renew_at
    }

    /// Stops sending renewals.
    pub fn stop_renewing(&mut self) {
        self.renews = false;
        self.renew_at = None;
        self.deadline.clear();
    }

    /// Handles a timer.
    pub fn on_timer(&mut self, timer: Timer, context: &mut Context) -> Option<LockEvent> {
        let now = context.now;
        let has_deadline =
            self.state == SessionState::Holding && self.options.renewal_deadline.is_some();
        if has_deadline && timer == Timer::RenewDeadline && self.deadline.has_passed(now) {
            context.report(Fact::RenewalAbandoned(self.id, AbandonReason::Deadline));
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
            // A timer that was due during a pause is handled late, but still triggers a renewal.
            Timer::Renew if self.renew_at.is_some_and(|at| at <= now) => {
                self.renew(context);
                None
            }
            Timer::RetryRelease if self.state == SessionState::Releasing => {
                if self.release_deadline.is_some_and(|at| at <= now) {
                    return Some(LockEvent::Released);
                }
                if self.retry_at.is_none_or(|at| at <= now) {
                    self.release(context);
                }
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

    /// Handles a message from the service.
    pub fn on_message(&mut self, message: Message, context: &mut Context) -> Option<LockEvent> {
        // A closed connection delivers no messages.
        if self.reconnect_at.is_some() {
            return None;
        }
        if self.has_connection_timed_out(context.now) {
            return self.disconnect(context);
        }
        if let Some(grace) = self.options.late_reply_grace
            && self.deadline.has_passed(context.now - grace)
        {
            return self.on_timer(Timer::RenewDeadline, context);
        }
        match message {
            Message::Reply { reply: Reply::Unavailable, .. }
                if self.state == SessionState::Acquiring && !self.options.is_blocking =>
            {
                Some(LockEvent::TryLockFailed(SkipReason::ServiceUnavailable))
            }
            Message::Reply { reply: Reply::Unavailable, request_sent_at } => {
                self.skip_renewal_timeout(request_sent_at, context);
                self.on_connection_error(context)
            }
            Message::ConnectionClosed => self.on_connection_error(context),
            Message::ConnectionReplaced if self.expects_message() => {
                self.resend(context);
                None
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

    fn on_reply(
        &mut self,
        reply: Reply,
        sent_at: Time,
        context: &mut Context,
    ) -> Option<LockEvent> {
        let is_in_jeopardy = self.last_acked_sent_at + self.options.lease <= context.now;
        match (reply, self.state) {
            (Reply::Granted(_) | Reply::Queued(_) | Reply::Lost, SessionState::Holding)
                if self.has_orphaned_node =>
            {
                self.on_renewed(sent_at, true, context)
            }
            (Reply::Queued(_) | Reply::Lost, SessionState::Confirming)
                if self.has_orphaned_node =>
            {
                Some(LockEvent::WaitFailed(AbortReason::SessionEnded))
            }
            // The client is in jeopardy: its local lease has expired, so it may already have lost
            // its session and the lock. Chubby's library blocks calls in this state.
            (Reply::Granted(_), SessionState::Queued) if is_in_jeopardy => {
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
                if !waited || self.in_doubt_since.is_some() || self.has_orphaned_node {
                    self.on_session_alive(sent_at, context);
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
                self.on_session_alive(sent_at, context);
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
            ) => self.on_renewed(sent_at, is_holder, context),
            (Reply::Lost, SessionState::Holding)
                if self.options.client_rules.sessions().reacquires_free_lock =>
            {
                self.send(Request::Reacquire, context);
                None
            }
            (Reply::Denied, SessionState::Holding)
            | (
                Reply::Lost,
                SessionState::Queued | SessionState::Confirming | SessionState::Holding,
            ) => self.on_session_lost(false, context),
            (Reply::Stalled, _) => {
                self.wait_for_stalled_request(sent_at, context);
                None
            }
            (Reply::Released, SessionState::Releasing) => Some(LockEvent::Released),
            _ => None,
        }
    }

    /// Postpones the retry of a request that has stalled until the library gives up on it.
    fn wait_for_stalled_request(&mut self, sent_at: Time, context: &mut Context) {
        let until = sent_at + self.options.client_rules.sessions().election_stall;
        let (timer, at) = match self.state {
            SessionState::Acquiring | SessionState::Confirming if self.options.is_blocking => {
                (Timer::Acquire, until)
            }
            SessionState::Releasing => {
                (Timer::RetryRelease, until.min(self.release_deadline.unwrap_or(until)))
            }
            _ => return,
        };
        if at > context.now {
            self.retry_at = Some(at);
            context.set_timer(self.id, at, timer);
        }
    }

    /// Returns whether the library has a session that it keeps connected.
    fn has_session(&self) -> bool {
        self.renew_at.is_some()
            || self.options.client_rules.sessions().keeps_session
                && self.state != SessionState::Lost
                && (self.state != SessionState::Acquiring || self.retry_at.is_some())
    }

    /// Retries the renewal that was sent at `sent_at` and has failed, without waiting for its timeout.
    fn skip_renewal_timeout(&mut self, sent_at: Time, context: &mut Context) {
        let retry_at = (sent_at + self.options.resend_interval()).max(context.now);
        if self.renewal_sent_at == Some(sent_at) && self.renew_at > Some(retry_at) {
            self.renew_at = Some(retry_at);
            context.replace_timer(self.id, retry_at, Timer::Renew);
        }
    }

    /// Handles a closed connection or an error reply.
    fn on_connection_error(&mut self, context: &mut Context) -> Option<LockEvent> {
        let is_waiting = matches!(
            self.state,
            SessionState::Acquiring | SessionState::Queued | SessionState::Confirming
        );
        if is_waiting && self.rules.error_ends_wait && self.options.is_blocking {
            self.state = SessionState::Lost;
            self.renew_at = None;
            return Some(LockEvent::WaitFailed(AbortReason::RequestFailed));
        }
        if self.state != SessionState::Holding {
            return self.disconnect(context);
        }
        if let Some(retry_window) = self.options.connection.watch_retry {
            return self.on_watch_error(retry_window, context);
        }
        // The time spent reconnecting counts toward the renewal deadline.
        if self.renew_at.is_some() && self.rules.on_leader_loss == ConnectionPolicy::Close {
            self.deadline.start(self.id, &self.options, context);
        }
        self.disconnect(context)
    }

    /// Handles an error of a holder that watches its lock. Its renewals stand for the retries of the watch,
    /// so one that does not renew gives up at the first error.
    fn on_watch_error(
        &mut self,
        retry_window: Duration,
        context: &mut Context,
    ) -> Option<LockEvent> {
        let now = context.now;
        let is_renewing = self.renew_at.is_some();
        let stops_renewing = is_renewing && now > self.last_ack_received_at + self.options.lease;
        let failing_since = match self.watch {
            Watch::Healthy => now,
            Watch::Failing(since) => since,
            Watch::Ended if stops_renewing => return self.on_session_lost(true, context),
            Watch::Ended => return None,
        };

        if !is_renewing || stops_renewing || now >= failing_since + retry_window {
            let reason = if stops_renewing { AbandonReason::Expiry } else { AbandonReason::Errors };
            context.report(Fact::RenewalAbandoned(self.id, reason));
            self.watch = Watch::Ended;
            return Some(LockEvent::Lost { assumed: true });
        }
        if self.watch == Watch::Healthy {
            self.watch = Watch::Failing(now);
            self.renew(context);
        }
        None
    }

    fn on_renewed(
        &mut self,
        sent_at: Time,
        is_holder: bool,
        context: &mut Context,
    ) -> Option<LockEvent> {
        self.on_session_alive(self.last_acked_sent_at.max(sent_at), context);
        // Schedule the next renewal only if this reply is for the latest renewal, so that renewals
        // never overlap.
        if self.renewal_sent_at == Some(sent_at) {
            self.schedule_renewal(context);
        }
        // A waiter that briefly lost contact may have missed its notification.
        if self.state == SessionState::Queued && is_holder {
            self.begin_takeover(context);
        }

        if self.state != SessionState::Holding {
            return None;
        }
        // The session is alive but no longer holds the lock. This happens if a resent acquire
        // request arrives after the lock was lost, and puts the client back in the queue.
        if !is_holder && sent_at >= self.held_since {
            return self.on_session_lost(false, context);
        }
        Some(LockEvent::Renewed { until: self.last_acked_sent_at + self.options.lease })
    }

    /// Records that the session is alive, because the service has acknowledged the request sent at
    /// `sent_at`.
    fn on_session_alive(&mut self, sent_at: Time, context: &mut Context) {
        self.last_acked_sent_at = sent_at;
        self.last_ack_received_at = context.now;
        if self.watch != Watch::Ended {
            self.watch = Watch::Healthy;
        }
        self.deadline.clear();
        if self.in_doubt_since.take().is_some() {
            context.emit(Node::Client(self.id), EventKind::SessionResumed);
        }

        if let Some(suspend_at) = self.disconnect_deadline() {
            context.set_timer(self.id, suspend_at.max(context.now), Timer::SuspendSession);
        }
        context.set_timer(
            self.id,
            self.session_loss_deadline().max(context.now),
            Timer::SessionTimeout,
        );
    }

    /// Returns when the library reports a disconnection unless a reply arrives first, or `None` if
    /// it never reports one.
    fn disconnect_deadline(&self) -> Option<Time> {
        self.rules.disconnect_timeout.map(|timeout| {
            timeout.deadline(self.last_acked_sent_at, self.last_ack_received_at, self.options.lease)
        })
    }

    /// Returns when the library assumes that the session is lost.
    fn session_loss_deadline(&self) -> Time {
        let from_last_ack = self.rules.session_loss_timeout.deadline(
            self.last_acked_sent_at,
            self.last_ack_received_at,
            self.options.lease,
        );
        let applies = |since: &Time| {
            self.options.client_rules.sessions().times_expiry_from_disconnect
                && *since < from_last_ack
        };
        self.in_doubt_since
            .filter(applies)
            .map_or(from_last_ack, |since| since + self.options.lease)
    }

    /// Marks a holder's session as in doubt, meaning that it may have expired. Returns an event
    /// only the first time.
    fn mark_in_doubt(&mut self, context: &mut Context) -> Option<LockEvent> {
        if self.state != SessionState::Holding || self.in_doubt_since.is_some() {
            return None;
        }
        let previous_deadline = self.session_loss_deadline();
        self.in_doubt_since = Some(context.now);
        if self.session_loss_deadline() != previous_deadline {
            context.set_timer(self.id, self.session_loss_deadline(), Timer::SessionTimeout);
        }
        Some(LockEvent::InDoubt)
    }

    /// Returns whether the library has received nothing on its connection for too long. A client
    /// that resumes from a pause detects this timeout before it handles anything else.
    fn has_connection_timed_out(&self, now: Time) -> bool {
        let closes_connections = self.rules.on_leader_loss == ConnectionPolicy::Close;
        let last_contact = self.last_ack_received_at.max(self.connected_at);
        let due = self
            .rules
            .disconnect_timeout
            .map(|timeout| timeout.deadline(last_contact, last_contact, self.options.lease));
        closes_connections
            && self.has_session()
            && self.reconnect_at.is_none()
            && due.is_some_and(|due| due <= now)
    }

    /// Handles a connection closed by either side. Schedules a reconnection if the library manages
    /// its own connection.
    fn disconnect(&mut self, context: &mut Context) -> Option<LockEvent> {
        if self.rules.on_leader_loss != ConnectionPolicy::Close || !self.has_session() {
            return None;
        }
        let at = context.now + self.options.connection.reconnect.of_library().draw(context.random);
        self.reconnect_at = Some(at);
        context.set_timer(self.id, at, Timer::Reconnect);
        self.mark_in_doubt(context)
    }

    /// Reconnects, and sends the request that the current state requires.
    fn reconnect(&mut self, context: &mut Context) {
        self.reconnect_at = None;
        self.connected_at = context.now;
        context.network.reconnect(self.id);
        self.resend(context);
    }

    /// Returns whether the client waits for a reply or a notification, which a new connection has to
    /// ask for again.
    fn expects_message(&self) -> bool {
        match self.state {
            SessionState::Acquiring | SessionState::Confirming => self.retry_at.is_some(),
            SessionState::Queued => self.renew_at.is_some(),
            SessionState::Holding => {
                self.renew_at.is_some() && self.renewal_sent_at > Some(self.last_acked_sent_at)
            }
            SessionState::Releasing => true,
            SessionState::Lost => false,
        }
    }

    /// Sends the request that the current state requires.
    fn resend(&mut self, context: &mut Context) {
        match self.state {
            SessionState::Acquiring | SessionState::Confirming => {
                self.retry_at = Some(context.now);
                self.acquire(context);
            }
            SessionState::Queued | SessionState::Holding => {
                // A client that keeps reconnecting would otherwise leave a timer behind each time.
                let timer = ScheduledEvent::ClientTimer(self.id, Timer::Renew);
                context.event_queue.cancel(|event| *event == timer);
                self.renew(context);
            }
            SessionState::Releasing => self.release(context),
            SessionState::Lost => {}
        }
    }

    /// Handles a session loss that the service has reported or the library has `assumed`.
    fn on_session_lost(&mut self, assumed: bool, context: &mut Context) -> Option<LockEvent> {
        self.renew_at = None;
        match self.state {
            SessionState::Holding => {
                self.state = SessionState::Lost;
                Some(LockEvent::Lost { assumed })
            }
            // A client that does not recheck its own key keeps waiting. It sets up its watch again,
            // because its predecessor may have left while the client was disconnected.
            SessionState::Queued if !self.rules.rechecks_ownership => {
                self.confirm_ownership(context);
                None
            }
            SessionState::Confirming if !self.rules.rechecks_ownership => None,
            // Curator's mutex keeps waiting on its old node, while its latch creates a new one.
            SessionState::Queued | SessionState::Confirming
                if assumed
                    && self.options.client_rules.sessions().keeps_session
                    && !self.options.holds_until_canceled =>
            {
                self.has_orphaned_node = true;
                self.confirm_ownership(context);
                None
            }
            SessionState::Acquiring | SessionState::Queued | SessionState::Confirming => {
                Some(LockEvent::WaitFailed(AbortReason::SessionEnded))
            }
            SessionState::Lost | SessionState::Releasing => None,
        }
    }

    /// Begins to take over the lock. After the library's takeover delay, the client asks the
    /// service to confirm that it is the holder.
    fn begin_takeover(&mut self, context: &mut Context) {
        let delay = self.options.client_rules.sessions().takeover_delay;
        if delay.is_zero() {
            return self.confirm_ownership(context);
        }
        self.state = SessionState::Confirming;
        self.retry_at = Some(context.now + delay);
        context.set_timer(self.id, context.now + delay, Timer::Acquire);
    }

    /// Turns a holder back into a waiter, which keeps its session alive and checks whether it is
    /// still at the head of the queue.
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
        let retry_at = context.now + self.options.reply_timeout();
        self.renew_at = Some(retry_at);
        context.replace_timer(self.id, retry_at, Timer::Renew);
        let renewal = Request::Renew(LockValue::default());
        self.send(if self.has_orphaned_node { Request::Get } else { renewal }, context);
    }

    /// Schedules the next renewal, unless the client is a holder that does not renew.
    fn schedule_renewal(&mut self, context: &mut Context) {
        if self.state == SessionState::Holding && !self.renews {
            self.renew_at = None;
            return;
        }

        let round_trip = self.last_ack_received_at.since(self.last_acked_sent_at);
        let reply_delay = if self.options.client_rules.sessions().times_renewal_from_reply {
            round_trip.saturating_sub(self.options.max_latency * 2)
        } else {
            Duration::ZERO
        };
        let at = (self.last_acked_sent_at + reply_delay + self.options.renewal_interval)
            .max(context.now);
        self.renew_at = Some(at);
        context.replace_timer(self.id, at, Timer::Renew);
    }

    fn send(&self, request: Request, context: &mut Context) {
        let message = Message::Request { request, sent_at: context.now };
        context.send(self.id, Node::Server(ServerId::FIRST), message);
    }
}
