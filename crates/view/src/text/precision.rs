//! The precision of durations in text, which is a millisecond.

use locksim_model::Duration;
use locksim_params::humanize_duration;

/// Rounds a duration to the nearest millisecond, the precision used in text.
pub fn round_to_millis(duration: Duration) -> Duration {
    Duration::from_millis((duration + Duration::from_micros(500)).as_millis())
}

/// Formats a duration to the millisecond: "8.25 s", "10 min", "24 h 0.02 s".
pub fn format_exact(duration: Duration) -> String {
    duration
        .finite()
        .map_or("unlimited time".into(), |duration| humanize_duration(round_to_millis(duration)))
}
