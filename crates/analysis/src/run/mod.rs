//! Groups the events of a run by client, tenure and write, as input for diagrams and text.

mod causes;
mod client_view;
mod events;
mod failover;
mod holders;
mod progress;
mod reads;
mod state;
mod types;

use crate::repetition::RepetitionIndex;
use crate::sort::CompactSort as _;

pub use failover::{Failover, FailoverEffect};
pub use holders::{HolderActivity, StaleHolderReason};
pub use locksim_model::Interval;
use locksim_model::causes::SentWrite;
use locksim_model::event::{LockEndReason, Write};
use locksim_model::property::Proof;
use locksim_model::{
    ClientId, Event, EventKind, FaultKind, ProcessId, Property, Setup, Time, Trace, WorkloadKind,
};
use locksim_params::{Params, PauseMeaning, Resolved};
pub use progress::ScheduledJob;
pub(super) use progress::work_overlaps;
pub use reads::StorageRead;
pub use state::{DecidingState, StateSpan};
pub use types::{
    AcceptedWrite, ClientAttempt, ClockChange, DelayedMessage, DisplacedHolder, Overlap, Partition,
    RejectedWrite, ServerKey, ServiceFault, ServiceFaultKind, Tenure, WriteArrival,
};

/// The end time of an unbounded interval. It is later than every other time.
pub const NEVER: Time = Time::NEVER;

/// A simulated run with its events grouped for analysis.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Run {
    /// Whether the run contains only what client A observes. See [`Run::client_view`].
    pub is_client_view: bool,
    /// The validated URL parameters of the run.
    pub resolved: Resolved,
    /// The trace that the simulation produced.
    pub trace: Trace,
    /// The first attempt of each client, indexed by client.
    pub first_attempts: Vec<ClientAttempt>,
    /// All attempts after each client's first: retries, restarts, and later runs of a scheduled job.
    pub later_attempts: Vec<ClientAttempt>,
    /// The intervals during which a client held the lock, in chronological order.
    pub tenures: Vec<Tenure>,
    /// The lock keys that each server stored, for a multi-server lock.
    pub keys: Vec<ServerKey>,
    /// The lock-delay intervals, during which nobody can acquire the lock after its holder has
    /// failed.
    pub lock_delays: Vec<Interval>,
    /// The faults of the lock service.
    pub service_faults: Vec<ServiceFault>,
    /// The storage reads. Empty for recurring workloads.
    pub reads: Vec<StorageRead>,
    /// One entry for each time that the scheduled job was due.
    pub jobs: Vec<ScheduledJob>,
    /// The intervals after the first grant in which a live client wanted to work but no client did.
    pub idle_intervals: Vec<Interval>,
    /// The writes that storage accepted.
    pub accepted_writes: Vec<AcceptedWrite>,
    /// The writes that storage rejected.
    pub rejected_writes: Vec<RejectedWrite>,
    /// The first interval in which two clients both had a valid local lease.
    pub lease_overlap: Option<Overlap>,
    /// The intervals in which several jobs or leaders were working at the same time.
    pub work_overlaps: Vec<Overlap>,
    /// The end of the displayed timeline, which covers all relevant events.
    pub end: Time,
    /// The events that repeat earlier ones. Empty in a client view.
    pub(crate) repetitions: RepetitionIndex,
}

impl Run {
    /// Simulates a run and groups its events.
    pub fn of(resolved: &Resolved) -> Run {
        Run::from_trace(resolved, Trace::of(resolved.setup()))
    }

    /// Returns the URL parameters, for display and editing. Use [`Run::setup`] for the values that
    /// were simulated.
    pub fn params(&self) -> &Params {
        self.resolved.params()
    }

    /// Builds a run from a trace that was simulated with `resolved`.
    pub fn from_trace(resolved: &Resolved, trace: Trace) -> Run {
        let mut first_attempts = Vec::new();
        let mut later_attempts = Vec::new();
        for id in trace.setup.client_ids() {
            let (first, others) = events::client_attempts(id, &trace);
            first_attempts.push(first);
            later_attempts.extend(others);
        }

        let work_overlaps = work_overlaps(&trace);
        let repetitions = RepetitionIndex::of(&trace);
        let mut run = Run {
            is_client_view: false,
            end: events::display_end(&trace, resolved.params().pause_meaning()),
            resolved: *resolved,
            first_attempts,
            later_attempts,
            tenures: events::tenures(&trace),
            keys: events::server_keys(&trace),
            lock_delays: Vec::new(),
            service_faults: events::service_faults(&trace),
            reads: Vec::new(),
            jobs: progress::scheduled_jobs(&trace, &repetitions, &work_overlaps),
            idle_intervals: progress::idle_intervals(&trace),
            accepted_writes: Vec::new(),
            rejected_writes: Vec::new(),
            lease_overlap: None,
            work_overlaps,
            repetitions,
            trace,
        };

        let proofs = run.trace.proofs();
        run.collect_writes(&proofs);
        for event in &run.trace.events {
            if let EventKind::LockDelayBegan { until } = event.kind {
                run.lock_delays.push(Interval { from: event.at, to: until });
            }
        }
        run.complete_tenures();
        run.feature_faulty_jobs();
        for client in run.first_attempts.iter_mut().chain(&mut run.later_attempts) {
            client.resolve_tenure(&run.tenures);
        }
        // Recurring workloads read too often for the reads to be shown.
        if !run.is_recurring() {
            run.reads = run.find_reads();
        }
        run.lease_overlap = run.find_lease_overlap(&proofs);
        run
    }

    /// Sets each tenure's server count and, if the lock expired, the time at which the holder's
    /// local lease expired during the tenure.
    fn complete_tenures(&mut self) {
        for tenure in &mut self.tenures {
            tenure.server_count =
                self.keys.iter().filter(|key| is_held_at_grant(key, tenure)).count();

            let attempts = self.first_attempts.iter().chain(&self.later_attempts);
            let mut attempts = attempts.filter(|client| tenure.belongs_to(client.process()));
            let is_within =
                |expiry: &Time| tenure.span.contains(*expiry) && *expiry > tenure.span.from;
            if tenure.end_reason == Some(LockEndReason::Expired)
                && let Some(expiry) =
                    attempts.find_map(|client| client.lease_expired_at.filter(is_within))
            {
                tenure.lease_expired_at = expiry;
            }
        }
    }

    /// Shows the job periods from `now` to `until` in full, even if they repeat earlier ones,
    /// because the reader may act in any of them. Every period from `now` on is featured.
    pub fn unfold(&mut self, now: Time, until: Time) {
        let events = &self.trace.events;
        let [from, to] = [now, until].map(|at| events.partition_point(|event| event.at < at));
        if self.workload().is_scheduled() {
            self.repetitions.unfold(from..to);
        }

        // Whether a period is featured must not depend on what follows the playhead, which can
        // run past `until`. Only one that has passed is known to repeat another.
        let current = self.jobs.partition_point(|job| job.due <= now).saturating_sub(1);
        for (index, job) in self.jobs.iter_mut().enumerate() {
            job.is_featured = current <= index || progress::is_notable(index, job.is_repeat);
            if current <= index && job.due < until {
                job.is_repeat = false;
            }
        }
    }

    /// Returns the simulated setup.
    pub fn setup(&self) -> &Setup {
        &self.trace.setup
    }

    /// Returns the kind of workload that the clients run.
    pub fn workload(&self) -> WorkloadKind {
        self.setup().workload.kind()
    }

    /// Returns whether the workload repeats, as scheduled jobs and leaders do.
    pub fn is_recurring(&self) -> bool {
        self.workload().repeats()
    }

    /// Returns a client's first attempt.
    pub fn first_attempt(&self, id: ClientId) -> &ClientAttempt {
        &self.first_attempts[id.index()]
    }

    /// Returns client A's pause in a scenario that consists of one, if the run reaches it. A pause
    /// of zero has no event, and gives an empty interval.
    pub fn scenario_pause(&self) -> Option<Interval> {
        if self.params().pause_meaning() != Some(PauseMeaning::Pause) {
            return None;
        }
        let from = *self.trace.causes.fault_starts.first()?;
        if from >= self.first_attempt(ClientId::A).finished_at {
            return None;
        }
        Some(Interval { from, to: from + self.params().pause })
    }

    /// Returns all attempts of all clients, starting with the first attempts.
    pub fn attempts(&self) -> impl Iterator<Item = &ClientAttempt> {
        self.first_attempts.iter().chain(&self.later_attempts)
    }

    /// Returns the attempt that a client is making at `at`.
    pub fn attempt_at(&self, id: ClientId, at: Time) -> &ClientAttempt {
        let later =
            self.later_attempts.iter().rfind(|client| client.id == id && client.started_at <= at);
        later.unwrap_or(self.first_attempt(id))
    }

    /// Returns when the process that makes `attempt` is replaced by a new one, if it ever is.
    pub fn restart_after(&self, attempt: &ClientAttempt) -> Option<Time> {
        let mut later = self.later_attempts.iter();
        later.find(|later| attempt.process().precedes(later.process()))?.restarted_at
    }

    /// Returns whether the event with the index `event`, which must concern `client`, is about a process
    /// that a restart has already replaced.
    pub fn concerns_replaced_process(&self, event: usize, client: ClientId) -> bool {
        let Some(event) = self.trace.events.get(event) else { return false };
        let is_later = |attempt: &ClientAttempt| {
            attempt.restarted_at.is_some_and(|at| at <= event.at)
                && event.process_of(client).precedes(attempt.process())
        };
        self.later_attempts.iter().any(is_later)
    }

    /// Returns whether the events at two indices of the trace have the same actor and kind.
    pub fn are_alike(&self, one: usize, other: usize) -> bool {
        let identity = |index: usize| {
            let event = self.trace.events.get(index)?;
            Some((event.actor, std::mem::discriminant(&event.kind)))
        };
        identity(one) == identity(other)
    }

    /// Returns the attempt during which the tenure at `index` occurred. Falls back to the first
    /// attempt of the holder's process if the tenure belongs to no attempt.
    pub fn attempt_for_tenure(&self, index: usize) -> &ClientAttempt {
        let owner = self.attempts().find(|client| client.tenure == Some(index));
        let tenure = &self.tenures[index];
        owner
            .or_else(|| self.attempts().find(|attempt| tenure.belongs_to(attempt.process())))
            .unwrap_or(self.first_attempt(tenure.client))
    }

    /// Returns whether a tenure started because a client-go renewal reacquired a lost lock.
    pub(crate) fn is_reacquired_by_renewal(&self, tenure: &Tenure) -> bool {
        if !self.setup().profile().is_timed_by_waiters()
            && !self.setup().client_rules.sessions().reacquires_free_lock
        {
            return false;
        }
        let client = self.attempt_at(tenure.client, tenure.span.from);
        client.lock_lost_at.is_some_and(|lost| lost < tenure.span.from)
            && tenure.span.from < client.hold_ended_at
    }

    /// Returns the index of the first event from `from` on that satisfies `matches`.
    pub(crate) fn next_event(
        &self,
        from: usize,
        matches: impl Fn(&Event) -> bool,
    ) -> Option<usize> {
        Some(from + self.trace.events.get(from..)?.iter().position(matches)?)
    }

    /// Returns the first event after the grant of `tenure` in which its process acquires a lock.
    pub(crate) fn acquired_event(&self, tenure: &Tenure) -> Option<usize> {
        self.next_event(tenure.event, |event| {
            event.client().is_some_and(|client| tenure.belongs_to(event.process_of(client)))
                && matches!(event.kind, EventKind::Acquired { .. })
        })
    }

    /// Returns whether the lock records each job that has run, and no fault has erased that record.
    pub(crate) fn records_jobs(&self) -> bool {
        let erases = |kind| {
            [
                FaultKind::Restart,
                FaultKind::Failover,
                FaultKind::SplitBrain,
                FaultKind::StateLossOutage,
            ]
            .contains(&kind)
        };
        self.workload().is_scheduled()
            && self.setup().profile().is_once_per_period()
            && !self.trace.causes.faults.iter().any(|observed| erases(observed.fault.kind))
    }

    /// Returns whether something other than the lease rules out a lost update or a duplicate.
    pub fn is_safe_at_any_timing(&self) -> bool {
        self.trace.outcome.is_protected || self.records_jobs()
    }

    /// Returns the number of lock servers, or `None` if there is only one.
    pub fn multi_server_count(&self) -> Option<usize> {
        Some(usize::from(self.setup().servers())).filter(|&servers| servers > 1)
    }

    /// Returns the intervals in which one partition separates a client from all lock servers.
    pub fn partitions_from_service(&self, client: ClientId) -> impl Iterator<Item = Interval> {
        let own = self.attempts().filter(move |attempt| attempt.id == client);
        own.flat_map(|attempt| &attempt.partitions)
            .filter(|partition| partition.server.is_none() || self.multi_server_count().is_none())
            .map(|partition| partition.span)
    }

    /// Returns whether storage has accepted a write of `client`.
    pub(crate) fn has_written(&self, client: ClientId) -> bool {
        self.accepted_writes.iter().any(|accepted| accepted.write.client == client)
    }

    /// Iterates over the writes that storage has accepted from a client without the lock.
    pub(crate) fn unlocked_writes(&self) -> impl Iterator<Item = &AcceptedWrite> {
        self.accepted_writes.iter().filter(|accepted| !accepted.has_lock)
    }

    /// Returns all writes that reached storage, in order of arrival.
    pub fn arrivals(&self) -> Vec<WriteArrival> {
        let arrival = |at: Time, write: Write, sent: SentWrite, is_decisive: bool| WriteArrival {
            at,
            write,
            sent,
            is_decisive,
            is_rejected: false,
            is_slow: sent.is_slow(),
        };
        let accepted = self.accepted_writes.iter().map(|accepted| {
            arrival(
                accepted.at,
                accepted.write,
                accepted.sent,
                !accepted.overwritten.is_empty() || accepted.is_duplicate,
            )
        });
        let rejected = self.rejected_writes.iter().map(|rejected| WriteArrival {
            is_rejected: true,
            ..arrival(rejected.at, rejected.write, rejected.sent, true)
        });
        let mut all: Vec<WriteArrival> = accepted.chain(rejected).collect();
        all.compact_sort_by_key(|arrival| arrival.at);
        all
    }

    /// Returns the writes that the diagram shows. A leader writes too often to show every write, so
    /// only its slow writes, one write without the lock, the first rejected write, and the first
    /// and last lost updates are included.
    pub fn featured_arrivals(&self) -> Vec<WriteArrival> {
        let overwriting = self.unlocked_writes().find(|accepted| !accepted.overwritten.is_empty());
        let stale = overwriting.or(self.unlocked_writes().next());
        let decisive = [
            stale.map(|stale| stale.write),
            self.first_violating_write().map(|first| first.write),
            self.rejected_writes.first().map(|rejected| rejected.write),
            self.last_lost_update().map(|loss| loss.write),
        ];
        let mut all = self.arrivals();
        all.retain(|arrival| {
            !self.workload().is_leader()
                || arrival.is_slow
                || decisive.contains(&Some(arrival.write))
        });
        all
    }

    /// Returns the last write that caused a lost update.
    pub fn last_lost_update(&self) -> Option<&AcceptedWrite> {
        self.accepted_writes.iter().rev().find(|accepted| !accepted.overwritten.is_empty())
    }

    /// Returns all clients whose data was overwritten, in alphabetical order.
    pub fn overwritten_clients(&self) -> Vec<ClientId> {
        sorted_unique(
            self.accepted_writes.iter().flat_map(|accepted| accepted.overwritten.iter().copied()),
        )
    }

    /// Returns the clients whose write is lost as things stand at `at`, in alphabetical order. A later
    /// write can restore the line of a single update, but not one of a leader's many updates.
    pub fn lost_writes(&self, at: Time) -> Vec<ClientId> {
        let accepted =
            &self.accepted_writes[..self.accepted_writes.partition_point(|write| write.at <= at)];
        let file = if self.is_recurring() { None } else { accepted.last() };
        let overwritten = accepted.iter().flat_map(|write| &write.overwritten).copied();
        sorted_unique(
            overwritten.filter(|line| file.is_none_or(|file| !file.authors.contains(line))),
        )
    }

    /// Returns the first late write that storage rejected.
    pub fn first_late_rejection(&self) -> Option<&RejectedWrite> {
        self.rejected_writes.iter().find(|rejected| rejected.is_late)
    }

    /// Returns the first write that storage rejected even though its sender held the lock.
    pub fn first_holder_rejection(&self) -> Option<&RejectedWrite> {
        self.rejected_writes.iter().find(|rejected| !rejected.is_late)
    }

    /// Returns whether the process that a client runs at `at` holds the lock, according to the service.
    pub(crate) fn holds_lock(&self, client: ClientId, at: Time) -> bool {
        self.tenure_at(at)
            .is_some_and(|tenure| tenure.belongs_to(self.attempt_at(client, at).process()))
    }

    /// Returns the tenure that is active at `at`.
    pub fn tenure_at(&self, at: Time) -> Option<&Tenure> {
        self.tenures.iter().find(|tenure| tenure.span.contains(at))
    }

    /// Returns the clients that act as the holder at `at`, whether or not they really hold the
    /// lock.
    pub fn presumed_holders(&self, at: Time) -> impl Iterator<Item = ClientId> {
        self.attempts()
            .filter(move |attempt| {
                attempt.acquired_at.is_some_and(|acquired| acquired <= at)
                    && at < attempt.hold_ended_at
            })
            .map(|attempt| attempt.id)
    }

    /// Returns whether a client's local lease deadline has passed at `at`.
    pub(crate) fn is_local_lease_expired(&self, client: ClientId, at: Time) -> bool {
        self.local_deadline(client, at).is_some_and(|end| end <= at)
    }

    /// Returns a client's most recent local lease deadline as of `at`.
    pub fn local_deadline(&self, client: ClientId, at: Time) -> Option<Time> {
        let events = self.trace.events.iter().rev();
        let mut client_events =
            events.filter(|event| event.at <= at && event.client() == Some(client));
        client_events.find_map(|event| match event.kind {
            EventKind::Acquired { until, .. } | EventKind::Renewed { until } => Some(until),
            _ => None,
        })
    }

    /// Returns the first tenure and its lease deadline if the lock ended with time left on the
    /// lease. Returns `None` for recurring workloads, multi-server locks and failovers.
    pub fn unused_lease(&self) -> Option<(&Tenure, Time)> {
        let tenure = self.tenures.first()?;
        if self.is_recurring() || self.multi_server_count().is_some() || self.failover().is_some() {
            return None;
        }

        let until = self.local_deadline(tenure.client, tenure.span.to)?;
        let has_time_left = tenure.span.to < until && until != NEVER;
        if has_time_left { Some((tenure, until)) } else { None }
    }

    /// Returns the first write that caused a lost update or was a duplicate.
    pub fn first_violating_write(&self) -> Option<&AcceptedWrite> {
        self.accepted_writes
            .iter()
            .find(|accepted| accepted.is_duplicate || !accepted.overwritten.is_empty())
    }

    fn collect_writes(&mut self, proofs: &[Proof]) {
        let proves = |property: Property, event: usize| {
            proofs.iter().any(|proof| {
                proof.property == property && proof.events.binary_search(&event).is_ok()
            })
        };

        let mut holder = None;
        let mut deadlines: Vec<(ProcessId, Time)> = Vec::new();
        for (index, event) in self.trace.events.iter().enumerate() {
            match event.kind {
                EventKind::Granted { client, .. }
                | EventKind::StaleLockRestored { client }
                | EventKind::LockInherited { client } => holder = Some(event.process_of(client)),
                EventKind::LockEnded { .. } => holder = None,
                EventKind::Acquired { until, .. } | EventKind::Renewed { until }
                    if let Some(client) = event.client() =>
                {
                    let process = event.process_of(client);
                    deadlines.retain(|(other, _)| *other != process);
                    deadlines.push((process, until));
                }
                EventKind::WriteAccepted { write, version }
                    if let Some(&sent) = self.trace.causes.write_at(index) =>
                {
                    let (authors, overwritten) = self.authors_and_overwritten(write);
                    let is_late = proves(Property::LateWrite, index);
                    self.accepted_writes.push(AcceptedWrite {
                        event: index,
                        at: event.at,
                        write,
                        sent,
                        version,
                        is_late,
                        has_lock: holder == Some(write.sender()),
                        has_lease: deadlines
                            .iter()
                            .any(|&(process, until)| process == write.sender() && event.at < until),
                        authors,
                        overwritten,
                        is_duplicate: proves(Property::Duplicate, index),
                    });
                }
                EventKind::WriteRejected { write, reason }
                    if let Some(&sent) = self.trace.causes.write_at(index) =>
                {
                    let is_late = proves(Property::LateRejection, index);
                    self.rejected_writes.push(RejectedWrite {
                        event: index,
                        at: event.at,
                        write,
                        sent,
                        is_late,
                        reason,
                    });
                }
                _ => {}
            }
        }
    }

    /// Returns the clients whose data the file contains after `write`, and those whose data `write`
    /// erases. `accepted_writes` must contain only the writes that storage accepted before it.
    fn authors_and_overwritten(&self, write: Write) -> (Vec<ClientId>, Vec<ClientId>) {
        let read_count =
            self.accepted_writes.partition_point(|accepted| accepted.version <= write.base_version);
        let (read, unread) = self.accepted_writes.split_at(read_count);
        let authors_of = |writes: &[AcceptedWrite]| {
            writes.last().map(|last| last.authors.clone()).unwrap_or_default()
        };

        let authors = sorted_unique(authors_of(read).into_iter().chain([write.client]));
        let overwritten = if write.period.is_some() {
            // An email does not overwrite anything.
            Vec::new()
        } else if self.is_recurring() {
            // A leader writes many times, so it can appear in `authors` even though one of its
            // writes was lost.
            sorted_unique(unread.iter().map(|accepted| accepted.write.client))
        } else {
            sorted_unique(authors_of(unread).into_iter().filter(|author| !authors.contains(author)))
        };
        (authors, overwritten)
    }

    fn find_lease_overlap(&self, proofs: &[Proof]) -> Option<Overlap> {
        let proof = proofs.iter().find(|proof| proof.property == Property::LeaseOverlap)?;
        let at = |index: usize| proof.events.get(index).map(|&event| self.trace.events[event].at);
        let from = at(0)?;
        let to = at(1).unwrap_or(self.end);

        let is_holder = |client: &&ClientAttempt| {
            client.acquired_at.is_some_and(|acquired| acquired <= from)
                && client.hold_ended_at > from
        };
        let clients: Vec<ClientId> =
            sorted_unique(self.attempts().filter(is_holder).map(|client| client.id));
        let last_two = clients.last_chunk::<2>()?;
        Some(Overlap {
            span: Interval { from, to },
            clients: last_two.to_vec(),
            first_clients: last_two.to_vec(),
        })
    }
}

fn sorted_unique(clients: impl Iterator<Item = ClientId>) -> Vec<ClientId> {
    let mut all: Vec<ClientId> = clients.collect();
    all.compact_sort();
    all.dedup();
    all
}

/// Returns whether the lock key belonged to the tenure's holder and existed when the tenure
/// started.
fn is_held_at_grant(key: &ServerKey, tenure: &Tenure) -> bool {
    key.client == tenure.client
        && key.span.from <= tenure.span.from
        && key.span.to > tenure.span.from
}
