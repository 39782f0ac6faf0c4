//! Computes the outcome of a run from its events.

use super::event::{AbortReason, Event, EventKind, Observer, RejectReason, Write};
use super::liveness::LivenessTracker;
use super::node::{ClientId, Period, Token, Version};
use super::outcome::{Outcome, RunEnd, StorageGuarantee};
use super::time::{Duration, Time};

/// The tracked state of one client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct ClientState {
    requested_at: Option<Time>,
    token: Option<Token>,
    believes: bool,
    has_local_lease: bool,
    holds: bool,
    dead: bool,
    /// The job period of the client's latest scheduled run.
    period: Option<Period>,
    /// The sequence number of the client's latest grant of the lock. Grants to all clients are
    /// numbered from 1, and zero means that the client has never held the lock.
    tenure: u32,
}

/// The anomalies that are present at one instant.
#[derive(Clone, Copy)]
pub(super) struct Overlaps {
    /// Multiple clients believe that they hold the lock.
    pub belief: bool,
    /// Multiple clients are working.
    pub work: bool,
    /// Multiple clients have a valid local lease.
    pub lease: bool,
    /// A dead client holds the lock.
    pub held_by_dead: bool,
}

/// An observer that computes the [`Outcome`] of a run incrementally, without storing its events.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct OutcomeTracker {
    now: Time,
    clients: [ClientState; ClientId::MAX],
    tenure_count: u32,
    liveness: LivenessTracker,
    is_token_reused: bool,
    /// Whether jobs from two different job periods ran at the same time. An idempotency key cannot
    /// prevent that, because each period has its own.
    has_cross_period_overlap: bool,
    version: Version,
    /// The `tenure` number of the client that wrote the stored value, as of that write.
    stored_tenure: u32,
    /// The wait time of each client that acquired the lock, in acquisition order.
    waits: [Option<(ClientId, Duration)>; ClientId::MAX],
    /// The outcome so far, except for the fields that `finish` fills in.
    outcome: Outcome,
}

impl OutcomeTracker {
    /// Returns the outcome of the observed run, which ended with `end`.
    pub fn finish(mut self, end: RunEnd) -> Outcome {
        self.advance(end.at);
        self.outcome.waits = self.waits.into_iter().flatten().collect();
        self.outcome.ending = end.ending;
        self.outcome.downtime = self.liveness.longest_downtime(end.at);
        self.outcome.missed =
            self.liveness.settled_periods.count_missing_before(end.first_undecided_period);
        // A standby that loses its session rejoins the queue, so it does not count as dropped.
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

    /// Returns the outcome so far, without the wait times and the fields that depend on how the run
    /// ends.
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

    /// Iterates over the clients that believe they hold the lock and are neither paused nor hung.
    pub fn working_clients(&self) -> impl Iterator<Item = ClientId> + use<> {
        let working = self.liveness.working_mask();
        ClientId::first(ClientId::MAX).filter(move |id| working & 1 << id.index() != 0)
    }

    /// Returns whether storage has accepted an email for the job period `period`.
    pub fn is_period_done(&self, period: Period) -> bool {
        self.liveness.completed_periods.contains(period)
    }

    /// Returns the start of the current downtime, if a live client wants to work but none is
    /// working.
    pub fn downtime_since(&self) -> Option<Time> {
        self.liveness.downtime_since
    }

    /// Returns the client that wrote the stored value.
    pub fn last_writer(&self) -> Option<ClientId> {
        self.outcome.stored
    }

    /// Returns the version of the stored value.
    pub fn version(&self) -> Version {
        self.version
    }

    /// Returns whether a write from `client` would be late if it arrived now.
    pub fn is_late(&self, client: ClientId) -> bool {
        let state = self.clients[client.index()];
        !state.has_local_lease && !state.holds
    }

    /// Returns whether `client` holds the lock according to the service.
    pub fn holds(&self, client: ClientId) -> bool {
        self.clients[client.index()].holds
    }

    /// Returns whether `client` believes that it holds the lock.
    pub fn believes(&self, client: ClientId) -> bool {
        self.clients[client.index()].believes
    }

    /// Returns whether `client` has a valid local lease, which entitles it to rely on the lock.
    pub fn has_local_lease(&self, client: ClientId) -> bool {
        self.clients[client.index()].has_local_lease
    }

    /// Returns whether the stored value was written by a client that held the lock after `client`
    /// did. Always false if `client` never held the lock.
    pub(crate) fn is_superseded(&self, client: ClientId) -> bool {
        let tenure = self.clients[client.index()].tenure;
        tenure > 0 && self.stored_tenure > tenure
    }

    /// Returns whether a write from `client`, if accepted now, would be late and overwrite a later
    /// holder's value.
    pub(crate) fn overwrites(&self, client: ClientId) -> bool {
        self.is_late(client) && self.is_superseded(client)
    }

    fn advance(&mut self, to: Time) {
        let elapsed = to.since(self.now);
        self.now = to;
        if elapsed.is_zero() {
            return;
        }
        let Overlaps { belief, work, lease, held_by_dead } = self.overlaps();
        if work {
            let periods = || self.working_clients().map(|id| self.clients[id.index()].period);
            self.has_cross_period_overlap |= periods().min() != periods().max();
        }
        for (is_active, total) in [
            (work, &mut self.outcome.work_overlap),
            (belief, &mut self.outcome.belief_overlap),
            (lease, &mut self.outcome.lease_overlap),
            (held_by_dead, &mut self.outcome.held_by_dead),
        ] {
            if is_active {
                *total += elapsed;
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

    fn record_rejected_write(&mut self, write: Write, reason: RejectReason) {
        self.outcome.rejected += 1;
        self.outcome.fenced += u32::from(matches!(reason, RejectReason::StaleToken { .. }));
        self.outcome.deduplicated += u32::from(reason == RejectReason::Duplicate);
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
                    let is_own = |slot: &&mut Option<(ClientId, Duration)>| {
                        slot.is_none_or(|(other, _)| other == id)
                    };
                    if let Some(slot) = self.waits.iter_mut().find(is_own) {
                        slot.get_or_insert((id, wait));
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
                let state = &mut self.clients[client.index()];
                state.holds = true;
                state.tenure = self.tenure_count;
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
