//! Keeps the timeline under the pointer while the text above it changes.

use leptos::prelude::*;

use crate::app::context::{use_drag, use_player};

/// Content above the timeline. It keeps its height while the user holds a handle, acts or pauses A, so
/// that a longer text moves nothing away from the pointer.
#[component]
pub fn SteadyHeight(children: Children) -> impl IntoView {
    let drag = use_drag();
    let element = NodeRef::<leptos::html::Div>::new();
    let player = use_player();

    let is_held = Memo::new(move |_| {
        let player = player.get();
        let follows_pause = player.horizon().is_some() && !player.is_played();
        drag.is_pointer_down() || player.is_acting() || follows_pause
    });
    let style = move || {
        if !is_held.get() {
            return None;
        }
        let element = element.get_untracked()?;
        // Sixty-fourths are the browser's own unit, and formatting a float would add to the download.
        let height = (element.get_bounding_client_rect().height() * 64.0) as i32;
        Some(format!("height: calc({height}px / 64); overflow: clip; overflow-clip-margin: 8px"))
    };
    view! { <div class="steady" node_ref=element style=style>{children()}</div> }
}
