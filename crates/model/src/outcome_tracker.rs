//! Computes the outcome of a run from its events.

use super::event::{AbortReason, Event, EventKind, Observer, RejectReason, Write};
use super::liveness::LivenessTracker;
use super::node::{ClientId, ClientSet, Generation, Period, ProcessId, Token, Version};
use super::outcome::{Outcome, RunEnd, StorageGuarantee};
use super::time::{Duration, Time};
use super::workload::WorkloadKind;

/// The tracked state of one client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct ClientState {
    /// The generation of the client's latest process, which the other fields describe.
    generation: Generation,
    requested_at: Option<Time>,
    token: Option<Token>,
    believes: bool,
    has_local_lease: bool,
    dead: bool,
    /// The job period of the client's latest scheduled run.
    period: Option<Period>,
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
    /// The holder according to the service.
    holder: Option<ProcessId>,
    /// The sequence number of the latest grant of the lock to each process, by
    /// [`ProcessId::index`]. Grants are numbered from 1, and zero stands for none.
    tenures: Vec<u32>,
    tenure_count: u32,
    liveness: LivenessTracker,
    is_token_reused: bool,
    /// Whether jobs from two different job periods ran at the same time. An idempotency key cannot
    /// prevent that, because each period has its own.
    has_cross_period_overlap: bool,
    version: Version,
    /// For single updates, each version of the file with the clients whose line it has.
    files: Vec<(Version, ClientSet)>,
    /// The tenure number of the process that wrote the stored value, as of that write.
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
            held_by_dead: self.holder.is_some_and(|holder| {
                self.clients[holder.client.index()].dead || holder != self.process(holder.client)
            }),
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

    /// Returns the latest process of `client`.
    pub fn process(&self, client: ClientId) -> ProcessId {
        ProcessId { client, generation: self.clients[client.index()].generation }
    }

    /// Returns whether a write from `sender` would be late if it arrived now.
    pub fn is_late(&self, sender: ProcessId) -> bool {
        let has_lease =
            sender == self.process(sender.client) && self.has_local_lease(sender.client);
        !has_lease && self.holder != Some(sender)
    }

    /// Returns the process that holds the lock according to the service.
    pub fn holder(&self) -> Option<ProcessId> {
        self.holder
    }

    /// Returns whether the latest process of `client` holds the lock according to the service.
    pub fn holds(&self, client: ClientId) -> bool {
        self.holder == Some(self.process(client))
    }

    /// Returns whether `client` believes that it holds the lock.
    pub fn believes(&self, client: ClientId) -> bool {
        self.clients[client.index()].believes
    }

    /// Returns whether `client` has a valid local lease, which entitles it to rely on the lock.
    pub fn has_local_lease(&self, client: ClientId) -> bool {
        self.clients[client.index()].has_local_lease
    }

    /// Returns whether the stored value was written by a process that held the lock after `process`
    /// did. Always false if `process` never held the lock.
    pub(crate) fn is_superseded(&self, process: ProcessId) -> bool {
        let tenure = self.tenure(process);
        tenure > 0 && self.stored_tenure > tenure
    }

    fn tenure(&self, process: ProcessId) -> u32 {
        self.tenures.get(process.index()).copied().unwrap_or_default()
    }

    fn begin_tenure(&mut self, holder: ProcessId) {
        self.holder = Some(holder);
        self.tenure_count += 1;
        if self.tenures.len() <= holder.index() {
            self.tenures.resize(holder.index() + 1, 0);
        }
        self.tenures[holder.index()] = self.tenure_count;
    }

    /// Records the file that `write` makes, and returns whether it replaces only updates that it has
    /// itself. A restarted client can repeat its single update, and nothing is lost with that copy.
    fn record_file(&mut self, write: Write, version: Version) -> bool {
        if write.workload != WorkloadKind::Update {
            return false;
        }
        let lines_of = |wanted: Version| {
            let file = self.files.iter().find(|(version, _)| *version == wanted);
            file.map(|(_, lines)| *lines).unwrap_or_default()
        };
        let replaced = lines_of(self.version);
        let mut lines = lines_of(write.base_version);
        lines.insert(write.client);
        self.files.push((version, lines));
        write.base_version < self.version && lines.union(replaced) == lines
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
        let sender = write.sender();
        let is_late = self.is_late(sender);
        self.outcome.accepted += 1;
        self.outcome.late_accepted += u32::from(is_late);
        if let Some(period) = write.period {
            self.outcome.duplicates += u32::from(!self.liveness.completed_periods.insert(period));
        } else if !self.record_file(write, version) {
            self.outcome.lost_updates += u32::from(write.base_version < self.version);
            self.outcome.overwritten += u32::from(is_late && self.is_superseded(sender));
        }

        self.outcome.stored = Some(write.client);
        self.stored_tenure = self.tenure(sender);
        self.version = version;
    }

    fn record_rejected_write(&mut self, write: Write, reason: RejectReason) {
        self.outcome.rejected += 1;
        self.outcome.fenced += u32::from(matches!(reason, RejectReason::StaleToken { .. }));
        self.outcome.deduplicated += u32::from(reason == RejectReason::Duplicate);
        if self.is_late(write.sender()) {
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
                    self.outcome.stepdowns += u32::from(self.holder == Some(event.process_of(id)))
                }
                EventKind::Retrying | EventKind::JobDue { .. } => {
                    client.requested_at = None;
                    self.outcome.dropped.retain(|dropped| *dropped != id);
                }
                EventKind::Restarted => {
                    *client = ClientState {
                        generation: event.generation,
                        token: client.token,
                        ..ClientState::default()
                    };
                    self.outcome.dropped.retain(|dropped| *dropped != id);
                }
                EventKind::Aborted { reason } if reason.was_waiting() => {
                    self.outcome.dropped.push(id)
                }
                _ => {}
            }
        }
        match event.kind {
            EventKind::Granted { client, .. } | EventKind::LockInherited { client } => {
                self.begin_tenure(event.process_of(client))
            }
            EventKind::StaleLockRestored { client } => self.holder = Some(event.process_of(client)),
            EventKind::LockEnded { client, .. } => {
                self.holder.take_if(|holder| holder.client == client);
            }
            EventKind::WriteAccepted { write, version } => {
                self.record_accepted_write(write, version)
            }
            EventKind::WriteRejected { write, reason } => self.record_rejected_write(write, reason),
            _ => {}
        }
        self.liveness.observe(&event);
    }
}
