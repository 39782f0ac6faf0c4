//! Lengths that a reader drags, or moves with keys.

use std::ops::RangeInclusive;

use locksim_model::Duration;

/// The length to which a key moves a slider: a step or a page away, or to a limit. `None` for other
/// keys.
pub fn step_by_key(
    key: &str,
    now: Duration,
    [step, page]: [Duration; 2],
    limits: &RangeInclusive<Duration>,
) -> Option<Duration> {
    let to = match key {
        "ArrowRight" | "ArrowUp" => now + step,
        "ArrowLeft" | "ArrowDown" => now.saturating_sub(step),
        "PageUp" => now + page,
        "PageDown" => now.saturating_sub(page),
        "Home" => *limits.start(),
        "End" => *limits.end(),
        _ => return None,
    };
    Some(snap_to_step(to, step, limits))
}

/// Rounds a length to a multiple of `step`, within the limits.
pub fn snap_to_step(
    length: Duration,
    step: Duration,
    limits: &RangeInclusive<Duration>,
) -> Duration {
    let (least, most) = (*limits.start(), *limits.end());
    let step = step.max(Duration::from_micros(1));
    let steps = (length + step / 2).as_micros() / step.as_micros();
    match length {
        length if length <= least => least,
        length if length >= most => most,
        _ => (step * steps).clamp(least, most),
    }
}
