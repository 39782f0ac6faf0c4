//! The cases that every library has to go through. They follow from its entry and from its limits.

use locksim_check::adviser::settings_for;
use locksim_model::limits::{Limit, Limits, NoLimit, OutageLimit};
use locksim_model::{
    ClientId, Duration, EventKind, Extent, Fault, FaultKind, OutageForm, Setup, Start, Target,
    Time, Trace,
};
use locksim_params::library::{Library, Remedy, Usage};
use locksim_params::{Params, Resolved};

use super::clients::{Case, Moment, Prediction, Timeline};

const A: ClientId = ClientId::A;

/// What all cases have in common. B's timer fires between those of A.
const COMMON: &str = "latency=5&scenario=custom&starts=0,0.7";
const PERIOD: Duration = Duration::from_secs(3);
const SHORT_WORK: Duration = Duration::from_millis(1_400);

/// A number of seconds that no run reaches.
const UNTIL_THE_END: u64 = u64::MAX / 1_000;

/// Lengths are multiples of this, so that a small change of the model needs no new runs.
const STEP: Duration = Duration::from_millis(100);

/// All cases of a library, without runs.
pub fn cases(library: &Library) -> Vec<Case> {
    let Some(program) = library.program() else { return Vec::new() };
    let usages = program.usages.iter().flat_map(|usage| of_usage(library, usage));
    let remedies = library.remedies.iter().flat_map(|remedy| of_remedy(library, remedy));
    usages.chain(remedies).chain(of_advice(library).into_iter().flatten()).collect()
}

fn of_usage(library: &Library, usage: &Usage) -> Vec<Case> {
    let idle = library.id.with(&[usage.link, COMMON].join("&")).resolve();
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
        let moment = renews.then_some(moment);
        let start = moment.map_or(Time::ZERO + STEP * 3, |it| at_renewal(holder.setup(), it));
        let faults = [fault.starting(Start::At(start))].into();
        cases.push(Case { moment, ..case(&title, holder.edit(|it| it.faults = faults)) });
    };
    let worst = worst_moment(holder.setup(), limits.pause);
    for (length, how) in around(limits.pause, lease) {
        strike(format!("A freezes for {length} s, {how}"), Fault::pause(A, length), worst);
    }
    for OutageLimit { form, limit } in limits.outages {
        let what = match form {
            OutageForm::Hang => "Requests hang",
            OutageForm::Refuse => "Requests are refused",
            OutageForm::Forget => "The servers forget their keys, and are away",
        };
        for (length, how) in around(limit, lease) {
            strike(format!("{what} for {length} s, {how}"), form.lasting(length), Moment::Due);
        }
    }
    strike("A is killed".into(), Fault::crash(A), Moment::Done);
    let length = Extent::For(limits.failover.duration.unwrap_or(lease).round_up(STEP * 5));
    let cut = Fault::new(FaultKind::Partition, Target::Connection(A, None), length);
    strike("A is cut off until just after the takeover".into(), cut, Moment::Due);
    cases
}

/// A freeze is worst just before a renewal, unless a deadline runs during that and ends sooner.
fn worst_moment(holder: &Setup, limit: Limit) -> Moment {
    let freeze = Fault::pause(A, limit.duration.unwrap_or_default() + STEP);
    let run = holder.with_faults([freeze.starting(Start::At(at_renewal(holder, Moment::Sent)))]);
    let model = Prediction::sample(&run, UNTIL_THE_END, 1);
    if model.timelines.iter().all(Timeline::is_kept) { Moment::Due } else { Moment::Sent }
}

/// The lengths that put a limit to the test, each with what it is.
fn around(limit: Limit, lease: Duration) -> Vec<(Duration, &'static str)> {
    match limit.duration {
        Ok(longest) if longest >= STEP * 2 => vec![
            ((longest * 9 / 10).saturating_sub(STEP).round_up(STEP), "0.9 times the limit"),
            ((longest * 3 / 2).round_up(STEP), "1.5 times the limit"),
        ],
        Err(NoLimit::Unbounded) => vec![(lease * 3 / 2, "with no limit")],
        // A server needs that long to start again.
        Ok(_) | Err(NoLimit::Impossible | NoLimit::Unknown) => {
            vec![(Duration::from_secs(3), "where the model promises nothing")]
        }
    }
}

/// When A's first renewal is due in the model, or on its way.
fn at_renewal(run: &Setup, moment: Moment) -> Time {
    let events = Trace::of(*run).events;
    let answer = events.iter().find(|it| matches!(it.kind, EventKind::Extended { .. }));
    let sent = answer.map_or(Time::ZERO, |it| it.at - run.latency * 2);
    let sent = Time::ZERO + Duration::from_millis(sent.since(Time::ZERO).as_millis());
    let nudge = Duration::from_millis(1);
    match moment {
        Moment::Due => sent - nudge,
        Moment::Sent => sent + nudge,
        Moment::Done => sent + moment.delay(),
    }
}

fn of_remedy(library: &Library, remedy: &Remedy) -> [Case; 2] {
    [("Without it", ""), ("With it", &remedy.change_query())].map(|(title, change)| {
        let run = library.id.with(&["latency=5", remedy.problem, change].join("&")).resolve();
        Case::printed(&format!("The remedy “{}”", remedy.name), title, run)
    })
}

/// The first problem of a library with its old settings, and with those that the check proposes for it.
pub fn of_advice(library: &Library) -> Option<[Case; 2]> {
    let problem = library.id.with(library.remedies.first()?.problem).resolve();
    let cases =
        [("With the old settings", problem), ("With the printed code", settings_for(&problem)?)];
    Some(cases.map(|(title, run)| {
        // With another latency than the remedy, they are cases of their own.
        Case::printed(
            "The advice of the check",
            title,
            run.edit(|it| it.latency = Duration::from_millis(4)),
        )
    }))
}

impl Case {
    /// A case with the code that the page prints for its settings.
    fn printed(group: &str, title: &str, run: Resolved) -> Case {
        // The page prints no lock without expiry, but the same code can take one.
        let printable = Params { lease: run.setup().profile().finite_lease(), ..*run.params() };
        Case::new(group, title, printable.snippet().map_or("", |it| it.usage.name), run)
    }

    /// A case that is watched until all is over in the model, and until a lock that a fault has
    /// harmed would be gone.
    fn new(group: &str, title: &str, usage: &str, run: Resolved) -> Case {
        let lease = run.setup().profile().finite_lease().min(Duration::from_secs(30));
        let faults = run.setup().faults;
        let is_real = |fault: &&Fault| fault.start != Start::At(Time::ZERO);
        let calm = faults.iter().filter(is_real).filter_map(|fault| match fault.start {
            Start::At(at) => Some((at + fault.length()).max(at + lease).since(Time::ZERO)),
            Start::After { .. } => None,
        });
        let model = Prediction::sample(run.setup(), UNTIL_THE_END, 16);
        let last = model.timelines.iter().filter_map(Timeline::end).max().unwrap_or_default();
        let end = calm.fold(Duration::from_millis(last), Duration::max);
        Case {
            group: group.into(),
            title: title.into(),
            query: run.print(),
            usage: Some(usage.into()),
            variant: None,
            moment: None,
            seconds: end.as_millis().div_ceil(1_000) + 3,
            explanation: None,
            runs: Vec::new(),
        }
    }
}
