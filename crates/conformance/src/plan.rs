//! Derives each library’s conformance cases from its spec and its limits.

use std::sync::LazyLock;

use locksim_check::adviser::{assess, with_proposed_settings};
use locksim_check::query::CheckQuery;
use locksim_model::limits::{Limit, LimitValue, Limits, OutageLimit};
use locksim_model::{
    ClientId, Duration, Extent, Fault, FaultKind, OutageMode, Setup, Start, Target, Time,
};
use locksim_params::library::{LibraryId, LibrarySpec, Remedy, Variant};
use locksim_params::{Params, Resolved, Scenario};

use super::clients::{Case, Prediction, RenewalPhase, Timeline};
use crate::claims::{CLAIMS, Claim};
use crate::history::{Action, History};
use crate::storage::{SERVICES, TestedService};
use crate::trigger::{Breakpoint, renewals};

const A: ClientId = ClientId::A;

/// The settings for testing every variant of an example client. The start times are staggered so
/// that the two clients’ timers never fire together.
const COMMON_QUERY: &str = "latency=5&scenario=custom&starts=0,0.7";
const PERIOD: Duration = Duration::from_secs(3);
const SHORT_WORK: Duration = Duration::from_millis(1_400);

/// The granularity of fault durations. Rounding to it means that a small change to the model does
/// not require new real runs.
const DURATION_STEP: Duration = Duration::from_millis(100);

/// Returns the test cases for `library`. The cases do not contain any recorded runs yet.
pub fn cases(library: &LibrarySpec) -> Vec<Case> {
    let Some(client) = library.example_client() else { return Vec::new() };

    let mut cases = Vec::new();
    for variant in client.variants {
        cases.extend(variant_cases(library, variant));
    }
    for remedy in library.guide().remedies {
        cases.extend(remedy_cases(library, remedy));
    }
    if let Some(advice) = advice_cases(library) {
        cases.extend(advice);
    }
    cases.extend(outage_fix_cases(library).into_iter().flatten());
    if library.id == LibraryId::ShedLock
        && let Some(aligned) = aligned_timer_cases()
    {
        cases.extend(aligned);
    }
    cases.extend(storage_and_claim_cases(library));
    cases
}

fn storage_and_claim_cases(library: &LibrarySpec) -> impl Iterator<Item = Case> {
    static ALL: LazyLock<Vec<Case>> = LazyLock::new(|| {
        let pairs = SERVICES.iter().flat_map(TestedService::cases);
        let (unchecked, checked) = pairs.map(|pair| (pair.unchecked, pair.checked)).unzip();
        [unchecked, checked, CLAIMS.iter().map(Claim::case).collect::<Vec<_>>()].concat()
    });
    ALL.iter().filter(|case| case.resolved().params().library == Some(library.id)).cloned()
}

fn variant_cases(library: &LibrarySpec, variant: &Variant) -> Vec<Case> {
    let idle = library.id.params_with(&[variant.query, COMMON_QUERY].join("&")).resolve();
    let is_leader = idle.setup().workload.kind().is_leader();
    let lease = idle.setup().granted_lease();
    let with_work = |work| {
        if is_leader {
            return idle;
        }
        idle.edit(|params| {
            params.work = work;
            params.every = PERIOD;
        })
    };
    let short = with_work(SHORT_WORK);
    let long = with_work(lease * 3 / 2);

    let case = |title: &str, run| Case::new(variant.title, title, variant.name, run);
    let mut cases = vec![case("No faults", short)];
    if !is_leader {
        cases.push(case("Work outlasts the lease", long));
    }

    // A fault does the most damage during a renewal. If the client does not renew, it does not
    // matter when during the work the fault starts.
    let renews = idle.setup().has_renewals();
    let holder = if renews { long } else { short };
    let limits = Limits::of(holder.setup());
    let mut add_fault_case = |title: String, fault: Fault, phase| {
        let renewal_phase = if renews { Some(phase) } else { None };
        let start = match renewal_phase {
            Some(phase) => renewal_time(holder.setup(), phase),
            None => Time::ZERO + DURATION_STEP * 3,
        };
        let faults = [fault.with_start(Start::At(start))].into();
        let run = holder.edit(|params| params.faults = faults);
        cases.push(Case { renewal_phase, ..case(&title, run) });
    };

    let worst = worst_renewal_phase(holder.setup(), limits.pause);
    for (duration, label) in probe_durations(limits.pause, lease) {
        add_fault_case(
            format!("Client A pauses for {duration} s ({label})"),
            Fault::pause(A, duration),
            worst,
        );
    }

    for OutageLimit { mode, limit } in limits.outages {
        for (duration, label) in probe_durations(limit, lease) {
            add_fault_case(
                format!("{} for {duration} s ({label})", describe_outage(mode)),
                mode.to_fault(duration),
                RenewalPhase::Due,
            );
        }
    }

    add_fault_case("Client A is killed".into(), Fault::crash(A), RenewalPhase::Done);

    let extent =
        Extent::For(limits.failover.duration.finite().unwrap_or(lease).round_up(DURATION_STEP * 5));
    let partition = Fault::new(FaultKind::Partition, Target::Connection(A, None), extent);
    add_fault_case(
        "Client A is partitioned until just after the failover".into(),
        partition,
        RenewalPhase::Due,
    );
    cases
}

fn describe_outage(mode: OutageMode) -> &'static str {
    match mode {
        OutageMode::Hang => "Requests hang",
        OutageMode::Refuse => "Requests are refused",
        OutageMode::Drop => "Connections go silent",
        OutageMode::LoseState => "Servers lose their keys and are unavailable",
    }
}

/// Returns the renewal phase in which a pause is most likely to cost the holder its lock. This is
/// usually just before the renewal is sent. It is just after if sending the renewal starts a
/// timeout that expires before the lease.
fn worst_renewal_phase(holder: &Setup, limit: Limit) -> RenewalPhase {
    let pause = Fault::pause(A, limit.duration.finite().unwrap_or_default() + DURATION_STEP);
    let run =
        holder.with_faults([pause.with_start(Start::At(renewal_time(holder, RenewalPhase::Sent)))]);
    let model = Prediction::sample(&run, None, 1);
    if model.timelines.iter().all(Timeline::holder_kept_lock) {
        RenewalPhase::Due
    } else {
        RenewalPhase::Sent
    }
}

/// Returns the fault durations that test `limit`, each with a label for the case title.
fn probe_durations(limit: Limit, lease: Duration) -> Vec<(Duration, &'static str)> {
    match limit.duration {
        LimitValue::Finite(longest) if longest >= DURATION_STEP * 2 => vec![
            (
                (longest * 9 / 10).saturating_sub(DURATION_STEP).round_up(DURATION_STEP),
                "0.9 times the limit",
            ),
            ((longest * 3 / 2).round_up(DURATION_STEP), "1.5 times the limit"),
        ],
        LimitValue::Unbounded => vec![(lease * 3 / 2, "tolerance is unlimited")],
        // A server needs this long to restart.
        LimitValue::Finite(_) | LimitValue::Impossible | LimitValue::Unknown => {
            vec![(Duration::from_secs(3), "no guaranteed tolerance")]
        }
    }
}

/// Returns the time at which client A’s first renewal reaches `phase` in the model.
fn renewal_time(run: &Setup, phase: RenewalPhase) -> Time {
    let sent = renewals(run).first().map_or(Time::ZERO, |renewal| renewal.sent);
    let offset = Duration::from_millis(1);
    match phase {
        RenewalPhase::Due => sent - offset,
        RenewalPhase::Sent => sent + offset,
        RenewalPhase::Done => sent + phase.delay(),
    }
}

fn remedy_cases(library: &LibrarySpec, remedy: &Remedy) -> [Case; 2] {
    [("Before the fix", ""), ("After the fix", &remedy.change_query())].map(|(title, change)| {
        let run = library
            .id
            .params_with(&["latency=5", remedy.problem_query, change].join("&"))
            .resolve();
        Case::from_snippet(&format!("Fix: {}", remedy.name), title, run)
    })
}

/// Returns two cases that test the advice for the first known problem in the library’s spec. One
/// case uses the original settings, and the other uses the settings that `locksim check` proposes.
pub fn advice_cases(library: &LibrarySpec) -> Option<[Case; 2]> {
    let problem = library.id.params_with(library.guide().remedies.first()?.problem_query).resolve();
    let cases = [
        ("With the original settings", problem),
        ("With the recommended code", with_proposed_settings(&problem)?),
    ];
    Some(cases.map(|(title, run)| {
        // Use a different latency so that these cases are not identical to those from
        // `remedy_cases`.
        Case::from_snippet(
            "Recommendation from Check my lock",
            title,
            run.edit(|params| params.latency = Duration::from_millis(4)),
        )
    }))
}

/// Returns, for each form of an outage that a lock is required to tolerate, one case with the default
/// client and one with the settings that `locksim check` proposes.
pub fn outage_fix_cases(library: &LibrarySpec) -> Vec<[Case; 2]> {
    let settings = match library.id {
        LibraryId::Etcd => "library=etcd&workload=leader&lease=10&outage=4",
        LibraryId::ClientGo => "library=client-go&lease=8&interval=1&deadline=5&outage=3",
        LibraryId::Redisson => "library=redisson&lease=9&work=1h&outage=3",
        LibraryId::NodeRedlock => {
            "library=node-redlock&renew=on&using=retried&lease=6&tries=200&work=1h&outage=2"
        }
        _ => return Vec::new(),
    };
    let (original, _) = CheckQuery::parse(settings);
    let Some(fixed) = assess(&original).proposed else { return Vec::new() };
    let outage = original.requirements.outage.unwrap_or_default();

    let case = |mode: OutageMode, title: &str, query: &CheckQuery| {
        let idle = query.run().edit(|params| {
            params.latency = Duration::from_millis(4);
            params.scenario = Scenario::Custom;
            // The checker is told of long work, so that no lease outlasts it. A run needs less.
            if !params.workload.is_leader() {
                params.work = params.lease + Duration::from_secs(3);
            }
        });
        let long_enough = Setup { min_duration: idle.setup().granted_lease(), ..*idle.setup() };
        let start = Start::At(renewal_time(&long_enough, RenewalPhase::Due));
        let run =
            idle.edit(|params| params.faults = [mode.to_fault(outage).with_start(start)].into());
        let title = format!("{} for {outage} s, {title}", describe_outage(mode));
        let case = Case::from_snippet("Recommendation for an outage", &title, run);
        Case { renewal_phase: Some(RenewalPhase::Due), ..case }
    };
    let pair = |mode| {
        [
            case(mode, "with the default client", &original),
            case(mode, "after the fix", &fixed.query),
        ]
    };
    [OutageMode::Refuse, OutageMode::Hang, OutageMode::Drop].map(pair).into()
}

/// Returns the cases of a fix that meets its failover time of 12 s only if the instances’ timers stay
/// close together: a late instance before the fix, the same after it, and a crash after it.
pub fn aligned_timer_cases() -> Option<[Case; 3]> {
    let settings = "library=shedlock&every=10&lease=1&work=2&db-time=on";
    let (original, _) = CheckQuery::parse(&format!("{settings}&wait=12"));
    let fixed = assess(&original).proposed?.query.lock.lease;
    let cases = [
        ("A late instance, with the original lease", original.lock.lease, "starts=0,1.5"),
        ("A late instance, with the proposed lease", fixed, "starts=0,1.5"),
        ("A crash, with the proposed lease", fixed, "starts=0,0.7&faults=crash:A:work~0.3"),
    ];
    Some(cases.map(|(title, lease, scenario)| {
        let params = LibraryId::ShedLock
            .params_with(&format!("{settings}&latency=5&scenario=custom&{scenario}"));
        Case::from_snippet(
            "Recommendation for timers that fire together",
            title,
            Params { lease, ..params }.resolve(),
        )
    }))
}

impl Case {
    /// Creates a case that runs the code snippet shown on the page for these settings.
    pub fn from_snippet(group: &str, title: &str, run: Resolved) -> Case {
        // The page shows no code for a lock that never expires, so look up the variant with a
        // finite lease. That variant also works without expiry.
        let printable = Params {
            lease: run.setup().profile().lease().unwrap_or(Params::default().lease),
            ..*run.params()
        };
        let variant_name = printable.snippet().map_or("", |snippet| snippet.variant.name);
        Case::new(group, title, variant_name, run)
    }

    /// Creates a case and chooses how long to observe it: until the last client action in the
    /// model, and until any lock affected by a fault would have expired.
    pub(crate) fn new(group: &str, title: &str, variant_name: &str, run: Resolved) -> Case {
        // A lock that never expires is observed for 5 s, to see that it stays blocked.
        let lease = run
            .setup()
            .profile()
            .lease()
            .map_or(Duration::from_secs(5), |lease| lease.min(Duration::from_secs(30)));
        let faults = run.setup().faults;
        let starts_later =
            |fault: &&Fault| fault.start != Start::At(Time::ZERO) || !fault.duration().is_zero();
        let history = History::simulate(run.setup(), Duration::ZERO, None);
        let fault_ends = faults.iter().filter(starts_later).filter_map(|fault| {
            let start = match fault.start {
                Start::At(at) => at.since(Time::ZERO),
                Start::After { client, anchor, offset } => {
                    let acquired = history.first_time_of(client, Action::Acquires)?;
                    let is_after_work = Breakpoint::of(anchor) != Breakpoint::Work;
                    Duration::from_millis(acquired)
                        + offset
                        + run.setup().clients[client].work * is_after_work.into()
                }
            };
            Some(start + fault.duration().max(lease))
        });
        let model = Prediction::sample(run.setup(), None, 16);
        let last = model.timelines.iter().filter_map(Timeline::end_time).max().unwrap_or_default();
        let end = fault_ends.fold(Duration::from_millis(last), Duration::max);
        Case {
            group: group.into(),
            title: title.into(),
            query: run.print(),
            variant: Some(variant_name.into()),
            condition: None,
            has_storage: false,
            renewal_phase: None,
            seconds: end.as_millis().div_ceil(1_000) + 3,
            explanation: None,
            runs: Vec::new(),
        }
    }
}
