//! The client side of a key-based lock, which has no queue.
//!
//! The client sends its request to all servers in parallel, and acquires the lock if a majority of
//! them grant it. It subtracts the time that this took from its lease. If the attempt fails, the
//! client deletes its lock key on all servers and retries after a random delay. The same algorithm
//! is used with a single server.

use super::round::{Operation, Round, RoundTimer};
use crate::clock::{ClientClock, LeaseDeadline};
use crate::context::Context;
use crate::counter::counters;
use crate::event::{AbortReason, EventKind, SkipReason};
use crate::event_queue::Timer;
use crate::fact::{AbandonReason, Fact};
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, Node, Period, ServerId};
use crate::protocol::client_connection::{RenewalRetry, RequestErrorPolicy, Transport};
use crate::protocol::client_rules::CleanupPolicy;
use crate::protocol::options::{LockEvent, LockOptions, RenewalDeadline};
use crate::protocol::rules::KeyRules;
use crate::time::{Duration, Time};

/// One client's state in the key protocol.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct KeyLock {
    pub id: ClientId,
    pub options: LockOptions,
    pub rules: KeyRules,
    pub servers: u8,
    renews: bool,

    deadline: RenewalDeadline,
    /// The local lease deadline, if the library retries renewals until then.
    retries_until: Option<LeaseDeadline>,

    value: Option<LockValue>,
    round: Option<Round>,
    renew_at: Option<Time>,
    /// The number of attempts remaining, if they are limited.
    attempts_left: Option<u32>,
    /// How late each attempt of this wait comes, once that has been drawn.
    polling_drift: Option<Duration>,
    /// When the client stops trying to acquire the lock, if its wait has a time limit.
    wait_deadline: Option<Time>,
    /// When the library stops retrying, if no server has replied to its recent attempts.
    error_deadline: Option<Time>,
    /// When the client is connected again after the servers have refused an attempt.
    reconnect_at: Time,
    /// When a waiter that has subscribed to the release makes its next attempt at the latest.
    sleeps_until: Option<Time>,
    /// The scheduled run that the client claims when it acquires the lock. It is set only if the
    /// lock is granted once per scheduled run.
    claimed_period: Option<Period>,
}

counters!(KeyLock { deadline, retries_until, round, renew_at, reconnect_at, sleeps_until });

impl KeyLock {
    /// Creates a client that has not requested the lock yet.
    pub fn new(id: ClientId, rules: KeyRules, servers: u8, options: LockOptions) -> KeyLock {
        let library = options.client_rules.keys();
        let rules = KeyRules {
            retries_release: rules.retries_release
                && library.cleanup != CleanupPolicy::LeaveToExpire,
            ..rules
        };
        let claims_period = rules.is_once_per_period && !options.is_blocking;
        KeyLock {
            id,
            options,
            rules,
            servers,
            renews: options.renews,
            deadline: RenewalDeadline::default(),
            retries_until: None,
            value: None,
            round: None,
            renew_at: None,
            attempts_left: if claims_period { None } else { rules.polling.max_attempts },
            polling_drift: None,
            wait_deadline: None,
            error_deadline: None,
            reconnect_at: Time::ZERO,
            sleeps_until: None,
            claimed_period: None,
        }
    }

    /// Returns the lock's validity time: its TTL minus the allowance for clock drift.
    fn validity(&self) -> Duration {
        self.options.lease.saturating_sub(self.rules.drift_allowance)
    }

    /// Sets the scheduled run for which the client next requests the lock.
    pub fn begin_period(&mut self, period: Period) {
        self.claimed_period = if self.rules.is_once_per_period { Some(period) } else { None };
    }

    /// Requests the lock from all servers.
    pub fn acquire(&mut self, context: &mut Context) {
        // The timer of a sleep that a notification interrupted is not canceled, so it may still
        // fire during a later round or sleep.
        if self.round.is_some() || self.sleeps_until.is_some_and(|at| at > context.now) {
            return;
        }
        self.sleeps_until = None;
        context.emit(Node::Client(self.id), EventKind::LockRequested);
        if let Some(max_wait) = self.rules.polling.max_wait {
            self.wait_deadline.get_or_insert(context.now + max_wait);
        }
        self.start_round(Operation::Acquire, context);
    }

    /// Releases the lock on all servers.
    pub fn release(&mut self, context: &mut Context) {
        self.renew_at = None;
        self.sleeps_until = None;
        self.deadline.clear();
        self.start_round(Operation::Release, context);
    }

    /// Returns whether the client is still waiting for replies to its last request.
    pub fn awaits_reply(&self) -> bool {
        self.round.is_some()
    }

    /// Returns whether a key of this client's own lets it acquire the lock, because its current
    /// request has set that key or because the lock is reentrant.
    pub fn can_use_own_key(&self) -> bool {
        self.options.client_rules.keys().is_reentrant
            || self.round.is_some_and(|round| round.succeeded != 0)
    }

    /// Returns whether the connection of `message` is still open. A timeout closes it, unless it is
    /// long-lived.
    pub fn awaits(&self, message: &Message, now: Time) -> bool {
        let connection = &self.options.connection;
        let timeout = if connection.transport == Transport::LongLived {
            connection.silence_timeout.unwrap_or(Duration::FOREVER)
        } else {
            self.options.request_timeout
        };
        message.request_time().map_or(self.sleeps_until.is_some(), |sent_at| {
            now < sent_at + timeout || self.round.is_some_and(|round| round.sent_at == sent_at)
        })
    }

    /// Returns whether a shutdown now would interrupt a request for the lock, and leave its key behind.
    pub fn abandons_request(&self) -> bool {
        self.options.client_rules.keys().is_interrupted_by_shutdown
            && self.round.is_some_and(|round| round.operation == Operation::Acquire)
    }

    /// Returns whether the library keeps renewing the lease automatically.
    pub fn keeps_lock_alive(&self) -> bool {
        self.renew_at.is_some()
            || self.round.is_some_and(|round| round.operation == Operation::Renew)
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
    pub fn on_timer(
        &mut self,
        timer: Timer,
        clock: &ClientClock,
        context: &mut Context,
    ) -> Option<LockEvent> {
        match timer {
            Timer::Renew
                if self.renew_at.is_some_and(|at| at < context.now)
                    && !self.options.client_rules.keys().resume_delay.is_zero() =>
            {
                self.schedule_renewal(
                    context.now + self.options.client_rules.keys().resume_delay,
                    context,
                );
                None
            }
            // A timer that was due during a pause is handled late, but still triggers a renewal.
            Timer::Renew if self.renew_at.is_some_and(|at| at <= context.now) => {
                self.renew_at = None;
                if self.retries_until.is_some_and(|until| clock.has_reached(until, context.now)) {
                    context.report(Fact::RenewalAbandoned(self.id, AbandonReason::Expiry));
                    self.stop_renewing();
                    return Some(LockEvent::Lost { assumed: true });
                }
                self.deadline.start(self.id, &self.options, context);
                self.start_round(Operation::Renew, context);
                None
            }
            Timer::RenewDeadline if self.deadline.has_passed(context.now) => {
                if self.options.renewal_deadline.is_some() {
                    context.report(Fact::RenewalAbandoned(self.id, AbandonReason::Deadline));
                }
                self.stop_renewing();
                self.round = None;
                Some(LockEvent::Lost { assumed: true })
            }
            Timer::RequestTimeout(sent_at) => {
                let round = self
                    .round
                    .filter(|round| round.sent_at == sent_at && round.due_at <= context.now)?;
                match round.timer {
                    RoundTimer::Timeout if self.schedule_resend(round, context) => None,
                    RoundTimer::Timeout => self.finish_round(round, clock, context),
                    RoundTimer::Resend => {
                        self.resend(round, context);
                        None
                    }
                }
            }
            _ => None,
        }
    }

    /// Handles a message from a server.
    pub fn on_message(
        &mut self,
        from: ServerId,
        message: Message,
        clock: &ClientClock,
        context: &mut Context,
    ) -> Option<LockEvent> {
        if message == Message::PredecessorGone && self.sleeps_until.take().is_some() {
            self.acquire(context);
        }
        match message {
            Message::Reply { reply, request_sent_at } => {
                self.round.filter(|round| round.sent_at == request_sent_at)?;
                self.on_reply(from, reply, clock, context)
            }
            Message::ConnectionReplaced => {
                let round = self.round.filter(|round| round.replied & 1 << from.index() == 0)?;
                if self.options.connection.transport != Transport::LongLived {
                    return self.on_reply(from, Reply::Unavailable, clock, context);
                }
                // The driver sends whatever was unanswered on its new connection.
                self.send(round, [from], context);
                None
            }
            _ => None,
        }
    }

    /// Handles a server's reply to the current round.
    fn on_reply(
        &mut self,
        from: ServerId,
        reply: Reply,
        clock: &ClientClock,
        context: &mut Context,
    ) -> Option<LockEvent> {
        let round = self.round.as_mut()?;
        let library = self.options.client_rules.keys();
        if library.ignores_late_replies && context.now > round.due_at {
            return None;
        }

        let bit = 1 << from.index();
        match (round.operation, reply) {
            (Operation::Acquire, Reply::Granted(token)) => {
                round.token = token;
                round.succeeded |= bit;
            }
            (Operation::Renew, Reply::Renewed { .. }) | (Operation::Release, Reply::Released) => {
                round.succeeded |= bit
            }
            (Operation::Acquire, Reply::Subscribed { expires_in }) => {
                round.expires_in = Some(expires_in)
            }
            (Operation::Acquire, Reply::Denied) | (Operation::Renew, Reply::Lost) => {}
            (_, Reply::Unavailable) if round.timer == RoundTimer::Timeout => round.failed |= bit,
            _ => return None,
        }
        round.replied |= bit & !round.failed;

        let round = *round;
        if !library.awaits_all_servers && self.is_majority(round.succeeded) {
            return self.finish_round(round, clock, context);
        }
        if !round.has_all_responses(self.servers) || self.schedule_resend(round, context) {
            return None;
        }
        // A release that fails is retried no sooner than one that times out promptly.
        if round.operation == Operation::Release && round.failed != 0 {
            let retry_at = (round.resent_at + self.options.resend_interval()).max(context.now);
            if retry_at < round.due_at {
                self.set_round(Round { due_at: retry_at, ..round }, context);
            }
            return None;
        }
        self.finish_round(round, clock, context)
    }

    /// Schedules a resend of `round`, and returns whether the client has one left.
    fn schedule_resend(&mut self, round: Round, context: &mut Context) -> bool {
        let policy = &self.options.connection.resends;
        let Some(due_at) = round.resend_time(policy, self.servers, context.now, context.random)
        else {
            return false;
        };
        self.set_round(Round { timer: RoundTimer::Resend, due_at, ..round }, context);
        true
    }

    fn resend(&mut self, mut round: Round, context: &mut Context) {
        if round.operation == Operation::Release {
            context.report(Fact::ReleaseRetried(self.id));
        }
        round.resend(context.now, self.request_timeout(round.operation));
        self.set_round(round, context);
        let is_unanswered = |server: &ServerId| round.replied & 1 << server.index() == 0;
        self.send(round, ServerId::first(self.servers).filter(is_unanswered), context);
    }

    fn finish_round(
        &mut self,
        round: Round,
        clock: &ClientClock,
        context: &mut Context,
    ) -> Option<LockEvent> {
        self.round = None;
        if round.replied != 0 || round.operation == Operation::Renew {
            self.error_deadline = None;
        }

        let until = round.sent_at + self.validity();
        let has_majority = self.is_majority(round.succeeded);
        let is_valid = has_majority && until > context.now;
        let checks_validity = self.options.checks_validity;
        match round.operation {
            Operation::Acquire if is_valid || (has_majority && !checks_validity) => {
                self.on_lease_granted(round, clock, context);
                Some(LockEvent::Acquired { token: round.token, value: self.value, until })
            }
            Operation::Acquire => Some(self.on_acquire_failed(round, context)),
            Operation::Renew if is_valid => {
                self.on_lease_granted(round, clock, context);
                Some(LockEvent::Renewed { until })
            }
            Operation::Renew => self.on_renewal_failed(round, clock, context),
            Operation::Release => {
                let all_replied = round.replied.count_ones() == u32::from(self.servers);
                let retries = match self.error_deadline_after(round, context) {
                    Some(deadline) => context.now < deadline,
                    None => !all_replied && self.rules.retries_release,
                };
                if retries {
                    context.report(Fact::ReleaseRetried(self.id));
                    self.start_round(Operation::Release, context);
                    return None;
                }
                Some(LockEvent::Released)
            }
        }
    }

    /// Cleans up after a failed attempt to acquire the lock, and decides whether to retry.
    fn on_acquire_failed(&mut self, round: Round, context: &mut Context) -> LockEvent {
        let library = *self.options.client_rules.keys();
        let replies = round.replied.count_ones() as u8;
        let grants = round.succeeded.count_ones() as u8;

        // Delete the lock key if any server may have stored it: the server either did not reply, or
        // granted the lock too late. ShedLock does not clean up after a timeout.
        let all_replied = replies == self.servers;
        let may_have_key =
            self.servers > 1 || (!all_replied && self.rules.releases_after_timeout) || grants > 0;
        if may_have_key && library.cleanup != CleanupPolicy::LeaveToExpire {
            let cleanup = Round::new(Operation::Release, context.now, Duration::ZERO);
            self.send(cleanup, ServerId::first(self.servers), context);
        }

        if replies == 0 && round.sent_at >= self.reconnect_at {
            self.reconnect_at =
                context.now + self.options.connection.reconnect.of_library().draw(context.random);
        }

        self.attempts_left = self.attempts_left.map(|left| left.saturating_sub(1));
        match self.next_attempt_delay(round, context) {
            Some(retry_in) => LockEvent::Denied { grants, replies, retry_in },
            None if self.options.is_blocking => {
                LockEvent::WaitFailed(AbortReason::AttemptsExhausted)
            }
            None if self.is_majority(round.replied) => LockEvent::Skipped(SkipReason::LockDenied),
            None => LockEvent::Skipped(SkipReason::ServiceUnavailable),
        }
    }

    /// Reports the loss if a majority has denied the renewal, and otherwise schedules the retry.
    fn on_renewal_failed(
        &mut self,
        round: Round,
        clock: &ClientClock,
        context: &mut Context,
    ) -> Option<LockEvent> {
        let library = *self.options.client_rules.keys();
        let is_denied = self.is_majority(round.replied & !round.succeeded);
        if is_denied {
            if self.options.connection.renewal_retry != RenewalRetry::UntilExpiry {
                self.deadline.clear();
                return Some(LockEvent::Lost { assumed: false });
            }
            context.report(Fact::DenialIgnored(self.id));
        }
        let delay = match self.options.connection.renewal_retry {
            RenewalRetry::OnTimeout | RenewalRetry::UntilExpiry => self.options.resend_interval(),
            RenewalRetry::AfterInterval => {
                context.now.since(round.sent_at) + self.options.renewal_interval
            }
            RenewalRetry::After(delay) => delay,
            RenewalRetry::NextInterval(min_delay) => min_delay.max(self.options.renewal_interval),
            RenewalRetry::Never => return None,
        };
        let expiry = self
            .retries_until
            .map_or(Time::NEVER, |until| clock.time_of_deadline(until, round.sent_at));
        let last_chance = expiry - Duration::from_micros(1);
        let next = match round.sent_at + delay {
            retry_at if retry_at < expiry => retry_at,
            _ if context.now == round.due_at => expiry + library.last_retry_overrun,
            // The real library retries without a break, so a try is under way at the expiry.
            _ if is_denied && context.now < last_chance => last_chance,
            _ => expiry,
        };
        self.schedule_renewal(next, context);
        None
    }

    /// Returns whether a bit mask has more than half of the servers.
    fn is_majority(&self, servers: u8) -> bool {
        servers.count_ones() > u32::from(self.servers / 2)
    }

    /// Returns the delay before the next attempt to acquire the lock, or `None` if the client gives
    /// up.
    fn next_attempt_delay(&mut self, failed: Round, context: &mut Context) -> Option<Duration> {
        if self.attempts_left == Some(0) {
            return None;
        }

        let backoff = self.cleanup_time(failed) + self.next_backoff(context);
        let now = context.now;
        if let Some(deadline) = self.error_deadline_after(failed, context) {
            let waits_forever = self.options.is_blocking && self.wait_deadline.is_none();
            let can_retry = waits_forever || now + backoff < deadline;
            return if can_retry { Some(backoff) } else { None };
        }

        let time_left = match self.wait_deadline {
            Some(deadline) => deadline.since(now),
            None if self.options.is_blocking || self.options.job_waits => Duration::FOREVER,
            // A client that does not wait makes a single attempt.
            None => Duration::ZERO,
        };
        if time_left.is_zero() {
            return None;
        }

        if let Some(expires_in) = failed.expires_in {
            let sleep = expires_in.min(time_left);
            self.sleeps_until = Some(now + sleep);
            return Some(sleep);
        }
        if backoff > time_left {
            return None;
        }
        Some(backoff)
    }

    /// Returns how long the client waits for its cleanup after the attempt `failed`. A server that
    /// did not answer the attempt is assumed not to answer the cleanup either.
    fn cleanup_time(&self, failed: Round) -> Duration {
        let has_timed_out = !failed.has_all_responses(self.servers);
        match self.options.client_rules.keys().cleanup {
            CleanupPolicy::Blocking if has_timed_out => failed.due_at.since(failed.sent_at),
            CleanupPolicy::Blocking | CleanupPolicy::Background | CleanupPolicy::LeaveToExpire => {
                Duration::ZERO
            }
        }
    }

    /// Returns when the library throws an exception, if no server replied in `round` and the
    /// library treats that as an error.
    fn error_deadline_after(&mut self, round: Round, context: &mut Context) -> Option<Time> {
        match self.options.connection.on_error {
            RequestErrorPolicy::Throws { min_retry_time, max_retry_time } if round.replied == 0 => {
                let spread = max_retry_time.saturating_sub(min_retry_time);
                let draw = || round.sent_at + min_retry_time + context.random.backoff_up_to(spread);
                Some(*self.error_deadline.get_or_insert_with(draw))
            }
            RequestErrorPolicy::Throws { .. } | RequestErrorPolicy::LikeDenial => None,
        }
    }

    fn request_timeout(&self, operation: Operation) -> Duration {
        match self.options.connection.acquire_timeout {
            Some(timeout) if operation == Operation::Acquire => {
                timeout.max(self.options.reply_timeout())
            }
            _ => self.options.reply_timeout(),
        }
    }

    /// Returns the delay before the next attempt, including jitter.
    fn next_backoff(&mut self, context: &mut Context) -> Duration {
        let max_drift = self.options.client_rules.keys().polling_drift;
        let drift =
            *self.polling_drift.get_or_insert_with(|| context.random.backoff_up_to(max_drift));
        let range = self.rules.polling.backoff_range(self.options.client_rules.keys().retry_jitter);
        drift
            + *range.start()
            + context.random.backoff_up_to(range.end().saturating_sub(*range.start()))
    }

    /// Schedules the next renewal after `round` has acquired or renewed the lease.
    fn on_lease_granted(&mut self, round: Round, clock: &ClientClock, context: &mut Context) {
        let sent_at = round.sent_at;
        self.deadline.clear();
        if self.options.connection.renewal_retry == RenewalRetry::UntilExpiry {
            self.retries_until = Some(clock.lease_deadline(context.now, sent_at + self.validity()));
        } else if self.options.holds_until_canceled
            && self.options.renewal_deadline.is_none()
            && self.options.client_rules.keys().reports_expiry
        {
            // A leader without a renewal deadline steps down when its lease expires.
            self.deadline.set(self.id, sent_at + self.validity(), context);
        }
        // ShedLock starts its fixed-rate timer when it has acquired the lock, however long that took.
        let starts_timer = round.operation == Operation::Acquire
            && self.options.connection.transport.has_transactions();
        let timed_from = if starts_timer {
            sent_at.max(context.now - self.options.max_latency * 2)
        } else {
            sent_at
        };
        self.schedule_renewal(timed_from + self.options.renewal_interval, context);
    }

    fn schedule_renewal(&mut self, at: Time, context: &mut Context) {
        if self.renews {
            let at = at.max(context.now);
            self.renew_at = Some(at);
            context.set_timer(self.id, at, Timer::Renew);
        }
    }

    fn start_round(&mut self, operation: Operation, context: &mut Context) {
        let sent_at = context.now;
        let is_connected = operation != Operation::Acquire || sent_at >= self.reconnect_at;
        let timeout = if is_connected { self.request_timeout(operation) } else { Duration::ZERO };
        let round = Round::new(operation, sent_at, timeout);
        self.set_round(round, context);
        if is_connected {
            self.send(round, ServerId::first(self.servers), context);
        }
    }

    fn set_round(&mut self, round: Round, context: &mut Context) {
        self.round = Some(round);
        if round.due_at != Time::NEVER {
            context.replace_timer(self.id, round.due_at, Timer::RequestTimeout(round.sent_at));
        }
    }

    fn send(
        &mut self,
        round: Round,
        servers: impl IntoIterator<Item = ServerId>,
        context: &mut Context,
    ) {
        let value = *self.value.get_or_insert_with(|| {
            LockValue::new(context.random.next_u16(), context.process(self.id))
        });
        let request = match round.operation {
            Operation::Acquire => match self.claimed_period {
                Some(period) => Request::Claim(value, period),
                None => Request::Acquire(value),
            },
            Operation::Renew => Request::Renew(value),
            Operation::Release => Request::Release(value),
        };
        let message = Message::Request { request, sent_at: round.sent_at };
        for server in servers {
            context.send(self.id, Node::Server(server), message);
        }
    }
}
