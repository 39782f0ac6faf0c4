//! The drag in progress on the timeline.

use leptos::prelude::*;
use locksim_view::diagram::{HandleDrag, TimeAxis};

/// The state of the current drag. The time axis stays fixed during a drag, so that the dragged item
/// does not shift under the pointer.
#[derive(Clone, Copy, Default)]
pub struct DragState {
    handle: RwSignal<Option<HandleDrag>>,
    fault_axis: RwSignal<Option<TimeAxis>>,
}

impl DragState {
    /// Returns the lease or pause handle that is being dragged, if any.
    pub fn handle(self) -> Option<HandleDrag> {
        self.handle.get()
    }

    pub fn handle_untracked(self) -> Option<HandleDrag> {
        self.handle.get_untracked()
    }

    pub fn grab(self, handle: HandleDrag) {
        self.handle.set(Some(handle));
    }

    /// Updates the handle being dragged, if any.
    pub fn update(self, update: impl FnOnce(&mut HandleDrag)) {
        self.handle.update(|handle| handle.as_mut().map_or((), update));
    }

    pub fn release(self) {
        self.handle.set(None);
    }

    /// Returns the time axis to use while the user drags a fault, or `None` if no fault is being
    /// dragged.
    pub fn fault_axis(self) -> Option<TimeAxis> {
        self.fault_axis.get()
    }

    pub fn set_fault_axis(self, axis: Option<TimeAxis>) {
        self.fault_axis.set(axis);
    }
}
