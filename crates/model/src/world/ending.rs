//! When a run is over, and why. A deadlock follows from the state, never from a limit.

use Occupation::{Hung, Idle, Over, Releasing, Waiting, Working};

use super::World;
use crate::event_queue::{Scheduled, Timer};
use crate::message::{Envelope, Message};
use crate::node::{ClientId, Period, ServerId};
use crate::outcome::{Ending, RunEnd};
use crate::protocol::Protocol;
use crate::time::{Duration, Time};
use crate::workload::{Occupation, Situation};

/// How many steps a run takes at the most. This bounds its time and its memory.
const MOST_STEPS: u32 = 400_000;

/// Covers the bonus after an election, and a client's wait for an answer.
const SLACK: Duration = Duration::from_secs(2);

impl World {
    /// How the run ends, if it ends now.
    pub fn end(&self) -> RunEnd {
        let ending = self.progress.ending(self);
        let last = self.progress.schedule().and_then(|schedule| schedule.period);
        RunEnd {
            at: self.now,
            ending,
            repeats: self.setup().workload.kind().repeats(),
            open_period: self.open_period().or(last.map(Period::next)),
            waiting: self.those(&[Waiting]).filter(|_| ending == Ending::Deadlock).collect(),
            guarantee: self.setup().guarantee(),
            unfinished: self.those(&[Working, Hung, Releasing]).collect(),
        }
    }

    pub(super) fn is_over(&self) -> bool {
        self.steps >= MOST_STEPS || self.progress.is_over(self)
    }

    pub(super) fn those(&self, occupations: &[Occupation]) -> impl Iterator<Item = ClientId> {
        self.setup()
            .client_ids()
            .filter(|id| occupations.contains(&self.clients[id.index()].occupation()))
    }

    /// Whether every lease from the time of the last fault has ended or was renewed since.
    fn has_outlasted_faults(&self) -> bool {
        self.faults.last.is_none_or(|last| {
            let setup = self.setup();
            self.now
                >= last
                    + self.profile().finite_lease()
                    + setup.handover()
                    + setup.longest_trip() * 4
                    + SLACK
        })
    }

    /// Whether no client with one of these occupations could get even a free lock.
    fn are_locked_out(&self, occupations: &[Occupation]) -> bool {
        self.those(occupations).all(|id| self.is_locked_out(id))
    }

    /// Whether the lock stays for ever with a client that does not work, unless a fault comes.
    fn is_lock_stranded(&self) -> bool {
        let Some(id) = self.service.holder().filter(|_| self.has_outlasted_faults()) else {
            return false;
        };
        if !self.profile().has_lease() {
            return self.setup().client_ids().all(|id| {
                let client = &self.clients[id.index()];
                match client.occupation() {
                    Hung => true,
                    Working => false,
                    _ if self.is_locked_out(id) => true,
                    Over => !client.awaits_answer(),
                    Waiting => self.service.is_queued(id),
                    // Its next try may run on the connection that has the lock.
                    Idle => !self.profile().is_pooled(),
                    Releasing => false,
                }
            });
        }
        let (holder, is_endless) = (&self.clients[id.index()], !self.profile().expires());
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
        let profile = self.profile();
        let is_too_slow = matches!(profile.protocol, Protocol::Keys(_))
            && self.setup().latency * 2 + profile.drift_allowance() >= profile.granted_lease;
        let reaches =
            |server: &ServerId| self.service.is_up(*server) && !self.network.is_cut(id, *server);
        is_too_slow
            || ServerId::first(profile.servers).filter(reaches).count() < profile.majority().into()
    }
}

/// These are asked before every step, so the cheap tests come first.
impl Situation for World {
    fn all_are(&self, occupations: &[Occupation]) -> bool {
        self.clients.iter().all(|client| occupations.contains(&client.occupation()))
    }

    fn count(&self, occupation: Occupation) -> usize {
        self.clients.iter().filter(|client| client.occupation() == occupation).count()
    }

    fn is_quiet(&self) -> bool {
        self.network.is_quiet() && !self.storage.is_waiting()
    }

    fn last_fault(&self) -> Option<Time> {
        self.faults.last
    }

    fn has_pending_fault(&self) -> bool {
        self.faults.last > Some(self.now)
            || self.service.timeout().is_some()
            || self.event_queue.iter().any(|(at, what)| match what {
                Scheduled::FaultBegins(_) | Scheduled::FaultEnds(..) => true,
                Scheduled::Arrives(envelope) => self.is_late_write(&envelope.message, at),
                Scheduled::LeaseCheck(..)
                | Scheduled::LockDelayCheck
                | Scheduled::PeriodBegins(_)
                | Scheduled::ClientTimer(..) => false,
            })
    }

    fn running_jobs(&self) -> [Option<Period>; ClientId::MOST] {
        let mut jobs = [None; ClientId::MOST];
        for (id, client) in self.setup().client_ids().zip(&self.clients) {
            jobs[id.index()] = client.period().filter(|_| match client.occupation() {
                Waiting | Working => true,
                Releasing => !self.is_locked_out(id),
                Hung => self.has_pending_fault(),
                Idle | Over => false,
            });
        }
        jobs
    }

    fn pending_timers(&self) -> usize {
        let is_timer = |what: &Scheduled| matches!(what, Scheduled::ClientTimer(_, Timer::Due(_)));
        self.event_queue.iter().filter(|(_, what)| is_timer(what)).count()
    }

    fn open_period(&self) -> Option<Period> {
        let pending = self.event_queue.iter().filter_map(|(_, what)| match *what {
            Scheduled::ClientTimer(_, Timer::Due(period)) => Some(period),
            Scheduled::Arrives(Envelope { message: Message::Write(write), .. }) => write.period,
            _ => None,
        });
        pending.chain(self.running_jobs().into_iter().flatten()).min()
    }

    fn is_lock_free(&self) -> bool {
        self.service.is_free()
    }

    fn is_lock_shared(&self) -> bool {
        self.profile().is_pooled() || self.service.is_split()
    }

    fn is_lock_pooled(&self) -> bool {
        self.profile().is_pooled()
    }

    fn phase(&self) -> Duration {
        let cycle = self.profile().cycle;
        match cycle.is_zero() || !self.constants.can_lapse {
            true => Duration::ZERO,
            false => Duration::from_micros(self.now.as_micros() % cycle.as_micros()),
        }
    }

    fn has_proven_holder(&self) -> bool {
        let last_fault = self.faults.last.unwrap_or_default();
        let is_established = |id: ClientId| self.clients[id.index()].is_established(last_fault);
        !self.constants.can_lapse
            && self.service.holder().is_some_and(|id| self.clients[id.index()].is_between_updates() && is_established(id))
            && self.those(&[Working]).all(is_established)
            // Each of two primaries ends the leases that were renewed only at the other one.
            && (!self.service.is_split() || self.has_outlasted_faults())
    }

    fn is_at_standstill(&self) -> bool {
        (!self.profile().expires() || self.count(Hung) > 0)
            && self.all_are(&[Waiting, Hung, Over])
            && self.now > self.setup().last_start() + SLACK
            && !self.has_pending_fault()
            && (self.is_lock_stranded() || self.count(Waiting) == 0 && self.network.is_quiet())
    }

    fn is_deadlocked(&self) -> bool {
        self.all_are(&[Over])
            || !self.has_pending_fault()
                && self.count(Working) == 0
                && (self.is_lock_stranded()
                    || self.are_locked_out(&[Idle, Waiting, Releasing])
                    || self.count(Waiting) > 0 && self.event_queue.next_at().is_none())
    }
}
