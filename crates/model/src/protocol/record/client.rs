//! The client's side of a lock that is a record: read it, time it, and change it by compare-and-set.

use crate::clock::{ClientClock, LeaseDeadline};
use crate::context::Context;
use crate::event::EventKind;
use crate::event_queue::Timer;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, Node, ServerId, Version};
use crate::protocol::options::{
    LockEvent, LockOptions, REPLY_TIMEOUT, RenewalDeadline, timeout_covering_round_trip,
};
use crate::protocol::rules::RecordRules;
use crate::time::{Duration, Time};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Role {
    Candidate,
    Holder,
    /// Its deadline is over, but it leads on while it reads the record for its release.
    SteppingDown {
        until: Time,
    },
    SteppedDown,
    Releasing,
}

/// The record as the client has last seen it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct ObservedRecord {
    holder: Option<LockValue>,
    version: Version,
    /// A whole lease after the client first saw this version.
    expiry: LeaseDeadline,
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
    observed: Option<ObservedRecord>,
    /// When the present try began.
    attempt_started_at: Time,
    /// Whether that try has read the record.
    has_read: bool,
    /// When the request was sent that is not answered yet.
    request_sent_at: Option<Time>,
    /// When that request times out, if the server has it and does not answer.
    stalled_until: Option<Time>,
    renew_at: Option<Time>,
    deadline: RenewalDeadline,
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
            attempt_started_at: Time::ZERO,
            has_read: false,
            request_sent_at: None,
            stalled_until: None,
            renew_at: None,
            deadline: RenewalDeadline::default(),
        }
    }

    /// Tries to get the lock.
    pub fn acquire(&mut self, context: &mut Context) {
        context.emit(Node::Client(self.id), EventKind::LockRequested);
        (self.role, self.renews, self.attempt_started_at) =
            (Role::Candidate, self.options.renews, context.now);
        self.read(context);
    }

    /// Tries once to clear its name, if the record had that when it last looked.
    pub fn release(&mut self, context: &mut Context) {
        let is_cancelled = self.options.holds_until_canceled || self.role == Role::SteppedDown;
        let releases = !is_cancelled || self.options.releases_on_cancel;
        self.role = Role::Releasing;
        self.stop_renewing();
        match self.own_record().and(self.identity).filter(|_| releases) {
            Some(identity) => self.send(Request::Release(identity), context),
            None => self.await_reply(Duration::ZERO, context),
        }
    }

    /// Whether it goes on renewing by itself.
    pub fn keeps_lock_alive(&self) -> bool {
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
            if !self.options.releases_on_cancel {
                return self.step_down();
            }
            let until = now + self.options.request_timeout;
            self.role = Role::SteppingDown { until };
            context.set_timer(self.id, until, Timer::RenewDeadline);
            self.read(context);
            return None;
        }
        if matches!(self.role, Role::SteppingDown { until } if until <= now) {
            return self.step_down_without_release();
        }
        if timer == Timer::Renew && self.renew_at.take_if(|at| *at <= now).is_some() {
            self.deadline.start(self.id, &self.options, context);
            (self.attempt_started_at, self.has_read) = (now, false);
            match self.own_record() {
                Some(record) => self.compare_and_swap(record.version, context),
                None => self.read(context),
            }
        }
        if self.stalled_until.is_some_and(|until| now < until) {
            return None;
        }
        self.request_sent_at.take_if(|asked| timer == Timer::RequestTimeout(*asked))?;
        if self.stalled_until.take().is_some() && self.role == Role::Holder && !self.has_read {
            self.read(context);
            return None;
        }
        self.on_attempt_failed(0, None, context)
    }

    /// Handles what the server says.
    pub fn on_message(
        &mut self,
        message: Message,
        clock: &ClientClock,
        context: &mut Context,
    ) -> Option<LockEvent> {
        let Message::Reply { reply, request_sent_at } = message else { return None };
        // After a freeze, the answer races with the deadline. The model takes the worse order.
        if self.deadline.has_passed(context.now) {
            return None;
        }
        if reply == Reply::Stalled && self.request_sent_at == Some(request_sent_at) {
            let until = *self
                .stalled_until
                .insert((request_sent_at + self.options.request_timeout).max(context.now));
            context.set_timer(self.id, until, Timer::RequestTimeout(request_sent_at));
            return None;
        }
        if matches!(self.role, Role::SteppingDown { .. })
            && self.request_sent_at == Some(request_sent_at)
        {
            let is_refused = reply == Reply::Unavailable;
            return if is_refused { self.step_down_without_release() } else { self.step_down() };
        }
        let fits = reply == Reply::Unavailable
            || (reply == Reply::Released) == (self.role == Role::Releasing);
        self.request_sent_at.take_if(|open| *open == request_sent_at && fits)?;
        let (now, lease) = (context.now, self.options.lease);
        let expiry = clock.lease_deadline(now, now + lease);
        match reply {
            Reply::Record { holder, version } => {
                let unchanged = self.observed.filter(|known| known.version == version);
                let record = *self.observed.insert(unchanged.unwrap_or(ObservedRecord {
                    holder,
                    version,
                    expiry,
                }));
                if holder.is_some()
                    && holder != self.identity
                    && !clock.has_reached(record.expiry, self.attempt_started_at)
                {
                    return self.on_attempt_failed(
                        1,
                        Some(clock.time_of_deadline(record.expiry, now)),
                        context,
                    );
                }
                self.compare_and_swap(version, context);
                None
            }
            Reply::Swapped { token, is_renewal } => {
                let version = self.observed?.version.next();
                self.observed = Some(ObservedRecord { holder: self.identity, version, expiry });
                self.role = Role::Holder;
                self.deadline.clear();
                self.schedule_renewal(now + self.options.renewal_interval, context);
                let until = request_sent_at + lease;
                Some(match is_renewal {
                    true => LockEvent::Renewed { until },
                    false => LockEvent::Acquired { token: Some(token), value: None, until },
                })
            }
            Reply::Denied if !self.has_read => {
                self.read(context);
                None
            }
            Reply::Denied => self.on_attempt_failed(1, None, context),
            Reply::Unavailable => self.on_attempt_failed(0, None, context),
            Reply::Released => Some(LockEvent::Released),
            Reply::Granted(_)
            | Reply::Queued(_)
            | Reply::Renewed { .. }
            | Reply::Lost
            | Reply::Stalled => None,
        }
    }

    fn step_down(&mut self) -> Option<LockEvent> {
        (self.role, self.request_sent_at) = (Role::SteppedDown, None);
        Some(LockEvent::Lost { assumed: self.own_record().is_some() })
    }

    /// The read before its release has failed, and so the release has.
    fn step_down_without_release(&mut self) -> Option<LockEvent> {
        let lost = self.step_down();
        self.observed = None;
        lost
    }

    fn own_record(&self) -> Option<ObservedRecord> {
        self.observed.filter(|record| record.holder.is_some() && record.holder == self.identity)
    }

    /// A try has come to nothing. `expiry` is the end of the lease that stood in its way.
    fn on_attempt_failed(
        &mut self,
        replies: u8,
        expiry: Option<Time>,
        context: &mut Context,
    ) -> Option<LockEvent> {
        match self.role {
            Role::Candidate => {
                let retry_in = match self.rules.worst_case_backoff {
                    true => self.worst_case_backoff(expiry.unwrap_or_default(), context.now),
                    false => {
                        self.options.renewal_interval
                            + context.random.duration_up_to(RecordRules::max_jitter(
                                self.options.renewal_interval,
                            ))
                    }
                };
                let retry_in = retry_in / self.rules.polls_per_interval;
                Some(LockEvent::Denied { grants: 0, replies, retry_in })
            }
            Role::Holder | Role::SteppedDown => {
                self.schedule_renewal(
                    self.attempt_started_at + self.options.renewal_interval,
                    context,
                );
                None
            }
            // The message was lost, and TCP sends it again.
            Role::SteppingDown { .. } => {
                self.read(context);
                None
            }
            Role::Releasing => Some(LockEvent::Released),
        }
    }

    /// Spreads the tries evenly, so that one comes a microsecond before `expiry`. Where no wait
    /// that could be drawn does that, it is the longest one.
    fn worst_case_backoff(&self, expiry: Time, now: Time) -> Duration {
        let (longest, round_trip) = (
            self.options.renewal_interval + RecordRules::max_jitter(self.options.renewal_interval),
            now.since(self.attempt_started_at),
        );
        let left = (expiry - Duration::from_micros(1)).since(self.attempt_started_at);
        let tries = left.as_micros().div_ceil((longest + round_trip).as_micros());
        let even = (left / tries).saturating_sub(round_trip);
        if even < self.options.renewal_interval { longest } else { even }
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

    fn compare_and_swap(&mut self, version: Version, context: &mut Context) {
        let identity = *self
            .identity
            .get_or_insert_with(|| LockValue::new(context.random.next_u16(), self.id));
        self.send(
            Request::CompareAndSwap { identity, version, is_renewal: self.role == Role::Holder },
            context,
        );
    }

    fn send(&mut self, request: Request, context: &mut Context) {
        self.await_reply(
            timeout_covering_round_trip(
                REPLY_TIMEOUT.min(self.options.renewal_interval),
                self.options.max_latency,
            ),
            context,
        );
        let message = Message::Request { request, sent_at: context.now };
        context.send(Node::Client(self.id), Node::Server(ServerId::FIRST), message);
    }

    fn await_reply(&mut self, timeout: Duration, context: &mut Context) {
        (self.request_sent_at, self.stalled_until) = (Some(context.now), None);
        context.set_timer(self.id, context.now + timeout, Timer::RequestTimeout(context.now));
    }
}
