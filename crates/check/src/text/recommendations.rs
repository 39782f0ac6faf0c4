//! The report's recommended changes, each with code to copy.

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

/// One recommended change.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Recommendation {
    /// A short summary of the recommended action.
    pub title: String,
    /// The effect of the change, and any caveats.
    pub explanation: String,
    /// Code for the change. Multiple snippets are alternatives for different systems.
    pub code: Vec<CodeSnippet>,
}

/// Code that the user can copy.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct CodeSnippet {
    /// The system that the code is for, and whether the code was tested.
    pub label: String,
    /// The lines to remove.
    pub old: Vec<String>,
    /// The lines to add.
    pub new: Vec<String>,
}

/// Builds a snippet from a file in `recipes/`. `tests/snippets` runs these files.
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
    let lock_changes =
        groups.iter().map(|group| settings_recommendation(advice, group, &proposed.lock));
    unlock_recommendation(advice)
        .into_iter()
        .chain(check)
        .chain(outage_recommendation(advice))
        .chain(lock_changes)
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
    let (title, explanation, code) = match proposed.lock.storage {
        StorageCheckKind::IdempotencyKey => (
            "Send an idempotency key with each payment or message.",
            "Derive the key from the invoice so that every client sends the same key. The receiver must ignore requests with a key it has already seen. After acquiring the lock, check that the invoice is still open.",
            vec![
                recipe!("An HTTP API that accepts a key", "idempotency-key.http"),
                recipe!("Your own database as the receiver", "idempotency-key.sql"),
            ],
        ),
        StorageCheckKind::Transaction => (
            "Lock the row instead, or change it in a single UPDATE.",
            "A separate lock is then unnecessary. If the data is stored elsewhere, hold the lock on a dedicated connection and use conditional writes for the data.",
            [row_lock_recipe(proposed)].into_iter().chain(versions()).collect(),
        ),
        StorageCheckKind::Fencing => (
            "Send the fencing token with reads too.",
            "Storage remembers the highest token it has seen and rejects writes with a lower one.",
            Vec::new(),
        ),
        StorageCheckKind::Unchecked
        | StorageCheckKind::Conditional
        | StorageCheckKind::LockValue => (
            "Use conditional writes (compare-and-set).",
            "Storage then rejects any write that is based on a stale version. No lease can replace this check.",
            versions().into(),
        ),
    };
    let notes = proposed.lock.notes_on(NoteTopic::Change(&schema::STORAGE));
    Recommendation {
        title: title.into(),
        explanation: [explanation].into_iter().chain(notes).collect::<Vec<&str>>().join(" "),
        code,
    }
}

/// Returns the SQL snippet for a row lock, with a timeout that is long enough for the user's work
/// plus a pause.
fn row_lock_recipe(query: &CheckQuery) -> CodeSnippet {
    let idle_time = query.run().setup().clients[ClientId::B].work
        + query.required_value(RequirementKey::Pause).unwrap_or_default();
    let mut code = recipe!(
        "A row lock whose timeout allows for your work plus a pause and aborts anything longer",
        "row-lock.sql"
    );
    code.new.iter_mut().for_each(|line| {
        *line = line.replace("'30s'", &format!("'{}s'", round_up_with_margin(idle_time)))
    });
    code
}

/// Groups settings that depend on each other or share a line of code.
fn group_settings(settings: Vec<Setting>, lock: &Params) -> Vec<Vec<Setting>> {
    let is_timing = |it: &Setting| {
        [name::LEASE, name::RENEW, name::DEADLINE, name::INTERVAL].contains(&it.key.name)
    };
    let lines = |it: &Setting| lock.code_lines_for(&[it.key]).unwrap_or_default();
    let mut groups: Vec<Vec<Setting>> = Vec::new();
    for setting in settings {
        let is_related = |other: &Setting| {
            is_timing(other) && is_timing(&setting)
                || lines(other).iter().any(|it| lines(&setting).contains(it))
        };
        match groups.iter_mut().find(|group| group.iter().any(is_related)) {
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
    // With renewal, the lease may be controlled by a different setting that the user has never set.
    let default_params = default_lock(lock.library, lock.service);
    let is_default = |it: &&Setting| {
        Setting::of(it.key, &advice.query.lock) != **it
            && it.value(lock) == it.value(&default_params)
    };
    let defaults = group.iter().filter(is_number).filter(is_default).map(|it| {
        format!(
            "{} then applies, and defaults to {}.",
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

/// Returns the setting's name for use in a sentence.
fn setting_name(setting: &Setting) -> String {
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
        name::RENEW => "renew the lease while working",
        name::ABORT => "abort at the local lease deadline",
        name::POOL => "hold the lock on a dedicated connection",
        name::DB_TIME => "use the database’s clock",
        name::ONCE => "acquire the lock only once per period",
        name::UNLOCK => "release the lock after the commit",
        name::RELEASE => "release the lock only if you still own it",
        name::EXTEND => "renew the lock only if you still own it",
        name::RECHECK => "after waiting, check that your key still exists",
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

/// Describes the effect of changing `setting`.
fn describe_effect(advice: &Advice, setting: &Setting, lock: &Params) -> Option<String> {
    let achieved = |requirement| {
        Some(format_exact_nowrap(round_down(
            advice.assessment(requirement)?.proposed?.limit.duration.ok()?,
        )))
    };
    let is_required = |requirement| {
        advice.assessment(requirement).is_some_and(|it| it.current.required.is_some())
    };
    Some(match setting.key.name {
        name::LEASE if lock.lease < advice.query.lock.lease => "This still meets your requirements and frees a crashed client’s lock sooner.".into(),
        name::LEASE if advice.reason == Reason::Unmet(Requirement::Partition) => "A partitioned leader then steps down before its lock becomes available.".into(),
        name::LEASE if is_required(Requirement::Outage) => match achieved(Requirement::Outage) {
            Some(outage) if advice.has_margin => format!("The lock then survives an outage of {outage}, which includes a 50% margin."),
            Some(outage) => format!("The lock then survives an outage of {outage}."),
            None => "The lock then outlasts the work even if every renewal fails.".into(),
        },
        name::LEASE if let Some(work) = achieved(Requirement::Work) => format!("The lock then lasts through {work} of work and pauses combined."),
        name::LEASE => format!("The lock then survives a pause of {}.", achieved(Requirement::Pause)?),
        name::RENEW if achieved(Requirement::Work).is_none() => "Renewal keeps the lock for as long as the work takes.".into(),
        name::HOLD if setting.field.is_none() => "After a short job, wait that long before releasing the lock. An instance whose timer fires late then finds the lock held.".into(),
        name::HOLD => "An instance whose timer fires late then finds the lock held, even after a short job.".into(),
        name::ONCE => "An instance whose timer fires late then skips the job.".into(),
        name::TRIES | name::MAX_WAIT => "A waiter then keeps trying long enough for the holder to do its work and, after a crash, for its lease to expire.".into(),
        name::DB_TIME => "This prevents a host with an incorrect clock from expiring the lock early.".into(),
        name::ABORT => "The library notifies a partitioned leader too late.".into(),
        name::POOL => "Connect directly, or run PgBouncer in session pooling mode.".into(),
        name::MAX_SESSION if setting.field.is_none() => "Set maxSessionTimeout on every server.".into(),
        name::KEEPALIVE => "This is tcp_keepalives_idle + tcp_keepalives_count × tcp_keepalives_interval.".into(),
        name::INTERVAL | name::LOCK_DELAY => "Without this change, failover takes too long.".into(),
        _ => return None,
    })
}

/// Returns the lines of the library's example client that need to change. If a setting does not
/// appear in the example, returns a list of setting names and values instead.
fn code_diff(group: &[Setting], current: &Params, lock: &Params) -> Option<CodeSnippet> {
    let library = lock.library().filter(|_| group.iter().any(|it| it.field.is_some()))?;
    let keys: Vec<&Key> = group.iter().map(|it| it.key).collect();
    let has_lines = |key: &&Key| lock.code_lines_for(&[key]).is_some_and(|it| !it.is_empty());
    if let Some((old, new)) = current
        .code_lines_for(&keys)
        .zip(lock.code_lines_for(&keys))
        .filter(|_| keys.iter().all(has_lines))
    {
        return Some(CodeSnippet {
            label: format!(
                "From our example client, tested with {} {}",
                library.name, library.version
            ),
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
        (None, _) => format!("Settings to change (not tested with {})", library.name),
        (Some(_), Some(_)) if keys.contains(&&schema::RENEW) => {
            "Settings to change (see the full example below for the code)".into()
        }
        (Some(_), _) => "Settings to change".into(),
    };
    Some(CodeSnippet { label, old: by_name(current), new: by_name(lock) })
}

/// Returns the library's own way to survive outages, such as Patroni's `failsafe_mode`, if the
/// outage requirement is not met. The model cannot simulate these features.
fn outage_recommendation(advice: &Advice) -> Option<Recommendation> {
    advice.assessment(Requirement::Outage).filter(|it| !it.current.is_met)?;
    let remedy = advice.query.lock.library()?.outage_remedy.as_ref()?;
    Some(Recommendation {
        title: remedy.action.into(),
        explanation: remedy.explanation.into(),
        code: Vec::new(),
    })
}

/// Explains how to free a stuck lock, because new settings do not affect a lock that a crashed
/// client already holds.
fn unlock_recommendation(advice: &Advice) -> Option<Recommendation> {
    let lock = advice.query.lock;
    advice.assessment(Requirement::FailoverTime).filter(|it| !it.current.is_met)?;
    let library_note = lock.notes_on(NoteTopic::ManualUnlock).next();
    let instructions = library_note.or(service_text(lock.service).manual_unlock)?;
    Some(Recommendation {
        title: "If the lock is stuck right now, release it manually.".into(),
        explanation: format!("First make sure that the holder is dead. {instructions}"),
        code: Vec::new(),
    })
}
