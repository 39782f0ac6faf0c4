//! What faults do to a client.

use super::{Client, Input, Phase};
use crate::sim::clock::{ClientClock, Ppm};
use crate::sim::context::Context;
use crate::sim::event::EventKind;
use crate::sim::fault::Direction;
use crate::sim::node::Node;
use crate::sim::service::LeaseClock;
use crate::sim::time::Duration;

impl Client {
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
            context.emit(Node::Client(self.id), EventKind::Crashed);
            self.exit(context);
        }
    }

    fn exit(&mut self, context: &mut Context) {
        let was_releasing = matches!(self.phase, Phase::Releasing | Phase::Idle);
        self.phase = Phase::Dead;
        self.protocol.exit(context);
        if self.protocol.ends_with_process() {
            // No lease outlives the process.
            if let Some(hold) = &mut self.hold {
                hold.until = context.now;
                if !was_releasing {
                    self.note_end_of_promise(context);
                }
            }
        }
    }

    /// The kernel of a dead process goes on closing its connection.
    pub(super) fn after_exit(&mut self, input: Input, context: &mut Context) {
        if self.protocol.ends_with_process() {
            match input {
                Input::Timer(timer) => self.protocol.on_timer(timer, context),
                Input::Message { from: Node::Server(server), message } => {
                    self.protocol.on_message(server, message, &self.clock, context)
                }
                Input::Message { .. } | Input::HangOver | Input::Stop => None,
            };
        }
    }

    /// The clock of its machine is set. A monotonic clock changes only if that is done little by
    /// little. Returns the clock if it has changed.
    pub fn set_clock(
        &mut self,
        to: Direction,
        by: Duration,
        rate: Option<Ppm>,
        own: LeaseClock,
        context: &mut Context,
    ) -> Option<ClientClock> {
        if self.is_over() {
            return None;
        }
        let notices = rate.is_some() || own == LeaseClock::Wall;
        context.emit(Node::Client(self.id), EventKind::ClockSet { to, by, rate });
        if notices {
            self.clock.set(context.now, to, by, rate);
            self.schedule_clock_check(context);
        }
        notices.then_some(self.clock)
    }

    /// Whether its clock was ever set.
    pub fn has_set_clock(&self) -> bool {
        self.clock.was_set()
    }

    /// Its work stands still from now on.
    pub fn hang(&mut self, context: &mut Context) {
        self.hangs += 1;
        if let Phase::Working { ends } = self.phase {
            self.work(ends.since(context.now), context);
        }
    }

    /// A hang is over.
    pub fn end_hang(&mut self, context: &mut Context) {
        self.hangs = self.hangs.saturating_sub(1);
        self.take(Input::HangOver, context);
    }

    pub(super) fn recover(&mut self, context: &mut Context) {
        if let (Phase::Hung { left }, 0) = (self.phase, self.hangs) {
            context.emit(Node::Client(self.id), EventKind::Recovered);
            self.work(left, context);
            self.stop_if_lease_over(context);
        }
    }

    /// It is told to shut down. A frozen client handles that when it wakes up, as with a signal.
    pub fn stop(&mut self, context: &mut Context) {
        self.take(Input::Stop, context);
    }

    pub(super) fn shut_down(&mut self, context: &mut Context) {
        if std::mem::replace(&mut self.is_stopping, true) {
            return;
        }
        let releases = self.protocol.options().releases_when_cancelled;
        context.emit(Node::Client(self.id), EventKind::Stopped { releases });
        match self.phase {
            _ if !releases => self.exit(context),
            Phase::Idle | Phase::StartingOver { .. } => self.on_released(context),
            Phase::Releasing | Phase::Draining | Phase::Done | Phase::Dead => {}
            Phase::Writing => self.phase = Phase::Draining,
            Phase::Waiting
            | Phase::Reading
            | Phase::Working { .. }
            | Phase::Suspended { .. }
            | Phase::Hung { .. }
            | Phase::AboutToWrite
            | Phase::Lingering => self.release(context),
        }
    }
}
