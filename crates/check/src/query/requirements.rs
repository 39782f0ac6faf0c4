//! The user's requirements, as given in the URL.

use locksim_model::Duration;
use locksim_params::{ValueKind, keyword_enum, ranges};
use locksim_view::Resource;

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
    }
}

impl RequirementKey {
    /// The type and range of the value that each of these URL parameters accepts.
    pub const KIND: ValueKind = ValueKind::Seconds(ranges::FAULT);

    /// The pause duration and scheduler skew to assume if the user enters none.
    pub const DEFAULT_ESTIMATE: Duration = Duration::from_secs(5);
}

/// The requirements given in a URL. [`CheckQuery`](super::CheckQuery) supplies the defaults for
/// missing values.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Requirements {
    /// The resource that the lock protects.
    pub protects: Option<Resource>,
    /// The longest time spent working while holding the lock.
    pub work: Option<Duration>,
    /// The longest process pause.
    pub pause: Option<Duration>,
    /// The largest scheduler skew between the instances of a job.
    pub skew: Option<Duration>,
    /// The longest outage of the lock service.
    pub outage: Option<Duration>,
    /// The longest acceptable failover time after a crash.
    pub failover_time: Option<Duration>,
}

impl Requirements {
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

    fn field_mut(&mut self, key: RequirementKey) -> &mut Option<Duration> {
        match key {
            RequirementKey::Work => &mut self.work,
            RequirementKey::Pause => &mut self.pause,
            RequirementKey::Skew => &mut self.skew,
            RequirementKey::Outage => &mut self.outage,
            RequirementKey::FailoverTime => &mut self.failover_time,
        }
    }
}
