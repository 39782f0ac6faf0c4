//! The lock and its servers at one instant.

use locksim_model::event::{LockEndReason, Node, Token};
use locksim_model::fault::ClockDirection;
use locksim_model::{ClientId, Duration, Event, EventKind, ProcessId, ServerId, Time};

use super::ClockOffset;
use crate::Run;
use crate::sort::CompactSort as _;

/// The state of the lock service.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ServiceState {
    /// The lock, according to the service.
    pub lock: LockState,
    /// Whether the holder is a process that a restart has replaced.
    pub is_holder_replaced: bool,
    /// Whether the whole service has an outage.
    pub has_outage: bool,
    /// How far the latest failover has come, if there has been one.
    pub failover: Option<FailoverPhase>,
    /// The holder according to the servers that would take over in a first failover.
    pub replicated_holder: Option<ClientId>,
    /// The servers that clients contact, in order.
    pub servers: Vec<ServerState>,
}

/// Who holds the lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum LockState {
    /// Nobody has held it yet.
    #[default]
    Unused,
    /// The service considers a client the holder.
    Held {
        /// The holder.
        holder: ProcessId,
        /// The fencing token that came with the lock.
        token: Option<Token>,
        /// What is left of the lease.
        lease: LeaseState,
    },
    /// Nobody can acquire it for this much longer, because of a lock-delay.
    Delayed(Duration),
    /// Nobody holds it anymore.
    Free(EndedLock),
}

impl LockState {
    /// Returns the client that the service considers the holder, even if its lease has expired.
    pub fn holder(self) -> Option<ClientId> {
        if let LockState::Held { holder, .. } = self { Some(holder.client) } else { None }
    }
}

/// The end of a tenure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct EndedLock {
    /// The former holder.
    pub client: ClientId,
    /// The reason that the service gives.
    pub reason: LockEndReason,
}

/// What is left of the holder's lease.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LeaseState {
    /// The lock never expires.
    Unlimited,
    /// It expires after this long, unless it is renewed.
    Remaining(Duration),
    /// No server times it, and the next leader will restart it.
    Suspended,
    /// It has expired, but the service has not removed the lock yet.
    Expired,
}

/// The progress of a failover.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FailoverPhase {
    /// The service has no leader.
    Electing,
    /// The replica has taken over, but the old primary still serves this client.
    SplitBrain(ClientId),
    /// Another server has taken over.
    Complete,
}

/// The state of one lock server.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ServerState {
    /// The owner of its key, for a multi-server lock.
    pub key: Option<ClientId>,
    /// The clients whose keys it has stored so far, each once, in the order of their first keys.
    pub past_owners: Vec<ClientId>,
    /// Whether it has crashed, and has not restarted yet.
    pub is_down: bool,
    /// Whether it has come back from a crash.
    pub has_restarted: bool,
    /// The adjustments of its clock.
    pub clock: ClockOffset,
}

impl ServiceState {
    pub(super) fn of(run: &Run, past: &[Event], at: Time) -> ServiceState {
        let profile = run.setup().profile();
        let lag = profile.replication_lag();
        let servers = vec![ServerState::default(); profile.servers.into()];
        let mut state = ServiceState { servers, ..ServiceState::default() };
        for event in past {
            state.apply(event, at);
            if lag.is_some_and(|lag| event.at + lag <= at) {
                state.replicated_holder = state.lock.holder();
            }
        }
        let is_suspended = profile.suspends_leases()
            && (state.has_outage || state.failover == Some(FailoverPhase::Electing));
        if let LockState::Held { holder, lease, .. } = &mut state.lock {
            state.is_holder_replaced = past.iter().any(|event| {
                event.client().is_some_and(|client| holder.precedes(event.process_of(client)))
            });
            *lease = match deadline(run, *holder, &state.servers, at) {
                None => LeaseState::Unlimited,
                Some(_) if is_suspended => LeaseState::Suspended,
                Some(deadline) if deadline <= at => LeaseState::Expired,
                Some(deadline) => LeaseState::Remaining(deadline.since(at)),
            };
        }
        state
    }

    /// Returns the client that holds the lock, unless a previous process of it has left that behind.
    pub fn live_holder(&self) -> Option<ClientId> {
        if self.is_holder_replaced { None } else { self.lock.holder() }
    }

    fn apply(&mut self, event: &Event, now: Time) {
        let Node::Server(id) = event.actor else { return };
        let server = &mut self.servers[id.index()];
        let held = |client, token| LockState::Held {
            holder: event.process_of(client),
            token,
            lease: LeaseState::Unlimited,
        };
        match event.kind {
            EventKind::Granted { client, token } => self.lock = held(client, token),
            EventKind::StaleLockRestored { client } => self.lock = held(client, None),
            EventKind::LockInherited { client }
                if let LockState::Held { token, .. } = self.lock =>
            {
                self.lock = held(client, token)
            }
            EventKind::LockEnded { client, reason } => {
                self.lock = LockState::Free(EndedLock { client, reason })
            }
            EventKind::LockDelayBegan { until } if now < until => {
                self.lock = LockState::Delayed(until.since(now))
            }
            EventKind::OutageBegan { .. } => self.has_outage = true,
            EventKind::OutageEnded => self.has_outage = false,
            EventKind::LeaderLost => self.failover = Some(FailoverPhase::Electing),
            EventKind::SplitBrainBegan { client, .. } => {
                self.failover = Some(FailoverPhase::SplitBrain(client))
            }
            EventKind::LeaderElected | EventKind::SplitBrainEnded { .. } => {
                self.failover = Some(FailoverPhase::Complete)
            }
            EventKind::ReplicaPromoted { .. } => {
                self.failover = Some(FailoverPhase::Complete);
                *server = ServerState::default();
            }
            EventKind::KeySet { client, .. } => {
                server.key = Some(client);
                if !server.past_owners.contains(&client) {
                    server.past_owners.push(client);
                }
            }
            EventKind::KeyRemoved { .. } => server.key = None,
            EventKind::ServerDown { .. } => server.is_down = true,
            EventKind::ServerUp => server.has_restarted = std::mem::take(&mut server.is_down),
            EventKind::ServerClockJumped { by } | EventKind::ServerClockSlewed { by, .. } => {
                server.clock.adjust(ClockDirection::Forward, by)
            }
            _ => {}
        }
    }
}

/// Returns when the holder's lease is due to expire. With several servers, that is when it loses its
/// majority. Returns `None` if the lock has no lease.
fn deadline(run: &Run, holder: ProcessId, servers: &[ServerState], at: Time) -> Option<Time> {
    let mut deadlines: Vec<Time> = (ServerId::first(ServerId::MAX).zip(servers))
        .filter(|(_, server)| servers.len() == 1 || server.key == Some(holder.client))
        .filter_map(|(id, _)| run.trace.causes.deadline_at(holder, id, at))
        .collect();
    deadlines.compact_sort();
    deadlines.into_iter().nth_back(servers.len() / 2)
}
