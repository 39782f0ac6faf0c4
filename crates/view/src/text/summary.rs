//! The summary above the diagram. It mentions every non-default setting, and therefore every cause
//! that a verdict can report.

use locksim_analysis::Run;
use locksim_analysis::assumption::Assumption;
use locksim_analysis::sort::CompactSort as _;
use locksim_model::{
    AbortPolicy, ClientId, Duration, Extent, Fault, OutageMode, ServiceKind, Setup, Start,
    StorageCheckKind, Target, Time, WorkloadKind,
};
use locksim_params::presets::service_defaults;
use locksim_params::schema::{
    ABORT, CHECK, FENCE_READS, LAG, MAX_WAIT, OUTAGE_MODE, PAUSE, PAUSE_AT, RELEASE, RENEW,
    RETRY_WORK, STARTS, WORK,
};
use locksim_params::{
    ClientABehavior, Key, Params, PauseMeaning, RenewalChoice, Resolved, Scenario, changed_options,
};

use super::faults::{fault_clause_with, start_clause};
use super::names::{
    backend_name, nowrap_units, receiver_name, service_name, storage_check_name,
    storage_check_predicate, unsupported_reason,
};
use super::phrases::{format_duration, join_clauses, spell_number, storage_check_clause};
use super::precision::format_exact;
use super::settings::{describe_setting, granted_lease_suffix};

/// The storage checks that the Fencing switch and the storage lane show without further words.
pub const SWITCH_STATES: &[StorageCheckKind] =
    &[StorageCheckKind::Unchecked, StorageCheckKind::Fencing];

/// Returns the sentence that introduces the workload and the kind of lock to a first-time user.
pub fn premise(setup: &Setup) -> String {
    let has_lease = setup.profile().has_lease();
    let expires = setup.profile().expires();
    let lock = match (has_lease, expires) {
        (false, _) => "a lock tied to its connection",
        (true, false) => "a lock that never expires",
        (true, true) => "a lease (a lock that expires)",
    };
    match setup.workload.kind() {
        WorkloadKind::Update if has_lease && expires => {
            "Clients take turns editing a file. Their lock is a lease: it expires, so a crashed client cannot keep it.".into()
        }
        WorkloadKind::Update => {
            format!(
                "Clients take turns with {lock}. Each reads a file, adds a line, and writes it back."
            )
        }
        WorkloadKind::Cron => {
            format!(
                "Each client has a timer, but only one should send an email, so it first acquires {lock}."
            )
        }
        WorkloadKind::Leader => {
            format!("One client leads and keeps writing, as long as it holds {lock}.")
        }
    }
}

/// Says that a run has another workload than the default, and names the service if that brings it.
pub fn workload_note(params: &Params) -> Option<String> {
    let workload = match params.workload {
        WorkloadKind::Update => return None,
        WorkloadKind::Cron => "scheduled jobs",
        WorkloadKind::Leader => "leader election",
    };
    Some(if service_defaults(params.service).workload == params.workload {
        format!(
            "{} locks are meant for {workload}, so the workload and its scenarios have changed.",
            service_name(params.service)
        )
    } else {
        format!("The workload and its scenarios are now about {workload}.")
    })
}

/// Returns the text beside the Fencing switch: what it does, or why it is unavailable.
pub fn fencing_note(params: &Params) -> String {
    let receiver = receiver_name(params.workload);
    match (unsupported_reason(StorageCheckKind::Fencing, params), params.storage) {
        (Some(reason), _) => reason.into(),
        (None, StorageCheckKind::Fencing) => {
            format!("On: the {receiver} rejects tokens below the highest it has seen.")
        }
        (None, StorageCheckKind::Unchecked) => format!("Off: the {receiver} accepts every write."),
        (None, other) => format!("Off: it would replace {}.", storage_check_name(other)),
    }
}

/// Describes the storage check of a run, in sentences that each start with a space. The checks in
/// `implied` are not named, because a control or the diagram already shows them.
pub fn describe_storage_check(params: &Params, implied: &[StorageCheckKind]) -> String {
    let fenced_reads = describe_fenced_reads(params);
    if implied.contains(&params.storage) {
        return fenced_reads.into();
    }
    let check = format!(
        " The {} {}.",
        receiver_name(params.workload),
        storage_check_predicate(params.storage)
    );
    check + fenced_reads
}

fn describe_fenced_reads(params: &Params) -> &'static str {
    let is_fenced = params.fence_reads && (FENCE_READS.is_relevant)(params);
    if is_fenced { " Clients send their token with reads too." } else { "" }
}

/// Returns the part of the summary that describes a scenario, such as "A pauses".
pub fn scenario_clause(scenario: Scenario, run: &Resolved) -> String {
    let params = run.params();
    match scenario {
        Scenario::Normal => "nothing fails",
        Scenario::Pause => "A pauses",
        Scenario::CheckPause if !run.setup().profile().has_lease() => {
            "A checks its lock, then pauses"
        }
        Scenario::CheckPause => "A checks its lease, then pauses",
        Scenario::Overrun => "A works",
        Scenario::Delay => "A’s write is delayed",
        Scenario::Crash => "A crashes",
        Scenario::Partition => "A is partitioned from the service",
        Scenario::ClockJump => "a clock jumps ahead",
        Scenario::Failover => "the lock server fails",
        Scenario::Outage => {
            let predicate = match params.outage_mode {
                OutageMode::Hang => "is down",
                OutageMode::Refuse => "refuses requests",
                OutageMode::Drop => "goes silent",
                OutageMode::LoseState => "restarts and is down",
            };
            return format!("{} {predicate}", second_mention(params.service));
        }
        Scenario::Hang => "A hangs",
        Scenario::Stop => "A is shut down",
        Scenario::Revoke => "A’s lock is revoked",
        Scenario::SchedulerSkew => "B’s timer is delayed",
        Scenario::Custom if starts_with_work(params) => "A works",
        Scenario::Custom => return custom_faults_clause(run.setup()),
    }
    .into()
}

/// Returns what a sentence that has already named `service` calls its servers.
fn second_mention(service: ServiceKind) -> &'static str {
    let backend = backend_name(service);
    if backend == service_name(service) { "the service" } else { backend }
}

/// Returns whether the summary of a custom scenario starts with how long A works ("A works for 8
/// s").
fn starts_with_work(params: &Params) -> bool {
    Params { scenario: Scenario::Custom, ..*params }.pause_meaning() == Some(PauseMeaning::Work)
}

/// Lists the faults of a custom scenario: "A pauses for 8 s and B crashes".
fn custom_faults_clause(setup: &Setup) -> String {
    let mut clauses = Vec::new();
    if let Some(clause) = reachable_servers_clause(setup) {
        clauses.push(clause);
    }
    for fault in setup.faults.iter().filter(|fault| !is_permanent_partition(fault)) {
        clauses.push(fault_clause_with(fault, setup, second_mention(setup.service.kind())));
    }

    if clauses.is_empty() { "nothing fails".into() } else { nowrap_units(&join_clauses(&clauses)) }
}

/// Returns whether a fault partitions A from one server for the entire run.
fn is_permanent_partition(fault: &Fault) -> bool {
    matches!(fault.target, Target::Connection(ClientId::A, Some(_)))
        && (fault.start, fault.extent) == (Start::At(Time::ZERO), Extent::Forever)
}

/// Describes how many servers A can reach, or returns `None` if it can reach all of them.
fn reachable_servers_clause(setup: &Setup) -> Option<String> {
    let mut unreachable: Vec<_> = setup
        .faults
        .iter()
        .filter(|fault| is_permanent_partition(fault))
        .map(|fault| fault.target.server())
        .collect();
    if unreachable.is_empty() {
        return None;
    }
    unreachable.compact_sort();
    unreachable.dedup();

    let total = usize::from(setup.servers());
    match total.saturating_sub(unreachable.len()) {
        0 => Some("A cannot reach any server".into()),
        reachable => Some(format!(
            "A can reach only {} of {} servers",
            spell_number(reachable),
            spell_number(total)
        )),
    }
}

/// Returns whether a scenario is described by a list of faults, which can be too long for a
/// `<select>`.
fn is_fault_list(scenario: Scenario, params: &Params) -> bool {
    scenario == Scenario::Custom && !params.faults.is_empty() && !starts_with_work(params)
}

/// Returns a scenario's label in the summary's `<select>`. If the label leaves out the faults,
/// the words after the menu list them.
pub fn scenario_option_label(scenario: Scenario, run: &Resolved) -> String {
    if is_fault_list(scenario, run.params()) {
        "this happens".into()
    } else if scenario == Scenario::CheckPause {
        // An `<option>` cannot wrap, and the full clause is too wide for a phone.
        "A checks, then pauses".into()
    } else {
        scenario_clause(scenario, run)
    }
}

/// Lists the faults of a custom scenario. The summary shows this text after the scenario's
/// `<select>` and duration.
pub fn scenario_suffix(run: &Resolved) -> String {
    if is_fault_list(run.params().scenario, run.params()) {
        [": ", &custom_faults_clause(run.setup())].concat()
    } else {
        duration_suffix(run)
    }
}

/// Returns what follows the duration in the summary: when the pause starts, or the faults of a
/// custom scenario that begins with "A works for 8 s", such as " and B crashes". May be empty.
pub fn duration_suffix(run: &Resolved) -> String {
    let params = run.params();
    if let Some(start) = params.pause_at
        && (PAUSE_AT.is_relevant)(params)
    {
        return [" ", &start_clause(start)].concat();
    }

    let has_faults_after_work = params.scenario == Scenario::Custom
        && starts_with_work(params)
        && !params.faults.is_empty();
    if !has_faults_after_work {
        return String::new();
    }
    let faults = custom_faults_clause(run.setup());
    [" and ", faults.strip_prefix("A ").unwrap_or(&faults)].concat()
}

/// Returns a short description of a scenario, such as " and pauses". It is appended to "A has a
/// lease of 5 s".
pub fn short_scenario_suffix(scenario: Scenario, run: &Resolved) -> String {
    let suffix = match scenario {
        Scenario::Normal => " and does its work",
        Scenario::Pause => " and pauses",
        Scenario::CheckPause => ", checks it, then pauses",
        Scenario::Overrun => " and works",
        Scenario::Delay => ", but its write is delayed",
        Scenario::Crash => " and crashes",
        Scenario::Partition => " and is partitioned",
        Scenario::ClockJump => ", but a clock jumps",
        Scenario::Failover => ", but the server fails",
        Scenario::Outage => ", but the service is down",
        Scenario::Hang => " and hangs",
        Scenario::Stop => " and is shut down",
        Scenario::Revoke => ", but its lock is revoked",
        Scenario::SchedulerSkew => ", but B’s timer is delayed",
        Scenario::Custom => return [", but ", &scenario_clause(scenario, run)].concat(),
    };
    suffix.into()
}

/// Returns " for " or " by ", whichever fits between a scenario and its duration, as in "A pauses
/// for 8 s".
pub fn duration_preposition(params: &Params) -> &'static str {
    if params.pause_meaning() == Some(PauseMeaning::Skew) { " by " } else { " for " }
}

/// Returns the part of the summary that describes a workload, or `None` for a single update. For a
/// scheduled job, the caller appends how often the job runs.
pub fn workload_clause(workload: WorkloadKind) -> Option<&'static str> {
    match workload {
        WorkloadKind::Update => None,
        WorkloadKind::Cron => Some("a job is due every "),
        WorkloadKind::Leader => Some("one client leads"),
    }
}

/// Describes the non-default settings that the rest of the summary does not mention, including
/// those that the scenario implies. Each sentence starts with a space.
pub fn describe_non_defaults(run: &Resolved) -> String {
    describe_options_except(run, &[])
}

/// Describes the non-default settings that neither the rest of the summary nor the code of the
/// failure map shows. Each sentence starts with a space.
pub fn describe_non_defaults_beside_code(run: &Resolved) -> String {
    describe_options_except(run, &[&RENEW, &CHECK, &RETRY_WORK, &WORK])
}

/// Describes the non-default settings other than those in `omitted`, which have their own controls.
/// Each sentence starts with a space.
pub fn describe_options_except(run: &Resolved, omitted: &[&Key]) -> String {
    let run = &run.edit(|params| *params = params.adjusted());
    // The scenario's description already includes the outage mode.
    let options = changed_options(run).filter(|key| **key != OUTAGE_MODE && !omitted.contains(key));
    let options = options.filter(|key| **key != RELEASE || run.setup().has_releases());
    let options = options.filter(|key| **key != MAX_WAIT || !run.params().has_unmodeled_job_wait());
    // Curator's latch has a rule of its own.
    let aborts = run.setup().clients[ClientId::B].abort == AbortPolicy::OnLocalExpiry;
    let options = options.filter(|key| **key != ABORT || aborts);
    let custom = run.to_custom();
    // The scenario may need a longer lag, which is then an implied setting.
    let options = options.filter(|key| **key != LAG || custom.params().lag == run.params().lag);

    let mut description = describe_implied_settings(run);
    // A fixed rate or delay spreads the default start times over the job period.
    let has_spread_starts = run.params().scenario != Scenario::SchedulerSkew
        && custom.params().starts != run.params().starts;
    if has_spread_starts {
        description += &format!(" {}.", nowrap_units(&describe_setting(&STARTS, &custom)));
    }
    for key in options {
        description += &format!(" {}.", nowrap_units(&describe_setting(key, run)));
    }
    description
}

/// Describes the settings that a scenario changes implicitly, and any special behavior of client A
/// that the page's controls do not show.
fn describe_implied_settings(run: &Resolved) -> String {
    let params = run.params();
    let custom = *run.to_custom().params();
    let mut description = String::from(describe_client_a(run, custom.client_a));

    let work = run.setup().clients[ClientId::A].work;
    if params.pause_meaning() == Some(PauseMeaning::Work) && work != params.pause {
        description += &format!(" A leader works for at least {}.", format_exact(work));
    }
    // The same delay as a custom fault ends differently, because the holder then keeps renewing.
    if params.renew != RenewalChoice::DuringWork
        && Assumption::of_scenario(run) == Some(Assumption::RenewsUntilWrite)
    {
        description += " Client A stops renewing when it sends its write.";
    }
    // A library's default wait can be the reason that a job runs twice.
    let is_default = params.tries.is_none() || run.setup().client_rules.keys().blocks_by_default;
    if params.max_wait.is_none() && is_default && run.setup().jobs_wait() {
        description += " A job waits if the lock is held.";
    }
    if custom.lag != params.lag && (LAG.is_relevant)(params) {
        description += &format!(
            " The replica lags by {}, the least with which it misses A’s lock.",
            format_exact(custom.lag)
        );
    }
    if params.scenario != Scenario::Custom
        && let Some(clause) = reachable_servers_clause(run.setup())
    {
        description += &format!(" Client {clause}.");
    }
    description
}

/// Describes client A's `behavior` in a sentence that starts with a space. Returns an empty string if
/// the behavior is normal or the rest of the summary already shows it.
fn describe_client_a(run: &Resolved, behavior: ClientABehavior) -> &'static str {
    let params = run.params();
    let setup = run.setup();
    let must_renew = params.renewal() == RenewalChoice::Off && setup.has_renewals();
    match (behavior, params.scenario == Scenario::Custom, must_renew) {
        (ClientABehavior::LongWorkWithRenewal, false, true) => {
            " Client A works throughout and tries to renew."
        }
        (ClientABehavior::LongWorkWithRenewal, false, false) => " Client A works throughout.",
        (ClientABehavior::LongWork, ..) if params.pause_meaning() != Some(PauseMeaning::Work) => {
            " Client A works throughout."
        }
        (ClientABehavior::LongWorkWithRenewal, true, true) => " Client A renews its lease.",
        (ClientABehavior::ChecksLease, true, _) if !setup.profile().has_lease() => {
            " Client A checks its lock before writing."
        }
        (ClientABehavior::ChecksLease, true, _) => " Client A checks its lease before writing.",
        (
            ClientABehavior::LongWorkWithRenewal
            | ClientABehavior::ChecksLease
            | ClientABehavior::LongWork
            | ClientABehavior::Normal,
            ..,
        ) => "",
    }
}

/// Returns the scenario's duration with its preposition, such as " for 8 s". May be empty.
fn duration_clause(run: &Resolved) -> String {
    let params = run.params();
    if !(PAUSE.is_relevant)(params) {
        return String::new();
    }
    [duration_preposition(params), &format_duration(params.pause), &duration_suffix(run)].concat()
}

/// Returns a name for a run that includes its non-default settings, such as "etcd: A pauses for
/// 8 s, with fencing tokens".
pub fn run_title(run: &Resolved) -> String {
    /// A library changes many options, which would make a paragraph of the title.
    const MAX_OPTIONS: usize = 2;
    let params = run.params();

    let mut details = Vec::new();
    if let Some(lease) = params.lease.finite()
        && lease != Params::default().lease
        && run.setup().profile().has_lease()
    {
        details.push(format!("a lease of {}", format_duration(lease)));
    }
    if params.storage != StorageCheckKind::Unchecked {
        let reads =
            if describe_fenced_reads(params).is_empty() { "" } else { " on reads and writes" };
        details.push([storage_check_name(params.storage), reads].concat());
    }
    let with = if details.is_empty() { "" } else { ", with " };

    let options = changed_options(run)
        .take(MAX_OPTIONS)
        .map(|key| [". ", &describe_setting(key, run)].concat());
    let workload = match params.workload {
        WorkloadKind::Update => "",
        WorkloadKind::Cron => ", scheduled job",
        WorkloadKind::Leader => ", leader election",
    };
    format!(
        "{}{workload}: {}{}{with}{}{}",
        service_name(params.service),
        scenario_clause(params.scenario, run),
        duration_clause(run),
        details.join(" and "),
        options.collect::<String>()
    )
    .replace('\u{a0}', " ")
}

/// Returns the sentence of a figure in which only durations can be edited, without its first word,
/// "Client", for which a phone has no room.
pub fn short_sentence(run: &Resolved) -> String {
    let params = run.params();
    let lock = if run.setup().profile().has_lease()
        && let Some(lease) = params.lease.finite()
    {
        ["has a lease of ", &format_duration(lease)].concat()
    } else {
        "holds the lock".into()
    };
    format!(
        "A {lock}{}{}{}.{}",
        granted_lease_suffix(run),
        short_scenario_suffix(params.scenario, run),
        duration_clause(run),
        describe_storage_check(params, SWITCH_STATES)
    )
}

/// Returns the sentence that also names the service. The storage checks in `implied` are not named.
pub fn full_sentence(run: &Resolved, implied: &[StorageCheckKind]) -> String {
    describe_scenario(run) + &describe_storage_check(run.params(), implied)
}

/// Describes the service, the workload, the scenario and the lease.
fn describe_scenario(run: &Resolved) -> String {
    let params = run.params();
    let setup = run.setup();
    let service = service_name(params.service);
    let scenario = scenario_clause(params.scenario, run);
    let lease = match (setup.profile().has_lease(), params.lease.finite().map(format_duration)) {
        (false, _) => String::new(),
        (true, None) => ". The lock never expires".into(),
        (true, Some(lease)) => format!(". The lease is {lease}"),
    };
    let every =
        if params.workload.is_scheduled() { format_duration(params.every) } else { String::new() };
    let workload = workload_clause(params.workload)
        .map(|clause| format!("{clause}{every}, and "))
        .unwrap_or_default();

    format!(
        "With {service}, {workload}{scenario}{}{lease}{}.",
        duration_clause(run),
        granted_lease_suffix(run)
    )
}

/// Returns the summary shown above a run's diagram.
pub fn run_summary(run: &Run) -> String {
    if run.is_client_view {
        return client_view_summary(run.setup());
    }
    let params = run.params();
    format!(
        "{} The {} {}.{}{}",
        describe_scenario(&run.resolved),
        receiver_name(params.workload),
        storage_check_clause(params.storage),
        describe_fenced_reads(params),
        describe_non_defaults(&run.resolved)
    )
}

/// Returns the client view's summary, which contains only what A knows before it starts.
fn client_view_summary(setup: &Setup) -> String {
    let lease = setup.service.requested_lease().and_then(Duration::finite);
    format!(
        "With {}, A requests {}. The {} {}. You see only what A knows.",
        service_name(setup.service.kind()),
        lease.map_or("the lock".into(), |lease| format!("a lease of {}", format_duration(lease))),
        receiver_name(setup.workload.kind()),
        storage_check_clause(setup.check.kind())
    )
}
