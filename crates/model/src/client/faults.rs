//! The effects of faults on a client.

use super::{Client, Input, Phase};
use crate::clock::{ClientClock, Ppm};
use crate::context::Context;
use crate::event::EventKind;
use crate::event_queue::Timer;
use crate::fact::{Effect, MessageFate};
use crate::fault::{ClockDirection, FaultKind};
use crate::message::{Envelope, Request};
use crate::node::{LockValue, Node};
use crate::service::LeaseClock;
use crate::time::{Duration, Time};

/// The fault-related state of a client.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct FaultState {
    /// The number of overlapping pauses in effect.
    pub active_pauses: u32,
    /// Inputs that arrived while the client was paused.
    pub(super) deferred: Vec<Input>,
    /// The time from which the library reports a lost lock again after a pause.
    pub notifies_from: Time,
    /// The number of overlapping hangs in effect.
    pub active_hangs: u8,
    /// Whether the client leaks the lock, because every release that it attempts fails.
    pub leaks_lock: bool,
    /// Whether the client has handled a shutdown request.
    pub is_shutting_down: bool,
    /// Whether a new process is due to replace this one.
    pub awaits_restart: bool,
}

impl Client {
    /// Starts a fault in the client's process, such as a pause or a crash. `duration` is `None` if
    /// the fault is permanent.
    pub fn begin_fault(
        &mut self,
        kind: FaultKind,
        duration: Option<Duration>,
        context: &mut Context,
    ) {
        match kind {
            FaultKind::Pause => self.pause(duration.unwrap_or_default(), context),
            FaultKind::Crash => self.crash(duration, context),
            FaultKind::Hang => self.hang(context),
            FaultKind::Shutdown => self.request_shutdown(duration, context),
            FaultKind::ReleaseFailure => self.fault_state.leaks_lock = true,
            // These faults involve the network or the service, so `world/faults.rs` handles them.
            FaultKind::Delay
            | FaultKind::Partition
            | FaultKind::ClockJump
            | FaultKind::Restart
            | FaultKind::Failover
            | FaultKind::MessageLoss
            | FaultKind::ClockRollback
            | FaultKind::SplitBrain
            | FaultKind::Outage
            | FaultKind::RefusingOutage
            | FaultKind::DroppingOutage
            | FaultKind::StateLossOutage
            | FaultKind::Revoke => {}
        }
    }

    /// Ends a pause or a hang. Has no effect for other kinds of fault.
    pub fn end_fault(&mut self, kind: FaultKind, context: &mut Context) {
        match kind {
            FaultKind::Pause => self.resume(context),
            FaultKind::Hang => self.end_hang(context),
            FaultKind::Crash
            | FaultKind::ReleaseFailure
            | FaultKind::Shutdown
            | FaultKind::Delay
            | FaultKind::Partition
            | FaultKind::ClockJump
            | FaultKind::Restart
            | FaultKind::Failover
            | FaultKind::MessageLoss
            | FaultKind::ClockRollback
            | FaultKind::SplitBrain
            | FaultKind::Outage
            | FaultKind::RefusingOutage
            | FaultKind::DroppingOutage
            | FaultKind::StateLossOutage
            | FaultKind::Revoke => {}
        }
    }

    /// Pauses the client, which suspends its work and defers all inputs.
    fn pause(&mut self, duration: Duration, context: &mut Context) {
        if self.has_exited() {
            return;
        }
        self.fault_state.active_pauses += 1;
        if self.fault_state.active_pauses > 1 {
            return;
        }
        context.emit(Node::Client(self.id), EventKind::Paused { duration });
        if let Phase::Working { ends_at } = self.phase {
            self.phase = Phase::Suspended { remaining: ends_at.since(context.now) };
        }
    }

    /// Keeps an input until the client resumes.
    pub(super) fn defer(&mut self, input: Input, context: &mut Context) {
        let pause = Effect::Pause(self.id);
        match input {
            Input::Timer(Timer::Renew)
                if self.protocol.next_renewal().is_some_and(|at| at <= context.now) =>
            {
                context.fail_request(
                    context.process(self.id),
                    Request::Renew(LockValue::default()),
                    MessageFate::Unsent,
                    pause,
                )
            }
            Input::Message { from, message } => context.fail(
                &Envelope {
                    from,
                    to: Node::Client(self.id),
                    generation: context.process(self.id).generation,
                    message,
                },
                MessageFate::Delayed,
                pause,
            ),
            Input::Timer(_) | Input::HangEnded | Input::Shutdown(_) => {}
        }
        self.fault_state.deferred.push(input);
    }

    /// Ends a pause. If no other pause is active, handles the deferred inputs in arrival order.
    fn resume(&mut self, context: &mut Context) {
        if self.has_exited() {
            return;
        }
        self.fault_state.active_pauses = self.fault_state.active_pauses.saturating_sub(1);
        if self.fault_state.active_pauses > 0 {
            return;
        }
        context.emit(Node::Client(self.id), EventKind::Resumed);
        let delay = self.protocol.options().client_rules.sessions().notification_delay;
        if !delay.is_zero() {
            self.fault_state.notifies_from = context.now + delay;
        }
        if let Phase::Suspended { remaining } = self.phase {
            self.work_for(remaining, context);
        }
        for input in std::mem::take(&mut self.fault_state.deferred) {
            self.dispatch(input, context);
        }
    }

    /// Crashes the client. Messages that are already in flight are still delivered.
    fn crash(&mut self, downtime: Option<Duration>, context: &mut Context) {
        if !self.has_exited() {
            context.emit(Node::Client(self.id), EventKind::Crashed);
            self.cancel_restart(context);
            self.schedule_restart(FaultKind::Crash, downtime, context);
            self.exit(context);
        }
    }

    fn exit(&mut self, context: &mut Context) {
        let was_releasing = matches!(self.phase, Phase::Releasing | Phase::Idle);
        self.phase = Phase::Dead;
        self.protocol.on_process_exit(context);
        if self.protocol.is_released_on_exit() {
            // A connection-based lock does not outlive the process.
            if let Some(lock) = &mut self.held_lock {
                lock.local_deadline = context.now;
                if !was_releasing {
                    self.record_local_lease_expiry(context);
                }
            }
        }
    }

    /// Handles an input that arrives after the process has exited. Its kernel may still be closing
    /// the connection.
    pub(super) fn handle_after_exit(&mut self, input: Input, context: &mut Context) {
        if self.protocol.is_released_on_exit() {
            match input {
                Input::Timer(timer) => self.protocol.on_timer(timer, &self.clock, context),
                Input::Message { from: Node::Server(server), message } => {
                    self.protocol.on_message(server, message, &self.clock, context)
                }
                Input::Message { .. } | Input::HangEnded | Input::Shutdown(_) => None,
            };
        }
    }

    /// Adjusts the clock of the client's host, and returns the new clock. Returns `None` if the
    /// client is unaffected, for example because a monotonic clock ignores a jump.
    pub fn set_clock(
        &mut self,
        direction: ClockDirection,
        by: Duration,
        rate: Option<Ppm>,
        lease_clock: LeaseClock,
        context: &mut Context,
    ) -> Option<ClientClock> {
        // The host of a process that has crashed or shut down keeps its clock for the next process.
        if self.phase == Phase::Done && !self.fault_state.is_shutting_down {
            return None;
        }
        context.emit(Node::Client(self.id), EventKind::ClientClockChanged { direction, by, rate });
        if !lease_clock.follows(rate) {
            return None;
        }

        self.clock.adjust(context.now, direction, by, rate);
        self.schedule_clock_check(context);
        Some(self.clock)
    }

    /// Returns whether the client's clock has ever been adjusted.
    pub fn was_clock_adjusted(&self) -> bool {
        self.clock.was_adjusted()
    }

    /// Hangs the client's work, while its lock library keeps running.
    fn hang(&mut self, context: &mut Context) {
        self.fault_state.active_hangs += 1;
        if let Phase::Working { ends_at } = self.phase {
            self.work_for(ends_at.since(context.now), context);
        }
    }

    /// Ends a hang. A paused client does not continue its work until it resumes.
    fn end_hang(&mut self, context: &mut Context) {
        self.fault_state.active_hangs = self.fault_state.active_hangs.saturating_sub(1);
        self.dispatch(Input::HangEnded, context);
    }

    pub(super) fn recover_from_hang(&mut self, context: &mut Context) {
        if let (Phase::Hung { remaining }, 0) = (self.phase, self.fault_state.active_hangs) {
            context.emit(Node::Client(self.id), EventKind::HangEnded);
            self.work_for(remaining, context);
            self.abort_if_lease_expired(context);
        }
    }

    /// Leaks the lock: the release never reaches the lock library, and the application does not
    /// notice.
    pub(super) fn leak_lock(&mut self, context: &mut Context) {
        let keeps_lock = self.protocol.keeps_lock_alive() && !self.fault_state.is_shutting_down;
        context.emit(Node::Client(self.id), EventKind::ReleaseFailed { keeps_lock });
        if keeps_lock {
            context.faults.record_activity(context.now);
            context.faults.extend_horizon(context.now);
            self.phase = Phase::Leaking;
            self.held_lock = None;
            self.protocol.abandon(context);
        } else if self.fault_state.is_shutting_down {
            self.exit(context);
        } else {
            self.on_released(context);
        }
    }

    /// Requests a shutdown. As with a signal, a paused client handles it when it resumes.
    fn request_shutdown(&mut self, downtime: Option<Duration>, context: &mut Context) {
        self.dispatch(Input::Shutdown(downtime), context);
    }

    /// Shuts down, but not between the application's last check for cancellation and its write.
    pub(super) fn on_shutdown_signal(&mut self, downtime: Option<Duration>, context: &mut Context) {
        let options = self.protocol.options();
        if self.pending_write().is_some() && !options.client_rules.keys().is_interrupted_by_shutdown
        {
            context.set_timer(
                self.id,
                context.now + options.max_latency,
                Timer::Shutdown(downtime),
            );
        } else {
            self.shut_down(downtime, context);
        }
    }

    pub(super) fn shut_down(&mut self, downtime: Option<Duration>, context: &mut Context) {
        if std::mem::replace(&mut self.fault_state.is_shutting_down, true) {
            return;
        }
        let releases = self.protocol.releases_at_shutdown();
        context.emit(Node::Client(self.id), EventKind::ShutDown { releases });
        self.schedule_restart(FaultKind::Shutdown, downtime, context);
        match self.phase {
            _ if !releases => self.exit(context),
            Phase::Leaking => self.exit(context),
            Phase::Idle | Phase::AwaitingRetry { .. } => self.on_released(context),
            Phase::Releasing | Phase::Draining | Phase::Done | Phase::Dead => {}
            Phase::Writing => self.phase = Phase::Draining,
            Phase::Waiting
            | Phase::Reading
            | Phase::Working { .. }
            | Phase::Suspended { .. }
            | Phase::Hung { .. }
            | Phase::AboutTo(_)
            | Phase::AwaitingMinHold => self.release(context),
        }
    }
}
