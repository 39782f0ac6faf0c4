//! Goes through a run event by event, and knows which events are news.

use locksim_model::{
    ClientId, Duration, Event, EventKind, LockEndReason, MessageTopic, Node, Observer as _,
    OutcomeTracker, ServerId, Setup, Trace,
};

use crate::run::Run;

/// Why a try to get the lock came to nothing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AcquireFailure {
    /// Nobody answered.
    NoReply,
    /// Somebody else has the lock.
    HeldByOther,
    /// The client has the lock itself, from a try whose answer was lost.
    HeldBySelf,
    /// It got the lock, but too late to rely on it.
    TooLate,
    /// It did not win a majority of the servers.
    NoQuorum {
        /// How many servers said yes.
        grants: u8,
        /// How many answered at all.
        replies: u8,
    },
}

/// The tries of a client that came to nothing for the same reason. They are told at the first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AcquireFailureGroup {
    /// The place in the trace of the first.
    event: usize,
    client: ClientId,
    pub reason: AcquireFailure,
    pub count: usize,
}

impl AcquireFailureGroup {
    /// All refusals of a run.
    fn collect(trace: &Trace) -> Vec<AcquireFailureGroup> {
        let (servers, majority) = (trace.setup.servers(), trace.setup.profile().majority());
        let mut judge = OutcomeTracker::default();
        let mut found: Vec<AcquireFailureGroup> = Vec::new();
        for (event, happened) in trace.events.iter().enumerate() {
            judge.observe(*happened);
            let (EventKind::AcquireFailed { grants, replies, .. }, Some(client)) =
                (happened.kind, happened.client())
            else {
                continue;
            };
            let reason = match (grants, replies) {
                (won, _) if won >= majority => AcquireFailure::TooLate,
                (_, 0) => AcquireFailure::NoReply,
                _ if servers > 1 => AcquireFailure::NoQuorum { grants, replies },
                _ if judge.holds(client) && !trace.setup.profile().is_timed_by_waiters() => {
                    AcquireFailure::HeldBySelf
                }
                _ => AcquireFailure::HeldByOther,
            };
            // How many servers were won differs from try to try, and is told of the first.
            let is_same = |other: &&mut AcquireFailureGroup| {
                let alike =
                    std::mem::discriminant(&other.reason) == std::mem::discriminant(&reason);
                other.client == client && alike
            };
            match found.iter_mut().find(is_same) {
                Some(same) => same.count += 1,
                None => found.push(AcquireFailureGroup { event, client, reason, count: 1 }),
            }
        }
        found
    }
}

/// What has happened to a client so far.
#[derive(Clone, Copy, Default)]
pub struct ClientState {
    pub paused: bool,
    pub dead: bool,
    acquire_failed: bool,
    renewed: bool,
    /// Its promise was over at least once.
    lease_expired: bool,
    /// It was told that it has lost touch with the service.
    pub in_doubt: bool,
    /// It was in touch again at least once.
    session_resumed: bool,
    /// It can reach no lock server.
    partitioned: bool,
    /// It was given the lock, and a step has told so.
    granted: bool,
    /// It has heard that it holds the lock.
    pub acquired: bool,
    /// How many servers store its key.
    pub key_count: usize,
}

impl ClientState {
    fn apply(&mut self, kind: EventKind) {
        match kind {
            EventKind::Paused { .. } => self.paused = true,
            EventKind::Resumed => self.paused = false,
            EventKind::Crashed | EventKind::ShutDown { .. } => self.dead = true,
            EventKind::AcquireFailed { .. } => self.acquire_failed = true,
            EventKind::Renewed { .. } => self.renewed = true,
            EventKind::LocalLeaseExpired => self.lease_expired = true,
            EventKind::SessionSuspended => self.in_doubt = true,
            EventKind::Partitioned { server: None, .. } => self.partitioned = true,
            EventKind::PartitionHealed { server: None } => self.partitioned = false,
            EventKind::SessionResumed => (self.in_doubt, self.session_resumed) = (false, true),
            EventKind::Acquired { .. } => self.acquired = true,
            EventKind::Retrying | EventKind::JobDue { .. } => {
                let ClientState { paused, dead, partitioned, granted, key_count, .. } = *self;
                *self = ClientState {
                    paused,
                    dead,
                    partitioned,
                    granted,
                    key_count,
                    ..ClientState::default()
                };
            }
            _ => {}
        }
    }
}

/// A run, up to the event that is looked at.
pub struct TraceCursor<'a> {
    pub run: &'a Run,
    /// It has seen all events before that one.
    pub tracker: OutcomeTracker,
    client_states: [ClientState; ClientId::MAX],
    acquire_failures: Vec<AcquireFailureGroup>,
    /// The servers whose last key came from a try that failed. No step tells of such a key.
    servers_with_orphan_key: Vec<Node>,
}

impl<'a> TraceCursor<'a> {
    pub fn new(run: &'a Run) -> TraceCursor<'a> {
        TraceCursor {
            run,
            tracker: OutcomeTracker::default(),
            client_states: [ClientState::default(); ClientId::MAX],
            acquire_failures: AcquireFailureGroup::collect(&run.trace),
            servers_with_orphan_key: Vec::new(),
        }
    }

    pub fn events(&self) -> &'a [Event] {
        &self.run.trace.events
    }

    pub fn setup(&self) -> &'a Setup {
        self.run.setup()
    }

    pub fn client_state(&self, client: ClientId) -> &ClientState {
        &self.client_states[client.index()]
    }

    /// Moves past an event.
    pub fn advance_past(&mut self, index: usize) {
        let event = &self.events()[index];
        self.tracker.observe(*event);
        match event.kind {
            EventKind::Granted { client, .. } => {
                self.client_states[client.index()].granted =
                    !self.attempt_fails(index, client) || self.is_grant_unnoticed(index, client);
            }
            EventKind::KeySet { client, .. } => {
                self.client_states[client.index()].key_count += 1;
                self.servers_with_orphan_key.retain(|server| *server != event.actor);
                if self.attempt_fails(index, client) {
                    self.servers_with_orphan_key.push(event.actor);
                }
            }
            EventKind::KeyRemoved { client, .. } => {
                let keys = &mut self.client_states[client.index()].key_count;
                *keys = keys.saturating_sub(1);
            }
            kind => {
                if let Some(client) = event.client() {
                    self.client_states[client.index()].apply(kind);
                }
            }
        }
    }

    /// Whether an event says something that no other step does.
    pub fn is_informative(&self, index: usize) -> bool {
        match self.events()[index].client() {
            Some(me) => self.is_informative_client_event(index, me),
            None => self.is_informative_server_event(index),
        }
    }

    fn is_informative_client_event(&self, index: usize, me: ClientId) -> bool {
        let known = self.client_state(me);
        let recurs = |is: fn(&EventKind) -> bool| self.count_after(index, me, is, 1) > 0;
        match self.events()[index].kind {
            EventKind::LockRequested => !known.acquire_failed,
            EventKind::Renewed { .. } => !known.renewed,
            // If the lease was over when the client heard of the lock, that step has said so.
            EventKind::LocalLeaseExpired => {
                self.setup().profile().has_lease()
                    && (self.tracker.has_local_lease(me) || known.dead)
                    && !(known.lease_expired
                        && recurs(|it| matches!(it, EventKind::Renewed { .. })))
            }
            EventKind::SessionSuspended => {
                !(known.session_resumed && recurs(|it| *it == EventKind::SessionResumed))
            }
            EventKind::SessionResumed => !known.session_resumed,
            EventKind::Partitioned { duration: None, .. } => {
                index == 0 || self.permanent_partitions(index - 1, me).is_empty()
            }
            _ => true,
        }
    }

    fn is_informative_server_event(&self, index: usize) -> bool {
        let (before, event) = (&self.events()[..index], self.events()[index]);
        let at_once = || before.iter().rev().take_while(|other| other.at == event.at);
        let is_first_key = || !at_once().any(|other| is_same_key_change(other.kind, event.kind));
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
                !before.iter().rev().any(|it| it.kind == event.kind)
            }
            EventKind::KeySet { client, .. } => {
                !self.attempt_fails(index, client) && is_first_key()
            }
            EventKind::KeyRemoved { client, .. } => {
                self.client_state(client).granted
                    && !self.servers_with_orphan_key.contains(&event.actor)
                    && is_first_key()
            }
            _ => true,
        }
    }

    /// The refusals that begin with an event.
    pub fn failures_starting_at(&self, index: usize) -> Option<&AcquireFailureGroup> {
        self.acquire_failures.iter().find(|refusals| refusals.event == index)
    }

    /// An event, and those that follow it at the same time.
    pub fn simultaneous_events(&self, index: usize) -> impl Iterator<Item = &'a Event> {
        let at = self.events()[index].at;
        self.events()[index..].iter().take_while(move |event| event.at == at)
    }

    /// The other ends of the connections that a client loses for good, in a row of events.
    pub fn permanent_partitions(&self, index: usize, me: ClientId) -> Vec<Option<ServerId>> {
        let cut = |event: &Event| match event.kind {
            EventKind::Partitioned { server, duration: None } if event.client() == Some(me) => {
                Some(server)
            }
            _ => None,
        };
        self.events()[index..].iter().map_while(cut).collect()
    }

    /// Whether a client does not hear that it is given the lock at an event, and finds a key of its
    /// own when it asks again.
    pub fn is_grant_unnoticed(&self, index: usize, me: ClientId) -> bool {
        let own = |refusals: &&AcquireFailureGroup| {
            (refusals.client, refusals.reason) == (me, AcquireFailure::HeldBySelf)
        };
        let granted =
            |event: &Event| matches!(event.kind, EventKind::Granted { client, .. } if client == me);
        self.acquire_failures.iter().find(own).is_some_and(|refusals| {
            self.events()[..refusals.event].iter().rposition(granted) == Some(index)
        })
    }

    /// How long it takes until something happens to the actor of an event. `None`: it never does.
    /// If faults overlap, only this shows how long they last together.
    pub fn time_until(&self, index: usize, is: impl Fn(EventKind) -> bool) -> Option<Duration> {
        let Event { at, actor, .. } = self.events()[index];
        let ends = |event: &&Event| event.actor == actor && is(event.kind);
        self.events()[index..].iter().find(ends).map(|end| end.at.since(at))
    }

    /// How often something happens to a client after an event, counted up to `most`.
    pub fn count_after(
        &self,
        index: usize,
        me: ClientId,
        is: fn(&EventKind) -> bool,
        most: usize,
    ) -> usize {
        let own = |event: &&Event| event.client() == Some(me) && is(&event.kind);
        self.events()[index + 1..].iter().filter(own).take(most).count()
    }

    /// Whether a client is given the lock at an event, but the news of that is lost. The next step
    /// tells that.
    fn is_grant_reply_lost(&self, index: usize) -> bool {
        let [event, next] = [index, index + 1].map(|index| self.events().get(index));
        let is_grant = |event: &Event| matches!(event.kind, EventKind::Granted { .. });
        let is_lost = |event: &Event| {
            matches!(
                event.kind,
                EventKind::MessageDelayed { topic: MessageTopic::Grant, by: None, .. }
            )
        };
        self.setup().servers() == 1 && event.is_some_and(is_grant) && next.is_some_and(is_lost)
    }

    /// Whether a client's present try fails, or is not over when the run is, whatever the servers
    /// have said to it.
    fn attempt_fails(&self, index: usize, me: ClientId) -> bool {
        if self.is_grant_reply_lost(index) {
            return false;
        }
        let own = self.events()[index..].iter().filter(|event| event.client() == Some(me));
        let end = own.map(|event| event.kind).find(|kind| {
            matches!(
                kind,
                EventKind::Acquired { .. }
                    | EventKind::AcquireFailed { .. }
                    | EventKind::JobDue { .. }
            )
        });
        match end {
            Some(kind) => matches!(kind, EventKind::AcquireFailed { .. }),
            None => {
                self.client_state(me).acquire_failed && self.run.trace.outcome.waiting.contains(&me)
            }
        }
    }
}

/// Whether the same thing happens to the keys of the same client, on whichever server.
pub fn is_same_key_change(one: EventKind, other: EventKind) -> bool {
    match (one, other) {
        (EventKind::KeySet { client, .. }, EventKind::KeySet { client: same, .. })
        | (EventKind::KeyRemoved { client, .. }, EventKind::KeyRemoved { client: same, .. }) => {
            client == same
        }
        _ => false,
    }
}
