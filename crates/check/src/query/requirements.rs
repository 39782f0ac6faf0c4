//! What the owner of a lock needs, as the link says it.

use locksim_model::Duration;
use locksim_params::{ValueKind, keyword_enum, ranges};
use locksim_view::Resource;

keyword_enum! {
    /// A need that is a length of time. Its word is its key.
    RequirementKey {
        /// The longest work under the lock.
        Work = "work",
        /// The longest stall of the process.
        Pause = "pause",
        /// How far the timers of a job can differ.
        Skew = "skew",
        /// How long the lock service can be away.
        Outage = "outage",
        /// How long nobody may work after a crash.
        FailoverTime = "wait",
    }
}

impl RequirementKey {
    /// The values that each of them can have.
    pub const KIND: ValueKind = ValueKind::Seconds(ranges::FAULT);

    /// Our guess for the freeze and the skew.
    pub const DEFAULT_ESTIMATE: Duration = Duration::from_secs(5);
}

/// The needs that a link gives. [`CheckQuery`](super::CheckQuery) knows what counts for the others.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Requirements {
    /// What the lock is for.
    pub protects: Option<Resource>,
    /// See [`Length::Work`].
    pub work: Option<Duration>,
    /// See [`Length::Pause`].
    pub pause: Option<Duration>,
    /// See [`Length::Skew`].
    pub skew: Option<Duration>,
    /// See [`Length::Outage`].
    pub outage: Option<Duration>,
    /// See [`Length::FailoverTime`].
    pub failover_time: Option<Duration>,
}

impl Requirements {
    /// One of the lengths, if it is given.
    pub fn get(mut self, length: RequirementKey) -> Option<Duration> {
        *self.field_mut(length)
    }

    /// The same with another value for one length.
    #[must_use]
    pub fn with(mut self, length: RequirementKey, value: Option<Duration>) -> Requirements {
        *self.field_mut(length) = value;
        self
    }

    fn field_mut(&mut self, length: RequirementKey) -> &mut Option<Duration> {
        match length {
            RequirementKey::Work => &mut self.work,
            RequirementKey::Pause => &mut self.pause,
            RequirementKey::Skew => &mut self.skew,
            RequirementKey::Outage => &mut self.outage,
            RequirementKey::FailoverTime => &mut self.failover_time,
        }
    }
}
