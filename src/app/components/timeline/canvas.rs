//! The canvas that displays the timeline.

use leptos::prelude::*;
use locksim_view::diagram::{Diagram, Placement, Theme};

use crate::app::browser;
use crate::app::browser::canvas::{paint, use_theme};
use crate::app::context::{use_mode, use_quiz, use_run, use_timeline, use_url};
use crate::app::state::quiz::QuizState;
use crate::app::state::run::RunState;

/// The width of the timeline when printed, in pixels. This is the width of an A4 page minus its
/// margins.
const PRINT_WIDTH: f64 = 718.0;

/// The canvas that displays the timeline's current frame.
#[component]
pub fn Canvas(
    /// The scale factor from layout pixels to CSS pixels.
    zoom: Memo<f64>,
) -> impl IntoView {
    let (url, run) = (use_url(), use_run());
    let (quiz, timeline, mode) = (use_quiz(), use_timeline(), use_mode());
    let canvas = NodeRef::<leptos::html::Canvas>::new();
    let theme = use_theme();
    // A printed page shows the whole run in the light theme, without drag handles.
    let is_printing = RwSignal::new(false);
    Effect::new(move || {
        for (event, is_print) in [("beforeprint", true), ("afterprint", false)] {
            let listener = window_event_listener_untyped(event, move |_| is_printing.set(is_print));
            on_cleanup(move || listener.remove());
        }
    });
    Effect::new(move || {
        let Some(canvas) = canvas.get() else {
            return;
        };
        let paint = |diagram: &Diagram, theme| {
            paint(
                &canvas,
                (diagram.width, diagram.height),
                &diagram.shapes,
                theme,
                window().device_pixel_ratio() * zoom.get(),
            );
        };
        match is_printing.get() {
            true if mode.get().is_asking() || mode.get().is_live() => {
                paint(&timeline.frame().diagram, Theme::Light)
            }
            true => {
                let width =
                    if url.place() == Placement::Sidebar { timeline.width() } else { PRINT_WIDTH };
                let scene = run.scene();
                let diagram = match timeline.frame().diagram.markers.is_empty() {
                    true => scene.static_diagram(width),
                    false => scene.marked_diagram(&[], width),
                };
                paint(&diagram, Theme::Light);
            }
            false => paint(&timeline.frame().diagram, theme.get()),
        }
    });
    // The description narrates the whole run, which should not delay the first page's controls.
    let is_described = browser::after_next_paint(url.place() == Placement::Page);
    let label = move || {
        if is_described.get() && !mode.get().is_live() {
            text_alternative(run, quiz)
        } else {
            "Timeline".into()
        }
    };
    view! { <canvas node_ref=canvas role="img" aria-label=label></canvas> }
}

/// Describes the timeline for screen readers.
pub fn text_alternative(run: RunState, quiz: QuizState) -> String {
    if let Some(status) = run.status() {
        return status.into();
    }
    match quiz.open_question() {
        Some(question) => {
            format!("Timeline, paused at a quiz question. {}", question.playhead.caption)
        }
        None => run.scene().alt_text(),
    }
}
