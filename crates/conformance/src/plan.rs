//! The cases that every library has to go through. They follow from its entry and from its limits.

use locksim_check::adviser::with_proposed_settings;
use locksim_model::limits::{Limit, Limits, NoLimit, OutageLimit};
use locksim_model::{
    ClientId, Duration, EventKind, Extent, Fault, FaultKind, OutageMode, Setup, Start, Target,
    Time, Trace,
};
use locksim_params::library::{LibrarySpec, Remedy, Variant};
use locksim_params::{Params, Resolved};

use super::clients::{Case, Prediction, RenewalPhase, Timeline};

const A: ClientId = ClientId::A;

/// What all cases have in common. B's timer fires between those of A.
const COMMON_QUERY: &str = "latency=5&scenario=custom&starts=0,0.7";
const PERIOD: Duration = Duration::from_secs(3);
const SHORT_WORK: Duration = Duration::from_millis(1_400);

/// A number of seconds that no run reaches.
const UNLIMITED_SECONDS: u64 = u64::MAX / 1_000;

/// Lengths are multiples of this, so that a small change of the model needs no new runs.
const DURATION_STEP: Duration = Duration::from_millis(100);

/// All cases of a library, without runs.
pub fn cases(library: &LibrarySpec) -> Vec<Case> {
    let Some(program) = library.example_client() else { return Vec::new() };
    let usages = program.variants.iter().flat_map(|usage| variant_cases(library, usage));
    let remedies = library.remedies.iter().flat_map(|remedy| remedy_cases(library, remedy));
    usages.chain(remedies).chain(advice_cases(library).into_iter().flatten()).collect()
}

fn variant_cases(library: &LibrarySpec, usage: &Variant) -> Vec<Case> {
    let idle = library.id.params_with(&[usage.query, COMMON_QUERY].join("&")).resolve();
    let (leads, lease) = (idle.setup().workload.kind().is_leader(), idle.setup().granted_lease());
    let with_work =
        |work| if leads { idle } else { idle.edit(|it| (it.work, it.every) = (work, PERIOD)) };
    let (short, long) = (with_work(SHORT_WORK), with_work(lease * 3 / 2));
    let case = |title: &str, run| Case::new(usage.title, title, usage.name, run);
    let mut cases = vec![case("Nothing fails", short)];
    cases.extend((!leads).then(|| case("The work outlasts the lease", long)));

    // A fault is worst at a renewal. Without renewals, all moments of the work are alike.
    let renews = idle.setup().has_renewals();
    let holder = if renews { long } else { short };
    let limits = Limits::of(holder.setup());
    let mut strike = |title: String, fault: Fault, moment| {
        let renewal_phase = renews.then_some(moment);
        let start = renewal_phase
            .map_or(Time::ZERO + DURATION_STEP * 3, |it| renewal_time(holder.setup(), it));
        let faults = [fault.with_start(Start::At(start))].into();
        cases.push(Case { renewal_phase, ..case(&title, holder.edit(|it| it.faults = faults)) });
    };
    let worst = worst_renewal_phase(holder.setup(), limits.pause);
    for (length, how) in probe_durations(limits.pause, lease) {
        strike(format!("A freezes for {length} s, {how}"), Fault::pause(A, length), worst);
    }
    for OutageLimit { mode, limit } in limits.outages {
        let what = match mode {
            OutageMode::Hang => "Requests hang",
            OutageMode::Refuse => "Requests are refused",
            OutageMode::LoseState => "The servers forget their keys, and are away",
        };
        for (length, how) in probe_durations(limit, lease) {
            strike(
                format!("{what} for {length} s, {how}"),
                mode.to_fault(length),
                RenewalPhase::Due,
            );
        }
    }
    strike("A is killed".into(), Fault::crash(A), RenewalPhase::Done);
    let length = Extent::For(limits.failover.duration.unwrap_or(lease).round_up(DURATION_STEP * 5));
    let cut = Fault::new(FaultKind::Partition, Target::Connection(A, None), length);
    strike("A is cut off until just after the takeover".into(), cut, RenewalPhase::Due);
    cases
}

/// A freeze is worst just before a renewal, unless a deadline runs during that and ends sooner.
fn worst_renewal_phase(holder: &Setup, limit: Limit) -> RenewalPhase {
    let freeze = Fault::pause(A, limit.duration.unwrap_or_default() + DURATION_STEP);
    let run = holder
        .with_faults([freeze.with_start(Start::At(renewal_time(holder, RenewalPhase::Sent)))]);
    let model = Prediction::sample(&run, UNLIMITED_SECONDS, 1);
    if model.timelines.iter().all(Timeline::holder_kept_lock) {
        RenewalPhase::Due
    } else {
        RenewalPhase::Sent
    }
}

/// The lengths that put a limit to the test, each with what it is.
fn probe_durations(limit: Limit, lease: Duration) -> Vec<(Duration, &'static str)> {
    match limit.duration {
        Ok(longest) if longest >= DURATION_STEP * 2 => vec![
            (
                (longest * 9 / 10).saturating_sub(DURATION_STEP).round_up(DURATION_STEP),
                "0.9 times the limit",
            ),
            ((longest * 3 / 2).round_up(DURATION_STEP), "1.5 times the limit"),
        ],
        Err(NoLimit::Unbounded) => vec![(lease * 3 / 2, "with no limit")],
        // A server needs that long to start again.
        Ok(_) | Err(NoLimit::Impossible | NoLimit::Unknown) => {
            vec![(Duration::from_secs(3), "where the model promises nothing")]
        }
    }
}

/// When A's first renewal is due in the model, or on its way.
fn renewal_time(run: &Setup, moment: RenewalPhase) -> Time {
    let events = Trace::of(*run).events;
    let answer = events.iter().find(|it| matches!(it.kind, EventKind::Renewed { .. }));
    let sent = answer.map_or(Time::ZERO, |it| it.at - run.latency * 2);
    let sent = Time::ZERO + Duration::from_millis(sent.since(Time::ZERO).as_millis());
    let nudge = Duration::from_millis(1);
    match moment {
        RenewalPhase::Due => sent - nudge,
        RenewalPhase::Sent => sent + nudge,
        RenewalPhase::Done => sent + moment.delay(),
    }
}

fn remedy_cases(library: &LibrarySpec, remedy: &Remedy) -> [Case; 2] {
    [("Without it", ""), ("With it", &remedy.change_query())].map(|(title, change)| {
        let run = library
            .id
            .params_with(&["latency=5", remedy.problem_query, change].join("&"))
            .resolve();
        Case::from_snippet(&format!("The remedy “{}”", remedy.name), title, run)
    })
}

/// The first problem of a library with its old settings, and with those that the check proposes for it.
pub fn advice_cases(library: &LibrarySpec) -> Option<[Case; 2]> {
    let problem = library.id.params_with(library.remedies.first()?.problem_query).resolve();
    let cases = [
        ("With the old settings", problem),
        ("With the printed code", with_proposed_settings(&problem)?),
    ];
    Some(cases.map(|(title, run)| {
        // With another latency than the remedy, they are cases of their own.
        Case::from_snippet(
            "The advice of the check",
            title,
            run.edit(|it| it.latency = Duration::from_millis(4)),
        )
    }))
}

impl Case {
    /// A case with the code that the page prints for its settings.
    fn from_snippet(group: &str, title: &str, run: Resolved) -> Case {
        // The page prints no lock without expiry, but the same code can take one.
        let printable = Params { lease: run.setup().profile().finite_lease(), ..*run.params() };
        Case::new(group, title, printable.snippet().map_or("", |it| it.variant.name), run)
    }

    /// A case that is watched until all is over in the model, and until a lock that a fault has
    /// harmed would be gone.
    fn new(group: &str, title: &str, usage: &str, run: Resolved) -> Case {
        let lease = run.setup().profile().finite_lease().min(Duration::from_secs(30));
        let faults = run.setup().faults;
        let is_real = |fault: &&Fault| fault.start != Start::At(Time::ZERO);
        let calm = faults.iter().filter(is_real).filter_map(|fault| match fault.start {
            Start::At(at) => Some((at + fault.duration()).max(at + lease).since(Time::ZERO)),
            Start::After { .. } => None,
        });
        let model = Prediction::sample(run.setup(), UNLIMITED_SECONDS, 16);
        let last = model.timelines.iter().filter_map(Timeline::end_time).max().unwrap_or_default();
        let end = calm.fold(Duration::from_millis(last), Duration::max);
        Case {
            group: group.into(),
            title: title.into(),
            query: run.print(),
            variant_name: Some(usage.into()),
            condition: None,
            renewal_phase: None,
            seconds: end.as_millis().div_ceil(1_000) + 3,
            explanation: None,
            runs: Vec::new(),
        }
    }
}
