//! How a client gets a lock for which there is no queue.
//!
//! It asks all servers at once, counts the majority, and subtracts the time that took from its
//! lease. After a failure it unlocks everywhere, and tries again after a random delay. A single
//! server is a majority of one.

use crate::context::Context;
use crate::event::{EventKind, GaveUp};
use crate::event_queue::Timer;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, Node, Period, ServerId, Token};
use crate::protocol::client_rules::RenewalRetry;
use crate::protocol::options::{
    LockEvent, LockOptions, RenewDeadline, answer_timeout, at_least_a_round_trip,
};
use crate::protocol::rules::{KeyRules, Polling};
use crate::time::{Duration, Time};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Purpose {
    Acquire,
    Renew,
    Release,
}

/// One question put to all servers at once.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Round {
    purpose: Purpose,
    asked: Time,
    /// One bit for each server.
    answered: u8,
    agreed: u8,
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

    deadline: RenewDeadline,

    value: Option<LockValue>,
    round: Option<Round>,
    renew_at: Option<Time>,
    /// How many more tries it has, if they are counted.
    tries_left: Option<u32>,
    /// The period that it claims with the key, if the lock is granted only once for each.
    claims: Option<Period>,
}

impl KeyLock {
    /// The protocol of a client that has not asked yet.
    pub fn new(id: ClientId, rules: KeyRules, servers: u8, options: LockOptions) -> KeyLock {
        let library = options.library.keys();
        let rules = KeyRules {
            timeout: library.request_timeout.unwrap_or(rules.timeout),
            insists: rules.insists && !library.skips_cleanup,
            cleans_up: rules.cleans_up && !library.skips_cleanup,
            ..rules
        };
        KeyLock {
            id,
            options,
            rules,
            servers,
            renews: options.renews,
            deadline: RenewDeadline::default(),
            value: None,
            round: None,
            renew_at: None,
            tries_left: rules.polling.tries.filter(|_| options.waits),
            claims: None,
        }
    }

    /// The time to live of a key, less the allowance for drifting clocks.
    fn validity(&self) -> Duration {
        self.options.lease.saturating_sub(self.rules.drift_allowance)
    }

    /// Its next try is for the job of this period.
    pub fn begin_period(&mut self, period: Period) {
        self.claims = self.rules.is_once_per_period.then_some(period);
    }

    /// Asks all servers for the lock.
    pub fn ask(&mut self, context: &mut Context) {
        context.emit(Node::Client(self.id), EventKind::Asked);
        self.put(Purpose::Acquire, context);
    }

    /// Gives the lock back, on all servers.
    pub fn release(&mut self, context: &mut Context) {
        self.renew_at = None;
        self.deadline.clear();
        self.put(Purpose::Release, context);
    }

    /// Whether a round of questions is open.
    pub fn awaits_answer(&self) -> bool {
        self.round.is_some()
    }

    /// Whether it goes on renewing by itself.
    pub fn keeps_lock(&self) -> bool {
        self.renew_at.is_some() || self.round.is_some_and(|it| it.purpose == Purpose::Renew)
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
                    && !self.options.library.keys().resume_delay.is_zero() =>
            {
                self.schedule_renewal(
                    context.now + self.options.library.keys().resume_delay,
                    context,
                );
                None
            }
            // A timer that fired during a pause is late, and counts all the same.
            Timer::Renew if self.renew_at.is_some_and(|at| at <= context.now) => {
                self.renew_at = None;
                self.deadline.start(self.id, &self.options, context);
                self.put(Purpose::Renew, context);
                None
            }
            Timer::Deadline if self.deadline.has_passed(context.now) => {
                self.stop_renewing();
                self.round = None;
                Some(LockEvent::Lost { assumed: true })
            }
            Timer::RoundOver(asked) => {
                let round = self.round.filter(|round| round.asked == asked)?;
                self.decide(round, context)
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
        let Message::Reply { reply, asked } = message else {
            return None;
        };
        let round = self.round.as_mut().filter(|round| round.asked == asked)?;
        let bit = 1 << from.index();
        match (round.purpose, reply) {
            (Purpose::Acquire, Reply::Granted(token)) => {
                (round.token, round.agreed) = (token, round.agreed | bit)
            }
            (Purpose::Renew, Reply::Renewed { .. }) | (Purpose::Release, Reply::Released) => {
                round.agreed |= bit
            }
            (Purpose::Acquire, Reply::Refused) | (Purpose::Renew, Reply::Lost) => {}
            // A release is repeated only after its timeout.
            (Purpose::Acquire | Purpose::Renew, Reply::Unavailable) => round.failed |= bit,
            _ => return None,
        }
        round.answered |= bit & !round.failed;
        let round = *round;
        if (round.answered | round.failed).count_ones() == u32::from(self.servers) {
            return self.decide(round, context);
        }
        None
    }

    fn decide(&mut self, round: Round, context: &mut Context) -> Option<LockEvent> {
        self.round = None;
        let [answered, won] = [round.answered, round.agreed].map(|bits| bits.count_ones() as u8);
        let all_answered = answered == self.servers;
        let until = round.asked + self.validity();
        let has_majority = won > self.servers / 2;
        let good = has_majority && until > context.now;
        match round.purpose {
            Purpose::Acquire if good => {
                self.on_lease(round.asked, context);
                Some(LockEvent::Acquired { token: round.token, value: self.value, until })
            }
            Purpose::Acquire => {
                // A server that did not answer may have stored the key all the same, and one that
                // said yes has stored it, even if too late. ShedLock does not clean up after silence.

                if self.servers > 1 || !all_answered && self.rules.cleans_up || won > 0 {
                    self.send(Purpose::Release, context);
                }
                self.tries_left = self.tries_left.map(|left| left.saturating_sub(1));
                Some(match self.tries_left {
                    Some(0) => LockEvent::WaitFailed(GaveUp::OutOfTries),
                    Some(_) | None => {
                        LockEvent::Refused { won, answered, retry_in: self.draw_wait(context) }
                    }
                })
            }
            Purpose::Renew if good => {
                self.on_lease(round.asked, context);
                Some(LockEvent::Extended { until })
            }
            Purpose::Renew if all_answered && !has_majority => {
                self.renew_at = None;
                self.deadline.clear();
                Some(LockEvent::Lost { assumed: false })
            }
            Purpose::Renew => {
                let wait = match self.options.library.keys().renewal_retry {
                    RenewalRetry::OnTimeout => answer_timeout(self.options.longest_trip),
                    RenewalRetry::After(wait) => wait,
                    RenewalRetry::NextInterval(least) => least.max(self.options.interval),
                    RenewalRetry::Never => return None,
                };
                self.schedule_renewal(round.asked + wait, context);
                None
            }
            Purpose::Release if all_answered || !self.rules.insists => Some(LockEvent::Released),
            Purpose::Release => {
                self.put(Purpose::Release, context);
                None
            }
        }
    }

    /// The wait until its next try.
    fn draw_wait(&self, context: &mut Context) -> Duration {
        let Polling { retry, is_unlucky, .. } = self.rules.polling;
        let (least, spread) = match self.options.library.keys().retry_jitter {
            Some(jitter) => (retry.saturating_sub(jitter), retry.min(jitter) + jitter),
            None => (retry, retry / 4),
        };
        least + if is_unlucky { spread } else { context.random.up_to(spread) }
    }

    /// A request that was sent at `asked` has brought a whole lease.
    fn on_lease(&mut self, asked: Time, context: &mut Context) {
        self.deadline.clear();
        // Without a deadline, it gives up when its lease is over, as `using` of node-redlock does.
        if self.options.until_cancelled && self.options.deadline.is_none() {
            self.deadline.set(self.id, asked + self.validity(), context);
        }
        self.schedule_renewal(asked + self.options.interval, context);
    }

    fn schedule_renewal(&mut self, at: Time, context: &mut Context) {
        if self.renews {
            let at = at.max(context.now);
            self.renew_at = Some(at);
            context.set_timer(self.id, at, Timer::Renew);
        }
    }

    fn put(&mut self, purpose: Purpose, context: &mut Context) {
        let asked = context.now;
        self.round = Some(Round { purpose, asked, answered: 0, agreed: 0, failed: 0, token: None });
        context.set_timer(
            self.id,
            asked + at_least_a_round_trip(self.rules.timeout, self.options.longest_trip),
            Timer::RoundOver(asked),
        );
        self.send(purpose, context);
    }

    fn send(&mut self, purpose: Purpose, context: &mut Context) {
        let value =
            *self.value.get_or_insert_with(|| LockValue::new(context.random.bits(), self.id));
        let request = match purpose {
            Purpose::Acquire => {
                self.claims.map_or(Request::Acquire(value), |it| Request::Claim(value, it))
            }
            Purpose::Renew => Request::Renew(value),
            Purpose::Release => Request::Release(value),
        };
        let message = Message::Request { request, asked: context.now };
        for server in ServerId::first(self.servers) {
            context.send(Node::Client(self.id), Node::Server(server), message);
        }
    }
}
