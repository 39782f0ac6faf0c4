//! The canvases of an answer.

use leptos::html::{Canvas, Figure};
use leptos::prelude::*;
use locksim_analysis::Run;
use locksim_check::diagram::{PLOT_HEIGHT, draw_plot, draw_timelines};
use locksim_check::query::{CheckQuery, RequirementKey};
use locksim_check::text::LinkedText;
use locksim_check::text::form::plot_labels;
use locksim_params::Query;
use locksim_view::Resource;
use locksim_view::diagram::Shape;

use super::PENDING_TEXT;
use super::requests::PlotRequest;
use crate::app::browser;
use crate::app::browser::canvas::{paint, use_theme};
use crate::app::tasks::worker::WorkerResource;

/// What a canvas shows.
struct CanvasContent {
    /// In pixels.
    height: f64,
    shapes: Vec<Shape>,
}

/// A canvas that is drawn for the width that it has.
#[component]
fn ResponsiveCanvas(
    label: String,
    draw: impl Fn(f64) -> Option<CanvasContent> + 'static,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    let (figure, canvas) = (NodeRef::<Figure>::new(), NodeRef::<Canvas>::new());
    let (width, theme) = (RwSignal::new(0), use_theme());
    let width_now = Memo::new(move |_| f64::from(width.get()));
    Effect::new(move || {
        if let Some(figure) = figure.get() {
            let measured = figure.clone();
            width.set(figure.client_width());
            browser::on_resize(&figure, move || width.set(measured.client_width()));
        }
    });
    Effect::new(move || {
        let width = width_now.get();
        if let Some((canvas, drawn)) =
            canvas.get().filter(|_| width > 0.0).and_then(|it| Some((it, draw(width)?)))
        {
            paint(
                &canvas,
                (width, drawn.height),
                &drawn.shapes,
                theme.get(),
                window().device_pixel_ratio(),
            );
        }
    });
    view! { <figure node_ref=figure>{children.map(|it| it())}<canvas node_ref=canvas role="img" aria-label=label></canvas></figure> }
}

/// The same events with the present and the proposed settings, on one time scale.
#[component]
pub fn Figures(shown: Vec<LinkedText>, caption: String, guards: Resource) -> impl IntoView {
    let run =
        |it: &LinkedText| Run::of(Query::parse(it.query.as_deref().unwrap_or_default()).0.run());
    let runs = StoredValue::new(shown.iter().map(run).collect::<Vec<Run>>());
    let figure = |(place, LinkedText { text, query }): (usize, LinkedText)| {
        let draw = move |width| {
            let picture =
                draw_timelines(&runs.read_value(), guards, width).into_iter().nth(place)?;
            Some(CanvasContent { height: picture.height, shapes: picture.shapes })
        };
        view! {
            <ResponsiveCanvas label=format!("Timeline: {text}. {caption}") draw>
                <figcaption><a href=query.map(|it| format!("./?{it}"))>{text}</a></figcaption>
            </ResponsiveCanvas>
        }
    };
    view! {
        <div class="figures" class:stacked=runs.read_value().iter().any(|it| it.workload().is_scheduled())>{shown.into_iter().enumerate().map(figure).collect_view()}</div>
        <p class="small">{caption.clone()}</p>
    }
}

/// What other leases would achieve. It is worked out when it is opened.
#[component]
pub fn Plots(query: CheckQuery) -> impl IntoView {
    let is_open = RwSignal::new(false);
    let replies =
        WorkerResource::new(Memo::new(move |_| is_open.get().then_some(PlotRequest(query))));
    let figure = move |of: RequirementKey| {
        let draw = move |width| {
            Some(CanvasContent {
                height: PLOT_HEIGHT,
                shapes: draw_plot(&replies.latest()?.reply, of, &query, width),
            })
        };
        view! { <ResponsiveCanvas label=format!("{}: it grows with the lease.", plot_labels(of).title) draw /> }
    };
    view! {
        <details on:toggle:target=move |event| is_open.set(event.target().open())>
            <summary>"Other leases, as a plot"</summary>
            <Show when=move || replies.latest().is_some() fallback=move || view! { <p>{move || replies.status(PENDING_TEXT)}</p> }>
                <div class="figures">{[RequirementKey::Pause, RequirementKey::FailoverTime].map(figure)}</div>
                <p class="small">"The dot is the lease that we propose or keep. A deadline grows with the lease."</p>
            </Show>
        </details>
    }
}
