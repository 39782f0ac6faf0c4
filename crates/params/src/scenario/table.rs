//! One row for each scenario, with everything that distinguishes it from the others.

use locksim_model::service::{FailoverMode, ServiceProfile};
use locksim_model::{
    Anchor, ClientId, Duration, Extent, Fault, FaultKind, FaultList, OutageMode, Route, ServerId,
    Setup, Start, Target, WorkloadKind,
};

use crate::Query;
use crate::choices::{ClientABehavior, RenewalChoice, Scenario};
use crate::params::Params;
use crate::schema::{self, Key};

const A: ClientId = ClientId::A;

/// How long after client A starts its work the scenario's fault begins. For short work, the fault
/// begins halfway through instead.
const WORK_FAULT_OFFSET: Duration = Duration::from_millis(250);

/// The time that a Redlock server takes to restart, not counting the wait that `restart=delayed`
/// adds.
const MIN_RESTART_TIME: Duration = Duration::from_millis(100);

/// How long after the start of a leader's term the scenario's fault begins.
const TERM_FAULT_OFFSET: Duration = Duration::from_secs(2);

/// What the URL parameter `pause` measures, which depends on the scenario.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PauseMeaning {
    /// The duration of client A's process pause.
    Pause,
    /// The duration of client A's work, which overrides `work` for that client.
    Work,
    /// The delay of A's write.
    Delay,
    /// The duration of the network partition between client A and the lock service.
    Partition,
    /// The duration of the lock service's outage.
    Outage,
    /// The scheduler skew between A and B, which overrides B's entry in `starts`.
    Skew,
}

/// The definition of a scenario.
pub(crate) struct ScenarioSpec {
    /// Returns the faults, given the setup without them.
    pub faults: fn(&Params, &Setup) -> FaultList,
    /// What `pause` measures, unless it only sets the work of a long-working client A.
    pub pause: Option<PauseMeaning>,
    /// Returns how client A differs from the other clients.
    pub client_a: fn(&Params) -> ClientABehavior,
    /// What `renew=auto` stands for if the service's standard client renews.
    pub default_renewal: RenewalChoice,
    /// Whether the replica lags at least so far that it lacks a lock that was just granted.
    pub outruns_replica: bool,
    /// Returns the URL parameters that take effect only through this scenario's faults.
    pub keys: fn(&Params) -> Vec<&'static Key>,
    /// The menus that offer the scenario.
    pub menus: &'static [MenuEntry],
}

/// A scenario's place in the menu of one workload.
pub(crate) struct MenuEntry {
    /// The workload whose menu offers the scenario.
    pub workload: WorkloadKind,
    /// The index in that menu. The indices of a menu have no gaps.
    pub position: usize,
    /// Changes the defaults of a service or library into values that show the scenario's effect.
    /// Only the page’s controls apply them, so they are no part of what a URL means.
    pub preset: fn(Params) -> Params,
}

const fn update(position: usize) -> MenuEntry {
    MenuEntry { workload: WorkloadKind::Update, position, preset: std::convert::identity }
}

const fn job(position: usize) -> MenuEntry {
    MenuEntry { workload: WorkloadKind::Cron, ..update(position) }
}

const fn leader(position: usize) -> MenuEntry {
    MenuEntry { workload: WorkloadKind::Leader, ..update(position) }
}

/// The row of a scenario that changes nothing.
const PLAIN: ScenarioSpec = ScenarioSpec {
    faults: |_, _| FaultList::default(),
    pause: None,
    client_a: |_| ClientABehavior::Normal,
    default_renewal: RenewalChoice::On,
    outruns_replica: false,
    keys: |_| Vec::new(),
    menus: &[],
};

const NORMAL: ScenarioSpec = ScenarioSpec { menus: &[update(0), job(0)], ..PLAIN };

const PAUSE: ScenarioSpec = ScenarioSpec {
    faults: |params, setup| {
        let start = params.pause_at.unwrap_or_else(|| during_work(setup));
        [Fault::pause(A, params.pause).with_start(start)].into()
    },
    pause: Some(PauseMeaning::Pause),
    keys: |_| vec![&schema::PAUSE_AT],
    menus: &[update(1)],
    ..PLAIN
};

const CHECK_PAUSE: ScenarioSpec = ScenarioSpec {
    faults: |params, _| {
        [Fault::pause(A, params.pause).with_start(Start::at_anchor(A, Anchor::Checked))].into()
    },
    pause: Some(PauseMeaning::Pause),
    client_a: |_| ClientABehavior::ChecksLease,
    menus: &[update(2), leader(5)],
    ..PLAIN
};

const OVERRUN: ScenarioSpec =
    ScenarioSpec { client_a: |_| ClientABehavior::LongWork, menus: &[update(3)], ..PLAIN };

const DELAY: ScenarioSpec = ScenarioSpec {
    faults: |params, _| {
        let write = Target::Message(A, Route::ToStorage);
        let delay = Fault::new(FaultKind::Delay, write, Extent::For(params.pause));
        [delay.with_start(Start::at_anchor(A, Anchor::Write))].into()
    },
    pause: Some(PauseMeaning::Delay),
    // A client that renewed while its write is delayed would simply keep the lock.
    default_renewal: RenewalChoice::DuringWork,
    menus: &[update(4)],
    ..PLAIN
};

const CRASH: ScenarioSpec = ScenarioSpec {
    faults: |_, setup| [Fault::crash(A).with_start(during_work(setup))].into(),
    menus: &[
        update(5),
        MenuEntry { preset: |params| with_timing(params, "every=10m&lease=24h"), ..job(2) },
        leader(1),
    ],
    ..PLAIN
};

const PARTITION: ScenarioSpec = ScenarioSpec {
    faults: |params, setup| {
        let connection = Target::Connection(A, None);
        let partition = Fault::new(FaultKind::Partition, connection, Extent::For(params.pause));
        [partition.with_start(during_work(setup))].into()
    },
    pause: Some(PauseMeaning::Partition),
    // An update of the default duration would finish before the partition had any effect.
    client_a: |params| {
        if params.workload.repeats() || params.work != Params::default().work {
            ClientABehavior::Normal
        } else if params.renew == RenewalChoice::Off {
            ClientABehavior::LongWork
        } else {
            ClientABehavior::LongWorkWithRenewal
        }
    },
    menus: &[update(6)],
    ..PLAIN
};

const CLOCK_JUMP: ScenarioSpec = ScenarioSpec {
    faults: |_, setup| {
        let profile = setup.profile();
        let jump =
            |target| Fault::new(FaultKind::ClockJump, target, Extent::By(profile.beyond_lease()));
        if profile.uses_client_clocks() {
            [jump(Target::Client(ClientId::B))].into()
        } else {
            bare_majority_faults(&profile, jump)
        }
    },
    keys: |_| vec![&schema::CLOCK],
    menus: &[update(7)],
    ..PLAIN
};

const FAILOVER: ScenarioSpec = ScenarioSpec {
    faults: |_, setup| {
        let profile = setup.profile();
        bare_majority_faults(&profile, |last| match profile.failover {
            FailoverMode::Election | FailoverMode::Promotion => {
                Fault::new(FaultKind::Failover, Target::Service, Extent::Instant)
            }
            FailoverMode::Restart => {
                Fault::new(FaultKind::Restart, last, Extent::For(MIN_RESTART_TIME))
            }
        })
    },
    outruns_replica: true,
    keys: |params| match params.profile().failover {
        FailoverMode::Election | FailoverMode::Promotion => vec![&schema::LAG],
        FailoverMode::Restart => vec![&schema::RESTART],
    },
    menus: &[update(8)],
    ..PLAIN
};

const OUTAGE: ScenarioSpec = ScenarioSpec {
    faults: |params, setup| {
        [params.outage_mode.to_fault(params.pause).with_start(during_work(setup))].into()
    },
    pause: Some(PauseMeaning::Outage),
    keys: |params| match params.outage_mode {
        OutageMode::Hang | OutageMode::Refuse | OutageMode::Drop => vec![&schema::OUTAGE_MODE],
        OutageMode::LoseState => vec![&schema::OUTAGE_MODE, &schema::RESTART],
    },
    menus: &[
        MenuEntry { preset: outage_of_update, ..update(9) },
        MenuEntry { preset: outage_of_leader, ..leader(0) },
    ],
    ..PLAIN
};

const HANG: ScenarioSpec = ScenarioSpec {
    faults: |_, setup| permanent(FaultKind::Hang, setup),
    menus: &[
        MenuEntry { preset: |params| with_timing(params, "renew=on&lease=30"), ..job(3) },
        leader(3),
    ],
    ..PLAIN
};

const STOP: ScenarioSpec = ScenarioSpec {
    faults: |_, setup| permanent(FaultKind::Shutdown, setup),
    keys: |_| vec![&schema::SHUTDOWN],
    menus: &[leader(2)],
    ..PLAIN
};

const REVOKE: ScenarioSpec = ScenarioSpec {
    faults: |_, setup| permanent(FaultKind::Revoke, setup),
    menus: &[leader(4)],
    ..PLAIN
};

const SCHEDULER_SKEW: ScenarioSpec = ScenarioSpec {
    pause: Some(PauseMeaning::Skew),
    menus: &[MenuEntry { preset: |params| with_timing(params, "pause=2&lease=30"), ..job(1) }],
    ..PLAIN
};

const CUSTOM: ScenarioSpec = ScenarioSpec {
    faults: |params, _| params.faults,
    client_a: |params| params.client_a,
    keys: |params| {
        use schema::{CLIENT_A, CLOCK, FAULTS, LAG, RESTART, SHUTDOWN};
        let mut keys = vec![&FAULTS, &CLIENT_A, &CLOCK, &LAG, &RESTART];
        if params.faults.iter().any(|fault| fault.kind == FaultKind::Shutdown) {
            keys.push(&SHUTDOWN);
        }
        keys
    },
    ..PLAIN
};

impl Scenario {
    pub(crate) fn spec(self) -> &'static ScenarioSpec {
        match self {
            Scenario::Normal => &NORMAL,
            Scenario::Pause => &PAUSE,
            Scenario::CheckPause => &CHECK_PAUSE,
            Scenario::Overrun => &OVERRUN,
            Scenario::Delay => &DELAY,
            Scenario::Crash => &CRASH,
            Scenario::Partition => &PARTITION,
            Scenario::ClockJump => &CLOCK_JUMP,
            Scenario::Failover => &FAILOVER,
            Scenario::Outage => &OUTAGE,
            Scenario::Hang => &HANG,
            Scenario::Stop => &STOP,
            Scenario::Revoke => &REVOKE,
            Scenario::SchedulerSkew => &SCHEDULER_SKEW,
            Scenario::Custom => &CUSTOM,
        }
    }
}

/// Returns the point in client A's work at which a scenario's fault begins.
fn during_work(setup: &Setup) -> Start {
    let offset = match setup.workload.kind() {
        WorkloadKind::Update | WorkloadKind::Cron => {
            WORK_FAULT_OFFSET.min(setup.clients[A].work / 2)
        }
        // By default, client-go renews at exactly `TERM_FAULT_OFFSET`, so start the fault after
        // that renewal.
        WorkloadKind::Leader if setup.profile().is_timed_by_waiters() => {
            TERM_FAULT_OFFSET + WORK_FAULT_OFFSET
        }
        WorkloadKind::Leader => TERM_FAULT_OFFSET,
    };
    Start::After { client: A, anchor: Anchor::Work, offset }
}

fn permanent(kind: FaultKind, setup: &Setup) -> FaultList {
    [Fault::new(kind, Target::Client(A), Extent::Forever).with_start(during_work(setup))].into()
}

/// Returns faults that partition client A from all but a bare majority of the servers. Once A
/// acquires the lock, `fault` is applied to the last server of that majority.
fn bare_majority_faults(profile: &ServiceProfile, fault: impl Fn(Target) -> Fault) -> FaultList {
    let majority = profile.majority();
    let partition = |server| {
        Fault::new(FaultKind::Partition, Target::Connection(A, Some(server)), Extent::Forever)
    };
    let partitions = ServerId::first(profile.servers).skip(majority.into()).map(partition);
    let last = Target::Server(ServerId::first(majority).last().unwrap_or(ServerId::FIRST));
    // The list cannot overflow, because its capacity exceeds the maximum number of servers.
    FaultList::of(partitions.chain([fault(last).with_start(Start::at_anchor(A, Anchor::Acquired))]))
        .unwrap_or_default()
}

/// Replaces a service's defaults by those in `query`. A library keeps its own, which are the reason
/// for choosing it.
fn with_timing(defaults: Params, query: &str) -> Params {
    if defaults.library.is_some() { defaults } else { Query::parse_unresolved(query).0.params }
}

/// Lets the work outlast the outage, which would otherwise meet only the release. Holders renew, so
/// that the long work alone does not cost them the lock.
fn outage_of_update(defaults: Params) -> Params {
    let needs_renewal = defaults.profile().expires() && !defaults.profile().library_renews;
    let renew = if needs_renewal { RenewalChoice::On } else { defaults.renew };
    Params { work: defaults.pause * 3 / 2, renew, ..defaults }
}

fn outage_of_leader(defaults: Params) -> Params {
    if defaults.library.is_none() && defaults.profile().is_timed_by_waiters() {
        // client-go's default deadline already demonstrates this scenario.
        Params { pause: Duration::from_secs(14), ..defaults }
    } else {
        with_timing(defaults, "lease=15&deadline=2")
    }
}
