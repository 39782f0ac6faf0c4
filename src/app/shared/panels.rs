//! The row of buttons below the verdict, and the panel that each of them opens.

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;

use super::page::{Page, Panel};
use super::{browser, compare, options};
use crate::app::lazy::{Chunk, Lazy};
use crate::app::simulator::present;
use crate::link::{Params, schema};
use crate::picture::Place;
use crate::sim::Time;
use crate::text::seconds;

/// The steps as they are in the page before the program runs.
#[derive(Clone, Default)]
pub struct FirstSteps {
    /// The list as HTML.
    pub html: String,
    /// Whether they are open.
    pub are_open: bool,
}

/// Whether a figure has any of the buttons.
pub fn has_any(page: Page) -> bool {
    let names = ["steps", "tools", schema::FAULTS.name];
    names.into_iter().chain(options::keys().map(|key| key.name)).any(|name| page.offers(name))
}

/// The row of buttons and what they open. In another page, its author decides which there are.
#[component]
pub fn Panels(page: Page, first: FirstSteps) -> impl IntoView {
    let steps_open = RwSignal::new(first.are_open);
    // They come back when another panel closes.
    let shows_steps = Memo::new(move |_| steps_open.get() && page.panel.get().is_none());
    let is_first_run = move || {
        page.query.get().params == Params::default() && page.player.now.get().after.is_none()
    };
    // The page has the steps of its first run as HTML.
    let has_steps = !first.html.is_empty();
    let wants_steps = Memo::new(move |_| shows_steps.get() && !(has_steps && is_first_run()));
    let changed = Memo::new(move |_| {
        options::changed(&page.query.get()).filter(|key| key.has_control()).count()
    });
    let more = move || match changed.get() {
        0 => "More options".to_string(),
        changed => format!("More options ({changed})"),
    };
    let open_steps = move || {
        steps_open.set(!shows_steps.get_untracked());
        page.panel.set(None);
    };
    // Two runs stay in the picture while another panel is open.
    let is_compared =
        move || page.scene.get().other.is_some() && page.panel.get() != Some(Panel::Compare);
    let compare = move || if is_compared() { "Stop comparing" } else { "Compare" };
    // Each step has its time as its value, in microseconds.
    let press = move |event: web_sys::MouseEvent| {
        let pressed = event.target().and_then(|it| it.dyn_into::<web_sys::Element>().ok());
        let step = pressed.and_then(|it| it.closest("button").ok().flatten());
        if let Some(at) = step.and_then(|it| it.get_attribute("value")?.parse().ok()) {
            page.go_to(Time::from_micros(at));
            browser::reveal(".stage");
        }
    };
    let (steps, tools) = (page.offers("steps"), page.offers("tools"));
    let faults = tools || page.offers(schema::FAULTS.name);
    let options = tools || options::keys().any(|key| page.offers(key.name));
    view! {
        <div class="quiet">
            {steps.then(|| view! { <Opener id="Steps" is_open=shows_steps on_press=open_steps>"Steps"</Opener> })}
            {tools.then(|| view! { <PanelOpener page panel=Panel::Compare>{compare}</PanelOpener> })}
            {faults.then(|| view! { <PanelOpener page panel=Panel::Faults>"Add a fault"</PanelOpener> })}
            {tools.then(|| view! { <PanelOpener page panel=Panel::Share>"Share"</PanelOpener> })}
            {options.then(|| view! { <PanelOpener page panel=Panel::Options>{more}</PanelOpener> })}
            <span class="actions">
                <Undo page />
                {(page.place == Place::Page).then(|| view! { <Teach page /> })}
            </span>
        </div>
        <Opened page panel=Panel::Compare chunk=Chunk::Compare name="Compare" />
        <Opened page panel=Panel::Faults chunk=Chunk::Faults name="Add a fault" />
        <Opened page panel=Panel::Share chunk=Chunk::Share name="Share" />
        <Opened page panel=Panel::Options chunk=Chunk::Options name="More options" />
        <section
            class="panel steps"
            aria-label="Steps"
            hidden=move || !shows_steps.get()
            on:click=press
        >
            <Playing page />
            <Lazy page chunk=Chunk::Steps is_wanted=wants_steps html=first.html />
        </section>
    }
}

/// What is not usual, so that no setting is at work unseen.
#[component]
pub fn Also(page: Page) -> impl IntoView {
    let has_changed = Memo::new(move |_| options::changed(&page.query.get()).next().is_some());
    view! {
        <div class="also" hidden=move || !has_changed.get()>
            <Lazy page chunk=Chunk::Also is_wanted=has_changed />
        </div>
    }
}

/// A button that opens and closes something.
#[component]
fn Opener(
    #[prop(into)] id: String,
    #[prop(into)] is_open: Signal<bool>,
    on_press: impl Fn() + 'static,
    children: Children,
) -> impl IntoView {
    view! {
        <button
            class="txt"
            data-id=id
            aria-expanded=move || is_open.get().to_string()
            on:click=move |_| on_press()
        >
            {children()}
        </button>
    }
}

/// The button of a panel, which closes the others.
#[component]
fn PanelOpener(page: Page, panel: Panel, children: Children) -> impl IntoView {
    let is_open = move || page.panel.get() == Some(panel);
    let press = move || {
        let is_compared = page.scene.with_untracked(|scene| scene.other.is_some());
        if panel == Panel::Compare && is_compared {
            compare::stop(page);
        } else {
            page.panel.set((!is_open()).then_some(panel));
        }
    };
    view! { <Opener id=format!("{panel:?}") is_open=Signal::derive(is_open) on_press=press>{children()}</Opener> }
}

/// Two ways to show the run to others.
#[component]
fn Teach(page: Page) -> impl IntoView {
    let guess = move |_| {
        page.guess_first();
        browser::go_to_run();
        // In a low window, the question matters more than the top of the picture.
        request_animation_frame(|| browser::reveal("#simulator .strip"));
    };
    view! {
        <button class="txt" data-id="guess" on:click=guess>"Guess first"</button>
        <button class="txt" data-id="present" on:click=move |_| present::enter(page)>"Present"</button>
    }
}

/// Takes changes back, and makes them again.
#[component]
fn Undo(page: Page) -> impl IntoView {
    let changes = page.changes;
    let can_redo = move || changes.get().done < changes.get().all;
    view! {
        <span class="undo" hidden=move || changes.get().all == 0>
            <button class="txt" disabled=move || changes.get().done == 0 on:click=|_| browser::undo(false)>
                "Undo"
            </button>
            <button class="txt" disabled=move || !can_redo() on:click=|_| browser::undo(true)>"Redo"</button>
        </span>
    }
}

/// A panel, which is fetched when it is first opened.
#[component]
fn Opened(page: Page, panel: Panel, chunk: Chunk, name: &'static str) -> impl IntoView {
    let is_open = Memo::new(move |_| page.panel.get() == Some(panel));
    view! {
        <section class="panel" aria-label=name hidden=move || !is_open.get()>
            <Lazy page chunk is_wanted=is_open />
        </section>
    }
}

/// How many times as fast as usual the story can be told.
const SPEEDS: [(f64, &str); 5] =
    [(0.25, "quarter"), (0.5, "half"), (1.0, "normal"), (2.0, "double"), (4.0, "4 times")];

/// How the story is told, and a slider for any moment of it.
#[component]
fn Playing(page: Page) -> impl IntoView {
    let player = page.player;
    let speed = |(index, (times, name)): (usize, (f64, &'static str))| {
        view! { <option value=index.to_string() selected=times == 1.0>{name}</option> }
    };
    // By its place in the list: a program that reads fractions is 12 kB larger.
    let choose = move |index: String| {
        let chosen = index.parse().ok().and_then(|index: usize| SPEEDS.get(index));
        player.speed.set(chosen.map_or(1.0, |(times, _)| *times));
    };
    let length = move || page.scene.get().story.length;
    let seek =
        move |to: f64| if to < length() - 1.0 { player.go(to) } else { player.show_whole_run() };
    let after = move || player.now.get().after.unwrap_or_else(length).to_string();
    view! {
        <div class="playing-controls">
        <label for="moment">"Moment"</label>
        <input
            id="moment"
            type="range"
            data-id="time"
            min="0"
            step="any"
            max=move || length().to_string()
            prop:value=after
            value=untrack(after)
            aria-label="Moment of the story"
            aria-valuetext=move || match &page.sight.get().moment {
                Some(moment) => seconds(moment.now.since(Time::ZERO)),
                None => "the end".into(),
            }
            on:input:target=move |event| seek(event.target().value_as_number())
        />
        <label>
            "Speed "
            <select data-id="speed" on:change:target=move |event| choose(event.target().value())>
                {SPEEDS.into_iter().enumerate().map(speed).collect_view()}
            </select>
        </label>
        <label>
            <input type="checkbox" data-id="repeat" on:change:target=move |event| player.repeats.set(event.target().checked()) />
            " Repeat"
        </label>
        </div>
    }
}
