//! The client side of a lock that is stored as a compare-and-set record. Each client polls the
//! record and uses its own clock to decide when the lease has expired.

use crate::clock::{ClientClock, LeaseDeadline};
use crate::context::Context;
use crate::counter::counters;
use crate::event::{EventKind, SkipReason};
use crate::event_queue::Timer;
use crate::fact::{AbandonReason, Fact};
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, Node, ServerId, Version};
use crate::protocol::client_connection::Transport;
use crate::protocol::options::{
    LockEvent, LockOptions, RESEND_INTERVAL, RenewalDeadline, round_trip_timeout,
};
use crate::protocol::rules::RecordRules;
use crate::random::Backoff;
use crate::time::{Duration, Time};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Role {
    Candidate,
    Holder,
    /// The renewal deadline has passed. The client keeps leading while it reads the record in order
    /// to release it.
    SteppingDown {
        until: Time,
    },
    SteppedDown,
    Releasing,
}

/// The record as the client last observed it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct ObservedRecord {
    holder: Option<LockValue>,
    version: Version,
    /// When the client considers the lease expired: one lease duration after it first read this
    /// version.
    expiry: LeaseDeadline,
}

counters!(ObservedRecord { version, expiry });

/// One client's state in the record protocol.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct RecordLock {
    pub id: ClientId,
    pub options: LockOptions,
    pub rules: RecordRules,
    renews: bool,
    role: Role,
    identity: Option<LockValue>,
    observed: Option<ObservedRecord>,
    /// When the current attempt started.
    attempt_started_at: Time,
    /// Whether the current attempt has read the record.
    has_read: bool,
    /// When the outstanding request was sent.
    request_sent_at: Option<Time>,
    /// When the outstanding request times out, if it was delivered but has stalled on the server.
    stalled_until: Option<Time>,
    renew_at: Option<Time>,
    deadline: RenewalDeadline,
}

counters!(RecordLock {
    observed,
    attempt_started_at,
    request_sent_at,
    stalled_until,
    renew_at,
    deadline,
});

impl RecordLock {
    /// Creates a client that has not requested the lock yet.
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

    /// Returns the state of a new process, which has at most the identity of this one.
    pub fn successor(&self) -> RecordLock {
        let identity =
            if self.options.client_rules.keeps_identity() { self.identity } else { None };
        RecordLock { identity, ..RecordLock::new(self.id, self.rules, self.options) }
    }

    /// Starts an attempt to acquire the lock.
    pub fn acquire(&mut self, context: &mut Context) {
        context.emit(Node::Client(self.id), EventKind::LockRequested);
        self.role = Role::Candidate;
        self.renews = self.options.renews;
        self.attempt_started_at = context.now;
        self.read(context);
    }

    /// Releases the lock if the client was the holder when it last saw the record. The request is
    /// not retried.
    pub fn release(&mut self, context: &mut Context) {
        let is_canceled = self.options.holds_until_canceled || self.role == Role::SteppedDown;
        let releases = !is_canceled || self.options.releases_on_cancel;
        self.role = Role::Releasing;
        self.stop_renewing();

        if releases
            && self.own_record().is_some()
            && let Some(identity) = self.identity
        {
            self.send(Request::Release(identity), context);
        } else {
            self.await_reply(Duration::ZERO, context);
        }
    }

    /// Returns whether `message` belongs to the outstanding request.
    pub fn awaits(&self, message: &Message) -> bool {
        self.request_sent_at.is_some_and(|sent_at| message.request_time() == Some(sent_at))
    }

    /// Returns whether the client expects a reply to its latest request.
    pub fn has_open_request(&self) -> bool {
        self.request_sent_at.is_some()
    }

    /// Returns from when the client may claim a record with this holder and version, or `None` if it
    /// has yet to see that version.
    pub fn takeover_time(
        &self,
        holder: LockValue,
        version: Version,
        clock: &ClientClock,
        now: Time,
    ) -> Option<Time> {
        if self.identity == Some(holder) {
            return Some(now);
        }
        let observed = self.observed.filter(|record| record.version == version)?;
        Some(clock.time_of_deadline(observed.expiry, now))
    }

    /// Returns whether the library keeps renewing the lease automatically.
    pub fn keeps_lock_alive(&self) -> bool {
        self.role == Role::Holder && self.renews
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
        if self.deadline.has_passed(now) {
            context.report(Fact::RenewalAbandoned(self.id, AbandonReason::Deadline));
            self.stop_renewing();
            if !self.options.releases_on_cancel {
                return self.step_down();
            }
            let until = now + self.release_timeout();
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
            self.attempt_started_at = now;
            self.has_read = false;
            match self.own_record() {
                Some(record) => self.compare_and_swap(record.version, context),
                None => self.read(context),
            }
        }

        if self.stalled_until.is_some_and(|until| now < until) {
            return None;
        }
        self.request_sent_at.take_if(|sent_at| timer == Timer::RequestTimeout(*sent_at))?;
        let has_waited = self.stalled_until.take().is_some() || !self.has_ideal_connection();
        if has_waited && self.role == Role::Holder && !self.has_read {
            self.read(context);
            return None;
        }
        self.on_attempt_failed(0, None, context)
    }

    /// Handles a message from the server.
    pub fn on_message(
        &mut self,
        message: Message,
        clock: &ClientClock,
        context: &mut Context,
    ) -> Option<LockEvent> {
        let (reply, request_sent_at) = match message {
            Message::Reply { reply, request_sent_at } => (reply, request_sent_at),
            Message::ConnectionReplaced => (Reply::Unavailable, self.request_sent_at?),
            _ => return None,
        };

        // After a pause, a successful renewal races with the deadline. If it wins, the leader continues,
        // although another may have taken over since.
        let is_renewed = matches!(reply, Reply::Swapped { .. });
        if self.deadline.has_passed(context.now)
            && !(is_renewed && context.random.reply_wins_race())
        {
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

        let is_expected = reply == Reply::Unavailable
            || (reply == Reply::Released) == (self.role == Role::Releasing);
        self.request_sent_at.take_if(|pending| *pending == request_sent_at && is_expected)?;
        self.on_reply(reply, request_sent_at, clock, context)
    }

    /// Handles the reply that completes the request sent at `request_sent_at`.
    fn on_reply(
        &mut self,
        reply: Reply,
        request_sent_at: Time,
        clock: &ClientClock,
        context: &mut Context,
    ) -> Option<LockEvent> {
        let now = context.now;
        let lease = self.options.lease;
        let expiry = clock.lease_deadline(now, now + lease);
        match reply {
            Reply::Record { holder, version } => {
                let unchanged = self.observed.filter(|known| known.version == version);
                if unchanged.is_none() {
                    context.report(Fact::LeaseObserved(self.id));
                }
                let record = *self.observed.insert(unchanged.unwrap_or(ObservedRecord {
                    holder,
                    version,
                    expiry,
                }));

                let is_held_by_other = holder.is_some() && holder != self.identity;
                if is_held_by_other && !clock.has_reached(record.expiry, self.attempt_started_at) {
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
                if is_renewal {
                    Some(LockEvent::Renewed { until })
                } else {
                    Some(LockEvent::Acquired { token: Some(token), value: None, until })
                }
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
            | Reply::Subscribed { .. }
            | Reply::Renewed { .. }
            | Reply::Lost
            | Reply::Stalled => None,
        }
    }

    fn step_down(&mut self) -> Option<LockEvent> {
        self.role = Role::SteppedDown;
        self.request_sent_at = None;
        Some(LockEvent::Lost { assumed: self.own_record().is_some() })
    }

    /// Steps down without releasing, because the read that precedes the release has failed.
    fn step_down_without_release(&mut self) -> Option<LockEvent> {
        let lost = self.step_down();
        self.observed = None;
        lost
    }

    fn own_record(&self) -> Option<ObservedRecord> {
        self.observed.filter(|record| record.holder.is_some() && record.holder == self.identity)
    }

    /// Handles a failed attempt. `expiry` is when the lease that blocked the attempt expires.
    fn on_attempt_failed(
        &mut self,
        replies: u8,
        expiry: Option<Time>,
        context: &mut Context,
    ) -> Option<LockEvent> {
        match self.role {
            Role::Candidate => {
                let interval = self.options.renewal_interval;
                let retry_in = if context.random.backoff == Backoff::Longest {
                    self.worst_case_backoff(expiry.unwrap_or_default(), context.now)
                } else {
                    interval + context.random.backoff_up_to(RecordRules::max_jitter(interval))
                };

                if self.options.is_blocking {
                    Some(LockEvent::Denied { grants: 0, replies, retry_in })
                } else if replies > 0 {
                    Some(LockEvent::Skipped(SkipReason::LockDenied))
                } else {
                    Some(LockEvent::Skipped(SkipReason::ServiceUnavailable))
                }
            }
            Role::Holder | Role::SteppedDown => {
                self.schedule_renewal(
                    self.attempt_started_at + self.options.renewal_interval,
                    context,
                );
                None
            }
            // The message was lost, so TCP retransmits it.
            Role::SteppingDown { .. } => {
                self.read(context);
                None
            }
            Role::Releasing => Some(LockEvent::Released),
        }
    }

    /// Returns the backoff that delays a takeover the most. It spaces the attempts evenly, so that
    /// one of them starts 1 µs before `expiry` and just misses the lock. If the jitter does not
    /// allow that spacing, returns the maximum backoff.
    fn worst_case_backoff(&self, expiry: Time, now: Time) -> Duration {
        let interval = self.options.renewal_interval;
        let max_backoff = interval + RecordRules::max_jitter(interval);
        let round_trip = now.since(self.attempt_started_at);

        let remaining = (expiry - Duration::from_micros(1)).since(self.attempt_started_at);
        let attempts = remaining.as_micros().div_ceil((max_backoff + round_trip).as_micros());
        let even_backoff = (remaining / attempts.max(1)).saturating_sub(round_trip);
        if even_backoff < interval { max_backoff } else { even_backoff }
    }

    fn schedule_renewal(&mut self, at: Time, context: &mut Context) {
        if !self.renews {
            self.renew_at = None;
            return;
        }
        let at = at.max(context.now);
        self.renew_at = Some(at);
        context.set_timer(self.id, at, Timer::Renew);
    }

    fn read(&mut self, context: &mut Context) {
        self.has_read = true;
        self.send(Request::Get, context);
    }

    fn compare_and_swap(&mut self, version: Version, context: &mut Context) {
        let identity = *self.identity.get_or_insert_with(|| {
            LockValue::new(context.random.next_u16(), context.process(self.id))
        });
        self.send(
            Request::CompareAndSwap { identity, version, is_renewal: self.role == Role::Holder },
            context,
        );
    }

    fn send(&mut self, request: Request, context: &mut Context) {
        let timeout = if self.has_ideal_connection() {
            RESEND_INTERVAL.min(self.options.renewal_interval)
        } else if self.role == Role::Releasing {
            self.release_timeout()
        } else {
            self.options.request_timeout
        };
        self.await_reply(timeout.max(round_trip_timeout(self.options.max_latency)), context);
        let message = Message::Request { request, sent_at: context.now };
        context.send(self.id, Node::Server(ServerId::FIRST), message);
    }

    fn await_reply(&mut self, timeout: Duration, context: &mut Context) {
        self.request_sent_at = Some(context.now);
        self.stalled_until = None;
        if let Some(timeout) = timeout.finite() {
            context.replace_timer(
                self.id,
                context.now + timeout,
                Timer::RequestTimeout(context.now),
            );
        }
    }

    /// Returns whether the client resends a request that may have been lost. On a real connection, it
    /// waits for its request timeout.
    fn has_ideal_connection(&self) -> bool {
        self.options.connection.transport == Transport::Ideal
    }

    /// Returns how long the client tries to release the lock, which is at most its renewal deadline.
    fn release_timeout(&self) -> Duration {
        let deadline = self.options.renewal_deadline.unwrap_or(Duration::FOREVER);
        if self.has_ideal_connection() {
            self.options.request_timeout
        } else {
            self.options.request_timeout.min(deadline)
        }
    }
}
