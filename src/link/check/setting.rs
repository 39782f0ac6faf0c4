//! The settings of a lock, as its owner knows them.

use super::{lock_keys, usual_lock};
use crate::library::Field;
use crate::link::schema::{self, name};
use crate::link::{Key, Params, Query, Value};
use crate::sim::Duration;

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
        (self.key.get)(&Query::from(*lock))
    }

    /// If it is a length, the library takes multiples of this.
    pub fn step(&self) -> Duration {
        self.field.map_or(Duration::from_secs(1), |it| it.unit.step())
    }
}

impl Params {
    /// All its settings that make a difference, those of its library first.
    pub fn settings(&self) -> Vec<Setting> {
        // The form asks for these in other words.
        let apart = [name::SERVICE, name::WORKLOAD, name::EVERY, name::STORAGE, name::MARK];
        let keys = lock_keys().filter(|key| (key.matters)(self) && !apart.contains(&key.name));
        let mut all: Vec<Setting> = keys.map(|key| Setting::of(key, self)).collect();
        let fields = self.library().map_or(&[][..], |it| it.fields);
        all.sort_by_key(|it| {
            fields.iter().position(|field| field.key == it.key.name).unwrap_or(usize::MAX)
        });
        all
    }

    /// Whether a key differs from the default of its library or service.
    pub fn has_changed(&self, key: &Key) -> bool {
        (key.get)(&usual_lock(self.library, self.service).into()) != (key.get)(&Query::from(*self))
    }

    /// Whether the owner has a key at hand. The form shows these first, and advice changes no others.
    pub fn offers(&self, key: &Key) -> bool {
        let is_bare = self.library().is_none();
        let is_usual = match key.name {
            // Any program can wait before it releases.
            name::HOLD => {
                self.workload.is_scheduled() && self.library_field(&schema::ONCE).is_none()
            }
            name::OBEY | name::DEADLINE => is_bare && self.workload.keeps_lock(),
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
        (key.matters)(self)
            && (self.library_field(key).is_some() || is_usual || self.has_changed(key))
    }
}
