//! Paints shapes on a canvas, and tracks the color theme.

use leptos::prelude::*;
use locksim_view::diagram::{self, Shape, Theme};
use plotters_canvas::CanvasBackend;
use wasm_bindgen::JsCast as _;

use super::{dark_scheme_query, is_dark, listen};

/// Returns a signal with the page's current theme, light or dark.
pub fn use_theme() -> Signal<Theme> {
    let dark = RwSignal::new(is_dark());
    let update = move || {
        let current = is_dark();
        if dark.get_untracked() != current {
            dark.set(current);
        }
    };
    Effect::new(move || {
        // The theme can be changed by a URL parameter, or by the page that embeds the figure.
        let listener = window_event_listener_untyped("lock-simulator:theme", move |_| update());
        on_cleanup(move || listener.remove());
        if let Some(media) = dark_scheme_query() {
            listen(&media, "change", move |_| update());
        }
    });
    Signal::derive(move || if dark.get() { Theme::Dark } else { Theme::Light })
}

/// Paints shapes on a canvas. The size is in CSS pixels, and `ratio` is device pixels per CSS
/// pixel.
pub fn paint(
    canvas: &web_sys::HtmlCanvasElement,
    (width, height): (f64, f64),
    shapes: &[Shape],
    theme: Theme,
    ratio: f64,
) {
    let pixels = |css: f64| (css * ratio).round().max(1.0) as u32;
    // Setting the size clears the canvas, even if the size is unchanged.
    canvas.set_width(pixels(width));
    canvas.set_height(pixels(height));
    let context = canvas.get_context("2d").ok().flatten();
    let Some(context) =
        context.and_then(|it| it.dyn_into::<web_sys::CanvasRenderingContext2d>().ok())
    else {
        return;
    };
    // Shape coordinates are scaled up by `SUBPIXEL_SCALE`.
    let scale = ratio / diagram::SUBPIXEL_SCALE;
    let _ = context.scale(scale, scale);
    if let Some(mut backend) = CanvasBackend::with_canvas_object(canvas.clone()) {
        // If painting fails, the canvas stays empty, and the caption still describes the run.
        let _ = diagram::paint(shapes, &|role| role.color(theme), &mut backend);
    }
}
