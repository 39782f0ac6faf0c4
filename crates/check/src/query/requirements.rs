//! The user's requirements, as given in the URL.

use locksim_model::{Duration, OutageMode};
use locksim_params::schema::name;
use locksim_params::{Keyword, Value, ValueKind, keyword_enum, ranges};
use locksim_view::Resource;

use super::KeywordSet;

/// The name of the URL parameter for [`Requirements::protects`].
pub const PROTECTS_KEY: &str = "protects";

/// The name of the URL parameter for [`Requirements::store`].
pub const STORE_KEY: &str = "store";

keyword_enum! {
    /// A requirement that the user enters as a duration. Each variant's string is the name of its
    /// URL parameter.
    RequirementKey {
        /// The longest time spent working under the lock.
        Work = "work",
        /// The longest process pause.
        Pause = "pause",
        /// The largest scheduler skew between the instances of a job.
        Skew = "skew",
        /// The longest outage of the lock service.
        Outage = "outage",
        /// The longest acceptable failover time after a crash.
        FailoverTime = "wait",
        /// The time for which a waiter must keep trying to acquire the lock.
        AcquireTime = "acquire",
    }
}

keyword_enum! {
    /// The system that holds the protected data or receives the side effect. It selects the code
    /// that the report shows.
    Store {
        /// One row of one SQL database, which can do its own locking.
        Row = "row",
        /// A SQL database.
        Sql = "sql",
        /// etcd.
        Etcd = "etcd",
        /// Amazon DynamoDB.
        DynamoDb = "dynamodb",
        /// Amazon S3.
        S3 = "s3",
        /// An HTTP API.
        Http = "http",
    }
}

impl Store {
    /// Returns the resources that this system can hold, starting with the usual one.
    pub fn resources(self) -> &'static [Resource] {
        match self {
            Store::Row | Store::Etcd | Store::DynamoDb | Store::S3 => &[Resource::Data],
            Store::Sql => &[Resource::Data, Resource::Effect],
            Store::Http => &[Resource::Effect],
        }
    }
}

impl RequirementKey {
    /// The type and range of the value that each of these URL parameters accepts.
    pub const KIND: ValueKind = ValueKind::Seconds(ranges::FAULT);
}

/// The requirements given in a URL. `None` means that the user has not stated the value.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Requirements {
    /// The resource that the lock protects.
    pub protects: Option<Resource>,
    /// The system that holds that resource.
    pub store: Option<Store>,
    /// The longest time spent working while holding the lock.
    pub work: Option<Duration>,
    /// The longest process pause.
    pub pause: Option<Duration>,
    /// The largest scheduler skew between the instances of a job.
    pub skew: Option<Duration>,
    /// The longest outage of the lock service.
    pub outage: Option<Duration>,
    /// The forms that the outage can take. Empty if they are not stated.
    pub outage_modes: KeywordSet<OutageMode>,
    /// The longest acceptable failover time after a crash.
    pub failover_time: Option<Duration>,
    /// The time for which a waiter must keep trying to acquire the lock.
    pub acquire_time: Option<Duration>,
}

impl Requirements {
    /// Returns the names of the URL parameters of all fields.
    pub fn names() -> impl Iterator<Item = &'static str> {
        RequirementKey::KEYWORDS.iter().copied().chain([name::OUTAGE_MODE, PROTECTS_KEY, STORE_KEY])
    }

    /// Returns the forms of outage that the lock must tolerate. No setting helps if a server loses its
    /// locks, so that form counts only if it is stated.
    pub fn required_outage_modes(self) -> KeywordSet<OutageMode> {
        if self.outage_modes != KeywordSet::EMPTY {
            return self.outage_modes;
        }
        KeywordSet::EMPTY.with([OutageMode::Hang, OutageMode::Refuse, OutageMode::Drop])
    }

    /// Returns the value for `key`, if one was given.
    pub fn get(mut self, key: RequirementKey) -> Option<Duration> {
        *self.field_mut(key)
    }

    /// Returns a copy with `key` set to `value`.
    #[must_use]
    pub fn with(mut self, key: RequirementKey, value: Option<Duration>) -> Requirements {
        *self.field_mut(key) = value;
        self
    }

    /// Returns a copy that protects `resource`. The store is kept if it can hold that resource.
    #[must_use]
    pub fn protecting(self, protects: Option<Resource>) -> Requirements {
        let holds =
            |store: &Store| protects.is_some_and(|resource| store.resources().contains(&resource));
        Requirements { protects, store: self.store.filter(holds), ..self }
    }

    /// Returns each stated requirement as a `key=value` pair.
    pub fn pairs(self) -> impl Iterator<Item = String> {
        let durations = RequirementKey::ALL.iter().filter_map(move |&key| {
            let value = RequirementKey::KIND.print(Value::Duration(self.get(key)?));
            Some(format!("{}={value}", key.keyword()))
        });
        let protects =
            self.protects.map(|resource| format!("{PROTECTS_KEY}={}", resource.keyword()));
        let store = self.store.map(|store| format!("{STORE_KEY}={}", store.keyword()));
        durations.chain(self.outage_modes.pair(name::OUTAGE_MODE)).chain(protects).chain(store)
    }

    fn field_mut(&mut self, key: RequirementKey) -> &mut Option<Duration> {
        match key {
            RequirementKey::Work => &mut self.work,
            RequirementKey::Pause => &mut self.pause,
            RequirementKey::Skew => &mut self.skew,
            RequirementKey::Outage => &mut self.outage,
            RequirementKey::FailoverTime => &mut self.failover_time,
            RequirementKey::AcquireTime => &mut self.acquire_time,
        }
    }
}
