//! The client's side of a lock that is a record: read it, time it, and change it by compare-and-set.

use crate::clock::{ClientClock, LeaseEnd};
use crate::context::Context;
use crate::event::EventKind;
use crate::event_queue::Timer;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, Node, ServerId, Version};
use crate::protocol::options::{
    ANSWER_TIMEOUT, LockEvent, LockOptions, RenewDeadline, at_least_a_round_trip,
};
use crate::protocol::rules::RecordRules;
use crate::time::{Duration, Time};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Role {
    Candidate,
    Holder,
    /// Its deadline is over, but it leads on while it reads the record for its release.
    Resigning {
        until: Time,
    },
    GivenUp,
    Releasing,
}

/// The record as the client has last seen it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Observed {
    holder: Option<LockValue>,
    version: Version,
    /// A whole lease after the client first saw this version.
    expiry: LeaseEnd,
}

/// The protocol of one client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct RecordLock {
    pub id: ClientId,
    pub options: LockOptions,
    pub rules: RecordRules,
    renews: bool,
    role: Role,
    identity: Option<LockValue>,
    observed: Option<Observed>,
    /// When the present try began.
    tried: Time,
    /// Whether that try has read the record.
    has_read: bool,
    /// When the request was sent that is not answered yet.
    asked: Option<Time>,
    /// When that request times out, if the server has it and does not answer.
    stalled_until: Option<Time>,
    renew_at: Option<Time>,
    deadline: RenewDeadline,
}

impl RecordLock {
    /// The protocol of a client that has not asked yet.
    pub fn new(id: ClientId, rules: RecordRules, options: LockOptions) -> RecordLock {
        RecordLock {
            id,
            rules,
            options,
            renews: false,
            role: Role::Candidate,
            identity: None,
            observed: None,
            tried: Time::ZERO,
            has_read: false,
            asked: None,
            stalled_until: None,
            renew_at: None,
            deadline: RenewDeadline::default(),
        }
    }

    /// Tries to get the lock.
    pub fn ask(&mut self, context: &mut Context) {
        context.emit(Node::Client(self.id), EventKind::Asked);
        (self.role, self.renews, self.tried) = (Role::Candidate, self.options.renews, context.now);
        self.read(context);
    }

    /// Tries once to clear its name, if the record had that when it last looked.
    pub fn release(&mut self, context: &mut Context) {
        let is_cancelled = self.options.until_cancelled || self.role == Role::GivenUp;
        let releases = !is_cancelled || self.options.releases_when_cancelled;
        self.role = Role::Releasing;
        self.stop_renewing();
        match self.own_record().and(self.identity).filter(|_| releases) {
            Some(identity) => self.send(Request::Release(identity), context),
            None => self.await_answer(Duration::ZERO, context),
        }
    }

    /// Whether it goes on renewing by itself.
    pub fn keeps_lock(&self) -> bool {
        self.role == Role::Holder && self.renews
    }

    /// Sends no more renewals.
    pub fn stop_renewing(&mut self) {
        (self.renews, self.renew_at) = (false, None);
        self.deadline.clear();
    }

    /// Handles a timer.
    pub fn on_timer(&mut self, timer: Timer, context: &mut Context) -> Option<LockEvent> {
        let now = context.now;
        if self.deadline.has_passed(now) {
            self.stop_renewing();
            if !self.options.releases_when_cancelled {
                return self.give_up();
            }
            let until = now + self.options.request_timeout;
            self.role = Role::Resigning { until };
            context.set_timer(self.id, until, Timer::Deadline);
            self.read(context);
            return None;
        }
        if matches!(self.role, Role::Resigning { until } if until <= now) {
            return self.give_up_without_release();
        }
        if timer == Timer::Renew && self.renew_at.take_if(|at| *at <= now).is_some() {
            self.deadline.start(self.id, &self.options, context);
            (self.tried, self.has_read) = (now, false);
            match self.own_record() {
                Some(record) => self.swap(record.version, context),
                None => self.read(context),
            }
        }
        if self.stalled_until.is_some_and(|until| now < until) {
            return None;
        }
        self.asked.take_if(|asked| timer == Timer::RoundOver(*asked))?;
        if self.stalled_until.take().is_some() && self.role == Role::Holder && !self.has_read {
            self.read(context);
            return None;
        }
        self.fail(0, None, context)
    }

    /// Handles what the server says.
    pub fn on_message(
        &mut self,
        message: Message,
        clock: &ClientClock,
        context: &mut Context,
    ) -> Option<LockEvent> {
        let Message::Reply { reply, asked } = message else { return None };
        // After a freeze, the answer races with the deadline. The model takes the worse order.
        if self.deadline.has_passed(context.now) {
            return None;
        }
        if reply == Reply::Stalled && self.asked == Some(asked) {
            let until =
                *self.stalled_until.insert((asked + self.options.request_timeout).max(context.now));
            context.set_timer(self.id, until, Timer::RoundOver(asked));
            return None;
        }
        if matches!(self.role, Role::Resigning { .. }) && self.asked == Some(asked) {
            let is_refused = reply == Reply::Unavailable;
            return if is_refused { self.give_up_without_release() } else { self.give_up() };
        }
        let fits = reply == Reply::Unavailable
            || (reply == Reply::Released) == (self.role == Role::Releasing);
        self.asked.take_if(|open| *open == asked && fits)?;
        let (now, lease) = (context.now, self.options.lease);
        let expiry = clock.lease_end(now, now + lease);
        match reply {
            Reply::Record { holder, version } => {
                let unchanged = self.observed.filter(|known| known.version == version);
                let record = *self.observed.insert(unchanged.unwrap_or(Observed {
                    holder,
                    version,
                    expiry,
                }));
                if holder.is_some()
                    && holder != self.identity
                    && !clock.has_come(record.expiry, self.tried)
                {
                    return self.fail(1, Some(clock.when(record.expiry, now)), context);
                }
                self.swap(version, context);
                None
            }
            Reply::Swapped { token, renews } => {
                let version = self.observed?.version.next();
                self.observed = Some(Observed { holder: self.identity, version, expiry });
                self.role = Role::Holder;
                self.deadline.clear();
                self.schedule_renewal(now + self.options.interval, context);
                let until = asked + lease;
                Some(match renews {
                    true => LockEvent::Extended { until },
                    false => LockEvent::Acquired { token: Some(token), value: None, until },
                })
            }
            Reply::Refused if !self.has_read => {
                self.read(context);
                None
            }
            Reply::Refused => self.fail(1, None, context),
            Reply::Unavailable => self.fail(0, None, context),
            Reply::Released => Some(LockEvent::Released),
            Reply::Granted(_)
            | Reply::Queued(_)
            | Reply::Renewed { .. }
            | Reply::Lost
            | Reply::Stalled => None,
        }
    }

    fn give_up(&mut self) -> Option<LockEvent> {
        (self.role, self.asked) = (Role::GivenUp, None);
        Some(LockEvent::Lost { assumed: self.own_record().is_some() })
    }

    /// The read before its release has failed, and so the release has.
    fn give_up_without_release(&mut self) -> Option<LockEvent> {
        let lost = self.give_up();
        self.observed = None;
        lost
    }

    fn own_record(&self) -> Option<Observed> {
        self.observed.filter(|record| record.holder.is_some() && record.holder == self.identity)
    }

    /// A try has come to nothing. `expiry` is the end of the lease that stood in its way.
    fn fail(
        &mut self,
        answered: u8,
        expiry: Option<Time>,
        context: &mut Context,
    ) -> Option<LockEvent> {
        match self.role {
            Role::Candidate => {
                let retry_in = match self.rules.is_unlucky {
                    true => self.worst_wait(expiry.unwrap_or_default(), context.now),
                    false => {
                        self.options.interval
                            + context.random.up_to(RecordRules::jitter(self.options.interval))
                    }
                };
                let retry_in = retry_in / self.rules.polls_per_interval;
                Some(LockEvent::Refused { won: 0, answered, retry_in })
            }
            Role::Holder | Role::GivenUp => {
                self.schedule_renewal(self.tried + self.options.interval, context);
                None
            }
            // The message was lost, and TCP sends it again.
            Role::Resigning { .. } => {
                self.read(context);
                None
            }
            Role::Releasing => Some(LockEvent::Released),
        }
    }

    /// Spreads the tries evenly, so that one comes a microsecond before `expiry`. Where no wait
    /// that could be drawn does that, it is the longest one.
    fn worst_wait(&self, expiry: Time, now: Time) -> Duration {
        let (longest, round_trip) = (
            self.options.interval + RecordRules::jitter(self.options.interval),
            now.since(self.tried),
        );
        let left = (expiry - Duration::from_micros(1)).since(self.tried);
        let tries = left.as_micros().div_ceil((longest + round_trip).as_micros());
        let even = (left / tries).saturating_sub(round_trip);
        if even < self.options.interval { longest } else { even }
    }

    fn schedule_renewal(&mut self, at: Time, context: &mut Context) {
        self.renew_at = self.renews.then_some(at.max(context.now));
        if let Some(at) = self.renew_at {
            context.set_timer(self.id, at, Timer::Renew);
        }
    }

    fn read(&mut self, context: &mut Context) {
        self.has_read = true;
        self.send(Request::Get, context);
    }

    fn swap(&mut self, version: Version, context: &mut Context) {
        let identity =
            *self.identity.get_or_insert_with(|| LockValue::new(context.random.bits(), self.id));
        self.send(Request::Swap { identity, version, renews: self.role == Role::Holder }, context);
    }

    fn send(&mut self, request: Request, context: &mut Context) {
        self.await_answer(
            at_least_a_round_trip(
                ANSWER_TIMEOUT.min(self.options.interval),
                self.options.longest_trip,
            ),
            context,
        );
        let message = Message::Request { request, asked: context.now };
        context.send(Node::Client(self.id), Node::Server(ServerId::FIRST), message);
    }

    fn await_answer(&mut self, timeout: Duration, context: &mut Context) {
        (self.asked, self.stalled_until) = (Some(context.now), None);
        context.set_timer(self.id, context.now + timeout, Timer::RoundOver(context.now));
    }
}
