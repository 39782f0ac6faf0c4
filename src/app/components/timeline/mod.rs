//! The timeline diagram and its interactive parts.

mod canvas;
mod handles;
mod markers;
mod scrubber;

use canvas::Canvas;
use handles::Handle;
use leptos::either::Either;
use leptos::prelude::*;
use locksim_view::diagram::{HandleKind, KeyframeKind, Lane};
use markers::MarkerButtons;
pub use markers::MarkerStep;
use scrubber::Scrubber;

use crate::app::browser;
use crate::app::context::{use_mode, use_run, use_timeline};

/// The widths at which the main page's timeline is prerendered, in pixels, each with its CSS class.
#[cfg(feature = "ssr")]
const PAGE_WIDTHS: &[(f64, &str)] = &[(358.0, "phone"), (712.0, "tablet"), (1_080.0, "wide")];

/// The widths at which an embedded figure is prerendered.
#[cfg(feature = "ssr")]
const EMBEDDED_WIDTHS: &[(f64, &str)] = &[(336.0, "phone"), (676.0, "wide")];

/// The width at which an inline figure is prerendered.
#[cfg(feature = "ssr")]
const INLINE_WIDTHS: &[(f64, &str)] = &[(480.0, "sidebar")];

/// The timeline of the run, with its drag handles.
#[component]
pub fn Timeline() -> impl IntoView {
    let run = use_run();
    let timeline = use_timeline();
    let mode = use_mode();

    let container = NodeRef::new();
    let scale = RwSignal::new(1.0);
    browser::track_size(container, move |container| {
        if let Some(width) = browser::layout_width(container) {
            timeline.set_width(width);
            scale.set(browser::diagram_scale(container));
        }
    });
    let zoom = Memo::new(move |_| scale.get());

    let can_scrub = Memo::new(move |_| {
        let mode = mode.get();
        mode.is_in_playback() && !mode.is_asking() && !mode.is_paused() && !mode.is_presenting()
    });
    let class = move || match &timeline.frame().playhead {
        Some(playhead) if playhead.impact_progress > 0.0 && playhead.impact_progress < 1.0 => {
            match run.scene().story().keyframes[playhead.keyframe].kind {
                KeyframeKind::Loss => "diagram animate-shake",
                _ => "diagram animate-nudge",
            }
        }
        _ => "diagram",
    };
    let aria_busy = move || {
        let is_busy = run.is_pending() && !timeline.is_live();
        if is_busy { Some("true") } else { None }
    };
    view! {
        <div class=class aria-busy=aria_busy node_ref=container>
            {if cfg!(not(feature = "ssr")) {
                // The handles come later, and so take precedence over a marker.
                Either::Left(view! { <Canvas zoom /><MarkerButtons zoom /> })
            } else {
                Either::Right(prerendered())
            }}
            {HandleKind::ALL.map(|kind| view! { <Handle kind /> })}
            {move || can_scrub.get().then(Scrubber)}
        </div>
    }
}

/// Returns the CSS for a length of the diagram's layout, for an element that lies over the diagram.
pub fn scaled(pixels: f64) -> String {
    // Formatting a float would add to the download.
    format!("calc({}em / 16)", pixels as i32)
}

/// Returns the CSS that puts a handle's grip on a lane, at `x`. The style sheet adds the hit area.
pub fn grip_style(x: f64, lane: Lane) -> String {
    format!("--x: {}; --y: {}; --grip: {}", scaled(x), scaled(lane.middle()), scaled(lane.height))
}

/// Renders the timeline as SVG at several widths. CSS displays the version that fits the screen.
#[cfg(feature = "ssr")]
fn prerendered() -> impl IntoView {
    use locksim_view::diagram::{Placement, SceneOptions, svg};

    use crate::app::context;

    let url = context::use_url();
    let run = use_run();
    let quiz = context::use_quiz();
    let scene = run.scene_untracked();
    let question = quiz.open_question();
    let label = canvas::text_alternative(run, quiz);
    let markers = use_timeline().markers();

    let render = |&(width, class): &(f64, &'static str)| {
        let axis = scene.axis(width);
        let handles = url.handles();
        let diagram = match &question {
            Some(question) => scene.quiz_diagram(question, width, &axis),
            None => scene.diagram(SceneOptions {
                handles: &handles,
                markers,
                ..SceneOptions::new(width, &axis)
            }),
        };

        // A fixed height prevents a layout shift when the canvas replaces the SVG.
        let height = if url.place() == Placement::Sidebar {
            None
        } else {
            Some(format!("--height: {}", diagram.height))
        };
        let diagram = svg(&diagram, &label);
        view! { <div class=format!("prerendered {class}") style=height translate="no" inner_html=diagram></div> }
    };

    let widths = match url.place() {
        Placement::Page | Placement::Lesson => PAGE_WIDTHS,
        Placement::Embedded => EMBEDDED_WIDTHS,
        Placement::Sidebar => INLINE_WIDTHS,
    };
    widths.iter().map(render).collect_view()
}

/// Renders nothing, because the browser uses a canvas.
#[cfg(not(feature = "ssr"))]
fn prerendered() -> Option<String> {
    None
}
