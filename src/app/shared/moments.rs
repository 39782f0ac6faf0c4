//! The strip of turning points below the picture.

use leptos::prelude::*;

use super::page::Page;

/// One button for each turning point. The style sheet fills them as far as the story has been told.
#[component]
pub fn Moments(page: Page) -> impl IntoView {
    let told = move || {
        // They would tell the answer to a question.
        if page.question().is_some() {
            return "visibility: hidden".into();
        }
        let after = page.player.now.get().after;
        let told = after.map_or(0.0, |after| page.scene.get().story().told(after));
        format!("--told: {}", (told * 100.0) as i32)
    };
    let beats = move || {
        let scene = page.scene.get();
        let beat = |(index, caption): (usize, &String)| {
            let go = move |_| page.player.go(page.scene.get_untracked().story().after(index));
            let label = format!("{}. {caption}", index + 1);
            view! {
                <button data-id=format!("moment-{index}") title=caption.clone() aria-label=label style=format!("--from: {}", index * 100) on:click=go>
                    <i></i>
                </button>
            }
        };
        scene.story().beats.iter().map(|beat| &beat.caption).enumerate().map(beat).collect_view()
    };
    view! { <div class="pips" role="group" aria-label="Moments of the story" style=told>{beats}</div> }
}
