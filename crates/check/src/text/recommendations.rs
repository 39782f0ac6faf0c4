//! The changes of an answer, each with the lines to copy.

use locksim_model::{ClientId, StorageCheckKind};
use locksim_params::library::NoteTopic;
use locksim_params::schema::{self, name};
use locksim_params::{Key, Params};
use locksim_view::text::limits::{format_exact_nowrap, round_down};
use locksim_view::text::settings::describe_setting;
use locksim_view::text::{capitalize, join_with_and, service_text};
use serde::{Deserialize, Serialize};

use super::form::{format_setting, format_setting_for_prose};
use crate::adviser::{Advice, Reason, Requirement, round_up_with_margin};
use crate::query::{CheckQuery, RequirementKey, Setting, default_lock};

/// One thing to do.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Recommendation {
    /// What to do.
    pub title: String,
    /// What that achieves, and what else to know.
    pub explanation: String,
    /// The code for it. Any after the first is for another system.
    pub code: Vec<CodeSnippet>,
}

/// Some lines to copy.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct CodeSnippet {
    /// For which system they are, and whether they were run.
    pub label: String,
    /// The lines that they replace.
    pub old: Vec<String>,
    /// The lines to write.
    pub new: Vec<String>,
}

/// A file of `recipes`, which `tests/snippets` runs.
macro_rules! recipe {
    ($label:literal, $file:literal) => {
        CodeSnippet {
            label: $label.into(),
            old: Vec::new(),
            new: include_str!(concat!("recipes/", $file)).lines().map(String::from).collect(),
        }
    };
}

pub fn recommendations(advice: &Advice) -> Vec<Recommendation> {
    let Some(proposed) = advice.proposed else { return Vec::new() };
    let (checks, settings): (Vec<Setting>, _) = advice
        .changes()
        .into_iter()
        .partition(|it| [name::STORAGE, name::FENCE_READS].contains(&it.key.name));
    let check = (!checks.is_empty()).then(|| storage_recommendation(&proposed));
    let groups = group_settings(settings, &proposed.lock);
    let of_lock = groups.iter().map(|group| settings_recommendation(advice, group, &proposed.lock));
    unlock_recommendation(advice)
        .into_iter()
        .chain(check)
        .chain(outage_recommendation(advice))
        .chain(of_lock)
        .collect()
}

fn storage_recommendation(proposed: &CheckQuery) -> Recommendation {
    let versions = || {
        [
            recipe!("SQL", "version.sql"),
            recipe!("etcd", "etcd.sh"),
            recipe!("DynamoDB", "dynamodb.py"),
            recipe!("S3", "s3.py"),
        ]
    };
    let (title, why, code) = match proposed.lock.storage {
        StorageCheckKind::IdempotencyKey => (
            "Send an idempotency key with each payment or message.",
            "The key names the invoice, so every client sends the same one. The receiver has to drop a key that it has seen. Under the lock, first check that the invoice is still open.",
            vec![
                recipe!("An HTTP API that takes a key", "idempotency-key.http"),
                recipe!("Your own database as the receiver", "idempotency-key.sql"),
            ],
        ),
        StorageCheckKind::Transaction => (
            "Lock the row instead, or change it in one UPDATE.",
            "Then you need no lock of your own. If the data is elsewhere, keep the lock on its own connection, and check a version there.",
            [row_lock_recipe(proposed)].into_iter().chain(versions()).collect(),
        ),
        StorageCheckKind::Fencing => (
            "Send the fencing token with reads too.",
            "The storage keeps the highest token that it has seen, and refuses a write with a lower one.",
            Vec::new(),
        ),
        StorageCheckKind::Unchecked
        | StorageCheckKind::Conditional
        | StorageCheckKind::LockValue => (
            "Let your storage check a version.",
            "It then refuses a write that rests on old data. No lease can replace that.",
            versions().into(),
        ),
    };
    let notes = proposed.lock.notes_on(NoteTopic::Change(&schema::STORAGE));
    Recommendation {
        title: title.into(),
        explanation: [why].into_iter().chain(notes).collect::<Vec<&str>>().join(" "),
        code,
    }
}

/// The recipe, with a timeout that the reader's work and freeze do not reach.
fn row_lock_recipe(query: &CheckQuery) -> CodeSnippet {
    let silence = query.run().setup().clients[ClientId::B].work
        + query.required_value(RequirementKey::Pause).unwrap_or_default();
    let mut code = recipe!(
        "A row lock. Its timeout covers your work and freeze, and ends anything longer",
        "row-lock.sql"
    );
    code.new.iter_mut().for_each(|line| {
        *line = line.replace("'30s'", &format!("'{}s'", round_up_with_margin(silence)))
    });
    code
}

/// Puts settings together that depend on each other, or that share a line of code.
fn group_settings(settings: Vec<Setting>, lock: &Params) -> Vec<Vec<Setting>> {
    let is_timing = |it: &Setting| {
        [name::LEASE, name::RENEW, name::DEADLINE, name::INTERVAL].contains(&it.key.name)
    };
    let lines = |it: &Setting| lock.code_lines_for(&[it.key]).unwrap_or_default();
    let mut groups: Vec<Vec<Setting>> = Vec::new();
    for setting in settings {
        let goes_with = |other: &Setting| {
            is_timing(other) && is_timing(&setting)
                || lines(other).iter().any(|it| lines(&setting).contains(it))
        };
        match groups.iter_mut().find(|group| group.iter().any(goes_with)) {
            Some(group) => group.push(setting),
            None => groups.push(vec![setting]),
        }
    }
    groups
}

fn settings_recommendation(advice: &Advice, group: &[Setting], lock: &Params) -> Recommendation {
    let is_number = |it: &&Setting| {
        it.value(lock).duration().is_some()
            || it.value(lock).number().is_some() && it.field.is_some()
    };
    // With renewal, the lease can be another setting, which the reader has never set.
    let usual = default_lock(lock.library, lock.service);
    let is_default = |it: &&Setting| {
        Setting::of(it.key, &advice.query.lock) != **it && it.value(lock) == it.value(&usual)
    };
    let defaults = group.iter().filter(is_number).filter(is_default).map(|it| {
        format!(
            "{} then counts, and defaults to {}.",
            it.name(),
            format_setting_for_prose(it, lock)
        )
    });
    let numbers: Vec<String> = group
        .iter()
        .filter(is_number)
        .filter(|it| !is_default(it))
        .map(|it| format!("{} to {}", setting_name(it), format_setting_for_prose(it, lock)))
        .collect();
    let numbers = (!numbers.is_empty()).then(|| format!("Set {}.", join_with_and(&numbers)));
    let others =
        group.iter().filter(|it| !is_number(it)).map(|it| remedy_title(it.key, lock) + ".");
    let notes = group.iter().flat_map(|it| lock.notes_on(NoteTopic::Change(it.key)));
    let reasons = group.iter().rev().filter_map(|it| describe_effect(advice, it, lock));
    Recommendation {
        title: others.chain(numbers).chain(defaults).collect::<Vec<String>>().join(" "),
        explanation: reasons.chain(notes.map(String::from)).collect::<Vec<String>>().join(" "),
        code: code_diff(group, &advice.query.lock, lock).into_iter().collect(),
    }
}

/// What a sentence calls a setting.
fn setting_name(setting: &Setting) -> String {
    let own = duration_name(setting.key).filter(|_| setting.field.is_none());
    own.map_or(setting.name().into(), |it| format!("the {it}"))
}

/// The name of a length that advice can change.
pub fn duration_name(key: &Key) -> Option<&'static str> {
    Some(match key.name {
        name::LEASE => "lease",
        name::DEADLINE => "deadline",
        name::INTERVAL => "renewal interval",
        name::HOLD => "minimum hold",
        name::MAX_SESSION => "maximum session",
        name::LOCK_DELAY => "lock-delay",
        name::KEEPALIVE => "TCP keepalive",
        _ => return None,
    })
}

/// A change that is no number, in the library's words if it has some.
fn remedy_title(key: &Key, lock: &Params) -> String {
    let value = key.kind.print((key.get)(&(*lock).into()));
    let change = [(key, value.as_str())];
    let own = lock.library().and_then(|it| it.remedies.iter().find(|it| it.change == change));
    own.map_or_else(|| capitalize(&describe_change(key, lock)), |it| it.name.into())
}

/// What to do for a key to have its value in a run, as a clause.
pub fn describe_change(key: &Key, lock: &Params) -> String {
    match key.name {
        name::RENEW => "renew the lease during the work",
        name::ABORT => "stop by the clock when the lease is over",
        name::POOL => "take the lock on a connection of its own",
        name::DB_TIME => "use the database’s clock",
        name::ONCE => "take the lock only once in each period",
        name::UNLOCK => "release the lock after the commit",
        name::RELEASE => "release the lock only if it is still your own",
        name::EXTEND => "renew the lock only if it is still your own",
        name::RECHECK => "check after the wait that your key still exists",
        name::TRIES => {
            return lock.tries.map_or("let a waiter try for ever".into(), |it| {
                format!("let a waiter try {it} times")
            });
        }
        _ => return describe_setting(key, &lock.resolve()),
    }
    .into()
}

/// What a change achieves.
fn describe_effect(advice: &Advice, setting: &Setting, lock: &Params) -> Option<String> {
    let reached = |need| {
        Some(format_exact_nowrap(round_down(
            advice.assessment(need)?.proposed?.limit.duration.ok()?,
        )))
    };
    let is_demanded =
        |need| advice.assessment(need).is_some_and(|it| it.current.required.is_some());
    Some(match setting.key.name {
        name::LEASE if lock.lease < advice.query.lock.lease => "That still covers your needs, and frees the lock of a dead client sooner.".into(),
        name::LEASE if advice.reason == Reason::Unmet(Requirement::Partition) => "Then a leader that is cut off stops before its lock is free.".into(),
 name::LEASE if is_demanded(Requirement::Outage) => match reached(Requirement::Outage) {
            Some(outage) if advice.has_margin => format!("Then the lock survives an outage of {outage}. That includes a margin of 50\u{a0}%."),
 Some(outage) => format!("Then the lock survives an outage of {outage}."),
            None => "Then the lock outlasts the work, even if no renewal gets through.".into(),
        },
        name::LEASE if let Some(work) = reached(Requirement::Work) => format!("Then the lock lasts for {work} of work and freezes together."),
        name::LEASE => format!("Then the lock survives a freeze of {}.", reached(Requirement::Pause)?),
        name::RENEW if reached(Requirement::Work).is_none() => "Renewal keeps the lock for as long as the work takes.".into(),
        name::HOLD if setting.field.is_none() => "After a short job, wait that long before you release. A late timer then finds the lock taken.".into(),
        name::HOLD => "A late timer then finds the lock taken, even after a short job.".into(),
        name::ONCE => "A late timer then skips the job.".into(),
        name::TRIES => "A waiter then outlasts the holder’s work, and its lease after a crash.".into(),
        name::DB_TIME => "A host with a wrong clock can then not end the lock early.".into(),
        name::ABORT => "The library warns a leader that is cut off too late.".into(),
        name::POOL => "Connect directly, or let PgBouncer pool by session.".into(),
        name::MAX_SESSION if setting.field.is_none() => "That is maxSessionTimeout, on every server.".into(),
 name::KEEPALIVE => "That is tcp_keepalives_idle, plus tcp_keepalives_count times tcp_keepalives_interval.".into(),
        name::INTERVAL | name::LOCK_DELAY => "Without this, no takeover is quick enough.".into(),
        _ => return None,
    })
}

/// The lines of the library's program that change. If it has none for a setting, the settings by name.
fn code_diff(group: &[Setting], now: &Params, lock: &Params) -> Option<CodeSnippet> {
    let library = lock.library().filter(|_| group.iter().any(|it| it.field.is_some()))?;
    let keys: Vec<&Key> = group.iter().map(|it| it.key).collect();
    let has_lines = |key: &&Key| lock.code_lines_for(&[key]).is_some_and(|it| !it.is_empty());
    if let Some((old, new)) = now
        .code_lines_for(&keys)
        .zip(lock.code_lines_for(&keys))
        .filter(|_| keys.iter().all(has_lines))
    {
        return Some(CodeSnippet {
            label: format!("From our program, run with {} {}", library.name, library.version),
            old,
            new,
        });
    }
    let by_name = |lock: &Params| {
        let settings =
            keys.iter().map(|key| Setting::of(key, lock)).filter(|it| it.field.is_some());
        settings.map(|it| format!("{}: {}", it.name(), format_setting(&it, lock))).collect()
    };
    let label = match (library.example_client(), lock.snippet()) {
        (None, _) => format!("Settings by name. We did not run {}", library.name),
        (Some(_), Some(_)) if keys.contains(&&schema::RENEW) => {
            "Settings by name. The whole program below has the code".into()
        }
        (Some(_), _) => "Settings by name".into(),
    };
    Some(CodeSnippet { label, old: by_name(now), new: by_name(lock) })
}

/// A remedy of the library against outages that no run can show.
fn outage_recommendation(advice: &Advice) -> Option<Recommendation> {
    advice.assessment(Requirement::Outage).filter(|it| !it.current.is_met)?;
    let remedy = advice.query.lock.library()?.outage_remedy.as_ref()?;
    Some(Recommendation {
        title: remedy.action.into(),
        explanation: remedy.explanation.into(),
        code: Vec::new(),
    })
}

/// New settings do not shorten the lock that a dead client has now.
fn unlock_recommendation(advice: &Advice) -> Option<Recommendation> {
    let lock = advice.query.lock;
    advice.assessment(Requirement::FailoverTime).filter(|it| !it.current.is_met)?;
    let of_library = lock.notes_on(NoteTopic::ManualUnlock).next();
    let how = of_library.or(service_text(lock.service).manual_unlock)?;
    Some(Recommendation {
        title: "If the lock is stuck now, free it.".into(),
        explanation: format!("Make sure that its holder is dead. {how}"),
        code: Vec::new(),
    })
}
