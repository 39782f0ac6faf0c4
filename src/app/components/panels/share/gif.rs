//! Exports the playback as an animated GIF.

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::task::spawn_local;
use locksim_view::diagram::{Scene, animation_frames};
use locksim_view::export::{Gif, file_name};
use web_sys::Blob;

use super::TransferStatus;
use crate::app::browser::download::{EXPORT_FAILED_TEXT, blob, download, rasterize};
use crate::app::context::{use_run, use_url};

/// The export button, which reports its progress in `status`.
#[component]
pub fn GifExport(status: TransferStatus) -> impl IntoView {
    let url = use_url();
    let run = use_run();
    let is_busy = StoredValue::new(false);
    let save = move || {
        if is_busy.get_value() {
            return;
        }
        is_busy.set_value(true);
        let report = status.setter();
        report("Rendering the animation …".into());

        let scene = run.scene_untracked();
        let name = file_name(&url.query_untracked(), "gif");
        spawn_local(async move {
            report(encode(&scene).await.map_or_else(Into::into, |file| download(&name, &file)));
            is_busy.set_value(false);
        });
    };
    view! {
        <button class="btn" data-id="gif" aria-label="Animation (GIF)" title="Animation (GIF)" on:click=move |_| save()>"GIF"</button>
    }
}

async fn encode(scene: &Scene) -> Result<Blob, &'static str> {
    let frames = animation_frames(scene);
    let (first, _) = frames.first().ok_or(EXPORT_FAILED_TEXT)?;
    let mut gif =
        Gif::new(first.width as u16, first.height as u16).map_err(|_| EXPORT_FAILED_TEXT)?;
    for (frame, milliseconds) in &frames {
        // Yield, so that the page can handle input between frames.
        TimeoutFuture::new(0).await;
        gif.add_frame(&rasterize(frame, 1.0)?.1, *milliseconds).map_err(|_| EXPORT_FAILED_TEXT)?;
    }
    blob(&gif.finish().map_err(|_| EXPORT_FAILED_TEXT)?, "image/gif")
}
