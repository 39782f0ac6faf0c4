//! Sorts the events of a run by client and by meaning, for all that is shown or said about it.

mod client_view;
mod events;
mod holders;
mod progress;
mod reads;
mod types;

pub use holders::{HolderActivity, StaleHolderReason};
use locksim_model::{
    ClientId, Duration, EventKind, LockEndReason, MessageTopic, Proof, Property, Route, Setup,
    StorageCheckKind, Time, Token, Trace, WorkloadKind, Write,
};
use locksim_params::{Params, Resolved};
pub use progress::ScheduledJob;
pub(super) use progress::work_overlaps;
pub use reads::StorageRead;
pub use types::{
    AcceptedWrite, ClientAttempt, ClockChange, DelayedMessage, DisplacedHolder, Interval, Overlap,
    Partition, RejectedWrite, ServerKey, ServiceFault, ServiceFaultKind, Tenure, WriteArrival,
};

/// Later than everything: the end of what does not end.
pub const NEVER: Time = Time::NEVER;

/// A run, sorted by what it means.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Run {
    /// Whether it has only what A knows: see [`Run::client_view`].
    pub is_client_view: bool,
    /// The validated URL parameters of the run.
    pub resolved: Resolved,
    /// What the model made of them.
    pub trace: Trace,
    /// The clients, from A on.
    pub first_attempts: Vec<ClientAttempt>,
    /// What clients did when they began again, with an entry for each time.
    pub later_attempts: Vec<ClientAttempt>,
    /// The turns with the lock, in order.
    pub tenures: Vec<Tenure>,
    /// The keys, if there are several servers.
    pub keys: Vec<ServerKey>,
    /// When nobody could get the lock, since its last holder had failed.
    pub lock_delays: Vec<Interval>,
    /// What happened to the lock service.
    pub service_faults: Vec<ServiceFault>,
    /// What the clients read.
    pub reads: Vec<StorageRead>,
    /// The periods of a scheduled job.
    pub jobs: Vec<ScheduledJob>,
    /// When a live client wanted to work and nobody did, from the first turn with the lock on.
    pub idle_intervals: Vec<Interval>,
    /// The writes that the storage took.
    pub accepted_writes: Vec<AcceptedWrite>,
    /// Those that it refused.
    pub rejected_writes: Vec<RejectedWrite>,
    /// The first time that two clients could both count on the lock.
    pub lease_overlap: Option<Overlap>,
    /// Each time that two jobs or two leaders were at work.
    pub work_overlaps: Vec<Overlap>,
    /// The last moment at which something happens that is worth a look.
    pub end: Time,
}

impl Run {
    /// Simulates a run, and sorts its events.
    pub fn of(resolved: &Resolved) -> Run {
        Run::from_trace(resolved, Trace::of(*resolved.setup()))
    }

    /// Returns the URL parameters, for code that shows or edits them. [`Run::setup`] has the facts.
    pub fn params(&self) -> &Params {
        self.resolved.params()
    }

    /// Sorts the events of a run that was made with these parameters.
    pub fn from_trace(resolved: &Resolved, trace: Trace) -> Run {
        let (mut first_attempts, mut later_attempts) = (Vec::new(), Vec::new());
        for id in trace.setup.client_ids() {
            let (first, others) = events::client_attempts(id, &trace);
            first_attempts.push(first);
            later_attempts.extend(others);
        }
        let work_overlaps = work_overlaps(&trace);
        let mut run = Run {
            is_client_view: false,
            end: events::display_end(&trace, resolved.params().scenario),
            resolved: *resolved,
            first_attempts,
            later_attempts,
            tenures: events::tenures(&trace),
            keys: events::server_keys(&trace),
            lock_delays: Vec::new(),
            service_faults: events::service_faults(&trace),
            reads: Vec::new(),
            jobs: progress::scheduled_jobs(&trace, &work_overlaps),
            idle_intervals: progress::idle_intervals(&trace),
            accepted_writes: Vec::new(),
            rejected_writes: Vec::new(),
            lease_overlap: None,
            work_overlaps,
            trace,
        };
        let proofs = run.trace.proofs();
        run.collect_writes(&proofs);
        for event in &run.trace.events {
            if let EventKind::LockDelayBegan { until } = event.kind {
                run.lock_delays.push(Interval { from: event.at, to: until });
            }
        }
        for turn in &mut run.tenures {
            turn.server_count = run.keys.iter().filter(|key| is_held_at_grant(key, turn)).count();
            let own = run.first_attempts.iter().chain(&run.later_attempts);
            let mut own = own.filter(|client| client.id == turn.client);
            let is_within = |over: &Time| turn.span.contains(*over) && *over > turn.span.from;
            if turn.end_reason == Some(LockEndReason::Expired)
                && let Some(over) = own.find_map(|client| client.lease_expired_at.filter(is_within))
            {
                turn.lease_expired_at = over;
            }
        }
        for client in run.first_attempts.iter_mut().chain(&mut run.later_attempts) {
            client.resolve_tenure(&run.tenures);
        }
        // A leader reads too often to show it.
        if !run.is_recurring() {
            run.reads = run.find_reads();
        }
        run.lease_overlap = run.find_lease_overlap(&proofs);
        run
    }

    /// The setup of the run.
    pub fn setup(&self) -> &Setup {
        &self.trace.setup
    }

    /// What the clients do with the lock.
    pub fn workload(&self) -> WorkloadKind {
        self.setup().workload.kind()
    }

    /// Whether the clients do their work again and again.
    pub fn is_recurring(&self) -> bool {
        self.workload().repeats()
    }

    /// What a client did.
    pub fn first_attempt(&self, id: ClientId) -> &ClientAttempt {
        &self.first_attempts[id.index()]
    }

    /// Everything that clients did, with an entry for each time that one began.
    pub fn attempts(&self) -> impl Iterator<Item = &ClientAttempt> {
        self.first_attempts.iter().chain(&self.later_attempts)
    }

    /// What a client did at a moment.
    pub fn attempt_at(&self, id: ClientId, at: Time) -> &ClientAttempt {
        let later =
            self.later_attempts.iter().rfind(|client| client.id == id && client.started_at <= at);
        later.unwrap_or(self.first_attempt(id))
    }

    /// Who has a turn with the lock, by its place.
    pub fn attempt_for_tenure(&self, turn: usize) -> &ClientAttempt {
        let own = self.attempts().find(|client| client.tenure == Some(turn));
        own.unwrap_or(self.first_attempt(self.tenures[turn].client))
    }

    /// Whether a turn began with a renewal of client-go that took a lost lock again.
    pub(crate) fn is_reacquired_by_renewal(&self, turn: &Tenure) -> bool {
        let client = self.attempt_at(turn.client, turn.span.from);
        self.setup().profile().is_timed_by_waiters()
            && client.lock_lost_at.is_some_and(|lost| lost < turn.span.from)
            && turn.span.from < client.hold_ended_at
    }

    /// Whether a lock ended because TCP keepalive gave up on its holder.
    pub fn has_keepalive_timeout(&self) -> bool {
        let keepalive = self.setup().profile().keepalive();
        self.tenures.iter().filter(|turn| turn.end_reason == Some(LockEndReason::Disconnected)).any(
            |turn| {
                let mut cuts =
                    self.attempts().filter(|it| it.id == turn.client).flat_map(|it| &it.partitions);
                cuts.any(|cut| cut.span.from + keepalive == turn.span.to)
            },
        )
    }

    /// How many servers there are, if there are several.
    pub fn multi_server_count(&self) -> Option<usize> {
        Some(usize::from(self.setup().servers())).filter(|&servers| servers > 1)
    }

    /// Whether there are several servers, and something happens to single ones.
    pub fn has_per_server_faults(&self) -> bool {
        let is_cut =
            self.attempts().flat_map(|client| &client.partitions).any(|cut| cut.server.is_some());
        self.multi_server_count().is_some() && (is_cut || !self.service_faults.is_empty())
    }

    /// The token of a turn, if the storage checks tokens. Otherwise it would only distract.
    pub fn checked_token(&self, turn: &Tenure) -> Option<Token> {
        turn.token.filter(|_| self.setup().check.kind() == StorageCheckKind::Fencing)
    }

    /// All writes that arrived at the storage, in order.
    pub fn arrivals(&self) -> Vec<WriteArrival> {
        let arrival = |at: Time, write: Write, is_decisive: bool| WriteArrival {
            at,
            write,
            is_decisive,
            is_slow: self.is_slow_write(&write, at),
        };
        let saved = self.accepted_writes.iter().map(|saved| {
            arrival(saved.at, saved.write, !saved.overwritten.is_empty() || saved.is_duplicate)
        });
        let refused =
            self.rejected_writes.iter().map(|refused| arrival(refused.at, refused.write, true));
        let mut all: Vec<WriteArrival> = saved.chain(refused).collect();
        all.sort_by_key(|arrival| arrival.at);
        all
    }

    /// The writes that the picture makes room for. Of a leader's, those are the late ones, the first
    /// refusal and the last loss.
    pub fn featured_arrivals(&self) -> Vec<WriteArrival> {
        let decisive = [
            self.rejected_writes.first().map(|it| it.write),
            self.last_lost_update().map(|it| it.write),
        ];
        let mut all = self.arrivals();
        all.retain(|it| {
            !self.workload().is_leader() || it.is_slow || decisive.contains(&Some(it.write))
        });
        all
    }

    /// Whether a write took much longer than messages do.
    pub fn is_slow_write(&self, write: &Write, arrived: Time) -> bool {
        let usual = self.setup().max_latency() * 3;
        arrived.since(write.sent_at) > usual.max(Duration::from_millis(300))
    }

    /// The last write that made data disappear.
    pub fn last_lost_update(&self) -> Option<&AcceptedWrite> {
        self.accepted_writes.iter().rev().find(|saved| !saved.overwritten.is_empty())
    }

    /// Everybody whose data disappeared, in order.
    pub fn overwritten_clients(&self) -> Vec<ClientId> {
        sorted_unique(
            self.accepted_writes.iter().flat_map(|saved| saved.overwritten.iter().copied()),
        )
    }

    /// The first late write that was refused.
    pub fn first_late_rejection(&self) -> Option<&RejectedWrite> {
        self.rejected_writes.iter().find(|refused| refused.is_late)
    }

    /// The first write that was refused though its sender had the lock.
    pub fn first_holder_rejection(&self) -> Option<&RejectedWrite> {
        self.rejected_writes.iter().find(|refused| !refused.is_late)
    }

    /// Whether a client has the lock at a moment, by the account of the service.
    pub(crate) fn holds_lock(&self, client: ClientId, at: Time) -> bool {
        self.tenures.iter().any(|turn| turn.client == client && turn.span.contains(at))
    }

    /// The turn of the client that has the lock at a moment, by the account of the service.
    pub fn tenure_at(&self, at: Time) -> Option<&Tenure> {
        self.tenures.iter().find(|turn| turn.span.contains(at))
    }

    /// The clients that think at a moment that they have the lock, whether they do or not.
    pub fn presumed_holders(&self, at: Time) -> impl Iterator<Item = ClientId> {
        self.attempts()
            .filter(move |it| it.acquired_at.is_some_and(|got| got <= at) && at < it.hold_ended_at)
            .map(|it| it.id)
    }

    /// Whether the last lease that a client knew of was over at a moment.
    pub(crate) fn is_local_lease_expired(&self, client: ClientId, at: Time) -> bool {
        self.local_deadline(client, at).is_some_and(|end| end <= at)
    }

    /// The end of the last lease that a client knew of at a moment.
    pub(crate) fn local_deadline(&self, client: ClientId, at: Time) -> Option<Time> {
        let events = self.trace.events.iter().rev();
        let mut own = events.filter(|event| event.at <= at && event.client() == Some(client));
        own.find_map(|event| match event.kind {
            EventKind::Acquired { until, .. } | EventKind::Renewed { until } => Some(until),
            _ => None,
        })
    }

    /// The first turn of a single update, and the end of its lease, if the lock ends before that.
    pub fn unused_lease(&self) -> Option<(&Tenure, Time)> {
        let turn = self
            .tenures
            .first()
            .filter(|_| !self.is_recurring() && self.multi_server_count().is_none())?;
        let until = self.local_deadline(turn.client, turn.span.to)?;
        (turn.span.to < until && until != NEVER).then_some((turn, until))
    }

    /// The first late write that was accepted.
    pub(crate) fn first_accepted_late_write(&self) -> Option<&AcceptedWrite> {
        self.accepted_writes.iter().find(|saved| saved.is_late)
    }

    /// The first write that made data disappear, or was a duplicate.
    pub fn first_violating_write(&self) -> Option<&AcceptedWrite> {
        self.accepted_writes
            .iter()
            .find(|saved| saved.is_duplicate || !saved.overwritten.is_empty())
    }

    /// Who loses the lock at a moment without releasing it.
    pub fn displaced_holder(&self, at: Time) -> Option<DisplacedHolder> {
        let is_lost =
            |turn: &&Tenure| turn.span.to == at && turn.end_reason != Some(LockEndReason::Released);
        let client = self.tenures.iter().find(is_lost)?.client;
        let is_left = |key: &&ServerKey| key.client == client && key.span.contains(at);
        Some(DisplacedHolder { client, servers_left: self.keys.iter().filter(is_left).count() })
    }

    /// The client that stays with the old primary in a failover at a moment.
    pub fn client_on_old_primary(&self, at: Time) -> Option<ClientId> {
        self.trace
            .events
            .iter()
            .filter(|event| event.at == at)
            .find_map(|event| event.kind.client_on_old_primary())
    }

    /// The message that tells a client of its turn, if it is held up or lost. `None` with several
    /// servers, because each sends its own.
    pub(crate) fn delayed_grant<'a>(
        &self,
        client: &'a ClientAttempt,
        turn: usize,
    ) -> Option<&'a DelayedMessage> {
        let turn = self.tenures.get(turn).filter(|turn| turn.client == client.id)?;
        let is_news = |delayed: &&DelayedMessage| {
            delayed.at == turn.span.from
                && matches!(delayed.route, Route::FromService(_))
                && matches!(delayed.topic, MessageTopic::Grant | MessageTopic::Notification)
        };
        client.delayed_messages.iter().find(is_news).filter(|_| self.multi_server_count().is_none())
    }

    /// Whether a turn expired by the clock of another client, while its lease was still good.
    pub(crate) fn expired_by_clock_skew(&self, turn: &Tenure) -> bool {
        turn.end_reason == Some(LockEndReason::Expired)
            && self.setup().profile().uses_client_clocks()
            && !self.is_local_lease_expired(turn.client, turn.span.to)
    }

    /// What happened to the lock service at the moment at which a turn ended.
    pub(crate) fn service_fault_at(&self, at: Time) -> Option<&ServiceFault> {
        self.service_faults.iter().find(|fault| fault.span.from == at)
    }

    fn collect_writes(&mut self, proofs: &[Proof]) {
        let proves = |property: Property, event: usize| {
            proofs.iter().any(|proof| {
                proof.property == property && proof.events.binary_search(&event).is_ok()
            })
        };
        for (index, event) in self.trace.events.iter().enumerate() {
            match event.kind {
                EventKind::WriteAccepted { write, version } => {
                    let (read, unread) = self.accepted_writes.split_at(
                        self.accepted_writes.partition_point(|it| it.version <= write.base_version),
                    );
                    let parts_of = |saved: &[AcceptedWrite]| {
                        saved.last().map(|it| it.authors.clone()).unwrap_or_default()
                    };
                    let authors = sorted_unique(parts_of(read).into_iter().chain([write.client]));
                    let overwritten = if write.period.is_some() {
                        // An e-mail replaces nothing.
                        Vec::new()
                    } else if self.is_recurring() {
                        // A leader has many lines in the file, so its name there proves nothing.
                        sorted_unique(unread.iter().map(|it| it.write.client))
                    } else {
                        sorted_unique(
                            parts_of(unread).into_iter().filter(|part| !authors.contains(part)),
                        )
                    };
                    let is_late = proves(Property::LateWrite, index);
                    self.accepted_writes.push(AcceptedWrite {
                        event: index,
                        at: event.at,
                        write,
                        version,
                        is_late,
                        authors,
                        overwritten,
                        is_duplicate: proves(Property::Duplicate, index),
                    });
                }
                EventKind::WriteRejected { write, reason } => {
                    let is_late = proves(Property::LateRejection, index);
                    self.rejected_writes.push(RejectedWrite {
                        event: index,
                        at: event.at,
                        write,
                        is_late,
                        reason,
                    });
                }
                _ => {}
            }
        }
    }

    fn find_lease_overlap(&self, proofs: &[Proof]) -> Option<Overlap> {
        let proof = proofs.iter().find(|proof| proof.property == Property::LeaseOverlap)?;
        let at = |place: usize| proof.events.get(place).map(|&event| self.trace.events[event].at);
        let (from, to) = (at(0)?, at(1).unwrap_or(self.end));
        let had = |client: &&ClientAttempt| {
            client.acquired_at.is_some_and(|got| got <= from) && client.hold_ended_at > from
        };
        let clients: Vec<ClientId> =
            sorted_unique(self.attempts().filter(had).map(|client| client.id));
        let clients = clients[clients.len().saturating_sub(2)..].to_vec();
        (clients.len() == 2).then_some(Overlap { span: Interval { from, to }, clients })
    }
}

/// Several clients in order, each once.
fn sorted_unique(clients: impl Iterator<Item = ClientId>) -> Vec<ClientId> {
    let mut all: Vec<ClientId> = clients.collect();
    all.sort_unstable();
    all.dedup();
    all
}

/// Whether a client had a key when its turn began.
fn is_held_at_grant(key: &ServerKey, turn: &Tenure) -> bool {
    key.client == turn.client && key.span.from <= turn.span.from && key.span.to > turn.span.from
}
