//! The one table of faults. The search, the tests and any front end all read it.

use super::{Extent, Fault, Route, Start, Target};
use crate::enumerable::enumerable;
use crate::node::{ClientId, ServerId};
use crate::service::{Failover, LeaseClock, Profile};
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
        Jump,
        /// A server that holds keys dies. If it comes back, it has lost its memory.
        Restart,
        /// The lock service loses its leader or its primary, and another takes its place.
        Failover,
        /// The next message on a route never arrives.
        Lose,
        /// The wall clock of a client is set back.
        Back,
        /// A failover after which one client still talks to the old server. A leader without the
        /// others can do nothing for it. A primary of Redis goes on as before.
        Split,
        /// The lock service takes requests, and never answers them. A service with a leader has lost
        /// its quorum, so no lease ends meanwhile. Keys of Redis expire as usual.
        Outage,
        /// A client's work stands still, and its library goes on renewing. A client that is not at
        /// work hangs as soon as it is.
        Hang,
        /// A client is shut down in good order, and does not come back.
        Stop,
        /// A client's session is killed, or its key is deleted. Nobody tells it.
        Revoke,
        /// An outage in which each request fails at once.
        Refuse,
        /// An outage like that, after which every server has forgotten what it had not stored.
        Forget,
        /// A client's releases fail from now on. Its program goes on as if they had not, and so
        /// does its library with the renewals.
        Leak,
    }
}

enumerable! {
    /// What an outage does to requests and to locks. Each form is a [`FaultKind`].
    #[derive(serde::Serialize)]
    #[serde(rename_all = "snake_case")]
    pub enum OutageForm {
        /// See [`FaultKind::Outage`].
        Hang,
        /// See [`FaultKind::Refuse`].
        Refuse,
        /// See [`FaultKind::Forget`].
        Forget,
    }
}

impl OutageForm {
    /// An outage of this form at the beginning of a run.
    pub const fn lasting(self, length: Duration) -> Fault {
        let kind = match self {
            OutageForm::Hang => FaultKind::Outage,
            OutageForm::Refuse => FaultKind::Refuse,
            OutageForm::Forget => FaultKind::Forget,
        };
        Fault::new(kind, Target::Service, Extent::For(length))
    }

    /// The form that a kind of fault is, if it is an outage.
    pub fn of(kind: FaultKind) -> Option<OutageForm> {
        OutageForm::ALL.iter().copied().find(|form| form.lasting(Duration::ZERO).kind == kind)
    }

    /// The forms that differ for a service. One that stores its locks only refuses while it restarts.
    pub fn possible(profile: &Profile) -> impl Iterator<Item = OutageForm> + use<> {
        let is_stored = profile.stores_locks();
        OutageForm::ALL
            .iter()
            .copied()
            .filter(move |form| *form != OutageForm::Forget || !is_stored)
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
    pub trials: &'static [Trial],
    /// When a search tries it without being told to.
    pub frequency: Frequency,
    /// The fault of the whole service that is a part of it, if one is.
    milder: Option<FaultKind>,
    /// Whether a service can have it.
    applies: fn(&Profile) -> bool,
    /// Whether a search tries it on a target.
    is_tried: fn(&Environment, Target) -> bool,
    pub(crate) timing: Timing,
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
pub enum Trial {
    /// The fault ends at any later step of the run.
    AnyLength,
    /// A server is down for a moment, or for longer than a lease.
    Downtimes,
    /// A clock is set by half a lease, or by more than a lease.
    ClockSteps,
    /// Just this extent.
    Only(Extent),
}

/// Which searches try a kind of fault by default.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Frequency {
    /// All of them: the fault is a usual cause of lost data.
    Common,
    /// Those for work that does not get done.
    AgainstProgress,
    /// None: the fault is rare, or there are too many ways to have it.
    Rare,
}

/// What a fault has to meet to have an effect. Between two such events, all starts are alike.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Timing {
    /// Every start is a run of its own. This is never wrong, only slower to search.
    Any,
    /// It holds back what the client would do next.
    Freeze,
    /// It ends the client after the last thing that it did.
    Death,
    /// It acts on messages.
    Traffic,
    /// It acts when somebody looks at the clock.
    Clock,
}

const FOR: Extent = Extent::For(Duration::ZERO);
const BY: Extent = Extent::By(Duration::ZERO);
const FOREVER: Trial = Trial::Only(Extent::Forever);

/// A fault of a client that lasts for a while.
const fn lasting() -> FaultRules {
    FaultRules {
        targets: &[TargetKind::Client],
        extents: &[FOR],
        trials: &[Trial::AnyLength],
        frequency: Frequency::Rare,
        milder: None,
        applies: |_| true,
        is_tried: |_, _| true,
        timing: Timing::Any,
    }
}

/// A fault of a client that is never undone.
const fn permanent() -> FaultRules {
    FaultRules { extents: &[Extent::Forever], trials: &[FOREVER], ..lasting() }
}

/// A fault of a client that may last for a while, or for ever.
const fn lasting_or_permanent() -> FaultRules {
    let trials = &[Trial::AnyLength, FOREVER];
    FaultRules { extents: &[FOR, Extent::Forever], trials, ..lasting() }
}

/// A client's clock that is set.
const fn clock() -> FaultRules {
    let trials = &[Trial::ClockSteps];
    FaultRules { extents: &[BY], trials, timing: Timing::Clock, ..lasting() }
}

impl FaultKind {
    /// Its row of the table.
    pub const fn rules(self) -> FaultRules {
        use Frequency::{AgainstProgress, Common};
        use TargetKind::{Client, Connection, Message, Server, Service};
        match self {
            FaultKind::Pause => {
                FaultRules { frequency: Common, timing: Timing::Freeze, ..lasting() }
            }
            FaultKind::Crash => {
                FaultRules { frequency: Common, timing: Timing::Death, ..permanent() }
            }
            FaultKind::Delay => FaultRules {
                targets: &[Message],
                frequency: Common,
                // Only the arrival of a write can be moved once it is on its way.
                is_tried: |_, target| target.writer().is_some(),
                timing: Timing::Traffic,
                ..lasting()
            },
            FaultKind::Partition => FaultRules {
                targets: &[Connection],
                frequency: Common,
                timing: Timing::Traffic,
                ..lasting_or_permanent()
            },
            FaultKind::Jump => FaultRules {
                targets: &[Client, Server],
                frequency: Common,
                is_tried: can_end_lease_early,
                ..clock()
            },
            FaultKind::Restart => FaultRules {
                targets: &[Server],
                trials: &[Trial::Downtimes],
                frequency: Common,
                applies: |profile| profile.forgets,
                ..lasting_or_permanent()
            },
            FaultKind::Failover => FaultRules {
                targets: &[Service],
                extents: &[Extent::Instant],
                trials: &[Trial::Only(Extent::Instant)],
                frequency: Common,
                applies: has_standby,
                ..lasting()
            },
            FaultKind::Lose => {
                FaultRules { targets: &[Message], timing: Timing::Traffic, ..permanent() }
            }
            FaultKind::Back => FaultRules { is_tried: can_mislead_client, ..clock() },
            FaultKind::Split => FaultRules {
                trials: &[FOREVER],
                applies: has_standby,
                milder: Some(FaultKind::Failover),
                ..lasting_or_permanent()
            },
            FaultKind::Outage => {
                FaultRules { targets: &[Service], frequency: AgainstProgress, ..lasting() }
            }
            FaultKind::Hang => FaultRules { frequency: AgainstProgress, ..lasting_or_permanent() },
            FaultKind::Stop => FaultRules { frequency: AgainstProgress, ..permanent() },
            FaultKind::Revoke => permanent(),
            FaultKind::Refuse => {
                FaultRules { targets: &[Service], frequency: AgainstProgress, ..lasting() }
            }
            FaultKind::Forget => FaultRules {
                targets: &[Service],
                trials: &[Trial::Downtimes],
                is_tried: |run, _| !run.profile.stores_locks(),
                milder: Some(FaultKind::Refuse),
                ..lasting()
            },
            FaultKind::Leak => FaultRules { frequency: AgainstProgress, ..permanent() },
        }
    }
}

fn has_standby(profile: &Profile) -> bool {
    profile.failover != Failover::Restart
}

/// Whether a clock that is set ahead is one by which leases end. A monotonic clock cannot jump, but
/// it can be slewed.
fn can_end_lease_early(run: &Environment, target: Target) -> bool {
    let profile = run.profile;
    let is_set = run.slews_clocks || profile.lease_clock == LeaseClock::Wall;
    is_set && target.client().is_some() == profile.goes_by_client_clocks()
}

/// Whether a client goes by a clock that can be set back. Most clients never look at theirs.
fn can_mislead_client(run: &Environment, _: Target) -> bool {
    let profile = run.profile;
    let is_set = run.slews_clocks || profile.client_clock == LeaseClock::Wall;
    profile.goes_by_client_clocks()
        || is_set && (run.clients_read_clock || profile.is_timed_by_waiters())
}

impl TargetKind {
    /// All targets of this kind among so many clients and servers. Where there is one server, it is
    /// the service.
    pub fn all(self, clients: u8, servers: u8) -> Vec<Target> {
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
    pub fn is_possible(&self, profile: &Profile, clients: u8) -> bool {
        let rules = self.kind.rules();
        let anchored = match self.start {
            Start::At(_) => None,
            Start::After { client, .. } => Some(client),
        };
        rules.targets.contains(&TargetKind::of(self.target))
            && rules.extents.iter().any(|extent| extent.is_like(self.extent))
            && (rules.applies)(profile)
            && self
                .target
                .client()
                .into_iter()
                .chain(anchored)
                .all(|id| id.index() < clients.into())
            && self.target.server().is_none_or(|id| id.number() <= profile.servers)
    }

    /// The part of it that is a fault of its own, such as the failover in a split.
    pub fn milder(&self) -> Option<Fault> {
        let kind = self.kind.rules().milder?;
        let extent = kind.rules().extents.first()?.with_amount(self.length());
        Some(Fault { kind, target: Target::Service, extent, start: self.start })
    }

    /// Whether it still goes on after a while, if a search has not ended it. A lost message leaves
    /// nothing behind.
    pub fn outlasts(&self, elapsed: Duration) -> bool {
        match self.extent {
            Extent::Forever => !matches!(self.target, Target::Message(..)),
            Extent::For(length) => !self.has_variable_length() && length > elapsed,
            Extent::Instant | Extent::By(_) => false,
        }
    }

    /// Whether a search lets it end at any step, and not after a length that is set in advance.
    pub fn has_variable_length(&self) -> bool {
        self.extent.length().is_some() && self.kind.rules().trials != [Trial::Downtimes]
    }
}

/// The facts about a run that decide which faults can happen in it, and which can matter.
pub(crate) struct Environment {
    pub profile: Profile,
    pub clients: u8,
    /// Whether clocks are slewed, which also affects monotonic ones.
    pub slews_clocks: bool,
    /// Whether any client judges its lease by its own clock.
    pub clients_read_clock: bool,
}

impl Environment {
    pub fn targets(&self, kind: FaultKind) -> Vec<Target> {
        let rules = kind.rules();
        let kinds = rules.targets.iter().filter(|_| (rules.applies)(&self.profile));
        kinds.flat_map(|kind| kind.all(self.clients, self.profile.servers)).collect()
    }

    pub fn tried_targets(&self, kind: FaultKind) -> Vec<Target> {
        let mut targets = self.targets(kind);
        targets.retain(|target| (kind.rules().is_tried)(self, *target));
        targets
    }
}
