//! The progress bar below the timeline, which has one segment per keyframe.

use leptos::prelude::*;

use crate::app::context::{use_mode, use_player, use_run};

/// The progress bar, which has one button per keyframe. CSS fills the buttons up to the playback
/// position.
#[component]
pub fn Keyframes() -> impl IntoView {
    let (run, player, mode) = (use_run(), use_player(), use_mode());
    let style = move || {
        // The keyframes would reveal the answer.
        if mode.get().is_asking() {
            return "visibility: hidden".into();
        }
        let elapsed = player.progress().elapsed;
        let progress =
            elapsed.map_or(0.0, |elapsed| run.scene().story().keyframe_progress(elapsed));
        format!("--progress: {}", (progress * 100.0) as i32)
    };
    let buttons = move || {
        let scene = run.scene();
        let button = |(index, caption): (usize, &String)| {
            let seek = move |_| player.seek(run.scene_untracked().story().keyframe_shown_ms(index));
            let label = format!("{}. {caption}", index + 1);
            view! {
                <button data-id=format!("progress-{index}") title=caption.clone() aria-label=label style=format!("--from: {}", index * 100) on:click=seek>
                    <i></i>
                </button>
            }
        };
        scene.story().keyframes.iter().map(|it| &it.caption).enumerate().map(button).collect_view()
    };
    view! { <div class="progress-bar" role="group" aria-label="Key events" style=style>{buttons}</div> }
}
