//! The picture on a canvas.

use leptos::prelude::*;
use locksim_view::diagram;
use locksim_view::diagram::{Picture, Place, Shape, Theme};
use plotters_canvas::CanvasBackend;
use wasm_bindgen::JsCast as _;

use super::browser;
use super::page::Page;

/// The width of the picture on paper, in pixels: that of A4 without its margins.
const PAPER: f64 = 718.0;

/// The picture as sharp as the screen can show it, in the colours of the page.
#[component]
pub fn Canvas(
    page: Page,
    /// How many times as large as it is drawn the picture is shown.
    zoom: Signal<f64>,
) -> impl IntoView {
    let canvas = NodeRef::<leptos::html::Canvas>::new();
    let theme = theme();
    // On paper, the whole run is shown, with nothing to pull and in light colours.
    let is_printed = RwSignal::new(false);
    Effect::new(move || {
        for (event, is_print) in [("beforeprint", true), ("afterprint", false)] {
            let heard = window_event_listener_untyped(event, move |_| is_printed.set(is_print));
            on_cleanup(move || heard.remove());
        }
    });
    Effect::new(move || {
        let Some(canvas) = canvas.get() else {
            return;
        };
        let paint = |picture: &Picture, theme| {
            paint(
                &canvas,
                (picture.width, picture.height),
                &picture.shapes,
                theme,
                window().device_pixel_ratio() * zoom.get(),
            );
        };
        match is_printed.get() {
            true if page.question().is_some() => paint(&page.sight.get().picture, Theme::Light),
            true => {
                let width = if page.place == Place::Beside { page.width.get() } else { PAPER };
                paint(&page.scene.get().still(width), Theme::Light);
            }
            false => paint(&page.sight.get().picture, theme.get()),
        }
    });
    view! { <canvas node_ref=canvas role="img" aria-label=move || page.spoken()></canvas> }
}

/// Whether the page is light or dark, now and whenever that changes.
pub fn theme() -> Signal<Theme> {
    let is_dark = RwSignal::new(browser::is_dark());
    let look = move || {
        let is_now = browser::is_dark();
        if is_dark.get_untracked() != is_now {
            is_dark.set(is_now);
        }
    };
    Effect::new(move || {
        // The address may ask for other colours, and so may the page around a figure.
        let told = window_event_listener_untyped("lock-simulator:theme", move |_| look());
        on_cleanup(move || told.remove());
        if let Some(media) = browser::dark_scheme() {
            browser::listen(&media, "change", move |_| look());
        }
    });
    Signal::derive(move || if is_dark.get() { Theme::Dark } else { Theme::Light })
}

/// Paints shapes on a canvas of a size in CSS pixels, with `ratio` real pixels for each of them.
pub fn paint(
    canvas: &web_sys::HtmlCanvasElement,
    (width, height): (f64, f64),
    shapes: &[Shape],
    theme: Theme,
    ratio: f64,
) {
    let pixels = |length: f64| (length * ratio).round().max(1.0) as u32;
    // A new size clears the canvas, and the same size does too.
    canvas.set_width(pixels(width));
    canvas.set_height(pixels(height));
    let context = canvas.get_context("2d").ok().flatten();
    let Some(context) =
        context.and_then(|it| it.dyn_into::<web_sys::CanvasRenderingContext2d>().ok())
    else {
        return;
    };
    // Shapes are painted larger than they are, see `UNIT`.
    let scale = ratio / diagram::UNIT;
    let _ = context.scale(scale, scale);
    if let Some(mut backend) = CanvasBackend::with_canvas_object(canvas.clone()) {
        // A canvas that cannot be painted on is left empty: the words beside it say the same.
        let _ = diagram::paint(shapes, &|ink| ink.colour(theme), &mut backend);
    }
}
