//! The drag in progress on the timeline.

use leptos::prelude::*;
use locksim_view::diagram::{HandleDrag, TimeAxis};

/// The state of the current drag. The time axis stays fixed during a drag, so that the dragged item
/// does not shift under the pointer.
#[derive(Clone, Copy, Default)]
pub struct DragState {
    handle: RwSignal<Option<HandleDrag>>,
    fault_axis: RwSignal<Option<TimeAxis>>,
    is_pointer_down: RwSignal<bool>,
    has_dragged: RwSignal<bool>,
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

    /// Records that a pointer holds the handle, until it is released.
    pub fn hold_with_pointer(self) {
        self.is_pointer_down.set(true);
        self.has_dragged.set(true);
    }

    /// Returns whether a pointer is holding a handle.
    pub fn is_pointer_down(self) -> bool {
        self.is_pointer_down.get()
    }

    /// Returns whether the user has ever dragged a handle.
    pub fn has_dragged(self) -> bool {
        self.has_dragged.get()
    }

    pub fn release(self) {
        self.handle.set(None);
        if self.is_pointer_down.get_untracked() {
            self.is_pointer_down.set(false);
        }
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
