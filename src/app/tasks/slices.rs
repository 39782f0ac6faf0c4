//! Runs long computations on the main thread in short time slices.
//!
//! Use this instead of a worker if the result is too large to send in a message, such as a trace,
//! or if partial results are needed, as in a search.

use std::time::Duration;

use leptos::prelude::*;

use crate::app::browser::now;

/// The duration of a time slice in milliseconds. At half a frame, it leaves enough time for
/// rendering.
const SLICE_MS: f64 = 8.0;

/// How many simulation steps to run before checking the clock again. This many steps take well
/// under 1 ms.
const STEPS_PER_CLOCK_READ: u64 = 250;

/// A closure that runs one time slice, and returns whether work remains.
type Slice = StoredValue<Box<dyn FnMut() -> bool>, LocalStorage>;

/// Advances `task` in time slices, starting after `delay`. The task is canceled when the current
/// reactive owner is cleaned up, for example when the calling effect runs again.
///
/// `advance` performs about the given number of steps and returns whether work remains. `report` is
/// called after each slice, and its second argument is true if the task is done.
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
