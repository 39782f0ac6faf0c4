//! The one table of faults. The search, the tests and any front end all read it.

use super::{Extent, Fault, Route, Start, Target};
use crate::enumerable::enumerable;
use crate::node::{ClientId, ServerId};
use crate::service::{FailoverMode, LeaseClock, ServiceProfile};
use crate::time::Duration;

enumerable! {
    /// What can go wrong. [`FaultKind::rules`] has a row for each.
    pub enum FaultKind {
        /// A client does nothing at all for a while: a garbage collection, a suspended machine.
        Pause,
        /// A client dies and does not come back.
        Crash,
        /// The next message on a route takes longer.
        Delay,
        /// A client and a lock server cannot talk, in either direction.
        Partition,
        /// The wall clock of a client or of a lock server is set ahead.
        ClockJump,
        /// A server that holds keys dies. If it comes back, it has lost its memory.
        Restart,
        /// The lock service loses its leader or its primary, and another takes its place.
        Failover,
        /// The next message on a route never arrives.
        MessageLoss,
        /// The wall clock of a client is set back.
        ClockRollback,
        /// A failover after which one client still talks to the old server. A leader without the
        /// others can do nothing for it. A primary of Redis goes on as before.
        SplitBrain,
        /// The lock service takes requests, and never answers them. A service with a leader has lost
        /// its quorum, so no lease ends meanwhile. Keys of Redis expire as usual.
        Outage,
        /// A client's work stands still, and its library goes on renewing. A client that is not at
        /// work hangs as soon as it is.
        Hang,
        /// A client is shut down in good order, and does not come back.
        Shutdown,
        /// A client's session is killed, or its key is deleted. Nobody tells it.
        Revoke,
        /// An outage in which each request fails at once.
        RefusingOutage,
        /// An outage like that, after which every server has forgotten what it had not stored.
        StateLossOutage,
        /// A client's releases fail from now on. Its program goes on as if they had not, and so
        /// does its library with the renewals.
        ReleaseFailure,
    }
}

enumerable! {
    /// What an outage does to requests and to locks. Each form is a [`FaultKind`].
    #[derive(serde::Serialize)]
    #[serde(rename_all = "snake_case")]
    pub enum OutageMode {
        /// See [`FaultKind::Outage`].
        Hang,
        /// See [`FaultKind::RefusingOutage`].
        Refuse,
        /// See [`FaultKind::StateLossOutage`].
        LoseState,
    }
}

impl OutageMode {
    /// An outage of this form at the beginning of a run.
    pub const fn to_fault(self, length: Duration) -> Fault {
        let kind = match self {
            OutageMode::Hang => FaultKind::Outage,
            OutageMode::Refuse => FaultKind::RefusingOutage,
            OutageMode::LoseState => FaultKind::StateLossOutage,
        };
        Fault::new(kind, Target::Service, Extent::For(length))
    }

    /// The form that a kind of fault is, if it is an outage.
    pub fn from_kind(kind: FaultKind) -> Option<OutageMode> {
        OutageMode::ALL.iter().copied().find(|form| form.to_fault(Duration::ZERO).kind == kind)
    }

    /// The forms that differ for a service. One that stores its locks only refuses while it restarts.
    pub fn supported_by(profile: &ServiceProfile) -> impl Iterator<Item = OutageMode> + use<> {
        let is_stored = profile.persists_locks();
        OutageMode::ALL
            .iter()
            .copied()
            .filter(move |form| *form != OutageMode::LoseState || !is_stored)
    }
}

/// A row of the table of faults.
#[derive(Clone, Copy, Debug)]
pub struct FaultRules {
    /// What it can hit.
    pub targets: &'static [TargetKind],
    /// The extents that it can have, the usual one first. Their numbers mean nothing here.
    pub extents: &'static [Extent],
    /// The extents that a search tries.
    pub search_extents: &'static [SearchExtent],
    /// When a search tries it without being told to.
    pub search_tier: SearchTier,
    /// The fault of the whole service that is a part of it, if one is.
    implied_kind: Option<FaultKind>,
    /// Whether a service can have it.
    applies_to: fn(&ServiceProfile) -> bool,
    /// Whether a search tries it on a target.
    is_search_target: fn(&FaultEnvironment, Target) -> bool,
    pub(crate) mechanism: FaultMechanism,
}

/// The variants of [`Target`], without their values.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TargetKind {
    /// Any client that takes part.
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

/// Extents that a search tries.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SearchExtent {
    /// The fault ends at any later step of the run.
    AnyDuration,
    /// A server is down for a moment, or for longer than a lease.
    Downtimes,
    /// A clock is set by half a lease, or by more than a lease.
    ClockJumps,
    /// Just this extent.
    Fixed(Extent),
}

/// Which searches try a kind of fault by default.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum SearchTier {
    /// All of them: the fault is a usual cause of lost data.
    Common,
    /// Those for work that does not get done.
    Liveness,
    /// None: the fault is rare, or there are too many ways to have it.
    Rare,
}

/// What a fault has to meet to have an effect. Between two such events, all starts are alike.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum FaultMechanism {
    /// Every start is a run of its own. This is never wrong, only slower to search.
    Other,
    /// It holds back what the client would do next.
    Pause,
    /// It ends the client after the last thing that it did.
    Crash,
    /// It acts on messages.
    Network,
    /// It acts when somebody looks at the clock.
    Clock,
}

const TIMED_EXTENT: Extent = Extent::For(Duration::ZERO);
const CLOCK_EXTENT: Extent = Extent::By(Duration::ZERO);
const SEARCH_FOREVER: SearchExtent = SearchExtent::Fixed(Extent::Forever);

/// A fault of a client that lasts for a while.
const fn temporary_rules() -> FaultRules {
    FaultRules {
        targets: &[TargetKind::Client],
        extents: &[TIMED_EXTENT],
        search_extents: &[SearchExtent::AnyDuration],
        search_tier: SearchTier::Rare,
        implied_kind: None,
        applies_to: |_| true,
        is_search_target: |_, _| true,
        mechanism: FaultMechanism::Other,
    }
}

/// A fault of a client that is never undone.
const fn permanent_rules() -> FaultRules {
    FaultRules {
        extents: &[Extent::Forever],
        search_extents: &[SEARCH_FOREVER],
        ..temporary_rules()
    }
}

/// A fault of a client that may last for a while, or for ever.
const fn temporary_or_permanent_rules() -> FaultRules {
    let search_extents = &[SearchExtent::AnyDuration, SEARCH_FOREVER];
    FaultRules { extents: &[TIMED_EXTENT, Extent::Forever], search_extents, ..temporary_rules() }
}

/// A client's clock that is set.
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
    /// Its row of the table.
    pub const fn rules(self) -> FaultRules {
        use SearchTier::{Common, Liveness};
        use TargetKind::{Client, Connection, Message, Server, Service};
        match self {
            FaultKind::Pause => FaultRules {
                search_tier: Common,
                mechanism: FaultMechanism::Pause,
                ..temporary_rules()
            },
            FaultKind::Crash => FaultRules {
                search_tier: Common,
                mechanism: FaultMechanism::Crash,
                ..permanent_rules()
            },
            FaultKind::Delay => FaultRules {
                targets: &[Message],
                search_tier: Common,
                // Only the arrival of a write can be moved once it is on its way.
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
                implied_kind: Some(FaultKind::Failover),
                ..temporary_or_permanent_rules()
            },
            FaultKind::Outage => {
                FaultRules { targets: &[Service], search_tier: Liveness, ..temporary_rules() }
            }
            FaultKind::Hang => {
                FaultRules { search_tier: Liveness, ..temporary_or_permanent_rules() }
            }
            FaultKind::Shutdown => FaultRules { search_tier: Liveness, ..permanent_rules() },
            FaultKind::Revoke => permanent_rules(),
            FaultKind::RefusingOutage => {
                FaultRules { targets: &[Service], search_tier: Liveness, ..temporary_rules() }
            }
            FaultKind::StateLossOutage => FaultRules {
                targets: &[Service],
                search_extents: &[SearchExtent::Downtimes],
                is_search_target: |run, _| !run.profile.persists_locks(),
                implied_kind: Some(FaultKind::RefusingOutage),
                ..temporary_rules()
            },
            FaultKind::ReleaseFailure => FaultRules { search_tier: Liveness, ..permanent_rules() },
        }
    }
}

fn has_standby(profile: &ServiceProfile) -> bool {
    profile.failover != FailoverMode::Restart
}

/// Whether a clock that is set ahead is one by which leases end. A monotonic clock cannot jump, but
/// it can be slewed.
fn can_expire_lease_early(run: &FaultEnvironment, target: Target) -> bool {
    let profile = run.profile;
    let is_set = run.slews_clocks || profile.lease_clock == LeaseClock::Wall;
    is_set && target.client().is_some() == profile.uses_client_clocks()
}

/// Whether a client goes by a clock that can be set back. Most clients never look at theirs.
fn can_mislead_client(run: &FaultEnvironment, _: Target) -> bool {
    let profile = run.profile;
    let is_set = run.slews_clocks || profile.client_clock == LeaseClock::Wall;
    profile.uses_client_clocks()
        || is_set && (run.clients_read_clock || profile.is_timed_by_waiters())
}

impl TargetKind {
    /// All targets of this kind among so many clients and servers. Where there is one server, it is
    /// the service.
    pub fn targets(self, clients: u8, servers: u8) -> Vec<Target> {
        let clients = ClientId::first(clients.into());
        let several = || ServerId::first(servers).filter(move |_| servers > 1);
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
    /// Whether the table allows it, and a run with this service and so many clients has all that it
    /// needs.
    pub fn is_possible(&self, profile: &ServiceProfile, clients: u8) -> bool {
        let rules = self.kind.rules();
        let anchored = match self.start {
            Start::At(_) => None,
            Start::After { client, .. } => Some(client),
        };
        rules.targets.contains(&TargetKind::of(self.target))
            && rules.extents.iter().any(|extent| extent.is_same_variant(self.extent))
            && (rules.applies_to)(profile)
            && self
                .target
                .client()
                .into_iter()
                .chain(anchored)
                .all(|id| id.index() < clients.into())
            && self.target.server().is_none_or(|id| id.number() <= profile.servers)
    }

    /// The part of it that is a fault of its own, such as the failover in a split.
    pub fn implied_fault(&self) -> Option<Fault> {
        let kind = self.kind.rules().implied_kind?;
        let extent = kind.rules().extents.first()?.with_amount(self.duration());
        Some(Fault { kind, target: Target::Service, extent, start: self.start })
    }

    /// Whether it still goes on after a while, if a search has not ended it. A lost message leaves
    /// nothing behind.
    pub fn is_active_after(&self, elapsed: Duration) -> bool {
        match self.extent {
            Extent::Forever => !matches!(self.target, Target::Message(..)),
            Extent::For(length) => !self.has_variable_duration() && length > elapsed,
            Extent::Instant | Extent::By(_) => false,
        }
    }

    /// Whether a search lets it end at any step, and not after a length that is set in advance.
    pub fn has_variable_duration(&self) -> bool {
        self.extent.duration().is_some()
            && self.kind.rules().search_extents != [SearchExtent::Downtimes]
    }
}

/// The facts about a run that decide which faults can happen in it, and which can matter.
pub(crate) struct FaultEnvironment {
    pub profile: ServiceProfile,
    pub clients: u8,
    /// Whether clocks are slewed, which also affects monotonic ones.
    pub slews_clocks: bool,
    /// Whether any client judges its lease by its own clock.
    pub clients_read_clock: bool,
}

impl FaultEnvironment {
    pub fn targets(&self, kind: FaultKind) -> Vec<Target> {
        let rules = kind.rules();
        let kinds = rules.targets.iter().filter(|_| (rules.applies_to)(&self.profile));
        kinds.flat_map(|kind| kind.targets(self.clients, self.profile.servers)).collect()
    }

    pub fn search_targets(&self, kind: FaultKind) -> Vec<Target> {
        let mut targets = self.targets(kind);
        targets.retain(|target| (kind.rules().is_search_target)(self, *target));
        targets
    }
}
