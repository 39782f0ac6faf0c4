//! Keyboard stepping and snapping for duration sliders.

use std::ops::RangeInclusive;

use locksim_model::Duration;

/// Returns a slider's value after a key press, which moves it by a step, by a page or to a limit.
/// Returns `None` for keys that do not move a slider.
pub fn step_by_key(
    key: &str,
    current: Duration,
    [step, page]: [Duration; 2],
    limits: &RangeInclusive<Duration>,
) -> Option<Duration> {
    let to = match key {
        "ArrowRight" | "ArrowUp" => current + step,
        "ArrowLeft" | "ArrowDown" => current.saturating_sub(step),
        "PageUp" => current + page,
        "PageDown" => current.saturating_sub(page),
        "Home" => *limits.start(),
        "End" => *limits.end(),
        _ => return None,
    };
    Some(snap_to_step(to, step, limits))
}

/// Rounds `duration` to the nearest multiple of `step`, clamped to `limits`.
pub fn snap_to_step(
    duration: Duration,
    step: Duration,
    limits: &RangeInclusive<Duration>,
) -> Duration {
    let (min, max) = (*limits.start(), *limits.end());
    let step = step.max(Duration::from_micros(1));
    let steps = (duration + step / 2).as_micros() / step.as_micros();
    match duration {
        duration if duration <= min => min,
        duration if duration >= max => max,
        _ => (step * steps).clamp(min, max),
    }
}
