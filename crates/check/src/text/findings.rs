//! The wording of each finding.

mod failover;
mod jobs;

use locksim_model::limits::LimitValue;
use locksim_model::{Duration, OutageMode, Setup, StorageCheckKind};
use locksim_params::library::NoteTopic;
use locksim_params::library::syntax::Unmodeled;
use locksim_params::{CacheScope, Keyword, Params, Resolved, schema};
use locksim_view::Resource;
use locksim_view::text::library::{child_process_caveat, renewer_name, validation_error};
use locksim_view::text::limits::{
    describe_bound, describe_outage_forms, format_exact_nowrap, outage_condition, round_down,
    round_up,
};
use locksim_view::text::{backend_name, capitalize, service_text};
use serde::{Deserialize, Serialize};

use super::changes::describe_values;
use crate::adviser::{
    Evaluation, Finding, FindingId, Measurement, Requirement, Severity, effective_settings,
};
use crate::input::Input;
use crate::query::{CheckQuery, KeywordSet, changed_settings};
use crate::reader::Reading;

const SILENT_CONNECTIONS: &str = " Connections go silent if a server’s host dies. To leave that case \
    out, state outage-mode=refuse,hang.";

const SLOW_RELEASE: &str = "Without one, ReleaseOnCancel keeps a partitioned leader working for another \
    RenewDeadline, or without limit in older versions of client-go. Create the lock with \
    resourcelock.NewFromKubeconfig, which sets a timeout, and check again.";

/// A finding, in words.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct FindingText {
    /// The keyword of the finding's [`FindingId`].
    pub id: String,
    /// How serious the finding is.
    pub severity: Severity,
    /// What is wrong, as a clause that starts in lowercase and has no final period.
    pub summary: String,
    /// Why it happens, and for a risk that no setting removes, what to do about it.
    pub explanation: String,
    /// The query string of a run that shows the finding, if there is one.
    pub witness: Option<String>,
}

impl FindingText {
    /// Describes one finding of `evaluation`.
    pub fn of(finding: &Finding, evaluation: &Evaluation) -> FindingText {
        let run = evaluation.query.run();
        let context = Context { finding, evaluation, params: run.params(), lock: run.setup() };
        let Wording { summary, explanation } = context.wording();
        FindingText {
            id: finding.id.keyword().into(),
            severity: finding.severity,
            summary,
            explanation,
            witness: finding
                .evidence
                .as_ref()
                .and_then(|evidence| evidence.resolved())
                .map(Resolved::print_minimal),
        }
    }

    /// Returns the summary as a sentence.
    pub fn title(&self) -> String {
        capitalize(&self.summary) + "."
    }
}

/// Returns one sentence, followed by a space, for each value in a file that the user has overridden.
pub fn cite_overridden_values(input: &Input) -> String {
    let cite = |reading: &Reading| {
        let key = reading.key?;
        let place = match &reading.file {
            Some(file) => format!("{file}:{}", reading.line),
            None => format!("line {}", reading.line),
        };
        let verb = if reading.is_flag_default { "has a default of" } else { "is" };
        Some(format!(
            "You state {}={}, but in {place}, {} {verb} {}. ",
            key.name,
            key.kind.print(input.query.lock.get(key)),
            reading.name,
            format_exact_nowrap(reading.duration().or(reading.unsupported)?)
        ))
    };
    let mut sentences: String = input.overridden_values().into_iter().filter_map(cite).collect();
    if input.limits_endless_wait() {
        let pair = input.query.setting_pair(&schema::MAX_WAIT);
        sentences += &format!("You state {pair}, but your code waits without a time limit. ");
    }
    sentences
}

struct Wording {
    summary: String,
    explanation: String,
}

fn wording(summary: impl Into<String>, explanation: impl Into<String>) -> Wording {
    Wording { summary: summary.into(), explanation: explanation.into() }
}

/// Describes a requirement and its value for use in a sentence, for example "a pause of 5 s".
pub fn describe_requirement(evaluation: &Evaluation, requirement: Requirement) -> String {
    let measured = evaluation.measurement(requirement).and_then(|measurement| measurement.required);
    let stated = requirement.key().and_then(|key| evaluation.query.requirements.get(key));
    let duration = format_exact_nowrap(measured.or(stated).unwrap_or_default());
    match requirement {
        Requirement::LibraryRules => "the library’s rules".into(),
        Requirement::Work => format!("{duration} of work"),
        Requirement::Attempts => format!("a wait of {duration} for the lock"),
        Requirement::Period => {
            format!("a period of {}", format_exact_nowrap(evaluation.query.lock.every))
        }
        Requirement::Skew => format!("a start that is {duration} late"),
        Requirement::Pause => format!("a pause of {duration}"),
        Requirement::Outage => format!("an outage of {duration}"),
        Requirement::FailoverTime => format!("failover within {duration}"),
        Requirement::Partition => "a partitioned leader".into(),
    }
}

/// Describes the consequence of two clients working at the same time.
fn describe_violation(query: &CheckQuery) -> &'static str {
    match (query.requirements.protects, query.is_protected()) {
        (Some(Resource::Data), Some(false)) => "a write can be lost",
        (Some(Resource::Effect), Some(false)) => "a payment or message can be repeated",
        _ => "two clients can work at the same time",
    }
}

struct Context<'a> {
    finding: &'a Finding,
    evaluation: &'a Evaluation,
    params: &'a Params,
    lock: &'a Setup,
}

impl Context<'_> {
    fn limit(&self, requirement: Requirement) -> LimitValue {
        self.evaluation
            .measurement(requirement)
            .map_or(LimitValue::Unknown, |measurement| measurement.limit.duration)
    }

    fn tolerance(&self, requirement: Requirement) -> String {
        format_exact_nowrap(round_down(self.limit(requirement).finite().unwrap_or_default()))
    }

    fn upper_bound(&self, requirement: Requirement) -> String {
        format_exact_nowrap(round_up(self.limit(requirement).finite().unwrap_or_default()))
    }

    fn required(&self, requirement: Requirement) -> String {
        describe_requirement(self.evaluation, requirement)
    }

    fn is_leader(&self) -> bool {
        self.params.workload.is_leader()
    }

    #[expect(clippy::too_many_lines, reason = "one short arm for each finding")]
    fn wording(&self) -> Wording {
        let period = format_exact_nowrap(self.params.every);
        let service = backend_name(self.params.service);
        match self.finding.id {
            FindingId::InvalidSettings
                if self.evaluation.query.unmodeled.contains(Unmodeled::RejectedSpelling) =>
            {
                wording(
                    "your library rejects the spelling of a duration",
                    "ShedLock throws an exception unless it is one whole number with its unit, such as 90m, or in ISO 8601, such as PT1H30M.",
                )
            }
            FindingId::InvalidSettings => self.invalid_settings(),
            FindingId::SharedConnection => wording(
                "two clients can hold your lock at the same time",
                format!(
                    "Behind {} in transaction pooling mode, they share the connection that holds the lock.",
                    service_text(self.params.service).connection().pool
                ),
            ),
            FindingId::LeaseShorterThanWork => self.short_lease(),
            FindingId::RenewalTooSlow => wording(
                "you can lose the lock even without a fault",
                if self.evaluation.query.lacks(&schema::LEASE) {
                    "lockWatchdogTimeout is in milliseconds, and yours is shorter than the 100 ms between two ticks of the watchdog’s timer. For 30 s, write 30000."
                } else {
                    "Your renewals do not complete before the lease or the renewal deadline expires."
                },
            ),
            FindingId::LockNeverExpires => wording(
                "after a crash, your lock is stuck forever",
                if self.lock.profile().is_pooled() {
                    "The pool keeps the connection that holds the lock open after its client has crashed."
                } else {
                    "The lock never expires, and a crashed client cannot release it. Give it an expiry that outlasts your work."
                },
            ),
            FindingId::SplitBrain => self.split_brain(),
            FindingId::StatedValueDiffers => wording(
                "a stated value differs from the one in your files",
                "The check uses the stated value. If that is the one in effect, add allow=stated-value-differs.",
            ),
            FindingId::StaleCandidate => wording(
                "a candidate whose session has expired can become a second holder",
                "When its turn comes, it does not check that its own key still exists, so it acts alongside the next candidate. Check the session after waiting, unless you already do.",
            ),
            FindingId::WaiterRepeatsJob => self.waiting_job(),
            FindingId::HoldLongerThanPeriod => wording(
                "your minimum hold blocks the next run",
                format!(
                    "It lasts {}, but the job is due every {period}. Either the hold or the schedule is wrong.",
                    format_exact_nowrap(self.params.hold)
                ),
            ),
            FindingId::SkewNotTolerated => self.late_start(),
            FindingId::PauseNotTolerated => self.not_tolerated(Requirement::Pause),
            FindingId::OutageNotTolerated => self.not_tolerated(Requirement::Outage),
            FindingId::FailoverTooSlow => {
                self.missing_successor().unwrap_or_else(|| self.slow_failover())
            }
            FindingId::SlowFailover => self.slow_failover(),
            FindingId::AcquireTimeoutTooShort => wording(
                format!(
                    "a waiter may give up after only {}",
                    self.tolerance(Requirement::Attempts)
                ),
                format!("You require {}.", self.required(Requirement::Attempts)),
            ),
            FindingId::LockNotNeeded => wording(
                "you do not need a distributed lock for one row",
                "The database can lock the row itself, in the same transaction as the write. A separate lock can be lost while its holder keeps writing.",
            ),
            FindingId::UnfencedWrites => self.unfenced_writes(),
            FindingId::NotIdempotent => wording(
                "a payment or message can still be sent twice",
                "No lease can outlast every pause or delay, so the receiver must detect the duplicate request.",
            ),
            FindingId::WaitConsumesLease => wording(
                "the library’s own retries can use up the lease before the work begins",
                "node-redlock counts the duration from its first attempt, so after a long wait, the lock has expired or is never renewed.",
            ),
            FindingId::LocalCache if self.params.deployment.cache == Some(CacheScope::Process) => {
                wording(
                    "your lock excludes nothing",
                    "The array store lasts for one process, and each run of the scheduler is a new one.",
                )
            }
            FindingId::LocalCache => wording(
                "every server runs your task",
                "Each one keeps the lock in a cache of its own, where no other server sees it.",
            ),
            FindingId::IgnoredSetting => wording(
                "Patroni ignores a timeout at the top level of its file",
                "It reads ttl, loop_wait, retry_timeout and primary_start_timeout only from the dynamic configuration, which bootstrap.dcs starts and patronictl edit-config changes. The check ignores it too.",
            ),
            FindingId::SlowRelease => wording(
                "two leaders can be active, unless your client has a request timeout",
                SLOW_RELEASE,
            ),
            FindingId::LowMargin => {
                let tight = self.finding.requirement.unwrap_or(Requirement::Work);
                wording(
                    "the safety margin is small",
                    format!("Your settings tolerate {}, but not 50% more.", self.required(tight),),
                )
            }
            FindingId::HoldEqualsPeriod => wording(
                "your minimum hold can block the next run",
                "It ends just as the job is due again, so a few milliseconds of jitter skip that run.",
            ),
            FindingId::JobCanRepeat => self.repeated_job(&period),
            FindingId::ClientClocks => wording(
                "an instance with a fast clock can take a lock that is still held",
                "Each instance judges the expiry by its own clock, unless it uses the database’s, as a SQL provider can.",
            ),
            FindingId::UncheckedRelease => wording(
                "a client can release another client’s lock",
                "If its lease has expired, its plain delete removes the next holder’s key. Reading the owner first narrows that gap, but does not close it.",
            ),
            FindingId::UncheckedRenewal => wording(
                "a client can renew a lock that it has lost",
                "It renews the lock without checking the owner.",
            ),
            FindingId::ReleaseBeforeCommit => wording(
                "the next client can read stale data",
                "The lock is released before the write is committed.",
            ),
            FindingId::WaiterGivesUp => wording(
                "a waiter gives up before the holder is done",
                "That is fine if the caller handles the error. Otherwise, state how long a waiter must keep trying (acquire).",
            ),
            FindingId::SkippedJobs => wording(
                "some runs are skipped",
                format!("The job can take longer than its period of {period}."),
            ),
            FindingId::OrphanedChildProcess => {
                let sentences = child_process_caveat(self.params)
                    .into_iter()
                    .chain(self.params.notes_on(NoteTopic::ChildProcess));
                wording(
                    "a child process can outlive the lock",
                    sentences.collect::<Vec<&str>>().join(" "),
                )
            }
            FindingId::LockLostInFailover => wording(
                format!("the lock can be lost when {service} restarts or fails over"),
                "No timing setting prevents this. Only a check in storage or at the receiver makes it safe.",
            ),
            FindingId::WorkAfterLockLoss => wording(
                "a partitioned holder can keep working after it has lost the lock",
                self.late_notice(),
            ),
            FindingId::LateStepDown => wording(
                format!(
                    "a partitioned leader can step down {} too late",
                    self.upper_bound(Requirement::Partition)
                ),
                "A longer lease does not prevent this. Step down on a local timer, and add a check in storage.",
            ),
            FindingId::StepDownOnDisconnect => wording(
                "the leader steps down within seconds if its requests are refused",
                format!(
                    "That happens whenever {service} restarts, however long the lease is. Have the leader campaign again afterward."
                ),
            ),
            FindingId::HungHolder if self.is_leader() => wording(
                "a hung leader keeps the lock",
                if self.lock.profile().has_lease() {
                    format!("Its {} keeps renewing the lease.", renewer_name(self.params))
                } else {
                    "Its connection stays open.".into()
                } + " Add a health check that restarts the leader.",
            ),
            FindingId::HungHolder => wording(
                "work that hangs keeps the lock",
                "The lock stays held for as long as the process lives. Put a timeout on the work.",
            ),
        }
    }

    fn invalid_settings(&self) -> Wording {
        let given = self.params.resolve();
        let used = *effective_settings(&given).params();
        let message = validation_error(&given).unwrap_or_default();
        let rule = message.split_once(": ").map_or(&*message, |(_, rule)| rule);
        let name = self.params.library().map_or("your library", |library| library.name);

        match &changed_settings(self.params, &used)[..] {
            [] if message.is_empty() => wording(
                "your library overrides these settings",
                format!(
                    "A timeout is 0. {name} uses its minimum instead, which is what we checked."
                ),
            ),
            [] => wording("your library rejects these settings", rule),
            changes => wording(
                "your library overrides these settings",
                format!(
                    "{rule} {name} sets {}, which is what we checked.",
                    describe_values(changes, &used)
                ),
            ),
        }
    }

    fn short_lease(&self) -> Wording {
        let lease = self.lock.granted_lease();
        let summary = match self.lock.max_work_duration().saturating_sub(lease) {
            Duration::ZERO => "your lock can expire before your work is done".into(),
            shortfall => format!(
                "your lock expires {} before your work is done",
                format_exact_nowrap(shortfall)
            ),
        };

        let lease = format_exact_nowrap(lease);
        let violation = describe_violation(&self.evaluation.query);
        wording(
            summary,
            format!("The {lease} lease is never renewed, so {violation}.{}", self.session_cap()),
        )
    }

    /// Returns a sentence, with a leading space, if the server grants less than the client requests.
    fn session_cap(&self) -> String {
        let granted = self.lock.profile().granted_lease;
        let is_capped =
            self.lock.service.requested_lease().is_some_and(|requested| granted < requested);
        if !is_capped {
            return String::new();
        }
        let service = backend_name(self.params.service);
        format!(" {service} caps your session timeout at {}.", format_exact_nowrap(granted))
    }

    fn split_brain(&self) -> Wording {
        let mut explanation = match self.limit(Requirement::Partition) {
            LimitValue::Finite(_) => format!(
                "A partitioned leader keeps working for up to {} after its lock becomes available.",
                self.upper_bound(Requirement::Partition)
            ),
            _ if self.lock.has_unaware_leaders() => {
                "Nothing tells a partitioned or paused leader that its lock is lost, so it never steps down. If your own code stops it when its lease expires, state abort=on.".into()
            }
            LimitValue::Impossible | LimitValue::Unknown | LimitValue::Unbounded => {
                "A partitioned leader never steps down.".into()
            }
        };

        if self.lock.releases_at_shutdown
            && let Some(release) = self.params.library_field(&schema::SHUTDOWN)
        {
            explanation.push_str(&format!(
                " With {}, it first waits for its release request to fail.",
                release.name
            ));
        }
        wording("two leaders can be active at the same time", explanation)
    }

    fn late_notice(&self) -> String {
        let cause = if self.lock.profile().has_lease() {
            "its renewals have failed"
        } else {
            "the server has closed its connection"
        };
        format!(
            "It learns too late, or never, that {cause}. Stop the work on a local timer, or add a check in storage."
        )
    }

    fn not_tolerated(&self, requirement: Requirement) -> Wording {
        let effect =
            if self.is_leader() { "make your leader step down" } else { "cost you the lock" };
        let mode = self
            .evaluation
            .measurement(requirement)
            .and_then(|measurement| measurement.outage_mode);
        let condition = mode.map(|mode| format!(" {}", outage_condition(mode))).unwrap_or_default();
        let fault = if requirement == Requirement::Outage { "outage" } else { "pause" };
        let forms = self.evaluation.measurement(requirement).map(Measurement::outage_limits);
        let explanation = match self.limit(requirement) {
            _ if let Some(forms) = forms.and_then(describe_outage_forms) => {
                format!("In the worst case, your tolerance is {forms}.")
            }
            LimitValue::Impossible if self.limit(Requirement::Pause) == LimitValue::Impossible => {
                format!(
                    "Your settings tolerate no {fault} at all, because they fail even without one."
                )
            }
            LimitValue::Finite(limit) if round_down(limit) > Duration::ZERO => format!(
                "In the worst case, your settings tolerate only {}{condition}.{}",
                self.tolerance(requirement),
                // A cap that the user has not stated is among the assumptions.
                if self.params.max_session.is_some() { self.session_cap() } else { String::new() }
            ),
            LimitValue::Unknown => {
                format!(
                    "The model cannot determine the longest {fault} that your settings tolerate."
                )
            }
            LimitValue::Finite(_) | LimitValue::Impossible | LimitValue::Unbounded => {
                format!("In the worst case, your settings tolerate none at all{condition}.")
            }
        };
        let is_default_form = self.evaluation.query.requirements.outage_modes == KeywordSet::EMPTY;
        let hint = match self.bound(requirement) {
            Some(bound) => format!(" {bound}"),
            None if mode == Some(OutageMode::Drop) && is_default_form => SILENT_CONNECTIONS.into(),
            None => String::new(),
        };
        wording(format!("{} can {effect}", self.required(requirement)), explanation + &hint)
    }

    /// Says what makes the limit for `requirement` worse than in a simulated run, if anything does.
    fn bound(&self, requirement: Requirement) -> Option<String> {
        let measurement = self.evaluation.measurement(requirement)?;
        Some(describe_bound(measurement.bound?, &measurement.base))
    }

    fn unfenced_writes(&self) -> Wording {
        match (self.evaluation.query.lock.storage, self.params.fence_reads) {
            (StorageCheckKind::Fencing, true) => wording(
                "you can lose data despite fencing",
                "After a failover, this service can issue the same token to two clients.",
            ),
            (StorageCheckKind::Fencing, false) => wording(
                "you can lose data despite fencing",
                "Storage accepts a late write until it has seen a newer token.",
            ),
            _ if !self.lock.profile().has_lease() => wording(
                "a single fault can still cause a lost update",
                "The lock ends with its connection, but the work goes on. That may be rare, but only storage can reject the late write.",
            ),
            _ => wording(
                "a single fault can still cause a lost update",
                "A holder can lose the lock before its write arrives, say because it pauses for the rest of its lease. That may be rare, but only storage can reject the late write.",
            ),
        }
    }
}

/// Names the crash that the failover time is about. A lock without a lease ends with its connection,
/// which closes immediately if only the process dies.
pub fn after_crash(lock: &Params) -> &'static str {
    if lock.profile().has_lease() { "after a crash" } else { "if the holder’s host vanishes" }
}
