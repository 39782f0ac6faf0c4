//! Decides when and why a run ends. A run is reported as deadlocked only if its state shows a
//! deadlock, never because it reached a step or time limit.

mod lock;

use ClientStatus::{Exited, Hung, Idle, Releasing, Restarting, Waiting, Working};

use super::World;
use crate::event_queue::{ScheduledEvent, Timer};
use crate::message::{Envelope, Message};
use crate::node::{ClientId, Period, ProcessId, ServerId};
use crate::outcome::{RunEnd, RunEndReason};
use crate::protocol::{Protocol, RenewMode};
use crate::setup::AbortPolicy;
use crate::time::{Duration, Time};
use crate::workload::{ClientStatus, RunStatus};

/// The maximum number of steps in a run, which bounds its time and memory use.
const MAX_STEPS: u32 = 400_000;

/// Extra time for a run to settle. It allows for a session being extended after a leader election,
/// and for a client's reply timeout.
const SETTLE_MARGIN: Duration = Duration::from_secs(2);

/// How long a lock that never expires is observed after a fault, so that a trace shows the wait.
const DEADLOCK_OBSERVATION: Duration = Duration::from_secs(5);

/// The reason that a [`World`] takes no further step.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum StopReason {
    /// Nothing new can happen.
    Finished,
    /// The clients are still active, although several leases and at least five minutes have passed
    /// since the last fault and the last work.
    Horizon,
    /// The run has used up its steps or its job periods. This says nothing about the lock.
    StepLimit,
    /// The run never began, because [`Setup::validate`](crate::Setup::validate) fails.
    InvalidSetup,
}

impl World {
    /// Returns the state to report if the run ends now.
    pub fn run_end(&self) -> RunEnd {
        let ending = if self.config.is_invalid || self.awaits_gap_between_renewals() {
            RunEndReason::Truncated
        } else {
            self.progress.ending(self)
        };
        let waiting = if ending == RunEndReason::Deadlock {
            self.clients_in(&[Waiting]).collect()
        } else {
            Vec::new()
        };
        let last_period = self.progress.schedule().and_then(|schedule| schedule.period);

        RunEnd {
            at: self.now,
            ending,
            repeats: self.setup().workload.kind().repeats(),
            first_undecided_period: self.oldest_open_period().or(last_period.map(Period::next)),
            waiting,
            guarantee: self.setup().guarantee(),
            unfinished: self.clients_in(&[Working, Hung, Releasing]).collect(),
        }
    }

    pub(super) fn is_finished(&self) -> bool {
        self.steps >= MAX_STEPS || self.config.is_invalid || self.progress.is_finished(self)
    }

    pub(crate) fn is_cut_short(&self) -> bool {
        self.steps >= MAX_STEPS
            || self.config.is_invalid
            || self.progress.schedule().is_some_and(|schedule| schedule.is_truncated())
    }

    /// Returns the status of a client. One whose write is blocked by a partition waits for the lock
    /// service, just like one that releases, because that write commits the lock's transaction.
    pub(crate) fn status(&self, id: ClientId) -> ClientStatus {
        let status = self.clients[id.index()].status();
        let awaits_commit = status == Working
            && self.storage.has_pending_write_of(id)
            && self.network.blocks_write(id, self.setup().check);
        if awaits_commit { Releasing } else { status }
    }

    /// Returns the status of a process. One that a restart has replaced has exited.
    fn process_status(&self, process: ProcessId) -> ClientStatus {
        if process == self.process(process.client) { self.status(process.client) } else { Exited }
    }

    pub(super) fn clients_in(&self, statuses: &[ClientStatus]) -> impl Iterator<Item = ClientId> {
        self.setup().client_ids().filter(|id| statuses.contains(&self.status(*id)))
    }

    /// Returns whether every lease that was active at the last fault has since expired or been
    /// renewed.
    fn has_settled_after_faults(&self) -> bool {
        let Some(last_fault) = self.faults.last_activity else {
            return true;
        };
        let setup = self.setup();
        let settled_at = last_fault
            + self.profile().lease().unwrap_or(DEADLOCK_OBSERVATION)
            + setup.handover_delay()
            + setup.max_latency() * 4
            + SETTLE_MARGIN;
        self.now >= settled_at
    }

    /// Returns whether the holder is a stable leader that is between two updates, and that no
    /// rival's clock can depose.
    fn is_stable_holder(&self, holder: ClientId) -> bool {
        self.clients[holder.index()].is_between_updates()
            && self.is_stable_since_last_fault(holder)
            && !self.lapses_by_rival_clock(holder)
    }

    /// Returns whether a leader has kept its lock and written since the last fault.
    fn is_stable_since_last_fault(&self, id: ClientId) -> bool {
        let last_fault = self.faults.last_activity.unwrap_or_default();
        self.clients[id.index()].is_stable_leader(last_fault)
    }

    /// Returns whether a former leader will never stop working, and has had the time to write again.
    fn is_stale_forever(&self, id: ClientId) -> bool {
        let setup = self.setup();
        let is_unaware =
            setup.has_unaware_leaders() && !self.clients[id.index()].keeps_renewing(self.now);
        (is_unaware || self.awaits_renewal_forever(id))
            && self.faults.last_activity.is_some_and(|last| {
                self.now >= last + setup.granted_lease() + setup.max_work_duration() * 2
            })
    }

    /// Returns whether a leader stops only when a renewal fails, while its last one will never end.
    fn awaits_renewal_forever(&self, id: ClientId) -> bool {
        let setup = self.setup();
        self.waits_forever(id)
            && setup.checks_expiry_at_renewal()
            && setup.renewal_deadline().is_none()
            && setup.abort_policy(id) < AbortPolicy::OnLocalExpiry
            && !setup.clients[id].checks_lease
    }

    /// Returns whether a client waits without a timeout for a reply that will never come.
    fn waits_forever(&self, id: ClientId) -> bool {
        let options = &self.config.options;
        if options.request_timeout != Duration::FOREVER {
            return false;
        }
        let reaches =
            |server| self.service.is_up(server) && !self.network.is_partitioned(id, server);
        self.clients[id.index()].has_open_request()
            && !ServerId::first(self.profile().servers).all(reaches)
            && self.network.is_idle()
            && !self.has_pending_fault()
    }

    /// Returns whether a write is on its way to storage. Its client may already have exited.
    fn has_write_in_flight(&self) -> bool {
        self.event_queue.iter().any(|(_, event)| {
            matches!(
                event,
                ScheduledEvent::MessageArrives(Envelope { message: Message::Write(_), .. })
            )
        })
    }

    /// Returns whether a client that has begun a job is still running it and may finish it.
    fn may_finish_job(&self, id: ClientId) -> bool {
        match self.status(id) {
            Working => true,
            Waiting => !self.waits_forever(id) && !self.are_jobs_blocked_forever(),
            Releasing => !self.is_locked_out(id),
            Hung => self.has_pending_fault(),
            Idle | Restarting | Exited => false,
        }
    }

    /// Returns whether jobs wait without a limit for a lock that is never released.
    fn are_jobs_blocked_forever(&self) -> bool {
        self.setup().jobs_wait_forever() && !self.has_pending_fault() && self.is_lock_stuck()
    }

    /// Returns whether a job resumes only if a timer happens to fire before a hung holder recreates
    /// its key. Repeating job periods do not show whether one ever does.
    fn awaits_gap_between_renewals(&self) -> bool {
        let renewal_recreates_key = matches!(
            self.profile().protocol,
            Protocol::Keys(rules) if rules.renew_mode == RenewMode::Naive
        );
        renewal_recreates_key
            && self.progress.schedule().is_some()
            && self.has_lapsing_key()
            && self.clients_in(&[Hung]).any(|id| self.clients[id.index()].sends_renewals())
            && !self.is_deadlocked()
    }

    /// Returns whether every client that still needs the lock service is locked out, so that even
    /// a free lock would not help.
    fn are_all_contenders_locked_out(&self) -> bool {
        self.clients_in(&[Idle, Waiting, Releasing]).all(|id| self.is_locked_out(id))
    }

    /// Returns whether a client waits for the lock although no event is left that could end its
    /// wait.
    fn has_stranded_waiter(&self) -> bool {
        self.count_clients(Waiting) > 0 && self.event_queue.next_time().is_none()
    }

    /// Returns whether no client waits for the lock and no message is in flight.
    fn has_no_waiter_or_message(&self) -> bool {
        self.count_clients(Waiting) == 0 && self.network.is_idle()
    }
}

/// These queries run before every step, so each evaluates its cheapest conditions first.
impl RunStatus for World {
    fn all_clients_in(&self, statuses: &[ClientStatus]) -> bool {
        self.setup().client_ids().all(|id| statuses.contains(&self.status(id)))
    }

    fn count_clients(&self, status: ClientStatus) -> usize {
        self.clients_in(&[status]).count()
    }

    fn is_quiescent(&self) -> bool {
        self.network.is_idle() && !self.storage.has_pending_writes()
    }

    fn last_fault_time(&self) -> Option<Time> {
        self.faults.last_activity
    }

    fn has_pending_fault(&self) -> bool {
        self.faults.last_activity > Some(self.now)
            || self.service.holder_silence_deadline().is_some()
            || self.event_queue.iter().any(|(at, event)| match event {
                ScheduledEvent::FaultBegins(_)
                | ScheduledEvent::FaultEnds(..)
                | ScheduledEvent::MinDurationEnds
                | ScheduledEvent::Reconnects(_) => true,
                ScheduledEvent::MessageArrives(envelope) => {
                    self.is_delayed_write(&envelope.message, at)
                }
                ScheduledEvent::LeaseCheck(..)
                | ScheduledEvent::LockDelayCheck
                | ScheduledEvent::PeriodBegins(_)
                | ScheduledEvent::ClientTimer(..) => false,
            })
    }

    fn running_jobs(&self) -> [Option<Period>; ClientId::MAX] {
        let mut jobs = [None; ClientId::MAX];
        for (id, client) in self.setup().client_ids().zip(&self.clients) {
            if let Some(period) = client.period()
                && self.may_finish_job(id)
            {
                jobs[id.index()] = Some(period);
            }
        }
        jobs
    }

    fn fixed_rate_ages(&self) -> [Option<Duration>; ClientId::MAX] {
        let jobs = self.running_jobs();
        std::array::from_fn(|index| {
            let start = jobs[index].and(self.clients.get(index)?.fixed_rate_start())?;
            Some(self.now.since(start))
        })
    }

    fn jobs_await_release(&self) -> bool {
        self.setup().jobs_wait()
            && self.service.holder().is_none_or(|holder| self.process_status(holder) != Exited)
    }

    fn pending_timers(&self) -> usize {
        let is_timer = |event: &ScheduledEvent| {
            matches!(event, ScheduledEvent::ClientTimer(_, Timer::JobDue(_)))
        };
        self.event_queue.iter().filter(|(_, event)| is_timer(event)).count()
    }

    fn oldest_open_period(&self) -> Option<Period> {
        let pending = self.event_queue.iter().filter_map(|(_, event)| match *event {
            ScheduledEvent::ClientTimer(_, Timer::JobDue(period)) => Some(period),
            ScheduledEvent::MessageArrives(Envelope { message: Message::Write(write), .. }) => {
                write.period
            }
            _ => None,
        });
        pending.chain(self.running_jobs().into_iter().flatten()).min()
    }

    fn is_lock_free(&self) -> bool {
        self.service.is_free()
    }

    fn is_lock_shared(&self) -> bool {
        self.profile().is_pooled()
            || self.service.has_split_brain()
            || self.setup().has_unaware_leaders()
    }

    fn is_lock_ageless(&self) -> bool {
        self.profile().is_pooled()
            // Jobs go on at an old primary, and would otherwise never repeat their state.
            || self.is_lock_bypassed_forever()
            // A run that has not settled must not end, because it may yet count as deadlocked.
            || (self.has_settled_after_faults() && self.is_permanent_key_of_idle_holder())
    }

    fn scan_phase(&self) -> Duration {
        // A hung holder never reaches the end of its tenure, where it may stop renewing.
        let can_expire = match self.current_holder() {
            Some(id) if self.status(id) == Hung && self.is_lock_stuck() => {
                self.setup().can_expire_between_renewals(id)
            }
            _ => self.config.can_expire_without_fault,
        };
        if !can_expire {
            return Duration::ZERO;
        }

        let scan_period = self.profile().scan_period;
        let phase = self.now.as_micros().checked_rem(scan_period.as_micros());
        Duration::from_micros(phase.unwrap_or_default())
    }

    fn is_split_brain_settling(&self) -> bool {
        self.service.has_split_brain() && !self.has_settled_after_faults()
    }

    fn has_stable_leader(&self) -> bool {
        let is_settled = |id| self.is_stable_since_last_fault(id) || self.is_stale_forever(id);
        !self.config.can_expire_without_fault
            && self.current_holder().is_some_and(|holder| self.is_stable_holder(holder))
            && self.clients_in(&[Working]).all(is_settled)
            && !self.is_split_brain_settling()
    }

    fn is_stuck(&self) -> bool {
        // A lease expires unless a hung client renews it.
        if self.profile().expires() && self.count_clients(Hung) == 0 {
            return false;
        }
        if !self.all_clients_in(&[Waiting, Hung, Exited]) {
            return false;
        }
        let is_starting_up = self.now <= self.setup().last_start() + SETTLE_MARGIN;
        if is_starting_up || self.has_pending_fault() {
            return false;
        }

        let is_at_standstill = self.is_lock_stuck() || self.has_no_waiter_or_message();
        is_at_standstill && !self.has_write_in_flight()
    }

    fn is_deadlocked(&self) -> bool {
        if self.all_clients_in(&[Exited]) {
            return true;
        }
        if self.has_pending_fault() || self.count_clients(Working) > 0 {
            return false;
        }

        self.is_lock_stuck() || self.are_all_contenders_locked_out() || self.has_stranded_waiter()
    }
}
