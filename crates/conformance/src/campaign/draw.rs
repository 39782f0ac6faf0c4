//! Draws the runs of a campaign from its seed.

use std::ops::RangeInclusive;

use fastrand::Rng;
use locksim_model::event::LockEndReason;
use locksim_model::trace::SpanKind;
use locksim_model::{
    Anchor, ClientId, Duration, EventKind, Extent, Fault, FaultKind, FaultList, Route, ServiceKind,
    Setup, Start, Target, Time, Trace,
};
use locksim_params::library::{LibraryId, LibrarySpec, Variant};
use locksim_params::schema::{
    DEADLINE, HOLD, INTERVAL, LEASE, MAX_WAIT, RENEW_THRESHOLD, RETRY, TRIES,
};
use locksim_params::{Key, Params, Resolved, Value};

use crate::clients::Case;
use crate::trigger::renewals;

/// The number of sets of settings for each library. Each set has to be compiled into the client.
const SETTINGS_PER_LIBRARY: usize = 5;

const MILLISECOND: Duration = Duration::from_millis(1);
const SECOND: Duration = Duration::from_secs(1);
const TENTH: Duration = Duration::from_millis(100);

/// The granularity of durations. A coarser one would make unrelated timers coincide, so that chance
/// decides their order.
const STEP: Duration = Duration::from_millis(10);

/// The time that the harness needs to restart a server.
const MIN_SERVER_DOWNTIME: Duration = Duration::from_secs(3);

/// Returns `count` random cases. The libraries take turns, and every other round is drawn until the
/// model [predicts a lost lock](predicts_lost_lock), because most random faults are harmless.
/// Libraries without an example client are left out.
pub fn draw_cases(seed: u64, count: usize, libraries: &[LibraryId]) -> Vec<Case> {
    let mut random = Rng::with_seed(seed);
    let mut tested = Vec::new();
    for id in libraries {
        let library = id.spec();
        if let Some(client) = library.example_client() {
            let sets = [(); SETTINGS_PER_LIBRARY].map(|()| draw_settings(library, &mut random));
            tested.push((library, client.variants, sets));
        }
    }

    let turns = tested.iter().cycle().take(count).enumerate();
    turns
        .map(|(index, (library, variants, sets))| {
            let must_lose_lock = (index / tested.len()).is_multiple_of(2);
            let variant = &variants[random.usize(..variants.len())];
            let lock = with_settings(library, variant, &sets[random.usize(..sets.len())]);
            loop {
                let run = draw_run(lock, &mut random);
                if !must_lose_lock || predicts_lost_lock(run.setup()) {
                    break Case::new(library.name, variant.title, variant.name, run);
                }
            }
        })
        .collect()
}

/// Returns whether a holder loses its lock in the model: the service ends it, or the holder aborts
/// its work, while the holder’s process is alive.
pub fn predicts_lost_lock(setup: &Setup) -> bool {
    let trace = Trace::of(setup);
    let spans = trace.spans();
    trace.events.iter().any(|event| {
        let client = match event.kind {
            EventKind::LockEnded { client, reason } if reason != LockEndReason::Released => {
                Some(client)
            }
            EventKind::Aborted { reason } if !reason.was_waiting() => event.client(),
            _ => None,
        };
        let mut beliefs = spans.iter().filter(|span| span.kind == SpanKind::Belief);
        beliefs.any(|span| Some(span.client) == client && (span.from..=span.to).contains(&event.at))
    })
}

/// Values for a library’s numeric settings.
type Settings = Vec<(&'static Key, Value)>;

/// Draws short settings that the library accepts.
fn draw_settings(library: &LibrarySpec, random: &mut Rng) -> Settings {
    loop {
        let mut duration = |step: Duration, range| Value::Duration(step * random.u64(range));
        let mut settings = match library.id {
            LibraryId::ClientGo => vec![
                (&LEASE, duration(SECOND, 4..=9)),
                (&DEADLINE, duration(SECOND, 2..=7)),
                (&INTERVAL, duration(TENTH * 5, 1..=4)),
            ],
            LibraryId::Patroni => vec![
                (&LEASE, duration(SECOND, 20..=22)),
                (&DEADLINE, duration(SECOND, 3..=9)),
                (&INTERVAL, duration(SECOND, 2..=5)),
            ],
            LibraryId::ShedLock => {
                vec![(&LEASE, duration(SECOND, 3..=7)), (&HOLD, duration(SECOND, 0..=3))]
            }
            LibraryId::Curator => vec![(&LEASE, duration(SECOND, 4..=9))],
            LibraryId::Etcd
            | LibraryId::Redisson
            | LibraryId::RedisPy
            | LibraryId::NodeRedlock
            | LibraryId::Redsync
            | LibraryId::Laravel => vec![
                (&LEASE, duration(SECOND, 3..=7)),
                (&RETRY, duration(TENTH, 1..=3)),
                (&MAX_WAIT, duration(SECOND, 1..=8)),
                (&RENEW_THRESHOLD, duration(TENTH * 5, 1..=5)),
            ],
        };
        settings.push((&TRIES, Value::Number(random.u32(10..=150))));
        if apply(library, library.id.default_params(), &settings).rule_violation().is_none() {
            return settings;
        }
    }
}

/// Changes those of the settings that `params` has a numeric value for.
fn apply(library: &LibrarySpec, mut params: Params, settings: &Settings) -> Params {
    for &(key, value) in settings {
        let mut changed = params;
        changed.set(key, value);
        let is_numeric =
            library.field(key, &params).is_some() && params.get(key).keyword().is_none();
        // The code of a variant may not have the setting, such as a retry delay in a job.
        let variant = |params: &Params| params.snippet().map(|snippet| snippet.variant.name);
        if is_numeric && variant(&changed) == variant(&params) {
            params = changed;
        }
    }
    params
}

/// Returns the variant with `settings`, or with its own if it rejects them. For example, ShedLock’s
/// `KeepAliveLockProvider` needs a lease of 30 s.
fn with_settings(library: &LibrarySpec, variant: &Variant, settings: &Settings) -> Params {
    let own = library.id.params_with(&[variant.query, "latency=5&scenario=custom"].join("&"));
    let changed = apply(library, own, settings);
    if changed.rule_violation().is_none() { changed } else { own }
}

/// Draws the work, the clients and one or two faults.
fn draw_run(mut params: Params, random: &mut Rng) -> Resolved {
    let lease = params.lease;
    if !params.workload.is_leader() {
        let renews = params.resolve().setup().has_renewals();
        let longest = if renews { lease * 3 / 2 } else { lease * 11 / 10 };
        params.work = draw_duration(random, TENTH * 5..=longest);
    }
    if params.workload.is_scheduled() {
        params.every = draw_duration(random, SECOND * 2..=lease * 3 / 2);
    }

    if is_bootstrapped(&params) {
        params.starts = params.starts.with(ClientId::B, TENTH * 7);
    } else {
        params.clients = if random.u8(..5) == 0 { 3 } else { 2 };
        // Simultaneous requests would leave the first holder to chance.
        let mut starts: Vec<u64> = (1..=10).collect();
        random.shuffle(&mut starts);
        for (id, slot) in ClientId::first(params.clients.into()).zip(starts) {
            params.starts = params
                .starts
                .with(id, TENTH * 3 * slot + draw_duration(random, Duration::ZERO..=TENTH));
        }
    }

    let mut run = params.resolve();
    let count = random.usize(1..=2);
    while run.setup().faults.len() < count {
        let faults = draw_fault(&run, random).and_then(|fault| run.setup().faults.with(fault));
        if let Some(faults) = faults.filter(can_be_combined) {
            run = run.edit(|params| params.faults = faults);
        }
    }

    // The lag of a real PostgreSQL standby on the same machine is negligible.
    let has_standby = run.setup().faults.iter().any(|fault| fault.kind == FaultKind::Failover);
    run.edit(|params| {
        if has_standby && params.service == ServiceKind::ShedLock {
            params.lag = Duration::ZERO;
        }
    })
}

/// Returns whether the clients have already held their election when the run starts. Patroni has to
/// create a primary and a replica first, and its work has no breakpoints.
fn is_bootstrapped(params: &Params) -> bool {
    params.library == Some(LibraryId::Patroni)
}

fn draw_duration(random: &mut Rng, range: RangeInclusive<Duration>) -> Duration {
    let steps = |duration: &Duration| duration.as_micros() / STEP.as_micros();
    STEP * random.u64(steps(range.start())..=steps(range.end()))
}

/// Returns whether the harness can inject all of these faults into one run. It manages the server
/// processes for one fault only, and holds a client at a breakpoint for one fault only.
fn can_be_combined(faults: &FaultList) -> bool {
    let affects_server = |fault: &&Fault| {
        fault.target.client().is_none()
            || matches!(fault.kind, FaultKind::SplitBrain | FaultKind::Revoke)
    };
    if faults.iter().filter(affects_server).count() > 1 {
        return false;
    }

    let mut pairs = faults.iter().zip(faults.iter().skip(1));
    !pairs.any(|(one, other)| {
        let shares_breakpoint =
            matches!(one.start, Start::After { .. }) && one.start == other.start;
        one.has_same_kind_and_target(other) || shares_breakpoint
    })
}

/// Draws a fault, or returns `None` if the harness cannot inject the one that came up.
fn draw_fault(run: &Resolved, random: &mut Rng) -> Option<Fault> {
    let setup = run.setup();
    let kind = *random.choice(FaultKind::ALL)?;

    let mut targets = setup.targets(kind);
    // Half of the faults affect all servers, even if there are many single servers to choose from.
    let is_wide = random.bool();
    targets.retain(|&target| {
        let is_single_link = target.client().is_some() && target.server().is_some();
        can_inject(run, kind, target) && !(is_wide && is_single_link)
    });
    let target = random.choice(targets)?;

    let lease = setup.granted_lease();
    let shortest = if target.client().is_none() { MIN_SERVER_DOWNTIME } else { TENTH * 2 };
    let amount = draw_duration(random, shortest..=(lease * 2).min(lease + SECOND * 10));
    // The harness does not restart clients.
    let extents = if kind.ends_process() { &[Extent::Forever] } else { kind.rules().extents };
    let template = if random.u8(..5) == 0 { extents.last()? } else { extents.first()? };
    let extent = match *template {
        // The harness sets clocks in whole seconds.
        Extent::By(_) => Extent::By(amount.round_up(SECOND).max(SECOND * 2)),
        extent => extent.with_amount(amount),
    };

    let client =
        target.client().or_else(|| random.choice(setup.client_ids().collect::<Vec<_>>()))?;
    let start = draw_start(run, client, random)?;

    // The harness cannot tell which session belongs to a waiter.
    let is_holder = matches!(start, Start::After { .. })
        || (is_bootstrapped(run.params()) && client == ClientId::A);
    if kind == FaultKind::Revoke && !is_holder {
        return None;
    }
    Some(Fault { kind, target, start, extent })
}

/// Returns whether the harness can inject a fault of this kind into the run’s real servers and
/// clients. `crates/harness/README.md` gives the reasons.
fn can_inject(run: &Resolved, kind: FaultKind, target: Target) -> bool {
    let service = run.setup().service.kind();
    let is_patroni = is_bootstrapped(run.params());
    let is_kubernetes = service == ServiceKind::Kubernetes;
    match kind {
        FaultKind::Pause
        | FaultKind::Crash
        | FaultKind::Shutdown
        | FaultKind::Partition
        | FaultKind::Restart
        | FaultKind::Outage
        | FaultKind::RefusingOutage
        | FaultKind::DroppingOutage => true,
        FaultKind::StateLossOutage => !run.setup().profile().persists_locks(),
        FaultKind::Delay | FaultKind::MessageLoss => {
            matches!(target, Target::Message(_, Route::ToService(_) | Route::FromService(_)))
        }
        FaultKind::ClockJump | FaultKind::ClockRollback => {
            if target.client().is_some() {
                !is_patroni
            } else {
                !is_kubernetes
            }
        }
        FaultKind::Failover => !is_kubernetes,
        FaultKind::SplitBrain => service == ServiceKind::Redis,
        FaultKind::Hang => !is_patroni,
        FaultKind::Revoke => !is_kubernetes && service != ServiceKind::ZooKeeper,
        FaultKind::ReleaseFailure => !run.setup().workload.kind().repeats(),
    }
}

/// Draws a point in the life of `client`, or returns `None` if it never gets there.
fn draw_start(run: &Resolved, client: ClientId, random: &mut Rng) -> Option<Start> {
    let setup = run.setup();
    let at_anchor = |anchor, offset| {
        let acquires = Trace::of(setup)
            .spans()
            .iter()
            .any(|span| span.kind == SpanKind::Belief && span.client == client);
        let is_leader_release = anchor == Anchor::Release && setup.workload.kind().is_leader();
        if !acquires || is_leader_release || is_bootstrapped(run.params()) {
            return None;
        }
        Some(Start::After { client, anchor, offset })
    };

    let earliest = if is_bootstrapped(run.params()) { SECOND } else { Duration::ZERO };
    let span = if setup.workload.kind().is_leader() {
        setup.granted_lease().min(SECOND * 8)
    } else {
        setup.max_work_duration()
    };

    match random.u8(..10) {
        0..=2 => {
            let latest = setup.last_start().since(Time::ZERO) + span;
            Some(Start::At(Time::ZERO + draw_duration(random, earliest..=latest)))
        }
        3 | 4 if is_bootstrapped(run.params()) => None,
        3 | 4 => Some(Start::At(setup.clients[client].start + MILLISECOND)),
        5 | 6 => {
            let own: Vec<_> = renewals(setup)
                .into_iter()
                .filter(|renewal| renewal.client == client)
                .take(2)
                .collect();
            Some(Start::At(random.choice(own)?.sent + MILLISECOND))
        }
        7 => at_anchor(Anchor::Work, draw_duration(random, Duration::ZERO..=span)),
        8 => at_anchor(Anchor::Write, Duration::ZERO),
        _ => at_anchor(Anchor::Release, Duration::ZERO),
    }
}
