//! A client: gets the lock, reads, works, writes, gives the lock back.

mod keys;
mod protocol;
mod sessions;

use super::choice::ClockSetting;
use super::clock::{ClientClock, LeaseEnd};
use super::context::{AFTERMATH, Context};
use super::event::{EventKind, GaveUp, Write};
use super::event_queue::Timer;
use super::fault::{Anchor, Direction};
use super::message::Message;
use super::node::{ClientId, LockValue, Node, Token, Version};
use super::scenario::Job;
use super::service::LeaseClock;
use super::setup::Setup;
use super::time::{Duration, Time};
use protocol::{LockClient, LockEvent};

/// How long a client waits for an answer that it cannot do without, before it repeats the question.
const ANSWER_TIMEOUT: Duration = Duration::from_millis(500);

/// How long a client waits for an answer: `usual`, but longer on a slow network, on which an answer
/// takes twice the latency and twice the jitter.
fn answer_timeout(usual: Duration, setup: &Setup) -> Duration {
    usual.max((setup.params().latency + setup.params().jitter) * 5 / 2)
}

/// How often a client begins again at the most.
const MAX_RESTARTS: u8 = 2;

/// How long it waits before that.
const RESTART_DELAY: Duration = Duration::from_millis(500);

/// Something that a client has to react to.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Input {
    Message { from: Node, message: Message },
    Timer(Timer),
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Phase {
    /// Has not got the lock yet.
    Waiting,
    Reading,
    Working {
        ends: Time,
    },
    /// Was stopped during its work, of which this much is left.
    Suspended {
        left: Duration,
    },
    /// Has decided to write; a fault may still come between the decision and the write.
    AboutToWrite,
    Writing,
    Releasing,
    /// Begins again when its time has come.
    StartingOver {
        at: Time,
    },
    Done,
    Dead,
}

/// What a client knows of the lock it got.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Hold {
    token: Option<Token>,
    value: Option<LockValue>,
    /// Until when the client may rely on the lock: the promise of the service.
    until: Time,
    promise_over: bool,
    /// The same by the client's own clock.
    end: LeaseEnd,
    /// When it looks at its clock next, if that was set.
    look_at: Option<Time>,
    lost: bool,
}

/// A client and all that it knows.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Client {
    id: ClientId,
    job: Job,
    protocol: LockClient,
    phase: Phase,
    hold: Option<Hold>,
    clock: ClientClock,
    /// The version of the value that it read.
    base: Version,
    /// How many pauses it is in at the same time.
    pauses: u32,
    /// What came in while it was paused.
    deferred: Vec<Input>,
    /// How often it can begin again.
    restarts_left: u8,
    /// Whether something went wrong, so that it has to begin again.
    has_failed: bool,
}

impl Client {
    /// A client that is about to ask for the lock when its time has come.
    pub fn new(id: ClientId, context: &mut Context) -> Client {
        context.set_timer(id, context.setup.params().starts.of(id), Timer::Ask);
        let job = context.setup.job(id);
        Client {
            id,
            job,
            protocol: LockClient::new(id, job, context.setup),
            phase: Phase::Waiting,
            hold: None,
            clock: ClientClock::default(),
            base: Version::default(),
            pauses: 0,
            deferred: Vec::new(),
            restarts_left: if context.setup.params().retry_job { MAX_RESTARTS } else { 0 },
            has_failed: false,
        }
    }

    /// Whether the client is done or dead.
    pub fn is_over(&self) -> bool {
        matches!(self.phase, Phase::Done | Phase::Dead)
    }

    /// Whether the client has neither got the lock nor given up.
    pub fn is_waiting(&self) -> bool {
        matches!(self.phase, Phase::Waiting | Phase::StartingOver { .. })
    }

    /// Whether the client has decided to write and has not done so.
    pub fn is_about_to_write(&self) -> bool {
        self.phase == Phase::AboutToWrite
    }

    /// Whether the client is awake and works.
    pub fn is_in_its_work(&self) -> bool {
        matches!(self.phase, Phase::Working { .. })
    }

    /// Whether a pause has stopped the client in its work or has made something wait.
    pub fn is_held_back(&self) -> bool {
        matches!(self.phase, Phase::Suspended { .. }) || !self.deferred.is_empty()
    }

    /// A message has come in.
    pub fn receive(&mut self, from: Node, message: Message, context: &mut Context) {
        self.take(Input::Message { from, message }, context);
    }

    /// A timer has fired.
    pub fn wake_for(&mut self, timer: Timer, context: &mut Context) {
        if timer == Timer::PromiseOver && !self.note_end_of_promise(context) {
            return;
        }
        self.take(Input::Timer(timer), context);
    }

    /// The client stops doing anything.
    pub fn pause(&mut self, length: Duration, context: &mut Context) {
        if self.is_over() {
            return;
        }
        self.pauses += 1;
        if self.pauses > 1 {
            return;
        }
        context.emit(Node::Client(self.id), EventKind::Paused { length });
        if let Phase::Working { ends } = self.phase {
            self.phase = Phase::Suspended { left: ends.since(context.now) };
        }
    }

    /// A pause is over. What came in meanwhile is handled in the order in which it came.
    pub fn resume(&mut self, context: &mut Context) {
        if self.is_over() {
            return;
        }
        self.pauses = self.pauses.saturating_sub(1);
        if self.pauses > 0 {
            return;
        }
        context.emit(Node::Client(self.id), EventKind::Woke);
        if let Phase::Suspended { left } = self.phase {
            self.work(left, context);
        }
        for input in std::mem::take(&mut self.deferred) {
            self.take(input, context);
        }
    }

    /// The client dies. What it has sent is on its way and arrives.
    pub fn crash(&mut self, context: &mut Context) {
        if !self.is_over() {
            self.phase = Phase::Dead;
            context.emit(Node::Client(self.id), EventKind::Crashed);
        }
    }

    /// The clock of its machine is set. A monotonic clock changes only if that is done little by
    /// little.
    pub fn set_clock(&mut self, to: Direction, by: Duration, context: &mut Context) {
        if self.is_over() {
            return;
        }
        let params = context.setup.params();
        let rate = (params.clock == ClockSetting::Slew).then_some(params.slew);
        let notices = rate.is_some() || params.profile().client_clock == LeaseClock::Wall;
        context.emit(Node::Client(self.id), EventKind::ClockSet { to, by, rate });
        if notices {
            self.clock.set(context.now, to, by, rate);
            self.schedule_clock_check(context);
        }
    }

    fn take(&mut self, input: Input, context: &mut Context) {
        if self.is_over() {
        } else if self.pauses > 0 {
            self.deferred.push(input);
        } else {
            self.handle(input, context);
        }
    }

    fn handle(&mut self, input: Input, context: &mut Context) {
        match input {
            Input::Timer(Timer::WorkDone) => {
                if self.phase == (Phase::Working { ends: context.now }) {
                    self.finish_work(context);
                }
            }
            Input::Timer(Timer::SendWrite) => {
                if self.phase == Phase::AboutToWrite {
                    self.send_write(context);
                }
            }
            Input::Timer(Timer::PromiseOver) => self.stop_if_lease_over(context),
            Input::Timer(Timer::LeaseOver) => {
                let hold = self.hold.as_mut();
                let is_due = |hold: &&mut Hold| hold.look_at.is_some_and(|at| at <= context.now);
                if let Some(hold) = hold.filter(is_due) {
                    hold.look_at = None;
                    self.stop_if_lease_over(context);
                }
            }
            // A client can read as often as it likes. But a second write might replace what others
            // have written since the first.
            Input::Timer(Timer::Unanswered) => {
                if self.phase == Phase::Reading {
                    self.read(context);
                } else if self.phase == Phase::Writing {
                    self.give_up(GaveUp::Unanswered, context);
                }
            }
            Input::Timer(Timer::Ask) if self.phase == Phase::Waiting => {
                self.protocol.ask(context);
            }
            // Other timers of this kind may be left from before.
            Input::Timer(Timer::Ask) if matches!(self.phase, Phase::StartingOver { at } if at <= context.now) =>
            {
                self.phase = Phase::Waiting;
                self.protocol.ask(context);
            }
            Input::Timer(timer) => {
                let lock_event = self.protocol.on_timer(timer, context);
                self.on_lock_event(lock_event, context);
            }
            Input::Message { from: Node::Server(server), message } => {
                let lock_event = self.protocol.on_message(server, message, context);
                self.on_lock_event(lock_event, context);
            }
            // A client that gave up meanwhile does not begin its work any more.
            Input::Message { message: Message::Value { value, version }, .. }
                if self.phase == Phase::Reading =>
            {
                self.base = version;
                context.emit(Node::Client(self.id), EventKind::Read { value, version });
                self.work(self.job.work, context);
                context.reach(self.id, Anchor::Work);
            }
            Input::Message { message: Message::WriteAnswer { accepted }, .. } => {
                context.emit(Node::Client(self.id), EventKind::WriteAnswered { accepted });
                self.has_failed |= !accepted;
                self.release(context);
            }
            Input::Message { .. } => {}
        }
    }

    fn on_lock_event(&mut self, lock_event: Option<LockEvent>, context: &mut Context) {
        let me = Node::Client(self.id);
        match lock_event {
            None => {}
            Some(LockEvent::Acquired { token, value, until }) => {
                let end = self.clock.lease_end(context.now, until);
                let (promise_over, look_at, lost) = (false, None, false);
                self.hold = Some(Hold { token, value, until, promise_over, end, look_at, lost });
                context.emit(me, EventKind::Acquired { token, value, until });
                context.set_timer(self.id, until.max(context.now), Timer::PromiseOver);
                self.schedule_clock_check(context);
                context.reach(self.id, Anchor::Acquired);
                self.phase = Phase::Reading;
                self.read(context);
            }
            Some(LockEvent::Extended { until }) => {
                if let Some(hold) = &mut self.hold {
                    hold.until = until;
                    hold.promise_over = false;
                    hold.end = self.clock.lease_end(context.now, until);
                    context.emit(me, EventKind::Extended { until });
                    context.set_timer(self.id, until.max(context.now), Timer::PromiseOver);
                    self.schedule_clock_check(context);
                }
            }
            Some(LockEvent::Refused { won, answered, retry_in }) => {
                context.emit(me, EventKind::Refused { won, answered, retry_in });
                context.set_timer(self.id, context.now + retry_in, Timer::Ask);
            }
            Some(LockEvent::InDoubt) => {
                context.emit(me, EventKind::InDoubt);
                if self.job.abort_on_lease_loss && self.is_working() {
                    self.give_up(GaveUp::InDoubt, context);
                }
            }
            Some(LockEvent::Lost { assumed }) => {
                if let Some(hold) = self.hold.as_mut().filter(|hold| !hold.lost) {
                    hold.lost = true;
                    context.emit(
                        me,
                        EventKind::LearnedLoss { heeded: self.job.abort_on_lease_loss, assumed },
                    );
                }
                self.stop_if_lease_over(context);
            }
            Some(LockEvent::SessionEnded) if self.restarts_left > 0 => {
                self.give_up(GaveUp::SessionEnded, context);
            }
            Some(LockEvent::SessionEnded) => {
                context.emit(me, EventKind::GaveUp { why: GaveUp::SessionEnded });
                self.phase = Phase::Done;
            }
            Some(LockEvent::Released) if self.restarts_left > 0 && self.has_failed => {
                self.start_over(context);
            }
            Some(LockEvent::Released) => {
                context.emit(me, EventKind::Finished);
                self.phase = Phase::Done;
            }
        }
    }

    /// Begins again after a while, with a session or a lock value of its own.
    fn start_over(&mut self, context: &mut Context) {
        context.emit(Node::Client(self.id), EventKind::StartedOver);
        context.attempts[self.id.index()] = context.attempts[self.id.index()].next();
        let at = context.now + RESTART_DELAY;
        context.set_timer(self.id, at, Timer::Ask);
        *self = Client {
            protocol: LockClient::new(self.id, self.job, context.setup),
            phase: Phase::StartingOver { at },
            hold: None,
            restarts_left: self.restarts_left - 1,
            has_failed: false,
            deferred: std::mem::take(&mut self.deferred),
            ..*self
        };
    }

    fn read(&self, context: &mut Context) {
        let (token, value) = self.hold.map_or((None, None), |hold| (hold.token, hold.value));
        let token = token.filter(|_| context.setup.params().fence_reads);
        context.send(Node::Client(self.id), Node::Storage, Message::Read { token, value });
    }

    fn work(&mut self, left: Duration, context: &mut Context) {
        let ends = context.now + left;
        context.faults.horizon = context.faults.horizon.max(ends + AFTERMATH);
        self.phase = Phase::Working { ends };
        context.set_timer(self.id, ends, Timer::WorkDone);
    }

    fn finish_work(&mut self, context: &mut Context) {
        if self.job.check {
            let good = self.hold.is_some() && !self.considers_lease_over(context.now);
            context.emit(Node::Client(self.id), EventKind::Checked { good });
            if !good {
                self.give_up(GaveUp::LeaseOver, context);
                return;
            }
            context.reach(self.id, Anchor::Checked);
        }
        context.reach(self.id, Anchor::Write);
        self.phase = Phase::AboutToWrite;
        // Faults that begin right now come first, so a pause falls between check and write.
        context.set_timer(self.id, context.now, Timer::SendWrite);
    }

    fn send_write(&mut self, context: &mut Context) {
        self.phase = Phase::Writing;
        if self.job.blocks_on_write {
            self.protocol.stop_renewing();
        }
        let (token, value) = self.hold.map_or((None, None), |hold| (hold.token, hold.value));
        let write = Write { client: self.id, token, value, base: self.base, sent: context.now };
        context.emit(Node::Client(self.id), EventKind::WriteSent { token, base: self.base });
        context.send(Node::Client(self.id), Node::Storage, Message::Write(write));
    }

    /// Notes that the promise is over, if it is, and was not before. That is a fact about the
    /// client and nothing it does, so it does not matter whether the client is awake.
    fn note_end_of_promise(&mut self, context: &mut Context) -> bool {
        let releasing = matches!(self.phase, Phase::Releasing | Phase::Done);
        let ended =
            |hold: &&mut Hold| !releasing && !hold.promise_over && hold.until <= context.now;
        let Some(hold) = self.hold.as_mut().filter(ended) else {
            return false;
        };
        hold.promise_over = true;
        context.emit(Node::Client(self.id), EventKind::PromiseOver);
        true
    }

    /// Whether the client has heard that its lock is lost, or its own clock shows that its lease is
    /// over.
    fn considers_lease_over(&self, now: Time) -> bool {
        self.hold.is_some_and(|hold| hold.lost || self.clock.has_come(hold.end, now))
    }

    /// Stops working if the client is to obey and knows that it may not rely on the lock.
    fn stop_if_lease_over(&mut self, context: &mut Context) {
        if self.job.abort_on_lease_loss && self.is_working() {
            if self.considers_lease_over(context.now) {
                self.give_up(GaveUp::Obeyed, context);
            } else {
                self.schedule_clock_check(context);
            }
        }
    }

    /// Plans when a client that obeys looks at its clock, if that was set. Otherwise the timer for
    /// the end of the promise is enough.
    fn schedule_clock_check(&mut self, context: &mut Context) {
        let (clock, now) = (self.clock, context.now);
        if let Some(hold) =
            self.hold.as_mut().filter(|_| self.job.abort_on_lease_loss && clock.was_set())
        {
            let at = clock.when(hold.end, now);
            hold.look_at = Some(at);
            context.set_timer(self.id, at, Timer::LeaseOver);
        }
    }

    fn is_working(&self) -> bool {
        matches!(self.phase, Phase::Reading | Phase::Working { .. })
    }

    fn give_up(&mut self, why: GaveUp, context: &mut Context) {
        self.has_failed = true;
        context.emit(Node::Client(self.id), EventKind::GaveUp { why });
        self.release(context);
    }

    fn release(&mut self, context: &mut Context) {
        self.phase = Phase::Releasing;
        context.emit(Node::Client(self.id), EventKind::Releasing);
        self.protocol.release(context);
    }
}
