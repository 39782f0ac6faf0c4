//! The fault table, which defines the rules for each kind of fault. The search, the tests and every
//! front end use it.

use super::{Extent, Fault, Ppm, Route, Start, Target};
use crate::enumerable::enumerable;
use crate::node::{ClientId, ServerId};
use crate::protocol::Transport;
use crate::service::{FailoverMode, ServiceProfile};
use crate::time::Duration;

enumerable! {
    /// The kind of a fault. [`FaultKind::rules`] returns the rules for each kind.
    pub enum FaultKind {
        /// A client's process is paused, for example by garbage collection or a suspended VM.
        Pause,
        /// A client crashes. If the fault has a duration, a new process starts after it.
        Crash,
        /// The next message on a route is delayed.
        Delay,
        /// A client is partitioned from a lock server in both directions.
        Partition,
        /// The wall clock of a client or a lock server jumps forward.
        ClockJump,
        /// A Redis server crashes. If it restarts, its lock keys are gone.
        Restart,
        /// The lock service loses its leader or primary, and another node takes over.
        Failover,
        /// The next message on a route is dropped.
        MessageLoss,
        /// A client's wall clock is set back.
        ClockRollback,
        /// A failover after which one client remains connected to the old server. A leader without
        /// a quorum cannot serve that client, but an old Redis primary keeps serving it.
        SplitBrain,
        /// The lock service accepts requests, but answers them only when the outage ends, or never on an
        /// [ideal](crate::protocol::Transport::Ideal) connection. A leader-based service has lost its
        /// quorum, so no lease expires during the outage. Redis keys expire as usual.
        Outage,
        /// A client's work hangs while its library keeps renewing. A client that is not working yet
        /// hangs as soon as it starts.
        Hang,
        /// A client shuts down gracefully. If the fault has a duration, a new process starts that long
        /// after the old one has handled the signal, and the old one is killed if it still runs.
        Shutdown,
        /// A client's session is revoked or its lock key is deleted, and the client is not
        /// notified.
        Revoke,
        /// An outage that resets the connections, and in which every request fails immediately.
        RefusingOutage,
        /// An outage after which the connections that it has hit stay silent, while new ones work, as
        /// when a failed machine is replaced.
        DroppingOutage,
        /// An outage in which every request fails immediately and all servers lose their
        /// unpersisted state.
        StateLossOutage,
        /// From now on, every attempt by a client to release the lock fails. The application
        /// continues as if the release had succeeded, and the library keeps renewing.
        ReleaseFailure,
    }
}

enumerable! {
    /// The effect of an outage on requests and locks. Each mode corresponds to a [`FaultKind`].
    #[derive(serde::Serialize)]
    #[serde(rename_all = "snake_case")]
    pub enum OutageMode {
        /// See [`FaultKind::Outage`].
        Hang,
        /// See [`FaultKind::RefusingOutage`].
        Refuse,
        /// See [`FaultKind::DroppingOutage`].
        Drop,
        /// See [`FaultKind::StateLossOutage`].
        LoseState,
    }
}

impl OutageMode {
    /// Returns an outage in this mode that starts at time zero.
    pub const fn to_fault(self, duration: Duration) -> Fault {
        let kind = match self {
            OutageMode::Hang => FaultKind::Outage,
            OutageMode::Refuse => FaultKind::RefusingOutage,
            OutageMode::Drop => FaultKind::DroppingOutage,
            OutageMode::LoseState => FaultKind::StateLossOutage,
        };
        Fault::new(kind, Target::Service, Extent::For(duration))
    }

    /// Returns the mode of `kind` if it is an outage.
    pub fn from_kind(kind: FaultKind) -> Option<OutageMode> {
        OutageMode::ALL.iter().copied().find(|mode| mode.to_fault(Duration::ZERO).kind == kind)
    }

    /// Returns whether an outage in this mode resets the connections, and refuses new ones.
    pub fn resets_connections(self) -> bool {
        matches!(self, OutageMode::Refuse | OutageMode::LoseState)
    }
}

/// The rules for one kind of fault: a row of the fault table.
#[derive(Clone, Copy, Debug)]
pub struct FaultRules {
    /// The kinds of target that the fault can affect.
    pub targets: &'static [TargetKind],
    /// The [`Extent`] variants that the fault allows, with the default first. Their values are
    /// placeholders.
    pub extents: &'static [Extent],
    /// The durations or magnitudes that a search tries for the fault.
    pub search_extents: &'static [SearchExtent],
    /// The tier that determines which searches try the fault by default.
    pub search_tier: SearchTier,
    /// Returns whether the fault can occur in a service.
    applies_to: fn(&ServiceProfile) -> bool,
    /// Returns whether a search tries the fault on a target.
    is_search_target: fn(&FaultEnvironment, Target) -> bool,
    pub(crate) mechanism: FaultMechanism,
}

/// The variants of [`Target`], without their values.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TargetKind {
    /// Any client in the run.
    Client,
    /// Any connection to the lock service.
    Connection,
    /// A message on any route.
    Message,
    /// Any single lock server.
    Server,
    /// The whole lock service.
    Service,
}

/// A group of fault durations or magnitudes that a search tries.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SearchExtent {
    /// The fault ends at any later step of the run.
    AnyDuration,
    /// A server is down either briefly or for longer than the lease.
    Downtimes,
    /// A clock is adjusted by half the lease, or by more than the lease.
    ClockJumps,
    /// Only the given duration or magnitude.
    Fixed(Extent),
}

/// A tier that determines which searches try a kind of fault by default.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum SearchTier {
    /// Tried by every search, because the fault is a common cause of lost updates.
    Common,
    /// Tried only by searches for liveness violations.
    Liveness,
    /// Tried only on request, because the fault is rare or has too many variations.
    Rare,
}

/// The way a fault takes effect. The search uses this to skip equivalent start times: for example,
/// a partition has the same effect wherever it starts between two messages.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum FaultMechanism {
    /// Every start time is treated as distinct. This is always correct but slows down the search.
    Other,
    /// The fault delays the client's next action.
    Pause,
    /// The fault stops the client after its most recent action.
    Crash,
    /// The fault acts on messages.
    Network,
    /// The fault takes effect when the clock is read.
    Clock,
}

const TIMED_EXTENT: Extent = Extent::For(Duration::ZERO);
const CLOCK_EXTENT: Extent = Extent::By(Duration::ZERO);
const SEARCH_FOREVER: SearchExtent = SearchExtent::Fixed(Extent::Forever);

/// Returns the base rules for a temporary client fault.
const fn temporary_rules() -> FaultRules {
    FaultRules {
        targets: &[TargetKind::Client],
        extents: &[TIMED_EXTENT],
        search_extents: &[SearchExtent::AnyDuration],
        search_tier: SearchTier::Rare,
        applies_to: |_| true,
        is_search_target: |_, _| true,
        mechanism: FaultMechanism::Other,
    }
}

/// Returns the base rules for a permanent client fault.
const fn permanent_rules() -> FaultRules {
    FaultRules {
        extents: &[Extent::Forever],
        search_extents: &[SEARCH_FOREVER],
        ..temporary_rules()
    }
}

/// Returns the base rules for a fault that ends a client's process. A search never restarts it.
const fn exit_rules() -> FaultRules {
    FaultRules { extents: &[Extent::Forever, TIMED_EXTENT], ..permanent_rules() }
}

/// Returns the base rules for a client fault that can be temporary or permanent.
const fn temporary_or_permanent_rules() -> FaultRules {
    let search_extents = &[SearchExtent::AnyDuration, SEARCH_FOREVER];
    FaultRules { extents: &[TIMED_EXTENT, Extent::Forever], search_extents, ..temporary_rules() }
}

/// Returns the base rules for an adjustment of a client's clock.
const fn clock_rules() -> FaultRules {
    let search_extents = &[SearchExtent::ClockJumps];
    FaultRules {
        extents: &[CLOCK_EXTENT],
        search_extents,
        mechanism: FaultMechanism::Clock,
        ..temporary_rules()
    }
}

impl FaultKind {
    /// Returns whether this kind of fault adjusts a clock.
    pub fn is_clock_change(self) -> bool {
        matches!(self, FaultKind::ClockJump | FaultKind::ClockRollback)
    }

    /// Returns whether this kind of fault ends a client's process.
    pub fn ends_process(self) -> bool {
        matches!(self, FaultKind::Crash | FaultKind::Shutdown)
    }

    /// Returns the rules for this kind of fault.
    pub const fn rules(self) -> FaultRules {
        use SearchTier::{Common, Liveness};
        use TargetKind::{Client, Connection, Message, Server, Service};
        match self {
            FaultKind::Pause => FaultRules {
                search_tier: Common,
                mechanism: FaultMechanism::Pause,
                ..temporary_rules()
            },
            FaultKind::Crash => {
                FaultRules { search_tier: Common, mechanism: FaultMechanism::Crash, ..exit_rules() }
            }
            FaultKind::Delay => FaultRules {
                targets: &[Message],
                search_tier: Common,
                // Writes are the only messages that can be rescheduled while in flight.
                is_search_target: |_, target| target.writer().is_some(),
                mechanism: FaultMechanism::Network,
                ..temporary_rules()
            },
            FaultKind::Partition => FaultRules {
                targets: &[Connection],
                search_tier: Common,
                mechanism: FaultMechanism::Network,
                ..temporary_or_permanent_rules()
            },
            FaultKind::ClockJump => FaultRules {
                targets: &[Client, Server],
                search_tier: Common,
                is_search_target: can_expire_lease_early,
                ..clock_rules()
            },
            FaultKind::Restart => FaultRules {
                targets: &[Server],
                search_extents: &[SearchExtent::Downtimes],
                search_tier: Common,
                applies_to: |profile| profile.loses_locks_on_restart,
                ..temporary_or_permanent_rules()
            },
            FaultKind::Failover => FaultRules {
                targets: &[Service],
                extents: &[Extent::Instant],
                search_extents: &[SearchExtent::Fixed(Extent::Instant)],
                search_tier: Common,
                applies_to: has_standby,
                ..temporary_rules()
            },
            FaultKind::MessageLoss => FaultRules {
                targets: &[Message],
                mechanism: FaultMechanism::Network,
                ..permanent_rules()
            },
            FaultKind::ClockRollback => {
                FaultRules { is_search_target: can_mislead_client, ..clock_rules() }
            }
            FaultKind::SplitBrain => FaultRules {
                search_extents: &[SEARCH_FOREVER],
                applies_to: has_standby,
                ..temporary_or_permanent_rules()
            },
            FaultKind::Outage => {
                FaultRules { targets: &[Service], search_tier: Liveness, ..temporary_rules() }
            }
            FaultKind::Hang => {
                FaultRules { search_tier: Liveness, ..temporary_or_permanent_rules() }
            }
            FaultKind::Shutdown => FaultRules { search_tier: Liveness, ..exit_rules() },
            FaultKind::Revoke => permanent_rules(),
            FaultKind::RefusingOutage => {
                FaultRules { targets: &[Service], search_tier: Liveness, ..temporary_rules() }
            }
            FaultKind::DroppingOutage => FaultRules {
                targets: &[Service],
                search_tier: Liveness,
                is_search_target: |run, _| {
                    run.distinct_outage(OutageMode::Drop) == OutageMode::Drop
                },
                ..temporary_rules()
            },
            FaultKind::StateLossOutage => FaultRules {
                targets: &[Service],
                search_extents: &[SearchExtent::Downtimes],
                is_search_target: |run, _| !run.profile.persists_locks(),
                ..temporary_rules()
            },
            FaultKind::ReleaseFailure => FaultRules { search_tier: Liveness, ..permanent_rules() },
        }
    }
}

fn has_standby(profile: &ServiceProfile) -> bool {
    profile.failover != FailoverMode::Restart
}

/// Returns whether advancing the target's clock can expire a lease early. A monotonic clock cannot
/// jump, but it can be slewed.
fn can_expire_lease_early(run: &FaultEnvironment, target: Target) -> bool {
    let profile = run.profile;
    let target_times_lease = target.client().is_some() == profile.uses_client_clocks();
    target_times_lease && profile.lease_clock.follows(run.slew)
}

/// Returns whether a client relies on a clock that can be set back. Most clients never read their
/// clock.
fn can_mislead_client(run: &FaultEnvironment, _: Target) -> bool {
    let profile = run.profile;
    if profile.uses_client_clocks() {
        return true;
    }
    let is_clock_read = run.clients_read_clock || profile.is_timed_by_waiters();
    is_clock_read && profile.client_clock.follows(run.slew)
}

impl TargetKind {
    /// Returns all targets of this kind for the given number of clients and servers. With a single
    /// server, connections and routes refer to the whole service.
    pub fn targets(self, clients: u8, servers: u8) -> Vec<Target> {
        let clients = ClientId::first(clients.into());
        let several = || ServerId::separate(servers);
        let ends = || std::iter::once(None).chain(several().map(Some));
        let routes = || {
            let service = ends().flat_map(|end| [Route::ToService(end), Route::FromService(end)]);
            [Route::ToStorage, Route::FromStorage].into_iter().chain(service)
        };
        match self {
            TargetKind::Client => clients.map(Target::Client).collect(),
            TargetKind::Connection => {
                clients.flat_map(|id| ends().map(move |end| Target::Connection(id, end))).collect()
            }
            TargetKind::Message => clients
                .flat_map(|id| routes().map(move |route| Target::Message(id, route)))
                .collect(),
            TargetKind::Server => ServerId::first(servers).map(Target::Server).collect(),
            TargetKind::Service => vec![Target::Service],
        }
    }

    fn of(target: Target) -> TargetKind {
        match target {
            Target::Client(_) => TargetKind::Client,
            Target::Connection(..) => TargetKind::Connection,
            Target::Message(..) => TargetKind::Message,
            Target::Server(_) => TargetKind::Server,
            Target::Service => TargetKind::Service,
        }
    }
}

impl Fault {
    /// Returns whether the fault table allows this fault, and every node that it refers to exists
    /// in a run with this service and number of clients.
    pub fn is_possible(&self, profile: &ServiceProfile, clients: u8) -> bool {
        let rules = self.kind.rules();
        rules.targets.contains(&TargetKind::of(self.target))
            && rules.extents.iter().any(|extent| extent.is_same_variant(self.extent))
            && (rules.applies_to)(profile)
            && self.refers_to_existing_nodes(clients, profile.servers)
    }

    /// Returns whether the fault's target, and the client that its start depends on, exist in a run
    /// with this number of clients and servers.
    fn refers_to_existing_nodes(&self, clients: u8, servers: u8) -> bool {
        let client_exists = |id: ClientId| id.index() < clients.into();
        let anchor_exists = match self.start {
            Start::At(_) => true,
            Start::After { client, .. } => client_exists(client),
        };
        anchor_exists
            && self.target.client().is_none_or(client_exists)
            && self.target.server().is_none_or(|id| id.number() <= servers)
    }

    /// Returns whether the fault is still active `elapsed` after its start. Always false if the
    /// search chooses the fault's duration, and for a message loss, which has no lasting effect.
    pub fn is_active_after(&self, elapsed: Duration) -> bool {
        match self.extent {
            Extent::Forever => !matches!(self.target, Target::Message(..)),
            Extent::For(duration) => !self.has_variable_duration() && duration > elapsed,
            Extent::Instant | Extent::By(_) => false,
        }
    }

    /// Returns whether a search can end the fault at any step, rather than after a preset duration.
    pub fn has_variable_duration(&self) -> bool {
        self.extent.duration().is_some()
            && self.kind.rules().search_extents != [SearchExtent::Downtimes]
            && !self.restarts_client()
    }
}

/// The properties of a run that determine which faults are possible and which can have an effect.
pub(crate) struct FaultEnvironment {
    pub profile: ServiceProfile,
    pub transport: Transport,
    pub clients: u8,
    /// The rate at which clock faults slew a clock, or `None` if they step it.
    pub slew: Option<Ppm>,
    /// Whether any client times its lease with its own clock.
    pub clients_read_clock: bool,
}

impl FaultEnvironment {
    pub fn distinct_outage(&self, mode: OutageMode) -> OutageMode {
        match mode {
            OutageMode::LoseState if self.profile.persists_locks() => OutageMode::Refuse,
            // Either ends the connection to which the lock is tied.
            OutageMode::Drop if !self.profile.has_lease() => OutageMode::Refuse,
            OutageMode::Drop if self.transport == Transport::Ideal => OutageMode::Hang,
            OutageMode::Hang | OutageMode::Refuse | OutageMode::Drop | OutageMode::LoseState => {
                mode
            }
        }
    }

    pub fn targets(&self, kind: FaultKind) -> Vec<Target> {
        let rules = kind.rules();
        if !(rules.applies_to)(&self.profile) {
            return Vec::new();
        }
        rules
            .targets
            .iter()
            .flat_map(|kind| kind.targets(self.clients, self.profile.servers))
            .collect()
    }

    pub fn search_targets(&self, kind: FaultKind) -> Vec<Target> {
        let mut targets = self.targets(kind);
        targets.retain(|target| (kind.rules().is_search_target)(self, *target));
        targets
    }
}
