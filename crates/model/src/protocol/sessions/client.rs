//! The client’s side of a lock with a queue: etcd, ZooKeeper, Chubby and Consul.

use crate::context::Context;
use crate::event::{EventKind, GaveUp, Skip};
use crate::event_queue::Timer;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, Node, ServerId, Token};
use crate::protocol::options::{LockEvent, LockOptions, RenewDeadline, answer_timeout};
use crate::protocol::rules::{Connection, SessionRules};
use crate::time::Time;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum SessionState {
    /// Wants a place in the queue.
    Asking,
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

    deadline: RenewDeadline,
    stage: SessionState,
    /// The token that came with the place in the queue.
    token: Option<Token>,
    /// When the question of the present stage is repeated, should no answer come.
    repeat_at: Option<Time>,
    /// When the last request was sent that prolonged the session and was answered.
    alive_at: Time,
    /// When that answer came.
    heard_at: Time,
    /// When the last renewal was asked for.
    renewal_asked: Option<Time>,
    /// When the next renewal is due, or the repetition of one that was not answered. There is
    /// none if the client does not look after its session any more.
    renew_at: Option<Time>,
    /// Since when the client knows that it has lost touch.
    doubt_since: Option<Time>,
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
            deadline: RenewDeadline::default(),
            stage: SessionState::Asking,
            token: None,
            repeat_at: None,
            alive_at: Time::ZERO,
            heard_at: Time::ZERO,
            renewal_asked: None,
            renew_at: None,
            doubt_since: None,
            held_since: Time::ZERO,
            connected_at: Time::ZERO,
            reconnect_at: None,
            refused_since: None,
        }
    }

    /// Asks the question of the present stage, for the first time or again.
    pub fn ask(&mut self, context: &mut Context) {
        if self.repeat_at.is_some_and(|at| at > context.now) || self.reconnect_at.is_some() {
            return;
        }
        let request = match self.stage {
            SessionState::Asking => Request::Acquire(LockValue::default()),
            SessionState::Confirming => Request::Confirm(self.token),
            SessionState::Queued
            | SessionState::Holding
            | SessionState::Lost
            | SessionState::Releasing => return,
        };
        if self.stage == SessionState::Asking && self.repeat_at.is_none() {
            context.emit(Node::Client(self.id), EventKind::Asked);
        }
        self.repeat_at = Some(context.now + answer_timeout(self.options.longest_trip));
        let timer = if self.options.waits { Timer::Ask } else { Timer::RoundOver(context.now) };
        context.set_timer(self.id, context.now + answer_timeout(self.options.longest_trip), timer);
        self.send(request, context);
    }

    /// Gives the lock back, and the session with it.
    pub fn release(&mut self, context: &mut Context) {
        self.stage = SessionState::Releasing;
        self.renew_at = None;
        if self.reconnect_at.is_none() {
            context.set_timer(
                self.id,
                context.now + answer_timeout(self.options.longest_trip),
                Timer::RepeatRelease,
            );
            self.send(Request::Release(LockValue::default()), context);
        }
    }

    /// Whether it goes on renewing by itself.
    pub fn keeps_lock(&self) -> bool {
        self.stage == SessionState::Holding && self.renews
    }

    /// Sends no more renewals.
    pub fn stop_renewing(&mut self) {
        (self.renews, self.renew_at) = (false, None);
        self.deadline.clear();
    }

    /// Handles a timer.
    pub fn on_timer(&mut self, timer: Timer, context: &mut Context) -> Option<LockEvent> {
        let now = context.now;
        let has_deadline = self.stage == SessionState::Holding && self.options.deadline.is_some();
        if has_deadline && timer == Timer::Deadline && self.deadline.has_passed(now) {
            return self.lose(true, context);
        }
        if self.is_silent(now) {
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
            Timer::RepeatRelease if self.stage == SessionState::Releasing => {
                self.release(context);
                None
            }
            Timer::Doubt if self.renew_at.is_some() && self.doubt_since.is_none() => {
                let is_due = self.doubt_at().is_some_and(|due| due <= now);
                if is_due { self.begin_to_doubt(context) } else { None }
            }
            Timer::RoundOver(_)
                if self.stage == SessionState::Asking
                    && self.repeat_at.is_some_and(|at| at <= now) =>
            {
                Some(LockEvent::Declined(Skip::Unanswered))
            }
            Timer::GiveUp if self.renew_at.is_some() && !has_deadline => {
                if self.given_up_at() <= now { self.lose(true, context) } else { None }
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
        if self.is_silent(context.now) {
            return self.disconnect(context);
        }
        if self.options.library.sessions().ignores_late_replies
            && self.deadline.has_passed(context.now)
        {
            return self.on_timer(Timer::Deadline, context);
        }
        match message {
            Message::Reply { reply: Reply::Unavailable, .. }
                if self.stage == SessionState::Asking && !self.options.waits =>
            {
                Some(LockEvent::Declined(Skip::Unanswered))
            }
            Message::ConnectionClosed | Message::Reply { reply: Reply::Unavailable, .. } => {
                self.on_refusal(context)
            }
            Message::PredecessorGone if self.stage == SessionState::Queued => {
                self.take_turn(context);
                None
            }
            Message::Reply { reply, asked } => self.on_reply(reply, asked, context),
            _ => None,
        }
    }

    fn on_reply(&mut self, reply: Reply, asked: Time, context: &mut Context) -> Option<LockEvent> {
        match (reply, self.stage) {
            // Chubby's library lets no call return while the client is in jeopardy: by then the
            // session may be over, and the lock with it.
            (Reply::Granted(_), SessionState::Queued)
                if self.alive_at + self.options.lease <= context.now =>
            {
                self.confirm(context);
                None
            }
            (
                Reply::Granted(token),
                SessionState::Asking | SessionState::Queued | SessionState::Confirming,
            ) => {
                let waited = self.stage != SessionState::Asking;
                self.stage = SessionState::Holding;
                self.held_since = context.now;
                if !waited || self.doubt_since.is_some() {
                    self.on_session_alive(asked, context);
                    self.schedule_renewal(context);
                } else if self.renew_at.is_some() {
                    self.renew(context);
                }
                Some(LockEvent::Acquired {
                    token,
                    value: None,
                    until: self.alive_at + self.options.lease,
                })
            }
            (Reply::Queued(_), SessionState::Asking) if !self.options.waits => {
                Some(LockEvent::Declined(Skip::Refused))
            }
            (Reply::Queued(token), SessionState::Asking) => {
                self.stage = SessionState::Queued;
                self.token = token;
                self.on_session_alive(asked, context);
                self.schedule_renewal(context);
                None
            }
            (Reply::Queued(_), SessionState::Confirming) => {
                self.stage = SessionState::Queued;
                None
            }
            (
                Reply::Renewed { holds },
                SessionState::Queued | SessionState::Confirming | SessionState::Holding,
            ) => self.on_renewed(asked, holds, context),
            (
                Reply::Lost,
                SessionState::Queued | SessionState::Confirming | SessionState::Holding,
            ) => self.lose(false, context),
            (Reply::Released, SessionState::Releasing) => Some(LockEvent::Released),
            _ => None,
        }
    }

    /// The service has closed the connection, or answered with an error.
    fn on_refusal(&mut self, context: &mut Context) -> Option<LockEvent> {
        let is_watching = self.stage == SessionState::Holding && self.renew_at.is_some();
        let Some(patience) = self.rules.patience.filter(|_| is_watching) else {
            // Connecting again is a part of the try to renew.
            if is_watching && self.rules.connection != Connection::Kept {
                self.deadline.start(self.id, &self.options, context);
            }
            return self.disconnect(context);
        };
        match self.refused_since {
            Some(since) if context.now >= since + patience => return self.lose(true, context),
            Some(_) => {}
            None => {
                self.refused_since = Some(context.now);
                self.renew(context);
            }
        }
        None
    }

    fn on_renewed(&mut self, asked: Time, holds: bool, context: &mut Context) -> Option<LockEvent> {
        self.on_session_alive(self.alive_at.max(asked), context);
        // The answer to an older renewal plans nothing, or there would be two at a time.
        if self.renewal_asked == Some(asked) {
            self.schedule_renewal(context);
        }
        // A client that was out of touch for a moment may have missed that its turn has come.
        if self.stage == SessionState::Queued && holds {
            self.take_turn(context);
        }
        // A client that asked for the lock again when it was gone is in the queue once more.
        if self.stage == SessionState::Holding && !holds && asked >= self.held_since {
            return self.lose(false, context);
        }
        let until = self.alive_at + self.options.lease;
        (self.stage == SessionState::Holding).then_some(LockEvent::Extended { until })
    }

    /// The service has answered a request sent at `asked`, which prolonged the session.
    fn on_session_alive(&mut self, asked: Time, context: &mut Context) {
        (self.alive_at, self.heard_at, self.refused_since) = (asked, context.now, None);
        self.deadline.clear();
        if self.doubt_since.take().is_some() {
            context.emit(Node::Client(self.id), EventKind::BackInTouch);
        }
        if let Some(doubt) = self.doubt_at() {
            context.set_timer(self.id, doubt.max(context.now), Timer::Doubt);
        }
        context.set_timer(self.id, self.given_up_at().max(context.now), Timer::GiveUp);
    }

    /// When the library says that it has lost touch, if it ever does and hears nothing before.
    fn doubt_at(&self) -> Option<Time> {
        self.rules.doubt.map(|doubt| doubt.after(self.alive_at, self.heard_at, self.options.lease))
    }

    /// When it assumes that the session is lost.
    fn given_up_at(&self) -> Time {
        let usual = self.rules.given_up.after(self.alive_at, self.heard_at, self.options.lease);
        let counts = |since: &Time| {
            self.options.library.sessions().times_expiry_from_disconnect && *since < usual
        };
        self.doubt_since.filter(counts).map_or(usual, |since| since + self.options.lease)
    }

    /// Tells a holder that it has lost touch, unless it knows that.
    fn begin_to_doubt(&mut self, context: &mut Context) -> Option<LockEvent> {
        if self.stage != SessionState::Holding || self.doubt_since.is_some() {
            return None;
        }
        let before = self.given_up_at();
        self.doubt_since = Some(context.now);
        if self.given_up_at() != before {
            context.set_timer(self.id, self.given_up_at(), Timer::GiveUp);
        }
        Some(LockEvent::InDoubt)
    }

    /// Whether a library that looks after its connection has heard nothing on it for too long. One
    /// that was stopped notices that before anything else.
    fn is_silent(&self, now: Time) -> bool {
        let closes = matches!(self.rules.connection, Connection::Closed { .. });
        let heard = self.heard_at.max(self.connected_at);
        let due = self.rules.doubt.map(|doubt| doubt.after(heard, heard, self.options.lease));
        closes
            && self.renew_at.is_some()
            && self.reconnect_at.is_none()
            && due.is_some_and(|due| due <= now)
    }

    /// The connection is closed, by either end. A client that looks after it connects again.
    fn disconnect(&mut self, context: &mut Context) -> Option<LockEvent> {
        let Connection::Closed { reconnect } = self.rules.connection else {
            return None;
        };
        self.renew_at?;
        let at = context.now
            + self.options.library.sessions().reconnect_delay
            + context.random.up_to(reconnect);
        self.reconnect_at = Some(at);
        context.set_timer(self.id, at, Timer::Reconnect);
        self.begin_to_doubt(context)
    }

    /// Connects again, and says what it could not say meanwhile.
    fn reconnect(&mut self, context: &mut Context) {
        self.reconnect_at = None;
        self.connected_at = context.now;
        match self.stage {
            SessionState::Asking | SessionState::Confirming => {
                self.repeat_at = Some(context.now);
                self.ask(context);
            }
            SessionState::Queued | SessionState::Holding => self.renew(context),
            SessionState::Releasing => self.release(context),
            SessionState::Lost => {}
        }
    }

    /// The session is lost: the client is told so, or its library has `assumed` it.
    fn lose(&mut self, assumed: bool, context: &mut Context) -> Option<LockEvent> {
        self.renew_at = None;
        match self.stage {
            SessionState::Holding => {
                self.stage = SessionState::Lost;
                Some(LockEvent::Lost { assumed })
            }
            // A client that does not look for its own key goes on waiting for its turn. It sets up
            // its watch anew, since its turn may have come while it was out of touch.
            SessionState::Queued if !self.rules.rechecks => {
                self.confirm(context);
                None
            }
            SessionState::Confirming if !self.rules.rechecks => None,
            SessionState::Asking | SessionState::Queued | SessionState::Confirming => {
                Some(LockEvent::WaitFailed(GaveUp::SessionEnded))
            }
            SessionState::Lost | SessionState::Releasing => None,
        }
    }

    /// The client before it is gone.
    fn take_turn(&mut self, context: &mut Context) {
        let delay = self.options.library.sessions().takeover_delay;
        if delay.is_zero() {
            return self.confirm(context);
        }
        (self.stage, self.repeat_at) = (SessionState::Confirming, Some(context.now + delay));
        context.set_timer(self.id, context.now + delay, Timer::Ask);
    }

    /// A holder becomes a waiter again. It keeps its session alive, and asks whether it is still first.
    pub fn stand_by(&mut self, context: &mut Context) {
        self.deadline.clear();
        self.take_turn(context);
        self.renew(context);
    }

    fn confirm(&mut self, context: &mut Context) {
        self.stage = SessionState::Confirming;
        self.repeat_at = None;
        self.ask(context);
    }

    fn renew(&mut self, context: &mut Context) {
        if self.stage == SessionState::Holding {
            self.deadline.start(self.id, &self.options, context);
        }
        if self.reconnect_at.is_some() {
            return;
        }
        self.renewal_asked = Some(context.now);
        self.renew_at = Some(context.now + answer_timeout(self.options.longest_trip));
        context.set_timer(
            self.id,
            context.now + answer_timeout(self.options.longest_trip),
            Timer::Renew,
        );
        self.send(Request::Renew(LockValue::default()), context);
    }

    /// Plans the next renewal.
    fn schedule_renewal(&mut self, context: &mut Context) {
        if self.stage == SessionState::Holding && !self.renews {
            self.renew_at = None;
            return;
        }
        let at = (self.alive_at + self.options.interval).max(context.now);
        self.renew_at = Some(at);
        context.set_timer(self.id, at, Timer::Renew);
    }

    fn send(&self, request: Request, context: &mut Context) {
        let message = Message::Request { request, asked: context.now };
        context.send(Node::Client(self.id), Node::Server(ServerId::FIRST), message);
    }
}
