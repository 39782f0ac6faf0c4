//! What faults do to a client.

use super::{Client, Input, Phase};
use crate::clock::{ClientClock, Ppm};
use crate::context::Context;
use crate::event::EventKind;
use crate::fault::{Direction, FaultKind};
use crate::node::Node;
use crate::service::LeaseClock;
use crate::time::Duration;

/// What faults have left behind in a client.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Condition {
    /// How many pauses it is in at the same time.
    pub pauses: u32,
    /// What came in while it was paused.
    pub(super) deferred: Vec<Input>,
    /// How many hangs it is in at the same time.
    pub hangs: u8,
    /// Whether its releases fail.
    pub leaks: bool,
    /// Whether it was told to shut down.
    pub is_stopping: bool,
}

impl Client {
    /// A fault of its process begins, with this length if it has one.
    pub fn begin_fault(&mut self, kind: FaultKind, length: Duration, context: &mut Context) {
        match kind {
            FaultKind::Pause => self.pause(length, context),
            FaultKind::Crash => self.crash(context),
            FaultKind::Hang => self.hang(context),
            FaultKind::Stop => self.stop(context),
            FaultKind::Leak => self.condition.leaks = true,
            // These need the network or the service, so `world/faults.rs` begins and ends them.
            FaultKind::Delay
            | FaultKind::Partition
            | FaultKind::Jump
            | FaultKind::Restart
            | FaultKind::Failover
            | FaultKind::Lose
            | FaultKind::Back
            | FaultKind::Split
            | FaultKind::Outage
            | FaultKind::Refuse
            | FaultKind::Forget
            | FaultKind::Revoke => {}
        }
    }

    /// A fault of its process ends.
    pub fn end_fault(&mut self, kind: FaultKind, context: &mut Context) {
        match kind {
            FaultKind::Pause => self.resume(context),
            FaultKind::Hang => self.end_hang(context),
            FaultKind::Crash
            | FaultKind::Leak
            | FaultKind::Stop
            | FaultKind::Delay
            | FaultKind::Partition
            | FaultKind::Jump
            | FaultKind::Restart
            | FaultKind::Failover
            | FaultKind::Lose
            | FaultKind::Back
            | FaultKind::Split
            | FaultKind::Outage
            | FaultKind::Refuse
            | FaultKind::Forget
            | FaultKind::Revoke => {}
        }
    }

    /// The client stops doing anything.
    fn pause(&mut self, length: Duration, context: &mut Context) {
        if self.is_over() {
            return;
        }
        self.condition.pauses += 1;
        if self.condition.pauses > 1 {
            return;
        }
        context.emit(Node::Client(self.id), EventKind::Paused { length });
        if let Phase::Working { ends } = self.phase {
            self.phase = Phase::Suspended { left: ends.since(context.now) };
        }
    }

    /// A pause is over. What came in meanwhile is handled in the order in which it came.
    fn resume(&mut self, context: &mut Context) {
        if self.is_over() {
            return;
        }
        self.condition.pauses = self.condition.pauses.saturating_sub(1);
        if self.condition.pauses > 0 {
            return;
        }
        context.emit(Node::Client(self.id), EventKind::Woke);
        if let Phase::Suspended { left } = self.phase {
            self.work(left, context);
        }
        for input in std::mem::take(&mut self.condition.deferred) {
            self.take(input, context);
        }
    }

    /// The client dies. What it has sent is on its way and arrives.
    fn crash(&mut self, context: &mut Context) {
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
    fn hang(&mut self, context: &mut Context) {
        self.condition.hangs += 1;
        if let Phase::Working { ends } = self.phase {
            self.work(ends.since(context.now), context);
        }
    }

    /// A hang is over.
    fn end_hang(&mut self, context: &mut Context) {
        self.condition.hangs = self.condition.hangs.saturating_sub(1);
        self.take(Input::HangOver, context);
    }

    pub(super) fn recover(&mut self, context: &mut Context) {
        if let (Phase::Hung { left }, 0) = (self.phase, self.condition.hangs) {
            context.emit(Node::Client(self.id), EventKind::Recovered);
            self.work(left, context);
            self.stop_if_lease_over(context);
        }
    }

    /// Its release has failed. The program does not notice, and the library is never told.
    pub(super) fn leak(&mut self, context: &mut Context) {
        let is_kept = self.protocol.keeps_lock() && !self.condition.is_stopping;
        context.emit(Node::Client(self.id), EventKind::ReleaseFailed { is_kept });
        if is_kept {
            context.faults.note(context.now);
            context.faults.extend_horizon(context.now);
            (self.phase, self.hold) = (Phase::Leaking, None);
            self.protocol.abandon(context);
        } else if self.condition.is_stopping {
            self.exit(context);
        } else {
            self.on_released(context);
        }
    }

    /// It is told to shut down. A frozen client handles that when it wakes up, as with a signal.
    fn stop(&mut self, context: &mut Context) {
        self.take(Input::Stop, context);
    }

    pub(super) fn shut_down(&mut self, context: &mut Context) {
        if std::mem::replace(&mut self.condition.is_stopping, true) {
            return;
        }
        let releases = self.protocol.options().releases_when_cancelled;
        context.emit(Node::Client(self.id), EventKind::Stopped { releases });
        match self.phase {
            _ if !releases => self.exit(context),
            Phase::Leaking => self.exit(context),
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
