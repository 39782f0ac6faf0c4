//! The canvases of an answer.

use leptos::html::{Canvas, Figure};
use leptos::prelude::*;
use locksim_analysis::Run;
use locksim_check::diagram::{PLOT_HEIGHT, figures, plot};
use locksim_check::query::{CheckQuery, Length};
use locksim_check::text::Remark;
use locksim_check::text::form::plot_words;
use locksim_params::Query;
use locksim_view::Resource;
use locksim_view::diagram::Shape;

use super::AT_WORK;
use super::requests::PlotOf;
use crate::app::browser;
use crate::app::browser::canvas::{paint, use_theme};
use crate::app::tasks::worker::WorkerResource;

/// What a canvas shows.
struct Drawn {
    /// In pixels.
    height: f64,
    shapes: Vec<Shape>,
}

/// A canvas that is drawn for the width that it has.
#[component]
fn Drawing(
    label: String,
    draw: impl Fn(f64) -> Option<Drawn> + 'static,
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
pub fn Figures(shown: Vec<Remark>, caption: String, guards: Resource) -> impl IntoView {
    let run = |it: &Remark| Run::of(Query::parse(it.query.as_deref().unwrap_or_default()).0.run());
    let runs = StoredValue::new(shown.iter().map(run).collect::<Vec<Run>>());
    let figure = |(place, Remark { text, query }): (usize, Remark)| {
        let draw = move |width| {
            let picture = figures(&runs.read_value(), guards, width).into_iter().nth(place)?;
            Some(Drawn { height: picture.height, shapes: picture.shapes })
        };
        view! {
            <Drawing label=format!("Timeline: {text}. {caption}") draw>
                <figcaption><a href=query.map(|it| format!("./?{it}"))>{text}</a></figcaption>
            </Drawing>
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
    let replies = WorkerResource::new(Memo::new(move |_| is_open.get().then_some(PlotOf(query))));
    let figure = move |of: Length| {
        let draw = move |width| {
            Some(Drawn {
                height: PLOT_HEIGHT,
                shapes: plot(&replies.latest()?.reply, of, &query, width),
            })
        };
        view! { <Drawing label=format!("{}: it grows with the lease.", plot_words(of).title) draw /> }
    };
    view! {
        <details on:toggle:target=move |event| is_open.set(event.target().open())>
            <summary>"Other leases, as a plot"</summary>
            <Show when=move || replies.latest().is_some() fallback=move || view! { <p>{move || replies.status(AT_WORK)}</p> }>
                <div class="figures">{[Length::Freeze, Length::Wait].map(figure)}</div>
                <p class="small">"The dot is the lease that we propose or keep. A deadline grows with the lease."</p>
            </Show>
        </details>
    }
}
