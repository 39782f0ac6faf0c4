//! Keeps the timeline under the pointer while the text above it changes.

use leptos::prelude::*;

use crate::app::context::{use_drag, use_player};

/// Content above the timeline. It keeps its height while the user holds a handle or pauses A, so
/// that a longer text moves nothing away from the pointer.
#[component]
pub fn SteadyHeight(children: Children) -> impl IntoView {
    let (drag, element) = (use_drag(), NodeRef::<leptos::html::Div>::new());
    let player = use_player();
    let is_held = Memo::new(move |_| drag.is_pointer_down() || player.get().horizon().is_some());
    let style = move || {
        let element = is_held.get().then(|| element.get_untracked()).flatten()?;
        // Sixty-fourths are the browser's own unit, and formatting a float would add to the download.
        let height = (element.get_bounding_client_rect().height() * 64.0) as i32;
        Some(format!("height: calc({height}px / 64); overflow: clip; overflow-clip-margin: 8px"))
    };
    view! { <div class="steady" node_ref=element style=style>{children()}</div> }
}
