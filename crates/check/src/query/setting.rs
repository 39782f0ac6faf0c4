//! Lock settings, under the names that the user's library gives them.

use locksim_model::{Duration, ServiceKind};
use locksim_params::library::Field;
use locksim_params::schema::{self, name};
use locksim_params::{DEPLOYMENT_KEYS, KEYS, Key, Params, Value, ValueKind};

use super::{default_lock, lock_keys};

/// A lock setting: a URL parameter and the corresponding option in the user's library.
#[derive(Clone, Copy, Debug)]
pub struct Setting {
    /// The URL parameter.
    pub key: &'static Key,
    /// The library's option. `None` if no library is selected, or if the behavior has to be
    /// implemented in application code.
    pub field: Option<&'static Field>,
    /// The lock's service, which may have its own name for the setting.
    pub service: ServiceKind,
}

impl PartialEq for Setting {
    fn eq(&self, other: &Setting) -> bool {
        self.key == other.key && self.name() == other.name()
    }
}

impl Setting {
    /// Returns the setting that corresponds to `key` in `lock`.
    pub fn of(key: &'static Key, lock: &Params) -> Setting {
        Setting { key, field: lock.library_field(key), service: lock.service }
    }

    /// Returns the library's name for the setting, or else the URL parameter's label in the UI.
    pub fn name(&self) -> &'static str {
        self.field.map(|field| field.name).or(self.key.label).unwrap_or(self.key.name)
    }

    /// Returns the setting's value in `lock`.
    pub fn value(&self, lock: &Params) -> Value {
        lock.get(self.key)
    }

    /// Returns the smallest increment that the library accepts for this duration setting.
    pub fn resolution(&self) -> Duration {
        let finest = Duration::from_millis(100);
        self.field.map_or(finest, |field| field.unit.resolution().max(finest))
    }

    /// Returns whether leaving the setting out has a meaning. Every job has its own schedule, and
    /// only a library can have a default lease.
    pub fn has_default(&self) -> bool {
        let is_own = [&schema::EVERY, &schema::LEASE].contains(&self.key);
        self.field.map_or(!is_own, |field| field.has_default)
    }

    /// Returns the increment to which proposed values of this duration setting are rounded.
    pub fn step(&self) -> Duration {
        self.field.map_or(Duration::from_secs(1), |field| field.unit.step())
    }
}

/// Returns the settings that affect `lock`. The library's own options come first.
pub fn relevant_settings(lock: &Params) -> Vec<Setting> {
    // The form has dedicated fields for these parameters.
    let excluded = [name::SERVICE, name::WORKLOAD, name::EVERY, name::STORAGE, name::FENCE_READS];
    let keys = lock_keys().filter(|key| !excluded.contains(&key.name) && has_effect(lock, key));
    let mut all: Vec<Setting> = keys.map(|key| Setting::of(key, lock)).collect();
    let fields = lock.library().map_or(&[][..], |library| library.fields);
    all.sort_by_key(|setting| {
        fields.iter().position(|field| field.key == setting.key).unwrap_or(usize::MAX)
    });
    all
}

/// Returns the settings that differ between two locks. Each setting has the name that the library
/// uses for it in `to`.
pub fn changed_settings(from: &Params, to: &Params) -> Vec<Setting> {
    let settings = relevant_settings(to);
    let in_order =
        KEYS.iter().filter_map(|key| settings.iter().find(|setting| setting.key == *key));
    in_order.copied().filter(|setting| setting.value(from) != setting.value(to)).collect()
}

/// Returns whether the parameter `key` differs from the library's or service's default.
pub fn differs_from_default(lock: &Params, key: &Key) -> bool {
    default_lock(lock.library, lock.service).get(key) != lock.get(key)
}

/// Returns the value with which a check counts on the setting `key`, if that is a guess.
pub fn guessed_value(key: &Key, lock: &Params) -> Value {
    match key.name {
        name::STANDBY if lock.deployment.has_standby.is_none() => Value::Keyword("on"),
        name::TICK => Value::Duration(lock.tick_time()),
        name::SCHEDULED_JOBS => Value::Number(lock.deployment.scheduled_jobs.unwrap_or(1)),
        name::ABORT if lock.library.is_none() && lock.workload.is_leader() => Value::Switch(true),
        _ => lock.explicit_value(key),
    }
}

/// Returns whether the user can configure the parameter `key` for this lock. The form shows these
/// parameters first, and the adviser proposes changes only to them.
pub fn is_configurable(lock: &Params, key: &Key) -> bool {
    let is_bare = lock.library().is_none();
    let is_standard = match key.name {
        // Any application can wait before releasing the lock.
        name::HOLD => lock.workload.is_scheduled() && lock.library_field(&schema::ONCE).is_none(),
        name::ABORT | name::DEADLINE => is_bare && lock.workload.is_leader(),
        _ if DEPLOYMENT_KEYS.contains(&key) => true,
        name::LEASE
        | name::NODE_CHECK
        | name::RENEW
        | name::INTERVAL
        | name::ONCE
        | name::MAX_SESSION
        | name::LOCK_DELAY
        | name::WATCH_RETRY
        | name::DB_TIME
        | name::POOL
        | name::KEEPALIVE
        | name::NODES => is_bare,
        _ => false,
    };
    (key.is_relevant)(lock)
        && (lock.library_field(key).is_some() || is_standard || differs_from_default(lock, key))
}

/// Returns whether the value of `key` can make a difference to this lock.
pub fn has_effect(lock: &Params, key: &Key) -> bool {
    let values = match key.kind {
        // A pool cannot break a transaction's lock, but that is worth checking too.
        _ if key == &schema::POOL => return (key.is_relevant)(lock),
        _ if DEPLOYMENT_KEYS.contains(&key) => return (key.is_relevant)(lock),
        ValueKind::Switch => vec![Value::Switch(false), Value::Switch(true)],
        ValueKind::Choice(keywords) => keywords.iter().map(|word| Value::Keyword(word)).collect(),
        _ => return (key.is_relevant)(lock),
    };
    let run = lock.resolve();
    let differs = |value| run.edit(|params| params.set(key, value)).setup() != run.setup();
    (key.is_relevant)(lock)
        && (lock.library_field(key).is_some() || values.into_iter().any(differs))
}
