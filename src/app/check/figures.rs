//! The timelines and plots in the checker's report.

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
use crate::app::effect::effect;
use crate::app::tasks::worker::WorkerResource;

/// The shapes to paint on a canvas.
struct CanvasContent {
    /// The canvas height in pixels.
    height: f64,
    shapes: Vec<Shape>,
}

/// A canvas that is redrawn to fit its width.
#[component]
fn ResponsiveCanvas(
    label: String,
    draw: impl Fn(f64) -> Option<CanvasContent> + 'static,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    let figure = NodeRef::<Figure>::new();
    let canvas = NodeRef::<Canvas>::new();
    let width = RwSignal::new(0);
    let theme = use_theme();
    let width_now = Memo::new(move |_| f64::from(width.get()));

    effect(move || {
        if let Some(figure) = figure.get() {
            let measured = figure.clone();
            width.set(figure.client_width());
            browser::on_resize(&figure, move || width.set(measured.client_width()));
        }
    });
    effect(move || {
        let width = width_now.get();
        if let Some(canvas) = canvas.get()
            && width > 0.0
            && let Some(drawn) = draw(width)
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

    view! { <figure node_ref=figure>{children.map(|children| children())}<canvas node_ref=canvas role="img" aria-label=label></canvas></figure> }
}

/// The timelines that show the same faults with the current and the proposed settings. They use the
/// same time scale.
#[component]
pub fn Figures(figures: Vec<LinkedText>, caption: String, resource: Resource) -> impl IntoView {
    let run = |figure: &LinkedText| {
        Run::of(Query::parse(figure.query.as_deref().unwrap_or_default()).0.run())
    };
    let runs = StoredValue::new(figures.iter().map(run).collect::<Vec<Run>>());
    let figure = |(index, LinkedText { text, query }): (usize, LinkedText)| {
        let draw = move |width| {
            let diagram =
                draw_timelines(&runs.read_value(), resource, width).into_iter().nth(index)?;
            Some(CanvasContent { height: diagram.height, shapes: diagram.shapes })
        };
        view! {
            <ResponsiveCanvas label=format!("Timeline: {text}. {caption}") draw>
                <figcaption><a href=query.map(|query| format!("./?{query}"))>{text}</a></figcaption>
            </ResponsiveCanvas>
        }
    };
    view! {
        <div class="figures" class:stacked=runs.read_value().iter().any(|run| run.workload().is_scheduled())>{figures.into_iter().enumerate().map(figure).collect_view()}</div>
        <p class="small">{caption.clone()}</p>
    }
}

/// Plots of how pause tolerance and failover time depend on the lease duration. They are computed
/// when the user expands the section.
#[component]
pub fn Plots(query: CheckQuery) -> impl IntoView {
    let is_open = RwSignal::new(false);
    let request = Memo::new(move |_| if is_open.get() { Some(PlotRequest(query)) } else { None });
    let replies = WorkerResource::new(request);
    let figure = move |key: RequirementKey| {
        let draw = move |width| {
            Some(CanvasContent {
                height: PLOT_HEIGHT,
                shapes: draw_plot(&replies.latest()?.reply, key, &query, width),
            })
        };
        view! { <ResponsiveCanvas label=format!("{}, which increases with the lease duration.", plot_labels(key).title) draw /> }
    };
    view! {
        <details class="on-demand" on:toggle:target=move |event| is_open.set(event.target().open())>
            <summary>"Plot other lease durations"</summary>
            <Show when=move || replies.latest().is_some() fallback=move || view! { <p>{move || replies.status(PENDING_TEXT)}</p> }>
                <div class="figures">{[RequirementKey::Pause, RequirementKey::FailoverTime].map(figure)}</div>
                <p class="small">"The dot marks your lease, after any fix. Any renewal deadline is scaled with the lease."</p>
            </Show>
        </details>
    }
}
