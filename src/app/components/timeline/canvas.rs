//! The canvas that displays the timeline.

use leptos::prelude::*;
use locksim_view::diagram::{Diagram, Placement};

use crate::app::browser;
use crate::app::browser::canvas::{paint, use_is_printing, use_theme};
use crate::app::context::{use_mode, use_quiz, use_run, use_timeline, use_url};
use crate::app::effect::effect;
use crate::app::state::quiz::QuizState;
use crate::app::state::run::RunState;

/// The width of the timeline when printed, in pixels. This is the width of an A4 page minus its
/// margins.
const PRINT_WIDTH: f64 = 718.0;

/// The windows in which style sheets put the cards in the place of the diagram.
const CARDS_COVER_DIAGRAM: &str = "(width < 1000px)";

/// The canvas that displays the timeline's current frame.
#[component]
pub fn Canvas(
    /// The scale factor from layout pixels to CSS pixels.
    zoom: Memo<f64>,
) -> impl IntoView {
    let url = use_url();
    let run = use_run();
    let quiz = use_quiz();
    let timeline = use_timeline();
    let mode = use_mode();
    let canvas = NodeRef::<leptos::html::Canvas>::new();
    let theme = use_theme();
    // A printed page shows the whole run, without drag handles.
    let is_printing = use_is_printing();
    let is_narrow = browser::matches_media(CARDS_COVER_DIAGRAM);
    effect(move || timeline.set_covered(is_narrow.get() && !is_printing.get()));

    effect(move || {
        let Some(canvas) = canvas.get() else {
            return;
        };
        let paint_scaled = |diagram: &Diagram, scale: f64| {
            paint(
                &canvas,
                (diagram.width, diagram.height),
                &diagram.shapes,
                theme.get(),
                window().device_pixel_ratio() * zoom.get() * scale,
            );
        };
        if !is_printing.get() || mode.get().is_asking() || mode.get().is_live() {
            let frame = timeline.frame();
            return paint_scaled(&frame.diagram, frame.scale);
        }

        let width = if url.place() == Placement::Sidebar { timeline.width() } else { PRINT_WIDTH };
        let scene = run.scene();
        if timeline.frame().diagram.markers.is_empty() {
            paint_scaled(&scene.static_diagram(width), 1.0);
        } else {
            paint_scaled(&scene.marked_diagram(&[], width), 1.0);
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
