//! When a run is over, and why. A deadlock follows from the state, never from a limit.

use ClientStatus::{Exited, Hung, Idle, Releasing, Waiting, Working};

use super::World;
use crate::event_queue::{ScheduledEvent, Timer};
use crate::message::{Envelope, Message};
use crate::node::{ClientId, Period, ServerId};
use crate::outcome::{RunEnd, RunEndReason};
use crate::protocol::Protocol;
use crate::time::{Duration, Time};
use crate::workload::{ClientStatus, RunStatus};

/// How many steps a run takes at the most. This bounds its time and its memory.
const MAX_STEPS: u32 = 400_000;

/// Covers the bonus after an election, and a client's wait for an answer.
const SETTLE_MARGIN: Duration = Duration::from_secs(2);

impl World {
    /// How the run ends, if it ends now.
    pub fn run_end(&self) -> RunEnd {
        let ending = self.progress.ending(self);
        let last = self.progress.schedule().and_then(|schedule| schedule.period);
        RunEnd {
            at: self.now,
            ending,
            repeats: self.setup().workload.kind().repeats(),
            first_undecided_period: self.oldest_open_period().or(last.map(Period::next)),
            waiting: self
                .clients_in(&[Waiting])
                .filter(|_| ending == RunEndReason::Deadlock)
                .collect(),
            guarantee: self.setup().guarantee(),
            unfinished: self.clients_in(&[Working, Hung, Releasing]).collect(),
        }
    }

    pub(super) fn is_finished(&self) -> bool {
        self.steps >= MAX_STEPS || self.progress.is_finished(self)
    }

    pub(super) fn clients_in(
        &self,
        occupations: &[ClientStatus],
    ) -> impl Iterator<Item = ClientId> {
        self.setup()
            .client_ids()
            .filter(|id| occupations.contains(&self.clients[id.index()].status()))
    }

    /// Whether every lease from the time of the last fault has ended or was renewed since.
    fn has_settled_after_faults(&self) -> bool {
        self.faults.last_activity.is_none_or(|last| {
            let setup = self.setup();
            self.now
                >= last
                    + self.profile().finite_lease()
                    + setup.handover_delay()
                    + setup.max_latency() * 4
                    + SETTLE_MARGIN
        })
    }

    /// Whether no client with one of these occupations could get even a free lock.
    fn all_locked_out(&self, occupations: &[ClientStatus]) -> bool {
        self.clients_in(occupations).all(|id| self.is_locked_out(id))
    }

    /// Whether the lock stays for ever with a client that does not work, unless a fault comes.
    fn is_lock_stuck(&self) -> bool {
        let Some(id) = self.service.holder().filter(|_| self.has_settled_after_faults()) else {
            return false;
        };
        if !self.profile().has_lease() {
            return self.setup().client_ids().all(|id| {
                let client = &self.clients[id.index()];
                match client.status() {
                    Hung => true,
                    Working => false,
                    _ if self.is_locked_out(id) => true,
                    Exited => !client.awaits_reply(),
                    Waiting => self.service.is_queued(id),
                    // Its next try may run on the connection that has the lock.
                    Idle => !self.profile().is_pooled(),
                    Releasing => false,
                }
            });
        }
        let (holder, is_endless) = (&self.clients[id.index()], !self.profile().expires());
        match holder.status() {
            Hung => is_endless || holder.keeps_renewing(self.now),
            Exited => is_endless,
            // It does not know of its key, unless the news is still on its way.
            Idle | Waiting => is_endless && self.network.is_idle() && !holder.awaits_reply(),
            Releasing => is_endless && self.is_locked_out(id),
            Working => false,
        }
    }

    /// Whether a client cannot get even a free lock: it reaches too few servers, or each key is
    /// over before it hears of it.
    fn is_locked_out(&self, id: ClientId) -> bool {
        let profile = self.profile();
        let is_too_slow = matches!(profile.protocol, Protocol::Keys(_))
            && self.setup().latency * 2 + profile.drift_allowance() >= profile.granted_lease;
        let reaches = |server: &ServerId| {
            self.service.is_up(*server) && !self.network.is_partitioned(id, *server)
        };
        is_too_slow
            || ServerId::first(profile.servers).filter(reaches).count() < profile.majority().into()
    }
}

/// These are asked before every step, so the cheap tests come first.
impl RunStatus for World {
    fn all_clients_in(&self, occupations: &[ClientStatus]) -> bool {
        self.clients.iter().all(|client| occupations.contains(&client.status()))
    }

    fn count_clients(&self, occupation: ClientStatus) -> usize {
        self.clients.iter().filter(|client| client.status() == occupation).count()
    }

    fn is_quiescent(&self) -> bool {
        self.network.is_idle() && !self.storage.has_pending_writes()
    }

    fn last_fault_time(&self) -> Option<Time> {
        self.faults.last_activity
    }

    fn has_pending_fault(&self) -> bool {
        self.faults.last_activity > Some(self.now)
            || self.service.holder_keepalive_deadline().is_some()
            || self.event_queue.iter().any(|(at, what)| match what {
                ScheduledEvent::FaultBegins(_) | ScheduledEvent::FaultEnds(..) => true,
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
            jobs[id.index()] = client.period().filter(|_| match client.status() {
                Waiting | Working => true,
                Releasing => !self.is_locked_out(id),
                Hung => self.has_pending_fault(),
                Idle | Exited => false,
            });
        }
        jobs
    }

    fn pending_timers(&self) -> usize {
        let is_timer = |what: &ScheduledEvent| {
            matches!(what, ScheduledEvent::ClientTimer(_, Timer::JobDue(_)))
        };
        self.event_queue.iter().filter(|(_, what)| is_timer(what)).count()
    }

    fn oldest_open_period(&self) -> Option<Period> {
        let pending = self.event_queue.iter().filter_map(|(_, what)| match *what {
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
        self.profile().is_pooled() || self.service.has_split_brain()
    }

    fn is_lock_pooled(&self) -> bool {
        self.profile().is_pooled()
    }

    fn scan_phase(&self) -> Duration {
        let cycle = self.profile().scan_period;
        match cycle.is_zero() || !self.config.can_expire_without_fault {
            true => Duration::ZERO,
            false => Duration::from_micros(self.now.as_micros() % cycle.as_micros()),
        }
    }

    fn has_stable_leader(&self) -> bool {
        let last_fault = self.faults.last_activity.unwrap_or_default();
        let is_established = |id: ClientId| self.clients[id.index()].is_stable_leader(last_fault);
        !self.config.can_expire_without_fault
            && self.service.holder().is_some_and(|id| self.clients[id.index()].is_between_updates() && is_established(id))
            && self.clients_in(&[Working]).all(is_established)
            // Each of two primaries ends the leases that were renewed only at the other one.
            && (!self.service.has_split_brain() || self.has_settled_after_faults())
    }

    fn is_stuck(&self) -> bool {
        (!self.profile().expires() || self.count_clients(Hung) > 0)
            && self.all_clients_in(&[Waiting, Hung, Exited])
            && self.now > self.setup().last_start() + SETTLE_MARGIN
            && !self.has_pending_fault()
            && (self.is_lock_stuck() || self.count_clients(Waiting) == 0 && self.network.is_idle())
    }

    fn is_deadlocked(&self) -> bool {
        self.all_clients_in(&[Exited])
            || !self.has_pending_fault()
                && self.count_clients(Working) == 0
                && (self.is_lock_stuck()
                    || self.all_locked_out(&[Idle, Waiting, Releasing])
                    || self.count_clients(Waiting) > 0 && self.event_queue.next_time().is_none())
    }
}
