//! Paints shapes on a canvas, and tracks the color theme.

use leptos::prelude::*;
use locksim_view::diagram::{self, ColorRole, Rgb, Shape, Theme};
use plotters_canvas::CanvasBackend;
use wasm_bindgen::JsCast as _;

use super::{dark_scheme_query, is_dark, listen};
use crate::app::effect::effect;

/// Returns a signal that is true while the page is being printed.
pub fn use_is_printing() -> Signal<bool> {
    let is_printing = RwSignal::new(false);
    effect(move || {
        listen(&window(), "beforeprint", move |_| is_printing.set(true));
        listen(&window(), "afterprint", move |_| is_printing.set(false));
    });
    is_printing.into()
}

/// Returns a signal with the page's current theme. A printed page is always light.
pub fn use_theme() -> Signal<Theme> {
    let is_printing = use_is_printing();
    let dark = RwSignal::new(is_dark());
    // This also notifies if only the background of the host page has changed.
    let update = move || dark.set(is_dark());
    effect(move || {
        // The theme can be changed by a URL parameter, or by the page that embeds the figure.
        let listener = window_event_listener_untyped("lock-simulator:theme", move |_| update());
        on_cleanup(move || listener.remove());
        if let Some(media) = dark_scheme_query() {
            listen(&media, "change", move |_| update());
        }
    });
    Signal::derive(
        move || if dark.get() && !is_printing.get() { Theme::Dark } else { Theme::Light },
    )
}

/// Paints the theme's background and the shapes on a canvas. The size is in CSS pixels, and `ratio`
/// is device pixels per CSS pixel.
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
    let Ok(Some(context)) = canvas.get_context("2d") else { return };
    let Ok(context) = context.dyn_into::<web_sys::CanvasRenderingContext2d>() else { return };

    let background = host_background(theme);
    let color = |role: ColorRole| {
        background.map_or_else(|| role.color(theme), |host| role.color_on(host, theme))
    };
    // A browser or an extension can darken the page without telling us, but leaves the canvas alone.
    context.set_fill_style_str(&color(ColorRole::Background).to_hex());
    context.fill_rect(0.0, 0.0, canvas.width().into(), canvas.height().into());

    // Shape coordinates are scaled up by `SUBPIXEL_SCALE`.
    let scale = ratio / diagram::SUBPIXEL_SCALE;
    let _ = context.scale(scale, scale);
    if let Some(mut backend) = CanvasBackend::with_canvas_object(canvas.clone()) {
        // If painting fails, the canvas stays empty, and the caption still describes the run.
        let _ = diagram::paint(shapes, &color, &mut backend);
    }
}

/// Returns the color that `assets/v1/figure.js` has taken from the host page, if there is one and
/// the page is in `theme`.
fn host_background(theme: Theme) -> Option<Rgb> {
    let color = document().document_element()?.get_attribute("data-background")?;
    // A dark page prints in the light theme, and without its background.
    let page_theme = if is_dark() { Theme::Dark } else { Theme::Light };
    if theme != page_theme {
        return None;
    }
    color.parse().ok().map(Rgb::from_hex)
}
