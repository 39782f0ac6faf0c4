//! The settings of a lock, as its owner knows them.

use locksim_model::Duration;
use locksim_params::library::Field;
use locksim_params::schema::{self, name};
use locksim_params::{Key, Params, Value};

use super::{default_lock, lock_keys};

/// A key of a link, under the name that the library has for it.
#[derive(Clone, Copy, Debug)]
pub struct Setting {
    /// The key that it sets.
    pub key: &'static Key,
    /// `None` with a bare service, or if only the owner's own code can do it.
    pub field: Option<&'static Field>,
}

impl PartialEq for Setting {
    fn eq(&self, other: &Setting) -> bool {
        self.key == other.key && self.name() == other.name()
    }
}

impl Setting {
    /// The setting for a key in a run.
    pub fn of(key: &'static Key, lock: &Params) -> Setting {
        Setting { key, field: lock.library_field(key) }
    }

    /// What the library calls it, or else the page.
    pub fn name(&self) -> &'static str {
        self.field.map(|it| it.name).or(self.key.label).unwrap_or(self.key.name)
    }

    /// Its value in a run.
    pub fn value(&self, lock: &Params) -> Value {
        lock.get(self.key)
    }

    /// If it is a length, the library takes multiples of this.
    pub fn step(&self) -> Duration {
        self.field.map_or(Duration::from_secs(1), |it| it.unit.step())
    }
}

/// Returns the settings that affect a lock, those of its library first.
pub fn relevant_settings(lock: &Params) -> Vec<Setting> {
    // The form asks for these in other words.
    let apart = [name::SERVICE, name::WORKLOAD, name::EVERY, name::STORAGE, name::FENCE_READS];
    let keys = lock_keys().filter(|key| (key.is_relevant)(lock) && !apart.contains(&key.name));
    let mut all: Vec<Setting> = keys.map(|key| Setting::of(key, lock)).collect();
    let fields = lock.library().map_or(&[][..], |it| it.fields);
    all.sort_by_key(|it| fields.iter().position(|field| field.key == it.key).unwrap_or(usize::MAX));
    all
}

/// Whether a key differs from the default of its library or service.
pub fn differs_from_default(lock: &Params, key: &Key) -> bool {
    default_lock(lock.library, lock.service).get(key) != lock.get(key)
}

/// Whether the owner has a key at hand. The form shows these first, and advice changes no others.
pub fn is_configurable(lock: &Params, key: &Key) -> bool {
    let is_bare = lock.library().is_none();
    let is_usual = match key.name {
        // Any program can wait before it releases.
        name::HOLD => lock.workload.is_scheduled() && lock.library_field(&schema::ONCE).is_none(),
        name::ABORT | name::DEADLINE => is_bare && lock.workload.is_leader(),
        name::LEASE
        | name::RENEW
        | name::INTERVAL
        | name::ONCE
        | name::MAX_SESSION
        | name::LOCK_DELAY
        | name::DB_TIME
        | name::POOL
        | name::KEEPALIVE
        | name::NODES => is_bare,
        _ => false,
    };
    (key.is_relevant)(lock)
        && (lock.library_field(key).is_some() || is_usual || differs_from_default(lock, key))
}
