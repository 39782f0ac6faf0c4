//! The row of buttons below the verdict, and the panel that each of them opens.

use leptos::prelude::*;
use locksim_params::{options, schema};
use locksim_view::diagram::Place;

use super::page::{Page, Panel};
use super::steps::Steps;
use super::{browser, compare};
use crate::app::lazy::{Chunk, Lazy};
use crate::app::simulator::present;

/// Whether a figure has any of the buttons.
pub fn has_any(page: Page) -> bool {
    let names = ["steps", "tools", schema::FAULTS.name];
    names.into_iter().chain(options().map(|key| key.name)).any(|name| page.offers(name))
}

/// The row of buttons and what they open. In another page, its author decides which there are.
#[component]
pub fn Panels(page: Page) -> impl IntoView {
    let is_page = page.place == Place::Page;
    // A figure has little room, so its steps are there only on request.
    let wants_steps = RwSignal::new(is_page);
    let is_open = Memo::new(move |_| page.panel.get().is_some() && !page.is_veiled.get());
    let shows_steps = Memo::new(move |_| wants_steps.get() && !is_open.get());
    let toggle_steps = move || {
        wants_steps.set(!shows_steps.get_untracked());
        page.panel.set(None);
    };
    let (steps, tools) = (page.offers("steps"), page.offers("tools"));
    let faults = tools || page.offers(schema::FAULTS.name);
    let options = tools || options().any(|key| page.offers(key.name));
    view! {
        <div class="quiet">
            {(steps && !is_page).then(|| view! { <Opener id="Steps" is_open=shows_steps on_press=toggle_steps>"Steps"</Opener> })}
            {tools.then(|| view! { <Veil page /> })}
            // Each of these would tell what A cannot know.
            <span class="tools" hidden=page.is_veiled>
                {tools.then(|| view! { <PanelOpener page panel=Panel::Compare>"Compare"</PanelOpener> })}
                {faults.then(|| view! { <PanelOpener page panel=Panel::Faults>"Faults"</PanelOpener> })}
                {options.then(|| view! { <PanelOpener page panel=Panel::Options>"Options"</PanelOpener> })}
                {tools.then(|| view! { <PanelOpener page panel=Panel::Share>"Share"</PanelOpener> })}
                <span class="actions">
                    <Undo page />
                    {is_page.then(|| view! { <Teach page /> })}
                </span>
            </span>
        </div>
        <div hidden=page.is_veiled>
            <Opened page panel=Panel::Compare chunk=Chunk::Compare name="Compare" />
            <Opened page panel=Panel::Faults chunk=Chunk::Faults name="Faults" />
            <Opened page panel=Panel::Options chunk=Chunk::Options name="Options" />
            <Opened page panel=Panel::Share chunk=Chunk::Share name="Share" />
        </div>
        <section class="panel steps" aria-label="Steps" hidden=move || !shows_steps.get() || page.scenes.is_pending.get()>
            {steps.then(|| view! { <Steps page /> })}
        </section>
    }
}

/// The switch that shows only what A knows.
#[component]
fn Veil(page: Page) -> impl IntoView {
    let switch = move |is_on| {
        page.panel.set(None);
        page.set_veil(is_on);
    };
    view! {
        <label class="txt">
            <input type="checkbox" role="switch" data-id="veil" prop:checked=page.is_veiled on:change:target=move |event| switch(event.target().checked()) />
            "See it as A"
        </label>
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
    let press = move || match untrack(is_open) {
        true if panel == Panel::Compare => compare::stop(page),
        true => page.panel.set(None),
        false => {
            page.panel.set(Some(panel));
            if page.place == Place::Page {
                request_animation_frame(browser::reveal_panel);
            }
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
