//! Describes changes to lock settings, in the terms of the user's library.

use locksim_model::ServiceKind;
use locksim_params::schema::{self, name};
use locksim_params::{Key, Params, RenewalChoice};
use locksim_view::text::settings::describe_setting;
use locksim_view::text::{capitalize, join_with_and, service_text};

use super::form::format_setting_for_prose;
use crate::query::Setting;

/// Lists new values, as in "ttl to 50 s and retry_timeout to 20 s".
pub fn describe_values(settings: &[Setting], lock: &Params) -> String {
    let describe = |setting| {
        format!("{} to {}", setting_name(setting), format_setting_for_prose(setting, lock))
    };
    join_with_and(&settings.iter().map(describe).collect::<Vec<String>>())
}

/// Returns the setting's name for use in a sentence.
pub fn setting_name(setting: &Setting) -> String {
    match duration_name(setting.key, setting.service) {
        Some(generic) if setting.field.is_none() => format!("the {generic}"),
        _ if setting.key == &schema::REQUEST_RETRIES => "the number of resends".into(),
        _ if setting.key == &schema::RENEW_RETRY => "retries of a failed renewal".into(),
        _ if setting.key == &schema::STANDBY => "whether a standby runs on another node".into(),
        _ if setting.key == &schema::SCHEDULED_JOBS => "the number of scheduled methods".into(),
        _ if setting.key == &schema::SCHEDULER_THREADS => "the number of scheduler threads".into(),
        _ if setting.key == &schema::TRIES && setting.field.is_none() => {
            "the number of attempts".into()
        }
        _ if setting.key == &schema::CACHE => "the cache store".into(),
        _ if setting.key == &schema::QUERY_CHECK => "client_connection_check_interval".into(),
        _ if setting.key == &schema::USER_TIMEOUT => "tcp_user_timeout".into(),
        _ if setting.key == &schema::USING => "the use of using()".into(),
        _ if setting.key == &schema::ABORT && setting.field.is_none() => {
            "whether your code stops when its lease expires".into()
        }
        _ => setting.name().into(),
    }
}

/// Returns the library-independent name of a duration setting, such as "lease". Returns `None` for
/// other parameters.
pub fn duration_name(key: &Key, service: ServiceKind) -> Option<&'static str> {
    Some(match key.name {
        name::LEASE => "lease",
        name::DEADLINE => "renewal deadline",
        name::INTERVAL => "renewal interval",
        name::HOLD => "minimum hold",
        name::MAX_SESSION => "maximum session timeout",
        name::LOCK_DELAY => "lock-delay",
        name::WATCH_RETRY => "watch’s retry time (MonitorRetries × MonitorRetryTime)",
        name::KEEPALIVE => service_text(service).connection().idle_check,
        name::MAX_WAIT => "maximum wait",
        name::REQUEST_TIMEOUT => "request timeout",
        name::SILENCE_TIMEOUT => "timeout for a silent connection",
        name::RECONNECT => "longest reconnect backoff",
        name::EVERY => "period",
        _ => return None,
    })
}

/// Returns the title for a change to a non-numeric setting. Uses the library's own wording for the
/// fix if there is any.
pub fn remedy_title(key: &Key, lock: &Params) -> String {
    let value = key.kind.print((key.get)(&(*lock).into()));
    let change = (key, value.as_str());
    let remedy = lock.library().and_then(|library| {
        library.guide().remedies.iter().find(|remedy| remedy.change.first() == Some(&change))
    });
    match remedy {
        Some(remedy) => remedy.name.into(),
        None => capitalize(&describe_change(key, lock)),
    }
}

/// Returns an instruction to set `key` to its value in `lock`, such as "use the database’s clock".
pub fn describe_change(key: &Key, lock: &Params) -> String {
    match key.name {
        name::RENEW if lock.renewal() == RenewalChoice::Off => "stop renewing the lease",
        name::RENEW => "renew the lease while working",
        name::ABORT if lock.library_field(key).is_some() => "stop the work on SUSPENDED",
        name::ABORT if lock.workload.is_leader() && lock.needs_own_lease_timer() => {
            "step down on a timer of your own, when no renewal has succeeded for a lease"
        }
        name::ABORT if lock.workload.is_leader() => {
            "step down as soon as the connection is lost or the local lease deadline passes"
        }
        name::ABORT => "abort at the local lease deadline",
        name::POOL => "hold the lock on a dedicated connection",
        name::STANDBY if lock.service == ServiceKind::Kubernetes => {
            "run a second replica on another node"
        }
        name::STANDBY => "resume automatic failover (patronictl resume)",
        name::CACHE => "keep the locks in a cache that all servers share, such as Redis",
        name::NODE_CHECK => "create the session without the serfHealth check",
        name::USING => "retry around using(), and not within it",
        name::DB_TIME => "use the database’s clock",
        name::ONCE => "acquire the lock only once per period",
        name::UNLOCK => "release the lock after the commit",
        name::RELEASE => "release the lock only if you still own it",
        name::EXTEND => "renew the lock only if you still own it",
        name::RECHECK if lock.library_field(key).is_some() => "call Proclaim after Campaign",
        name::RECHECK => "after waiting, check that your key still exists",
        name::SHUTDOWN => "turn off ReleaseOnCancel",
        name::TRIES => match lock.tries {
            Some(tries) => return format!("let a waiter make {tries} attempts"),
            None => "let a waiter retry forever",
        },
        _ => return describe_setting(key, &lock.resolve()),
    }
    .into()
}
