//! Judges a run from its events: what is stored, and what went wrong.

use super::event::{AbortReason, Event, EventKind, Observer, RejectReason, Write};
use super::liveness::LivenessTracker;
use super::node::{ClientId, Period, Token, Version};
use super::outcome::{Outcome, RunEnd, StorageGuarantee};
use super::time::{Duration, Time};

/// What the judge knows of a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct ClientState {
    requested_at: Option<Time>,
    token: Option<Token>,
    believes: bool,
    has_local_lease: bool,
    holds: bool,
    dead: bool,
    /// The period of its latest job.
    period: Option<Period>,
    /// Which holder of the lock it was, counted from 1.
    tenure: u32,
}

/// What is wrong with the lock at one instant.
#[derive(Clone, Copy)]
pub(super) struct Overlaps {
    /// Several clients believe that they hold it.
    pub belief: bool,
    /// Several are at work.
    pub work: bool,
    /// Several may rely on it.
    pub lease: bool,
    /// A client that is dead holds it.
    pub held_by_dead: bool,
}

/// Watches a run and judges it. Needs no memory of the events.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct OutcomeTracker {
    now: Time,
    clients: [ClientState; ClientId::MAX],
    tenure_count: u32,
    liveness: LivenessTracker,
    is_token_reused: bool,
    /// Whether the jobs of two periods ran at once. No key of a period keeps those apart.
    has_cross_period_overlap: bool,
    version: Version,
    /// Which holder wrote the value that is stored now, counted from 1.
    stored_tenure: u32,
    /// How long those who got the lock had waited for it, in the order in which they did.
    waits: [Option<(ClientId, Duration)>; ClientId::MAX],
    /// The rest of what is known.
    outcome: Outcome,
}

impl OutcomeTracker {
    /// The outcome of the run that was watched, if it ended like this.
    pub fn finish(mut self, end: RunEnd) -> Outcome {
        self.advance(end.at);
        self.outcome.waits = self.waits.into_iter().flatten().collect();
        self.outcome.ending = end.ending;
        self.outcome.downtime = self.liveness.longest_downtime(end.at);
        self.outcome.missed =
            self.liveness.completed_periods.count_missing_before(end.first_undecided_period);
        // A standby that has lost its session queues again.
        if end.repeats {
            self.outcome.dropped.clear();
        } else {
            self.outcome.work_overlap = Duration::ZERO;
        }
        self.outcome.waiting = end.waiting;
        self.outcome.unfinished = end.unfinished;
        self.outcome.is_protected = match end.guarantee {
            StorageGuarantee::None => false,
            StorageGuarantee::WithUniqueTokens => !self.is_token_reused,
            StorageGuarantee::Always => !self.has_cross_period_overlap,
        };
        self.outcome
    }

    /// The facts so far, except for the waits, and for those about the end of the run.
    pub fn partial_outcome(&self) -> &Outcome {
        &self.outcome
    }

    pub(super) fn overlaps(&self) -> Overlaps {
        let count =
            |is: fn(&ClientState) -> bool| self.clients.iter().filter(|client| is(client)).count();
        Overlaps {
            belief: count(|client| client.believes) > 1,
            work: self.liveness.working_mask().count_ones() > 1,
            lease: count(|client| client.has_local_lease) > 1,
            held_by_dead: count(|client| client.holds && client.dead) > 0,
        }
    }

    /// The clients that think that they have the lock, and are neither frozen nor hung.
    pub fn working_clients(&self) -> impl Iterator<Item = ClientId> + use<> {
        let working = self.liveness.working_mask();
        ClientId::first(ClientId::MAX).filter(move |id| working & 1 << id.index() != 0)
    }

    /// Whether the e-mail of a period has arrived.
    pub fn is_period_done(&self, period: Period) -> bool {
        self.liveness.completed_periods.contains(period)
    }

    /// Since when a live client wants to work and nobody does, if that is so now.
    pub fn downtime_since(&self) -> Option<Time> {
        self.liveness.downtime_since
    }

    /// Who wrote the value that is stored now.
    pub fn last_writer(&self) -> Option<ClientId> {
        self.outcome.stored
    }

    /// The version of the value that is stored now.
    pub fn version(&self) -> Version {
        self.version
    }

    /// Whether a write that arrives now from this client would be late.
    pub fn is_late(&self, client: ClientId) -> bool {
        let standing = self.clients[client.index()];
        !standing.has_local_lease && !standing.holds
    }

    /// Whether a client holds the lock now according to the service.
    pub fn holds(&self, client: ClientId) -> bool {
        self.clients[client.index()].holds
    }

    /// Whether a client believes now that it holds the lock.
    pub fn believes(&self, client: ClientId) -> bool {
        self.clients[client.index()].believes
    }

    /// Whether a client is entitled now to rely on the lock.
    pub fn has_local_lease(&self, client: ClientId) -> bool {
        self.clients[client.index()].has_local_lease
    }

    /// Whether the stored value is that of a later holder than this client. Nobody is later than a
    /// client that never held the lock.
    pub(crate) fn is_superseded(&self, client: ClientId) -> bool {
        let mine = self.clients[client.index()].tenure;
        mine > 0 && self.stored_tenure > mine
    }

    /// Whether an accepted write that arrives now from this client would be late and replace the
    /// value of a later holder.
    pub(crate) fn overwrites(&self, client: ClientId) -> bool {
        self.is_late(client) && self.is_superseded(client)
    }

    fn advance(&mut self, to: Time) {
        let passed = to.since(self.now);
        self.now = to;
        if passed.is_zero() {
            return;
        }
        let Overlaps { belief, work, lease, held_by_dead } = self.overlaps();
        if work {
            let periods = || self.working_clients().map(|id| self.clients[id.index()].period);
            self.has_cross_period_overlap |= periods().min() != periods().max();
        }
        for (holds, length) in [
            (work, &mut self.outcome.work_overlap),
            (belief, &mut self.outcome.belief_overlap),
            (lease, &mut self.outcome.lease_overlap),
            (held_by_dead, &mut self.outcome.held_by_dead),
        ] {
            if holds {
                *length += passed;
            }
        }
    }

    fn record_accepted_write(&mut self, write: Write, version: Version) {
        self.outcome.accepted += 1;
        if let Some(period) = write.period {
            self.outcome.duplicates += u32::from(!self.liveness.completed_periods.insert(period));
        } else if write.base_version < self.version {
            self.outcome.lost_updates += 1;
        }
        if self.is_late(write.client) {
            self.outcome.late_accepted += 1;
        }
        if write.period.is_none() && self.overwrites(write.client) {
            self.outcome.overwritten += 1;
        }
        self.outcome.stored = Some(write.client);
        self.stored_tenure = self.clients[write.client.index()].tenure;
        self.version = version;
    }

    fn record_rejected_write(&mut self, write: Write, why: RejectReason) {
        self.outcome.rejected += 1;
        self.outcome.fenced += u32::from(matches!(why, RejectReason::StaleToken { .. }));
        self.outcome.deduplicated += u32::from(why == RejectReason::Duplicate);
        if self.is_late(write.client) {
            self.outcome.late_rejected += 1;
        } else {
            self.outcome.conflicts += 1;
        }
    }
}

impl Observer for OutcomeTracker {
    fn observe(&mut self, event: Event) {
        self.advance(event.at);
        if let Some(id) = event.client() {
            if let EventKind::Acquired { token: token @ Some(_), .. } = event.kind {
                self.is_token_reused |= self.clients.iter().any(|other| other.token == token);
                self.clients[id.index()].token = token;
            }
            let client = &mut self.clients[id.index()];
            client.believes &= !event.kind.ends_belief();
            client.has_local_lease &= !event.kind.ends_local_lease();
            if let EventKind::JobDue { period } = event.kind {
                client.period = Some(period);
            }
            match event.kind {
                EventKind::LockRequested => {
                    client.requested_at.get_or_insert(event.at);
                }
                EventKind::Acquired { until, .. } => {
                    client.believes = true;
                    client.has_local_lease = until > event.at;
                    let wait = event.at.since(client.requested_at.unwrap_or(event.at));
                    let is_own = |place: &&mut Option<(ClientId, Duration)>| {
                        place.is_none_or(|(other, _)| other == id)
                    };
                    if let Some(place) = self.waits.iter_mut().find(is_own) {
                        place.get_or_insert((id, wait));
                    }
                }
                EventKind::Renewed { until } => client.has_local_lease = until > event.at,
                EventKind::Crashed | EventKind::ShutDown { releases: false } => client.dead = true,
                EventKind::Aborted { reason: AbortReason::SteppedDown } => {
                    self.outcome.stepdowns += u32::from(client.holds)
                }
                EventKind::Retrying | EventKind::JobDue { .. } => {
                    client.requested_at = None;
                    self.outcome.dropped.retain(|dropped| *dropped != id);
                }
                EventKind::Aborted { reason } if reason.was_waiting() => {
                    self.outcome.dropped.push(id)
                }
                _ => {}
            }
        }
        match event.kind {
            EventKind::Granted { client, .. } => {
                self.tenure_count += 1;
                let standing = &mut self.clients[client.index()];
                standing.holds = true;
                standing.tenure = self.tenure_count;
            }
            EventKind::StaleLockRestored { client } => self.clients[client.index()].holds = true,
            EventKind::LockEnded { client, .. } => self.clients[client.index()].holds = false,
            EventKind::WriteAccepted { write, version } => {
                self.record_accepted_write(write, version)
            }
            EventKind::WriteRejected { write, reason } => self.record_rejected_write(write, reason),
            _ => {}
        }
        self.liveness.observe(&event);
    }
}
