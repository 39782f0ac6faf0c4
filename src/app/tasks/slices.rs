//! Time slicing on the main thread, for work that does not fit a worker's single request and reply:
//! its result is too large to send (a trace), or is needed before it is complete (a search).

use std::time::Duration;

use leptos::prelude::*;

use crate::app::browser::now;

/// The duration of a slice in milliseconds: half a frame, so that rendering keeps up.
const SLICE_MS: f64 = 8.0;

/// The number of simulation steps between two reads of the clock. They take well under 1 ms.
const STEPS_PER_CLOCK_READ: u64 = 250;

/// Runs one slice, and returns whether work remains.
type Slice = StoredValue<Box<dyn FnMut() -> bool>, LocalStorage>;

/// Advances `task` in slices, starting after `delay`, until it is done or the current reactive owner
/// is cleaned up. An effect that calls this therefore cancels the task when it runs again.
///
/// `advance` performs about the given number of steps and returns whether work remains. `report` is
/// called after each slice, with whether the task is done.
pub fn run_in_slices<T: 'static>(
    delay: Duration,
    mut task: T,
    advance: fn(&mut T, u64) -> bool,
    report: impl Fn(&T, bool) + 'static,
) {
    let slice = move || {
        let deadline = now() + SLICE_MS;
        let mut has_more = true;
        while has_more && now() <= deadline {
            has_more = advance(&mut task, STEPS_PER_CLOCK_READ);
        }
        report(&task, !has_more);
        has_more
    };
    schedule(StoredValue::new_local(Box::new(slice)), delay);
}

fn schedule(slice: Slice, delay: Duration) {
    let run = move || {
        if slice.try_update_value(|slice| slice()) == Some(true) {
            schedule(slice, Duration::ZERO);
        }
    };
    set_timeout(run, delay);
}
