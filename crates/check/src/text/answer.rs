//! The short answer: where a lock breaks, which requirements it meets, and what was not checked.

use locksim_analysis::bounds::BoundCause;
use locksim_model::limits::LimitValue;
use locksim_model::{ClientId, Duration, FaultKind, JobTrigger, OutageMode, Setup, WorkloadKind};
use locksim_params::library::syntax::Unmodeled;
use locksim_params::library::{LibraryId, SymptomId};
use locksim_params::{Keyword, ranges, schema};
use locksim_view::Resource;
use locksim_view::text::limits::{describe_bound, format_exact_nowrap};
use locksim_view::text::{backend_name, capitalize, format_approx, join_with_and};

use super::changes::setting_name;
use super::findings::{after_crash, describe_requirement};
use super::table::rounded_limit;
use super::tradeoffs::describe_lost_runs;
use super::{LinkedText, Unchecked};
use crate::adviser::{
    Evaluation, FindingId, LockStatus, Measurement, Requirement, RequirementStatus, UncheckedReason,
};
use crate::query::{CheckQuery, RequirementKey, Setting};

/// Returns the sentences that say where the lock breaks, each with its run if it has one.
pub fn limits(evaluation: &Evaluation) -> Vec<LinkedText> {
    let query = &evaluation.query;
    let sentences: Vec<LinkedText> =
        [exclusion_limit(evaluation), failover_limit(evaluation)].into_iter().flatten().collect();
    if !sentences.is_empty() {
        return sentences;
    }

    // With no limit to state, fall back on the lease.
    let Some(lease) = query.run().setup().profile().lease() else {
        return Vec::new();
    };
    if query.lacks(&schema::LEASE)
        || has_pause_error(evaluation)
        || query.unmodeled.contains(Unmodeled::QueuedJob)
    {
        return Vec::new();
    }

    let bound = if query.unmodeled.contains(Unmodeled::SessionStore) { "at most " } else { "" };
    let text = format!(
        "Unless it is renewed, the lock expires after {bound}{}.",
        format_exact_nowrap(lease)
    );
    vec![LinkedText { text, query: None }]
}

/// Returns whether an error already states the pause tolerance.
fn has_pause_error(evaluation: &Evaluation) -> bool {
    evaluation.finding(FindingId::PauseNotTolerated).is_some_and(|finding| finding.is_error())
}

fn exclusion_limit(evaluation: &Evaluation) -> Option<LinkedText> {
    let mut limits = [Requirement::Work, Requirement::Pause].into_iter();
    let (requirement, limit) = limits.find_map(|requirement| {
        Some((requirement, rounded_limit(requirement, evaluation.measurement(requirement)?)?))
    })?;
    if requirement == Requirement::Pause && has_pause_error(evaluation) {
        return None;
    }

    let limit = format_exact_nowrap(limit);
    let query = &evaluation.query;
    let text = match (requirement, query.lock.workload) {
        (Requirement::Work, WorkloadKind::Cron) if expires_between_runs(query) => format!(
            "Two runs can overlap if work and pauses exceed the period, or {limit} if one starts late or by hand."
        ),
        (Requirement::Work, WorkloadKind::Cron) => {
            format!("Two runs can overlap if work and pauses exceed {limit}.")
        }
        (Requirement::Work, _) => {
            format!("Two holders can overlap if work and pauses exceed {limit}.")
        }
        (_, WorkloadKind::Leader) => {
            format!("The leader can lose its leadership in a pause of more than {limit}.")
        }
        (_, WorkloadKind::Cron | WorkloadKind::Update) => {
            format!("The holder can lose the lock in a pause of more than {limit}.")
        }
    };
    Some(LinkedText {
        text: with_bound(text, evaluation.measurement(requirement)?),
        query: evaluation.breaking_run(requirement).map(|run| run.print_minimal()),
    })
}

/// Returns whether no instance of a job is due or still waiting when its lease expires.
fn expires_between_runs(query: &CheckQuery) -> bool {
    let run = query.run();
    let lock = &query.lock;
    run.setup().workload.trigger() == Some(JobTrigger::Cron)
        && run.setup().granted_lease() < lock.every
        && run.setup().longest_wait() < lock.lease
        && !lock.once
        && !query.unmodeled_features().contains(Unmodeled::BlockingJob)
}

fn failover_limit(evaluation: &Evaluation) -> Option<LinkedText> {
    let failover = evaluation.measurement(Requirement::FailoverTime)?;
    // A finding says the same, with its cause.
    if evaluation.problems().any(|finding| finding.requirement == Some(Requirement::FailoverTime)) {
        return None;
    }
    let bound = failover.bound.map(|bound| bound.cause);
    let time = match failover.limit.duration {
        LimitValue::Finite(_) => {
            let time = format_exact_nowrap(rounded_limit(Requirement::FailoverTime, failover)?);
            if bound == Some(BoundCause::PodReplacement) {
                format!("for {time} or more")
            } else {
                format!("for up to {time}")
            }
        }
        LimitValue::Unbounded if bound.is_some() => "until someone promotes a replica".into(),
        LimitValue::Unbounded => "until someone releases the lock".into(),
        LimitValue::Impossible | LimitValue::Unknown => return None,
    };
    let cause = capitalize(after_crash(&evaluation.query.lock));
    let text = match evaluation.query.lock.workload {
        WorkloadKind::Cron if failover.base.params().every == *ranges::EVERY.end() => {
            "After a crash, the job does not run until it is next due after the lock has expired."
                .into()
        }
        WorkloadKind::Cron => match evaluation.runs_lost_by_crash() {
            Some(count) => format!("{cause}, the job misses {}.", describe_lost_runs(count)),
            None => format!("{cause}, the job does not run {time}."),
        },
        WorkloadKind::Leader => format!("{cause}, there is no leader {time}."),
        WorkloadKind::Update if failover.base.setup().longest_wait().is_zero() => {
            format!("{cause}, every attempt to acquire the lock fails {time}.")
        }
        WorkloadKind::Update => format!("{cause}, others are blocked {time}."),
    };
    Some(LinkedText {
        text: with_bound(text, failover),
        query: failover.witness().map(|run| run.print_minimal()),
    })
}

/// Returns the sentence `text` about a limit, followed by what bounds that limit if anything does.
fn with_bound(text: String, measurement: &Measurement) -> String {
    match measurement.bound {
        Some(bound) => format!("{text} {}", describe_bound(bound, &measurement.base)),
        None => text,
    }
}

/// Returns whether the short answer covers `requirement`.
pub fn is_prominent(evaluation: &Evaluation, requirement: Requirement) -> bool {
    evaluation.is_stated(requirement)
        || matches!(
            requirement,
            Requirement::Work
                | Requirement::Pause
                | Requirement::FailoverTime
                | Requirement::Partition
        )
}

/// Returns whether the lock meets stated requirements, and nothing speaks against any of them.
pub fn meets_requirements(evaluation: &Evaluation, status: LockStatus) -> bool {
    // A value that differs from the text is no weakness of the lock that was checked.
    let has_weakness =
        evaluation.problems().any(|finding| finding.id != FindingId::StatedValueDiffers);
    matches!(status, LockStatus::Passed | LockStatus::Unconfirmed)
        && evaluation.stated_statuses().next().is_some()
        && evaluation.stated_statuses().all(|(_, status)| status.is_met())
        && !has_weakness
}

/// Returns the clause that says that the lock meets `requirement`, such as "outlasts 5 s of work".
fn describe_met(evaluation: &Evaluation, requirement: Requirement) -> String {
    let lock = &evaluation.query.lock;
    let goal = describe_requirement(evaluation, requirement);
    match requirement {
        Requirement::Work if lock.once => format!("keeps runs apart for {goal}"),
        Requirement::Work => format!("outlasts {goal}"),
        Requirement::FailoverTime | Requirement::Attempts => format!("allows {goal}"),
        Requirement::Pause | Requirement::Outage if lock.workload.is_scheduled() => {
            format!("tolerates {goal} during a run")
        }
        _ => format!("tolerates {goal}"),
    }
}

/// Names the stated requirements that are met or accepted. A missed one has a finding instead.
pub fn requirement_results(evaluation: &Evaluation) -> Vec<String> {
    let mut met = Vec::new();
    let mut accepted = Vec::new();
    for (requirement, status) in evaluation.stated_statuses() {
        match status {
            RequirementStatus::Met { .. } => met.push(describe_met(evaluation, requirement)),
            RequirementStatus::Accepted => {
                accepted.push(describe_requirement(evaluation, requirement));
            }
            RequirementStatus::Missed { .. } | RequirementStatus::NotChecked(_) => {}
        }
    }

    let subject = if evaluation.unconfirmed().is_empty() {
        "The lock"
    } else {
        "If the unconfirmed values are right, the lock"
    };
    let mut sentences = Vec::new();
    for (start, parts) in [(subject, &met), ("Not met, but accepted with allow:", &accepted)] {
        if !parts.is_empty() {
            sentences.push(format!("{start} {}.", join_with_and(parts)));
        }
    }
    let survives_outage =
        evaluation.status(Requirement::Outage).is_some_and(RequirementStatus::is_met);
    if survives_outage && evaluation.finding(FindingId::LockLostInFailover).is_some() {
        let service = backend_name(evaluation.query.lock.service);
        sentences.push(format!(
            "It does not survive a restart or a failover in which {service} loses it."
        ));
    }
    if let Some(repetition) = repetition_by_pause(evaluation) {
        sentences.push(repetition);
    }
    let is_protected = evaluation.protection.is_some_and(|protection| !protection.fails())
        && evaluation.finding(FindingId::LockNotNeeded).is_none();
    if is_protected {
        sentences.push("Your storage check rejects a stale or repeated request.".into());
    }
    sentences
}

/// Says that the stated pause repeats a job if it delays the start, unless the user has required
/// otherwise by stating a skew, which makes that an error.
fn repetition_by_pause(evaluation: &Evaluation) -> Option<String> {
    let pause = evaluation.query.required_value(RequirementKey::Pause)?;
    let skew = evaluation.measurement(Requirement::Skew).filter(|skew| skew.required.is_none())?;
    let is_allowed = evaluation.query.allowed.contains(FindingId::JobCanRepeat);
    if is_allowed || skew.limit.duration.covers(pause) {
        return None;
    }
    Some("A pause just before a run can make the job run twice. If it must not, state the scheduler skew.".into())
}

/// Returns what was not checked, with one entry for each reason.
pub fn unchecked(evaluation: &Evaluation) -> Vec<Unchecked> {
    let is_shown = |(requirement, reason): &&(Requirement, UncheckedReason)| match reason {
        UncheckedReason::UnknownWork | UncheckedReason::Unmodeled(Unmodeled::Backoff) => {
            evaluation.is_stated(*requirement)
        }
        UncheckedReason::Unmodeled(_) => true,
        _ => is_prominent(evaluation, *requirement) || *requirement == Requirement::LibraryRules,
    };
    let shown: Vec<_> = evaluation.skipped.iter().filter(is_shown).collect();

    let firsts = shown
        .iter()
        .enumerate()
        .filter(|(index, entry)| shown[..*index].iter().all(|earlier| earlier.1 != entry.1));
    let describe = |reason: UncheckedReason| {
        let affected = shown.iter().filter(|entry| entry.1 == reason).map(|entry| entry.0);
        unchecked_entry(evaluation, reason, affected)
    };
    firsts.map(|(_, entry)| describe(entry.1)).collect()
}

/// Says that the `affected` requirements were not checked for `reason`.
fn unchecked_entry(
    evaluation: &Evaluation,
    reason: UncheckedReason,
    affected: impl Iterator<Item = Requirement>,
) -> Unchecked {
    let query = &evaluation.query;
    let is_all = evaluation.measurements.is_empty();
    let listed = affected.filter(|requirement| !is_all || evaluation.is_stated(*requirement));
    let mut names: Vec<String> = listed.map(|requirement| subject(query, requirement)).collect();
    if is_all && reason != UncheckedReason::NotApplicable {
        let rest = if names.is_empty() { "all limits" } else { "everything else" };
        names.push(rest.into());
    }
    if query.is_protected().is_some() && evaluation.protection.is_none() {
        names.push("what the lock protects".into());
    }

    let key = match reason {
        UncheckedReason::UnknownSetting(key) => Some(key.name.into()),
        UncheckedReason::UnknownCache => Some(schema::CACHE.name.into()),
        UncheckedReason::UnknownWork => Some(Requirement::Work.keyword().into()),
        UncheckedReason::Unmodeled(_)
        | UncheckedReason::NotApplicable
        | UncheckedReason::TimerAlignment
        | UncheckedReason::PeriodKeyExpiry
        | UncheckedReason::LocalCache
        | UncheckedReason::BusyScheduler
        | UncheckedReason::AttemptTimeout
        | UncheckedReason::PodReplacement
        | UncheckedReason::InvalidSettings
        | UncheckedReason::UnknownLimit => None,
    };
    Unchecked {
        text: format!(
            "Not checked: {}, because {}.",
            join_with_and(&names),
            describe_reason(reason, query)
        ),
        key,
    }
}

/// Names the usual cause of the user's symptom that no run can show, if there is one.
pub fn unmodeled_cause(query: &CheckQuery) -> Option<Unchecked> {
    const TEXT: &str = "Not checked: whether unlock() came from a different thread, or from one that never held the lock, because threads are not modeled.";
    let has_symptom = query.symptom == Some(SymptomId::LockNotOwned);
    if !has_symptom || query.lock.library != Some(LibraryId::Redisson) {
        return None;
    }
    Some(Unchecked { text: TEXT.into(), key: None })
}

/// Returns what a requirement is about, such as "outages".
pub fn requirement_name(requirement: Requirement) -> &'static str {
    match requirement {
        Requirement::LibraryRules => "the library’s rules",
        Requirement::Work => "the work",
        Requirement::Attempts => "the acquire timeout",
        Requirement::Period => "the minimum hold",
        Requirement::Skew => "scheduler skew",
        Requirement::Pause => "pauses",
        Requirement::Outage => "outages",
        Requirement::FailoverTime => "the failover time",
        Requirement::Partition => "split brain",
    }
}

fn subject(query: &CheckQuery, requirement: Requirement) -> String {
    let name = requirement_name(requirement);
    let value = requirement.key().and_then(|key| query.requirements.get(key));
    value.map_or(name.into(), |value| format!("{name} of {}", format_exact_nowrap(value)))
}

/// Returns why something was not checked, as a clause that can follow "because".
pub fn describe_reason(reason: UncheckedReason, query: &CheckQuery) -> String {
    match reason {
        UncheckedReason::UnknownSetting(key) if key == &schema::RENEW => "it is unknown whether the lock is renewed",
        UncheckedReason::UnknownSetting(key) if key == &schema::STANDBY => "it is unknown whether a standby may take over",
        UncheckedReason::UnknownSetting(key) if key == &schema::WORKLOAD => "it is unknown what the lock is used for",
        UncheckedReason::UnknownSetting(key) => return format!("{} is unknown", setting_name(&Setting::of(key, &query.lock))),
        UncheckedReason::UnknownWork => "the result depends on how long the work takes",
        UncheckedReason::TimerAlignment => "the job recovers in time if the timers of all instances stay close together, but not if they drift apart",
        UncheckedReason::PeriodKeyExpiry => "the lock of onOneServer() expires after an hour, which is not modeled",
        UncheckedReason::BusyScheduler => "there are more scheduled methods than scheduler threads (spring.task.scheduling.pool.size), so another job’s run can delay this one. If you have more threads, state them with scheduler-threads",
        UncheckedReason::UnknownCache => "the lock excludes other servers only if they share its cache (cache=shared), which the default store does not",
        UncheckedReason::AttemptTimeout => "a round trip takes more than the 5% of the expiry that redsync allows an attempt, so no attempt may succeed",
        UncheckedReason::LocalCache => "no other server sees the lock",
        UncheckedReason::PodReplacement => "there is no standby, and it is unknown how long the pod that replaces the leader takes to start",
        UncheckedReason::InvalidSettings => "the library rejects these settings",
        UncheckedReason::UnknownLimit => "the model cannot determine the limit for these settings",
        UncheckedReason::NotApplicable => match query.lock.workload {
            WorkloadKind::Leader => "that does not apply to a leader",
            WorkloadKind::Cron if query.lock.schedule == JobTrigger::Cron => "a job should not wait for its lock",
            WorkloadKind::Cron => "each instance of this job has its own timer",
            WorkloadKind::Update => "we know of no schedule or time limit for this lock",
        },
        UncheckedReason::Unmodeled(feature) => match feature {
            Unmodeled::ReadLock => "readers share this lock, and only exclusive locks are modeled",
            Unmodeled::QueuedJob => "for a queued job, the mutex covers only the dispatch",
            Unmodeled::ErrorPolicy => "with this error policy, a holder may keep working while its connection is suspended",
            Unmodeled::Provider => "only ShedLock’s SQL providers are modeled",
            Unmodeled::Backoff => "the waiter’s own backoff or time limit is not modeled",
            Unmodeled::AdditiveRenewal => "the text has an extend() that does not spell out replace_ttl=True, and may therefore add to the remaining time. Only a renewal that resets it is modeled, such as reacquire()",
            Unmodeled::RenewalDuration => "the text renews the lock for a duration that is not known to be its lease. Only a renewal for the same duration is modeled, so use one value for both",
            Unmodeled::ThreadLocalToken => "the text uses threads, and a renewal raises an exception in any but the one that acquired the lock. Pass thread_local=False to lock()",
            Unmodeled::RenewalOptions => "options that change when a renewal succeeds are not modeled",
            Unmodeled::Succession => "the model does not choose the next holder as a fair lock, a spin lock or a coordinated election does",
            Unmodeled::SessionStore => "only Patroni on etcd is modeled, and ZooKeeper caps ttl at its maxSessionTimeout (40 s by default)",
            Unmodeled::OtherDcs => "only Patroni on etcd is modeled",
            Unmodeled::EtcdV2 => "the section etcd selects API v2, whose keys expire by the server’s wall clock. Switch to etcd3, which is modeled",
            Unmodeled::IgnoredSetting => "a setting is ignored",
            Unmodeled::Failsafe => "failsafe_mode is not modeled",
            Unmodeled::NoRelease => "the text does not show whether the job releases its lock",
            Unmodeled::BlockingJob => "the job waits for its lock without a time limit, so every instance runs it in turn",
            Unmodeled::Scheduler => "the next attempt may come only with the next scheduled run. If so, state workload=cron and its period (every=…), and otherwise workload=update",
            Unmodeled::ZeroTimeout => "a timeout of 0 is not modeled",
            Unmodeled::RejectedSpelling => "the library rejects the spelling of a duration",
            Unmodeled::ShortWatchdog => "so short a timeout is not modeled",
            Unmodeled::Watchdog => "the watchdog is not modeled",
            Unmodeled::WatchdogMargin => "with this safety_margin, the watchdog may reset the host before the leader key expires",
        },
    }
    .into()
}

/// Returns the caption for the report's timelines.
pub fn caption(query: &CheckQuery, setup: &Setup) -> String {
    let mut events = Vec::new();
    let skew = setup.last_start().since(setup.first_start());
    if setup.workload.kind().is_scheduled() && skew >= Duration::from_secs(1) {
        events.push(format!("Client B’s timer fires {} after A’s.", format_approx(skew)));
    }
    events.push(describe_first_fault(setup));
    let events = events.join(" ");

    let has_invoices =
        query.drawn_resource() == Resource::Effect && !setup.workload.kind().is_leader();
    let invoices = if has_invoices { " Each payment shows its invoice number." } else { "" };
    let end = match setup.workload.trigger() {
        Some(JobTrigger::Cron | JobTrigger::FixedRate) => {
            " Each timeline ends once the pattern repeats."
        }
        Some(JobTrigger::FixedDelay) => {
            " Each client waits for one period after its own run, so the timers drift."
        }
        None => "",
    };
    format!("Clients A and B are two of your processes. {events}{invoices}{end}")
}

/// Describes the first fault of `setup`, or its work if there is no fault.
fn describe_first_fault(setup: &Setup) -> String {
    let Some(fault) = setup.faults.first() else {
        return format!(
            "The work takes {}, and there is no fault.",
            format_approx(setup.max_work_duration())
        );
    };

    let client = fault.target.client().unwrap_or(ClientId::A);
    let duration = format_approx(fault.duration());
    match fault.kind {
        FaultKind::Pause if setup.faults.iter().any(|other| other.kind == FaultKind::Partition) => {
            format!("The whole host of client {client} pauses for {duration}.")
        }
        FaultKind::Pause => format!("Client {client} pauses for {duration}."),
        FaultKind::Crash => format!("Client {client} crashes while holding the lock."),
        FaultKind::Partition => format!("Client {client} is partitioned from the lock service."),
        FaultKind::Delay => format!("Client {client}’s request is delayed by {duration}."),
        FaultKind::Failover => "The lock service fails over.".into(),
        FaultKind::Restart => "A lock server restarts.".into(),
        kind if OutageMode::from_kind(kind).is_some() => {
            format!("The lock service is unavailable for {duration}.")
        }
        _ => "A single fault occurs.".into(),
    }
}
