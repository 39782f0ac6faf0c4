//! The type that represents one limit, and the binary search that computes a limit.

use std::fmt;

use crate::setup::Setup;
use crate::time::Duration;

/// A worst-case duration, with an example run that demonstrates it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Limit {
    /// The duration, or the reason that there is none.
    pub duration: LimitValue,
    /// An example run that reaches the limit. If the limit has no duration, this run shows why. If a
    /// tolerance is zero, its fault lasts 1 ms. A run can fall short of a limit by its safety margin.
    pub witness: Setup,
}

/// The value of a limit. Values are ordered as tolerances, from worst to best. An unknown limit
/// guarantees nothing, so it ranks below every duration.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub enum LimitValue {
    /// No duration works, not even zero, for example because the work outlasts a lease that is
    /// never renewed.
    Impossible,
    /// The limit was not computed, because its search would take too many steps, or because the worst
    /// case depends on jitter, random backoffs or the waiters' timing, and no safety margin covers that.
    Unknown,
    /// The limit is this duration.
    Finite(Duration),
    /// There is no upper bound: a wait never ends, or the holder tolerates a fault of any duration.
    Unbounded,
}

impl LimitValue {
    /// Returns the duration, if the limit is finite.
    pub fn finite(self) -> Option<Duration> {
        if let LimitValue::Finite(duration) = self { Some(duration) } else { None }
    }

    /// Returns whether the limit is known to be at least `duration`.
    pub fn covers(self, duration: Duration) -> bool {
        self >= LimitValue::Finite(duration)
    }

    /// Returns whether the limit is known to be at most `duration`.
    pub fn is_within(self, duration: Duration) -> bool {
        self.finite().is_some_and(|limit| limit <= duration)
    }
}

/// Formats a finite limit like a [`Duration`], and any other as the name of its variant.
impl fmt::Display for LimitValue {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.pad(&self.finite().map_or_else(|| format!("{self:?}"), |limit| limit.to_string()))
    }
}

/// Returns the longest duration below `too_long` for which `passes` is true, in whole milliseconds.
pub(super) fn bisect(too_long: Duration, passes: impl Fn(Duration) -> bool) -> Duration {
    let mut good = 0;
    let mut bad = too_long.as_millis();
    while bad > good + 1 {
        let middle = good.midpoint(bad);
        if passes(Duration::from_millis(middle)) { good = middle } else { bad = middle }
    }
    Duration::from_millis(good)
}
