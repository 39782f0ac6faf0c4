//! Iterates over a trace, tracking client state and deciding which events are worth reporting.

use locksim_model::engine::OutcomeTracker;
use locksim_model::event::{LockEndReason, MessageTopic, Node, Observer as _};
use locksim_model::{ClientId, Duration, Event, EventKind, ProcessId, ServerId, Setup, Trace};

use crate::run::Run;

/// The reason why an attempt to acquire the lock failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AcquireFailure {
    /// No server replied.
    NoReply,
    /// Another client holds the lock.
    HeldByOther,
    /// The client itself holds the lock, from an earlier attempt whose reply was lost.
    HeldBySelf,
    /// The client's previous process holds the lock.
    HeldByPredecessor,
    /// The lock was granted, but too late for the client to rely on it.
    TooLate,
    /// The client did not reach a quorum of servers.
    NoQuorum {
        /// The number of servers that granted the lock.
        grants: u8,
        /// The number of servers that replied.
        replies: u8,
    },
    /// Several attempts did not reach a quorum, with different numbers of grants or replies.
    VaryingVotes,
}

impl AcquireFailure {
    /// Returns what two failures share, or `None` if they have different reasons.
    fn common(self, other: AcquireFailure) -> Option<AcquireFailure> {
        use AcquireFailure::{NoQuorum, VaryingVotes};
        match (self, other) {
            _ if self == other => Some(self),
            (NoQuorum { .. } | VaryingVotes, NoQuorum { .. }) => Some(VaryingVotes),
            _ => None,
        }
    }
}

/// All of one client's attempts that failed for the same reason. The step log reports the whole
/// group once, at the first failure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AcquireFailureGroup {
    /// The trace index of the first failure.
    event: usize,
    client: ClientId,
    pub reason: AcquireFailure,
    pub count: usize,
}

impl AcquireFailureGroup {
    /// Groups all failed attempts in a trace by client and reason.
    fn collect(trace: &Trace) -> Vec<AcquireFailureGroup> {
        let servers = trace.setup.servers();
        let majority = trace.setup.profile().majority();
        let mut tracker = OutcomeTracker::default();
        let mut groups: Vec<AcquireFailureGroup> = Vec::new();
        for (index, event) in trace.events.iter().enumerate() {
            tracker.observe(*event);
            let EventKind::AcquireFailed { grants, replies, .. } = event.kind else { continue };
            let Some(client) = event.client() else { continue };

            let reason = match (grants, replies) {
                (grants, _) if grants >= majority => AcquireFailure::TooLate,
                (_, 0) => AcquireFailure::NoReply,
                _ if servers > 1 => AcquireFailure::NoQuorum { grants, replies },
                _ if tracker.holds(client) && !trace.setup.profile().is_timed_by_waiters() => {
                    AcquireFailure::HeldBySelf
                }
                _ if tracker
                    .holder()
                    .is_some_and(|holder| holder.precedes(tracker.process(client))) =>
                {
                    AcquireFailure::HeldByPredecessor
                }
                _ => AcquireFailure::HeldByOther,
            };

            let mut own = groups.iter_mut().filter(|group| group.client == client);
            match own.find_map(|group| Some((group.reason.common(reason)?, group))) {
                Some((common, group)) => {
                    group.reason = common;
                    group.count += 1;
                }
                None => groups.push(AcquireFailureGroup { event: index, client, reason, count: 1 }),
            }
        }
        groups
    }
}

/// A client's state at the cursor's position.
#[derive(Clone, Copy, Default)]
pub struct TrackedClient {
    pub paused: bool,
    pub dead: bool,
    /// What is forgotten when the client retries, or its next job is due.
    pub attempt: AttemptState,
    /// Whether the client is partitioned from all lock servers.
    partitioned: bool,
    /// Whether the step log reported the most recent grant of the lock to this client.
    granted: bool,
    /// Whether a fault has adjusted the client's clock.
    pub clock_changed: bool,
}

/// The part of a client's state that belongs to one attempt.
#[derive(Clone, Copy, Default)]
pub struct AttemptState {
    acquire_failed: bool,
    renewed: bool,
    /// Whether the local lease has expired at least once.
    lease_expired: bool,
    /// Whether the client knows that its session is suspended.
    pub in_doubt: bool,
    /// Whether the session has resumed at least once.
    session_resumed: bool,
    /// Whether the client has learned that it holds the lock.
    pub acquired: bool,
}

impl TrackedClient {
    fn apply(&mut self, kind: EventKind) {
        match kind {
            EventKind::Paused { .. } => self.paused = true,
            EventKind::Resumed => self.paused = false,
            EventKind::Crashed | EventKind::ShutDown { .. } => self.dead = true,
            EventKind::AcquireFailed { .. } => self.attempt.acquire_failed = true,
            EventKind::Renewed { .. } => self.attempt.renewed = true,
            EventKind::LocalLeaseExpired => self.attempt.lease_expired = true,
            EventKind::ClientClockChanged { .. } => self.clock_changed = true,
            EventKind::SessionSuspended => self.attempt.in_doubt = true,
            EventKind::Partitioned { server: None, .. } => self.partitioned = true,
            EventKind::PartitionHealed { server: None } => self.partitioned = false,
            EventKind::SessionResumed => {
                self.attempt.in_doubt = false;
                self.attempt.session_resumed = true;
            }
            EventKind::Acquired { .. } => self.attempt.acquired = true,
            EventKind::Restarted => {
                *self = TrackedClient {
                    paused: false,
                    dead: false,
                    attempt: AttemptState::default(),
                    ..*self
                }
            }
            EventKind::Retrying | EventKind::JobDue { .. } => {
                self.attempt = AttemptState::default()
            }
            _ => {}
        }
    }
}

/// A position in a trace, with the state accumulated up to that position.
pub struct TraceCursor<'a> {
    pub run: &'a Run,
    /// The outcome tracker, which has observed all events before the current one.
    pub tracker: OutcomeTracker,
    client_states: [TrackedClient; ClientId::MAX],
    acquire_failures: Vec<AcquireFailureGroup>,
    /// The lock keys of a multi-server lock, each as its server and its owner.
    keys: Vec<(Node, ProcessId)>,
    /// The servers on which the most recent lock key was set by an attempt that then failed. The
    /// step log does not mention those keys.
    servers_with_orphan_key: Vec<Node>,
}

impl<'a> TraceCursor<'a> {
    pub fn new(run: &'a Run) -> TraceCursor<'a> {
        TraceCursor {
            run,
            tracker: OutcomeTracker::default(),
            client_states: [TrackedClient::default(); ClientId::MAX],
            acquire_failures: AcquireFailureGroup::collect(&run.trace),
            keys: Vec::new(),
            servers_with_orphan_key: Vec::new(),
        }
    }

    pub fn events(&self) -> &'a [Event] {
        &self.run.trace.events
    }

    pub fn setup(&self) -> &'a Setup {
        self.run.setup()
    }

    pub fn client_state(&self, client: ClientId) -> &TrackedClient {
        &self.client_states[client.index()]
    }

    /// Returns the number of servers that store the lock key of `process`.
    pub fn key_count(&self, process: ProcessId) -> usize {
        self.keys.iter().filter(|(_, owner)| *owner == process).count()
    }

    /// Returns whether the event at `index`, which must concern `client`, is about its latest process.
    pub fn is_about_latest_process(&self, index: usize, client: ClientId) -> bool {
        self.events()[index].process_of(client) == self.tracker.process(client)
    }

    /// Updates the state with the event at `index`.
    pub fn advance_past(&mut self, index: usize) {
        let event = &self.events()[index];
        self.tracker.observe(*event);
        for client in self.setup().client_ids().filter(|client| ends_interruption(event, *client)) {
            self.client_states[client.index()].attempt.renewed = false;
        }
        match event.kind {
            EventKind::Granted { client, .. } => {
                self.client_states[client.index()].granted =
                    !self.attempt_fails(index, client) || self.is_grant_unnoticed(index, client);
            }
            EventKind::KeySet { client, .. } => {
                self.keys.retain(|(server, _)| *server != event.actor);
                self.keys.push((event.actor, event.process_of(client)));
                self.servers_with_orphan_key.retain(|server| *server != event.actor);
                if self.attempt_fails(index, client) {
                    self.servers_with_orphan_key.push(event.actor);
                }
            }
            EventKind::KeyRemoved { .. } => self.keys.retain(|(server, _)| *server != event.actor),
            kind => {
                if let Some(client) = event.client() {
                    self.client_states[client.index()].apply(kind);
                }
            }
        }
    }

    /// Returns whether an event adds information that no other step provides.
    pub fn is_informative(&self, index: usize) -> bool {
        match self.events()[index].client() {
            Some(me) => self.is_informative_client_event(index, me),
            None => self.is_informative_server_event(index),
        }
    }

    fn is_informative_client_event(&self, index: usize, me: ClientId) -> bool {
        let state = self.client_state(me);
        let recurs =
            |predicate: fn(&EventKind) -> bool| self.count_after(index, me, predicate, 1) > 0;
        match self.events()[index].kind {
            EventKind::LockRequested => !state.attempt.acquire_failed,
            EventKind::Renewed { .. } => !state.attempt.renewed,
            // Skip the expiry if the lease had already expired when the client acquired the lock,
            // because the acquisition step says so.
            EventKind::LocalLeaseExpired => {
                let is_renewal = |kind: &EventKind| matches!(kind, EventKind::Renewed { .. });
                let is_temporary_repeat = || state.attempt.lease_expired && recurs(is_renewal);
                self.setup().profile().has_lease()
                    && (self.tracker.has_local_lease(me) || state.dead)
                    && !is_temporary_repeat()
            }
            EventKind::SessionSuspended => {
                !(state.attempt.session_resumed
                    && recurs(|kind| *kind == EventKind::SessionResumed))
            }
            EventKind::SessionResumed => !state.attempt.session_resumed,
            EventKind::Partitioned { duration: None, .. } => {
                index == 0 || self.permanent_partitions(index - 1, me).is_empty()
            }
            _ => true,
        }
    }

    fn is_informative_server_event(&self, index: usize) -> bool {
        let before = &self.events()[..index];
        let event = self.events()[index];
        let simultaneous = || before.iter().rev().take_while(|other| other.at == event.at);
        let is_first_key_change =
            || !simultaneous().any(|other| is_same_key_change(other.kind, event.kind));
        match event.kind {
            EventKind::Queued { .. }
            | EventKind::WaiterRemoved { reason: LockEndReason::Released, .. } => {
                !self.run.workload().is_scheduled()
            }
            EventKind::Granted { client, .. } => {
                self.is_grant_unnoticed(index, client) || !self.attempt_fails(index, client)
            }
            EventKind::LockEnded { reason: LockEndReason::Released, .. }
                if self.setup().servers() > 1 =>
            {
                false
            }
            EventKind::LockEnded { client, .. } | EventKind::NothingToRelease { client } => {
                self.client_state(client).granted
            }
            EventKind::RenewedByOther { .. } => {
                !before.iter().rev().any(|earlier| earlier.kind == event.kind)
            }
            EventKind::KeySet { client, .. } => {
                !self.attempt_fails(index, client) && is_first_key_change()
            }
            EventKind::KeyRemoved { client, .. } => {
                self.client_state(client).granted
                    && !self.servers_with_orphan_key.contains(&event.actor)
                    && is_first_key_change()
            }
            _ => true,
        }
    }

    /// Returns the group of failed attempts that starts at `index`.
    pub fn failures_starting_at(&self, index: usize) -> Option<&AcquireFailureGroup> {
        self.acquire_failures.iter().find(|group| group.event == index)
    }

    /// Returns the event at `index` and the following events with the same timestamp.
    pub fn simultaneous_events(&self, index: usize) -> impl Iterator<Item = &'a Event> {
        let at = self.events()[index].at;
        self.events()[index..].iter().take_while(move |event| event.at == at)
    }

    /// Returns the servers that a client is permanently partitioned from by the event at `index`
    /// and by the partition events that directly follow it. `None` stands for all servers.
    pub fn permanent_partitions(&self, index: usize, me: ClientId) -> Vec<Option<ServerId>> {
        let partition = |event: &Event| match event.kind {
            EventKind::Partitioned { server, duration: None } if event.client() == Some(me) => {
                Some(server)
            }
            _ => None,
        };
        self.events()[index..].iter().map_while(partition).collect()
    }

    /// Returns whether the client never receives the grant at `index`, and so finds its own lock
    /// key when it retries.
    pub fn is_grant_unnoticed(&self, index: usize, me: ClientId) -> bool {
        let is_held_by_self = |group: &&AcquireFailureGroup| {
            (group.client, group.reason) == (me, AcquireFailure::HeldBySelf)
        };
        let is_grant =
            |event: &Event| matches!(event.kind, EventKind::Granted { client, .. } if client == me);
        self.acquire_failures.iter().find(is_held_by_self).is_some_and(|group| {
            self.events()[..group.event].iter().rposition(is_grant) == Some(index)
        })
    }

    /// Returns the time from the event at `index` until the next event on the same node that
    /// matches `predicate`, if there is one. For overlapping faults, this is their combined
    /// duration.
    pub fn time_until(
        &self,
        index: usize,
        predicate: impl Fn(EventKind) -> bool,
    ) -> Option<Duration> {
        let Event { at, actor, .. } = self.events()[index];
        let is_end = |event: &&Event| event.actor == actor && predicate(event.kind);
        self.events()[index..].iter().find(is_end).map(|end| end.at.since(at))
    }

    /// Counts a client's events after `index` that match `predicate`, up to `max`.
    pub fn count_after(
        &self,
        index: usize,
        me: ClientId,
        predicate: fn(&EventKind) -> bool,
        max: usize,
    ) -> usize {
        let is_match = |event: &&Event| event.client() == Some(me) && predicate(&event.kind);
        self.events()[index + 1..].iter().filter(is_match).take(max).count()
    }

    /// Returns whether the event at `index` is a grant whose reply is lost. The next step reports
    /// the loss.
    fn is_grant_reply_lost(&self, index: usize) -> bool {
        let event = self.events().get(index);
        let next = self.events().get(index + 1);
        let is_grant = |event: &Event| matches!(event.kind, EventKind::Granted { .. });
        let is_lost = |event: &Event| {
            matches!(
                event.kind,
                EventKind::MessageDelayed { topic: MessageTopic::Grant, by: None, .. }
            )
        };
        self.setup().servers() == 1 && event.is_some_and(is_grant) && next.is_some_and(is_lost)
    }

    /// Returns whether a client's current attempt fails, even if some servers granted the lock. An
    /// attempt also counts as failed if the client is still retrying when the run ends.
    fn attempt_fails(&self, index: usize, me: ClientId) -> bool {
        if self.is_grant_reply_lost(index) || !self.is_about_latest_process(index, me) {
            return false;
        }
        let client_events =
            self.events()[index..].iter().filter(|event| event.client() == Some(me));
        let end = client_events.map(|event| event.kind).find(|kind| {
            matches!(
                kind,
                EventKind::Acquired { .. }
                    | EventKind::AcquireFailed { .. }
                    | EventKind::JobDue { .. }
                    | EventKind::Restarted
            )
        });
        match end {
            Some(kind) => matches!(kind, EventKind::AcquireFailed { .. }),
            None => {
                self.client_state(me).attempt.acquire_failed
                    && self.run.trace.outcome.waiting.contains(&me)
            }
        }
    }
}

/// Returns whether two events make the same change (set or remove) to the same client's lock key,
/// possibly on different servers.
pub fn is_same_key_change(left: EventKind, right: EventKind) -> bool {
    match (left, right) {
        (EventKind::KeySet { client, .. }, EventKind::KeySet { client: other, .. })
        | (EventKind::KeyRemoved { client, .. }, EventKind::KeyRemoved { client: other, .. }) => {
            client == other
        }
        _ => false,
    }
}

/// Returns whether `client` can renew again after `event`. Its next renewal is then worth a line.
pub fn ends_interruption(event: &Event, client: ClientId) -> bool {
    match event.kind {
        EventKind::OutageEnded => true,
        EventKind::Resumed
        | EventKind::Reconnected
        | EventKind::PartitionHealed { server: None } => event.client() == Some(client),
        _ => false,
    }
}
