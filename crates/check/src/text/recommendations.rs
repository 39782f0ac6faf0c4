//! The report's fix and its advice.

use locksim_model::limits::LimitValue;
use locksim_model::protocol::RequestTimeout;
use locksim_model::{Duration, JobTrigger, OutageMode, ServiceKind};
use locksim_params::library::{LibraryId, NoteTopic, SymptomId, Unit};
use locksim_params::schema::{self, name};
use locksim_params::{Key, Params, PoolMode, RenewalChoice, ShutdownMode};
use locksim_view::text::limits::{describe_bound, format_exact_nowrap, round_down, round_up};
use locksim_view::text::service_text;

use super::answer::unchecked;
use super::changes::{describe_values, remedy_title, setting_name};
use super::findings::{FindingText, describe_requirement};
use super::recipes::storage_advice;
use super::tradeoffs::{describe_gain, describe_tradeoffs};
use super::{AdviceText, CodeSnippet, FixText};
use crate::adviser::{
    Advice, Assessment, Conflict, Evaluation, FindingId, Requirement, Severity, lease_to_hold_ratio,
};
use crate::input::Input;
use crate::query::{CheckQuery, Setting, changed_settings, keys_in};
use crate::reader::{Edit, edit, fragment};

/// Whether other files use a constant that a diff would change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ConstantUsage {
    /// None of those that could does.
    Local,
    /// One seems to.
    Shared,
    /// Not all of those that could were searched.
    Unknown,
}

impl FixText {
    pub(super) fn of(assessment: &Assessment) -> Option<FixText> {
        let proposed = assessment.proposed.as_ref()?;
        let changes = assessment.changes();
        let lock = &proposed.query.lock;
        let fragments: Option<Vec<String>> =
            changes.iter().map(|setting| fragment(setting.key, lock)).collect();
        let notes = changes.iter().flat_map(|setting| notes_on_change(setting.key, lock));
        let gain = describe_gain(&assessment.current, proposed);
        Some(FixText {
            title: format!("Set {}.", describe_values(&changes, lock)),
            code: fragments
                .iter()
                .map(|lines| CodeSnippet::new("In your code", &lines.join("\n")))
                .collect(),
            notes: notes.chain(left_open(&assessment.current, proposed)).collect(),
            gain,
            costs: describe_tradeoffs(&assessment.current, proposed),
            query: proposed.query.print(),
        })
    }

    /// Returns the word that introduces the title.
    pub fn label(&self) -> &'static str {
        if self.gain.is_some() { "Trade-off" } else { "Fix" }
    }

    /// Returns the fix with a diff of `text`, from which `input` was read. If it is a trade, or
    /// one of its values cannot be edited, it has no code at all. `usage_of` says whether
    /// another file uses a constant of `text`.
    #[must_use]
    pub fn with_diff(
        mut self,
        text: &str,
        input: &Input,
        usage_of: &dyn Fn(&str) -> ConstantUsage,
    ) -> FixText {
        if input.found.is_none() {
            return self;
        }
        let proposed = CheckQuery::parse(&self.query).0.lock;
        let changes = changed_settings(&input.query.lock, &proposed);
        let edit = self.edit_of(text, input);
        let mut changes_other_file = false;
        for name in edit.iter().flat_map(|edit| &edit.constants) {
            match usage_of(name) {
                ConstantUsage::Local => {}
                ConstantUsage::Shared => {
                    changes_other_file = true;
                    self.notes.push(format!(
                        "Another file uses {name} too, so give the lock a value of its own."
                    ));
                }
                ConstantUsage::Unknown => {
                    self.notes.push(format!("First check that no other file uses {name}."))
                }
            }
        }
        let edit = if changes_other_file { None } else { edit };
        let Some(edit) = edit else {
            let units =
                changes.iter().filter_map(|setting| value_in_own_unit(setting, &proposed, input));
            return FixText { code: Vec::new(), notes: units.chain(self.notes).collect(), ..self };
        };
        let hunks = edit.hunks.into_iter().map(|hunk| CodeSnippet {
            label: match hunk.old.len() {
                1 => format!("Line {}", hunk.line),
                count => format!("Lines {} to {}", hunk.line, hunk.line + count - 1),
            },
            old: hunk.old,
            new: hunk.new,
        });
        FixText { code: hunks.collect(), ..self }
    }

    /// Returns the constants about which [`FixText::with_diff`] asks.
    pub fn edited_constants(&self, text: &str, input: &Input) -> Vec<String> {
        self.edit_of(text, input).map(|edit| edit.constants).unwrap_or_default()
    }

    /// Returns the edit that makes the fix in `text`, from which `input` was read, if there is one.
    fn edit_of(&self, text: &str, input: &Input) -> Option<Edit> {
        let lock = input.found.as_ref()?;
        let proposed = CheckQuery::parse(&self.query).0.lock;
        let changes = changed_settings(&input.query.lock, &proposed);
        let keys: Vec<&Key> = changes.iter().map(|setting| setting.key).collect();
        // A comment that repeats a value would contradict the edited code.
        let is_commented = keys.iter().any(|key| keys_in(&lock.comment).contains(key));
        if self.gain.is_some() || input.contradicts_text() || is_commented {
            return None;
        }
        edit(text, lock, &proposed, &keys)
    }
}

/// Gives the new value of `setting` in the unit in which the user's code takes it, unless the fix's
/// title already leaves no doubt about that.
fn value_in_own_unit(setting: &Setting, proposed: &Params, input: &Input) -> Option<String> {
    const UNITS: [(&str, f64); 7] = [
        ("nanoseconds", 1e-9),
        ("microseconds", 1e-6),
        ("milliseconds", 1e-3),
        ("seconds", 1.0),
        ("minutes", 60.0),
        ("hours", 3_600.0),
        ("days", 86_400.0),
    ];
    let own_unit = input.reading(setting.key).and_then(|reading| reading.unit);
    let size = match setting.field.map(|field| field.unit) {
        Some(Unit::Millis) => own_unit.unwrap_or(1e-3),
        // A bare number in Go counts nanoseconds, but nobody writes a duration that way.
        None => own_unit.filter(|size| *size > 1e-9 && *size != 1.0)?,
        Some(_) => return None,
    };
    let (unit, _) = UNITS.into_iter().find(|(_, known)| *known == size)?;

    let name = setting_name(setting);
    let millis = setting.value(proposed).duration()?.as_millis();
    let count = millis as f64 / 1e3 / size;
    Some(if (count - count.round()).abs() < 1e-3 {
        format!("In {unit}, {name} is {}.", count.round())
    } else if millis % 1_000 == 0 {
        format!("Change the unit from {unit} to seconds, in which {name} is {}.", millis / 1_000)
    } else {
        format!("Change the unit from {unit} to milliseconds, in which {name} is {millis}.")
    })
}

/// Says how a fix falls short, and what can no longer be checked after it. Neither is a cost.
fn left_open(current: &Evaluation, proposed: &Evaluation) -> Vec<String> {
    let late =
        proposed.finding(FindingId::LateStepDown).filter(|late| current.finding(late.id).is_none());
    let errors = proposed.problems().filter(|finding| finding.id.severity() == Severity::Error);
    let remaining = errors.chain(proposed.finding(FindingId::LowMargin)).chain(late);
    let before = unchecked(current);
    let open = unchecked(proposed).into_iter().filter(|entry| !before.contains(entry));
    remaining
        .map(|finding| format!("Even then, {}.", FindingText::of(finding, proposed).summary))
        .chain(open.map(|entry| entry.text))
        .collect()
}

/// Returns what the user has to know in order to change the setting `key`.
fn notes_on_change(key: &'static Key, lock: &Params) -> Vec<String> {
    let is_own_code = lock.library_field(key).is_none();
    let connection = service_text(lock.service).connection();
    let bypass_pool =
        format!("Connect directly, or run {} in session pooling mode.", connection.pool);
    let general = match key.name {
        name::RENEW if lock.renewal() == RenewalChoice::Off => {
            Some("A lease that outlasts the work needs no renewal to succeed.")
        }
        name::RENEW => {
            Some("A short lease then covers long work, but work that hangs keeps the lock.")
        }
        name::HOLD if is_own_code => {
            Some("After a short job, wait that long before releasing the lock.")
        }
        name::LEASE
            if lock.shutdown == ShutdownMode::Release
                && lock.profile().is_timed_by_waiters()
                && lock.effective_connection().request_timeout == Some(RequestTimeout::NONE) =>
        {
            Some(
                "Older versions of client-go wait for the release without limit, unless the lock’s client has a Timeout.",
            )
        }
        name::RENEW_THRESHOLD => Some(
            "Pass the threshold to this using() call. On the client, it would apply to all locks.",
        ),
        name::MAX_WAIT | name::TRIES if lock.workload.is_scheduled() => Some(match lock.library {
            Some(LibraryId::RedisPy) => "Call acquire(blocking=False), and check its result.",
            Some(LibraryId::Redisson) => {
                "Call tryLock() without a wait time, and check its result."
            }
            Some(LibraryId::Redsync) => "Call TryLock() instead of Lock().",
            Some(LibraryId::NodeRedlock) => "Pass retryCount: 0.",
            _ => "Make a single attempt to acquire it, with a call that does not wait.",
        }),
        name::TRIES if is_own_code && lock.library.is_some() => {
            Some("The library has no such setting, so call it in a loop.")
        }
        name::ONCE => Some("An instance whose timer fires late then skips the job."),
        name::SHUTDOWN => {
            Some("A shorter lease will then do, but every rollout waits for it to expire.")
        }
        name::RELEASE | name::EXTEND => {
            Some("Store a unique value in the key, and compare it in the same Lua script.")
        }
        name::QUERY_CHECK => Some("client_connection_check_interval needs PostgreSQL 14 or later."),
        name::NODE_CHECK => Some(
            "Use Session.CreateNoChecks, and pass its ID as LockOptions.Session. You then renew it yourself, and only its TTL frees the lock of a dead host.",
        ),
        name::STANDBY if lock.service == ServiceKind::Kubernetes => {
            Some("Use a pod anti-affinity to keep the two apart.")
        }
        name::DB_TIME if lock.hold * lease_to_hold_ratio(&lock.resolve()) > lock.lease => Some(
            "Then also make lockAtMostFor twice as long as lockAtLeastFor, or the first renewal ends the minimum hold.",
        ),
        name::RECHECK => Some("Give up leadership if that check fails."),
        name::POOL if lock.pool == PoolMode::Transaction => Some(
            "Keep that transaction open during the work, so that the pool cannot hand its connection to another client.",
        ),
        name::POOL => Some(bypass_pool.as_str()),
        name::MAX_SESSION if is_own_code => Some("Set maxSessionTimeout on every server."),
        name::KEEPALIVE => Some(connection.idle_check_settings),
        _ => None,
    };

    let mut notes = Vec::new();
    if let Some(note) = general {
        notes.push(note.to_string());
    }
    let tuning = lock.library().map_or(&[][..], |library| library.syntax().tuning);
    notes.extend(tuning.iter().filter(|(own, _)| *own == key).map(|(_, note)| note.to_string()));
    let turns_renewal_off = key == &schema::RENEW && lock.renewal() == RenewalChoice::Off;
    // A library's notes on waiting are about a longer wait.
    let ends_wait =
        [&schema::TRIES, &schema::MAX_WAIT].contains(&key) && lock.workload.is_scheduled();
    if !turns_renewal_off && !ends_wait {
        notes.extend(lock.notes_on(NoteTopic::Change(key)).map(String::from));
    }
    notes
}

/// Says that no durations meet the requirements, and what the best ones achieve.
pub fn describe_conflict(conflict: &Conflict, current: &Evaluation) -> String {
    let Conflict { requirement, best, lock } = *conflict;
    let mut changes = changed_settings(current.query.run().params(), lock.params());
    changes.retain(|setting| setting.key != &schema::STANDBY);
    let condition = if changes.is_empty() {
        "as now".into()
    } else {
        format!("with {}", describe_values(&changes, lock.params()).replace(" to ", " at "))
    };
    if requirement == Requirement::Attempts && current.query.lock.counts_wait_against_lease() {
        return "More retries would count against the lease, so we do not propose them.".into();
    }
    let goal = describe_requirement(current, requirement);
    // A library accepts longer waits than the model does.
    if requirement == Requirement::Attempts {
        return format!(
            "The time limits and attempt counts that we try do not allow for {goal}. Choose a higher one, or a longer retry delay."
        );
    }
    if best.limit.duration == LimitValue::Unknown {
        if let Some(bound) = best.bound {
            return format!(
                "No durations allow for {goal}, because the expiry would be too short. {}",
                describe_bound(bound, &lock)
            );
        }
        return format!("The model cannot determine whether any durations allow for {goal}.");
    }
    if !current.is_stated(requirement) {
        return if requirement == Requirement::Partition {
            "No durations prevent the split brain.".into()
        } else {
            "No durations make this lock meet the requirements.".into()
        };
    }

    let outage_mode = best.outage_mode.map(|mode| best.base.setup().distinct_outage(mode));
    if outage_mode == Some(OutageMode::Refuse) && !lock.setup().profile().has_lease() {
        return format!(
            "No durations allow for {goal}, because the lock ends when its connection is reset. If your code copes with that, remove the requirement."
        );
    }

    if outage_mode == Some(OutageMode::LoseState) {
        return format!(
            "No durations allow for {goal}, because a server that loses the lock does so however brief the outage is."
        );
    }
    if outage_mode == Some(OutageMode::Drop)
        && best.limit.duration.finite().is_some_and(Duration::is_zero)
    {
        return format!(
            "No durations allow for {goal}, because the client does not recover from a silent connection in time."
        );
    }

    let drift = if current.measurement(Requirement::Skew).is_some() {
        " That allows for timers that drift apart."
    } else {
        ""
    };
    // No fix changes the retry delay, although a long one is part of the failover time.
    let retry = lock.params().retry;
    let no_durations = if retry >= Duration::from_secs(1) {
        format!("With your retry delay of {}, no durations", format_exact_nowrap(retry))
    } else {
        "No durations".into()
    };
    match best.limit.duration.finite() {
        Some(time) if requirement.is_upper_bound() => format!(
            "{no_durations} allow {goal} and meet your other requirements. The fastest failover takes {}, {condition}.{drift}",
            format_exact_nowrap(round_up(time))
        ),
        Some(limit) => format!(
            "No durations allow for {goal}. The most that any achieve is {}.",
            format_exact_nowrap(round_down(limit))
        ),
        None => format!("No durations allow for {goal}."),
    }
}

impl AdviceText {
    /// Words `advice`, without the notes that are in one of the `findings`.
    fn of(advice: &Advice, findings: &[FindingText]) -> AdviceText {
        let key = advice.key;
        let lock = &advice.query.lock;
        let values = || describe_values(&[Setting::of(key, lock)], lock);
        let title = match key.name {
            name::STORAGE => return storage_advice(&advice.query),
            name::HOLD if lock.schedule != JobTrigger::Cron => format!(
                "For about one run every {} across all instances, set {}. Starts are then at least that far apart. The lease must be at least {}as long.",
                format_exact_nowrap(lock.every),
                values(),
                if lease_to_hold_ratio(&advice.query.run()) > 1 { "twice " } else { "" }
            ),
            name::MAX_WAIT | name::TRIES if lock.workload.is_scheduled() => {
                "Skip the run if another instance holds the lock.".into()
            }
            name::HOLD | name::DEADLINE => format!("In your own code, set {}.", values()),
            name::POOL if lock.pool == PoolMode::Transaction => {
                let name = service_text(lock.service).connection().transaction_lock;
                format!("Or use {name}, which is released when its transaction ends.")
            }
            name::SHUTDOWN => {
                "Against split brain, you can turn off ReleaseOnCancel instead.".into()
            }
            _ => remedy_title(key, lock) + ".",
        };
        let title = if Evaluation::of(&advice.query).may_have_errors() {
            format!("{}, although that alone is not enough.", title.trim_end_matches('.'))
        } else {
            title
        };
        let explanation = notes_on_change(key, lock)
            .into_iter()
            .filter(|note| !findings.iter().any(|finding| finding.explanation.contains(note)))
            .collect::<Vec<String>>()
            .join(" ");
        AdviceText { title, explanation, query: Some(advice.query.print()), example: None }
    }

    /// Returns advice that the model cannot check.
    fn manual(title: &str, explanation: &str) -> AdviceText {
        AdviceText {
            title: title.into(),
            explanation: explanation.into(),
            query: None,
            example: None,
        }
    }
}

/// Returns all advice, starting with the most urgent.
pub fn advice_texts(assessment: &Assessment, findings: &[FindingText]) -> Vec<AdviceText> {
    let current = &assessment.current;
    let mut texts = Vec::new();
    if let Some(unlock) = unlock_advice(current) {
        texts.push(unlock);
    }
    texts.extend(assessment.advice.iter().map(|advice| AdviceText::of(advice, findings)));

    if current.finding(FindingId::OutageNotTolerated).is_some() {
        let lock = &current.query.lock;
        if let Some(remedy) =
            lock.library().and_then(|library| library.guide().outage_remedy.as_ref())
        {
            let title = format!("Turn on {}.", remedy.option);
            texts.push(AdviceText::manual(&title, remedy.explanation));
        }
        if let Some(reason) = lock.notes_on(NoteTopic::OutageAlternative).next() {
            let title = "For the outage, you can accept the restart instead.";
            texts.push(AdviceText::manual(title, reason));
        }
    }
    texts
}

/// Explains how to free a lock that the user reports as stuck, because new settings do not affect a
/// lock that a crashed client already holds.
fn unlock_advice(current: &Evaluation) -> Option<AdviceText> {
    let is_stuck = matches!(current.query.symptom, Some(SymptomId::JobStopped | SymptomId::Stuck));
    let has_failover_finding = current
        .findings
        .iter()
        .any(|finding| finding.requirement == Some(Requirement::FailoverTime));
    if !is_stuck || !has_failover_finding {
        return None;
    }

    let lock = current.query.lock;
    let instructions = lock
        .notes_on(NoteTopic::ManualUnlock)
        .next()
        .or(service_text(lock.service).manual_unlock)?;
    let title = "If the lock is stuck right now, release it manually.";
    Some(AdviceText::manual(
        title,
        &format!("First make sure that the holder is dead. {instructions}"),
    ))
}
