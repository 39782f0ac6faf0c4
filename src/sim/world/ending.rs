//! When a run is over, and why. A deadlock follows from the state, never from a limit.

use super::World;
use crate::sim::choice::Workload;
use crate::sim::client::{Client, Occupation};
use crate::sim::node::{ClientId, ServerId};
use crate::sim::outcome::{Ending, RunEnd};
use crate::sim::service::Protocol;
use crate::sim::time::Duration;
use Occupation::{Hung, Idle, Over, Releasing, Waiting, Working};

/// How many steps a run takes at the most. This bounds its time and its memory.
const MOST_STEPS: u32 = 400_000;

/// Covers the bonus after an election, and a client's wait for an answer.
const SLACK: Duration = Duration::from_secs(2);

impl World {
    /// How the run ends, if it ends now.
    pub fn end(&self) -> RunEnd {
        let (ending, params) = (self.ending(), self.setup.params());
        RunEnd {
            at: self.now,
            ending,
            workload: params.workload,
            open_period: self.open_period(ending),
            waiting: self.those(&[Waiting]).filter(|_| ending == Ending::Deadlock).collect(),
            guarantee: params.guarantee(),
            unfinished: self.those(&[Working, Hung, Releasing]).collect(),
        }
    }

    /// This is asked before every step, so the cheap tests come first.
    pub(super) fn is_over(&self) -> bool {
        let is_quiet = self.network.is_quiet() && !self.storage.is_waiting();
        let is_done = || is_quiet && self.clients.iter().all(Client::is_over);
        self.steps >= MOST_STEPS
            || match self.setup.params().workload {
                Workload::Update => is_done() || self.is_at_standstill(),
                Workload::Leader => {
                    is_done() || self.is_at_standstill() || self.has_established_leader()
                }
                Workload::Cron => {
                    self.schedule.is_overfull()
                        || is_quiet
                            && self.is_schedule_done()
                            && self.all_are(&[Idle, Hung, Releasing, Over])
                            && self.those(&[Releasing]).all(|id| self.is_locked_out(id))
                }
            }
    }

    fn ending(&self) -> Ending {
        let is_calm = !self.has_pending_fault();
        let is_deadlock = || {
            let mut candidates = self.those(&[Idle, Waiting, Releasing]);
            self.all_are(&[Over])
                || is_calm
                    && !self.has(Working)
                    && (self.is_lock_stranded()
                        || candidates.all(|id| self.is_locked_out(id))
                        || self.has(Waiting) && self.event_queue.next_at().is_none())
        };
        match self.setup.params().workload {
            Workload::Update
                if self.all_are(&[Over]) || is_calm && self.all_are(&[Hung, Releasing, Over]) =>
            {
                Ending::Complete
            }
            Workload::Leader if self.has_established_leader() => Ending::Complete,
            Workload::Update | Workload::Leader | Workload::Cron if is_deadlock() => {
                Ending::Deadlock
            }
            Workload::Cron
                if self.is_schedule_done() && !self.has(Working) && !self.has(Waiting) =>
            {
                Ending::Complete
            }
            Workload::Update | Workload::Leader | Workload::Cron => Ending::CutShort,
        }
    }

    pub(super) fn those(&self, occupations: &[Occupation]) -> impl Iterator<Item = ClientId> {
        self.setup
            .clients()
            .filter(|id| occupations.contains(&self.clients[id.index()].occupation()))
    }

    pub(super) fn all_are(&self, occupations: &[Occupation]) -> bool {
        self.clients.iter().all(|client| occupations.contains(&client.occupation()))
    }

    fn has(&self, occupation: Occupation) -> bool {
        self.clients.iter().any(|client| client.occupation() == occupation)
    }

    /// Whether every lease from the time of the last fault has ended or was renewed since.
    pub(super) fn has_outlasted_faults(&self) -> bool {
        let params = self.setup.params();
        let messages = (params.latency + params.jitter) * 4;
        let wait = params.finite_lease() + params.profile().handover + messages + SLACK;
        self.faults.last.is_none_or(|last| self.now >= last + wait)
    }

    /// Whether only renewals for hung work and futile tries are left.
    fn is_at_standstill(&self) -> bool {
        (self.setup.params().lease.finite().is_none() || self.has(Hung))
            && self.all_are(&[Waiting, Hung, Over])
            && self.now > self.setup.last_start() + SLACK
            && !self.has_pending_fault()
            && (self.is_lock_stranded() || !self.has(Waiting) && self.network.is_quiet())
    }

    /// Whether the lock stays for ever with a client that does not work, unless a fault comes.
    fn is_lock_stranded(&self) -> bool {
        let Some(id) = self.service.holder().filter(|_| self.has_outlasted_faults()) else {
            return false;
        };
        let (holder, is_endless) =
            (&self.clients[id.index()], self.setup.params().lease.finite().is_none());
        match holder.occupation() {
            Hung => is_endless || holder.keeps_renewing(self.now),
            Over => is_endless,
            // It does not know of its key, unless the news is still on its way.
            Idle | Waiting => is_endless && self.network.is_quiet() && !holder.awaits_answer(),
            Releasing => is_endless && self.is_locked_out(id),
            Working => false,
        }
    }

    /// Whether a client cannot get even a free lock: it reaches too few servers, or each key is
    /// over before it hears of it.
    fn is_locked_out(&self, id: ClientId) -> bool {
        let params = self.setup.params();
        let is_too_slow = match params.profile().protocol {
            Protocol::Keys(rules) => {
                params.latency * 2 + rules.drift_allowance >= self.setup.granted_lease()
            }
            Protocol::Sessions(_) => false,
        };
        let reaches =
            |server: &ServerId| self.service.is_up(*server) && !self.network.is_cut(id, *server);
        is_too_slow
            || ServerId::first(self.setup.servers()).filter(reaches).count()
                < self.setup.majority().into()
    }

    /// Whether the holder of the lock leads alone, and no fault is left to change that.
    fn has_established_leader(&self) -> bool {
        self.service.holder().is_some_and(|holder| {
            self.clients[holder.index()]
                .is_established(self.faults.last.unwrap_or_default(), &self.setup)
        }) && self.those(&[Working]).count() == 1
            && !self.has_pending_fault()
    }
}
