//! Saves the story as a GIF.

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::task::spawn_local;
use locksim_view::diagram::export::{Gif, file_name};
use locksim_view::diagram::{Scene, frames};
use web_sys::Blob;

use super::download::{FAILED, blob, download, pixels};
use super::page::Page;

/// The button, and its progress.
#[component]
pub fn Animation(page: Page) -> impl IntoView {
    let (says, is_busy) = (RwSignal::new(String::new()), StoredValue::new(false));
    let save = move || {
        if is_busy.get_value() {
            return;
        }
        is_busy.set_value(true);
        says.set("Drawing the story …".into());
        let (scene, name) =
            (page.scene.get_untracked(), file_name(&page.query.get_untracked(), "gif"));
        spawn_local(async move {
            says.set(encode(&scene).await.map_or_else(Into::into, |file| download(&name, &file)));
            is_busy.set_value(false);
        });
    };
    view! {
        <button class="btn" data-id="gif" on:click=move |_| save()>"Story (GIF)"</button>
        " " <span class="small" role="status">{says}</span>
    }
}

async fn encode(scene: &Scene) -> Result<Blob, &'static str> {
    let frames = frames(scene);
    let (first, _) = frames.first().ok_or(FAILED)?;
    let mut gif = Gif::new(first.width as u16, first.height as u16).map_err(|_| FAILED)?;
    for (frame, milliseconds) in &frames {
        // The page handles clicks and keys between two frames.
        TimeoutFuture::new(0).await;
        gif.add(&pixels(frame, 1.0)?.1, *milliseconds).map_err(|_| FAILED)?;
    }
    blob(&gif.finish().map_err(|_| FAILED)?, "image/gif")
}
