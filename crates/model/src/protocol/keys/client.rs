//! How a client gets a lock for which there is no queue.
//!
//! It asks all servers at once, counts the majority, and subtracts the time that took from its
//! lease. After a failure it unlocks everywhere, and tries again after a random delay. A single
//! server is a majority of one.

use crate::context::Context;
use crate::event::{AbortReason, EventKind};
use crate::event_queue::Timer;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, Node, Period, ServerId, Token};
use crate::protocol::client_rules::RenewalRetry;
use crate::protocol::options::{
    LockEvent, LockOptions, RenewalDeadline, reply_timeout, timeout_covering_round_trip,
};
use crate::protocol::rules::{KeyRules, PollingPolicy};
use crate::time::{Duration, Time};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Operation {
    Acquire,
    Renew,
    Release,
}

/// One question put to all servers at once.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Round {
    operation: Operation,
    sent_at: Time,
    /// One bit for each server.
    replied: u8,
    succeeded: u8,
    /// Servers that have sent an error do not count as having answered.
    failed: u8,
    /// The token that came with the key.
    token: Option<Token>,
}

/// The protocol of one client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct KeyLock {
    pub id: ClientId,
    pub options: LockOptions,
    pub rules: KeyRules,
    pub servers: u8,
    renews: bool,

    deadline: RenewalDeadline,

    value: Option<LockValue>,
    round: Option<Round>,
    renew_at: Option<Time>,
    /// How many more tries it has, if they are counted.
    attempts_left: Option<u32>,
    /// The period that it claims with the key, if the lock is granted only once for each.
    claimed_period: Option<Period>,
}

impl KeyLock {
    /// The protocol of a client that has not asked yet.
    pub fn new(id: ClientId, rules: KeyRules, servers: u8, options: LockOptions) -> KeyLock {
        let library = options.client_rules.keys();
        let rules = KeyRules {
            request_timeout: library.request_timeout.unwrap_or(rules.request_timeout),
            retries_release: rules.retries_release && !library.skips_cleanup,
            releases_after_timeout: rules.releases_after_timeout && !library.skips_cleanup,
            ..rules
        };
        KeyLock {
            id,
            options,
            rules,
            servers,
            renews: options.renews,
            deadline: RenewalDeadline::default(),
            value: None,
            round: None,
            renew_at: None,
            attempts_left: rules.polling.max_attempts.filter(|_| options.is_blocking),
            claimed_period: None,
        }
    }

    /// The time to live of a key, less the allowance for drifting clocks.
    fn validity(&self) -> Duration {
        self.options.lease.saturating_sub(self.rules.drift_allowance)
    }

    /// Its next try is for the job of this period.
    pub fn begin_period(&mut self, period: Period) {
        self.claimed_period = self.rules.is_once_per_period.then_some(period);
    }

    /// Asks all servers for the lock.
    pub fn acquire(&mut self, context: &mut Context) {
        context.emit(Node::Client(self.id), EventKind::LockRequested);
        self.start_round(Operation::Acquire, context);
    }

    /// Gives the lock back, on all servers.
    pub fn release(&mut self, context: &mut Context) {
        self.renew_at = None;
        self.deadline.clear();
        self.start_round(Operation::Release, context);
    }

    /// Whether a round of questions is open.
    pub fn awaits_reply(&self) -> bool {
        self.round.is_some()
    }

    /// Whether it goes on renewing by itself.
    pub fn keeps_lock_alive(&self) -> bool {
        self.renew_at.is_some() || self.round.is_some_and(|it| it.operation == Operation::Renew)
    }

    /// Sends no more renewals.
    pub fn stop_renewing(&mut self) {
        (self.renews, self.renew_at) = (false, None);
        self.deadline.clear();
    }

    /// Handles a timer.
    pub fn on_timer(&mut self, timer: Timer, context: &mut Context) -> Option<LockEvent> {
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
            // A timer that fired during a pause is late, and counts all the same.
            Timer::Renew if self.renew_at.is_some_and(|at| at <= context.now) => {
                self.renew_at = None;
                self.deadline.start(self.id, &self.options, context);
                self.start_round(Operation::Renew, context);
                None
            }
            Timer::RenewDeadline if self.deadline.has_passed(context.now) => {
                self.stop_renewing();
                self.round = None;
                Some(LockEvent::Lost { assumed: true })
            }
            Timer::RequestTimeout(asked) => {
                let round = self.round.filter(|round| round.sent_at == asked)?;
                self.finish_round(round, context)
            }
            _ => None,
        }
    }

    /// Handles what a server says.
    pub fn on_message(
        &mut self,
        from: ServerId,
        message: Message,
        context: &mut Context,
    ) -> Option<LockEvent> {
        let Message::Reply { reply, request_sent_at } = message else {
            return None;
        };
        let round = self.round.as_mut().filter(|round| round.sent_at == request_sent_at)?;
        let bit = 1 << from.index();
        match (round.operation, reply) {
            (Operation::Acquire, Reply::Granted(token)) => {
                (round.token, round.succeeded) = (token, round.succeeded | bit)
            }
            (Operation::Renew, Reply::Renewed { .. }) | (Operation::Release, Reply::Released) => {
                round.succeeded |= bit
            }
            (Operation::Acquire, Reply::Denied) | (Operation::Renew, Reply::Lost) => {}
            // A release is repeated only after its timeout.
            (Operation::Acquire | Operation::Renew, Reply::Unavailable) => round.failed |= bit,
            _ => return None,
        }
        round.replied |= bit & !round.failed;
        let round = *round;
        if (round.replied | round.failed).count_ones() == u32::from(self.servers) {
            return self.finish_round(round, context);
        }
        None
    }

    fn finish_round(&mut self, round: Round, context: &mut Context) -> Option<LockEvent> {
        self.round = None;
        let [replies, grants] =
            [round.replied, round.succeeded].map(|bits| bits.count_ones() as u8);
        let all_answered = replies == self.servers;
        let until = round.sent_at + self.validity();
        let has_majority = grants > self.servers / 2;
        let good = has_majority && until > context.now;
        match round.operation {
            Operation::Acquire if good => {
                self.on_lease_granted(round.sent_at, context);
                Some(LockEvent::Acquired { token: round.token, value: self.value, until })
            }
            Operation::Acquire => {
                // A server that did not answer may have stored the key all the same, and one that
                // said yes has stored it, even if too late. ShedLock does not clean up after silence.

                if self.servers > 1
                    || !all_answered && self.rules.releases_after_timeout
                    || grants > 0
                {
                    self.broadcast(Operation::Release, context);
                }
                self.attempts_left = self.attempts_left.map(|left| left.saturating_sub(1));
                Some(match self.attempts_left {
                    Some(0) => LockEvent::WaitFailed(AbortReason::AttemptsExhausted),
                    Some(_) | None => {
                        LockEvent::Denied { grants, replies, retry_in: self.next_backoff(context) }
                    }
                })
            }
            Operation::Renew if good => {
                self.on_lease_granted(round.sent_at, context);
                Some(LockEvent::Renewed { until })
            }
            Operation::Renew if all_answered && !has_majority => {
                self.renew_at = None;
                self.deadline.clear();
                Some(LockEvent::Lost { assumed: false })
            }
            Operation::Renew => {
                let wait = match self.options.client_rules.keys().renewal_retry {
                    RenewalRetry::OnTimeout => reply_timeout(self.options.max_latency),
                    RenewalRetry::After(wait) => wait,
                    RenewalRetry::NextInterval(least) => least.max(self.options.renewal_interval),
                    RenewalRetry::Never => return None,
                };
                self.schedule_renewal(round.sent_at + wait, context);
                None
            }
            Operation::Release if all_answered || !self.rules.retries_release => {
                Some(LockEvent::Released)
            }
            Operation::Release => {
                self.start_round(Operation::Release, context);
                None
            }
        }
    }

    /// The wait until its next try.
    fn next_backoff(&self, context: &mut Context) -> Duration {
        let PollingPolicy { retry_delay, worst_case_backoff, .. } = self.rules.polling;
        let (least, spread) = match self.options.client_rules.keys().retry_jitter {
            Some(jitter) => (retry_delay.saturating_sub(jitter), retry_delay.min(jitter) + jitter),
            None => (retry_delay, retry_delay / 4),
        };
        least + if worst_case_backoff { spread } else { context.random.duration_up_to(spread) }
    }

    /// A request that was sent at `asked` has brought a whole lease.
    fn on_lease_granted(&mut self, asked: Time, context: &mut Context) {
        self.deadline.clear();
        // Without a deadline, it gives up when its lease is over, as `using` of node-redlock does.
        if self.options.holds_until_canceled && self.options.renewal_deadline.is_none() {
            self.deadline.set(self.id, asked + self.validity(), context);
        }
        self.schedule_renewal(asked + self.options.renewal_interval, context);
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
        self.round =
            Some(Round { operation, sent_at, replied: 0, succeeded: 0, failed: 0, token: None });
        context.set_timer(
            self.id,
            sent_at
                + timeout_covering_round_trip(self.rules.request_timeout, self.options.max_latency),
            Timer::RequestTimeout(sent_at),
        );
        self.broadcast(operation, context);
    }

    fn broadcast(&mut self, purpose: Operation, context: &mut Context) {
        let value =
            *self.value.get_or_insert_with(|| LockValue::new(context.random.next_u16(), self.id));
        let request = match purpose {
            Operation::Acquire => {
                self.claimed_period.map_or(Request::Acquire(value), |it| Request::Claim(value, it))
            }
            Operation::Renew => Request::Renew(value),
            Operation::Release => Request::Release(value),
        };
        let message = Message::Request { request, sent_at: context.now };
        for server in ServerId::first(self.servers) {
            context.send(Node::Client(self.id), Node::Server(server), message);
        }
    }
}
