//! Keeps the scene of the preview for the components, so that it is not computed twice.

use std::cell::Cell;

use locksim_view::diagram::{Placement, Scene, SceneSpec};

thread_local! {
    static PREVIEWED: Cell<Option<(SceneSpec, Placement, Scene)>> = const { Cell::new(None) };
}

/// Stores `scene`, which was computed for `spec` and `placement`.
pub fn store(spec: SceneSpec, placement: Placement, scene: Scene) {
    PREVIEWED.set(Some((spec, placement, scene)));
}

/// Removes the stored scene, and returns it if it was computed for `spec` and `placement`.
pub fn take(spec: SceneSpec, placement: Placement) -> Option<Scene> {
    let (stored_spec, stored_placement, scene) = PREVIEWED.take()?;
    if stored_spec == spec && stored_placement == placement { Some(scene) } else { None }
}
