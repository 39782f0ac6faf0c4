//! Runs a long computation in slices, so that the page stays responsive.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo_timers::callback::Timeout;

use super::browser::now;

/// How long a slice takes, in milliseconds: half a frame, so that the page keeps up.
const SLICE: f64 = 8.0;

/// How many steps of runs are taken at a time: a fraction of a millisecond's worth.
pub const STEPS: u64 = 250;

/// A computation that is under way. Dropping it ends it.
pub struct Slices {
    is_wanted: Rc<Cell<bool>>,
}

impl Slices {
    /// Calls `step` until it returns false. Each call should take a fraction of a millisecond.
    pub fn of(step: impl FnMut() -> bool + 'static) -> Slices {
        let is_wanted = Rc::new(Cell::new(true));
        go_on(Rc::new(RefCell::new(step)), is_wanted.clone());
        Slices { is_wanted }
    }
}

impl Drop for Slices {
    fn drop(&mut self) {
        self.is_wanted.set(false);
    }
}

/// Runs the next slice in a new task, and so on until the work is done.
fn go_on(step: Rc<RefCell<dyn FnMut() -> bool>>, is_wanted: Rc<Cell<bool>>) {
    Timeout::new(0, move || {
        let start = now();
        while is_wanted.get() {
            // This borrow does not fail: nothing else uses the closure.
            let is_more = step.try_borrow_mut().is_ok_and(|mut step| step());
            if !is_more {
                return;
            }
            if now() - start > SLICE {
                return go_on(step.clone(), is_wanted.clone());
            }
        }
    })
    .forget();
}
