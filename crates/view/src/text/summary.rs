//! The sentence above a picture. It names all that makes the run differ from a usual one, so it
//! names every cause that a verdict can find.

use locksim_analysis::Run;
use locksim_model::{
    ClientId, Duration, Extent, Fault, OutageMode, Setup, Start, Target, Time, WorkloadKind,
};
use locksim_params::schema::{FENCE_READS, LAG, OUTAGE_MODE, PAUSE};
use locksim_params::{
    ClientABehavior, Params, PauseMeaning, RenewalChoice, Resolved, Scenario, changed_options,
};

use super::faults::{Tense, fault_clause};
use super::names::{join_with_and, nowrap_units, receiver_name, service_name};
use super::phrases::{format_duration, policy_clause, spell_number};
use super::settings::describe_setting;

/// What the clients do, and what kind of lock they take, for a reader who knows neither.
pub fn premise(setup: &Setup) -> String {
    let work = match setup.workload.kind() {
        WorkloadKind::Update => "Each client reads a file, adds a line, and saves it.",
        WorkloadKind::Cron => "Each client has a timer, and one should send an e-mail.",
        WorkloadKind::Leader => "One client leads and keeps writing, and others stand by.",
    };
    let lock = match (setup.profile().has_lease(), setup.profile().expires()) {
        (false, _) => "a lock that lasts as long as its connection",
        (true, false) => "a lock, and this one never ends by itself",
        (true, true) => "a lease: a lock that ends by itself",
    };
    format!("{work} It first takes {lock}.")
}

/// What happens, as a part of the sentence.
pub fn scenario_clause(scenario: Scenario, run: &Resolved) -> String {
    let params = run.params();
    match scenario {
        Scenario::Normal => "nothing fails",
        Scenario::Pause => "A freezes",
        Scenario::CheckPause => "A looks at its lease, then freezes",
        Scenario::Overrun => "A works",
        Scenario::Delay => "A’s write is delayed",
        Scenario::Crash => "A crashes",
        Scenario::Partition => {
            return format!("A is cut off from {}", service_name(params.service));
        }
        Scenario::ClockJump => "a clock jumps ahead",
        Scenario::Failover => "the lock server fails",
        Scenario::Outage => {
            let does = match params.outage_mode {
                OutageMode::Hang => "is down",
                OutageMode::Refuse => "refuses requests",
                OutageMode::LoseState => "restarts, and is down",
            };
            return format!("{} {does}", service_name(params.service));
        }
        Scenario::Hang => "A hangs",
        Scenario::Stop => "A is shut down",
        Scenario::Revoke => "A’s lock is taken away",
        Scenario::SchedulerSkew => "B’s timer is late",
        Scenario::Custom if starts_with_work(params) => "A works",
        Scenario::Custom => return custom_faults_clause(run.setup()),
    }
    .into()
}

/// Returns whether the sentence for the scenario `custom` begins with the duration of A's work.
fn starts_with_work(params: &Params) -> bool {
    Params { scenario: Scenario::Custom, ..*params }.pause_meaning() == Some(PauseMeaning::Work)
}

/// The faults of a custom run, as one clause.
fn custom_faults_clause(setup: &Setup) -> String {
    let others = setup.faults.iter().filter(|it| !is_permanent_partition(it));
    let clauses = reachable_servers_clause(setup)
        .into_iter()
        .chain(others.map(|it| fault_clause(it, setup, Tense::Present)));
    let clauses: Vec<String> = clauses.collect();
    if clauses.is_empty() { "nothing fails".into() } else { nowrap_units(&join_with_and(&clauses)) }
}

/// Whether a fault keeps one server from A for the whole run.
fn is_permanent_partition(fault: &Fault) -> bool {
    matches!(fault.target, Target::Connection(ClientId::A, Some(_)))
        && (fault.start, fault.extent) == (Start::At(Time::ZERO), Extent::Forever)
}

/// How many servers are left to A, if not all.
fn reachable_servers_clause(setup: &Setup) -> Option<String> {
    let mut cut: Vec<_> = setup
        .faults
        .iter()
        .filter(|it| is_permanent_partition(it))
        .map(|it| it.target.server())
        .collect();
    cut.sort_unstable();
    cut.dedup();
    let all = usize::from(setup.servers());
    match all.saturating_sub(cut.len()) {
        _ if cut.is_empty() => None,
        0 => Some("A reaches no server".into()),
        left => {
            Some(format!("A reaches only {} of {} servers", spell_number(left), spell_number(all)))
        }
    }
}

/// Whether the words for a scenario are a list of faults, which can be too long for a control.
fn is_fault_list(scenario: Scenario, params: &Params) -> bool {
    scenario == Scenario::Custom && !params.faults.is_empty() && !starts_with_work(params)
}

/// A scenario in the list of the sentence. [`scenario_suffix`] has the rest of its words.
pub fn scenario_option_label(scenario: Scenario, run: &Resolved) -> String {
    if is_fault_list(scenario, run.params()) {
        "this happens".into()
    } else if scenario == Scenario::CheckPause {
        // A list cannot wrap, and the whole words are too wide for a phone.
        "A checks, then freezes".into()
    } else {
        scenario_clause(scenario, run)
    }
}

/// The faults of a custom run, in words that follow the list of scenarios and its length.
pub fn scenario_suffix(run: &Resolved) -> String {
    match is_fault_list(run.params().scenario, run.params()) {
        true => [": ", &custom_faults_clause(run.setup())].concat(),
        false => extra_faults_suffix(run),
    }
}

/// The faults of a custom run whose sentence begins with A's work. It follows the length.
pub fn extra_faults_suffix(run: &Resolved) -> String {
    let params = run.params();
    if params.scenario != Scenario::Custom || !starts_with_work(params) || params.faults.is_empty()
    {
        return String::new();
    }
    let faults = custom_faults_clause(run.setup());
    [" and ", faults.strip_prefix("A ").unwrap_or(&faults)].concat()
}

/// The same after "A has a lease of 5 s", in few words.
pub fn short_scenario_suffix(scenario: Scenario, run: &Resolved) -> String {
    let then = match scenario {
        Scenario::Normal => ", and does its work",
        Scenario::Pause => ", and freezes",
        Scenario::CheckPause => ". It looks at that, then freezes",
        Scenario::Overrun => ", and works",
        Scenario::Delay => ", but its write is delayed",
        Scenario::Crash => ", and crashes",
        Scenario::Partition => ", and is cut off",
        Scenario::ClockJump => ", but a clock jumps",
        Scenario::Failover => ", but the server fails",
        Scenario::Outage => ", but the service is down",
        Scenario::Hang => ", and hangs",
        Scenario::Stop => ", and is shut down",
        Scenario::Revoke => ", but its lock is taken away",
        Scenario::SchedulerSkew => ", and B’s timer is late",
        Scenario::Custom => return [", but ", &scenario_clause(scenario, run)].concat(),
    };
    then.into()
}

/// The word between what happens and its length, with spaces.
pub fn duration_preposition(params: &Params) -> &'static str {
    if params.pause_meaning() == Some(PauseMeaning::Skew) { " by " } else { " for " }
}

/// What the clients do, unless it is one update. For a scheduled job, its period follows.
pub fn workload_clause(workload: WorkloadKind) -> Option<&'static str> {
    match workload {
        WorkloadKind::Update => None,
        WorkloadKind::Cron => Some("a job is due every "),
        WorkloadKind::Leader => Some("one client leads"),
    }
}

/// Whether what happens is a length of A’s that readers compare with the lease. Only then one
/// sentence has both: "A freezes for 8 s on a lease of 5 s".
pub fn compares_with_lease(run: &Resolved) -> bool {
    use PauseMeaning::{Delay, Partition, Pause, Work};
    run.setup().profile().expires()
        && matches!(run.params().pause_meaning(), Some(Pause | Work | Delay | Partition))
}

/// The lease that the service grants, in brackets after a space, if it is not the one asked for.
pub fn granted_lease_suffix(setup: &Setup) -> String {
    let (profile, service) = (setup.profile(), service_name(setup.service.kind()));
    match setup.service.requested_lease().is_none_or(|lease| lease == profile.granted_lease) {
        true => String::new(),
        false => format!(" ({service} makes it {})", format_duration(profile.granted_lease)),
    }
}

/// All else that is not as usual: the options, and what the scenario brings. Each sentence begins
/// with a space.
pub fn describe_non_defaults(run: &Resolved) -> String {
    // The words for the scenario have the form of its outage.
    let options = changed_options(run).filter(|key| **key != OUTAGE_MODE);
    describe_implied_settings(run)
        + &options
            .map(|key| format!(" {}.", nowrap_units(&describe_setting(key, run))))
            .collect::<String>()
}

/// What a scenario changes besides its fault, and what no control shows of A’s job.
fn describe_implied_settings(run: &Resolved) -> String {
    let (params, custom, setup) = (run.params(), *run.to_custom().params(), run.setup());
    let must_renew = params.renewal() == RenewalChoice::Off && setup.has_renewals();
    let job = match (custom.client_a, params.scenario == Scenario::Custom, must_renew) {
        (ClientABehavior::LongWorkWithRenewal, false, true) => {
            " A works for as long, and tries to renew."
        }
        (ClientABehavior::LongWorkWithRenewal, false, false) => " A works for as long.",
        (ClientABehavior::LongWorkWithRenewal, true, true) => " A renews its lease.",
        (ClientABehavior::ChecksLease, true, _) => " A looks at its lease before it writes.",
        (
            ClientABehavior::LongWorkWithRenewal
            | ClientABehavior::ChecksLease
            | ClientABehavior::LongWork
            | ClientABehavior::Normal,
            ..,
        ) => "",
    };
    let renewal = (custom.renew != params.renew).then(|| " Renewals stop at the write.".into());
    let lag = (custom.lag != params.lag && (LAG.is_relevant)(params))
        .then(|| format!(" The replica is {} behind.", format_duration(custom.lag)));
    let reach = reachable_servers_clause(setup)
        .filter(|_| params.scenario != Scenario::Custom)
        .map(|it| format!(" {it}."));
    [Some(job.into()), renewal, lag, reach].into_iter().flatten().collect::<Vec<String>>().concat()
}

/// A run in a few sentences, as they stand above its picture.
pub fn run_summary(run: &Run) -> String {
    if run.is_client_view {
        return client_view_summary(run.setup());
    }
    let (run, params, setup) = (&run.resolved, run.params(), run.setup());
    let (service, what) = (service_name(params.service), scenario_clause(params.scenario, run));
    let length = match (PAUSE.is_relevant)(params) {
        true => {
            format!(
                "{}{}{}",
                duration_preposition(params),
                format_duration(params.pause),
                extra_faults_suffix(run)
            )
        }
        false => String::new(),
    };
    let lease = match (setup.profile().has_lease(), params.lease.finite().map(format_duration)) {
        (false, _) => String::new(),
        (true, None) => ". The lock never expires".into(),
        (true, Some(lease)) if compares_with_lease(run) => format!(" on a lease of {lease}"),
        (true, Some(lease)) => format!(". The lease is {lease}"),
    };
    let every =
        if params.workload.is_scheduled() { format_duration(params.every) } else { String::new() };
    let workload =
        workload_clause(params.workload).map(|it| format!("{it}{every}, and ")).unwrap_or_default();
    let reads = (params.fence_reads && (FENCE_READS.is_relevant)(params))
        .then_some(" Clients send their token with reads too.");
    format!(
        "With {service}, {workload}{what}{length}{lease}{}. The {} {}.{}{}",
        granted_lease_suffix(setup),
        receiver_name(params.workload),
        policy_clause(params.storage),
        reads.unwrap_or_default(),
        describe_non_defaults(run)
    )
}

/// What A knows before it begins.
fn client_view_summary(setup: &Setup) -> String {
    let lease = setup.service.requested_lease().and_then(Duration::finite);
    format!(
        "With {}, A asks for {}. The {} {}. You see only what A knows.",
        service_name(setup.service.kind()),
        lease.map_or("the lock".into(), |it| format!("a lease of {}", format_duration(it))),
        receiver_name(setup.workload.kind()),
        policy_clause(setup.check.kind())
    )
}
