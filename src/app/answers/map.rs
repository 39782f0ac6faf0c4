//! How does the run above end with other lengths?

use leptos::ev::{KeyboardEvent, MouseEvent};
use leptos::html::{Canvas, Div};
use leptos::prelude::*;

use super::Question;
use super::asked::LinkedDetails;
use crate::app::background::{Background, Progress, Task};
use crate::app::page::{Change, Page};
use crate::app::stage::measure;
use crate::app::{browser, canvas};
use crate::explore::map::{
    self, Axes, Chart, MapBuilder, axes_name, basis, cell_in_words, missing, step_from_key, summary,
};
use crate::link::{Details as _, Inquiry};
use crate::show::words::class_meaning;
use crate::sim::Params;

/// A run, and the two settings of its map.
type Input = (Params, Axes);

/// The work on the map of a run.
type Mapped = Background<MapBuilder>;

impl Task for MapBuilder {
    type Input = Input;

    fn begin(&(params, axes): &Input) -> MapBuilder {
        MapBuilder::new(params, axes)
    }

    fn reuse_for(&mut self, &(params, axes): &Input) -> bool {
        self.turn_to(params, axes)
    }

    fn advance(&mut self, steps: u64) -> bool {
        self.advance(steps)
    }

    fn progress(&self) -> f64 {
        self.part()
    }
}

/// The question, and the answer for the run above.
#[component]
pub fn Map(page: Page, open: RwSignal<Option<Inquiry>>) -> impl IntoView {
    let is_open = Memo::new(move |_| open.get() == Some(Inquiry::Map));
    view! {
        <Question
            open
            inquiry=Inquiry::Map
            title="How does the run above end with other lengths?"
        >
            <Show
                when=move || Axes::offered(&page.query.get().params).next().is_some()
                fallback=|| view! { <p>"A map needs a lease, or a fault with a length. This run has neither."</p> }
            >
                <Opened page is_open />
            </Show>
        </Question>
    }
}

/// The map, which takes a while.
#[component]
fn Opened(page: Page, is_open: Memo<bool>) -> impl IntoView {
    let asked = LinkedDetails::<Axes>::new(page, is_open);
    let input = Memo::new(move |_| {
        let params = page.query.get().params;
        (params, asked.details.get().or_others(&params))
    });
    let work = Mapped::new(
        Signal::derive(move || is_open.get().then(|| input.get())),
        browser::is_visible("answers"),
    );
    let said = move |say: fn(&map::Map) -> String| {
        let map = |work: &MapBuilder| work.map().filter(|map| map.is_finished()).map(say);
        work.with_present(map).flatten()
    };
    let bounds = move || {
        let bounds = work.with_present(|work| work.bounds().to_vec()).unwrap_or_default();
        bounds.into_iter().map(|said| view! { <p class="small">{said}</p> }).collect_view()
    };
    let choose = move |word: String| {
        if let Ok(axes) = Axes::read(&word) {
            asked.ask(axes);
        }
    };
    let options = move || {
        let (params, present) = input.get();
        let option = move |axes: Axes| {
            view! { <option value=axes.print() selected=axes == present>{axes_name(axes, &params)}</option> }
        };
        Axes::offered(&params).map(option).collect_view()
    };
    view! {
        <div class="ans">
            <div>
                {asked.complaint()}
                <p>"The map varies two lengths of the run above. Its faults always begin at the same point, and another moment can be worse."</p>
                {move || missing(&input.get().0).map(|why| view! { <p>{why}</p> })}
                <p class="row">
                    <label>
                        "Map of "
                        <select class="word" on:change:target=move |event| choose(event.target().value())>{options}</select>
                    </label>
                    <Progress work label="Columns of the map" />
                </p>
                <details class="fine">
                    <summary>"The small print"</summary>
                    {bounds}
                    <p class="small">{move || said(summary)} " " {move || said(basis)}</p>
                </details>
            </div>
            <Plot page work input />
        </div>
    }
}

/// What can be done with the map.
const HINT: &str = "Press the map to see that run above, or move over it with the arrow keys.";

/// The picture, with the mark of the run above and a cursor.
#[component]
fn Plot(page: Page, work: Mapped, input: Memo<Input>) -> impl IntoView {
    let (place, width) = (NodeRef::<Div>::new(), RwSignal::new(0.0));
    measure(place, width);
    let theme = canvas::theme();
    let chart = RwSignal::new_local(None::<Chart>);
    let cell = RwSignal::new(None::<(usize, usize)>);
    let (base, over) = (NodeRef::<Canvas>::new(), NodeRef::<Canvas>::new());
    Effect::new(move |_| {
        let width = width.get();
        if width > 0.0 {
            chart.set(work.with(|work| work.map().map(|map| Chart::new(map, width))).flatten());
        }
    });
    let draw = move |on: NodeRef<Canvas>, is_mark: bool| {
        let (theme, (params, _)) = (theme.get(), input.get());
        chart.with(|chart| {
            if let (Some(canvas), Some(chart)) = (on.get(), chart) {
                let shapes = if is_mark { &chart.mark(&params) } else { &chart.shapes };
                canvas::paint(&canvas, chart.size, shapes, theme);
            }
        });
    };
    Effect::new(move |_| draw(base, false));
    Effect::new(move |_| draw(over, true));
    // What is to be said of the map, unless it is that of another run: then nothing can be chosen.
    let words = move || {
        let cell = cell.get()?;
        on_map(work, |map| cell_in_words(map, cell)).filter(|said| !said.is_empty())
    };
    let under = move |event: &MouseEvent| {
        let at = (f64::from(event.offset_x()), f64::from(event.offset_y()));
        chart.with_untracked(|chart| chart.as_ref().and_then(|chart| chart.cell_at(at)))
    };
    let choose = move |chosen: Option<(usize, usize)>| {
        cell.set(chosen);
        let params = chosen.and_then(|cell| untrack(|| on_map(work, |map| map.params_of(cell))));
        if let Some(params) = params {
            page.change(Change::Adjustment("map"), |now| *now = params);
        }
    };
    let press = move |event: KeyboardEvent| {
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        let (params, _) = input.get_untracked();
        let nearest = || untrack(|| on_map(work, |map| map.nearest(&params)));
        let now = cell.get_untracked().or_else(nearest);
        let key = event.key();
        if let "Enter" | " " = key.as_str() {
            choose(now);
        } else if let Some(by) = step_from_key(&key, event.shift_key()) {
            cell.set(now.and_then(|cell| untrack(|| on_map(work, |map| map.moved(cell, by)))));
        } else {
            return;
        }
        event.prevent_default();
        event.stop_propagation();
    };
    let corner = move || {
        let cell = cell.get().filter(|_| !work.is_stale.get())?;
        let (x, y) = chart.with(|chart| chart.as_ref().map(|chart| chart.place_of(cell)))?;
        Some(format!("left: {x:.0}px; top: {y:.0}px"))
    };
    let legend = move || {
        let entries = |map: &map::Map| {
            let entry = |class| {
                let says = class_meaning(class);
                view! { <li><i class=class.word()></i>{says}</li> }
            };
            map.classes().map(entry).collect_view()
        };
        work.with(|work| work.map().map(entries))
    };
    view! {
        <div>
            <div
                node_ref=place
                class="map"
                class:behind=move || work.is_stale.get()
                role="application"
                aria-roledescription="map"
                aria-label=move || axes_name(input.get().1, &input.get().0)
                aria-describedby="map-says"
                tabindex="0"
                on:keydown=press
                on:pointermove=move |event| cell.set(under(&event))
                on:pointerleave=move |_| cell.set(None)
                on:click=move |event| choose(under(&event))
            >
                <canvas node_ref=base></canvas>
                <canvas node_ref=over></canvas>
                <i class="cursor" hidden=move || corner().is_none() style=corner></i>
            </div>
            <ul class="key">{legend}</ul>
            <p id="map-says" class="small" role="status">{move || words().unwrap_or_else(|| HINT.into())}</p>
        </div>
    }
}

/// What is to be said of the map, unless it is that of another run.
fn on_map<T>(work: Mapped, say: impl FnOnce(&map::Map) -> T) -> Option<T> {
    work.with_present(|work| work.map().map(say)).flatten()
}
