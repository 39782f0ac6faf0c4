//! The report's recommended changes, each with code to copy.

use locksim_model::{JobTrigger, Setup};
use locksim_params::library::{NoteTopic, SymptomId};
use locksim_params::schema::{self, name};
use locksim_params::{KEYS, Key, Params, RenewalChoice};
use locksim_view::text::limits::{format_exact_nowrap, round_down};
use locksim_view::text::settings::describe_setting;
use locksim_view::text::{capitalize, join_with_and, service_text};

use super::form::format_setting_for_prose;
use super::recipes::storage_recommendation;
use super::{CodeSnippet, Recommendation};
use crate::adviser::{
    Advice, Diagnosis, Finding, FindingId, Requirement, drift_tolerance, step_down_timeout,
};
use crate::query::{Setting, default_lock};
use crate::reader::{FoundLock, edit, fragment};

impl Recommendation {
    fn manual(title: &str, explanation: String) -> Recommendation {
        Recommendation {
            title: title.into(),
            explanation,
            keys: Vec::new(),
            enables: None,
            code: Vec::new(),
        }
    }

    /// Replaces the code with edits of `text`. A setting that cannot be edited keeps its fragment.
    pub(super) fn show_as_edit(&mut self, text: &str, lock: &FoundLock, proposed: &Params) {
        let keys: Vec<&Key> =
            KEYS.iter().copied().filter(|key| self.keys.iter().any(|it| it == key.name)).collect();
        if keys.is_empty() {
            return;
        }
        let edit = edit(text, lock, proposed, &keys);
        let hunks = edit.hunks.into_iter().map(|it| CodeSnippet {
            label: match it.old.len() {
                0 => format!("Insert after line {}", it.line - 1),
                1 => format!("Line {}", it.line),
                count => format!("Lines {} to {}", it.line, it.line + count - 1),
            },
            old: it.old,
            new: it.new,
        });
        let is_shown = |code: &String| self.code.iter().any(|it| it.new.contains(code));
        let rest = edit.fragments.into_iter().filter(is_shown).collect();
        let label = if edit.keys.is_empty() { "In your code" } else { "Elsewhere in your code" };
        self.code = hunks.chain(fragments(label, rest)).collect();
    }

    /// Rewords the step if it is to turn on an option that `lock` has on already.
    pub(super) fn acknowledge_enabled_option(&mut self, lock: &FoundLock) {
        let mut enabled = lock.readings.iter().filter(|it| it.value.as_deref() == Some("on"));
        if let Some(option) = enabled.find(|it| self.enables.as_deref() == Some(it.name)) {
            self.title = format!("You have {} on, which may be enough.", option.name);
        }
    }
}

fn fragments(label: &str, lines: Vec<String>) -> Option<CodeSnippet> {
    (!lines.is_empty()).then(|| CodeSnippet { label: label.into(), old: Vec::new(), new: lines })
}

/// Returns the steps, starting with the one that fixes the worst finding.
pub fn recommendations(advice: &Advice) -> Vec<Recommendation> {
    let current = &advice.current;
    let (checks, settings): (Vec<Setting>, Vec<Setting>) =
        advice.changes().into_iter().partition(Setting::is_storage_check);
    let proposed = advice.proposed.as_ref();
    let needs_no_lock = current.finding(FindingId::LockNotNeeded).is_some();
    let storage = proposed
        .filter(|_| !checks.is_empty())
        .or(needs_no_lock.then_some(current))
        .map(|it| storage_recommendation(&it.query));
    let lock = proposed
        .filter(|_| !settings.is_empty())
        .map(|it| settings_recommendation(advice, it, &settings));
    let changes = if current.has_errors() { [lock, storage] } else { [storage, lock] };
    [unlock_recommendation(current), outage_recommendation(current)]
        .into_iter()
        .chain(changes)
        .flatten()
        .chain(proposed.and_then(retry_recommendation))
        .chain(proposed.into_iter().flat_map(safeguard_recommendations))
        .collect()
}

/// Returns the step without which the library's own retries can defeat the proposed settings.
fn retry_recommendation(proposed: &Diagnosis) -> Option<Recommendation> {
    proposed.finding(FindingId::WaitConsumesLease)?;
    let explanation = proposed.query.lock.notes_on(NoteTopic::LongWait).next()?;
    Some(Recommendation::manual(
        "Retry in your own loop, unless you already do.",
        explanation.into(),
    ))
}

/// Returns a step for each safeguard that may be missing. The limits assume that it is in place.
fn safeguard_recommendations(proposed: &Diagnosis) -> impl Iterator<Item = Recommendation> {
    let lock = proposed.query.with_safeguards().lock;
    proposed.query.unknown_safeguards().map(move |key| {
        let title = format!("{}, unless you already do.", remedy_title(key, &lock));
        let effect = describe_effect(&Setting::of(key, &lock), &lock).unwrap_or_default();
        Recommendation::manual(&title, effect)
    })
}

/// Returns one step for all lock settings, because they depend on each other and often share a line.
fn settings_recommendation(
    advice: &Advice,
    proposed: &Diagnosis,
    settings: &[Setting],
) -> Recommendation {
    let lock = &proposed.query.lock;
    let is_number = |it: &&Setting| {
        // These attempts belong in the application's own loop, not in the library's option.
        let is_own_loop = it.key == &schema::TRIES && proposed.query.counts_wait_against_lease();
        it.value(lock).duration().is_some()
            || it.value(lock).number().is_some() && it.field.is_some() && !is_own_loop
    };
    // With renewal, the lease may be controlled by a different setting that the user has never set.
    let defaults = default_lock(lock.library, lock.service);
    let is_default = |it: &&Setting| {
        it.key == &schema::LEASE
            && it.has_default()
            && Setting::of(it.key, &advice.current.query.lock) != **it
            && it.value(lock) == it.value(&defaults)
    };
    let (kept, set): (Vec<&Setting>, Vec<&Setting>) = settings.iter().partition(is_default);
    let kept = kept.into_iter().map(|it| {
        format!(
            "{} then applies, and defaults to {}.",
            it.name(),
            format_setting_for_prose(it, lock)
        )
    });
    let numbers: Vec<String> = set
        .iter()
        .copied()
        .filter(is_number)
        .map(|it| format!("{} to {}", setting_name(it), format_setting_for_prose(it, lock)))
        .collect();
    let numbers = (!numbers.is_empty()).then(|| format!("Set {}.", join_with_and(&numbers)));
    let others =
        settings.iter().filter(|it| !is_number(it)).map(|it| remedy_title(it.key, lock) + ".");
    let notes = settings.iter().flat_map(|it| lock.notes_on(NoteTopic::Change(it.key)));
    let is_timing =
        |it: &Setting| [name::LEASE, name::DEADLINE, name::RENEW_THRESHOLD].contains(&it.key.name);
    let changes_timing = settings.iter().any(is_timing);
    let fixed = || advice.fixed_findings().filter(|_| changes_timing);
    let is_padded = |it: &Finding| {
        it.requirement.is_some_and(|it| Requirement::TOLERANCES.contains(&it))
            && proposed.finding(FindingId::LowMargin).is_none()
    };
    let margin =
        fixed().any(is_padded).then(|| "That leaves a safety margin of at least 50%.".into());
    // What the user has asked for comes first, and the margin refers to that.
    let (stated, other): (Vec<Requirement>, _) =
        fixed().filter_map(|it| it.requirement).partition(|it| it.key().is_some());
    let describe = |all: Vec<_>| all.into_iter().filter_map(|it| describe_timing(it, proposed));
    let drift = describe_drift(proposed).filter(|_| changes_timing);
    let tolerance = describe(stated).chain(margin).chain(describe(other)).chain(drift);
    let effects = settings.iter().filter_map(|it| describe_effect(it, lock));
    Recommendation {
        title: numbers.into_iter().chain(others).collect::<Vec<String>>().join(" "),
        explanation: kept
            .chain(tolerance)
            .chain(effects)
            .chain(notes.map(String::from))
            .collect::<Vec<String>>()
            .join(" "),
        keys: settings.iter().map(|it| it.key.name.into()).collect(),
        enables: None,
        code: fragments(
            "In your code",
            set.iter().filter_map(|it| fragment(it.key, lock)).collect(),
        )
        .into_iter()
        .collect(),
    }
}

/// Returns the setting's name for use in a sentence.
pub fn setting_name(setting: &Setting) -> String {
    let generic = duration_name(setting.key).filter(|_| setting.field.is_none());
    generic.map_or(setting.name().into(), |it| format!("the {it}"))
}

/// Returns the library-independent name of a duration setting, such as "lease". Returns `None` for
/// parameters that are not durations that the adviser can change.
pub fn duration_name(key: &Key) -> Option<&'static str> {
    Some(match key.name {
        name::LEASE => "lease",
        name::DEADLINE => "renewal deadline",
        name::INTERVAL => "renewal interval",
        name::HOLD => "minimum hold",
        name::MAX_SESSION => "maximum session timeout",
        name::LOCK_DELAY => "lock-delay",
        name::KEEPALIVE => "TCP keepalive",
        name::MAX_WAIT => "maximum wait",
        _ => return None,
    })
}

/// Returns the title for a change to a non-numeric setting. Uses the library's own wording for the
/// fix if there is any.
fn remedy_title(key: &Key, lock: &Params) -> String {
    let value = key.kind.print((key.get)(&(*lock).into()));
    let change = [(key, value.as_str())];
    let remedy = lock.library().and_then(|it| it.remedies.iter().find(|it| it.change == change));
    remedy.map_or_else(|| capitalize(&describe_change(key, lock)), |it| it.name.into())
}

/// Returns an instruction to set `key` to its value in `lock`, such as "use the database’s clock".
pub fn describe_change(key: &Key, lock: &Params) -> String {
    match key.name {
        name::RENEW if lock.renewal() == RenewalChoice::Off => "stop renewing the lease",
        name::RENEW => "renew the lease while working",
        name::ABORT if !lock.abort_on_lease_loss => "keep working while the connection is down",
        name::ABORT if lock.library_field(key).is_some() => "stop the work on SUSPENDED",
        name::ABORT if lock.workload.is_leader() => {
            "step down as soon as the connection is lost or the local lease deadline passes"
        }
        name::ABORT => "abort at the local lease deadline",
        name::POOL => "hold the lock on a dedicated connection",
        name::DB_TIME => "use the database’s clock",
        name::ONCE => "acquire the lock only once per period",
        name::UNLOCK => "release the lock after the commit",
        name::RELEASE => "release the lock only if you still own it",
        name::EXTEND => "renew the lock only if you still own it",
        name::RECHECK if lock.library_field(key).is_some() => "call Proclaim after Campaign",
        name::RECHECK => "after waiting, check that your key still exists",
        name::MAX_WAIT if lock.workload.is_scheduled() => {
            "skip the job instead of waiting for the lock"
        }
        name::MAX_WAIT if lock.max_wait.is_none() => "let a waiter wait without a time limit",
        name::TRIES => {
            return lock.tries.map_or("let a waiter retry forever".into(), |it| {
                format!("let a waiter make {it} attempts")
            });
        }
        _ => return describe_setting(key, &lock.resolve()),
    }
    .into()
}

/// Describes what the new durations achieve for one requirement.
fn describe_timing(requirement: Requirement, proposed: &Diagnosis) -> Option<String> {
    let limit = |requirement| proposed.measurement(requirement)?.limit.duration.ok();
    let achieved = |requirement| limit(requirement).map(|it| format_exact_nowrap(round_down(it)));
    Some(match requirement {
        Requirement::FailoverTime => {
            "A crashed holder then no longer blocks the others for too long.".into()
        }
        Requirement::Partition => {
            "A partitioned leader then steps down before its lock becomes available.".into()
        }
        Requirement::Outage => match achieved(Requirement::Outage) {
            Some(outage) => format!("The lock then survives an outage of {outage}."),
            None => "The lock then outlasts the work even if every renewal fails.".into(),
        },
        Requirement::Work | Requirement::Pause => match achieved(Requirement::Work) {
            Some(work) => {
                format!("The lock then lasts through {work} of work and pauses combined.")
            }
            None => format!("The lock then survives a pause of {}.", achieved(Requirement::Pause)?),
        },
        Requirement::LibraryRules
        | Requirement::Attempts
        | Requirement::Period
        | Requirement::Skew => return None,
    })
}

/// Explains why a lease that waiters time by their own clocks is longer than the renewal deadline.
fn describe_drift(proposed: &Diagnosis) -> Option<String> {
    let run = proposed.query.run();
    let (setup, percent) = (run.setup(), drift_tolerance(run.setup()).filter(|it| *it > 0)?);
    Some(format!(
        "The lease is {percent}% longer than {} ({}\u{a0}s). That difference must cover one renewal interval and any clock drift.",
        step_down_timeout_name(setup),
        step_down_timeout(setup)?
    ))
}

/// Returns what the [`step_down_timeout`] of a leader consists of, for use in a sentence.
pub(super) fn step_down_timeout_name(lock: &Setup) -> &'static str {
    match lock.releases_at_shutdown {
        true => "the renewal deadline plus the release request’s timeout",
        false => "the renewal deadline",
    }
}

/// Describes the effect of changing `setting`, unless [`describe_timing`] covers it.
fn describe_effect(setting: &Setting, lock: &Params) -> Option<String> {
    let effect = match setting.key.name {
        name::RENEW if lock.renewal() == RenewalChoice::Off => {
            "A lease that outlasts the work needs no renewal to succeed."
        }
        name::RENEW => "Renewal keeps the lock for as long as the work takes.",
        name::HOLD if lock.schedule != JobTrigger::Cron => {
            return Some(format!(
                "Across all instances, the job then starts at most once every {}. For exactly one run every {}, use a cron schedule.",
                format_exact_nowrap(lock.hold),
                format_exact_nowrap(lock.every)
            ));
        }
        name::HOLD if setting.field.is_none() => {
            "After a short job, wait that long before releasing the lock. An instance whose timer fires late then finds the lock held."
        }
        name::HOLD => {
            "An instance whose timer fires late then finds the lock held, even after a short job."
        }
        name::ONCE => "An instance whose timer fires late then skips the job.",
        name::TRIES | name::MAX_WAIT if !lock.workload.repeats() => {
            "A waiter then keeps trying for as long as you require."
        }
        name::DB_TIME => {
            "The database’s clock then decides when the lock expires, so an instance with a fast clock cannot take it early."
        }
        name::RECHECK => "Give up leadership if that check fails.",
        name::POOL => "Connect directly, or run PgBouncer in session pooling mode.",
        name::MAX_SESSION if setting.field.is_none() => "Set maxSessionTimeout on every server.",
        name::KEEPALIVE => {
            "This is tcp_keepalives_idle + tcp_keepalives_count × tcp_keepalives_interval."
        }
        _ => return None,
    };
    Some(effect.into())
}

/// Returns the library's own way to survive outages, such as Patroni's `failsafe_mode`, if the
/// outage requirement is not met. The model cannot simulate these features.
fn outage_recommendation(current: &Diagnosis) -> Option<Recommendation> {
    current.finding(FindingId::OutageNotTolerated)?;
    let remedy = current.query.lock.library()?.outage_remedy.as_ref()?;
    Some(Recommendation {
        enables: Some(remedy.option.into()),
        ..Recommendation::manual(&format!("Turn on {}.", remedy.option), remedy.explanation.into())
    })
}

/// Explains how to free a lock that the user reports as stuck, because new settings do not affect a
/// lock that a crashed client already holds.
fn unlock_recommendation(current: &Diagnosis) -> Option<Recommendation> {
    let lock = current.query.lock;
    current.query.symptom.filter(|it| matches!(it, SymptomId::JobStopped | SymptomId::Stuck))?;
    current.findings.iter().find(|it| it.requirement == Some(Requirement::FailoverTime))?;
    let instructions = lock
        .notes_on(NoteTopic::ManualUnlock)
        .next()
        .or(service_text(lock.service).manual_unlock)?;
    let title = "If the lock is stuck right now, release it manually.";
    Some(Recommendation::manual(
        title,
        format!("First make sure that the holder is dead. {instructions}"),
    ))
}
